// Pure. Breaks text into lines for a terminal.
import { oneLine } from './print.ts'

export const PARAGRAPH_WIDTH = 100

/** Breaks lines between words. A word that is longer than a line gets a line of its own. */
export function wrapText(paragraph: string, width: number): string[] {
  const lines: string[] = []
  for (const word of paragraph.split(/\s+/).filter(Boolean)) {
    const last = lines.at(-1)
    if (last !== undefined && last.length + 1 + word.length <= width) {
      lines[lines.length - 1] = `${last} ${word}`
    } else lines.push(word)
  }
  return lines
}

/** Indents all lines but the first by two more columns. */
export function hanging(text: string, indent: number): string[] {
  const [first = '', ...more] = wrapText(oneLine(text), PARAGRAPH_WIDTH - indent - 2)
  const margin = ' '.repeat(indent)
  return [margin + first, ...more.map((line) => `${margin}  ${line}`)]
}

export const listItem = (text: string): string[] => hanging(text, 2)
