// Pure. Remembers the addresses that this leader gave lately, in case they turn out to belong to another Service or to a machine.
// An address that the controller chose is on trial until a node has announced it. A new leader knows no trial, and moves nothing.

import type { Pool } from '../config/config.ts'
import { type Address, parseAddress } from '../net/address.ts'
import type { ServiceDecision } from './decision.ts'
import type { ForeignAddress } from './foreign-addresses.ts'
import { type PoolIndex, poolHolding } from './pool-index.ts'

/** After this time the API server has given up every write of an earlier leader, and the address counts as in use. */
const GIVEN_MS = 60_000

/** A node may answer on one interface, or send a route, a moment before it reports a machine on another interface. */
const PROBED_MS = 10_000

/** The searches skip the address of a machine for so long. It may be a laptop that leaves. */
const TAKEN_MS = 3_600_000

/** A machine with more addresses than these is probably a switch or a router that answers for all of them. */
const ADDRESSES_OF_MACHINE_MAX = 2

/** A switch could also answer with another hardware address each time. */
const MOVES_MAX = 5

export interface GivenAddresses {
  readonly fresh: readonly string[]
  readonly at: number
  /** The pools of that plan. */
  readonly pools: readonly Pool[]
}

export interface AddressTrial {
  readonly identity: string
  readonly addresses: readonly string[]
  /** How often the Service has left an address to a machine. */
  moves: number
  /** When a node began to announce the Service. */
  announcedAt?: number
  /** A node has answered for it on layer 2. */
  hasAnswered?: true
}

/** `gone`: the Service is deleted, or names its address now. `routed`: a node may have sent its route. */
export type TrialState = 'gone' | 'waiting' | 'routed' | 'answered'

export class RecentGifts {
  /** By key. The latest come last. */
  readonly #given = new Map<string, GivenAddresses>()
  /** By key. */
  readonly trials = new Map<string, AddressTrial>()
  /** By address: the machines to which a Service has left it. */
  readonly #taken = new Map<string, { readonly mac: string; readonly until: number }>()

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

  /** Takes a decision with fresh addresses. `chosen` are those of them that nobody has named, reserved or had before. */
  note(
    { key, identity, fresh }: ServiceDecision,
    chosen: readonly string[],
    { at, pools }: Omit<GivenAddresses, 'fresh'>,
  ): void {
    this.#given.delete(key)
    this.#given.set(key, { fresh, at, pools })
    const before = this.trials.get(key)
    const { addresses = [], moves = 0 } = before?.identity === identity ? before : {}
    // The other address of a dual-stack Service stays on trial.
    const all = [...new Set([...addresses, ...chosen])]
    if (chosen.length > 0) this.trials.set(key, { identity, addresses: all, moves })
  }

  /** Begins a pass. */
  follow(now: number, stateOf: (key: string, trial: AddressTrial) => TrialState): void {
    for (const [key, { at }] of this.#given) {
      if (now - at < GIVEN_MS) break
      this.#given.delete(key)
    }
    for (const [address, { until }] of this.#taken) if (until <= now) this.#taken.delete(address)
    for (const [key, trial] of this.trials) {
      const state = stateOf(key, trial)
      if (state !== 'waiting') trial.announcedAt ??= now
      if (state === 'answered') trial.hasAnswered = true
      if (state === 'gone' || now >= (trial.announcedAt ?? Infinity) + PROBED_MS)
        this.trials.delete(key)
    }
  }

  /** Returns whether the Service may leave the address to this machine, and counts the move if so. */
  leaveToMachine(trial: AddressTrial, address: Address, mac: string, now: number): boolean {
    const others = [...this.#taken].filter(([text, by]) => by.mac === mac && text !== address.text)
    if (others.length >= ADDRESSES_OF_MACHINE_MAX || trial.moves >= MOVES_MAX) return false
    this.#taken.set(address.text, { mac, until: now + TAKEN_MS })
    trial.moves++
    return true
  }

  /** The addresses that Services have left to machines. */
  takenIn(index: PoolIndex): ForeignAddress[] {
    return [...this.#taken.keys()].flatMap((text) => {
      const address = parseAddress(text)!
      const pool = poolHolding(index, address)
      return pool ? { address, pool } : []
    })
  }
}
