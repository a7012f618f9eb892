// Pure. The heartbeats of a member that answers for layer 2 addresses. Its death cuts off clients, so it must be
// noticed sooner than that of an idle member. Heartbeats go one way, to the few members that watch this one, in
// memberlist's messages for applications. Members that do not know them (message.ts) get none.

import { type GossipRing, isMember } from '../swim/ring.ts'
import type { GossipTiming } from '../swim/timing.ts'
import { encodeHeartbeat } from '../wire/heartbeat-payload.ts'
import { isExtended } from '../wire/message.ts'
import { watchersOf } from './circle.ts'
import { noteCutOff, setCutOff } from './cut-off.ts'

/** One lost watcher is no problem, and neither is one that is busy. */
const RECEIVERS_MAX = 3

/** 40 ms with LAN settings. */
const heartbeatMs = ({ probeTimeoutMs }: GossipTiming): number => 0.08 * probeTimeoutMs

/** Begins or ends the heartbeats of this member. */
export function setOwner(ring: GossipRing, isOwner: boolean, now: number): void {
  const { detector } = ring
  if (!detector || isOwner === detector.heartbeatAt < Number.POSITIVE_INFINITY) return
  detector.heartbeatAt = isOwner ? now : Number.POSITIVE_INFINITY
  if (isOwner) {
    chooseReceivers(ring)
    return
  }
  sendHeartbeat(ring, 0, now)
  setCutOff(ring, detector, false)
}

/** Call it when the set of members has changed. */
export function chooseReceivers(ring: GossipRing): void {
  const { detector } = ring
  if (!detector || detector.heartbeatAt === Number.POSITIVE_INFINITY) return
  const able = watchersOf(ring).filter(({ vsn }) => isExtended(vsn))
  detector.heartbeatReceivers = able.slice(0, RECEIVERS_MAX)
}

export function runHeartbeats(ring: GossipRing, now: number): void {
  const { detector, timing } = ring
  if (!detector || now < detector.heartbeatAt) return
  const intervalMs = heartbeatMs(timing)
  // Keeps the pace when a timer is a little late. After a pause it does not catch up.
  detector.heartbeatAt = Math.max(detector.heartbeatAt + intervalMs, now + intervalMs / 2)
  sendHeartbeat(ring, intervalMs, now)
  noteCutOff(ring, detector, now)
}

function sendHeartbeat(ring: GossipRing, intervalMs: number, now: number): void {
  const detector = ring.detector!
  const number = ++detector.heartbeatNumber
  const payload = encodeHeartbeat({ number, sentAt: now, intervalMs })
  for (const { addr, port } of detector.heartbeatReceivers.filter(isMember))
    ring.effects.push({ kind: 'send', to: { addr, port }, messages: [{ kind: 'user', payload }] })
}
