// Pure. The heartbeats of a member that answers for layer 2 addresses. Its death cuts off clients, so it must be
// noticed sooner than that of an idle member. Heartbeats go one way, to the neighbors of this member, in
// memberlist's messages for applications. Members that do not know them (message.ts) get none.

import { type GossipRing, isMember } from '../swim/ring.ts'
import { encodeHeartbeat } from '../wire/heartbeat-payload.ts'
import { isExtended } from '../wire/message.ts'
import { noteCutOff, setCutOff } from './cut-off.ts'
import { heartbeatMs, nextMultiple } from './signs-of-life.ts'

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
  detector.heartbeatAt = nextMultiple(intervalMs, now)
  sendHeartbeat(ring, intervalMs, now)
  noteCutOff(ring, detector, now)
}

function sendHeartbeat(ring: GossipRing, intervalMs: number, now: number): void {
  const detector = ring.detector!
  const number = ++detector.heartbeatNumber
  const payload = encodeHeartbeat({ number, sentAt: now, intervalMs })
  const messages = [{ kind: 'user', payload }] as const
  for (const { name, isNeighbor } of detector.watched) {
    const entry = isNeighbor ? ring.table.get(name) : undefined
    if (entry && isMember(entry) && isExtended(entry.vsn))
      ring.effects.push({ kind: 'send', to: { addr: entry.addr, port: entry.port }, messages })
  }
}
