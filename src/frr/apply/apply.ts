// Makes FRR run a configuration: reads what FRR runs, has change-sender.ts send the difference, and checks it again later.
// ../raw does the same for users' text. frr.conf, which FRR reads at its next start, gets only accepted configurations.
import { EventEmitter } from 'node:events'
import type { Logger } from 'pino'
import { sameValue } from '../../config/incremental/same.ts'
import { DaemonLinks, type RunningSnapshot, type ShortenConf } from '../daemons/daemon-links.ts'
import { DaemonWatch } from '../daemons/daemons.ts'
import { findUnsendable, type Vtys } from '../daemons/send.ts'
import { withoutCommonRoutes } from '../diff/common-routes.ts'
import { type ConfigDifference, countCommands, diffTrees } from '../diff/diff.ts'
import type { LateSetting, SessionReset } from '../diff/resets.ts'
import { changesSessions, withoutStarts, withRouteMapDelay } from '../raw/own-lines.ts'
import { RawKeeper, type RawKeeperOptions } from '../raw/raw-text.ts'
import type { RawRejection } from '../raw/screen.ts'
import { type ConfParts, extrasIn, splitConf } from '../raw/split.ts'
import { readSessions } from '../sessions/parse.ts'
import {
  flushQueue,
  registerBfd,
  type SessionStall,
  type StalledSession,
} from '../sessions/session-repairs.ts'
import { sendSessionStart } from '../sessions/session-restart.ts'
import type { BgpSession, SessionPlace } from '../sessions/sessions.ts'
import { DAEMONS, type Daemon } from '../syntax/grammar.ts'
import {
  type ConfigTree,
  equalTrees,
  isEmptyTree,
  mergeOwned,
  type Overlay,
  ownedBy,
  parseTree,
} from '../syntax/tree.ts'
import { ChangeSender, type RejectedLine } from './change-sender.ts'
import { CheckTimer } from './check-timer.ts'
import { type ConfPerms, readConf } from './conf-file.ts'
import { ConfWriter } from './conf-writer.ts'
import { type ConfSession, sessionsOfConf } from './drift.ts'
import { OtherWriter } from './other-writer.ts'
import { ReadBack } from './read-back.ts'
import { type RouterIdInUse, routerIdsInUse } from './router-ids.ts'
import { StartupLines } from './startup-lines.ts'

export interface FrrClientOptions extends RawKeeperOptions {
  readonly confPerms?: ConfPerms
  readonly log: Pick<Logger, 'debug' | 'info' | 'warn' | 'error'>
  /** Delay until FRR is read back after a change that was sent without a reading. Changes within this time share one reading. */
  readonly checkAfterMs?: number
}

/**
 * The difference to an earlier configuration, in two short texts. They lack routes that both configurations have, and are
 * the same as these otherwise. With 10,000 routes, comparing the whole texts takes a hundred times as long.
 */
export interface ShortChange {
  /** The whole text of the earlier configuration. */
  readonly since: string
  readonly before: string
  readonly after: string
  /** The whole text of the new configuration, in parts. */
  readonly parts?: readonly string[]
}

export type ApplyResult =
  | { readonly kind: 'unchanged'; readonly fileError?: string }
  | {
      readonly kind: 'applied'
      readonly commands: number
      readonly resets: readonly SessionReset[]
      readonly late?: readonly LateSetting[]
      /** Lines that FRR accepted and does not run, each with its contexts. */
      readonly ignoredLines?: readonly string[]
      readonly ms: number
      readonly fileError?: string
    }
  | RejectedLine

/** A configuration up to this size, some 300 routes, reads in a millisecond: read it around each change of more than routes. */
const SMALL_BYTES = 16 * 1024

export async function openFrr(options: FrrClientOptions): Promise<FrrClient> {
  const watch = await DaemonWatch.open({ runDir: options.runDir, daemons: DAEMONS })
  return new FrrClient(options, watch)
}

/** Emits `change` when FRR may run something else than the last applied configuration. */
export class FrrClient extends EventEmitter<{ change: [] }> implements AsyncDisposable {
  readonly #options: FrrClientOptions
  readonly #watch: DaemonWatch
  readonly #links: DaemonLinks
  readonly #startupLines: StartupLines
  readonly #raw: RawKeeper
  /** FRR has no transactions, so tasks run one after another. */
  #queue: Promise<unknown> = Promise.resolve()
  readonly #readBack = new ReadBack()
  readonly #sender: ChangeSender
  /** The configuration that FRR accepted last; undefined when FRR may run something else by now. */
  #applied: AppliedConfig | undefined
  /** The last configuration that FRR accepted since its start. It may run another one by now. */
  #accepted: AppliedConfig | undefined
  readonly #otherWriter = new OtherWriter()
  #foreignLines = ''
  /** Size of FRR's configuration when it was last read. */
  #bytes = 0
  #version: string | undefined
  readonly #conf: ConfWriter
  readonly #bgpd = { show: (command: string): Promise<string> => this.#links.show('bgpd', command) }
  readonly #checks = new CheckTimer(() => this.#checkNow())

  constructor(options: FrrClientOptions, watch: DaemonWatch) {
    super()
    this.#options = options
    this.#watch = watch
    this.#startupLines = new StartupLines(options)
    // The next pass writes the file again, and reports why that fails.
    this.#conf = new ConfWriter({ ...options, onLateFailure: () => this.#forgetApplied() })
    this.#raw = new RawKeeper(options)
    this.#sender = new ChangeSender(this.#readBack, {
      log: options.log,
      version: () => this.#version,
      read: (vtys) => this.#readReachable(vtys),
      sessions: () => this.sessions(),
    })
    const onLost = (): void => {
      this.#startupLines.forget()
      this.#readBack.forget()
      this.#accepted = undefined
      this.#checks.noteStart()
      this.#forgetApplied()
    }
    this.#links = new DaemonLinks(options.runDir, onLost)
    watch.on('change', onLost)
  }

  /** Idempotent. Throws when the configuration needs a daemon that cannot be reached. */
  apply(text: string, change?: ShortChange): Promise<ApplyResult> {
    return this.#enqueue(() => this.#apply(text, change))
  }

  /** The configuration that bgpd and bfdd run. Throws when neither can be reached. */
  running(): Promise<ConfigTree> {
    return this.#enqueue(() => this.#running())
  }

  async #running(): Promise<ConfigTree> {
    const { vtys, missing, tree } = await this.#read()
    if (vtys.size === 0) throw missing.get('bgpd')
    return tree
  }

  /** Ferrule's own lines in frr.conf, which vtysh may be loading into a daemon that has just started. */
  async stored(): Promise<ConfigTree> {
    return parseTree(splitConf(await this.#storedText()).own)
  }

  /** The users' lines that FRR accepted last. */
  async storedExtras(): Promise<string> {
    return extrasIn(await this.#storedText())
  }

  async storedSessions(): Promise<readonly ConfSession[]> {
    return sessionsOfConf(await this.#storedText())
  }

  async #storedText(): Promise<string> {
    return (await readConf(this.#options.configDir)) ?? ''
  }

  /** The BGP identifiers by VRF, as frr.conf has them, or else as FRR chose them. */
  async routerIds(): Promise<ReadonlyMap<string, RouterIdInUse>> {
    const summary = await this.#summary()
    return routerIdsInUse(await this.stored(), summary)
  }

  async sessions(): Promise<readonly BgpSession[]> {
    return readSessions(await this.#summary())
  }

  #summary(): Promise<string> {
    // Without bgpd the other daemons get their part all the same. When it starts, the caller asks again.
    return this.#links.show('bgpd', 'show bgp vrf all summary json').catch(() => '{}')
  }

  /** FRR keeps its sessions when it gets the identifier that it has chosen itself. */
  async #withoutKeptIds(resets: readonly SessionReset[]): Promise<readonly SessionReset[]> {
    if (!resets.some(({ line }) => line.startsWith('bgp router-id '))) return resets
    const ids = routerIdsInUse(parseTree(''), await this.#summary())
    return resets.filter(({ vrf = '', line }) => line !== `bgp router-id ${ids.get(vrf)?.id}`)
  }

  /** Makes bgpd start this session now, whatever timer it waits for. False when bgpd does not have it. */
  startSession(place: SessionPlace): Promise<boolean> {
    return this.#enqueue(async () => {
      const { tree, vtys } = await this.#presentBase()
      return await sendSessionStart(this.#bgpd, vtys, tree, place)
    })
  }

  /** False when there is nothing to repair any more. */
  repairSession(session: StalledSession, stall: SessionStall): Promise<boolean> {
    return this.#enqueue(async () => {
      if (stall === 'queue') return await flushQueue(this.#bgpd, session, await this.sessions())
      const { tree, vtys } = await this.#presentBase()
      return await registerBfd(vtys, tree, session)
    })
  }

  async #presentBase(): Promise<Pick<BaseConfig, 'tree' | 'vtys'>> {
    const applied = await this.#trustApplied()
    if (applied) return { tree: this.#treeOf(applied), vtys: applied.vtys }
    const { tree, vtys } = await this.#read()
    return { tree: this.#readBack.asSent(tree), vtys }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#checks[Symbol.dispose]()
    this.#watch[Symbol.dispose]()
    await this.#queue
    await this.#conf[Symbol.asyncDispose]()
    await this.#startupLines[Symbol.asyncDispose]()
    await this.#links[Symbol.asyncDispose]()
  }

  #enqueue<T>(task: () => Promise<T>): Promise<T> {
    const result = this.#queue.then(task)
    // The caller gets the error through `result`. The next task runs all the same.
    this.#queue = result.catch(() => {})
    return result
  }

  #forgetApplied(): void {
    this.#applied = undefined
    this.emit('change')
  }

  async #apply(text: string, change?: ShortChange): Promise<ApplyResult> {
    await this.#raw.load(
      () => this.#storedText(),
      () => this.#running(),
    )
    return (await this.#applyWithoutReading(text, change)) ?? (await this.#applyAfterReading(text))
  }

  /** The shortcut. In any doubt it returns undefined, also after it has sent lines: a person may have changed FRR. */
  async #applyWithoutReading(text: string, change?: ShortChange): Promise<ApplyResult | undefined> {
    const startedAt = performance.now()
    const isSince = change !== undefined && change.since === this.#applied?.text
    const applied = await this.#trustApplied({ isOfRoutes: isSince && text !== change.since })
    const isShort = isSince && !this.#readBack.hasForms
    const { own, raw } = splitConf(isShort ? change.after : text)
    if (!applied || raw !== this.#raw.text) return undefined
    this.#startupLines.follow(own + raw)
    const parts = change?.parts ?? [text]
    if (text === applied.text) return { kind: 'unchanged', ...(await this.#persist(parts, true)) }

    const tree = this.#treeOf(isShort ? { ...applied, text: change.before } : applied)
    const base = { tree, vtys: applied.vtys, missing: new Map(), startedAt }
    const plan = await this.#plan(base, own)
    if (plan.kind === 'rejected') return plan
    this.#applied = undefined
    // Only a reading shows what an edit does to sessions, to raw text, and to lines that FRR prints in its own form.
    if (plan.resets.length > 0) return undefined
    if ((raw !== '' || this.#readBack.hasForms) && changesSessions(plan.difference))
      return undefined

    const rejection = await this.#sender.send(base, plan.difference, { rollsBack: false })
    if (rejection || plan.absentDaemon) return undefined
    this.#accept(text, base)
    this.#checks.planAfterChange(this.#options.checkAfterMs)
    const file = await this.#persist(parts, isShort)
    return { ...resultOf(base, plan, []), ...file }
  }

  async #applyAfterReading(text: string): Promise<ApplyResult> {
    const { own, raw } = splitConf(text)
    const base = await this.#readBase(own)
    const plan = await this.#plan(base, own)
    if (plan.kind === 'rejected') return plan
    const isRawDue = await this.#isRawDue(raw, plan)

    this.#applied = undefined
    const before = isRawDue || plan.resets.length > 0 ? await this.sessions() : []
    const sent = isRawDue
      ? await this.#sendWithRaw(base, plan, { own, raw })
      : ((await this.#sender.send(base, plan.difference)) ?? plan)
    if (sent.kind === 'rejected') {
      // The lines before the rejected one may have ended sessions.
      const failure = await this.#sender.renew(base, { before, resets: plan.resets })
      return failure ? { ...sent, restored: false, isCostly: true } : sent
    }

    const ignoredLines = sent.commands > 0 ? await this.#sender.confirm(base.vtys, sent.wanted) : []
    const rejection = await this.#sender.renew(base, { before, resets: sent.difference.resets })
    if (rejection) return rejection
    // The reachable daemons have their part. The caller must still learn that another one has not.
    if (plan.absentDaemon) throw base.missing.get(plan.absentDaemon)
    this.#accept(text, base)
    this.#checks.plan()
    const file = await this.#persist([text], false)
    return { ...resultOf(base, sent, ignoredLines), ...file }
  }

  /** The last applied configuration, where a reading costs too much: changes of routes come in bursts, and a large one blocks bgpd. */
  async #trustApplied({ isOfRoutes = false } = {}): Promise<TrustedConfig | undefined> {
    const applied = this.#applied
    if (!applied || (!isOfRoutes && this.#bytes <= SMALL_BYTES)) return undefined
    const vtys = await this.#links.openVtys(applied.daemons)
    return vtys && { ...applied, vtys }
  }

  /** Reads again if vtysh was still loading frr.conf. */
  async #readBase(own: string): Promise<BaseConfig> {
    for (;;) {
      const startedAt = performance.now()
      this.#startupLines.follow(own + this.#raw.text)
      const { tree, vtys, missing } = await this.#read()
      if (this.#leaveForeign(tree, this.#accepted && this.#treeOf(this.#accepted)))
        this.#otherWriter.noteCorrection(performance.now())
      const base = { tree: this.#readBack.asSent(tree), vtys, missing, startedAt }
      if (this.#applied) return base
      if (!(await this.#raw.awaitLoad(() => this.#storedText(), this.#checks.loadedAt))) return base
    }
  }

  async #plan({ tree, vtys }: BaseConfig, own: string): Promise<ChangePlan | RejectedLine> {
    const whole = parseTree(own, this.#raw.overlay)
    const unsendable = findUnsendable(whole)
    if (unsendable) return { kind: 'rejected', ...unsendable, restored: true }
    const wanted = partOf([...vtys.keys()], whole)
    const difference = diffTrees(tree, wanted, this.#version)
    return {
      kind: 'planned',
      wanted,
      difference,
      commands: countCommands(difference),
      resets: await this.#withoutKeptIds(difference.resets),
      absentDaemon: DAEMONS.find((it) => !vtys.has(it) && !isEmptyTree(ownedBy(it, whole))),
    }
  }

  async #isRawDue(raw: string, { difference }: ChangePlan): Promise<boolean> {
    if (raw !== this.#raw.text || (raw !== '' && changesSessions(difference))) return true
    return !this.#applied && !(await this.#raw.observe()).isWhole
  }

  #accept(text: string, { vtys }: BaseConfig): void {
    this.#applied = { text, daemons: [...vtys.keys()] }
    this.#accepted = this.#applied
  }

  /** Ferrule's own lines first, as in the file. They stay when FRR rejects the raw text. Adds the text's effects to the plan. */
  async #sendWithRaw(
    base: BaseConfig,
    plan: ChangePlan,
    { own, raw }: ConfParts,
  ): Promise<ChangePlan | RejectedLine> {
    if (!base.vtys.has('bgpd')) throw base.missing.get('bgpd')
    const version = this.#version
    const screened = raw !== this.#raw.text && (await this.#raw.screen(raw, version))
    if (screened) return rawRejection({ ...screened, context: [] }, true)
    this.#accepted = undefined
    const treeOf = (text: string, overlay: Overlay): ConfigTree =>
      partOf([...base.vtys.keys()], parseTree(text, overlay))
    // For all daemons: the raw text has its own connections, and may find a daemon that has started since `base`.
    const ownWith = (overlay: Overlay): ConfigTree =>
      partOf(DAEMONS, parseTree(withRouteMapDelay(own), overlay))
    const send = (overlay: Overlay) =>
      this.#sender.send(base, withoutStarts(diffTrees(base.tree, treeOf(own, overlay), version)))
    let rejection = await send((await this.#raw.observe()).overlay)
    // A line that the user has just removed from the raw text may have stood in the way.
    if (rejection?.restored && raw !== this.#raw.text)
      rejection = await send(this.#raw.overlayWithin(raw))
    if (rejection) return rejection
    await this.#startupLines.settled()
    const asSent = (running: ConfigTree) => this.#readBack.asSent(running)
    const failure = await this.#raw.apply({ text: raw, version, wanted: ownWith, asSent })
    this.#startupLines.follow(own + this.#raw.text)
    const wanted = treeOf(own, this.#raw.overlay)
    // This ends the delay, and FRR may still reject one of Ferrule's lines that had to wait.
    const tree = asSent(await this.#readReachable(base.vtys))
    const late = await this.#sender.send({ ...base, tree }, diffTrees(tree, wanted, version))
    if (failure) {
      const isCostly = diffTrees(wanted, treeOf(own, failure.tried), version).resets.length > 0
      return {
        ...rawRejection(failure, equalTrees(wanted, base.tree)),
        ...(isCostly && { isCostly }),
      }
    }
    if (late) return { ...late, restored: false }
    const difference = diffTrees(base.tree, wanted, this.#version)
    const isOfRaw = (reset: SessionReset): boolean =>
      !plan.difference.resets.some((it) => sameValue(it, reset))
    const resets = [...plan.resets, ...difference.resets.filter(isOfRaw)]
    return { ...plan, wanted, difference, resets, commands: countCommands(difference) || 1 }
  }

  #persist(parts: readonly string[], mayWait: boolean): Promise<{ fileError?: string }> {
    const { text, textForFile } = this.#raw
    const end = text === textForFile ? [] : [parts.at(-1)!.slice(0, -text.length) + textForFile]
    return this.#conf.write({
      parts: parts.toSpliced(-1, end.length, ...end),
      version: this.#version,
      mayWait,
    })
  }

  /** Ferrule's own lines of a configuration, with the effects of the raw text in force. */
  #treeOf({ daemons, text }: AppliedConfig): ConfigTree {
    return partOf(daemons, parseTree(splitConf(text).own, this.#raw.overlay))
  }

  /**
   * Leaves changes of another program alone as long as their correction has to wait. Returns whether one is due. `accepted` is
   * what FRR accepted last.
   */
  #leaveForeign(read: ConfigTree, accepted: ConfigTree | undefined): boolean {
    this.#readBack.foreign = []
    const isLoading = performance.now() < this.#checks.loadedAt
    if (!accepted || isLoading || this.#sender.ignoredLines.length > 0) return false
    const running = this.#readBack.asSent(read)
    const { forms, lines } = this.#otherWriter.waiting(running, accepted, performance.now())
    this.#readBack.foreign = forms
    const text = lines.join()
    if (text !== '' && text !== this.#foreignLines) {
      const sentence =
        "another program keeps changing FRR's configuration, and Ferrule corrects it less and less often; stop that program, or add its lines to ConfigMap bgpextras"
      this.#options.log.warn({ op: 'frr', lines }, sentence)
      this.#foreignLines = text
    }
    return lines.length === 0 && !equalTrees(running, accepted)
  }

  #checkNow(): void {
    this.#enqueue(() => this.#check()).catch((error: unknown) => {
      this.#options.log.warn({ error }, "cannot read FRR's configuration back")
      this.#forgetApplied()
    })
  }

  async #check(): Promise<void> {
    const applied = this.#applied
    const vtys = applied && (await this.#links.openVtys(applied.daemons))
    if (!vtys) return
    const runsRaw = (await this.#raw.observe()).isWhole
    if (runsRaw && (await this.#runsPlainly(applied))) return this.#checks.plan()
    const wanted = this.#treeOf(applied)
    const { loadedAt } = this.#checks
    const isLoaded = performance.now() > loadedAt
    if (isLoaded && this.#readBack.hasFormsFrom(loadedAt)) {
      // Lines of the old frr.conf may have appeared during the measurement.
      this.#readBack.forget()
      await this.#sender.confirm(vtys, wanted)
    }
    const read = await this.#readReachable(vtys)
    this.#leaveForeign(read, wanted)
    if (runsRaw && equalTrees(this.#readBack.asSent(read), wanted)) return this.#checks.plan()
    const sentence =
      'FRR does not run the configuration that it received; the next pass corrects it'
    const isNews = isLoaded && this.#sender.ignoredLines.length === 0
    this.#options.log[isNews ? 'warn' : 'debug']({}, sentence)
    this.#forgetApplied()
  }

  /** The quick way to the usual result for a large configuration: FRR prints what it got. False leaves the question open. */
  async #runsPlainly({ text, daemons }: AppliedConfig): Promise<boolean> {
    if (this.#bytes <= SMALL_BYTES || this.#readBack.hasForms) return false
    let wanted = text
    const { tree } = await this.#read((running) => {
      const short = withoutCommonRoutes({ wanted, running })
      wanted = short.wanted
      return short.running
    })
    return equalTrees(tree, this.#treeOf({ daemons, text: wanted }))
  }

  async #read(shorten?: ShortenConf): Promise<RunningSnapshot> {
    const started = performance.now()
    const snapshot = await this.#links.read(shorten)
    this.#bytes = snapshot.bytes
    this.#version = snapshot.version ?? this.#version
    this.#checks.noteRead(performance.now() - started)
    return snapshot
  }

  /** The part of these daemons. Throws when one of them went away in the middle of a change. */
  async #readReachable(vtys: Vtys): Promise<ConfigTree> {
    const { tree, missing } = await this.#read()
    for (const daemon of vtys.keys()) if (missing.has(daemon)) throw missing.get(daemon)
    return partOf([...vtys.keys()], tree)
  }
}

/** Without its tree, which takes several times the memory of the text. */
interface AppliedConfig {
  readonly text: string
  /** The daemons that run it. Another one may not run at all. */
  readonly daemons: readonly Daemon[]
}

type TrustedConfig = AppliedConfig & { readonly vtys: Vtys }

/** The configuration that a change starts from, without the lines of missing daemons. */
interface BaseConfig extends Pick<RunningSnapshot, 'tree' | 'vtys' | 'missing'> {
  /** The duration of the change counts from here. */
  readonly startedAt: number
}

interface ChangePlan {
  readonly kind: 'planned'
  /** The part of the daemons that answer. */
  readonly wanted: ConfigTree
  readonly difference: ConfigDifference
  readonly commands: number
  readonly resets: readonly SessionReset[]
  /** A daemon that has lines in the configuration, and does not answer. */
  readonly absentDaemon: Daemon | undefined
}

function resultOf(
  base: BaseConfig,
  sent: ChangePlan,
  ignoredLines: readonly string[],
): ApplyResult {
  const { commands, resets, difference } = sent
  if (commands === 0) return { kind: 'unchanged' }
  const ms = performance.now() - base.startedAt
  return { kind: 'applied', commands, resets, late: difference.late, ignoredLines, ms }
}

const rawRejection = (
  { at, context, line, text }: RawRejection & Pick<RejectedLine, 'context'>,
  restored: boolean,
): RejectedLine => ({
  kind: 'rejected',
  daemon: 'bgpd',
  context,
  line,
  text,
  restored,
  rawAt: at,
})

const partOf = (daemons: readonly Daemon[], tree: ConfigTree): ConfigTree =>
  mergeOwned(daemons.map((daemon) => ownedBy(daemon, tree)))
