// Pure. Finds the Services that no node announces, and why. A plan answers for one node; this file answers for all, without
// planning for each. A test compares both for every case.
import { isLocalOnly, type Service } from '../api/core.ts'
import { matchesAny } from '../api/fields/selector.ts'
import {
  type BgpAd,
  includesNode,
  includesPeer,
  type L2Ad,
  type Peer,
  type Pool,
} from '../config/config.ts'
import { mayHaveSession } from '../config/node-values.ts'
import { labelsOfNode, type World } from '../config/world.ts'
import { decisionAt, type ServiceDecision, wholeSentence } from '../ipam/decision.ts'
import { indexPools } from '../ipam/pool-index.ts'
import type { Address, Family } from '../net/address.ts'
import { someNames } from '../program/words.ts'
import {
  type AddressContext,
  hasUsableEndpoint,
  haveConflict,
  poolAndAddressesOf,
  readyNodes,
  whyNodeExcluded,
} from '../reconciler/speaker/announce.ts'
import { ANNOUNCE_REASONS } from '../reconciler/speaker/announce-reasons.ts'
import { mayElectTwo } from '../reconciler/speaker/election/candidates.ts'
import { sessionFamilies } from '../render/neighbor.ts'
import type { UnreachedCause, UnreachedService } from './verdict.ts'

export interface ReachWorld extends Pick<World, 'config' | 'services' | 'nodes' | 'lbClass'> {
  readonly slices: Pick<World['slices'], 'get'>
  readonly ignoreExcludeLb: boolean
  /** Those of the controller. Called only if a Service has no address. */
  readonly decisions: () => readonly ServiceDecision[]
  /** Without an answer every speaker runs, every session is up, and the elected node answers. */
  readonly reports?: Partial<ReachReports>
}

/** The reports of the speakers of a cluster. */
export interface ReachReports {
  isReady(node: string): boolean
  isUp(node: string, peer: Peer): boolean
  isTaken(address: string): boolean
  /** Whether a node answers for this address on layer 2. */
  isAnswered(service: string, address: Address): boolean
}

const cause = (reason: UnreachedCause['reason'], text: string, remedy: string): UnreachedCause => ({
  reason,
  text,
  remedy,
})

/**
 * The steps that a node must pass to announce an address, by the one that it fails. The node that gets furthest explains a
 * Service. No sentence names a node or counts, because a condition of the Service has it, too.
 */
const FAILED_STEPS = [
  cause(
    'NoAdvertisement',
    'the nodeSelectors of its advertisements select no node',
    'correct them, or label a node',
  ),
  cause(
    'NoNode',
    'all its nodes have the label node.kubernetes.io/exclude-from-external-load-balancers, or the condition NetworkUnavailable',
    'remove the label from a node, or give the speakers --ignore-exclude-lb',
  ),
  cause(
    'NoNode',
    'none of its nodes has a BGP peer that is to get the route',
    'check peers of the BGPAdvertisement, and nodeSelectors and IP family of the BGPPeers',
  ),
  cause(
    'NoNode',
    'none of its nodes has a speaker that is ready',
    'check these nodes and the Pods of their speakers',
  ),
  cause(
    'SessionsDown',
    'no BGP session that should carry its route is up',
    '"ferrule status --cluster" names the cause of each session',
  ),
] as const
const [SELECTED, INCLUDED, HAS_PEER, READY, ANNOUNCES] = [1, 2, 3, 4, 5]

const NO_ADVERTISEMENT = cause(
  'NoAdvertisement',
  'its pool has no advertisement that selects it',
  'create a BGPAdvertisement or an L2Advertisement for the pool, or correct serviceSelectors',
)
const NO_PODS = cause(
  'NoEndpoints',
  'it has no endpoint',
  'start its Pods, or correct its selector',
)
const NOT_READY = cause('NoEndpoints', 'none of its endpoints is ready', 'make its Pods ready')
const PODS_ELSEWHERE = cause(
  'NoNode',
  'externalTrafficPolicy is Local, and its Pods run only on nodes that may not announce it',
  'move a Pod, let its node announce, or use the policy Cluster',
)
const CONFLICT = cause(
  'NoNode',
  ANNOUNCE_REASONS.conflictingAdvertisements,
  'give both the same attributes, or delete one',
)
const SHARED = cause(
  'NoNode',
  ANNOUNCE_REASONS.sharedIPWithServiceSelector,
  'remove serviceSelectors from the L2Advertisement, or allow-shared-ip from the Service',
)
const TAKEN = cause(
  'AddressTaken',
  'another machine has its address',
  'remove the address from that machine, or from the pool',
)
const UNANSWERED = cause(
  'NoNode',
  'no node answers for its address on layer 2',
  'check interfaces of the L2Advertisement, and the links of the nodes',
)

/** Sorted by Service. A Service with several addresses counts if one of them is not announced. */
export function findUnreached(world: ReachWorld): UnreachedService[] {
  const reach = new Reach(world)
  const found: UnreachedService[] = []
  for (const [key, service] of world.services) {
    const why = reach.whyNot(key, service)
    if (!why) continue
    const addresses = service.status.loadBalancer.ingress.flatMap(({ ip }) => ip ?? [])
    found.push({ service: key, addresses, ...why })
  }
  return found
}

/** The steps that each node passes with one advertisement and IP family, and the most of them. */
interface AdSteps {
  readonly byNode: ReadonlyMap<string, number>
  readonly most: number
}

class Reach {
  readonly #world: ReachWorld
  readonly #context: AddressContext
  readonly #conflicts = new Map<string, boolean>()
  readonly #steps = { 4: new Map<object, AdSteps>(), 6: new Map<object, AdSteps>() }

  constructor(world: ReachWorld) {
    this.#world = world
    this.#context = { lbClass: world.lbClass, pools: indexPools(world.config.pools) }
  }

  whyNot(key: string, service: Service): UnreachedCause | undefined {
    const found = poolAndAddressesOf(this.#context, service)
    if (found === 'notLoadBalancer' || found === 'otherClass') return undefined
    if (typeof found === 'string') return this.#whyNoAddress(key)
    const { pool, addresses } = found
    const selects = (ad: BgpAd | L2Ad) => matchesAny(ad.serviceSelectors, service.metadata.labels)
    const [bgp, l2] = [pool.bgp.filter(selects), pool.l2.filter(selects)]
    if (bgp.length + l2.length === 0) return NO_ADVERTISEMENT
    const ads = [
      ...(this.#conflictEverywhere(pool, bgp) ? [] : bgp),
      ...(mayElectTwo(service, l2) ? [] : l2),
    ]
    if (ads.length === 0) return bgp.length > 0 ? CONFLICT : SHARED
    const slices = this.#world.slices.get(key) ?? []
    if (!hasUsableEndpoint(slices)) {
      return slices.some(({ endpoints }) => endpoints.length > 0) ? NOT_READY : NO_PODS
    }
    const nodes = isLocalOnly(service.spec) ? [...readyNodes(slices)] : undefined
    const causes = addresses.map((address) => this.#whyNotAt(address, { key, ads, nodes }))
    const why = causes.find(Boolean)
    if (!why || causes.every(Boolean)) return why
    const lost = addresses.filter((_, at) => causes[at]).map(({ text }) => text)
    const noun = lost.length === 1 ? 'address' : 'addresses'
    return { ...why, text: `${why.text} (only its ${noun} ${someNames(lost)})` }
  }

  #conflictEverywhere(pool: Pool, ads: readonly BgpAd[]): boolean {
    if (ads.length < 2) return false
    const key = [pool, ...ads].map(({ name }) => name).join(' ')
    if (!this.#conflicts.has(key)) {
      const lists = [...this.#world.nodes.keys()].map((node) =>
        ads.filter((ad) => includesNode(ad, node)),
      )
      const used = lists.filter(({ length }) => length > 0)
      this.#conflicts.set(key, used.length > 0 && used.every((list) => haveConflict(pool, list)))
    }
    return this.#conflicts.get(key)!
  }

  #whyNoAddress(key: string): UnreachedCause {
    const decision = decisionAt(this.#world.decisions(), key)
    return decision?.addresses.length === 0
      ? cause(
          'NoAddress',
          wholeSentence(decision),
          'change the pools, or what the Service asks for',
        )
      : cause(
          'NoAddress',
          'the controller has not given it an address yet',
          'if this lasts, check that a controller runs',
        )
  }

  /** `nodes` are those with a Pod, if only these may announce. */
  #whyNotAt(
    address: Address,
    { key, ads, nodes }: { key: string; ads: (BgpAd | L2Ad)[]; nodes: string[] | undefined },
  ): UnreachedCause | undefined {
    const { reports } = this.#world
    const stepsOf = (ad: BgpAd | L2Ad): number => {
      const { byNode, most } = this.#stepsOf(ad, address.family)
      return nodes ? Math.max(0, ...nodes.map((node) => byNode.get(node) ?? 0)) : most
    }
    const able = ads.filter((ad) => stepsOf(ad) === ANNOUNCES)
    if (able.some(isBgpAd)) return undefined
    if (able.length > 0) {
      if (reports?.isTaken?.(address.text)) return TAKEN
      return reports?.isAnswered?.(key, address) === false ? UNANSWERED : undefined
    }
    const own = Math.max(...ads.map(stepsOf))
    const most = Math.max(...ads.map((ad) => this.#stepsOf(ad, address.family).most))
    return own < HAS_PEER && most >= HAS_PEER
      ? PODS_ELSEWHERE
      : FAILED_STEPS[own < HAS_PEER ? most : own]
  }

  #stepsOf(ad: BgpAd | L2Ad, family: Family): AdSteps {
    const known = this.#steps[family].get(ad)
    if (known) return known
    const names = [...this.#world.nodes.keys()]
    const byNode = new Map(names.map((node) => [node, this.#stepsOfNode(node, ad, family)]))
    const steps = { byNode, most: Math.max(0, ...byNode.values()) }
    this.#steps[family].set(ad, steps)
    return steps
  }

  #stepsOfNode(node: string, ad: BgpAd | L2Ad, family: Family): number {
    const { config, nodes, reports } = this.#world
    if (!includesNode(ad, node)) return 0
    if (whyNodeExcluded(this.#world, nodes.get(node))) return SELECTED
    const labels = labelsOfNode(nodes, node)
    const peers = isBgpAd(ad)
      ? config.peers.filter(
          (peer) =>
            includesPeer(ad, peer) &&
            mayHaveSession(peer, labels) &&
            sessionFamilies(peer).includes(family),
        )
      : undefined
    if (peers?.length === 0) return INCLUDED
    if (reports?.isReady?.(node) === false) return HAS_PEER
    const isHeard = peers?.some((peer) => reports?.isUp?.(node, peer) ?? true) ?? true
    return isHeard ? ANNOUNCES : READY
  }
}

const isBgpAd = (ad: BgpAd | L2Ad): ad is BgpAd => 'peers' in ad

const EXCLUSIONS = {
  nodeLabeledExcludeBalancers:
    'The node announces nothing, because it has the label node.kubernetes.io/exclude-from-external-load-balancers',
  nodeNetworkUnavailable:
    'The node announces nothing, because it has the condition NetworkUnavailable',
} as const

/** A sentence, if the node may announce nothing at all. */
export function exclusionOf(...asked: Parameters<typeof whyNodeExcluded>): string | undefined {
  const because = whyNodeExcluded(...asked)
  return because && EXCLUSIONS[because]
}
