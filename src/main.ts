// The entry point: finds the command, and runs it. Owns everything that belongs to the process: signals, the exit code,
// and the message when a command fails.
import { COMMAND_GROUPS, COMMANDS, completeWords, FIRST_EXAMPLES } from './cmd/commands.ts'
import { nearest } from './config/nearest.ts'
import { describe } from './net/describe.ts'
import { isKubectlCompletion, PROGRAM } from './program/called-as.ts'
import { versionAndCommit } from './program/commit.ts'
import { UsageError } from './program/flags.ts'
import { exampleLines, printHelp } from './program/help.ts'
import { warn } from './program/print.ts'

const USAGE = 2
const HELP = new Set(['--help', '-help', '-h'])

async function main(args: readonly string[], signal: AbortSignal): Promise<number> {
  if (isKubectlCompletion || args[0] === '__complete') return await complete(args)
  const [name, ...rest] =
    args[0] === 'help' ? [args[1] ?? '--help', '--help'] : withCommandFirst(args)
  if (name === undefined) {
    process.stderr.write(overview())
    return USAGE
  }
  if (HELP.has(name)) return print(overview())
  if (name === '--version' || name === '-version') return print(`ferrule ${versionAndCommit()}\n`)
  const entry = COMMANDS.get(name)
  if (!entry) throw new UsageError(unknownCommand(name))
  const command = await entry.load()
  if (asksForHelp(rest)) {
    return print(typeof command.help === 'string' ? command.help : printHelp(command.help, PROGRAM))
  }
  return await command.run(rest, signal)
}

/** Users of kubectl also write flags before the command: `-n shop explain web`. */
function withCommandFirst(args: readonly string[]): readonly string[] {
  const isValue = (at: number) =>
    /^--?(n|namespace|context|kubeconfig|o|output)$/.test(args[at - 1] ?? '')
  const at = args.findIndex((arg, at) => !arg.startsWith('-') && !isValue(at))
  return at > 0 && COMMANDS.has(args[at]!) ? [args[at]!, ...args.toSpliced(at, 1)] : args
}

async function complete(args: readonly string[]): Promise<number> {
  const words = await completeWords(isKubectlCompletion ? args : args.slice(1))
  // For kubectl, 4 in the last line means that no name of a file fits.
  const last = isKubectlCompletion ? [words.length > 0 ? ':4' : ':0'] : []
  return print([...words, ...last].map((word) => `${word}\n`).join(''))
}

function asksForHelp(args: readonly string[]): boolean {
  const end = args.indexOf('--')
  return (end < 0 ? args : args.slice(0, end)).some((arg) => HELP.has(arg))
}

function overview(): string {
  const width = Math.max(...[...COMMANDS.keys()].map((name) => name.length))
  const groups = Object.entries(COMMAND_GROUPS).flatMap(([heading, group]) => [
    `${heading}:`,
    ...Object.entries(group).map(([name, { about }]) => `  ${name.padEnd(width)}  ${about}`),
    '',
  ])
  return [
    `Usage: ${PROGRAM} COMMAND [flags]`,
    '',
    ...groups,
    'Examples:',
    ...exampleLines(FIRST_EXAMPLES, PROGRAM).map((line) => `  ${line}`),
    '',
    `"${PROGRAM} COMMAND --help" describes a command.`,
    '',
  ].join('\n')
}

function unknownCommand(name: string): string {
  const guess = nearest(name, [...COMMANDS.keys()])
  return `unknown command "${name}"${guess ? `; did you mean "${guess}"?` : ''}`
}

function print(text: string): number {
  process.stdout.write(text)
  return 0
}

function reportFailure(error: unknown): number {
  // By name, because the bundle of the tools has its own copy of the class.
  if (error instanceof Error && error.name === 'UsageError') {
    warn(`ferrule: ${error.message}`)
    return USAGE
  }
  warn(`ferrule: ${describe(error)}`)
  return 1
}

const stop = new AbortController()
for (const name of ['SIGINT', 'SIGTERM', 'SIGQUIT'] as const) {
  // The second signal ends the process at once, even if something hangs.
  process.on(name, () => (stop.signal.aborted ? process.exit(1) : stop.abort()))
}
// A reader may close the pipe early, as in `ferrule plan | head`. That is no failure.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code !== 'EPIPE') throw error
  process.exit(0)
})
// `exit()` would drop output that a pipe has not taken yet, so this sets `exitCode`.
process.exitCode = await main(process.argv.slice(2), stop.signal).catch(reportFailure)
