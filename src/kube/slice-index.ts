// Pure. Decides which changes of EndpointSlices start a pass. They are most of the changes in a cluster, and few of them
// change an announcement.
import { type EndpointSlice, isLocalOnly, type Service } from '../api/core.ts'
import { keyInKind } from '../config/problem.ts'
import { serviceKeyOfSlice } from '../config/world.ts'
import type { ChangeFilter } from './kind-copy.ts'
import type { ObjectChange } from './source.ts'

export class SliceIndex implements ChangeFilter {
  /** Key of a Service → keys of its EndpointSlices. Most have one, and a Set takes 150 bytes. */
  readonly #slices = new Map<string, string | Set<string>>()
  /** Key of each LoadBalancer Service → whether the nodes of its Pods matter. */
  readonly #needed = new Map<string, boolean>()

  noteSlice({ ref, object }: ObjectChange): void {
    if (!object) return
    const service = serviceKeyOfSlice(object)
    const keys = this.#keysOf(service).add(keyInKind(ref))
    this.#slices.set(service, keys.size > 1 ? keys : keyInKind(ref))
  }

  /** Takes the last state of a removed slice. */
  forgetSlice({ ref, object }: ObjectChange): void {
    if (!object) return
    const keys = this.#keysOf(serviceKeyOfSlice(object))
    keys.delete(keyInKind(ref))
    if (keys.size === 0) this.#slices.delete(serviceKeyOfSlice(object))
  }

  /** Returns the keys of the slices that passes need because of this change. */
  noteService({ ref, object, problems }: ObjectChange): Iterable<string> {
    // A rejected Service keeps its last valid state.
    if (problems) return []
    const key = keyInKind(ref)
    const spec = (object as Service | undefined)?.spec
    if (spec?.type !== 'LoadBalancer') {
      this.#needed.delete(key)
      return []
    }
    const wasNeeded = this.#needed.has(key)
    this.#needed.set(key, isLocalOnly(spec))
    return wasNeeded ? [] : this.#keysOf(key)
  }

  /** Passes need the slices of LoadBalancer Services, and those that their schema rejects, to report the problems. */
  isNeeded({ object }: ObjectChange): boolean {
    return object === undefined || this.#needed.has(serviceKeyOfSlice(object))
  }

  /** With externalTrafficPolicy Cluster, BGP and layer 2 ask only whether some Pod can answer. */
  mayWait({ object: before }: ObjectChange, { object: now }: ObjectChange): boolean {
    if (!before || !now) return false
    const service = serviceKeyOfSlice(now)
    if (this.#needed.get(service) !== false || serviceKeyOfSlice(before) !== service) return false
    return hasReadyPod(before as EndpointSlice) && hasReadyPod(now as EndpointSlice)
  }

  #keysOf(service: string): Set<string> {
    const keys = this.#slices.get(service) ?? new Set()
    return typeof keys === 'string' ? new Set([keys]) : keys
  }
}

const hasReadyPod = ({ endpoints }: EndpointSlice): boolean =>
  endpoints.some((one) => one.isReady && one.hasAddress)
