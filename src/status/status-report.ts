// Pure. The format of `/status.json` and `/events`. Programs of users read it, too, so fields keep their
// names. This file has only types, because the scripts of the page are checked against it. Times are
// milliseconds since 1970.
import type { Condition } from '../api/fields/condition.ts'
import type { HoldTimeInUse, PendingSetting } from '../frr/sessions/settings-in-use.ts'
import type { ClusterNode } from '../report/cluster-node.ts'
import type { AddressVerdict } from '../report/verdict/findings.ts'
import type { UnreachedService } from '../report/verdict/unreached.ts'

/**
 * `warn`: all Services are served, but something needs attention. `idle`: nothing to do, or not ready yet.
 */
export type Mood = 'well' | 'warn' | 'bad' | 'idle'

/** The state in one line. `since` and `because` belong to the end of `text`. */
export interface Headline {
  readonly mood: Mood
  readonly text: string
  readonly since?: number
  readonly because?: string
}

/** One event of the stream. A page fetches the report when `revision` changes. */
export interface StatusSummary {
  readonly now: number
  /** Changes with every change of the report, and when the process restarts. */
  readonly revision: string
  readonly headline: Headline
}

export interface StatusReport extends StatusSummary {
  /** For the title of the page, such as `speaker of node-a`. */
  readonly who: string
  /** Ferrule's version. */
  readonly version?: string
  /** Only `ferrule ui`: `/explain?service=NAMESPACE/NAME` has the text of `ferrule explain`. */
  readonly canExplain?: true
  /**
   * Causes that keep this process from its work, such as a daemon of FRR or an API server that does not answer.
   */
  readonly troubles: readonly TroubleRow[]
  /** Problems of objects that users wrote. */
  readonly problems: ListedRows<ProblemRow>
  /** Newest first. */
  readonly changes: readonly StatusChange[]
  /** Services that no node announces. Absent where the process does not know. */
  readonly unreached?: ListedRows<UnreachedService>
  readonly cluster?: ClusterReport
  readonly speaker?: SpeakerReport
  readonly controller?: ControllerReport
}

/**
 * The first rows of a list that may be long. Rows that need attention come first; `?rows=` asks for more.
 */
export interface ListedRows<Row> {
  readonly total: number
  /** Number of rows that match the search. */
  readonly matching: number
  readonly rows: readonly Row[]
}

export interface TroubleRow {
  /** `frr`, `apiServer` or `pass`. */
  readonly source: string
  readonly subject: string
  readonly text: string
  readonly since: number
}

export interface ProblemRow {
  readonly kind: string
  readonly namespace: string
  readonly name: string
  /** Path of the field; empty for the whole object. */
  readonly path: string
  readonly message: string
  readonly since: number
  /** What Ferrule uses of the object: the version that it accepted last, a part, or nothing. Absent for other kinds. */
  readonly inForce?: 'lastVersion' | 'part' | 'nothing'
}

export interface StatusChange {
  readonly at: number
  readonly topic: 'session' | 'service' | 'config' | 'problem' | 'leader' | 'trouble' | 'start'
  readonly tone: 'good' | 'bad' | 'plain'
  readonly subject: string
  readonly text: string
}

/** All nodes, as they report to the API server. */
export interface ClusterReport {
  /** One sentence for each fault, as `ferrule status --cluster` prints it. Those of Services are in `unreached`. */
  readonly wrong: ListedRows<string>
  readonly sessions: number
  readonly sessionsUp: number
  readonly speakers: number
  readonly speakersReady: number
  /** Those that need attention come first. */
  readonly nodes: ListedRows<ClusterNode>
}

export interface SpeakerReport {
  readonly node: string
  /** Of the Node object: internal addresses first. */
  readonly nodeAddresses: readonly string[]
  /** AS numbers of this node, more than one only with VRFs. */
  readonly asNumbers: readonly number[]
  readonly frrVersion?: string
  /** The speakers that gossip with each other, this one included. Absent where speakers do not gossip. */
  readonly speakers?: ListedRows<SpeakerContactRow> & {
    /** Number of speakers that this one hears, itself included. */
    readonly heard: number
  }
  /** TrafficDrained and HandoverReady, as in the ConfigurationState. Absent without any. */
  readonly conditions?: readonly Omit<Condition, 'lastTransitionTime'>[]
  /** The nodes that get packets of moved connections from this one. Absent without the hand-over. */
  readonly passesTo?: readonly string[]
  /** Why this node announces nothing. */
  readonly exclusion?: string
  readonly sessionsUp: number
  /** Number of addresses that this node announces, by any protocol. */
  readonly addresses: number
  readonly states: Readonly<Record<AnnouncedState, number>>
  readonly sessions: ListedRows<SessionRow>
  /** Peers of the configuration without a session on this node. */
  readonly otherPeers: ListedRows<OtherPeer>
  readonly services: ListedRows<AnnouncedRow>
}

export interface SpeakerContactRow {
  /** Absent if no Node has this address. */
  readonly node?: string
  readonly address: string
  readonly isHeard: boolean
  readonly since: number
}

export interface SessionRow {
  /** Name of the BGPPeer. */
  readonly name: string
  /** Address; for an unnumbered peer, the interface. */
  readonly peer: string
  /** Absent for the main table. */
  readonly vrf?: string
  /** RFC 4271 §8.2.2. */
  readonly state: string
  readonly isUp: boolean
  /** When the session came up or went down; absent if unknown. */
  readonly since?: number
  /** The likely cause of its fault. In the first seconds after it went down, FRR's words. */
  readonly because?: string
  /** The cause as one word, and what to do about it. */
  readonly reason?: string
  readonly remedy?: string
  readonly dropped: number
  /** Number of prefixes announced to the peer. */
  readonly sent: ByFamily
  /** Number of prefixes that the peer should get. */
  readonly wanted: ByFamily
  readonly bfd?: { readonly profile: string; readonly status: string }
  /** The hold time that both sides agreed on; absent while the session is down. */
  readonly holdTime?: HoldTimeInUse
  /** Settings that take effect when the session restarts; absent when there are none. */
  readonly pending?: readonly PendingSetting[]
}

export interface ByFamily {
  readonly 4: number
  readonly 6: number
}

export interface OtherPeer {
  readonly name: string
  readonly because: string
  readonly sentence: string
}

/**
 * The state of a Service on this node, in the order of the list:
 * `fault`: no peer gets the route, or the address has no answer, and a user has to fix that.
 * `degraded`: announced, but not to every peer or not by every protocol.
 * `waiting`: the Service has no address, no endpoint or no advertisement yet.
 * `elsewhere`: another node answers for the address.
 * `off`: this node should not announce the Service.
 */
export type AnnouncedState = 'fault' | 'degraded' | 'waiting' | 'announced' | 'elsewhere' | 'off'

export interface AnnouncedRow {
  /** `namespace/name` */
  readonly service: string
  readonly state: AnnouncedState
  readonly addresses: readonly string[]
  readonly pool?: string
  readonly bgp: BgpAnnounced | NotAnnounced
  /** Absent in a configuration without an L2Advertisement. */
  readonly layer2?: Layer2Announced | NotAnnounced
  /** Only of a Service whose addresses are spread over nodes. */
  readonly slots?: readonly Required<Pick<AnnouncedRow, 'addresses' | 'layer2'>>[]
}

export interface BgpAnnounced {
  readonly announced: true
  readonly prefixes: readonly string[]
  /** The first of the peers; those that are down come first. */
  readonly peers: readonly { readonly name: string; readonly isUp: boolean }[]
  readonly peersUp: number
  readonly peersTotal: number
  /** Why no router has the routes. Absent if one has them. */
  readonly sentence?: string
  /** The addresses that this node does not announce, while it announces another one. */
  readonly except?: readonly {
    readonly address: string
    readonly because: string
    readonly sentence: string
  }[]
}

export interface Layer2Announced extends Pick<BgpAnnounced, 'except'> {
  readonly announced: true
  /** Empty: all interfaces. */
  readonly interfaces: readonly string[]
  /** The node that would answer if its interfaces could. */
  readonly insteadOf?: string
}

export interface NotAnnounced {
  readonly announced: false
  /** Reason code; `sentence` explains it. */
  readonly because: string
  readonly sentence: string
  /** The node that is elected for the address. Only its own page says whether it answers. */
  readonly owner?: string
}

export interface ControllerReport {
  /** Only the controller that leads assigns addresses. */
  readonly isLeading: boolean
  /** Number of Services without an address. */
  readonly waiting: number
  readonly pools: ListedRows<PoolRow>
  readonly services: ListedRows<AddressRow>
  /** Allowed in the configuration, and probably not meant. */
  readonly warnings: ListedRows<WarningRow>
}

export interface WarningRow extends Omit<ProblemRow, 'since' | 'inForce'> {
  /** The set-up can be meant. */
  readonly isNote?: true
}

export interface PoolRow {
  readonly name: string
  readonly services: number
  readonly assigned: ByFamily
  /** Like in the status of the pool, 2^63-1 stands for all larger numbers. */
  readonly capacity: ByFamily
  /** Neither in use, reserved nor retained. */
  readonly available: ByFamily
  /** Addresses without a Service. Each is absent for a pool that lacks the setting. */
  readonly reserved?: number
  readonly retained?: number
  /** Only of a disabled pool: the first 20 Services that still use it. */
  readonly disabledUsers?: readonly string[]
  /** Those with the most Services first, at most 20. */
  readonly namespaces: readonly { readonly namespace: string; readonly services: number }[]
}

export interface AddressRow {
  /** `namespace/name` */
  readonly service: string
  /** `partial`: the Service has an address, but not all that it asks for. */
  readonly state: 'waiting' | 'partial' | 'given'
  readonly addresses: readonly string[]
  readonly pool?: string
  readonly because?: string
  readonly sentence?: string
  /** Only on the page of all nodes. `bgp` has the first nodes, and `bgpNodes` their number. */
  readonly verdicts?: readonly (AddressVerdict & { readonly bgpNodes: number })[]
  /** The first of the pools that did not fit, each with the reason. */
  readonly considered: readonly { readonly pool: string; readonly sentence: string }[]
}
