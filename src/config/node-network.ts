// Pure. Puts the host parts of a pool with `nodeNetwork` into the networks that its status names. Every process resolves the pool from
// that status, so all agree on its addresses. `ipam/network-choice.ts` decides the status.
import type { AddressBlock } from '../api/fields/address-block.ts'
import type { NodeNetworkStatus } from '../api/specs/node-network.ts'
import { type Address, addressOf, type Family, widthOf } from '../net/address.ts'
import {
  contains,
  lastBits,
  type Prefix,
  parseCidr,
  prefix,
  prefixesOfRange,
} from '../net/prefix.ts'
import type { Pool } from './config.ts'

export const HOST_PARTS = { 4: prefix('0.0.0.0/16'), 6: prefix('::/64') }

export const isHostPart = (at: Address): boolean => contains(HOST_PARTS[at.family], at)

/** A block has no gaps, so its first and last prefix are enough. */
export function spanOf({ prefixes }: AddressBlock): {
  family: Family
  first: bigint
  last: bigint
} {
  const first = prefixes[0]!
  return { family: first.family, first: first.bits, last: lastBits(prefixes.at(-1)!) }
}

export const blocksOfFamily = (blocks: readonly AddressBlock[], family: Family): AddressBlock[] =>
  blocks.filter(({ prefixes }) => prefixes[0]!.family === family)

export const hostFamilies = ({ nodeNetwork }: Pick<Pool, 'nodeNetwork'>): Family[] =>
  ([4, 6] as const).filter((family) => blocksOfFamily(nodeNetwork?.hosts ?? [], family).length > 0)

export const fitsInto = (hosts: AddressBlock, { family, length }: Prefix): boolean =>
  spanOf(hosts).last >> BigInt(widthOf(family) - length) === 0n

export function placeHosts(hosts: AddressBlock, { family, bits }: Prefix): AddressBlock {
  const span = spanOf(hosts)
  const [first, last] = [addressOf(family, bits + span.first), addressOf(family, bits + span.last)]
  return { text: `${first.text}-${last.text}`, prefixes: prefixesOfRange(first, last) }
}

type WithNetworks = Pick<Pool, 'networks'>

export const networkStatusOf = (
  { networks }: WithNetworks,
  family: Family,
): NodeNetworkStatus | undefined => networks?.find((some) => some.family === family)

export const networkOf = (pool: WithNetworks, family: Family): Prefix | undefined =>
  parseCidr(networkStatusOf(pool, family)?.network ?? '')

/** Undefined while the pool has no network of that IP family. */
export function placeHost(pool: WithNetworks, { family, bits }: Address): Address | undefined {
  const network = networkOf(pool, family)
  return network && addressOf(family, network.bits + bits)
}

/** The address with the same host part, for an address of the pool's previous network. */
export function afterRenumbering(pool: WithNetworks, at: Address): Address | undefined {
  const previous = parseCidr(networkStatusOf(pool, at.family)?.previous ?? '')
  if (!previous || !contains(previous, at)) return undefined
  return placeHost(pool, addressOf(at.family, at.bits - previous.bits))
}

/** The host parts that still wait for their network. */
export const awaitedBlocks = (pool: Pick<Pool, 'nodeNetwork' | 'networks'>): AddressBlock[] =>
  pool.nodeNetwork?.hosts.filter((hosts) => !networkOf(pool, spanOf(hosts).family)) ?? []

export const awaitsNetwork = (pool: Pool, family: Family): boolean =>
  blocksOfFamily(awaitedBlocks(pool), family).length > 0

/** For rules about families and prefix lengths. A pool that has passed them must also pass once it has its network. */
export const blocksToCome = (
  pool: Pick<Pool, 'blocks' | 'nodeNetwork' | 'networks'>,
): readonly AddressBlock[] =>
  pool.nodeNetwork ? [...pool.blocks, ...awaitedBlocks(pool)] : pool.blocks

export const hasFamily = (pool: Parameters<typeof blocksToCome>[0], family: Family): boolean =>
  blocksToCome(pool).some(({ prefixes }) => prefixes[0]?.family === family)
