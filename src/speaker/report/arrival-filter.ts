// Pure. The packets that may begin a connection to certain addresses: a program of classic BPF that selects them, and their
// fields. Offsets count from the IP header.
import { readU16, readU32 } from '../../l2/wire/bytes.ts'
import type { BpfInstruction } from '../../l2/wire/packet-filter.ts'
import { type Address, addressOf, type Family } from '../../net/address.ts'

export type Transport = 'tcp' | 'udp'

const PROTOCOL = { tcp: 6, udp: 17 } as const
const LAYOUT = {
  4: { etherType: 0x0800, protocol: 9, source: 12, destination: 16, end: 20 },
  6: { etherType: 0x86dd, protocol: 6, source: 8, destination: 24, end: 40 },
} as const
/** The longest header of IPv4, and both ports. */
export const ARRIVAL_BYTES = 64
/** A jump skips at most 255 instructions, and a range takes three. */
const RANGES_MAX = 64

// linux/bpf_common.h
const LOAD = { byte: 0x30, half: 0x28, word: 0x20, headerLength: 0xb1, byteAfterHeader: 0x50 }
const JUMP = { equal: 0x15, greater: 0x25, atLeast: 0x35 }
const [AND, RETURN] = [0x54, 0x06]
/** SKF_AD_PROTOCOL and SKF_AD_PKTTYPE. */
const [ETHERTYPE, PACKET_TYPE] = [0xffff_f000, 0xffff_f004]
const PACKET_HOST = 0
const FRAGMENT = { at: 6, offset: 0x1fff }
const TCP_FLAGS = { at: 13, syn: 0x02, ack: 0x10 }

const step = (code: number, value: number, jumpTrue = 0, jumpFalse = 0): BpfInstruction => {
  return { code, jumpTrue, jumpFalse, value }
}
const REJECT = step(RETURN, 0)
const demand = (value: number): BpfInstruction[] => [step(JUMP.equal, value, 1), REJECT]

/**
 * Accepts each SYN, or each datagram, that is sent to this machine for one of the addresses. It compares only their last 32 bits,
 * in ranges, so it may accept more.
 */
export function arrivalFilter(
  transport: Transport,
  addresses: readonly Address[],
): BpfInstruction[] {
  const families = ([4, 6] as const).flatMap((family) => {
    const { etherType, protocol, end } = LAYOUT[family]
    const tests = [
      step(LOAD.byte, protocol),
      ...demand(PROTOCOL[transport]),
      ...(family === 4 ? FIRST_FRAGMENT : []),
      ...(transport === 'tcp' ? onlySyn(family) : []),
      step(LOAD.word, end - 4),
      ...rangesOf(addresses.filter((some) => some.family === family)).flatMap(acceptRange),
      REJECT,
    ]
    return [step(JUMP.equal, etherType, 0, tests.length), ...tests]
  })
  const toThisHost = [step(LOAD.word, PACKET_TYPE), ...demand(PACKET_HOST)]
  return [...toThisHost, step(LOAD.word, ETHERTYPE), ...families, REJECT]
}

const FIRST_FRAGMENT = [step(LOAD.half, FRAGMENT.at), step(AND, FRAGMENT.offset), ...demand(0)]

function onlySyn(family: Family): BpfInstruction[] {
  const { at, syn, ack } = TCP_FLAGS
  const load =
    family === 4
      ? [step(LOAD.headerLength, 0), step(LOAD.byteAfterHeader, at)]
      : [step(LOAD.byte, LAYOUT[6].end + at)]
  return [...load, step(AND, syn | ack), ...demand(syn)]
}

const acceptRange = ([first, last]: readonly [number, number]): BpfInstruction[] => [
  step(JUMP.atLeast, first, 0, 2),
  step(JUMP.greater, last, 1),
  step(RETURN, ARRIVAL_BYTES),
]

/** Leaves out the widest gaps between the addresses. */
function rangesOf(addresses: readonly Address[]): (readonly [number, number])[] {
  const words = addresses.map(({ bits }) => Number(bits & 0xffff_ffffn)).sort((a, b) => a - b)
  const gapBefore = (at: number) => (at === 0 ? 2 ** 32 : words[at]! - words[at - 1]!)
  const starts = [...words.keys()]
    .sort((a, b) => gapBefore(b) - gapBefore(a))
    .slice(0, RANGES_MAX)
    .sort((a, b) => a - b)
  return starts.map((at, nth) => [words[at]!, words[(starts[nth + 1] ?? words.length) - 1]!])
}

export interface ArrivedPacket {
  readonly destination: Address
  /** Both addresses and both ports. */
  readonly flow: string
}

/** Undefined for a packet that ends before its ports do. */
export function decodeArrival(packet: Uint8Array): ArrivedPacket | undefined {
  const family = packet[0]! >> 4 === 4 ? 4 : 6
  const { source, destination, end } = LAYOUT[family]
  const ports = family === 4 ? (packet[0]! & 0xf) * 4 : end
  if (packet.length < Math.max(end, ports + 4)) return undefined
  const addressAt = (from: number) => {
    let bits = 0n
    for (let at = from; at < from + end - destination; at += 2) {
      bits = (bits << 16n) | BigInt(readU16(packet, at))
    }
    return addressOf(family, bits)
  }
  const to = addressAt(destination)
  return { destination: to, flow: `${addressAt(source).text} ${to.text} ${readU32(packet, ports)}` }
}
