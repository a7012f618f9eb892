// Pure. The addresses that are set aside for certain Services: reserved in the spec of a pool, retained after a loss, or in the
// status of another load balancer's Service. All follow two rules: their Services get them first, and no other Service gets them.
import { matches } from '../api/fields/selector.ts'
import type { Reservation, RetainedAddress } from '../api/specs/ip-address-pool.ts'
import type { Pool } from '../config/config.ts'
import type { Address, Family } from '../net/address.ts'
import { type PoolIndex, poolHolding, whyPoolRejects } from './pool-index.ts'
import type { AddressCause } from './reasons.ts'
import { type AddressRequest, ofFamily, wantedBy } from './request.ts'

/** An entry of `status.retained`, parsed. */
export interface RetainedEntry extends Pick<RetainedAddress, 'namespace' | 'serviceName'> {
  readonly address: Address
  readonly pool: Pool
  /** Milliseconds since the epoch, in whole seconds. */
  readonly since: number
}

/** The `since` of an address that the status of its Service still shows. */
export const NOT_YET_LOST = Number.POSITIVE_INFINITY

/** An address of a pool in the status of a Service that Ferrule does not serve, or of the API server. */
export interface ForeignAddress {
  readonly address: Address
  readonly pool: Pool
  /** That of the Service. Absent for the API server. */
  readonly key?: string
  /**
   * Another program has written it for an extra class, and the controller has not accepted it. kube-proxy takes its ports all
   * the same, so searches skip it. But it keeps nobody from an address that they name or own.
   */
  readonly isRequest?: boolean
}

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

export const retainedUntil = ({ since, pool }: Pick<RetainedEntry, 'since' | 'pool'>): number =>
  since + (pool.retainFor ?? 0) * 1000

/** In the order of the pools' names, and then as written. */
const reservationsIn = (pools: Iterable<Pool>): PoolReservation[] =>
  [...pools].flatMap((pool) => pool.reservations?.map((entry) => ({ ...entry, pool })) ?? [])

type Asking = Pick<AddressRequest, 'key' | 'namespace' | 'labels'>
type Owner = Pick<Reservation, 'namespace' | 'serviceName'>
/** The Services that use an address in this pass. */
type Users = readonly { readonly key: string }[]

export const keyOfOwner = ({ namespace, serviceName }: Owner): string =>
  `${namespace}/${serviceName}`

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
  readonly retained: RetainedEntry[]
  foreign?: ForeignAddress
}

/** Each address is in the first list that fits. */
type AsideInPool = Record<'foreign' | 'reserved' | 'retained', Address[]>

export class SetAside {
  /** Newest first. A reservation for other Services ends the retention of its address. */
  readonly retained: readonly RetainedEntry[]
  readonly reservations: readonly PoolReservation[]
  readonly #owners = { 4: new Map<bigint, AddressOwners>(), 6: new Map<bigint, AddressOwners>() }
  readonly #byNamespace: ReadonlyMap<string, readonly PoolReservation[]>
  readonly #byService: ReadonlyMap<string, readonly RetainedEntry[]>
  readonly #byPool = new Map<string, AsideInPool>()

  constructor(
    index: PoolIndex,
    retained: readonly RetainedEntry[] = [],
    foreign: readonly ForeignAddress[] = [],
  ) {
    const enter = (address: Address, pool: Pool, kind: keyof AsideInPool) => {
      const known = this.#ownersOf(address)
      if (known) return known
      const owners: AddressOwners = { reservations: [], retained: [] }
      this.#owners[address.family].set(address.bits, owners)
      const lists = this.in(pool)
      lists[kind].push(address)
      this.#byPool.set(pool.name, lists)
      return owners
    }
    for (const entry of foreign)
      if (!entry.isRequest) enter(entry.address, entry.pool, 'foreign').foreign ??= entry
    this.reservations = reservationsIn(index.byName.values())
    for (const entry of this.reservations) {
      for (const at of entry.addresses) enter(at, entry.pool, 'reserved').reservations.push(entry)
    }
    this.retained = retained.filter((entry) => {
      const { reservations = [] } = this.#ownersOf(entry.address) ?? {}
      return reservations.length === 0 || reservations.some((some) => mayBeReservedFor(some, entry))
    })
    const inPools = this.retained.filter(({ address }) => poolHolding(index, address))
    for (const entry of inPools) enter(entry.address, entry.pool, 'retained').retained.push(entry)
    for (const entry of foreign) if (entry.isRequest) enter(entry.address, entry.pool, 'foreign')
    this.#byNamespace = Map.groupBy(this.reservations, ({ namespace }) => namespace)
    this.#byService = Map.groupBy(inPools, keyOfOwner)
  }

  has(family: Family, bits: bigint): boolean {
    return this.#owners[family].has(bits)
  }

  in({ name }: Pool): AsideInPool {
    return this.#byPool.get(name) ?? { foreign: [], reserved: [], retained: [] }
  }

  /** Whether any Service may join the `users` of an address. It could take the port of one that is away. */
  isOpenToSharers(address: Address, users: Users): boolean {
    const owners = this.#ownersOf(address)
    return !owners || (!owners.foreign && !owners.reservations[0] && !firstAway(owners, users))
  }

  reserves(address: Address, service: Asking): boolean {
    const { reservations = [] } = this.#ownersOf(address) ?? {}
    return reservations.some((entry) => isReservedFor(entry, service))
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
    if (owners.foreign) {
      if (!owners.foreign.key) return { because: 'addressOfApiServer', detail: text }
      const detail = `${text} by ${owners.foreign.key}: that Service belongs to another load balancer class`
      return { because: 'addressInUse', detail }
    }
    const [reservation] = owners.reservations
    if (reservation) {
      if (this.reserves(address, request)) return undefined
      const detail = `${text} for ${printReservedFor(reservation)}, in pool "${reservation.pool.name}"`
      return { because: 'addressReserved', detail }
    }
    const away = firstAway(owners, users)
    if (!away || !this.waitsForOthers(address, request.key)) return undefined
    const isOfNamespace = owners.retained.some(({ namespace }) => namespace === request.namespace)
    if (isOfNamespace && wantedBy(request).length > 0) return undefined
    const subject = `${text} for ${keyOfOwner(away)}`
    const until =
      away.since === NOT_YET_LOST ? '' : `, until ${new Date(retainedUntil(away)).toISOString()}`
    return { because: 'addressRetained', detail: subject + until, subject }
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
      ({ pool, address }) =>
        isMeant(pool, [address]) && isOpenTo(pool, request) && !this.whyNot(address, request),
    )
    const pool = (reservation ?? retained[0])?.pool
    if (!pool) return undefined
    const reserved = reservation?.addresses ?? []
    const fitsReservation = ({ family, text }: Address) =>
      ofFamily(reserved, family).length === 0 || reserved.some((at) => at.text === text)
    const best = [
      ...retained.flatMap((entry) => (entry.pool === pool ? entry.address : [])),
      ...reserved.filter((at) => !this.waitsForOthers(at, request.key)),
      ...reserved,
    ].filter(fitsReservation)
    return { pool, reserved, addresses: [...new Map(best.map((at) => [at.text, at])).values()] }
  }

  #ownersOf({ family, bits }: Address): AddressOwners | undefined {
    return this.#owners[family].get(bits)
  }
}

function firstAway({ retained }: AddressOwners, users: Users): RetainedEntry | undefined {
  const present = new Set(users.map(({ key }) => key))
  return retained.find((entry) => !present.has(keyOfOwner(entry)))
}
