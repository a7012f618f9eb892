// Pure. Holds back the deletion of configuration and Nodes for some seconds. `kubectl replace --force`, a GitOps tool or
// an editor deletes an object and creates it again, and that must neither move an address nor withdraw a route.
import { type ObjectRef, refKey } from '../config/problem.ts'
import type { ObjectChange } from '../kube/source.ts'

/**
 * On a busy machine, `kubectl replace --force` has a pool back within 4 s. If it replaces the CRD, which deletes all
 * pools, and the pools are applied again, they are back within 7 s.
 */
export const HOLD_MS = 10_000

/** Deleting one of these is a decision about one Service, and takes effect at once. */
const AT_ONCE: ReadonlySet<string> = new Set(['Service', 'EndpointSlice'])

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
  /** By `refKey`. */
  readonly #held = new Map<string, HeldDeletion>()
  /** Keys of all objects that the passes have, except those of `AT_ONCE`. */
  readonly #known = new Set<string>()

  /**
   * Returns the changes that count now: the given ones without new deletions, and the deletions that are due. An object
   * that is not in force, because it has a mistake, is gone at once.
   */
  take(
    changes: readonly ObjectChange[],
    now: number,
    { isInForce = () => true, hasOutage = () => false }: DeletionFacts = {},
  ): ObjectChange[] {
    const kindsWithNews = new Set<string>()
    const counting = changes.filter((change) => {
      const { ref, object, problems } = change
      if (AT_ONCE.has(ref.kind)) return true
      const key = refKey(ref)
      if (!object && !problems) {
        if (this.#known.has(key) && !isInForce(ref)) return this.#known.delete(key)
        if (this.#known.has(key)) this.#held.set(key, { ref, dueAt: now + HOLD_MS })
        return false
      }
      if (!this.#known.has(key)) kindsWithNews.add(ref.kind)
      this.#known.add(key)
      this.#held.delete(key)
      return true
    })
    // During an outage the object may be back unseen, so the wait begins again.
    for (const [key, { ref, dueAt }] of [...this.#held]) {
      if (dueAt > now || !hasOutage(ref.kind)) continue
      // `dueAt` relies on the order of the map.
      this.#held.delete(key)
      this.#held.set(key, { ref, dueAt: now + HOLD_MS })
    }
    // A new object may take the place of a deleted one: a pool with the same addresses under another name.
    const due = [...this.#held.values()].filter(
      ({ ref, dueAt }) => dueAt <= now || kindsWithNews.has(ref.kind),
    )
    for (const { ref } of due) {
      this.#held.delete(refKey(ref))
      this.#known.delete(refKey(ref))
    }
    return [...due.map(({ ref }) => ({ ref })), ...counting]
  }

  has(ref: ObjectRef): boolean {
    return this.#held.has(refKey(ref))
  }

  /** When the next deletion is due; undefined when none is held back. */
  get dueAt(): number | undefined {
    const [first] = this.#held.values()
    return first?.dueAt
  }
}
