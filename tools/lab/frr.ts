// Runs one FRR (zebra, bgpd, bfdd, and mgmtd if the version has it) in a network namespace, with its own run
// and config directories. Routers, nodes and tests all use it, with the machine's FRR or an unpacked one.
import { readFile } from 'node:fs/promises'
import { createConnection } from 'node:net'
import { join } from 'node:path'
import { ExecaError, execa } from 'execa'
import { Vty } from '../../src/frr/daemons/vty.ts'
import { anyExists } from '../setup/packages.ts'
import { commandInside, type FrrPlace, prepareDirs } from './frr-dirs.ts'
import { endProcess, isRunning, kill, runInto } from './process.ts'
import { until } from './until.ts'

export interface LabFrrOptions extends FrrPlace {
  /** Default: the daemons that this version of FRR needs for BGP and BFD. */
  daemons?: readonly string[]
  /** True for a router: bgpd accepts sessions on port 179. A node only opens sessions. */
  listen?: boolean
  bgpdArgs?: readonly string[]
}

const DAEMON_DIR = '/usr/lib/frr'
const MGMTD_BUSY = /^% .*could not lock \w+ DS/m

/**
 * As in a Pod: a new zebra keeps the routes that the last one learned until they are learned again. Without the second
 * option, FRR 8 doubles such an IPv6 route, and never removes the copy.
 */
export const ZEBRA_ARGS: readonly string[] = ['-K120', '--v6-rr-semantics']

export class LabFrr implements AsyncDisposable {
  readonly runDir: string
  readonly configDir: string
  readonly daemons: readonly string[]
  readonly version: string
  readonly #options: LabFrrOptions

  constructor(options: LabFrrOptions, found: { daemons: readonly string[]; version: string }) {
    this.#options = options
    this.runDir = join(options.dir, 'run')
    this.configDir = join(options.dir, 'etc')
    this.daemons = found.daemons
    this.version = found.version
  }

  /** Starts one daemon and loads its part of frr.conf, as FRR's own supervisor does after a crash. */
  async start(daemon: string): Promise<void> {
    await this.#launch(daemon)
    await this.#load(['-d', daemon])
  }

  async startAll(): Promise<void> {
    for (const daemon of this.daemons) await this.#launch(daemon)
    await this.#load([])
  }

  /**
   * Runs commands in order through vtysh and returns their output. Runs all of them again while mgmtd is busy: it rejects
   * a change while it sends its configuration to a daemon that has just connected.
   */
  async vtysh(...commands: string[]): Promise<string> {
    const argv = ['/usr/bin/vtysh', ...commands.flatMap((command) => ['-c', command])]
    const outcome = await until('mgmtd accepts changes', () =>
      this.#exec(argv).catch((error: Error) => {
        // `until` tries again after a thrown error, so every other error passes it as a value.
        if (error instanceof ExecaError && MGMTD_BUSY.test(String(error.stdout))) throw error
        return error
      }),
    )
    if (outcome instanceof Error) throw outcome
    return outcome.stdout
  }

  /**
   * Runs a `show bgp` or `show bfd` command, with " json" appended, and parses its output. Asks the daemon itself:
   * callers repeat the command until something happens, and each vtysh takes 40 times the processor time.
   */
  async show<T = Record<string, unknown>>(command: string): Promise<T> {
    const daemon = command.startsWith('show bfd') ? 'bfdd' : 'bgpd'
    await using vty = await Vty.open(join(this.runDir, `${daemon}.vty`))
    // A new connection knows only a few commands.
    const [, reply] = await vty.pipeline(['enable', `${command} json`])
    const text = reply?.text ?? ''
    try {
      return JSON.parse(text) as T
    } catch (cause) {
      throw new Error(`FRR's answer to "${command} json" is not JSON: ${text}`, { cause })
    }
  }

  /** The command line that runs a program as the daemons run: with their network, sockets and root. */
  command(argv: readonly string[]): string[] {
    return commandInside(this.#options, argv)
  }

  /** Undefined when the daemon is not running. */
  async pid(daemon: string): Promise<number | undefined> {
    const pid = await pidIn(join(this.runDir, `${daemon}.pid`))
    return pid !== undefined && (await isDaemon(pid, daemon)) ? pid : undefined
  }

  /** Sends a signal. If it is one that ends a process, resolves when the daemon has ended. */
  async kill(daemon: string, signal: NodeJS.Signals): Promise<void> {
    const pid = await this.pid(daemon)
    if (pid === undefined) throw new Error(`${daemon} is not running`)
    kill(pid, signal)
    if (['SIGKILL', 'SIGTERM', 'SIGINT', 'SIGSEGV', 'SIGABRT'].includes(signal)) {
      await until(`${daemon} (${pid}) ends after ${signal}`, () => !isRunning(pid))
    }
  }

  /** Ends all daemons and keeps the directories. */
  async stop(): Promise<void> {
    for (const daemon of [...this.daemons].reverse()) {
      const pid = await this.pid(daemon)
      if (pid !== undefined) await endProcess(pid)
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  async #launch(daemon: string): Promise<void> {
    const log = [`--log`, `file:/run/frr/${daemon}.log`, '--log-level', 'informational']
    const common = ['-d', '-A', '127.0.0.1', '-P', '0', '--limit-fds', '1024', ...log]
    const argv = [`${DAEMON_DIR}/${daemon}`, ...common, ...this.#ownArgs(daemon)]
    // A file, not a pipe: FRR 10's mgmtd never closes its output, so reading a pipe would never end.
    await runInto(join(this.runDir, `${daemon}.out`), commandInside(this.#options, argv))
    const socket = join(this.runDir, `${daemon}.vty`)
    await until(`${daemon} answers on ${socket}`, () => answers(socket))
  }

  #ownArgs(daemon: string): readonly string[] {
    const { listen = false, bgpdArgs = [] } = this.#options
    if (daemon === 'zebra') return ZEBRA_ARGS
    if (daemon !== 'bgpd') return []
    return listen ? bgpdArgs : ['-p', '0', ...bgpdArgs]
  }

  async #load(select: readonly string[]): Promise<void> {
    const text = await readFile(join(this.configDir, 'frr.conf'), 'utf8')
    if (text.trim() === '') return
    const { stderr } = await this.#exec(['/usr/bin/vtysh', '-b', '-n', ...select])
    // vtysh skips a line that it cannot parse, and still ends with status 0.
    if (/^line \d+: /m.test(stderr)) throw new Error(`frr.conf of ${this.runDir}: ${stderr}`)
  }

  async #exec(argv: readonly string[]): Promise<{ stdout: string; stderr: string }> {
    const [file = '', ...args] = commandInside(this.#options, argv)
    // Keeps the commands of tests out of the user's history.
    return await execa(file, args, { env: { VTYSH_HISTFILE: '/dev/null' } })
  }
}

/** A handle on an FRR that `startFrr` started earlier, possibly in another process. */
export async function attachFrr(options: LabFrrOptions): Promise<LabFrr> {
  const { root = '' } = options
  const [file = '', ...args] = root
    ? ['chroot', root, `${DAEMON_DIR}/bgpd`]
    : [`${DAEMON_DIR}/bgpd`]
  const { stdout } = await execa(file, [...args, '--version'])
  const version = /version (\S+)/.exec(stdout)?.[1]
  if (!version) throw new Error(`bgpd --version says nothing of a version: ${stdout}`)
  // Since FRR 9, mgmtd holds the configuration of zebra and staticd.
  const hasMgmtd = await anyExists([join(root || '/', DAEMON_DIR, 'mgmtd')])
  const daemons = options.daemons ?? [...(hasMgmtd ? ['mgmtd'] : []), 'zebra', 'bgpd', 'bfdd']
  return new LabFrr(options, { daemons, version })
}

/** Starts the daemons and loads the configuration; resolves when all of them answer. */
export async function startFrr(options: LabFrrOptions): Promise<LabFrr> {
  const frr = await attachFrr(options)
  await prepareDirs(options)
  try {
    await frr.startAll()
  } catch (error) {
    await frr.stop()
    throw error
  }
  return frr
}

/** Resolves to true when the daemon behind this socket answers a command. */
function answers(path: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = createConnection(path, () => socket.write('show version\0'))
    socket.setTimeout(2000, () => socket.destroy(new Error('no answer within 2 s')))
    socket.once('error', reject)
    socket.once('data', () => {
      socket.destroy()
      resolve(true)
    })
    socket.once('end', () => reject(new Error(`${path} was closed`)))
  })
}

async function pidIn(path: string): Promise<number | undefined> {
  try {
    return Number(await readFile(path, 'utf8')) || undefined
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}

/** A pid file may be stale, and another process may have the pid by now. */
async function isDaemon(pid: number, daemon: string): Promise<boolean> {
  if (!isRunning(pid)) return false
  try {
    return (await readFile(`/proc/${pid}/comm`, 'utf8')).trim() === daemon
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false
    throw error
  }
}
