// Pure. Notices that this member has lost the others: most of those that it watches are silent at once. Then it must
// not accuse them (detector.ts). If it answers for addresses, other nodes take these over, and it must yield to them on
// the LAN (`rankOf` in announce-l2.ts) long before memberlist's probes remove the others from its table.
import type { FastDetector, GossipRing, WatchedMember } from '../swim/ring.ts'
import { fastPingMs, NETWORK_MARGIN } from './signs-of-life.ts'

/** Nodes that fall silent within this time fell silent together. */
const AT_ONCE_MS = 1_000
/** An answer comes before the next ping. A mistake does no harm while no other node claims the addresses. */
const PINGS_TO_NOTICE = 1.5

/** Whether so many members have been silent since then that this one must be cut off. */
export function seemsCutOff(detector: FastDetector, since: number, now: number): boolean {
  const { silent, all } = countSilent(detector, ({ heardAt }) => heardAt < since, now)
  return all > 1 && silent * 2 > all
}

/** For a member that answers for addresses. Call it several times within the time of a ping. */
export function noteCutOff(ring: GossipRing, detector: FastDetector, now: number): void {
  const noticeMs = PINGS_TO_NOTICE * fastPingMs(ring.timing)
  const { isCutOff } = detector
  // memberlist's probes remove the silent members one by one, and this one watches others instead, or none. It stays
  // cut off until they answer.
  const isSilent = ({ heardAt, networkDelayMs, isKnown }: WatchedMember) =>
    isKnown ? now - heardAt > noticeMs + NETWORK_MARGIN * networkDelayMs : isCutOff
  const { silent, all } = countSilent(detector, isSilent, now)
  setCutOff(ring, detector, isCutOff ? silent * 2 > all || all === 0 : silent * 2 > all && all > 1)
}

export function setCutOff(ring: GossipRing, detector: FastDetector, isCutOff: boolean): void {
  if (detector.isCutOff === isCutOff) return
  detector.isCutOff = isCutOff
  ring.effects.push({ kind: 'cutOff', isCutOff })
}

/** Members that were just accused count as silent. */
function countSilent(
  detector: FastDetector,
  isSilent: (watched: WatchedMember) => boolean,
  now: number,
): { readonly silent: number; readonly all: number } {
  detector.accusedAt = detector.accusedAt.filter((at) => now - at < AT_ONCE_MS)
  const accused = detector.accusedAt.length
  const silent = detector.watched.filter((member) => !member.isExcused && isSilent(member)).length
  return { silent: silent + accused, all: detector.watched.length + accused }
}
