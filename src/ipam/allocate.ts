// Pure. Chooses addresses for one Service, or says why there are none. Changes nothing: the caller must
// `claim` the answer in the ledger before the next Service asks.
import type { Pool } from '../config/config.ts'
import { didYouMean } from '../config/nearest.ts'
import { awaitsNetwork, hasFamily } from '../config/node-network.ts'
import { type Address, type Family, withoutAddresses } from '../net/address.ts'
import { someNames } from '../program/words.ts'
import { whyNoPools } from './address-state.ts'
import {
  type AddressConflict,
  type AddressLedger,
  findConflict,
  findFree,
  findShared,
  findSharingConflict,
  findUnused,
  isInUse,
  usersOf,
} from './ledger.ts'
import { exceedsLimit } from './namespace-limit.ts'
import {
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
  ofFamily,
  printFamilies,
  sameFamilies,
} from './request.ts'
import {
  lostListOf,
  OF_ANY_NAMESPACE,
  OF_NO_NAMESPACE,
  type OwnAddresses,
  type SetAside,
} from './set-aside.ts'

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

export interface ConsideredPool {
  readonly pool: string
  readonly because: PoolReason
  /** The pool has no free address, and this keeps the Service from sharing one, or from taking an unused one. */
  readonly detail?: string
}

export interface AllocationRejection extends AddressCause {
  /** Every pool that was tried, in order. */
  readonly considered: readonly ConsideredPool[]
}

export interface Allocation {
  readonly pool: string
  /** IPv4 first. */
  readonly addresses: readonly Address[]
  /** Pools that are pinned to the Service, come before this one, and are full. */
  readonly passedOver?: readonly ConsideredPool[]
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
  readonly aside: SetAside
}

/** `held` are addresses that the Service has, and has claimed. */
export function allocate(
  inventory: AddressInventory,
  request: AddressRequest,
  held: readonly Address[] = [],
): Allocation | AllocationRejection {
  const { families, wanted } = request
  if (inventory.index.byName.size === 0) return { ...whyNoPools(inventory), considered: [] }
  if (!families) return reject('unknownFamily')
  if ('because' in wanted) return reject(wanted.because, wanted.detail)
  if (wanted.length > 0) return takeWanted(inventory, request, { families, wanted, held })
  if (held.length > 0) return addMissing(inventory, request, held)
  const own = inventory.aside.ownOf(request)
  const fromOwn = own && fromOwnPool(inventory, request, families, own)
  if (fromOwn) return fromOwn
  if (request.pool !== '') return fromNamedPool(inventory, request, families)
  return fromAnyPool(inventory, request, families)
}

function takeWanted(
  inventory: AddressInventory,
  request: AddressRequest,
  {
    families,
    wanted,
    held,
  }: { families: Families } & Record<'wanted' | 'held', readonly Address[]>,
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
  const answer = allocateExactly(inventory, request, wanted, held)
  if (!isAllocation(answer)) return answer
  const { index, ledger, aside } = inventory
  const pool = index.byName.get(answer.pool)!
  for (const at of withoutAddresses(wanted, held)) {
    const guard = aside.whyGuarded(at, request, usersOf(ledger, at))
    const [other] = guard ? findUnguarded(inventory, pool, at.family, request) : []
    if (guard && other) return { ...guard, considered: [] }
  }
  return answer
}

/** Exactly these addresses, or the reason why the Service cannot have them. */
export function allocateExactly(
  inventory: AddressInventory,
  request: AddressRequest,
  addresses: readonly Address[],
  held: readonly Address[] = [],
): Allocation | AllocationRejection {
  const { index, ledger, aside } = inventory
  const pool = poolHoldingAll(index, addresses)
  const list = addresses.map((at) => at.text).join(', ')
  if (!pool) return { ...whyNotHeld(index, addresses), considered: [] }
  const missing = withoutAddresses(addresses, held)
  const closure = missing.length > 0 ? whyClosed(inventory, pool, request) : undefined
  const misfit = closure ?? whyPoolRejects(pool, request)
  if (misfit) {
    const considered: ConsideredPool[] = [{ pool: pool.name, because: misfit }]
    return reject(misfit, `pool "${pool.name}" holds ${list}`, considered)
  }
  for (const at of missing) {
    const setAside = aside.whyNot(at, request, usersOf(ledger, at))
    if (setAside) return { ...setAside, considered: [] }
    const conflict = findConflict(ledger, at, request)
    if (conflict) return { ...addressInUse(conflict), subject: list, considered: [] }
  }
  if (exceedsLimit(inventory, pool, request, missing))
    return reject('namespaceLimit', `pool "${pool.name}" holds ${list}`)
  return { pool: pool.name, addresses }
}

/** The addresses that the last plan gave the Service, if it may still have them as new ones. */
export function allocateAgain(
  inventory: AddressInventory,
  request: AddressRequest,
  addresses: readonly Address[],
  held: readonly Address[],
): Allocation | undefined {
  const { families, wanted } = request
  if (withoutAddresses(held, addresses).length > 0) return undefined
  const given = familiesOfAddresses(addresses)
  if (!families || !given || !sameFamilies(given, families)) return undefined
  if ('because' in wanted || wanted.length > 0) return undefined
  if (families.some((family) => ofFamily(addresses, family).length !== request.count))
    return undefined
  const pool = poolHoldingAll(inventory.index, addresses)
  const own = inventory.aside.ownOf(request)
  const isOfMeantPool =
    held.length > 0 || (request.pool === '' ? pool?.autoAssign : request.pool === pool?.name)
  const isMeant = own ? pool === own.pool && !passesOver(own, addresses) : isOfMeantPool
  const isTaken = addresses.some((at) => inventory.aside.waitsForOthers(at, request.key))
  const answer =
    isMeant && !isTaken ? allocateExactly(inventory, request, addresses, held) : undefined
  return answer && isAllocation(answer) ? answer : undefined
}

/** Whether one of the addresses takes the place of one that is set aside for the Service. */
const passesOver = ({ addresses: own }: OwnAddresses, addresses: readonly Address[]): boolean =>
  withoutAddresses(addresses, own).some(({ family }) => ofFamily(own, family).length > 0)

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
  return fromPool(inventory, request, families, pool, `${printFamilies(families)} in`)
}

/** Undefined when the Service has to look elsewhere, because none of its retained addresses is free. */
function fromOwnPool(
  inventory: AddressInventory,
  request: AddressRequest,
  families: Families,
  { pool, addresses, reserved }: OwnAddresses,
): Allocation | AllocationRejection | undefined {
  const isReserved = reserved.length > 0
  const list = someNames((isReserved ? reserved : addresses).map(({ text }) => text))
  const what = `${list}, ${isReserved ? 'reserved' : 'retained'} for it in`
  const answer = fromPool(inventory, request, families, pool, what)
  // A Service waits for its reservation, and for a deleted pool: Helm creates the Service again before its pool.
  if (isReserved || (pool.retainFor && inventory.deletedPools.has(pool.name))) return answer
  const hasOwn =
    isAllocation(answer) && withoutAddresses(addresses, answer.addresses).length < addresses.length
  return hasOwn ? answer : undefined
}

/** `what` precedes the pool's name in the sentence of a rejection. */
function fromPool(
  inventory: AddressInventory,
  request: AddressRequest,
  families: Families,
  pool: Pool,
  what: string,
): Allocation | AllocationRejection {
  const misfit = whyPoolRejects(pool, request)
  const named = ({ because, detail }: Omit<ConsideredPool, 'pool'>) => {
    const words = `${what} pool "${pool.name}"${detail ? `; ${detail}` : ''}`
    return reject(because, words, [{ pool: pool.name, because }])
  }
  if (misfit) return named({ because: misfit })
  const best = bestOf(inventory, request, families, [pool])
  return isAllocation(best) ? best : named(best.considered[0]!)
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
    if (isAllocation(best)) return withPassedOver(inventory, request, families, best)
    considered.push(...best.considered)
  }
  for (const pool of inventory.index.byName.values()) {
    if (pool.autoAssign) continue
    // Naming the pool helps only if nothing else is against it.
    const lacksFamily = !families.some((family) => hasFamily(pool, family))
    const because =
      whyPoolRejects(pool, request) ??
      whyClosed(inventory, pool, request) ??
      (lacksFamily ? 'noSuchFamily' : 'notAutomatic')
    considered.push({ pool: pool.name, because })
  }
  for (const pool of inventory.rejectedPools) considered.push({ pool, because: 'poolInvalid' })
  return reject('noPoolFits', '', considered)
}

const IS_FULL: ReadonlySet<PoolReason> = new Set([
  'exhausted',
  'onlySetAside',
  'tooFewAddresses',
  'namespaceLimit',
])

/** The pools that are pinned to the Service, and that it prefers to `pool`. */
export const poolsBefore = (index: PoolIndex, pool: Pool, request: AddressRequest): Pool[] =>
  index.automatic.filter(
    (other) => priorityOfPool(other) < priorityOfPool(pool) && !whyPoolRejects(other, request),
  )

/** The later pool may be a public one, so the team must learn that its own pool is full. */
function withPassedOver(
  inventory: AddressInventory,
  request: AddressRequest,
  families: Families,
  answer: Allocation,
): Allocation {
  const { index } = inventory
  const passedOver = poolsBefore(index, index.byName.get(answer.pool)!, request)
    .map((pool) => bestOf(inventory, request, families, [pool]))
    .flatMap((best) => (isAllocation(best) ? [] : best.considered))
    .filter(({ because }) => IS_FULL.has(because))
  return passedOver.length > 0 ? { ...answer, passedOver } : answer
}

/** Among pools of equal priority, puts those first where the Service can share an address in use. */
function sharersFirst(
  { ledger }: AddressInventory,
  request: AddressRequest,
  families: Families,
  pools: readonly Pool[],
): readonly Pool[] {
  if (request.terms.sharing === '') return pools
  const joins = (pool: Pool) =>
    families.some((family) => findShared(ledger, { pool, family }, request)) ? 0 : 1
  const ranked = pools.map((pool) => ({ pool, priority: priorityOfPool(pool), joins: joins(pool) }))
  return ranked.sort((a, b) => a.priority - b.priority || a.joins - b.joins).map(({ pool }) => pool)
}

/**
 * The first pool with the addresses of every family. A Service with PreferDualStack also accepts one
 * family: from the first pool with its primary family, else from the first with the other. The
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
    const addresses = families.flatMap((family) => fill(inventory, pool, family, request))
    if (addresses.length === families.length * request.count) return { pool: pool.name, addresses }
    const because = whyMissing(inventory, pool, families, addresses, request)
    const isFull = because === 'exhausted' || because === 'onlySetAside'
    const [detail] = families
      .filter((family) => isFull && ofFamily(addresses, family).length === 0)
      .flatMap((family) => whyNoneLeft(inventory, pool, family, request) ?? [])
    considered.push({ pool: pool.name, because, ...(detail && { detail }) })
    const only = addresses[0]
    if (!only) continue
    if (only.family === request.primary) primary ??= { pool: pool.name, addresses }
    else secondary ??= { pool: pool.name, addresses }
  }
  const single = request.policy === 'PreferDualStack' ? (primary ?? secondary) : undefined
  return single ?? reject('noPoolFits', '', considered)
}

/** A full pool may still have an address that the user expects the Service to get. */
function whyNoneLeft(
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

function whyClosed(
  { deletedPools }: AddressInventory,
  { name, disabled, maxAddressesPerService = 1 }: Pool,
  { count }: AddressRequest,
): PoolClosure | undefined {
  if (deletedPools.has(name)) return 'poolDeleted'
  if (disabled) return 'poolDisabled'
  return count > maxAddressesPerService ? 'tooManyAddresses' : undefined
}

/** All addresses of one family that the Service asks for, the `held` ones first. None if the pool has too few. */
function fill(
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
const findUnguarded = (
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

function whyMissing(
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

/**
 * Adds what a Service lacks, from the pool of the addresses it has: a second family, or a higher count. With
 * PreferDualStack its present family may grow alone.
 */
export function addMissing(
  inventory: AddressInventory,
  request: AddressRequest,
  held: readonly Address[],
): Allocation | AllocationRejection {
  const pool = held.map((at) => poolHolding(inventory.index, at)).find(Boolean)
  // The Service keeps an address that no pool has only while its pool waits for a network.
  if (!pool) return reject('networkUnknown')
  const { families = [], count, policy } = request
  const addresses = families.flatMap((family) => fill(inventory, pool, family, request, held))
  const hasGrown = addresses.length > held.length && withoutAddresses(held, addresses).length === 0
  if (addresses.length === families.length * count || (hasGrown && policy === 'PreferDualStack'))
    return { pool: pool.name, addresses }
  const missing = families.filter((family) => ofFamily(addresses, family).length === 0)
  const because = whyMissing(inventory, pool, missing, [], request)
  const detail = `${printFamilies(missing)} in pool "${pool.name}"`
  return reject(because, detail, [{ pool: pool.name, because }])
}
