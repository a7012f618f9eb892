// Pure. The machines that this node probes: which of them live, and how many probes may
// leave. An answer about one address shows that the machine lives, so it counts for all its addresses.
import type { Mac } from '../wire/bytes.ts'

/** This many probes without an answer mean that a machine is dead. */
export const PROBES = 3
/** A machine that has not answered by then gets the next probe. */
export const PATIENCE_MS = 600
/** Bounds the probes to other machines, however many addresses are disputed. */
export const PROBES_PER_SECOND = 200
const DEAF_MAX = 256

/** Probes to a machine since its last answer. */
interface UnansweredProbes {
  readonly since: number
  count: number
}

export class ProbedMachines {
  readonly #unanswered = new Map<Mac, UnansweredProbes>()
  /** Speakers that claimed an address and answered no probe. They do not hear this node, or are dead. */
  readonly #deaf = new Set<Mac>()
  #budget = 0
  #budgetAt = 0

  /** Call it before the probes of this moment. */
  refill(now: number): void {
    const allowed = ((now - this.#budgetAt) * PROBES_PER_SECOND) / 1000
    this.#budget = Math.min(PROBES_PER_SECOND, this.#budget + allowed)
    this.#budgetAt = now
  }

  /** Counts a probe to this machine. Returns false if no more probes may leave now. */
  spendProbe(mac: Mac, now: number): boolean {
    if (this.#budget < 1) return false
    this.#budget -= 1
    const probes = this.#unanswered.get(mac) ?? { since: now, count: 0 }
    probes.count += 1
    this.#unanswered.set(mac, probes)
    return true
  }

  noteAnswer(mac: Mac): void {
    this.#unanswered.delete(mac)
    this.#deaf.delete(mac)
  }

  noteDeaf(mac: Mac): void {
    if (this.#deaf.size >= DEAF_MAX) this.#deaf.clear()
    this.#deaf.add(mac)
  }

  isDeaf = (mac: Mac): boolean => this.#deaf.has(mac)

  isDead(mac: Mac, now: number): boolean {
    const probes = this.#unanswered.get(mac)
    if (!probes || probes.count < PROBES) return false
    return now >= probes.since + 2 * PATIENCE_MS
  }

  /** Nothing is disputed any more. */
  forgetProbes(): void {
    this.#unanswered.clear()
  }
}
