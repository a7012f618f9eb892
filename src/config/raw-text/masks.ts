// Pure. Masks FRR's configuration for every place but frr.conf. No pattern finds each password: its keyword may be misspelt,
// abbreviated or missing. So a line is shown only up to the first word that is not known to be harmless.
import { MASK } from '../../api/fields/secret.ts'
import { parseAddress } from '../../net/address.ts'
import {
  BEFORE_KEYWORD,
  BEFORE_NAME,
  BEFORE_NUMBER,
  BEFORE_NUMBERS,
  BEFORE_SECRET,
  BEFORE_TEXT,
} from './keywords.ts'
import { type LineWords, splitWords } from './texts.ts'

const WITH_VALUE = BEFORE_NAME.union(BEFORE_NUMBER).union(BEFORE_NUMBERS)
const ENDING = BEFORE_SECRET.union(BEFORE_TEXT).union(new Set(['!', '#']))
const KEYWORDS = BEFORE_KEYWORD.union(WITH_VALUE).union(ENDING)

const NUMBER = /^[\d:.^$_*+?|()[\]-]+$/

const isAddress = (word: string): boolean =>
  parseAddress(word.replace(/\/\d{1,3}$/, '')) !== undefined

interface LineReading {
  /** The number of words before the first one that may be a secret. */
  readonly harmless: number
  /** The positions of the names among these words. */
  readonly names: readonly number[]
}

function readLine(words: LineWords): LineReading {
  const names: number[] = []
  let numbersLeft = 0
  for (const [at, word] of words.entries()) {
    if (ENDING.has(word)) return { harmless: at + 1, names }
    if (KEYWORDS.has(word)) numbersLeft = numbersAfter(word)
    else if (isAddress(word)) continue
    else if (isName(words, at)) names.push(at)
    else if (!NUMBER.test(word) || numbersLeft-- <= 0) return { harmless: at, names }
  }
  return { harmless: words.length, names }
}

function numbersAfter(keyword: string): number {
  if (BEFORE_NUMBERS.has(keyword)) return Number.POSITIVE_INFINITY
  return BEFORE_NUMBER.has(keyword) ? 1 : 0
}

/** A setting follows the name of a neighbor. In `neighbor WORD 192.0.2.1`, the word is something else. */
function isName(words: LineWords, at: number): boolean {
  const before = words[at - 1] ?? ''
  if (!BEFORE_NAME.has(before)) return false
  return before !== 'neighbor' || KEYWORDS.has(words[at + 1] ?? '')
}

const isHarmless = (words: LineWords, { harmless }: LineReading): boolean =>
  harmless === words.length && !ENDING.has(words.at(-1)!)

/**
 * For one line or many, which keep their numbers. The words of a line with a secret may be in a wrong order, as in
 * `neighbor SECRET password 192.0.2.1`. So such a line keeps only the names that a harmless line has as well.
 */
export function withoutSecrets(text: string): string {
  const lines = text.split('\n').map((written) => {
    const words = splitWords(written)
    return { written, words, reading: readLine(words) }
  })
  const known = new Set(
    lines
      .filter(({ words, reading }) => isHarmless(words, reading))
      .flatMap(({ words, reading }) => reading.names.map((at) => words[at])),
  )
  const masked = lines.map(({ written, words, reading }) => {
    if (words[0] === '' || isHarmless(words, reading)) return written
    const shown = words
      .slice(0, reading.harmless)
      .map((word, at) => (reading.names.includes(at) && !known.has(word) ? MASK : word))
    if (shown.length < words.length) shown.push(MASK)
    return written.slice(0, written.search(/\S/)) + shown.join(' ')
  })
  return masked.join('\n')
}

/** A line behind the openers of its contexts, for messages. */
export const placeWithoutSecrets = (path: readonly string[], line: string): string =>
  [...path, line].map(withoutSecrets).join(' / ')

/** A shorter word is part of many others. */
const PART_MIN = 4

/** FRR's answer to a line may repeat the line, or some of its words, also between signs of its own. */
export function answerWithoutSecrets(answer: string, line: string): string {
  const shown = withoutSecrets(line)
  const hidden = [...new Set(splitWords(line)).difference(new Set(splitWords(shown)))]
  const isHidden = (word: string): boolean =>
    hidden.some((secret) =>
      secret.length < PART_MIN
        ? word.replaceAll(/^["'[(]|["'\]),.:]$/g, '') === secret
        : word.includes(secret),
    )
  return answer
    .replaceAll(line, () => shown)
    .replaceAll(/\S+/g, (word) => (isHidden(word) ? MASK : word))
}

/**
 * The text by which a log would give the secret of this line away: the secret if its place is certain, or else the whole line.
 * No daemon gets a comment, or logs a description.
 */
export function secretOf(line: string): string | undefined {
  const words = splitWords(line)
  const { harmless } = readLine(words)
  const last = words[harmless - 1] ?? ''
  if (harmless === words.length || /^[!#]/.test(words[0]!) || BEFORE_TEXT.has(last))
    return undefined
  const rest = words.slice(harmless)
  // Of `neighbor SECRET password 192.0.2.1`, the address must stay readable elsewhere.
  return (BEFORE_SECRET.has(last) && !rest.every(isAddress) ? rest : words).join(' ')
}
