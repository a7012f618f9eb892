// Pure. Bytes of a neighbor solicitation or advertisement, with its Ethernet header ↔ packet (RFC 4861). As
// in arp.ts, `readNdp` and `writeNdp` fill objects of the caller. `readNdp` makes every check that §7.1
// demands.

import { RANK_BYTES, TENURE_BYTES } from '../layer2.ts'
import {
  isUnicastMac,
  type Mac,
  readMac,
  readU16,
  readU32,
  writeMac,
  writeU16,
  writeU32,
} from './bytes.ts'
import { ETHERNET_BYTES, type Frame, OUTCOME, type OutcomeCode } from './frame.ts'

export interface NdpPacket {
  /** Destination and source of the Ethernet header. */
  destination: Mac
  source: Mac
  /** Source and destination of the IPv6 header, 16 bytes each. */
  readonly from: Uint8Array
  readonly to: Uint8Array
  /** NEIGHBOR_SOLICITATION or NEIGHBOR_ADVERTISEMENT. */
  type: number
  /** The flags R, S and O of an advertisement, as they are in its first byte (RFC 4861 §4.4). */
  flags: number
  readonly target: Uint8Array
  /**
   * The link-layer address option: of the source in a solicitation, of the target in an advertisement. 0 if
   * the packet has no such option.
   */
  linkLayer: Mac
}

export const NEIGHBOR_SOLICITATION = 135
export const NEIGHBOR_ADVERTISEMENT = 136
export const SOLICITED = 0x40
export const OVERRIDE = 0x20
/** Headers, target and the link-layer address. */
const USUAL_FRAME_BYTES = 86
/**
 * RFC 4727: an option for experiments, which receivers ignore unless they know it. A speaker of Ferrule puts
 * its rank there, after a mark of two bytes.
 */
const RANK_OPTION = 253
const RANK_MARK = 0x4665
const RANK_HEAD_BYTES = 4
/** The longest frame that `writeNdp` makes. */
export const NDP_FRAME_BYTES = USUAL_FRAME_BYTES + RANK_HEAD_BYTES + RANK_BYTES + TENURE_BYTES

const ETHERTYPE_IPV6 = 0x86dd
const NEXT_HEADER_ICMPV6 = 58
const HOP_LIMIT = 255
const IPV6_BYTES = 40
const ICMP_BYTES = 24
const HEADER_BYTES = ETHERNET_BYTES + IPV6_BYTES

export const ALL_NODES = Uint8Array.of(0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1)
const SOLICITED_NODE = Uint8Array.of(0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xff)

export const emptyNdp = (): NdpPacket => ({
  destination: 0,
  source: 0,
  from: new Uint8Array(16),
  to: new Uint8Array(16),
  type: 0,
  flags: 0,
  target: new Uint8Array(16),
  linkLayer: 0,
})

/** Fills `packet`. After any result but `answered` its fields mean nothing. */
export function readNdp(frame: Frame, packet: NdpPacket): OutcomeCode {
  const { bytes, at, length } = frame
  if (length < HEADER_BYTES + ICMP_BYTES) return OUTCOME['too-short']
  const ip = at + ETHERNET_BYTES
  const icmp = at + HEADER_BYTES
  if (readU16(bytes, at + 12) !== ETHERTYPE_IPV6 || bytes[ip]! >> 4 !== 6) {
    return OUTCOME['other-protocol']
  }
  // RFC 6980: extension headers before a neighbor message serve attackers only, so they are not parsed.
  if (bytes[ip + 6] !== NEXT_HEADER_ICMPV6) return OUTCOME['other-protocol']
  const type = bytes[icmp]!
  const isNeighborMessage = type === NEIGHBOR_SOLICITATION || type === NEIGHBOR_ADVERTISEMENT
  if (!isNeighborMessage || bytes[icmp + 1] !== 0) return OUTCOME['other-protocol']
  if (bytes[ip + 7] !== HOP_LIMIT) return OUTCOME['hop-limit']
  const icmpBytes = readU16(bytes, ip + 4)
  if (icmpBytes < ICMP_BYTES || HEADER_BYTES + icmpBytes > length) return OUTCOME['too-short']
  if (checksum(bytes, ip, icmpBytes) !== 0) return OUTCOME.checksum
  packet.destination = readMac(bytes, at)
  packet.source = readMac(bytes, at + 6)
  packet.type = type
  packet.flags = type === NEIGHBOR_ADVERTISEMENT ? bytes[icmp + 4]! & 0xe0 : 0
  copyAddress(bytes, ip + 8, packet.from, 0)
  copyAddress(bytes, ip + 24, packet.to, 0)
  copyAddress(bytes, icmp + 8, packet.target, 0)
  return readOptions(bytes, icmp + ICMP_BYTES, icmp + icmpBytes, packet) || checkAddresses(packet)
}

function readOptions(bytes: Uint8Array, from: number, end: number, packet: NdpPacket): OutcomeCode {
  const wanted = linkLayerOptionOf(packet.type)
  packet.linkLayer = 0
  for (let at = from; at < end;) {
    // RFC 4861 §4.6: lengths count units of eight bytes, and an option of length zero voids the whole packet.
    const size = at + 1 < end ? bytes[at + 1]! * 8 : 0
    if (size === 0 || at + size > end) return OUTCOME.option
    if (bytes[at] === wanted && size === 8) {
      const mac = readMac(bytes, at + 2)
      if (!isUnicastMac(mac)) return OUTCOME['bad-address']
      packet.linkLayer = mac
    }
    at += size
  }
  return OUTCOME.answered
}

/** Copies the sender's rank, and returns false if the frame has none. A missing tenure becomes zeros. Call this after `readNdp`. */
export function readNdpRank({ bytes, at, length }: Frame, rank: Uint8Array): boolean {
  const option = at + USUAL_FRAME_BYTES
  // Speakers always send it behind the link-layer address.
  const sent = Math.min(length - USUAL_FRAME_BYTES, 8 * (bytes[option + 1] ?? 0)) - RANK_HEAD_BYTES
  if (sent < RANK_BYTES || bytes[option] !== RANK_OPTION) return false
  if (readU16(bytes, option + 2) !== RANK_MARK) return false
  for (let i = 0; i < rank.length; i++)
    rank[i] = i < sent ? bytes[option + RANK_HEAD_BYTES + i]! : 0
  return true
}

/** The rules for addresses of RFC 4861 §7.1.1 and §7.1.2. */
function checkAddresses(packet: NdpPacket): OutcomeCode {
  if (isMulticast(packet.target) || isMulticast(packet.from)) return OUTCOME['bad-address']
  if (packet.type === NEIGHBOR_ADVERTISEMENT) {
    const contradicts = isMulticast(packet.to) && (packet.flags & SOLICITED) !== 0
    return contradicts ? OUTCOME['bad-address'] : OUTCOME.answered
  }
  if (!isUnspecified(packet.from)) return OUTCOME.answered
  // The sender of a duplicate address detection has no address yet, so it must not name a link-layer address.
  const isValid = isSolicitedNode(packet.to) && packet.linkLayer === 0
  return isValid ? OUTCOME.answered : OUTCOME['bad-address']
}

/**
 * Writes a whole frame and returns its length. With `linkLayer` 0 the option is left out. A rank needs it.
 */
export function writeNdp(
  bytes: Uint8Array,
  at: number,
  packet: NdpPacket,
  rank?: Uint8Array,
): number {
  const ip = at + ETHERNET_BYTES
  const icmp = at + HEADER_BYTES
  const usualBytes = packet.linkLayer === 0 ? ICMP_BYTES : ICMP_BYTES + 8
  const icmpBytes = rank ? usualBytes + RANK_HEAD_BYTES + rank.length : usualBytes
  writeMac(bytes, at, packet.destination)
  writeMac(bytes, at + 6, packet.source)
  writeU16(bytes, at + 12, ETHERTYPE_IPV6)
  writeU32(bytes, ip, 0x6000_0000)
  writeU16(bytes, ip + 4, icmpBytes)
  bytes[ip + 6] = NEXT_HEADER_ICMPV6
  bytes[ip + 7] = HOP_LIMIT
  copyAddress(packet.from, 0, bytes, ip + 8)
  copyAddress(packet.to, 0, bytes, ip + 24)
  bytes[icmp] = packet.type
  bytes[icmp + 1] = 0
  writeU16(bytes, icmp + 2, 0)
  writeU32(bytes, icmp + 4, packet.flags << 24)
  copyAddress(packet.target, 0, bytes, icmp + 8)
  if (packet.linkLayer !== 0) {
    bytes[icmp + 24] = linkLayerOptionOf(packet.type)
    bytes[icmp + 25] = 1
    writeMac(bytes, icmp + 26, packet.linkLayer)
  }
  if (rank) writeRankOption(bytes, icmp + usualBytes, rank)
  writeU16(bytes, icmp + 2, checksum(bytes, ip, icmpBytes))
  return HEADER_BYTES + icmpBytes
}

function writeRankOption(bytes: Uint8Array, at: number, rank: Uint8Array): void {
  bytes[at] = RANK_OPTION
  bytes[at + 1] = (RANK_HEAD_BYTES + rank.length) / 8
  writeU16(bytes, at + 2, RANK_MARK)
  bytes.set(rank, at + RANK_HEAD_BYTES)
}

interface Speaking {
  readonly mac: Mac
  readonly target: Uint8Array
  readonly rank?: Uint8Array | undefined
  /** Left out: to all machines. RFC 6085 allows one machine as the receiver of a packet to a group. */
  readonly to?: Mac | undefined
}

/**
 * Announces to the whole link where the address is now. The flag O makes neighbors replace the entry that they have
 * (RFC 4861 §7.2.6).
 */
export function writeUnsolicitedAdvertisement(
  bytes: Uint8Array,
  at: number,
  { mac, target, rank, to = multicastMac(ALL_NODES) }: Speaking,
): number {
  const packet = {
    destination: to,
    source: mac,
    from: target,
    to: ALL_NODES,
    type: NEIGHBOR_ADVERTISEMENT,
    flags: OVERRIDE,
    target,
    linkLayer: mac,
  }
  return writeNdp(bytes, at, packet, rank)
}

/**
 * Asks who has the address. The source is the link-local address of the interface, because a duplicate address
 * detection from `::` would be answered to all machines, and would lead them to the one that answers.
 */
export function writeSolicitation(
  bytes: Uint8Array,
  at: number,
  { mac, target, rank, to, from }: Speaking & { readonly from: Uint8Array },
): number {
  const group = solicitedNodeGroup(target)
  const packet = {
    destination: to ?? multicastMac(group),
    source: mac,
    from,
    to: group,
    type: NEIGHBOR_SOLICITATION,
    flags: 0,
    target,
    linkLayer: mac,
  }
  return writeNdp(bytes, at, packet, rank)
}

/** The multicast group that receives solicitations for this address (RFC 4291 §2.7.1). */
export function solicitedNodeGroup(address: Uint8Array): Uint8Array {
  const group = Uint8Array.from(address)
  group.set(SOLICITED_NODE)
  return group
}

/** The Ethernet address of an IPv6 multicast group (RFC 2464 §7). */
export const multicastMac = (group: Uint8Array): Mac => 0x3333 * 2 ** 32 + readU32(group, 12)

export function isUnspecified(address: Uint8Array): boolean {
  for (let i = 0; i < 16; i++) if (address[i] !== 0) return false
  return true
}

/** Copies 16 bytes. `set(subarray())` would create a view for each call. */
export function copyAddress(from: Uint8Array, at: number, to: Uint8Array, toAt: number): void {
  for (let i = 0; i < 16; i++) to[toAt + i] = from[at + i]!
}

const isMulticast = (address: Uint8Array): boolean => address[0] === 0xff

function isSolicitedNode(address: Uint8Array): boolean {
  for (let i = 0; i < SOLICITED_NODE.length; i++) {
    if (address[i] !== SOLICITED_NODE[i]) return false
  }
  return true
}

/** 1 is the source link-layer address, 2 the target link-layer address (RFC 4861 §4.6.1). */
const linkLayerOptionOf = (type: number): number => (type === NEIGHBOR_SOLICITATION ? 1 : 2)

/** The checksum of RFC 4443 §2.3. Over a message that carries a right checksum the result is 0. */
function checksum(bytes: Uint8Array, ip: number, icmpBytes: number): number {
  const icmp = ip + IPV6_BYTES
  // The checksum covers both addresses, which are right before the message, so one loop takes all of it.
  let sum = icmpBytes + NEXT_HEADER_ICMPV6
  const end = icmp + icmpBytes
  for (let at = ip + 8; at + 1 < end; at += 2) sum += readU16(bytes, at)
  if (icmpBytes % 2 === 1) sum += bytes[end - 1]! << 8
  // An IPv6 payload has at most 32768 words, for which two folds are enough.
  sum = (sum & 0xffff) + (sum >>> 16)
  sum = (sum & 0xffff) + (sum >>> 16)
  return ~sum & 0xffff
}
