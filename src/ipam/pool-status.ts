// Pure. Counts the used, reserved, retained and available addresses of every pool, for the pools' status and for metrics.
import type { RetainedAddress } from '../api/specs/ip-address-pool.ts'
import type { Family } from '../net/address.ts'
import type { AddressInventory } from './allocate.ts'
import { isInUse } from './ledger.ts'
import type { PoolCapacity } from './pool-index.ts'
import { ofFamily } from './request.ts'
import { printRetained } from './retention.ts'

export interface PoolStatus {
  readonly assignedIPv4: bigint
  readonly assignedIPv6: bigint
  readonly availableIPv4: bigint
  readonly availableIPv6: bigint
  readonly capacity: PoolCapacity
  /** Number of Services with an address of this pool. */
  readonly services: number
  /** Reserved addresses that no Service uses. Only for a pool with `reservations`. */
  readonly reserved?: number
  /** Only for a pool with `retainFor`. */
  readonly retained?: readonly RetainedAddress[]
  readonly isDisabled?: true
}

/** `served` is the number of Services with an address, by pool. */
export function poolStatuses(
  { index, ledger, aside }: AddressInventory,
  served: ReadonlyMap<string, number>,
): Map<string, PoolStatus> {
  const statuses = new Map<string, PoolStatus>()
  for (const [name, pool] of index.byName) {
    const capacity = index.capacity.get(name)!
    const usage = ledger.usage.get(name)
    const retained = aside.retained.filter((entry) => entry.pool === pool)
    const reserved = (pool.reservations ?? [])
      .flatMap(({ addresses }) => addresses)
      .filter((at) => !isInUse(ledger, at))
    // An entry stays until the status of its Service shows the address.
    const unused = retained.flatMap(({ address }) => (isInUse(ledger, address) ? [] : address))
    const assigned = (family: Family) => BigInt(usage?.[family] ?? 0)
    const available = (family: Family) =>
      capacity[family] -
      assigned(family) -
      BigInt(ofFamily([...reserved, ...unused], family).length)
    statuses.set(name, {
      assignedIPv4: assigned(4),
      assignedIPv6: assigned(6),
      availableIPv4: available(4),
      availableIPv6: available(6),
      capacity,
      services: served.get(name) ?? 0,
      ...(pool.reservations && { reserved: reserved.length }),
      ...(pool.retainFor ? { retained: retained.map(printRetained) } : {}),
      ...(pool.disabled && { isDisabled: true }),
    })
  }
  return statuses
}
