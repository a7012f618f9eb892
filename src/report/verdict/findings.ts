// Pure. Everything that one node can turn out to do for one address over one protocol, each with its words. The best finding
// of all nodes is the verdict on the address, so the node that gets furthest explains a failure.

import { OUT_OF_SERVICE_TAINT } from '../../api/annotations.ts'
import { ANNOUNCE_REASONS, type AnnounceReason } from '../../reconciler/speaker/announce-reasons.ts'
import { REACH_API_SERVER } from '../without-api-server.ts'

export const SEPARATE_POOLS = 'give the two clusters pools that do not overlap'
export const FREE_ON_NODE =
  'if kube-proxy runs there in IPVS mode, set ipvs.strictARP to true in its configuration; otherwise remove the address from the interface of that node, where keepalived or kube-vip may have left it'
export const REPAIR_GOSSIP =
  'open port 7946 for TCP and UDP between all nodes, and give all speakers the same key'

export type VerdictState = 'announced' | 'notAnnounced' | 'unknown'

/** No sentence names a node or has a number, because a condition of the Service has it, too. */
export interface VerdictCause {
  /** Also the reason of the condition `Announced` of the Service. */
  readonly reason:
    | 'NoAddress'
    | 'NoAdvertisement'
    | 'NoEndpoints'
    | 'AddressTaken'
    | 'SessionsDown'
    | 'RoutesNotSent'
    | 'NoNode'
    | 'NotConfirmed'
  readonly text: string
  readonly remedy: string
}

export const verdictCause = (
  reason: VerdictCause['reason'],
  text: string,
  remedy: string,
): VerdictCause => ({ reason, text, remedy })

export interface Finding {
  /** The higher, the further the node gets. */
  readonly rank: number
  readonly state: VerdictState
  /** In the row of the node. Absent where its plan has the words. */
  readonly because?: AnnounceReason | undefined
  /** For the address, if no node gets further. Absent if it is announced. */
  readonly cause?: VerdictCause
}

const no = (because: AnnounceReason | undefined, ...cause: Parameters<typeof verdictCause>) =>
  ({ state: 'notAnnounced', because, cause: verdictCause(...cause) }) as const
const maybe = (...words: Parameters<typeof no>) => ({ ...no(...words), state: 'unknown' }) as const

const ENABLE_FAMILY =
  'enable its IP family on the router, and check the route-maps in bgpextras and rawConfig'

const WORST_FIRST = {
  notSelected: no(
    undefined,
    'NoAdvertisement',
    'the nodeSelectors of its advertisements select no node',
    'correct them, or label a node',
  ),
  excluded: no(
    undefined,
    'NoNode',
    'all its nodes have the label node.kubernetes.io/exclude-from-external-load-balancers, or the condition NetworkUnavailable',
    'remove the label from a node, or give the speakers --ignore-exclude-lb',
  ),
  conflictingAdvertisements: no(
    undefined,
    'NoNode',
    ANNOUNCE_REASONS.conflictingAdvertisements,
    'give both the same attributes, or delete one',
  ),
  linkLocal: no('linkLocal', 'NoNode', ANNOUNCE_REASONS.linkLocal, 'use another pool, or layer 2'),
  noPeer: no(
    'noPeers',
    'NoNode',
    'none of its nodes has a BGP peer that is to get the route',
    'check peers of the BGPAdvertisement, and nodeSelectors, fromNode and IP family of the BGPPeers',
  ),
  noSpeaker: no(
    'noSpeaker',
    'NoNode',
    'none of its nodes has a speaker that is ready',
    'check the Pods of their speakers; on a node with a taint, the speaker needs a toleration',
  ),
  sessionsDown: no(
    'sessionsDown',
    'SessionsDown',
    'no BGP session that should carry its route is up',
    'bring a session up; its BGPSessionState says why it is down',
  ),
  routesNotSent: no(
    'routesNotSent',
    'RoutesNotSent',
    'its BGP sessions are up, but FRR sends no route of this IP family',
    ENABLE_FAMILY,
  ),
  /** Such a node ranks last in the election, so any other candidate explains more. */
  noApiServer: maybe(
    'noApiServer',
    'NoNode',
    'only nodes that have lost the API server may still answer for it',
    REACH_API_SERVER,
  ),
  noAnswer: no(
    undefined,
    'NoNode',
    'no node answers for its address on layer 2',
    'check interfaces of the L2Advertisement, the links of the nodes, and that every speaker reaches the API server',
  ),
  noInterface: no(
    'noInterface',
    'NoNode',
    'the elected node has none of the interfaces that the L2Advertisement names',
    'correct interfaces of the L2Advertisement',
  ),
  noWorkingInterface: no(
    'noWorkingInterface',
    'NoNode',
    ANNOUNCE_REASONS.noWorkingInterface,
    'check the links of the nodes, and interfaces of the L2Advertisement',
  ),
  addressOfGateway: no(
    'addressOfGateway',
    'AddressTaken',
    'its address is the default gateway of the nodes',
    'remove the address from the pool',
  ),
  addressTaken: no(
    'addressTaken',
    'AddressTaken',
    'another machine has its address',
    'remove the address from that machine, or from the pool',
  ),
  sessionsUnknown: maybe(
    'sessionsUnknown',
    'SessionsDown',
    'FRR does not report the BGP sessions that should carry its route',
    'read the log of the container frr on these nodes',
  ),
  speakerNotReady: maybe(
    'speakerNotReady',
    'NoNode',
    'only nodes whose speakers are not ready or lost may still announce it',
    'check these nodes and the Pods of their speakers',
  ),
  routesPartlySent: maybe(
    'routesPartlySent',
    'RoutesNotSent',
    'FRR does not send all routes of its IP family',
    ENABLE_FAMILY,
  ),
  noReport: maybe(
    undefined,
    'NoNode',
    'no speaker has reported to this folder that it answers on layer 2',
    'start a speaker on each node, or ask on the node that is elected',
  ),
  unconfirmed: maybe(
    undefined,
    'NotConfirmed',
    'no speaker has confirmed it yet',
    'ask again in ten seconds, then read the logs of the speakers',
  ),
  /** The session should carry the route, and has as many prefixes as it should. No status names the Service. */
  sentWithAll: { state: 'announced' },
  confirmed: { state: 'announced' },
} as const satisfies Record<string, Omit<Finding, 'rank'>>

export const FINDINGS = Object.fromEntries(
  Object.entries(WORST_FIRST).map(([name, finding], rank) => [name, { ...finding, rank }]),
) as Readonly<Record<keyof typeof WORST_FIRST, Finding>>

export const betterFinding = (a: Finding, b: Finding): Finding => (b.rank > a.rank ? b : a)

/** These replace the cause of `addressTaken` when the speaker knows what the other machine is. */
export const TAKEN_CAUSES = {
  cluster: verdictCause('AddressTaken', 'another cluster has its address', SEPARATE_POOLS),
  speaker: verdictCause(
    'AddressTaken',
    'a speaker that the gossip does not reach has its address',
    REPAIR_GOSSIP,
  ),
  node: verdictCause(
    'AddressTaken',
    'externalTrafficPolicy is Local, and the kernel of a node without its Pods has its address',
    FREE_ON_NODE,
  ),
} as const

/** The causes that the objects show without a look at a node. */
export const OBJECT_CAUSES = {
  noAddressYet: verdictCause(
    'NoAddress',
    'the controller has not given it an address yet',
    'if this lasts, check that a controller runs',
  ),
  leftPool: verdictCause(
    'NoAddress',
    'its pool no longer has this address',
    'the controller replaces it after the grace period; if this lasts, check that a controller runs',
  ),
  /**
   * Only running processes know the last valid version of an object, so they may name another cause. That version may have
   * selected any pool, so this cause stands for every pool without an advertisement.
   */
  invalidAdvertisement: verdictCause(
    'NoAdvertisement',
    'no valid advertisement selects it',
    'correct the invalid advertisement, or create one if that is for other pools; speakers that know its last valid version still use it',
  ),
  noAdvertisement: verdictCause(
    'NoAdvertisement',
    'its pool has no advertisement that selects it',
    'create a BGPAdvertisement or an L2Advertisement for the pool, or correct serviceSelectors',
  ),
  noPods: verdictCause(
    'NoEndpoints',
    'it has no endpoint',
    'start its Pods, or correct its selector',
  ),
  noSelector: verdictCause(
    'NoEndpoints',
    'it has no endpoint, and no selector',
    'check the program that writes its EndpointSlices, such as the controller of its Gateway, or write one yourself',
  ),
  podsNotReady: verdictCause(
    'NoEndpoints',
    'none of its endpoints is ready',
    'make its Pods ready',
  ),
  podsElsewhere: verdictCause(
    'NoNode',
    'externalTrafficPolicy is Local, and its Pods run only on nodes that may not announce it',
    'move a Pod, let its node announce, or use the policy Cluster',
  ),
  noPodOnOwner: verdictCause(
    'NoNode',
    'externalTrafficPolicy is Local, and its address is the own address of a node without its Pods',
    'move a Pod to that node, or use the policy Cluster',
  ),
  noGossip: verdictCause(
    'NoNode',
    'the speakers have no gossip, so they also elect a node whose speaker is not ready',
    `start that speaker, or turn on the gossip; if the node is off, give it the taint ${OUT_OF_SERVICE_TAINT}`,
  ),
  sharersElsewhere: verdictCause(
    'NoNode',
    ANNOUNCE_REASONS.sharersElsewhere,
    'run their Pods on a common node, with a podAffinity for kubernetes.io/hostname or as DaemonSets',
  ),
  hostNotAdvertised: verdictCause(
    'NoNode',
    'it shares the address of another namespace, whose Service no BGPAdvertisement selects',
    'give that Service the labels of a BGPAdvertisement, or this one an address of its own',
  ),
  twoHosts: verdictCause(
    'NoNode',
    'its addresses belong to two different namespaces, so only their Services announce them',
    'name two addresses of one namespace, or split it into one Service for each IP family',
  ),
  sharedWithSelector: verdictCause(
    'NoNode',
    ANNOUNCE_REASONS.sharedIPWithServiceSelector,
    'remove serviceSelectors from the L2Advertisement, or allow-shared-ip from the Service',
  ),
} as const

export interface AddressVerdict {
  readonly address: string
  readonly state: VerdictState
  /** A speaker reports this very Service. Otherwise only its sessions show that the routes have left. */
  readonly isConfirmed: boolean
  /** The nodes from which a router has the route, and those that answer on layer 2. */
  readonly bgp: readonly string[]
  readonly layer2: readonly string[]
  /** Absent if it is announced. */
  readonly cause?: VerdictCause
  /** The nodes, interfaces or machines behind the cause. */
  readonly detail?: string
}

export interface ServiceVerdict {
  /** `namespace/name` */
  readonly service: string
  readonly addresses: readonly AddressVerdict[]
  /** Only of a Service without an address. */
  readonly cause?: VerdictCause
}
