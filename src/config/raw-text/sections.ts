// Pure. Divides a raw text into sections, such as a router or an entry of a route-map, to decide which lines the rest can do
// without. Only FRR knows the real contexts. In doubt a line stays in the section before it.
import { type LineWords, mayBeginWith, splitLines, type TextLine, withoutLines } from './texts.ts'

/** `other`: a context that says nothing about BGP, such as an interface. `top`: a line outside all contexts. */
export type SectionKind = 'router' | 'route-map' | 'bfd' | 'other' | 'top'

export interface SectionLine extends TextLine {
  readonly kind: SectionKind
  /** The number of the section's first line. */
  readonly start: number
  /** The line stands in an address family, or in a profile or peer of BFD. */
  readonly isNested: boolean
  /** The first line of the section that this line ends without an `exit`. */
  readonly ends: number | undefined
}

export function sectionLines(text: string): SectionLine[] {
  let open: Pick<SectionLine, 'kind' | 'start'> | undefined
  let isNested = false
  return splitLines(text).map(({ line, words }) => {
    const kind = kindOpenedBy(words)
    const isOutside = kind !== undefined || (open !== undefined && standsOutside(words, open.kind))
    const ends = isOutside ? open?.start : undefined
    if (isOutside) {
      open = kind && { kind, start: line }
      isNested = false
    }
    const section = open ?? { kind: 'top', start: line }
    const [first = ''] = words
    if (/^(end|exit-vrf)$/.test(first) || (/^(exit|quit)$/.test(first) && !isNested))
      open = undefined
    if (/^(exit|quit)/.test(first)) isNested = false
    else if (opensNested(words)) isNested = true
    return { line, words, isNested, ends, ...section }
  })
}

const OTHER_OPENER =
  /^(?:(?:int\w*|vrf|line|router|key|nexthop-group|pbr-map|l2vpn|pseudowire) |(?:rpki|segment-routing|mpls ldp)$)/

function kindOpenedBy(words: LineWords): SectionKind | undefined {
  const line = words.join(' ')
  const isEntry = ['permit', 'deny'].some((action) => mayBeginWith(words.slice(2), action))
  if (words.length === 4 && isEntry && mayBeginWith(words, 'route-map')) return 'route-map'
  if (mayBeginWith(words, 'router', 'bgp')) return 'router'
  if (line === 'bfd') return 'bfd'
  return OTHER_OPENER.test(line) ? 'other' : undefined
}

const opensNested = (words: LineWords): boolean =>
  ['address-family', 'profile', 'peer'].some((keyword) => mayBeginWith(words, keyword))

const LIST = /^(?:no )?(?:(?:ip |ipv6 )?(?:prefix|access)-list|bgp (?:as-path|\S*community-list)) /
const OF_TOP =
  /^(?:no )?(?:ip|ipv6|log|hostname|domainname|debug|service|frr|password|enable|mpls|zebra) /

/** FRR leaves a context for a line that it does not know there. An interface and a VRF have lines with `ip`, too. */
function standsOutside(words: LineWords, kind: SectionKind): boolean {
  const line = words.join(' ')
  if (kind === 'route-map' && /^(?:neighbor|network|redistribute) /.test(line)) return true
  return LIST.test(line) || (kind !== 'other' && OF_TOP.test(line))
}

const OF_POLICY =
  /^(?:no )?(?:bgp|match|set|router) |(?:^| )(?:permit|deny|route-map|\S+-list)(?: |$)/

/** Without such a line, a peer may get routes or attributes that the text keeps from it. */
function decidesRoutes({ kind, words }: SectionLine): boolean {
  if (kind === 'top') return OF_POLICY.test(words.join(' '))
  return kind === 'router' || kind === 'route-map' || (kind === 'bfd' && opensNested(words))
}

/** The numbers of this line and of those that belong to it. Undefined if the rest of the text must not run without them. */
export function expendableLines(lines: readonly SectionLine[], line: number): number[] | undefined {
  const found = lines.find((some) => some.line === line)
  if (found && decidesRoutes(found)) return undefined
  return [line, ...lines.filter(({ start }) => start === line).map((inner) => inner.line)]
}

/** A line that ends a section leaves an `exit` behind. Otherwise later lines would join that section. */
export function withoutSettings(text: string, skipped: readonly number[]): string {
  const written = withoutLines(text, skipped).split('\n')
  const gone = new Set(skipped)
  const lines = sectionLines(text)
  for (const [at, { line, ends }] of lines.entries()) {
    if (!gone.has(line) || ends === undefined || gone.has(ends)) continue
    written[line - 1] = lines[at - 1]!.isNested ? 'exit\nexit' : 'exit'
  }
  return written.join('\n')
}
