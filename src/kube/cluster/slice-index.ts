// Pure. Decides which changes of EndpointSlices start a pass. They are most of the changes in a cluster, and few of them
// change an announcement.
import type { EndpointSlice, Service } from '../../api/core.ts'
import type { BgpAdvertisementSpec } from '../../api/specs/bgp-advertisement.ts'
import { needsOwnPod } from '../../config/config.ts'
import { sameValue } from '../../config/incremental/same.ts'
import { keyInKind } from '../../config/problem.ts'
import { serviceKeyOfSlice } from '../../config/world.ts'
import { sharingKeyOf } from '../../ipam/sharing.ts'
import type { VersionedObject } from '../client/resources.ts'
import type { ObjectChange } from '../source.ts'
import type { ChangeFilter } from './kind-copy.ts'

export class SliceIndex implements ChangeFilter {
  /** Key of a Service → keys of its EndpointSlices. Most have one, and a Set takes 150 bytes. */
  readonly #slices = new Map<string, string | Set<string>>()
  /** Key of each LoadBalancer Service → `needsOwnPod`. */
  readonly #needed = new Map<string, boolean>()
  /** The nodes of a shared address follow from the Pods on all nodes. A key stays, because the address outlasts the annotation. */
  readonly #sharing = new Set<string>()
  readonly #node: string | undefined
  /** False: for the policy Local, only the Pods on this node matter. */
  #followsAllNodes: boolean
  #followsPodCounts = false

  constructor(node: string | undefined) {
    this.#node = node
    this.#followsAllNodes = node === undefined
  }

  slim(slice: VersionedObject): VersionedObject & { readonly ownNode: string | undefined } {
    return { ...slice, ownNode: this.#node }
  }

  /** Takes a new version of any object. Returns the keys of the slices that passes need because of it. */
  note(change: ObjectChange): Iterable<string> {
    const { kind } = change.ref
    const { spec } = (change.object ?? {}) as {
      spec?: Partial<BgpAdvertisementSpec>
    }
    if (kind === 'Service') return this.#noteService(change)
    if (kind === 'L2Advertisement' || kind === 'AddressPool') return this.followAllNodes()
    // The first weight does not wait, so the pass that gets the advertisement needs the latest slices.
    if (spec?.weightByEndpoints) return this.followPodCounts()
    if (kind === 'EndpointSlice') this.#noteSlice(change)
    return []
  }

  #noteSlice({ ref, object }: ObjectChange): void {
    if (!object) return
    const service = serviceKeyOfSlice(object)
    const keys = this.keysOf(service).add(keyInKind(ref))
    this.#slices.set(service, keys.size > 1 ? keys : keyInKind(ref))
  }

  /** A slice that has changed may belong to another Service now. Otherwise `note` adds it again. */
  forget({ ref, object }: ObjectChange): void {
    if (!object) return
    const keys = this.keysOf(serviceKeyOfSlice(object))
    keys.delete(keyInKind(ref))
    if (keys.size === 0) this.#slices.delete(serviceKeyOfSlice(object))
  }

  #noteService({ ref, object, problems }: ObjectChange): Iterable<string> {
    // A rejected Service keeps its last valid state.
    if (problems) return []
    const key = keyInKind(ref)
    const spec = (object as Service | undefined)?.spec
    if (spec?.type !== 'LoadBalancer') {
      this.#needed.delete(key)
      this.#sharing.delete(key)
      return []
    }
    const isKnown = this.#needed.get(key) === needsOwnPod(spec)
    this.#needed.set(key, needsOwnPod(spec))
    const beginsToShare = !this.#sharing.has(key) && sharingKeyOf(object as Service) !== ''
    if (beginsToShare) this.#sharing.add(key)
    return isKnown && !beginsToShare ? [] : this.keysOf(key)
  }

  /**
   * Layer 2 elects one of all nodes that have a Pod, and an avoided node asks which others serve. This lasts, because a
   * deleted advertisement stays in force for a while. Returns the keys of the slices that passes need again.
   */
  followAllNodes(): Iterable<string> {
    if (this.#followsAllNodes) return []
    this.#followsAllNodes = true
    return this.#keysWithPolicyLocal()
  }

  /** The same for weighted routes, which follow the number of ready Pods. */
  followPodCounts(): Iterable<string> {
    if (this.#followsPodCounts) return []
    this.#followsPodCounts = true
    return this.#keysWithPolicyLocal()
  }

  #keysWithPolicyLocal(): string[] {
    return [...this.#needed].flatMap(([key, isLocal]) => (isLocal ? [...this.keysOf(key)] : []))
  }

  /** Passes need the slices of LoadBalancer Services, and those that their schema rejects, to report the problems. */
  isNeeded({ object }: ObjectChange): boolean {
    return object === undefined || this.#needed.has(serviceKeyOfSlice(object))
  }

  /** While some Pod is ready, a speaker without weights asks at most on which nodes the Pods are: see `usableEndpoints`. */
  isEquivalent(first: ObjectChange, second: ObjectChange): boolean {
    const [before, now] = [first.object, second.object] as (EndpointSlice | undefined)[]
    if (!before || !now) return false
    const service = serviceKeyOfSlice(now)
    const isLocal = this.#needed.get(service)
    const { somePods, readyPods } = now
    if (isLocal && this.#followsPodCounts && before.readyPods !== readyPods) return false
    // Only weights depend on the addresses of Pods.
    if (sameValue({ ...before, somePods, readyPods }, now)) return true
    if (!hasReadyPod(before) || !hasReadyPod(now)) return false
    if (serviceKeyOfSlice(before) !== service) return false
    if (!isLocal) return true
    if (this.#sharing.has(service)) return false
    const node = this.#node
    return !this.#followsAllNodes && hasReadyPod(before, node) === hasReadyPod(now, node)
  }

  keysOf(service: string): Set<string> {
    const keys = this.#slices.get(service) ?? new Set()
    return typeof keys === 'string' ? new Set([keys]) : keys
  }
}

const hasReadyPod = ({ endpoints }: EndpointSlice, node?: string): boolean =>
  endpoints.some(
    (endpoint) =>
      endpoint.isReady && endpoint.hasAddress && (node === undefined || endpoint.nodeName === node),
  )
