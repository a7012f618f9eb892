// Pure. Turns the host parts that a Service asks for, such as `::1005`, into addresses of a pool with `nodeNetwork`.
import { ADDRESS_POOL, ALLOCATED_FROM_POOL, userAnnotation } from '../api/annotations.ts'
import type { Service } from '../api/core.ts'
import type { Pool } from '../config/config.ts'
import { isHostPart, placeHost } from '../config/node-network.ts'
import type { Address } from '../net/address.ts'
import { contains } from '../net/prefix.ts'
import { someNames } from '../program/words.ts'
import { type PoolIndex, poolHolding } from './pool-index.ts'
import type { AddressCause } from './reasons.ts'

const hasHost = ({ nodeNetwork }: Pool, at: Address): boolean =>
  nodeNetwork?.hosts.some(({ prefixes }) => prefixes.some((some) => contains(some, at))) ?? false

/** Host parts that no pool has stay as they are, and are rejected like any other address outside the pools. */
export function placeHostParts(
  index: PoolIndex,
  { metadata: { annotations } }: Service,
  addresses: readonly Address[],
): readonly Address[] | AddressCause {
  const hosts = addresses.filter(isHostPart)
  if (hosts.length === 0) return addresses
  const pools = index.pools.filter((pool) => hosts.every((at) => hasHost(pool, at)))
  const hints = [
    userAnnotation(annotations, ADDRESS_POOL),
    ...addresses.map((at) => poolHolding(index, at)?.name),
    annotations[ALLOCATED_FROM_POOL],
  ]
  const [hinted] = hints.flatMap((hint) => pools.filter(({ name }) => name === hint))
  if (!hinted && pools.length > 1) {
    const names = someNames(pools.map(({ name }) => `"${name}"`))
    const detail = `the pools ${names} all have the host part ${hosts[0]!.text}; name one in metallb.io/address-pool`
    return { because: 'invalidRequest', detail }
  }
  const pool = hinted ?? pools[0]
  if (!pool) return addresses
  const placed = addresses.map((at) => (isHostPart(at) ? placeHost(pool, at) : at))
  const isWhole = placed.every((at) => at !== undefined)
  return isWhole ? placed : { because: 'networkUnknown', detail: `"${pool.name}"` }
}
