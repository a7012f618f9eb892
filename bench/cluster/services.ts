// Creates and deletes Services as a user does, and times each from the request to its address and its routes.
import { parse } from 'yaml'
import { pathOf, RESOURCES } from '../../src/kube/client/resources.ts'
import { watch } from '../../src/kube/watch/watch.ts'
import type { Shown } from '../../test/cluster/support/control-plane.ts'
import { endpointsText, SHOP, serviceText } from '../../test/cluster/support/objects.ts'
import { until } from '../../tools/lab/until.ts'
import { wallNow } from '../measure.ts'
import type { BenchCluster } from './site.ts'

/** Milliseconds since the request that creates the Service. */
export interface ServiceTimes {
  readonly accepted: number
  readonly address: number
  /** Both routers have an UPDATE from every node. */
  readonly routes: number
}

/** The times come from the events, so rare looks lose nothing, and leave the cores to the cluster. */
const PATIENCE = { timeoutMs: 120_000, everyMs: 100 }

export class BenchServices implements AsyncDisposable {
  readonly #cluster: BenchCluster
  readonly #given = new Map<string, { readonly address: string; readonly at: number }>()
  readonly #stop = new AbortController()
  readonly #watching: Promise<void>

  constructor(cluster: BenchCluster) {
    this.#cluster = cluster
    const nothing = () => {}
    const put = (object: unknown) => {
      const { metadata, status } = object as Shown
      const address = status?.loadBalancer?.ingress?.[0]?.ip
      if (!address || this.#given.has(metadata.name)) return
      this.#given.set(metadata.name, { address, at: wallNow() })
    }
    const sink = { begin: nothing, put, remove: nothing, sweep: nothing, synced: nothing }
    const failed = ({ message }: { message: string }) => process.stderr.write(`${message}\n`)
    this.#watching = watch({
      client: cluster.plane.client,
      selection: { path: pathIn('Service') },
      sink: { ...sink, failed, recovered: nothing, flush: nothing },
      signal: this.#stop.signal,
    })
  }

  /** Resolves with the times at which the request for the Service began and ended. */
  async create(
    name: string,
    pool?: string,
  ): Promise<{ readonly sent: number; readonly accepted: number }> {
    const { client } = this.#cluster.plane
    const annotations: Record<string, string> =
      pool === undefined ? {} : { 'metallb.io/address-pool': pool }
    const slice = parse(endpointsText(name, 'n1'))
    const service = parse(serviceText(name, { annotations }))
    await client.request({ method: 'POST', path: pathIn('EndpointSlice'), body: slice })
    const sent = wallNow()
    await client.request({ method: 'POST', path: pathIn('Service'), body: service })
    return { sent, accepted: wallNow() }
  }

  /** Resolves with the address of a Service, and the time at which it came. */
  given(name: string): Promise<{ readonly address: string; readonly at: number }> {
    return until(`${name} has an address`, () => this.#given.get(name), PATIENCE)
  }

  /** Creates a Service, and waits for its routes. */
  async time(name: string): Promise<ServiceTimes> {
    const { sent, accepted } = await this.create(name)
    const given = await this.given(name)
    const prefix = `${given.address}/32`
    const heard: number[] = []
    for (const hearing of this.#cluster.hearings) heard.push(await hearing.hears(prefix))
    return {
      accepted: accepted - sent,
      address: given.at - sent,
      routes: Math.max(...heard) - sent,
    }
  }

  /** Deletes the only Service, and waits until the routers have no route. */
  async removeLast(name: string): Promise<void> {
    const { plane, hearings } = this.#cluster
    await plane.client.request({ method: 'DELETE', path: pathIn('Service', name) })
    await plane.client.request({ method: 'DELETE', path: pathIn('EndpointSlice', `${name}-1`) })
    for (const hearing of hearings) await hearing.counts(0)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await this.#watching
  }
}

const pathIn = (kind: 'EndpointSlice' | 'Service', name?: string): string =>
  pathOf(RESOURCES[kind], { namespace: SHOP, ...(name ? { name } : {}) })
