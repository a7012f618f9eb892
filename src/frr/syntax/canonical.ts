// Pure. One configuration line in the form in which FRR prints it. Every difference between the lines FRR
// accepts and the lines it prints belongs here, also differences between its versions. Without the rule for
// a line, the speaker sends that line again in every pass.
import { parseAddress } from '../../net/address.ts'
import { parseCidr } from '../../net/prefix.ts'
import { type ContextKind, printedWords } from './written-forms.ts'

/** `words` come without a leading `no`. */
export function canonicalWords(kind: ContextKind, words: readonly string[]): readonly string[] {
  if (words[0] === 'description') return words
  if (FREE_TEXTS.has(words[2] ?? ''))
    return [words[0]!, canonicalWord(words[1]!), ...words.slice(2)]
  const shown = printedWords(kind, words.map(canonicalWord))
  const [first, second, third] = shown
  if (kind === 'route-map' && first === 'set') return withSortedCommunities(shown, second, 2)
  const isList = kind === 'file' && (third === 'standard' || Number(third) < 100)
  const values = isList ? shown.findIndex((word) => word === 'permit' || word === 'deny') + 1 : 0
  return values > 0 ? withSortedCommunities(shown, second?.replace('-list', ''), values) : shown
}

/** FRR does not print a line that sets the default. */
export function setsDefault(kind: ContextKind, words: readonly string[]): boolean {
  switch (kind) {
    case 'file':
      return isDefaultValue(FILE_DEFAULTS, words)
    case 'router':
      return ROUTER_DEFAULTS.has(words.join(' ')) || NEIGHBOR_DEFAULTS.has(words.slice(2).join(' '))
    case 'family':
      if (words[0] === 'distance') return words.slice(1).join(' ') === 'bgp 20 200 200'
      // FRR sends all kinds of communities by default, and prints only the `no` form.
      return words[0] === 'neighbor' && words[2] === 'send-community'
    case 'bfd-session':
      return isDefaultValue(BFD_DEFAULTS, words)
    default:
      return false
  }
}

/** The `no` form of these lines says nothing. `words` come without it. */
export function isOffByDefault(kind: ContextKind, words: readonly string[]): boolean {
  // A family is inactive by default, because Ferrule always renders `no bgp default ipv4-unicast`.
  if (kind === 'family') return words[2] === 'activate'
  if (kind !== 'router') return false
  // Many configurations begin with these two of other vendors. FRR accepts them up to 10.3.
  if (words.length === 1) return words[0] === 'synchronization' || words[0] === 'auto-summary'
  // FRR 10.4.1 to 10.6.1 prints `no neighbor eth1 capability link-local` for every unnumbered neighbor.
  return words.slice(2).join(' ') === 'capability link-local'
}

/** BFD values have no `no` form. To remove one, Ferrule sets the default. */
export const BFD_DEFAULTS: ReadonlyMap<string, string> = new Map([
  ['receive-interval', '300'],
  ['transmit-interval', '300'],
  ['detect-multiplier', '3'],
  ['echo receive-interval', '50'],
  ['echo transmit-interval', '50'],
  ['minimum-ttl', '254'],
])

const FILE_DEFAULTS: ReadonlyMap<string, string> = new Map([['bgp route-map delay-timer', '5']])

const ROUTER_DEFAULTS: ReadonlySet<string> = new Set([
  'bgp ebgp-requires-policy',
  'bgp network import-check',
  'bgp default ipv4-unicast',
  'bgp client-to-client reflection',
  'bgp suppress-duplicates',
  'bgp graceful-restart notification',
  'bgp hard-administrative-reset',
  'bgp fast-external-failover',
  'bgp default-originate timer 0',
  // FRR chooses the ID itself.
  'bgp router-id 0.0.0.0',
  'read-quanta 10',
  'timers bgp 60 180',
  'update-delay 0',
])

const NEIGHBOR_DEFAULTS: ReadonlySet<string> = new Set(['port 179', 'ebgp-multihop 1'])

function isDefaultValue(defaults: ReadonlyMap<string, string>, words: readonly string[]): boolean {
  return defaults.get(words.slice(0, -1).join(' ')) === words.at(-1)
}

/** The text behind these words may look like an address, and must not be rewritten as one. */
const FREE_TEXTS: ReadonlySet<string> = new Set(['description', 'password', 'remark'])

/** FRR masks the host bits of a prefix and prints IPv6 compressed and in lower case. */
function canonicalWord(word: string): string {
  const slash = word.indexOf('/')
  if (slash < 0) return word.includes(':') ? (parseAddress(word)?.text ?? word) : word
  if (word.endsWith('/32') && !word.includes(':')) return word
  return parseCidr(word)?.text ?? word
}

/** Sorts the communities that stand in the line from this index on. */
function withSortedCommunities(
  words: readonly string[],
  what: string | undefined,
  from: number,
): readonly string[] {
  // FRR keeps the written order of large communities. On the wire they are a set, so any order is equal.
  const isLarge = what === 'large-community'
  if (!isLarge && what !== 'community') return words
  const additive = words.at(-1) === 'additive' ? ['additive'] : []
  const values = words.slice(from, words.length - additive.length)
  const orderOf = isLarge ? orderOfLargeCommunity : orderOfCommunity
  const unique = [...new Set(isLarge ? values : values.map(communityName))]
  unique.sort((a, b) => (orderOf(a) < orderOf(b) ? -1 : 1))
  return [...words.slice(0, from), ...unique, ...additive]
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
