// Sends FRR one model: chooses router IDs and class numbers that fit what FRR runs, renders the text, and reports the result.
// Separate from frr-driver.ts, which decides what to send after a rejection.
import { type Problem, problemAt } from '../../config/problem.ts'
import type { ApplyResult, ShortChange } from '../../frr/apply/apply.ts'
import type { ConfSession } from '../../frr/apply/drift.ts'
import type { RouterIdInUse } from '../../frr/apply/router-ids.ts'
import { splitConf } from '../../frr/raw/split.ts'
import type { SessionStall, StalledSession } from '../../frr/sessions/session-repairs.ts'
import type { SessionPlace } from '../../frr/sessions/sessions.ts'
import {
  observeClasses,
  observePrefixes,
  withStoredNumbers,
} from '../../frr/syntax/running-config.ts'
import type { ConfigTree } from '../../frr/syntax/tree.ts'
import type { Metrics } from '../../metrics/record.ts'
import type { Log } from '../../program/log.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import { numberClasses } from '../../render/classes.ts'
import type { FrrModel } from '../../render/model.ts'
import { renderFrrConf } from '../../render/templates.ts'
import type { FrrReload } from '../../report/process-status.ts'
import type { FrrRejection } from './rejection-problems.ts'
import { type RenderedModel, renderModel, shortChange } from './short-change.ts'
import { StableRouterIds } from './stable-router-ids.ts'

/** The part of `FrrClient` that the speaker uses. */
export interface FrrEdge {
  apply(text: string, change?: ShortChange): Promise<ApplyResult>
  running(): Promise<ConfigTree>
  /** The configuration that FRR loads when it starts. */
  stored(): Promise<ConfigTree>
  /** The lines of ConfigMap bgpextras in that configuration. */
  storedExtras(): Promise<string>
  /** The sessions in that configuration. */
  storedSessions(): Promise<readonly ConfSession[]>
  /** The BGP identifiers that FRR uses now, by VRF. */
  routerIds(): Promise<ReadonlyMap<string, RouterIdInUse>>
  /** Starts a session now, whatever timer it waits for. False when FRR does not have the neighbor. */
  startSession(place: SessionPlace): Promise<boolean>
  /** Makes FRR finish the work of a session that is up. False when there is nothing to repair any more. */
  repairSession(session: StalledSession, stall: SessionStall): Promise<boolean>
  /** A daemon of FRR was started or restarted. */
  on(event: 'change', listener: () => void): unknown
}

export interface ConfSenderOptions {
  readonly frr: FrrEdge
  readonly log: Log
  readonly metrics: Metrics
}

export interface RejectedConf extends RenderedModel {
  readonly rejection: FrrRejection
}

interface TakenConf extends RenderedModel {
  /** Lines that FRR accepted and does not run. */
  readonly ignoredLines: readonly string[]
  /** Why frr.conf lacks the text. */
  readonly fileError: string | undefined
}

export class ConfSender {
  readonly #options: ConfSenderOptions
  readonly #routerIds: StableRouterIds
  /** Numbers of the route classes that FRR runs. Unknown at the start and after FRR may have changed. */
  #numbers: ReadonlyMap<string, number> | undefined
  /** The configuration that FRR took last. When FRR no longer runs it, another program changed it, or FRR restarted. */
  #taken: TakenConf | undefined
  /** The last configuration, if FRR rejected it. The same text is not sent again. */
  #rejected: RejectedConf | undefined
  #applied: FrrReload | undefined
  /** No FRR can be reached, and none is needed. */
  #isAbsent = false
  #announcedBefore: ReadonlySet<string> | undefined

  constructor(options: ConfSenderOptions) {
    this.#options = options
    this.#routerIds = new StableRouterIds(options.log)
    options.frr.on('change', () => {
      this.#numbers = undefined
      this.#routerIds.forget()
    })
  }

  /** The last change that FRR took. The same object until the next change. */
  get applied(): FrrReload | undefined {
    return this.#applied
  }

  get taken(): TakenConf | undefined {
    return this.#taken
  }

  /** Prefixes that FRR announced before this process sent anything: an earlier speaker left them. */
  get announcedBefore(): ReadonlySet<string> {
    return this.#announcedBefore ?? new Set()
  }

  problems(): Problem[] {
    const bgpd = { kind: 'FRR', namespace: '', name: 'bgpd' }
    return (this.#taken?.ignoredLines ?? []).map((line) =>
      problemAt(bgpd, '', 'not-run-by-frr', `FRR accepts "${line}" and does not run it`),
    )
  }

  forgetRejected(): void {
    this.#rejected = undefined
  }

  /** `edits` change the rendered text. */
  async send(
    planned: FrrModel,
    world: SpeakerWorld,
    edits: readonly ((text: string) => string)[],
  ): Promise<'taken' | 'absent' | RejectedConf> {
    // A change of FRR clears the field during any `await`.
    const known = (this.#numbers ??= await this.#numbersFor(planned))
    if (!known) return 'absent'
    const model = await this.#routerIds.giveTo(planned, {
      inUse: () => this.#options.frr.routerIds(),
      isTaken: (id) => hasOtherNode(world, id),
    })
    const rendered = this.#render(model, known, edits)
    const { text, numbers } = rendered
    if (this.#rejected?.text === text) return { ...rendered, rejection: this.#rejected.rejection }
    const result = await this.#applyText(text, shortChange(this.#taken, rendered))
    if (result.kind === 'rejected') {
      // No other class gets the number of a rejected one, or FRR may reject its lines for the same reason.
      this.#numbers = result.restored ? new Map([...known, ...numbers]) : undefined
      this.#rejected = { ...rendered, rejection: result }
      return this.#rejected
    }
    const { fileError } = result
    const ignoredLines = (result.kind === 'applied' && result.ignoredLines) || []
    if (fileError && fileError !== this.#taken?.fileError) {
      const sentence = 'FRR runs the configuration, but will lose it at its next start'
      this.#options.log.warn({ op: 'frr', error: fileError }, sentence)
    }
    if (result.kind === 'applied') {
      this.#reportApplied(result, text === this.#taken?.text && ignoredLines.length === 0)
    }
    this.#rejected = undefined
    this.#numbers = numbers
    this.#taken = { ...rendered, ignoredLines, fileError }
    return 'taken'
  }

  #render(
    model: FrrModel,
    known: ReadonlyMap<string, number>,
    edits: readonly ((text: string) => string)[],
  ): RenderedModel {
    const taken = this.#taken
    const isTaken = taken?.model === model && taken.numbers === known && taken.source !== undefined
    if (isTaken && edits.length === 0) return taken
    const numbers = numberClasses(model, known)
    if (edits.length === 0) return renderModel(model, numbers)
    const { own, raw } = splitConf(renderFrrConf(model, numbers))
    return { model, numbers, text: edits.reduce((edited, edit) => edit(edited), own) + raw }
  }

  /** Undefined when no FRR can be reached and the node needs none. An FRR that starts later causes a pass. */
  async #numbersFor(wanted: FrrModel): Promise<ReadonlyMap<string, number> | undefined> {
    try {
      const running = await this.#options.frr.running()
      this.#isAbsent = false
      this.#announcedBefore ??= observePrefixes(running)
      return withStoredNumbers(observeClasses(running), await this.#options.frr.stored())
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
    // Sessions that are up use the late settings only after their next start.
    const effects = { resets, ...(late.length > 0 ? { waiting: late } : {}) }
    log.info(
      { op: 'frr', event: 'config reloaded', commands, ms: Math.round(ms), ...effects },
      'FRR runs the new configuration',
    )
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
