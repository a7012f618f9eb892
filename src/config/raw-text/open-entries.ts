// Pure. Finds the entries of route-maps that let every route of a Service pass. MetalLB numbers its entries 1, 2, 3, so lines under
// such a number join an entry that has a `match`. Ferrule's classes avoid the numbers in raw text, so the same lines make a new entry.
// Where this file cannot tell what a line matches, it assumes all routes.
import type { SectionLine } from './sections.ts'
import { type LineWords, mayBeginWith } from './texts.ts'

export interface MapEntry {
  readonly map: string
  readonly number: number
  /** A text may come back to an entry. These are the lines of all its sections. */
  readonly lines: readonly SectionLine[]
}

/** The number of the entry that ends each outbound route-map, and denies all other routes. */
const LAST_ENTRY = 65_000

export function openEntries(lines: readonly SectionLine[]): MapEntry[] {
  const entries = permitEntries(lines)
  const chooses = (entry: MapEntry) => keeps(entry, (it) => choosesRoutes(it, lines), ['match'])
  const callsChoice = (words: LineWords): boolean => {
    const called = entries.filter(({ map }) => mayBeginWith(words, 'call') && map === words[1])
    return called.length > 0 && called.every(chooses)
  }
  return entries.filter((entry) => {
    if (entry.number > LAST_ENTRY || chooses(entry) || keeps(entry, callsChoice, ['call']))
      return false
    return entry.number === LAST_ENTRY || !keeps(entry, goesOn, ['on-match', 'continue'])
  })
}

function permitEntries(lines: readonly SectionLine[]): MapEntry[] {
  const entries = new Map<string, MapEntry>()
  const inMaps = lines.filter(({ kind }) => kind === 'route-map')
  for (const section of Map.groupBy(inMaps, ({ start }) => start).values()) {
    const [, map = '', action = '', written] = section[0]!.words
    const number = Number(written)
    const key = `${map} ${number}`
    // FRR starts the entry again when its action changes.
    if (!'permit'.startsWith(action)) entries.delete(key)
    else entries.set(key, { map, number, lines: [...(entries.get(key)?.lines ?? []), ...section] })
  }
  return [...entries.values()]
}

/** Whether the entry has such a line, and no later line may take it back. */
function keeps(
  { lines }: MapEntry,
  isWanted: (words: LineWords) => boolean,
  keywords: readonly string[],
): boolean {
  const body = lines.map(({ words }) => words)
  const negates = (words: LineWords) => keywords.some((word) => mayBeginWith(words, 'no', word))
  return body.slice(body.findLastIndex(negates) + 1).some(isWanted)
}

/** FRR permits the route when it finds no entry to go on with. */
function goesOn(words: LineWords): boolean {
  if (mayBeginWith(words, 'on-match', 'next')) return true
  const jumps = mayBeginWith(words, 'on-match', 'goto') || mayBeginWith(words, 'continue')
  return jumps && Number(words.at(-1)) <= LAST_ENTRY
}

const CHOOSING = [
  ...['tag', 'community', 'large-community', 'extcommunity', 'alias', 'evpn', 'mac', 'interface'],
  ...['source-vrf', 'source-protocol', 'peer', 'src-peer', 'metric', 'origin', 'local-preference'],
]

/** The routes of all Services have these values. */
const OF_SERVICES = [
  ['source-protocol', 'bgp'],
  ['metric', '0'],
  ['origin', 'igp'],
  ['local-preference', '100'],
]

function choosesRoutes(words: LineWords, lines: readonly SectionLine[]): boolean {
  if (!mayBeginWith(words, 'match')) return false
  const match = words.slice(1)
  if (mayBeginWith(match, 'as-path')) return deniesEmptyPath(match[1], lines)
  if (mayBeginWith(match, 'ip') || mayBeginWith(match, 'ipv6')) {
    // bgpd does not know `prefix-len`, and has the entry without it. The route of a Service has no next hop yet.
    return !/ (?:prefix-len? \d+|0\.0\.0\.0|::)$/.test(match.join(' '))
  }
  if (OF_SERVICES.some((keywords) => mayBeginWith(match, ...keywords))) return false
  return CHOOSING.some((word) => mayBeginWith(match, word))
}

const PATH_RULE = /^bgp as-path access-list (\S+) (?:seq (\d+) )?(permit|deny) (.+)$/

/** The route of a Service has an empty AS path. The first rule of the list that matches decides. */
function deniesEmptyPath(name: string | undefined, lines: readonly SectionLine[]): boolean {
  let highest = 0
  const rules = lines.flatMap(({ words }) => {
    const [, list, written, action, pattern = ''] = PATH_RULE.exec(words.join(' ')) ?? []
    if (list === undefined || list !== name) return []
    const number = Number(written ?? highest - (highest % 5) + 5)
    highest = Math.max(highest, number)
    return [{ number, isPermit: action === 'permit', pattern }]
  })
  const deciding = rules
    .toSorted((a, b) => a.number - b.number)
    .find(({ isPermit, pattern }) => matchesEmpty(pattern) ?? isPermit)
  return rules.length > 0 && !deciding?.isPermit
}

/** Each alternative may double the time of a match. */
const ALTERNATIVES_MAX = 16

/** Undefined for a pattern that JavaScript may read in another way than FRR, or slowly. */
function matchesEmpty(pattern: string): boolean | undefined {
  if (/\{|\[:/.test(pattern) || pattern.split(/[|*?]/).length > ALTERNATIVES_MAX) return undefined
  try {
    // In FRR, `_` also matches both ends of the path.
    return new RegExp(pattern.replaceAll('_', '(?:)')).test('')
  } catch {
    return undefined
  }
}
