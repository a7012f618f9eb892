// Pure. Decides when this node must stay silent about an address that it shall answer for, because another
// machine has it:
//
//   new address, nobody answered for it ──▶ trial: ask three times ── no answer ──▶ Answer and announce.
//                                             └── a machine has it ──▶ silent
//   taken over from a dead node ──▶ trial: ask once ── no answer for 20 ms ──▶ Answer and announce.
//                                             └── that node answers: only the gossip lost it ──▶ silent
//   a better speaker claims it ──▶ doubt: announce nothing ── 0.5 s ──▶ ask that speaker ── no answer ──▶ Go on.
//                                             └── it answers ──▶ silent
//   silent: ask again and again ── three questions without an answer ──▶ Answer and announce.
//
// Two speakers own one address when the gossip between them is blocked. The rank then decides, so one of them
// keeps the address however long that lasts. A claim alone is no reason to fall silent: only a speaker that
// answers this node serves clients, too. conflicts.ts decides about claims that this node does not yield to.

import type { GratuitousEvent } from '../announce/gratuitous.ts'
import type { Message } from '../announce/link-queue.ts'
import type { Silence } from '../silence.ts'
import { type AddressEntry, type AnsweringLink, canAnswerOn } from '../table.ts'
import type { Mac } from '../wire/bytes.ts'
import { AskedMachines, PATIENCE_MS, QUESTIONS } from './asked-machines.ts'

/** Two nodes agree on a move of an address in less time. */
export const DOUBT_MS = 500
/** RFC 5227 §2.1.1 waits for seconds, which clients of a new Service would have to wait, too. */
const TRIAL_GAP_MS = 65
/** Clients wait for an address of a dead node. A speaker that lives answers within a millisecond. */
const TAKEOVER_GAP_MS = 20
/** When a node with more addresses dies, asking for each would take longer than it helps. */
const TAKEOVER_TRIALS_MAX = 256
const ASK_MS = 1_000
/** At first more often: the other machine may just be giving up the address. */
const ASK_FAST_MS = 250
const FAST_FOR_MS = 2_000
/** A machine that is no speaker keeps an address for long. */
const ASK_MACHINE_MS = 10_000
const MACHINE_FAST_FOR_MS = 10_000
/** An owner that gives up the address in this time was part of a move. */
export const REPORT_AFTER_MS = 5_000
/** So many addresses are tried at a time that the packet budget of an interface allows all questions. */
const TRIALS_MAX = 1_000
const REPORTS_MAX = 256
/** A timer for each address would keep the thread busy. */
const WAKE_MS = 20

/** A frame in which another machine says that it has an address, or in which another speaker asks for it. */
export interface HeardClaim {
  readonly entry: AddressEntry
  readonly link: AnsweringLink
  readonly mac: Mac
  /** Undefined: the machine is no speaker that takes part. */
  readonly rank: Uint8Array | undefined
  /** The frame came to this node alone. */
  readonly isDirect: boolean
}

export type OwnerEvent =
  /** New and changed entries. */
  | { readonly kind: 'put'; readonly entries: Iterable<AddressEntry> }
  | { readonly kind: 'removed'; readonly addresses: Iterable<string> }
  | { readonly kind: 'link'; readonly link: AnsweringLink }
  | { readonly kind: 'link-gone'; readonly index: number }
  | ({ readonly kind: 'claim' } & HeardClaim)
  | { readonly kind: 'tick' }

export interface OwnerReport {
  readonly entry: AddressEntry
  readonly link: AnsweringLink
  readonly mac: Mac
  /** Undefined: the machine is no speaker that takes part. */
  readonly rank: Uint8Array | undefined
}

export type OwnerEffect =
  | Extract<GratuitousEvent, { kind: 'hold' | 'announce' }>
  | Message
  /** Another speaker claims an address of this node, so the gossip may have lost it. */
  | { readonly kind: 'split' }
  | ({ readonly kind: 'occupied' | 'free' } & OwnerReport)

/** One address on one interface. */
interface Dispute {
  entry: AddressEntry
  link: AnsweringLink
  phase: 'trial' | 'doubt' | 'silent'
  /** The best machine that has the address. */
  owner: { readonly mac: Mac; readonly rank: Uint8Array | undefined } | undefined
  since: number
  askAt: number
  /** Questions since the last answer. */
  unanswered: number
  reported: OwnerReport | undefined
}

export interface OtherOwnersOptions {
  readonly silence: Silence
  /** True for a machine that answers for addresses that it does not have (neighbours.ts). */
  readonly isProxy?: ((mac: Mac) => boolean) | undefined
}

export class OtherOwners {
  readonly #options: OtherOwnersOptions
  readonly #links = new Map<number, AnsweringLink>()
  /** Addresses that nobody answered for, and that were not tried on any interface yet. */
  readonly #untried = new Map<string, AddressEntry>()
  /** The one that was asked last stands last, so that each gets its turn. */
  readonly #disputes = new Map<string, Dispute>()
  readonly #machines = new AskedMachines()
  #reports = 0
  #effects: OwnerEffect[] = []
  #nextAt = Number.POSITIVE_INFINITY

  constructor(options: OtherOwnersOptions) {
    this.#options = options
  }

  /** True if `step` decides about this claim. */
  concerns(claim: HeardClaim): boolean {
    const { entry, link, mac, isDirect } = claim
    if (!isDirect && this.#machines.isDeaf(mac)) return false
    if (precedes(claim, { mac: link.mac, rank: entry.rank })) return true
    return this.#disputes.size > 0 && this.#disputes.has(keyOf(entry, link))
  }

  step(event: OwnerEvent, now: number): { effects: readonly OwnerEffect[]; nextAt: number } {
    this.#effects = []
    this.#handle(event, now)
    return { effects: this.#effects, nextAt: this.#nextAt }
  }

  #handle(event: OwnerEvent, now: number): void {
    switch (event.kind) {
      case 'put':
        for (const entry of event.entries) this.#put(entry, now)
        return
      case 'removed':
        for (const text of event.addresses) this.#remove(text)
        return
      case 'link':
        this.#putLink(event.link, now)
        return
      case 'link-gone':
        this.#links.delete(event.index)
        for (const dispute of this.#disputes.values()) {
          if (dispute.link.index !== event.index) continue
          // When the interface is back, another machine may still have the address.
          this.#untried.set(dispute.entry.address.text, dispute.entry)
          this.#end(dispute)
        }
        return
      case 'claim':
        this.#hear(event, now)
        return
      case 'tick':
        this.#tick(now)
        return
    }
  }

  #putLink(link: AnsweringLink, now: number): void {
    this.#links.set(link.index, link)
    for (const dispute of this.#disputes.values()) {
      if (dispute.link.index === link.index) dispute.link = link
    }
    for (const entry of this.#untried.values()) this.#try(entry, link, now)
  }

  #put(entry: AddressEntry, now: number): void {
    const { text } = entry.address
    if (entry.lastOwner === 'none' || this.#untried.has(text)) this.#untried.set(text, entry)
    for (const link of this.#links.values()) {
      const dispute = this.#disputes.get(keyOf(entry, link))
      if (dispute) dispute.entry = entry
      if (dispute && !canAnswerOn(entry, link)) this.#end(dispute)
      if (entry.lastOwner !== 'living') this.#try(entry, link, now)
    }
  }

  #remove(text: string): void {
    this.#untried.delete(text)
    for (const index of this.#links.keys()) {
      const dispute = this.#disputes.get(`${index} ${text}`)
      if (dispute) this.#end(dispute)
    }
  }

  #try(entry: AddressEntry, link: AnsweringLink, now: number): void {
    if (!canAnswerOn(entry, link) || this.#disputes.has(keyOf(entry, link))) return
    if (entry.lastOwner === 'dead' && this.#disputes.size >= TAKEOVER_TRIALS_MAX) return
    const dispute = this.#begin({ entry, link }, 'trial', now)
    if (entry.lastOwner === 'dead') dispute.unanswered = QUESTIONS - 1
  }

  #begin(
    { entry, link }: Pick<Dispute, 'entry' | 'link'>,
    phase: 'trial' | 'doubt',
    now: number,
  ): Dispute {
    const dispute: Dispute = {
      entry,
      link,
      phase,
      owner: undefined,
      since: now,
      askAt: phase === 'trial' ? now : now + DOUBT_MS,
      unanswered: 0,
      reported: undefined,
    }
    this.#disputes.set(keyOf(entry, link), dispute)
    if (phase === 'trial') this.#options.silence.add(entry.address.text, link.index)
    else this.#effects.push({ kind: 'hold', address: entry.address.text, index: link.index })
    this.#wakeAt(dispute.askAt)
    return dispute
  }

  #hear(claim: HeardClaim, now: number): void {
    const { entry, link, mac, isDirect } = claim
    const own = { mac: link.mac, rank: entry.rank }
    const rank = own.rank && claim.rank
    const known = this.#disputes.get(keyOf(entry, link))
    if (isDirect) this.#machines.noteAnswer(mac)
    if (rank && !precedes(claim, own)) {
      // The ranks changed, and this node is the better one now.
      if (known?.owner?.mac === mac) this.#take(known)
      return
    }
    if (!rank && known && (known.phase === 'doubt' || known.owner?.rank || isTakeover(known)))
      return
    const dispute = known ?? this.#begin(claim, 'doubt', now)
    const { owner, unanswered } = dispute
    const isOwnerSilent = unanswered >= QUESTIONS
    if (owner?.rank && owner.mac !== mac && !isOwnerSilent && !precedes(claim, owner)) return
    dispute.owner = { mac, rank: rank && Uint8Array.from(rank) }
    if (!isDirect || dispute.unanswered === 0) return
    dispute.unanswered = 0
    if (dispute.phase !== 'silent') this.#fallSilent(dispute, now)
    dispute.askAt = now + askGapOf(dispute, now)
    this.#wakeAt(dispute.askAt)
  }

  #fallSilent(dispute: Dispute, now: number): void {
    const { entry, link } = dispute
    if (isTakeover(dispute)) this.#effects.push({ kind: 'split' })
    dispute.phase = 'silent'
    dispute.since = now
    this.#options.silence.add(entry.address.text, link.index)
  }

  #tick(now: number): void {
    if (now < this.#nextAt) return
    this.#nextAt = Number.POSITIVE_INFINITY
    this.#machines.refill(now)
    let trials = 0
    for (const dispute of [...this.#disputes.values()]) {
      if (dispute.phase === 'trial') trials += 1
      if (dispute.phase === 'trial' && trials > TRIALS_MAX) this.#wakeAt(now + WAKE_MS)
      else this.#review(dispute, now)
    }
  }

  #review(dispute: Dispute, now: number): void {
    const { phase, owner, since } = dispute
    if (phase === 'silent' && !dispute.reported && now >= since + REPORT_AFTER_MS) {
      this.#report(dispute)
    }
    // One more question, to all machines, before the address is taken from a machine that is dead.
    if (
      phase === 'silent' &&
      this.#machines.isDead(owner!.mac, now) &&
      dispute.unanswered < QUESTIONS - 1
    ) {
      dispute.unanswered = QUESTIONS - 1
      dispute.askAt = now
    }
    if (now >= dispute.askAt) {
      if (dispute.unanswered >= QUESTIONS) {
        if (phase === 'doubt') this.#machines.noteDeaf(owner!.mac)
        this.#take(dispute)
        return
      }
      this.#ask(dispute, now)
    }
    this.#wakeAt(Math.max(now + WAKE_MS, dispute.askAt))
  }

  #ask(dispute: Dispute, now: number): void {
    const { entry, link, phase, owner } = dispute
    const isLast = dispute.unanswered === QUESTIONS - 1
    // The last question goes to all machines: another speaker may have taken the address over.
    const to = isLast ? undefined : owner?.mac
    if (to !== undefined) {
      if (!this.#machines.ask(to, now)) return
      // The others get their turn before this one is asked again.
      const key = keyOf(entry, link)
      this.#disputes.delete(key)
      this.#disputes.set(key, dispute)
    }
    if (phase === 'doubt' && dispute.unanswered === 0) this.#effects.push({ kind: 'split' })
    dispute.unanswered += 1
    const trialGapMs = isTakeover(dispute) ? TAKEOVER_GAP_MS : TRIAL_GAP_MS
    dispute.askAt =
      now + (phase === 'trial' ? trialGapMs : Math.min(PATIENCE_MS, askGapOf(dispute, now)))
    this.#effects.push({ kind: 'ask', entry, link, to })
  }

  #report(dispute: Dispute): void {
    if (this.#reports >= REPORTS_MAX) return
    this.#reports += 1
    const { entry, link, owner } = dispute
    dispute.reported = { entry, link, ...owner! }
    this.#effects.push({ ...dispute.reported, kind: 'occupied' })
  }

  /** Answers for the address, and announces it. */
  #take(dispute: Dispute): void {
    const { entry, link } = dispute
    this.#end(dispute)
    this.#untried.delete(entry.address.text)
    this.#effects.push({ kind: 'announce', address: entry.address.text, index: link.index })
  }

  #end(dispute: Dispute): void {
    const { entry, link } = dispute
    this.#disputes.delete(keyOf(entry, link))
    if (this.#disputes.size === 0) this.#machines.forgetQuestions()
    this.#options.silence.delete(entry.address.text, link.index)
    if (!dispute.reported) return
    this.#reports -= 1
    this.#effects.push({ ...dispute.reported, kind: 'free' })
  }

  #wakeAt(at: number): void {
    this.#nextAt = Math.min(this.#nextAt, at)
  }
}

const keyOf = ({ address }: AddressEntry, { index }: AnsweringLink): string =>
  `${index} ${address.text}`

const isTakeover = ({ phase, entry }: Dispute): boolean =>
  phase === 'trial' && entry.lastOwner === 'dead'

function askGapOf({ owner, since }: Dispute, now: number): number {
  if (owner?.rank) return now < since + FAST_FOR_MS ? ASK_FAST_MS : ASK_MS
  return now < since + MACHINE_FAST_FOR_MS ? ASK_MS : ASK_MACHINE_MS
}

interface Ranked {
  readonly mac: Mac
  readonly rank: Uint8Array | undefined
}

/** True if `a` keeps the address and `b` yields. Without a rank nobody knows, so nobody yields. */
export function precedes(a: Ranked, b: Ranked): boolean {
  if (!a.rank || !b.rank) return false
  for (let i = 0; i < a.rank.length; i++) {
    if (a.rank[i] !== b.rank[i]) return a.rank[i]! < b.rank[i]!
  }
  return a.mac < b.mac
}
