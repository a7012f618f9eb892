// Pure. Fits tables to the width of a terminal, colours them, and redraws them in place for `ferrule status
// --watch`. Columns shrink until the table fits; a cut text ends with an ellipsis. Lines never wrap.
import type { WriteStream } from 'node:tty'

export type TextTone = 'good' | 'bad' | 'faint' | 'title'
export interface TextSpan {
  readonly text: string
  readonly tone?: TextTone | undefined
}
export type TerminalLine = readonly TextSpan[]

export interface TableColumn {
  readonly title: string
  /** Other columns shrink first once this one is so narrow. */
  readonly least?: number
}
export type TableCell = string | TextSpan

const GAP = 2
const LEAST = 6
const ELLIPSIS = '…'

/** Leaves out columns without any content, except the first. */
export function fitTable(
  columns: readonly TableColumn[],
  rows: readonly (readonly TableCell[])[],
  width: number,
): TerminalLine[] {
  const body = rows.map((row) => columns.map((_, at) => spanOf(row[at] ?? '')))
  const isUsed = (at: number) => at === 0 || body.some((row) => row[at]!.text !== '')
  const used = columns.map((_, at) => at).filter(isUsed)
  const header = columns.map(({ title }): TextSpan => ({ text: title, tone: 'faint' }))
  const lines = [header, ...body].map((row) => used.map((at) => row[at]!))
  const natural = used.map((_, at) => Math.max(...lines.map((line) => lengthOf(line[at]!.text))))
  const least = used.map((at) => columns[at]!.least ?? LEAST)
  const widths = narrowed(natural, least, width)
  return lines.map((line) => fitLine(padded(line, widths), width))
}

/** Shrinks the widest column first, so that short columns stay complete. */
function narrowed(natural: readonly number[], least: readonly number[], width: number): number[] {
  const widths = [...natural]
  const total = () => widths.reduce((sum, width) => sum + width, GAP * (widths.length - 1))
  while (total() > width) {
    const spare = widths.map((width, at) => (width > least[at]! ? width : 0))
    const widest = Math.max(...spare)
    if (widest === 0) break
    widths[spare.indexOf(widest)]! -= 1
  }
  return widths
}

const padded = (line: TerminalLine, widths: readonly number[]): TerminalLine =>
  line.map(({ text, tone }, at): TextSpan => {
    const fitted = cut(text, widths[at]!)
    const isLast = at === line.length - 1
    return {
      text: isLast ? fitted : fitted + ' '.repeat(widths[at]! - lengthOf(fitted) + GAP),
      tone,
    }
  })

/** Cuts a line to the width. */
export function fitLine(line: TerminalLine, width: number): TerminalLine {
  let left = width
  const fitted: TextSpan[] = []
  const total = line.reduce((sum, { text }) => sum + lengthOf(printable(text)), 0)
  for (const { text, tone } of line) {
    const safe = printable(text)
    // The ellipsis goes into the span that reaches the edge.
    const isCut = total > width && lengthOf(safe) >= left
    const part = isCut ? cut(`${safe}${ELLIPSIS}`, left) : safe
    if (part !== '') fitted.push(tone === undefined ? { text: part } : { text: part, tone })
    left -= lengthOf(part)
    if (left <= 0) break
  }
  return fitted
}

/** Cuts to the height. The last line then says how many lines are missing. */
export function fitHeight(lines: readonly TerminalLine[], height: number): TerminalLine[] {
  if (lines.length <= height) return [...lines]
  const kept = lines.slice(0, Math.max(0, height - 1))
  return [
    ...kept,
    [{ text: `${ELLIPSIS} ${lines.length - kept.length} lines more`, tone: 'faint' }],
  ]
}

const CODES: Readonly<Record<TextTone, string>> = { good: '32', bad: '31', faint: '2', title: '1' }

export function paint(line: TerminalLine, hasColor: boolean): string {
  const texts = line.map(({ text, tone }) =>
    hasColor && tone ? `\u001b[${CODES[tone]}m${text}\u001b[0m` : text,
  )
  return hasColor ? texts.join('') : texts.join('').trimEnd()
}

const spanOf = (cell: TableCell): TextSpan => {
  const { text, tone } = typeof cell === 'string' ? { text: cell, tone: undefined } : cell
  return { text: printable(text), tone }
}

/** Removes control characters, which a terminal would execute, and characters that reverse the text. */
export const printable = (text: string): string =>
  text.replace(/[\p{Cc}\u200e\u200f\u202a-\u202e\u2066-\u2069]+/gu, ' ')

const lengthOf = (text: string): number => [...text].length

function cut(text: string, width: number): string {
  const letters = [...text]
  if (letters.length <= width) return text
  return width <= 0 ? '' : `${letters.slice(0, width - 1).join('')}${ELLIPSIS}`
}

export type TerminalStream = Pick<WriteStream, 'columns' | 'rows' | 'write'>

const HIDE_CURSOR = '\u001b[?25l'
const SHOW_CURSOR = '\u001b[?25h'
// While a window shrinks, lines are too long for a moment. They must not wrap and move the others.
const NO_WRAP = '\u001b[?7l'
const WRAP = '\u001b[?7h'
const CLEAR = '\u001b[2J'
const HOME = '\u001b[H'
const CLEAR_LINE = '\u001b[K'
const CLEAR_BELOW = '\u001b[J'

/** For a terminal that does not report its size. */
const COLUMNS = 80
const ROWS = 24

export class Screen implements Disposable {
  readonly #terminal: TerminalStream
  readonly #hasColor: boolean

  constructor(terminal: TerminalStream, hasColor: boolean) {
    this.#terminal = terminal
    this.#hasColor = hasColor
    terminal.write(HIDE_CURSOR + NO_WRAP + CLEAR)
  }

  draw(layout: (columns: number) => readonly TerminalLine[]): void {
    // Read the size each time, because the user may resize the window.
    const { columns = COLUMNS, rows = ROWS } = this.#terminal
    const lines = fitHeight(layout(columns), rows)
    const text = lines.map((line) => paint(line, this.#hasColor) + CLEAR_LINE).join('\n')
    this.#terminal.write(HOME + text + CLEAR_BELOW)
  }

  [Symbol.dispose](): void {
    this.#terminal.write(`${WRAP}${SHOW_CURSOR}\n`)
  }
}
