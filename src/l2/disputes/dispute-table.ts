// Pure. The disputes of this node. After each observation it asks decide.ts, and turns the decision into probes and
// announcements. Nearly every address has no rival and needs no probe: it has no row, and its decision is `owner`.
// The rows change in place, because a flood of claims must cost little.
import { type AddressOnLink, type LanProbe, ROUNDS } from '../announce/link-queue.ts'
import { CAME_LATER_MS, type LastOwner } from '../layer2.ts'
import { type AddressEntry, type AnsweringLink, canAnswerOn } from '../table.ts'
import { type Mac, macText } from '../wire/bytes.ts'
import { CheckSchedule, checkDueAt, openTurns } from './check-schedule.ts'
import { type ConflictReport, ConflictReports } from './conflict-reports.ts'
import { decideOnLan, type LanDecision, MOVE_MS, type OwnStanding } from './decide.ts'
import {
  forgottenAt,
  type HeardFrame,
  isDeaf,
  newDispute,
  newRival,
  type ObservedDispute,
  type ObservedRival,
  observeBroadcast,
  observeFrame,
} from './observations.ts'
import { areOfTwoClusters, hasTenure, saysSilent, WORST_RANK, withTenure } from './rank.ts'

/** RFC 5227 §2.1.1 waits for seconds, which clients of a new Service would have to wait, too. */
const FULL_PROBE = { probesLeft: 3, probeGapMs: 65 }
/** Clients wait for the address of a dead node. A speaker that lives answers within a millisecond. */
const QUICK_PROBE = { probesLeft: 1, probeGapMs: 20 }
/** When a node with more addresses dies, a probe for each would take longer than it helps. */
const TAKEOVER_PROBES_MAX = 256
/** Bounds the memory on a LAN where an attacker invents hardware addresses. */
const RIVALS_MAX = { usual: 8, withManyRows: 2, manyRows: 1_024 }

export type DisputeEffect =
  | (AddressOnLink & { readonly kind: 'announce'; readonly rounds: number })
  | LanProbe
  | ConflictReport
  /** `split`: a speaker of this cluster answers, too, so the gossip may have lost it. `silence`: `silent` has changed. */
  | { readonly kind: 'split' | 'silence' }

export interface DisputeTableOptions {
  /** True for a machine that answers for addresses that it does not have (gateways.ts). */
  readonly isProxy: (mac: Mac, entry: AddressEntry) => boolean
  /** As in `OwnStanding`. */
  readonly isStalled: () => boolean
  /** As in `L2Options`. */
  readonly skipsProbe?: boolean | undefined
  /** The time 0 of the caller's clock, in milliseconds since 1970. */
  readonly epochMs: number
}

interface Row extends ObservedDispute {
  action: LanDecision['action']
  probeGapMs: number
  /** When the next probe to all machines leaves. With `isProbeOut`: when the last one has had its time. */
  probeAt: number
  isProbeOut: boolean
  dueAt: number
}

export class DisputeTable {
  /** The mark of `L2Cluster`. */
  cluster = 0
  /** When to call `tick`. */
  nextAt = Infinity
  /** The caller takes them out. */
  readonly effects: DisputeEffect[] = []
  readonly #options: DisputeTableOptions
  readonly #links = new Map<number, AnsweringLink>()
  /** By the text of the address, with one row for each interface. */
  readonly #rows = new Map<string, readonly Row[]>()
  /** Addresses that each interface must probe before it answers, until one interface has found them free. */
  readonly #unprobed = new Map<string, AddressEntry>()
  readonly #reports = new ConflictReports((report) => this.effects.push(report))
  readonly #checks = new CheckSchedule()
  /** The packet budget of an interface allows the probes for so many new addresses. */
  readonly #nextProbeAt = openTurns({ perSecond: 5_000, atOnce: 1_000 })

  constructor(options: DisputeTableOptions) {
    this.#options = options
  }

  isSilent(entry: AddressEntry, link: AnsweringLink): boolean {
    return this.#find(entry, link)?.isAnswering === false
  }

  mayAnnounce(entry: AddressEntry, link: AnsweringLink): boolean {
    return (this.#find(entry, link)?.action ?? 'announce') === 'announce'
  }

  /** The addresses that some interface does not answer for. */
  silent(): string[] {
    return [...this.#rows].flatMap(([text, rows]) =>
      rows.every((row) => row.isAnswering) ? [] : text,
    )
  }

  /** With its tenure, for a probe or the answer to one. */
  rankOf(entry: AddressEntry, link: AnsweringLink): Uint8Array | undefined {
    if (!entry.rank) return undefined
    const row = this.#find(entry, link)
    return withTenure(this.#options.isStalled() ? WORST_RANK : entry.rank, {
      cameLater: (row?.cameLaterUntil ?? 0) > 0,
      isSilent: row?.isAnswering === false,
      sinceSeconds: (this.#options.epochMs + entry.sinceMs) / 1000,
      cluster: this.cluster,
    })
  }

  /** The entry is new or changed. */
  put(entry: AddressEntry, now: number): void {
    const { text } = entry.address
    if (isUnprobed(entry.lastOwner)) this.#unprobed.set(text, entry)
    const { lastOwner } = this.#unprobed.get(text) ?? entry
    if (isUnprobed(lastOwner)) this.#unprobed.set(text, { ...entry, lastOwner })
    for (const link of this.#links.values()) this.#place({ entry, link }, lastOwner, now)
  }

  remove(text: string): void {
    this.#unprobed.delete(text)
    for (const row of this.#rows.get(text) ?? []) this.#close(row)
  }

  putLink(link: AnsweringLink, now: number): void {
    this.#links.set(link.index, link)
    for (const { entry } of this.#rowsOn(link.index)) this.#place({ entry, link }, 'living', now)
    for (const entry of this.#unprobed.values()) this.#place({ entry, link }, entry.lastOwner, now)
  }

  removeLink(index: number): void {
    this.#links.delete(index)
    for (const row of this.#rowsOn(index)) this.#leave(row)
  }

  hear(frame: HeardFrame, now: number): void {
    const known = this.#find(frame.entry, frame.link)
    const before = known?.rivals.find(({ mac }) => mac === frame.mac)
    if (this.#ignores(frame, known, before)) return
    const row = known ?? this.#open(frame)
    const rival = before ?? this.#addRival(row, newRival(frame.mac, now))
    if (observeFrame(row, rival, frame, now)) {
      this.#checks.noteAnswer(row, rival, this.#rows.size, now)
      const isOfCluster = rival.rank && !areOfTwoClusters(rival.rank, this.#standingOf(row).rank)
      const mayBeMove = row.isAnswering && now < rival.since + MOVE_MS
      if (isOfCluster && !mayBeMove) this.effects.push({ kind: 'split' })
    }
    this.#settle(row, now)
  }

  /** Call it for each frame that has left for all machines. */
  noteBroadcast({ entry, link }: AddressOnLink, kind: 'announcement' | 'probe', now: number): void {
    const row = this.#find(entry, link)
    if (!row) return
    observeBroadcast(row, kind, now)
    this.#settle(row, now)
  }

  /** The next tick looks at every row. */
  decideAgain(): void {
    for (const rows of this.#rows.values()) for (const row of rows) this.#wake(row, 0)
  }

  tick(now: number): void {
    if (now < this.nextAt) return
    this.nextAt = Infinity
    for (const rows of this.#rows.values()) {
      for (const row of rows) {
        if (now >= row.dueAt) {
          this.#runCheck(row, now)
          this.#settle(row, now)
        } else this.#wake(row, row.dueAt)
      }
    }
  }

  #ignores(frame: HeardFrame, row: Row | undefined, rival: ObservedRival | undefined): boolean {
    const { kind, entry, link, mac, rank, overrides } = frame
    if (kind === 'probe' && rank) {
      if (!hasTenure(rank)) return true
      // A silent speaker of this cluster reports the conflict by itself.
      return !rival && saysSilent(rank) && !areOfTwoClusters(rank, this.rankOf(entry, link))
    }
    if (rank) return false
    if (entry.kernelMacs?.includes(macText(mac))) return true
    if (kind === 'claim' || (rival && rival.claimedAt > -Infinity)) return false
    // Only a speaker can stop a takeover, so clients need not wait for a cross-check.
    if (row && !row.isAnswering && !row.isNew && !rival && row.cameLaterUntil === 0) return true
    return this.#options.skipsProbe || (!overrides && this.#options.isProxy(mac, entry))
  }

  /** Brings a row to the present: ends what has had its time, decides, and acts. */
  #settle(row: Row, now: number): void {
    row.dueAt = Infinity
    this.#expire(row, now)
    this.#wake(row, checkDueAt(row))
    let decision = decideOnLan(row, this.#standingOf(row), now)
    if (this.#setAnswering(row, decision, now))
      decision = decideOnLan(row, this.#standingOf(row), now)
    this.#act(row, decision, now)
    const answersOn = () => this.#answersOn(row.entry)
    const decided = { dispute: row, own: this.#standingOf(row), decision, answersOn }
    for (const rival of row.rivals) {
      this.#reports.update(decided, rival, now)
      this.#wake(row, forgottenAt(row, rival, now))
    }
    if (row.cameLaterUntil > 0) this.#wake(row, row.cameLaterUntil)
    else if (decision.because === 'owner' && row.rivals.length === 0) this.#close(row)
  }

  #expire(row: Row, now: number): void {
    if (now >= row.cameLaterUntil) row.cameLaterUntil = 0
    if (row.isProbeOut && now >= row.probeAt) {
      row.isProbeOut = false
      row.probesLeft -= 1
    }
    for (const rival of row.rivals)
      if (now >= forgottenAt(row, rival, now)) this.#forget(row, rival)
  }

  /** Returns true if that is a change. */
  #setAnswering(row: Row, { action }: LanDecision, now: number): boolean {
    const isAnswering = action === 'answer' || action === 'announce'
    if (isAnswering === row.isAnswering) return false
    row.isAnswering = isAnswering
    row.changedAt = now
    row.misled = isAnswering ? { at: now } : undefined
    this.effects.push({ kind: 'silence' })
    if (isAnswering) {
      row.isNew = false
      this.#unprobed.delete(row.entry.address.text)
    }
    return true
  }

  #act(row: Row, decision: LanDecision, now: number): void {
    const { entry, link } = row
    row.action = decision.action
    switch (decision.because) {
      case 'hadItFirst':
        row.cameLaterUntil = now + CAME_LATER_MS
        return
      case 'betterSpeaker':
        row.isNew = false
        return
      case 'unprobed':
        if (now >= row.probeAt) {
          row.isProbeOut = true
          row.probeAt = now + row.probeGapMs
          this.effects.push({ kind: 'probe', entry, link, to: undefined })
        }
        this.#wake(row, row.probeAt)
        return
      case 'paced':
        this.#wake(row, decision.until)
        return
      case 'misled': {
        // A rival that is gone will not react, so a whole burst can make up for lost frames.
        const by = row.misled?.by
        const rounds = by && (by.presence !== 'absent' || isDeaf(by)) ? 1 : ROUNDS
        this.effects.push({ kind: 'announce', entry, link, rounds })
      }
    }
  }

  #runCheck(row: Row, now: number): void {
    const { entry, link } = row
    const { to, lost } = this.#checks.step(row, this.rankOf(entry, link), now)
    if (to !== undefined) this.effects.push({ kind: 'probe', entry, link, to })
    if (!lost) return
    // Another machine may have taken the address over.
    Object.assign(row, lost.rank ? QUICK_PROBE : FULL_PROBE)
    if (this.#checks.hurry(lost, () => this.#rowsOn(link.index), now)) this.decideAgain()
  }

  /** RFC 5227 §2.1: a host probes an address before it uses it. */
  #place(subject: AddressOnLink, lastOwner: LastOwner, now: number): void {
    const known = this.#find(subject.entry, subject.link)
    if (known) Object.assign(known, subject)
    if (!canAnswerOn(subject.entry, subject.link)) {
      if (known) this.#leave(known)
      return
    }
    if (known) this.#settle(known, now)
    if (known || lastOwner === 'living') return
    const isNew = isUnprobed(lastOwner)
    // Only speakers count as an answer for the address of a dead node, so `skipsProbe` leaves that probe on.
    if (isNew ? this.#options.skipsProbe : this.#rows.size >= TAKEOVER_PROBES_MAX) return
    const row = Object.assign(this.#open(subject), lastOwner === 'dead' ? QUICK_PROBE : FULL_PROBE)
    row.isAnswering = false
    row.isNew = isNew
    if (isNew) row.probeAt = this.#nextProbeAt(now)
    if (lastOwner === 'stranger') row.cameLaterUntil = now + CAME_LATER_MS
    this.effects.push({ kind: 'silence' })
    this.#settle(row, now)
  }

  /** The interface no longer answers for the address. When one does again, a rival may still have it. */
  #leave(row: Row): void {
    const { entry, isNew, cameLaterUntil } = row
    const lastOwner = cameLaterUntil > 0 ? 'stranger' : 'none'
    if (isNew || cameLaterUntil > 0) this.#unprobed.set(entry.address.text, { ...entry, lastOwner })
    this.#close(row)
  }

  #open(subject: AddressOnLink): Row {
    const { text } = subject.entry.address
    const row: Row = {
      ...newDispute(subject),
      action: 'announce',
      probeGapMs: 0,
      probeAt: 0,
      isProbeOut: false,
      dueAt: Infinity,
    }
    this.#rows.set(text, [...(this.#rows.get(text) ?? []), row])
    return row
  }

  #close(row: Row): void {
    const { text } = row.entry.address
    const rest = this.#rows.get(text)!.filter((other) => other !== row)
    if (rest.length > 0) this.#rows.set(text, rest)
    else this.#rows.delete(text)
    for (const rival of row.rivals) this.#forget(row, rival)
    if (!row.isAnswering) this.effects.push({ kind: 'silence' })
  }

  /** The first rivals stay: they are more likely to be real machines than later, invented ones. */
  #addRival(row: Row, rival: ObservedRival): ObservedRival {
    const { usual, withManyRows, manyRows } = RIVALS_MAX
    if (row.rivals.length >= (this.#rows.size < manyRows ? usual : withManyRows)) {
      this.#forget(
        row,
        row.rivals.findLast(({ presence }) => presence !== 'present') ?? row.rivals.at(-1)!,
      )
    }
    row.rivals.push(rival)
    return rival
  }

  #forget(row: Row, rival: ObservedRival): void {
    row.rivals = row.rivals.filter((other) => other !== rival)
    if (row.check?.rival === rival) row.check = undefined
    this.#reports.end(rival)
  }

  /** The answerer calls this for every request, so it makes no garbage. */
  #find({ address }: AddressEntry, { index }: AnsweringLink): Row | undefined {
    const rows = this.#rows.get(address.text)
    if (rows) for (const row of rows) if (row.link.index === index) return row
    return undefined
  }

  #rowsOn(index: number): Row[] {
    return [...this.#rows.values()].flat().filter(({ link }) => link.index === index)
  }

  #standingOf({ entry, link }: Row): OwnStanding {
    return { rank: this.rankOf(entry, link), isStalled: this.#options.isStalled() }
  }

  #answersOn(entry: AddressEntry): string[] {
    const links = [...this.#links.values()].filter(
      (link) => canAnswerOn(entry, link) && !this.isSilent(entry, link),
    )
    return links.map(({ name }) => name).sort()
  }

  #wake(row: Row, at: number): void {
    row.dueAt = Math.min(row.dueAt, at)
    this.nextAt = Math.min(this.nextAt, at)
  }
}

const isUnprobed = (lastOwner: LastOwner): boolean =>
  lastOwner === 'none' || lastOwner === 'stranger'
