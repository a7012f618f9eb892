// Measures the CPU time that a speaker needs for a change in a large cluster, from the line of the watch to FRR's answer and the
// new frr.conf, and whether an hour of such changes leaves memory behind. The API server is replayed and FRR is simulated
// in another process, so that only the speaker counts.
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as turn } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { pino } from 'pino'
import { parseAllDocuments } from 'yaml'
import { openFrr } from '../src/frr/apply/apply.ts'
import type { Client } from '../src/kube/client/client.ts'
import { RESOURCES, type ServedKind, type VersionedObject } from '../src/kube/client/resources.ts'
import { openCluster } from '../src/kube/cluster/cluster.ts'
import type { ObjectSource } from '../src/kube/source.ts'
import { Metrics } from '../src/metrics/record.ts'
import { WorldSnapshot } from '../src/process/snapshot.ts'
import { Speaker } from '../src/speaker/speaker.ts'
import { PLAN_FLAGS } from '../test/support/objects/build.ts'
import {
  advertisementText,
  peerText,
  poolText,
  serviceName,
} from '../test/support/objects/many-services.ts'
import { FakeLayer2 } from '../test/support/processes/start-speaker.ts'
import {
  conditionsAt,
  endpoint,
  endpointsOf,
  isLocal,
  node,
  nodeName,
  service,
  slice,
  slicesOf,
} from './large-cluster/objects.ts'
import type { Bench, Row } from './measure.ts'
import { NAMESPACE, NEIGHBOR } from './pass.ts'

export const bench: Bench = {
  about: 'the CPU time of a speaker for a change, and its memory after an hour of changes',
  run: async ({ quick, say }) => {
    const rows: Row[] = []
    for (const nodes of quick ? [100] : [100, 1000]) {
      say(`${nodes} nodes, ${nodes * 10} Services`)
      await using speaker = await ReplayedSpeaker.open(nodes)
      for (const [what, change] of CHANGES) {
        const samples: number[] = []
        for (let turn = -WARM_UP; turn < (quick ? 40 : 200); turn++) {
          const events = change(turn + WARM_UP, nodes)
          const before = process.cpuUsage()
          for (const event of events) await speaker.take(event)
          const { user, system } = process.cpuUsage(before)
          if (turn >= 0) samples.push((user + system) / 1000)
        }
        rows.push({ what: `${what}, ${nodes} nodes`, unit: 'ms', samples })
      }
      if (nodes > 100) continue
      say('an hour of changes')
      rows.push(await measureHour(speaker, nodes))
    }
    return rows
  },
}

const WARM_UP = 100
const HOUR = 3600
/** Less than this is the noise of one collection. */
const GROWTH_BUDGET_MB = 2

/** As `large-cluster/changes.ts` changes a cluster: each second two Services, and one EndpointSlice for each 100 nodes. */
async function measureHour(speaker: ReplayedSpeaker, nodes: number): Promise<Row> {
  const [, [, replacePod], [, makeService]] = CHANGES
  let early = 0
  for (let second = 0; second < HOUR; second++) {
    // The caches of the first minutes are no growth.
    if (second === HOUR / 4) early = usedMb()
    const events = [0, 1].flatMap((half) => makeService(second * 2 + half, nodes))
    for (const event of [...events, ...replacePod(second, nodes)]) await speaker.take(event)
  }
  const what = `memory growth in an hour of changes, ${nodes} nodes`
  return { what, unit: 'MB', samples: [usedMb() - early], budget: GROWTH_BUDGET_MB }
}

setFlagsFromString('--expose-gc')
const collect = runInNewContext('gc') as () => void

function usedMb(): number {
  collect()
  return process.memoryUsage().heapUsed / 1e6
}

interface WatchLine {
  readonly kind: ServedKind
  readonly line: string
}
type Change = (turn: number, nodes: number) => readonly WatchLine[]

const event = (type: 'ADDED' | 'MODIFIED' | 'DELETED', object: VersionedObject): WatchLine => ({
  kind: object.kind as ServedKind,
  line: JSON.stringify({ type, object: stored(object) }),
})

const CHANGES: readonly [
  readonly [string, Change],
  readonly [string, Change],
  readonly [string, Change],
] = [
  [
    'a kubelet reports its node',
    (turn, nodes) => {
      const before = node(turn % nodes) as VersionedObject & { status: object }
      const conditions = conditionsAt(new Date(turn * 1000))
      return [event('MODIFIED', { ...before, status: { ...before.status, conditions } } as never)]
    },
  ],
  [
    'a Pod is replaced',
    (turn, nodes) => {
      const at = (turn * 7919) % (nodes * 10)
      const [, ...others] = endpointsAt(at, nodes).slice(0, 99)
      const fresh = endpoint({ service: at, at: 0, nodes }, 1 + turn)
      const name = serviceName('web', at)
      return [event('MODIFIED', slice(`${name}-0`, name, [...others, fresh]))]
    },
  ],
  [
    'a Service is made and deleted',
    (turn) => {
      const name = serviceName('new', turn)
      const given = withAddress(
        service(name, 'Cluster'),
        `198.19.${(turn >> 8) & 255}.${turn & 255}`,
      )
      const own = slice(`${name}-0`, name, endpointsAt(1, 1))
      return [
        event('ADDED', service(name, 'Cluster')),
        event('ADDED', own),
        event('MODIFIED', given),
        event('DELETED', given),
        event('DELETED', own),
      ]
    },
  ],
]

const endpointsAt = (at: number, nodes: number) =>
  Array.from({ length: endpointsOf(at) }, (_, index) => endpoint({ service: at, at: index, nodes }))

const withAddress = (object: VersionedObject, ip: string): VersionedObject =>
  ({ ...object, status: { loadBalancer: { ingress: [{ ip }] } } }) as VersionedObject

let version = 1000

/** The object with the metadata that the API server adds. */
function stored(object: VersionedObject): VersionedObject {
  const { metadata } = object
  const added = { uid: `uid-${metadata.name}`, creationTimestamp: '2026-01-01T00:00:00Z' }
  return { ...object, metadata: { ...added, ...metadata, resourceVersion: String(version++) } }
}

function firstObjects(nodes: number): VersionedObject[] {
  const services = Array.from({ length: nodes * 10 }, (_, at) => {
    const name = serviceName('web', at)
    const one = service(name, isLocal(at) ? 'Local' : 'Cluster')
    return [
      withAddress(one, `198.18.${at >> 8}.${at & 255}`),
      ...slicesOf(name, endpointsAt(at, nodes)),
    ]
  })
  const neighbor = { ...NEIGHBOR, node: nodeName(0) }
  const text = [poolText(), advertisementText('64513:100'), peerText(neighbor)].join('')
  const config = parseAllDocuments(text).flatMap((one) => (one.toJS() as VersionedObject) ?? [])
  return [...config, ...Array.from({ length: nodes }, (_, at) => node(at)), ...services.flat()]
}

/** Answers lists with the first objects, and watches with the lines of `push`. */
class ReplayedServer {
  readonly #listeners = new Map<string, (line: string) => void>()
  #first: VersionedObject[]

  constructor(first: VersionedObject[]) {
    this.#first = first
  }

  push({ kind, line }: WatchLine): void {
    this.#listeners.get(RESOURCES[kind].plural)!(line)
  }

  client(): Client {
    const pluralIn = (path: string) => path.split('/').at(-1)!
    const take = (plural: string) => {
      const isAsked = ({ kind }: VersionedObject) => RESOURCES[kind as ServedKind].plural === plural
      const items = this.#first.filter(isAsked).map(stored)
      this.#first = this.#first.filter((one) => !isAsked(one))
      return JSON.parse(JSON.stringify(items)) as VersionedObject[]
    }
    const listeners = this.#listeners
    return {
      onBack: () => () => {},
      async *list({ path }: { path: string }) {
        yield { items: take(pluralIn(path)), resourceVersion: String(version) }
      },
      async *lines({ path, signal }: { path: string; signal: AbortSignal }) {
        let next = Promise.withResolvers<string>()
        signal.addEventListener('abort', () => next.reject(signal.reason))
        for (;;) {
          next = Promise.withResolvers<string>()
          listeners.set(pluralIn(path), next.resolve)
          yield [await next.promise]
        }
      },
    } as unknown as Client
  }
}

class ReplayedSpeaker implements AsyncDisposable {
  readonly #stack: AsyncDisposableStack
  readonly #server: ReplayedServer
  readonly #pass: () => Promise<void>

  constructor(stack: AsyncDisposableStack, server: ReplayedServer, pass: () => Promise<void>) {
    this.#stack = stack
    this.#server = server
    this.#pass = pass
  }

  static async open(nodes: number): Promise<ReplayedSpeaker> {
    await using stack = new AsyncDisposableStack()
    const dir = await mkdtemp(join(tmpdir(), 'ferrule-bench-'))
    stack.defer(() => rm(dir, { recursive: true, force: true }))
    const daemons = fork(join(import.meta.dirname, 'simulated-frr.ts'), [dir])
    stack.defer(() => daemons.disconnect())
    await once(daemons, 'message')
    const log = pino({ level: 'silent' })
    const frr = stack.use(await openFrr({ runDir: dir, configDir: dir, log }))
    const server = new ReplayedServer(firstObjects(nodes))
    const onError = (error: Error) => {
      throw error
    }
    const client = server.client()
    const cluster = stack.use(
      openCluster({ client, component: 'speaker', namespace: NAMESPACE, onError }),
    )
    const options = {
      node: nodeName(0),
      namespace: NAMESPACE,
      serviceBgpStatusMax: 0,
      ...PLAN_FLAGS,
    }
    const source = {
      writes: { setObjects: () => {}, flush: async () => {} },
    } as unknown as ObjectSource
    const metrics = new Metrics({ speaker: true })
    const component = new Speaker(options, {
      source,
      frr,
      l2: stack.use(new FakeLayer2()),
      log,
      metrics,
    })
    stack.defer(() => component.finish())
    await cluster.ready
    let isDirty = true
    cluster.onChange(() => {
      isDirty = true
    })
    const snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })
    const pass = async () => {
      if (!isDirty) return
      isDirty = false
      snapshot.update(cluster.takeChanges(), cluster.problems())
      await component.pass(snapshot.world(Date.now()))
    }
    await pass()
    return new ReplayedSpeaker(stack.move(), server, pass)
  }

  /** Resolves when FRR has what follows from the event. */
  async take(line: WatchLine): Promise<void> {
    this.#server.push(line)
    await turn()
    await this.#pass()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync()
  }
}
