// Pure. Which rivals users hear of, and as what. A move of an address between two nodes looks like a conflict for a moment,
// so a rival must last.
import type { L2Conflict } from '../layer2.ts'
import { macText } from '../wire/bytes.ts'
import { type LanDecision, MOVE_MS, type OwnStanding } from './decide.ts'
import {
  isDeaf,
  isWaitingSpeaker,
  type ObservedDispute,
  type ObservedRival,
} from './observations.ts'
import { areOfTwoClusters } from './rank.ts'

/** A node that was cut off claims every address when it is back, and gives them up in less time. */
const LASTING_MS = 3_000
/** The alert reads a counter, which grows with each report. */
const REPORT_AGAIN_MS = 60_000
/** Bounds the log on a LAN where a machine claims every address. */
const REPORTS_MAX = 256

type SeenConflict = Omit<L2Conflict, 'at'>

export interface ConflictReport {
  readonly kind: 'conflict' | 'conflict-over'
  readonly conflict: SeenConflict
  /** The rival's frames since the last report, for the counter in this slot. */
  readonly frames: number
  readonly slot: number
}

export interface DecidedDispute {
  readonly dispute: ObservedDispute
  readonly own: OwnStanding
  readonly decision: LanDecision
  /** The other interfaces on which this node answers for the address. */
  readonly answersOn: () => readonly string[]
}

export class ConflictReports {
  readonly #reported = new Map<ObservedRival, ConflictReport & { readonly at: number }>()
  readonly #report: (report: ConflictReport) => void

  constructor(report: (report: ConflictReport) => void) {
    this.#report = report
  }

  update(decided: DecidedDispute, rival: ObservedRival, now: number): void {
    const last = this.#reported.get(rival)
    if (!last && this.#reported.size >= REPORTS_MAX) return
    const conflict = conflictWith(rival, decided)
    if (!conflict) {
      this.end(rival)
      return
    }
    // Clients reach only one machine while one of the two is silent, so only the silent side counts, and only once.
    const isSettled = conflict.isSilent || isWaitingSpeaker(rival)
    const isDue = !last || (!isSettled && rival.frames > 0 && now >= last.at + REPORT_AGAIN_MS)
    if (!isDue && JSON.stringify(last.conflict) === JSON.stringify(conflict)) return
    const frames = isSettled ? Number(!last && !isWaitingSpeaker(rival)) : rival.frames
    const report = { kind: 'conflict', conflict, frames, slot: decided.dispute.entry.slot } as const
    rival.frames = 0
    this.#reported.set(rival, { ...report, at: now })
    this.#report(report)
  }

  end(rival: ObservedRival): void {
    const last = this.#reported.get(rival)
    this.#reported.delete(rival)
    if (last) this.#report({ ...last, kind: 'conflict-over', frames: 0 })
  }
}

function conflictWith(rival: ObservedRival, decided: DecidedDispute): SeenConflict | undefined {
  if (!isConflict(rival, decided)) return undefined
  const { entry, link, isAnswering } = decided.dispute
  const answersOn = isAnswering ? [] : decided.answersOn()
  return {
    address: entry.address.text,
    interface: link.name,
    mac: macText(rival.mac),
    ...causeOf(rival, decided.own),
    ...(!isAnswering && { isSilent: true }),
    ...(answersOn.length > 0 && { answersOn }),
  }
}

function isConflict(rival: ObservedRival, { dispute, own, decision }: DecidedDispute): boolean {
  const { presence, since, answeredAt, claimedAt } = rival
  const hasLasted = presence === 'present' && answeredAt >= since + LASTING_MS
  if (decision.action === 'silent' && decision.because !== 'stalled') {
    // The next owner must know at once that the address is taken (last-owners.ts).
    return decision.rival === rival && (hasLasted || decision.because === 'hadItFirst')
  }
  if (!dispute.isAnswering) return false
  if (isWaitingSpeaker(rival)) return areOfTwoClusters(rival.rank, own.rank)
  // A rival to which this node had yielded needs a moment to give the address up.
  const hasStayed = hasLasted && answeredAt >= dispute.changedAt + MOVE_MS
  return hasStayed || (isDeaf(rival) && claimedAt >= since + LASTING_MS)
}

function causeOf(rival: ObservedRival, own: OwnStanding): Pick<L2Conflict, 'isSpeaker' | 'cause'> {
  if (!rival.rank) return {}
  if (areOfTwoClusters(rival.rank, own.rank)) {
    return { cause: isWaitingSpeaker(rival) ? 'waitingCluster' : 'otherCluster' }
  }
  return isDeaf(rival) ? { isSpeaker: true, cause: 'deafSpeaker' } : { isSpeaker: true }
}
