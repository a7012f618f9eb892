// Pure. Decides for each Service whether this node answers ARP and NDP for it, on which interfaces, and if
// not, why not and which node does. All decisions together are the plan for the responder.
import type { Service } from '../../../api/core.ts'
import { includesNode, type L2Ad, type Pool } from '../../../config/config.ts'
import { serviceKey, type World } from '../../../config/world.ts'
import { indexPools, type PoolIndex } from '../../../ipam/pool-index.ts'
import { type L2Address, RANK_BYTES } from '../../../l2/layer2.ts'
import { type Address, compareAddresses } from '../../../net/address.ts'
import { whyNodeExcluded } from '../announce.ts'
import type { AnnounceReason } from '../announce-reasons.ts'
import { type Candidates, candidatesOf, type ServiceOnL2, serviceOnL2 } from './candidates.ts'
import { digestHeadOf, type Elections } from './elect.ts'
import type { L2World } from './l2-world.ts'
import { type OwnerPriorities, type OwnerPriority, ownerPrioritiesOf } from './ownership.ts'
import { canAnswer, interfacesOf } from './unable-links.ts'

export type L2Decision =
  | {
      readonly announce: true
      readonly pool: string
      readonly addresses: readonly Address[]
      /** Sorted. Empty: all interfaces. */
      readonly interfaces: readonly string[]
      /** See `L2Address`. */
      readonly rank: Uint8Array
      /** The node that would be elected if its interfaces could answer. */
      readonly insteadOf?: string
    }
  | {
      readonly announce: false
      readonly because: AnnounceReason
      readonly pool?: string
      /** The elected node. It is this node if only the interfaces of its advertisements are missing. */
      readonly owner?: string
      /** The node that would be elected if its interfaces could answer. */
      readonly insteadOf?: string
      /** The sentence that explains `because` in this case. */
      readonly detail?: string
    }

/** False in many clusters with BGP, which have no L2Advertisement and need no election. */
export const usesLayer2 = ({ config }: Pick<World, 'config'>): boolean =>
  config.pools.some(({ l2 }) => l2.length > 0)

const no = (because: AnnounceReason, pool?: Pool, owner?: string): L2Decision => ({
  announce: false,
  because,
  ...(pool ? { pool: pool.name } : {}),
  ...(owner === undefined ? {} : { owner }),
})

/** The last three arguments follow from `world`. A pass over many Services computes them once. */
export function decideL2(
  world: L2World,
  service: Service,
  pools: PoolIndex = indexPools(world.config.pools),
  candidates: Candidates = candidatesOf(world),
  priorities: OwnerPriorities = ownerPrioritiesOf(world, pools, candidates),
): L2Decision {
  const found = serviceOnL2(world, service, pools)
  if ('because' in found) return no(found.because, found.pool)
  const { pool, addresses, ads } = found
  // The first address decides for all, so that the two addresses of a dual-stack Service have one owner.
  const address = addresses[0]!
  const priority = priorities.get(serviceKey(service))
  const owner = candidates.owner(found, address, priority?.nodes)
  const passedOver = priority?.isHeld ? undefined : candidates.passedOver(found, address, owner)
  const insteadOf = passedOver === undefined ? {} : { insteadOf: passedOver }
  if (owner !== world.node) {
    const isHeld = priority?.isHeld === true && owner !== undefined && priority.nodes.has(owner)
    const because = whyNotThisNode(world, found, { owner, isHeld })
    const detail = because === 'interfaceDown' ? { detail: faultsOf(world, ads) } : {}
    return { ...no(because, pool, owner), ...insteadOf, ...detail }
  }
  const interfaces = interfacesOf(ads, world.node)
  if (areAllMissing(interfaces, world.linkNames)) return no('noInterface', pool, owner)
  const rank = rankOf(world, address, { score: candidates.scoreOf(ads, owner), priority })
  return { announce: true, pool: pool.name, addresses, interfaces, rank, ...insteadOf }
}

/** Some 20 ms. */
const DIGESTS_AT_ONCE = 16_000

/**
 * Elects the owner of every address among all nodes, so that `elections` has the result for any living ones at hand. That
 * takes seconds in a large cluster. So it yields now and then, and the caller can answer probes and the gossip.
 */
export function* rehearseElections(world: L2World, elections: Elections): Generator<void> {
  const all = { ...world, members: undefined, unable: undefined }
  const pools = indexPools(world.config.pools)
  const candidates = candidatesOf(all, undefined, elections)
  let digests = 0
  for (const service of world.services.values()) {
    const found = serviceOnL2(world, service, pools)
    if ('because' in found || found.localNodes) continue
    candidates.owner(found, found.addresses[0]!)
    digests += candidates.eligible.length
    if (digests < DIGESTS_AT_ONCE) continue
    digests = 0
    yield
  }
}

/** The reason why this node was no candidate, or that another node won. */
function whyNotThisNode(
  world: L2World,
  { pool, ads, localNodes, addresses }: ServiceOnL2,
  { owner, isHeld }: { readonly owner: string | undefined; readonly isHeld: boolean },
): AnnounceReason {
  const { node, nodes, members, unable } = world
  const includesThisNode = (ad: L2Ad) => includesNode(ad, node)
  if (!pool.l2.some(includesThisNode)) return 'notOwner'
  if (!ads.some(includesThisNode)) return 'noMatchingAdvertisement'
  if (members && !members.has(node)) return 'speakerNotAlive'
  if (!members && nodes.size > 0 && !nodes.has(node)) return 'noSuchNode'
  const unfit = whyNodeExcluded(world, nodes.get(node))
  if (unfit) return unfit
  if (localNodes && !localNodes.has(node)) return 'noLocalEndpoints'
  const isOwnerBetter = (isSteady: boolean) => {
    const [own, others] = [node, owner].map((name = '') =>
      canAnswer(unable?.get(name), interfacesOf(ads, name), addresses[0]!.family, { isSteady }),
    )
    return !own && others
  }
  if (unable?.has(node) && owner !== undefined && (isOwnerBetter(true) || isOwnerBetter(false))) {
    return 'interfaceDown'
  }
  return isHeld ? 'otherHolder' : 'otherOwner'
}

const FAULTS_MAX = 4

/** `eth1: it has no carrier` */
function faultsOf({ node, linkNames, linkFaults }: L2World, ads: readonly L2Ad[]): string {
  const listed = interfacesOf(ads, node)
  const names = listed.length > 0 ? listed : [...(linkNames ?? [])].filter((name) => name !== 'lo')
  if (names.length === 0) return 'there is no interface'
  const faults = names.map((name) => {
    const isMissing = linkNames?.has(name) === false
    // The others hear of a returned interface some seconds later, so that addresses move only once.
    return `${name}: ${isMissing ? 'it does not exist' : (linkFaults?.get(name) ?? 'it was down until now')}`
  })
  const more = faults.length - FAULTS_MAX
  return [...faults.slice(0, FAULTS_MAX), ...(more > 0 ? [`${more} more`] : [])].join(', ')
}

const UINT16_MAX = 0xffff
/** A node that does not hold the address yet. */
const NOT_HELD = 0xffff_ffff

/**
 * The order of the election as bytes, behind the size of the ring that this node sees. A node that lost the others also
 * lost their Pods, so it must not keep an address from them. The size counts in powers of two, so that the ranks stay the same
 * while single nodes come and go.
 */
function rankOf(
  { node, ownership, members, isCutOff }: L2World,
  address: Address,
  { score, priority }: { readonly score: number; readonly priority: OwnerPriority | undefined },
): Uint8Array {
  const rank = new Uint8Array(RANK_BYTES)
  const numbers = new DataView(rank.buffer)
  numbers.setUint8(0, Math.clz32(isCutOff ? 1 : (members?.size ?? 1)))
  numbers.setUint16(1, UINT16_MAX - Math.min(score, UINT16_MAX))
  const isHolder = priority?.isHeld === true && priority.nodes.has(node)
  const since = isHolder ? Math.min(priority.heldSince, NOT_HELD - 1) : NOT_HELD
  numbers.setUint32(3, ownership ? since : 0)
  rank.set(digestHeadOf(node, address).subarray(0, RANK_BYTES - 7), 7)
  return rank
}

/** An interface that is down counts as present, because it may come up at any time. */
function areAllMissing(
  interfaces: readonly string[],
  linkNames: ReadonlySet<string> | undefined,
): boolean {
  if (interfaces.length === 0 || !linkNames) return false
  return !interfaces.some((name) => linkNames.has(name))
}

export interface Layer2Plan {
  /** The addresses that the responder answers for, sorted. Services that share an address share its entry. */
  readonly addresses: readonly L2Address[]
  /** For the status of each announced Service: the interfaces that answer for it. Empty: all interfaces. */
  readonly statuses: readonly { readonly service: string; readonly interfaces: readonly string[] }[]
}

/** `key` is `namespace/name` of the Service. */
export function planLayer2(
  services: readonly { readonly key: string; readonly l2?: L2Decision }[],
): Layer2Plan {
  const statuses: { service: string; interfaces: readonly string[] }[] = []
  const answered = new Map<string, L2Address>()
  for (const { key, l2 } of services) {
    if (!l2?.announce) continue
    const { interfaces, rank } = l2
    statuses.push({ service: key, interfaces })
    for (const address of l2.addresses) {
      const other = answered.get(address.text)
      const all = other ? unionOf(other.interfaces, interfaces) : interfaces
      answered.set(address.text, { address, interfaces: all, rank: lowerOf(other?.rank, rank) })
    }
  }
  const addresses = [...answered.values()]
  return { addresses: addresses.sort((a, b) => compareAddresses(a.address, b.address)), statuses }
}

/** Services that share an address may have another first address each. */
const lowerOf = (a: Uint8Array | undefined, b: Uint8Array): Uint8Array =>
  a && Buffer.compare(a, b) < 0 ? a : b

/** An empty list means all interfaces, and so does its union with any other list. */
function unionOf(a: readonly string[], b: readonly string[]): readonly string[] {
  if (a === b || a.length === 0) return a
  return b.length === 0 ? b : [...new Set([...a, ...b])].sort()
}
