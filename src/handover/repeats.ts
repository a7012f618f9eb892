// Pure. Decides when the speaker repeats a packet that the rules hold. The rules have no clock: they ask again, or give up, only
// when a packet comes, and the next keepalive of a client may be minutes away.

/** Two more questions fit into the usual hold, so a lost one breaks nothing. */
const REPEAT_EVERY_MS = 125
/** Beyond this, the clients' own repetitions must do. */
const WAITING_MAX = 10_000

interface WaitingPacket<Packet> {
  readonly packet: Packet
  readonly heldUntil: number
  dueAt: number
}

export interface DueRepeat<Packet> {
  readonly packet: Packet
  /** The hold is over, so this one is no question. */
  readonly isLast: boolean
}

export class Repeats<Packet> {
  /** Sorted by `dueAt`. */
  readonly #waiting = new Set<WaitingPacket<Packet>>()

  add(packet: Packet, { now, holdMs }: Record<'now' | 'holdMs', number>): void {
    if (this.#waiting.size >= WAITING_MAX) return
    // The kernel's clock may tick only every 10 ms.
    this.#waiting.add({ packet, heldUntil: now + holdMs + 20, dueAt: now + REPEAT_EVERY_MS })
  }

  get nextAt(): number | undefined {
    return this.#waiting.values().next().value?.dueAt
  }

  takeDue(now: number): DueRepeat<Packet>[] {
    const due: DueRepeat<Packet>[] = []
    for (const waiting of this.#waiting) {
      if (waiting.dueAt > now) break
      const isLast = waiting.heldUntil <= now
      due.push({ packet: waiting.packet, isLast })
      this.#waiting.delete(waiting)
      waiting.dueAt = now + REPEAT_EVERY_MS
      if (!isLast) this.#waiting.add(waiting)
    }
    return due
  }
}
