// Pure. The facts that a verdict rests on, as typed values: which speakers run, their sessions, and what they report about
// each Service and address. This file builds them from the reports of a cluster or a folder; `own-node.ts` from a speaker's own.

import { isLost, type Node } from '../../api/core.ts'
import type { BgpSessionStateStatus, SentRoutes } from '../../api/status-kinds.ts'
import type { Peer } from '../../config/config.ts'
import { STOPS_ROLLOUT } from '../../config/problem.ts'
import type { World } from '../../config/world.ts'
import { placeKey, placeOfPeer } from '../../frr/sessions/sessions.ts'
import type { ServiceClaim } from '../../kube/cluster/service-reports.ts'
import type { SpeakerPod } from '../../kube/cluster/speaker-pods.ts'
import { type Family, parseAddress } from '../../net/address.ts'
import { DEFAULT_VRF } from '../../net/machine.ts'
import { sessionFamilies } from '../../render/neighbor.ts'
import { type ReportedState, readStates, type StateReport } from '../reported-states.ts'
import { peerFromState, type SessionReport } from '../session-states.ts'
import { type UnheardNode, unheardNodes } from '../speaker-contacts.ts'
import { nodesWithoutApiServer } from '../without-api-server.ts'
import type { NodeConflict, NodeUnanswered } from './address-faults.ts'

export interface Evidence {
  /** By name. Empty while no speaker is known. */
  readonly nodes: ReadonlyMap<string, NodeEvidence>
  /** Stands for every other node. */
  readonly others: NodeEvidence
  /** By name of the BGPPeer, for a session that no speaker reports. */
  readonly families: ReadonlyMap<string, readonly Family[]>
  /** By Service: its ServiceBGPStatuses, and its ServiceL2Statuses. */
  readonly routes: ReadonlyMap<string, readonly ServiceClaim[]>
  readonly answers: ReadonlyMap<string, readonly ServiceClaim[]>
  /** By address. */
  readonly conflicts: ReadonlyMap<string, readonly NodeConflict[]>
  readonly unanswered: ReadonlyMap<string, readonly NodeUnanswered[]>
  /** Speakers say that they elect the owners on layer 2 without gossip. */
  readonly lacksGossip?: boolean
  /** By name: the nodes that other speakers no longer hear. */
  readonly unheard?: ReadonlyMap<string, UnheardNode>
}

export interface NodeEvidence {
  /**
   * `stopped`: the kubelet says that the speaker does not run. `doubtful`: its Pod is not ready, but it may work, for example
   * on a node that has only lost the API server; or it has just left the gossip. `none`: the node has no speaker.
   */
  readonly speaker: 'ready' | 'stopped' | 'doubtful' | 'none' | 'unknown'
  /** It is `doubtful` only because it has left the gossip. */
  readonly isJustLost?: boolean
  /** By name of the BGPPeer. */
  readonly sessions: ReadonlyMap<string, SessionEvidence>
  /** Whether a missing ServiceBGPStatus means that the speaker has written none. */
  readonly reportsRoutes: boolean
  /**
   * Its ServiceL2Statuses. `absent`: the folder has no report of this node, which may have a copy of its own. `old`: other
   * speakers report that it has lost the API server.
   */
  readonly answers: 'read' | 'absent' | 'unread' | 'old'
}

export interface SessionEvidence {
  /** FRR's word. */
  readonly state: string
  /** A family that the session does not carry is absent. */
  readonly sent: { readonly [Carried in Family]?: SentRoutes }
}

const UNKNOWN_NODE: NodeEvidence = {
  speaker: 'unknown',
  sessions: new Map(),
  reportsRoutes: false,
  answers: 'unread',
}

/** Of files. Every verdict that the objects leave open is then `unknown`. */
export const NO_EVIDENCE: Evidence = {
  nodes: new Map(),
  others: UNKNOWN_NODE,
  families: new Map(),
  routes: new Map(),
  answers: new Map(),
  conflicts: new Map(),
  unanswered: new Map(),
}

export const evidenceOn = ({ nodes, others }: Evidence, node: string): NodeEvidence =>
  nodes.get(node) ?? others

export const withoutApiServerIn = ({ nodes }: Evidence): string[] =>
  [...nodes].flatMap(([name, { answers }]) => (answers === 'old' ? name : [])).sort()

/** The nodes that seem dead to the other speakers, while Kubernetes still calls their Pods ready. */
export const justLostIn = ({ nodes }: Evidence): string[] =>
  [...nodes].flatMap(([name, { isJustLost }]) => (isJustLost ? name : []))

/** Those that a node sends to a peer, while its ServiceBGPStatuses are not known. */
export function unreportedFamilies({ nodes }: Evidence): Family[] {
  const sessions = [...nodes.values()].flatMap((node) =>
    node.reportsRoutes ? [] : [...node.sessions.values()],
  )
  return ([4, 6] as const).filter((family) =>
    sessions.some(
      ({ state, sent }) => state === 'Established' && (sent[family] ?? 'None') !== 'None',
    ),
  )
}

/** A list is undefined when it may not be read. */
export interface SpeakerReports {
  /** When they were read, in milliseconds since 1970. Without it, the reports about the gossip do not count. */
  readonly at?: number
  /** False for a folder. */
  readonly isLive: boolean
  readonly sessions: readonly SessionReport[] | undefined
  readonly states: readonly StateReport[] | undefined
  readonly speakers?: readonly SpeakerPod[] | undefined
  /** Of the ServiceL2Statuses. */
  readonly owners?: readonly ServiceClaim[] | undefined
  /** Of the ServiceBGPStatuses. */
  readonly routes?: Iterable<ServiceClaim> | undefined
  /** They were too many, so `routes` has only those of some Services. */
  readonly areRoutesPartial?: boolean
}

type EvidenceWorld = Pick<World, 'nodes'> & { readonly config: Pick<World['config'], 'peers'> }

export function evidenceIn(reports: SpeakerReports, { config, nodes }: EvidenceWorld): Evidence {
  const { at, isLive, speakers, owners, routes, areRoutesPartial = false } = reports
  const states = readStates(reports.states ?? [])
  const stateOf = new Map(states.flatMap((state) => (state.node ? [[state.node, state]] : [])))
  const podsOf = Map.groupBy(speakers ?? [], ({ node }) => node)
  const statuses = (reports.sessions ?? []).flatMap(({ status }) => (status?.node ? status : []))
  const sessionsOf = Map.groupBy(statuses, ({ node }) => node!)
  // During a migration, Pods of MetalLB may have other labels. Their reports go when they do, so a report stands for the Pod.
  const reporting = new Set([...stateOf.keys(), ...(owners ?? []).map(({ node }) => node)])
  const others: NodeEvidence = {
    ...UNKNOWN_NODE,
    speaker: speakers ? 'none' : 'unknown',
    answers: !owners ? 'unread' : isLive ? 'read' : 'absent',
  }
  const peersAt = Map.groupBy(config.peers, (peer) => placeKey(placeOfPeer(peer)))
  const withValues = reports.sessions ? config.peers.filter(({ fromNode }) => fromNode) : []
  const speakerOn = (node: string): NodeEvidence['speaker'] => {
    const pods = podsOf.get(node)
    if (pods) return speakerWith(pods, nodes.get(node), stateOf.get(node))
    if (!reporting.has(node)) return others.speaker
    return isLost(nodes.get(node)) ? 'doubtful' : 'ready'
  }
  const ofReady = states.filter(({ node }) => node && speakerOn(node) === 'ready')
  const outdated = new Set(nodesWithoutApiServer(ofReady.map((state) => state.withoutApiServer)))
  const reporters = new Set(ofReady.map(({ node }) => node!))
  const unheard = at === undefined ? undefined : unheardNodes(states, reporters, at)
  const evidenceOf = (node: string): NodeEvidence => {
    const state = stateOf.get(node)
    const hasReadyPod = podsOf.get(node)?.some(({ isReady }) => isReady) ?? false
    // A node without the API server cannot answer with a report of its own.
    const isJustLost = hasReadyPod && unheard?.get(node)?.isAlive === false && !outdated.has(node)
    return {
      speaker: isJustLost ? 'doubtful' : speakerOn(node),
      isJustLost,
      sessions: new Map([
        // A node that lacks a value for such a peer has no session with it.
        ...(state ? withValues : []).map(({ name }) => [name, NO_SESSION] as const),
        ...(sessionsOf.get(node) ?? []).flatMap((status) => namedSessions(status, peersAt)),
      ]),
      reportsRoutes: routes !== undefined && !areRoutesPartial && !state?.omitsServiceBGPStatuses,
      answers: outdated.has(node) ? 'old' : owners ? 'read' : 'unread',
    }
  }
  const names = new Set([...reporting, ...outdated, ...podsOf.keys(), ...sessionsOf.keys()])
  return {
    nodes: new Map([...names].map((node) => [node, evidenceOf(node)])),
    others,
    families: new Map(config.peers.map((peer) => [peer.name, sessionFamilies(peer)])),
    routes: Map.groupBy(routes ?? [], ({ service }) => service),
    answers: Map.groupBy(owners ?? [], ({ service }) => service),
    lacksGossip: ofReady.some((state) => state.withoutGossip),
    ...(unheard && { unheard }),
    ...faultsByAddress(states.filter(({ node = '' }) => !outdated.has(node))),
  }
}

export const faultsByAddress = (
  states: readonly Pick<ReportedState, 'conflicts' | 'unanswered'>[],
): Pick<Evidence, 'conflicts' | 'unanswered'> => ({
  conflicts: Map.groupBy(
    states.flatMap(({ conflicts }) => conflicts),
    ({ address }) => address,
  ),
  unanswered: Map.groupBy(
    states.flatMap(({ unanswered }) => unanswered),
    ({ address }) => address,
  ),
})

const NO_SESSION: SessionEvidence = { state: 'Unknown', sent: {} }

function speakerWith(
  pods: readonly SpeakerPod[],
  node: Node | undefined,
  state: ReportedState | undefined,
): NodeEvidence['speaker'] {
  if (pods.some(({ isReady }) => isReady)) return 'ready'
  if (isLost(node)) return 'doubtful'
  if (!pods.some(({ isRunning }) => isRunning)) return 'stopped'
  // Such a speaker is unready on purpose, and goes on reporting. If it hangs, its liveness probe ends it after a minute.
  return state?.errors.some(({ code }) => code === STOPS_ROLLOUT) ? 'ready' : 'doubtful'
}

/** frr-k8s names neither the families of a session nor its BGPPeer, so the peers at its place stand in. */
function namedSessions(
  status: BgpSessionStateStatus,
  peersAt: ReadonlyMap<string, readonly Peer[]>,
): (readonly [string, SessionEvidence])[] {
  const { bgpPeer, sentRoutes, bgpStatus: state = 'Unknown' } = status
  const peer = peerFromState(status.peer ?? '')
  const peers = peersAt.get(placeKey({ vrf: status.vrf || DEFAULT_VRF, peer })) ?? []
  const names = bgpPeer ? [bgpPeer] : peers.map(({ name }) => name)
  if (sentRoutes) {
    const { ipv4, ipv6 } = sentRoutes
    const sent = { ...(ipv4 && { 4: ipv4 }), ...(ipv6 && { 6: ipv6 }) }
    return names.map((name) => [name, { state, sent }])
  }
  const family = parseAddress(peer)?.family
  const hasBoth = !family || peers.some(({ dualStackAddressFamily }) => dualStackAddressFamily)
  const share = status.reason === 'PrefixesMissing' ? 'Some' : 'All'
  const sent = hasBoth ? { 4: share, 6: share } : { [family]: share }
  return names.map((name) => [name, { state, sent } as SessionEvidence])
}
