// Pure. When each rival gets its next check. A split ring disputes thousands of addresses, so the checks take turns, and the
// death of a rival counts for all its addresses at once.
import type { Mac } from '../wire/bytes.ts'
import { MOVE_MS } from './decide.ts'
import {
  type ObservedDispute,
  type ObservedRival,
  observeAbsence,
  observePresence,
} from './observations.ts'
import { areOfTwoClusters } from './rank.ts'
import { ANSWER_MS, RivalCheck } from './rival-check.ts'

const CHECKS_PER_SECOND = 200
/** A speaker that has lost the gossip notices it a moment after the others, and its next answer gives the address up. */
const EARLY_CHECK_MS = 50
const MACHINES_MAX = 1_024

export interface CheckStep {
  readonly nextAt: number
  /** The receiver of a probe. */
  readonly to?: Mac
  /** This rival answered until now. */
  readonly lost?: ObservedRival | undefined
}

export class CheckSchedule {
  /** A rival's latest answer about any address. */
  readonly #answeredAt = new Map<Mac, number>()
  readonly #turnOfPresent = openTurns({ perSecond: CHECKS_PER_SECOND, atOnce: CHECKS_PER_SECOND })
  readonly #turnOfAbsent = openTurns({ perSecond: 20, atOnce: 100 })

  step(dispute: ObservedDispute, ownRank: Uint8Array | undefined, now: number): CheckStep {
    if (!dispute.check) {
      const [next] = dispute.rivals.toSorted((a, b) => a.checkAt - b.checkAt)
      const nextAt = Math.max(next?.checkAt ?? Infinity, next?.rank ? 0 : dispute.quietAt)
      if (!next || now < nextAt) return { nextAt }
      const waits = !dispute.isAnswering && next.presence === 'present'
      dispute.check = new RivalCheck(next, waits && areOfTwoClusters(next.rank, ownRank), now)
    }
    const { check } = dispute
    if (now < check.dueAt) return { nextAt: check.dueAt }
    const to = check.step(now)
    if (to !== undefined) return { nextAt: check.dueAt, to }
    const { rival } = check
    const lost = rival.presence === 'present' ? rival : undefined
    observeAbsence(dispute, rival, now)
    if (rival.checkAt < Infinity) rival.checkAt = Math.max(rival.checkAt, this.#turnOfAbsent(now))
    return { nextAt: now, lost }
  }

  /** `disputes` is the number of disputed addresses. */
  noteAnswer(dispute: ObservedDispute, rival: ObservedRival, disputes: number, now: number): void {
    const wasChecked = dispute.check?.rival === rival
    observePresence(dispute, rival, now)
    if (now < rival.since + MOVE_MS && rival.rank && !dispute.isAnswering) {
      const affordableMs = (1000 * disputes) / CHECKS_PER_SECOND
      rival.checkAt = Math.min(rival.checkAt, now + Math.max(EARLY_CHECK_MS, affordableMs))
    }
    if (wasChecked) rival.checkAt = Math.max(rival.checkAt, this.#turnOfPresent(now))
    if (this.#answeredAt.size > MACHINES_MAX) this.#answeredAt.clear()
    this.#answeredAt.set(rival.mac, now)
  }

  /** If a lost rival answers about no address at all, its other checks are due now. Returns true then. */
  hurry({ mac }: ObservedRival, disputes: () => ObservedDispute[], now: number): boolean {
    if (now < (this.#answeredAt.get(mac) ?? Infinity) + 2 * ANSWER_MS) return false
    this.#answeredAt.delete(mac)
    for (const rival of disputes().flatMap(({ rivals }) => rivals)) {
      if (rival.mac === mac && rival.presence === 'present') rival.checkAt = now
    }
    return true
  }
}

/** A timer for each turn would keep the thread busy. */
const TURNS_TOGETHER_MS = 50

/** Returns a function that gives the time of the next free turn, which may have passed. */
export function openTurns({
  perSecond,
  atOnce,
}: {
  perSecond: number
  atOnce: number
}): (now: number) => number {
  const gapMs = 1000 / perSecond
  let at = -Infinity
  return (now) => {
    at = Math.max(at, now - atOnce * gapMs) + gapMs
    return Math.floor(at / TURNS_TOGETHER_MS) * TURNS_TOGETHER_MS
  }
}
