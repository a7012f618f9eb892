// Pure. Decides for each Service whether this node answers ARP and NDP for it, on which interfaces, and if
// not, why not and which node does.

import { includesNode, type L2Ad, type Pool } from '../../../config/config.ts'
import { RANK_BYTES } from '../../../l2/layer2.ts'
import type { Address } from '../../../net/address.ts'
import type { AnnounceReason } from '../announce-reasons.ts'
import type { ServiceInput } from '../decision-table.ts'
import type { ServiceContext } from './candidates.ts'
import { type Candidates, type ServiceOnL2, serviceOnL2 } from './candidates.ts'
import { digestHeadOf } from './elect.ts'
import type { L2World } from './l2-world.ts'
import type { OwnerPriority } from './ownership.ts'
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

/** The inputs that are the same for every Service. */
export interface L2Context
  extends ServiceContext,
    Pick<L2World, 'node' | 'linkNames' | 'linkFaults'> {
  readonly candidates: Candidates
  /** Why this node takes part in no election. */
  readonly whyNoCandidate: AnnounceReason | undefined
  /** Lower for a larger ring. It counts in powers of two, so that the ranks stay the same while single nodes come and go. */
  readonly ringOrder: number
  /** False with `--l2-ownership=hash`. */
  readonly hasOwnership: boolean
}

const no = (because: AnnounceReason, pool?: Pool, owner?: string): L2Decision => ({
  announce: false,
  because,
  ...(pool ? { pool: pool.name } : {}),
  ...(owner === undefined ? {} : { owner }),
})

export function decideL2(context: L2Context, input: ServiceInput<OwnerPriority>): L2Decision {
  const { candidates } = context
  const { extra: priority } = input
  const found = serviceOnL2(context, input)
  if ('because' in found) return no(found.because, found.pool)
  const { pool, addresses, ads } = found
  // The first address decides for all, so that the two addresses of a dual-stack Service have one owner.
  const address = addresses[0]!
  const owner = candidates.owner(found, address, priority?.nodes)
  const passedOver = priority?.isHeld ? undefined : candidates.passedOver(found, address, owner)
  const insteadOf = passedOver === undefined ? {} : { insteadOf: passedOver }
  if (owner !== context.node) {
    const isHeld = priority?.isHeld === true && owner !== undefined && priority.nodes.has(owner)
    const because = whyNotThisNode(context, found, { owner, isHeld })
    const detail = because === 'interfaceDown' ? { detail: faultsOf(context, ads) } : {}
    return { ...no(because, pool, owner), ...insteadOf, ...detail }
  }
  const interfaces = interfacesOf(ads, context.node)
  if (areAllMissing(interfaces, context.linkNames)) return no('noInterface', pool, owner)
  const rank = rankOf(context, address, { score: candidates.scoreOf(ads, owner), priority })
  return { announce: true, pool: pool.name, addresses, interfaces, rank, ...insteadOf }
}

/** The reason why this node was no candidate, or that another node won. */
function whyNotThisNode(
  { node, whyNoCandidate, candidates: { unable } }: L2Context,
  { ads, localNodes, addresses }: ServiceOnL2,
  { owner, isHeld }: { readonly owner: string | undefined; readonly isHeld: boolean },
): AnnounceReason {
  if (!ads.some((ad) => includesNode(ad, node))) return 'nodeNotInAdvertisement'
  if (whyNoCandidate) return whyNoCandidate
  if (localNodes && !localNodes.has(node)) return 'noLocalEndpoints'
  const isOwnerBetter = (isSteady: boolean) => {
    const [own, others] = [node, owner].map((name = '') =>
      canAnswer(unable.get(name), interfacesOf(ads, name), addresses[0]!.family, { isSteady }),
    )
    return !own && others
  }
  if (unable.has(node) && owner !== undefined && (isOwnerBetter(true) || isOwnerBetter(false))) {
    return 'interfaceDown'
  }
  return isHeld ? 'otherHolder' : 'otherOwner'
}

const FAULTS_MAX = 4

/** `eth1: it has no carrier` */
function faultsOf({ node, linkNames, linkFaults }: L2Context, ads: readonly L2Ad[]): string {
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
 * lost their Pods, so it must not keep an address from them.
 */
function rankOf(
  { node, hasOwnership, ringOrder }: L2Context,
  address: Address,
  { score, priority }: { readonly score: number; readonly priority: OwnerPriority | undefined },
): Uint8Array {
  const rank = new Uint8Array(RANK_BYTES)
  const numbers = new DataView(rank.buffer)
  numbers.setUint8(0, ringOrder)
  numbers.setUint16(1, UINT16_MAX - Math.min(score, UINT16_MAX))
  const isHolder = priority?.isHeld === true && priority.nodes.has(node)
  const since = isHolder ? Math.min(priority.heldSince, NOT_HELD - 1) : NOT_HELD
  numbers.setUint32(3, hasOwnership ? since : 0)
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
