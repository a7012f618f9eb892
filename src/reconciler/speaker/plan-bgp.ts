// Pure. Plans what this node announces over BGP: the Services, each with the reason when it is not announced, the
// configuration of FRR, and the peers that get each Service.

import type { Node } from '../../api/core.ts'
import type { Labels } from '../../api/fields/selector.ts'
import { matchesAny } from '../../api/fields/selector.ts'
import { FALLBACK_HOLD_SECONDS, timersOf } from '../../api/specs/bgp-peer-rules.ts'
import { COMMUNITY_LIMIT } from '../../config/communities.ts'
import { problemsOfNode } from '../../config/concerned.ts'
import { isBgpPeer, type Peer, type ResolvedFrrConfiguration } from '../../config/config.ts'
import { joinSessions, withPrefixes } from '../../config/frr-configurations/joined-sessions.ts'
import { hasSameFields, memoize } from '../../config/incremental/memoize.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import { labelsOfNode } from '../../config/world.ts'
import { placeKey, placeOfPeer } from '../../frr/sessions/sessions.ts'
import { indexPools } from '../../ipam/pool-index.ts'
import { type Address, parseAddress } from '../../net/address.ts'
import type { Prefix } from '../../net/prefix.ts'
import { buildFrrModel, NetworkMemo } from '../../render/build.ts'
import { CLASS_MAX, classesOf, TOO_MANY_CLASSES } from '../../render/classes.ts'
import type { FrrModel } from '../../render/model.ts'
import {
  type BgpContext,
  type BgpWait,
  decideBgp,
  type SpeakerWorld,
  whyNodeExcluded,
} from './announce.ts'
import type { PeerReason } from './announce-reasons.ts'
import { ingressOf, type ServiceAnnouncement } from './announcements.ts'
import { type AvoidCause, nodeRankOf, whyAvoided } from './avoidance.ts'
import { DecisionTable, type ServiceInput } from './decision-table.ts'
import { keepToIpv4 } from './ipv4-only.ts'
import { RouteTable, type ServicePeers } from './route-table.ts'
import { routingNodes, SharedPlacer } from './shared-nodes.ts'

export interface PeerDecision {
  readonly name: string
  readonly session: boolean
  readonly because?: Extract<PeerReason, 'nodeNotSelected' | 'nodeValueMissing' | 'refusedByFrr'>
}

export interface BgpPlan {
  readonly node: string
  /** Absent unless the node is avoided. */
  readonly avoided?: readonly AvoidCause[]
  /** Services of type LoadBalancer, sorted by key. */
  readonly services: readonly ServiceAnnouncement[]
  /** Every BGPPeer, with or without a session on this node, and the neighbors that only FRRConfigurations name. */
  readonly peers: readonly PeerDecision[]
  readonly frr: FrrModel
  /** One for each Service that a peer is to get, sorted. */
  readonly bgpStatuses: readonly ServicePeers[]
  /** Those that concern this node. */
  readonly problems: readonly Problem[]
}

/** Everything that a plan follows from. Each field stays the same object while the plan need not change. */
export interface BgpInput
  extends Pick<
    SpeakerWorld,
    | 'config'
    | 'namespace'
    | 'node'
    | 'hostname'
    | 'alwaysBlock'
    | 'problems'
    | 'holdFallbacks'
    | 'withoutIpv6'
  > {
  readonly services: readonly ServiceAnnouncement[]
  readonly ownNode: { readonly labels: Labels; readonly addresses: readonly Address[] }
  readonly avoided: readonly AvoidCause[]
  readonly subnets: readonly Prefix[]
  readonly logLevel: string
}

/** Keeps decisions, routes and the model of FRR from pass to pass. A new planner gives the same plan. */
export class BgpPlanner {
  readonly #indexOf = memoize(indexPools)
  readonly #places = new SharedPlacer(routingNodes)
  readonly #decisions = new DecisionTable(announce)
  readonly #waitsOf = memoize(joinWaits)
  readonly #timedOf = memoize(withDefaultTimers)
  readonly #joinedOf = memoize(joinSessions)
  readonly #usableOf = memoize(keepToIpv4)
  readonly #textsOf = memoize(textsOf)
  readonly #prefixesOf = memoize(withPrefixes)
  readonly #routes = new RouteTable()
  readonly #networks = new NetworkMemo()
  #input: BgpInput | undefined

  /** The same object after most changes of a large cluster: Pods that come and go, and Nodes that report their status. */
  inputOf(world: SpeakerWorld): BgpInput {
    const { config, namespace, node, nodes, hostname, lbClass, alwaysBlock, ignoreExcludeLb } =
      world
    const whyExcluded = whyNodeExcluded(world, nodes.get(node))
    const avoided = keepIdentity(this.#input?.avoided, whyAvoided(world, node))
    const rank = nodeRankOf(avoided)
    const pools = this.#indexOf(config.pools)
    const places = this.#places.of(
      { pools, lbClass, nodes, peers: config.peers, ignoreExcludeLb },
      world,
    )
    const context = { pools, lbClass, node, whyExcluded, rank }
    const ownNode = {
      labels: labelsOfNode(nodes, node),
      addresses: addressesOfNode(nodes.get(node)),
    }
    const input = {
      config,
      namespace,
      node,
      hostname,
      alwaysBlock,
      problems: problemsOfNode(world, node),
      services: this.#decisions.of(
        context,
        { services: world.services, slices: world.slices, places },
        this.#waitsOf(world.heldWeights, world.unconfirmed),
      ),
      avoided,
      ownNode: keepIdentity(this.#input?.ownNode, ownNode),
      subnets: world.subnets ?? NO_SUBNETS,
      holdFallbacks: world.holdFallbacks,
      withoutIpv6: world.withoutIpv6,
      logLevel: world.installedLogLevel ?? world.logLevel,
    }
    if (!hasSameFields(this.#input, input)) this.#input = input
    return this.#input!
  }

  /** `without` are the prefixes that FRR rejects. */
  plan(world: SpeakerWorld, without: ReadonlySet<string> = new Set()): BgpPlan {
    const input = this.inputOf(world)
    const plan = this.#planFor(input, without)
    const surplus = surplusPrefixes(plan.frr)
    if (surplus.size === 0) return plan
    const fitting = this.#planFor(input, without.union(surplus))
    return { ...fitting, problems: [...fitting.problems, tooManyClasses(plan, surplus, input)] }
  }

  #planFor(input: BgpInput, without: ReadonlySet<string>): BgpPlan {
    const { config, node, ownNode, hostname, logLevel, alwaysBlock, subnets } = input
    const peers = config.peers.map((peer) => decidePeer(peer, ownNode.labels))
    const selected = config.peers.filter((_, at) => peers[at]!.session)
    const ownPeers = this.#timedOf(selected, input.holdFallbacks)
    const parts = config.frrConfigurations.filter(
      ({ nodeSelectors, exceptOn }) =>
        matchesAny(nodeSelectors, ownNode.labels) && !exceptOn.has(node),
    )
    const {
      sessions: joined,
      routers,
      prefixes,
    } = parts.length > 0
      ? this.#joinedOf(ownPeers, parts)
      : { sessions: ownPeers, routers: [], prefixes: [] }
    const sessions = this.#usableOf(joined, input.withoutIpv6)
    const ofParts = prefixes.filter(({ prefix }) => !without.has(prefix.text))
    const services = withoutPrefixes(input.services, without)
    const frr = buildFrrModel({
      config,
      peers: sessions,
      routers,
      prefixes: this.#prefixesOf(this.#routes.prefixesOf(services), ofParts),
      blocked: alwaysBlock,
      subnets,
      texts: this.#textsOf(parts),
      node,
      nodeAddresses: ownNode.addresses,
      hostname,
      logLevel,
      memo: this.#networks,
    })
    return {
      node,
      ...(input.avoided.length > 0 && { avoided: input.avoided }),
      services,
      peers: [...peers, ...sessions.filter((session) => !isBgpPeer(session)).map(openSession)],
      frr,
      bgpStatuses: this.#routes.peersOfServices(sessions.filter(isBgpPeer)),
      problems: [...input.problems, ...surplusCommunities(frr, input.namespace)],
    }
  }
}

const announce = (context: BgpContext, input: ServiceInput<BgpWait>): ServiceAnnouncement => ({
  key: input.key,
  addresses: ingressOf(input.service),
  bgp: decideBgp(context, input),
})

type Waits = ReadonlyMap<string, BgpWait> | undefined

const joinWaits = (held: Waits, unconfirmed: Waits): Waits =>
  held?.size ? new Map([...held, ...(unconfirmed ?? [])]) : unconfirmed

const NO_SUBNETS: readonly Prefix[] = []

const openSession = ({ name }: Peer): PeerDecision => ({ name, session: true })

/** Comes before the join, in which the timers of an FRRConfiguration replace these. */
const withDefaultTimers = (peers: readonly Peer[], fallbacks: BgpInput['holdFallbacks']): Peer[] =>
  peers.map((peer) => {
    if (!peer.hasDefaultTimers) return peer
    const fallback = fallbacks?.get(placeKey(placeOfPeer(peer)))
    const timers = fallback ? timersOf(FALLBACK_HOLD_SECONDS) : peer.timers
    return { ...peer, timers: { ...timers, origin: fallback ?? 'default' } }
  })

/** A text with a lower priority comes first. */
const textsOf = (parts: readonly ResolvedFrrConfiguration[]): FrrModel['texts'] =>
  parts
    .filter(({ raw }) => raw.text.trim() !== '')
    .sort((a, b) => a.raw.priority - b.raw.priority)
    .map(({ name, raw }) => ({ part: name, text: raw.text.trimEnd() }))

function withoutPrefixes(
  services: readonly ServiceAnnouncement[],
  prefixes: ReadonlySet<string>,
): readonly ServiceAnnouncement[] {
  if (prefixes.size === 0) return services
  return services.map((service) => {
    const { bgp } = service
    if (!bgp.announce) return service
    const routes = bgp.routes.filter(({ prefix }) => !prefixes.has(prefix.text))
    if (routes.length === bgp.routes.length) return service
    return routes.length > 0
      ? { ...service, bgp: { ...bgp, routes } }
      : asRejected(service, bgp.pool)
  })
}

const asRejected = (service: ServiceAnnouncement, pool: string): ServiceAnnouncement => ({
  ...service,
  bgp: { announce: false, because: 'refusedByFrr', pool },
})

/** `plan` lacks the objects that FRR rejects. Gives this reason to each peer and each Service that only `wanted` serves. */
export function withRejections(plan: BgpPlan, wanted: BgpPlan): BgpPlan {
  const peers = wanted.peers.filter(isBgpPeer).map((peer): PeerDecision => {
    const served = plan.peers.find(({ name }) => name === peer.name)
    if (served?.session || !peer.session) return served ?? peer
    return { name: peer.name, session: false, because: 'refusedByFrr' }
  })
  const withReason = (service: ServiceAnnouncement, at: number): ServiceAnnouncement => {
    const { bgp } = wanted.services[at]!
    return bgp.announce && !service.bgp.announce ? asRejected(service, bgp.pool) : service
  }
  return {
    ...plan,
    peers: [...peers, ...plan.peers.filter((peer) => !isBgpPeer(peer))],
    services: plan.services === wanted.services ? plan.services : plan.services.map(withReason),
  }
}

/** The routes of the classes that FRR has no number for. New Services mostly have the highest addresses, so these give way. */
function surplusPrefixes(frr: FrrModel): ReadonlySet<string> {
  if (classesOf(frr).length <= CLASS_MAX) return new Set()
  const networks = frr.routers.flatMap((router) => router.networks)
  const kept = new Set([...new Set(networks.map((some) => some.class.key))].slice(0, CLASS_MAX))
  return new Set(networks.filter((some) => !kept.has(some.class.key)).map(({ prefix }) => prefix))
}

function tooManyClasses(
  { services }: BgpPlan,
  surplus: ReadonlySet<string>,
  input: BgpInput,
): Problem {
  const routes = services.flatMap(({ bgp }) => (bgp.announce ? bgp.routes : []))
  const name = routes.find(({ prefix }) => surplus.has(prefix.text))?.ad.name ?? ''
  const message = `${surplus.size} routes are left out, such as ${[...surplus][0]}: ${TOO_MANY_CLASSES}`
  const ref = { kind: 'BGPAdvertisement', namespace: input.namespace, name }
  return { ...problemAt(ref, '', 'too-many-route-classes', message), isPartlyInForce: true }
}

/** Only a route itself shows that it gets too many: several advertisements or Services may add communities to it. */
function surplusCommunities(frr: FrrModel, namespace: string): Problem[] {
  const names = new Set(classesOf(frr).flatMap(({ unmarked = [] }) => unmarked))
  return [...names].sort().map((name) => {
    const message = `some routes lack its communities, because they have those of other advertisements already: ${COMMUNITY_LIMIT}; remove some`
    const ref = { kind: 'BGPAdvertisement', namespace, name }
    const problem = problemAt(ref, 'spec.communities', 'too-many-communities', message)
    return { ...problem, isPartlyInForce: true }
  })
}

export function decidePeer(peer: Peer, labels: Labels): PeerDecision {
  const { name } = peer
  if (!matchesAny(peer.nodeSelectors, labels)) {
    return { name, session: false, because: 'nodeNotSelected' }
  }
  if (peer.fromNode) return { name, session: false, because: 'nodeValueMissing' }
  return { name, session: true }
}

/** Internal addresses first: all nodes have different ones. */
export function addressesOfNode(node: Node | undefined): Address[] {
  const own = node?.status.addresses ?? []
  return ['InternalIP', 'ExternalIP'].flatMap((wanted) =>
    own.filter(({ type }) => type === wanted).flatMap((entry) => parseAddress(entry.address) ?? []),
  )
}
