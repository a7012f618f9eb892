// A program that runs beside a test, in its own directory, with a log there, and in a network namespace if asked.
// It dies with the test process, however that ends. The lab's processes are separate, because they must outlive
// the command that started them.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { open, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'

export interface DaemonOptions {
  readonly name: string
  readonly dir: string
  readonly argv: readonly string[]
  readonly netns?: Netns | undefined
}

interface Running {
  readonly child: ChildProcess
  /** Resolves when all threads have ended. Only then are the program's sockets closed. */
  readonly exit: Promise<unknown>
}

export class Daemon {
  readonly #options: DaemonOptions
  #running: Running | undefined

  constructor(options: DaemonOptions) {
    this.#options = options
  }

  /** Starts the program unless it runs, and waits until it is ready. */
  async start(isReady: () => Promise<boolean>): Promise<void> {
    if (this.isRunning()) return
    const { name, dir, argv, netns } = this.#options
    const whole = ['setpriv', '--pdeathsig', 'KILL', 'env', '-C', dir, ...argv]
    await this.#spawn(netns ? netns.command(whole) : whole)
    const check = async () => !this.isRunning() || (await isReady())
    await until(`${name} is ready`, check, { timeoutMs: 180_000 })
    if (!this.isRunning())
      throw new Error(`${name} ended while starting: ${await this.#lastLines()}`)
  }

  /** Ends the program if it runs, and waits until it has ended. */
  async stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    const { child, exit } = this.#running ?? {}
    if (!child || !this.isRunning()) return
    child.ref()
    child.kill(signal)
    const killLater = setTimeout(() => child.kill('SIGKILL'), 15_000)
    await exit
    clearTimeout(killLater)
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#running?.child.kill(signal)
  }

  isRunning(): boolean {
    const child = this.#running?.child
    return child !== undefined && child.exitCode === null && child.signalCode === null
  }

  /** The program gets its own process group, because the tests handle an interrupt from the keyboard. */
  async #spawn([file = '', ...args]: readonly string[]): Promise<void> {
    await using log = await open(this.#logPath, 'a')
    const child = spawn(file, args, { stdio: ['ignore', log.fd, log.fd], detached: true })
    this.#running = { child, exit: once(child, 'exit') }
    await once(child, 'spawn')
    // A program that still runs must not keep a finished test process alive.
    child.unref()
  }

  get #logPath(): string {
    return join(this.#options.dir, `${this.#options.name}.log`)
  }

  async #lastLines(): Promise<string> {
    return (await readFile(this.#logPath, 'utf8')).trim().split('\n').slice(-5).join('\n')
  }
}
