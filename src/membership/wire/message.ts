// Pure. The messages of memberlist's protocol as values, and the reasons why received bytes are none. The
// protocol's rules work on these values; packet.ts and stream.ts turn them into bytes and back.
//
// `seqNo` and `incarnation` are whole numbers of 32 bits, ports of 16. `null` bytes are Go's nil, which
// differs on the wire from no bytes. Decoded byte arrays are copies, so keeping one keeps no packet in memory.

/**
 * An address as it stands on the wire: 4 or 16 bytes. Members compare the bytes, so the two forms of one
 * IPv4 address are different addresses to them.
 */
export type WireAddress = Uint8Array

/** Where to send the ack, and who asks. Go members always fill these fields, older ones need not. */
export interface PingSource {
  readonly sourceAddr?: WireAddress
  readonly sourcePort?: number
  readonly sourceNode?: string
}

export interface Ping extends PingSource {
  readonly kind: 'ping'
  /** The member that is meant; others ignore the ping. Empty: any receiver answers. */
  readonly node: string
  readonly seqNo: number
}

/** Asks another member to ping `node`, which the sender cannot reach. */
export interface IndirectPing extends PingSource {
  readonly kind: 'indirectPing'
  readonly node: string
  readonly seqNo: number
  readonly target: WireAddress
  /** 0: the port that all members use. */
  readonly port: number
  /** The sender wants a nack when `node` does not answer. */
  readonly nack: boolean
}

export interface Ack {
  readonly kind: 'ack'
  readonly seqNo: number
  readonly payload: Uint8Array | null
}

export interface Nack {
  readonly kind: 'nack'
  readonly seqNo: number
}

interface Accusation {
  readonly incarnation: number
  readonly node: string
  /** The accuser. */
  readonly from: string
}

export interface Suspect extends Accusation {
  readonly kind: 'suspect'
}

/** With `from` equal to `node`, the member says itself that it leaves. */
export interface Dead extends Accusation {
  readonly kind: 'dead'
}

/** The facts that each member publishes about itself. */
interface Announced {
  readonly incarnation: number
  readonly addr: WireAddress
  readonly port: number
  readonly meta: Uint8Array | null
  /** Protocol min, max, current, then the same of the delegate. Up to 6 bytes; rules.ts checks them. */
  readonly vsn: Uint8Array
}

export interface Alive extends Announced {
  readonly kind: 'alive'
  readonly node: string
}

/** The messages that members pass on to each other until every member knows them. */
export type Broadcast = Alive | Suspect | Dead

/** In the order of their numbers on the wire. */
export const NODE_STATES = ['alive', 'suspect', 'dead', 'left'] as const
export type NodeState = (typeof NODE_STATES)[number]

/** One row of a member's table. */
export interface PushPullNode extends Announced {
  readonly name: string
  readonly state: NodeState
}

/** A member's whole table; the receiver answers with its own. */
export interface PushPull {
  readonly kind: 'pushPull'
  readonly join: boolean
  readonly nodes: readonly PushPullNode[]
  readonly userState: Uint8Array
}

/** Why the receiver rejected a stream. */
export interface ErrorReply {
  readonly kind: 'error'
  readonly error: string
}

/** Free content of an application. MetalLB's speakers have none; Ferrule's: see heartbeat.ts. */
export interface UserMessage {
  readonly kind: 'user'
  readonly payload: Uint8Array
}

/** The messages in datagrams. */
export type PacketMessage = Ping | IndirectPing | Ack | Nack | Suspect | Alive | Dead | UserMessage
/** The messages in streams, one in each direction. */
export type StreamMessage = Ping | Ack | PushPull | ErrorReply | UserMessage
export type GossipMessage = PacketMessage | StreamMessage

/**
 * The version vector of this member: protocol 1 to 5, speaking 2; then the same for the application's own
 * messages and metadata, where MetalLB's speakers have 0 to 0. Ferrule has 0 to 5 and speaks 0, which
 * memberlist accepts beside them.
 */
export const VSN: Uint8Array = Uint8Array.of(1, 5, 2, 0, 5, 0)

/** Ferrule reads the metadata of others, understands heartbeats and keeps lines. Any other member counts as MetalLB. */
export const isFerrule = (vsn: Uint8Array): boolean => (vsn[4] ?? 0) >= 1

/** Whether a member lets the namespace that had a shared address decide its election. Ferrule does since 0.6.0. */
export const electsByHosts = (vsn: Uint8Array): boolean => (vsn[4] ?? 0) >= 5

/** A ping with this number asks to keep its stream as a line. */
export const LINE_SEQ_NO = 0xffff_ffff

/**
 * Why received bytes are no message: the label of a metric and a word in the log. The list is closed, so
 * a hostile sender cannot invent more labels.
 */
export const DROP_REASONS = [
  /** Not a sealed frame: too short, of an unknown version, or plain where a key is required. */
  'not-sealed',
  /** Sealed, but this member has no key. */
  'sealed',
  /** No key of this member opens the frame: another ring, another key length, or changed on the way. */
  'no-key',
  /** The label of another ring, or no label where one is required. */
  'label',
  'checksum',
  /** A type byte that the protocol does not know, or no byte at all. */
  'unknown-type',
  /** A type that does not travel this way: a table in a datagram, a suspicion in a stream. */
  'misplaced',
  /** The bytes end before the message does. */
  'truncated',
  /** Not msgpack, not the expected fields, or not LZW. */
  'malformed',
  /** An impossible number, address or state. */
  'out-of-range',
  /** A name that is empty, too long or not UTF-8, so that it equals no node's name. */
  'bad-name',
  /** Beyond a limit: nesting, inflated size, length, number of parts or nodes. */
  'too-large',
] as const
export type DropReason = (typeof DROP_REASONS)[number]

/** Only decoders throw it. `decodePacket` and `StreamReader` turn it into a value. */
export class DecodeError extends Error {
  readonly reason: DropReason

  constructor(reason: DropReason) {
    super(reason)
    this.reason = reason
  }
}

/** The decoded value, or the reason to drop the bytes. Any other error is a bug and passes through. */
export function tryDecode<T>(decode: () => T): T | { readonly drop: DropReason } {
  try {
    return decode()
  } catch (error) {
    if (error instanceof DecodeError) return { drop: error.reason }
    throw error
  }
}
