// ARP and NDP as machines without Ferrule speak it: both families in the same three words.
import { bytesOf } from '../../../src/l2/table.ts'
import * as arp from '../../../src/l2/wire/arp.ts'
import { BROADCAST, type Mac, readMac } from '../../../src/l2/wire/bytes.ts'
import * as ndp from '../../../src/l2/wire/ndp.ts'
import { address } from '../../../src/net/address.ts'

export interface NeighborMessage {
  readonly kind: 'question' | 'answer' | 'announcement'
  /** Of IPv6, only `2001:db8::1` to `2001:db8::ff`. */
  readonly address: string
  readonly from: Mac
  /** Undefined: all machines. */
  readonly to?: Mac | undefined
}

export const linkLocalOf = (mac: Mac): Uint8Array =>
  Uint8Array.of(0xfe, 0x80, ...new Uint8Array(13), mac % 256)

export const isArp = (bytes: Uint8Array): boolean => bytes[12] === 0x08
export const isArpRequest = (bytes: Uint8Array): boolean => isArp(bytes) && bytes[21] === 1

export function readMessage(bytes: Uint8Array): NeighborMessage {
  const from = readMac(bytes, 6)
  const to = bytes[0]! & 1 ? undefined : readMac(bytes, 0)
  const claim = to === undefined ? 'announcement' : 'answer'
  if (!isArp(bytes)) {
    const kind = bytes[54] === ndp.NEIGHBOR_SOLICITATION ? 'question' : claim
    return { kind, from, to, address: `2001:db8::${bytes[77]!.toString(16)}` }
  }
  const isQuestion = bytes[28] === 0
  const at = isQuestion ? 38 : 28
  const text = `${bytes[at]}.${bytes[at + 1]}.${bytes[at + 2]}.${bytes[at + 3]}`
  return { kind: isQuestion ? 'question' : claim, from, to, address: text }
}

export function frameWith({ kind, address: text, from: mac, to }: NeighborMessage): Uint8Array {
  const bytes = new Uint8Array(128)
  const parsed = address(text)
  if (parsed.family === 6) {
    const write = kind === 'question' ? ndp.writeSolicitation : ndp.writeUnsolicitedAdvertisement
    const packet = { mac, to, target: bytesOf(parsed), from: linkLocalOf(mac) }
    return bytes.subarray(0, write(bytes, 0, packet))
  }
  const write = kind === 'question' ? arp.writeArpProbe : arp.writeGratuitousArp
  const operation = kind === 'answer' ? arp.ARP_REPLY : arp.ARP_REQUEST
  const packet = { mac, to: to ?? BROADCAST, address: Number(parsed.bits), operation }
  return bytes.subarray(0, write(bytes, 0, packet))
}
