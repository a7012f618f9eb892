// One end of a simulated TCP connection that carries single bytes, as Linux runs it: it delays acknowledgements, repeats
// a lost byte after 200 ms, and works while its process is stopped. test/net/lines.test.ts has the real kernel.
import type { LineReading, LineSocket } from '../../src/membership/detector/line-table.ts'
import type { Clock } from './clock.ts'

const ACK_DELAY_MS = 40
const RETRANSMIT_MS = 200
const FIN = -1

/** Carries one packet to the other end, or loses it. */
type Wire = (arrive: () => void) => void

export class SimLine implements LineSocket {
  readonly #clock: Clock
  readonly #wire: Wire
  #peer: SimLine = this
  #sent = 0
  #acknowledged = 0
  #received = 0
  #owesAck = false
  #receivedAt: number
  #lastByte: number | undefined
  #isOpen = true
  #isClosed = false

  private constructor(clock: Clock, wire: Wire) {
    this.#clock = clock
    this.#wire = wire
    this.#receivedAt = clock.now
  }

  static pair(clock: Clock, there: Wire, back: Wire): [SimLine, SimLine] {
    const [near, far] = [new SimLine(clock, there), new SimLine(clock, back)]
    near.#peer = far
    far.#peer = near
    return [near, far]
  }

  read(): LineReading {
    return {
      isOpen: this.#isOpen,
      isAcknowledged: this.#acknowledged === this.#sent,
      receivedBytes: this.#received,
      silentMs: this.#clock.now - this.#receivedAt,
    }
  }

  write(byte: number): void {
    const number = ++this.#sent
    const transmit = (waitMs: number) => {
      if (this.#isClosed || this.#acknowledged >= number) return
      this.#send(number, byte)
      this.#clock.after(waitMs, () => transmit(2 * waitMs))
    }
    transmit(RETRANSMIT_MS)
  }

  lastByte(): number | undefined {
    return this.#lastByte
  }

  end(): void {
    this.#isOpen = false
    this.write(FIN)
  }

  /** Sends a reset. */
  close(): void {
    this.#isClosed = true
    this.#wire(() => {
      this.#peer.#isOpen = false
    })
  }

  #send(number = 0, byte = 0): void {
    const ack = this.#received
    this.#owesAck = false
    this.#wire(() =>
      this.#peer.#isClosed ? this.#peer.close() : this.#peer.#receive(ack, number, byte),
    )
  }

  #receive(ack: number, number: number, byte: number): void {
    this.#acknowledged = Math.max(this.#acknowledged, ack)
    if (number === 0) return
    this.#owesAck = true
    this.#clock.after(ACK_DELAY_MS, () => this.#owesAck && this.#send())
    if (number !== this.#received + 1) return
    this.#received = number
    if (byte === FIN) this.#isOpen = false
    else [this.#lastByte, this.#receivedAt] = [byte, this.#clock.now]
  }
}
