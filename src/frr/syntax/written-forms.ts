// Pure. Commands that FRR prints in other words than they were written: with a default filled in, a value cut, or the
// options in another order. Measured with every command that bgpd 8.4, 10.3 and 10.7 list. Ferrule's own templates need
// few of these rules; the others are for lines that users append. Separate from canonical.ts, which is about addresses,
// communities and defaults.
import { addressOf, parseAddress } from '../../net/address.ts'
import { prefixAround } from '../../net/prefix.ts'

type Words = readonly string[]

/** Options that FRR prints in this order, however they were written. By the command's first or third word. */
const OPTIONS: ReadonlyMap<string, Words> = new Map([
  [
    'aggregate-address',
    ['as-set', 'summary-only', 'route-map', 'origin', 'matching-MED-only', 'suppress-map'],
  ],
  ['attribute-unchanged', ['as-path', 'next-hop', 'med']],
  ['network', ['route-map', 'backdoor']],
  ['redistribute', ['metric', 'route-map']],
])

type Rewrite = readonly [pattern: RegExp, printed: string | ((...groups: string[]) => string)]

const BGP_LINES: readonly Rewrite[] = [
  // FRR cuts a keepalive time to a third of the hold time.
  [
    /^(neighbor \S+ timers|timers bgp) (\d+) (\d+)$/,
    (_, start, keepalive, hold) =>
      `${start} ${Math.min(Number(keepalive), Math.trunc(Number(hold) / 3))} ${hold}`,
  ],
  [/^(neighbor \S+ ebgp-multihop)$/, '$1 255'],
  [/^(neighbor \S+) enforce-multihop$/, '$1 disable-connected-check'],
  [/^(neighbor \S+ shutdown rtt \d+)$/, '$1 count 1'],
  [/^(neighbor \S+ attribute-unchanged)$/, '$1 as-path next-hop med'],
  [
    /^(neighbor \S+ path-attribute \S+) (.+)$/,
    (_, start, types) => `${start} ${sortedNumbers(types!)}`,
  ],
  [/^bgp cluster-id (\d+)$/, (_, id) => `bgp cluster-id ${addressOf(4, BigInt(id!)).text}`],
  [/^(bgp bestpath as-path multipath-relax) no-as-set$/, '$1'],
  [/^(bgp bestpath med) missing-as-worst confed$/, '$1 confed missing-as-worst'],
  [/^((?:bgp )?update-delay (\d+)) \2$/, '$1'],
]

const ROUTE_MAP_LINES: readonly Rewrite[] = [[/^continue (\d+)$/, 'on-match goto $1']]

const LIST_LINES: readonly Rewrite[] = [
  [/^((?:ipv6 )?access-list \S+ (?:seq \d+ )?(?:permit|deny)) host /, '$1 '],
  [/^(ip(?:v6)? prefix-list .*) (le \d+) (ge \d+)$/, '$1 $3 $2'],
]

/** `words` come without a leading `no`. */
export function printedWords(kind: ContextKind, words: Words): Words {
  if (kind === 'file') return rewrite(words, words[0] === 'bgp' ? BGP_LINES : LIST_LINES)
  if (kind === 'route-map') return rewrite(words, ROUTE_MAP_LINES)
  if (kind !== 'router' && kind !== 'family') return words
  // The most frequent line by far, and Ferrule writes it as FRR prints it.
  if (words[0] === 'network' && words[1]?.includes('/') && words.length < 5) return words
  const plain = rewrite(withPrefix(words), BGP_LINES)
  const order = OPTIONS.get(plain[0]!) ?? OPTIONS.get(plain[2] ?? '')
  return order ? inOrder(plain, order) : plain
}

function rewrite(words: Words, rules: readonly Rewrite[]): Words {
  const line = words.join(' ')
  const rule = rules.find(([pattern]) => pattern.test(line))
  return rule ? line.replace(rule[0], rule[1] as string).split(' ') : words
}

const sortedNumbers = (text: string): string =>
  text
    .split(' ')
    .sort((a, b) => Number(a) - Number(b))
    .join(' ')

function inOrder(words: Words, order: Words): Words {
  const start = words.findIndex((word) => order.includes(word))
  if (start < 0) return words
  const options: string[][] = []
  for (const word of words.slice(start)) {
    if (order.includes(word)) options.push([word])
    else options.at(-1)!.push(word)
  }
  options.sort(([a], [b]) => order.indexOf(a!) - order.indexOf(b!))
  return [...words.slice(0, start), ...options.flat()]
}

/** `network 10.0.0.0 mask 255.0.0.0` and `aggregate-address 10.0.0.0 255.0.0.0` are 10.0.0.0/8. */
function withPrefix(words: Words): Words {
  const [command = '', given = ''] = words
  const address =
    command === 'network' || command === 'aggregate-address' ? parseAddress(given) : undefined
  if (!address) return words
  const rest = words.slice(words[2] === 'mask' ? 3 : 2)
  const mask = parseAddress(rest[0] ?? '')
  const length = mask ? maskLength(mask.bits) : classfulLength(address.bits)
  return [command, prefixAround(address, length).text, ...rest.slice(mask ? 1 : 0)]
}

const maskLength = (bits: bigint): number =>
  /^1*/.exec(bits.toString(2).padStart(32, '0'))![0].length

/** Without a mask FRR goes by the classes of RFC 791. */
function classfulLength(bits: bigint): number {
  if (bits === 0n) return 0
  return bits < 1n << 31n ? 8 : bits < 3n << 30n ? 16 : 24
}

/** The kind of context around a line. Each kind has its own commands. */
export type ContextKind =
  | 'file'
  | 'router'
  | 'family'
  | 'route-map'
  | 'bfd'
  | 'bfd-session'
  /** A context of a daemon that Ferrule does not configure. Its lines are kept as they are. */
  | 'opaque'
