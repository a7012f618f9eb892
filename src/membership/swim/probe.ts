// Pure. memberlist's slow failure detection. Once in each interval this member pings the next one; a member
// that answers neither the ping, nor others, nor a ping over TCP becomes suspect.
//
//   0 ms      ping
//   500 ms    indirect pings through three other members, and the same ping over TCP
//   1000 ms   × (health + 1): without an ack the member is suspect
//
// The next probe starts with the next interval. A failing probe takes a whole interval, so the tick at its end
// is kept: without it a member probes at half speed just when failures matter.
import { rememberNode, reviewForgotten } from '../detector/forgotten.ts'
import type { Dead, IndirectPing, Ping } from '../wire/message.ts'
import {
  changeHealth,
  drawBroadcasts,
  type GossipRing,
  isMember,
  type MemberProbe,
  type NodeEntry,
  nextSeqNo,
  ownSource,
  pickNodes,
} from './ring.ts'
import { applySuspect, suspicionOf } from './rules.ts'

/** The first protocol versions whose members know a ping over TCP, and a nack. */
const TCP_PING_PROTOCOL = 3
const NACK_PROTOCOL = 4

const maxProtocol = (vsn: Uint8Array): number => vsn[1]!

export function nextProbeAt({ prober: { tickAt, current } }: GossipRing): number {
  return current ? Math.min(tickAt, current.indirectAt ?? current.deadline) : tickAt
}

export function runProbes(ring: GossipRing, now: number): void {
  const { prober, timing } = ring
  const { current } = prober
  if (current?.indirectAt !== undefined && now >= current.indirectAt) askOthers(ring, current)
  if (current && now >= current.deadline) concludeProbe(ring, current, now)
  if (now < prober.tickAt) return
  const missed = Math.floor((now - prober.tickAt) / timing.probeIntervalMs)
  prober.tickAt += (missed + 1) * timing.probeIntervalMs
  forgetDeadNodes(ring, now)
  remindDeadNode(ring, now)
  if (prober.current) prober.isPending = true
  else startProbe(ring, now)
}

function startProbe(ring: GossipRing, now: number): void {
  const entry = nextCandidate(ring)
  if (!entry) return
  const { addr, port, incarnation, vsn } = entry
  const ping: Ping = { kind: 'ping', node: entry.name, seqNo: nextSeqNo(ring), ...ownSource(ring) }
  ring.prober.current = {
    ping,
    to: { addr, port },
    incarnation,
    vsn,
    indirectAt: now + ring.timing.probeTimeoutMs,
    deadline: now + ring.timing.probeIntervalMs * (ring.health + 1),
    nacksExpected: 0,
    nacks: 0,
    isAckedOnStream: false,
  }
  // A suspect member learns of the suspicion with the ping, so that it can still refute it in time.
  const along = entry.state === 'suspect' ? [suspicionOf(ring, entry)] : drawBroadcasts(ring, ping)
  ring.effects.push({ kind: 'send', to: { addr, port }, messages: [ping, ...along] })
}

/** The next other member in the order of the round. Undefined when a whole round holds none. */
function nextCandidate(ring: GossipRing): NodeEntry | undefined {
  const { prober } = ring
  for (let rounds = 0; rounds < 2;) {
    const name = prober.round.names[prober.round.next++]
    if (name === undefined) {
      rounds++
      prober.round = { names: shuffled(ring.table.keys(), ring.random), next: 0 }
      continue
    }
    const entry = ring.table.get(name)
    if (entry && name !== ring.name && isMember(entry)) return entry
  }
  return undefined
}

/** Fisher-Yates. */
function shuffled(all: Iterable<string>, random: () => number): string[] {
  const names = [...all]
  for (let last = names.length - 1; last > 0; last--) {
    const at = Math.floor(random() * (last + 1))
    const name = names[last]!
    names[last] = names[at]!
    names[at] = name
  }
  return names
}

/**
 * Drops nodes that have been dead or left for a while, which frees their names for other addresses. memberlist
 * does this at the end of a probe round. With two hundred nodes a round takes minutes and ends at another time
 * for each member, so until then the members disagree. Done at every tick, all members forget a node within a
 * second.
 */
function forgetDeadNodes(ring: GossipRing, now: number): void {
  const { table, name, timing } = ring
  reviewForgotten(ring, now)
  for (const entry of table.values()) {
    const isOver = now - entry.since > timing.gossipToTheDeadTimeMs
    if (!isOver || isMember(entry) || entry.name === name) continue
    table.delete(entry.name)
    rememberNode(ring, entry)
  }
}

function askOthers(ring: GossipRing, probe: MemberProbe): void {
  delete probe.indirectAt
  const { seqNo, node } = probe.ping
  const { addr, port } = probe.to
  const helpers = pickNodes(
    ring,
    ring.timing.indirectChecks,
    ({ state, name }) => state === 'alive' && name !== node,
  )
  for (const helper of helpers) {
    const nack = maxProtocol(helper.vsn) >= NACK_PROTOCOL
    if (nack) probe.nacksExpected++
    const ask: IndirectPing = {
      kind: 'indirectPing',
      seqNo,
      target: addr,
      port,
      node,
      nack,
      ...ownSource(ring),
    }
    const messages = [ask, ...drawBroadcasts(ring, ask)]
    ring.effects.push({ kind: 'send', to: { addr: helper.addr, port: helper.port }, messages })
  }
  if (maxProtocol(probe.vsn) < TCP_PING_PROTOCOL || ring.timing.disableTcpPings) return
  const timeoutMs = ring.timing.probeIntervalMs * (ring.health + 1) - ring.timing.probeTimeoutMs
  ring.effects.push({ kind: 'streamPing', to: probe.to, ping: probe.ping, timeoutMs })
}

/** Whether the probe was waiting for this ack, direct or relayed. */
export function ackProbe(ring: GossipRing, seqNo: number, now: number): boolean {
  if (ring.prober.current?.ping.seqNo !== seqNo) return false
  succeed(ring, now)
  return true
}

export function nackProbe({ prober: { current } }: GossipRing, seqNo: number): void {
  if (current?.ping.seqNo === seqNo) current.nacks++
}

/** An ack over TCP counts only at the deadline. Until then an ack by datagram may still arrive. */
export function ackOnStream({ prober: { current } }: GossipRing, seqNo: number): void {
  if (current?.ping.seqNo === seqNo) current.isAckedOnStream = true
}

function concludeProbe(ring: GossipRing, probe: MemberProbe, now: number): void {
  if (probe.isAckedOnStream) succeed(ring, now)
  else fail(ring, probe, now)
}

function fail(ring: GossipRing, probe: MemberProbe, now: number): void {
  // A helper that sends not even a nack is most likely alive, and this member's own network is bad.
  const { nacksExpected, nacks } = probe
  changeHealth(ring, nacksExpected > 0 ? Math.max(0, nacksExpected - nacks) : 1)
  const { node: name } = probe.ping
  applySuspect(ring, suspicionOf(ring, { name, incarnation: probe.incarnation }), now)
  finishProbe(ring, now)
}

function succeed(ring: GossipRing, now: number): void {
  changeHealth(ring, -1)
  finishProbe(ring, now)
}

function finishProbe(ring: GossipRing, now: number): void {
  delete ring.prober.current
  if (!ring.prober.isPending) return
  ring.prober.isPending = false
  startProbe(ring, now)
}

/**
 * Tells one dead node in each interval that it is dead. After a network split, each half holds the other one
 * dead and no member pings a dead node. A node that lives refutes the message, so the halves become one ring as
 * soon as the network allows it. Once they have forgotten each other, only a join reunites them.
 */
function remindDeadNode(ring: GossipRing, now: number): void {
  const { gossipToTheDeadTimeMs } = ring.timing
  const [entry] = pickNodes(
    ring,
    1,
    ({ state, since }) => state === 'dead' && now - since <= gossipToTheDeadTimeMs,
  )
  if (!entry) return
  const { name: node, incarnation, addr, port } = entry
  const dead: Dead = { kind: 'dead', node, incarnation, from: ring.name }
  ring.effects.push({ kind: 'send', to: { addr, port }, messages: [dead] })
}
