// Pure. Explains one Service for `ferrule explain`: its addresses, the routes and peers on every node, and the node that
// answers on layer 2, each with the reason when there is none. This file decides nothing itself. The verdict says what happens,
// and the plans of the nodes add the routes and the reasons.

import { type BgpAd, includesPeer } from '../config/config.ts'
import { coversAddress } from '../kube/cluster/service-reports.ts'
import type { Family } from '../net/address.ts'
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
import type { L2World } from '../reconciler/speaker/election/l2-world.ts'
import { planSpeaker, type SpeakerPlan } from '../reconciler/speaker/plan.ts'
import type { HeardAttributes } from '../render/model.ts'
import { printRival, printWhySilent } from './verdict/address-faults.ts'
import { type Evidence, evidenceOn } from './verdict/evidence.ts'
import type { AddressVerdict } from './verdict/findings.ts'
import { betterFinding, FINDINGS, type Finding, type VerdictState } from './verdict/findings.ts'
import { findAnswer, findRoute, findWithoutClaim } from './verdict/on-node.ts'

export interface Explanation {
  /** `namespace/name` */
  readonly service: string
  /** Undefined when Ferrule does not serve this Service. */
  readonly allocation?: ServiceDecision
  /** One for each address. Absent if objects that it needs could not be read. */
  readonly verdicts?: readonly AddressVerdict[]
  /** Each node's answer over BGP. */
  readonly nodes: readonly NodeExplanation[]
  /** Undefined in a configuration without an L2Advertisement. */
  readonly layer2?: Layer2Explanation
}

export interface Layer2Explanation {
  /** The node that answers, or else the elected one. Undefined when no node may answer. */
  readonly owner?: string
  /** True when no report is known. `owner` and `answers` then say what would happen with a speaker on every node. */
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
  /** On a node that answers: why the objects, as they are written, do not let it. */
  readonly because?: AnnounceReason
  readonly sentence?: string
}

export interface NodeExplanation {
  readonly node: string
  /** Also true if the node should announce it, and `state` is `unknown`. */
  readonly announced: boolean
  readonly state: VerdictState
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
  /** Only if this route gets less far than another one of the node, as when the sessions of one IP family are down. */
  readonly state?: VerdictState
  readonly because?: AnnounceReason
  readonly sentence?: string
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
  readonly evidence: Evidence
  readonly verdicts: readonly AddressVerdict[]
}

export function explainService(input: ExplainInput): Explanation {
  const { world, decisions, service, nodes, evidence } = input
  const allocation = decisions.find((decision) => decision.key === service)
  const plans = nodes.map((node) => planSpeaker({ ...world, node, hostname: node }))
  const decided = plans.map(({ node, services }) => {
    return { node, l2: services.find(({ key }) => key === service)?.l2 ?? NO_LOAD_BALANCER }
  })
  // An L2Advertisement with an error may be in force all the same.
  const usesLayer2 = plans.some(({ l2 }) => l2) || evidence.answers.has(service)
  return {
    service,
    ...(allocation ? { allocation } : {}),
    nodes: plans.map((plan) => explainNode(plan, input)),
    ...(usesLayer2 ? { layer2: explainLayer2(decided, input) } : {}),
  }
}

interface DecidedOnNode {
  readonly node: string
  readonly l2: L2Decision
}

/** `verdicts` are those of the Service, or of one slot. */
function explainLayer2(decided: readonly DecidedOnNode[], input: ExplainInput): Layer2Explanation {
  const { service, evidence, verdicts } = input
  const addresses = verdicts.map(({ address }) => address)
  const slots = decided[0]?.l2.slots?.map((slot, at) => {
    const ofSlot = decided.map(({ node, l2 }) => ({ node, l2: l2.slots?.[at]?.l2 ?? l2 }))
    const own = verdicts.filter(({ address }) => slot.addresses.includes(address))
    return { addresses: slot.addresses, ...explainLayer2(ofSlot, { ...input, verdicts: own }) }
  })
  const elected = decided.flatMap(({ node, l2 }) => (l2.announce ? node : (l2.owner ?? [])))[0]
  const [answering] = verdicts.flatMap(({ layer2 }) => layer2)
  const taken = addresses.flatMap((address) => takenAddresses(address, evidence))
  const isReported =
    addresses.some((address) => evidence.unanswered.has(address)) || taken.length > 0
  const isOpen = (node: string) =>
    [FINDINGS.noReport, FINDINGS.unconfirmed].includes(findWithoutClaim(evidenceOn(evidence, node)))
  const isAssumed =
    !answering &&
    !isReported &&
    (elected === undefined ? evidence.nodes.size === 0 : isOpen(elected))
  const owner = answering ?? (isAssumed ? elected : taken[0]?.node)
  const claims = (evidence.answers.get(service) ?? []).filter(
    (claim) =>
      evidenceOn(evidence, claim.node).answers !== 'old' &&
      addresses.some((address) => coversAddress(claim, address)),
  )
  return {
    ...(owner === undefined ? {} : { owner }),
    isAssumed,
    nodes: decided.map((row) => (isAssumed ? asPlanned(row) : asFound(row, input))),
    ...(!isAssumed && { answering: [...new Set(claims.map(({ node }) => node))].sort() }),
    ...(taken.length > 0 && (answering ? { partlyTaken: taken } : { taken })),
    ...(slots && { slots }),
  }
}

const takenAddresses = (address: string, { conflicts }: Evidence): TakenAddress[] =>
  (conflicts.get(address) ?? [])
    .filter(({ isSilent }) => isSilent)
    .map((conflict) => {
      const { node, interface: link, answersOn } = conflict
      return {
        address,
        interface: link,
        node,
        by: printRival(conflict),
        ...(answersOn && { answersOn }),
      }
    })

const NO_LOAD_BALANCER: L2Decision = { announce: false, because: 'notLoadBalancer' }

function silentOn(
  node: string,
  because: AnnounceReason,
  sentence: string = ANNOUNCE_REASONS[because],
): Layer2OnNode {
  return { node, answers: false, interfaces: [], because, sentence }
}

const asPlanned = ({ node, l2 }: DecidedOnNode): Layer2OnNode =>
  l2.announce ? { node, answers: true, interfaces: l2.interfaces } : silentOn(node, l2.because)

/** With these reasons the objects let the node answer, and only the election does not. */
const OF_ELECTION: readonly AnnounceReason[] = ['otherOwner', 'otherHolder', 'nodeAvoided']

/** The speakers elect among the nodes that run and can answer, which no plan of a command knows. */
function asFound(
  { node, l2 }: DecidedOnNode,
  { service, evidence, verdicts }: ExplainInput,
): Layer2OnNode {
  const found = verdicts.map(({ address }) => findAnswer(evidence, { node, service, address }))
  const best = found.map(({ finding }) => finding).reduce(betterFinding, FINDINGS.notSelected)
  const own = found.filter(({ finding }) => finding === best)
  const { interfaces = [], taken = [] } = own.find((some) => some.taken.length > 0) ?? own[0] ?? {}
  const ruledOut =
    l2.announce || OF_ELECTION.includes(l2.because) ? undefined : silentOn(node, l2.because)
  if (verdicts.some(({ layer2 }) => layer2.includes(node)))
    return { node, ...(best === FINDINGS.confirmed && ruledOut), answers: true, interfaces }
  if (ruledOut) return ruledOut
  if (taken[0]) return silentOn(node, 'addressTaken', printWhySilent(taken[0]))
  if (best.because) return silentOn(node, best.because)
  const hasOwner = verdicts.some(
    ({ address, layer2 }) => layer2.length > 0 || evidence.conflicts.has(address),
  )
  if (hasOwner) return silentOn(node, l2.announce ? 'otherOwner' : l2.because)
  const [fault] = verdicts.flatMap(({ address }) => evidence.unanswered.get(address) ?? [])
  return silentOn(
    node,
    fault?.reason === 'noWorkingInterface' ? fault.reason : fault ? 'otherOwner' : 'noAnswer',
  )
}

function explainNode(
  plan: SpeakerPlan,
  { service, evidence, verdicts }: ExplainInput,
): NodeExplanation {
  const { node } = plan
  const planned = planOnNode(plan, service)
  const claim = evidence.routes.get(service)?.find((some) => some.node === node)
  const isAnnouncing = verdicts.some(({ bgp }) => bgp.includes(node))
  if (!planned.announced) {
    if (!isAnnouncing || !claim) return planned
    return { ...planned, state: 'announced', stillAnnouncedTo: claim.receivedBy }
  }
  const findings = planned.routes.map(({ prefix, peers }) => {
    const family: Family = prefix.includes(':') ? 6 : 4
    return findRoute(evidence, { node, family, peers: peers.map(({ peer }) => peer), claim })
  })
  const best = isAnnouncing ? FINDINGS.confirmed : findings.reduce(betterFinding)
  const routes = planned.routes.map((route, at) => {
    const own = findings[at]!
    return own.state === best.state || route.peers.length === 0
      ? route
      : { ...route, ...stateAndReason(own) }
  })
  const announced = best.state !== 'notAnnounced' && best.because !== 'sessionsUnknown'
  return { ...planned, announced, routes, ...stateAndReason(best) }
}

const stateAndReason = ({ state, because }: Finding) => ({
  state,
  ...(because && { because, sentence: ANNOUNCE_REASONS[because] }),
})

function planOnNode(plan: SpeakerPlan, service: string): NodeExplanation {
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
    return { node, announced: true, state: 'unknown', routes, ...avoided }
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
  state: 'notAnnounced',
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
  /** `another machine`, `another cluster`, `another speaker` or `node "n2"`. */
  readonly by: string
  /** Other interfaces on which the node still answers. */
  readonly answersOn?: readonly string[]
}
