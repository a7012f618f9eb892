// FRR's daemons seen from outside: does each one answer, and has it restarted? Separate from the
// connections, because Ferrule has no connection to a daemon that has just come back.

import { EventEmitter } from 'node:events'
import { type FSWatcher, watch } from 'node:fs'
import { stat } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { repeatEvery } from '../../tasks/repeat.ts'
import type { Daemon } from '../syntax/grammar.ts'
import { Vty } from './vty.ts'

export const socketOf = (runDir: string, daemon: string): string => join(runDir, `${daemon}.vty`)

/** After this time vtysh has loaded frr.conf into a daemon that started. */
export const LOADED_AFTER_MS = 10_000

/** The daemons that `/livez` asks, as MetalLB's does. watchfrr is FRR's own supervisor. */
export const LIVEZ_DAEMONS = ['bfdd', 'bgpd', 'staticd', 'watchfrr', 'zebra'] as const

/** Short, because the kubelet's probe gives up after a few seconds. */
const LIVEZ_SILENCE_MS = 2_000

/** Daemon → why it does not answer. Any answer counts, whatever its status. */
export async function silentDaemons(runDir: string): Promise<ReadonlyMap<string, Error>> {
  const results = await Promise.allSettled(
    LIVEZ_DAEMONS.map(async (daemon) => {
      await using vty = await Vty.open(socketOf(runDir, daemon), { silenceMs: LIVEZ_SILENCE_MS })
      await vty.request('show version')
    }),
  )
  const silent = new Map<string, Error>()
  for (const [index, result] of results.entries()) {
    if (result.status === 'rejected') silent.set(LIVEZ_DAEMONS[index]!, result.reason as Error)
  }
  return silent
}

export interface DaemonWatchOptions {
  readonly runDir: string
  readonly daemons: readonly Daemon[]
  /** Polls as well: some file systems send no events, and the directory may not exist yet. */
  readonly checkEveryMs?: number
}

/** Emits `change` with the daemon's name when its socket file appears, is replaced or goes. */
export class DaemonWatch extends EventEmitter<{ change: [Daemon] }> implements Disposable {
  readonly #options: DaemonWatchOptions
  /** Identity of each socket file: a restarted daemon makes a new file under the same name. */
  readonly #seen = new Map<Daemon, string>()
  readonly #timer: Disposable
  #watcher: FSWatcher | undefined
  #closed = false

  /** Resolves when the present state is known, so that only later changes are reported. */
  static async open(options: DaemonWatchOptions): Promise<DaemonWatch> {
    const watching = new DaemonWatch(options)
    for (const daemon of options.daemons) {
      watching.#seen.set(daemon, await socketIdentity(socketOf(options.runDir, daemon)))
    }
    watching.#watch()
    return watching
  }

  private constructor(options: DaemonWatchOptions) {
    super()
    this.#options = options
    this.#timer = repeatEvery(options.checkEveryMs ?? 5000, () => this.#checkAll())
  }

  [Symbol.dispose](): void {
    this.#closed = true
    this.#timer[Symbol.dispose]()
    this.#watcher?.close()
  }

  #watch(): void {
    try {
      this.#watcher = watch(this.#options.runDir, { persistent: false }, (_, name) => {
        const daemon = this.#options.daemons.find(
          (daemon) => name === basename(socketOf('', daemon)),
        )
        if (daemon) void this.#check(daemon)
      })
      this.#watcher.once('error', () => this.#stopWatching())
    } catch {
      // The directory does not exist yet. The timer tries again.
      this.#watcher = undefined
    }
  }

  #stopWatching(): void {
    this.#watcher?.close()
    this.#watcher = undefined
  }

  #checkAll(): void {
    if (!this.#watcher) this.#watch()
    for (const daemon of this.#options.daemons) void this.#check(daemon)
  }

  async #check(daemon: Daemon): Promise<void> {
    const identity = await socketIdentity(socketOf(this.#options.runDir, daemon))
    if (this.#closed || this.#seen.get(daemon) === identity) return
    this.#seen.set(daemon, identity)
    this.emit('change', daemon)
  }
}

/** Changes when the daemon restarts. Empty when the file does not exist or this process may not see it. */
export async function socketIdentity(path: string): Promise<string> {
  const found = await stat(path).catch(() => undefined)
  return found ? `${found.dev}:${found.ino}:${found.ctimeMs}` : ''
}
