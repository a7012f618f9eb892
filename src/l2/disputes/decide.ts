// Pure. Decides what this node does for an address that it is elected for, on one interface: announce, answer, probe or
// stay silent. It reads only the present state, and waits for no step of another machine.
// docs/design.md#one-owner-on-layer-2 has the same rules as a table.
import type { AddressEntry, AnsweringLink } from '../table.ts'
import type { Mac } from '../wire/bytes.ts'
import { areOfTwoClusters, compareRanks } from './rank.ts'

/** Another machine that has claimed the address, or has answered a probe. */
export interface Rival {
  readonly mac: Mac
  /** Undefined: it is no speaker of Ferrule, or the switch removes ranks. */
  rank: Uint8Array | undefined
  /** Whether it answers this node's probes. A claim alone does not show that a machine serves clients. */
  presence: 'unknown' | 'present' | 'absent'
  /** When it appeared, or came back after an absence. */
  since: number
  answeredAt: number
  /** Its latest broadcast for the address. */
  claimedAt: number
  /** This node's announcements against its present series of claims. */
  defenses: number
}

/** The facts about an address on an interface. */
export interface Dispute<Other extends Rival = Rival> {
  entry: AddressEntry
  link: AnsweringLink
  rivals: Other[]
  isAnswering: boolean
  /** No node of this cluster is known to have answered for the address. */
  isNew: boolean
  /** Until then this cluster gives the address back to the machine or cluster that had it first. */
  cameLaterUntil: number
  /** Probes to all machines that must still pass without an answer. */
  probesLeft: number
  /** Undefined while the last broadcast for the address was this node's. Without `by`, this node has sent none yet. */
  misled: { readonly at: number; readonly by?: Other } | undefined
  defendedAt: number
}

export interface OwnStanding {
  /** With its tenure. Undefined: this node takes part in no comparison. */
  readonly rank: Uint8Array | undefined
  /** The main thread hangs, so the election may have changed long ago. */
  readonly isStalled: boolean
}

type SilenceReason = 'hadItFirst' | 'betterSpeaker' | 'stalled'

export type LanDecision =
  | { readonly action: 'silent'; readonly because: SilenceReason; readonly rival: Rival }
  | { readonly action: 'probe'; readonly because: 'uncheckedRival' | 'unprobed' }
  | { readonly action: 'answer'; readonly because: 'challenged' | 'contested' }
  | { readonly action: 'answer'; readonly because: 'paced'; readonly until: number }
  | { readonly action: 'announce'; readonly because: 'misled' | 'owner' }

/** Two nodes agree on a move of an address in less time, so this node waits this long before it reacts to a claim. */
export const MOVE_MS = 500
/** An announcement of ARP has two frames, and this node's must follow both. */
const AT_ONCE_MS = 5

export function decideOnLan(dispute: Dispute, own: OwnStanding, now: number): LanDecision {
  const { rivals, isAnswering, probesLeft, misled } = dispute
  const better = rivals.filter((rival) => whyBehind(rival, dispute, own, now))
  const patienceMs = isAnswering && !own.isStalled ? MOVE_MS : 0
  const rival = better.find(
    ({ presence, answeredAt, since }) => presence === 'present' && answeredAt >= since + patienceMs,
  )
  if (rival) return { action: 'silent', because: whyBehind(rival, dispute, own, now)!, rival }
  if (!isAnswering && better.length > 0) return { action: 'probe', because: 'uncheckedRival' }
  if (!isAnswering && probesLeft > 0) return { action: 'probe', because: 'unprobed' }
  if (better.length > 0) return { action: 'answer', because: 'challenged' }
  if (misled) {
    const until = misled.by ? defenseAt(dispute, misled.by, own) : now
    if (now < until) return { action: 'answer', because: 'paced', until }
    return { action: 'announce', because: 'misled' }
  }
  // Each refresh would lead the clients here, and the machine's reaction would lead them back.
  if (rivals.some(({ rank, presence }) => !rank && presence === 'present')) {
    return { action: 'answer', because: 'contested' }
  }
  return { action: 'announce', because: 'owner' }
}

/** Undefined if this node keeps the address. A machine that forges a rank gains nothing: it could claim the address as well. */
function whyBehind(
  rival: Rival,
  dispute: Dispute,
  own: OwnStanding,
  now: number,
): SilenceReason | undefined {
  if (rival.presence === 'absent') return undefined
  if (!rival.rank || !own.rank) {
    // RFC 5227 §2.1.1: a new address belongs to any machine that has it already.
    if (dispute.isNew || now < dispute.cameLaterUntil) return 'hadItFirst'
    // A speaker of MetalLB may have taken over.
    return own.isStalled ? 'stalled' : undefined
  }
  if ((compareRanks(rival.rank, own.rank) || rival.mac - dispute.link.mac) > 0) return undefined
  if (areOfTwoClusters(rival.rank, own.rank)) return 'hadItFirst'
  return own.isStalled ? 'stalled' : 'betterSpeaker'
}

/**
 * Two machines that both defend an address would go on for ever. So this node answers one series of claims only a few
 * times, and then rests. Claims that are less than `seriesMs` apart are one series.
 */
const PACES = {
  /** RFC 5227 §2.4 (c): at most one defense in ten seconds. The second one follows the machine's last announcement. */
  ofMachine: { gapMs: 10_000, seriesMs: 15_000, defensesMax: 2, restMs: Infinity },
  /** The rival will yield, or cannot serve the clients that it has drawn. Its rounds are 1.1 s apart. */
  ofLoser: { gapMs: 250, seriesMs: 1_000, defensesMax: 6, restMs: 60_000 },
}

export const paceAgainst = ({ rank, presence }: Rival): typeof PACES.ofLoser =>
  rank || presence === 'absent' ? PACES.ofLoser : PACES.ofMachine

function defenseAt({ entry, misled, defendedAt }: Dispute, rival: Rival, own: OwnStanding): number {
  const { gapMs, defensesMax, restMs } = paceAgainst(rival)
  if (rival.defenses >= defensesMax) return rival.claimedAt + restMs
  const hearsFewerMembers = rival.rank && own.rank && rival.rank[0]! > own.rank[0]!
  // Only `ferrule vip` has `kernelMacs`. Its address never moves to a worse rank while the holder claims it.
  const isVipHolder = rival.rank && entry.kernelMacs
  const mayBeMove = rival.presence !== 'absent' && !hearsFewerMembers && !isVipHolder
  return Math.max(misled!.at + (mayBeMove ? MOVE_MS : AT_ONCE_MS), defendedAt + gapMs)
}
