// Runs the disputes and the announcements in real time: sends their frames, passes on their reports, and wakes up when more
// is due. Between two slices of a burst the event loop gets a turn, so that requests are answered meanwhile.

import type { FrameCounters } from '../counters.ts'
import type { DisputeTable } from '../disputes/dispute-table.ts'
import { type FrameSender, UNCOUNTED } from '../kernel/packet-socket.ts'
import type { WorkerReport } from '../thread.ts'
import { type Gratuitous, writeAnnouncement, writeProbe } from './gratuitous.ts'
import type { AddressOnLink, Announcement, LanProbe } from './link-queue.ts'

/** A ring that is split disputes thousands of addresses at once. The gossip hears of it at most this often. */
const SPLIT_MS = 1_000

export interface AnnouncerParts {
  readonly disputes: DisputeTable
  readonly gratuitous: Gratuitous
  readonly arp: FrameSender
  readonly ndp: FrameSender
  readonly counters: FrameCounters
  readonly report: (report: WorkerReport) => void
  /** Called after each run. */
  readonly onRun: (() => void) | undefined
}

export class Announcer implements Disposable {
  readonly #parts: AnnouncerParts
  #immediate: NodeJS.Immediate | undefined
  #timer: NodeJS.Timeout | undefined
  #wakeAt = Infinity
  #splitAt = -Infinity

  constructor(parts: AnnouncerParts) {
    this.#parts = parts
  }

  /** Call it after a change of the addresses or the interfaces. */
  run(): void {
    const { disputes, gratuitous, arp, ndp, onRun } = this.#parts
    const now = performance.now()
    disputes.tick(now)
    this.#runEffects(now)
    const { sends, probes, nextAt } = gratuitous.step(now)
    for (const send of sends) this.#sendAnnouncement(send, now)
    for (const probe of probes) this.#sendProbe(probe, now)
    arp.flush()
    ndp.flush()
    onRun?.()
    this.#wakeAt = Infinity
    this.schedule(nextAt)
  }

  /** Call it after the disputes have heard a frame. A flood of frames sets no timer for each. */
  schedule(latestAt = Infinity): void {
    const { effects, nextAt } = this.#parts.disputes
    const at = effects.length > 0 ? 0 : Math.min(nextAt, latestAt)
    if (at >= this.#wakeAt) return
    this[Symbol.dispose]()
    this.#wakeAt = at
    const delayMs = at - performance.now()
    if (delayMs <= 0) this.#immediate = setImmediate(() => this.run())
    else this.#timer = setTimeout(() => this.run(), Math.ceil(delayMs))
  }

  [Symbol.dispose](): void {
    clearImmediate(this.#immediate)
    clearTimeout(this.#timer)
  }

  #runEffects(now: number): void {
    const { disputes, gratuitous, counters, report } = this.#parts
    let hasSilenceChanged = false
    for (const effect of disputes.effects.splice(0)) {
      switch (effect.kind) {
        case 'silence':
          hasSilenceChanged = true
          break
        case 'split':
          if (now < this.#splitAt + SPLIT_MS) break
          this.#splitAt = now
          report({ kind: 'split' })
          break
        case 'conflict':
        case 'conflict-over':
          counters.addConflicts(effect.slot, effect.frames)
          report({ kind: effect.kind, conflict: { ...effect.conflict, at: Date.now() } })
          break
        case 'probe':
          gratuitous.queueOf(effect.link.index)?.addProbe(effect)
          break
        case 'announce':
          gratuitous.queueOf(effect.link.index)?.announce(effect.entry.address.text, effect.rounds)
      }
    }
    if (hasSilenceChanged) report({ kind: 'silent', addresses: disputes.silent() })
  }

  #sendProbe(probe: LanProbe, now: number): void {
    const { disputes } = this.#parts
    const sender = this.#senderOf(probe)
    const rank = disputes.rankOf(probe.entry, probe.link)
    const length = writeProbe(sender.bytes, sender.at, probe, rank)
    if (length > 0) sender.push(probe.link.index, length, UNCOUNTED)
    if (probe.to === undefined) disputes.noteBroadcast(probe, 'probe', now)
  }

  #sendAnnouncement(send: Announcement, now: number): void {
    const { entry, link, frames } = send
    const sender = this.#senderOf(send)
    for (let nth = 0; nth < frames; nth++) {
      const length = writeAnnouncement(sender.bytes, sender.at, send, nth)
      if (length > 0) sender.push(link.index, length, entry.slot)
    }
    this.#parts.disputes.noteBroadcast(send, 'announcement', now)
  }

  #senderOf({ entry }: AddressOnLink): FrameSender {
    return entry.address.family === 4 ? this.#parts.arp : this.#parts.ndp
  }
}
