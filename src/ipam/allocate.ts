// Pure. Chooses addresses for one Service, or says why there are none. Changes nothing: the caller must
// `claim` the answer in the ledger before the next Service asks.
import type { Pool } from '../config/config.ts'
import { didYouMean } from '../config/nearest.ts'
import { hasFamily } from '../config/node-network.ts'
import { type Address, withoutAddresses } from '../net/address.ts'
import { someNames } from '../program/words.ts'
import { whyNoPools } from './address-state.ts'
import { type AddressConflict, findConflict, findShared, usersOf } from './ledger.ts'
import { exceedsLimit } from './namespace-limit.ts'
import {
  type PoolIndex,
  poolHolding,
  poolHoldingAll,
  priorityOfPool,
  whyNotHeld,
  whyPoolRejects,
} from './pool-index.ts'
import {
  type AddressInventory,
  fill,
  findUnguarded,
  type PoolReason,
  whyClosed,
  whyMissing,
  whyNoneLeft,
} from './pool-search.ts'
import type { AddressCause, ControllerReason } from './reasons.ts'
import {
  type AddressRequest,
  type Families,
  familiesOfAddresses,
  ofFamily,
  printFamilies,
  sameFamilies,
} from './request.ts'
import type { OwnAddresses } from './set-aside.ts'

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
