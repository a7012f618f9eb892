// Pure. Lines of raw text that FRR would take, and that no user wants: they cut the node off, are no configuration, or
// leak routes. `resolve.ts` applies these rules, so `check`, the webhook and the speaker agree.
// A rule only forbids. Where it cannot tell the word or the context, it assumes the harmful one.
import { parseCidr } from '../../net/prefix.ts'
import { whyNoConfiguration } from './commands.ts'
import { type MapEntry, openEntries } from './open-entries.ts'
import { expendableLines, type SectionLine, sectionLines } from './sections.ts'
import { type LineFault, type LineWords, mayBeginWith } from './texts.ts'

interface RuleFault extends LineFault {
  /** The rest of the text may run without these lines. */
  readonly expendable: readonly number[] | undefined
}

/** The routes that an open entry would leak, see `leakOf`. */
export type LeakCheck = (entry: MapEntry) => string | undefined

/** No message repeats a line, which may have a password. */
export function faultsOfText(text: string, leak: LeakCheck): RuleFault[] {
  const lines = sectionLines(text)
  const unreadable = text.split('\n').flatMap((written, at): RuleFault[] => {
    const message = whyNoConfiguration(written)
    if (!message) return []
    const line = at + 1
    return [
      { line, code: 'raw-no-configuration', message, expendable: expendableLines(lines, line) },
    ]
  })
  return [...unreadable, ...cuttingLines(lines), ...leakingEntries(lines, leak)]
}

function* leakingEntries(lines: readonly SectionLine[], leak: LeakCheck): Generator<RuleFault> {
  for (const entry of openEntries(lines)) {
    const routes = leak(entry)
    if (routes === undefined) continue
    const message = `this entry of ${entry.map} lets every route pass, so the peer would get ${routes}; add "on-match next" to an entry below 10 to change the routes that the peer gets anyway, or "match ip address prefix-list NAME" to choose routes`
    const expendable = entry.lines.map(({ line }) => line)
    yield { line: expendable[0]!, code: 'raw-permits-all-routes', message, expendable }
  }
}

const FAMILIES = ['ip', 'ipv6']

const REMOVALS: readonly (readonly [keywords: string[], message: string])[] = [
  ...FAMILIES.flatMap((ip): [string[], string][] => [
    [[ip, 'forwarding'], 'the node would stop forwarding traffic, also that of its Pods'],
    [[ip, 'address'], 'the node would lose an address'],
  ]),
  [['router', 'bgp'], 'the router would end with all its sessions'],
]

function* cuttingLines(lines: readonly SectionLine[]): Generator<RuleFault> {
  // Each is true only when it is certain.
  let [isInBfd, isInVrf] = [false, false]
  for (const { line, words } of lines) {
    const message = whyCutting(words, { isInBfd, isInVrf })
    if (message) yield { line, code: 'raw-cuts-node-off', message, expendable: [line] }
    isInBfd = words.join(' ') === 'bfd' || (isInBfd && !mayBeginWith(words, 'interface'))
    isInVrf = (words.length === 2 && namesVrf(words)) || (isInVrf && IN_VRF.test(words.join(' ')))
  }
}

/** FRR leaves a VRF for any line that the VRF does not know. */
const IN_VRF = /^(?:no )?(?:vni|router-id|(?:ip|ipv6) (?:route|nht|protocol|router-id)) /

const namesVrf = ([word, name]: LineWords): boolean => word === 'vrf' && name !== 'default'

function whyCutting(
  words: LineWords,
  { isInBfd, isInVrf }: { readonly isInBfd: boolean; readonly isInVrf: boolean },
): string | undefined {
  if (words.length === 1 && mayBeginWith(words, 'shutdown') && !isInBfd) {
    return 'an interface of the node would go down, and stay down without this text; remove the line. To end a session, write "neighbor ADDRESS shutdown"'
  }
  if (!isInVrf && dropsAllTraffic(words)) {
    return 'the node would drop all traffic that has no longer route; name a longer prefix, a "table" or a "vrf"'
  }
  const [, effect] = REMOVALS.find(([keywords]) => mayBeginWith(words, 'no', ...keywords)) ?? []
  return effect && `${effect}; remove the line`
}

/** The default route or one of its halves, in the main table, without a next hop. */
function dropsAllTraffic(words: LineWords): boolean {
  if (!FAMILIES.some((ip) => mayBeginWith(words, ip, 'route'))) return false
  const [, , destination = '', ...rest] = words
  const length = parseCidr(destination)?.length
  const isWide = length === undefined ? /^(?:0|128)\.0\.0\.0$/.test(rest[0] ?? '') : length <= 1
  const isDropped = rest.some((word) =>
    ['blackhole', 'reject', 'null0'].some((keyword) => keyword.startsWith(word.toLowerCase())),
  )
  const isElsewhere = rest.some(
    (word, at) => namesVrf(rest.slice(at, at + 2)) || (word === 'table' && rest[at + 1] !== '254'),
  )
  return isWide && isDropped && !isElsewhere
}
