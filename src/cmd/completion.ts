// `ferrule completion`: prints the script that makes a shell complete commands and flags. The script asks this program for
// each word, so it stays right after an upgrade. kubectl asks in the same way, under the name `kubectl_complete-ferrule`.
import { UsageError } from '../program/flags.ts'
import type { CommandHelp } from '../program/help.ts'
import { print } from '../program/print.ts'

const SCRIPTS: ReadonlyMap<string, string> = new Map([
  [
    'bash',
    `_ferrule() { mapfile -t COMPREPLY < <(ferrule __complete "\${COMP_WORDS[@]:1:COMP_CWORD}"); }
complete -o default -F _ferrule ferrule`,
  ],
  [
    'zsh',
    `#compdef ferrule
_ferrule() { compadd -- \${(f)"$(ferrule __complete "\${(@)words[2,CURRENT]}")"} || _files }
if [[ $funcstack[1] == _ferrule ]]; then _ferrule; else compdef _ferrule ferrule; fi`,
  ],
  [
    'fish',
    `function __ferrule; set -l word (commandline -ct); ferrule __complete (commandline -opc)[2..] "$word"; end
complete -c ferrule -f -a '(__ferrule)' -n 'count (__ferrule) >/dev/null'`,
  ],
])

export const help: CommandHelp = {
  usage: 'completion bash|zsh|fish',
  about:
    'Prints a script that completes commands, flags and their values. Load it with "source <(ferrule completion bash)", the same for zsh, or "ferrule completion fish | source". The completion of kubectl covers "kubectl ferrule" without it.',
  examples: { 'completion fish | source': 'Complete commands in this fish shell' },
  flags: {},
}

export async function run(args: string[]): Promise<number> {
  const script = args.length === 1 ? SCRIPTS.get(args[0]!) : undefined
  if (script === undefined) throw new UsageError('say which shell: completion bash, zsh or fish')
  print(script)
  return 0
}
