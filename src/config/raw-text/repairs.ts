// Pure. Changes a raw text so that FRR may take it although it rejects one line. The order of its lines, or a
// line that decides about no route, must not cost a user the whole text.
import { expendableLines, type SectionLine, sectionLines, withoutSettings } from './sections.ts'
import { type LineWords, mayBeginWith } from './texts.ts'

/** Undefined if no change is safe. */
export function repairText(text: string, rejected: number): string | undefined {
  const lines = sectionLines(text)
  const expendable = expendableLines(lines, rejected)
  if (expendable) return withoutSettings(text, expendable)
  const found = lines.find(({ line }) => line === rejected)
  if (found?.kind !== 'router' || !mayBeginWith(found.words, 'neighbor')) return undefined
  return withDeclarationsFirst(text, lines, found) ?? withinFamily(text, found)
}

const declares = (words: LineWords): boolean =>
  mayBeginWith(words, 'neighbor') && /^(?:remote-as|peer-group|interface)$/.test(words[2] ?? '')

/** The line names a neighbor or a peer group that a later line of the same router declares. */
function withDeclarationsFirst(
  text: string,
  lines: readonly SectionLine[],
  { line: rejected, start, words }: SectionLine,
): string | undefined {
  const headers = new Map(lines.map(({ line, words }) => [line, words.join(' ')]))
  const name = declares(words) ? words.at(-1) : words[1]
  const later = lines
    .filter((some) => some.line > rejected && declares(some.words) && some.words[1] === name)
    .filter((some) => headers.get(some.start) === headers.get(start))
    .map(({ line }) => line - 1)
  if (later.length === 0) return undefined
  const written = text.split('\n')
  return written
    .filter((_line, at) => !later.includes(at))
    .toSpliced(start, 0, ...later.map((at) => written[at]!))
    .join('\n')
}

/** Outside an address family, FRR takes all other settings of a family for IPv4 unicast. */
const ONLY_IN_FAMILY = /^(?:soo|\S*addpath-\S+|dampening|nexthop-local|maximum-prefix-out)$/

function withinFamily(text: string, { line, words, isNested }: SectionLine): string | undefined {
  if (isNested || !ONLY_IN_FAMILY.test(words[2] ?? '')) return undefined
  const inFamily = `address-family ipv4 unicast\n${words.join(' ')}\nexit-address-family`
  return text
    .split('\n')
    .with(line - 1, inFamily)
    .join('\n')
}
