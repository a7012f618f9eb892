// Pure. A line is a standing TCP connection between two neighbors. It replaces their pings and heartbeats, each of which
// wakes a process. At each pulse, both write one byte, and ask their own kernel what it has heard. Nobody waits for the bytes.
//
// A line accuses nobody. At the first doubt it ends, and the detector goes on with pings and heartbeats. So a network
// that loses packets has no lines: TCP would hold back all bytes behind a lost one for 200 ms.
import type { LineEnd } from '../swim/event.ts'
import type { GossipRing, WatchedMember } from '../swim/ring.ts'
import type { GossipTiming } from '../swim/timing.ts'
import { isFerrule } from '../wire/message.ts'
import { pingWatched } from './detector.ts'
import {
  expectNextSign,
  fastPingMs,
  heartbeatMs,
  hurry,
  LINE_PAUSE_MS,
  PACES_TO_ASK,
  roundTripMs,
} from './signs-of-life.ts'

/** Linux delays an acknowledgement by 40 ms, and its timer may be one tick late. */
export const ACK_DELAY_MS = 44

/** 80 ms with LAN settings. */
export const pulseMs = (timing: GossipTiming): number => 2 * heartbeatMs(timing)
/** A byte without an acknowledgement is lost after this time. */
export const acknowledgedWithinMs = (timing: GossipTiming): number => 0.75 * pulseMs(timing)

/** The bytes are not sealed, so a line counts only while the member also answers memberlist's sealed probes. */
export function mayKeepLine(ring: GossipRing, watched: WatchedMember): boolean {
  const isWatched = ring.phase === 'up' && ring.detector!.watched.includes(watched)
  return isWatched && ring.table.get(watched.name)?.state === 'alive'
}

export function mayOpenLine(ring: GossipRing, watched: WatchedMember, now: number): boolean {
  const { name, isNeighbor, hasLine, hasAccepted, inquiry, isExcused, noLineUntil } = watched
  if (hasLine || !isNeighbor || now < noLineUntil) return false
  if (!hasAccepted || inquiry || isExcused) return false
  const isNear = roundTripMs(watched) + ACK_DELAY_MS <= acknowledgedWithinMs(ring.timing)
  return isNear && mayKeepLine(ring, watched) && isFerrule(ring.table.get(name)!.vsn)
}

export function beginLine(watched: WatchedMember, now: number): void {
  watched.hasLine = true
  expectNextSign(watched, now)
}

/** Gives the neighbor as much time, and as many chances, as it would have had without the line. */
export function endLine(ring: GossipRing, end: LineEnd, now: number): void {
  const { detector, timing } = ring
  const watched = detector?.watched.find(({ name, hasLine }) => hasLine && name === end.node)
  if (!watched) return
  const { isUrgent } = watched
  const beatMs = heartbeatMs(timing)
  watched.hasLine = false
  watched.noLineUntil = now + LINE_PAUSE_MS
  watched.lineLostAt = end.isAfterPause ? undefined : end.lostAt
  watched.paceMs = end.isOwner ? beatMs : fastPingMs(timing)
  watched.asked = []
  delete watched.lastHeartbeat
  expectNextSign(watched, end.isAfterPause ? now : watched.heardAt)
  // On average, the last ping would have been so much older than the last byte.
  if (!end.isOwner) watched.judgeAt -= (watched.paceMs - pulseMs(timing)) / 2
  if (isUrgent) hurry(watched, timing, { dueAt: watched.heardAt + pulseMs(timing), now })
  // A new firewall may close the line, and reject the next connection. So a living neighbor gets time for a ping.
  const dueAt = end.lostAt ?? now - beatMs
  watched.judgeAt = Math.max(watched.judgeAt, dueAt + (PACES_TO_ASK - 1) * beatMs)
  if (ring.phase !== 'up') return
  for (let chance = 0; chance < PACES_TO_ASK; chance++) pingWatched(ring, watched, now)
}
