// Pure. Notices that this member has lost the others: most of those that it watches are silent at once. Then it must
// not accuse them (detector.ts). If it answers for addresses, other nodes take these over, and it must yield to them on
// the LAN (`rankOf` in announce-l2.ts) long before memberlist's probes remove the others from its table.
import type { FastDetector, GossipRing, WatchedMember } from '../swim/ring.ts'
import type { GossipTiming } from '../swim/timing.ts'
import { fastPingMs, heartbeatMs, NETWORK_MARGIN, roundTripMs } from './signs-of-life.ts'

/** Nodes that fall silent within this time fell silent together. */
const AT_ONCE_MS = 1_000
/** An answer comes before the next ping. A mistake does no harm while no other node claims the addresses. */
const PINGS_TO_NOTICE = 1.5

export const noticeMs = (timing: GossipTiming): number => PINGS_TO_NOTICE * fastPingMs(timing)

/** Whether so many members have been silent since then that this one must be cut off. */
export function seemsCutOff(ring: GossipRing, since: number, now: number): boolean {
  const { silent, all } = countSilent(ring, ({ heardAt }) => heardAt < since, now)
  return all > 1 && silent * 2 > all
}

/** For a member that answers for addresses. Call it several times within the time of a ping. */
export function noteCutOff(ring: GossipRing, detector: FastDetector, now: number): void {
  const { isCutOff } = detector
  // memberlist's probes remove the silent members one by one, and this one watches others instead, or none. It stays
  // cut off until they answer.
  const isSilent = ({ heardAt, networkDelayMs, isKnown }: WatchedMember) =>
    isKnown ? now - heardAt > noticeMs(ring.timing) + NETWORK_MARGIN * networkDelayMs : isCutOff
  const { silent, all } = countSilent(ring, isSilent, now)
  setCutOff(ring, detector, isCutOff ? silent * 2 > all || all === 0 : silent * 2 > all && all > 1)
}

export function setCutOff(ring: GossipRing, detector: FastDetector, isCutOff: boolean): void {
  if (detector.isCutOff === isCutOff) return
  detector.isCutOff = isCutOff
  ring.effects.push({ kind: 'cutOff', isCutOff })
}

/** Members that were just accused count as silent. */
function countSilent(
  ring: GossipRing,
  isSilent: (watched: WatchedMember) => boolean,
  now: number,
): { readonly silent: number; readonly all: number } {
  const detector = ring.detector!
  detector.accusedAt = detector.accusedAt.filter((at) => now - at < AT_ONCE_MS)
  const accused = detector.accusedAt.length
  const counted = detector.watched.filter((member) => isTelling(member, ring.timing, now))
  const silent = counted.filter((member) => !member.isExcused && isSilent(member)).length
  return { silent: silent + accused, all: counted.length + accused }
}

/** A helper counts only if it has just answered, or should have. */
function isTelling(member: WatchedMember, timing: GossipTiming, now: number): boolean {
  const [oldest] = member.asked
  if (member.isNeighbor || now - member.heardAt <= noticeMs(timing)) return true
  const answerMs = heartbeatMs(timing) + NETWORK_MARGIN * roundTripMs(member)
  return oldest !== undefined && now - oldest.at > answerMs
}
