// Pure. Spreads the addresses of one Service over the nodes. The nth IPv4 and the nth IPv6 address form slot n, which has one
// owner. Every speaker computes the owners alone, so these rules are part of a protocol, like those in `elect.ts`.
import { ofFamily } from '../../../ipam/request.ts'
import type { Address } from '../../../net/address.ts'
import type { Elections } from './elect.ts'
import { isAmong } from './node-lists.ts'

export function slotsOf(addresses: readonly Address[]): Address[][] {
  const families = [ofFamily(addresses, 4), ofFamily(addresses, 6)]
  const length = Math.max(...families.map((some) => some.length))
  return Array.from({ length }, (_, at) => families.flatMap((some) => some[at] ?? []))
}

export interface SlotCandidates {
  /** The first address of the slot. */
  readonly address: Address
  /**
   * Three sorted lists: the nodes that the advertisements select, living or not; those that the objects allow to answer;
   * those that can answer now.
   */
  readonly stages: readonly (readonly string[])[]
  /** With `sticky` and `spread`: the node that answers for the slot, and can go on. */
  readonly holder?: string | undefined
}

/** By slot. Undefined where no node can answer. */
type SlotOwners = (string | undefined)[]

/**
 * The first stage gives each slot a home. Each later stage moves only the slots of nodes that it leaves out, so a node that
 * dies moves no slot of another node.
 */
export function electSlots(slots: readonly SlotCandidates[], elections: Elections): SlotOwners {
  const fill = (owners: SlotOwners, stage: number, homes: SlotOwners = []): SlotOwners => {
    for (const [at, { address, stages }] of slots.entries()) {
      const nodes = stages.at(stage)!
      owners[at] ??= leastLoaded(nodes, owners, { address, elections, home: homes[at] })
    }
    return owners
  }
  let homes: SlotOwners = []
  for (const stage of slots[0]!.stages.keys()) {
    const staying = slots.map(({ stages }, at) => among(stages[stage]!, homes[at]))
    homes = fill(staying, stage)
  }
  const holders = slots.map(({ holder }) => holder)
  if (holders.every((holder) => holder === undefined)) return homes
  const owners = fill(holders, -1, homes)
  // Otherwise one reboot would end the spread for good. A slot moves only if that evens the loads.
  for (const [at, { stages }] of slots.entries()) {
    const isCrowded = loadOf(owners[at], owners) > lowestLoad(stages.at(-1)!, owners) + 1
    if (isCrowded && owners[at] !== homes[at]) fill(owners.fill(undefined, at, at + 1), -1, homes)
  }
  return owners
}

const among = (nodes: readonly string[], node: string | undefined): string | undefined =>
  node !== undefined && isAmong(nodes, node) ? node : undefined

const loadOf = (node: string | undefined, owners: SlotOwners): number =>
  node === undefined ? 0 : owners.filter((owner) => owner === node).length

const lowestLoad = (nodes: readonly string[], owners: SlotOwners): number =>
  nodes.length > owners.length ? 0 : Math.min(...nodes.map((node) => loadOf(node, owners)))

interface SlotChoice {
  readonly address: Address
  readonly elections: Elections
  readonly home: string | undefined
}

/** Of the nodes with the fewest slots: the slot's home, or else the winner of the hash. */
function leastLoaded(
  nodes: readonly string[],
  owners: SlotOwners,
  { address, elections, home }: SlotChoice,
): string | undefined {
  const lowest = lowestLoad(nodes, owners)
  const hasRoom = (node: string | undefined) =>
    node !== undefined && loadOf(node, owners) === lowest
  // In a large cluster the winner among all nodes mostly has room, and the elections remember it.
  const first = [home, elections.winner(nodes, address)].find(hasRoom)
  return first ?? elections.winner(nodes.filter(hasRoom), address)
}
