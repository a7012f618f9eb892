// Pure. The type byte and the msgpack body of each message, with Go's field names. Datagrams (packet.ts) and
// streams (stream.ts) share these bodies and differ in what is around them.
import { deflateLzw, inflateLzw } from './lzw.ts'
import {
  type Ack,
  type Alive,
  DecodeError,
  type GossipMessage,
  type IndirectPing,
  NODE_STATES,
  type Ping,
  type PushPull,
  type PushPullNode,
  type UserMessage,
} from './message.ts'
import {
  addressField,
  booleanField,
  bytesField,
  bytesOrNullField,
  integerField,
  type MapToPack,
  nameField,
  nameOrEmptyField,
  packMap,
  type ReceivedMap,
  textField,
  u16Field,
  u32Field,
} from './msgpack.ts'

/** The messages whose whole body is one map, in datagrams and streams alike. */
export type MapMessage = Exclude<GossipMessage, PushPull | UserMessage>

export const MESSAGE_TYPE = {
  ping: 0,
  indirectPing: 1,
  ack: 2,
  suspect: 3,
  alive: 4,
  dead: 5,
  pushPull: 6,
  compound: 7,
  user: 8,
  compress: 9,
  encrypted: 10,
  nack: 11,
  crc: 12,
  error: 13,
  label: 244,
} as const

/** memberlist's limit. MetalLB's speakers send no metadata. */
const META_BYTES_MAX = 512
const VSN_BYTES_MAX = 6
const PAYLOAD_BYTES_MAX = 0xffff

export function encodeMapMessage(message: MapMessage): Buffer {
  return Buffer.concat([Uint8Array.of(MESSAGE_TYPE[message.kind]), packMap(fieldsOf(message))])
}

function fieldsOf(message: MapMessage): MapToPack {
  switch (message.kind) {
    case 'ping':
      return { Node: message.node, SeqNo: message.seqNo, ...sourceOf(message) }
    case 'indirectPing':
      return {
        Nack: message.nack,
        Node: message.node,
        Port: message.port,
        SeqNo: message.seqNo,
        Target: message.target,
        ...sourceOf(message),
      }
    case 'ack':
      return { Payload: message.payload, SeqNo: message.seqNo }
    case 'nack':
      return { SeqNo: message.seqNo }
    case 'suspect':
    case 'dead':
      return { From: message.from, Incarnation: message.incarnation, Node: message.node }
    case 'alive':
      return { Node: message.node, ...announcedOf(message) }
    case 'error':
      return { Error: message.error }
  }
}

/** Go leaves these three fields out when they are zero. */
function sourceOf({ sourceAddr, sourcePort, sourceNode }: Ping | IndirectPing): MapToPack {
  return {
    SourceAddr: sourceAddr?.length ? sourceAddr : undefined,
    SourcePort: sourcePort || undefined,
    SourceNode: sourceNode || undefined,
  }
}

type Announced = Pick<PushPullNode, 'addr' | 'incarnation' | 'meta' | 'port' | 'vsn'>

function announcedOf({ addr, incarnation, meta, port, vsn }: Announced): MapToPack {
  return { Addr: addr, Incarnation: incarnation, Meta: meta, Port: port, Vsn: vsn }
}

type MapReader = (map: ReceivedMap) => MapMessage

const READERS: ReadonlyMap<number, MapReader> = new Map<number, MapReader>([
  [MESSAGE_TYPE.ping, pingFrom],
  [MESSAGE_TYPE.indirectPing, indirectPingFrom],
  [MESSAGE_TYPE.ack, ackFrom],
  [MESSAGE_TYPE.nack, (map) => ({ kind: 'nack', seqNo: u32Field(map, 'SeqNo') })],
  [MESSAGE_TYPE.suspect, (map) => ({ kind: 'suspect', ...accusationFrom(map) })],
  [MESSAGE_TYPE.dead, (map) => ({ kind: 'dead', ...accusationFrom(map) })],
  [MESSAGE_TYPE.alive, aliveFrom],
  [MESSAGE_TYPE.error, (map) => ({ kind: 'error', error: textField(map, 'Error') })],
])
const TYPES: ReadonlySet<number> = new Set(Object.values(MESSAGE_TYPE))

/** The function that turns the map after this type byte into a message. Throws where no map may follow. */
export function mapReaderFor(type: number | undefined): MapReader {
  const reader = READERS.get(type ?? -1)
  if (!reader) throw new DecodeError(TYPES.has(type ?? -1) ? 'misplaced' : 'unknown-type')
  return reader
}

function pingFrom(map: ReceivedMap): Ping {
  return {
    kind: 'ping',
    node: nameOrEmptyField(map, 'Node'),
    seqNo: u32Field(map, 'SeqNo'),
    ...sourceFrom(map),
  }
}

function indirectPingFrom(map: ReceivedMap): IndirectPing {
  return {
    kind: 'indirectPing',
    node: nameOrEmptyField(map, 'Node'),
    seqNo: u32Field(map, 'SeqNo'),
    target: addressField(map, 'Target'),
    port: u16Field(map, 'Port'),
    nack: booleanField(map, 'Nack'),
    ...sourceFrom(map),
  }
}

function ackFrom(map: ReceivedMap): Ack {
  const payload = bytesOrNullField(map, 'Payload', PAYLOAD_BYTES_MAX)
  return { kind: 'ack', seqNo: u32Field(map, 'SeqNo'), payload }
}

function aliveFrom(map: ReceivedMap): Alive {
  return { kind: 'alive', node: nameField(map, 'Node'), ...announcedFrom(map) }
}

function sourceFrom(map: ReceivedMap): Pick<Ping, 'sourceAddr' | 'sourcePort' | 'sourceNode'> {
  const hasAddress = bytesField(map, 'SourceAddr', 16).length > 0
  const sourcePort = u16Field(map, 'SourcePort')
  const sourceNode = nameOrEmptyField(map, 'SourceNode')
  return {
    ...(hasAddress && { sourceAddr: addressField(map, 'SourceAddr') }),
    ...(sourcePort > 0 && { sourcePort }),
    ...(sourceNode !== '' && { sourceNode }),
  }
}

function accusationFrom(map: ReceivedMap): { incarnation: number; node: string; from: string } {
  return {
    incarnation: u32Field(map, 'Incarnation'),
    node: nameField(map, 'Node'),
    from: nameOrEmptyField(map, 'From'),
  }
}

function announcedFrom(map: ReceivedMap): Announced {
  return {
    incarnation: u32Field(map, 'Incarnation'),
    addr: addressField(map, 'Addr'),
    port: u16Field(map, 'Port'),
    meta: bytesOrNullField(map, 'Meta', META_BYTES_MAX),
    vsn: bytesField(map, 'Vsn', VSN_BYTES_MAX),
  }
}

/** One row of a push/pull table. Here the field is called `Name`, in every other message `Node`. */
export function packNode(node: PushPullNode): Buffer {
  const state = { signed: NODE_STATES.indexOf(node.state) }
  return packMap({ Name: node.name, State: state, ...announcedOf(node) })
}

export function nodeFrom(map: ReceivedMap): PushPullNode {
  const state = NODE_STATES[integerField(map, 'State', NODE_STATES.length - 1)]!
  return { name: nameField(map, 'Name'), state, ...announcedFrom(map) }
}

/** memberlist's only algorithm. */
const LZW = 0

/** A compress message around another message or a whole compound. */
export function compressMessage(bytes: Uint8Array): Buffer {
  const body = packMap({ Algo: LZW, Buf: deflateLzw(bytes) })
  return Buffer.concat([Uint8Array.of(MESSAGE_TYPE.compress), body])
}

/** The content of a compress message; rejects more than `max` bytes. */
export function inflateMessage(map: ReceivedMap, max: number): Uint8Array {
  const deflated = map.get('Buf')
  if (!(deflated instanceof Uint8Array)) throw new DecodeError('malformed')
  if (integerField(map, 'Algo', 0xff) !== LZW) throw new DecodeError('malformed')
  return inflateLzw(deflated, max)
}
