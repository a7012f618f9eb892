// Pure. The events of a member and the effects that follow, as values: the interface between the protocol
// (swim.ts) and the sockets. A stream that fails is no event, because the protocol does not react to it.
import type { GossipEndpoint } from '../wire/endpoint.ts'
import type { Dead, PacketMessage, Ping, PushPull } from '../wire/message.ts'

export type SwimEvent =
  /** Becomes a member, for the first time or again after `leave`. It knows no other member yet. */
  | { readonly kind: 'start' }
  /** Replaces this member's metadata. */
  | { readonly kind: 'meta'; readonly meta: Uint8Array }
  /** The time of `nextTickAt` has come. */
  | { readonly kind: 'tick' }
  /** A datagram. `from` is the real source of the packet, whatever its messages say. */
  | {
      readonly kind: 'packet'
      readonly from: GossipEndpoint
      readonly messages: readonly PacketMessage[]
    }
  /** Another member opened a stream and sent its table. The effects contain an `answer`. */
  | { readonly kind: 'asked'; readonly table: PushPull }
  /** The answer to an `exchange` of this member. */
  | { readonly kind: 'answered'; readonly table: PushPull }
  /** The answer to a `streamPing` of this member. */
  | { readonly kind: 'streamAck'; readonly seqNo: number }
  /** The other machine's kernel accepted or refused the connection for a `streamPing`. */
  | { readonly kind: 'streamAccepted' | 'streamRefused'; readonly seqNo: number }
  /** This member begins or ceases to answer for layer 2 addresses. */
  | { readonly kind: 'owner'; readonly isOwner: boolean }
  /** The fast detector begins or ceases to watch other members. */
  | { readonly kind: 'watch'; readonly isWatching: boolean }
  | { readonly kind: 'join'; readonly to: readonly GossipEndpoint[] }
  | { readonly kind: 'leave' }
  | LineEnd

/** The line to a neighbor has ended (lines.ts). */
export interface LineEnd {
  readonly kind: 'lineEnd'
  readonly node: string
  /** The neighbor answers for layer 2 addresses. */
  readonly isOwner: boolean
  /** When a packet was due that has not come. Undefined if the network is not to blame. */
  readonly lostAt: number | undefined
  /** This process did not run, so the neighbor may have ended the line long ago. */
  readonly isAfterPause: boolean
}

export type SwimEffect =
  /** Send these messages in one datagram. They fit, and pending broadcasts are already among them. */
  | {
      readonly kind: 'send'
      readonly to: GossipEndpoint
      readonly messages: readonly PacketMessage[]
    }
  /** Push/pull: open a stream, send this table, read the other member's. */
  | { readonly kind: 'exchange'; readonly to: GossipEndpoint; readonly table: PushPull }
  /** Send this table on the stream of the `asked` event. */
  | { readonly kind: 'answer'; readonly table: PushPull }
  /** Send the same ping on a stream, for networks that lose only datagrams. */
  | {
      readonly kind: 'streamPing'
      readonly to: GossipEndpoint
      readonly ping: Ping
      readonly timeoutMs: number
    }
  /** The set of members grew or shrank. */
  | { readonly kind: 'joined' | 'left'; readonly node: string }
  /** A member has new metadata; the set of members is the same. */
  | { readonly kind: 'changed'; readonly node: string }
  /**
   * Other members heard that this one is dead, and may have taken over its addresses. Comes once for each
   * incarnation that was called dead.
   */
  | { readonly kind: 'revived' }
  /** This member lost most others, or reaches them again. */
  | { readonly kind: 'cutOff'; readonly isCutOff: boolean }
  /** The other members know that this one left. The sockets may close. */
  | { readonly kind: 'gone' }
  | { readonly kind: 'noted'; readonly fact: SwimFact }

/** Facts for the log and the metrics. Nothing else depends on them. */
export type SwimFact =
  | { readonly what: 'suspected'; readonly node: string; readonly from: string }
  /** `from` called the node dead, or the node itself left. */
  | { readonly what: 'dead'; readonly node: string; readonly from: string }
  /** This member was accused and refuted it. */
  | { readonly what: 'refuted'; readonly incarnation: number }
  /** A second node uses a known name at another address. The first one, `held`, stays. */
  | {
      readonly what: 'conflict'
      readonly node: string
      readonly held: GossipEndpoint
      readonly rejected: GossipEndpoint
    }
  /** A whole table was rejected, because this node and the others have no common protocol version. */
  | { readonly what: 'incompatible'; readonly node: string }
  /** The answer to a push/pull does not list this member, so its table was rejected there. */
  | { readonly what: 'unlisted' }
  /** The table has no room for this node. */
  | { readonly what: 'full'; readonly node: string }
  /** The fast detector calls a node dead. */
  | { readonly what: 'accused'; readonly accusation: Dead }
  /** The fast detector spares a silent node: so many are silent that this member itself seems cut off. */
  | { readonly what: 'spared'; readonly node: string }
  /** This process did not run for so long. No other member is blamed for its silence in that time. */
  | { readonly what: 'late'; readonly ms: number }
