// The one timer of a member. When it fires late, packets that wait in the socket are handled first: the protocol
// then counts missing acks, and after a pause of this process all acks are still unread.
import { steadyNow } from '../tasks/repeat.ts'

/** Each turn of the event loop reads some dozens of packets. A flood must not delay the tick for ever. */
const TURNS_MAX = 64
const ON_TIME_MS = 4
/** setTimeout fires at once for a longer delay. */
const DELAY_MAX_MS = 2 ** 31 - 1

export interface TickTimerOptions {
  readonly onDue: () => void
  /** The number of packets so far. */
  readonly received: () => number
}

export class TickTimer implements Disposable {
  readonly #options: TickTimerOptions
  #at = Number.POSITIVE_INFINITY
  #timer: NodeJS.Timeout | undefined
  #turn: NodeJS.Immediate | undefined

  constructor(options: TickTimerOptions) {
    this.#options = options
  }

  /** Replaces the earlier time. Infinity: never. */
  set(at: number): void {
    // While packets are being read, the tick comes in a moment, and the member sets the next time after it.
    if (this.#turn || at === this.#at) return
    this.#at = at
    clearTimeout(this.#timer)
    if (at === Number.POSITIVE_INFINITY) return
    // A timer may fire a fraction of a millisecond early, and the process would then have to wake again.
    const delayMs = Math.min(DELAY_MAX_MS, Math.max(0, Math.ceil(at - steadyNow()) + 1))
    // The event loop has waited for packets until a punctual timer.
    const isPunctual = () => delayMs > ON_TIME_MS && steadyNow() - at < ON_TIME_MS
    this.#timer = setTimeout(
      () => (isPunctual() ? this.#fire() : this.#readFirst(TURNS_MAX)),
      delayMs,
    )
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
    clearImmediate(this.#turn)
  }

  /** Waits for turns of the event loop until one brings no packet. */
  #readFirst(turnsLeft: number): void {
    const before = this.#options.received()
    this.#turn = setImmediate(() => {
      if (turnsLeft > 1 && this.#options.received() > before) {
        this.#readFirst(turnsLeft - 1)
        return
      }
      this.#fire()
    })
  }

  #fire(): void {
    this.#turn = undefined
    this.#at = Number.POSITIVE_INFINITY
    this.#options.onDue()
  }
}
