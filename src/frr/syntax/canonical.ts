// Pure. One line of Ferrule's templates in the form in which FRR prints it. Every difference between the two belongs here,
// also differences between FRR's versions. The form of a user's line is measured instead; see ../raw.
import { parseAddress } from '../../net/address.ts'
import { parseCidr } from '../../net/prefix.ts'
import type { ContextKind } from './grammar.ts'

/** `words` come without a leading `no`. */
export function canonicalWords(kind: ContextKind, written: readonly string[]): readonly string[] {
  const [first, , key, keepalive, hold] = written
  // A free text may look like an address.
  const isText = first === 'description' || key === 'description' || key === 'password'
  const words = written.map((word, at) => (isText && at !== 1 ? word : canonicalWord(word)))
  if (kind === 'route-map' && first === 'set') return withSortedCommunities(words)
  if (kind !== 'router') return words
  // Only FRR 8 prints this number.
  if (key === 'ebgp-multihop' && words.length === 3) return [...words, '255']
  // FRR cuts a keepalive time to a third of the hold time.
  const isCut = key === 'timers' && Number(keepalive) > Number(hold) / 3
  return isCut ? words.with(3, String(Math.trunc(Number(hold) / 3))) : words
}

/** FRR prints some IPv6 addresses with an IPv4 address at their end. */
function canonicalWord(word: string): string {
  if (!word.includes(':')) return word
  return (word.includes('/') ? parseCidr(word) : parseAddress(word))?.text ?? word
}

/** FRR does not print a line that sets the default, or prints it unasked. */
export function isDefault(kind: ContextKind, line: string): boolean {
  if (kind === 'router') return ROUTER_DEFAULT.test(line)
  const at = line.lastIndexOf(' ')
  return kind === 'bfd-session' && BFD_DEFAULTS.get(line.slice(0, at)) === line.slice(at + 1)
}

/** With this ID FRR chooses one itself. FRR 10.4.1 to 10.6.1 prints the line about `link-local` for every unnumbered neighbor. */
const ROUTER_DEFAULT =
  /^(bgp router-id 0\.0\.0\.0|no neighbor \S+ (capability link-local|ebgp-multihop 255))$/

/** BFD values have no `no` form. To remove one, Ferrule sets the default. */
export const BFD_DEFAULTS: ReadonlyMap<string, string> = new Map([
  ['receive-interval', '300'],
  ['transmit-interval', '300'],
  ['detect-multiplier', '3'],
  ['echo receive-interval', '50'],
  ['echo transmit-interval', '50'],
  ['minimum-ttl', '254'],
])

function withSortedCommunities(words: readonly string[]): readonly string[] {
  // FRR keeps the written order of large communities. On the wire they are a set, so any order is equal.
  const isLarge = words[1] === 'large-community'
  if (!isLarge && words[1] !== 'community') return words
  const additive = words.at(-1) === 'additive' ? ['additive'] : []
  const values = words.slice(2, words.length - additive.length)
  const orderOf = isLarge ? orderOfLargeCommunity : orderOfCommunity
  const unique = [...new Set(isLarge ? values : values.map(communityName))]
  unique.sort((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1))
  return [...words.slice(0, 2), ...unique, ...additive]
}

/** RFC 1997 and its successors. FRR prints the name, even when the number was written. */
const WELL_KNOWN: ReadonlyMap<string, number> = new Map([
  ['graceful-shutdown', 0xffff0000],
  ['accept-own', 0xffff0001],
  ['route-filter-translated-v4', 0xffff0002],
  ['route-filter-v4', 0xffff0003],
  ['route-filter-translated-v6', 0xffff0004],
  ['route-filter-v6', 0xffff0005],
  ['llgr-stale', 0xffff0006],
  ['no-llgr', 0xffff0007],
  ['accept-own-nexthop', 0xffff0008],
  ['blackhole', 0xffff029a],
  ['no-export', 0xffffff01],
  ['no-advertise', 0xffffff02],
  ['local-AS', 0xffffff03],
  ['no-peer', 0xffffff04],
])
const NAMES = new Map([...WELL_KNOWN].map(([name, number]) => [number, name]))

function communityName(value: string): string {
  // FRR 8.4 prints 0:0 so. Later versions do not know the word.
  if (value === 'internet') return '0:0'
  return NAMES.get(communityNumber(value)) ?? value
}

function communityNumber(value: string): number {
  const [high, low] = value.split(':')
  return WELL_KNOWN.get(value) ?? Number(high) * 65536 + Number(low)
}

const orderOfCommunity = (value: string): string => String(communityNumber(value)).padStart(10, '0')

const orderOfLargeCommunity = (value: string): string =>
  value
    .split(':')
    .map((part) => part.padStart(10, '0'))
    .join(':')
