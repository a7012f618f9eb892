// Pure. One member of the gossip ring as a step function: an event goes in, effects come out. It has no clock,
// no socket and no randomness of its own, so a simulation runs hundreds of members in one process from a seed.
//
// Unlike Ferrule's other step functions, this one changes its state in place. A simulation of two hundred
// members handles thousands of packets a second, and a copy of the table for each would cost more than all the
// rest. Nothing outside src/membership writes to the state, and equal events still give equal effects.
//
// Times are in milliseconds, of a clock that never jumps. After each step, `nextTickAt` says when to tick. Hand
// over packets that wait in the socket before a tick that is due: they may hold the acks that the tick misses.
import {
  hearKernel,
  nextDetectionAt,
  runDetector,
  setWatching,
  startDetector,
} from '../detector/detector.ts'
import { isDoubtfulDeath, tellDeadCaller, tellMissedDeath } from '../detector/false-death.ts'
import { ackQuestion, tellForgottenNode } from '../detector/forgotten.ts'
import { noteHeartbeat, runHeartbeats, setOwner } from '../detector/heartbeat.ts'
import { endLine } from '../detector/lines.ts'
import { ackWatched, excuseWatched, nextMultiple, noteFastPing } from '../detector/signs-of-life.ts'
import { type GossipEndpoint, sameBytes } from '../wire/endpoint.ts'
import type { Dead, PacketMessage, PushPull } from '../wire/message.ts'
import type { SwimEffect, SwimEvent } from './event.ts'
import {
  checkListed,
  mergeTable,
  planGossip,
  runGossip,
  runPushPull,
  sendToMembers,
  startPushPull,
  tableOf,
} from './gossip.ts'
import { ackOnStream, ackProbe, nackProbe, nextProbeAt, runProbes } from './probe.ts'
import { ackRelay, answerPing, denyPing, nextRelayAt, relayPing, runRelays } from './relay.ts'
import { forgetOthers, type GossipRing, isMember, ownEntry, reportFact } from './ring.ts'
import {
  applyAlive,
  applyDead,
  applySuspect,
  ownAlive,
  queueBroadcast,
  raiseIncarnation,
  suspicionOf,
} from './rules.ts'
import { suspicionEndsAt } from './timing.ts'

/** Longer than the delays of a busy machine, shorter than any wait for an ack. */
export const PAUSE_MS = 50
/** The next push/pull after a join checks whether the other member accepted this one. */
const CHECK_JOIN_AFTER_MS = 3_000

export function stepSwim(ring: GossipRing, event: SwimEvent, now: number): readonly SwimEffect[] {
  ring.effects = []
  excusePause(ring, now)
  ring.ranAt = now
  handleEvent(ring, event, now)
  finishLeaving(ring)
  planGossip(ring, now)
  return ring.effects
}

/** When the next tick is due. Infinity: nothing happens before the next event from outside. */
export function nextTickAt(ring: GossipRing): number {
  if (ring.phase === 'leaving') return ring.gossipAt
  if (ring.phase !== 'up') return Number.POSITIVE_INFINITY
  let at = Math.min(nextProbeAt(ring), nextRelayAt(ring), ring.gossipAt, ring.pushPullAt)
  at = Math.min(at, nextDetectionAt(ring))
  // This runs several times for each packet, and mostly no member is suspect.
  if (ring.suspected.size === 0) return at
  for (const { suspicion } of ring.suspected.values())
    at = Math.min(at, suspicionEndsAt(suspicion!))
  return at
}

function handleEvent(ring: GossipRing, event: SwimEvent, now: number): void {
  switch (event.kind) {
    case 'start':
      start(ring, now)
      break
    case 'meta':
      setMeta(ring, event.meta)
      break
    case 'tick':
      runDue(ring, now)
      break
    case 'packet':
      for (const message of event.messages) receive(ring, message, event.from, now)
      break
    case 'asked':
      if (!isPresent(ring)) break
      // Answer with the table before the merge: the asker need not get its own rows back.
      ring.effects.push({ kind: 'answer', table: tableOf(ring, event.table.join) })
      mergeWhileUp(ring, event.table, now)
      break
    case 'answered':
      // The answer to a join is the table before the merge, so it cannot list this member yet.
      if (!event.table.join) checkListed(ring, event.table)
      if (ring.isRejected) ring.pushPullAt = Math.min(ring.pushPullAt, now + CHECK_JOIN_AFTER_MS)
      mergeWhileUp(ring, event.table, now)
      break
    case 'streamAck':
      ackOnStream(ring, event.seqNo)
      ackWatched(ring, event.seqNo, now)
      break
    case 'streamAccepted':
    case 'streamRefused':
      hearKernel(ring, event, now)
      break
    case 'lineEnd':
      endLine(ring, event, now)
      break
    case 'owner':
      setOwner(ring, event.isOwner, now)
      break
    case 'watch':
      setWatching(ring, event.isWatching, now)
      break
    case 'join':
      join(ring, event.to, now)
      break
    case 'leave':
      leave(ring, now)
      break
  }
}

/** Whether other members may still take this one for a member. */
export const isPresent = ({ phase }: GossipRing): boolean => phase === 'up' || phase === 'leaving'

function start(ring: GossipRing, now: number): void {
  if (ring.phase === 'up') return
  if (ring.phase !== 'idle') {
    forgetOthers(ring)
    // The others ignore the incarnation with which this member left.
    raiseIncarnation(ring)
    ring.calledDead = ring.incarnation - 1
    ring.revivedAt = Infinity
  }
  const { probeIntervalMs, pushPullIntervalMs } = ring.timing
  ring.phase = 'up'
  Object.assign(ownEntry(ring), { state: 'alive', since: now })
  ring.prober.tickAt = nextMultiple(probeIntervalMs, now)
  // At a random time, so that the members of a cluster that boots do not all exchange their tables together.
  ring.pushPullAt = now + (1 + ring.random()) * pushPullIntervalMs
  startDetector(ring, now)
  queueBroadcast(ring, ownAlive(ring))
  ring.effects.push({ kind: 'joined', node: ring.name })
}

function setMeta(ring: GossipRing, meta: Uint8Array): void {
  const own = ownEntry(ring)
  if (sameBytes(own.meta, meta)) return
  own.meta = meta
  if (ring.phase !== 'up') return
  raiseIncarnation(ring)
  queueBroadcast(ring, ownAlive(ring))
  sendToMembers(ring, ownAlive(ring))
  ring.effects.push({ kind: 'changed', node: ring.name })
}

function runDue(ring: GossipRing, now: number): void {
  if (ring.phase === 'up') {
    runProbes(ring, now)
    runRelays(ring, now)
    endSuspicions(ring, now)
    runDetector(ring, now)
    runHeartbeats(ring, now)
    runPushPull(ring, now)
  }
  if (ring.phase !== 'gone') runGossip(ring, now)
}

/** A member that did not refute a suspicion in time is dead. */
function endSuspicions(ring: GossipRing, now: number): void {
  for (const { name: node, incarnation, suspicion } of ring.suspected.values()) {
    if (now < suspicionEndsAt(suspicion!)) continue
    applyDead(ring, { kind: 'dead', node, incarnation, from: ring.name }, now)
  }
}

function receive(
  ring: GossipRing,
  message: PacketMessage,
  from: GossipEndpoint,
  now: number,
): void {
  if (!isPresent(ring)) {
    if (message.kind === 'ping') denyPing(ring, message, from)
    return
  }
  switch (message.kind) {
    case 'ping':
      if (!message.sourceAddr && !noteFastPing(ring, from, now)) tellDeadCaller(ring, from)
      tellForgottenNode(ring, from, now)
      answerPing(ring, message, from)
      break
    case 'indirectPing':
      relayPing(ring, message, from, now)
      break
    case 'ack':
      if (ackProbe(ring, message.seqNo, now) || ackRelay(ring, message.seqNo)) break
      ackWatched(ring, message.seqNo, now)
      believe(ring, message.seqNo, now)
      break
    case 'nack':
      nackProbe(ring, message.seqNo)
      break
    case 'alive':
      applyAlive(ring, message, now)
      break
    case 'suspect':
      applySuspect(ring, message, now)
      tellMissedDeath(ring, message, from, now)
      break
    case 'dead':
      if (isDoubtfulDeath(ring, message, now))
        applySuspect(ring, suspicionOf(ring, { ...message, name: message.node }), now)
      else applyDead(ring, message, now)
      break
    case 'user':
      noteHeartbeat(ring, message, from, now)
      break
  }
}

/** Old news of a forgotten node is true when the node itself answers. */
function believe(ring: GossipRing, seqNo: number, now: number): void {
  const claim = ackQuestion(ring, seqNo)
  if (!claim) return
  applyAlive(ring, claim, now)
  const entry = ring.table.get(claim.node)
  if (entry) entry.returnedAt = now
}

function join(ring: GossipRing, to: readonly GossipEndpoint[], now: number): void {
  if (ring.phase !== 'up') return
  for (const endpoint of to) startPushPull(ring, endpoint, true)
  ring.pushPullAt = Math.min(ring.pushPullAt, now + CHECK_JOIN_AFTER_MS)
}

function mergeWhileUp(ring: GossipRing, table: PushPull, now: number): void {
  if (ring.phase === 'up') mergeTable(ring, table, now)
}

/** A member that leaves calls itself dead, which every member takes for `left`. */
function leave(ring: GossipRing, now: number): void {
  if (!isPresent(ring)) ring.effects.push({ kind: 'gone' })
  if (ring.phase !== 'up') return
  ring.phase = 'leaving'
  const { name, incarnation } = ring
  const farewell: Dead = { kind: 'dead', node: name, incarnation, from: name }
  applyDead(ring, farewell, now)
  sendToMembers(ring, farewell)
}

/** Ends the member once its farewell has used up its transmits, or when no other member is there to hear it. */
function finishLeaving(ring: GossipRing): void {
  if (ring.phase !== 'leaving') return
  if (ring.broadcasts.has(ring.name) && ring.table.values().some(isMember)) return
  ring.phase = 'gone'
  ring.effects.push({ kind: 'gone' })
}

/**
 * Extends all deadlines by a time in which this process did not run. After such a pause all deadlines have
 * passed, and all acks are still unread in the socket: no other member is to blame. Not only a stopped process
 * has such pauses, a busy machine has them all the time. Only time in which nothing ran counts, and only once:
 * the packets of a full socket come before the first tick.
 */
function excusePause(ring: GossipRing, now: number): void {
  const ms = now - Math.max(nextTickAt(ring), ring.ranAt)
  if (ms <= PAUSE_MS) return
  const { current } = ring.prober
  if (current) current.deadline += ms
  if (current?.indirectAt !== undefined) current.indirectAt += ms
  for (const { suspicion } of ring.suspected.values()) suspicion!.startedAt += ms
  excuseWatched(ring, now)
  reportFact(ring, { what: 'late', ms })
}
