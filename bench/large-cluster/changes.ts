// Changes a large cluster at the rate of a busy one. Other components write all of these objects: kubelets, the
// controller of EndpointSlices, and people who install applications.
//
//   nodes          each kubelet reports its node's status every five minutes, which is its default. Its heartbeats are
//                  Leases, which Ferrule does not read.
//   EndpointSlices one change a second for each 100 nodes, as if every Pod were replaced two or three times a day: half of
//                  the changes replace Pods one by one, as an update does, the others make a Pod unready for some seconds
//   Services       are created, and deleted half a minute later, at two rates. With 0.1 a second, the cluster replaces
//                  nearly all of its 10,000 Services every day. Two a second are 170,000 a day, far more than any cluster
//                  has, so that ten minutes give enough of them for a 99th percentile.
import { setTimeout as delay } from 'node:timers/promises'
import { ApiError, isStatus } from '../../src/kube/client/api-error.ts'
import type { Client } from '../../src/kube/client/client.ts'
import { pathOf, RESOURCES, type VersionedObject } from '../../src/kube/client/resources.ts'
import { serviceName } from '../../test/support/objects/many-services.ts'
import { wallNow } from '../measure.ts'
import {
  conditionsAt,
  type Endpoint,
  endpoint,
  endpointsOf,
  nodeName,
  SHOP,
  service,
  slice,
} from './objects.ts'

const NODE_STATUS_MS = 300_000
const SERVICE_LIFE_MS = 30_000
/** Requests that wait for an overloaded API server. More would only add to the load. */
const WAITING_MAX = 100
/** No other Service gets these addresses, so a route shows which Service it belongs to. */
export const NEW_ADDRESSES = '198.19.0.0/16'

export interface Size {
  readonly nodes: number
  readonly services: number
}

export interface NewService {
  readonly name: string
  readonly address: string
  /** When the request to create it was sent. */
  readonly at: number
  /** When the API server had answered the requests for the Service and its EndpointSlice. */
  answeredAt?: number
}

export interface ChangeOptions {
  readonly client: Client
  readonly size: Size
  readonly servicesPerSecond: number
  readonly signal: AbortSignal
  readonly onCreate: (created: NewService) => void
}

/** Changes the cluster until the signal ends it. Returns how many requests failed. */
export async function keepChanging(options: ChangeOptions): Promise<number> {
  const { client, size, servicesPerSecond, signal } = options
  const stories = Array.from({ length: Math.ceil(size.nodes / 100) }, () => tell(size))
  const failures = await Promise.all([
    steadily(NODE_STATUS_MS / size.nodes, signal, async (turn) => {
      const path = pathOf(RESOURCES.Node, {
        name: nodeName(turn % size.nodes),
        subresource: 'status',
      })
      const body = { status: { conditions: conditionsAt(new Date()) } }
      await client.request({ method: 'PATCH', patch: 'merge', path, body })
    }),
    steadily(1000 / stories.length, signal, async (turn) => {
      const body = stories[turn % stories.length]!.next().value
      const { name } = body.metadata
      const path = pathOf(RESOURCES.EndpointSlice, { namespace: SHOP, name })
      await client.request({ method: 'PUT', path, body })
    }),
    steadily(1000 / servicesPerSecond, signal, () => liveShortly(options)),
  ])
  return failures.reduce((sum, count) => sum + count, 0)
}

let created = 0

async function liveShortly({ client, signal, onCreate }: ChangeOptions): Promise<void> {
  const at = created++
  const name = serviceName('new', at)
  const address = `198.19.${at >> 8}.${at % 256}`
  const plain = service(name, 'Cluster')
  const annotations = { 'metallb.io/loadBalancerIPs': address }
  const fresh: NewService = { name, address, at: wallNow() }
  onCreate(fresh)
  await create(client, {
    ...plain,
    metadata: { ...plain.metadata, annotations },
  } as VersionedObject)
  await create(client, slice(`${name}-0`, name, endpointsAt(1, 1)))
  fresh.answeredAt = wallNow()
  await delay(SERVICE_LIFE_MS, undefined, { signal }).catch(() => {})
  for (const [kind, one] of [
    ['Service', name],
    ['EndpointSlice', `${name}-0`],
  ] as const) {
    const path = pathOf(RESOURCES[kind], { namespace: SHOP, name: one })
    await client.request({ method: 'DELETE', path })
  }
}

let told = 0

/** Yields the states of one slice after the other. */
function* tell(size: Size): Generator<VersionedObject, never> {
  for (;;) {
    const turn = told++
    // A prime number, so that each Service has its turn before the first one has another.
    const at = (turn * 7919) % size.services
    const name = serviceName('web', at)
    const change = turn % 2 === 0 ? replacePods : interruptPod
    for (const endpoints of change(at, size.nodes)) yield slice(`${name}-0`, name, endpoints)
  }
}

const UNREADY = { ready: false, serving: false, terminating: false }
const ENDING = { ready: false, serving: true, terminating: true }

/** Three Pods, one after the other. At the end the first Pods are back, so that nobody must remember the others. */
function* replacePods(at: number, nodes: number): Generator<Endpoint[]> {
  const before = endpointsAt(at, nodes).slice(0, 99)
  for (const [index, old] of before.slice(0, 3).entries()) {
    const others = before.filter((one) => one !== old)
    const fresh = endpoint({ service: at, at: index, nodes }, 1)
    yield [...others, old, { ...fresh, conditions: UNREADY }]
    yield [...others, { ...old, conditions: ENDING }, fresh]
    yield [...others, fresh]
  }
  yield before
}

function* interruptPod(at: number, nodes: number): Generator<Endpoint[]> {
  const [first, ...others] = endpointsAt(at, nodes).slice(0, 100)
  yield [{ ...first!, conditions: UNREADY }, ...others]
  yield [first!, ...others]
}

export const endpointsAt = (service: number, nodes: number): Endpoint[] =>
  range(0, endpointsOf(service)).map((at) => endpoint({ service, at, nodes }))

export const range = (from: number, to: number): number[] =>
  Array.from({ length: Math.max(0, to - from) }, (_, at) => from + at)

/** Tries again when a connection breaks. The object may exist then. */
export async function create(client: Client, body: VersionedObject): Promise<void> {
  const path = pathOf(RESOURCES[body.kind as 'Service' | 'EndpointSlice'], { namespace: SHOP })
  const post = () => client.request({ method: 'POST', path, body })
  await post().catch(async (error: unknown) => {
    if (error instanceof ApiError) throw error
    await post().catch((second: unknown) => {
      if (!isStatus(second, 409)) throw second
    })
  })
}

/** Starts the work at this rate, even while earlier work waits. Returns how often it failed, after all has ended. */
async function steadily(
  everyMs: number,
  signal: AbortSignal,
  work: (turn: number) => Promise<void>,
): Promise<number> {
  const started = performance.now()
  const running = new Set<Promise<void>>()
  let failures = 0
  for (let turn = 0; ; turn++) {
    const ms = started + turn * everyMs - performance.now()
    await delay(Math.max(0, ms), undefined, { signal }).catch(() => {})
    if (signal.aborted) break
    if (running.size >= WAITING_MAX) continue
    const one = work(turn)
      .catch(() => {
        failures++
      })
      .finally(() => running.delete(one))
    running.add(one)
  }
  await Promise.all(running)
  return failures
}
