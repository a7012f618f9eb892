// Pure. CIDR prefixes of IPv4 and IPv6. A range of addresses becomes the shortest list of prefixes, so the rest
// of the code handles prefixes only.
import { type Address, addressOf, type Family, parseAddress, widthOf } from './address.ts'

export interface Prefix {
  readonly family: Family
  /** The network address; host bits are zero. */
  readonly bits: bigint
  readonly length: number
  /** Canonical, e.g. `10.0.0.0/24`. Equal prefixes have equal text. */
  readonly text: string
}

/** `10.1.2.3/24` → 10.1.2.0/24, without the host bits. Undefined when the text is no CIDR prefix. */
export function parseCidr(text: string): Prefix | undefined {
  const match = /^([^/]+)\/([0-9]{1,3})$/.exec(text)
  if (!match) return undefined
  const given = match[1]!
  const at = parseAddress(given)
  if (!at) return undefined
  // Go reads a v4-mapped CIDR as IPv4: ::ffff:10.0.0.0/104 is 10.0.0.0/8.
  const mapped = at.family === 4 && given.includes(':')
  const length = Number(match[2]) - (mapped ? 96 : 0)
  if (length < 0 || length > widthOf(at.family)) return undefined
  return prefixOf(at.family, at.bits, length)
}

/** For tests and constants. Throws when the text is no CIDR prefix. */
export function prefix(text: string): Prefix {
  const parsed = parseCidr(text)
  if (!parsed) throw new Error(`"${text}" is not a CIDR prefix`)
  return parsed
}

function prefixOf(family: Family, bits: bigint, length: number): Prefix {
  const host = BigInt(widthOf(family) - length)
  const network = (bits >> host) << host
  return { family, bits: network, length, text: `${addressOf(family, network).text}/${length}` }
}

/** The prefix of this length that contains the address. */
export function prefixAround(at: Address, length: number): Prefix {
  // A host route is the common case and needs no arithmetic.
  if (length === widthOf(at.family)) {
    return { family: at.family, bits: at.bits, length, text: `${at.text}/${length}` }
  }
  return prefixOf(at.family, at.bits, length)
}

export const lastBits = (p: Prefix): bigint =>
  p.bits | ((1n << BigInt(widthOf(p.family) - p.length)) - 1n)

export function contains(p: Prefix, at: Address): boolean {
  return p.family === at.family && at.bits >= p.bits && at.bits <= lastBits(p)
}

const LINK_LOCAL = prefix('fe80::/10')
export const isLinkLocal = (at: Address): boolean => contains(LINK_LOCAL, at)

/** Two prefixes overlap exactly when one contains the other. */
export function overlaps(a: Prefix, b: Prefix): boolean {
  if (a.family !== b.family) return false
  const [wide, narrow] = a.length <= b.length ? [a, b] : [b, a]
  return narrow.bits >= wide.bits && narrow.bits <= lastBits(wide)
}

/** Sorts IPv4 before IPv6, then by network address, then the shorter prefix first. */
export function comparePrefixes(a: Prefix, b: Prefix): number {
  if (a.family !== b.family) return a.family - b.family
  if (a.bits !== b.bits) return a.bits < b.bits ? -1 : 1
  return a.length - b.length
}

/** The shortest ascending list of prefixes that covers exactly first..last, which must be of one family. */
export function prefixesOfRange(first: Address, last: Address): Prefix[] {
  const width = widthOf(first.family)
  return Array.from(partsOfRange(first, last), ({ at, host }) =>
    prefixOf(first.family, at, width - host),
  )
}

/** The length of that list, which can be 250 for IPv6. Takes a tenth of the time. */
export function countPrefixesOfRange(first: Address, last: Address): number {
  let count = 0
  for (const _ of partsOfRange(first, last)) count++
  return count
}

function* partsOfRange(
  { family, bits: first }: Address,
  { bits: last }: Address,
): Generator<{ readonly at: bigint; readonly host: number }> {
  const width = widthOf(family)
  const endsInside = (at: bigint, host: number) => at + (1n << BigInt(host)) - 1n <= last
  let host = 0
  for (let at = first; at <= last; at += 1n << BigInt(host)) {
    // The parts first grow with the alignment of their addresses, then shrink towards the end.
    while (host < width && ((at >> BigInt(host)) & 1n) === 0n && endsInside(at, host + 1)) host++
    while (!endsInside(at, host)) host--
    yield { at, host }
  }
}
