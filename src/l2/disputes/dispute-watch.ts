// Runs the effects of the table of disputes, and gives it a tick when one is due.

import type { GratuitousEvent } from '../announce/gratuitous.ts'
import type { FrameCounters } from '../counters.ts'
import type { L2Conflict } from '../layer2.ts'
import type { WorkerReport } from '../thread.ts'
import { macText } from '../wire/bytes.ts'
import {
  type DisputeEffect,
  DisputeTable,
  type DisputeTableOptions,
  type MachineConflict,
} from './dispute-table.ts'
import { type DisputeEvent, stepDisputes } from './step.ts'

/** The gossip hears at most this often that the ring may be split. */
const SPLIT_MS = 1_000

export interface DisputeWatchOptions extends DisputeTableOptions {
  readonly counters: FrameCounters
  readonly report: (report: WorkerReport) => void
  readonly announce: (event: GratuitousEvent) => void
  /** The silence may have changed. */
  readonly onStep?: (() => void) | undefined
}

export class DisputeWatch implements Disposable {
  readonly #table: DisputeTable
  readonly #options: DisputeWatchOptions
  #timer: NodeJS.Timeout | undefined
  #wakeAt = Number.POSITIVE_INFINITY
  #splitAt = Number.NEGATIVE_INFINITY

  constructor(options: DisputeWatchOptions) {
    this.#options = options
    this.#table = new DisputeTable(options)
  }

  handle(event: DisputeEvent): void {
    const now = performance.now()
    const { effects, nextAt } = stepDisputes(this.#table, event, now)
    for (const effect of effects) this.#run(effect)
    this.#options.onStep?.()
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

  #run(effect: DisputeEffect): void {
    const { counters, report, announce } = this.#options
    switch (effect.kind) {
      case 'split':
        this.#reportSplit()
        return
      case 'conflict':
        counters.addConflicts(effect.entry.slot, effect.claims)
        report({ kind: 'conflict', conflict: l2ConflictOf(effect) })
        return
      case 'conflict-over':
        report({ kind: 'conflict-over', conflict: l2ConflictOf(effect) })
        return
      default:
        announce(effect)
    }
  }
}

const l2ConflictOf = ({
  entry,
  link,
  mac,
  isSpeaker,
  isSilent,
  answersOn = [],
}: MachineConflict): L2Conflict => ({
  address: entry.address.text,
  interface: link.name,
  mac: macText(mac),
  at: Date.now(),
  ...(isSpeaker && { isSpeaker }),
  ...(isSilent && { isSilent }),
  ...(answersOn.length > 0 && { answersOn }),
})
