// Pure. The inputs of the layer 2 election: the objects, and what the gossip and this node's interfaces add to them.
import type { L2Link } from '../../../l2/layer2.ts'
import type { SpeakerWorld } from '../announce.ts'
import type { NodeLans } from './node-lans.ts'
import type { UnableNodes } from './unable-links.ts'

export interface L2World extends SpeakerWorld {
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
  /**
   * The same object until it changes. Absent: not all living speakers know what this node knows, or there is no gossip.
   * Then the election is exactly that of MetalLB.
   */
  readonly unable?: UnableNodes | undefined
  /** The same object until it changes. Absent: not all living speakers prefer the nodes in the LAN of an address. */
  readonly lans?: NodeLans | undefined
  /** The members that say that they are avoided, the same set until it changes. Absent: not all members know that word. */
  readonly avoided?: ReadonlySet<string> | undefined
  /** Those of them that say that they are unhealthy. Absent: not all members rank them behind drained nodes. */
  readonly unhealthy?: ReadonlySet<string> | undefined
  /** The members that run an earlier version or MetalLB, and so take some Services for unserved. */
  readonly earlierMembers?: ReadonlySet<string> | undefined
  /** A member knows no hosts and guests of shared addresses, so all elect as it does. */
  readonly ignoresNamespaces?: boolean | undefined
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
