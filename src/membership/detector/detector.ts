// Pure. Ferrule's fast failure detection, where memberlist takes about six seconds. It never decides on its own
// who is a member. It only sends memberlist's dead message sooner, to all members. It rests where a death moves no traffic.
//
// Each member watches its neighbors (circle.ts). While all of them have a line (lines.ts), the detector sleeps. Without a line,
// an idle neighbor gets a ping each 200 ms, and one that answers for addresses sends a heartbeat each 40 ms (heartbeat.ts).
// The steps are the same for both, in units of this pace:
//
//   3 without a sign of life   questions, in rounds: to the member, to it through others, and to its kernel,
//                              which opens a TCP connection
//   4.75                       dead{incarnation, node} to all members, who act at once on one member's word
//
// Right after a death, an idle neighbor is judged as fast as an owner (`hurryNeighbors`).
//
// The kernel's answer tells three deaths apart. It refuses the connection: the process is gone, so the member is accused at
// once. It accepts, and nothing follows: the process hangs or gets no CPU, while the machine still forwards
// packets, so there is time to wait. Silence: the machine or its link is dead.
//
// A wrong accusation is expensive. So the detector waits longer on a long link, and where the network lately kept back
// signs of life. It does not accuse: a node that it never reached; a node that answers others; a node that has just refuted
// a death (false-death.ts); and any node while more than half of the watched ones are silent, because then this
// member itself is cut off. A single peer is the exception: there is nothing to compare it with, and each of two
// nodes must be able to go on without the other.
//
// The other files of this folder look like patches, and must stay. To move an address in 0.3 s beside the speakers of
// MetalLB, one member must be able to declare a death alone. These files prevent and repair its mistakes.

import type { SwimEvent } from '../swim/event.ts'
import { sendToMembers } from '../swim/gossip.ts'
import {
  type FastDetector,
  type GossipRing,
  type Inquiry,
  isMember,
  type NodeEntry,
  nextSeqNo,
  ownSource,
  reportFact,
  type WatchedMember,
} from '../swim/ring.ts'
import { applyDead, suspicionOf } from '../swim/rules.ts'
import type { GossipTiming } from '../swim/timing.ts'
import type { Dead, IndirectPing, Ping } from '../wire/message.ts'
import { nearMembersOf } from './circle.ts'
import { noticeMs, seemsCutOff } from './cut-off.ts'
import {
  askKernel,
  expectNextSign,
  fastPingMs,
  heartbeatMs,
  hurry,
  NETWORK_MARGIN,
  nextMultiple,
  roundTripMs,
  stallMs,
} from './signs-of-life.ts'

const PACES_ASKING = 1.75
/** A fixed patience learns nothing from a lossy network, so it needs more questions in the same time. */
const roundsOf = ({ hasFixedPatience }: GossipTiming): number => (hasFixedPatience ? 6 : 3)
/** A ping that got no ack for so long is lost, or the slow probes have found out more. */
const PINGS_REMEMBERED = 32
const STALL_MARGIN = 1.5
/** A neighbor that calls by itself still gets a ping this often, which measures the round trip. */
const MEASURE_EVERY_MS = 2_000

export function startDetector(ring: GossipRing, now: number): void {
  const { timing, detector, isWatching } = ring
  if (!detector) return
  detector.tickAt = isWatching ? nextMultiple(fastPingMs(timing), now) : Number.POSITIVE_INFINITY
}

/** A detector that rests forgets the watched members, because their silence means nothing without pings. */
export function setWatching(ring: GossipRing, isWatching: boolean, now: number): void {
  const { detector } = ring
  if (!detector || isWatching === ring.isWatching) return
  ring.isWatching = isWatching
  detector.watched = []
  detector.isStale = true
  startDetector(ring, now)
}

export function nextDetectionAt({ detector }: GossipRing): number {
  if (!detector || isAsleep(detector)) return Number.POSITIVE_INFINITY
  let at = Math.min(detector.tickAt, detector.heartbeatAt)
  for (const { judgeAt } of detector.watched) at = Math.min(at, judgeAt)
  return at
}

export const isAsleep = ({ isStale, isCutOff, watched }: FastDetector): boolean =>
  !isStale && !isCutOff && watched.every(needsNoPing)

const needsNoPing = ({ isNeighbor, hasLine, isKnown, asked }: WatchedMember): boolean =>
  isNeighbor ? hasLine : isKnown && asked.length === 0

export function runDetector(ring: GossipRing, now: number): void {
  const { detector, timing } = ring
  if (!detector || isAsleep(detector)) return
  for (const watched of detector.watched)
    if (now >= watched.judgeAt) judge(ring, detector, watched, now)
  if (now < detector.tickAt) return
  detector.tickAt = nextMultiple(fastPingMs(timing), now)
  if (detector.isStale) chooseWatched(ring, detector, now)
  const needsHelp = detector.watched.some((watched) => isMissed(ring, watched, now))
  for (const watched of detector.watched) {
    const isDue = watched.isNeighbor
      ? !watched.hasLine && !callsByItself(ring, watched, now)
      : needsHelp || !needsNoPing(watched)
    if (isDue) pingWatched(ring, watched, now)
  }
}

/** The answers of the helpers then show whether this member is cut off. */
function isMissed({ timing }: GossipRing, watched: WatchedMember, now: number): boolean {
  const { isNeighbor, isKnown, isExcused, heardAt } = watched
  return isNeighbor && isKnown && !isExcused && now - heardAt > noticeMs(timing)
}

/**
 * Whether pings are unnecessary: the member sends heartbeats, or it watches this one as well. Then its pings tell
 * what acks would, and one of the two pings for both. Where the network loses packets, both do.
 */
function callsByItself({ name, timing }: GossipRing, watched: WatchedMember, now: number): boolean {
  const pingMs = fastPingMs(timing)
  if (now - watched.pingedAt >= MEASURE_EVERY_MS) return false
  if (watched.paceMs < pingMs) return true
  const isRecent = now - watched.calledAt < 1.5 * pingMs
  return isRecent && watched.name < name && watched.networkDelayMs < pingMs
}

export function pingWatched(
  ring: GossipRing,
  watched: WatchedMember,
  now: number,
  ...more: readonly IndirectPing[]
): void {
  const entry = ring.table.get(watched.name)
  if (!entry || !isMember(entry)) return
  const question: Ping = { kind: 'ping', node: watched.name, seqNo: nextSeqNo(ring) }
  watched.pingedAt = now
  watched.asked.push({ seqNo: question.seqNo, at: now })
  if (watched.asked.length > PINGS_REMEMBERED) watched.asked.shift()
  // Carries no broadcasts: they would always go to the same few members.
  const along = entry.state === 'suspect' ? [suspicionOf(ring, entry)] : []
  const to = { addr: entry.addr, port: entry.port }
  ring.effects.push({ kind: 'send', to, messages: [question, ...more, ...along] })
}

/** Takes the next step against a member that has been silent until now. */
function judge(
  ring: GossipRing,
  detector: FastDetector,
  watched: WatchedMember,
  now: number,
): void {
  const pingMs = fastPingMs(ring.timing)
  watched.judgeAt = now + pingMs
  const entry = ring.table.get(watched.name)
  if (!entry || !isMember(entry) || !watched.isKnown || watched.isExcused) return
  const hold = ring.timing.hasFixedPatience ? undefined : entry.fastHold
  if (now < Math.max(hold?.until ?? 0, watched.sparedUntil)) return
  watched.inquiry ??= openInquiry(ring, now)
  const { inquiry } = watched
  if (!inquiry) return
  const rounds = roundsOf(ring.timing)
  if (inquiry.isAccepted) {
    const patienceMs = Math.max(stallMs(ring.timing), STALL_MARGIN * watched.silenceMs)
    watched.judgeAt = watched.heardAt + patienceMs
    if (now < watched.judgeAt) return
  } else if (inquiry.rounds < rounds) {
    inquiry.rounds++
    // On a long link the answers arrive after the last round, and those through others take two round trips.
    const answersMs = inquiry.rounds === rounds ? NETWORK_MARGIN * roundTripMs(watched) : 0
    const paceMs = watched.isUrgent ? heartbeatMs(ring.timing) : watched.paceMs
    watched.judgeAt = now + Math.max((PACES_ASKING * paceMs) / rounds, answersMs)
    ask(ring, detector, watched, entry, now)
    return
  }
  delete watched.inquiry
  watched.judgeAt = now + pingMs
  if (seemsCutOff(ring, inquiry.startedAt, now))
    reportFact(ring, { what: 'spared', node: watched.name })
  else accuse(ring, detector, entry, now)
}

/** Undefined while this member itself seems cut off. */
function openInquiry(ring: GossipRing, now: number): Inquiry | undefined {
  if (seemsCutOff(ring, now - 2 * fastPingMs(ring.timing), now)) return undefined
  return { seqNo: nextSeqNo(ring), startedAt: now, rounds: 0, isAccepted: false }
}

/**
 * Asks the member, its kernel, and all other watched members to ask it. These get a ping as well: their acks show
 * that this member is not cut off.
 */
function ask(
  ring: GossipRing,
  detector: FastDetector,
  watched: WatchedMember,
  { name: node, addr, port }: NodeEntry,
  now: number,
): void {
  const { seqNo } = watched.inquiry!
  pingWatched(ring, watched, now)
  const indirect: IndirectPing = {
    kind: 'indirectPing',
    node,
    seqNo,
    target: addr,
    port,
    nack: false,
    ...ownSource(ring),
  }
  for (const helper of detector.watched)
    if (helper !== watched) pingWatched(ring, helper, now, indirect)
  askKernel(ring, { node, seqNo }, { addr, port })
}

function accuse(ring: GossipRing, detector: FastDetector, entry: NodeEntry, now: number): void {
  const { name: node, incarnation, addr, port } = entry
  const accusation: Dead = { kind: 'dead', node, incarnation, from: ring.name }
  detector.accusedAt.push(now)
  applyDead(ring, accusation, now)
  reportFact(ring, { what: 'accused', accusation })
  // The accused node gets the message first: if it lives after all, it can refute it soonest.
  ring.effects.push({ kind: 'send', to: { addr, port }, messages: [accusation] })
  sendToMembers(ring, accusation)
  chooseWatched(ring, detector, now)
}

/** Notes the answer of a silent member's kernel. */
export function hearKernel(
  ring: GossipRing,
  { kind, seqNo }: Extract<SwimEvent, { kind: 'streamAccepted' | 'streamRefused' }>,
  now: number,
): void {
  const { detector } = ring
  const watched = detector?.watched.find(
    ({ inquiry, kernelSeqNo }) => inquiry?.seqNo === seqNo || kernelSeqNo === seqNo,
  )
  if (!detector || !watched) return
  const { inquiry, hasAccepted } = watched
  if (kind === 'streamAccepted') {
    watched.hasAccepted = true
    if (inquiry) inquiry.isAccepted = true
    return
  }
  const entry = ring.table.get(watched.name)
  // A firewall may refuse as well, so a refusal means something only after an earlier connection.
  if (inquiry && hasAccepted && entry && isMember(entry)) accuse(ring, detector, entry, now)
}

/** Keeps what is known about members that stay watched. */
export function chooseWatched(ring: GossipRing, detector: FastDetector, now: number): void {
  detector.isStale = false
  const known = new Map(detector.watched.map((watched) => [watched.name, watched]))
  const paceMs = fastPingMs(ring.timing)
  // A helper hardly gets pings, so the neighbors must tell how lossy and how long the network is.
  const neighbors = detector.watched.filter(({ isNeighbor }) => isNeighbor)
  const delayMs = Math.max(0, ...neighbors.map(({ networkDelayMs }) => networkDelayMs))
  const longestMs = Math.max(0, ...neighbors.map(roundTripMs))
  detector.watched = nearMembersOf(ring).map(({ entry: { name }, isNeighbor }) => {
    const watched = known.get(name) ?? startWatching(name, paceMs)
    if (isNeighbor === watched.isNeighbor) return watched
    watched.isNeighbor = isNeighbor
    // A new helper gets a ping, and with its ack a question to its kernel.
    if (!isNeighbor) return startWatching(name, paceMs)
    if (!watched.isKnown) return watched
    watched.paceMs = paceMs
    watched.networkDelayMs = delayMs
    watched.roundTripsMs = [Math.max(longestMs, roundTripMs(watched))]
    const [owed] = watched.asked
    expectNextSign(watched, Math.max(owed?.at ?? now, watched.heardAt))
    // A helper that owes an answer has probably died together with the neighbor, and may have owned addresses.
    if (owed) hurry(watched, ring.timing, { dueAt: watched.heardAt, now })
    return watched
  })
}

const startWatching = (name: string, paceMs: number): WatchedMember => ({
  name,
  isNeighbor: false,
  asked: [],
  isKnown: false,
  isExcused: false,
  hasAnsweredIndirectly: false,
  sparedUntil: 0,
  heardAt: Number.NEGATIVE_INFINITY,
  calledAt: Number.NEGATIVE_INFINITY,
  pingedAt: Number.NEGATIVE_INFINITY,
  roundTripsMs: [],
  paceMs,
  isUrgent: false,
  networkDelayMs: 0,
  silenceMs: 0,
  hasAccepted: false,
  hasLine: false,
  noLineUntil: 0,
  lineLostAt: undefined,
  triedKernelAt: Number.NEGATIVE_INFINITY,
  judgeAt: Number.POSITIVE_INFINITY,
})
