// Measures the time from the creation of a Service in Kubernetes until its address is in the status, and until the router has
// its route from three nodes. Also counts the requests for that, and those while nothing happens.
import { setTimeout as delay } from 'node:timers/promises'
import { parseAllDocuments } from 'yaml'
import { pathOf, RESOURCES } from '../src/kube/client/resources.ts'
import { watch } from '../src/kube/watch/watch.ts'
import { forEachAtOnce } from '../src/tasks/at-once.ts'
import {
  type Cluster,
  openCluster,
  type Shown,
  skipWithoutCluster,
} from '../test/cluster/support/cluster.ts'
import { endpointsText, SHOP, serviceText } from '../test/cluster/support/objects.ts'
import {
  countsSince,
  type RequestCounts,
  requestCounts,
} from '../test/cluster/support/request-counts.ts'
import { serviceName } from '../test/support/many-services.ts'
import { until } from '../tools/lab/until.ts'

import { type Bench, type Row, wallNow } from './measure.ts'

const MANY = 1000
const AT_ONCE = 16
const IDLE_MS = 60_000
const PATIENCE = { timeoutMs: 120_000, everyMs: 3 }

export const bench: Bench = {
  about: 'from a new Service in Kubernetes to the route at the router',
  whyNot: async () => (await skipWithoutCluster()) || undefined,
  run: async ({ quick, say }) => {
    await using cluster = await openCluster()
    await using stack = new AsyncDisposableStack()
    const stop = new AbortController()
    const addresses = new AddressWatch(cluster, stop.signal)
    stack.defer(async () => {
      stop.abort()
      await addresses.watching
    })
    say('one Service after another')
    const rows = await measureMany(cluster, addresses, { present: 0, rounds: quick ? 10 : 20 })
    if (quick) return rows
    say(`${MANY} Services at once`)
    rows.push(...(await measureBurst(cluster)))
    say(`one Service after another beside ${MANY}`)
    rows.push(...(await measureMany(cluster, addresses, { present: MANY, rounds: 20 })))
    say('an idle minute')
    return [...rows, ...(await measureIdle(cluster))]
  },
}

/** Watches Services, and records when each got its address. */
class AddressWatch {
  readonly given = new Map<string, { address: string; at: number }>()

  constructor({ client }: Cluster, signal: AbortSignal) {
    const nothing = () => {}
    const put = (object: unknown) => {
      const { metadata, status } = object as Shown
      const address = status?.loadBalancer?.ingress?.[0]?.ip
      if (!address || this.given.has(metadata.name)) return
      this.given.set(metadata.name, { address, at: wallNow() })
    }
    const remove = (object: unknown) => this.given.delete((object as Shown).metadata.name)
    const sink = { begin: nothing, put, remove, sweep: nothing, synced: nothing, flush: nothing }
    const failed = ({ message }: { message: string }) => process.stderr.write(`${message}\n`)
    const selection = { path: pathOf(RESOURCES.Service, { namespace: SHOP }) }
    this.watching = watch({
      client,
      selection,
      sink: { ...sink, failed, recovered: nothing },
      signal,
    })
  }

  readonly watching: Promise<void>

  of(name: string): Promise<{ address: string; at: number }> {
    return until(`${name} has an address`, () => this.given.get(name), PATIENCE)
  }
}

const pathIn = (kind: 'EndpointSlice' | 'Service', name?: string) =>
  pathOf(RESOURCES[kind], { namespace: SHOP, ...(name ? { name } : {}) })

async function post({ client }: Cluster, kind: 'EndpointSlice' | 'Service', text: string) {
  const body: unknown = parseAllDocuments(text)[0]!.toJS()
  await client.request({ method: 'POST', path: pathIn(kind), body })
}

async function remove({ client }: Cluster, name: string): Promise<void> {
  await client.request({ method: 'DELETE', path: pathIn('Service', name) })
  await client.request({ method: 'DELETE', path: pathIn('EndpointSlice', `${name}-1`) })
}

async function measureOne(cluster: Cluster, addresses: AddressWatch, name: string) {
  await post(cluster, 'EndpointSlice', endpointsText(name, 'n1'))
  const started = wallNow()
  await post(cluster, 'Service', serviceText(name))
  const accepted = wallNow()
  const { address, at } = await addresses.of(name)
  const prefix = `${address}/32`
  const heard = await Promise.all(cluster.nodes.map(({ hearing }) => hearing.hears(prefix)))
  await remove(cluster, name)
  await cluster.announcedBy(prefix, [])
  await until(`${name} is gone`, () => !addresses.given.has(name), PATIENCE)
  return {
    accepted: accepted - started,
    given: at - started,
    first: Math.min(...heard) - started,
    last: Math.max(...heard) - started,
  }
}

async function measureMany(
  cluster: Cluster,
  addresses: AddressWatch,
  { present, rounds }: { readonly present: number; readonly rounds: number },
): Promise<Row[]> {
  const found: Awaited<ReturnType<typeof measureOne>>[] = []
  for (let round = -2; round < rounds; round++) {
    const one = await measureOne(cluster, addresses, `one-${present}-${round + 2}`)
    if (round >= 0) found.push(one)
  }
  const beside = `beside ${present} Services`
  return [
    [`the API server accepts the Service, ${beside}`, found.map(({ accepted }) => accepted)],
    [`the Service has its address, ${beside}`, found.map(({ given }) => given)],
    [`the router has the route from one node, ${beside}`, found.map(({ first }) => first)],
    [`the router has the route from all three nodes, ${beside}`, found.map(({ last }) => last)],
  ].map(([what, samples]) => ({ what, unit: 'ms', samples }) as Row)
}

async function measureBurst(cluster: Cluster): Promise<Row[]> {
  const before = await quiet(cluster)
  const names = Array.from({ length: MANY }, (_, at) => serviceName('many', at))
  await forEachAtOnce(names, AT_ONCE, async (name) => {
    await post(cluster, 'EndpointSlice', endpointsText(name, 'n1'))
    await post(cluster, 'Service', serviceText(name))
  })
  const created = wallNow()
  const last = await Promise.all(cluster.nodes.map(({ hearing }) => hearing.counts(MANY)))
  const { byRoles } = countsSince(before, await quiet(cluster))
  const what = `${MANY} Services at once`
  return [
    {
      what: `${what}: the router has all routes after the last Service`,
      unit: 'ms',
      samples: [Math.max(...last) - created],
    },
    { what: `${what}: requests for each`, unit: 'requests', samples: [byRoles / MANY] },
  ]
}

async function measureIdle(cluster: Cluster): Promise<Row[]> {
  const idle = await quiet(cluster)
  await delay(IDLE_MS)
  const { byRoles } = countsSince(idle, await requestCounts(await cluster.server.access()))
  const components = [cluster.controller, ...cluster.nodes.map(({ speaker }) => speaker)]
  const memory = await Promise.all(components.map((component) => component.memoryMb()))
  return [
    { what: 'requests of all processes in an idle minute', unit: 'requests', samples: [byRoles] },
    { what: `controller with ${MANY} Services`, unit: 'MB', samples: memory.slice(0, 1) },
    { what: `speaker with ${MANY} Services`, unit: 'MB', samples: memory.slice(1) },
  ]
}

/** Waits until three checks in a row find no new write of a status, so that all statuses are written. */
async function quiet(cluster: Cluster): Promise<RequestCounts> {
  const login = await cluster.server.access()
  let counts = await requestCounts(login)
  for (let same = 0; same < 3; ) {
    await delay(1_500)
    const next = await requestCounts(login)
    same = [...countsSince(counts, next).writes.keys()].some(isStatus) ? 0 : same + 1
    counts = next
  }
  return counts
}

const isStatus = (what: string) => /status/.test(what)
