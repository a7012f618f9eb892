// Pure. TCP streams ↔ messages: one message in each direction of a connection, decoded while the bytes arrive.
// A sealed stream starts with its length. A plain one ends where its msgpack ends, so the decoder says at each
// point how many bytes it needs next.
import assert from 'node:assert/strict'
import {
  compressMessage,
  encodeMapMessage,
  inflateMessage,
  MESSAGE_TYPE,
  mapReaderFor,
  nodeFrom,
  packNode,
} from './bodies.ts'
import {
  DecodeError,
  type DropReason,
  type PushPull,
  type PushPullNode,
  type StreamMessage,
  tryDecode,
} from './message.ts'
import {
  booleanField,
  integerField,
  packMap,
  type ReceivedMap,
  readMap,
  ShortMapError,
} from './msgpack.ts'
import type { DecodeOptions, EncodeOptions } from './packet.ts'
import {
  checkLabel,
  LABEL_HEADER_BYTES_MAX,
  labelHeader,
  openFrame,
  SEAL_BYTES,
  sealFrame,
} from './seal.ts'

/** memberlist's limit of a sealed frame. Ferrule applies it to plain streams and inflated content as well. */
const STREAM_BYTES_MAX = 20 * 1024 * 1024
/**
 * Kubernetes supports 5,000 nodes, so three times as many are no cluster. With the longest names and metadata,
 * a table of this size just fits the limit above.
 */
const NODES_MAX = 16_384
/** Type and length, which are authenticated with the frame that follows. */
const FRAME_HEAD_BYTES = 5
/** The largest frame, its head, and the longest label. */
const INPUT_BYTES_MAX = STREAM_BYTES_MAX + FRAME_HEAD_BYTES + LABEL_HEADER_BYTES_MAX

export type StreamProgress =
  /** At least this many more bytes are missing. */
  | { readonly need: number }
  /** `drops`: why rows of a table were left out. Any further bytes are ignored. */
  | { readonly message: StreamMessage; readonly drops: readonly DropReason[] }
  | { readonly drop: DropReason }

/** Everything that one side sends on a connection. */
export function encodeStream(message: StreamMessage, options: EncodeOptions): Uint8Array {
  const plain = encodeContent(message)
  const inner = options.compress ? compressMessage(plain) : plain
  const header = labelHeader(options.label)
  if (!options.seal) return Buffer.concat([header, inner])
  const head = Buffer.alloc(FRAME_HEAD_BYTES, MESSAGE_TYPE.encrypted)
  assert(inner.length + SEAL_BYTES <= STREAM_BYTES_MAX, 'no member reads a frame over 20 MiB')
  head.writeUInt32BE(inner.length + SEAL_BYTES, 1)
  const frame = sealFrame(inner, options.seal, associatedBytes(head, options.label))
  return Buffer.concat([header, head, frame])
}

const associatedBytes = (head: Uint8Array, label: Uint8Array | undefined): Uint8Array =>
  Buffer.concat([head, label ?? new Uint8Array()])

function encodeContent(message: StreamMessage): Uint8Array {
  if (message.kind === 'pushPull') return encodePushPull(message)
  if (message.kind !== 'user') return encodeMapMessage(message)
  const header = packMap({ UserMsgLen: { signed: message.payload.length } })
  return Buffer.concat([Uint8Array.of(MESSAGE_TYPE.user), header, message.payload])
}

function encodePushPull({ join, nodes, userState }: PushPull): Uint8Array {
  const header = packMap({
    Join: join,
    Nodes: { signed: nodes.length },
    UserStateLen: { signed: userState.length },
  })
  return Buffer.concat([
    Uint8Array.of(MESSAGE_TYPE.pushPull),
    header,
    ...nodes.map(packNode),
    userState,
  ])
}

/** Decodes one direction of one connection. Never throws, whatever the bytes are. */
export class StreamReader {
  readonly #input = new Input(INPUT_BYTES_MAX)
  readonly #decoding: Decoding<StreamMessage>
  readonly #drops: DropReason[] = []
  #progress: StreamProgress = { need: 1 }

  constructor(options: DecodeOptions) {
    this.#decoding = readStream(this.#input, options, this.#drops)
    this.#advance()
  }

  /** Takes the bytes that arrived. Ignores bytes after the end of the message. */
  push(chunk: Uint8Array): StreamProgress {
    if (!('need' in this.#progress)) return this.#progress
    const { need } = this.#progress
    const kept = tryDecode(() => this.#input.append(chunk))
    if (kept) this.#progress = kept
    else if (chunk.length < need) this.#progress = { need: need - chunk.length }
    else this.#advance()
    return this.#progress
  }

  #advance(): void {
    const next = tryDecode(() => this.#decoding.next())
    if ('drop' in next) this.#progress = next
    else if (!next.done) this.#progress = { need: next.value }
    else this.#progress = { message: next.value, drops: this.#drops }
  }
}

/** The bytes that arrived so far. Reads nothing twice, except a map that was cut in two. */
class Input {
  readonly #max: number
  #bytes = new Uint8Array()
  #length = 0
  #at = 0

  constructor(max: number) {
    this.#max = max
  }

  /** Allocates memory for bytes that arrived, never for an announced length. */
  append(chunk: Uint8Array): void {
    const length = this.#length + chunk.length
    if (length > this.#max) throw new DecodeError('too-large')
    if (length > this.#bytes.length) {
      const larger = new Uint8Array(Math.max(length, 2 * this.#bytes.length))
      larger.set(this.#bytes.subarray(0, this.#length))
      this.#bytes = larger
    }
    this.#bytes.set(chunk, this.#length)
    this.#length = length
  }

  *peek(length: number): Decoding<Uint8Array> {
    for (;;) {
      const missing = this.#at + length - this.#length
      if (missing <= 0) return this.#bytes.subarray(this.#at, this.#at + length)
      yield missing
    }
  }

  *take(length: number): Decoding<Uint8Array> {
    const taken = yield* this.peek(length)
    this.#at += length
    return taken
  }

  *takeMap(): Decoding<ReceivedMap> {
    for (;;) {
      const found = this.#tryMap()
      if (typeof found !== 'number') return found
      yield found
    }
  }

  /** The map that begins here, or the number of its missing bytes. */
  #tryMap(): ReceivedMap | number {
    try {
      const { map, end } = readMap(this.#bytes.subarray(0, this.#length), this.#at)
      this.#at = end
      return map
    } catch (error) {
      if (error instanceof ShortMapError) return error.missing
      throw error
    }
  }
}

/** Yields the number of missing bytes, and continues when they have arrived. */
type Decoding<T> = Generator<number, T, void>

function* readStream(input: Input, options: DecodeOptions, drops: DropReason[]) {
  const { keys, label, onOpened } = options
  yield* dropLabel(input, label)
  const [type] = yield* input.peek(1)
  if (type !== MESSAGE_TYPE.encrypted) {
    if (keys.length > 0 && !options.acceptPlain) throw new DecodeError('not-sealed')
    return yield* readContent(input, drops)
  }
  if (keys.length === 0) throw new DecodeError('sealed')
  const head = yield* input.take(FRAME_HEAD_BYTES)
  const length = new DataView(head.buffer, head.byteOffset).getUint32(1)
  if (length > STREAM_BYTES_MAX) throw new DecodeError('too-large')
  const frame = yield* input.take(length)
  const opened = openFrame(frame, keys, associatedBytes(head, label), onOpened)
  return complete(opened, (all) => readContent(all, drops))
}

function* dropLabel(input: Input, label: Uint8Array | undefined): Decoding<void> {
  const { length } = labelHeader(label)
  // Reads one byte more, which may begin a second label.
  const start = yield* input.peek(length + 1)
  yield* input.take(checkLabel(start, label))
}

/** Decodes bytes that are complete. If some are missing, the sender made a mistake. */
function complete<T>(bytes: Uint8Array, read: (input: Input) => Decoding<T>): T {
  const input = new Input(STREAM_BYTES_MAX)
  input.append(bytes)
  const next = read(input).next()
  if (!next.done) throw new DecodeError('truncated')
  return next.value
}

function* readContent(input: Input, drops: DropReason[]): Decoding<StreamMessage> {
  const [type] = yield* input.peek(1)
  if (type !== MESSAGE_TYPE.compress) return yield* readMessage(input, drops)
  yield* input.take(1)
  const inflated = inflateMessage(yield* input.takeMap(), STREAM_BYTES_MAX)
  return complete(inflated, (all) => readMessage(all, drops))
}

function* readMessage(input: Input, drops: DropReason[]): Decoding<StreamMessage> {
  const [type] = yield* input.take(1)
  if (type === MESSAGE_TYPE.pushPull) return yield* readPushPull(input, drops)
  if (type === MESSAGE_TYPE.user) {
    const size = lengthIn(yield* input.takeMap(), 'UserMsgLen')
    return { kind: 'user', payload: new Uint8Array(yield* input.take(size)) }
  }
  const read = mapReaderFor(type)
  const message = read(yield* input.takeMap())
  const { kind } = message
  if (kind !== 'ping' && kind !== 'ack' && kind !== 'error') throw new DecodeError('misplaced')
  return message
}

function* readPushPull(input: Input, drops: DropReason[]): Decoding<PushPull> {
  const header = yield* input.takeMap()
  const count = lengthIn(header, 'Nodes')
  const size = lengthIn(header, 'UserStateLen')
  if (count > NODES_MAX) throw new DecodeError('too-large')
  const nodes: PushPullNode[] = []
  for (let left = count; left > 0; left--) {
    const map = yield* input.takeMap()
    // Drop an invalid row, not the table: every member's table has this row, so a new member could never join.
    const node = tryDecode(() => nodeFrom(map))
    if ('drop' in node) drops.push(node.drop)
    else nodes.push(node)
  }
  const userState = new Uint8Array(yield* input.take(size))
  return { kind: 'pushPull', join: booleanField(header, 'Join'), nodes, userState }
}

function lengthIn(map: ReceivedMap, key: string): number {
  const length = integerField(map, key, Number.MAX_SAFE_INTEGER)
  if (length > STREAM_BYTES_MAX) throw new DecodeError('too-large')
  return length
}
