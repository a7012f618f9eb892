// Pure. The gratuitous announcements of one interface: which address comes next, and whether the packet
// budget of its card allows it. Addresses move between three queues, each sorted by time:
//
//   fresh ── first round ──▶ repeats ── 1.1 s apart, last round ──▶ idle ── refresh ──▶ idle, at the end
//
// The queues keep only the time. An address that must not be announced when its turn comes (decide.ts) skips that turn.
//
// All rounds are the same time apart, so a queue stays sorted without a heap or a scan.
import assert from 'node:assert/strict'
import { type AddressEntry, type AnsweringLink, canAnswerOn } from '../table.ts'
import type { Mac } from '../wire/bytes.ts'

/** How often a new address is announced. */
export const ROUNDS = 5
const ROUND_MS = 1100
/**
 * A refresh helps only neighbors that missed the whole burst, so it is one frame, and a card sends at most
 * this many in a second, even if a refresh of all addresses then takes longer than configured. Switches that
 * inspect ARP shut a port that sends more than 15 frames in a second for long (Cisco's default).
 */
const REFRESHES_PER_SECOND = 8
/** Refreshes are sent a few at a time, because a timer for each would keep an idle machine awake. */
const REFRESH_WAKE_MS = 100
/**
 * After the machine was suspended, the queue makes up for this much time of refreshes and not for all of it.
 */
const REFRESH_DEBT_MS = 500

/**
 * The rounds that come with a probe for other machines with the address: as late as RFC 5227 §2.1.1
 * asks, because some machines answer late. By then a previous owner has given the address up.
 */
const PROBING_ROUNDS = [3, 4]

/** An address to announce on an interface. */
export interface AddressOnLink {
  readonly entry: AddressEntry
  readonly link: AnsweringLink
}

export interface Announcement extends AddressOnLink {
  /** How many frames of `framesOf(entry)` to send. */
  readonly frames: number
}

/** Asks whether a machine has the address. */
export interface LanProbe extends AddressOnLink {
  readonly kind: 'probe'
  /** Undefined: all machines. */
  readonly to: Mac | undefined
}

export interface LinkQueueOptions {
  /** The period of the refreshes; 0: no refreshes. */
  readonly refreshEveryMs: number
  readonly mayAnnounce: (entry: AddressEntry, link: AnsweringLink) => boolean
}

interface QueuedAddress {
  entry: AddressEntry
  /** Rounds still to send; 0 in the idle queue. */
  roundsLeft: number
  /** When the next round is due. It counts in `repeats` only. */
  dueAt: number
  queue: Queue
}
/** A map keeps the order of insertion, and an address can leave it from the middle. */
type Queue = Map<string, QueuedAddress>

/** An ARP announcement is a request and a reply (arp.ts), an NDP announcement one advertisement. */
export const framesOf = (entry: AddressEntry): number => (entry.address.family === 4 ? 2 : 1)

/** A switch counts the frames of a port, so all interfaces on one card or bond share these. */
export interface StackBudgets {
  readonly frames: PacketBudget
  /** A refresh is paid from both. */
  readonly refreshes: PacketBudget
}

export const stackBudgetsOf = (packetsPerSecond: number): StackBudgets => ({
  frames: new PacketBudget(packetsPerSecond),
  refreshes: new PacketBudget(REFRESHES_PER_SECOND),
})

/** The kinds of frames, the most urgent first. */
export const URGENCIES = ['probes', 'fresh', 'repeats', 'refreshes'] as const
export type Urgency = (typeof URGENCIES)[number]

/** The frames of one step. */
export interface Slice {
  readonly sends: Announcement[]
  readonly probes: LanProbe[]
  /** How many more frames fit. */
  room: number
}

export class LinkQueue {
  link: AnsweringLink
  budgets: StackBudgets
  readonly #options: LinkQueueOptions
  readonly #all = new Map<string, QueuedAddress>()
  readonly #fresh: Queue = new Map()
  readonly #repeats: Queue = new Map()
  readonly #idle: Queue = new Map()
  /** By their text, so that equal ones leave once. */
  readonly #probes = new Map<string, LanProbe>()
  #refreshedAt = 0

  constructor(link: AnsweringLink, budgets: StackBudgets, options: LinkQueueOptions) {
    this.link = link
    this.budgets = budgets
    this.#options = options
  }

  /** Starts a burst of announcements if the address is new on this interface. */
  put(entry: AddressEntry): void {
    const { text } = entry.address
    const known = this.#all.get(text)
    if (!canAnswerOn(entry, this.link)) this.remove(text)
    else if (known) known.entry = entry
    else {
      const queued = { entry, roundsLeft: ROUNDS, dueAt: 0, queue: this.#fresh }
      this.#all.set(text, queued)
      this.#fresh.set(text, queued)
    }
  }

  remove(text: string): void {
    this.#all.get(text)?.queue.delete(text)
    this.#all.delete(text)
  }

  /** Forgets every address, so that `put` announces each as new. */
  clear(): void {
    const queues = [this.#fresh, this.#repeats, this.#idle]
    for (const map of [this.#all, this.#probes, ...queues]) map.clear()
  }

  /** Sends a round at once, and at least so many in all. */
  announce(text: string, rounds: number): void {
    const queued = this.#all.get(text)
    if (!queued) return
    queued.roundsLeft = Math.max(queued.roundsLeft, rounds)
    queued.dueAt = 0
    if (queued.queue !== this.#fresh) move(queued, this.#fresh)
  }

  /**
   * Starts a whole burst for each address. A burst that is under way starts over but keeps its pace, so that
   * frequent calls do not send more than one round in ROUND_MS.
   */
  announceAll(): void {
    for (const queued of this.#all.values()) {
      queued.roundsLeft = ROUNDS
      if (queued.queue !== this.#repeats) move(queued, this.#fresh)
    }
  }

  /** Sends the probe once, however often it is added before that. */
  addProbe(probe: LanProbe): void {
    this.#probes.set(`${probe.entry.address.text} ${probe.to}`, probe)
  }

  /** Adds the frames of this kind that are due, and that the budgets and the slice allow. */
  take(urgency: Urgency, slice: Slice, now: number): void {
    if (urgency === 'probes') this.#takeProbes(slice)
    else if (urgency === 'refreshes') this.#takeRefreshes(slice, now)
    else this.#takeFrom(urgency === 'fresh' ? this.#fresh : this.#repeats, slice, now)
  }

  /** When to take again. `Infinity`: not before something changes. */
  nextAt(now: number): number {
    const refreshAt = this.#refreshes
      ? this.#refreshedAt + Math.max(this.#refreshGapMs(), REFRESH_WAKE_MS)
      : Number.POSITIVE_INFINITY
    const dueAt = Math.min(
      this.#fresh.size + this.#probes.size > 0 ? now : Number.POSITIVE_INFINITY,
      first(this.#repeats)?.dueAt ?? Number.POSITIVE_INFINITY,
      Math.max(refreshAt, this.budgets.refreshes.readyAt(now)),
    )
    return Math.max(dueAt, this.budgets.frames.readyAt(now))
  }

  #takeProbes(slice: Slice): void {
    for (const [key, probe] of this.#probes) {
      // A probe tells other speakers that this node wants the address, so none leaves after its removal.
      const entry = this.#all.get(probe.entry.address.text)?.entry
      if (entry && !this.#spend(1, slice)) break
      this.#probes.delete(key)
      if (entry) slice.probes.push({ ...probe, entry, link: this.link })
    }
  }

  #takeFrom(queue: Queue, slice: Slice, now: number): void {
    for (const queued of queue.values()) {
      if (queued.dueAt > now || !this.#takeTurn(queued, slice, now, framesOf(queued.entry))) break
    }
  }

  /** Spreads the refreshes evenly over their period, the address with the oldest announcement first. */
  #takeRefreshes(slice: Slice, now: number): void {
    if (!this.#refreshes) return
    const { refreshes } = this.budgets
    const gap = this.#refreshGapMs()
    this.#refreshedAt = Math.max(this.#refreshedAt, now - Math.max(gap, REFRESH_DEBT_MS))
    while (this.#refreshedAt + gap <= now && refreshes.has(1)) {
      if (!this.#takeTurn(first(this.#idle)!, slice, now, 1)) break
      refreshes.spend(1)
      this.#refreshedAt += gap
    }
  }

  #spend(frames: number, slice: Slice): boolean {
    if (frames > slice.room || !this.budgets.frames.spend(frames)) return false
    slice.room -= frames
    return true
  }

  /** Returns false if the address has to wait for the budget or the next slice. */
  #takeTurn(queued: QueuedAddress, slice: Slice, now: number, frames: number): boolean {
    const { entry } = queued
    const { link } = this
    if (this.#options.mayAnnounce(entry, link)) {
      if (!this.#spend(frames, slice)) return false
      const isProbe = entry.isAlone && queued.roundsLeft === 0
      if (!isProbe) slice.sends.push({ entry, link, frames })
      if (isProbe || PROBING_ROUNDS.includes(ROUNDS - queued.roundsLeft + 1)) {
        this.addProbe({ kind: 'probe', entry, link, to: undefined })
      }
    }
    queued.roundsLeft = Math.max(0, queued.roundsLeft - 1)
    queued.dueAt = queued.roundsLeft > 0 ? now + ROUND_MS : 0
    if (this.#idle.size === 0) this.#refreshedAt = now
    move(queued, queued.roundsLeft > 0 ? this.#repeats : this.#idle)
    return true
  }

  get #refreshes(): boolean {
    return this.#options.refreshEveryMs > 0 && this.#idle.size > 0
  }

  /** Time between the refreshes of two addresses. */
  #refreshGapMs(): number {
    return this.#options.refreshEveryMs / this.#idle.size
  }
}

const first = (queue: Queue): QueuedAddress | undefined => queue.values().next().value

function move(queued: QueuedAddress, to: Queue): void {
  const { text } = queued.entry.address
  queued.queue.delete(text)
  to.set(text, queued)
  queued.queue = to
}

/** The budget allows a burst of what it grants in this time. */
const BURST_SECONDS = 0.05
/** An ARP announcement consists of two frames, which leave together. */
const BURST_MIN = 2
/** A wait for single packets would need a timer for each. */
const WAIT_MIN_MS = 10

/** A token bucket: limits how many packets leave a card in a second. */
export class PacketBudget {
  readonly #perMs: number
  readonly #burst: number
  #tokens: number
  #filledAt = Number.NEGATIVE_INFINITY

  constructor(packetsPerSecond: number) {
    assert(packetsPerSecond > 0, `a budget of ${packetsPerSecond} packets per second sends nothing`)
    this.#perMs = packetsPerSecond / 1000
    this.#burst = Math.max(BURST_MIN, packetsPerSecond * BURST_SECONDS)
    this.#tokens = this.#burst
  }

  refill(now: number): void {
    // A clock that jumps back neither adds nor removes tokens.
    const elapsed = Math.max(0, now - this.#filledAt)
    this.#tokens = Math.min(this.#burst, this.#tokens + elapsed * this.#perMs)
    this.#filledAt = now
  }

  has(packets: number): boolean {
    return this.#tokens >= packets
  }

  spend(packets: number): boolean {
    if (!this.has(packets)) return false
    this.#tokens -= packets
    return true
  }

  /** When the budget allows a whole announcement. */
  readyAt(now: number): number {
    if (this.#tokens >= BURST_MIN) return now
    // 1 µs more than computed, because rounding may leave the tokens a hair short at the exact time.
    return now + Math.max(WAIT_MIN_MS, (BURST_MIN - this.#tokens) / this.#perMs + 0.001)
  }
}
