// `ferrule version`: prints the version of this program. `ferrule status --cluster --all` has those of the speakers.
import { formatOf, isData, outputFlags, printAs } from '../inspect/output.ts'
import { commit, versionAndCommit } from '../program/commit.ts'
import { onlyFlags } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { version } from '../program/installed-file.ts'
import { print } from '../program/print.ts'

const flags = outputFlags({ json: '', wide: 'also the version of Node.js.' })

export const help: CommandHelp = {
  usage: 'version [-o FORMAT]',
  about:
    'Prints the version of this program. "ferrule status --cluster --all" shows those of the speakers.',
  examples: { 'version -o json': 'Print the version for a script' },
  flags,
}

export async function run(args: string[]): Promise<number> {
  const format = formatOf(onlyFlags(flags, args))
  const { node } = process.versions
  if (isData(format))
    printAs(format, JSON.stringify({ version: version(), commit: commit(), node }, null, 2))
  else print(`ferrule ${versionAndCommit()}${format === 'wide' ? `, Node.js ${node}` : ''}`)
  return 0
}
