// Pure. The queue of broadcasts that this member still has to spread, as memberlist orders it: one broadcast
// for each node, a fixed number of transmits, the least transmitted first. gossip.ts chooses the receivers.
import type { Broadcast, PacketMessage } from '../wire/message.ts'
import { COMPOUND_HEADER_BYTES, encodeMessage, PART_LENGTH_BYTES } from '../wire/packet.ts'
import { SEAL_BYTES } from '../wire/seal.ts'

interface QueuedBroadcast {
  readonly broadcast: Broadcast
  /** Its size within a compound. */
  readonly bytes: number
  readonly sequence: number
  transmits: number
}

const partBytes = (message: PacketMessage): number =>
  encodeMessage(message).length + PART_LENGTH_BYTES

// Changes in place, as the whole ring does: see swim.ts.
export class BroadcastQueue {
  readonly #packetBytes: number
  #items: QueuedBroadcast[] = []
  #sequence = 0
  #isSorted = true

  constructor(udpBufferSize: number) {
    this.#packetBytes = udpBufferSize - COMPOUND_HEADER_BYTES - SEAL_BYTES
  }

  get size(): number {
    return this.#items.length
  }

  has(node: string): boolean {
    return this.#items.some(({ broadcast }) => broadcast.node === node)
  }

  clear(): void {
    this.#items = []
  }

  /** Replaces an older broadcast about the same node. */
  put(broadcast: Broadcast): void {
    this.#items = this.#items.filter((item) => item.broadcast.node !== broadcast.node)
    const bytes = partBytes(broadcast)
    // A node with such a long name fits no packet and would stay queued for ever. Push/pull still carries it.
    if (bytes > this.#packetBytes) return
    this.#items.push({ broadcast, bytes, sequence: this.#sequence++, transmits: 0 })
    this.#isSorted = false
  }

  /** The broadcasts that fit in one packet beside `own`. Counts one transmit for each. */
  draw(transmitsMax: number, own?: PacketMessage): Broadcast[] {
    if (this.#items.length === 0) return []
    this.#sort()
    let room = this.#packetBytes - (own ? partBytes(own) : 0)
    const drawn: QueuedBroadcast[] = []
    for (const item of this.#items) {
      if (item.bytes > room) continue
      room -= item.bytes
      item.transmits++
      drawn.push(item)
    }
    if (drawn.length > 0) this.#isSorted = false
    if (drawn.some(({ transmits }) => transmits >= transmitsMax))
      this.#items = this.#items.filter(({ transmits }) => transmits < transmitsMax)
    return drawn.map(({ broadcast }) => broadcast)
  }

  // memberlist takes the longest message that still fits among those with the fewest transmits, then those with
  // one more. A walk in this order gives the same result.
  #sort(): void {
    if (this.#isSorted) return
    this.#isSorted = true
    this.#items.sort(
      (a, b) => a.transmits - b.transmits || b.bytes - a.bytes || b.sequence - a.sequence,
    )
  }
}
