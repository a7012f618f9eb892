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

  /** Only a tick may call it. Between two frames of one batch, a new check would count answers to earlier probes. */
  step(dispute: ObservedDispute, ownRank: Uint8Array | undefined, now: number): CheckStep {
    if (now < checkDueAt(dispute)) return {}
    if (!dispute.check) {
      const next = nextRivalOf(dispute)!
      const present = dispute.rivals.filter(({ presence }) => presence === 'present')
      const waits = !dispute.isAnswering && present.length === 1 && present[0] === next
      dispute.check = new RivalCheck(next, waits && areOfTwoClusters(next.rank, ownRank), now)
    }
    const { check } = dispute
    const to = check.step(now)
    if (to !== undefined) return { to }
    const { rival } = check
    const lost = rival.presence === 'present' ? rival : undefined
    observeAbsence(dispute, rival, now)
    if (rival.checkAt < Infinity) rival.checkAt = Math.max(rival.checkAt, this.#turnOfAbsent(now))
    return { lost }
  }

  /** `disputes` is the number of disputed addresses. */
  noteAnswer(dispute: ObservedDispute, rival: ObservedRival, disputes: number, now: number): void {
    const wasChecked = dispute.check?.rival === rival
    observePresence(dispute, rival, now)
    const isTakeover = !dispute.isAnswering && dispute.cameLaterUntil === 0
    if (isTakeover && rival.rank && now < rival.since + MOVE_MS) {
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

const nextRivalOf = ({ rivals }: ObservedDispute): ObservedRival | undefined =>
  rivals.toSorted((a, b) => a.checkAt - b.checkAt)[0]

export function checkDueAt(dispute: ObservedDispute): number {
  const { checkAt = Infinity, rank } = nextRivalOf(dispute) ?? {}
  return dispute.check?.dueAt ?? Math.max(checkAt, rank ? 0 : dispute.quietAt)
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
