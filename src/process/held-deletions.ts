// Pure. Holds back the deletion of configuration and Nodes for some seconds. `kubectl replace --force`, a GitOps tool or
// an editor deletes an object and creates it again, and that must neither move an address nor withdraw a route.
// A held object gives way to every object that conflicts with it; `config/acceptance.ts` decides that.
import { type ObjectRef, refKey } from '../config/problem.ts'
import type { ObjectChange } from '../kube/source.ts'

/** Users delete an advertisement to withdraw its routes, and wait for that. */
const ADVERTISEMENT_MS_MAX = 3_000

/** Deleting one of these is a decision about one Service, and takes effect at once. */
const AT_ONCE: ReadonlySet<string> = new Set(['Service', 'EndpointSlice'])

/** How long a deleted object of the kind still counts. */
export const holdMsOf = (kind: string, gracePeriodMs: number): number =>
  kind === 'BGPAdvertisement' || kind === 'L2Advertisement'
    ? Math.min(gracePeriodMs, ADVERTISEMENT_MS_MAX)
    : gracePeriodMs

interface HeldDeletion {
  readonly ref: ObjectRef
  readonly dueAt: number
}

interface DeletionFacts {
  readonly isInForce?: (ref: ObjectRef) => boolean
  /** The objects of this kind cannot be read at the moment. */
  readonly hasOutage?: (kind: string) => boolean
}

export class HeldDeletions {
  readonly #gracePeriodMs: number
  /** By `refKey`. */
  readonly #held = new Map<string, HeldDeletion>()
  /** Keys of all objects that the passes have, except those of `AT_ONCE`. */
  readonly #known = new Set<string>()

  constructor(gracePeriodMs: number) {
    this.#gracePeriodMs = gracePeriodMs
  }

  /**
   * Returns the changes that count now: the given ones without new deletions, and the deletions that are due. An object
   * that is not in force, because it has a mistake, is gone at once.
   */
  take(
    changes: readonly ObjectChange[],
    now: number,
    { isInForce = () => true, hasOutage = () => false }: DeletionFacts = {},
  ): ObjectChange[] {
    if (this.#gracePeriodMs === 0) return [...changes]
    const hold = (ref: ObjectRef) =>
      this.#held.set(refKey(ref), { ref, dueAt: now + holdMsOf(ref.kind, this.#gracePeriodMs) })
    const counting = changes.filter((change) => {
      const { ref, object, problems } = change
      if (AT_ONCE.has(ref.kind)) return true
      const key = refKey(ref)
      if (!object && !problems) {
        if (this.#known.has(key) && !isInForce(ref)) return this.#known.delete(key)
        if (this.#known.has(key)) hold(ref)
        return false
      }
      this.#known.add(key)
      this.#held.delete(key)
      return true
    })
    const due: ObjectChange[] = []
    for (const [key, { ref, dueAt }] of this.#held) {
      if (dueAt > now) continue
      // During an outage the object may be back unseen, so the wait begins again.
      if (hasOutage(ref.kind)) {
        hold(ref)
        continue
      }
      this.#held.delete(key)
      this.#known.delete(key)
      due.push({ ref })
    }
    return [...due, ...counting]
  }

  /** The `refKey` of each object whose deletion is held back. */
  get keys(): ReadonlySet<string> {
    return new Set(this.#held.keys())
  }

  /** When the next deletion is due; undefined when none is held back. */
  get dueAt(): number | undefined {
    if (this.#held.size === 0) return undefined
    return this.#held.values().reduce((first, { dueAt }) => Math.min(first, dueAt), Infinity)
  }
}
