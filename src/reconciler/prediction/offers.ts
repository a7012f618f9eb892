// Pure. Which nodes could announce an address, and why the others cannot. Verdicts, drains, `ferrule apply`, the webhook and the
// rollout gate all ask here. It calls the steps of the planners, once for all Services with the same advertisements.
import { type EndpointSlice, isLocalOnly, type Service } from '../../api/core.ts'
import { type BgpAd, includesPeer, type L2Ad, type Peer, type Pool } from '../../config/config.ts'
import { mayHaveSession } from '../../config/node-values.ts'
import { hasNodeValues, worldOfNode } from '../../config/node-world.ts'
import { labelsOfNode, serviceKey, type World } from '../../config/world.ts'
import { indexPools } from '../../ipam/pool-index.ts'
import type { Address, Family } from '../../net/address.ts'
import { sessionFamilies } from '../../render/neighbor.ts'
import {
  adsOfNode,
  allocatedAddresses,
  haveConflict,
  poolAndAddressesOf,
  routesOf,
  type SpeakerWorld,
  selectingAds,
  servingNodes,
  whyNodeExcluded,
  whyNoEndpoint,
  whyUnselected,
} from '../speaker/announce.ts'
import type { AnnounceReason } from '../speaker/announce-reasons.ts'
import type { SharedNodes, SharedPlaces } from '../speaker/decision-table.ts'
import { areAllMissing } from '../speaker/election/announce-l2.ts'
import { type ServiceContext, serviceInPool, whyLeftOut } from '../speaker/election/candidates.ts'
import { interfacesOf } from '../speaker/election/unable-links.ts'
import { decidePeer } from '../speaker/plan-bgp.ts'
import {
  type PlaceObjects,
  routingNodes,
  SharedPlacer,
  type SharerInput,
} from '../speaker/shared-nodes.ts'
import { SharingGroups } from '../speaker/sharing-groups.ts'

export interface OfferWorld
  extends Pick<SpeakerWorld, 'config' | 'nodes' | 'lbClass' | 'ignoreExcludeLb'>,
    PlaceObjects {
  /** The BGPPeers with the values of a node, where a command has them. Otherwise only its labels tell. */
  readonly peersOf?: ((node: string) => readonly Peer[]) | undefined
}

/** The value of `OfferWorld.peersOf`, for a world with the annotations of all Nodes. */
export const peersByNode = (world: World): OfferWorld['peersOf'] =>
  hasNodeValues(world) ? (node) => worldOfNode(world, node).config.peers : undefined

/** The speakers report these, and no object shows them. An unknown fact stands in no node's way. */
export interface NodeFacts {
  lacksSpeaker(node: string): boolean
  /** The session is down, or does not carry the IP family. */
  lacksSession(node: string, peer: Peer, family: Family): boolean
  /** The interfaces that can answer on layer 2. */
  interfacesOn(node: string): ReadonlySet<string> | undefined
}

export const NO_NODE_FACTS: NodeFacts = {
  lacksSpeaker: () => false,
  lacksSession: () => false,
  interfacesOn: () => undefined,
}

/** The peers that would get the route from a node, or the reason against the node. Layer 2 has no peers. */
export type NodeOffer = readonly string[] | AnnounceReason

/** Many Services share one of these, so callers can keep results by its identity. */
export interface NodeOffers {
  readonly byNode: ReadonlyMap<string, NodeOffer>
  /** The nodes without a reason. */
  readonly able: readonly string[]
}

export interface OpenOffer {
  readonly nodes: NodeOffers
  /** The nodes with a Pod, if only these may announce. */
  readonly localNodes: readonly string[] | undefined
}

/** A reason holds on all nodes. */
export type ProtocolOffer = OpenOffer | AnnounceReason

export interface AddressOffer {
  readonly address: Address
  readonly bgp: ProtocolOffer
  readonly layer2: ProtocolOffer
}

/** Over BGP all of these announce the address. On layer 2 they elect one. */
export function offeringNodes(offer: ProtocolOffer): readonly string[] {
  if (typeof offer === 'string') return []
  const { nodes, localNodes } = offer
  return localNodes?.filter((node) => Array.isArray(nodes.byNode.get(node))) ?? nodes.able
}

/** A node that announces a shared address gets the traffic of all its Services, but drops it for the policy Local without a Pod. */
export const takesTraffic = (
  {
    service,
    slices,
  }: { readonly service: Service; readonly slices: readonly EndpointSlice[] | undefined },
  node: string,
): boolean => !slices || !isLocalOnly(service.spec) || !whyNoEndpoint({ service, slices }, node)

export class Offers {
  readonly #world: OfferWorld
  readonly #nodes: readonly string[]
  readonly #facts: NodeFacts
  readonly #context: ServiceContext
  readonly #places: Readonly<Record<'bgp' | 'layer2', SharedPlaces>>
  readonly #tables = new Map<string, NodeOffers>()
  readonly #conflicts = new Map<string, boolean>()
  readonly #sessions = new Map<string, readonly Peer[]>()

  constructor(world: OfferWorld, nodes: Iterable<string>, facts = NO_NODE_FACTS) {
    this.#world = world
    this.#nodes = [...nodes]
    this.#facts = facts
    const { config, lbClass, ignoreExcludeLb } = world
    const pools = indexPools(config.pools)
    this.#context = { pools, lbClass, hasGossip: true, isBesideMetallb: false }
    const context = { pools, lbClass, nodes: world.nodes, peers: config.peers, ignoreExcludeLb }
    const groups = new SharingGroups()
    const answeringNodes = (_: unknown, sharer: SharerInput) => this.#answeringAlone(sharer)
    this.#places = {
      bgp: new SharedPlacer(routingNodes, groups).of(context, world),
      layer2: new SharedPlacer<typeof context>(answeringNodes, groups).of(context, world),
    }
  }

  /** Undefined unless the Service shares its address with Services that have other Pods. */
  sharedNodesOf(key: string): SharedNodes | undefined {
    return this.#places.bgp.get(key)?.chosen ?? this.#places.layer2.get(key)?.chosen
  }

  /** Whether the Service shares an address that belongs to another namespace. */
  isGuest(key: string): boolean {
    return this.#places.bgp.get(key)?.hostLabels !== undefined
  }

  /** Returns a reason if the Service has no address of a pool. Without `slices`, it counts as having a Pod on every node. */
  of(service: Service, slices?: readonly EndpointSlice[]): AddressOffer[] | AnnounceReason {
    const key = serviceKey(service)
    const place = this.#places.bgp.get(key)
    const found = place?.bar ?? poolAndAddressesOf(this.#context, service)
    if (typeof found === 'string') return found
    const { pool, addresses } = found
    const onL2 = serviceInPool(this.#context, found, {
      service,
      slices,
      place: this.#places.layer2.get(key),
    })
    const layer2 =
      'because' in onL2
        ? onL2.because
        : { nodes: this.#answers(onL2.ads), localNodes: onL2.localNodes && [...onL2.localNodes] }
    const ads = selectingAds(pool, service, place)
    const localNodes = ads.length > 0 && slices ? this.#routingNodes(service, slices) : undefined
    const overBgp = (address: Address): ProtocolOffer => {
      if (ads.length === 0) return whyUnselected(pool)
      if (typeof localNodes === 'string') return localNodes
      if (address.family === 6 && routesOf([address], ads).length === 0) return 'linkLocal'
      return { nodes: this.#routes(pool, ads, address.family), localNodes }
    }
    const isWhole = addresses.length === service.status.loadBalancer.ingress.length
    return (isWhole ? addresses : allocatedAddresses(service)!).map((address) =>
      addresses.some(({ text }) => text === address.text)
        ? { address, bgp: overBgp(address), layer2 }
        : { address, bgp: 'ipNotAllowed', layer2: 'ipNotAllowed' },
    )
  }

  #routingNodes(service: Service, slices: readonly EndpointSlice[]) {
    const own = nodesWithPods(service, slices)
    const chosen = this.#places.bgp.get(serviceKey(service))?.chosen
    if (!chosen || own === 'noEndpoints') return own
    return chosen.served.has(serviceKey(service)) ? [...chosen.nodes] : 'sharersElsewhere'
  }

  /** Among all nodes, because the speakers do not know which of them a caller asks about. */
  #answeringAlone(sharer: SharerInput): Iterable<string> {
    const found = serviceInPool(this.#context, sharer, sharer)
    if ('because' in found) return []
    const nodes = found.localNodes ?? new Set([...this.#world.nodes.keys(), ...this.#nodes])
    return nodes.values().filter((node) => Array.isArray(this.#answerOf(found.ads, node)))
  }

  #routes(pool: Pool, selecting: readonly BgpAd[], family: Family): NodeOffers {
    const names = selecting.map(({ name }) => name).join()
    // Only a conflict depends on the pool, and thousands of pools may share their advertisements.
    const ofPool = `${pool.name} ${names}`
    const hasConflict = remembered(this.#conflicts, ofPool, () => haveConflict(pool, selecting))
    return this.#table(`${family} ${hasConflict ? ofPool : names}`, (node) => {
      const ads = adsOfNode({ node, whyExcluded: this.#whyExcluded(node) }, pool, selecting)
      if (typeof ads === 'string') return ads
      const peers = this.#sessionsOf(node).filter(
        (peer) =>
          ads.some((ad) => includesPeer(ad, peer)) && sessionFamilies(peer).includes(family),
      )
      if (peers.length === 0) return 'noPeers'
      if (this.#facts.lacksSpeaker(node)) return 'noSpeaker'
      const up = peers.filter((peer) => !this.#facts.lacksSession(node, peer, family))
      return up.length > 0 ? up.map(({ name }) => name) : 'sessionsDown'
    })
  }

  #answers(ads: readonly L2Ad[]): NodeOffers {
    const key = `layer2 ${ads.map(({ name }) => name).join()}`
    return this.#table(key, (node) => this.#answerOf(ads, node))
  }

  #answerOf(ads: readonly L2Ad[], node: string): NodeOffer {
    const whyExcluded = whyLeftOut(ads, node) ?? this.#whyExcluded(node)
    if (whyExcluded) return whyExcluded
    if (this.#facts.lacksSpeaker(node)) return 'noSpeaker'
    const own = this.#facts.interfacesOn(node)
    return own?.size === 0 || areAllMissing(interfacesOf(ads, node), own) ? 'noInterface' : []
  }

  #table(key: string, decide: (node: string) => NodeOffer): NodeOffers {
    return remembered(this.#tables, key, () => {
      const byNode = new Map(this.#nodes.map((node) => [node, decide(node)]))
      return { byNode, able: this.#nodes.filter((node) => Array.isArray(byNode.get(node))) }
    })
  }

  #whyExcluded(node: string): ReturnType<typeof whyNodeExcluded> {
    return whyNodeExcluded(this.#world, this.#world.nodes.get(node))
  }

  #sessionsOf(node: string): readonly Peer[] {
    return remembered(this.#sessions, node, () => {
      const { config, nodes, peersOf } = this.#world
      const labels = labelsOfNode(nodes, node)
      if (peersOf) return peersOf(node).filter((peer) => decidePeer(peer, labels).session)
      return config.peers.filter((peer) => mayHaveSession(peer, labels))
    })
  }
}

function nodesWithPods(
  service: Service,
  slices: readonly EndpointSlice[],
): OpenOffer['localNodes'] | 'noEndpoints' {
  const withoutPod = whyNoEndpoint({ service, slices }, NO_NODE)
  if (withoutPod !== 'noLocalEndpoints') return withoutPod
  return [...servingNodes(slices)].filter((node) => !whyNoEndpoint({ service, slices }, node))
}

/** No Node has this name. */
const NO_NODE = '/'

function remembered<Value>(known: Map<string, Value>, key: string, make: () => Value): Value {
  if (!known.has(key)) known.set(key, make())
  return known.get(key)!
}
