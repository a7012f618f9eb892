// Pure. Layer 2 as the rest of Ferrule sees it: addresses go in; links, counters and conflicts come out.
// Separate from responder.ts, which implements it, so that metrics, components and test doubles can share one
// interface.
import type { Address } from '../net/address.ts'
import type { FrameOutcome } from './wire/frame.ts'

/** An address that this node answers for with ARP or NDP. */
export interface L2Address {
  readonly address: Address
  /** Names of interfaces, sorted. An empty list means every interface. */
  readonly interfaces: readonly string[]
  /**
   * RANK_BYTES bytes. Of two speakers that answer for the address, the one with the lower rank keeps it. Left
   * out: another speaker takes this node for a machine that is no speaker.
   */
  readonly rank?: Uint8Array
  /** The speaker that answered for the address until now. `living` if left out. */
  readonly lastOwner?: LastOwner
  /**
   * Hardware addresses of nodes whose kernel had the address a moment ago, and may still answer. Frames of a kernel have no
   * rank, so they would count as those of a stranger.
   */
  readonly kernelMacs?: readonly string[]
  /** This node hears no other, and may be deaf. So each refresh is a probe, which finds a rival and draws no clients. */
  readonly isAlone?: boolean
}

/**
 * - `none`: probe first whether another machine has the address.
 * - `stranger`: the same, and another machine or cluster had it a moment ago, which gets it back if it returns.
 * - `living`: it gives the address up, so clients wait for this node.
 * - `dead`: the gossip says so. If only the gossip is blocked, it still answers, so it is probed for a moment.
 * - `lost`: the same, but with all three probes, for an address whose needless move costs more than the wait.
 */
export type LastOwner = 'none' | 'stranger' | 'living' | 'dead' | 'lost'

/** For so long, a stranger gets its address back. A machine, or the only speaker of a cluster, restarts in less time. */
export const CAME_LATER_MS = 180_000

export const RANK_BYTES = 12
/** See rank.ts. */
export const TENURE_BYTES = 8

/**
 * A network interface of this node. `arp` and `ndp` are right within milliseconds after a change, and nodes are
 * elected by them. So an ability that was lost and came back is true again only after it has lasted for 5 seconds,
 * or for 3 minutes if it was lost before within 3 minutes. The interface answers sooner than that.
 */
export interface L2Link {
  readonly name: string
  readonly index: number
  /** Empty for an interface without an Ethernet address. */
  readonly mac: string
  /** True while Ferrule can answer ARP requests on this interface. */
  readonly arp: boolean
  /** True while Ferrule can answer neighbor solicitations on this interface. */
  readonly ndp: boolean
  /** It answers, but `arp` or `ndp` is false because it has not been up for long enough. */
  readonly isUnsteady?: true
  /** The reason why the interface does not answer ARP, NDP or both, or leaves answers to another interface. */
  readonly why?: string
  /** It answers in these networks instead of another interface of its LAN, because the kernel routes them through it. */
  readonly routed?: { readonly insteadOf: string; readonly subnets: string[] }
  /** Absent for an interface that never answers, whatever its cable does: a port of a bond, for example. */
  readonly lan?: L2Lan
}

/** The facts about an interface from which the speakers tell whether two nodes are in one LAN. */
export interface L2Lan {
  /** The VLAN ID of its frames, `0` without one, or the type of its tunnel. */
  readonly tag: string
  /** The subnets of its addresses, sorted, without link-local and host addresses. */
  readonly subnets: readonly string[]
}

/** Another machine has an address that this node shall announce. */
export interface L2Conflict {
  readonly address: string
  readonly interface: string
  /** The hardware address of the other machine. */
  readonly mac: string
  /** An IPv4 address of the other machine, if the kernel knows one. */
  readonly ip?: string
  /** The time of the latest report, in milliseconds since 1970. */
  readonly at: number
  /** The other machine is a speaker of this cluster. Without a `cause`, the gossip between it and this node is blocked. */
  readonly isSpeaker?: boolean
  /**
   * - `otherCluster`: a speaker of another cluster answers for the address.
   * - `waitingCluster`: a speaker of another cluster is elected for the address, too, and stays silent.
   * - `deafSpeaker`: the speaker announces the address and answers no probe, so it sends but does not receive.
   * - `noApiServer`: this node has lost the API server, and yields to a speaker that has not.
   */
  readonly cause?: 'otherCluster' | 'waitingCluster' | 'deafSpeaker' | 'noApiServer'
  /** This node does not answer for the address, because the other machine does. */
  readonly isSilent?: boolean
  /** With `isSilent`: other interfaces on which this node still answers clients of the address. Absent without any. */
  readonly answersOn?: readonly string[]
}

/** Numbers of frames for one address since this node began to answer for it. */
export interface L2Counters {
  readonly address: string
  readonly requests: number
  readonly responses: number
  /** Frames that announced the address unasked. */
  readonly gratuitous: number
  /** Frames in which another machine claimed the address, as far as they were part of a conflict. */
  readonly conflicts: number
}

/** The facts by which layer 2 tells this cluster's machines from others in the LAN. */
export interface L2Cluster {
  /** 24 bits. 0: every speaker counts as one of this cluster. */
  readonly mark: number
  readonly nodeAddresses: readonly string[]
}

export interface L2ApplyOptions {
  /**
   * True when every node that could answer instead of this one is alive. While a node is missing, it may come
   * back and claim this node's addresses for a moment, or this node may be the one that was cut off. False if
   * left out.
   */
  readonly allNodesAlive?: boolean
  /**
   * True when other nodes take over the addresses of this one if it seems dead. Then layer 2 yields to them while
   * the main thread hangs, until the next `apply`. False if left out.
   */
  readonly hasOtherCandidates?: boolean
  /** The same object until it changes. */
  readonly cluster?: L2Cluster
  /** This node has lost the API server, which explains why it yields to other speakers. */
  readonly lacksApiServer?: boolean
}

export interface Layer2 extends AsyncDisposable {
  /**
   * Starts the worker thread and resolves when the links are known. `apply` starts it with the first address.
   */
  start(): Promise<void>
  /**
   * Replaces the list of addresses; each may appear once. Resolves when the worker answers for all of them
   * and has begun to announce the new ones.
   */
  apply(addresses: readonly L2Address[], options?: L2ApplyOptions): Promise<void>
  /**
   * Announces every address as if it were new. Needed when other nodes believed that this one was dead,
   * because they may have claimed its addresses.
   */
  announceAgain(): void
  /** Ignores other interfaces from now on. Throws if a pattern is not valid. */
  exclude(patterns: readonly string[]): void
  /** Excluded interfaces are left out. The list is empty until the worker has started. */
  links(): readonly L2Link[]
  counters(): readonly L2Counters[]
  /** Numbers of received frames: answered ones, and the others by the reason why they got no answer. */
  frames(): Readonly<Record<FrameOutcome, number>>
  /** Current conflicts. A conflict ends when the other machine no longer answers or announces. */
  conflicts(): readonly L2Conflict[]
  /** The addresses for which clients get no answer from this node: it probes them, or leaves them to another machine. */
  silent(): ReadonlySet<string>
  /** How often the worker thread died and was replaced. */
  restarts(): number
  /**
   * - `change`: the list of links changed.
   * - `conflict`: a conflict began, was reported again, or ended, or `silent` changed.
   * - `back`: an interface that answered before has its carrier again.
   * - `split`: another speaker claims an address of this node, so the gossip may have lost it.
   */
  on(event: 'change' | 'conflict' | 'back' | 'split', listener: () => void): unknown
  /**
   * The worker died too often. Without a listener the error ends the process, and the kubelet starts a new
   * container.
   */
  on(event: 'error', listener: (error: Error) => void): unknown
}
