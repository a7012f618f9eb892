// One member of a gossip ring with simulated neighbors, for unit tests of the protocol steps.

import type { SwimEffect, SwimEvent, SwimFact } from '../../../src/membership/swim/event.ts'
import {
  type GossipRing,
  type GossipRingOptions,
  openRing,
} from '../../../src/membership/swim/ring.ts'
import { nextTickAt, stepSwim } from '../../../src/membership/swim/swim.ts'
import { LAN_TIMING } from '../../../src/membership/swim/timing.ts'
import type { GossipEndpoint } from '../../../src/membership/wire/endpoint.ts'
import {
  type Alive,
  type Dead,
  type PacketMessage,
  type Suspect,
  VSN,
} from '../../../src/membership/wire/message.ts'
import { seededRandom } from '../../sim/random.ts'

/** Node n has the address 10.0.0.n and the name `n<n>`. The member under test is n1. */
export const nameOf = (n: number): string => `n${n}`
export const at = (n: number, port = 7946): GossipEndpoint => ({
  addr: Uint8Array.of(10, 0, 0, n),
  port,
})

export const alive = (n: number, incarnation = 1, over: Partial<Alive> = {}): Alive => ({
  kind: 'alive',
  node: nameOf(n),
  ...at(n),
  meta: null,
  vsn: VSN,
  incarnation,
  ...over,
})
export const suspect = (n: number, from: number, incarnation = 1): Suspect => ({
  kind: 'suspect',
  node: nameOf(n),
  from: nameOf(from),
  incarnation,
})
export const dead = (n: number, from: number, incarnation = 1): Dead => ({
  kind: 'dead',
  node: nameOf(n),
  from: nameOf(from),
  incarnation,
})

export class Member {
  readonly ring: GossipRing
  now = 0
  /** The effects of the last step, or of all steps of the last `until`. */
  effects: readonly SwimEffect[] = []

  /** Starts n1 in a ring with n2 to n<size>. */
  constructor(size: number, over: Partial<GossipRingOptions> = {}) {
    const random = seededRandom(1).next
    const own = { name: nameOf(1), ...at(1), timing: LAN_TIMING, random, fastDetector: false }
    this.ring = openRing({ ...own, ...over })
    this.do({ kind: 'start' })
    for (let n = 2; n <= size; n++) this.hear(n, alive(n))
    this.ring.broadcasts.clear()
  }

  do(event: SwimEvent): this {
    this.effects = stepSwim(this.ring, event, this.now)
    return this
  }

  hear(from: number, ...messages: PacketMessage[]): this {
    return this.do({ kind: 'packet', from: at(from), messages })
  }

  /** Runs all ticks up to this time. `reply` answers each effect as the other members would. */
  until(
    time: number,
    reply: (effect: SwimEffect) => SwimEvent | undefined = () => undefined,
  ): this {
    const all: SwimEffect[] = []
    while (nextTickAt(this.ring) <= time) {
      this.now = Math.max(this.now, nextTickAt(this.ring))
      const due = [...stepSwim(this.ring, { kind: 'tick' }, this.now)]
      // The list grows, because an answer can cause the next question.
      for (const effect of due) {
        const event = reply(effect)
        if (event) due.push(...stepSwim(this.ring, event, this.now))
      }
      all.push(...due)
    }
    this.now = time
    this.effects = all
    return this
  }

  stateOf(n: number): string | undefined {
    return this.ring.table.get(nameOf(n))?.state
  }

  get facts(): SwimFact[] {
    return this.effects.flatMap((effect) => (effect.kind === 'noted' ? [effect.fact] : []))
  }

  get changes(): string[] {
    return this.effects.flatMap((effect) =>
      effect.kind === 'joined' || effect.kind === 'left' || effect.kind === 'changed'
        ? [`${effect.node} ${effect.kind}`]
        : [],
    )
  }

  /** How often the member reported that others had declared it dead. */
  get revivals(): number {
    return this.effects.filter(({ kind }) => kind === 'revived').length
  }

  /**
   * The packets that were sent, for example `ping→n2`. Several messages in one packet are joined by
   * `+`.
   */
  get sent(): string[] {
    return this.effects.flatMap((effect) =>
      effect.kind === 'send'
        ? [`${effect.messages.map(({ kind }) => kind).join('+')}→n${effect.to.addr[3]}`]
        : [],
    )
  }
}

/** Returns a function that answers pings for all members except the silent ones. */
export const answering =
  (...silent: number[]) =>
  (effect: SwimEffect): SwimEvent | undefined => {
    if (effect.kind !== 'send') return undefined
    const [first] = effect.messages
    if (first?.kind !== 'ping' || silent.includes(effect.to.addr[3]!)) return undefined
    const ack = { kind: 'ack', seqNo: first.seqNo, payload: null } as const
    return { kind: 'packet', from: effect.to, messages: [ack] }
  }
