// Carries out what contests.ts decides about machines that claim this node's addresses, and wakes it up when a
// decision is due.

import type { GratuitousEvent } from '../announce/gratuitous.ts'
import type { FrameCounters } from '../counters.ts'
import type { WorkerReport } from '../thread.ts'
import { macText } from '../wire/bytes.ts'
import { type ContestEffect, type ContestEvent, Contests } from './contests.ts'
import type { OtherOwnersOptions } from './other-owners.ts'

/** The gossip is told at most this often that the ring may be split. */
const SPLIT_MS = 1_000

export interface ConflictWatchOptions extends OtherOwnersOptions {
  readonly counters: FrameCounters
  readonly report: (report: WorkerReport) => void
  readonly announce: (event: GratuitousEvent) => void
}

export class ConflictWatch implements Disposable {
  readonly #contests: Contests
  readonly #options: ConflictWatchOptions
  #timer: NodeJS.Timeout | undefined
  #wakeAt = Number.POSITIVE_INFINITY
  #splitAt = Number.NEGATIVE_INFINITY

  constructor(options: ConflictWatchOptions) {
    this.#options = options
    this.#contests = new Contests(options)
  }

  handle(event: ContestEvent): void {
    const now = performance.now()
    const { effects, nextAt } = this.#contests.step(event, now)
    for (const effect of effects) this.#run(effect)
    // Without this check a flood of claims would set a timer for each.
    if (nextAt === this.#wakeAt) return
    this[Symbol.dispose]()
    this.#wakeAt = nextAt
    if (!Number.isFinite(nextAt)) return
    this.#timer = setTimeout(() => this.#tick(), Math.max(0, nextAt - now))
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
  }

  #tick(): void {
    this.#wakeAt = Number.POSITIVE_INFINITY
    this.handle({ kind: 'tick' })
  }

  /** A ring that is split disputes thousands of addresses at once. */
  #reportSplit(): void {
    const now = performance.now()
    if (now < this.#splitAt + SPLIT_MS) return
    this.#splitAt = now
    this.#options.report({ kind: 'split' })
  }

  #run(effect: ContestEffect): void {
    const { counters, report, announce } = this.#options
    switch (effect.kind) {
      case 'split':
        this.#reportSplit()
        return
      case 'report':
        counters.addConflicts(effect.entry.slot, effect.claims)
        report({ kind: 'conflict', conflict: conflictOf(effect) })
        return
      case 'occupied':
        counters.addConflicts(effect.entry.slot, 1)
        report({ kind: 'conflict', conflict: { ...conflictOf(effect), isSilent: true } })
        return
      case 'over':
      case 'free':
        report({ kind: 'conflict-over', conflict: conflictOf(effect) })
        return
      default:
        announce(effect)
    }
  }
}

type ReportEffect = Extract<ContestEffect, { kind: 'report' | 'over' | 'occupied' | 'free' }>

const conflictOf = ({ entry, link, mac, rank }: ReportEffect) => ({
  address: entry.address.text,
  interface: link.name,
  mac: macText(mac),
  at: Date.now(),
  ...(rank && { isSpeaker: true }),
})
