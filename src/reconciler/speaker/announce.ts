// Pure. Decides whether this node announces a Service over BGP, with which routes, or for which reason not. Each node
// decides alone. Layer 2 shares the checks that are the same for both protocols.

import { ALLOCATED_FROM_POOL, EXCLUDE_FROM_LB } from '../../api/annotations.ts'
import {
  countReadyPods,
  type EndpointSlice,
  isLocalOnly,
  type Node,
  type Service,
  type ServiceEndpoint,
} from '../../api/core.ts'
import { type Labels, matchesAny } from '../../api/fields/selector.ts'
import type { HoldFallback } from '../../api/specs/bgp-peer-rules.ts'
import { contradictions } from '../../config/advertisements.ts'
import { type BgpAd, includesNode, needsOwnPod, type Pool } from '../../config/config.ts'
import { hasServedClass, otherStatusWriter, type World } from '../../config/world.ts'
import { type PoolAndAddresses, type PoolIndex, partInPool } from '../../ipam/pool-index.ts'
import { type Address, parseAddress, widthOf } from '../../net/address.ts'
import { contains, type Prefix, prefix, prefixAround } from '../../net/prefix.ts'
import type { PlanFlags } from '../../program/component-flags.ts'
import type { AnnounceReason } from './announce-reasons.ts'
import type { AvoidanceWorld, NodeRank } from './avoidance.ts'
import type { ServiceInput, SharedPlace } from './decision-table.ts'

export interface SpeakerWorld extends World, PlanFlags, Pick<AvoidanceWorld, 'knownCauses'> {
  /** The name of this node. */
  readonly node: string
  readonly hostname: string
  /** The subnets of its interfaces. Commands do not know them. */
  readonly subnets?: readonly Prefix[] | undefined
  /** Neighbors whose routers do not work with the default hold time, by `placeKey`. Commands do not know them. */
  readonly holdFallbacks?: ReadonlyMap<string, HoldFallback> | undefined
  /** Sessions whose interface has no IPv6 address, by `placeKey`. Commands do not know them. */
  readonly withoutIpv6?: ReadonlySet<string> | undefined
  /** By key: the Services whose first Pod on this node kube-proxy has not confirmed yet. Only with the health gate. */
  readonly unconfirmed?: ReadonlyMap<string, ProxyWait> | undefined
  /** By key: the weights that stay while the number of a Service's Pods settles. Commands do not know them. */
  readonly heldWeights?: ReadonlyMap<string, HeldWeight> | undefined
}

/** Layer 2 waits for a shorter time than BGP, because no other node answers meanwhile. */
export type ProxyWait = 'both' | 'bgp'

export interface HeldWeight {
  readonly weight: number
}

/** A Service that waits for the proxy has no route, and so no weight to hold. */
export type BgpWait = ProxyWait | HeldWeight

/** One prefix that one advertisement announces. */
export interface AnnouncedRoute {
  readonly prefix: Prefix
  readonly ad: BgpAd
}

export type BgpDecision =
  | {
      readonly announce: true
      readonly pool: string
      readonly routes: readonly AnnouncedRoute[]
      /** Only with weighted routes. They may still have an earlier weight. */
      readonly wantedWeight?: number
    }
  | {
      readonly announce: false
      readonly because: AnnounceReason
      readonly pool?: string
      /** No node announces the Service, because no advertisement of its pool selects it. Layer 2 counts, too. */
      readonly isUnadvertised?: true
    }

const no = (because: AnnounceReason, pool?: Pool): BgpDecision =>
  pool ? { announce: false, because, pool: pool.name } : { announce: false, because }

/** The inputs that both protocols share, and that are the same for every Service. */
export interface AddressContext {
  readonly pools: PoolIndex
  readonly lbClass: string
}

export interface BgpContext extends AddressContext {
  readonly node: string
  readonly whyExcluded: ReturnType<typeof whyNodeExcluded>
  /** Absent: `usual`. */
  readonly rank?: NodeRank
}

/** A new rule belongs into one of the exported steps below, because predictions call these, too (`Offers`). */
export function decideBgp(context: BgpContext, input: ServiceInput<BgpWait>): BgpDecision {
  const { service, slices, place, extra: wait } = input
  const { node, rank = 'usual' } = context
  const found = place?.bar ?? poolAndAddressesOf(context, service)
  if (typeof found === 'string') return no(found)
  const { pool, addresses } = found

  const selecting = selectingAds(pool, service, place)
  const ads = adsOfNode(context, pool, selecting)
  if (typeof ads === 'string') {
    if (isAdvertised(pool, service.metadata.labels)) return no(ads, pool)
    return { announce: false, because: ads, pool: pool.name, isUnadvertised: true }
  }
  const lack = whyNoEndpoint(input, node)
  if (lack !== 'noEndpoints' && place?.chosen?.served.has(input.key) === false)
    return no('sharersElsewhere', pool)
  if (lack) return no(lack, pool)
  if (place?.chosen?.nodes.has(node) === false) return no('noPodOfSharer', pool)
  if (typeof wait === 'string') return no('waitingForProxy', pool)
  const ranked = rank === 'usual' ? ads : ads.map((ad) => asAvoided(ad, selecting, rank))
  const isWeighted =
    isLocalOnly(service.spec) && !place?.hostLabels && ads.some((ad) => ad.weightByEndpoints)
  const wantedWeight = isWeighted ? weightOf(slices, node) : undefined
  const own = wantedWeight
    ? ranked.map((ad) => asWeighted(ad, wait?.weight ?? wantedWeight))
    : ranked
  const routes = routesOf(addresses, own)
  if (needsOwnPod(service.spec)) routes.push(...addresses.flatMap((at) => hostRoutesOf(at, own)))
  if (routes.length === 0) return no('linkLocal', pool)
  // The result of `filter` has room for 16 more items, and this list stays in memory. A copy has none.
  const decision = { announce: true, pool: pool.name, routes: routes.slice() } as const
  return wantedWeight ? { ...decision, wantedWeight } : decision
}

export const selectingAds = (pool: Pool, { metadata }: Service, place?: SharedPlace): BgpAd[] =>
  pool.bgp.filter((ad) => matchesAny(ad.serviceSelectors, place?.hostLabels ?? metadata.labels))

/** Those of the `selecting` advertisements that the node uses, or the reason why it uses none. */
export function adsOfNode(
  { node, whyExcluded }: Pick<BgpContext, 'node' | 'whyExcluded'>,
  pool: Pool,
  selecting: readonly BgpAd[],
): BgpAd[] | AnnounceReason {
  if (selecting.length === 0) return whyUnselected(pool)
  const ads = selecting.filter((ad) => includesNode(ad, node))
  if (ads.length === 0) return 'nodeNotInAdvertisement'
  if (haveConflict(pool, ads)) return 'conflictingAdvertisements'
  return whyExcluded ?? ads
}

export const whyUnselected = (pool: Pool): AnnounceReason =>
  pool.bgp.length === 0 ? 'notOwner' : 'noMatchingAdvertisement'

export function whyNoEndpoint(
  { service, slices }: Pick<ServiceInput, 'service' | 'slices'>,
  node: string,
): 'noEndpoints' | 'noLocalEndpoints' | undefined {
  const usable = usableEndpoints(slices, node)
  if (!usable.anywhere) return 'noEndpoints'
  return needsOwnPod(service.spec) && !usable.onThisNode ? 'noLocalEndpoints' : undefined
}

/** Each weight is a route class of its own, and FRR takes only so many. */
const WEIGHT_MAX = 256

/** A node that announces only for terminating Pods has the weight 1. */
const weightOf = (slices: readonly EndpointSlice[], node: string): number =>
  Math.min(Math.max(countReadyPods(slices, node), 1), WEIGHT_MAX)

const asWeighted = (ad: BgpAd, weight: number): BgpAd =>
  ad.weightByEndpoints ? variantOf(ad, { weight }) : ad

/** A longer AS path reaches routers that ignore the community of RFC 8326, and orders the ranks on those that obey it. */
const PREPENDS = { drained: 3, unhealthy: 6 } as const

/** `selecting` are the advertisements of the Service on all nodes. The route must be worse than each of theirs. */
function asAvoided(ad: BgpAd, selecting: readonly BgpAd[], rank: keyof typeof PREPENDS): BgpAd {
  const longest = Math.max(...selecting.map(({ asPathPrepend = 0 }) => asPathPrepend))
  return variantOf(ad, {
    asPathPrepend: longest + PREPENDS[rank],
    isAvoided: true,
    ...(rank === 'unhealthy' && { isUnhealthy: true }),
  })
}

const VARIANTS = new WeakMap<BgpAd, Record<string, BgpAd>>()

/** The same object for equal changes, because the route table knows an advertisement by its identity. */
function variantOf(ad: BgpAd, changes: Partial<BgpAd>): BgpAd {
  const known = VARIANTS.getOrInsert(ad, {})
  const key = JSON.stringify(changes)
  known[key] ??= { ...ad, ...changes }
  return known[key]
}

const isAdvertised = ({ bgp, l2 }: Pool, labels: Labels): boolean =>
  [...bgp, ...l2].some((ad) => ad.nodes?.size !== 0 && matchesAny(ad.serviceSelectors, labels))

const LINK_LOCAL = prefix('fe80::/10')

/** Such an address means something else on every link, so bgpd rejects the route. */
const isLinkLocal = (route: Prefix): boolean =>
  contains(LINK_LOCAL, route) && route.length >= LINK_LOCAL.length

/** The addresses to announce, for both protocols, or the reason why there are none. */
export function poolAndAddressesOf(
  context: AddressContext,
  service: Service,
): PoolAndAddresses | AnnounceReason {
  if (service.spec.type !== 'LoadBalancer') return 'notLoadBalancer'
  const { lbClass, pools } = context
  if (!hasServedClass({ lbClass, config: pools }, service)) return 'otherClass'
  const allocatedFrom = service.metadata.annotations[ALLOCATED_FROM_POOL]
  // The controller has not accepted the addresses that another program has written.
  if (!allocatedFrom && otherStatusWriter(lbClass, service)) return 'noIPAllocated'
  const addresses = allocatedAddresses(service)
  if (addresses === undefined) return 'invalidIP'
  if (addresses.length === 0) return 'noIPAllocated'
  return partInPool(pools, addresses, allocatedFrom) ?? 'ipNotAllowed'
}

/** The reason why a node may announce nothing at all. A node without a Node object may announce. */
export function whyNodeExcluded(
  { ignoreExcludeLb }: Pick<SpeakerWorld, 'ignoreExcludeLb'>,
  node: Node | undefined,
): 'nodeNetworkUnavailable' | 'nodeLabeledExcludeBalancers' | undefined {
  if (!node) return undefined
  if (networkUnavailable(node)) return 'nodeNetworkUnavailable'
  const isExcluded = !ignoreExcludeLb && EXCLUDE_FROM_LB in node.metadata.labels
  return isExcluded ? 'nodeLabeledExcludeBalancers' : undefined
}

/** The addresses in the Service's status. Undefined when an entry is no address, such as a host name. */
export function allocatedAddresses(service: Service): Address[] | undefined {
  const addresses = service.status.loadBalancer.ingress.map(({ ip = '' }) => parseAddress(ip))
  return addresses.every((at) => at !== undefined) ? addresses : undefined
}

export function routesOf(addresses: readonly Address[], ads: readonly BgpAd[]): AnnouncedRoute[] {
  const routes = addresses.flatMap((at) =>
    ads.map((ad) => ({ prefix: prefixAround(at, lengthFor(at, ad)), ad })),
  )
  return routes.filter((route) => !isLinkLocal(route.prefix))
}

const lengthFor = ({ family }: Address, ad: BgpAd): number =>
  family === 4 ? ad.aggregationLength : ad.aggregationLengthV6

/**
 * Nodes without a Pod of this Service announce its aggregate for other Services. A host route wins over that in every router.
 * Each peer gets it with the attributes of the longest prefix that it has for the address, so only the next hops change.
 */
function hostRoutesOf(address: Address, ads: readonly BgpAd[]): AnnouncedRoute[] {
  const width = widthOf(address.family)
  const aggregating = ads.filter((ad) => lengthFor(address, ad) < width)
  return aggregating.flatMap((ad) => {
    const longer = ads.filter((other) => lengthFor(address, other) > lengthFor(address, ad))
    const exceptPeers = longer.flatMap(({ peers }) => peers)
    const isCovered =
      longer.some(({ peers }) => peers.length === 0) ||
      (ad.peers.length > 0 && ad.peers.every((name) => exceptPeers.includes(name)))
    const host = prefixAround(address, width)
    if (isCovered || isLinkLocal(host)) return []
    return { prefix: host, ad: longer.length > 0 ? variantOf(ad, { exceptPeers }) : ad }
  })
}

export function haveConflict(pool: Pool, ads: readonly BgpAd[]): boolean {
  return ads.some((a, i) => ads.slice(i + 1).some((b) => contradictions(pool, a, b).length > 0))
}

const networkUnavailable = (node: Node): boolean =>
  node.status.conditions.some(
    (condition) => condition.type === 'NetworkUnavailable' && condition.status === 'True',
  )

export interface UsableEndpoints {
  readonly anywhere: boolean
  readonly onThisNode: boolean
}

const isReady = (endpoint: ServiceEndpoint): boolean => endpoint.isReady

/** The Pod is ending and still answers. kube-proxy uses it only while a Service has nothing better. */
const stillServes = (endpoint: ServiceEndpoint): boolean =>
  endpoint.isServing && endpoint.isTerminating

/**
 * Endpoints that still serve count only while no endpoint is ready. So a node withdraws its route as soon as its last
 * Pod begins to end, and that Pod answers until the routers have noticed. `SliceIndex` keeps changes that cannot alter
 * this result from the passes.
 */
export function usableEndpoints(slices: readonly EndpointSlice[], node: string): UsableEndpoints {
  const ready = endpointsThat(isReady, slices, node)
  return ready.anywhere ? ready : endpointsThat(stillServes, slices, node)
}

function endpointsThat(
  isUsable: (endpoint: ServiceEndpoint) => boolean,
  slices: readonly EndpointSlice[],
  node: string,
): UsableEndpoints {
  let anywhere = false
  for (const { endpoints } of slices) {
    for (const endpoint of endpoints) {
      if (!endpoint.hasAddress || !isUsable(endpoint)) continue
      if (endpoint.nodeName === node) return { anywhere: true, onThisNode: true }
      anywhere = true
    }
  }
  return { anywhere, onThisNode: false }
}

/** For layer 2, which needs no address of the endpoint. */
export function hasUsableEndpoint(slices: readonly EndpointSlice[]): boolean {
  return slices.some(({ endpoints }) =>
    endpoints.some((endpoint) => isReady(endpoint) || stillServes(endpoint)),
  )
}

/**
 * The nodes that can answer on layer 2 for a Service with externalTrafficPolicy Local. Every endpoint that serves counts
 * like a ready one, because speakers of MetalLB take part in the same election.
 */
export function servingNodes(
  slices: readonly EndpointSlice[],
  canAnswer = (endpoint: ServiceEndpoint): boolean => endpoint.isReady || endpoint.isServing,
): ReadonlySet<string> {
  const nodes = new Set<string>()
  for (const { endpoints } of slices) {
    for (const endpoint of endpoints)
      if (endpoint.nodeName && canAnswer(endpoint)) nodes.add(endpoint.nodeName)
  }
  return nodes
}

/**
 * The same among speakers of Ferrule alone. As for BGP, an ending Pod counts only while no Pod is ready. So it still
 * answers while the clients learn the new owner of the address.
 */
export function readyNodes(slices: readonly EndpointSlice[]): ReadonlySet<string> {
  const ready = servingNodes(slices, isReady)
  return ready.size > 0 ? ready : servingNodes(slices, stillServes)
}
