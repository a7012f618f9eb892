// Sends the writes of many objects so that none of them disturbs the others. One that the API server rejects, or that
// another program keeps undoing, waits for its own growing delay. One that the API server answers late goes on alone.
import { type Backoff, backoffMs } from '../../tasks/backoff.ts'
import { type ApiError, apiErrorIn, isRejection } from '../client/api-error.ts'
import { Corrections, type FieldsOfWriter } from './corrections.ts'

export interface HeldWritesOptions {
  /** Called when a write that was held back may be sent again, and after a late answer. */
  readonly onDue: () => void
  /** Tells whether another program has written the same fields. */
  readonly isRival?: (fields: FieldsOfWriter) => boolean
  /** The caller waits no longer for the answer to one write. */
  readonly lateMs?: number | undefined
  /** Milliseconds of a monotonic clock. */
  readonly clock?: () => number
}

interface HeldWrite {
  readonly error: unknown
  readonly answer: ApiError
  readonly failures: number
  readonly failedAt: number
  readonly dueAt: number
  /** Identifies the content of the write. Another content need not wait so long. */
  readonly subject: unknown
}

/** For rejections: a person has to change the object or the policy. */
const REJECTED: Backoff = { firstMs: 1_000, maxMs: 5 * 60_000 }
/** For a server that cannot write at the moment. */
const FAILED: Backoff = { firstMs: 50, maxMs: 5_000 }
/** Writes that failed together are sent again together: the call of `onDue` waits for so much more of the delay. */
const LATER = 0.25
const LATE_MS = 250
/** With so many writes under way, the caller waits for every answer. */
const UNDER_WAY_MAX = 64
/** The time until the next attempt after a late write that got no answer at all. */
const SILENT_MS = 1_000

export class HeldWrites implements Disposable {
  readonly #options: HeldWritesOptions
  readonly #held = new Map<string, HeldWrite>()
  readonly #underWay = new Map<string, Promise<void>>()
  /** Writes that were asked for while another one for the same object was under way. */
  readonly #missed = new Set<string>()
  readonly #corrections: Corrections
  #timer: NodeJS.Timeout | undefined
  /** When the timer ends. */
  #callAt = Number.POSITIVE_INFINITY
  #isStopped = false

  constructor(options: HeldWritesOptions) {
    this.#options = options
    this.#corrections = new Corrections(options.isRival)
  }

  /** The answers to the writes that are rejected for good, by key. */
  rejections(): ReadonlyMap<string, ApiError> {
    const rejected = [...this.#held].filter(([, { answer }]) => isRejection(answer))
    return new Map(rejected.map(([key, { answer }]) => [key, answer]))
  }

  /** The programs that keep changing an object, by key. */
  rivals(): ReadonlyMap<string, string> {
    return this.#corrections.rivals(this.#now())
  }

  /** Takes an object as the API server sent it. */
  see(key: string, metadata: object): void {
    this.#corrections.see(key, metadata)
  }

  /** Forgets a deleted object. */
  forget(key: string): void {
    this.#corrections.forget(key)
  }

  /**
   * Sends the write unless it is held back. Resolves with undefined when it is, when the object is rejected for good, and
   * when the answer is late. Throws any other failure, also while it still holds the write back. `write` resolves with
   * undefined when nothing had to be written. The same `content` again corrects a change of another program.
   */
  async send<T>(
    key: string,
    subject: unknown,
    write: () => Promise<T>,
    content: unknown = subject,
  ): Promise<T | undefined> {
    if (this.#underWay.has(key)) {
      this.#missed.add(key)
      return undefined
    }
    const waitMs = this.#corrections.waitMs(key, content, this.#now())
    if (waitMs > 0) {
      this.#callIn(waitMs + 1)
      return undefined
    }
    try {
      const held = this.#stillHeld(key, subject)
      if (held) throw held.error
      return await this.#unlessLate(key, this.#sendNow(key, subject, write, content))
    } catch (error) {
      const answer = apiErrorIn(error)
      if (answer && isRejection(answer)) return undefined
      throw error
    }
  }

  /** Resolves when no write is under way. */
  async settled(): Promise<void> {
    await Promise.all(this.#underWay.values())
  }

  /** Forgets writes that nobody wants any more. */
  keep(isWanted: (key: string) => boolean): void {
    for (const key of this.#held.keys()) if (!isWanted(key)) this.#held.delete(key)
  }

  [Symbol.dispose](): void {
    this.#isStopped = true
    clearTimeout(this.#timer)
  }

  async #unlessLate<T>(key: string, writing: Promise<T>): Promise<T | undefined> {
    const late = Promise.withResolvers<undefined>()
    let isLate = false
    const timer = setTimeout(() => {
      isLate = this.#underWay.size < UNDER_WAY_MAX
      if (isLate) late.resolve(undefined)
    }, this.#options.lateMs ?? LATE_MS)
    const end = (dueMs: number) => {
      clearTimeout(timer)
      this.#underWay.delete(key)
      if (this.#missed.delete(key) || isLate) this.#callIn(dueMs)
    }
    const ended = writing.then(
      () => end(0),
      (error: unknown) => end(apiErrorIn(error) ? 0 : SILENT_MS),
    )
    this.#underWay.set(key, ended)
    return await Promise.race([writing, late.promise])
  }

  async #sendNow<T>(
    key: string,
    subject: unknown,
    write: () => Promise<T>,
    content: unknown,
  ): Promise<T> {
    try {
      const answer = await write()
      this.#held.delete(key)
      if (answer !== undefined) this.#corrections.wrote(key, content, this.#now())
      return answer
    } catch (error) {
      this.#hold(key, subject, error)
      throw error
    }
  }

  #stillHeld(key: string, subject: unknown): HeldWrite | undefined {
    const held = this.#held.get(key)
    if (!held) return undefined
    const now = this.#now()
    const isNew = held.subject !== subject && isRejection(held.answer)
    // The change may be what the policy asks for. An object that changes all the time waits for the first delay.
    const dueAt = isNew ? Math.min(held.dueAt, held.failedAt + REJECTED.firstMs) : held.dueAt
    if (dueAt <= now) return undefined
    if (dueAt === held.dueAt) return held
    const sooner = { ...held, dueAt }
    this.#held.set(key, sooner)
    this.#wait(sooner)
    return sooner
  }

  #hold(key: string, subject: unknown, error: unknown): void {
    const answer = apiErrorIn(error)
    // Without an answer, the network or this process has stopped the write, and that concerns no single object.
    if (!answer) {
      this.#held.delete(key)
      return
    }
    const failures = (this.#held.get(key)?.failures ?? 0) + 1
    const delayMs = backoffMs(isRejection(answer) ? REJECTED : FAILED, failures)
    const failedAt = this.#now()
    const dueAt = failedAt + Math.max(delayMs, answer.retryAfterMs ?? 0)
    const held = { error, answer, failures, failedAt, dueAt, subject }
    this.#held.set(key, held)
    this.#wait(held)
  }

  #wait({ failedAt, dueAt }: HeldWrite): void {
    this.#callIn(dueAt + (dueAt - failedAt) * LATER - this.#now())
  }

  #callIn(ms: number): void {
    const at = this.#now() + ms
    if (this.#isStopped || at >= this.#callAt) return
    clearTimeout(this.#timer)
    this.#callAt = at
    this.#timer = setTimeout(() => this.#due(), ms)
    this.#timer.unref()
  }

  #due(): void {
    this.#callAt = Number.POSITIVE_INFINITY
    const now = this.#now()
    for (const held of this.#held.values()) if (held.dueAt > now) this.#wait(held)
    this.#options.onDue()
  }

  #now(): number {
    return (this.#options.clock ?? performance.now.bind(performance))()
  }
}
