// The timer after which FRR gets rejected lines once more. The cause of a rejection may go away by itself: a missing interface
// appears, or a daemon starts.
import { backoffMs } from '../../tasks/backoff.ts'

const RETRY = { firstMs: 60_000, maxMs: 300_000 }

export class RejectionRetry {
  /** Undefined while no caller can make another attempt. */
  listener: (() => void) | undefined
  /** Another attempt may reset sessions, so it takes an edit, or a restart of FRR. */
  isCostly = false
  #attempts = 0
  #timer: NodeJS.Timeout | undefined

  /** Calls the listener after a minute, and each further time after a longer pause. */
  plan(): void {
    if (this.isCostly || this.#timer || !this.listener) return
    const retry = (): void => {
      this.#timer = undefined
      this.listener?.()
    }
    this.#timer = setTimeout(retry, backoffMs(RETRY, ++this.#attempts)).unref()
  }

  reset(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#attempts = 0
    this.isCostly = false
  }
}
