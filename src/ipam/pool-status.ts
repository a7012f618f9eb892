// Pure. Counts the used, reserved, retained and available addresses of every pool, for the pools' status and for metrics.
import type { AddressHosts, RetainedAddress } from '../api/specs/ip-address-pool.ts'
import type { NodeNetworkStatus } from '../api/specs/node-network.ts'
import type { Address, Family } from '../net/address.ts'
import { isInUse } from './ledger.ts'
import type { PoolCapacity } from './pool-index.ts'
import type { AddressInventory } from './pool-search.ts'
import { ofFamily } from './request.ts'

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
  /** The lost addresses that wait for their Services. Absent without any, unless the pool has `retainFor`. */
  readonly retained?: readonly RetainedAddress[]
  /** Only with `retainFor`: the addresses that it keeps, and that are neither in use nor reserved, each counted once. */
  readonly unusedRetained?: number
  /** Absent without any. See `acceptedSharers`. */
  readonly sharers?: readonly string[]
  /** Absent without any. See `hosts.ts`. */
  readonly hosts?: readonly AddressHosts[]
  readonly isDisabled?: true
  /** Only for a pool with `nodeNetwork`. */
  readonly nodeNetworks?: readonly NodeNetworkStatus[]
}

/** `served` is the number of Services with an address, by pool. */
export function poolStatuses(
  { index, ledger, aside }: AddressInventory,
  served: ReadonlyMap<string, number>,
  networks: ReadonlyMap<string, readonly NodeNetworkStatus[]>,
  sharers: ReadonlyMap<string | undefined, readonly string[]>,
  hosts: ReadonlyMap<string, readonly AddressHosts[]>,
): Map<string, PoolStatus> {
  const statuses = new Map<string, PoolStatus>()
  for (const [name, pool] of index.byName) {
    const capacity = index.capacity.get(name)!
    const usage = ledger.usage.get(name)
    const retained = aside.in(pool).stored
    const unusedOf = (addresses: readonly Address[]) =>
      addresses.filter((at) => !isInUse(ledger, at))
    const reserved = unusedOf(aside.in(pool).reserved)
    const unused = unusedOf(aside.in(pool).retained)
    const unavailable = [...reserved, ...unused, ...unusedOf(aside.in(pool).foreign)]
    const assigned = (family: Family) => BigInt(usage?.[family] ?? 0)
    const available = (family: Family) =>
      capacity[family] - assigned(family) - BigInt(ofFamily(unavailable, family).length)
    statuses.set(name, {
      assignedIPv4: assigned(4),
      assignedIPv6: assigned(6),
      availableIPv4: available(4),
      availableIPv6: available(6),
      capacity,
      services: served.get(name) ?? 0,
      ...(pool.reservations && { reserved: reserved.length }),
      ...(retained.length > 0 && { retained }),
      ...(pool.retainFor ? { retained, unusedRetained: unused.length } : {}),
      ...(pool.nodeNetwork && { nodeNetworks: networks.get(name)! }),
      ...(sharers.has(name) && { sharers: sharers.get(name)! }),
      ...(hosts.has(name) && { hosts: hosts.get(name)! }),
      ...(pool.disabled && { isDisabled: true }),
    })
  }
  return statuses
}
