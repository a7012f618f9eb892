// Pure. Gives each claim of another machine to the part that decides about it: other-owners.ts if this node may
// have to yield, conflicts.ts if it keeps the address.
import { type ConflictEffect, type ConflictEvent, Conflicts } from './conflicts.ts'
import {
  OtherOwners,
  type OtherOwnersOptions,
  type OwnerEffect,
  type OwnerEvent,
} from './other-owners.ts'

export type ContestEvent = ConflictEvent | OwnerEvent
export type ContestEffect = ConflictEffect | OwnerEffect

export class Contests {
  readonly #options: OtherOwnersOptions
  readonly #conflicts = new Conflicts()
  readonly #owners: OtherOwners
  #conflictsNextAt = Number.POSITIVE_INFINITY
  #ownersNextAt = Number.POSITIVE_INFINITY

  constructor(options: OtherOwnersOptions) {
    this.#options = options
    this.#owners = new OtherOwners(options)
  }

  step(event: ContestEvent, now: number): { effects: readonly ContestEffect[]; nextAt: number } {
    const effects = this.#handle(event, now)
    return { effects, nextAt: Math.min(this.#conflictsNextAt, this.#ownersNextAt) }
  }

  #handle(event: ContestEvent, now: number): readonly ContestEffect[] {
    switch (event.kind) {
      case 'claim':
        // The answer of a router with proxy ARP to a question of this node says nothing about the address.
        if (event.isDirect && !event.rank && this.#options.isProxy?.(event.mac)) return []
        return this.#owners.concerns(event) ? this.#yield(event, now) : this.#keep(event, now)
      case 'put':
      case 'link':
      case 'link-gone':
        return this.#yield(event, now)
      case 'nodes':
      case 'believed-dead':
      case 'question':
        return this.#keep(event, now)
      case 'removed':
      case 'tick':
        return [...this.#keep(event, now), ...this.#yield(event, now)]
    }
  }

  #keep(event: ConflictEvent, now: number): readonly ConflictEffect[] {
    const { effects, nextAt } = this.#conflicts.step(event, now)
    this.#conflictsNextAt = nextAt
    return effects
  }

  #yield(event: OwnerEvent, now: number): readonly OwnerEffect[] {
    const { effects, nextAt } = this.#owners.step(event, now)
    this.#ownersNextAt = nextAt
    return effects
  }
}
