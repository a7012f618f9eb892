// Makes FRR run what the speaker planned. When FRR refuses a line, the speaker plans again without the object that
// the line comes from, so that everything else is served; see refused-config.ts.
import { type Problem, problemAt } from '../../config/problem.ts'
import type { ApplyResult, ShortChange } from '../../frr/apply.ts'
import type { RouterIdInUse } from '../../frr/router-ids.ts'
import {
  adoptNumberedClasses,
  observePrefixes,
  withStoredNumbers,
} from '../../frr/running-config.ts'
import { type ConfigTree, parseTree } from '../../frr/tree.ts'
import type { L2World } from '../../l2/election/announce-l2.ts'
import type { Metrics } from '../../metrics/record.ts'
import type { Log } from '../../process/log.ts'
import { renderFrrConf } from '../../process/templates.ts'
import { numberClasses } from '../../render/classes.ts'
import type { FrrModel } from '../../render/model.ts'
import type { FrrReload } from '../../status/role-status.ts'
import { backoffMs } from '../../tasks/backoff.ts'
import type { SessionPlace } from '../sessions/sessions.ts'
import { AnnouncementMemo } from './announcements.ts'
import { NOTHING_REFUSED, planSpeaker, type SpeakerPlan } from './plan.ts'
import type { SentConfig } from './refusal-owner.ts'
import { type FrrRefusal, problemOfFrr, sentenceOf } from './refusal-problems.ts'
import { RefusedConfig } from './refused-config.ts'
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

export interface FrrRoleOptions {
  readonly frr: FrrEdge
  readonly log: Log
  readonly metrics: Metrics
  readonly memo?: AnnouncementMemo
}

export interface FrrOutcome {
  /** The last plan that FRR was given. It may lack objects that FRR refuses. */
  readonly plan: SpeakerPlan
  /** True when FRR runs this plan. */
  readonly isTaken: boolean
  /** The reason why another pass is needed: FRR is away, or frr.conf could not be written. */
  readonly error?: unknown
}

interface RefusedSending {
  readonly refusal: FrrRefusal
  readonly sent: SentConfig
}

/** The cause of a refusal may go away by itself: a missing interface appears, or a daemon starts. */
const RETRY = { firstMs: 60_000, maxMs: 3_600_000 }

export class FrrRole {
  readonly #options: FrrRoleOptions
  readonly #refused = new RefusedConfig()
  readonly #routerIds: StableRouterIds
  /** For plans with other versions of advertisements, so that they do not displace the decisions of the plan with all. */
  readonly #memoOfOthers = new AnnouncementMemo()
  /** Numbers of the route classes that FRR runs. Unknown at the start and after FRR may have changed. */
  #numbers: ReadonlyMap<string, number> | undefined
  /** A whole frr.conf that FRR refused, where no object could be left out. The same text is not sent again. */
  #refusedText: { readonly text: string; readonly refusal: FrrRefusal } | undefined
  /** The refusals since FRR last took everything, as they were logged. */
  readonly #said = new Set<string>()
  #retries = 0
  #retryTimer: NodeJS.Timeout | undefined
  #onRetry: (() => void) | undefined
  /** Another attempt may reset sessions, so it takes an edit, or a restart of FRR. */
  #isRetryCostly = false
  /** Lines that FRR accepted and does not run. */
  #lasting: readonly string[] = []
  #fileError = ''
  #applied: FrrReload | undefined
  /** No FRR can be reached, and none is needed. */
  #isAbsent = false
  /** The configuration that FRR took last. When FRR no longer runs it, somebody else changed it, or FRR restarted. */
  #taken: RenderedModel | undefined
  #announcedBefore: ReadonlySet<string> | undefined

  constructor(options: FrrRoleOptions) {
    this.#options = options
    this.#routerIds = new StableRouterIds(options.log)
    options.frr.on('change', () => {
      // Another version of FRR may accept what this one refused.
      this.#numbers = undefined
      this.#forgetRefusals()
      this.#routerIds.forget()
    })
  }

  /** Calls back when FRR should get refused lines once more: after a minute, and then less and less often. */
  onRetry(listener: () => void): void {
    this.#onRetry = listener
  }

  finish(): void {
    clearTimeout(this.#retryTimer)
    this.#onRetry = undefined
  }

  /** Everything that FRR refuses at present, as problems of the objects it comes from. */
  problems(namespace: string): Problem[] {
    const problems = this.#refused.problems(namespace)
    const frr = (name: string) => ({ kind: 'FRR', namespace: '', name })
    for (const line of this.#lasting) {
      const sentence = `FRR accepts "${line}" and does not run it`
      problems.push(problemAt(frr('bgpd'), '', 'not-run-by-frr', sentence))
    }
    if (!this.#refusedText) return problems
    return [...problems, problemOfFrr(this.#refusedText.refusal)]
  }

  /** Returns errors instead of throwing them: the caller needs the plan also while FRR is away. */
  async apply(world: L2World, wanted: SpeakerPlan): Promise<FrrOutcome> {
    let plan = wanted
    try {
      for (;;) {
        const servable = this.#refused.replaceRefused(world, wanted)
        const { config, without } = servable
        const isWhole = config === world.config && without === NOTHING_REFUSED
        const hasAllPools = config.pools === world.config.pools
        const memo = hasAllPools ? this.#options.memo : this.#memoOfOthers
        plan = isWhole ? wanted : planSpeaker({ ...world, config }, without, memo)
        const refused = await this.#send(plan.frr, world)
        if (!refused) {
          this.#refused.accept(servable)
          return this.#outcome(plan, !this.#isAbsent)
        }
        const running = await this.#options.frr.running()
        const attempt = { world, plan, sent: refused.sent, running }
        if (!this.#refused.setAside(refused.refusal, attempt)) return this.#outcome(plan, false)
        this.#refusedText = undefined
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

  #outcome(plan: SpeakerPlan, isTaken: boolean): FrrOutcome {
    this.#planRetry()
    // FRR runs the plan, but would not after a restart, so the loop has to try again.
    const error = this.#fileError === '' ? undefined : new Error(this.#fileError)
    return { plan, isTaken, error }
  }

  #forgetRefusals(): void {
    this.#refusedText = undefined
    this.#isRetryCostly = false
    this.#refused.clear()
  }

  #planRetry(): void {
    const isRefused = this.#refusedText !== undefined || !this.#refused.isEmpty
    if (!isRefused) {
      clearTimeout(this.#retryTimer)
      this.#retryTimer = undefined
      this.#retries = 0
      this.#isRetryCostly = false
      this.#said.clear()
    }
    if (!isRefused || this.#isRetryCostly || this.#retryTimer || !this.#onRetry) return
    this.#retries++
    this.#retryTimer = setTimeout(
      () => {
        this.#retryTimer = undefined
        this.#forgetRefusals()
        this.#onRetry?.()
      },
      backoffMs(RETRY, this.#retries),
    ).unref()
  }

  async #send(planned: FrrModel, world: L2World): Promise<RefusedSending | undefined> {
    this.#numbers ??= await this.#numbersFor(planned)
    if (!this.#numbers) return undefined
    const { frr } = this.#options
    const model = await this.#routerIds.giveTo(planned, {
      inUse: () => frr.routerIds(),
      isTaken: (id) => hasOtherNode(world, id),
    })
    const numbers = numberClasses(model, this.#numbers)
    const render = (from: FrrModel) => this.#refused.edit(renderFrrConf(from, numbers))
    const rendered = this.#refused.isEditing
      ? { model, numbers, text: render(model) }
      : (this.#takenFor(model) ?? renderModel(model, numbers))
    const { text } = rendered
    const refusedWith = (refusal: FrrRefusal): RefusedSending => {
      const textWithoutExtras = render({ ...model, extras: '', texts: [] })
      return { refusal, sent: { model, numbers, text, textWithoutExtras } }
    }
    if (this.#refusedText?.text === text) return refusedWith(this.#refusedText.refusal)
    const result = await this.#applyText(text, shortChange(this.#taken, rendered))
    if (result.kind === 'refused') {
      const { daemon, restored } = result
      this.#isRetryCostly ||= result.isCostly ?? false
      const sentence = sentenceOf(result)
      const level = this.#said.has(sentence) ? 'debug' : 'error'
      this.#said.add(sentence)
      this.#options.log[level]({ op: 'frr', daemon, restored }, sentence)
      // No other class gets the number of a refused one, or FRR may refuse its lines for the same reason.
      this.#numbers = restored ? new Map([...this.#numbers, ...numbers]) : undefined
      this.#refusedText = { text, refusal: result }
      return refusedWith(result)
    }
    this.#refusedText = undefined
    this.#numbers = rendered.numbers
    this.#lasting = (result.kind === 'applied' && result.lasting) || []
    this.#reportFile(result.fileError ?? '')
    const isDrift = text === this.#taken?.text && this.#lasting.length === 0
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
      if (wanted.extras !== '') this.#refused.knowExtras(await this.#options.frr.storedExtras())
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

const hasOtherNode = ({ nodes, node }: L2World, address: string): boolean =>
  nodes
    .values()
    .some(
      ({ metadata, status }) =>
        metadata.name !== node && status.addresses.some((one) => one.address === address),
    )
