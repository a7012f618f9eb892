// Pure. The gratuitous announcements of one interface: which address comes next, and whether the packet
// budget of its card allows it. Addresses move between three queues, each sorted by time:
//
//   fresh ── first round ──▶ repeats ── 1.1 s apart, last round ──▶ idle ── refresh ──▶ idle, at the end
//
// While another machine claims an address, it waits in `held` instead of `idle`: each refresh would lead the
// neighbors here, and the next frame of the other machine would lead them back.
//
// All rounds are the same time apart, so a queue stays sorted without a heap or a scan.
import assert from 'node:assert/strict'
import type { AddressEntry, AnsweringLink } from '../table.ts'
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

/** A frame for one machine, or a probe to all machines: `to` is undefined then. */
export interface Message extends AddressOnLink {
  /** A `probe` asks whether the machine has the address. A `claim` says that this node has it. */
  readonly kind: 'probe' | 'claim'
  readonly to: Mac | undefined
}

interface QueuedAddress {
  entry: AddressEntry
  /** Rounds still to send; 0 in the idle queue. */
  roundsLeft: number
  /** When the next round is due. It counts in `repeats` only. */
  dueAt: number
  queue: Queue
  /** Nothing is announced, until a new burst begins. */
  isHeld: boolean
  /** Another machine claims the address, so it is not refreshed. */
  isContested: boolean
  /** See the event `checking`. */
  isChecking?: boolean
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
export const URGENCIES = ['messages', 'fresh', 'repeats', 'refreshes'] as const
export type Urgency = (typeof URGENCIES)[number]

/** The frames of one step. */
export interface Slice {
  readonly sends: Announcement[]
  readonly messages: Message[]
  /** How many more frames fit. */
  room: number
}

export class LinkQueue {
  link: AnsweringLink
  budgets: StackBudgets
  readonly #refreshEveryMs: number
  readonly #all = new Map<string, QueuedAddress>()
  readonly #fresh: Queue = new Map()
  readonly #repeats: Queue = new Map()
  readonly #idle: Queue = new Map()
  readonly #held: Queue = new Map()
  /** By their text, so that equal ones leave once. */
  readonly #messages = new Map<string, Message>()
  #refreshedAt = 0

  /** `refreshEveryMs` is the period of the refreshes; 0: no refreshes. */
  constructor(link: AnsweringLink, budgets: StackBudgets, refreshEveryMs: number) {
    this.link = link
    this.budgets = budgets
    this.#refreshEveryMs = refreshEveryMs
  }

  /** Starts a burst of announcements if the address is new on this interface and not held. */
  put(entry: AddressEntry, isHeld = false): void {
    const { text } = entry.address
    const known = this.#all.get(text)
    if (known) {
      known.entry = entry
      return
    }
    const queue = isHeld ? this.#held : this.#fresh
    const queued = { entry, roundsLeft: ROUNDS, dueAt: 0, queue, isHeld, isContested: false }
    this.#all.set(text, queued)
    queue.set(text, queued)
  }

  remove(text: string): void {
    this.#all.get(text)?.queue.delete(text)
    this.#all.delete(text)
  }

  /** Forgets every address, so that `put` announces each as new. */
  clear(): void {
    const queues = [this.#fresh, this.#repeats, this.#idle, this.#held]
    for (const map of [this.#all, this.#messages, ...queues]) map.clear()
  }

  /** Announces the address no more, until `announce`. */
  hold(text: string): void {
    const queued = this.#all.get(text)
    if (!queued) return
    queued.isHeld = true
    move(queued, this.#held)
  }

  /** Starts a whole burst. */
  announce(text: string): void {
    const queued = this.#all.get(text)
    if (queued) this.#startBurst(queued)
  }

  /** An address that another machine claims is not refreshed. A burst goes on. */
  setContested(text: string, isContested: boolean): void {
    const queued = this.#all.get(text)
    if (!queued) return
    queued.isContested = isContested
    if (isContested && queued.queue === this.#idle) move(queued, this.#held)
    if (!isContested && queued.queue === this.#held && !queued.isHeld) move(queued, this.#idle)
  }

  setChecking(text: string, isChecking: boolean): void {
    const queued = this.#all.get(text)
    if (queued) queued.isChecking = isChecking
  }

  /** Sends one round at once. An address whose burst is still under way is left as it is. */
  announceOnce(text: string): void {
    const queued = this.#all.get(text)
    if (!queued || queued.isHeld || queued.roundsLeft > 0) return
    queued.roundsLeft = 1
    move(queued, this.#fresh)
  }

  /**
   * Starts a whole burst for each address. A burst that is under way starts over but keeps its pace, so that
   * frequent calls do not send more than one round in ROUND_MS.
   */
  announceAll(): void {
    for (const queued of this.#all.values()) if (!queued.isHeld) this.#startBurst(queued)
  }

  #startBurst(queued: QueuedAddress): void {
    queued.isHeld = false
    queued.roundsLeft = ROUNDS
    if (queued.queue !== this.#repeats) move(queued, this.#fresh)
  }

  /** Sends the message once, however often it is added before that. */
  addMessage(message: Message): void {
    const { kind, entry, to = '' } = message
    this.#messages.set(`${kind} ${entry.address.text} ${to}`, message)
  }

  /** Adds the frames of this kind that are due, and that the budgets and the slice allow. */
  take(urgency: Urgency, slice: Slice, now: number): void {
    if (urgency === 'messages') this.#takeMessages(slice)
    else if (urgency === 'refreshes') this.#takeRefreshes(slice, now)
    else this.#takeFrom(urgency === 'fresh' ? this.#fresh : this.#repeats, slice, now)
  }

  /** When to take again. `Infinity`: not before something changes. */
  nextAt(now: number): number {
    const refreshAt = this.#refreshes
      ? this.#refreshedAt + Math.max(this.#refreshGapMs(), REFRESH_WAKE_MS)
      : Number.POSITIVE_INFINITY
    const dueAt = Math.min(
      this.#fresh.size + this.#messages.size > 0 ? now : Number.POSITIVE_INFINITY,
      first(this.#repeats)?.dueAt ?? Number.POSITIVE_INFINITY,
      Math.max(refreshAt, this.budgets.refreshes.readyAt(now)),
    )
    return Math.max(dueAt, this.budgets.frames.readyAt(now))
  }

  #takeMessages(slice: Slice): void {
    for (const [key, message] of this.#messages) {
      if (!this.#spend(1, slice)) break
      this.#messages.delete(key)
      slice.messages.push({ ...message, link: this.link })
    }
  }

  #takeFrom(queue: Queue, slice: Slice, now: number): void {
    for (const queued of queue.values()) {
      const cost = framesOf(queued.entry)
      if (queued.dueAt > now || !this.#spend(cost, slice)) break
      this.#send(queued, slice, now, cost)
    }
  }

  /** Spreads the refreshes evenly over their period, the address with the oldest announcement first. */
  #takeRefreshes(slice: Slice, now: number): void {
    if (!this.#refreshes) return
    const { refreshes } = this.budgets
    const gap = this.#refreshGapMs()
    this.#refreshedAt = Math.max(this.#refreshedAt, now - Math.max(gap, REFRESH_DEBT_MS))
    while (this.#refreshedAt + gap <= now && refreshes.has(1) && this.#spend(1, slice)) {
      refreshes.spend(1)
      this.#refreshedAt += gap
      this.#send(first(this.#idle)!, slice, now, 1)
    }
  }

  #spend(frames: number, slice: Slice): boolean {
    if (frames > slice.room || !this.budgets.frames.spend(frames)) return false
    slice.room -= frames
    return true
  }

  #send(queued: QueuedAddress, { sends }: Slice, now: number, frames: number): void {
    const { entry } = queued
    sends.push({ entry, link: this.link, frames })
    if (!queued.isChecking && PROBING_ROUNDS.includes(ROUNDS - queued.roundsLeft + 1)) {
      this.addMessage({ kind: 'probe', entry, link: this.link, to: undefined })
    }
    queued.roundsLeft = Math.max(0, queued.roundsLeft - 1)
    queued.dueAt = queued.roundsLeft > 0 ? now + ROUND_MS : 0
    if (this.#idle.size === 0) this.#refreshedAt = now
    const last = queued.isContested ? this.#held : this.#idle
    move(queued, queued.roundsLeft > 0 ? this.#repeats : last)
  }

  get #refreshes(): boolean {
    return this.#refreshEveryMs > 0 && this.#idle.size > 0
  }

  /** Time between the refreshes of two addresses. */
  #refreshGapMs(): number {
    return this.#refreshEveryMs / this.#idle.size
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
