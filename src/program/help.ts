// Prints `--help` from the same tables that parse the flags, so that the two always agree.
import { type Flag, type FlagTable, isBooleanFlag, spellingsOf } from './flags.ts'

/** A command's description of itself. */
export interface CommandHelp {
  /** The text after `ferrule`, such as `check --objects DIR [flags]`. */
  readonly usage: string
  /** One paragraph about the purpose of the command. */
  readonly about: string
  readonly flags: FlagTable
}

const WIDTH = 96
const INDENT = 6

export function printHelp({ usage, about, flags }: CommandHelp, program = 'ferrule'): string {
  const lines = [`Usage: ${program} ${usage}`, '', ...wrapText(about, WIDTH)]
  if (Object.keys(flags).length > 0) lines.push('', 'Flags:')
  for (const [name, flag] of Object.entries(flags)) lines.push(...printFlag(name, flag))
  return `${lines.join('\n')}\n`
}

function printFlag(name: string, flag: Flag<unknown>): string[] {
  const names = spellingsOf(name, flag)
  const sentence = [flag.about, defaultText(flag)].filter(Boolean).join(' ')
  const body = wrapText(sentence, WIDTH - INDENT).map((line) => ' '.repeat(INDENT) + line)
  return [`  ${names.join(', ')}${isBooleanFlag(flag) ? '' : ` ${flag.value}`}`, ...body]
}

function defaultText({ fallback, env }: Flag<unknown>): string {
  const text = fallback === false ? '' : String(fallback)
  const facts = [
    ...(text === '' ? [] : [`default ${text}`]),
    ...(env.length > 0 ? [`environment ${env.join(', ')}`] : []),
  ]
  return facts.length > 0 ? `(${facts.join('; ')})` : ''
}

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
