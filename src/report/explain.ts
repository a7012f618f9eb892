// Pure. Explains one Service for `ferrule explain`: its addresses, the routes and peers on every node, and the node that
// answers on layer 2, each with the reason when there is none. This file decides nothing itself. It reads the plans that
// controller and speakers make from the same world.

import { type BgpAd, includesPeer } from '../config/config.ts'
import { coversAddress, type ReportedPeers } from '../kube/cluster/service-reports.ts'
import type { ServiceDecision } from '../reconciler/controller/plan.ts'
import {
  ANNOUNCE_REASONS,
  type AnnounceReason,
  explainReason,
  PEER_REASONS,
  type PeerReason,
} from '../reconciler/speaker/announce-reasons.ts'
import { explainAvoidance } from '../reconciler/speaker/avoidance.ts'
import type { L2Decision } from '../reconciler/speaker/election/announce-l2.ts'
import type { Holders, Holding, L2World } from '../reconciler/speaker/election/l2-world.ts'
import { planSpeaker, type SpeakerPlan } from '../reconciler/speaker/plan.ts'
import type { HeardAttributes } from '../render/model.ts'

export interface Explanation {
  /** `namespace/name` */
  readonly service: string
  /** Undefined when Ferrule does not serve this Service. */
  readonly allocation?: ServiceDecision
  /** Each node's answer over BGP. */
  readonly nodes: readonly NodeExplanation[]
  /** Undefined in a configuration without an L2Advertisement. */
  readonly layer2?: Layer2Explanation
}

export interface Layer2Explanation {
  /** The elected node. Undefined when no node may answer. */
  readonly owner?: string
  /** True when the living speakers are not known, so that the election takes every node for alive. */
  readonly isAssumed: boolean
  /** Nodes with a ServiceL2Status for the Service. Undefined when these could not be read, or in a folder. */
  readonly answering?: readonly string[]
  /** Addresses of the Service that other machines have, if no node answers for that reason. */
  readonly taken?: readonly TakenAddress[]
  /** The same, if a node still answers on other interfaces, or for the other address. */
  readonly partlyTaken?: readonly TakenAddress[]
  readonly nodes: readonly Layer2OnNode[]
  /** The same for each group of addresses that has an owner of its own. Absent when there is one group. */
  readonly slots?: readonly SlotExplanation[]
}

export interface SlotExplanation extends Layer2Explanation {
  readonly addresses: readonly string[]
}

export interface Layer2OnNode {
  readonly node: string
  readonly answers: boolean
  /** The interfaces of a node that answers. Empty means all. */
  readonly interfaces: readonly string[]
  readonly because?: AnnounceReason
  readonly sentence?: string
}

export interface NodeExplanation {
  readonly node: string
  readonly announced: boolean
  readonly because?: AnnounceReason
  readonly sentence?: string
  readonly routes: readonly RouteExplanation[]
  /** Why the routes ask the routers to prefer other nodes. */
  readonly avoided?: string
  /** The BGPPeers that have the Service from this node although the objects, as they are written, do not announce it. */
  readonly stillAnnouncedTo?: readonly string[]
}

export interface RouteExplanation {
  readonly prefix: string
  readonly peers: readonly PeerWithRoute[]
  readonly notTo: readonly PeerWithoutRoute[]
}

/** A peer of the configuration that does not get the route. */
export interface PeerWithoutRoute {
  readonly peer: string
  readonly because: PeerReason
  readonly sentence: string
}

export interface PeerWithRoute extends HeardAttributes {
  /** Name of the BGPPeer. */
  readonly peer: string
  /** Its address or interface. */
  readonly neighbor: string
  readonly remoteAs: string
  /** The BGPAdvertisements that send the route to this peer. */
  readonly advertisements: readonly string[]
  readonly vrf?: string
}

export interface ExplainInput {
  /** The status of the Services must have the addresses that the controller gives. */
  readonly world: Omit<L2World, 'node' | 'hostname' | 'links'>
  readonly decisions: readonly ServiceDecision[]
  readonly service: string
  readonly nodes: readonly string[]
  /** Known only for a running cluster. */
  readonly holders?: Holders | undefined
  readonly servicePeers?: ReportedPeers
}

export function explainService({
  world,
  decisions,
  service,
  nodes,
  holders,
  servicePeers,
}: ExplainInput): Explanation {
  const allocation = decisions.find((decision) => decision.key === service)
  const plans = nodes.map((node) => planSpeaker({ ...world, node, hostname: node }))
  const isAssumed = world.members === undefined
  const holdings = holders && [...(holders.get(service) ?? [])]
  const decided = plans.map(({ node, services }) => {
    return { node, l2: services.find(({ key }) => key === service)?.l2 ?? NO_LOAD_BALANCER }
  })
  const peersOf = servicePeers?.get(service)
  return {
    service,
    ...(allocation ? { allocation } : {}),
    nodes: plans.map((plan) => {
      const explained = explainNode(plan, service)
      const still = explained.announced ? undefined : peersOf?.get(plan.node)
      return still ? { ...explained, stillAnnouncedTo: still } : explained
    }),
    // An L2Advertisement with a mistake may be in force all the same.
    ...(plans.some(({ l2 }) => l2) || holdings?.length
      ? { layer2: explainLayer2(decided, holdings, isAssumed) }
      : {}),
  }
}

function explainLayer2(
  found: readonly { readonly node: string; readonly l2: L2Decision }[],
  holdings: readonly (readonly [node: string, Holding])[] | undefined,
  isAssumed: boolean,
): Layer2Explanation {
  const owner = found.flatMap(({ node, l2 }) => (l2.announce ? node : (l2.owner ?? [])))[0]
  const slots = found[0]?.l2.slots?.map(({ addresses }, at) => {
    const ofSlot = found.map(({ node, l2 }) => ({ node, l2: l2.slots?.[at]?.l2 ?? l2 }))
    const holding = holdings?.filter(([, some]) => coversAddress(some, addresses[0]!))
    return { addresses, ...explainLayer2(ofSlot, holding, isAssumed) }
  })
  return {
    ...(owner === undefined ? {} : { owner }),
    isAssumed,
    nodes: found.map(({ node, l2 }) => layer2On(node, l2)),
    ...(holdings && { answering: holdings.map(([node]) => node).sort() }),
    ...(slots && { slots }),
  }
}

const NO_LOAD_BALANCER: L2Decision = { announce: false, because: 'notLoadBalancer' }

function layer2On(node: string, l2: L2Decision): Layer2OnNode {
  if (l2.announce) return { node, answers: true, interfaces: l2.interfaces }
  const { because } = l2
  const sentence = ANNOUNCE_REASONS[because]
  return { node, answers: false, interfaces: [], because, sentence }
}

function explainNode(plan: SpeakerPlan, service: string): NodeExplanation {
  const { node } = plan
  const bgp = plan.services.find((announcement) => announcement.key === service)?.bgp
  if (!bgp) return notAnnounced(node, 'notLoadBalancer')
  if (!bgp.announce) return notAnnounced(node, bgp.because)
  const adsOf = Map.groupBy(bgp.routes, ({ prefix }) => prefix.text)
  const routes = [...adsOf].map(([prefix, because]) => {
    const ads = because.map(({ ad }) => ad)
    const peers = heardBy(plan, prefix, ads)
    return { prefix, peers, notTo: notTo(plan, peers, ads) }
  })
  const avoided = plan.avoided && { avoided: explainAvoidance(plan.avoided) }
  if (routes.some((route) => route.peers.length > 0))
    return { node, announced: true, routes, ...avoided }
  return notAnnounced(node, 'noPeers', whyNoPeers(routes.flatMap((route) => route.notTo)))
}

/** Names one peer for each reason, because a cluster may have a peer for each node. */
function whyNoPeers(peers: readonly PeerWithoutRoute[]): string {
  const reasons = [...Map.groupBy(peers, ({ sentence }) => sentence)].map(([sentence, alike]) => {
    const more = new Set(alike.map(({ peer }) => peer)).size - 1
    return `${alike[0]!.peer}${more > 0 ? ` and ${more} more` : ''}: ${sentence}`
  })
  return reasons.join('; ') || 'there is no BGPPeer'
}

const notAnnounced = (node: string, because: AnnounceReason, detail?: string): NodeExplanation => ({
  node,
  announced: false,
  because,
  sentence: explainReason({ because, detail }),
  routes: [],
})

function heardBy(plan: SpeakerPlan, prefix: string, ads: readonly BgpAd[]): PeerWithRoute[] {
  return plan.frr.routers.flatMap((router) => {
    const network = router.networks.find((network) => network.prefix === prefix)
    return router.neighbors.flatMap((neighbor) => {
      const heard = network?.class.members.get(neighbor.id)
      if (!heard) return []
      const { name, remoteAs, peer } = neighbor
      const vrf = router.vrf === '' ? {} : { vrf: router.vrf }
      const advertisements = ads.filter((ad) => includesPeer(ad, peer)).map((ad) => ad.name)
      return [{ peer: peer.name, neighbor: name, remoteAs, advertisements, ...vrf, ...heard }]
    })
  })
}

function notTo(
  plan: SpeakerPlan,
  heard: readonly PeerWithRoute[],
  ads: readonly BgpAd[],
): PeerWithoutRoute[] {
  return plan.peers.flatMap(({ name, because }) => {
    if (heard.some((route) => route.peer === name)) return []
    const named = ads.some((ad) => includesPeer(ad, { name }))
    const reason = because ?? (named ? 'familyNotCarried' : 'notInAdvertisement')
    return [{ peer: name, because: reason, sentence: PEER_REASONS[reason] }]
  })
}

/** An address that a node leaves to another machine. */
export interface TakenAddress {
  readonly address: string
  readonly interface: string
  readonly node: string
  /** `another machine`, `another speaker` or `node "n2"`. */
  readonly by: string
  /** Other interfaces on which the node still answers. */
  readonly answersOn?: readonly string[]
}
