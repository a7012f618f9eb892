// Pure. Bytes of an ARP frame, with its Ethernet header ↔ packet (RFC 826). `readArp` and `writeArp` fill
// objects that the caller owns, so that a flood of requests makes no garbage. answer.ts decides what to
// answer.

import { RANK_BYTES } from '../layer2.ts'
import {
  BROADCAST,
  type Mac,
  readMac,
  readU16,
  readU32,
  writeMac,
  writeU16,
  writeU32,
} from './bytes.ts'
import { ETHERNET_BYTES, FRAME_MIN_BYTES, type Frame, OUTCOME, type OutcomeCode } from './frame.ts'

export interface ArpPacket {
  /** Destination and source of the Ethernet header. */
  destination: Mac
  source: Mac
  /** ARP_REQUEST or ARP_REPLY. */
  operation: number
  senderMac: Mac
  /** An IPv4 address as a 32-bit number. */
  senderAddress: number
  targetMac: Mac
  targetAddress: number
}

export const ARP_REQUEST = 1
export const ARP_REPLY = 2
export const ARP_FRAME_BYTES = FRAME_MIN_BYTES

const ETHERTYPE_ARP = 0x0806
/** Hardware type 1 (Ethernet) and protocol 0x0800 (IPv4). */
const ETHERNET_IPV4 = 0x0001_0800
/** Lengths of a hardware address and of a protocol address. */
const SIX_AND_FOUR = 0x0604
const ARP_BYTES = 28
/** Begins the padding of a frame that a speaker of Ferrule sends. The sender's rank follows. */
const RANK_MARK = 0x4665_7272
const RANK_AT = ETHERNET_BYTES + ARP_BYTES + 4
const SENDER_AT = RANK_AT + RANK_BYTES

export const emptyArp = (): ArpPacket => ({
  destination: 0,
  source: 0,
  operation: 0,
  senderMac: 0,
  senderAddress: 0,
  targetMac: 0,
  targetAddress: 0,
})

/** Fills `packet`. After any result but `answered` its fields mean nothing. */
export function readArp(frame: Frame, packet: ArpPacket): OutcomeCode {
  const { bytes, at, length } = frame
  if (length < ETHERNET_BYTES + ARP_BYTES) return OUTCOME['too-short']
  const arp = at + ETHERNET_BYTES
  if (readU16(bytes, at + 12) !== ETHERTYPE_ARP) return OUTCOME['other-protocol']
  if (readU32(bytes, arp) !== ETHERNET_IPV4) return OUTCOME['other-protocol']
  if (readU16(bytes, arp + 4) !== SIX_AND_FOUR) return OUTCOME['other-protocol']
  packet.destination = readMac(bytes, at)
  packet.source = readMac(bytes, at + 6)
  packet.operation = readU16(bytes, arp + 6)
  packet.senderMac = readMac(bytes, arp + 8)
  packet.senderAddress = readU32(bytes, arp + 14)
  packet.targetMac = readMac(bytes, arp + 18)
  packet.targetAddress = readU32(bytes, arp + 24)
  return OUTCOME.answered
}

/** Writes a whole frame with its padding and returns its length. */
export function writeArp(bytes: Uint8Array, at: number, packet: ArpPacket): number {
  const arp = at + ETHERNET_BYTES
  writeMac(bytes, at, packet.destination)
  writeMac(bytes, at + 6, packet.source)
  writeU16(bytes, at + 12, ETHERTYPE_ARP)
  writeU32(bytes, arp, ETHERNET_IPV4)
  writeU16(bytes, arp + 4, SIX_AND_FOUR)
  writeU16(bytes, arp + 6, packet.operation)
  writeMac(bytes, arp + 8, packet.senderMac)
  writeU32(bytes, arp + 14, packet.senderAddress)
  writeMac(bytes, arp + 18, packet.targetMac)
  writeU32(bytes, arp + 24, packet.targetAddress)
  // The buffer is reused. Without this the padding would send bytes of an earlier frame to the LAN.
  bytes.fill(0, arp + ARP_BYTES, at + ARP_FRAME_BYTES)
  return ARP_FRAME_BYTES
}

interface GratuitousArp {
  readonly mac: Mac
  readonly address: number
  readonly operation: number
  /** Left out: to all machines. */
  readonly to?: Mac | undefined
}

/** The tenure follows the index of the sender, and makes the frame longer. */
const placeOfRankByte = (nth: number): number =>
  nth < RANK_BYTES ? RANK_AT + nth : ARP_FRAME_BYTES + nth - RANK_BYTES

/**
 * Writes the rank into the padding of a frame that `writeArp` has written, and returns the frame's length. Receivers ignore
 * the padding.
 */
export function writeArpRank(bytes: Uint8Array, at: number, rank: Uint8Array): number {
  writeU32(bytes, at + RANK_AT - 4, RANK_MARK)
  for (let i = 0; i < rank.length; i++) bytes[at + placeOfRankByte(i)] = rank[i]!
  return placeOfRankByte(rank.length)
}

/** Copies the sender's rank, and returns false if the frame has none. A missing tenure becomes zeros. */
export function readArpRank({ bytes, at, length }: Frame, rank: Uint8Array): boolean {
  if (length < RANK_AT + RANK_BYTES || readU32(bytes, at + RANK_AT - 4) !== RANK_MARK) return false
  const sent = length < placeOfRankByte(rank.length) ? RANK_BYTES : rank.length
  for (let i = 0; i < rank.length; i++) rank[i] = i < sent ? bytes[at + placeOfRankByte(i)]! : 0
  return true
}

/**
 * Writes the index of the sending interface behind the rank. Where a VLAN and its parent have one hardware address,
 * only this shows another interface of this node which of them it hears.
 */
export function writeArpSender(bytes: Uint8Array, at: number, index: number): void {
  writeU16(bytes, at + SENDER_AT, index & 0xffff)
}

/** Returns the lowest 16 bits of the index; 0 if the frame has none. */
export const readArpSender = ({ bytes, at, length }: Frame): number =>
  length < ARP_FRAME_BYTES ? 0 : readU16(bytes, at + SENDER_AT)

/**
 * Writes a gratuitous frame: "this address is at my hardware address". RFC 5227 §3: some systems learn only
 * from requests, some only from replies, so an announcement consists of one frame of each operation.
 */
export function writeGratuitousArp(
  bytes: Uint8Array,
  at: number,
  { mac, address, operation, to = BROADCAST }: GratuitousArp,
): number {
  return writeArp(bytes, at, {
    destination: to,
    source: mac,
    operation,
    senderMac: mac,
    senderAddress: address,
    targetMac: to,
    targetAddress: address,
  })
}

/**
 * Writes an ARP probe, which asks who has the address (RFC 5227 §2.1.1). Its sender address is 0.0.0.0, so
 * that no neighbor changes its table.
 */
export function writeArpProbe(
  bytes: Uint8Array,
  at: number,
  { mac, address, to = BROADCAST }: Omit<GratuitousArp, 'operation'>,
): number {
  return writeArp(bytes, at, {
    destination: to,
    source: mac,
    operation: ARP_REQUEST,
    senderMac: mac,
    senderAddress: 0,
    targetMac: 0,
    targetAddress: address,
  })
}
