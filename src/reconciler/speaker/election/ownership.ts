// Pure. Which nodes come first in the election of an address, for the modes `sticky` and `spread` of
// --l2-ownership. With both, an address stays with the node that answers for it. With `spread`, an address
// without an owner goes to a node that has less than its share. Every node computes the same from the same
// world, and no address that has an owner moves for the sake of balance.

import assert from 'node:assert/strict'
import { type Address, compareAddresses } from '../../../net/address.ts'
import { StepMeter, type Steps } from '../../../tasks/steps.ts'
import type { Candidates, NotOnL2, ServiceOnL2 } from './candidates.ts'
import type { Elections } from './elect.ts'
import type { Holders, Holding, OwnershipMode } from './l2-world.ts'
import { isAmong } from './node-lists.ts'

/** The nodes that win an address before other candidates. */
export interface OwnerPriority {
  readonly nodes: ReadonlySet<string>
  /** True if the nodes answer for the address already. False if `spread` assigned it to the node. */
  readonly isHeld: boolean
  /** Since when the nodes answer for the address, as in `Holders`. Infinity if they do not yet. */
  readonly heldSince: number
}

/** One for each slot of a Service. */
export type SlotPriorities = readonly (OwnerPriority | undefined)[]

/** By `namespace/name` of the Service. */
export type OwnerPriorities = ReadonlyMap<string, SlotPriorities>

interface FoundService {
  readonly key: string
  readonly found: ServiceOnL2 | NotOnL2
}

/**
 * Balancing would break the connections that these modes keep, so the last speaker of a rolling update ends without
 * addresses. While many Services are created at once, `spread` may move an address whose status is not written yet.
 */
export function* ownerPrioritiesOf(
  services: readonly FoundService[],
  candidates: Candidates,
  mode: OwnershipMode,
  holders: Holders,
): Steps<OwnerPriorities> {
  const meter = new StepMeter(() => candidates.elections.digests)
  const owned = yield* ownedAddressesIn(services, holders, candidates, meter)
  // The slots of a Service spread by their own rule.
  const single = owned.filter(({ isSingle }) => isSingle)
  const assigned = mode === 'spread' ? yield* spread(single, candidates, meter) : NOTHING_ASSIGNED
  const priorities = new Map<string, SlotPriorities>()
  for (const address of owned) {
    const priority = priorityFor(address, assigned.get(address))
    for (const service of address.services)
      priorities.set(service, [...(priorities.get(service) ?? []), priority])
  }
  return priorities
}

/** An address with the Services that share it, the nodes that can win it, and those that hold it. */
interface OwnedAddress {
  readonly address: Address
  readonly services: string[]
  /** False for one of several slots. */
  readonly isSingle: boolean
  readonly ableToWin: readonly string[]
  /**
   * The nodes that have answered for the address longest. A node that was cut off and comes back claims it,
   * too, but for a shorter time.
   */
  readonly holders: Set<string>
  heldSince: number
}

function* ownedAddressesIn(
  services: readonly FoundService[],
  holders: Holders,
  candidates: Candidates,
  meter: StepMeter,
): Steps<OwnedAddress[]> {
  const byAddress = new Map<string, OwnedAddress>()
  const onL2 = services.flatMap(({ key, found }) => ('because' in found ? [] : { key, found }))
  const { hosts = [], guests = [] } = Object.groupBy(onL2, ({ found }) =>
    found.isGuest ? 'guests' : 'hosts',
  )
  for (const { key: service, found } of [...hosts, ...guests]) {
    const isSingle = found.slots.length === 1
    for (const [slot, addresses] of found.slots.entries()) {
      if (meter.isStepOver()) yield
      const address = isSingle ? found.electedBy : addresses[0]!
      const key = isSingle ? address.text : `${service} ${slot}`
      const owned = byAddress.get(key) ?? {
        address,
        isSingle,
        services: [],
        ableToWin: candidates.ableToWin(found, address),
        holders: new Set<string>(),
        heldSince: Infinity,
      }
      byAddress.set(key, owned)
      owned.services.push(service)
      // A guest may bring an old status from its last address, which must not move this one.
      if (found.isGuest && owned.holders.size > 0) continue
      for (const [node, holding] of holders.get(service) ?? [])
        if (isHoldingOf(holding, owned, slot)) addHolder(owned, node, holding.since)
    }
  }
  return [...byAddress.values()]
}

/** A status without addresses is from the time when the Service had one slot. */
function isHoldingOf({ addresses }: Holding, owned: OwnedAddress, slot: number): boolean {
  if (!addresses) return slot === 0
  return addresses.length === 0 ? owned.isSingle : addresses.includes(owned.address.text)
}

function addHolder(owned: OwnedAddress, node: string, since: number): void {
  if (since > owned.heldSince || !isAmong(owned.ableToWin, node)) return
  if (since < owned.heldSince) owned.holders.clear()
  owned.holders.add(node)
  owned.heldSince = since
}

function priorityFor(
  { holders, heldSince }: OwnedAddress,
  assigned: string | undefined,
): OwnerPriority | undefined {
  if (holders.size > 0) return { nodes: holders, isHeld: true, heldSince }
  return assigned === undefined
    ? undefined
    : { nodes: new Set([assigned]), isHeld: false, heldSince }
}

/** An address without a holder → the node that gets it. */
type Assignments = ReadonlyMap<OwnedAddress, string>
const NOTHING_ASSIGNED: Assignments = new Map()

/** Spreads the addresses of each group, which are those with the same nodes that can win. */
function* spread(
  owned: readonly OwnedAddress[],
  { elections }: Candidates,
  meter: StepMeter,
): Steps<Assignments> {
  const keys = new Map<readonly string[], string>()
  const groupKeyOf = ({ ableToWin }: OwnedAddress) => {
    const key = keys.get(ableToWin) ?? JSON.stringify(ableToWin)
    keys.set(ableToWin, key)
    return key
  }
  const assigned = new Map<OwnedAddress, string>()
  for (const group of Map.groupBy(owned, groupKeyOf).values()) {
    for (const [address, node] of spreadGroup(group, elections)) {
      assigned.set(address, node)
      if (meter.isStepOver()) yield
    }
  }
  return assigned
}

/**
 * Gives each node its share of the group: first the addresses that it holds, then free addresses in their
 * order, each to the node that the hash elects among those whose share is not full.
 *
 * The result stays the same after some nodes have begun to hold what they were assigned. A node that gets an
 * address has room for it. Counting its later addresses as held from the start still leaves room for the
 * earlier ones. That only holds because no node is ever assigned more than its share. So addresses of one
 * group must not count in another: a group with few nodes would have to exceed their shares.
 */
function* spreadGroup(
  group: readonly OwnedAddress[],
  elections: Elections,
): Generator<[OwnedAddress, string]> {
  const { ableToWin } = group[0]!
  if (ableToWin.length === 0) return
  const share = Math.ceil(group.length / ableToWin.length)
  const counts = new Map(ableToWin.map((node) => [node, 0]))
  let withRoom = ableToWin
  const count = (node: string) => {
    const owned = counts.get(node)! + 1
    counts.set(node, owned)
    if (owned === share) withRoom = withRoom.filter((other) => other !== node)
  }
  const free: OwnedAddress[] = []
  for (const owned of group) {
    if (owned.holders.size === 0) free.push(owned)
    else count(elections.winner([...owned.holders], owned.address)!)
  }
  free.sort((a, b) => compareAddresses(a.address, b.address))
  for (const owned of free) {
    const node = elections.winner(withRoom, owned.address)
    assert(node !== undefined, 'all shares together have room for every address')
    count(node)
    yield [owned, node]
  }
}
