// Brings running daemons to the lines of frr.conf that FRR itself reads only at its start: its defaults, its name,
// how much it logs, and how zebra treats next hops. Separate from apply.ts, because zebra, staticd and mgmtd have such
// lines as well, and a daemon that hangs over them must not delay a route.
import type { Logger } from 'pino'
import { describe } from '../../net/describe.ts'
import { LOADED_AFTER_MS, socketIdentity, socketOf } from '../daemons/daemons.ts'
import { VTY_STATUS, Vty, type VtyReply } from '../daemons/vty.ts'
import { LOGGING_DAEMONS, type LoggingDaemon, logCommands } from '../syntax/log-lines.ts'
import { kernelLineIn, nexthopCommands } from '../syntax/nexthop-lines.ts'
import { confForVersion, versionIn, vrfsIn, vrfUndoLines } from '../syntax/old-versions.ts'

export interface StartupLinesOptions {
  readonly runDir: string
  readonly log: Pick<Logger, 'info' | 'warn'>
  readonly silenceMs?: number
  readonly startingMs?: number
  readonly retryMs?: number
}

/** After this time a daemon counts as hanging. */
const SILENCE_MS = 5_000
/** A daemon that rejects a line gets it again after this time: asking takes its whole configuration. */
const RETRY_MS = 60_000
/** A daemon that does not run is looked for this often, not in each pass. */
const ABSENT_MS = 10_000

/** Since FRR 10 mgmtd configures these, and they reject some lines themselves. mgmtd comes first. */
const MANAGED: readonly LoggingDaemon[] = ['mgmtd', 'zebra', 'staticd']
const MANAGED_LINE = /^(no )?(log|ip nht|ipv6 nht) /

export class StartupLines implements AsyncDisposable {
  readonly #options: StartupLinesOptions
  /** When each daemon is asked again. Infinity: it runs what frr.conf says. */
  readonly #nextAt = new Map<LoggingDaemon, number>()
  /** The socket of each daemon, and when it was seen first. */
  readonly #sockets = new Map<LoggingDaemon, { readonly identity: string; readonly at: number }>()
  /** The last error logged for each daemon, so that a repeated one is not logged again. */
  readonly #loggedErrors = new Map<LoggingDaemon, string>()
  #lines = ''
  /** The VRFs that have had a router. Others are not Ferrule's business. */
  #vrfs: ReadonlySet<string> = new Set()
  /** Counts calls of `forget`, so that work from before such a call does not count as done. */
  #round = 0
  #work: Promise<unknown> | undefined
  #timer: NodeJS.Timeout | undefined
  #disposed = false

  constructor(options: StartupLinesOptions) {
    this.#options = options
  }

  /** Makes the daemons run these lines of this frr.conf. */
  follow(conf: string): void {
    const lines = conf.match(STARTUP_LINES)?.join('') ?? ''
    if (lines !== this.#lines) this.forget()
    this.#lines = lines
    this.#vrfs = this.#vrfs.union(vrfsIn(lines))
    this.#start()
  }

  /** A daemon may have restarted with other lines, so the next `follow` asks all of them again. */
  forget(): void {
    this.#nextAt.clear()
    this.#round++
  }

  /** Resolves when no daemon is being asked. */
  async settled(): Promise<void> {
    while (this.#work) await this.#work
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.settled()
    this.#disposed = true
    clearTimeout(this.#timer)
  }

  #start(): void {
    const now = performance.now()
    const open = LOGGING_DAEMONS.filter((daemon) => (this.#nextAt.get(daemon) ?? 0) <= now)
    if (this.#work || this.#disposed) return
    if (open.length === 0) {
      // A timer may fire a fraction of a millisecond early.
      this.#startLater()
      return
    }
    const [round, lines] = [this.#round, this.#lines]
    const bring = async (daemons: readonly LoggingDaemon[]): Promise<void> => {
      for (const daemon of daemons) {
        if (!open.includes(daemon)) continue
        const nextAt = await this.#bring(daemon, lines)
        if (this.#round === round) this.#nextAt.set(daemon, nextAt)
      }
    }
    this.#work = Promise.all([['bgpd'] as const, ['bfdd'] as const, MANAGED].map(bring)).then(
      () => {
        this.#work = undefined
        if (this.#round !== round) this.#start()
        else this.#startLater()
      },
    )
  }

  /** Also when no pass comes. */
  #startLater(): void {
    clearTimeout(this.#timer)
    const at = Math.min(...this.#nextAt.values())
    if (!Number.isFinite(at)) return
    this.#timer = setTimeout(() => this.#start(), Math.max(at - performance.now(), 1)).unref()
  }

  /** Returns when the daemon must be asked again. */
  async #bring(daemon: LoggingDaemon, lines: string): Promise<number> {
    const { log, retryMs = RETRY_MS } = this.#options
    try {
      // vtysh fails to load frr.conf into an mgmtd that is busy with another change.
      const isManaged = MANAGED.includes(daemon)
      const mgmtdLoadedAt = isManaged ? await this.#loadedAt('mgmtd') : 0
      const isEarly = mgmtdLoadedAt > performance.now()
      if (isEarly && daemon !== 'zebra') return mgmtdLoadedAt
      const commands = await this.#sendCommands(daemon, lines, isEarly)
      this.#loggedErrors.delete(daemon)
      if (commands.length > 0) log.info({ op: 'frr', daemon, commands }, 'changed its settings')
      if (isEarly) return mgmtdLoadedAt
      // vtysh may load an older frr.conf over them.
      const loadedAt = await this.#loadedAt(daemon)
      return loadedAt > performance.now() ? loadedAt : Number.POSITIVE_INFINITY
    } catch (error) {
      // Not every node runs every daemon, and one that starts later reads frr.conf.
      if (isAbsent(error)) return performance.now() + Math.min(ABSENT_MS, retryMs)
      const why = describe(error)
      if (this.#loggedErrors.get(daemon) !== why) {
        log.warn({ op: 'frr', daemon, error }, 'cannot change its settings')
      }
      this.#loggedErrors.set(daemon, why)
      return performance.now() + retryMs
    }
  }

  /** When a daemon has surely read frr.conf. The time of its socket would be wrong after the machine's clock was set. */
  async #loadedAt(daemon: LoggingDaemon): Promise<number> {
    const { runDir, startingMs = LOADED_AFTER_MS } = this.#options
    const identity = await socketIdentity(socketOf(runDir, daemon))
    if (identity === '') return 0
    const known = this.#sockets.get(daemon)
    const socket = known?.identity === identity ? known : { identity, at: performance.now() }
    this.#sockets.set(daemon, socket)
    return socket.at + startingMs
  }

  /** Returns the commands it had to send. */
  async #sendCommands(daemon: LoggingDaemon, lines: string, isEarly: boolean): Promise<string[]> {
    await using vty = await this.#open(daemon)
    // The line about next hop objects must come before the first learned route, and mgmtd has no part in it.
    const missing = async () =>
      (await missingCommands(vty, daemon, lines, this.#vrfs)).filter(
        (line) => !isEarly || kernelLineIn(line),
      )
    const commands = await missing()
    if (commands.length === 0) return []
    await ask(vty, 'configure terminal')
    for (const command of commands) await this.#tell(vty, daemon, command)
    await ask(vty, 'end')
    const left = await missing()
    if (left.length > 0)
      throw new Error(`${daemon} accepted ${left.join(', ')} but does not run it`)
    return commands
  }

  async #tell(vty: Vty, daemon: LoggingDaemon, command: string): Promise<void> {
    const reply = await vty.request(command)
    const isOfMgmtd = reply.status === VTY_STATUS.unknown && MANAGED_LINE.test(command)
    if (!isOfMgmtd || daemon === 'mgmtd') return assertAccepted(command, reply)
    await using mgmtd = await this.#open('mgmtd')
    await ask(mgmtd, 'configure terminal')
    await ask(mgmtd, command)
  }

  async #open(daemon: LoggingDaemon): Promise<Vty> {
    const { runDir, silenceMs = SILENCE_MS } = this.#options
    const vty = await Vty.open(socketOf(runDir, daemon), { silenceMs })
    await ask(vty, 'enable')
    return vty
  }
}

/** The lines of frr.conf that this file is about, and what old-versions.ts needs to add its own. */
const STARTUP_LINES =
  /^(?: *(?:no )?(?:frr defaults|hostname|log|debug|ip nht|ipv6 nht|zebra nexthop) .*|.* extended-nexthop|router bgp \d+ vrf .*|vrf .*\n(?: .*\n)*exit.*)\n/gm

async function missingCommands(
  vty: Vty,
  daemon: LoggingDaemon,
  lines: string,
  vrfs: ReadonlySet<string>,
): Promise<string[]> {
  const config = await ask(vty, 'show running-config')
  const version = versionIn(config)
  // Later lines win.
  const conf = vrfUndoLines(vrfs, version) + confForVersion(lines, version)
  const logging = await ask(vty, 'show logging')
  const commands = [
    ...baseCommands(conf, config),
    ...logCommands(daemon, conf, { config, logging }),
  ]
  if (daemon !== 'zebra') return commands
  const ip = await ask(vty, 'show ip nht vrf all')
  const ipv6 = await ask(vty, 'show ipv6 nht vrf all')
  return [...commands, ...nexthopCommands(conf, { config, ip, ipv6 })]
}

/** FRR prints both lines always. Its defaults decide which other lines it prints. */
function baseCommands(conf: string, config: string): string[] {
  return [/^frr defaults .*$/m, /^hostname .*$/m].flatMap((line) => {
    const [wanted, shown] = [line.exec(conf)?.[0], line.exec(config)?.[0]]
    return wanted === undefined || shown === undefined || wanted === shown ? [] : [wanted]
  })
}

/** One command at a time: mgmtd loses those that come while it works. */
async function ask(vty: Vty, line: string): Promise<string> {
  const reply = await vty.request(line)
  assertAccepted(line, reply)
  return reply.text
}

function assertAccepted(line: string, { status, text }: VtyReply): void {
  if (status === VTY_STATUS.success) return
  throw new Error(`FRR refused "${line}" (status ${status}): ${text.trim()}`)
}

function isAbsent(error: unknown): boolean {
  const { code = '' } = ((error as Error).cause ?? {}) as NodeJS.ErrnoException
  return code === 'ENOENT' || code === 'ECONNREFUSED'
}
