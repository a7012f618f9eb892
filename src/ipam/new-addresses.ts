// Pure. Checks the addresses that Services got a moment ago against those that are set aside. Helm writes a Service before the
// pool with its reservation, and a restore writes statuses that no plan gave. An older address never moves for these reasons.
import type { Pool } from '../config/config.ts'
import { type Address, withoutAddresses } from '../net/address.ts'
import { someNames } from '../program/words.ts'
import type { AddressLoss } from './address-state.ts'
import type { GivenAddresses, LastAddresses } from './last-addresses.ts'
import { type PoolIndex, poolHolding } from './pool-index.ts'
import { heldAddresses, ofFamily } from './request.ts'
import { type ServiceCase, textsOfAddresses } from './service-case.ts'
import type { ServiceTable } from './service-table.ts'
import { isOpenTo, type SetAside } from './set-aside.ts'
import type { StatusChanges } from './status-changes.ts'

interface RecentGifts {
  readonly last: LastAddresses | undefined
  /** The present pools. */
  readonly pools: readonly Pool[]
  /** An address that the controller gave after this time is new. */
  readonly after: number
}

interface Inventory {
  readonly index: PoolIndex
  readonly aside: SetAside
}

/** Takes the addresses away that have to yield. `asideNow` costs time, and most passes have nothing to check. */
export function checkNewAddresses(
  { table, index, asideNow }: { table: ServiceTable; index: PoolIndex; asideNow: () => SetAside },
  { doubts, yields }: StatusChanges,
  { last, pools, after }: RecentGifts,
): void {
  let aside: SetAside | undefined
  for (const key of new Set([...doubts.keys(), ...(last?.servedWithOther(pools) ?? [])])) {
    const serviceCase = table.caseOf(key)
    const given = last?.givenAfter(key, after)
    const appeared = doubts.get(key)?.addresses ?? []
    if (!serviceCase || serviceCase.state.kind === 'ignored' || yields.has(key)) continue
    if (!given && appeared.length === 0) continue
    aside ??= asideNow()
    const loss = decideYield({ index, aside }, serviceCase, { appeared, given })
    if (loss) yields.set(key, loss)
  }
  table.takeAway(yields)
}

interface NewAddresses {
  /** They appeared in the status, and the last plan did not give them. */
  readonly appeared: readonly string[]
  /** The last gift to the Service, if it lies within the grace period. */
  readonly given: GivenAddresses | undefined
}

/** The new addresses that the Service has to give up. */
function decideYield(
  { index, aside }: Inventory,
  serviceCase: ServiceCase,
  { appeared, given }: NewAddresses,
): AddressLoss | undefined {
  const held = heldAddresses(serviceCase.service)
  const isNew = ({ text }: Address) => appeared.includes(text) || given?.fresh.includes(text)
  const causes = held.filter(isNew).flatMap((address) => {
    const cause = aside.whyNot(address, serviceCase.request)
    // The plan that gave an address has checked its retention. A later entry is that of a Service which shared it.
    const counts = appeared.includes(address.text) || cause?.because === 'addressReserved'
    return cause && counts ? { ...cause, address } : []
  })
  if (causes[0]) return { ...causes[0], addresses: causes.map(({ address }) => address.text) }
  if (!given || !held.every(isNew)) return undefined
  return yieldToOwn({ index, aside }, serviceCase, given.pools)
}

/** The Service has an address of its own now: by a reservation, or because its pool has returned. */
function yieldToOwn(
  { index, aside }: Inventory,
  { service, request }: ServiceCase,
  poolsBefore: readonly Pool[],
): AddressLoss | undefined {
  const own = aside.ownOf(request)
  if (!own || 'because' in request.wanted || !isOpenTo(own.pool, request)) return undefined
  const { pool, reserved } = own
  if (reserved.length === 0 && poolsBefore.some(({ name }) => name === pool.name)) return undefined
  const others = withoutAddresses(heldAddresses(service), own.addresses)
  // It has an address of another of its reservations, for example in a pool that is disabled now.
  if (others.some((at) => aside.reserves(at, request))) return undefined
  const wrong = others.filter(
    (at) => poolHolding(index, at) !== pool || ofFamily(reserved, at.family).length > 0,
  )
  if (wrong.length === 0) return undefined
  const detail = `${someNames(textsOfAddresses(own.addresses))}, which pool "${pool.name}" keeps for it`
  return { because: 'otherAddressWanted', detail, addresses: textsOfAddresses(wrong) }
}
