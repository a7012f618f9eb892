// Pure. The addresses that are set aside for certain Services: reserved in the spec of a pool, or retained after a deletion.
// Both follow the same two rules: their Service gets them first, and no other Service gets them.
import { matches } from '../api/fields/selector.ts'
import type { Reservation, RetainedAddress } from '../api/specs/ip-address-pool.ts'
import type { Pool } from '../config/config.ts'
import type { Address, Family } from '../net/address.ts'
import type { PoolIndex } from './pool-index.ts'
import type { AddressCause } from './reasons.ts'
import { type AddressRequest, wantedBy } from './request.ts'

/** An entry of `status.retained`, parsed. */
export interface RetainedEntry extends Pick<RetainedAddress, 'namespace' | 'serviceName'> {
  readonly address: Address
  readonly pool: Pool
  /** Milliseconds since the epoch, in whole seconds. */
  readonly since: number
}

/** The addresses of one pool that wait for a Service. */
export interface OwnAddresses {
  readonly pool: Pool
  readonly addresses: readonly Address[]
  /** The Service takes no other address of their families. */
  readonly isReserved: boolean
}

export interface PoolReservation extends Reservation {
  readonly pool: Pool
}

export const retainedUntil = ({ since, pool }: RetainedEntry): number =>
  since + (pool.retainFor ?? 0) * 1000

/** In the order of the pools' names, and then as written. */
export const reservationsIn = (pools: Iterable<Pool>): PoolReservation[] =>
  [...pools].flatMap((pool) => pool.reservations?.map((entry) => ({ ...entry, pool })) ?? [])

type Asking = Pick<AddressRequest, 'key' | 'namespace' | 'labels'>

const keyOf = ({ namespace, serviceName }: Reservation | RetainedEntry): string =>
  `${namespace}/${serviceName}`

export const isReservedFor = (reservation: Reservation, service: Asking): boolean =>
  reservation.serviceSelector
    ? reservation.namespace === service.namespace &&
      matches(reservation.serviceSelector, service.labels)
    : keyOf(reservation) === service.key

export const printReservedFor = (reservation: Reservation): string =>
  reservation.serviceSelector
    ? `Services in ${reservation.namespace} with the labels ${reservation.serviceSelector.text || '(any)'}`
    : keyOf(reservation)

export class SetAside {
  /** Newest first. A reservation wins, so none of them is reserved. */
  readonly retained: readonly RetainedEntry[]
  readonly reservations: readonly PoolReservation[]
  readonly #entries = {
    4: new Map<bigint, PoolReservation | RetainedEntry>(),
    6: new Map<bigint, PoolReservation | RetainedEntry>(),
  }
  readonly #byNamespace: ReadonlyMap<string, readonly PoolReservation[]>
  readonly #byService: ReadonlyMap<string, readonly RetainedEntry[]>

  constructor({ byName }: PoolIndex, retained: readonly RetainedEntry[] = []) {
    this.reservations = reservationsIn(byName.values())
    for (const entry of this.reservations) {
      for (const { family, bits } of entry.addresses) this.#entries[family].set(bits, entry)
    }
    this.retained = retained.filter(({ address }) => !this.isReserved(address))
    for (const entry of this.retained)
      this.#entries[entry.address.family].set(entry.address.bits, entry)
    this.#byNamespace = Map.groupBy(this.reservations, ({ namespace }) => namespace)
    this.#byService = Map.groupBy(this.retained, keyOf)
  }

  has(family: Family, bits: bigint): boolean {
    return this.#entries[family].has(bits)
  }

  isReserved({ family, bits }: Address): boolean {
    return 'addresses' in (this.#entries[family].get(bits) ?? {})
  }

  /** Why the Service cannot have this address; undefined when it can. */
  whyNot(address: Address, request: AddressRequest): AddressCause | undefined {
    const { family, bits, text } = address
    const entry = this.#entries[family].get(bits)
    if (!entry) return undefined
    if ('addresses' in entry) {
      const detail = `${text} for ${printReservedFor(entry)}, in pool "${entry.pool.name}"`
      return isReservedFor(entry, request) ? undefined : { because: 'addressReserved', detail }
    }
    const asksForIt = entry.namespace === request.namespace && wantedBy(request).length > 0
    if (asksForIt || keyOf(entry) === request.key) return undefined
    const until = new Date(retainedUntil(entry)).toISOString()
    return { because: 'addressRetained', detail: `${text} for ${keyOf(entry)}, until ${until}` }
  }

  /** Its first reservation, or else the addresses that it had last. A Service that names addresses or another pool has none. */
  ownOf(request: AddressRequest): OwnAddresses | undefined {
    if (wantedBy(request).length > 0) return undefined
    const isMeant = (pool: Pool, addresses: readonly Address[]) =>
      (request.pool === '' || request.pool === pool.name) &&
      addresses.some((at) => request.families?.some((family) => family === at.family))
    const reservation = this.#byNamespace
      .get(request.namespace)
      ?.find((entry) => isReservedFor(entry, request) && isMeant(entry.pool, entry.addresses))
    if (reservation) return { ...reservation, isReserved: true }
    const retained = this.#byService.get(request.key) ?? []
    const pool = retained.find((entry) => isMeant(entry.pool, [entry.address]))?.pool
    const addresses = retained.flatMap((entry) => (entry.pool === pool ? entry.address : []))
    return pool && { pool, addresses, isReserved: false }
  }
}
