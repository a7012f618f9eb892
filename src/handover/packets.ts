// Pure. The messages between nodes, and the two packets that the speaker builds itself: a test, and the repetition of a client's.
import { type Address, address, addressOf, type Family, widthOf } from '../net/address.ts'

/**
 * A message is a copy of the client's packet, and its hop limit says what it means. The values are low, because clients'
 * packets arrive with higher ones, and yet leave enough hops for the way to a Pod.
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

/** The mark of a test of the node's own rules. That of any other test is the id of its path. */
export const SELF_TEST_MARK = 1

/** Addresses of no machine (RFC 7600, RFC 6666). Like those of clients, they lie behind the default route. */
export const TEST_CLIENTS = { 4: address('192.0.0.8'), 6: address('100::1') } as const

export const ETHERTYPES = { 4: 0x0800, 6: 0x86dd } as const
const ETHERNET_BYTES = 14
export const IP_BYTES = { 4: 20, 6: 40 } as const
export const TCP_BYTES = 20
/** Positions in a frame. */
export const HOP_LIMIT_AT = { 4: ETHERNET_BYTES + 8, 6: ETHERNET_BYTES + 7 } as const
const SOURCE_AT = { 4: ETHERNET_BYTES + 12, 6: ETHERNET_BYTES + 8 } as const

const TCP = 6
const ACK = 0x10
const DISCARD_PORT = 9

interface TcpEnd {
  readonly address: Address
  readonly port: number
}

/** The header of a segment that only acknowledges. */
export interface TcpSegment {
  readonly from: TcpEnd
  readonly to: TcpEnd
  readonly sequence: number
  readonly acknowledgement: number
  readonly window: number
}

export interface PathTest {
  readonly id: number
  /** An address of a pool, so that firewalls treat the test as they treat passed packets. */
  readonly to: Address
  /** Of the IP packet. */
  readonly bytes: number
}

export function encodeTest({ id, to, bytes }: PathTest): Buffer {
  const segment = {
    from: { address: TEST_CLIENTS[to.family], port: DISCARD_PORT },
    to: { address: to, port: DISCARD_PORT },
    sequence: id,
    acknowledgement: 0,
    window: 0,
  }
  return encodeSegment(segment, { bytes })
}

/** Undefined unless a whole TCP header follows the IP header. */
export function decodeSegment(frame: Buffer, family: Family): TcpSegment | undefined {
  const ip = frame.subarray(ETHERNET_BYTES)
  if (ip.length < IP_BYTES[family] || ip[family === 4 ? 9 : 6] !== TCP) return undefined
  const tcp = ip.subarray(family === 4 ? (ip[0]! & 0xf) * 4 : IP_BYTES[6])
  if (tcp.length < TCP_BYTES) return undefined
  const bytes = widthOf(family) / 8
  const addressAt = (at: number) =>
    addressOf(family, BigInt(`0x${frame.toString('hex', at, at + bytes)}`))
  return {
    from: { address: addressAt(SOURCE_AT[family]), port: tcp.readUInt16BE(0) },
    to: { address: addressAt(SOURCE_AT[family] + bytes), port: tcp.readUInt16BE(2) },
    sequence: tcp.readUInt32BE(4),
    acknowledgement: tcp.readUInt32BE(8),
    window: tcp.readUInt16BE(14),
  }
}

interface FrameOptions {
  /** Of the IP packet. By default it has no data. */
  readonly bytes?: number
  /** Of the interface. By default that of the loopback interface. */
  readonly mac?: string | undefined
}

/** A frame from the node to itself. The rules send a test on, which costs one hop. */
export function encodeSegment(segment: TcpSegment, options: FrameOptions): Buffer {
  const { from, to, sequence, acknowledgement, window } = segment
  const { family } = to.address
  const { bytes = IP_BYTES[family] + TCP_BYTES, mac = '' } = options
  const frame = Buffer.alloc(ETHERNET_BYTES + bytes)
  const ip = frame.subarray(ETHERNET_BYTES, ETHERNET_BYTES + IP_BYTES[family])
  const tcp = frame.subarray(ETHERNET_BYTES + ip.length)
  const ends = Buffer.concat([from.address, to.address].map(bytesOf))
  frame.write(mac.replaceAll(':', '').repeat(2), 'hex')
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
  tcp.writeUInt32BE(acknowledgement, 8)
  tcp[12] = (TCP_BYTES / 4) << 4
  tcp[13] = ACK
  tcp.writeUInt16BE(window, 14)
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
