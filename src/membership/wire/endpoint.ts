// Pure. Where a member listens: address and port. Converts between the bytes on the wire and the text that
// sockets and people use.
import { isIPv4 } from 'node:net'
import { addressOf, parseAddress } from '../../net/address.ts'
import type { WireAddress } from './message.ts'

export interface GossipEndpoint {
  readonly addr: WireAddress
  readonly port: number
}

const BITS = 8n

/** 4 or 16 bytes; an IPv4 address in IPv6 form becomes 4 bytes. Undefined when `text` is no address. */
export function wireAddress(text: string): WireAddress | undefined {
  // This runs for every packet, and a bigint is slow.
  if (isIPv4(text)) return Uint8Array.from(text.split('.'), Number)
  const parsed = parseAddress(text)
  if (!parsed) return undefined
  const bytes = new Uint8Array(parsed.family === 4 ? 4 : 16)
  let bits = parsed.bits
  for (let at = bytes.length - 1; at >= 0; at--) {
    bytes[at] = Number(bits & 0xffn)
    bits >>= BITS
  }
  return bytes
}

export function wireAddressText(bytes: WireAddress): string {
  if (bytes.length === 4) return bytes.join('.')
  let bits = 0n
  for (const byte of bytes) bits = (bits << BITS) | BigInt(byte)
  return addressOf(6, bits).text
}

export function endpointText({ addr, port }: GossipEndpoint): string {
  const address = wireAddressText(addr)
  return addr.length === 4 ? `${address}:${port}` : `[${address}]:${port}`
}

export const sameEndpoint = (a: GossipEndpoint, b: GossipEndpoint): boolean =>
  a.port === b.port && sameBytes(a.addr, b.addr)

export function sameBytes(a: Uint8Array | null, b: Uint8Array | null): boolean {
  if (a === b) return true
  // No metadata and empty metadata mean the same, although the wire tells them apart.
  let at = a?.length ?? 0
  if (at !== (b?.length ?? 0)) return false
  // Starts at the end, where the addresses of one network differ: this runs for every packet.
  while (at > 0 && a![at - 1] === b![at - 1]) at--
  return at === 0
}
