// Follows the routes that a neighbor receives, with times: its current table, when each route arrived or was
// withdrawn, and all events after a given point. Each call reads only new events, so waiting stays cheap with
// many routes.

import { type UntilOptions, until } from '../../../tools/lab/until.ts'
import type { Announced } from './bgp-update.ts'
import type { ReceiverEvent } from './receiver.ts'
import type { Witness } from './witness.ts'

export interface Heard {
  /** When the current announcement arrived. */
  readonly at: number
  readonly route: Announced
}

const PATIENCE: UntilOptions = { timeoutMs: 180_000, everyMs: 3 }

export class Hearing {
  /** The node's address. */
  readonly peer: string
  readonly #witness: Witness
  readonly #table = new Map<string, Heard>()
  readonly #withdrawnAt = new Map<string, number>()
  #read = 0
  #isUp = false
  #sessions = 0
  #lastUpdateAt = 0

  constructor(witness: Witness, peer: string) {
    this.#witness = witness
    this.peer = peer
  }

  /** The routes that the same neighbor receives from another address. */
  from(peer: string): Hearing {
    return new Hearing(this.#witness, peer)
  }

  get table(): ReadonlyMap<string, Heard> {
    this.#catchUp()
    return this.#table
  }

  get isUp(): boolean {
    this.#catchUp()
    return this.#isUp
  }

  /** The number of sessions so far, including the current one. */
  get sessions(): number {
    this.#catchUp()
    return this.#sessions
  }

  /** When the latest UPDATE arrived, by the receiver's clock. */
  get lastUpdateAt(): number {
    this.#catchUp()
    return this.#lastUpdateAt
  }

  async established(): Promise<void> {
    await until('the session is established', () => this.isUp, PATIENCE)
  }

  async closed(): Promise<void> {
    await until('the session is closed', () => !this.isUp, PATIENCE)
  }

  /** Waits for a route, and resolves with the time of its UPDATE. */
  async hears(prefix: string, fits: (route: Announced) => boolean = () => true): Promise<number> {
    const heard = () => {
      const found = this.table.get(prefix)
      return found && fits(found.route) && found.at
    }
    return await until(`the neighbour receives ${prefix}`, heard, PATIENCE)
  }

  async hearsWithdrawn(prefix: string): Promise<number> {
    const what = `the neighbour receives the withdrawal of ${prefix}`
    const gone = () => !this.table.has(prefix) && this.#withdrawnAt.get(prefix)
    return await until(what, gone, PATIENCE)
  }

  /** Waits until the table has this many routes, and resolves with the time of the latest UPDATE. */
  async counts(routes: number): Promise<number> {
    const what = `the neighbour has ${routes} routes`
    await until(what, () => this.table.size === routes, PATIENCE).catch((cause: unknown) => {
      throw new Error(`the neighbour has ${this.table.size} routes, not ${routes}`, { cause })
    })
    return this.#lastUpdateAt
  }

  async countsMoreThan(routes: number): Promise<void> {
    await until(`more than ${routes} routes`, () => this.table.size > routes, PATIENCE)
  }

  /** The current position in the list of events, for `since` and `told`. */
  mark(): number {
    return this.#witness.events.length
  }

  /** All events after the mark, from every node, including closed sessions. */
  since(mark: number): ReceiverEvent[] {
    return this.#witness.events.slice(mark).filter((event) => event.event !== 'listening')
  }

  /** This node's updates after the mark, as `+prefix` and `-prefix`, and the events of its session. */
  told(mark: number): string[] {
    return this.since(mark)
      .filter((event) => 'peer' in event && event.peer === this.peer)
      .flatMap(linesOf)
  }

  #catchUp(): void {
    const { events } = this.#witness
    while (this.#read < events.length) this.#take(events[this.#read++]!)
  }

  #take(event: ReceiverEvent): void {
    if (!('peer' in event) || event.peer !== this.peer) return
    if (event.event === 'established') {
      this.#isUp = true
      this.#sessions++
    } else if (event.event === 'closed') {
      this.#isUp = false
      this.#table.clear()
    } else if (event.event === 'update') {
      this.#lastUpdateAt = event.at
      for (const prefix of event.withdrawn) {
        this.#table.delete(prefix)
        this.#withdrawnAt.set(prefix, event.at)
      }
      for (const route of event.announced) this.#table.set(route.prefix, { at: event.at, route })
    }
  }
}

function linesOf(event: ReceiverEvent): string[] {
  // It ends the first routes of a session, and may arrive late. A new session shows as `established`.
  if (event.event === 'end-of-rib') return []
  if (event.event !== 'update') return [event.event]
  const announced = event.announced.map(({ prefix }) => `+${prefix}`)
  return [...announced, ...event.withdrawn.map((prefix) => `-${prefix}`)]
}
