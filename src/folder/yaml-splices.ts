// Pure. Edits YAML at the positions that the parser reports. Printing a parsed document would also change the indentation,
// the quotes and the line ends of a user's file.
import {
  isMap,
  isNode,
  isScalar,
  type Node,
  type Pair,
  parseDocument,
  stringify,
  type YAMLMap,
} from 'yaml'

const startOf = ({ key }: Pair): number => (key as Node).range![0]
const endOf = ({ key, value }: Pair): number => ((value ?? key) as Node).range![1]

export const spliced = (text: string, from: number, to: number, part = ''): string =>
  text.slice(0, from) + part + text.slice(to)

const lineEndOf = (text: string): string => (text.includes('\r\n') ? '\r\n' : '\n')

/** A line end, and the spaces that lead to the column of this position. */
function breakTo(text: string, at: number): string {
  const before = text.slice(text.lastIndexOf('\n', at) + 1, at).replace(/^\ufeff/, '')
  return lineEndOf(text) + ' '.repeat(before.length)
}

export function withFirstPair(text: string, map: YAMLMap, pair: string): string {
  const [first] = map.items
  const start = first ? startOf(first) : map.range![0] + 1
  const gap = map.flow ? ', ' : breakTo(text, start)
  return spliced(text, start, start, first ? pair + gap : pair)
}

export function withoutPair(text: string, { items, flow }: YAMLMap, at: number): string {
  const [before, pair, after] = [items[at - 1], items[at]!, items[at + 1]]
  if (after) return spliced(text, startOf(pair), startOf(after))
  if (!before) return spliced(text, startOf(pair), endOf(pair), flow ? '' : '{}')
  const lineEnd = text.slice(0, startOf(pair)).trimEnd().length
  return spliced(text, flow ? endOf(before) : lineEnd, endOf(pair))
}

/** Sets one value, and adds the maps above it that are missing. Throws if something else stands in their place. */
export function withValueAt(text: string, path: readonly string[], value: string): string {
  const document = parseDocument(text)
  const [error] = document.errors
  if (error) throw error
  const edited = withValueBelow(text, { value: document.contents }, path, value)
  const result = parseDocument(edited)
  if (result.errors.length === 0 && result.getIn(path) === value) return edited
  throw new Error(`cannot set ${path.join('.')} without changing more`)
}

interface YamlPlace {
  /** Absent at the top of the document. */
  readonly key?: unknown
  readonly value: unknown
  readonly isInFlow?: boolean | undefined
}

/** Returns the text as it is if it has no place for the value. */
function withValueBelow(
  text: string,
  { key, value: node, isInFlow }: YamlPlace,
  path: readonly string[],
  value: string,
): string {
  const nested = path.reduceRight((inner: unknown, name) => ({ [name]: inner }), value)
  const block = stringify(nested, { version: '1.1', lineWidth: 0 }).trimEnd()
  if (isMap(node) && path.length > 0) {
    const pair = node.items.find((item) => isScalar(item.key) && item.key.value === path[0])
    if (pair) return withValueBelow(text, { ...pair, isInFlow: node.flow }, path.slice(1), value)
    if (node.flow) return withFirstPair(text, node, JSON.stringify(nested).slice(1, -1))
    const lines = `\n${block}`.replaceAll('\n', breakTo(text, startOf(node.items[0]!)))
    const end = endOfLastLine(text, node.range![1])
    return spliced(text, end, end, lines)
  }
  if (node === null && !key) {
    const gap = /(?:^\ufeff?|\n)$/.test(text) ? '' : lineEndOf(text)
    return text + gap + `${block}\n`.replaceAll('\n', lineEndOf(text))
  }
  const isEmpty = isScalar(node) && node.value === null
  if (!isNode(node) || (path.length > 0 && !isEmpty)) return text
  const [from, to] = node.range!
  const part = path.length > 0 || isInFlow ? JSON.stringify(nested) : block
  if (from < to) return spliced(text, from, to, part)
  // A missing value may have no spaces around it yet.
  const [before, after] = [text[from - 1] === ':' ? ' ' : '', text[to] === '#' ? ' ' : '']
  return spliced(text, from, to, before + part + after)
}

/** The range of a block map includes its last line end, if it has one. */
const endOfLastLine = (text: string, end: number): number =>
  text.slice(0, end).replace(/\r?\n$/, '').length
