// Pure. The rules for time: when this node probes, defends and reports an address, and when it takes one.
//
//   probing     three probes, or one after a node died. Without an answer this node takes the address.
//   challenged  three probes. Without an answer this node keeps the address.
//   yielded     probes for ever. After three in a row without an answer this node takes the address.
//   defending   one defense, replies to speakers, and a judgment of each claimant (claimant.ts).

import type { Claimant } from './claimant.ts'
import { addressAndIndexOf, type Dispute, type DisputeTable } from './dispute-table.ts'
import { PATIENCE_MS, PROBES, PROBES_PER_SECOND } from './probed-machines.ts'

/** RFC 5227 §2.1.1 waits for seconds, which clients of a new Service would have to wait, too. */
const NEW_ADDRESS_GAP_MS = 65
/** Clients wait for an address of a dead node. A speaker that lives answers within a millisecond. */
const TAKEOVER_GAP_MS = 20
/** A rival gets more probes at first, because it may just be giving up the address. */
const SPEAKER_GAPS = { firstMs: 250, forMs: 2_000, laterMs: 1_000 }
/** A speaker that has lost the gossip notices it a moment after the others, and its next answer gives the address up. */
const CUT_OFF_GAPS = { gapMs: 50, forMs: 500 }
/** A machine that is no speaker keeps an address for long. */
const MACHINE_GAPS = { firstMs: 1_000, forMs: 10_000, laterMs: 10_000 }
/** A rival that gives up the address in this time was part of a move. */
const REPORT_YIELD_AFTER_MS = 5_000
/** A claimant that has been silent for this long is forgotten, and its conflict is over. */
export const QUIET_MS = 180_000
/** The packet budget of an interface allows the probes for this many new addresses at a time. */
const PROBING_MAX = 1_000
/** A timer for each probe would keep the thread busy. */
const WAKE_MS = 20

export function runTimers(table: DisputeTable, now: number): void {
  if (now < table.nextAt) return
  table.nextAt = Number.POSITIVE_INFINITY
  table.machines.refill(now)
  runChecks(table, now)
  let probing = 0
  for (const dispute of table.rows()) {
    if (now < dispute.pausedUntil) {
      table.wakeAt(Math.max(now + WAKE_MS, dispute.pausedUntil))
      continue
    }
    if (dispute.claimants) runDefense(table, dispute, now)
    if (dispute.state === 'probing' && ++probing > PROBING_MAX) table.wakeAt(now + WAKE_MS)
    else if (dispute.state !== 'defending') runProbes(table, dispute, now)
  }
}

/** The time from an answer of the rival to the next probe. */
export function answerGapOf(table: DisputeTable, dispute: Dispute, now: number): number {
  const usualMs = probeGapOf(dispute, now)
  if (!dispute.rival?.rank || now >= dispute.since + CUT_OFF_GAPS.forMs) return usualMs
  // Early probes of many addresses would use up the budget, and delay the probes that count.
  const affordableMs = (1000 * table.uncontested) / PROBES_PER_SECOND
  return Math.min(usualMs, Math.max(CUT_OFF_GAPS.gapMs, affordableMs))
}

function probeGapOf({ rival, since }: Dispute, now: number): number {
  const { firstMs, forMs, laterMs } = rival?.rank ? SPEAKER_GAPS : MACHINE_GAPS
  return now < since + forMs ? firstMs : laterMs
}

function runChecks(table: DisputeTable, now: number): void {
  for (const [key, check] of table.checks) {
    if (now < check.dueAt) table.wakeAt(Math.max(now + WAKE_MS, check.dueAt))
    else if (check.hasAddress !== undefined) {
      table.checks.delete(key)
      table.effects.push({ kind: 'checked', ...addressAndIndexOf(check.subject) })
    } else {
      const to = check.step(now)
      if (to !== undefined) table.effects.push({ kind: 'probe', ...check.subject, to })
      table.waitFor(check)
    }
  }
}

function runProbes(table: DisputeTable, dispute: Dispute, now: number): void {
  const { state, rival, since } = dispute
  if (state === 'yielded') {
    if (now >= since + REPORT_YIELD_AFTER_MS) table.reportYield(dispute, rival!)
    // The rival did not answer for other addresses, so only the last probe is left.
    if (table.machines.isDead(rival!.mac, now) && dispute.unanswered < PROBES - 1) {
      dispute.unanswered = PROBES - 1
      dispute.probeAt = now
    }
  }
  if (now >= dispute.probeAt) {
    if (dispute.unanswered >= PROBES) {
      if (state === 'challenged') table.machines.noteDeaf(rival!.mac)
      table.take(dispute)
      return
    }
    sendProbe(table, dispute, now)
  }
  table.wakeAt(Math.max(now + WAKE_MS, dispute.probeAt))
}

function sendProbe(table: DisputeTable, dispute: Dispute, now: number): void {
  const { entry, link, state, rival, unanswered } = dispute
  // The last probe goes to all machines: another speaker may have taken the address over.
  const to = unanswered === PROBES - 1 ? undefined : rival?.mac
  if (to !== undefined) {
    if (!table.machines.spendProbe(to, now)) return
    table.moveToEnd(dispute)
  }
  if (state === 'challenged' && unanswered === 0) table.effects.push({ kind: 'split' })
  dispute.unanswered += 1
  dispute.probeAt = now + patienceOf(dispute, now)
  table.effects.push({ kind: 'probe', entry, link, to })
}

/** The time from a probe without an answer to the next step. */
function patienceOf(dispute: Dispute, now: number): number {
  if (dispute.state !== 'probing') return Math.min(PATIENCE_MS, probeGapOf(dispute, now))
  return dispute.entry.lastOwner === 'dead' ? TAKEOVER_GAP_MS : NEW_ADDRESS_GAP_MS
}

function runDefense(table: DisputeTable, dispute: Dispute, now: number): void {
  if (now >= dispute.defendAt) {
    dispute.defendedAt = now
    dispute.defendAt = Number.POSITIVE_INFINITY
    table.effects.push({ kind: 'defend', ...addressAndIndexOf(dispute) })
  }
  for (const claimant of dispute.claimants!.values()) {
    if (now >= claimant.heardAt + QUIET_MS) table.forgetClaimant(dispute, claimant)
    else runClaimant(table, dispute, claimant, now)
  }
  table.wakeAt(dispute.defendAt)
}

function runClaimant(table: DisputeTable, dispute: Dispute, claimant: Claimant, now: number): void {
  const { entry, link } = dispute
  if (now >= claimant.judgeAt) {
    const verdict = claimant.judge(entry, now, now >= table.calmAt)
    if (verdict === 'report') table.reportClaimant(dispute, claimant, now)
    else table.effects.push({ kind: 'probe', entry, link, to: claimant.mac })
  }
  if (now >= claimant.replyAt) {
    claimant.replies += 1
    claimant.repliedAt = now
    claimant.replyAt = Number.POSITIVE_INFINITY
    table.effects.push({ kind: 'claim', entry, link, to: claimant.mac }, { kind: 'split' })
  }
  table.wakeAt(Math.min(claimant.judgeAt, claimant.replyAt, claimant.heardAt + QUIET_MS))
}
