// Pure. Remembers the addresses that Services had last. A Service that comes back within the life of the controller gets
// them again if they are free: its pool was away, its type was changed for a moment, or it was deleted and created again.
// Also remembers when the controller gave them, in case they turn out to belong to another Service.

import type { Pool } from '../config/config.ts'
import { listChange } from '../config/incremental/sorted-lists.ts'
import { decisionAt, type ServiceDecision } from './decision.ts'

/** More Services than this lose their addresses only when everything is deleted. */
const GONE_MAX = 10_000

/** After this time the API server has given up every write of an earlier leader, and the address counts as in use. */
const GIVEN_MS = 60_000

type Decisions = readonly ServiceDecision[]

export interface GivenAddresses {
  readonly fresh: readonly string[]
  readonly at: number
  /** The pools of that plan. */
  readonly pools: readonly Pool[]
}

export class LastAddresses {
  #decisions: Decisions = []
  /** Services that have fewer addresses now, or none, by key. The one that lost its addresses last comes last. */
  readonly #gone = new Map<string, readonly string[]>()
  /** The addresses that the plans gave lately, by key. The latest come last. */
  readonly #given = new Map<string, GivenAddresses>()

  of(key: string): readonly string[] {
    const addresses = decisionAt(this.#decisions, key)?.addresses ?? []
    const before = this.#gone.get(key) ?? []
    return addresses.every((address) => before.includes(address)) ? before : addresses
  }

  /** When the controller gave the Service one of these addresses. Undefined if that is long ago. */
  givenAt(key: string, addresses: readonly string[], now: number): number | undefined {
    const given = this.#given.get(key)
    const isMeant = given?.fresh.some((address) => addresses.includes(address))
    return given && isMeant && now - given.at < GIVEN_MS ? given.at : undefined
  }

  /** The addresses that the Service got last, if that was after `time`. */
  givenAfter(key: string, time: number): GivenAddresses | undefined {
    const given = this.#given.get(key)
    return given && given.at > time ? given : undefined
  }

  /** The Services that got an address lately, and from other pools than these. */
  servedWithOther(pools: readonly Pool[]): string[] {
    const keys: string[] = []
    for (const [key, given] of this.#given) {
      if (given.pools === pools) break
      keys.push(key)
    }
    return keys
  }

  forgetTimes(): void {
    this.#given.clear()
  }

  /** Takes the decisions of a new plan, which are sorted by key. */
  note(decisions: Decisions, now: number, pools: readonly Pool[]): void {
    const { gone, fresh } = listChange(this.#decisions, decisions)
    const counts = new Map(fresh.map(({ key, addresses }) => [key, addresses.length]))
    for (const before of gone) {
      if (before.addresses.length > (counts.get(before.key) ?? 0)) this.#remember(before)
    }
    for (const { key, fresh: given } of fresh.filter((decision) => decision.fresh.length > 0)) {
      this.#given.delete(key)
      this.#given.set(key, { fresh: given, at: now, pools })
    }
    for (const [key, { at }] of this.#given) {
      if (now - at < GIVEN_MS) break
      this.#given.delete(key)
    }
    this.#decisions = decisions
  }

  #remember({ key, addresses }: ServiceDecision): void {
    this.#gone.delete(key)
    this.#gone.set(key, addresses)
    if (this.#gone.size > GONE_MAX) this.#gone.delete(this.#gone.keys().next().value!)
  }
}
