// Makes FRR run what the speaker planned. When FRR rejects a line, the speaker plans again without the object that
// the line comes from, so that everything else is served; see refused-config.ts.

import { type Problem, problemAt } from '../../config/problem.ts'
import type { ApplyResult, ShortChange } from '../../frr/apply/apply.ts'
import type { RouterIdInUse } from '../../frr/apply/router-ids.ts'
import type { SessionPlace } from '../../frr/sessions/sessions.ts'
import {
  adoptNumberedClasses,
  observePrefixes,
  withStoredNumbers,
} from '../../frr/syntax/running-config.ts'
import { type ConfigTree, parseTree } from '../../frr/syntax/tree.ts'
import type { Metrics } from '../../metrics/record.ts'
import type { Log } from '../../program/log.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import { type BgpPlan, BgpPlanner, NOTHING_REJECTED } from '../../reconciler/speaker/plan-bgp.ts'
import { numberClasses } from '../../render/classes.ts'
import type { FrrModel } from '../../render/model.ts'
import { renderFrrConf } from '../../render/templates.ts'
import type { FrrReload } from '../../report/process-status.ts'
import { backoffMs } from '../../tasks/backoff.ts'
import type { SentConfig } from './refusal-owner.ts'
import { RejectedConfig } from './refused-config.ts'
import { type FrrRejection, problemOfFrr, sentenceOf } from './rejection-problems.ts'
import { type RenderedModel, renderModel, shortChange } from './short-change.ts'
import { StableRouterIds } from './stable-router-ids.ts'

/** The part of `FrrClient` that the speaker uses. */
export interface FrrEdge {
  apply(text: string, change?: ShortChange): Promise<ApplyResult>
  running(): Promise<ConfigTree>
  /** The configuration that FRR loads when it starts. */
  stored(): Promise<ConfigTree>
  /** The lines of ConfigMap bgpextras that FRR accepted last, also before this process started. */
  storedExtras(): Promise<string>
  /** The BGP identifiers that FRR uses now, by VRF. */
  routerIds(): Promise<ReadonlyMap<string, RouterIdInUse>>
  /** Starts a session now, whatever timer it waits for. False when FRR does not have the neighbor. */
  startSession(place: SessionPlace): Promise<boolean>
  /** A daemon of FRR was started or restarted. */
  on(event: 'change', listener: () => void): unknown
}

export interface FrrDriverOptions {
  readonly frr: FrrEdge
  readonly log: Log
  readonly metrics: Metrics
  readonly planner?: BgpPlanner
}

export interface FrrOutcome {
  /** The last plan that FRR was given. It may lack objects that FRR rejects. */
  readonly plan: BgpPlan
  /** True when FRR runs this plan. */
  readonly isTaken: boolean
  /** The reason why another pass is needed: FRR is away, or frr.conf could not be written. */
  readonly error?: unknown
}

interface RejectedSending {
  readonly rejection: FrrRejection
  readonly sent: SentConfig
}

/** The cause of a rejection may go away by itself: a missing interface appears, or a daemon starts. */
const RETRY = { firstMs: 60_000, maxMs: 3_600_000 }

export class FrrDriver {
  readonly #options: FrrDriverOptions
  readonly #rejected = new RejectedConfig()
  readonly #routerIds: StableRouterIds
  /** The fallback plan has its own cache, so that it does not evict the normal one. */
  readonly #fallbackPlanner = new BgpPlanner()
  /** Numbers of the route classes that FRR runs. Unknown at the start and after FRR may have changed. */
  #numbers: ReadonlyMap<string, number> | undefined
  /** A whole frr.conf that FRR rejected, where no object could be left out. The same text is not sent again. */
  #rejectedText: { readonly text: string; readonly rejection: FrrRejection } | undefined
  /** The rejections since FRR last took everything, as they were logged. */
  readonly #said = new Set<string>()
  #retries = 0
  #retryTimer: NodeJS.Timeout | undefined
  #onRetry: (() => void) | undefined
  /** Another attempt may reset sessions, so it takes an edit, or a restart of FRR. */
  #isRetryCostly = false
  /** Lines that FRR accepted and does not run. */
  #ignoredLines: readonly string[] = []
  #fileError = ''
  #applied: FrrReload | undefined
  /** No FRR can be reached, and none is needed. */
  #isAbsent = false
  /** The configuration that FRR took last. When FRR no longer runs it, somebody else changed it, or FRR restarted. */
  #taken: RenderedModel | undefined
  #announcedBefore: ReadonlySet<string> | undefined

  constructor(options: FrrDriverOptions) {
    this.#options = options
    this.#routerIds = new StableRouterIds(options.log)
    options.frr.on('change', () => {
      // Another version of FRR may accept what this one rejected.
      this.#numbers = undefined
      this.#forgetRejections()
      this.#routerIds.forget()
    })
  }

  /** Calls back when FRR should get rejected lines once more: after a minute, and then less and less often. */
  onRetry(listener: () => void): void {
    this.#onRetry = listener
  }

  finish(): void {
    clearTimeout(this.#retryTimer)
    this.#onRetry = undefined
  }

  /** Everything that FRR rejects at present, as problems of the objects it comes from. */
  problems(namespace: string): Problem[] {
    const problems = this.#rejected.problems(namespace)
    const frr = (name: string) => ({ kind: 'FRR', namespace: '', name })
    for (const line of this.#ignoredLines) {
      const sentence = `FRR accepts "${line}" and does not run it`
      problems.push(problemAt(frr('bgpd'), '', 'not-run-by-frr', sentence))
    }
    if (!this.#rejectedText) return problems
    return [...problems, problemOfFrr(this.#rejectedText.rejection)]
  }

  /** Returns errors instead of throwing them: the caller needs the plan also while FRR is away. */
  async apply(world: SpeakerWorld, wanted: BgpPlan): Promise<FrrOutcome> {
    let plan = wanted
    try {
      for (;;) {
        const servable = this.#rejected.replaceRejected(world, wanted)
        const { config, without } = servable
        const isWhole = config === world.config && without === NOTHING_REJECTED
        const hasAllPools = config.pools === world.config.pools
        const planner = (hasAllPools && this.#options.planner) || this.#fallbackPlanner
        plan = isWhole ? wanted : planner.plan({ ...world, config }, without)
        const rejected = await this.#send(plan.frr, world)
        if (!rejected) {
          this.#rejected.accept(servable)
          return this.#outcome(plan, !this.#isAbsent)
        }
        const running = await this.#options.frr.running()
        const attempt = { world, plan, sent: rejected.sent, running }
        if (!this.#rejected.setAside(rejected.rejection, attempt)) return this.#outcome(plan, false)
        this.#rejectedText = undefined
      }
    } catch (error) {
      return { plan, isTaken: false, error }
    }
  }

  /** The last change that FRR took. The same object until the next change. */
  get applied(): FrrReload | undefined {
    return this.#applied
  }

  /** The size of the configuration that FRR took last. */
  get bytes(): number {
    return this.#taken?.text.length ?? 0
  }

  /** Prefixes that FRR announced before this process sent anything: an earlier speaker left them. */
  get announcedBefore(): ReadonlySet<string> {
    return this.#announcedBefore ?? new Set()
  }

  #outcome(plan: BgpPlan, isTaken: boolean): FrrOutcome {
    this.#planRetry()
    // FRR runs the plan, but would not after a restart, so the loop has to try again.
    const error = this.#fileError === '' ? undefined : new Error(this.#fileError)
    return { plan, isTaken, error }
  }

  #forgetRejections(): void {
    this.#rejectedText = undefined
    this.#isRetryCostly = false
    this.#rejected.clear()
  }

  #planRetry(): void {
    const isRejected = this.#rejectedText !== undefined || !this.#rejected.isEmpty
    if (!isRejected) {
      clearTimeout(this.#retryTimer)
      this.#retryTimer = undefined
      this.#retries = 0
      this.#isRetryCostly = false
      this.#said.clear()
    }
    if (!isRejected || this.#isRetryCostly || this.#retryTimer || !this.#onRetry) return
    this.#retries++
    this.#retryTimer = setTimeout(
      () => {
        this.#retryTimer = undefined
        this.#forgetRejections()
        this.#onRetry?.()
      },
      backoffMs(RETRY, this.#retries),
    ).unref()
  }

  async #send(planned: FrrModel, world: SpeakerWorld): Promise<RejectedSending | undefined> {
    this.#numbers ??= await this.#numbersFor(planned)
    if (!this.#numbers) return undefined
    const { frr } = this.#options
    const model = await this.#routerIds.giveTo(planned, {
      inUse: () => frr.routerIds(),
      isTaken: (id) => hasOtherNode(world, id),
    })
    const numbers = numberClasses(model, this.#numbers)
    const render = (from: FrrModel) => this.#rejected.edit(renderFrrConf(from, numbers))
    const rendered = this.#rejected.isEditing
      ? { model, numbers, text: render(model) }
      : (this.#takenFor(model) ?? renderModel(model, numbers))
    const { text } = rendered
    const rejectedWith = (rejection: FrrRejection): RejectedSending => {
      const textWithoutExtras = render({ ...model, extras: '', texts: [] })
      return { rejection, sent: { model, numbers, text, textWithoutExtras } }
    }
    if (this.#rejectedText?.text === text) return rejectedWith(this.#rejectedText.rejection)
    const result = await this.#applyText(text, shortChange(this.#taken, rendered))
    if (result.kind === 'rejected') {
      const { daemon, restored } = result
      this.#isRetryCostly ||= result.isCostly ?? false
      const sentence = sentenceOf(result)
      const level = this.#said.has(sentence) ? 'debug' : 'error'
      this.#said.add(sentence)
      this.#options.log[level]({ op: 'frr', daemon, restored }, sentence)
      // No other class gets the number of a rejected one, or FRR may reject its lines for the same reason.
      this.#numbers = restored ? new Map([...this.#numbers, ...numbers]) : undefined
      this.#rejectedText = { text, rejection: result }
      return rejectedWith(result)
    }
    this.#rejectedText = undefined
    this.#numbers = rendered.numbers
    this.#ignoredLines = (result.kind === 'applied' && result.ignoredLines) || []
    this.#reportFile(result.fileError ?? '')
    const isDrift = text === this.#taken?.text && this.#ignoredLines.length === 0
    if (result.kind === 'applied') this.#reportApplied(result, isDrift)
    this.#taken = rendered
    return undefined
  }

  /** The configuration that FRR took, if it was for this very model. */
  #takenFor(model: FrrModel): RenderedModel | undefined {
    const taken = this.#taken
    const isSame = taken?.model === model && taken.numbers === this.#numbers
    return isSame && taken.source ? taken : undefined
  }

  /** Undefined when no FRR can be reached and the node needs none. An FRR that starts later causes a pass. */
  async #numbersFor(wanted: FrrModel): Promise<ReadonlyMap<string, number> | undefined> {
    try {
      const running = await this.#options.frr.running()
      this.#isAbsent = false
      this.#announcedBefore ??= observePrefixes(running)
      if (wanted.extras !== '') this.#rejected.knowExtras(await this.#options.frr.storedExtras())
      const numbers = adoptNumberedClasses(running, () =>
        parseTree(renderFrrConf(wanted, numberClasses(wanted))),
      )
      return withStoredNumbers(numbers, await this.#options.frr.stored())
    } catch (error) {
      const { routers, extras, texts } = wanted
      if (routers.length > 0 || extras !== '' || texts.length > 0) throw error
      if (!this.#isAbsent) {
        const fields = { op: 'frr', event: 'frrAbsent', error }
        this.#options.log.info(fields, 'FRR does not answer, and this node does not need it')
      }
      this.#isAbsent = true
      return undefined
    }
  }

  async #applyText(text: string, change: ShortChange | undefined): Promise<ApplyResult> {
    try {
      return await this.#options.frr.apply(text, change)
    } catch (error) {
      // FRR may have taken a part, or have restarted, so the speaker has to read again what FRR runs.
      this.#numbers = undefined
      throw error
    }
  }

  #reportApplied(
    { commands, resets, late = [], ms }: Extract<ApplyResult, { kind: 'applied' }>,
    isDrift: boolean,
  ): void {
    const { log, metrics } = this.#options
    this.#applied = { commands, resets: resets.length, late, ms, isDrift }
    metrics.recordReload(this.#applied)
    if (isDrift) {
      log.warn({ op: 'frr', commands }, 'FRR no longer ran its configuration; corrected')
    }
    const sessions = resets.map((reset) => JSON.stringify(reset))
    // Sessions that are up use these settings only after their next start.
    const waiting = late.map((setting) => JSON.stringify(setting))
    const effects = { resets: sessions, ...(waiting.length > 0 ? { waiting } : {}) }
    log.info(
      { op: 'frr', event: 'config reloaded', commands, ms: Math.round(ms), ...effects },
      'FRR runs the new configuration',
    )
  }

  #reportFile(error: string): void {
    if (error !== '' && error !== this.#fileError) {
      const sentence = 'FRR runs the configuration, but will lose it at its next start'
      this.#options.log.warn({ op: 'frr', error }, sentence)
    }
    this.#fileError = error
  }
}

const hasOtherNode = ({ nodes, node }: SpeakerWorld, address: string): boolean =>
  nodes
    .values()
    .some(
      ({ metadata, status }) =>
        metadata.name !== node &&
        status.addresses.some((otherAddress) => otherAddress.address === address),
    )
