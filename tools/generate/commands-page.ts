// Renders docs/reference/commands.md from the tables that parse the flags, so that the page cannot differ from `--help`.

import { COMMANDS } from '../../src/cmd/commands.ts'
import { type Flag, isBooleanFlag, spellingsOf } from '../../src/program/flags.ts'
import type { CommandHelp } from '../../src/program/help.ts'
import { markdownTable, type TableRow } from './page-table.ts'

export async function renderCommands(): Promise<string> {
  const sections = await Promise.all(
    [...COMMANDS].map(
      async ([name, { load }]) => `## ${name}\n\n${renderHelp((await load()).help)}`,
    ),
  )
  return `# Commands

Each command prints its own flags with \`--help\`. As with MetalLB, a flag may have one dash or two, and its value may follow
after \`=\` or a blank. A flag without a placeholder is a switch. An environment variable replaces the default.

${[...COMMANDS.keys()].map((name) => `[${name}](#${name})`).join(' · ')}

${sections.join('\n')}`
}

function renderHelp(help: string | CommandHelp): string {
  if (typeof help === 'string') return `\`\`\`text\n${help.trimEnd()}\n\`\`\`\n`
  const about = `\`${help.usage}\`\n\n${help.about}\n`
  const rows = Object.keys(help.flags)
    .toSorted()
    .map((key) => rowOf(key, help.flags[key]!))
  if (rows.length === 0) return about
  return `${about}\n${markdownTable(['flag', 'default', 'environment', 'meaning'], rows)}`
}

function rowOf(key: string, flag: Flag<unknown>): TableRow {
  const value = isBooleanFlag(flag) ? '' : ` ${flag.value}`
  const initial = flag.fallback === false ? '' : String(flag.fallback)
  return [
    spellingsOf(key, flag)
      .map((name) => `\`${name}${value}\``)
      .join(', '),
    initial === '' ? '' : `\`${initial}\``,
    flag.env.map((name) => `\`${name}\``).join(', '),
    flag.about,
  ]
}
