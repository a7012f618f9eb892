// Pure. The objects served so far while `resolve.ts` admits them one by one, and the conflicts of a further
// object with them. Changed in place, because copying it for each of a thousand objects would be slow.

import { attributeOf, type RouteAttribute } from '../api/fields/route-fields.ts'
import { matchesAny } from '../api/fields/selector.ts'
import { peersOpenTo, type Round } from './acceptance.ts'
import { type AdDraft, announcesSameRoutes, contradictions, shareNode } from './advertisements.ts'
import { COMMUNITY_LIMIT, fitOnRoute } from './communities.ts'
import {
  type BgpAd,
  includesPeer,
  type L2Ad,
  type Peer,
  type Pool,
  type ResolvedFrrConfiguration,
} from './config.ts'
import {
  addPartToNodes,
  addPeerToParts,
  type Claims,
  type ConflictsOnNodes,
  claimsOfPart,
  claimsOfPeer,
  conflictsWithParts,
  emptyPartsByNode,
  type PartsByNode,
} from './frr-configurations/conflicts.ts'
import { blocksToCome, hasFamily } from './node-network.ts'
import { type Labelled, namesMatching } from './objects.ts'
import {
  addToNodes,
  emptyPeersByNode,
  imaginedNodes,
  type PeerDraft,
  type PeersByNode,
  peerConflictsOnNodes,
} from './peers.ts'
import {
  aggregationErrors,
  type BlockIndex,
  emptyBlockIndex,
  insertBlock,
  type PoolDraft,
  poolOverlaps,
} from './pools.ts'
import { type ObjectRef, type Problem, problemAt } from './problem.ts'
import { labelsOrHostname } from './world.ts'

export interface ServedObjects {
  readonly nodes: readonly Labelled[]
  /** The nodes on which peers may meet. Never empty. */
  readonly peerNodes: readonly Labelled[]
  readonly pools: Map<string, PoolDraft>
  readonly blocks: BlockIndex
  readonly peers: Map<string, PeerDraft>
  readonly peersByNode: PeersByNode
  readonly parts: Map<string, ResolvedFrrConfiguration>
  /** What BGPPeers and FRRConfigurations say. Undefined in a cluster without FRRConfigurations. */
  readonly partsByNode: PartsByNode | undefined
  /** See `peersOpenTo`. */
  openPeersOf(part: ObjectRef): ReadonlySet<string>
  readonly bgp: AdsByPool<BgpAd>
  readonly l2: AdsByPool<L2Ad>
  /** BFD profiles whose echo mode caused a conflict, with the sentence about it. */
  readonly echoConflicts: Map<string, string>
}

/** Keeps advertisements by pool name, so that a pool is compared only with those that may select it. */
interface AdsByPool<Ad> {
  readonly byName: Map<string, AdDraft<Ad>[]>
  /** Advertisements that select pools by label, or all pools. */
  readonly others: AdDraft<Ad>[]
}

const noAds = <Ad>(): AdsByPool<Ad> => ({ byName: new Map(), others: [] })

export function noServedObjects(
  nodes: readonly Labelled[],
  { objects, previous }: Pick<Round, 'objects' | 'previous'>,
): ServedObjects {
  const { BGPPeer: peers = [], FRRConfiguration: parts = [] } = objects
  const known = nodes.length > 0 ? nodes : imaginedNodes([...peers, ...parts])
  // A folder may lack the Node of its speaker.
  const own = peers.find(({ spec }) => spec.filledFor)?.spec.filledFor?.node
  const isKnown = own === undefined || known.some(({ name }) => name === own)
  const peerNodes = isKnown
    ? known
    : [...known, { name: own, labels: labelsOrHostname(undefined, own) }]
  return {
    nodes,
    peerNodes,
    pools: new Map(),
    blocks: emptyBlockIndex(),
    peers: new Map(),
    peersByNode: emptyPeersByNode(),
    parts: new Map(),
    partsByNode: parts.length > 0 ? emptyPartsByNode(previous, peerNodes) : undefined,
    openPeersOf: (part) => peersOpenTo(part, { objects, previous }),
    bgp: noAds(),
    l2: noAds(),
    echoConflicts: new Map(),
  }
}

export function addAd<Ad>(ads: AdsByPool<Ad>, draft: AdDraft<Ad>): void {
  const { names, selectors } = draft.pools
  if (names.length === 0 || selectors.length > 0) {
    ads.others.push(draft)
    return
  }
  for (const name of names) {
    ads.byName.getOrInsert(name, []).push(draft)
  }
}

/** As in MetalLB, a legacy pool has its own advertisements, and no other applies to it. */
export function adsOfPool<Ad>(ads: AdsByPool<Ad>, pool: PoolDraft): Ad[] {
  if (pool.kind === 'AddressPool') return []
  const others = ads.others.filter((draft) => isPoolSelected(draft.pools, pool))
  return [...(ads.byName.get(pool.name) ?? []), ...others].map((draft) => draft.ad)
}

function poolsOfAd(served: ServedObjects, draft: AdDraft<BgpAd>): PoolDraft[] {
  const { names, selectors } = draft.pools
  const isByNameOnly = names.length > 0 && selectors.length === 0
  const pools = isByNameOnly
    ? names.flatMap((name) => served.pools.get(name) ?? [])
    : [...served.pools.values()].filter((pool) => isPoolSelected(draft.pools, pool))
  return pools.filter((pool) => pool.kind !== 'AddressPool')
}

/** Neither names nor selectors mean all pools. */
function isPoolSelected({ names, selectors }: AdDraft<unknown>['pools'], pool: PoolDraft): boolean {
  if (names.length === 0 && selectors.length === 0) return true
  return names.includes(pool.name) || (selectors.length > 0 && matchesAny(selectors, pool.labels))
}

const peersOf = (served: ServedObjects) => [...served.peers.values()].map((draft) => draft.peer)

export function poolConflicts(served: ServedObjects, pool: PoolDraft, ref: ObjectRef): Problem[] {
  const problems = poolOverlaps(served.pools, served.blocks, pool, ref)
  const ads = adsOfPool(served.bgp, pool)
  for (const ad of ads) {
    for (const { message, block } of aggregationErrors(ad, blocksToCome(pool))) {
      const path =
        block < pool.blocks.length && !pool.blocks[block]!.path
          ? `spec.addresses[${block}]`
          : 'spec.nodeNetwork.hosts'
      const sentence = `${message} (BGPAdvertisement "${ad.name}")`
      problems.push(problemAt(ref, path, 'invalid-aggregation', sentence))
    }
  }
  for (const [at, a] of ads.entries()) {
    for (const b of ads.slice(at + 1)) {
      for (const name of certainContradictions(served, pool, a, b)) {
        const sentence = contradictionText(pool, name, a, b)
        problems.push(problemAt(ref, 'metadata.labels', contradictionCode(name), sentence))
      }
    }
  }
  const surplus = surplusOfCommunities(served, pool, ads)
  if (surplus) problems.push(problemAt(ref, 'metadata.labels', 'too-many-communities', surplus))
  const peers = peersOf(served)
  const echo = [...pool.bgp, ...ads].flatMap((ad) => echoConflicts(served, pool, ad, peers))
  return [...problems, ...echo.map((text) => problemAt(ref, 'spec.addresses', 'echo-ipv6', text))]
}

export function addPool(served: ServedObjects, pool: PoolDraft): void {
  served.pools.set(pool.name, pool)
  for (const block of pool.blocks) insertBlock(served.blocks, block, pool.name)
}

export function bgpAdConflicts(
  served: ServedObjects,
  draft: AdDraft<BgpAd>,
  ref: ObjectRef,
): Problem[] {
  const { ad } = draft
  const problems: Problem[] = []
  for (const pool of poolsOfAd(served, draft)) {
    for (const { message, field } of aggregationErrors(ad, blocksToCome(pool))) {
      const sentence = `${message} (pool "${pool.name}")`
      problems.push(problemAt(ref, `spec.${field}`, 'invalid-aggregation', sentence))
    }
    const others = adsOfPool(served.bgp, pool)
    const surplus = surplusOfCommunities(served, pool, [...others, ad])
    if (surplus) problems.push(problemAt(ref, 'spec.communities', 'too-many-communities', surplus))
    for (const other of others) {
      for (const name of certainContradictions(served, pool, ad, other)) {
        const sentence = contradictionText(pool, name, ad, other)
        problems.push(problemAt(ref, `spec.${name}`, contradictionCode(name), sentence))
      }
    }
    for (const sentence of echoConflicts(served, pool, ad, peersOf(served))) {
      problems.push(problemAt(ref, 'spec.peers', 'echo-ipv6', sentence))
    }
  }
  return problems
}

export function peerConflicts(
  served: ServedObjects,
  { peer }: PeerDraft,
  ref: ObjectRef,
): Problem[] {
  const peerNodes = nodesKnownFor(peer, served.peerNodes)
  const problems = [
    ...peerConflictsOnNodes(served.peersByNode, peer, ref, peerNodes),
    ...conflictsOf({ ...served, peerNodes }, claimsOfPeer(peer), ref).problems,
  ]
  if (!peer.bfd?.echoMode) return problems
  const echo = [...served.pools.values()].flatMap((pool) =>
    [...pool.bgp, ...adsOfPool(served.bgp, pool)].flatMap((ad) =>
      echoConflicts(served, pool, ad, [peer]),
    ),
  )
  return [...problems, ...echo.map((text) => problemAt(ref, 'spec.bfdProfile', 'echo-ipv6', text))]
}

export function addPeer(served: ServedObjects, draft: PeerDraft): void {
  served.peers.set(draft.peer.name, draft)
  const nodes = nodesKnownFor(draft.peer, served.peerNodes)
  addToNodes(served.peersByNode, draft.peer, nodes)
  if (served.partsByNode) addPeerToParts(served.partsByNode, draft.peer, nodes)
}

/** The values of a peer with `spec.fromNode` differ from node to node, so only the speaker of each node finds its conflicts. */
function nodesKnownFor(
  { fromNode, filledFor }: Peer,
  nodes: readonly Labelled[],
): readonly Labelled[] {
  if (fromNode) return []
  return filledFor ? nodes.filter(({ name }) => name === filledFor.node) : nodes
}

export const partConflicts = (
  served: ServedObjects,
  part: ResolvedFrrConfiguration,
  ref: ObjectRef,
): Problem[] => [...conflictsOf(served, claimsOfPart(part, served.openPeersOf(ref)), ref).problems]

/** On a node where it contradicts an older object, a FRRConfiguration has no effect at all. */
export function partWithoutConflicts(
  served: ServedObjects,
  part: ResolvedFrrConfiguration,
  ref: ObjectRef,
): ResolvedFrrConfiguration | undefined {
  const exceptOn = conflictsOf(served, claimsOfPart(part, served.openPeersOf(ref)), ref).nodes
  const isLeft = [...namesMatching(part.nodeSelectors, served.nodes)].some(
    (node) => !exceptOn.has(node),
  )
  return isLeft ? { ...part, exceptOn } : undefined
}

export function addPart(served: ServedObjects, part: ResolvedFrrConfiguration): void {
  served.parts.set(part.name, part)
  if (served.partsByNode) addPartToNodes(served.partsByNode, part, served.peerNodes)
}

const conflictsOf = (
  { partsByNode, peerNodes }: ServedObjects,
  claims: Claims,
  ref: ObjectRef,
): ConflictsOnNodes =>
  partsByNode
    ? conflictsWithParts(partsByNode, claims, ref, peerNodes)
    : { nodes: new Set(), problems: [] }

/**
 * Contradictions that hold for every Service of the pool. With Service selectors the answer depends on the
 * Service, and the speaker decides for each.
 */
function certainContradictions(
  served: ServedObjects,
  pool: PoolDraft,
  a: BgpAd,
  b: BgpAd,
): RouteAttribute[] {
  if (a.serviceSelectors.length + b.serviceSelectors.length > 0) return []
  const found = contradictions(pool, a, b)
  return found.length > 0 && shareNode(a, b, served.nodes) ? found : []
}

/**
 * A sentence when some route of the pool surely gets more communities than it can carry. With Service selectors that depends
 * on the Service, and `render/build.ts` decides for each route.
 */
function surplusOfCommunities(
  served: ServedObjects,
  pool: PoolDraft,
  ads: readonly BgpAd[],
): string | undefined {
  if (fitOnRoute(ads.flatMap((ad) => ad.communities))) return undefined
  const certain = ads.filter((ad) => ad.serviceSelectors.length === 0)
  for (const first of certain) {
    // The empty name stands for peers that no advertisement names.
    for (const name of ['', ...first.peers]) {
      const together = certain.filter(
        (ad) =>
          includesPeer(ad, { name }) &&
          (ad === first ||
            (announcesSameRoutes(pool, first, ad) && shareNode(first, ad, served.nodes))),
      )
      if (fitOnRoute(together.flatMap((ad) => ad.communities))) continue
      const names = together.map((ad) => `"${ad.name}"`).join(', ')
      return `the routes of pool "${pool.name}" get the communities of ${names}, which are too many together: ${COMMUNITY_LIMIT}; remove some, or choose other peers or nodes`
    }
  }
  return undefined
}

/** `localPref` → `local-pref-conflict` */
const contradictionCode = (name: RouteAttribute) =>
  `${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}-conflict`

function contradictionText(pool: PoolDraft, name: RouteAttribute, a: BgpAd, b: BgpAd): string {
  const valueIn = (ad: BgpAd) => `${attributeOf(ad, name) ?? '(not set)'} of "${ad.name}"`
  return `${name} ${valueIn(a)} and ${valueIn(b)} contradict each other for pool "${pool.name}"; make them equal, or choose other peers, nodes or aggregation lengths`
}

function echoConflicts(
  served: ServedObjects,
  pool: Pool,
  ad: BgpAd,
  peers: readonly Peer[],
): string[] {
  return peers.flatMap((peer) => {
    const sentence = echoConflict(pool, ad, peer)
    if (sentence === undefined) return []
    if (peer.bfd) served.echoConflicts.set(peer.bfd.name, sentence)
    return [sentence]
  })
}

/** FRR sends BFD echo packets over IPv4 only, so a peer with echo mode must not get routes of an IPv6 pool. */
function echoConflict(pool: Pool, ad: BgpAd, peer: Peer): string | undefined {
  if (!peer.bfd?.echoMode) return undefined
  if (ad.peers.length > 0 && !ad.peers.includes(peer.name)) return undefined
  if (!hasFamily(pool, 6)) return undefined
  return `BFD profile "${peer.bfd.name}" of BGPPeer "${peer.name}" uses echo mode, which cannot serve pool "${pool.name}" with IPv6 addresses, announced by "${ad.name}"; turn echoMode off or choose other peers for the pool`
}
