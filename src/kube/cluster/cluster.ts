// The objects of a Kubernetes cluster as an `ObjectSource`: one watch for each kind that the component reads.
// `cluster-writes.ts` writes the statuses. During an outage of the API server, known objects stay in force.
import assert from 'node:assert/strict'
import type { EndpointSlice, Node } from '../../api/core.ts'
import type { Labels } from '../../api/fields/selector.ts'
import type { HomeNamespaces } from '../../config/objects.ts'
import type { ObjectRef, Problem } from '../../config/problem.ts'
import type { Client } from '../client/client.ts'
import {
  isOptionalKind,
  type KindPlace,
  kindsOf,
  placesOf,
  RESOURCES,
  type ServedKind,
  selectionOf,
  type VersionedObject,
} from '../client/resources.ts'
import type { ObjectChange, ObjectSource } from '../source.ts'
import { Outages } from '../watch/outages.ts'
import { type Sink, Watcher } from '../watch/watch.ts'
import { type Fence, NO_FENCE } from '../write/write.ts'
import { ClusterWrites } from './cluster-writes.ts'
import {
  type ChangeFilter,
  KindCopy,
  lacksAddress,
  nodeFilter,
  withRestoredStatus,
} from './kind-copy.ts'
import { OwnFrrConfigurations } from './own-frr-configurations.ts'
import { ServiceFilter } from './service-filter.ts'
import { SliceIndex } from './slice-index.ts'
import type { TroubleReporter } from './status-mirror.ts'
import { OPTIONAL_STATUSES } from './status-mirrors.ts'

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
  readonly onDeleted?: (object: ObjectRef) => void
  /** Ordinary events, for the debug log. */
  readonly onNote?: (sentence: string) => void
  /** Milliseconds of a monotonic clock. */
  readonly clock?: () => number
}

const POOL_KINDS: ReadonlySet<ServedKind> = new Set(['IPAddressPool', 'AddressPool'])

/** The kinds that decide which addresses are in use, and which ones a Service may have. */
const ADDRESS_KINDS: ReadonlySet<ServedKind> = new Set([
  'Service',
  'IPAddressPool',
  'AddressPool',
  'Namespace',
])

/** A speaker can only report a new Service without an address. It waits so long for the address, which saves it a pass. */
const ADDRESS_WAIT_MS = 250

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
  /** The watches of `ADDRESS_KINDS`. */
  readonly #ofAddresses = new Map<KindCopy, Watcher>()
  /** The lists that `catchUp` waits for. */
  readonly #awaited = new Map<KindCopy, () => void>()
  readonly #slices: SliceIndex
  readonly #services = new ServiceFilter()
  readonly #outages: Outages
  readonly writes: ClusterWrites
  readonly #stop = new AbortController()
  readonly #watches: readonly Promise<void>[]
  /** Absent: all FRRConfigurations are kept. */
  readonly #ownFrrConfigurations: OwnFrrConfigurations | undefined
  #isReady = false
  #dirty: () => void = () => {}
  #addressTimer: NodeJS.Timeout | undefined

  constructor(options: ClusterOptions) {
    this.#options = options
    this.#slices = new SliceIndex(options.node)
    this.#outages = new Outages(options)
    this.writes = new ClusterWrites({
      ...options,
      fence: options.fence ?? NO_FENCE,
      copyOf: (kind) => this.#copy(kind),
      nodeNamed: (name) => this.#nodeNamed(name),
      trouble: this.#trouble,
      onChange: () => this.#reportDirty(),
    })
    const { node } = options
    if (node !== undefined)
      this.#ownFrrConfigurations = new OwnFrrConfigurations(() => this.#labelsOfNode(node))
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
    clearTimeout(this.#addressTimer)
    this.#addressTimer = undefined
    const changes = this.#copies.flatMap((copy) => copy.take())
    for (const { ref, object, problems } of changes) {
      if (!object && !problems) this.#options.onDeleted?.(ref)
    }
    return changes
  }

  /**
   * Lists `ADDRESS_KINDS` again. Resolves when `takeChanges` has everything that another controller wrote before this
   * call. A watch cannot show that: it may be behind without a sign. A second call replaces the first, which never ends.
   */
  async catchUp(): Promise<void> {
    const lists = [...this.#ofAddresses].map(([copy, watcher]) => {
      watcher.listAgain()
      return new Promise<void>((resolve) => this.#awaited.set(copy, resolve))
    })
    await Promise.all(lists)
  }

  isUnread({ kind, namespace }: ObjectRef): boolean {
    return [...this.#forbidden].some(
      (copy) => copy.resource.kind === kind && copy.namespace === namespace,
    )
  }

  problems(): readonly Problem[] {
    const ofServer = this.#outages.problems().filter(({ name }) => !OPTIONAL_STATUSES.has(name))
    // An installation may name the namespace of frr-k8s without the permission. Everything else works then.
    const elsewhere = [...this.#forbidden].map((copy) => this.#nameOf(copy))
    return [
      ...ofServer.map(
        (problem): Problem =>
          elsewhere.includes(problem.name) ? { ...problem, severity: 'warning' } : problem,
      ),
      ...this.writes.problems(),
    ]
  }

  outage(kind?: string): string | undefined {
    if (kind === undefined) return this.#outages.outage()
    const copies = this.#copies.filter(({ resource }) => resource.kind === kind)
    return this.#outages.outage(copies.map((copy) => this.#nameOf(copy)))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    this.#dirty = () => {}
    await Promise.all([...this.#watches, this.writes[Symbol.asyncDispose]()])
  }

  #now(): number {
    return this.#options.clock?.() ?? performance.now()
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
      Service: this.#services,
      Node: nodeFilter(this.#options.node),
      IPAddressPool: { isNeeded: () => true, slim: withRestoredStatus },
    }
    const copy = new KindCopy(RESOURCES[kind], namespace, filters[kind])
    this.#copies.push(copy)
    const synced = Promise.withResolvers<void>()
    const { client, component } = this.#options
    const { signal } = this.#stop
    const watcher = new Watcher({
      client,
      selection: selectionOf(place),
      sink: this.#sinkOf(kind, copy, () => {
        synced.resolve()
        this.#awaited.get(copy)?.()
      }),
      signal,
      // There are as many speakers as nodes, and the watch tells them at once what they have missed. A controller
      // must know every address that is in use, or it could give one to two Services.
      mayBeOld: component === 'speaker',
      isConsistent: component === 'controller',
    })
    if (ADDRESS_KINDS.has(kind)) this.#ofAddresses.set(copy, watcher)
    const own = kind === 'FRRConfiguration' ? this.#ownFrrConfigurations : undefined
    return { watching: own?.follow(watcher, signal) ?? watcher.run(), synced: synced.promise }
  }

  /** The name of a watch in `Outages`. */
  #nameOf({ resource: { plural }, namespace }: KindCopy): string {
    return namespace === this.#options.namespace ? plural : `${plural} in ${namespace}`
  }

  /** Calls `listed` after each complete list, and when the cluster turns out to lack an optional kind. */
  #sinkOf(kind: ServedKind, copy: KindCopy, listed: () => void): Sink {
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
        this.#read.add(kind)
        if (kind === 'Node') this.#ownFrrConfigurations?.noteNodes()
        if (this.#forbidden.delete(copy)) this.#reportDirty()
        listed()
      },
      flush: () => {
        if (!copy.hasPending) return
        if (kind === 'Service') this.#reportServices(copy)
        else this.#reportDirty()
      },
      failed: (failure) => {
        // Users give this permission themselves. Everything else is served without it.
        if (isElsewhere && failure.status === 403 && this.#read.has('BGPPeer')) {
          this.#forbidden.add(copy)
          listed()
        } else if (isOptionalKind(kind, failure.status, this.#read)) return listed()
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

  followAllEndpoints(): void {
    this.#reportSlices(this.#slices.followAllNodes())
    this.#reportDirty()
  }

  followPodCounts(): void {
    this.#reportSlices(this.#slices.followPodCounts())
    this.#reportDirty()
  }

  latestSlices(service: string): EndpointSlice[] {
    const copy = this.#copy('EndpointSlice')
    return [...this.#slices.keysOf(service)].flatMap(
      (key) => (copy.object(key) as EndpointSlice | undefined) ?? [],
    )
  }

  #reportDirty(): void {
    if (this.#isReady) this.#dirty()
  }

  #reportServices(copy: KindCopy): void {
    if (this.#options.component === 'speaker' && copy.hasOnlyNew(lacksAddress)) {
      this.#addressTimer ??= setTimeout(() => this.#reportDirty(), ADDRESS_WAIT_MS).unref()
    } else this.writes.controller.noteServices()
  }

  #put(kind: ServedKind, copy: KindCopy, object: VersionedObject): void {
    if (kind === 'FRRConfiguration' && this.#ownFrrConfigurations?.isOfOtherNodes(copy, object))
      return
    const change = copy.put(object)
    const { services, pools } = this.writes.controller
    if (kind === 'Node' && object.metadata.name === this.#options.node)
      this.#ownFrrConfigurations?.noteOwnNode()
    if (kind === 'IPAddressPool') {
      pools.see(object.metadata.name, object.metadata)
      pools.mark(object.metadata.name)
    }
    if (!change) return
    if (POOL_KINDS.has(kind) && this.#options.component === 'controller')
      this.#services.notePool(change, this.#copy('Service'))
    if (kind === 'Service')
      services.see(`${change.ref.namespace}/${change.ref.name}`, object.metadata)
    this.#reportSlices(this.#slices.note(change))
  }

  #nodeNamed(name: string): Node | undefined {
    return this.#copy('Node').object(name) as Node | undefined
  }

  /** The same as `labelsOfNode` of a world. */
  #labelsOfNode(name: string): Labels {
    return this.#nodeNamed(name)?.metadata.labels ?? { 'kubernetes.io/hostname': name }
  }

  #forget(kind: ServedKind, last: ObjectChange): void {
    if (kind === 'EndpointSlice') this.#slices.forget(last)
    if (kind !== 'Service') return
    this.writes.controller.services.forget(`${last.ref.namespace}/${last.ref.name}`)
    this.#slices.note({ ref: last.ref })
  }

  #reportSlices(keys: Iterable<string>): void {
    const slices = this.#copies.find(({ resource }) => resource.kind === 'EndpointSlice')
    for (const key of keys) slices?.report(key)
  }
}
