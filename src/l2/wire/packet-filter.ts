// Pure. Programs of classic BPF for SO_ATTACH_FILTER, which keep the node's other traffic out of the packet
// sockets. Offsets count from the Ethernet header. answer.ts decides what a frame that passes the filter
// means.
import { ETHERTYPE, PACKET_BROADCAST, PACKET_MULTICAST, VLAN_TAG_BYTES } from './frame.ts'

/** `struct sock_filter` of linux/filter.h. */
export interface BpfInstruction {
  readonly code: number
  readonly jumpTrue: number
  readonly jumpFalse: number
  readonly value: number
}

/** linux/bpf_common.h */
export const BPF = {
  load: { 1: 0x30, 2: 0x28, 4: 0x20 },
  jump: 0x05,
  jumpEqual: 0x15,
  jumpGreater: 0x25,
  jumpAtLeast: 0x35,
  return: 0x06,
} as const
/**
 * SKF_AD_OFF + SKF_AD_PKTTYPE: loads the packet type that the kernel gave the frame, not a byte of the frame.
 */
const PACKET_TYPE = 0xffff_f004

/** One condition. The kernel drops a frame that fails any of them. */
type FilterTest = { readonly bytes: 1 | 2 | 4; readonly at: number } & (
  | { readonly oneOf: readonly number[] }
  | { readonly atMost: number }
)

/**
 * Accepts requests and replies, because another machine may claim an address in either. Accepts only frames
 * for this host or for all hosts: the kernel marks frames of a VLAN without an interface here as another
 * host's.
 */
export const ARP_FILTER: readonly BpfInstruction[] = assemble({
  protocol: ETHERTYPE.arp,
  tests: [
    { bytes: 1, at: PACKET_TYPE, atMost: PACKET_BROADCAST },
    // Hardware type Ethernet, protocol IPv4.
    { bytes: 4, at: 14, oneOf: [0x0001_0800] },
    // Address lengths 6 and 4.
    { bytes: 2, at: 18, oneOf: [0x0604] },
    // Request or reply.
    { bytes: 2, at: 20, oneOf: [1, 2] },
  ],
  // The probe of a speaker, with its tenure and a VLAN tag.
  acceptBytes: 72,
})

/**
 * Tests for ICMPv6 first, so that nearly all IPv6 traffic of a node leaves the filter after five instructions.
 */
export const NDP_FILTER: readonly BpfInstruction[] = assemble({
  protocol: ETHERTYPE.ipv6,
  tests: [
    { bytes: 1, at: 20, oneOf: [58] },
    // Neighbor solicitation or advertisement, code 0.
    { bytes: 2, at: 54, oneOf: [0x8700, 0x8800] },
    // Hop limit.
    { bytes: 1, at: 21, oneOf: [255] },
    { bytes: 1, at: PACKET_TYPE, atMost: PACKET_MULTICAST },
  ],
  // Signed messages (SEND, RFC 3971) have options of hundreds of bytes, and fit in an Ethernet frame.
  acceptBytes: 1518,
})

interface PacketFilter {
  /** The EtherType. */
  readonly protocol: number
  readonly tests: readonly FilterTest[]
  readonly acceptBytes: number
}

/**
 * A VLAN interface with `reorder_hdr off` hands over frames with their tag, so everything is four bytes later.
 * Offsets from the network header (SKF_NET_OFF) would fit both, but they cannot read what a driver left in pages.
 */
function assemble({ protocol, tests, acceptBytes }: PacketFilter): BpfInstruction[] {
  const [plain = [], tagged = []] = [0, VLAN_TAG_BYTES].map((shift) => {
    const shifted = tests.map((test) => ({
      ...test,
      at: test.at === PACKET_TYPE ? PACKET_TYPE : test.at + shift,
    }))
    return assembleTests(shifted, acceptBytes)
  })
  return [
    ...ifProtocol(protocol, 12, plain.length),
    ...plain,
    // The last instruction rejects the frame.
    ...ifProtocol(protocol, 12 + VLAN_TAG_BYTES, tagged.length - 1),
    ...tagged,
  ]
}

/** Skips `otherwise` instructions if the EtherType at this position is another one. */
function ifProtocol(protocol: number, at: number, otherwise: number): BpfInstruction[] {
  return [
    { code: BPF.load[2], jumpTrue: 0, jumpFalse: 0, value: at },
    { code: BPF.jumpEqual, jumpTrue: 0, jumpFalse: otherwise, value: protocol },
  ]
}

export function assembleTests(tests: readonly FilterTest[], acceptBytes: number): BpfInstruction[] {
  const sizes = tests.map((test) => ('oneOf' in test ? 1 + test.oneOf.length : 2))
  let left = sizes.reduce((sum, size) => sum + size, 0)
  const program = tests.flatMap((test) => {
    const instructions = instructionsOf(test, left)
    left -= instructions.length
    return instructions
  })
  return [...program, returning(acceptBytes), returning(0)]
}

/**
 * `left` counts the instructions from the first one of this test to "accept", the second last of the tests.
 * The last one is "reject".
 */
function instructionsOf(test: FilterTest, left: number): BpfInstruction[] {
  const load = { code: BPF.load[test.bytes], jumpTrue: 0, jumpFalse: 0, value: test.at }
  // A jump counts from the next instruction, so from the n-th one of this test "reject" is `left - n` away.
  const reject = (n: number) => left - n
  if ('atMost' in test) {
    return [load, { code: BPF.jumpGreater, jumpTrue: reject(1), jumpFalse: 0, value: test.atMost }]
  }
  const last = test.oneOf.length - 1
  return [
    load,
    ...test.oneOf.map((value, i) => ({
      code: BPF.jumpEqual,
      jumpTrue: last - i,
      jumpFalse: i === last ? reject(i + 1) : 0,
      value,
    })),
  ]
}

export function returning(value: number): BpfInstruction {
  return { code: BPF.return, jumpTrue: 0, jumpFalse: 0, value }
}

/** Encodes the program for the kernel: eight bytes for each instruction, little endian. */
export function encodeFilter(program: readonly BpfInstruction[]): Uint8Array {
  const bytes = new Uint8Array(program.length * 8)
  const view = new DataView(bytes.buffer)
  for (const [i, { code, jumpTrue, jumpFalse, value }] of program.entries()) {
    view.setUint16(i * 8, code, true)
    bytes[i * 8 + 2] = jumpTrue
    bytes[i * 8 + 3] = jumpFalse
    view.setUint32(i * 8 + 4, value, true)
  }
  return bytes
}
