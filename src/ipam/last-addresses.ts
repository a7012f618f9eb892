// Pure. Remembers the addresses that Services had last. A Service that comes back within the life of the controller gets
// them again if they are free: its pool was away, its type was changed for a moment, or it was deleted and created again.

import { listChange, placeOf } from '../config/incremental/sorted-lists.ts'
import { compareText } from '../config/problem.ts'
import type { ServiceDecision } from './decision.ts'

/** More Services than this lose their addresses only when everything is deleted. */
const GONE_MAX = 10_000

type Decisions = readonly ServiceDecision[]

const byKey = (a: { readonly key: string }, b: { readonly key: string }): number =>
  compareText(a.key, b.key)

export class LastAddresses {
  #decisions: Decisions = []
  /** Services that have no address now, by key. The one that lost its addresses last comes last. */
  readonly #gone = new Map<string, readonly string[]>()

  of(key: string): readonly string[] {
    const last = this.#decisions[placeOf({ key }, this.#decisions, byKey)]
    const addresses = last?.key === key ? last.addresses : []
    return addresses.length > 0 ? addresses : (this.#gone.get(key) ?? [])
  }

  /** Takes the decisions of a new plan, which are sorted by key. */
  note(decisions: Decisions): void {
    const { gone, fresh } = listChange(this.#decisions, decisions)
    const served = new Set(
      fresh.flatMap((decision) => (decision.addresses.length > 0 ? decision.key : [])),
    )
    for (const before of gone) {
      if (before.addresses.length > 0 && !served.has(before.key)) this.#remember(before)
    }
    this.#decisions = decisions
  }

  #remember({ key, addresses }: ServiceDecision): void {
    this.#gone.delete(key)
    this.#gone.set(key, addresses)
    const [oldest] = this.#gone.keys()
    if (this.#gone.size > GONE_MAX && oldest !== undefined) this.#gone.delete(oldest)
  }
}
