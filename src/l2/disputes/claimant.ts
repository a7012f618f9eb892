// Pure. The evidence against one machine that claims an address which this node keeps. A claim is no proof of a
// conflict, because a move of the address between two nodes looks the same for a moment:
//
//   claim ── 0.85 s ─▶ Report the conflict, if all other nodes have been alive for a while.
//                      Otherwise probe the machine. It may be a node that was cut off: such a node takes itself
//                      for the only one, claims every address when it is back, and gives them up a moment later.
//                      ── it claims the address again ─ 0.85 s ─▶ Report the conflict.
//                      ── it is silent ───────────────▶ Wait for its next claim. Report its third series of claims.

import type { AddressEntry } from '../table.ts'
import type { Mac } from '../wire/bytes.ts'

/** Two nodes agree on a move in less time, and a conflict is still reported within a second of the first claim. */
export const SETTLE_MS = 850
/** After this node began to announce an address, the previous owner may still claim it for this long. */
export const TAKEOVER_MS = 2_000
/** A claim this long after the first one begins a new series: perhaps the node was cut off again. */
export const SERIES_MS = 10_000
/** A node that is merely cut off now and then does not reach this number of series before it is forgotten. */
const SERIES_MAX = 3
/**
 * A conflict is reported again after this time if the machine still claims the address. The machine is probed
 * as often, because it may have no reason to send by itself.
 */
export const REPORT_AGAIN_MS = 60_000

export class Claimant {
  readonly mac: Mac
  isSpeaker = false
  heardAt = Number.NEGATIVE_INFINITY
  /** When to call `judge`. `Infinity`: not before the machine claims the address again. */
  judgeAt = Number.POSITIVE_INFINITY
  /** When to send this speaker a claim with this node's rank. `Infinity`: not before its next claim. */
  replyAt = Number.POSITIVE_INFINITY
  repliedAt = Number.NEGATIVE_INFINITY
  replies = 0
  #evidence: 'claimed' | 'excused' | 'probed' | 'insisted' | 'reported' = 'claimed'
  /** Number of claims since the last report. */
  #claims = 0
  #series = 0
  #seriesAt = Number.NEGATIVE_INFINITY
  #reportedAt = Number.NEGATIVE_INFINITY

  constructor(mac: Mac) {
    this.mac = mac
  }

  get isReported(): boolean {
    return this.#evidence === 'reported'
  }

  /** Counts a claim, and returns whether a report is due at once. */
  noteClaim({ sinceMs }: AddressEntry, now: number): boolean {
    this.#claims += 1
    this.heardAt = now
    if (this.isReported) return now >= this.#reportedAt + REPORT_AGAIN_MS
    if (now >= this.#seriesAt + SERIES_MS) {
      this.#evidence = 'claimed'
      this.#series += 1
      this.#seriesAt = now
      this.judgeAt = Math.max(now + SETTLE_MS, sinceMs + TAKEOVER_MS)
    } else if (this.#evidence === 'probed') {
      // A node that was merely cut off gives the address up when it hears the probe. This machine did not.
      this.#evidence = 'insisted'
      this.judgeAt = now + SETTLE_MS
    }
    return false
  }

  /** The machine may have taken the address over from this node, and gives it back by then. */
  excuse(until: number): void {
    if (this.isReported || this.judgeAt === Number.POSITIVE_INFINITY) return
    this.#evidence = 'excused'
    this.#series = 0
    this.#seriesAt = until
    this.judgeAt = until
  }

  judge({ sinceMs }: AddressEntry, now: number, isCalm: boolean): 'report' | 'probe' {
    if (this.isReported) {
      this.judgeAt = now + REPORT_AGAIN_MS
      return 'probe'
    }
    if (this.#evidence === 'insisted') return 'report'
    const isCertain = isCalm || this.#series >= SERIES_MAX
    // The previous owner may have claimed the address until it noticed the move. An answer would prove a conflict.
    const isOfMove = this.heardAt < sinceMs + TAKEOVER_MS
    if (this.#evidence === 'claimed' && isCertain && !isOfMove) return 'report'
    this.#evidence = 'probed'
    this.judgeAt = Number.POSITIVE_INFINITY
    return 'probe'
  }

  /** Returns the number of claims since the last report. */
  noteReport(now: number): number {
    const claims = this.#claims
    this.#claims = 0
    this.#evidence = 'reported'
    this.#reportedAt = now
    this.judgeAt = now + REPORT_AGAIN_MS
    return claims
  }
}
