// Pure. The addresses that a search for a free one skips: those that are reserved in the spec of a pool, that a Service has
// lost, or that something else uses. Says which Service gets such an address first, and why another one does not get it.
import { matches } from '../api/fields/selector.ts'
import type { Reservation, RetainedAddress } from '../api/specs/ip-address-pool.ts'
import type { Pool } from '../config/config.ts'
import type { Address, Family } from '../net/address.ts'
import type { ForeignAddress } from './foreign-addresses.ts'
import { type PoolIndex, poolHolding, whyPoolRejects } from './pool-index.ts'
import type { AddressCause } from './reasons.ts'
import { type AddressRequest, ofFamily, wantedBy } from './request.ts'
import {
  endOfHold,
  keyOfOwner,
  NOT_YET_LOST,
  printRetained,
  type RetainedEntry,
} from './retained-entries.ts'

/** The addresses of one pool that wait for a Service. */
export interface OwnAddresses {
  readonly pool: Pool
  /** The best first. */
  readonly addresses: readonly Address[]
  /** Those of its reservation. The Service takes no other address of their families. */
  readonly reserved: readonly Address[]
}

export interface PoolReservation extends Reservation {
  readonly pool: Pool
}

/** In the order of the pools' names, and then as written. */
const reservationsIn = (pools: Iterable<Pool>): PoolReservation[] =>
  [...pools].flatMap((pool) => pool.reservations?.map((entry) => ({ ...entry, pool })) ?? [])

type Asking = Pick<AddressRequest, 'key' | 'namespace' | 'labels'>
type Owner = Pick<Reservation, 'namespace' | 'serviceName'>
/** The Services that use an address in this pass. */
type Users = readonly { readonly key: string }[]

export const isReservedFor = (reservation: Reservation, service: Asking): boolean =>
  reservation.serviceSelector
    ? reservation.namespace === service.namespace &&
      matches(reservation.serviceSelector, service.labels)
    : keyOfOwner(reservation) === service.key

/** The labels of a deleted Service are unknown. */
const mayBeReservedFor = (reservation: Reservation, owner: Owner): boolean =>
  reservation.namespace === owner.namespace &&
  (reservation.serviceName ?? owner.serviceName) === owner.serviceName

const printReservedFor = (reservation: Reservation): string =>
  reservation.serviceSelector
    ? `Services in ${reservation.namespace} with the labels ${reservation.serviceSelector.text || '(any)'}`
    : keyOfOwner(reservation)

/** Whether the settings of a pool let it give this Service new addresses. */
export const isOpenTo = (pool: Pool, request: AddressRequest): boolean =>
  !pool.disabled &&
  !whyPoolRejects(pool, request) &&
  request.count <= (pool.maxAddressesPerService ?? 1)

interface AddressOwners {
  readonly reservations: PoolReservation[]
  /** The entries with the hold `strict`, newest first. */
  readonly retained: RetainedEntry[]
  /** The same for `guarded`. */
  readonly guarded: RetainedEntry[]
  foreign?: ForeignAddress
}

interface AsideInPool {
  /** Each address is in the first of these three lists that fits. `retained` has only the hold `strict`. */
  readonly foreign: Address[]
  readonly reserved: Address[]
  readonly retained: Address[]
  /** The entries with the hold `strict`, by namespace. */
  readonly strict: Map<string, RetainedEntry[]>
  /** The lost addresses that a full pool gives out, by `lostListOf`. The one that is unused for the longest time comes first. */
  readonly lost: Map<string, Address[]>
  /** For the status of the pool. */
  stored: readonly RetainedAddress[]
}

/** No namespace has these names. */
export const OF_NO_NAMESPACE = ''
export const OF_ANY_NAMESPACE = '*'

/** `namespace` is the one for which the addresses are guarded. */
export const lostListOf = (family: Family, namespace: string): string => `${family} ${namespace}`

const emptyPool = (): AsideInPool => ({
  foreign: [],
  reserved: [],
  retained: [],
  strict: new Map(),
  lost: new Map(),
  stored: [],
})

export class SetAside {
  readonly reservations: readonly PoolReservation[]
  readonly #owners = { 4: new Map<bigint, AddressOwners>(), 6: new Map<bigint, AddressOwners>() }
  readonly #byNamespace: ReadonlyMap<string, readonly PoolReservation[]>
  readonly #byService: ReadonlyMap<string, readonly RetainedEntry[]>
  readonly #byPool = new Map<string, AsideInPool>()

  /** `retained` are newest first. */
  constructor(
    index: PoolIndex,
    retained: readonly RetainedEntry[] = [],
    foreign: readonly ForeignAddress[] = [],
  ) {
    for (const entry of foreign) if (entry.cause) this.#enter(entry, 'foreign').foreign ??= entry
    this.reservations = reservationsIn(index.byName.values())
    for (const entry of this.reservations) {
      for (const address of entry.addresses)
        this.#enter({ address, pool: entry.pool }, 'reserved').reservations.push(entry)
    }
    // A reservation for other Services ends the retention of its address.
    const inForce = retained.filter((entry) => {
      const { reservations = [] } = this.#ownersOf(entry.address) ?? {}
      return reservations.length === 0 || reservations.some((some) => mayBeReservedFor(some, entry))
    })
    for (const [pool, entries] of Map.groupBy(inForce, ({ pool }) => pool))
      this.in(pool).stored = printRetained(entries)
    const inPools = inForce.filter(({ address }) => poolHolding(index, address))
    for (const entry of inPools.filter(({ hold }) => hold === 'strict')) {
      this.#enter(entry, 'retained').retained.push(entry)
      this.in(entry.pool).strict.getOrInsert(entry.namespace, []).push(entry)
    }
    for (const entry of foreign) if (!entry.cause) this.#enter(entry, 'foreign')
    this.#enterLost(inPools.filter(({ hold }) => hold !== 'strict'))
    this.#byNamespace = Map.groupBy(this.reservations, ({ namespace }) => namespace)
    this.#byService = Map.groupBy(inPools, keyOfOwner)
  }

  #enter(
    { address, pool }: Pick<ForeignAddress, 'address' | 'pool'>,
    list?: 'foreign' | 'reserved' | 'retained',
  ): AddressOwners {
    return this.#owners[address.family].getOrInsertComputed(address.bits, () => {
      if (list) this.in(pool)[list].push(address)
      return { reservations: [], retained: [], guarded: [] }
    })
  }

  /** The latest loss of an address decides its place in the lists. */
  #enterLost(newestFirst: readonly RetainedEntry[]): void {
    const latest: RetainedEntry[] = []
    // An address that a status still shows is the newest loss.
    for (const entry of newestFirst.toSorted((a, b) => b.since - a.since || 0)) {
      if (!this.#ownersOf(entry.address)) latest.push(entry)
      const { guarded } = this.#enter(entry)
      if (entry.hold === 'guarded') guarded.push(entry)
    }
    for (const { address, pool, namespace, hold } of latest.reverse()) {
      for (const owner of hold === 'over' ? [OF_NO_NAMESPACE] : [namespace, OF_ANY_NAMESPACE])
        this.in(pool).lost.getOrInsert(lostListOf(address.family, owner), []).push(address)
    }
  }

  has(family: Family, bits: bigint): boolean {
    return this.#owners[family].has(bits)
  }

  in({ name }: Pool): AsideInPool {
    return this.#byPool.getOrInsertComputed(name, emptyPool)
  }

  /** Whether any Service may join the `users` of an address. It could take the port of one that is away. */
  isOpenToSharers(address: Address, users: Users): boolean {
    const owners = this.#ownersOf(address)
    if (!owners) return true
    return !owners.foreign && !owners.reservations[0] && !firstAway(owners.retained, users)
  }

  reserves(address: Address, service: Asking): boolean {
    const { reservations = [] } = this.#ownersOf(address) ?? {}
    return reservations.some((entry) => isReservedFor(entry, service))
  }

  hasLost({ key }: Asking, { text }: Address): boolean {
    return this.#byService.get(key)?.some(({ address }) => address.text === text) ?? false
  }

  /** Whether the address is retained, but not for this Service. */
  waitsForOthers(address: Address, key: string): boolean {
    const { retained = [] } = this.#ownersOf(address) ?? {}
    return retained.length > 0 && !retained.some((entry) => keyOfOwner(entry) === key)
  }

  /** Why the Service cannot have this address; undefined when it can. */
  whyNot(address: Address, request: AddressRequest, users: Users = []): AddressCause | undefined {
    const owners = this.#ownersOf(address)
    if (!owners) return undefined
    const { text } = address
    if (owners.foreign && owners.foreign.key !== request.key) return owners.foreign.cause
    const [reservation] = owners.reservations
    if (reservation) {
      if (this.reserves(address, request)) return undefined
      const detail = `${text} for ${printReservedFor(reservation)}, in pool "${reservation.pool.name}"`
      return { because: 'addressReserved', detail }
    }
    const away = firstAway(owners.retained, users)
    if (!away || !this.waitsForOthers(address, request.key)) return undefined
    const isOfNamespace = owners.retained.some(({ namespace }) => namespace === request.namespace)
    if (isOfNamespace && wantedBy(request).length > 0) return undefined
    return retainedFor(away)
  }

  /** Why the Service gets this address only if the pool has no other: another namespace has lost it within the last day. */
  whyGuarded(address: Address, { namespace }: Asking, users: Users): AddressCause | undefined {
    const { guarded = [], reservations = [] } = this.#ownersOf(address) ?? {}
    const away = firstAway(guarded, users)
    if (!away || reservations.length > 0) return undefined
    const isAtHome =
      guarded.some((entry) => entry.namespace === namespace) ||
      users.some(({ key }) => key.startsWith(`${namespace}/`))
    return isAtHome ? undefined : retainedFor(away)
  }

  /**
   * Its first reservation, and for other families the addresses that it lost last. A Service that names addresses or another
   * pool has none. A reservation whose pool cannot serve it counts only if it has no other.
   */
  ownOf(request: AddressRequest): OwnAddresses | undefined {
    if (wantedBy(request).length > 0) return undefined
    const isMeant = (pool: Pool, addresses: readonly Address[]) =>
      (request.pool === '' || request.pool === pool.name) &&
      addresses.some((at) => request.families?.some((family) => family === at.family))
    const reservations = this.#byNamespace
      .get(request.namespace)
      ?.filter((entry) => isReservedFor(entry, request) && isMeant(entry.pool, entry.addresses))
    const reservation =
      reservations?.find((entry) => isOpenTo(entry.pool, request)) ?? reservations?.[0]
    const retained = (this.#byService.get(request.key) ?? []).filter(
      ({ pool, address, hold }) =>
        isMeant(pool, [address]) &&
        isOpenTo(pool, request) &&
        // The Service may have ceased to name a pool of public addresses on purpose.
        (hold === 'strict' ||
          pool.autoAssign ||
          request.pool !== '' ||
          pool === reservation?.pool) &&
        !this.whyNot(address, request),
    )
    const strict = retained.find(({ hold }) => hold === 'strict')
    const pool = (reservation ?? strict ?? retained[0])?.pool
    if (!pool) return undefined
    const reserved = reservation?.addresses ?? []
    const fitsReservation = ({ family, text }: Address) =>
      ofFamily(reserved, family).length === 0 || reserved.some((at) => at.text === text)
    const best = [
      ...retained.flatMap((entry) => (entry.pool === pool ? entry.address : [])),
      ...reserved.filter((at) => isNobodys(this.#ownersOf(at)!)),
      ...reserved,
    ].filter(fitsReservation)
    return { pool, reserved, addresses: [...new Map(best.map((at) => [at.text, at])).values()] }
  }

  #ownersOf({ family, bits }: Address): AddressOwners | undefined {
    return this.#owners[family].get(bits)
  }
}

const isNobodys = ({ retained, guarded }: AddressOwners): boolean =>
  retained.length + guarded.length === 0

function firstAway(entries: readonly RetainedEntry[], users: Users): RetainedEntry | undefined {
  if (entries.length === 0) return undefined
  const present = new Set(users.map(({ key }) => key))
  return entries.find((entry) => !present.has(keyOfOwner(entry)))
}

function retainedFor(entry: RetainedEntry): AddressCause {
  const subject = `${entry.address.text} for ${keyOfOwner(entry)}`
  const until =
    entry.since === NOT_YET_LOST ? '' : `, until ${new Date(endOfHold(entry)).toISOString()}`
  const wayOut = `; a reservation in pool "${entry.pool.name}" hands it over at once`
  return { because: 'addressRetained', detail: subject + until + wayOut, subject }
}
