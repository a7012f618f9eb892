// Pure. Datagrams ↔ messages. From the outside in, a datagram has these layers: label, seal, checksum,
// compression, compound, message. The sender chooses which layers to use; a receiver accepts all of them.
import assert from 'node:assert/strict'
import { crc32 } from 'node:zlib'
import {
  compressMessage,
  encodeMapMessage,
  inflateMessage,
  MESSAGE_TYPE,
  mapReaderFor,
} from './bodies.ts'
import { DecodeError, type DropReason, type PacketMessage, tryDecode } from './message.ts'
import { readMap } from './msgpack.ts'
import {
  checkLabel,
  type KeyListener,
  labelHeader,
  openFrame,
  type Seal,
  sealFrame,
} from './seal.ts'

/** Type byte and count. */
export const COMPOUND_HEADER_BYTES = 2
/** The length of each part of a compound, in the header. */
export const PART_LENGTH_BYTES = 2
const CRC_BYTES = 5
/** The count of a compound has one byte. */
const PARTS_MAX = 255

/** Go members nest at most three deep: a compound in a compress in a checksum. */
const NESTING_MAX = 8
/**
 * Limits of one datagram with everything nested in it. Go members compress at most 1,400 bytes, so at most
 * a hundred messages. These limits are ample and keep any packet from costing more than a few milliseconds.
 */
const INFLATED_MAX = 1 << 20
const MESSAGES_MAX = 1024

export interface EncodeOptions {
  /** Without a seal the bytes are plain. */
  readonly seal?: Seal
  readonly crc?: boolean
  /** A datagram is compressed only if that makes it shorter. */
  readonly compress?: boolean
  readonly label?: Uint8Array
}

export interface DecodeOptions {
  /** Tried in this order. Empty: this member has no key and expects plain bytes. */
  readonly keys: readonly Uint8Array[]
  /** Also accept plain packets although there is a key: memberlist's GossipVerifyIncoming is off. */
  readonly acceptPlain?: boolean
  readonly label?: Uint8Array
  readonly onOpened?: KeyListener | undefined
}

/** How one member encodes and decodes, for all its sockets. Takes the IP address of the other member. */
export interface GossipCodec {
  readonly receiving: (from: string) => DecodeOptions
  /** Call it for each packet and stream: a nonce must not repeat. */
  readonly sending: (to: string) => EncodeOptions
}

/** The messages of a datagram, and why other parts of it were dropped. */
export interface DecodedPacket {
  readonly messages: readonly PacketMessage[]
  readonly drops: readonly DropReason[]
}

export function encodeMessage(message: PacketMessage): Uint8Array {
  if (message.kind !== 'user') return encodeMapMessage(message)
  return Buffer.concat([Uint8Array.of(MESSAGE_TYPE.user), message.payload])
}

/** One datagram. Several messages become a compound. */
export function encodePacket(
  messages: readonly PacketMessage[],
  options: EncodeOptions,
): Uint8Array {
  return encodeParts(messages.map(encodeMessage), options)
}

/** Separate from encodePacket so that tests can send malformed parts. */
export function encodeParts(parts: readonly Uint8Array[], options: EncodeOptions): Uint8Array {
  assert(parts.length > 0, 'a packet has at least one message')
  const inner = parts.length === 1 ? parts[0]! : compound(parts)
  const deflated = options.compress ? compressMessage(inner) : inner
  const shorter = deflated.length < inner.length ? deflated : inner
  const checked = options.crc ? withChecksum(shorter) : shorter
  const associated = options.label ?? new Uint8Array()
  const outer = options.seal ? sealFrame(checked, options.seal, associated) : checked
  return Buffer.concat([labelHeader(options.label), outer])
}

function compound(parts: readonly Uint8Array[]): Uint8Array {
  assert(parts.length <= PARTS_MAX, `a compound has at most ${PARTS_MAX} parts`)
  const head = Buffer.alloc(COMPOUND_HEADER_BYTES + PART_LENGTH_BYTES * parts.length)
  head.set([MESSAGE_TYPE.compound, parts.length])
  // A part over 65,535 bytes fits no datagram, and writeUInt16BE throws.
  for (const [i, part] of parts.entries()) {
    head.writeUInt16BE(part.length, COMPOUND_HEADER_BYTES + PART_LENGTH_BYTES * i)
  }
  return Buffer.concat([head, ...parts])
}

function withChecksum(bytes: Uint8Array): Uint8Array {
  const head = Buffer.alloc(CRC_BYTES, MESSAGE_TYPE.crc)
  head.writeUInt32BE(crc32(bytes), 1)
  return Buffer.concat([head, bytes])
}

/** Never throws, whatever the bytes are. */
export function decodePacket(bytes: Uint8Array, options: DecodeOptions): DecodedPacket {
  const messages: PacketMessage[] = []
  const drops: DropReason[] = []
  const contents = new Contents(messages, drops)
  contents.attempt(() => contents.read(withoutChecksum(open(bytes, options)), 1))
  return { messages, drops }
}

function open(bytes: Uint8Array, options: DecodeOptions): Uint8Array {
  const { keys, acceptPlain, label, onOpened } = options
  const frame = bytes.subarray(checkLabel(bytes, label))
  if (keys.length === 0) return frame
  const opened = tryDecode(() => openFrame(frame, keys, label ?? new Uint8Array(), onOpened))
  if (!('drop' in opened)) return opened
  if (acceptPlain) return frame
  throw new DecodeError(opened.drop)
}

/** As Go members do, looks for a checksum only here, and only if the bytes are long enough for one. */
function withoutChecksum(bytes: Uint8Array): Uint8Array {
  if (bytes.length < CRC_BYTES || bytes[0] !== MESSAGE_TYPE.crc) return bytes
  const rest = bytes.subarray(CRC_BYTES)
  if (viewOf(bytes).getUint32(1) !== crc32(rest)) throw new DecodeError('checksum')
  return rest
}

const viewOf = (bytes: Uint8Array): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)

/** Reads one datagram and counts down its limits. */
class Contents {
  readonly #messages: PacketMessage[]
  readonly #drops: DropReason[]
  #inflatableBytes = INFLATED_MAX
  #partsLeft = MESSAGES_MAX

  constructor(messages: PacketMessage[], drops: DropReason[]) {
    this.#messages = messages
    this.#drops = drops
  }

  /** An error in one part drops that part only. */
  attempt(read: () => void): void {
    const result = tryDecode(read)
    if (result) this.#drops.push(result.drop)
  }

  read(bytes: Uint8Array, depth: number): void {
    if (depth > NESTING_MAX) throw new DecodeError('too-large')
    const type = bytes[0]
    const body = bytes.subarray(1)
    if (type === MESSAGE_TYPE.compound) this.#readCompound(body, depth)
    else if (type === MESSAGE_TYPE.compress) this.read(this.#inflate(body), depth + 1)
    else this.#messages.push(readMessage(type, body))
  }

  #inflate(body: Uint8Array): Uint8Array {
    const { map } = readMap(body, 0)
    // Bytes that are not LZW cost time as well, so a failure uses up the whole limit.
    const max = this.#inflatableBytes
    this.#inflatableBytes = 0
    const inflated = inflateMessage(map, max)
    this.#inflatableBytes = max - inflated.length
    return inflated
  }

  /** Count, lengths, parts. When the bytes end too early, the whole parts still count, as in Go. */
  #readCompound(body: Uint8Array, depth: number): void {
    const count = body[0] ?? 0
    let at = 1 + PART_LENGTH_BYTES * count
    if (body.length < Math.max(1, at)) throw new DecodeError('truncated')
    for (let i = 0; i < count; i++) {
      const end = at + viewOf(body).getUint16(1 + PART_LENGTH_BYTES * i)
      if (end > body.length) throw new DecodeError('truncated')
      if (this.#partsLeft-- <= 0) throw new DecodeError('too-large')
      const part = body.subarray(at, end)
      this.attempt(() => this.read(part, depth + 1))
      at = end
    }
  }
}

function readMessage(type: number | undefined, body: Uint8Array): PacketMessage {
  if (type === MESSAGE_TYPE.user) return { kind: 'user', payload: new Uint8Array(body) }
  const message = mapReaderFor(type)(readMap(body, 0).map)
  if (message.kind === 'error') throw new DecodeError('misplaced')
  return message
}
