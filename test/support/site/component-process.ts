// Runs the controller or the speaker as a separate process. A test can end it as a kubelet or a crash would,
// start it again, and measure it. All starts write to the same log.

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import type { StatusReport } from '../../../src/status/status-report.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { endProcess, isRunning, kill, startDetached } from '../../../tools/lab/process.ts'
import { until } from '../../../tools/lab/until.ts'
import { MAIN } from '../repository/program.ts'
import { getFrom } from './inside.ts'
import { cpuMsOf, memoryMbOf } from './process-usage.ts'

export interface ComponentOptions {
  readonly netns: Netns
  readonly dir: string
  readonly name: string
  /** Subcommand and flags. */
  readonly args: readonly string[]
  /** The command to run instead of Node with Ferrule's source. */
  readonly program?: readonly string[]
  /** A command that starts the process. */
  readonly prefix?: readonly string[] | undefined
  /** A bundle to run instead of the source. */
  readonly entry?: string | undefined
  /** A module that Node loads before Ferrule. */
  readonly preload?: string | undefined
}

const ROOT = join(import.meta.dirname, '../../..')

/** Node with the variables and flags of bin/ferrule.js, by default the executable that runs this test. */
export async function nodeAsShipped(
  node: readonly string[] = [process.execPath],
): Promise<string[]> {
  const command = await readFile(join(ROOT, 'bin/ferrule.js'), 'utf8')
  const [, variables, early] = /-S (.*) node (.*)/.exec(command)!
  const late = /const FLAGS = (.*)/.exec(command)![1]!.match(/--[^']+/g)!
  return ['env', ...variables!.split(' '), ...node, ...early!.split(' '), ...late]
}

export class Component {
  readonly #options: ComponentOptions
  #flags: readonly string[] = []
  #pid = 0

  constructor(options: ComponentOptions) {
    this.#options = options
  }

  get netns(): Netns {
    return this.#options.netns
  }

  get pid(): number {
    return this.#pid
  }

  /** Additional flags, used from the next start on. */
  setFlags(...flags: readonly string[]): void {
    this.#flags = flags
  }

  /** `entry` is a bundle to run instead of the source. */
  async start(entry = this.#options.entry ?? MAIN): Promise<void> {
    const { netns, args, program, preload, prefix = [] } = this.#options
    const plain = [...(await nodeAsShipped()), ...(preload ? ['--import', preload] : []), entry]
    const command = [...prefix, ...(program ?? plain), ...args, ...this.#flags]
    this.#pid = await startDetached(this.#logPath, netns.command(command))
  }

  /** Sends a signal, and waits until the process has ended. */
  async kill(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    kill(this.#pid, signal)
    await until(`${this.#options.name} ends after ${signal}`, () => !isRunning(this.#pid))
  }

  async end(): Promise<void> {
    if (this.#pid !== 0) await endProcess(this.#pid)
  }

  /** Its whole log so far, one JSON line per event. */
  async log(): Promise<string> {
    return await readFile(this.#logPath, 'utf8')
  }

  /** Finds a log line that is written after this call. Call `line` to wait for it. */
  async tells(what: RegExp): Promise<{ line(): Promise<string> }> {
    const from = (await this.log()).length
    const found = async () => {
      const lines = (await this.log()).slice(from).split('\n')
      const match = lines.find((line) => what.test(line))
      if (match === undefined) throw new Error(`its last lines:\n${lines.slice(-20).join('\n')}`)
      return match
    }
    const { name } = this.#options
    return { line: () => until(`${name} logs ${what}`, found, { timeoutMs: 180_000 }) }
  }

  /** The body of one of its pages, whatever the status code. The pages answer only requests from their own machine. */
  page(path: string, port = 9120): Promise<string> {
    return getFrom(this.netns, port, path)
  }

  async status(query = ''): Promise<StatusReport> {
    return JSON.parse(await this.page(`/status.json${query}`))
  }

  /** The output of a command of Ferrule on its machine, whatever the exit code. */
  async ferrule(...args: readonly string[]): Promise<string> {
    const [file = '', ...rest] = this.netns.command([process.execPath, MAIN, ...args])
    return (await execa(file, rest, { all: true, reject: false })).all
  }

  /** Runs a program in the mount namespace of this process, where it can mount file systems. */
  async inItsMounts(argv: readonly string[]): Promise<string> {
    return (await execa('nsenter', ['--mount', '--target', String(this.#pid), ...argv])).stdout
  }

  /** Resident memory, in MB of 10^6 bytes. */
  memoryMb(): Promise<number> {
    return memoryMbOf(this.#pid, 'VmRSS')
  }

  /** Without pages of files, which processes share and the kernel takes back at any time. */
  ownMemoryMb(): Promise<number> {
    return memoryMbOf(this.#pid, 'RssAnon')
  }

  /** The most resident memory since the process started. */
  peakMb(): Promise<number> {
    return memoryMbOf(this.#pid, 'VmHWM')
  }

  /** CPU time of all its threads so far, in milliseconds. */
  cpuMs(): Promise<number> {
    return cpuMsOf(this.#pid)
  }

  get #logPath(): string {
    return join(this.#options.dir, `${this.#options.name}.log`)
  }
}
