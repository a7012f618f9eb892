// A loop of passes that users can watch: a failure goes to the log once and to the metrics each time, and the status
// page shows it until a pass succeeds. The process has one such loop, and a speaker three more.
import type { Metrics } from '../metrics/record.ts'
import { describe } from '../net/describe.ts'
import { FailureLog, type Log } from '../program/log.ts'
import { Loop } from '../tasks/loop.ts'

export interface PassLoopOptions {
  /**
   * When it throws, the loop runs it again after a delay. A long pass may return early when `isOvertaken` is true: the
   * next pass is due, or the loop stops.
   */
  readonly pass: (isOvertaken: () => boolean) => Promise<void> | void
  readonly log: Log
  readonly metrics: Pick<Metrics, 'recordFailure'>
  /** Called after every pass. */
  readonly onEnd?: () => void
  /** In a burst of changes, passes are this far apart. Single changes and `next` do not wait. Absent: no change waits. */
  readonly paceMs?: number
}

/** So many passes in a row are no burst yet. */
export const PASSES_AT_ONCE = 25

export class PassLoop {
  readonly #options: PassLoopOptions
  readonly #stop = new AbortController()
  readonly #loop: Loop
  readonly #failures: FailureLog
  #running: Promise<void> | undefined
  #next: PromiseWithResolvers<void> | undefined
  #failure: string | undefined
  /** Each pass moves this time by the pace, and idle time saves up for `PASSES_AT_ONCE`. */
  #allowedAt = Number.NEGATIVE_INFINITY
  #paceTimer: NodeJS.Timeout | undefined

  constructor(options: PassLoopOptions) {
    this.#options = options
    this.#failures = new FailureLog(options.log)
    const { signal } = this.#stop
    this.#loop = new Loop({
      signal,
      pass: () => this.#pass(),
      onFailure: (failure) => {
        // A process that ends closes its sockets under a pass that still waits.
        if (signal.aborted) return
        this.#failures.failure(failure)
        options.metrics.recordFailure()
      },
    })
  }

  /** Why the last pass failed. */
  get failure(): string | undefined {
    return this.#failure
  }

  /** Runs the first pass. Until then `markDirty` has no effect. More calls only mark the loop dirty. */
  start(): void {
    this.markDirty()
    // Never within this call, so that one caller can start several loops.
    this.#running ??= Promise.resolve().then(() => this.#loop.run())
  }

  readonly markDirty = (): void => {
    const waitMs = this.#next ? 0 : this.#allowedAt - performance.now()
    if (waitMs <= 0) this.#loop.markDirty()
    else this.#paceTimer ??= setTimeout(this.#loop.markDirty, waitMs).unref()
  }

  /** Starts a pass, and ends as that pass does. */
  next(): Promise<void> {
    if (this.#stop.signal.aborted) return Promise.resolve()
    this.#next ??= Promise.withResolvers()
    this.start()
    return this.#next.promise
  }

  /** Resolves after the pass that is running. */
  async stop(): Promise<void> {
    this.#stop.abort()
    await this.#running
    this.#next?.resolve()
  }

  async #pass(): Promise<void> {
    const awaited = this.#next
    this.#next = undefined
    clearTimeout(this.#paceTimer)
    this.#paceTimer = undefined
    // The caller of `next` needs the result of a whole pass.
    const isOvertaken = () => this.#stop.signal.aborted || (this.#loop.isDirty && !awaited)
    try {
      await this.#options.pass(isOvertaken)
      this.#failure = undefined
      this.#failures.success()
      awaited?.resolve()
    } catch (error) {
      this.#failure = describe(error)
      awaited?.reject(error)
      throw error
    } finally {
      const { paceMs = 0 } = this.#options
      const earliest = performance.now() - PASSES_AT_ONCE * paceMs
      this.#allowedAt = Math.max(this.#allowedAt, earliest) + paceMs
      this.#options.onEnd?.()
    }
  }
}
