// Pure. Which addresses to join, and when. The speaker knows the addresses of the other speakers' Pods. Those
// that are no members are joined a few at a time, because the first answer names most of the others. Joins are
// also the only way in which two halves of a ring become one again after they have forgotten each other.
import { backoffMs } from '../tasks/backoff.ts'

interface Seed {
  readonly address: string
  failures: number
  dueAt: number
  isAsked: boolean
  wasMember: boolean
}

/** Enough that a dead address does not delay the others; few, because a table may be large. */
const ASKED_MAX = 4
/** MetalLB joins at this interval, after successes and failures alike. */
const JOIN_EVERY_MS = 60_000
const BACKOFF = { firstMs: 1_000, maxMs: JOIN_EVERY_MS }
/**
 * The node is reachable, and no speaker listens at this address: it has not started, and will join by itself, or it
 * gossips from another address than its Pod's.
 */
const REJECTED_BACKOFF = { firstMs: 1_000, maxMs: 16 * JOIN_EVERY_MS }
/** When a link comes back, a switch may need some seconds until it forwards packets. */
const HURRY_AFTER_MS = [0, 250, 500, 1_000, 3_000, 10_000]
const HURRY_EVERY_MS = 1_000
const HURRY_EVERY_MAX_MS = 30_000
const HURRY_FORGOTTEN_MS = 60_000
/** A member that was just lost is restarting or dead, so an earlier join would be in vain. */
const LOST_MS = 5_000

export class Seeds {
  readonly #random: () => number
  readonly #pauseMaxMs: number
  /** The times at which to join all seeds again. */
  #hurries: readonly number[] = []
  #hurriedAt = Number.NEGATIVE_INFINITY
  #hurryEveryMs = 0
  /**
   * Another member has this one's table. Until then, members are joined as well: one that takes this member for
   * the process before its restart announces itself, but never asks for the table.
   */
  #hasJoined = false
  #seeds = new Map<string, Seed>()

  constructor(random: () => number, pauseMaxMs = Number.POSITIVE_INFINITY) {
    this.#pauseMaxMs = pauseMaxMs
    this.#random = random
  }

  /** Replaces the addresses. Keeps the state of those that stay. */
  set(addresses: readonly string[], now: number): void {
    const before = this.#seeds
    this.#seeds = new Map()
    for (const address of addresses) {
      const fresh = { address, failures: 0, dueAt: now, isAsked: false, wasMember: false }
      this.#seeds.set(address, before.get(address) ?? fresh)
    }
  }

  /** Joins all addresses again, as after a start: this member left, and has forgotten all others. */
  restart(now: number): void {
    this.#hasJoined = false
    for (const seed of this.#seeds.values()) seed.wasMember = false
    this.#startOver(now)
  }

  /** The addresses to join now. Report each as `answered` or `failed`. */
  take(members: ReadonlySet<string>, now: number): string[] {
    this.#noteMembers(members, now)
    if (this.#isHurryDue(now)) this.#startOver(now)
    const due = [...this.#waiting(members)].filter(({ dueAt }) => dueAt <= now)
    const taken = this.#shuffled(due).slice(0, this.#freeSlots())
    for (const seed of taken) seed.isAsked = true
    return taken.map(({ address }) => address)
  }

  /** When to call `take` again. Also call it after each report and when the members change. */
  nextAt(members: ReadonlySet<string>): number {
    const isLost = this.#seeds.keys().some((address) => !members.has(address))
    let at = (isLost ? this.#hurries[0] : undefined) ?? Number.POSITIVE_INFINITY
    if (this.#freeSlots() === 0) return at
    for (const { dueAt } of this.#waiting(members)) at = Math.min(at, dueAt)
    return at
  }

  /** The address may still be no member: it rejected the table, or its member has another address. */
  answered(address: string, now: number): void {
    this.#hasJoined = true
    this.#settle(address, (seed) => {
      seed.failures = 0
      seed.dueAt = now + Math.min(JOIN_EVERY_MS, this.#pauseMaxMs)
    })
  }

  /**
   * Joins all seeds that are no members at once: earlier failures say nothing about a network that is back. This may be
   * called for each sign of a split, so calls in a row count less and less often.
   */
  hurry(now: number): void {
    const sinceMs = now - this.#hurriedAt
    if (sinceMs < this.#hurryEveryMs) return
    const isRepeated = sinceMs < HURRY_FORGOTTEN_MS
    this.#hurryEveryMs = isRepeated
      ? Math.min(HURRY_EVERY_MAX_MS, 2 * this.#hurryEveryMs)
      : HURRY_EVERY_MS
    this.#hurriedAt = now
    this.#hurries = HURRY_AFTER_MS.map((ms) => now + ms)
  }

  failed(address: string, now: number, isRejected = false): void {
    this.#settle(address, (seed) => {
      seed.failures++
      const backoff = isRejected ? REJECTED_BACKOFF : BACKOFF
      seed.dueAt = now + this.#spread(Math.min(backoffMs(backoff, seed.failures), this.#pauseMaxMs))
    })
  }

  #isHurryDue(now: number): boolean {
    const left = this.#hurries.filter((at) => at > now)
    const isDue = left.length < this.#hurries.length
    this.#hurries = left
    return isDue
  }

  /** Also forgets joins under way: they may have started while the link was down, and would wait in vain. */
  #startOver(now: number): void {
    for (const seed of this.#seeds.values()) {
      Object.assign(seed, { failures: 0, dueAt: now, isAsked: false })
    }
  }

  #settle(address: string, settle: (seed: Seed) => void): void {
    const seed = this.#seeds.get(address)
    if (!seed) return
    seed.isAsked = false
    settle(seed)
  }

  #freeSlots(): number {
    const asked = this.#seeds.values().filter(({ isAsked }) => isAsked)
    return Math.max(0, ASKED_MAX - [...asked].length)
  }

  #noteMembers(members: ReadonlySet<string>, now: number): void {
    for (const seed of this.#seeds.values()) {
      const isMember = members.has(seed.address)
      if (seed.wasMember && !isMember) seed.dueAt = now + this.#spread(LOST_MS)
      if (isMember && !seed.wasMember) seed.failures = 0
      seed.wasMember = isMember
    }
  }

  #waiting(members: ReadonlySet<string>): IteratorObject<Seed> {
    const isOpen = (address: string) => !this.#hasJoined || !members.has(address)
    return this.#seeds.values().filter(({ address, isAsked }) => !isAsked && isOpen(address))
  }

  /** All members lose the same one at the same time, and should not all join it at the same time. */
  #spread(ms: number): number {
    return ms * (0.5 + this.#random() / 2)
  }

  #shuffled(seeds: readonly Seed[]): readonly Seed[] {
    return seeds
      .map((seed) => ({ seed, at: this.#random() }))
      .sort((a, b) => a.at - b.at)
      .map(({ seed }) => seed)
  }
}
