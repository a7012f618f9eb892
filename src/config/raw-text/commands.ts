// Pure. Lines of raw text that are commands of vtysh, and no settings. Texts that users copy from a terminal have them.
// vtysh would run them, so FRR gets a comment instead.
import { type SectionKind, sectionLines } from './sections.ts'
import {
  type LineFault,
  type LineWords,
  mayBeginWith,
  splitLines,
  splitWords,
  withoutLines,
} from './texts.ts'

/** FRR takes the rest of a longer line for a line of its own. */
const LINE_BYTES_MAX = 4_094

/** vtysh runs some of these itself, even when it only checks a file. After one `exit` too many, vtysh 8.4 runs all of them. */
const COMMANDS = [
  ...['do', 'output', 'find', 'list', 'copy', 'write', 'show', 'clear', 'configure', 'terminal'],
  ...['ping', 'traceroute', 'mtrace', 'ssh', 'telnet', 'start-shell', 'watchfrr', 'mgmt'],
  ...['XFRR_start_configuration', 'XFRR_end_configuration'],
]

const commandOf = (words: LineWords): string | undefined =>
  COMMANDS.find((command) => mayBeginWith(words, command))

export function whyNoConfiguration(line: string): string | undefined {
  if (Buffer.byteLength(line) > LINE_BYTES_MAX) {
    return `the line is longer than the ${LINE_BYTES_MAX} bytes that FRR reads; divide it`
  }
  if (/\0|\r./s.test(line.trimEnd())) return 'the line has a NUL or a carriage return; remove it'
  const command = commandOf(splitWords(line))
  if (command === undefined) return undefined
  return `"${command}" is a command, not a setting; remove the line, or write its first word in full`
}

/** Other lines of a session with vtysh. */
const OF_SESSION =
  /^(?:enable|(?:sudo )?vtysh|Building configuration\.\.\.|Current configuration:)$/

/** The first letters of a command may also be those of a setting, as in `con 20` and `wr 64`. */
function isSurelyCommand(words: LineWords): boolean {
  const line = words.join(' ')
  if (OF_SESSION.test(line) || /^(?:do |sho? \S|con? t|wri?(?: [a-z]|$))/.test(line)) return true
  return words[0]!.length > 3 && commandOf(words) !== undefined
}

export const warningsOnCommands = (text: string): LineFault[] =>
  splitLines(text)
    .filter(({ words }) => isSurelyCommand(words))
    .map(({ line }) => ({
      line,
      code: 'raw-no-configuration',
      message: 'this is a command, not a setting, so Ferrule skips it; remove the line',
      severity: 'warning',
    }))

/** The settings that begin like a command. */
const SETTINGS: { readonly [Kind in SectionKind]?: readonly string[] } = {
  'route-map': ['match', 'set', 'description', 'on-match', 'continue'],
  router: ['coalesce-time', 'distance', 'maximum-paths', 'write-quanta'],
  bfd: ['shutdown', 'transmit-interval'],
}

/** The text for FRR, with the same line numbers: without commands, and without the blanks of web pages, which FRR takes for letters. */
export function textForFrr(written: string): string {
  const commands = warningsOnCommands(written).map(({ line }) => line)
  const text = withoutLines(written, commands).replaceAll(/[^\S \t\r\n]/g, ' ')
  const lines = text.split('\n')
  for (const { line, kind, words } of sectionLines(text)) {
    const setting = commandOf(words) && SETTINGS[kind]?.find((word) => mayBeginWith(words, word))
    if (setting) lines[line - 1] = lines[line - 1]!.replace(words[0]!, setting)
  }
  return lines.join('\n')
}
