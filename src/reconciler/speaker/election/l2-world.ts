// Pure. The inputs of the layer 2 election: the objects, and what the gossip and this node's interfaces add to them.
import type { L2Link } from '../../../l2/layer2.ts'
import type { SpeakerWorld } from '../announce.ts'
import { NO_LANS, type NodeLans } from './node-lans.ts'
import { ALL_ABLE, type UnableNodes } from './unable-links.ts'

/** The gossip reports these facts about the members. Each field stays the same object until it changes. */
export interface MemberFacts {
  /**
   * The members that run MetalLB. All speakers must elect the same owner, so beside such a member the election is that of
   * MetalLB, and the next four fields are empty.
   */
  readonly metallbMembers: ReadonlySet<string>
  /** The interfaces that cannot answer now. */
  readonly unable: UnableNodes
  readonly lans: NodeLans
  /** The members that say that they are drained or unhealthy. */
  readonly avoided: ReadonlySet<string>
  /** Those of them that say that they are unhealthy. */
  readonly unhealthy: ReadonlySet<string>
  /** A member runs MetalLB or Ferrule 0.5.0, which know no hosts and guests of shared addresses. So all elect as it does. */
  readonly ignoresNamespaces: boolean
}

export const NO_MEMBER_FACTS: MemberFacts = {
  metallbMembers: new Set(),
  unable: ALL_ABLE,
  lans: NO_LANS,
  avoided: new Set(),
  unhealthy: new Set(),
  ignoresNamespaces: false,
}

export const isBesideMetallb = ({ metallbMembers }: Partial<MemberFacts>): boolean =>
  metallbMembers !== undefined && metallbMembers.size > 0

/** An absent fact about the members counts as in `NO_MEMBER_FACTS`. */
export interface L2World extends SpeakerWorld, Partial<MemberFacts> {
  /** Nodes with a living speaker, including this one. Absent without gossip: then every node counts that is not out of service. */
  readonly members?: ReadonlySet<string> | undefined
  /**
   * The speaker itself asks, so its node runs, whatever its taints say. It keeps its addresses, because the next node in the
   * election may have a speaker that ignores taints.
   */
  readonly isRunning?: boolean
  /** The statuses that name the holders of addresses are not read yet, so `members` is empty. */
  readonly areOwnersUnknown?: boolean | undefined
  /** This node has lost most members, which replace it. */
  readonly isCutOff?: boolean | undefined
  /** This node's watches fail, so its objects may be old. */
  readonly lacksApiServer?: boolean | undefined
  /** Other members reach the API server meanwhile. */
  readonly isBehind?: boolean | undefined
  /** This node's interfaces, the same list until it changes. Absent until layer 2 has read them. */
  readonly links?: readonly L2Link[] | undefined
  /** The addresses of this node's default gateways, the same set until it changes. Commands do not know them. */
  readonly gateways?: ReadonlySet<string> | undefined
  /** Absent: the hash alone elects the owner, as in MetalLB. */
  readonly ownership?: Ownership | undefined
}

export interface Ownership {
  readonly mode: Exclude<OwnershipMode, 'hash'>
  readonly holders: Holders
}

export type OwnershipMode = (typeof OWNERSHIP_MODES)[number]

/** `namespace/name` of a Service → the nodes that say that they answer for it. */
export type Holders = ReadonlyMap<string, ReadonlyMap<string, Holding>>

export interface Holding {
  /** The lower, the longer the node has answered. */
  readonly since: number
  /** Only of a Service with several slots. Empty while the status of a new object is not written yet. */
  readonly addresses?: readonly string[] | undefined
}

export const OWNERSHIP_MODES = ['hash', 'sticky', 'spread'] as const
