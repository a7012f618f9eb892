// Many members in one process. Runs their steps and effects in virtual time, and lets members crash, stop,
// return and leave. scenario.ts decides what happens when, and invariants.ts checks the result.
import assert from 'node:assert/strict'
import { LineTable } from '../../src/membership/detector/line-table.ts'
import { pulseMs } from '../../src/membership/detector/lines.ts'
import { nextMultiple } from '../../src/membership/detector/signs-of-life.ts'
import type { SwimEffect, SwimEvent, SwimFact } from '../../src/membership/swim/event.ts'
import { isAddressedTo } from '../../src/membership/swim/relay.ts'
import {
  type GossipRing,
  isMember,
  membersOf,
  openRing,
  ownEntry,
} from '../../src/membership/swim/ring.ts'
import { nextTickAt, stepSwim } from '../../src/membership/swim/swim.ts'
import { type GossipTiming, LAN_TIMING } from '../../src/membership/swim/timing.ts'
import type { GossipEndpoint } from '../../src/membership/wire/endpoint.ts'
import type { PacketMessage, PushPull } from '../../src/membership/wire/message.ts'
import { decodePacket, encodePacket } from '../../src/membership/wire/packet.ts'
import { SEAL_BYTES } from '../../src/membership/wire/seal.ts'
import { Clock } from './clock.ts'
import { SimLine } from './line.ts'
import { GOOD_NETWORK, Network, type NetworkConditions } from './network.ts'
import { type Random, seededRandom } from './random.ts'

export interface SimMember {
  readonly index: number
  readonly name: string
  /** Changes when the member returns at another address. */
  at: GossipEndpoint
  readonly fastDetector: boolean
  ring: GossipRing | undefined
  readonly keepsLines: boolean
  lines: LineTable | undefined
  isStopped: boolean
  /** Its machine has no power: not even the kernel answers. */
  isOff: boolean
  /** Packets that the kernel keeps while the process is stopped. */
  inbox: (() => void)[]
  /** The last period in which the member could not answer. */
  silent: { readonly from: number; until: number }
  timerAt: number
  packets: number
}

export type ClusterEvent =
  | { readonly kind: 'joined' | 'left' | 'changed'; readonly node: string }
  | { readonly kind: 'noted'; readonly fact: SwimFact }

export interface ClusterOptions {
  readonly size: number
  readonly seed: number
  readonly conditions?: NetworkConditions
  /** The part of the members without the fast detector, as MetalLB's are. */
  readonly slow?: number
  /** Encode and decode each packet. */
  readonly inBytes?: boolean
  /** The longest delay of a timer, as on a busy machine. */
  readonly lagMs?: number
  readonly timing?: GossipTiming
  /** Whether the member with this index keeps lines; by default all do. Without them, it has only heartbeats. */
  readonly keepsLines?: (index: number) => boolean
  /** The clocks of the machines differ, so their pulses do not come together. */
  readonly hasSkew?: boolean
  readonly onEvent?: (by: SimMember, event: ClusterEvent) => void
}

const METALLB_VSN = Uint8Array.of(1, 5, 2, 0, 0, 0)
/** The time between two fast pings, with the delay of timers. Members do not notice a shorter return. */
const NOTICED_MS = 250
/** A stopped process loses further packets, as from a full socket. */
const INBOX_MAX = 512
/** When a kernel sends the first packet of a connection, as long as there is no answer. */
const SYN_AFTER_MS = [0, 1_000, 3_000]
const STREAM_TIMEOUT_MS = 10_000
/** How often members join addresses that are no members. In a cluster it takes minutes; here it is shorter. */
const JOIN_EVERY_MS = 5_000
const JOINED_AT_ONCE = 3

export class Cluster {
  readonly clock = new Clock()
  readonly random: Random
  readonly network: Network
  readonly members: readonly SimMember[]
  readonly #timing: GossipTiming
  readonly #byAddress = new Map<number, SimMember>()
  readonly #lagMs: number
  readonly #inBytes: boolean
  readonly #onEvent: (by: SimMember, event: ClusterEvent) => void
  readonly #hasSkew: boolean
  #addresses = 0

  constructor({ size, seed, slow = 0, lagMs = 1, ...options }: ClusterOptions) {
    this.random = seededRandom(seed)
    this.network = new Network(this.clock, this.random, options.conditions ?? GOOD_NETWORK)
    this.#lagMs = lagMs
    this.#hasSkew = options.hasSkew ?? false
    this.#timing = options.timing ?? LAN_TIMING
    this.#inBytes = options.inBytes ?? false
    this.#onEvent = options.onEvent ?? (() => {})
    this.members = Array.from({ length: size }, (_, index) =>
      this.#addMember(index, slow, options.keepsLines?.(index) ?? true),
    )
  }

  #addMember(index: number, slow: number, keepsLines: boolean): SimMember {
    const member: SimMember = {
      index,
      name: `node-${index}`,
      at: this.#freshAddress(),
      ring: undefined,
      keepsLines,
      lines: undefined,
      fastDetector: !this.random.chance(slow),
      isStopped: false,
      isOff: false,
      inbox: [],
      packets: 0,
      silent: { from: 0, until: 0 },
      timerAt: Number.POSITIVE_INFINITY,
    }
    this.#byAddress.set(keyOf(member.at), member)
    return member
  }

  #freshAddress(): GossipEndpoint {
    const number = ++this.#addresses
    return { addr: Uint8Array.of(10, 0, number >> 8, number & 255), port: 7946 }
  }

  get up(): SimMember[] {
    return this.members.filter(({ ring }) => ring?.phase === 'up')
  }

  start(member: SimMember): void {
    this.#fallSilent(member)
    member.isOff = false
    const { name, at, fastDetector } = member
    member.ring = openRing({
      name,
      ...at,
      timing: this.#timing,
      // The seconds of the clock, as in production.
      incarnation: 1 + Math.floor(this.clock.now / 1000),
      random: this.random.next,
      fastDetector,
    })
    if (!fastDetector) ownEntry(member.ring).vsn = METALLB_VSN
    member.lines?.closeAll()
    if (fastDetector && member.keepsLines) this.#startLines(member, member.ring)
    member.silent.until = this.clock.now
    this.run(member, { kind: 'start' })
    this.#joinRegularly(member, member.ring)
  }

  #startLines(member: SimMember, ring: GossipRing): void {
    const { clock, random } = this
    const lines = new LineTable(ring, (event) => this.run(member, event))
    const everyMs = pulseMs(this.#timing)
    const skewMs = this.#hasSkew ? Math.floor(random.between(0, everyMs)) : 0
    const pulse = () => {
      if (member.lines !== lines) return
      if (!member.isStopped) lines.pulse(clock.now)
      const dueAt = nextMultiple(everyMs, clock.now + skewMs) - skewMs
      clock.at(dueAt + random.between(0, this.#lagMs), pulse)
    }
    member.lines = lines
    pulse()
  }

  #dial(member: SimMember, at: GossipEndpoint): void {
    const { clock, network } = this
    const { lines } = member
    const wire = (from: SimMember, to: SimMember) => (arrive: () => void) => {
      if (!from.isOff) network.datagram(from.index, to.index, () => to.isOff || arrive())
    }
    this.#arrive(member, at, 'stream', (to) => {
      const caller = to.lines?.findWanted(member.name, clock.now)
      if (!caller) return
      const [near, far] = SimLine.pair(clock, wire(member, to), wire(to, member))
      to.lines!.add(caller, far, clock.now)
      const keep = () => {
        const called = member.lines === lines && lines!.findWanted(to.name, clock.now)
        if (called) lines!.add(called, near, clock.now)
        else near.close()
      }
      network.stream(to.index, member.index, () => this.#whenRunning(member, keep))
    })
  }

  #joinRegularly(member: SimMember, ring: GossipRing): void {
    if (member.ring !== ring || ring.phase !== 'up') return
    const known = (one: SimMember) => {
      const entry = ring.table.get(one.name)
      return entry !== undefined && isMember(entry)
    }
    const missing = this.members.filter((one) => one !== member && !known(one))
    const to: GossipEndpoint[] = []
    while (to.length < JOINED_AT_ONCE && missing.length > 0) {
      const at = Math.floor(this.random.next() * missing.length)
      to.push(...missing.splice(at, 1).map((one) => one.at))
    }
    this.#whenRunning(member, () => this.run(member, { kind: 'join', to }))
    this.clock.after(JOIN_EVERY_MS, () => this.#joinRegularly(member, ring))
  }

  crash(member: SimMember): void {
    this.#fallSilent(member)
    member.ring = undefined
    member.lines?.closeAll()
    member.lines = undefined
    member.inbox = []
    member.isStopped = false
    member.timerAt = Number.POSITIVE_INFINITY
  }

  /** As `crash`, but the whole machine dies. */
  powerOff(member: SimMember): void {
    member.isOff = true
    this.crash(member)
  }

  /** Gives a crashed member another address, as when a machine is replaced. */
  move(member: SimMember): void {
    this.#byAddress.delete(keyOf(member.at))
    member.at = this.#freshAddress()
    this.#byAddress.set(keyOf(member.at), member)
  }

  leave(member: SimMember): void {
    this.#whenRunning(member, () => this.run(member, { kind: 'leave' }))
  }

  setOwner(member: SimMember, isOwner: boolean): void {
    this.#whenRunning(member, () => this.run(member, { kind: 'owner', isOwner }))
  }

  /** Stops the process as SIGSTOP does: the kernel still receives packets, and no code runs. */
  stop(member: SimMember): void {
    if (member.isStopped || !member.ring) return
    this.#fallSilent(member)
    member.isStopped = true
  }

  /** Resumes the process. Either its timers or the waiting packets may come first. */
  resume(member: SimMember): void {
    if (!member.isStopped) return
    member.isStopped = false
    member.silent.until = this.clock.now
    const waiting = member.inbox
    member.inbox = []
    if (this.random.chance(0.5)) this.#tick(member)
    for (const handle of waiting) handle()
    member.lines?.pulse(this.clock.now)
    this.#tick(member)
  }

  #fallSilent(member: SimMember): void {
    const { from, until } = member.silent
    // If it was back for too short a time to answer a ping, the others see both silences as one.
    const isOne = this.clock.now - until < NOTICED_MS
    member.silent = { from: isOne ? from : this.clock.now, until: Number.POSITIVE_INFINITY }
  }

  /** Calls `handle` now, or when the stopped process resumes. */
  #whenRunning(member: SimMember, handle: () => void): void {
    if (!member.isStopped) handle()
    else if (member.inbox.length < INBOX_MAX) member.inbox.push(handle)
  }

  run(member: SimMember, event: SwimEvent): readonly SwimEffect[] {
    const { ring } = member
    if (!ring) return []
    const effects = stepSwim(ring, event, this.clock.now)
    for (const effect of effects) this.#runEffect(member, ring, effect)
    this.#setTimer(member)
    return effects
  }

  #setTimer(member: SimMember): void {
    const due = member.ring ? nextTickAt(member.ring) : Number.POSITIVE_INFINITY
    if (due >= member.timerAt) return
    member.timerAt = due
    this.clock.at(due + this.random.between(0, this.#lagMs), () => {
      if (member.timerAt !== due || member.isStopped) return
      this.#tick(member)
    })
  }

  #tick(member: SimMember): void {
    member.timerAt = Number.POSITIVE_INFINITY
    member.lines?.readEnded(this.clock.now)
    for (const at of member.lines?.takeDials(this.clock.now) ?? []) this.#dial(member, at)
    if (member.ring && nextTickAt(member.ring) <= this.clock.now) this.run(member, { kind: 'tick' })
    else this.#setTimer(member)
  }

  #runEffect(member: SimMember, ring: GossipRing, effect: SwimEffect): void {
    switch (effect.kind) {
      case 'send':
        member.packets++
        this.#send(member, effect.to, effect.messages)
        break
      case 'exchange':
        this.#exchange(member, ring, effect.to, effect.table)
        break
      case 'streamPing':
        this.#pingOnStream(member, ring, effect)
        break
      case 'gone':
        // Later, because its step is still running. It may have restarted by then.
        this.clock.after(0, () => member.ring === ring && this.crash(member))
        break
      case 'answer':
      case 'revived':
      case 'cutOff':
        break
      default:
        this.#onEvent(member, effect)
    }
  }

  #send(member: SimMember, to: GossipEndpoint, sent: readonly PacketMessage[]): void {
    const messages = this.#inBytes ? encodeAndDecode(sent) : sent
    this.#arrive(member, to, 'datagram', (receiver) => {
      this.run(receiver, { kind: 'packet', from: member.at, messages })
    })
  }

  #pingOnStream(
    member: SimMember,
    ring: GossipRing,
    { to: at, ping, timeoutMs }: Extract<SwimEffect, { kind: 'streamPing' }>,
  ): void {
    const to = this.#byAddress.get(keyOf(at))
    if (!to) return
    const { seqNo } = ping
    const deadline = this.clock.now + timeoutMs
    const run = (event: SwimEvent) => {
      if (member.ring === ring && this.clock.now <= deadline)
        this.#whenRunning(member, () => member.ring === ring && this.run(member, event))
    }
    this.#connect(member, to, () => {
      run({ kind: to.ring ? 'streamAccepted' : 'streamRefused', seqNo })
      this.#arrive(member, at, 'stream', () => {
        if (!isAddressedTo(to.name, ping)) return
        this.network.stream(to.index, member.index, () => run({ kind: 'streamAck', seqNo }))
      })
    })
  }

  /** The kernel answers for its process, even for one that is stopped or gone. */
  #connect(from: SimMember, to: SimMember, onAnswer: () => void): void {
    let isAnswered = false
    const answer = () => {
      if (isAnswered) return
      isAnswered = true
      onAnswer()
    }
    for (const afterMs of SYN_AFTER_MS)
      this.clock.after(afterMs, () => {
        if (isAnswered) return
        this.network.datagram(from.index, to.index, () => {
          if (!to.isOff) this.network.datagram(to.index, from.index, answer)
        })
      })
  }

  #exchange(member: SimMember, ring: GossipRing, at: GossipEndpoint, table: PushPull): void {
    const deadline = this.clock.now + STREAM_TIMEOUT_MS
    this.#arrive(member, at, 'stream', (to) => {
      if (this.clock.now > deadline) return
      const effects = this.run(to, { kind: 'asked', table })
      const answer = effects.find(({ kind }) => kind === 'answer')
      if (answer?.kind !== 'answer') return
      this.#reply(to, member, ring, () =>
        this.run(member, { kind: 'answered', table: answer.table }),
      )
    })
  }

  #arrive(
    from: SimMember,
    { addr, port }: GossipEndpoint,
    by: 'datagram' | 'stream',
    handle: (to: SimMember) => void,
  ): void {
    const to = this.#byAddress.get(keyOf({ addr, port }))
    if (!to) return
    this.network[by](from.index, to.index, () => {
      const { ring } = to
      // The member may be gone, or have restarted by the time it reads the packet.
      if (ring) this.#whenRunning(to, () => to.ring === ring && handle(to))
    })
  }

  #reply(from: SimMember, to: SimMember, ring: GossipRing, handle: () => void): void {
    this.network.stream(from.index, to.index, () => {
      if (to.ring === ring) this.#whenRunning(to, () => to.ring === ring && handle())
    })
  }
}

function encodeAndDecode(messages: readonly PacketMessage[]): readonly PacketMessage[] {
  const bytes = encodePacket(messages, { compress: true })
  assert.ok(
    bytes.length + SEAL_BYTES <= LAN_TIMING.udpBufferSize,
    `a packet of ${bytes.length} bytes`,
  )
  const packet = decodePacket(bytes, { keys: [] })
  assert.deepEqual(packet.drops, [])
  return packet.messages
}

const keyOf = ({ addr }: GossipEndpoint): number => addr[2]! * 256 + addr[3]!

/** The members that this one sees, with their addresses. */
export const viewOf = (ring: GossipRing): string[] =>
  membersOf(ring)
    .map((entry) => labelOf(entry.name, entry))
    .sort()

export const labelOf = (name: string, { addr }: GossipEndpoint): string =>
  `${name}@${addr.join('.')}`
