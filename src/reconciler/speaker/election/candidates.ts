// Pure. Which nodes may answer for a Service on layer 2, before one of them is elected. Everything here is
// the same on every node, so that all speakers elect the same owner.

import { ALLOW_SHARED_IP, userAnnotation } from '../../../api/annotations.ts'
import type { Service } from '../../../api/core.ts'
import { matchesAny } from '../../../api/fields/selector.ts'
import {
  type Config,
  includesNode,
  type L2Ad,
  needsOwnPod,
  type Pool,
} from '../../../config/config.ts'
import { extraClassOf, serviceKey, type World } from '../../../config/world.ts'
import type { PoolAndAddresses } from '../../../ipam/pool-index.ts'
import { hasSeveral } from '../../../ipam/request.ts'
import type { Address } from '../../../net/address.ts'
import { contains } from '../../../net/prefix.ts'
import type { AddressContext } from '../announce.ts'
import {
  hasUsableEndpoint,
  poolAndAddressesOf,
  readyNodes,
  servingNodes,
  whyNodeExcluded,
} from '../announce.ts'
import type { AnnounceReason } from '../announce-reasons.ts'
import type { ServiceInput } from '../decision-table.ts'
import { type Elections, type PreferenceScores, withHighestScore } from './elect.ts'
import type { L2World } from './l2-world.ts'
import {
  type AddressLan,
  addressLanOf,
  linksInLan,
  linksInSubnet,
  NO_LANS,
  type NodeLans,
  subnetFinder,
} from './node-lans.ts'
import { commonNodes, isAmong } from './node-lists.ts'
import { slotsOf } from './slots.ts'
import { ALL_ABLE, answersFor, canAnswer, interfacesOf, type UnableNodes } from './unable-links.ts'

/** A Service that layer 2 can announce, with its pool and addresses. */
export interface ServiceOnL2 extends PoolAndAddresses {
  /** The groups of addresses that have one owner each. Most Services have one. */
  readonly slots: readonly (readonly Address[])[]
  /** The address whose election counts for a Service with one slot. Its own first one, unless it shares. */
  readonly electedBy: Address
  /** Its address belongs to another namespace. */
  readonly isGuest?: true
  /** The advertisements of the pool that select the Service. */
  readonly ads: readonly L2Ad[]
  /** With `needsOwnPod`, only nodes with a serving endpoint can win. Undefined: any node can. */
  readonly localNodes: ReadonlySet<string> | undefined
  /** Only if the other Services of its address have narrowed `localNodes`: those of this Service alone. */
  readonly ownNodes?: ReadonlySet<string> | 'all'
}

/** No node can announce the Service on layer 2. */
export interface NotOnL2 {
  readonly because: AnnounceReason
  readonly pool?: Pool
}

export interface ServiceContext extends AddressContext {
  /** Without the gossip, it is unknown whether the other speakers are MetalLB's. */
  readonly hasGossip: boolean
  readonly isBesideMetallb: boolean
  /** Only beside MetalLB: the other members. */
  readonly ferruleMembers?: ReadonlySet<string> | undefined
}

export function serviceOnL2(
  context: ServiceContext,
  { service, slices, place }: Pick<ServiceInput, 'service' | 'slices' | 'place'>,
): ServiceOnL2 | NotOnL2 {
  const found = place?.bar ?? poolAndAddressesOf(context, service)
  if (typeof found === 'string') return { because: found }
  return serviceInPool(context, found, { service, slices, place })
}

interface PredictedInput extends Pick<ServiceInput, 'service' | 'place'> {
  readonly slices: ServiceInput['slices'] | undefined
}

/** A prediction may lack the `slices`. The endpoints then exclude no node. */
export function serviceInPool(
  context: ServiceContext,
  { pool, addresses }: PoolAndAddresses,
  { service, slices, place }: PredictedInput,
): ServiceOnL2 | NotOnL2 {
  if (pool.l2.length === 0) return { because: 'notOwner', pool }
  const ads = adsFor(pool, service)
  if (ads.length === 0) return { because: 'noMatchingAdvertisement', pool }
  if (mayElectTwo(service, ads)) {
    return { because: 'sharedIPWithServiceSelector', pool }
  }
  if (slices && !hasUsableEndpoint(slices)) return { because: 'noEndpoints', pool }
  const chosen = slices && place?.chosen
  if (chosen?.served.has(serviceKey(service)) === false)
    return { because: 'sharersElsewhere', pool }
  const { hasGossip, isBesideMetallb, ferruleMembers } = context
  // MetalLB does not prefer a ready Pod to one that terminates, and it elects one node for all addresses of a Service.
  const nodesWithPods = hasGossip && !isBesideMetallb ? readyNodes : servingNodes
  const ownNodes = slices && needsOwnPod(service.spec) ? nodesWithPods(slices) : undefined
  const nodes = chosen?.nodes ?? ownNodes
  const needsFerrule = ferruleMembers && !isKnownToMetallb(context, { pool, addresses }, service)
  return {
    pool,
    addresses,
    slots: !isBesideMetallb && hasSeveral(addresses) ? slotsOf(addresses) : [addresses],
    electedBy: place?.electedBy ?? addresses[0]!,
    ...(place?.hostLabels && { isGuest: true }),
    ads,
    localNodes: needsFerrule ? (nodes?.intersection(ferruleMembers) ?? ferruleMembers) : nodes,
    ...(chosen && { ownNodes: ownNodes ?? 'all' }),
  }
}

/** MetalLB announces a Service only if it has the usual class, and `spec.addresses` of one pool has all its addresses. */
function isKnownToMetallb(
  { lbClass }: AddressContext,
  { pool, addresses }: PoolAndAddresses,
  service: Service,
): boolean {
  if (extraClassOf(lbClass, service) !== undefined) return false
  if (addresses.length < service.status.loadBalancer.ingress.length) return false
  if (!pool.nodeNetwork) return true
  const listed = pool.blocks.flatMap(({ path, prefixes }) => (path ? [] : prefixes))
  return addresses.every((at) => listed.some((some) => contains(some, at)))
}

/** Undefined unless an advertisement selects the Service, and it has an address. Endpoints do not count, because they come and go. */
export function advertisedRowOf(context: AddressContext, { key, service }: ServiceInput) {
  const found = poolAndAddressesOf(context, service)
  if (typeof found === 'string' || adsFor(found.pool, service).length === 0) return undefined
  return { key, hasSlots: hasSeveral(found.addresses) }
}

function adsFor({ l2 }: Pool, { metadata }: Service): readonly L2Ad[] {
  const selects = (ad: L2Ad) => matchesAny(ad.serviceSelectors, metadata.labels)
  // `Candidates` looks lists up by identity, so this returns the pool's own list where it can.
  return l2.every(selects) ? l2 : l2.filter(selects)
}

/** The reason why the advertisements do not let a node answer. The election, its reasons and the predictions ask here. */
export const whyLeftOut = (ads: readonly L2Ad[], node: string): AnnounceReason | undefined =>
  ads.some((ad) => includesNode(ad, node)) ? undefined : 'nodeNotInAdvertisement'

/** Services that share an address must elect the same node. If an advertisement selects only some, their candidates could differ. */
const mayElectTwo = ({ metadata }: Service, ads: readonly L2Ad[]): boolean =>
  ads.some((ad) => ad.serviceSelectors.length > 0) &&
  userAnnotation(metadata.annotations, ALLOW_SHARED_IP) !== undefined

/** The candidates for all Services that the same advertisements select. */
interface AdvertisedNodes {
  readonly nodes: readonly string[]
  readonly scores: PreferenceScores
  /** The nodes with the highest score, whether or not they can answer. */
  readonly preferred: readonly string[]
  /** By the IP family and the subnets of an address. */
  readonly byLan: Map<string, CandidateList>
}

/** The same, for the addresses of one LAN. */
export interface CandidateList extends AdvertisedNodes {
  readonly lan: AddressLan | undefined
  /** The nodes whose interfaces can answer there now. */
  readonly able: readonly string[]
  /** Also those with interfaces that came back a short time ago, and those that only might be in that LAN. */
  readonly returned: readonly string[]
  /** The first of these lists that has a node counts. */
  readonly choices: readonly (readonly string[])[]
  /** The nodes that can win, unless `localNodes` excludes them. */
  readonly best: readonly string[]
}

/**
 * The candidates for every Service. One object serves many passes, as long as the same nodes may announce.
 */
export class Candidates {
  /** The nodes that may announce anything, sorted. */
  readonly eligible: readonly string[]
  readonly elections: Elections
  readonly #unable: UnableNodes
  readonly #lans: NodeLans
  /** The avoided nodes, and then the unhealthy ones among them. Without empty sets. */
  readonly #lowerRanks: readonly ReadonlySet<string>[]
  readonly #subnetsOf: (address: Address) => string
  /** Keyed by the names of the advertisements, which are unique in a configuration. */
  readonly #byNames = new Map<string, AdvertisedNodes>()
  /** A faster way to the same lists: most pools have one list of advertisements for all Services. */
  readonly #byAds = new WeakMap<readonly L2Ad[], AdvertisedNodes>()

  /** The lists follow from the advertisements of `_pools`, so other pools need another object. */
  static readonly of = (
    _pools: Config['pools'],
    ...rest: ConstructorParameters<typeof Candidates>
  ): Candidates => new Candidates(...rest)

  constructor(
    eligible: readonly string[],
    unable: UnableNodes,
    lans: NodeLans,
    elections: Elections,
    avoided: ReadonlySet<string> = new Set(),
    unhealthy: ReadonlySet<string> = new Set(),
  ) {
    this.#lowerRanks = [avoided, unhealthy].filter(({ size }) => size > 0)
    this.eligible = eligible
    this.elections = elections
    this.#unable = unable
    this.#lans = lans
    this.#subnetsOf = subnetFinder(lans)
  }

  ranksBehind({ node, owner }: { readonly node: string; readonly owner: string }): boolean {
    return this.#lowerRanks.some((lower) => lower.has(node) && !lower.has(owner))
  }

  /** The nodes among which the hash elects the owner. Nodes in `first` win before other nodes with the same score. */
  finalists(
    found: Pick<ServiceOnL2, 'ads' | 'localNodes'>,
    address: Address,
    first?: ReadonlySet<string>,
  ): readonly string[] {
    const able = this.ableToWin(found, address)
    const ahead = first ? commonNodes(able, first) : []
    return ahead.length > 0 ? ahead : able
  }

  /** The nodes with the highest score among the candidates whose interfaces can answer for the address. */
  ableToWin(
    { ads, localNodes }: Pick<ServiceOnL2, 'ads' | 'localNodes'>,
    address: Address,
  ): readonly string[] {
    const { best, choices, scores } = this.listFor(ads, address)
    if (!localNodes) return best
    return bestOf(
      choices.map((some) => commonNodes(some, localNodes)),
      scores,
    )
  }

  /** The node that the hash would elect if its interfaces could answer. Undefined if that node can. */
  passedOver(
    { ads, localNodes }: Pick<ServiceOnL2, 'ads' | 'localNodes'>,
    address: Address,
    elect: (nodes: readonly string[]) => string | undefined,
  ): string | undefined {
    const { nodes, able, scores, preferred } = this.listFor(ads, address)
    if (able === nodes) return undefined
    const all = localNodes ? withHighestScore(commonNodes(nodes, localNodes), scores) : preferred
    const first = elect(all)
    return first !== undefined && !isAmong(able, first) ? first : undefined
  }

  listFor(ads: readonly L2Ad[], address: Address): CandidateList {
    const advertised = this.#byAds.get(ads) ?? this.#findNodes(ads)
    const key = `${address.family} ${this.#subnetsOf(address)}`
    const list = advertised.byLan.get(key) ?? this.#buildList(advertised, ads, address)
    advertised.byLan.set(key, list)
    return list
  }

  #findNodes(ads: readonly L2Ad[]): AdvertisedNodes {
    const names = ads.map(({ name }) => name).join()
    const advertised = this.#byNames.get(names) ?? this.#buildNodes(ads)
    this.#byNames.set(names, advertised)
    this.#byAds.set(ads, advertised)
    return advertised
  }

  #buildNodes(ads: readonly L2Ad[]): AdvertisedNodes {
    const nodes = this.eligible.filter((node) => !whyLeftOut(ads, node))
    const scores = scoresOf(ads)
    return { nodes, scores, preferred: withHighestScore(nodes, scores), byLan: new Map() }
  }

  #buildList(advertised: AdvertisedNodes, ads: readonly L2Ad[], address: Address): CandidateList {
    const { nodes, scores, preferred } = advertised
    const rows = nodes.map((node) => {
      return { node, links: this.#lans.get(node), interfaces: interfacesOf(ads, node) }
    })
    const lan = addressLanOf(
      rows.flatMap(({ links = [], interfaces }) => linksInSubnet(links, interfaces, address)),
    )
    const ableNodes = (
      isSteady: boolean,
      mayGuess: (node: string) => boolean,
    ): readonly string[] => {
      const found = rows.filter(({ node, links, interfaces }) => {
        const inLan = links && linksInLan(links, { address, interfaces, lan })
        if (!inLan)
          return canAnswer(this.#unable.get(node), interfaces, address.family, { isSteady })
        return inLan.some(
          (link) =>
            answersFor(link, address.family, { isSteady }) && (!link.isGuess || mayGuess(node)),
        )
      })
      // The elections know a list by its identity.
      return found.length === nodes.length ? nodes : found.map(({ node }) => node)
    }
    // A user who prefers a node to all that are known to be in the LAN knows where it is.
    const scoreOf = (node: string) => scores.get(node) ?? 0
    const knownScore = Math.max(0, ...ableNodes(false, () => false).map(scoreOf))
    const isPreferred = (node: string) => scoreOf(node) > knownScore
    const [able, known] = [ableNodes(true, isPreferred), ableNodes(false, isPreferred)]
    const returned = ableNodes(false, () => true)
    const byGuess =
      returned.length > known.length ? this.#byRank([ableNodes(true, () => true), returned]) : []
    const choices = [...this.#byRank([able, known]), ...byGuess, nodes]
    const best = choices[0] === nodes ? preferred : bestOf(choices, scores)
    return { ...advertised, lan, able, returned, choices, best }
  }

  /** The lists without the avoided nodes, then without the unhealthy ones, and then whole. */
  #byRank(lists: readonly (readonly string[])[]): (readonly string[])[] {
    const first = this.#lowerRanks.flatMap((lower) =>
      lists.map((some) => some.filter((node) => !lower.has(node))),
    )
    return [...first, ...lists]
  }
}

/**
 * Takes the first list that is not empty. If no node can answer, one of them is elected all the same, so that it can
 * tell users what is missing.
 */
const bestOf = (
  lists: readonly (readonly string[])[],
  scores: PreferenceScores,
): readonly string[] => withHighestScore(lists.find(({ length }) => length > 0) ?? [], scores)

/** A node counts if its speaker is alive, even while the node is not ready, cordoned or tainted. */
export function eligibleNodes(
  members: L2World['members'],
  nodes: World['nodes'],
  node: string,
  ignoreExcludeLb: boolean,
): string[] {
  // A host without Node objects is the only node.
  const known = nodes.size === 0 ? [node] : nodes.keys()
  return [...(members ?? known)]
    .filter((name) => !whyNodeExcluded({ ignoreExcludeLb }, nodes.get(name)))
    .sort()
}

function scoresOf(ads: readonly L2Ad[]): PreferenceScores {
  const scores = new Map<string, number>()
  for (const { preferred } of ads) {
    for (const [node, weight] of preferred) scores.set(node, (scores.get(node) ?? 0) + weight)
  }
  return scores
}

/** The candidates for the homes of slots, living or not: among all nodes, and among those that may announce. */
export interface SlotHomes {
  readonly known: Candidates
  readonly allowed: Candidates
}

export function slotHomesOf(
  pools: Config['pools'],
  known: readonly string[],
  allowed: readonly string[],
  elections: Elections,
): SlotHomes {
  const among = (nodes: readonly string[]) =>
    Candidates.of(pools, nodes, ALL_ABLE, NO_LANS, elections)
  return { known: among(known), allowed: among(allowed) }
}
