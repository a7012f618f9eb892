// Pure. Plans everything that this node announces: the Services, each with the reason when it is not announced, the
// configuration of FRR, the peers that get each Service, and the addresses that layer 2 answers for.
import type { Node } from '../../api/core.ts'
import { matchesAny } from '../../api/selector.ts'
import { COMMUNITY_LIMIT } from '../../config/communities.ts'
import { problemsOfNode } from '../../config/concerned.ts'
import { isBgpPeer, type Peer, type ResolvedFrrConfiguration } from '../../config/config.ts'
import { withPrefixes } from '../../config/join-parts.ts'
import { type Problem, problemAt } from '../../config/problem.ts'
import { labelsOfNode } from '../../config/world.ts'
import { type Address, parseAddress } from '../../net/address.ts'
import type { Prefix } from '../../net/prefix.ts'
import { buildFrrModel } from '../../render/build.ts'
import { classesOf } from '../../render/classes.ts'
import type { FrrModel } from '../../render/model.ts'
import type { PeerReason } from './announce-reasons.ts'
import { AnnouncementMemo, announcementsOf } from './announcements.ts'
import { type Layer2Plan, planLayer2, usesLayer2 } from './election/announce-l2.ts'
import type { L2World } from './election/l2-world.ts'
import type { ServiceAnnouncement, ServicePeers } from './route-table.ts'

export interface PeerDecision {
  readonly name: string
  readonly session: boolean
  readonly because?: Extract<PeerReason, 'nodeNotSelected' | 'refusedByFrr'>
}

export interface SpeakerPlan {
  readonly node: string
  /** Services of type LoadBalancer, sorted by key. */
  readonly services: readonly ServiceAnnouncement[]
  /** Every BGPPeer, with or without a session on this node, and the neighbors that only FRRConfigurations name. */
  readonly peers: readonly PeerDecision[]
  readonly frr: FrrModel
  /** One for each Service that a peer is to get, sorted. */
  readonly bgpStatuses: readonly ServicePeers[]
  /** Undefined in a configuration without an L2Advertisement. Then layer 2 is not even started. */
  readonly l2?: Layer2Plan
  /** Those that concern this node. */
  readonly problems: readonly Problem[]
}

/** What FRR rejects. The plan leaves it out, so that everything else is served. */
export interface RejectedParts {
  /** Names of BGPPeers. */
  readonly peers: ReadonlySet<string>
  /** Names of advertisements, as in `BgpAd`. */
  readonly advertisements: ReadonlySet<string>
  readonly prefixes: ReadonlySet<string>
}

export const NOTHING_REJECTED: RejectedParts = {
  peers: new Set(),
  advertisements: new Set(),
  prefixes: new Set(),
}

export function planSpeaker(
  world: L2World,
  without = NOTHING_REJECTED,
  memo = new AnnouncementMemo(),
): SpeakerPlan {
  const peers = world.config.peers.map((peer) => decidePeer(world, peer, without.peers))
  const sessions = new Set(peers.filter((peer) => peer.session).map((peer) => peer.name))
  const ownPeers = world.config.peers.filter((peer) => sessions.has(peer.name))
  const parts = partsOfNode(world)
  const joined = memo.parts.of(ownPeers, parts)
  const ofParts = joined.prefixes.filter(({ prefix }) => !without.prefixes.has(prefix.text))
  const services = withoutRejected(announcementsOf(world, memo), without)
  const frr = buildFrrModel({
    config: world.config,
    peers: joined.sessions,
    prefixes: withPrefixes(memo.routes.prefixesOf(services), ofParts),
    unlearned: { blocked: world.alwaysBlock, subnets: world.subnets ?? NO_SUBNETS },
    texts: textsOf(parts),
    node: world.node,
    nodeAddresses: addressesOfNode(world.nodes.get(world.node)),
    hostname: world.hostname,
    logLevel: world.installedLogLevel ?? world.logLevel,
    memo: memo.networks,
  })
  return {
    node: world.node,
    services,
    peers: [...peers, ...joined.sessions.filter((session) => !isBgpPeer(session)).map(openSession)],
    frr,
    bgpStatuses: memo.routes.peersOfServices(joined.sessions.filter(isBgpPeer)),
    ...(usesLayer2(world) ? { l2: planLayer2(services) } : {}),
    problems: [...problemsOfNode(world, world.node), ...surplusCommunities(frr, world.namespace)],
  }
}

const NO_SUBNETS: readonly Prefix[] = []

const openSession = ({ name }: Peer): PeerDecision => ({ name, session: true })

function partsOfNode({ config, nodes, node }: L2World): readonly ResolvedFrrConfiguration[] {
  if (config.parts.length === 0) return config.parts
  const labels = labelsOfNode(nodes, node)
  return config.parts.filter(
    ({ nodeSelectors, exceptOn }) => matchesAny(nodeSelectors, labels) && !exceptOn.has(node),
  )
}

/** A text with a lower priority comes first. */
const textsOf = (parts: readonly ResolvedFrrConfiguration[]): FrrModel['texts'] =>
  parts
    .filter(({ raw }) => raw.text.trim() !== '')
    .sort((a, b) => a.raw.priority - b.raw.priority)
    .map(({ name, raw }) => ({ part: name, text: raw.text.trimEnd() }))

function withoutRejected(
  services: readonly ServiceAnnouncement[],
  { advertisements, prefixes }: RejectedParts,
): readonly ServiceAnnouncement[] {
  if (advertisements.size + prefixes.size === 0) return services
  return services.map((service) => {
    const { bgp } = service
    if (!bgp.announce) return service
    const routes = bgp.routes.filter(
      ({ prefix, ad }) => !prefixes.has(prefix.text) && !advertisements.has(ad.name),
    )
    if (routes.length === bgp.routes.length) return service
    const { pool } = bgp
    return routes.length > 0
      ? { ...service, bgp: { announce: true, pool, routes } }
      : { ...service, bgp: { announce: false, because: 'refusedByFrr', pool } }
  })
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

function decidePeer(world: L2World, peer: Peer, without: ReadonlySet<string>): PeerDecision {
  const { name } = peer
  const labels = labelsOfNode(world.nodes, world.node)
  if (!matchesAny(peer.nodeSelectors, labels)) {
    return { name, session: false, because: 'nodeNotSelected' }
  }
  if (without.has(name)) return { name, session: false, because: 'refusedByFrr' }
  return { name, session: true }
}

/** Internal addresses first: all nodes have different ones. */
export function addressesOfNode(node: Node | undefined): Address[] {
  const own = node?.status.addresses ?? []
  return ['InternalIP', 'ExternalIP'].flatMap((wanted) =>
    own.filter(({ type }) => type === wanted).flatMap((entry) => parseAddress(entry.address) ?? []),
  )
}
