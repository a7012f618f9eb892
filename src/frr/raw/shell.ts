// Gives lines to FRR's daemons as vtysh does with a file, but without a grammar. A line goes to the daemons of the innermost
// context, and then to those around it, until one knows it. The daemon's list of commands then tells in which context it stands.
import { answerWithoutSecrets } from '../../config/raw-text/masks.ts'
import { socketOf } from '../daemons/daemons.ts'
import { isSyntaxError, VTY_STATUS, Vty, type VtyReply } from '../daemons/vty.ts'
import { isStartupLine, LOGGING_DAEMONS, type LoggingDaemon } from '../syntax/log-lines.ts'
import { type PlacedLine, readLines } from '../syntax/placed-lines.ts'
import { type Fact, factOf, type Printed } from './effects.ts'
import { isExit } from './split.ts'

/** A context in which the text stands. */
interface Frame {
  /** The openers, as they were written. */
  readonly path: readonly string[]
  /** The daemons that have this context, each with the commands that it lists there. */
  readonly commands: ReadonlyMap<LoggingDaemon, string>
}

export interface LineOutcome {
  /** Where FRR ran the line. */
  readonly placed: PlacedLine
  /** Of the daemons that know the line. */
  readonly replies: ReadonlyMap<LoggingDaemon, VtyReply>
  /** Present when no daemon knows it. */
  readonly syntaxError?: string
}

/** For a connection that may stand in any context. */
const LOST: Frame = { path: [], commands: new Map() }

/** The daemons beside bgpd may hang or be missing, and routes must not wait for them. */
const FIRST_SILENCE_MS = 1_000

/** Undoing these could cut the node off, because they also show what the kernel had before. */
const KERNEL_STATE = /^(no (ip|ipv6) forwarding|(ip|ipv6) forwarding|no shutdown)$/

export class Shell implements Printed, AsyncDisposable {
  readonly #vtys: ReadonlyMap<LoggingDaemon, Vty>
  #frames: Frame[] = []
  /** The frame in which each connection stands, where that is known. */
  readonly #at = new Map<LoggingDaemon, Frame>()
  readonly #printed = new Map<string, { readonly text: string; readonly facts: Set<Fact> }>()

  /** Connects to the daemons that answer, and reads what they run. */
  static async open(runDir: string): Promise<Shell> {
    const connect = async (daemon: LoggingDaemon) => {
      const patience = daemon === 'bgpd' ? {} : { firstSilenceMs: FIRST_SILENCE_MS }
      const vty = await Vty.open(socketOf(runDir, daemon), patience)
      await vty.request('enable')
      return [daemon, vty] as const
    }
    const results = await Promise.allSettled(LOGGING_DAEMONS.map(connect))
    await using stack = new AsyncDisposableStack()
    const shell = new Shell(new Map(results.flatMap((it) => ('value' in it ? [it.value] : []))))
    await stack.use(shell).read()
    stack.move()
    return shell
  }

  private constructor(vtys: ReadonlyMap<LoggingDaemon, Vty>) {
    this.#vtys = vtys
  }

  /** The contexts in which the text stands. */
  get path(): readonly string[] {
    return this.#frames.at(-1)?.path ?? []
  }

  /** True when a daemon ended or hung. */
  get isBroken(): boolean {
    return [...this.#vtys.values()].some((vty) => !vty.isOpen)
  }

  /** The next line stands at the top. */
  async rewind(): Promise<void> {
    const commands = new Map<LoggingDaemon, string>()
    const top = { path: [], commands }
    for (const daemon of this.#vtys.keys()) {
      await this.#moveTo(daemon, top)
      commands.set(daemon, await this.#list(daemon))
    }
    this.#frames = [top]
  }

  /** Runs the next line of a text. */
  async run(line: string): Promise<LineOutcome> {
    const replies = new Map<LoggingDaemon, VtyReply>()
    const asked = new Set<LoggingDaemon>()
    let syntaxError = '% Unknown command'
    const offer = async ({ commands }: Frame): Promise<void> => {
      for (const daemon of commands.keys()) {
        if (asked.has(daemon)) continue
        asked.add(daemon)
        // A daemon tries the contexts around its own by itself.
        await this.#moveTo(daemon, this.#frames.findLast((it) => it.commands.has(daemon))!)
        const reply = await this.#vtys.get(daemon)!.request(line)
        if (!isSyntaxError(reply)) replies.set(daemon, reply)
        else if (reply.status !== VTY_STATUS.unknown) {
          syntaxError = answerWithoutSecrets(reply.text, line)
          this.#at.set(daemon, LOST)
        }
      }
    }
    for (const frame of this.#frames.toReversed()) if (replies.size === 0) await offer(frame)
    const [first] = replies.keys()
    if (!first) return { placed: { path: this.path, line }, replies, syntaxError }
    const { depth, opens } = await this.#locate(first, line)
    const home = this.#frames[depth]!
    if (!isExit(line)) await offer(home)
    this.#frames.length = depth + 1
    if (opens) {
      const commands = new Map<LoggingDaemon, string>()
      for (const daemon of replies.keys()) commands.set(daemon, await this.#list(daemon))
      this.#frames.push({ path: [...home.path, line], commands })
    }
    for (const daemon of replies.keys()) this.#at.set(daemon, this.#frames.at(-1)!)
    return { placed: { path: this.path, line: opens ? '' : line }, replies }
  }

  /** Runs a line in the contexts that FRR printed. Undefined when the daemon does not answer, or rejects a context. */
  async runAt(daemon: LoggingDaemon, { path, line }: PlacedLine): Promise<VtyReply | undefined> {
    const vty = this.#vtys.get(daemon)
    if (!vty || !(await this.#moveTo(daemon, { path, commands: new Map() }))) return undefined
    return await vty.request(line || '!')
  }

  /** Reads the configuration again. Returns what changed. */
  async read(
    daemons: Iterable<LoggingDaemon> = this.#vtys.keys(),
  ): Promise<{ added: Fact[]; removed: Fact[] }> {
    const change = { added: [] as Fact[], removed: [] as Fact[] }
    for (const daemon of daemons) {
      const show = `${this.#at.has(daemon) ? 'do ' : ''}show running-config`
      const vty = this.#vtys.get(daemon)
      if (!vty) throw new Error(`${daemon} does not answer`)
      const { text } = await vty.request(show)
      const before = this.#printed.get(daemon) ?? { text: '', facts: new Set<Fact>() }
      if (text === before.text) continue
      const lines = readLines(text).filter(isUndoable)
      const facts = new Set(lines.map((placed) => factOf(daemon, placed)))
      change.added = [...change.added, ...facts.difference(before.facts)]
      change.removed = [...change.removed, ...before.facts.difference(facts)]
      this.#printed.set(daemon, { text, facts })
    }
    return change
  }

  has(fact: Fact): boolean | undefined {
    return this.#printed.get(fact.slice(0, fact.indexOf('\n')))?.facts.has(fact)
  }

  get facts(): Fact[] {
    return [...this.#printed.values()].flatMap(({ facts }) => [...facts])
  }

  /** As last read. */
  textOf(daemon: LoggingDaemon): string | undefined {
    return this.#printed.get(daemon)?.text
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const vty of this.#vtys.values()) await vty[Symbol.asyncDispose]()
  }

  /** The depth of the frame in which a daemon ran the line that it just got, and whether the line opened another. */
  async #locate(daemon: LoggingDaemon, line: string): Promise<{ depth: number; opens: boolean }> {
    const depthNow = async (): Promise<number> => {
      const commands = await this.#list(daemon)
      return this.#frames.findLastIndex((frame) => frame.commands.get(daemon) === commands)
    }
    const depth = await depthNow()
    if (depth >= 0) {
      // `vni 200` after `vni 100` lists the same commands. No context has a command that begins like its opener.
      const opens = beginAlike(line, this.#frames[depth]!.path.at(-1))
      return { depth: opens ? depth - 1 : depth, opens }
    }
    if (this.#frames.length === 1) return { depth: 0, opens: true }
    const vty = this.#vtys.get(daemon)!
    await vty.request('exit')
    const around = Math.max(await depthNow(), 0)
    await vty.request(line)
    return { depth: around, opens: true }
  }

  async #list(daemon: LoggingDaemon): Promise<string> {
    return (await this.#vtys.get(daemon)!.request('list')).text
  }

  /** One command at a time: mgmtd loses those that come while it works. */
  async #moveTo(daemon: LoggingDaemon, frame: Frame): Promise<boolean> {
    if (this.#at.get(daemon) === frame) return true
    const vty = this.#vtys.get(daemon)!
    if (this.#at.has(daemon)) await vty.request('end')
    this.#at.set(daemon, frame)
    for (const line of ['configure terminal', ...frame.path]) {
      if ((await vty.request(line)).status !== VTY_STATUS.success) return false
    }
    return true
  }
}

function beginAlike(line: string, opener = ''): boolean {
  const [a = '', b = ''] = [line, opener].map((text) => text.split(' ', 1)[0])
  return b !== '' && (a.startsWith(b) || b.startsWith(a))
}

const isUndoable = ({ path, line }: PlacedLine): boolean =>
  path.length === 0
    ? !isStartupLine(line) && !KERNEL_STATE.test(line)
    : !(path[0]!.startsWith('interface ') && KERNEL_STATE.test(line))
