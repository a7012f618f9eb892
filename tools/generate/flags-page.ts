// Renders docs/reference/flags.md from the tables that parse the flags, so that the page cannot differ from `--help`.

import { COMMANDS } from '../../src/cmd/commands.ts'
import { type Flag, isBooleanFlag, spellingsOf } from '../../src/program/flags.ts'
import type { CommandHelp } from '../../src/program/help.ts'
import { markdownTable, type TableRow } from './page-table.ts'

interface ListedFlag {
  readonly row: TableRow
  readonly commands: string[]
}

export async function renderFlags(): Promise<string> {
  const helps = await Promise.all(
    [...COMMANDS].map(async ([name, { load }]) => [name, (await load()).help] as const),
  )
  const usages = helps.map(([name, help]) => usageOf(name, help))
  return `# Commands and flags

Each command prints its own flags with \`--help\`. As with MetalLB, a flag may have one dash or two, and its value may follow
after \`=\` or a blank. A flag without a placeholder is a switch. An environment variable replaces the default.

${markdownTable(['command', 'purpose'], usages)}
${groupsOf(helps).join('\n')}`
}

function usageOf(name: string, help: string | CommandHelp): TableRow {
  if (typeof help !== 'string') return [`\`${help.usage}\``, help.about]
  const [usage = '', , ...rest] = help.split('\n')
  const about = rest.slice(0, rest.indexOf('')).join(' ')
  return [
    `\`${usage.replace('Usage: ferrule ', '')}\``,
    `${about} \`ferrule ${name} --help\` lists its flags.`,
  ]
}

/** One table for the flags that the same commands have. */
function groupsOf(helps: readonly (readonly [string, string | CommandHelp])[]): string[] {
  const flags = new Map<string, ListedFlag>()
  for (const [name, help] of helps) {
    if (typeof help === 'string') continue
    for (const [key, flag] of Object.entries(help.flags)) {
      const row = rowOf(key, flag)
      const known = flags.get(row.join('|')) ?? { row, commands: [] }
      known.commands.push(name)
      flags.set(row.join('|'), known)
    }
  }
  const groups = Map.groupBy(flags.values(), ({ commands }) => commands.join(', '))
  return [...groups].map(([commands, all]) => {
    const rows = all
      .map(({ row }) => row)
      .toSorted(([first = ''], [other = '']) => (first < other ? -1 : 1))
    return `## ${commands}\n\n${markdownTable(['flag', 'default', 'environment', 'meaning'], rows)}`
  })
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
