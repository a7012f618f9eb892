// The objects of a Kubernetes cluster as an `ObjectSource`: one watch for each kind that the component reads, and
// the writes of statuses. During an outage of the API server, known objects stay in force.
import assert from 'node:assert/strict'
import type { Node, Service } from '../../api/core.ts'
import type { AnyObject } from '../../api/kinds.ts'
import type { Labels } from '../../api/selector.ts'
import type { HomeNamespaces } from '../../config/objects.ts'
import { type ObjectRef, type Problem, problemAt } from '../../config/problem.ts'
import { forEachAtOnce } from '../../tasks/at-once.ts'
import type { Client } from '../client/client.ts'
import {
  isOptionalKind,
  type KindPlace,
  kindsOf,
  placesOf,
  RESOURCES,
  type ServedKind,
  type StatusKind,
  selectionOf,
  type VersionedObject,
} from '../client/resources.ts'
import {
  API_REJECTS,
  type ObjectChange,
  type ObjectSource,
  type PoolCounters,
  type ServiceWrite,
  STATUS_REFUSED,
  type StatusObject,
  type Takeover,
} from '../source.ts'
import { Outages } from '../watch/outages.ts'
import { type Sink, watch } from '../watch/watch.ts'
import { hasWritten } from '../write/corrections.ts'
import { HeldWrites } from '../write/held-writes.ts'
import { type Fence, NO_FENCE, writePool, writeService } from '../write/write.ts'
import {
  addressesToFree,
  addressesUnderWay,
  hasAddressIn,
  type IngressOf,
  waitsForAddress,
} from './freed-addresses.ts'
import { type ChangeFilter, isServiceNeeded, KindCopy } from './kind-copy.ts'
import { removeRivalsOf } from './layer2-holders.ts'
import { OwnParts } from './own-parts.ts'
import { SliceIndex } from './slice-index.ts'
import type { TroubleReporter } from './status-mirror.ts'
import { OPTIONAL_STATUSES, StatusMirrors } from './status-mirrors.ts'

/** Ferrule writes its statuses in `namespace`. */
export interface ClusterOptions extends HomeNamespaces {
  readonly client: Client
  readonly component: 'controller' | 'speaker'
  /** The speaker's node. FRRConfigurations of other nodes are not even kept. Absent: all objects are. */
  readonly node?: string | undefined
  /** The Pod of this process. Kubernetes deletes the statuses that it wrote together with it. */
  readonly podName?: string
  /** Limits writes to the time in which this process leads. Absent: it may always write. */
  readonly fence?: Fence
  /** The API server cannot be reached, or rejects a request. Called once per outage. */
  readonly onError: (error: Error) => void
  /** An outage is over; the sentence says which. */
  readonly onRecovered?: (sentence: string) => void
  /** Ordinary events, for the debug log. */
  readonly onNote?: (sentence: string) => void
  /** Milliseconds of a monotonic clock. */
  readonly clock?: () => number
  /** A pass waits no longer for the answer to one write. */
  readonly lateMs?: number
}

/** Simultaneous writes to Services. The API server allows more, but has other clients too. */
const AT_ONCE = 32

export function openCluster(options: ClusterOptions): Cluster {
  return new Cluster(options)
}

export class Cluster implements ObjectSource {
  readonly ready: Promise<void>
  readonly #options: ClusterOptions
  /** The kinds that the API server has listed. */
  readonly #read = new Set<ServedKind>()
  readonly #copies: KindCopy[] = []
  /** The permission to read these is missing in the namespace of FRRConfigurations. */
  readonly #forbidden = new Set<KindCopy>()
  readonly #slices: SliceIndex
  readonly #outages: Outages
  readonly #statuses: StatusMirrors
  readonly #services: HeldWrites
  readonly #pools: HeldWrites
  /** The writes to Services that have no answer yet, by key. */
  readonly #sent = new Map<string, ServiceWrite>()
  readonly #stop = new AbortController()
  readonly #watches: readonly Promise<void>[]
  /** Absent: all FRRConfigurations are kept. */
  readonly #ownParts: OwnParts | undefined
  /** The status that this process last wrote to each pool. */
  readonly #counters = new Map<string, PoolCounters>()
  #isReady = false
  #dirty: () => void = () => {}

  constructor(options: ClusterOptions) {
    this.#options = options
    this.#slices = new SliceIndex(options.node)
    this.#outages = new Outages(options)
    this.#services = new HeldWrites({
      ...options,
      onDue: () => this.#reportDirty(),
      isRival: hasWritten('f:loadBalancer'),
    })
    const restorePools = () => {
      for (const name of this.#counters.keys()) this.#restorePool(name)
      // The pass reports who keeps changing a status.
      this.#reportDirty()
    }
    this.#pools = new HeldWrites({
      ...options,
      onDue: restorePools,
      isRival: hasWritten('f:status'),
    })
    this.#statuses = new StatusMirrors({
      ...options,
      nodeNamed: (name) => this.#nodeNamed(name),
      trouble: this.#trouble,
      onContested: () => this.#reportDirty(),
    })
    const { node } = options
    if (node !== undefined) this.#ownParts = new OwnParts(() => this.#labelsOfNode(node))
    const started = placesOf(kindsOf(options.component), options).map((place) => this.#start(place))
    this.#watches = started.map(({ watching }) => watching)
    this.ready = Promise.all(started.map(({ synced }) => synced)).then(() => {
      this.#isReady = true
    })
  }

  onChange(dirty: () => void): void {
    this.#dirty = dirty
  }

  takeChanges(): ObjectChange[] {
    assert(this.#isReady, 'a plan without all objects would give addresses away twice')
    return this.#copies.flatMap((copy) => copy.take())
  }

  isUnread({ kind, namespace }: ObjectRef): boolean {
    return [...this.#forbidden].some(
      (copy) => copy.resource.kind === kind && copy.namespace === namespace,
    )
  }

  problems(): readonly Problem[] {
    const { namespace } = this.#options
    const services = [...this.#services.rejections()].map(([key, { detail }]) => {
      const [namespace = '', name = ''] = key.split('/')
      return rejectedStatus({ kind: 'Service', namespace, name }, 'its address', detail)
    })
    const rivals = [
      ...[...this.#services.rivals()].map(([key, rival]) => {
        const [namespace = '', name = ''] = key.split('/')
        return contestedStatus({ kind: 'Service', namespace, name }, `${rival} ${REPLACES}`)
      }),
      ...[...this.#pools.rivals()].map(([name, rival]) =>
        contestedStatus({ kind: 'IPAddressPool', namespace, name }, keepsChanging(rival)),
      ),
      ...this.#statuses.rivals().map(([ref, rival]) => contestedStatus(ref, keepsChanging(rival))),
    ]
    const pools = [...this.#pools.rejections()].map(([name, { detail }]) =>
      rejectedStatus({ kind: 'IPAddressPool', namespace, name }, 'its status', detail),
    )
    const ofServer = this.#outages.problems().filter(({ name }) => !OPTIONAL_STATUSES.has(name))
    return [...ofServer, ...services, ...pools, ...rivals]
  }

  outage(kind?: string): string | undefined {
    if (kind === undefined) return this.#outages.outage()
    const copies = this.#copies.filter(({ resource }) => resource.kind === kind)
    return this.#outages.outage(copies.map((copy) => this.#nameOf(copy)))
  }

  async writeServiceStatuses(writes: readonly ServiceWrite[]): Promise<void> {
    const copy = this.#copy('Service')
    const rejectedBefore = printRejections(this.#services)
    const wanted = new Set(writes.map(({ key }) => key))
    this.#services.keep((key) => wanted.has(key))
    const ingressOf: IngressOf = (key) =>
      (copy.object(key) as Service | undefined)?.status.loadBalancer.ingress ?? []
    const free = (some: readonly ServiceWrite[]) => {
      const busy = addressesToFree(writes, ingressOf)
      const underWay = addressesUnderWay(this.#sent.values(), writes)
      return some.filter(
        (write) => !waitsForAddress(write, busy, ingressOf) && !hasAddressIn(write, underWay),
      )
    }
    try {
      const first = new Set(free(writes))
      await this.#writeServices([...first])
      await this.#writeServices(free(writes.filter((write) => !first.has(write))))
    } finally {
      // The next pass reports what has changed in `problems`.
      if (printRejections(this.#services) !== rejectedBefore) this.#dirty()
    }
  }

  async #writeServices(writes: readonly ServiceWrite[]): Promise<void> {
    const copy = this.#copy('Service')
    await forEachAtOnce(writes, AT_ONCE, async (write) => {
      const service = copy.object(write.key) as Service | undefined
      // A Service that has changed since the plan is left to the next pass, which is due already.
      if (!service || !copy.isTaken(write.key)) return
      const content = JSON.stringify(write)
      const subject = `${service.metadata.resourceVersion} ${content}`
      const send = async () => {
        this.#sent.set(write.key, write)
        try {
          const written = await writeService(this.#writing, service, write)
          if (written && copy.wrote(written)) this.#dirty()
          return written
        } finally {
          this.#sent.delete(write.key)
        }
      }
      await this.#services.send(write.key, subject, send, content)
    })
  }

  #now(): number {
    return (this.#options.clock ?? performance.now.bind(performance))()
  }

  async writePoolStatus(name: string, counters: PoolCounters): Promise<void> {
    const { namespace } = this.#options
    const copy = this.#copy('IPAddressPool')
    const pool = copy.object(`${namespace}/${name}`) as WithStatus | undefined
    if (!pool) return
    // Remember the counters before the request: the watch may deliver the new status before the answer
    // arrives, and `#restorePool` must not take it for a change by another writer.
    this.#counters.set(name, counters)
    const current = { namespace, name, status: pool.status }
    await this.#pools.send(name, counters, async () => {
      const written = await writePool(this.#writing, current, counters)
      if (written) copy.wrote(written)
      return written
    })
  }

  async writeStatusObjects(
    kind: string,
    labels: Labels,
    wanted: readonly StatusObject[],
  ): Promise<void> {
    await this.#statuses.write(kind as StatusKind, labels, wanted)
  }

  async removeRivals(kind: string, takeover: Takeover): Promise<void> {
    const { namespace } = this.#options
    const resource = RESOURCES[kind as StatusKind]
    await removeRivalsOf(this.#writing, { resource, namespace }, takeover)
  }

  /** Kubernetes itself removes a status with its object. A pool that is created again needs its status again. */
  async removeOrphans(pools: ReadonlySet<string>): Promise<void> {
    for (const name of this.#counters.keys()) if (!pools.has(name)) this.#counters.delete(name)
    this.#pools.keep((name) => this.#counters.has(name))
  }

  async settled(): Promise<void> {
    await Promise.all(
      [this.#services, this.#pools, this.#statuses].map((writer) => writer.settled()),
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    this.#dirty = () => {}
    // Another controller leads afterwards.
    await this.#services.settled()
    this.#services[Symbol.dispose]()
    this.#pools[Symbol.dispose]()
    await Promise.all([...this.#watches, this.#statuses[Symbol.asyncDispose]()])
  }

  get #writing() {
    const { client, fence = NO_FENCE } = this.#options
    return { client, fence }
  }

  #copy(kind: ServedKind): KindCopy {
    const copy = this.#copies.find(({ resource }) => resource.kind === kind)
    assert(copy, `the ${this.#options.component} does not read ${kind}`)
    return copy
  }

  #start(place: KindPlace): { watching: Promise<void>; synced: Promise<void> } {
    const [kind, namespace] = place
    const filters: Partial<Record<ServedKind, ChangeFilter>> = {
      EndpointSlice: this.#slices,
      Service: { isNeeded: isServiceNeeded },
    }
    const copy = new KindCopy(RESOURCES[kind], namespace, filters[kind])
    this.#copies.push(copy)
    const synced = Promise.withResolvers<void>()
    const sink = this.#sinkOf(kind, copy, synced.resolve)
    const { signal } = this.#stop
    const watching =
      kind === 'FRRConfiguration' && this.#ownParts
        ? this.#ownParts.follow((both) => this.#watch(place, sink, both), signal)
        : this.#watch(place, sink, signal)
    return { watching, synced: synced.promise }
  }

  #watch(place: KindPlace, sink: Sink, signal: AbortSignal): Promise<void> {
    const { client, component } = this.#options
    return watch({
      client,
      selection: selectionOf(place),
      sink,
      signal,
      // There are as many speakers as nodes, and the watch tells them at once what they have missed. A controller
      // must know every Service before its first plan, or it could give an address to two.
      mayBeOld: component === 'speaker',
    })
  }

  /** The name of a watch in `Outages`. */
  #nameOf({ resource: { plural }, namespace }: KindCopy): string {
    return namespace === this.#options.namespace ? plural : `${plural} in ${namespace}`
  }

  #sinkOf(kind: ServedKind, copy: KindCopy, synced: () => void): Sink {
    const isElsewhere = copy.namespace !== this.#options.namespace
    const what = this.#nameOf(copy)
    return {
      begin: () => copy.begin(),
      put: (object) => this.#put(kind, copy, object),
      remove: (object) => {
        const last = copy.remove(object)
        if (last) this.#forget(kind, last)
      },
      sweep: () => {
        for (const last of copy.sweep()) this.#forget(kind, last)
      },
      synced: () => {
        this.#read.add(kind)
        if (kind === 'Node') this.#ownParts?.noteNodes()
        if (this.#forbidden.delete(copy)) this.#reportDirty()
        synced()
      },
      flush: () => {
        if (copy.hasPending) this.#reportDirty()
      },
      failed: (failure) => {
        // Users give this permission themselves. Everything else is served without it.
        if (isElsewhere && failure.status === 403 && this.#read.has('BGPPeer')) {
          this.#forbidden.add(copy)
          synced()
        } else if (isOptionalKind(kind, failure.status, this.#read)) return synced()
        this.#trouble.failed(what, failure)
      },
      recovered: () => this.#trouble.recovered(what),
      expired: (message) => this.#trouble.expired(what, message),
    }
  }

  /** Receives the failures of every watch and every status mirror. */
  readonly #trouble: TroubleReporter = {
    failed: (what, failure) => {
      if (this.#outages.failed(what, failure, this.#now())) this.#reportDirty()
    },
    recovered: (what) => {
      if (this.#outages.recovered(what)) this.#reportDirty()
    },
    expired: (what, message) => {
      this.#options.onNote?.(`${what} are listed again: ${message}`)
    },
  }

  #reportDirty(): void {
    if (this.#isReady) this.#dirty()
  }

  #put(kind: ServedKind, copy: KindCopy, object: VersionedObject): void {
    if (kind === 'FRRConfiguration' && this.#ownParts?.isOfOtherNodes(copy, object)) return
    const change = copy.put(object)
    if (kind === 'Node' && object.metadata.name === this.#options.node)
      this.#ownParts?.noteOwnNode()
    if (kind === 'IPAddressPool') {
      this.#pools.see(object.metadata.name, object.metadata)
      this.#restorePool(object.metadata.name)
    }
    if (kind === 'L2Advertisement' || kind === 'AddressPool') {
      this.#reportSlices(this.#slices.noteLayer2())
    }
    if (change && kind === 'EndpointSlice') this.#slices.noteSlice(change)
    if (change && kind === 'Service') {
      this.#services.see(`${change.ref.namespace}/${change.ref.name}`, object.metadata)
      this.#reportSlices(this.#slices.noteService(change))
    }
  }

  #nodeNamed(name: string): Node | undefined {
    return this.#copy('Node').object(name) as Node | undefined
  }

  /** The same as `labelsOfNode` of a world. */
  #labelsOfNode(name: string): Labels {
    return this.#nodeNamed(name)?.metadata.labels ?? { 'kubernetes.io/hostname': name }
  }

  #forget(kind: ServedKind, last: ObjectChange): void {
    if (kind === 'EndpointSlice') this.#slices.forgetSlice(last)
    if (kind !== 'Service') return
    this.#services.forget(`${last.ref.namespace}/${last.ref.name}`)
    this.#slices.noteService({ ref: last.ref })
  }

  /** Writes a pool's status again when another writer has changed it. */
  #restorePool(name: string): void {
    const counters = this.#counters.get(name)
    if (!counters || this.#writing.fence.leftMs() <= 0) return
    this.writePoolStatus(name, counters).catch(this.#options.onError)
  }

  #reportSlices(keys: Iterable<string>): void {
    const slices = this.#copies.find(({ resource }) => resource.kind === 'EndpointSlice')
    for (const key of keys) slices?.report(key)
  }
}

const rejectedStatus = (ref: ObjectRef, what: string, detail: string): Problem =>
  problemAt(ref, '', STATUS_REFUSED, `${API_REJECTS} ${what}: ${detail}`)

const contestedStatus = (ref: ObjectRef, sentence: string): Problem =>
  problemAt(ref, '', STATUS_REFUSED, sentence)

const REPLACES =
  'keeps replacing the address in its status; turn off the other load balancer, or give the Service a loadBalancerClass that only one of them serves'

const keepsChanging = (rival: string): string =>
  `${rival} keeps changing its status, which Ferrule writes; exclude this kind from what that program manages`

const printRejections = (writes: HeldWrites): string =>
  [...writes.rejections()].map(([key, { detail }]) => `${key} ${detail}`).join('\n')

type WithStatus = AnyObject & { readonly status?: unknown }
