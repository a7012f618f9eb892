// Pure. The heartbeats of a member that answers for layer 2 addresses. Its death cuts off clients, so it must be
// noticed sooner than that of an idle member. Heartbeats go one way, to the neighbors of this member, in
// memberlist's messages for applications. MetalLB's speakers get none.
//
// Only neighbors without a line (lines.ts) get them: those behind a lossy or long link, and those whose line is not open yet.

import { type GossipRing, isMember, type ReceivedHeartbeat } from '../swim/ring.ts'
import type { GossipEndpoint } from '../wire/endpoint.ts'
import { decodeHeartbeat, encodeHeartbeat } from '../wire/heartbeat-payload.ts'
import { isFerrule, type UserMessage } from '../wire/message.ts'
import { noteCutOff, setCutOff } from './cut-off.ts'
import { isAsleep } from './detector.ts'
import {
  fastPingMs,
  heartbeatMs,
  nextMultiple,
  noteSign,
  tryKernel,
  watchedAt,
} from './signs-of-life.ts'

/** Begins or ends the heartbeats of this member. */
export function setOwner(ring: GossipRing, isOwner: boolean, now: number): void {
  const { detector } = ring
  if (!detector || isOwner === detector.heartbeatAt < Number.POSITIVE_INFINITY) return
  detector.heartbeatAt = isOwner ? now : Number.POSITIVE_INFINITY
  if (isOwner) return
  sendHeartbeat(ring, 0, now)
  setCutOff(ring, detector, false)
}

export function runHeartbeats(ring: GossipRing, now: number): void {
  const { detector, timing } = ring
  if (!detector || now < detector.heartbeatAt) return
  const intervalMs = heartbeatMs(timing)
  const skipped = Math.ceil((now - detector.heartbeatAt) / intervalMs)
  detector.heartbeatAt = nextMultiple(intervalMs, now)
  if (isAsleep(detector)) {
    // Otherwise a neighbor that returns would take its long outage for a few lost heartbeats, and learn patience from it.
    detector.heartbeatNumber += skipped
    return
  }
  sendHeartbeat(ring, intervalMs, now)
  noteCutOff(ring, detector, now)
}

function sendHeartbeat(ring: GossipRing, intervalMs: number, now: number): void {
  const detector = ring.detector!
  const number = ++detector.heartbeatNumber
  const payload = encodeHeartbeat({ number, sentAt: now, intervalMs })
  const messages = [{ kind: 'user', payload }] as const
  for (const { name, isNeighbor, hasLine } of detector.watched) {
    const entry = isNeighbor && !hasLine ? ring.table.get(name) : undefined
    if (entry && isMember(entry) && isFerrule(entry.vsn))
      ring.effects.push({ kind: 'send', to: { addr: entry.addr, port: entry.port }, messages })
  }
}

/** Notes the heartbeat in a message for applications, if there is one. */
export function noteHeartbeat(
  ring: GossipRing,
  { payload }: UserMessage,
  from: GossipEndpoint,
  now: number,
): void {
  const heartbeat = decodeHeartbeat(payload)
  const watched = heartbeat && watchedAt(ring, from)
  if (!watched) return
  const received = { ...heartbeat, at: now }
  const before = watched.lastHeartbeat
  watched.lastHeartbeat = received
  // A new owner does not wait for the next try.
  if (!before) watched.triedKernelAt = Number.NEGATIVE_INFINITY
  tryKernel(ring, watched, now)
  const isClose = watched.hasAccepted && heartbeat.intervalMs > 0
  watched.paceMs = isClose ? heartbeat.intervalMs : fastPingMs(ring.timing)
  const lostMs = before && !watched.hasLine ? networkDelayBetween(before, received) : 0
  noteSign(watched, { timing: ring.timing, lostMs, now })
}

/** How much longer than usual the network, and not the sender, kept the receiver waiting for `after`. */
export function networkDelayBetween(before: ReceivedHeartbeat, after: ReceivedHeartbeat): number {
  const sent = after.number - before.number
  // Out of order, or from a new process.
  if (sent <= 0) return 0
  // The sender's clock has 32 bits.
  const sentAfterMs = (after.sentAt - before.sentAt) | 0
  return (sent - 1) * after.intervalMs + Math.max(0, after.at - before.at - sentAfterMs)
}
