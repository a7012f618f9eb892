// Pure. Numbers and hardware addresses in network order, at any position of a buffer. Plain functions instead
// of a DataView, because a DataView for each frame would be garbage.

export const readU16 = (bytes: Uint8Array, at: number): number => (bytes[at]! << 8) | bytes[at + 1]!

export const readU32 = (bytes: Uint8Array, at: number): number =>
  ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0

export function writeU16(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 8
  bytes[at + 1] = value
}

/** Writes the lowest 32 bits of `value`. */
export function writeU32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24
  bytes[at + 1] = value >>> 16
  bytes[at + 2] = value >>> 8
  bytes[at + 3] = value
}

/** An Ethernet hardware address as a 48-bit number: comparing and storing it makes no garbage. */
export type Mac = number

export const BROADCAST: Mac = 0xffff_ffff_ffff

export function macText(mac: Mac): string {
  return mac
    .toString(16)
    .padStart(12, '0')
    .replace(/..(?=.)/g, '$&:')
}

export function readMac(bytes: Uint8Array, at: number): Mac {
  return ((bytes[at]! << 8) | bytes[at + 1]!) * 2 ** 32 + readU32(bytes, at + 2)
}

export function writeMac(bytes: Uint8Array, at: number, mac: Mac): void {
  const high = Math.floor(mac / 2 ** 32)
  bytes[at] = high >>> 8
  bytes[at + 1] = high
  writeU32(bytes, at + 2, mac)
}

/** False for group addresses, and for the all-zero address of a sender that does not know its own. */
export const isUnicastMac = (mac: Mac): boolean =>
  mac !== 0 && (Math.floor(mac / 2 ** 40) & 1) === 0
