// Runs passes, one at a time: at once when something changed, and once more for everything that changed
// during a pass. A pass that failed runs again after a delay. There is no debounce: the first change does not
// wait for the next. A change also ends the delay after a failure: while FRR is down, changes that do not
// need FRR must still take effect.
import { backoffMs } from './backoff.ts'

export interface LoopOptions {
  /** Makes the world match. When it throws, the loop runs it again. */
  readonly pass: () => Promise<void>
  readonly onFailure: (failure: { error: unknown; attempt: number; delayMs: number }) => void
  readonly signal: AbortSignal
  /** Resolves after this time, or at once when the signal aborts. */
  readonly delay?: (ms: number, signal: AbortSignal) => Promise<void>
  /** From 0 to 1; spreads the retries of many nodes. */
  readonly random?: () => number
}

const BACKOFF = { firstMs: 50, maxMs: 10_000 }

/** The delay after so many failures in a row, ± 25 %, so that the nodes of a cluster do not retry together. */
export const retryMs = (failures: number, random: number): number =>
  Math.round(backoffMs(BACKOFF, failures) * (0.75 + random / 2))

export class Loop {
  readonly #options: LoopOptions
  #isDirty = true
  #wake: (() => void) | undefined

  constructor(options: LoopOptions) {
    this.#options = options
  }

  /** True when another pass is due. */
  get isDirty(): boolean {
    return this.#isDirty
  }

  /** Call this when something changed. Any number of calls before the next pass cause one pass. */
  readonly markDirty = (): void => {
    this.#isDirty = true
    this.#wake?.()
  }

  /** Returns when the signal aborts, after the pass that is running. */
  async run(): Promise<void> {
    const { signal, pass, onFailure, random = Math.random } = this.#options
    const wake = () => this.#wake?.()
    signal.addEventListener('abort', wake)
    let failures = 0
    while (!signal.aborted) {
      if (!this.#isDirty) {
        await this.#untilWoken()
        continue
      }
      this.#isDirty = false
      try {
        await pass()
        failures = 0
      } catch (error) {
        failures++
        // A change during the pass shortens the delay to the first step, but not to zero: a pass that
        // itself causes a change whenever it fails would never rest.
        const delayMs = retryMs(this.#isDirty ? 1 : failures, random())
        this.#isDirty = true
        onFailure({ error, attempt: failures, delayMs })
        await this.#pause(delayMs)
      }
    }
    signal.removeEventListener('abort', wake)
  }

  /** A change ends the pause: it may be what the pass was missing. */
  async #pause(ms: number): Promise<void> {
    const { signal, delay = pause } = this.#options
    const woken = new AbortController()
    await Promise.race([delay(ms, AbortSignal.any([signal, woken.signal])), this.#untilWoken()])
    woken.abort()
  }

  #untilWoken(): Promise<void> {
    if (this.#options.signal.aborted) return Promise.resolve()
    return new Promise((resolve) => {
      this.#wake = () => {
        this.#wake = undefined
        resolve()
      }
    })
  }
}

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const done = () => {
      clearTimeout(timer)
      signal.removeEventListener('abort', done)
      resolve()
    }
    const timer = setTimeout(done, ms)
    signal.addEventListener('abort', done)
  })
}
