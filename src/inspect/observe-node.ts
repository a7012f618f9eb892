// Reads the state of this node for `ferrule status`: asks FRR's daemons over their sockets and the speaker over loopback,
// and reads frr.conf, all at the same time. One that hangs delays the answer by seconds, but does not prevent it.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { driftOf, sessionsOfConf } from '../frr/apply/drift.ts'
import { DaemonLink } from '../frr/daemons/daemon-links.ts'
import { readEffects } from '../frr/raw/effects-file.ts'
import { SessionAgreements } from '../frr/sessions/agreements.ts'
import { readAttempt } from '../frr/sessions/attempts.ts'
import { readBfdSessions, readSessions } from '../frr/sessions/parse.ts'
import { type BgpSession, placeKey } from '../frr/sessions/sessions.ts'
import { DAEMONS, type Daemon } from '../frr/syntax/grammar.ts'
import type { ConfigTree } from '../frr/syntax/tree.ts'
import { describe } from '../net/describe.ts'
import { readMachine } from '../net/interfaces.ts'
import { askLoopback, FOLDER_PORT } from '../process/loopback.ts'
import { nodeFlags } from '../program/component-flags.ts'
import { portFlag } from '../program/flags.ts'
import type { NodeObservation } from './node-status.ts'
import { readServedPlan, readSpeakerMemory } from './served-plan.ts'

const { frrRunDir, frrConfigDir } = nodeFlags
/** How commands find FRR and the speaker of this node. */
export const nodeObserverFlags = {
  frrRunDir,
  frrConfigDir,
  healthProbePort: portFlag(
    'Port of the speaker on loopback. A speaker with --objects uses 9120.',
    17472,
  ),
}

export interface NodeObserverOptions {
  readonly frrRunDir: string
  readonly frrConfigDir: string
  /** The port of the speaker on loopback. */
  readonly healthProbePort: number
}

/** bgpd can need this long for an answer while it takes thousands of routes. */
const SILENCE_MS = 3_000
/** The plan of ten thousand Services has several megabytes. */
const PLAN = { path: '/plan.json', elsePort: FOLDER_PORT, bytesMax: 32 * 1024 * 1024 }
/** The sessions and all speakers, without the Services. */
const REPORT = {
  path: '/status.json?q=is:up+is:down&rows=1000',
  elsePort: FOLDER_PORT,
  bytesMax: 4 * 1024 * 1024,
}
/** bgpd needs much time to print a large configuration, so `--watch` reads one this large less often. */
const LARGE_BYTES = 256 * 1024
const LARGE_EVERY_MS = 10_000

const SESSIONS = { bgpd: 'show bgp vrf all summary json', bfdd: 'show bfd peers json' } as const

export class NodeObserver implements AsyncDisposable {
  readonly #options: NodeObserverOptions
  readonly #links: ReadonlyMap<Daemon, DaemonLink>
  readonly #agreements = new SessionAgreements()
  readonly #running = new Map<Daemon, { tree: ConfigTree; bytes: number; at: number }>()

  constructor(options: NodeObserverOptions) {
    this.#options = options
    const { frrRunDir: runDir } = options
    const onLost = (): void => this.#running.clear()
    this.#links = new Map(
      DAEMONS.map((daemon) => [
        daemon,
        new DaemonLink({ runDir, daemon, onLost, silenceMs: SILENCE_MS }),
      ]),
    )
  }

  async observe(): Promise<NodeObservation> {
    const at = Date.now()
    const silent = new Map<Daemon, string>()
    const show = (command: string) => this.#links.get('bgpd')!.show(command)
    const readAll = (text: string) => this.#agreements.addTo(readSessions(text), show)
    const [sessions, bfd, speaker, memory, conf, raw] = await Promise.all([
      this.#ask('bgpd', readAll, silent),
      this.#ask('bfdd', readBfdSessions, silent),
      this.#speaker(),
      this.#memory(),
      this.#readConf(),
      readEffects(this.#options.frrConfigDir),
    ])
    const attempts = await this.#attempts(sessions, silent)
    const running = new Map(
      [...this.#running]
        .filter(([daemon]) => !silent.has(daemon))
        .map(([d, { tree }]) => [d, tree]),
    )
    return {
      at,
      sessions,
      bfd,
      attempts,
      ...(attempts.size > 0 ? { machine: readMachine() } : {}),
      silent,
      speaker,
      ...(memory ? { memory } : {}),
      conf:
        'text' in conf
          ? {
              sessions: sessionsOfConf(conf.text),
              drift: driftOf(conf.text, running, raw?.effects),
            }
          : conf,
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const link of this.#links.values()) await link[Symbol.asyncDispose]()
  }

  async #ask<T>(
    daemon: keyof typeof SESSIONS,
    read: (text: string) => T[] | Promise<T[]>,
    silent: Map<Daemon, string>,
  ): Promise<readonly T[]> {
    const link = this.#links.get(daemon)!
    try {
      const sessions = await read(await link.show(SESSIONS[daemon]))
      await this.#readRunning(daemon, link)
      return sessions
    } catch (error) {
      silent.set(daemon, describe(error))
      return []
    }
  }

  async #attempts(
    sessions: readonly BgpSession[],
    silent: Map<Daemon, string>,
  ): Promise<NonNullable<NodeObservation['attempts']>> {
    const show = (command: string) => this.#links.get('bgpd')!.show(command)
    try {
      const down = sessions.filter(({ isUp }) => !isUp)
      const attempts = await Promise.all(down.map((session) => readAttempt(session, show)))
      return new Map(attempts.flatMap((attempt) => (attempt ? [[placeKey(attempt), attempt]] : [])))
    } catch (error) {
      silent.set('bgpd', describe(error))
      return new Map()
    }
  }

  async #readRunning(daemon: Daemon, link: DaemonLink): Promise<void> {
    const at = performance.now()
    const known = this.#running.get(daemon)
    if (known && known.bytes > LARGE_BYTES && at - known.at < LARGE_EVERY_MS) return
    this.#running.set(daemon, { ...(await link.running()), at })
  }

  async #speaker(): Promise<NodeObservation['speaker']> {
    const { healthProbePort: port } = this.#options
    try {
      const text = await askLoopback({ ...PLAN, port })
      return { plan: readServedPlan(text) }
    } catch (error) {
      return { silent: describe(error) }
    }
  }

  /** Undefined when the speaker does not answer; `#speaker` says why. */
  async #memory(): Promise<NodeObservation['memory']> {
    const { healthProbePort: port } = this.#options
    try {
      return readSpeakerMemory(await askLoopback({ ...REPORT, port }))
    } catch {
      return undefined
    }
  }

  async #readConf(): Promise<{ readonly text: string } | { readonly unread: string }> {
    const path = join(this.#options.frrConfigDir, 'frr.conf')
    try {
      return { text: await readFile(path, 'utf8') }
    } catch (error) {
      return { unread: `${path} cannot be read: ${describe(error)}` }
    }
  }
}
