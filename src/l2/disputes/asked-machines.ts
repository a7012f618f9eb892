// Pure. The machines that this node asks whether they have an address: which of them live, and how many questions may
// leave. An answer about one address shows that the machine lives, so it counts for all its addresses.
import type { Mac } from '../wire/bytes.ts'

/** So many questions without an answer mean that a machine is dead. */
export const QUESTIONS = 3
/** A machine that has not answered by then gets the next question. */
export const PATIENCE_MS = 600
/** Bounds the questions to other machines, however many addresses are disputed. */
const QUESTIONS_PER_SECOND = 200
const DEAF_MAX = 256

/** Questions to a machine since its last answer. */
interface UnansweredQuestions {
  readonly since: number
  count: number
}

export class AskedMachines {
  readonly #unanswered = new Map<Mac, UnansweredQuestions>()
  /** Speakers that claimed an address and answered no question. They do not hear this node, or are dead. */
  readonly #deaf = new Set<Mac>()
  #budget = 0
  #budgetAt = 0

  /** Call it before the questions of this moment. */
  refill(now: number): void {
    const allowed = ((now - this.#budgetAt) * QUESTIONS_PER_SECOND) / 1000
    this.#budget = Math.min(QUESTIONS_PER_SECOND, this.#budget + allowed)
    this.#budgetAt = now
  }

  /** Notes a question to this machine. Returns false if no more questions may leave now. */
  ask(mac: Mac, now: number): boolean {
    if (this.#budget < 1) return false
    this.#budget -= 1
    const questions = this.#unanswered.get(mac) ?? { since: now, count: 0 }
    questions.count += 1
    this.#unanswered.set(mac, questions)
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
    const questions = this.#unanswered.get(mac)
    if (!questions || questions.count < QUESTIONS) return false
    return now >= questions.since + 2 * PATIENCE_MS
  }

  /** Nothing is disputed any more. */
  forgetQuestions(): void {
    this.#unanswered.clear()
  }
}
