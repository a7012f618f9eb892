// Pure. Counters of every address and of every outcome of a frame, in memory that both threads share. The
// worker writes them and the main thread reads them, so that counting a frame needs no message.
import { type FrameOutcome, OUTCOME_NAMES, type OutcomeCode } from './wire/frame.ts'

/**
 * Ferrule rejects more addresses on layer 2. The kernel provides the memory of a counter at its first write.
 */
export const ADDRESSES_MAX = 65_536
/** Twice as many, because the slot of a removed address is not free at once (wanted-addresses.ts). */
export const SLOTS_MAX = 2 * ADDRESSES_MAX

const FIELDS = 4
const OUTCOMES_AT = SLOTS_MAX * FIELDS
const BEATS_AT = OUTCOMES_AT + OUTCOME_NAMES.length
const LENGTH = BEATS_AT + 1

/**
 * The numbers are 64-bit floats: exact for thousands of years of counting, and written in one piece by the
 * processors that Ferrule supports.
 */
export class FrameCounters {
  readonly shared: SharedArrayBuffer
  readonly #values: Float64Array

  constructor(shared = new SharedArrayBuffer(LENGTH * 8)) {
    this.shared = shared
    this.#values = new Float64Array(shared)
  }

  addRequest(slot: number): void {
    this.#values[slot * FIELDS]! += 1
  }

  addResponse(slot: number): void {
    this.#values[slot * FIELDS + 1]! += 1
  }

  addGratuitous(slot: number): void {
    this.#values[slot * FIELDS + 2]! += 1
  }

  addConflicts(slot: number, count: number): void {
    this.#values[slot * FIELDS + 3]! += count
  }

  addFrame(outcome: OutcomeCode): void {
    this.#values[OUTCOMES_AT + outcome]! += 1
  }

  /** The main thread's last sign of life (life-watch.ts). 0 while no other node could take over. */
  get beatAt(): number {
    return this.#values[BEATS_AT]!
  }

  set beatAt(at: number) {
    this.#values[BEATS_AT] = at
  }

  frames(): Readonly<Record<FrameOutcome, number>> {
    const counted = OUTCOME_NAMES.map((name, code) => {
      return [name, this.#values[OUTCOMES_AT + code]!] as const
    })
    return Object.fromEntries(counted) as Record<FrameOutcome, number>
  }

  read(slot: number) {
    const [requests = 0, responses = 0, gratuitous = 0, conflicts = 0] = this.#values.subarray(
      slot * FIELDS,
      (slot + 1) * FIELDS,
    )
    return { requests, responses, gratuitous, conflicts }
  }

  /** Call this for an unused slot only: the worker may be writing to the others. */
  reset(slot: number): void {
    this.#values.fill(0, slot * FIELDS, (slot + 1) * FIELDS)
  }
}
