// Pure. Chooses addresses for one Service, or says why there are none. Changes nothing: the caller must
// `claim` the answer in the ledger before the next Service asks.
import type { Pool } from '../config/config.ts'
import { didYouMean } from '../config/nearest.ts'
import type { Address, Family } from '../net/address.ts'
import { whyNoPools } from './address-state.ts'
import {
  type AddressConflict,
  type AddressLedger,
  findConflict,
  findFree,
  findShared,
} from './ledger.ts'
import {
  hasFamily,
  type PoolIndex,
  type PoolMisfit,
  poolHolding,
  poolHoldingAll,
  priorityOfPool,
  whyNotHeld,
  whyPoolRejects,
} from './pool-index.ts'
import type { AddressCause, ControllerReason } from './reasons.ts'
import {
  type AddressRequest,
  type Families,
  familiesOfAddresses,
  printFamilies,
  sameFamilies,
} from './request.ts'

/** Why one pool gives no address. */
export type PoolReason =
  | PoolMisfit
  | 'notAutomatic'
  | 'poolInvalid'
  | 'poolDeleted'
  | 'noSuchFamily'
  | 'exhausted'
  | 'allExcluded'
  | 'onlyOneFamily'

export interface ConsideredPool {
  readonly pool: string
  readonly because: PoolReason
}

export interface AllocationRejection extends AddressCause {
  /** Every pool that was tried, in order. */
  readonly considered: readonly ConsideredPool[]
}

export interface Allocation {
  readonly pool: string
  /** IPv4 first. */
  readonly addresses: readonly Address[]
}

export const isAllocation = (answer: Allocation | AllocationRejection): answer is Allocation =>
  'addresses' in answer

const reject = (
  because: ControllerReason,
  detail = '',
  considered: readonly ConsideredPool[] = [],
): AllocationRejection => ({ because, detail, considered })

/** The caller adds a `subject`, because the detail names another Service, which may change. */
export const addressInUse = ({
  address,
  with: user,
  because,
  why,
}: AddressConflict): AddressCause => ({
  because,
  detail: `${address.text} by ${user}: ${why}`,
})

/** The pools, and the addresses in use so far in this pass. */
export interface AddressInventory {
  readonly index: PoolIndex
  readonly ledger: AddressLedger
  /** Names of pools that are missing in the index because they have a problem. */
  readonly rejectedPools: ReadonlySet<string>
  /** Names of pools in the index that give no new address. */
  readonly deletedPools: ReadonlySet<string>
}

export function allocate(
  inventory: AddressInventory,
  request: AddressRequest,
): Allocation | AllocationRejection {
  const { families, wanted } = request
  if (inventory.index.byName.size === 0) return { ...whyNoPools(inventory), considered: [] }
  if (!families) return reject('unknownFamily')
  if ('because' in wanted) return reject(wanted.because, wanted.detail)
  if (wanted.length > 0) return takeWanted(inventory, request, families, wanted)
  if (request.pool !== '') return fromNamedPool(inventory, request, families)
  return fromAnyPool(inventory, request, families)
}

function takeWanted(
  inventory: AddressInventory,
  request: AddressRequest,
  families: Families,
  wanted: readonly Address[],
): Allocation | AllocationRejection {
  const list = wanted.map((at) => at.text).join(', ')
  const given = familiesOfAddresses(wanted)
  if (!given || !sameFamilies(given, families)) {
    return reject('requestedFamily', `${list} for a Service of ${printFamilies(families)}`)
  }
  // Check this before `assign`: the user must correct it, while an address in use may become free.
  const owner = poolHoldingAll(inventory.index, wanted)?.name
  if (owner !== undefined && request.pool !== '' && request.pool !== owner) {
    const detail = `${list} belongs to pool "${owner}", the annotation says "${request.pool}"`
    return reject('otherPool', detail)
  }
  return allocateExactly(inventory, request, wanted)
}

/** Exactly these addresses, or the reason why the Service cannot have them. */
export function allocateExactly(
  { index, ledger, deletedPools }: AddressInventory,
  request: AddressRequest,
  addresses: readonly Address[],
): Allocation | AllocationRejection {
  const pool = poolHoldingAll(index, addresses)
  const list = addresses.map((at) => at.text).join(', ')
  if (!pool) return { ...whyNotHeld(index, addresses), considered: [] }
  const misfit = deletedPools.has(pool.name) ? 'poolDeleted' : whyPoolRejects(pool, request)
  if (misfit) {
    const considered: ConsideredPool[] = [{ pool: pool.name, because: misfit }]
    return reject(misfit, `pool "${pool.name}" holds ${list}`, considered)
  }
  for (const at of addresses) {
    const conflict = findConflict(ledger, at, request)
    if (conflict) return { ...addressInUse(conflict), subject: list, considered: [] }
  }
  return { pool: pool.name, addresses }
}

/** The addresses that the Service had before, if it may have them as new ones. */
export function allocateAgain(
  inventory: AddressInventory,
  request: AddressRequest,
  addresses: readonly Address[],
): Allocation | undefined {
  const { families, wanted } = request
  const given = familiesOfAddresses(addresses)
  if (!families || !given || !sameFamilies(given, families)) return undefined
  if ('because' in wanted || wanted.length > 0) return undefined
  const pool = poolHoldingAll(inventory.index, addresses)
  const isMeant = request.pool === '' ? pool?.autoAssign : request.pool === pool?.name
  const answer = isMeant ? allocateExactly(inventory, request, addresses) : undefined
  return answer && isAllocation(answer) ? answer : undefined
}

function fromNamedPool(
  inventory: AddressInventory,
  request: AddressRequest,
  families: Families,
): Allocation | AllocationRejection {
  const pool = inventory.index.byName.get(request.pool)
  if (inventory.rejectedPools.has(request.pool)) return reject('poolInvalid', `"${request.pool}"`)
  if (!pool) {
    const names = [...inventory.index.byName.keys()]
    const detail = `"${request.pool}"${didYouMean(request.pool, names)}`
    return { ...reject('unknownPool', detail), subject: `"${request.pool}"` }
  }
  const misfit = whyPoolRejects(pool, request)
  const named = (because: PoolReason) =>
    reject(because, `${printFamilies(families)} in pool "${pool.name}"`, [
      { pool: pool.name, because },
    ])
  if (misfit) return named(misfit)
  const best = bestOf(inventory, request, families, [pool])
  return isAllocation(best) ? best : named(best.considered[0]?.because ?? 'exhausted')
}

/** Tries the pools pinned to the Service, then the pools open to all; never a pool pinned to others. */
function fromAnyPool(
  inventory: AddressInventory,
  request: AddressRequest,
  families: Families,
): Allocation | AllocationRejection {
  const considered: ConsideredPool[] = []
  const fitting = inventory.index.automatic.filter((pool) => {
    const because = whyPoolRejects(pool, request)
    if (because) considered.push({ pool: pool.name, because })
    return !because
  })
  const sharers = sharersFirst(inventory, request, families, fitting)
  for (const group of [
    sharers.filter((sharer) => sharer.pinned),
    sharers.filter((sharer) => !sharer.pinned),
  ]) {
    const best = bestOf(inventory, request, families, group)
    if (isAllocation(best)) return best
    considered.push(...best.considered)
  }
  for (const pool of inventory.index.byName.values()) {
    if (pool.autoAssign) continue
    // Naming the pool helps only if nothing else is against it.
    const lacksFamily = !families.some((family) => hasFamily(pool, family))
    const because = whyPoolRejects(pool, request) ?? (lacksFamily ? 'noSuchFamily' : 'notAutomatic')
    considered.push({ pool: pool.name, because })
  }
  for (const pool of inventory.rejectedPools) considered.push({ pool, because: 'poolInvalid' })
  return reject('noPoolFits', '', considered)
}

/** Among pools of equal priority, puts those first where the Service can share an address in use. */
function sharersFirst(
  { ledger }: AddressInventory,
  { terms }: AddressRequest,
  families: Families,
  pools: readonly Pool[],
): readonly Pool[] {
  if (terms.sharing === '') return pools
  const joins = (pool: Pool) =>
    families.some((family) => findShared(ledger, pool, family, terms)) ? 0 : 1
  const ranked = pools.map((pool) => ({ pool, priority: priorityOfPool(pool), joins: joins(pool) }))
  const compare = (a: (typeof ranked)[number], b: (typeof ranked)[number]) =>
    a.priority === b.priority ? a.joins - b.joins : a.priority < b.priority ? -1 : 1
  return ranked.sort(compare).map(({ pool }) => pool)
}

/**
 * The first pool with an address of every family. A Service with PreferDualStack also accepts one
 * address: from the first pool with its primary family, else from the first with the other. The two
 * addresses of a Service never come from two pools.
 */
function bestOf(
  inventory: AddressInventory,
  request: AddressRequest,
  families: Families,
  pools: readonly Pool[],
): Allocation | AllocationRejection {
  const considered: ConsideredPool[] = []
  let primary: Allocation | undefined
  let secondary: Allocation | undefined
  for (const pool of pools) {
    const addresses = families.flatMap((family) => find(inventory, pool, family, request) ?? [])
    if (addresses.length === families.length) return { pool: pool.name, addresses }
    considered.push({
      pool: pool.name,
      because: whyMissing(inventory, pool, families, addresses, request),
    })
    const only = addresses[0]
    if (!only) continue
    if (only.family === request.primary) primary ??= { pool: pool.name, addresses }
    else secondary ??= { pool: pool.name, addresses }
  }
  const single = request.policy === 'PreferDualStack' ? (primary ?? secondary) : undefined
  return single ?? reject('noPoolFits', '', considered)
}

function find(
  { ledger, deletedPools }: AddressInventory,
  pool: Pool,
  family: Family,
  { terms }: AddressRequest,
): Address | undefined {
  if (deletedPools.has(pool.name)) return undefined
  return findShared(ledger, pool, family, terms) ?? findFree(ledger, pool, family)
}

function whyMissing(
  { index, deletedPools }: AddressInventory,
  pool: Pool,
  families: Families,
  found: readonly Address[],
  { policy }: AddressRequest,
): PoolReason {
  if (deletedPools.has(pool.name)) return 'poolDeleted'
  const missing = families.filter((family) => !found.some((at) => at.family === family))
  const has = (family: Family) => hasFamily(pool, family)
  // One address is enough with PreferDualStack, so a pool of one family could have served it.
  if (policy === 'PreferDualStack' ? missing.some(has) : missing.every(has)) {
    const isEmpty = missing.every((family) => index.capacity.get(pool.name)?.[family] === 0n)
    return isEmpty ? 'allExcluded' : 'exhausted'
  }
  return families.length === 2 && families.some(has) ? 'onlyOneFamily' : 'noSuchFamily'
}

/** Adds the missing family of a dual-stack Service, from the pool of the address it has. */
export function addFamily(
  inventory: AddressInventory,
  request: AddressRequest,
  held: Address,
): Allocation | AllocationRejection {
  const pool = poolHolding(inventory.index, held)
  if (!pool) return reject('addressNotInPool', held.text)
  const family: Family = held.family === 4 ? 6 : 4
  const other = find(inventory, pool, family, request)
  if (other) {
    return { pool: pool.name, addresses: family === 6 ? [held, other] : [other, held] }
  }
  const because = whyMissing(inventory, pool, [family], [], request)
  return reject(because, `IPv${family} in pool "${pool.name}"`, [{ pool: pool.name, because }])
}
