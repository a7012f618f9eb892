// Pure. The addresses that the network needs for itself: those of nodes, routers, and the ends of the nodes' subnets. The
// controller gives none of them to a Service. A Service that has one from earlier keeps it, and gets a warning.
import type { Config, Pool } from '../config/config.ts'
import type { World } from '../config/world.ts'
import { type Address, addressOf, parseAddress, widthOf } from '../net/address.ts'
import { contains, lastBits, parseCidr } from '../net/prefix.ts'
import { type PoolIndex, poolHolding } from './pool-index.ts'
import type { AddressCause } from './reasons.ts'

/** An address of a pool that something else uses. */
export interface ForeignAddress {
  readonly address: Address
  readonly pool: Pool
  /** The Service that shows it, if any. That Service may have it. */
  readonly key?: string
  /** Why no other Service gets it. Without a cause, only the searches skip it, and a Service may still name or own it. */
  readonly cause?: AddressCause
}

/** A speaker reports these facts about the network of its node. */
export interface ReportedLan {
  readonly subnets?: readonly string[] | undefined
  readonly gateways?: readonly string[] | undefined
}

export interface NetworkAddress extends Pick<ForeignAddress, 'address' | 'pool'> {
  readonly role: 'node' | 'router' | 'subnet'
  /** Such as `node n1`. */
  readonly owner: string
  /** The pool has it as a range of its own or in a reservation, so Services get it. A single server has no other address. */
  readonly isMeant: boolean
}

/** Only the addresses that a pool contains, each once. */
export function networkAddressesIn(
  index: PoolIndex,
  { nodes, peers }: Pick<World, 'nodes'> & Pick<Config, 'peers'>,
  lans: readonly ReportedLan[],
): NetworkAddress[] {
  const found = new Map<string, NetworkAddress>()
  // A later owner replaces an earlier one: a node may also be the peer or the gateway of other nodes.
  const add = (address: Address | undefined, role: NetworkAddress['role'], owner: string) => {
    const pool = address && poolHolding(index, address)
    if (!pool) return
    const isMeant = role !== 'router' && isWrittenAlone(pool, address)
    found.set(address.text, { address, pool, role, owner, isMeant })
  }
  for (const text of new Set(lans.flatMap(({ subnets = [] }) => subnets))) {
    const subnet = parseCidr(text)
    // RFC 3021 and RFC 6164: both addresses of a /31 or a /127 belong to hosts.
    if (!subnet || subnet.length > widthOf(subnet.family) - 2) continue
    // RFC 4291 §2.6.1: the routers answer for the first address of an IPv6 subnet.
    add(addressOf(subnet.family, subnet.bits), 'subnet', `the network address of ${text}`)
    if (subnet.family === 4)
      add(addressOf(4, lastBits(subnet)), 'subnet', `the broadcast address of ${text}`)
  }
  for (const { name, peerAddress } of peers) add(peerAddress, 'router', `BGPPeer ${name}`)
  for (const text of lans.flatMap(({ gateways = [] }) => gateways))
    add(parseAddress(text), 'router', 'the default gateway')
  for (const [name, { status }] of nodes) {
    for (const { address } of status.addresses) add(parseAddress(address), 'node', `node ${name}`)
  }
  return [...found.values()]
}

function isWrittenAlone({ blocks, reservations = [] }: Pool, address: Address): boolean {
  const isRange = blocks.some(
    ({ prefixes: [first, second] }) =>
      !second && first!.length === widthOf(address.family) && contains(first!, address),
  )
  const reserved = reservations.flatMap(({ addresses }) => addresses)
  return isRange || reserved.some(({ text }) => text === address.text)
}

export const foreignOfNetwork = (all: readonly NetworkAddress[]): ForeignAddress[] =>
  all
    .filter(({ isMeant }) => !isMeant)
    .map(({ address, pool, role, owner }) => {
      const wayOut = role === 'router' ? '' : `; if you mean it, reserve it in pool "${pool.name}"`
      const detail = `${address.text} (${owner})${wayOut}`
      return { address, pool, cause: { because: 'addressOfNetwork', detail } }
    })
