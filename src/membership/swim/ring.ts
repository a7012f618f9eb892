// Pure. The whole state of one member: its table of nodes, its own incarnation, and what each part of the
// protocol remembers between two steps. All parts read and change this one value and keep nothing beside it.

import type { GossipEndpoint } from '../wire/endpoint.ts'
import type { Heartbeat } from '../wire/heartbeat-payload.ts'
import {
  type Alive,
  type Broadcast,
  type NodeState,
  type PacketMessage,
  type Ping,
  type PingSource,
  type PushPullNode,
  VSN,
  type WireAddress,
} from '../wire/message.ts'
import { BroadcastQueue } from './broadcasts.ts'
import type { SwimEffect, SwimFact } from './event.ts'
import { type GossipTiming, type Suspicion, transmitsMax } from './timing.ts'

/** One node of the table: this member, another member, or a node that is dead or left. */
export interface NodeEntry {
  readonly name: string
  addr: WireAddress
  port: number
  meta: Uint8Array | null
  vsn: Uint8Array
  incarnation: number
  state: NodeState
  /** The time of the last change of state. */
  since: number
  /** Present while the state is `suspect`. */
  suspicion?: Suspicion
  fastHold?: FastHold
  /** Called dead although the slow probes had not missed it, and this member was not cut off. */
  isFastDeath?: boolean
  /** When its process last returned from a death. A new process has no past. */
  returnedAt?: number
  /** When it last raised its incarnation, and so refuted whatever others said of it before. */
  renewedAt: number
  /** The last other address that claimed this name, and when it was logged. */
  conflict?: { readonly rejected: GossipEndpoint; readonly at: number }
}

/** Until then the fast detector must not accuse the node: see false-death.ts. */
export interface FastHold {
  readonly until: number
  readonly forMs: number
}

/** The running probe of one member: see probe.ts. */
export interface MemberProbe {
  readonly ping: Ping
  readonly to: GossipEndpoint
  /** As known at the start. If the member raises it during the probe, the member has refuted the result. */
  readonly incarnation: number
  readonly vsn: Uint8Array
  /** When the indirect pings are due; undefined once they are sent. */
  indirectAt?: number
  deadline: number
  nacksExpected: number
  nacks: number
  isAckedOnStream: boolean
}

export interface Prober {
  /** The names of all nodes in a random order, and the place of the next one. */
  round: { names: string[]; next: number }
  tickAt: number
  /** A tick came while a probe was running. */
  isPending: boolean
  current?: MemberProbe
}

/** A ping that this member sends for another one: see relay.ts. */
export interface RelayedPing {
  /** The number that the asker gave its ping. */
  readonly seqNo: number
  readonly to: GossipEndpoint
  nackAt?: number
  endsAt: number
}

/** The fast detector's knowledge about one member: see detector.ts. */
export interface WatchedMember {
  readonly name: string
  /** False for a helper, which is never judged: see circle.ts. */
  isNeighbor: boolean
  /** The pings without an ack, oldest first. A late ack is a sign of life as well. */
  asked: { readonly seqNo: number; readonly at: number }[]
  /** It has answered at least once. A node that was never reached cannot be lost. */
  isKnown: boolean
  /** Other members reach it and this one does not: only the slow probes judge it until it answers again. */
  isExcused: boolean
  /** Since its last sign of life, it has answered an inquiry through another member or a stream. */
  hasAnsweredIndirectly: boolean
  /** After this member's return from a death, its own link may still be to blame for a silence. A sign of life ends this. */
  sparedUntil: number
  /** The last sign of life, or the end of a pause of this process. */
  heardAt: number
  /** When it last sent a fast ping to this member. */
  calledAt: number
  /** When this member last sent it one. */
  pingedAt: number
  /** The times of the latest pings until their acks. */
  roundTripsMs: readonly number[]
  /** How often signs of life come. */
  paceMs: number
  /** Another member has died since its last sign of life, so it is judged at the pace of heartbeats. */
  isUrgent: boolean
  lastHeartbeat?: ReceivedHeartbeat
  /** How much longer than usual the network lately kept this member waiting, at most. It fades. */
  networkDelayMs: number
  /** The longest silence lately, for any reason. It fades. */
  silenceMs: number
  /** Its kernel has accepted a connection of this member before, so no firewall answers for it. */
  hasAccepted: boolean
  /** While it has a line (lines.ts), it gets no pings and no heartbeats, and is not judged. */
  hasLine: boolean
  noLineUntil: number
  /** See `LineEnd`. The next sign of life shows how long the network has failed. */
  lineLostAt: number | undefined
  triedKernelAt: number
  kernelSeqNo?: number
  /** When to judge it next, if it stays silent. */
  judgeAt: number
  inquiry?: Inquiry
}

export interface ReceivedHeartbeat extends Heartbeat {
  readonly at: number
}

/** The questions about a silent member: to itself, to other members and to its kernel. */
export interface Inquiry {
  readonly seqNo: number
  readonly startedAt: number
  rounds: number
  /** Its kernel accepted a connection, so the machine lives and the process does not answer. */
  isAccepted: boolean
}

export interface FastDetector {
  tickAt: number
  /** The set of members changed since `watched` was chosen. */
  isStale: boolean
  watched: WatchedMember[]
  /** The times of the latest accusations. */
  accusedAt: number[]
  /** When this member sends its next heartbeat. Infinity while it answers for no address. */
  heartbeatAt: number
  heartbeatNumber: number
  /** See cut-off.ts. False while this member answers for no address. */
  isCutOff: boolean
}

export interface GossipRing {
  readonly name: string
  readonly timing: GossipTiming
  /** From 0 to 1, 1 not included. */
  readonly random: () => number
  readonly table: Map<string, NodeEntry>
  readonly broadcasts: BroadcastQueue
  readonly prober: Prober
  /** By the number of the ping that this member sent. */
  readonly relays: Map<number, RelayedPing>
  readonly suspected: Map<string, NodeEntry>
  /** See forgotten.ts. */
  readonly forgotten: Map<string, ForgottenNode>
  readonly detector?: FastDetector
  /** False while the fast detector rests, because no traffic depends on it. */
  isWatching: boolean
  /** `idle`: no member yet. `gone`: no member any more. Either can start. */
  phase: 'idle' | 'up' | 'leaving' | 'gone'
  /** The others hold another node of this name. This one is no member to them. */
  isRejected: boolean
  incarnation: number
  /** The highest incarnation of this member that others called dead. Ignores those before its start. */
  calledDead: number
  /** When it last reported such a death. Infinity before the first one. */
  revivedAt: number
  /** memberlist's awareness: how badly this member's own probes go. 0 is healthy. */
  health: number
  seqNo: number
  /** The time of the last step. */
  ranAt: number
  gossipedAt: number
  gossipAt: number
  pushPullAt: number
  effects: SwimEffect[]
}

export interface GossipRingOptions {
  readonly name: string
  readonly addr: WireAddress
  readonly port: number
  /** Metadata for all members, up to 512 bytes. */
  readonly meta?: Uint8Array | undefined
  readonly timing: GossipTiming
  readonly random: () => number
  readonly fastDetector?: boolean
  /** The first incarnation. It should be higher than any that this name had before a restart. */
  readonly incarnation?: number
}

/** A cluster has thousands of nodes at most. The limit stops a flood of invented names. */
const TABLE_MAX = 16_384

export function openRing(options: GossipRingOptions): GossipRing {
  const { name, addr, port, meta = null, timing, random, fastDetector = true } = options
  const { incarnation = 1 } = options
  const own = openEntry({ name, addr, port, meta, vsn: VSN, incarnation, state: 'left' }, 0)
  return {
    name,
    timing,
    random,
    table: new Map([[name, own]]),
    broadcasts: new BroadcastQueue(timing.udpBufferSize),
    prober: {
      round: { names: [name], next: 0 },
      tickAt: Number.POSITIVE_INFINITY,
      isPending: false,
    },
    relays: new Map(),
    suspected: new Map(),
    forgotten: new Map(),
    ...(fastDetector && { detector: openDetector() }),
    isWatching: true,
    phase: 'idle',
    isRejected: false,
    incarnation,
    calledDead: incarnation - 1,
    revivedAt: Infinity,
    health: 0,
    seqNo: 0,
    ranAt: Number.NEGATIVE_INFINITY,
    gossipedAt: Number.NEGATIVE_INFINITY,
    gossipAt: Number.POSITIVE_INFINITY,
    pushPullAt: Number.POSITIVE_INFINITY,
    effects: [],
  }
}

export const openDetector = (): FastDetector => ({
  tickAt: Number.POSITIVE_INFINITY,
  isStale: true,
  watched: [],
  accusedAt: [],
  heartbeatAt: Number.POSITIVE_INFINITY,
  heartbeatNumber: 0,
  isCutOff: false,
})

function openEntry(node: PushPullNode, now: number): NodeEntry {
  const { name, addr, port, meta, vsn, incarnation, state } = node
  return { name, addr, port, meta, vsn, incarnation, state, since: now, renewedAt: now }
}

/** Adds a node to the table and to the order of probes, or returns undefined when the table is full. */
export function addEntry(ring: GossipRing, node: PushPullNode, now: number): NodeEntry | undefined {
  if (ring.table.size >= TABLE_MAX) return undefined
  const entry = openEntry(node, now)
  ring.table.set(entry.name, entry)
  // At a random place: members that learn of a node at the same time should not all probe it at the same time.
  const { names } = ring.prober.round
  const at = Math.floor(ring.random() * (names.length + 1))
  names.push(names[at] ?? entry.name)
  names[at] = entry.name
  return entry
}

/** Forgets all other nodes, before a member that left joins again: its table is out of date. */
export function forgetOthers(ring: GossipRing): void {
  const own = ownEntry(ring)
  ring.table.clear()
  ring.table.set(ring.name, own)
  ring.broadcasts.clear()
  ring.relays.clear()
  ring.suspected.clear()
  delete ring.prober.current
  Object.assign(ring.prober, { round: { names: [ring.name], next: 0 }, isPending: false })
  if (ring.detector) Object.assign(ring.detector, openDetector())
  ring.health = 0
  ring.isRejected = false
}

export const ownEntry = (ring: GossipRing): NodeEntry => ring.table.get(ring.name)!

/** Suspect nodes are members: they stay in the layer 2 election, so a suspicion moves no address. */
export const isMember = ({ state }: Pick<NodeEntry, 'state'>): boolean =>
  state === 'alive' || state === 'suspect'

/** As this member sees them. It leaves itself out while the others reject it. */
export const membersOf = ({ table, name, isRejected }: GossipRing): NodeEntry[] =>
  [...table.values()].filter((entry) => isMember(entry) && !(isRejected && entry.name === name))

/** Notes whether the others reject this member. */
export function setRejected(ring: GossipRing, isRejected: boolean): void {
  if (isRejected === ring.isRejected) return
  ring.isRejected = isRejected
  ring.effects.push({ kind: isRejected ? 'left' : 'joined', node: ring.name })
}

export const reportFact = (ring: GossipRing, fact: SwimFact): void => {
  ring.effects.push({ kind: 'noted', fact })
}

/** All pings of this member share one sequence of 32-bit numbers. */
export function nextSeqNo(ring: GossipRing): number {
  ring.seqNo = (ring.seqNo + 1) >>> 0
  return ring.seqNo
}

export function ownSource(ring: GossipRing): Required<PingSource> {
  const { addr, port } = ownEntry(ring)
  return { sourceAddr: addr, sourcePort: port, sourceNode: ring.name }
}

/**
 * memberlist transmits a broadcast only four times in a small ring. Measured with many members starting at
 * once: in one of twenty starts a member did not hear of another for half a minute. So Ferrule transmits more
 * often. A member that leaves has told all others directly, and should not stay longer to repeat it.
 */
const TRANSMITS_MIN = 16

/** The queued broadcasts that fit in a packet beside `own`. */
export function drawBroadcasts(ring: GossipRing, own?: PacketMessage): Broadcast[] {
  const least = ring.phase === 'leaving' ? 0 : TRANSMITS_MIN
  return ring.broadcasts.draw(Math.max(least, transmitsMax(ring.timing, ring.table.size)), own)
}

export function changeHealth(ring: GossipRing, by: number): void {
  const max = ring.timing.awarenessMaxMultiplier - 1
  ring.health = Math.max(0, Math.min(max, ring.health + by))
}

/** Up to `count` different nodes of the table for which `fits` holds, at random. Never this member. */
export function pickNodes(
  ring: GossipRing,
  count: number,
  fits: (entry: NodeEntry) => boolean,
): NodeEntry[] {
  const from = [...ring.table.values()].filter((entry) => entry.name !== ring.name && fits(entry))
  const picked: NodeEntry[] = []
  while (picked.length < count && from.length > 0) {
    const at = Math.floor(ring.random() * from.length)
    picked.push(from[at]!)
    from[at] = from.at(-1)!
    from.pop()
  }
  return picked
}

export interface ForgottenNode {
  /** As it was at the end. */
  readonly entry: NodeEntry
  question?: Question
  quietUntil?: number
}

/** This member has asked the node whether it lives. */
export interface Question {
  readonly seqNo: number
  readonly askedAt: number
  /** The old news. An ack makes it true. */
  claim?: Alive
  /** The members that take the node for alive, and learn of its death when no ack comes. */
  readonly askers: GossipEndpoint[]
}
