// Runs a command of Ferrule in the process of the test, where it costs milliseconds instead of half a second. Start a real
// process where the test is about standard input, signals, variables or the bundle, and for the daemons.
import { AsyncLocalStorage } from 'node:async_hooks'
import { Writable } from 'node:stream'
import { COMMANDS } from '../../../src/cmd/commands.ts'

/** As with execa, each text lacks its last line break. */
export interface CommandResult {
  readonly exitCode: number
  readonly stdout: string
  readonly stderr: string
}

type StreamName = 'stdout' | 'stderr'

/** The reporter and other commands write at the same time, so only the code of one command sees its streams. */
const streams = new AsyncLocalStorage<Record<StreamName, Writable>>()
for (const name of ['stdout', 'stderr'] as const) {
  const real = process[name]
  Object.defineProperty(process, name, { get: () => streams.getStore()?.[name] ?? real })
}

/** Rejects with the error that src/main.ts would print, if the command throws one. */
export async function runCommand(name: string, ...args: string[]): Promise<CommandResult> {
  const entry = COMMANDS.get(name)
  if (!entry) throw new Error(`there is no command ${name}`)
  const { run } = await entry.load()
  const texts = { stdout: '', stderr: '' }
  const streamTo = (name: StreamName) =>
    new Writable({
      write(chunk: Buffer, _, done) {
        texts[name] += chunk.toString()
        done()
      },
    })
  const own = { stdout: streamTo('stdout'), stderr: streamTo('stderr') }
  const exitCode = await streams.run(own, run, args, new AbortController().signal)
  const textOf = (name: StreamName) => texts[name].replace(/\n$/, '')
  return { exitCode, stdout: textOf('stdout'), stderr: textOf('stderr') }
}
