// Pure. The messages between nodes, and the two packets that the speaker builds itself: a test and a reset.
import { type Address, address, type Family, widthOf } from '../net/address.ts'

/**
 * A message is a copy of the client's packet, and its hop limit says what it means. 0.3.0 takes any value below 16 for
 * `pass`. That leaves enough hops for the way to a Pod.
 */
export const MESSAGES = {
  /** Deliver this if you know its flow. */
  pass: 15,
  /** The same, and then say `mine`. */
  ask: 14,
  /** I have delivered this packet. */
  mine: 13,
  /** I no longer know this UDP flow. */
  gone: 12,
  test: 11,
  tested: 10,
} as const

/** The marks of the speaker's own packets. Any other one is the id of the path to test. */
export const OWN_MARKS = { selfTest: 1, reset: 2 } as const

/** Addresses of no machine (RFC 7600, RFC 6666). Like those of clients, they lie behind the default route. */
export const TEST_CLIENTS = { 4: address('192.0.0.8'), 6: address('100::1') } as const

export const ETHERTYPES = { 4: 0x0800, 6: 0x86dd } as const
const ETHERNET_BYTES = 14
export const IP_BYTES = { 4: 20, 6: 40 } as const
export const TCP_BYTES = 20
/** Positions in a frame. */
export const HOP_LIMIT_AT = { 4: ETHERNET_BYTES + 8, 6: ETHERNET_BYTES + 7 } as const
export const SOURCE_AT = { 4: ETHERNET_BYTES + 12, 6: ETHERNET_BYTES + 8 } as const

const TCP = 6
const RST = 0x04
const ACK = 0x10
const DISCARD_PORT = 9

interface TcpEnd {
  readonly address: Address
  readonly port: number
}

/** The last packet of a connection that no node has claimed. */
export interface UnansweredPacket {
  readonly client: TcpEnd
  readonly service: TcpEnd
  readonly acknowledgement: number
}

export interface PathTest {
  readonly id: number
  /** An address of a pool, so that firewalls treat the test as they treat passed packets. */
  readonly to: Address
  /** Of the IP packet. */
  readonly bytes: number
}

export const encodeTest = ({ id, to, bytes }: PathTest): Buffer =>
  encodeSegment({
    from: { address: TEST_CLIENTS[to.family], port: DISCARD_PORT },
    to: { address: to, port: DISCARD_PORT },
    sequence: id,
    flags: ACK,
    bytes,
  })

export const idInTest = (frame: Buffer, family: Family): number =>
  frame.readUInt32BE(ETHERNET_BYTES + IP_BYTES[family] + 4)

/** RFC 9293 §3.10.7.1: the answer of a machine that has no such connection. */
export const encodeReset = ({ client, service, acknowledgement }: UnansweredPacket): Buffer =>
  encodeSegment({
    from: service,
    to: client,
    sequence: acknowledgement,
    flags: RST,
    bytes: IP_BYTES[client.address.family] + TCP_BYTES,
  })

interface TcpSegment {
  readonly from: TcpEnd
  readonly to: TcpEnd
  readonly sequence: number
  readonly flags: number
  readonly bytes: number
}

/** A frame for the loopback interface. The rules send it on, which costs one hop. */
function encodeSegment({ from, to, sequence, flags, bytes }: TcpSegment): Buffer {
  const { family } = to.address
  const frame = Buffer.alloc(ETHERNET_BYTES + bytes)
  const ip = frame.subarray(ETHERNET_BYTES, ETHERNET_BYTES + IP_BYTES[family])
  const tcp = frame.subarray(ETHERNET_BYTES + ip.length)
  const ends = Buffer.concat([from.address, to.address].map(bytesOf))
  frame.writeUInt16BE(ETHERTYPES[family], 12)
  frame[HOP_LIMIT_AT[family]] = MESSAGES.test + 1
  ends.copy(frame, SOURCE_AT[family])
  if (family === 4) {
    ip[0] = 0x45
    ip.writeUInt16BE(bytes, 2)
    ip[9] = TCP
    ip.writeUInt16BE(checksumOf(ip, 0), 10)
  } else {
    ip[0] = 0x60
    ip.writeUInt16BE(tcp.length, 4)
    ip[6] = TCP
  }
  tcp.writeUInt16BE(from.port, 0)
  tcp.writeUInt16BE(to.port, 2)
  tcp.writeUInt32BE(sequence, 4)
  tcp[12] = (TCP_BYTES / 4) << 4
  tcp[13] = flags
  // The data consists of zeros, which add nothing.
  tcp.writeUInt16BE(
    checksumOf(Buffer.concat([ends, tcp.subarray(0, TCP_BYTES)]), TCP + tcp.length),
    16,
  )
  return frame
}

const bytesOf = ({ family, bits }: Address): Buffer =>
  Buffer.from(bits.toString(16).padStart(widthOf(family) / 4, '0'), 'hex')

/** RFC 1071. */
function checksumOf(bytes: Buffer, start: number): number {
  let sum = start
  for (let at = 0; at < bytes.length; at += 2) sum += bytes.readUInt16BE(at)
  return 0xffff - (((sum - 1) % 0xffff) + 1)
}
