// Makes the objects of one kind as desired, in the background, like the workqueue of client-go. A new value or a watch
// event marks a key, and a worker compares and writes. A failure, or a write that another program undid, delays that
// key alone. docs/design.md#one-write-queue has the reasons.

import type { FieldsOfWriter } from '../../api/field-managers.ts'
import { listChange } from '../../config/incremental/sorted-lists.ts'
import { type Backoff, backoffMs } from '../../tasks/backoff.ts'
import {
  apiErrorIn,
  type ErrorResponse,
  isRejection,
  isWebhookOutage,
} from '../client/api-error.ts'
import { Corrections } from './corrections.ts'

export interface WriteQueueOptions<Value> {
  /** Compares, and writes only a difference. Resolves with whether it wrote. `desired` is undefined for a withdrawn key. */
  readonly write: (key: string, desired: Value | undefined) => Promise<boolean>
  /** The number of workers. Absent: 1. */
  readonly atOnce?: number
  /** A new value waits until so long after the last write of its key. `flush` does not wait for that. */
  readonly everyMs?: number | undefined
  /** How long a key has to wait for a reason of its kind. */
  readonly waitMs?: (key: string) => number
  /** A second write of the same content corrects another program. Absent: the value itself. */
  readonly contentOf?: (value: Value) => unknown
  /** `set` ignores a value that is the same as the last one. Absent: values with the same content are. */
  readonly isSame?: (a: Value, b: Value) => boolean
  /** Whether another program has written the same fields. */
  readonly isRival?: (fields: FieldsOfWriter) => boolean
  /** The only field that this write has to change, where that needs other advice than the rest. */
  readonly fieldOf?: (value: Value) => string | undefined
  /** No key waits for a worker any more. `hasNews`: `problems` has changed since the last call. */
  readonly onDrained?: (hasNews: boolean) => void
  /** For the log: a write has failed, while no other one was failing. */
  readonly onError?: ((error: Error) => void) | undefined
  /** Milliseconds of a monotonic clock. */
  readonly clock?: (() => number) | undefined
}

export interface WriteProblem {
  readonly key: string
  /** The last write has failed. */
  readonly error?: Error
  /** The API server's sentence, if it rejects this object and would accept others. */
  readonly rejection?: string | undefined
  /** The program that keeps undoing the writes, as the beginning of a sentence. */
  readonly rival?: string
  /** The only field that the rival has changed, from `fieldOf`. */
  readonly field?: string
}

interface FailedWrite extends WriteProblem {
  /** Each cause has its own count, so that the quick attempts of an outage do not lengthen another delay. */
  readonly attempts: Readonly<Partial<Record<FailureCause, number>>>
  /** A change of the object may be what a policy asks for, so a mark moves `dueAt` forward to this time. */
  readonly soonestAt: number
  dueAt: number
}

type FailureCause = 'outage' | 'webhookOutage' | 'rejection'

function causeOf(answer: ErrorResponse | undefined): FailureCause {
  if (!answer || !isRejection(answer)) return 'outage'
  return isWebhookOutage(answer) ? 'webhookOutage' : 'rejection'
}

/** For rejections: a person has to change the object or the policy. */
const REJECTED: Backoff = { firstMs: 1_000, maxMs: 5 * 60_000 }
/** For a server or a disk that cannot write at the moment. */
const FAILED: Backoff = { firstMs: 50, maxMs: 5_000 }

/** `roundMs` is the time that one worker needs to repeat all failed writes. */
function backoffOf(cause: FailureCause, roundMs: number): Backoff {
  if (cause === 'outage') return FAILED
  if (cause === 'rejection') return REJECTED
  // A webhook returns by itself, and no event says so. But one that hangs must leave workers for the other objects.
  const maxMs = Math.min(Math.max(FAILED.maxMs, roundMs), REJECTED.maxMs)
  return { firstMs: REJECTED.firstMs, maxMs }
}

/**
 * Events do not use this queue, because they are an ordered log and no desired state. Nor do Leases, certificates and
 * Secrets: each of their writes is a compare-and-swap whose answer decides the next step.
 */
export class WriteQueue<Value> {
  readonly #options: WriteQueueOptions<Value>
  readonly #desired = new Map<string, Value>()
  /** The argument of the last `setAll`. */
  #list: readonly Value[] = []
  /** Keys that wait for a worker, the oldest first. */
  readonly #dirty = new Set<string>()
  /** Keys that a worker has, each with whether it was marked since. */
  readonly #running = new Map<string, boolean>()
  /** Keys that wait for their time. */
  readonly #delayed = new Map<string, NodeJS.Timeout>()
  readonly #failures = new Map<string, FailedWrite>()
  readonly #corrections: Corrections
  /** The callers of `flush` and `stop` that wait for the last worker. */
  readonly #onIdle: (() => void)[] = []
  #hasNews = false
  #isStopped = false

  constructor(options: WriteQueueOptions<Value>) {
    this.#options = options
    this.#corrections = new Corrections(options.isRival)
  }

  /** True while keys wait for a worker. `onDrained` follows. */
  get hasBacklog(): boolean {
    return this.#dirty.size > 0
  }

  /** Returns at once. Undefined withdraws the key, and its problem with it. */
  set(key: string, desired: Value | undefined): void {
    const before = this.#desired.get(key)
    if (desired === undefined) {
      this.#desired.delete(key)
      this.#forgetFailure(key)
    } else if (before !== undefined && this.#isSame(before, desired)) return
    else this.#desired.set(key, desired)
    this.mark(key)
  }

  /** Sets these values, and withdraws the others of the last call. A value that is the same object costs no time. */
  setAll(values: readonly Value[], keyOf: (value: Value) => string): void {
    const { gone, fresh } = listChange(this.#list, values)
    this.#list = values
    for (const key of new Set(gone.map(keyOf)).difference(new Set(fresh.map(keyOf)))) {
      this.set(key, undefined)
    }
    for (const value of fresh) this.set(keyOf(value), value)
  }

  /** Call this when the object may differ from the desired one. */
  mark(key: string): void {
    const failure = this.#failures.get(key)
    if (failure) failure.dueAt = failure.soonestAt
    this.#enqueue(key)
  }

  markAll(): void {
    for (const key of this.#desired.keys()) this.mark(key)
  }

  /** Shortens the delay of failed writes, but not that of rejected ones. */
  retry(): void {
    for (const { key, rejection } of this.#failures.values()) if (!rejection) this.mark(key)
  }

  /** Takes an object as the API server sent it, to learn the name of a rival. */
  see(key: string, metadata: object): void {
    this.#corrections.see(key, metadata)
  }

  /** Call this for a deleted object: a write to a new one of the same name is no correction. */
  forget(key: string): void {
    this.#corrections.forget(key)
  }

  /** The failed writes, then the contested ones. */
  *problems(): Generator<WriteProblem, void> {
    yield* this.#failures.values()
    for (const [key, rival] of this.#corrections.rivals(this.#now())) {
      const field = this.#corrections.fieldOf(key)
      yield field ? { key, rival, field } : { key, rival }
    }
  }

  /** The error of a write that has failed for another reason than a rejection of its object. */
  failure(): Error | undefined {
    return this.problems().find(({ error, rejection }) => error && !rejection)?.error
  }

  /** Writes all keys whose delay is over, and waits for the answers. Throws the `failure` that remains. */
  async flush(): Promise<void> {
    this.retry()
    for (const key of [...this.#delayed.keys()]) this.#enqueue(key)
    await this.#idle()
    const failure = this.failure()
    if (failure) throw failure
  }

  /** Begins no further write. Resolves when those under way have ended. */
  stop(): Promise<void> {
    this.#isStopped = true
    this.#dirty.clear()
    for (const timer of this.#delayed.values()) clearTimeout(timer)
    return this.#idle()
  }

  #idle(): Promise<void> {
    if (this.#dirty.size + this.#running.size === 0) return Promise.resolve()
    return new Promise((resolve) => this.#onIdle.push(resolve))
  }

  #enqueue(key: string): void {
    if (this.#isStopped) return
    clearTimeout(this.#delayed.get(key))
    this.#delayed.delete(key)
    if (this.#running.has(key)) this.#running.set(key, true)
    else {
      // The caller first finishes its changes. With a backlog, the end of a write continues the work.
      if (!this.hasBacklog) queueMicrotask(() => this.#work())
      this.#dirty.add(key)
    }
  }

  #work(): void {
    const { atOnce = 1, onDrained } = this.#options
    for (const key of this.#dirty) {
      if (this.#running.size >= atOnce) return
      this.#dirty.delete(key)
      const waitMs = this.#waitMs(key)
      if (waitMs <= 0) void this.#write(key)
      else this.#delayed.set(key, setTimeout(() => this.#enqueue(key), Math.ceil(waitMs)).unref())
    }
    if (this.#running.size === 0) for (const resolve of this.#onIdle.splice(0)) resolve()
    const hasNews = this.#hasNews
    this.#hasNews = false
    if (!this.#isStopped) onDrained?.(hasNews)
  }

  #waitMs(key: string): number {
    const { everyMs, waitMs } = this.#options
    const now = this.#now()
    const content = this.#contentOf(this.#desired.get(key))
    return Math.max(
      (this.#failures.get(key)?.dueAt ?? now) - now,
      this.#corrections.waitMs(key, content, now, this.#onIdle.length > 0 ? 0 : everyMs),
      waitMs?.(key) ?? 0,
    )
  }

  async #write(key: string): Promise<void> {
    const desired = this.#desired.get(key)
    const beganAt = this.#now()
    this.#running.set(key, false)
    await this.#options.write(key, desired).then(
      (hasWritten) => {
        this.#forgetFailure(key)
        if (!hasWritten) return
        const field = desired === undefined ? undefined : this.#options.fieldOf?.(desired)
        const isContested = this.#corrections.wrote(
          key,
          this.#contentOf(desired),
          this.#now(),
          field,
        )
        this.#hasNews ||= isContested
      },
      (error: Error) => {
        const isWithdrawn = desired !== undefined && !this.#desired.has(key)
        if (!isWithdrawn && !this.#isStopped) this.#noteFailure(key, error, this.#now() - beganAt)
      },
    )
    const isMarked = this.#running.get(key)
    this.#running.delete(key)
    if (isMarked) this.mark(key)
    else if (this.#failures.has(key)) this.#enqueue(key)
    this.#work()
  }

  #noteFailure(key: string, error: Error, tookMs: number): void {
    if (this.#failures.size === 0) this.#options.onError?.(error)
    const before = this.#failures.get(key)
    const answer = apiErrorIn(error)
    const rejection = answer && isRejection(answer) ? answer.detail || answer.reason : undefined
    const cause = causeOf(answer)
    const backoff = backoffOf(cause, this.#failures.size * tookMs)
    const after = (count: number) =>
      this.#now() + Math.max(backoffMs(backoff, count), answer?.retryAfterMs ?? 0)
    const count = (before?.attempts[cause] ?? 0) + 1
    const attempts = { ...before?.attempts, [cause]: count }
    const [soonestAt, dueAt] = [after(1), after(count)]
    this.#failures.set(key, { key, error, rejection, attempts, soonestAt, dueAt })
    this.#hasNews ||= !before || before.rejection !== rejection
  }

  #forgetFailure(key: string): void {
    if (this.#failures.delete(key)) this.#hasNews = true
  }

  #isSame(a: Value, b: Value): boolean {
    return this.#options.isSame?.(a, b) ?? this.#contentOf(a) === this.#contentOf(b)
  }

  #contentOf(value: Value | undefined): unknown {
    const { contentOf } = this.#options
    return value !== undefined && contentOf ? contentOf(value) : value
  }

  #now(): number {
    return this.#options.clock?.() ?? performance.now()
  }
}
