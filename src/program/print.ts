// The one way by which commands print text from objects. Other people write these objects: none may send commands to
// the terminal, reverse a line, or fill the screen.

/** Longer lines lose their middle. FRR's lines, the longest that people need, have at most as many characters. */
const LINE_MAX = 4_096

/** For people. */
export function print(text: string): void {
  process.stdout.write(`${safeLines(text)}\n`)
}

/** For programs, such as JSON: nothing is cut, and an escaped character means the same. */
export function printData(text: string): void {
  process.stdout.write(`${withoutControls(text)}\n`)
}

/** To standard error, for warnings and progress. */
export function warn(text: string): void {
  process.stderr.write(`${safeLines(text)}\n`)
}

const safeLines = (text: string): string =>
  text
    .split('\n')
    .map((line) => withoutControls(shortened(line)))
    .join('\n')

/** For a value inside a line or a table: a line break in it could look like a line of Ferrule. */
export const oneLine = (text: string): string => shortened(text.replace(/[\r\n]+/g, ' '))

/** Keeps both ends. */
const shortened = (line: string): string =>
  line.length <= LINE_MAX ? line : `${line.slice(0, LINE_MAX / 2)}…${line.slice(-LINE_MAX / 2)}`

/** Escapes the characters that a terminal executes, and those that change the direction of text, as JSON does. */
export const withoutControls = (text: string): string =>
  text.replace(
    /(?![\n\t])[\p{Cc}\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
