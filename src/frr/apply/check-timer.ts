// Decides when FRR's configuration is read back.
// FRR has a writer of its own: after a daemon's start, vtysh loads frr.conf into it line by line, also over
// lines that Ferrule has just sent. So FRR is read again in growing intervals, most often after a start.
import { LOADED_AFTER_MS } from '../daemons/daemons.ts'

/** FRR is read back this long after a change that was sent without a reading, or later. */
const CHECK_AFTER_MS = 500
/** FRR is read again this long after a daemon's start, then in growing intervals. */
const FIRST_CHECK_MS = 250
/** From then on at most this often. */
const CHECK_EVERY_MS = 10_000
/** FRR is read back for at most this share of the time: bgpd does nothing else meanwhile. */
const CHECK_SHARE = 1 / 500
/** One reading of a bgpd that hangs for seconds must not put off the next one for an hour. */
const PAUSE_MAX_MS = 60_000

export class CheckTimer implements Disposable {
  readonly #check: () => void
  /** When a daemon started, or this process did. */
  #startedAt = performance.now()
  /** The pause that keeps readings like the last one within their share. */
  #pauseMs = 0
  #next: { readonly timer: NodeJS.Timeout; readonly at: number } | undefined

  constructor(check: () => void) {
    this.#check = check
  }

  /** From this time on, vtysh has surely loaded frr.conf. */
  get loadedAt(): number {
    return this.#startedAt + LOADED_AFTER_MS
  }

  noteStart(): void {
    this.#startedAt = performance.now()
  }

  noteRead(ms: number): void {
    this.#pauseMs = Math.min(ms / CHECK_SHARE, PAUSE_MAX_MS)
  }

  /** For a change that was sent without reading FRR. */
  planAfterChange(withinMs = Math.max(CHECK_AFTER_MS, this.#pauseMs)): void {
    this.plan(withinMs)
  }

  /** Checks soon after a daemon's start, then in growing intervals, and at the latest after `withinMs`. */
  plan(withinMs = Number.POSITIVE_INFINITY): void {
    const now = performance.now()
    const growingMs = Math.max(FIRST_CHECK_MS, now - this.#startedAt)
    const delayMs = Math.min(withinMs, Math.max(CHECK_EVERY_MS, this.#pauseMs), growingMs)
    if (this.#next && this.#next.at <= now + delayMs) return
    clearTimeout(this.#next?.timer)
    const timer = setTimeout(() => {
      this.#next = undefined
      this.#check()
    }, delayMs).unref()
    this.#next = { timer, at: now + delayMs }
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#next?.timer)
  }
}
