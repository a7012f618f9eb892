// Pure. The rules for frames of other machines: against whom this node defends an address, and to whom it yields. Two
// speakers own one address when the gossip between them is blocked, and the rank then decides
// (docs/design.md#one-owner-on-layer-2). A claim alone is no reason to yield: only a machine that answers this node's
// probe serves clients, too.

import type { AddressOnLink } from '../announce/link-queue.ts'
import { macText } from '../wire/bytes.ts'
import { Claimant } from './claimant.ts'
import { CrossCheck } from './cross-check.ts'
import {
  addressAndIndexOf,
  type Dispute,
  type DisputeTable,
  isTakeover,
  type RankedMachine,
} from './dispute-table.ts'
import { PROBES } from './probed-machines.ts'
import { answerGapOf } from './timers.ts'

/** Two nodes agree on a move of an address in less time, so this node waits this long before it reacts to a claim. */
export const MOVE_MS = 500
/**
 * RFC 5227 §2.4 (c): a host that never gives up its address does not defend it if the previous claim was less
 * than this ago. Otherwise two such hosts would lead the neighbors from one to the other for ever. The RFC asks
 * for 10 seconds, but speakers without a rank defend an address exactly that often.
 */
export const DEFEND_MS = 15_000
/** A speaker that gets this many replies and still claims the address does not hear this node. */
const REPLIES_MAX = 3
const REPLY_GAP_MS = 1_000
/** Bounds the memory on a LAN where an attacker invents hardware addresses. */
export const CLAIMANTS_MAX = 8
const CHECKS_MAX = 4_096

/** A frame in which another machine claims an address, or in which another speaker probes it. */
export interface HeardFrame extends AddressOnLink, RankedMachine {
  /** The frame came to this node alone. */
  readonly isDirect: boolean
  /** As in `FrameAnswer`. */
  readonly overrides?: boolean
}

/** A machine can forge a rank and silence this node. It gains nothing, because it could claim the address as well. */
export function hearClaim(table: DisputeTable, claim: HeardFrame, now: number): void {
  const { entry, link, mac, rank, isDirect } = claim
  if (!rank && entry.kernelMacs?.includes(macText(mac))) return
  if (isDirect && !rank && !provesClaim(table, claim, now)) return
  const dispute = table.open(claim, now)
  const { state } = dispute
  if (!isDirect && table.machines.isDeaf(mac)) {
    // This speaker would not answer a probe, so its rank does not count.
    if (state !== 'probing' && state !== 'yielded') defend(table, dispute, claim, now)
    return
  }
  const isBetter = precedes(claim, { mac: link.mac, rank: entry.rank })
  if (!isBetter && (state === 'owner' || state === 'defending')) {
    defend(table, dispute, claim, now)
    return
  }
  if (isDirect) table.machines.noteAnswer(mac)
  if (isBetter) followRival(table, dispute, claim, now)
  else if (rank && entry.rank) {
    // The ranks changed, and this node is the better one now.
    if (dispute.rival?.mac === mac) table.take(dispute)
  } else if (!heedsOnlySpeakers(dispute)) {
    // RFC 5227 §2.1.1: a new address belongs to any machine that has it already.
    followRival(table, dispute, { ...claim, rank: undefined }, now)
  }
}

/** An answer without a rank may come from a third party, so it counts only when a cross-check has confirmed it. */
function provesClaim(table: DisputeTable, answer: HeardFrame, now: number): boolean {
  const { address, index } = addressAndIndexOf(answer)
  const dispute = table.find(address, index)
  if (table.options.skipsProbe || (dispute && heedsOnlySpeakers(dispute))) return false
  if (!answer.overrides && table.options.isProxy?.(answer.mac, answer.entry)) return false
  const key = `${index} ${address} ${answer.mac}`
  // Without room for a check, this node keeps the addresses that it has, and takes no others.
  if (!table.checks.has(key) && table.checks.size >= CHECKS_MAX) {
    return dispute?.state === 'probing' || dispute?.state === 'yielded'
  }
  if (!table.checks.has(key)) table.effects.push({ kind: 'checking', address, index })
  const check = table.checks.get(key) ?? new CrossCheck(answer, answer.mac, now)
  table.checks.set(key, check)
  check.noteAnswer(now)
  table.waitFor(check)
  return check.hasAddress === true
}

const heedsOnlySpeakers = (dispute: Dispute): boolean =>
  dispute.rival?.rank !== undefined || isTakeover(dispute)

/** A speaker probes this node before it yields. It has led neighbors to itself, so this node leads them back. */
export function hearProbe(table: DisputeTable, probe: HeardFrame, now: number): void {
  const { address, index } = addressAndIndexOf(probe)
  const dispute = table.find(address, index)
  if (!dispute?.claimants || !probe.isDirect || dispute.claimedAt <= dispute.defendedAt) return
  dispute.defendedAt = now
  table.effects.push({ kind: 'defend', address, index })
}

function followRival(table: DisputeTable, dispute: Dispute, claim: HeardFrame, now: number): void {
  const { mac, rank, isDirect } = claim
  const { state, rival, unanswered } = dispute
  if (state === 'owner' || state === 'defending') {
    table.enter(dispute, 'challenged', now)
    dispute.probeAt = now + MOVE_MS
  }
  // The best speaker stays the rival while it answers.
  if (rival?.rank && rival.mac !== mac && unanswered < PROBES && !precedes(claim, rival)) return
  // The answerer reuses the bytes of the rank.
  dispute.rival = { mac, rank: rank && Uint8Array.from(rank) }
  if (isDirect && unanswered > 0) {
    // The node answers, so only the gossip has lost it.
    if (isTakeover(dispute)) table.effects.push({ kind: 'split' })
    if (state !== 'yielded') table.enter(dispute, 'yielded', now)
    dispute.unanswered = 0
    dispute.probeAt = now + answerGapOf(table, dispute, now)
  }
  table.wakeAt(dispute.probeAt)
}

function defend(table: DisputeTable, dispute: Dispute, claim: HeardFrame, now: number): void {
  const { mac, rank, isDirect } = claim
  const claimants = table.contest(dispute)
  // No neighbor hears the answer to a probe of this node.
  if (!isDirect) {
    if (!rank && now >= dispute.claimedAt + DEFEND_MS) dispute.defendAt = now + MOVE_MS
    dispute.claimedAt = now
    table.wakeAt(dispute.defendAt)
  }
  // The first claimants stay: they are more likely to be real machines than later, invented ones.
  if (!claimants.has(mac) && claimants.size >= CLAIMANTS_MAX) return
  const claimant = claimants.get(mac) ?? new Claimant(mac)
  claimants.set(mac, claimant)
  claimant.isSpeaker ||= rank !== undefined
  // A speaker yields when it learns this node's rank.
  if (rank && claimant.replies < REPLIES_MAX && claimant.replyAt === Number.POSITIVE_INFINITY) {
    claimant.replyAt = Math.max(now + MOVE_MS, claimant.repliedAt + REPLY_GAP_MS)
  }
  if (claimant.noteClaim(dispute.entry, now)) table.reportClaimant(dispute, claimant, now)
  if (now < table.givenBackAt) claimant.excuse(table.givenBackAt)
  table.wakeAt(Math.min(claimant.judgeAt, claimant.replyAt))
}

/** True if `a` keeps the address and `b` yields. Without both ranks neither yields. */
export function precedes(a: RankedMachine, b: RankedMachine): boolean {
  if (!a.rank || !b.rank) return false
  for (let i = 0; i < a.rank.length; i++) {
    if (a.rank[i] !== b.rank[i]) return a.rank[i]! < b.rank[i]!
  }
  return a.mac < b.mac
}
