// The two phases of every measurement in a large cluster: the components start, and then the cluster keeps changing.
import { setTimeout as delay } from 'node:timers/promises'
import { pathOf, RESOURCES } from '../../src/kube/client/resources.ts'
import type { Shown } from '../../test/cluster/support/control-plane.ts'
import { until } from '../../tools/lab/until.ts'
import type { BenchOptions } from '../measure.ts'
import { type ChangeOptions, keepChanging, type Size } from './changes.ts'
import { Journeys } from './journeys.ts'
import { endpoint, endpointsOf, isLocal, nodeName, SHOP } from './objects.ts'
import type { Site } from './site.ts'

export const ROLES = ['controller', 'speaker'] as const
export const LOOK_MS = 5_000
const PATIENCE = { timeoutMs: 900_000, everyMs: 500 }

/** Names of figures and their values, for one size. */
export type Figures = Map<string, number>

export async function begin(site: Site, size: Size): Promise<Figures> {
  const figures: Figures = new Map()
  const { controller, speaker } = site.machines
  const from = performance.now()
  await controller.component.start()
  const path = pathOf(RESOURCES.Service, { namespace: SHOP })
  const hasAddress = ({ status }: Shown) => status.loadBalancer.ingress !== undefined
  await until(
    'every Service has an address',
    async () => (await site.client.request<{ items: Shown[] }>({ path })).items.every(hasAddress),
    { ...PATIENCE, everyMs: LOOK_MS },
  )
  figures.set('all addresses given after, s', (performance.now() - from) / 1000)
  const then = performance.now()
  await speaker.component.start()
  const routes = routesOf(size)
  await until(`${routes} routes`, () => site.node.hearing.table.size === routes, PATIENCE)
  figures.set('all routes announced after, s', (performance.now() - then) / 1000)
  await quiet(site)
  figures.set('all statuses written after, s', (performance.now() - then) / 1000)
  for (const component of ROLES) {
    figures.set(
      `${component}: memory, peak of its start, MB`,
      await site.machines[component].component.peakMb(),
    )
  }
  return figures
}

/** How many Services the speaker's node announces. */
function routesOf({ nodes, services }: Size): number {
  const announced = Array.from({ length: services }, (_, service) => {
    if (!isLocal(service)) return true
    const all = Array.from({ length: endpointsOf(service) }, (_, at) => at)
    return all.some((at) => endpoint({ service, at, nodes }).nodeName === nodeName(0))
  })
  return announced.filter(Boolean).length
}

/** Waits until the components have written what a start causes. */
async function quiet({ requests }: Site): Promise<void> {
  for (let before = -1; ;) {
    await requests.read()
    const writes = requests.all.filter(
      ({ verb, resource }) => isWrite(verb) && resource !== 'leases',
    )
    if (writes.length === before) return
    before = writes.length
    await delay(LOOK_MS)
  }
}

const isWrite = (verb: string) => !['get', 'list', 'watch'].includes(verb)

export async function changing(
  site: Site,
  {
    size,
    servicesPerSecond,
    say,
  }: Pick<ChangeOptions, 'size' | 'servicesPerSecond'> & Pick<BenchOptions, 'say'>,
  work: (journeys: Journeys) => Promise<void>,
): Promise<void> {
  await using journeys = new Journeys(site.node)
  const stop = new AbortController()
  const { client } = site
  const onCreate = journeys.begin
  const { signal } = stop
  const changes = keepChanging({ client, size, servicesPerSecond, signal, onCreate })
  try {
    await work(journeys)
  } finally {
    stop.abort()
    const failures = await changes
    if (failures > 0) say(`${failures} changes failed`)
  }
}
