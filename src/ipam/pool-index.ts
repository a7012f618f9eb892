// Pure. Finds pools by name, by address and by priority, and counts their addresses. Built once for a list
// of pools, because every Service of a pass asks.
import { type Labels, matchesAny } from '../api/fields/selector.ts'
import type { Pool } from '../config/config.ts'
import { afterRenumbering, awaitsNetwork } from '../config/node-network.ts'
import { type Address, type Family, isBuggy, widthOf } from '../net/address.ts'
import { lastBits, type Prefix } from '../net/prefix.ts'
import type { AddressCause } from './reasons.ts'

interface Span {
  readonly first: bigint
  readonly last: bigint
  readonly pool: Pool
}

export interface PoolIndex {
  readonly pools: readonly Pool[]
  readonly byName: ReadonlyMap<string, Pool>
  /** By family; sorted, without overlaps. */
  readonly spans: { readonly 4: readonly Span[]; readonly 6: readonly Span[] }
  readonly capacity: ReadonlyMap<string, PoolCapacity>
  /** Pools with autoAssign: pinned pools by priority, then pools open to all Services; then by name. */
  readonly automatic: readonly Pool[]
  /** Whether a pool has `maxAddressesPerService`. Otherwise a list with two addresses of a family is a mistake. */
  readonly allowsSeveral: boolean
}

/** `pools` are sorted by name, as in `Config`. */
export function indexPools(pools: readonly Pool[]): PoolIndex {
  const spans: { 4: Span[]; 6: Span[] } = { 4: [], 6: [] }
  for (const pool of pools) {
    for (const { prefixes } of pool.blocks) {
      const [first, last] = [prefixes[0]!, prefixes.at(-1)!]
      spans[first.family].push({ first: first.bits, last: lastBits(last), pool })
    }
  }
  for (const list of [spans[4], spans[6]]) list.sort((a, b) => (a.first < b.first ? -1 : 1))
  return {
    pools,
    byName: new Map(pools.map((pool) => [pool.name, pool])),
    spans,
    capacity: new Map(pools.map((pool) => [pool.name, capacityOf(pool)])),
    automatic: pools.filter((pool) => pool.autoAssign).sort(byPriority),
    allowsSeveral: pools.some((pool) => pool.maxAddressesPerService !== undefined),
  }
}

/** The lowest goes first. A pinned pool with priority 0 or less has none, and follows those with one. */
export const priorityOfPool = ({ pinned }: Pool): number => {
  if (!pinned) return Number.MAX_VALUE
  return pinned.priority > 0 ? pinned.priority : Number.MAX_SAFE_INTEGER
}

const byPriority = (a: Pool, b: Pool): number => priorityOfPool(a) - priorityOfPool(b)

/** The pool that holds an address. A pool does not hold the addresses that avoidBuggyIPs excludes. */
export function poolHolding(index: PoolIndex, at: Address): Pool | undefined {
  const pool = poolAround(index, at)
  return pool?.avoidBuggyIPs && isBuggy(at) ? undefined : pool
}

/** Why no single pool holds all these addresses. */
export function whyNotHeld(index: PoolIndex, addresses: readonly Address[]): AddressCause {
  const lacking = addresses.filter((at) => !poolHolding(index, at))
  const [outside] = lacking
  const detail = (outside ? lacking : addresses).map((at) => at.text).join(', ')
  if (!outside) return { because: 'addressesOfTwoPools', detail }
  const pool = poolAround(index, outside)
  if (!pool) return { because: 'addressNotInPool', detail }
  const why = `avoidBuggyIPs of pool "${pool.name}" excludes ${outside.text}`
  return { because: 'addressExcluded', detail: `${detail}; ${why}` }
}

function poolAround(index: PoolIndex, at: Address): Pool | undefined {
  const spans = index.spans[at.family]
  let low = 0
  let high = spans.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (spans[middle]!.last < at.bits) low = middle + 1
    else high = middle
  }
  const span = spans[low]
  return span && span.first <= at.bits ? span.pool : undefined
}

/** The pool that holds all the addresses; undefined when they belong to several pools. */
export function poolHoldingAll(index: PoolIndex, addresses: readonly Address[]): Pool | undefined {
  const [first, ...rest] = addresses
  const pool = first && poolHolding(index, first)
  return pool && rest.every((at) => poolHolding(index, at) === pool) ? pool : undefined
}

export interface PoolAndAddresses {
  readonly pool: Pool
  readonly addresses: readonly Address[]
}

/** The pool of a Service, with those of its addresses that the pool still has. The loss of one address leaves the others alone. */
export function partInPool(
  index: PoolIndex,
  addresses: readonly Address[],
  allocatedFrom: string | undefined,
): PoolAndAddresses | undefined {
  const last = index.byName.get(allocatedFrom ?? '')
  // After a restore, or an edit that adds `nodeNetwork`, the addresses stay until the pool has its network.
  const unchecked = ({ family }: Address) =>
    last && awaitsNetwork(last, family) ? last : undefined
  const pools = addresses.map((at) => poolHolding(index, at) ?? unchecked(at))
  const pool = last && pools.includes(last) ? last : pools.find(Boolean)
  if (!pool) return undefined
  const isWhole = pools.every((some) => some === pool)
  return { pool, addresses: isWhole ? addresses : addresses.filter((_, at) => pools[at] === pool) }
}

/** The place of an address in the present network of its pool. Any other address stays as it is. */
export function renumbered(index: PoolIndex, pool: string | undefined, at: Address): Address {
  const own = index.byName.get(pool ?? '')
  const moved = own?.networks && poolHolding(index, at) !== own && afterRenumbering(own, at)
  return moved && poolHolding(index, moved) === own ? moved : at
}

export type PoolMisfit = 'classNotSelected' | 'namespaceNotSelected' | 'serviceNotSelected'

/** Why a pool is not for this Service. The rule also holds when the Service names the pool. */
export function whyPoolRejects(
  { pinned, extraClasses }: Pick<Pool, 'pinned' | 'extraClasses'>,
  request: { readonly namespace: string; readonly labels: Labels; readonly extraClass?: string },
): PoolMisfit | undefined {
  const { extraClass } = request
  if (extraClass !== undefined && !extraClasses?.includes(extraClass)) return 'classNotSelected'
  if (pinned?.namespaces && !pinned.namespaces.has(request.namespace)) return 'namespaceNotSelected'
  if (pinned && !matchesAny(pinned.serviceSelectors, request.labels)) return 'serviceNotSelected'
  return undefined
}

/** The status fields are int64, so the count of a large IPv6 pool stops here. A double cannot hold it. */
export const MAX_COUNT = 2n ** 63n - 1n

const saturate = (count: bigint) => (count > MAX_COUNT ? MAX_COUNT : count)

export interface PoolCapacity {
  readonly 4: bigint
  readonly 6: bigint
}

export function capacityOf(pool: Pool): PoolCapacity {
  const count = (family: Family) => {
    const prefixes = pool.blocks.flatMap((block) => block.prefixes)
    const own = prefixes.filter((prefix) => prefix.family === family)
    return saturate(own.reduce((sum, prefix) => sum + sizeOf(prefix, pool.avoidBuggyIPs), 0n))
  }
  return { 4: count(4), 6: count(6) }
}

function sizeOf(prefix: Prefix, avoidsBuggy: boolean): bigint {
  const all = 1n << BigInt(widthOf(prefix.family) - prefix.length)
  if (!avoidsBuggy || prefix.family === 6) return all
  if (prefix.length <= 24) return all - (all >> 8n) * 2n
  const ends = new Set([prefix.bits, lastBits(prefix)])
  return all - BigInt([...ends].filter((bits) => isBuggy({ family: 4, bits })).length)
}
