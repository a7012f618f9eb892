// A thing has one name in the pages, in `--help` and in messages, so that readers find it by searching.
import { literalsOf, read } from '../source.ts'

/** Each pattern with the word to write instead. A blank also stands for a line break. */
const WORDS: readonly (readonly [RegExp, string])[] = [
  [/\bdefinitions?\b(?! of)/i, 'CRD'],
  [/\bmarks\b/i, 'communities'],
  [/\bkey of the (?:speakers' )?gossip\b|\bgossip key\b/i, 'memberlist key'],
  [/\brights\b/i, 'permissions'],
  [/\b(?:prefers?|takes?|learns?|loses?) (?:other|another|better|shorter|two) ways?\b/i, 'paths'],
  [/\b(?:of|two|three|four|other|all) makes\b/i, 'vendors'],
  [/\bmend(?:s|ed|ing)?\b/i, 'fix'],
  [/\banew\b/i, 'again'],
  [/\bat last\b/i, 'finally'],
  [/\bway back\b/i, 'roll back'],
  [/, for (?:it|they|nobody|that)\b/, 'because'],
  [
    /, for (?:(?!(?:example|instance|each|every|it|they|nobody|that|which|who|when|where)\b)[\w'-]+ ){1,3}(?:is|are|was|has|have|can|cannot|would|needs|does|must|comes)\b/,
    'because',
  ],
  [/\bas it (?:has to|ought to|should) be\b/i, 'expected'],
  [/\b(?:ours|theirs)\b/i, "the owner's name: Ferrule's, the router's"],
  [
    /\b(?:is|are|was|were|be|been|being|not) told\b(?! to\b)|\btold of\b|\btells(?: of|[.,;])/i,
    'reports, sends',
  ],
  [/\bwhoever\b|\bwho asks\b/i, 'the client, or anyone'],
  [/\bshall\b/i, 'must, should, or the present tense'],
  [/(?<!\$|-|BGP )\broles?\b/, 'controller or speaker; Role for the Kubernetes object'],
  [/\b(?:some|no)body\b/i, 'the person or program that acts'],
  [/\b(?:takes?|taken) back\b/i, 'revert'],
  [/\btaken,? with a warning\b/i, 'accepted'],
  [/\bcards?\b/i, 'interface'],
  [
    /\bcounts(?:[.,;:]|$| (?:only|for|after|at once|within|until|while|as written)\b)/,
    'applies, wins, is used',
  ],
  [/\btold to end\b|\bPods? (?:ends?|has ended|begins to end)\b/, 'terminates, gets SIGTERM'],
  [/\bmistakes?\b/i, 'error'],
  [/\bobjects join\b|\bjoins? (?:these|the) objects\b/i, 'are merged'],
  [/\bcluster address(?:es)?\b/i, 'ClusterIP'],
  [/\bhears?\b/i, 'reaches'],
  [/\byou answer for\b/i, 'at your own risk'],
  [/\bmostly soon\b/i, 'the figure'],
  [/\buses? (?:it|them) on[.,;]/i, 'keep using it'],
  [/\bunasked\b/i, 'gratuitous'],
]

/** Log lines and the output of `check` keep these words, because scripts search for them. Pages quote them as code. */
const PAGE_WORDS: typeof WORDS = [
  [
    /\b(?:a|an?other|each|every|one|the|first|next|last|no|failed|its) pass\b|\b(?:of|and|for|separate|two|all|failed) passes\b/i,
    'reconciliation',
  ],
  [/\b(?:problems?|faults?)\b/i, 'error, or failure'],
]

/** "What is withdrawn is reported" makes readers search for the verb. "What the node learns." describes a field. */
const RELATIVE = /^(?:Who|Whoever|Whom|Whose|What|Whatever) [a-z].* .* .* .* .* .*[.:;]$/

/** Describes each wrong word of a page, or of the messages in a source file. */
export const wrongWords = (path: string): string[] =>
  path.endsWith('.md')
    ? paragraphsOf(read(path)).flatMap((text) => wrongWordsIn(text, [...WORDS, ...PAGE_WORDS]))
    : literalsOf(read(path)).flatMap((text) => wrongWordsIn(text))

/** Each paragraph, list item and row of a table on one line, without code. */
export const paragraphsOf = (markdown: string): string[] =>
  markdown
    .replaceAll(/^( *)```.*?^\1```$/gms, '')
    .replaceAll(/<!-- differs: .* -->/g, '')
    .replaceAll(/`[^`]*`/g, 'CODE')
    .split(/\n(?=\s*(?:\n|[|#]|[-*] |\d+\. ))/)
    .map((paragraph) => paragraph.replaceAll(/\s+/g, ' ').trim())

export function wrongWordsIn(text: string, words = WORDS): string[] {
  const wrong = words.flatMap(([pattern, right]) =>
    [...text.matchAll(new RegExp(pattern, `g${pattern.flags}`))].map(({ 0: found, index }) => {
      const around = text.slice(Math.max(0, index - 30), index + found.length + 30)
      return `"${found}" in "…${around}…": write ${right}`
    }),
  )
  const late = text.split(/(?<=[.:;?!]) /).filter((sentence) => RELATIVE.test(sentence))
  return [...wrong, ...late.map((sentence) => `"${sentence}": begin with the subject`)]
}
