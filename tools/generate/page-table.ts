// Pure. Writes generated tables into pages whose other text is written by hand.
import assert from 'node:assert/strict'

/** Replaces the text between `<!-- generated: NAME -->` and `<!-- end: NAME -->`. */
export function fillPage(page: string, name: string, text: string): string {
  const [begin, end] = [`<!-- generated: ${name} -->\n`, `<!-- end: ${name} -->\n`]
  const [before, rest] = page.split(begin)
  const [, after] = (rest ?? '').split(end)
  assert(before !== undefined && after !== undefined, `the page has no place for its ${name}`)
  return `${before}${begin}\n${text}\n${end}${after}`
}

export type TableRow = readonly string[]

export const markdownTable = (head: TableRow, rows: readonly TableRow[]): string =>
  [head, head.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`)
    .join('')
