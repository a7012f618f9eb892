// Pure. Finds what went wrong when a file became text. The decoder puts U+FFFD in the place of each byte that it cannot read,
// such as a Latin-1 "ü". That does no harm in a comment. In a value it does, also when an editor has saved the file since.
import { CST, Lexer } from 'yaml'

const REPLACEMENT = '\ufffd'

export const NO_TEXT = 'this is no text; unpack it if it is compressed, or save it as UTF-8'
export const DAMAGED_VALUE =
  'a value has a character that is not UTF-8, or U+FFFD in its place; correct it, and save the file as UTF-8'

/** Compressed files, and UTF-16 without a byte order mark, have a NUL near their start. No text has one. */
export const isBinary = (text: string): boolean => text.slice(0, 100).includes('\0')

/** Throws if a text anywhere in the value is damaged. The error names `file`, but no value, which may be a password. */
export function rejectDamaged(file: string, value: unknown): void {
  if (JSON.stringify(value).includes(REPLACEMENT)) throw new Error(`${file}: ${DAMAGED_VALUE}`)
}

/** The first line of YAML or JSON that is damaged outside a comment. */
export function damagedLineIn(text: string): number | undefined {
  if (!text.includes(REPLACEMENT)) return undefined
  let line = 1
  let previous = ''
  for (const token of new Lexer().lex(text)) {
    // The lexer announces a scalar, because the text of a block scalar may begin with # as well.
    const isComment = token.startsWith('#') && previous !== CST.SCALAR
    const at = isComment ? -1 : token.indexOf(REPLACEMENT)
    line += (at < 0 ? token : token.slice(0, at)).split('\n').length - 1
    if (at >= 0) return line
    previous = token
  }
  return undefined
}
