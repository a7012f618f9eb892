// Pure. The signs of life of watched members: acks, pings, heartbeats and the bytes of lines. Each one also shows how long the network lately
// kept signs back, and so how long a silence must be to mean death. detector.ts judges a member that is silent for longer.

import { type GossipRing, nextSeqNo, ownSource, type WatchedMember } from '../swim/ring.ts'
import type { GossipTiming } from '../swim/timing.ts'
import { type GossipEndpoint, sameEndpoint } from '../wire/endpoint.ts'
import type { Ping } from '../wire/message.ts'

export const PACES_TO_ASK = 3
/** How many times longer than the longest silence of a network a silence must be to mean death. */
export const NETWORK_MARGIN = 2.5
/** A silence of more pings than this was an outage. It says nothing about how long a sound network takes. */
const PINGS_TO_OUTAGE = 10
/** After this time, a longest silence counts a third. */
const FADES_MS = 120_000
const TRY_KERNEL_MS = 10_000
const ROUND_TRIPS_KEPT = 3
/** Two neighbors get a line when the network has lost nothing between them for this time. */
export const LINE_PAUSE_MS = 30_000

/** 200 ms with LAN settings; in proportion where acks may take seconds. */
export const fastPingMs = ({ probeTimeoutMs }: GossipTiming): number => 0.4 * probeTimeoutMs
/** 40 ms with LAN settings. */
export const heartbeatMs = ({ probeTimeoutMs }: GossipTiming): number => 0.08 * probeTimeoutMs
/**
 * All members send at the same times of their clocks. Then a process gets its packets while it is awake anyway, and
 * waking up costs more than a packet does. Clocks that differ only lose this saving.
 */
export const nextMultiple = (ms: number, now: number): number => (Math.floor(now / ms) + 1) * ms
/** Longer than a process starves on a busy machine, shorter than memberlist takes. */
export const stallMs = ({ probeTimeoutMs }: GossipTiming): number => 2.6 * probeTimeoutMs

/** The shortest of the latest times, because a busy process answers late, but its kernel does not. */
export const roundTripMs = ({ roundTripsMs }: WatchedMember): number =>
  roundTripsMs.length === 0 ? 0 : Math.min(...roundTripsMs)

export function askKernel(
  ring: GossipRing,
  about: Pick<Ping, 'node' | 'seqNo'>,
  to: GossipEndpoint,
): void {
  if (ring.timing.disableTcpPings) return
  const question: Ping = { kind: 'ping', ...about, ...ownSource(ring) }
  ring.effects.push({ kind: 'streamPing', to, ping: question, timeoutMs: stallMs(ring.timing) })
}

/**
 * Asks the kernel of a member that lives. If a firewall keeps its answer back, silence does
 * not tell a dead machine from a busy process, and the pace of the pings must do.
 */
export function tryKernel(ring: GossipRing, watched: WatchedMember, now: number): void {
  const entry = ring.table.get(watched.name)
  if (!entry || watched.hasAccepted || now - watched.triedKernelAt < TRY_KERNEL_MS) return
  const { addr, port } = entry
  watched.triedKernelAt = now
  watched.kernelSeqNo = nextSeqNo(ring)
  askKernel(ring, { node: watched.name, seqNo: watched.kernelSeqNo }, { addr, port })
}

/** Notes an ack, direct or through a helper or a stream, if a watched member was asked for it. */
export function ackWatched(ring: GossipRing, seqNo: number, now: number): void {
  const { detector, timing } = ring
  for (const watched of detector?.watched ?? []) {
    if (watched.inquiry?.seqNo === seqNo) {
      noteIndirectAnswer(watched, timing, now)
      return
    }
    const index = watched.asked.findIndex((ping) => ping.seqNo === seqNo)
    if (index < 0) continue
    // A process that was stopped answers all pings, the oldest first. So the network lost those before this one.
    const lostMs = watched.asked[index]!.at - watched.asked[0]!.at
    const { at } = watched.asked.splice(0, index + 1).at(-1)!
    // Only the newest ping counts, so that one pause gives one long time.
    if (watched.asked.length === 0)
      watched.roundTripsMs = [...watched.roundTripsMs, now - at].slice(-ROUND_TRIPS_KEPT)
    noteAnswer(watched, { timing, lostMs, now })
    // After another death, a member is judged at the pace of heartbeats before it has sent any.
    tryKernel(ring, watched, now)
    return
  }
}

/**
 * With a fixed patience, a lossy network causes many inquiries, and chance decides which answer comes first. An excused member
 * would often die unnoticed. So there only the second such answer in a row excuses it.
 */
function noteIndirectAnswer(watched: WatchedMember, timing: GossipTiming, now: number): void {
  delete watched.inquiry
  if (timing.hasFixedPatience && !watched.hasAnsweredIndirectly) expectNextSign(watched, now)
  else watched.isExcused = true
  watched.hasAnsweredIndirectly = true
}

/** The ping of another fast detector is a sign of life, too. Returns whether its sender is watched. */
export function noteFastPing(ring: GossipRing, from: GossipEndpoint, now: number): boolean {
  const watched = watchedAt(ring, from)
  if (!watched) return false
  // A deaf member sends pings, too, but its kernel accepts no connection.
  if (!ring.timing.hasFixedPatience) watched.calledAt = now
  else if (!watched.inquiry?.isAccepted) return true
  const pingMs = fastPingMs(ring.timing)
  // After a longer silence this member has sent pings as well, and their acks tell more.
  noteAnswer(watched, { timing: ring.timing, lostMs: 2 * pingMs, now })
  return true
}

export function watchedAt(
  { detector, table }: GossipRing,
  from: GossipEndpoint,
): WatchedMember | undefined {
  return detector?.watched.find(({ name }) => {
    const entry = table.get(name)
    return entry !== undefined && sameEndpoint(entry, from)
  })
}

interface Answer {
  readonly timing: GossipTiming
  /** At most so much of the silence is to blame on the network. */
  readonly lostMs: number
  readonly now: number
}

const isOutage = (ms: number, pingMs: number): boolean => ms > PINGS_TO_OUTAGE * pingMs

function noteAnswer(watched: WatchedMember, { timing, lostMs, now }: Answer): void {
  const pingMs = fastPingMs(timing)
  // Answers, but has ceased to send heartbeats. The next one restores their pace.
  if (watched.inquiry) watched.paceMs = pingMs
  const lateMs = Math.max(0, now - watched.heardAt - pingMs)
  const isPinged = watched.paceMs >= pingMs && !watched.hasLine
  // The first sign of life, and the first one after an outage, say nothing about a sound network.
  const isTelling = isPinged && watched.isKnown && !isOutage(Math.max(lostMs, lateMs), pingMs)
  noteSign(watched, { timing, lostMs: isTelling ? Math.min(lostMs, lateMs) : 0, now })
}

export function noteSign(watched: WatchedMember, answer: Answer): void {
  const { timing, now } = answer
  const lostMs = Math.max(answer.lostMs, now - (watched.lineLostAt ?? now))
  watched.lineLostAt = undefined
  const pingMs = fastPingMs(timing)
  const silenceMs = watched.isKnown ? now - watched.heardAt : 0
  const kept = Math.max(0, 1 - silenceMs / FADES_MS)
  // A helper is silent because it gets no pings.
  const learns = watched.isNeighbor && !timing.hasFixedPatience
  const learned = (ms: number): number => (learns && !isOutage(ms, pingMs) ? ms : 0)
  watched.networkDelayMs = Math.max(learned(lostMs), watched.networkDelayMs * kept)
  watched.silenceMs = Math.max(learned(silenceMs), watched.silenceMs * kept)
  if (learned(lostMs) >= heartbeatMs(timing)) watched.noLineUntil = now + LINE_PAUSE_MS
  watched.isKnown = true
  watched.isExcused = false
  watched.hasAnsweredIndirectly = false
  watched.sparedUntil = 0
  expectNextSign(watched, now)
}

export function expectNextSign(watched: WatchedMember, now: number): void {
  const { paceMs, networkDelayMs, isNeighbor, hasLine } = watched
  delete watched.inquiry
  watched.heardAt = now
  watched.isUrgent = false
  const patienceMs = PACES_TO_ASK * paceMs + NETWORK_MARGIN * networkDelayMs
  watched.judgeAt = isNeighbor && !hasLine ? now + patienceMs : Number.POSITIVE_INFINITY
}

/**
 * Call it after a death. Machines often die together, and an idle neighbor may have inherited the addresses, or have been the
 * last watcher of an owner.
 */
export function hurryNeighbors({ detector, timing }: GossipRing, now: number): void {
  for (const watched of detector?.watched ?? []) {
    const dueAt = watched.heardAt + watched.paceMs
    if (watched.isNeighbor) hurry(watched, timing, { dueAt, now })
  }
}

/** Lets the next sign of life be only as late as a heartbeat. Where packets get lost, one missing sign says too little. */
export function hurry(
  watched: WatchedMember,
  timing: GossipTiming,
  { dueAt, now }: { readonly dueAt: number; readonly now: number },
): void {
  const { hasAccepted, inquiry, networkDelayMs } = watched
  if (!hasAccepted || inquiry || networkDelayMs >= heartbeatMs(timing)) return
  const askAt = dueAt + (PACES_TO_ASK - 1) * heartbeatMs(timing) + NETWORK_MARGIN * networkDelayMs
  watched.isUrgent = true
  if (!watched.hasLine) watched.judgeAt = Math.min(watched.judgeAt, Math.max(now, askAt))
}

/** For a pause of this process, in which it could not receive any sign of life. */
export function excuseWatched({ detector }: GossipRing, now: number): void {
  for (const watched of detector?.watched ?? []) {
    delete watched.lastHeartbeat
    watched.lineLostAt = undefined
    expectNextSign(watched, now)
  }
}
