// Pure. A received Ethernet frame, and what can become of it. ARP and NDP share both.
import { readU16 } from './bytes.ts'

/** One object is reused for all frames of a socket, so copy a field before you keep it. */
export interface Frame {
  /** The receive buffer, which holds many frames. */
  bytes: Uint8Array
  /** Position of the Ethernet header in `bytes`. */
  at: number
  /** Number of captured bytes from there. */
  length: number
  /** Index of the interface that received the frame. */
  index: number
  /** `sll_pkttype` of the socket address, one of the numbers below. */
  packetType: number
}

// linux/if_packet.h
export const PACKET_HOST = 0
export const PACKET_BROADCAST = 1
export const PACKET_MULTICAST = 2
export const PACKET_OTHERHOST = 3
export const PACKET_OUTGOING = 4

export const ETHERTYPE = { arp: 0x0806, ipv6: 0x86dd } as const
export const ETHERNET_BYTES = 14
export const VLAN_TAG_BYTES = 4
/** The shortest frame that Ethernet carries, without its checksum. */
export const FRAME_MIN_BYTES = 60

export const frameOf = (bytes: Uint8Array, index = 1, packetType = PACKET_HOST): Frame => ({
  bytes,
  at: 0,
  length: bytes.length,
  index,
  packetType,
})

/**
 * Removes the VLAN tag from a frame that still has it: a VLAN interface with `reorder_hdr off` leaves it between
 * the hardware addresses and the EtherType, which is `protocol`.
 */
export function dropTag(frame: Frame, protocol: number): void {
  const { bytes, at, length } = frame
  if (length < ETHERNET_BYTES + VLAN_TAG_BYTES || readU16(bytes, at + 12) === protocol) return
  if (readU16(bytes, at + 12 + VLAN_TAG_BYTES) !== protocol) return
  bytes.copyWithin(at + VLAN_TAG_BYTES, at, at + 12)
  frame.at += VLAN_TAG_BYTES
  frame.length -= VLAN_TAG_BYTES
}

/**
 * `answered`, or the reason why a frame got no answer. The names are values of a metric label. The numbers
 * are positions in an array of counters, so that counting a frame makes no garbage.
 */
export const OUTCOME = {
  answered: 0,
  /** The frame is shorter than its headers and lengths say. */
  'too-short': 1,
  /** Neither ARP for IPv4 over Ethernet nor a neighbor solicitation or advertisement. */
  'other-protocol': 2,
  /**
   * RFC 4861 §7.1: a hop limit below 255 means that the packet crossed a router, so it is not from this link.
   */
  'hop-limit': 3,
  checksum: 4,
  /** An option has length zero or reaches past the end of the packet. */
  option: 5,
  /** The addresses contradict each other or the type of the message. */
  'bad-address': 6,
  /** The frame is for another host. The kernel shows it because the interface is in promiscuous mode. */
  'other-host': 7,
  /** An interface of this machine sent the frame. */
  own: 8,
  /** Ferrule does not answer on the interface: it is excluded, down, or has no usable address. */
  'silent-interface': 9,
  /** A reply that does not concern an address of this node. */
  'not-a-question': 10,
  /** A request for an address that this node does not announce. */
  'not-ours': 11,
  /** This node announces the address, but not on this interface. */
  'other-interface': 12,
  /** Another machine claims an address that this node announces, and asks nothing. */
  claimed: 13,
  /** A request for an address that another machine has, or may have, so that this node stays silent. */
  'silent-address': 14,
} as const

export type FrameOutcome = keyof typeof OUTCOME
export type OutcomeCode = (typeof OUTCOME)[FrameOutcome]

/** The names in the order of their numbers. */
export const OUTCOME_NAMES = Object.keys(OUTCOME) as readonly FrameOutcome[]
