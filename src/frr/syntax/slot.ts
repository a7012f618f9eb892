// Pure. The setting that a line changes, called its slot: two lines in one slot overwrite each other in FRR,
// and `no` clears the slot. `neighbor A remote-as 1` has the slot `neighbor A remote-as`.
import { BFD_DEFAULTS } from './canonical.ts'
import { type ContextKind, listNameAt } from './grammar.ts'

/** `words` are canonical and without a leading `no`. */
export function slotOf(kind: ContextKind, words: readonly string[]): string {
  switch (kind) {
    case 'file':
      return words.slice(0, numberedListWords(words) ?? valueStart(words)).join(' ')
    case 'router':
      return words[0] === 'neighbor' ? neighborSlot(words) : routerSlot(words)
    case 'family':
      return familySlot(words)
    case 'route-map':
      return clauseSlot(words)
    case 'bfd-session':
      return words.slice(0, valueStart(words)).join(' ')
    default:
      return words.join(' ')
  }
}

/** For a line that FRR prints beside another one of its slot, such as `next-hop-self` beside `next-hop-self force`. */
export const secondSlotOf = (line: string): string => `${line} `

/** The command that removes this line. */
export function removalOf(kind: ContextKind, line: string): string {
  if (line.startsWith('no ')) return line.slice(3)
  const words = line.split(' ')
  const slot = slotOf(kind, words)
  if (kind === 'bfd-session') {
    const standard = BFD_DEFAULTS.get(slot)
    return standard === undefined ? `no ${slot}` : `${slot} ${standard}`
  }
  // FRR rejects `no set community …` with `additive`, and `no network` with a route-map.
  if (kind === 'route-map') return clauseRemoval(words, slot)
  if (kind === 'family' && words[0] === 'network') return `no ${slot}`
  // FRR logs a line it rejects, so the old password stays out of it.
  if (kind === 'router' && words[2] === 'password') return `no ${slot}`
  return `no ${line}`
}

/** To remove a line, FRR needs the value of an IPv6 next hop, and rejects the value of `on-match`. */
function clauseRemoval(words: readonly string[], slot: string): string {
  if (words[0] === 'on-match') return `no ${words.slice(0, 2).join(' ')}`
  return words[0] === 'set' && words[1] === 'ipv6' ? `no ${words.join(' ')}` : `no ${slot}`
}

/** How many words lead up to the sequence number, including it, in a line of a numbered list. */
function numberedListWords(words: readonly string[]): number | undefined {
  const named = listNameAt(words)
  return named !== undefined && words[named + 1] === 'seq' ? named + 3 : undefined
}

/** Index after the last word that is not a number: `coalesce-time 10` sets `coalesce-time`. */
function valueStart(words: readonly string[]): number {
  let end = words.length
  while (end > 1 && /^(\d+|disabled)$/.test(words[end - 1]!)) end--
  return end
}

function routerSlot(words: readonly string[]): string {
  const [first, second] = words
  if (first === 'bgp' && (second === 'router-id' || second === 'cluster-id')) {
    return `${first} ${second}`
  }
  if (first === 'bgp' && second === 'listen') return words.slice(0, 4).join(' ')
  return words.slice(0, valueStart(words)).join(' ')
}

/** Settings of a neighbor that stand side by side although their lines begin alike. */
const OWN_SLOTS: ReadonlyMap<string, readonly string[]> = new Map([
  ['bfd', ['profile', 'strict', 'check-control-plane-failure']],
  ['timers', ['connect', 'delayopen']],
  ['path-attribute', ['discard', 'treat-as-withdraw']],
])

function neighborSlot(words: readonly string[]): string {
  const [, name, key = '', value = ''] = words
  const slot = `neighbor ${name} ${key.startsWith('graceful-restart') ? 'graceful-restart' : key}`
  const hasOwnSlot = key === 'capability' || OWN_SLOTS.get(key)?.includes(value)
  return hasOwnSlot ? `${slot} ${value}` : slot
}

const DIRECTED: ReadonlySet<string> = new Set([
  'route-map',
  'prefix-list',
  'filter-list',
  'distribute-list',
])

function familySlot(words: readonly string[]): string {
  const [first, second, key = '', value] = words
  if (first === 'network' || first === 'aggregate-address') return `${first} ${second}`
  if (first === 'redistribute') {
    return /^\d+$/.test(key) ? `${first} ${second} ${key}` : `${first} ${second}`
  }
  if (first !== 'neighbor') return words.slice(0, valueStart(words)).join(' ')
  if (DIRECTED.has(key)) return `neighbor ${second} ${key} ${words.at(-1)}`
  if (key === 'send-community') return words.join(' ')
  // A neighbor has one strategy for additional paths.
  if (key.startsWith('addpath-tx-')) return `neighbor ${second} addpath-tx`
  return key === 'capability'
    ? `neighbor ${second} capability ${value}`
    : `neighbor ${second} ${key}`
}

/** Without one of these words, the line names an access list. */
const MATCHED_BY: ReadonlySet<string> = new Set(['prefix-list', 'address', 'type'])

/** The words in front of the value of a `match` or `set` line. */
function clauseSlot(words: readonly string[]): string {
  const [first, second = '', third = '', fourth = ''] = words
  if (first === 'match' && (second === 'ip' || second === 'ipv6')) {
    const means = MATCHED_BY.has(fourth) ? [fourth] : []
    return ['match', second, third, ...means].join(' ')
  }
  // These two stand beside an address.
  if (fourth === 'peer-address' || fourth === 'unchanged') return words.join(' ')
  if (first === 'set' && second === 'ipv6') return ['set', second, third, fourth].join(' ')
  if (first === 'set' && ['ip', 'as-path', 'extcommunity'].includes(second)) {
    return ['set', second, third].join(' ')
  }
  if (first === 'match' || first === 'set') return `${first} ${second}`
  return first ?? ''
}
