// Pure. Keeps the facts of a dispute up to date: what a frame, the end of a check and an announcement of this node say about
// the rivals, and about the caches of clients. Nothing here decides what this node does.
import type { AddressOnLink } from '../announce/link-queue.ts'
import { RANK_BYTES } from '../layer2.ts'
import type { Mac } from '../wire/bytes.ts'
import { type Dispute, paceAgainst, type Rival } from './decide.ts'
import { hasTenure, saysSilent } from './rank.ts'
import { ANSWER_MS, checkGapMs, type RivalCheck } from './rival-check.ts'

export interface HeardFrame extends AddressOnLink {
  /** A `claim` went to all machines, and an `answer` to this node alone. Only the `probe` of a speaker counts. */
  readonly kind: 'claim' | 'answer' | 'probe'
  readonly mac: Mac
  readonly rank: Uint8Array | undefined
  /** As in `FrameAnswer`. */
  readonly overrides?: boolean
}

export interface ObservedRival extends Rival {
  heardAt: number
  /** `Infinity`: not before its next frame. */
  checkAt: number
  checkedAt: number
  /** How often in a row it claimed the address, and then answered no probe. */
  emptyClaims: number
  /** Its frames since the last report. */
  frames: number
}

export interface ObservedDispute extends Dispute<ObservedRival> {
  /** One at a time, because a switch may answer a probe to one rival in the name of another. */
  check: RivalCheck<ObservedRival> | undefined
  /** Until then earlier frames of this node may get answers, which would spoil a cross-check. */
  quietAt: number
  /** The latest change of `isAnswering`. */
  changedAt: number
}

/** A switch goes on naming an absent machine. Only a claim starts another check in this time. */
const ABSENT_MS = 5_000
/** A rival that only broadcasts is forgotten after this time without a frame, which has room for its refreshes. */
const QUIET_MS = 180_000
/** A cluster that waits for thousands of addresses probes each at least this often. */
const WAITING_MS = 60_000

/** This node answers, and has no rival yet. */
export const newDispute = ({ entry, link }: AddressOnLink): ObservedDispute => ({
  entry,
  link,
  rivals: [],
  isAnswering: true,
  isNew: false,
  cameLaterUntil: 0,
  probesLeft: 0,
  misled: undefined,
  defendedAt: -Infinity,
  check: undefined,
  quietAt: 0,
  changedAt: -Infinity,
})

export const newRival = (mac: Mac, now: number): ObservedRival => ({
  mac,
  rank: undefined,
  presence: 'absent',
  since: now,
  heardAt: now,
  answeredAt: -Infinity,
  claimedAt: -Infinity,
  checkAt: Infinity,
  checkedAt: -Infinity,
  defenses: 0,
  emptyClaims: 0,
  frames: 0,
})

/** It sends, but does not receive. */
export const isDeaf = ({ emptyClaims }: ObservedRival): boolean => emptyClaims >= 2

/** It is elected for the address, too, and stays silent. */
export const isWaitingSpeaker = ({ rank, presence }: Rival): boolean =>
  presence === 'absent' && rank !== undefined && saysSilent(rank)

/** Returns true if the frame proves that the rival has the address. */
export function observeFrame(
  dispute: ObservedDispute,
  rival: ObservedRival,
  { kind, rank }: HeardFrame,
  now: number,
): boolean {
  // The kernel beside `ferrule vip`, and a switch, also send frames in the name of a speaker.
  const isKnownSpeaker = rival.rank && (rival.presence !== 'absent' || isDeaf(rival))
  if (!rank && isKnownSpeaker && kind === 'answer') return false
  if (rank || !isKnownSpeaker) noteRank(rival, rank)
  rival.heardAt = now
  rival.frames += 1
  if (kind === 'probe' && saysSilent(rank!)) {
    if (rival.presence !== 'absent' || isDeaf(rival)) observeAbsence(dispute, rival, now)
    rival.emptyClaims = 0
    return false
  }
  const isProof = kind === 'answer' && (rank !== undefined || provesAnswer(dispute, rival))
  if (kind === 'claim' ? !isDeaf(rival) : now >= rival.checkedAt + ABSENT_MS)
    suspect(dispute, rival, now)
  if (kind === 'claim') {
    if (now >= rival.claimedAt + paceAgainst(rival).seriesMs) rival.defenses = 0
    rival.claimedAt = now
    mislead(dispute, rival, now)
  }
  // RFC 5227 §2.6: a machine may answer a probe with a broadcast.
  return isProof || (kind === 'claim' && !rival.rank && !dispute.isAnswering)
}

const provesAnswer = ({ check }: ObservedDispute, rival: Rival): boolean =>
  check?.rival === rival && check.provesAnswer()

/** The answerer reuses the bytes. An announcement has no tenure, so the known one stays while the rival answers. */
function noteRank(rival: Rival, rank: Uint8Array | undefined): void {
  if (rank && !hasTenure(rank) && rival.rank && rival.presence === 'present')
    rival.rank.set(rank.subarray(0, RANK_BYTES))
  else rival.rank = rank?.slice()
}

function suspect(dispute: ObservedDispute, rival: ObservedRival, now: number): void {
  if (rival.presence !== 'absent') return
  rival.checkAt = Math.min(rival.checkAt, now + (rival.rank ? 0 : ANSWER_MS))
  if (isDeaf(rival)) return
  // This may be the next owner in the other cluster.
  if (rival.rank && dispute.check?.waitsForCluster) endCheck(dispute, dispute.check.rival, now)
  rival.presence = 'unknown'
  rival.since = now
}

export function observePresence(dispute: ObservedDispute, rival: ObservedRival, now: number): void {
  if (rival.presence === 'absent') rival.since = now
  // It has answered clients, too, and may have broadcast while this node could not hear it.
  if (rival.presence !== 'present') mislead(dispute, rival, now)
  rival.presence = 'present'
  rival.answeredAt = now
  rival.emptyClaims = 0
  endCheck(dispute, rival, now)
}

export function observeAbsence(dispute: ObservedDispute, rival: ObservedRival, now: number): void {
  if (rival.presence === 'present') rival.defenses = 0
  else if (rival.claimedAt > rival.checkedAt) rival.emptyClaims += 1
  // Clients may have its answers. Only a machine that a switch has named may never have had the address.
  if (rival.presence === 'present' || (rival.presence === 'unknown' && rival.rank))
    mislead(dispute, rival, now)
  rival.presence = 'absent'
  endCheck(dispute, rival, now)
  if (!isDeaf(rival) && !mayReturn(dispute, rival, now)) rival.checkAt = Infinity
}

/** It had the address before this cluster, and gets it back. */
const mayReturn = ({ cameLaterUntil }: Dispute, { answeredAt }: Rival, now: number): boolean =>
  now < cameLaterUntil && answeredAt > -Infinity

function endCheck(dispute: ObservedDispute, rival: ObservedRival, now: number): void {
  rival.checkedAt = now
  rival.checkAt = now + checkGapMs(rival, now)
  if (dispute.check?.rival !== rival) return
  dispute.check = undefined
  dispute.quietAt = now + ANSWER_MS
}

function mislead(dispute: ObservedDispute, by: ObservedRival, now: number): void {
  const { misled, isAnswering } = dispute
  if (isAnswering && (!misled || misled.by)) dispute.misled = { at: misled?.at ?? now, by }
}

/** This node has sent a frame about the address to all machines. */
export function observeBroadcast(
  dispute: ObservedDispute,
  kind: 'announcement' | 'probe',
  now: number,
): void {
  dispute.quietAt = now + ANSWER_MS
  if (!dispute.check?.rival.rank) dispute.check = undefined
  if (kind === 'probe') return
  if (dispute.misled?.by) {
    dispute.misled.by.defenses += 1
    dispute.defendedAt = now
  }
  dispute.misled = undefined
}

export function forgottenAt(dispute: Dispute, rival: ObservedRival, now: number): number {
  if (rival.presence !== 'absent') return Infinity
  if (mayReturn(dispute, rival, now)) return dispute.cameLaterUntil
  if (isWaitingSpeaker(rival)) return rival.heardAt + WAITING_MS
  return rival.emptyClaims > 0 ? rival.heardAt + QUIET_MS : rival.checkedAt + ABSENT_MS
}
