// Pure. The gratuitous announcements of one interface: which address comes next, and whether the packet
// budget allows it. Addresses move between three queues, each sorted by time:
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
 * A refresh helps only neighbors that missed the whole burst, so it is one frame, and the LAN gets at most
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
}
/** A map keeps the order of insertion, and an address can leave it from the middle. */
type Queue = Map<string, QueuedAddress>

/** An ARP announcement is a request and a reply (arp.ts), an NDP announcement one advertisement. */
export const framesOf = (entry: AddressEntry): number => (entry.address.family === 4 ? 2 : 1)

export interface LinkQueueOptions {
  /** Period of the refreshes; 0: no refreshes. */
  readonly refreshEveryMs: number
  readonly packetsPerSecond: number
}

export class LinkQueue {
  link: AnsweringLink
  readonly #budget: PacketBudget
  readonly #refreshEveryMs: number
  readonly #all = new Map<string, QueuedAddress>()
  readonly #fresh: Queue = new Map()
  readonly #repeats: Queue = new Map()
  readonly #idle: Queue = new Map()
  readonly #held: Queue = new Map()
  /** By their text, so that equal ones leave once. */
  readonly #messages = new Map<string, Message>()
  #refreshedAt = 0

  constructor(link: AnsweringLink, { refreshEveryMs, packetsPerSecond }: LinkQueueOptions) {
    this.link = link
    this.#budget = new PacketBudget(packetsPerSecond)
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

  /** Adds messages that the budget allows, at most `room` frames, and returns the number of frames. */
  takeMessages(messages: Message[], now: number, room: number): number {
    this.#budget.refill(now)
    let frames = 0
    for (const [key, message] of this.#messages) {
      if (frames >= room || !this.#budget.spend(1)) break
      frames += 1
      this.#messages.delete(key)
      messages.push({ ...message, link: this.link })
    }
    return frames
  }

  /** Adds announcements that are due and allowed, at most `room` frames, and returns the number of frames. */
  take(sends: Announcement[], now: number, room: number): number {
    this.#budget.refill(now)
    const frames = this.#takeFrom(this.#fresh, sends, now, room)
    const more = this.#takeFrom(this.#repeats, sends, now, room - frames)
    return frames + more + this.#takeRefreshes(sends, now, room - frames - more)
  }

  /** When to take again. `Infinity`: not before something changes. */
  nextAt(now: number): number {
    const dueAt = Math.min(
      this.#fresh.size + this.#messages.size > 0 ? now : Number.POSITIVE_INFINITY,
      first(this.#repeats)?.dueAt ?? Number.POSITIVE_INFINITY,
      this.#refreshes
        ? this.#refreshedAt + Math.max(this.#refreshGapMs(), REFRESH_WAKE_MS)
        : Number.POSITIVE_INFINITY,
    )
    return Math.max(dueAt, this.#budget.readyAt(now))
  }

  #takeFrom(queue: Queue, sends: Announcement[], now: number, room: number): number {
    let frames = 0
    for (const queued of queue.values()) {
      const cost = framesOf(queued.entry)
      if (queued.dueAt > now || frames + cost > room || !this.#budget.spend(cost)) break
      frames += cost
      this.#send(queued, sends, now, cost)
    }
    return frames
  }

  /** Spreads the refreshes evenly over their period, the address with the oldest announcement first. */
  #takeRefreshes(sends: Announcement[], now: number, room: number): number {
    if (!this.#refreshes) return 0
    const gap = this.#refreshGapMs()
    this.#refreshedAt = Math.max(this.#refreshedAt, now - Math.max(gap, REFRESH_DEBT_MS))
    let frames = 0
    while (this.#refreshedAt + gap <= now) {
      if (frames >= room || !this.#budget.spend(1)) break
      frames += 1
      this.#refreshedAt += gap
      this.#send(first(this.#idle)!, sends, now, 1)
    }
    return frames
  }

  #send(queued: QueuedAddress, sends: Announcement[], now: number, frames: number): void {
    const { entry } = queued
    sends.push({ entry, link: this.link, frames })
    if (PROBING_ROUNDS.includes(ROUNDS - queued.roundsLeft + 1)) {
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
    return Math.max(this.#refreshEveryMs / this.#idle.size, 1000 / REFRESHES_PER_SECOND)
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

/** A token bucket: limits how many packets leave an interface in a second. */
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

  spend(packets: number): boolean {
    if (this.#tokens < packets) return false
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
