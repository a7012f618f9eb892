// Pure. Decides when a path gets its next test packet, and what the answers say about it.

export type PathHealth = 'untested' | 'working' | 'failed'

export const TEST_EVERY_MS = 200
/** A new node must reach the others' rules through the gossip, before they answer. */
const FAILED_AFTER = 30
const CALM_MS = 5_000
/** In a large cluster, each working path waits longer. */
const CALM_PER_SECOND = 20

interface PathRecord {
  hasWorked: boolean
  /** The tests that have waited for their answer in vain. */
  misses: number
  isWaiting: boolean
  sentAt: number
}

export class PathTests {
  #records = new Map<number, PathRecord>()

  /** Forgets all other paths. */
  follow(ids: readonly number[]): void {
    const fresh = (): PathRecord => ({
      hasWorked: false,
      misses: 0,
      isWaiting: false,
      sentAt: -Infinity,
    })
    this.#records = new Map(ids.map((id) => [id, this.#records.get(id) ?? fresh()]))
  }

  healthOf(id: number): PathHealth {
    const { hasWorked = false, misses = 0 } = this.#records.get(id) ?? {}
    if (misses >= FAILED_AFTER) return 'failed'
    return hasWorked ? 'working' : 'untested'
  }

  /** Whether the last test of the path was answered, or may still be. */
  isAnswering = (id: number): boolean => this.#records.get(id)?.misses === 0

  /** Whether a path needs its next test within `TEST_EVERY_MS`. */
  get isBusy(): boolean {
    return this.#records.values().some((record) => isOpen(record))
  }

  /** Returns the paths to test now, and whether the health of one has changed. `urgent` ones are tested every time. */
  step(
    now: number,
    urgent: ReadonlySet<number>,
  ): { readonly due: Set<number>; readonly hasChanged: boolean } {
    const calmMs = Math.max(CALM_MS, (this.#records.size * 1000) / CALM_PER_SECOND)
    const due = new Set<number>()
    let hasChanged = false
    for (const [id, record] of this.#records) {
      const pauseMs = isOpen(record) || urgent.has(id) ? TEST_EVERY_MS * 0.9 : calmMs
      if (now < record.sentAt + pauseMs) continue
      const before = this.healthOf(id)
      if (record.isWaiting) record.misses++
      record.isWaiting = true
      record.sentAt = now
      hasChanged ||= before !== this.healthOf(id)
      due.add(id)
    }
    return { due, hasChanged }
  }

  /** Returns whether the health of the path has changed. */
  answer(id: number): boolean {
    const record = this.#records.get(id)
    if (!record) return false
    const hasChanged = this.healthOf(id) !== 'working'
    Object.assign(record, { hasWorked: true, misses: 0, isWaiting: false })
    return hasChanged
  }
}

const isOpen = ({ hasWorked, isWaiting, misses }: PathRecord): boolean =>
  (isWaiting || !hasWorked) && misses < FAILED_AFTER
