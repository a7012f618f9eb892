// Pure. Decides what to do when another machine claims an address that this node keeps: when to defend the
// address, when to ask the machine, and when to report a conflict. other-owners.ts decides to whom this node
// yields.
//
// A claim is no proof of a conflict, because a move of the address between two nodes looks the same for a
// moment:
//
//   claim ── 0.5 s ──▶ Defend the address, if this node still announces it. By then the nodes have agreed on a move.
//                      Another speaker is told that this node has the better rank. It falls silent.
//         ── 0.85 s ─▶ Report the conflict, if all other nodes have been alive for a while.
//                      Otherwise ask the machine. It may be a node that was cut off: such a node takes itself
//                      for the only one, claims every address when it is back, and gives them up a moment later.
//                      ── it claims the address again ─ 0.85 s ─▶ Report the conflict.
//                      ── it is silent ───────────────▶ Wait for its next claim. Report its third series of claims.
//
// After this node began to announce an address, it first gives the previous owner two seconds to notice, and then asks it.
// After other nodes believed that this one was dead, they get five seconds to give back what they took over.
//
// The classes change in place, because a flood of claims must cost as little as a flood of requests.

import type { GratuitousEvent } from '../announce/gratuitous.ts'
import type { Message } from '../announce/link-queue.ts'
import type { Mac } from '../wire/bytes.ts'
import type { HeardClaim } from './other-owners.ts'

/**
 * Two nodes agree on a move in less time. Until the defence, neighbors may send packets to the wrong
 * machine.
 */
export const DEFEND_AFTER_MS = 500
/**
 * RFC 5227 §2.4 (c): a host that never gives up its address does not defend it if the previous claim was less
 * than this ago. Otherwise two such hosts would lead the neighbors from one to the other for ever. The RFC asks
 * for 10 seconds, but speakers without a rank defend an address exactly that often.
 */
export const DEFEND_MS = 15_000
/** A speaker that is told this often and still claims the address does not hear this node. */
export const TELL_MAX = 3
const TELL_MS = 1_000
/**
 * Two nodes agree on a move in less time, and a conflict is still reported within a second of the first
 * claim.
 */
export const SETTLE_MS = 850
/** After this node began to announce an address, the previous owner may still claim it for this long. */
export const TAKEOVER_MS = 2_000
/** A claim this long after the first one begins a new series: perhaps the node was cut off again. */
export const SERIES_MS = 10_000
/** A node that is merely cut off now and then does not reach this number of series before it is forgotten. */
const SERIES_MAX = 3
/**
 * A conflict is reported again after this time if the machine still claims the address. The machine is asked
 * as often, because it may have no reason to speak by itself.
 */
export const REPORT_AGAIN_MS = 60_000
/** A machine that has been silent for this long is forgotten, and its conflict is over. */
export const QUIET_MS = 180_000
/** A node that has just come back may still have to learn which addresses it lost. */
export const CALM_AFTER_MS = 5_000
/** Bounds of memory for a LAN on which an attacker invents hardware addresses. */
export const CONTESTS_MAX = 256
export const CLAIMANTS_MAX = 8

export type ConflictEvent =
  | ({ readonly kind: 'claim' } & HeardClaim)
  /** Another speaker asks this node whether it has the address, because it is going to yield. */
  | ({ readonly kind: 'question' } & HeardClaim)
  /** This node no longer announces these addresses. */
  | { readonly kind: 'removed'; readonly addresses: Iterable<string> }
  /**
   * Says whether all nodes that could answer instead of this one are alive. Until the first such event: no.
   */
  | { readonly kind: 'nodes'; readonly allAlive: boolean }
  /**
   * Other nodes believed that this one was dead. A machine that claims an address may be the node that took
   * it over and now gives it back.
   */
  | { readonly kind: 'believed-dead' }
  | { readonly kind: 'tick' }

export type ConflictEffect =
  /** Report a new conflict, or an old one again. `claims` is the number of claims since the last report. */
  | ({ readonly kind: 'report'; readonly claims: number } & HeardClaim)
  | Extract<GratuitousEvent, { kind: 'defend' | 'contested' }>
  | Message
  /** Another speaker claims an address of this node, so the gossip may have lost it. */
  | { readonly kind: 'split' }
  /** A reported conflict is over, because the machine has been silent for QUIET_MS. */
  | ({ readonly kind: 'over' } & HeardClaim)

export interface ConflictStep {
  readonly effects: readonly ConflictEffect[]
  /** When the next tick is due. `Infinity`: not before the next event. */
  readonly nextAt: number
}

/** An address that other machines claim. */
interface Contest {
  readonly claimants: Map<Mac, Claimant>
  /**
   * Index of the link with the latest claim. The defence goes there, because only there it misled neighbors.
   */
  index: number
  /** When to defend the address. `Infinity`: no defence is due. */
  defendAt: number
  /** The latest claim that neighbors heard, too. */
  claimedAt: number
  defendedAt: number
}

const NOTHING: readonly ConflictEffect[] = []

export class Conflicts {
  /** By address. */
  readonly #contests = new Map<string, Contest>()
  #nextAt = Number.POSITIVE_INFINITY
  /** From this time on a claim cannot come from a node that was cut off. */
  #calmAt = Number.POSITIVE_INFINITY
  /** Until then other nodes may claim what they took over from this one. */
  #givenBackAt = Number.NEGATIVE_INFINITY

  step(event: ConflictEvent, now: number): ConflictStep {
    return { effects: this.#handle(event, now), nextAt: this.#nextAt }
  }

  #handle(event: ConflictEvent, now: number): readonly ConflictEffect[] {
    switch (event.kind) {
      case 'claim':
        return this.#claim(event, now)
      case 'question':
        return this.#haveLastWord(event, now)
      case 'removed':
        for (const address of event.addresses) this.#contests.delete(address)
        return NOTHING
      case 'nodes':
        if (!event.allAlive) this.#calmAt = Number.POSITIVE_INFINITY
        else if (this.#calmAt === Number.POSITIVE_INFINITY) this.#calmAt = now + CALM_AFTER_MS
        return NOTHING
      case 'believed-dead':
        this.#excuseCandidates(now + CALM_AFTER_MS)
        return NOTHING
      case 'tick':
        return this.#tick(now)
    }
  }

  #excuseCandidates(until: number): void {
    this.#givenBackAt = until
    if (this.#calmAt !== Number.POSITIVE_INFINITY) this.#calmAt = until
    for (const { claimants } of this.#contests.values())
      for (const claimant of claimants.values()) claimant.excuse(until)
  }

  #claim(claim: HeardClaim, now: number): readonly ConflictEffect[] {
    const address = claim.entry.address.text
    const opened = this.#contests.has(address) ? NOTHING : this.#open(address)
    const contest = this.#contests.get(address)!
    // The one with the latest claim stands last.
    this.#contests.delete(address)
    this.#contests.set(address, contest)
    this.#planDefence(contest, claim, now)
    const known = contest.claimants.get(claim.mac)
    // The first claimants stay: they are more likely to be real machines than later, invented ones.
    if (!known && contest.claimants.size >= CLAIMANTS_MAX) return opened
    const claimant = known ?? new Claimant(claim, now)
    contest.claimants.set(claim.mac, claimant)
    const isReportDue = claimant.hear(claim, now)
    if (now < this.#givenBackAt) claimant.excuse(this.#givenBackAt)
    this.#wakeAt(Math.min(claimant.judgeAt, claimant.tellAt))
    return isReportDue ? [...opened, reportOn(claimant, now)] : opened
  }

  #planDefence(contest: Contest, { link, rank, isDirect }: HeardClaim, now: number): void {
    // No neighbor hears the answer to a question of this node.
    if (isDirect) return
    const isFirst = now >= contest.claimedAt + DEFEND_MS
    contest.index = link.index
    contest.claimedAt = now
    if (rank || !isFirst) return
    contest.defendAt = now + DEFEND_AFTER_MS
    this.#wakeAt(contest.defendAt)
  }

  /** The other speaker has led neighbors to itself, and is about to fall silent. */
  #haveLastWord({ entry, link, isDirect }: HeardClaim, now: number): readonly ConflictEffect[] {
    const address = entry.address.text
    const contest = this.#contests.get(address)
    if (!contest || !isDirect || contest.claimedAt <= contest.defendedAt) return NOTHING
    contest.defendedAt = now
    return [{ kind: 'defend', address, index: link.index }]
  }

  #tick(now: number): readonly ConflictEffect[] {
    if (now < this.#nextAt) return NOTHING
    this.#nextAt = Number.POSITIVE_INFINITY
    const effects: ConflictEffect[] = []
    for (const [address, contest] of this.#contests) {
      if (now >= contest.defendAt) {
        contest.defendedAt = now
        contest.defendAt = Number.POSITIVE_INFINITY
        effects.push({ kind: 'defend', address, index: contest.index })
      }
      for (const claimant of contest.claimants.values()) {
        this.#review(contest, claimant, now, effects)
      }
      this.#wakeAt(contest.defendAt)
      if (contest.claimants.size > 0) continue
      this.#contests.delete(address)
      effects.push({ kind: 'contested', address, isContested: false })
    }
    return effects
  }

  #review(
    { claimants }: Contest,
    claimant: Claimant,
    now: number,
    effects: ConflictEffect[],
  ): void {
    const { claim } = claimant
    if (now >= claimant.heardAt + QUIET_MS) {
      claimants.delete(claim.mac)
      if (claimant.isReported) effects.push({ ...claim, kind: 'over' })
      return
    }
    const { entry, link, mac } = claim
    if (now >= claimant.judgeAt) {
      const verdict = claimant.judge(now, { isCalm: now >= this.#calmAt })
      if (verdict === 'report') effects.push(reportOn(claimant, now))
      else effects.push({ kind: 'ask', entry, link, to: mac })
    }
    if (now >= claimant.tellAt) {
      claimant.noteTold(now)
      effects.push({ kind: 'tell', entry, link, to: mac }, { kind: 'split' })
    }
    this.#wakeAt(Math.min(claimant.judgeAt, claimant.tellAt, claimant.heardAt + QUIET_MS))
  }

  #open(address: string): readonly ConflictEffect[] {
    this.#contests.set(address, {
      claimants: new Map<Mac, Claimant>(),
      index: 0,
      defendAt: Number.POSITIVE_INFINITY,
      claimedAt: Number.NEGATIVE_INFINITY,
      defendedAt: Number.NEGATIVE_INFINITY,
    })
    const opened = { kind: 'contested', address, isContested: true } as const
    if (this.#contests.size <= CONTESTS_MAX) return [opened]
    const oldest = this.#contests.keys().next().value!
    this.#contests.delete(oldest)
    return [opened, { kind: 'contested', address: oldest, isContested: false }]
  }

  #wakeAt(at: number): void {
    this.#nextAt = Math.min(this.#nextAt, at)
  }
}

const reportOn = (claimant: Claimant, now: number): ConflictEffect => ({
  ...claimant.claim,
  kind: 'report',
  claims: claimant.report(now),
})

/** One machine that claims one address. */
class Claimant {
  claim: HeardClaim
  heardAt: number
  /** When to call `judge`. `Infinity`: not before the machine claims the address again. */
  judgeAt = Number.POSITIVE_INFINITY
  #state: 'waiting' | 'excused' | 'probed' | 'insisting' | 'reported' = 'waiting'
  /** Number of claims since the last report. */
  #claims = 0
  #series = 0
  #seriesAt = Number.NEGATIVE_INFINITY
  #reportedAt = Number.NEGATIVE_INFINITY

  /** When to tell another speaker that this node has the address. `Infinity`: not before its next claim. */
  tellAt = Number.POSITIVE_INFINITY
  #toldAt = Number.NEGATIVE_INFINITY
  #tells = 0

  constructor(claim: HeardClaim, now: number) {
    this.claim = claim
    this.heardAt = now
  }

  noteTold(now: number): void {
    this.#tells += 1
    this.#toldAt = now
    this.tellAt = Number.POSITIVE_INFINITY
  }

  get isReported(): boolean {
    return this.#state === 'reported'
  }

  /** Notes a claim and returns whether a report is due at once. */
  hear(claim: HeardClaim, now: number): boolean {
    this.#claims += 1
    this.heardAt = now
    // A flood of equal claims keeps the first object instead of replacing it each time.
    if (this.claim.entry !== claim.entry || this.claim.link !== claim.link) this.claim = claim
    if (claim.rank && this.#tells < TELL_MAX && this.tellAt === Number.POSITIVE_INFINITY) {
      this.tellAt = Math.max(now + DEFEND_AFTER_MS, this.#toldAt + TELL_MS)
    }
    if (this.#state === 'reported') return now >= this.#reportedAt + REPORT_AGAIN_MS
    if (now >= this.#seriesAt + SERIES_MS) {
      this.#beginSeries(now)
      return false
    }
    // A node that was merely cut off gives the address up when it hears the probe. This machine did not.
    if (this.#state === 'probed') {
      this.#state = 'insisting'
      this.judgeAt = now + SETTLE_MS
    }
    return false
  }

  /** It may have taken the address over from this node, and gives it back by then. */
  excuse(until: number): void {
    if (this.#state === 'reported' || this.judgeAt === Number.POSITIVE_INFINITY) return
    this.#state = 'excused'
    this.#series = 0
    this.#seriesAt = until
    this.judgeAt = until
  }

  /** Decides at `judgeAt`, if this node still announces the address. */
  judge(now: number, { isCalm }: { readonly isCalm: boolean }): 'report' | 'probe' {
    if (this.#state === 'reported') {
      this.judgeAt = now + REPORT_AGAIN_MS
      return 'probe'
    }
    const isKnown = isCalm || this.#series >= SERIES_MAX
    // The previous owner may have claimed the address until it noticed the move. An answer would prove a conflict.
    const isOfMove = this.heardAt < this.claim.entry.sinceMs + TAKEOVER_MS
    if (this.#state === 'insisting') return 'report'
    if (this.#state === 'waiting' && isKnown && !isOfMove) return 'report'
    this.#state = 'probed'
    this.judgeAt = Number.POSITIVE_INFINITY
    return 'probe'
  }

  /** Returns the number of claims since the last report. */
  report(now: number): number {
    const claims = this.#claims
    this.#claims = 0
    this.#state = 'reported'
    this.#reportedAt = now
    this.judgeAt = now + REPORT_AGAIN_MS
    return claims
  }

  #beginSeries(now: number): void {
    this.#state = 'waiting'
    this.#series += 1
    this.#seriesAt = now
    this.judgeAt = Math.max(now + SETTLE_MS, this.claim.entry.sinceMs + TAKEOVER_MS)
  }
}
