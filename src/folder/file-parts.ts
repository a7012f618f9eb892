// Pure. Splits the text of a file into its documents, and a List into its items. A change in a list of 5,000 objects then
// costs one object, and a problem has the line of its own object.
import { isMap, parseDocument } from 'yaml'

/** A line that starts with `---` always starts a document (YAML 1.2 §9.1.4), also in JSON text. */
export function partsOf(text: string): FilePart[] {
  // A directive (`%TAG`) belongs to the next document. Files with directives are rare, and parsed as a whole.
  if (/^%/m.test(text)) return [{ text, line: 1 }]
  return withLines(text.split(/^(?=---(?:\s|$))/m), 1).flatMap((part) =>
    /^\s*\{/.test(part.text) ? splitJson(part) : splitList(part),
  )
}

export interface FilePart {
  readonly text: string
  readonly line: number
}

function withLines(texts: readonly string[], first: number): FilePart[] {
  let line = first
  return texts.map((text) => {
    const part = { text, line }
    line += lineBreaksIn(text)
    return part
  })
}

/** JSON objects may follow each other in one file, as `kubectl` allows. */
function splitJson(document: FilePart): FilePart[] {
  const texts = objectsFrom(document.text, 0)
  if (texts.some((text, at) => at % 2 === 0 && text.trim() !== '')) return [document]
  return oddOnes(withLines(texts, document.line)).flatMap(splitJsonList)
}

/** Splits a List, as `kubectl get -o json` prints it. Returns the document itself if it is none, or if it is broken. */
function splitJsonList(document: FilePart): FilePart[] {
  const { text, line } = document
  const start = /^[ \t]*"items": *\[\n(?=[ \t]*\{)/m.exec(text)
  if (!start) return [document]
  const texts = objectsFrom(text, start.index + start[0].length)
  const list = parseJson(texts.filter((_, at) => at % 2 === 0).join('0'))
  const { apiVersion, kind, items } = (list ?? {}) as Record<string, unknown>
  const isSplit = Array.isArray(items) && items.every((item) => item === 0)
  if (!isSplit || typeof kind !== 'string' || !kind.endsWith('List')) return [document]
  const parts = oddOnes(withLines(texts, line))
  if (kind === 'List') return parts
  // The items of a ServiceList are Services of its version. Where an item says so itself, its own words come last and count.
  const type = JSON.stringify({ apiVersion, kind: kind.slice(0, -'List'.length) }).slice(0, -1)
  return parts.map((part) => ({ ...part, text: `${type},${part.text.slice(1)}` }))
}

const oddOnes = <T>(list: readonly T[]): T[] => list.filter((_, at) => at % 2 === 1)

/** Cuts out the JSON objects that follow each other from a place: the text before the first, the first, the text between, … */
function objectsFrom(text: string, from: number): string[] {
  const texts: string[] = []
  let cut = 0
  for (let start = nextObject(text, from); start >= 0; start = nextObject(text, cut)) {
    const end = endOfObject(text, start)
    if (end < 0) break
    texts.push(text.slice(cut, start), text.slice(start, end))
    cut = end
  }
  return [...texts, text.slice(cut)]
}

function nextObject(text: string, from: number): number {
  let at = from
  while (' \n\t,'.includes(text[at] ?? '.')) at++
  return text[at] === '{' ? at : -1
}

/** Looks only at brackets and quotes. Returns -1 if the object does not end. */
function endOfObject(text: string, start: number): number {
  SIGNS.lastIndex = start
  let depth = 0
  for (let found = SIGNS.exec(text); found; found = SIGNS.exec(text)) {
    const sign = found[0]
    if (sign === '"') SIGNS.lastIndex = endOfQuote(text, found.index)
    else if (sign === '{' || sign === '[') depth++
    else if (--depth === 0) return found.index + 1
  }
  return -1
}
const SIGNS = /["{}[\]]/g

function endOfQuote(text: string, start: number): number {
  let end = start
  do end = text.indexOf('"', end + 1)
  while (end >= 0 && isEscaped(text, end))
  return end < 0 ? text.length : end + 1
}

function isEscaped(text: string, at: number): boolean {
  let first = at
  while (text[first - 1] === '\\') first--
  return (at - first) % 2 === 1
}

/** Undefined when the text is no JSON. It may still be YAML that looks like JSON. */
export function parseJson(text: string): unknown {
  if (!/^\s*[[{]/.test(text)) return undefined
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/**
 * Splits a List, as `kubectl get -o yaml` prints it, into its items: a syntax tree of the whole List would take a hundred
 * times the memory of its text. Returns the document itself if it is no such List, or if an item refers to another one.
 */
function splitList(document: FilePart): FilePart[] {
  const { text, line } = document
  const [start, again] = text.matchAll(/^items:[ \t]*\n(?= *- )/gm)
  if (!start || again || ANCHOR.test(text)) return [document]
  const from = start.index + start[0].length
  const indent = /^ */.exec(text.slice(from, from + 80))![0]
  const length = text.slice(from).search(END_OF_BLOCK)
  const to = length < 0 ? text.length : from + length
  const rest = `${text.slice(0, start.index)}items: []\n${text.slice(to)}`
  // The items of a ServiceList may have no type of their own.
  if (!isListWithoutItems(rest) || !TYPE.test(text.slice(from, to))) return [document]
  const items = text.slice(from, to).split(new RegExp(`^(?=${indent}- )`, 'm'))
  return withLines(items, line + lineBreaksIn(text.slice(0, from)))
}

/** In characters. A syntax tree takes a hundred times the memory of its text. */
export const DOCUMENT_MAX = 8 * 1024 * 1024
/** An anchor, like `key: &name`. */
const ANCHOR = /(?:^|[-:,[{]) *&[^\s&]/m
const TYPE = /^[- ]+apiVersion:/m
/** The next key of the document. */
const END_OF_BLOCK = /^(?!-\s)[^\s#]/m

function isListWithoutItems(text: string): boolean {
  if (text.length > DOCUMENT_MAX) return false
  const document = parseDocument(text, { prettyErrors: false })
  const kind = document.errors.length === 0 && isMap(document.contents) && document.get('kind')
  return typeof kind === 'string' && kind.endsWith('List')
}

export function lineBreaksIn(text: string): number {
  let count = 0
  for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) count++
  return count
}
