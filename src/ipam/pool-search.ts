// Pure. Finds the addresses that one pool has for a Service, or the reason why it has too few. `allocate.ts` chooses the pool.
import type { Pool } from '../config/config.ts'
import { awaitsNetwork, hasFamily } from '../config/node-network.ts'
import { type Address, type Family, withoutAddresses } from '../net/address.ts'
import {
  type AddressLedger,
  findConflict,
  findFree,
  findShared,
  findSharingConflict,
  findUnused,
  isInUse,
} from './ledger.ts'
import { exceedsLimit } from './namespace-limit.ts'
import type { PoolIndex, PoolMisfit } from './pool-index.ts'
import { type AddressRequest, ofFamily } from './request.ts'
import { lostListOf, OF_ANY_NAMESPACE, OF_NO_NAMESPACE, type SetAside } from './set-aside.ts'

/** Why a pool gives no new address, while its Services keep theirs. */
type PoolClosure = 'poolDeleted' | 'poolDisabled' | 'tooManyAddresses'

/** Why one pool gives no address. */
export type PoolReason =
  | PoolMisfit
  | 'notAutomatic'
  | 'poolInvalid'
  | PoolClosure
  | 'noSuchFamily'
  | 'networkUnknown'
  | 'exhausted'
  | 'tooFewAddresses'
  | 'onlySetAside'
  | 'namespaceLimit'
  | 'reservationInUse'
  | 'allExcluded'
  | 'onlyOneFamily'

/** The pools, and the addresses in use so far in this pass. */
export interface AddressInventory {
  readonly index: PoolIndex
  readonly ledger: AddressLedger
  /** Names of pools that are missing in the index because they have a problem. */
  readonly rejectedPools: ReadonlySet<string>
  /** Names of pools in the index that give no new address. */
  readonly deletedPools: ReadonlySet<string>
  readonly aside: SetAside
}

/** A full pool may still have an address that the user expects the Service to get. */
export function whyNoneLeft(
  { ledger, aside }: AddressInventory,
  pool: Pool,
  family: Family,
  request: AddressRequest,
): string | undefined {
  const conflict = findSharingConflict(ledger, pool, family, request)
  if (conflict)
    return `it cannot share ${conflict.address.text} with ${conflict.with}: ${conflict.why}`
  const unused = aside.in(pool).foreign.find((at) => at.family === family && !isInUse(ledger, at))
  const cause = unused && aside.whyNot(unused, request)
  return cause?.because === 'addressOfNetwork' ? `it leaves out ${cause.detail}` : undefined
}

export function whyClosed(
  { deletedPools }: AddressInventory,
  { name, disabled, maxAddressesPerService = 1 }: Pool,
  { count }: AddressRequest,
): PoolClosure | undefined {
  if (deletedPools.has(name)) return 'poolDeleted'
  if (disabled) return 'poolDisabled'
  return count > maxAddressesPerService ? 'tooManyAddresses' : undefined
}

/** All addresses of one family that the Service asks for, the `held` ones first. None if the pool has too few. */
export function fill(
  inventory: AddressInventory,
  pool: Pool,
  family: Family,
  request: AddressRequest,
  held: readonly Address[] = [],
): Address[] {
  const all = fillWithoutLimit(inventory, pool, family, request, held)
  return exceedsLimit(inventory, pool, request, withoutAddresses(all, held)) ? [] : all
}

function fillWithoutLimit(
  inventory: AddressInventory,
  pool: Pool,
  family: Family,
  request: AddressRequest,
  held: readonly Address[] = [],
): Address[] {
  const { index, ledger, aside } = inventory
  const { count } = request
  const kept = ofFamily(held, family)
  if (kept.length === count) return kept
  if (whyClosed(inventory, pool, request)) return []
  const { addresses: own, isReserved } = ownIn(inventory, pool, family, request)
  const found = own.filter((at) => !findConflict(ledger, at, request) && !aside.whyNot(at, request))
  if (!isReserved) {
    // A Service that names a pool with a single address has named that address.
    const crossesNamespaces = request.pool !== '' && index.capacity.get(pool.name)![family] === 1n
    const shared = findShared(ledger, { pool, family }, request, { crossesNamespaces })
    found.push(...(shared ? [shared] : findAvailable(inventory, pool, family, request)))
  }
  const all = [...new Map([...kept, ...found].map((at) => [at.text, at])).values()]
  return all.length < count ? [] : all.slice(0, count)
}

/** Unused addresses, the best first. At least as many as the Service asks for, if the pool has them. */
export const findAvailable = (
  inventory: Pick<AddressInventory, 'ledger' | 'aside'>,
  pool: Pool,
  family: Family,
  request: AddressRequest,
): Address[] => [
  ...findUnguarded(inventory, pool, family, request),
  ...findLost(inventory, { pool, family, namespace: OF_ANY_NAMESPACE }, request.count),
]

/** The addresses that nobody has lost come first, then those that are lost for over a day, then those of the Service's namespace. */
export const findUnguarded = (
  inventory: Pick<AddressInventory, 'ledger' | 'aside'>,
  pool: Pool,
  family: Family,
  { count, namespace }: AddressRequest,
): Address[] => [
  ...findFree(inventory.ledger, pool, family, count),
  ...findLost(inventory, { pool, family, namespace: OF_NO_NAMESPACE }, count),
  ...findLost(inventory, { pool, family, namespace }, count),
]

function findLost(
  { ledger, aside }: Pick<AddressInventory, 'ledger' | 'aside'>,
  { pool, family, namespace }: { pool: Pool; family: Family; namespace: string },
  count: number,
): Address[] {
  const name = lostListOf(family, namespace)
  const list = aside.in(pool).lost.get(name)
  return list ? findUnused(ledger, { search: `${pool.name} ${name}`, list }, count) : []
}

/** A reservation with addresses of one family leaves the other family open. */
function ownIn({ aside }: AddressInventory, pool: Pool, family: Family, request: AddressRequest) {
  const own = aside.ownOf({ ...request, pool: pool.name })
  if (own?.pool !== pool) return { addresses: [], isReserved: false }
  const isReserved = ofFamily(own.reserved, family).length > 0
  return { addresses: ofFamily(own.addresses, family), isReserved }
}

export function whyMissing(
  inventory: AddressInventory,
  pool: Pool,
  families: readonly Family[],
  found: readonly Address[],
  request: AddressRequest,
): PoolReason {
  const closure = whyClosed(inventory, pool, request)
  if (closure) return closure
  const missing = families.filter((family) => !found.some((at) => at.family === family))
  const has = (family: Family) => hasFamily(pool, family)
  // One family is enough with PreferDualStack, so a pool of one family could have served it.
  if (!(request.policy === 'PreferDualStack' ? missing.some(has) : missing.every(has)))
    return families.length === 2 && families.some(has) ? 'onlyOneFamily' : 'noSuchFamily'
  if (missing.some((family) => awaitsNetwork(pool, family))) return 'networkUnknown'
  if (missing.some((family) => fillWithoutLimit(inventory, pool, family, request).length > 0))
    return 'namespaceLimit'
  if (missing.some((family) => ownIn(inventory, pool, family, request).isReserved))
    return 'reservationInUse'
  const { index, ledger, aside } = inventory
  const capacity = index.capacity.get(pool.name)!
  if (missing.every((family) => capacity[family] === 0n)) return 'allExcluded'
  if (request.count > 1) return 'tooFewAddresses'
  const usage = ledger.usage.get(pool.name)
  const used = (family: Family) =>
    (usage?.[family] ?? 0) + ofFamily(aside.in(pool).foreign, family).length
  const isFull = missing.every((family) => capacity[family] <= used(family))
  return isFull ? 'exhausted' : 'onlySetAside'
}
