// The network between simulated members. It delays, loses, duplicates and reorders packets, and can be cut in
// two. It decides when a packet arrives, if at all; cluster.ts decides who receives it.
import type { Clock } from './clock.ts'
import type { Random } from './random.ts'

export interface NetworkConditions {
  /** The time for one direction. Half of the packets take about the least, and few take the most. */
  readonly latencyMs: readonly [least: number, most: number]
  readonly loss: number
  readonly duplicated: number
}

export const GOOD_NETWORK: NetworkConditions = { latencyMs: [0.1, 2], loss: 0, duplicated: 0 }
/** How long TCP takes to send a lost segment again. Each further time takes twice as long. */
const RETRANSMIT_MS = 200
const RETRANSMIT_MAX_MS = 6_400
/** The higher this is, the fewer packets take long. */
const LATENCY_EXPONENT = 8

export class Network {
  conditions: NetworkConditions
  /** The time of the last change. If the network is sound, no packet has been lost or cut off since then. */
  soundSince = 0
  readonly #clock: Clock
  readonly #random: Random
  /** The indexes of the members on the other side of a cut. */
  /** This member sends, but receives nothing. */
  deaf: number | undefined
  #farSide: ReadonlySet<number> = new Set()
  /** By the index of a member: the part of all packets that its own link loses, in both directions. */
  readonly #lossAt = new Map<number, number>()

  constructor(clock: Clock, random: Random, conditions: NetworkConditions) {
    this.#clock = clock
    this.#random = random
    this.conditions = conditions
  }

  isSound(): boolean {
    return this.#farSide.size === 0 && this.conditions.loss === 0 && this.#lossAt.size === 0
  }

  /** Separates these members from all others. An empty set heals the cut. */
  cut(farSide: ReadonlySet<number>): void {
    this.#farSide = farSide
    this.soundSince = this.#clock.now
  }

  setConditions(conditions: NetworkConditions): void {
    this.conditions = conditions
    this.soundSince = this.#clock.now
  }

  /** One member has a bad cable. */
  setLossAt(member: number, loss: number): void {
    this.#lossAt.set(member, loss)
    this.soundSince = this.#clock.now
  }

  datagram(from: number, to: number, arrive: () => void): void {
    const { duplicated } = this.conditions
    if (this.#isCut(from, to)) return
    if (!this.#isLost(from, to)) this.#clock.after(this.#latency(), arrive)
    if (this.#random.chance(duplicated)) this.#clock.after(this.#latency(), arrive)
  }

  /** One direction of a stream. Across a cut it never arrives. */
  stream(from: number, to: number, arrive: () => void): void {
    if (this.#isCut(from, to)) return
    let lateMs = 0
    while (lateMs < RETRANSMIT_MAX_MS && this.#isLost(from, to)) lateMs += lateMs || RETRANSMIT_MS
    this.#clock.after(2 * this.#latency() + lateMs, arrive)
  }

  #isLost(from: number, to: number): boolean {
    const loses = (part: number | undefined) => part !== undefined && this.#random.chance(part)
    return (
      loses(this.conditions.loss) || loses(this.#lossAt.get(from)) || loses(this.#lossAt.get(to))
    )
  }

  #isCut(from: number, to: number): boolean {
    if (to === this.deaf) return true
    return this.#farSide.size > 0 && this.#farSide.has(from) !== this.#farSide.has(to)
  }

  #latency(): number {
    const [least, most] = this.conditions.latencyMs
    return least + (most - least) * this.#random.next() ** LATENCY_EXPONENT
  }
}
