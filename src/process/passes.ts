// One pass of a process: takes the changes into the world, and gives the world to each component, one after the other.
// The readiness of the process follows from the passes.
import type { LogLevel } from '../api/specs/metallb.ts'
import { hasSameFields } from '../config/incremental/memoize.ts'
import type { ConfigObjects } from '../config/objects.ts'
import { type ObjectRef, type Problem, printProblem } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import type { AnswerRoute, HttpRoutes } from '../http/routes.ts'
import { HIDE_NAMES_SECRET } from '../kube/hidden-names.ts'
import type { ObjectSource } from '../kube/source.ts'
import type { Metrics } from '../metrics/record.ts'
import { describe } from '../net/describe.ts'
import { version } from '../program/installed-file.ts'
import type { RootLog } from '../program/log.ts'
import { printPlan } from '../render/print.ts'
import type { ProcessStatus } from '../report/process-status.ts'
import type { AcceptedFile } from './accepted-file.ts'
import type { ComponentProgress, ProcessComponent } from './component.ts'
import { GatewayWatch } from './gateway-watch.ts'
import { HeldDeletions } from './held-deletions.ts'
import { type ComponentPages, componentRoutes } from './listening.ts'
import type { SharedFlags } from './object-source.ts'
import { RolloutGate, type ServedNow } from './rollout-gate.ts'
import { WorldSnapshot } from './snapshot.ts'

export interface PassesOptions {
  readonly source: ObjectSource
  readonly flags: SharedFlags
  readonly log: RootLog
  readonly metrics: Metrics
  readonly components: readonly ProcessComponent[]
  /** The node of a speaker. */
  readonly node?: string
  /** Keeps the accepted version of every object for the next start. */
  readonly accepted?: AcceptedFile
  /** Work beside the passes. The world has its problems, like those of the source. */
  readonly background?: readonly Pick<ObjectSource, 'problems' | 'onChange'>[]
  /** For `/livez`: the state of FRR's daemons. */
  readonly livez?: AnswerRoute
}

export interface SideServer extends AsyncDisposable {
  unready(): string | undefined
}

/** The API server's words (apiextensions-apiserver, webhook_converter.go) when it cannot convert stored objects. */
const CONVERSION_FAILED = 'conversion webhook for'

const GATE_EVERY_MS = 1_000

export class Passes implements Disposable {
  readonly #running: PassesOptions
  readonly #snapshot: WorldSnapshot
  readonly #version = version()
  #isReady = false
  /** Undefined without a file of accepted objects. */
  readonly #gate: RolloutGate | undefined
  #world: World | undefined
  #failure: string | undefined
  #progress: ComponentProgress | undefined
  #logLevel: LogLevel
  #loggedProblems: ReadonlySet<string> = new Set()
  readonly #deletions: HeldDeletions
  readonly #gateways: GatewayWatch
  readonly #dirty: () => void
  /** Calls for a pass when a deletion is due. */
  #timer: NodeJS.Timeout | undefined
  #gateTimer: NodeJS.Timeout | undefined

  constructor(running: PassesOptions, dirty: () => void) {
    this.#running = running
    this.#dirty = dirty
    this.#logLevel = running.flags.logLevel
    const { flags, source, accepted, node } = running
    this.#gate = accepted && new RolloutGate(accepted)
    this.#gateways = new GatewayWatch(dirty)
    this.#deletions = new HeldDeletions(flags.gracePeriodMs)
    const isUnread = (ref: ObjectRef) => source.isUnread?.(ref) ?? false
    const stored = accepted && {
      stored: accepted.objects,
      isOfOtherCluster: (found: ConfigObjects) => accepted.isOfOtherCluster(found),
    }
    this.#snapshot = new WorldSnapshot({ ...flags, ...stored, isUnread, node })
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#gateTimer)
    this.#gateways[Symbol.dispose]()
  }

  async run(): Promise<void> {
    const { components, metrics, flags } = this.#running
    const errors: unknown[] = []
    for (const component of components) {
      // Looks for each, so that the speaker sees what the controller has just written.
      this.#takeChanges()
      const queries = this.#snapshot.gatewayQueries()
      if (queries.length > 0) await this.#gateways.load()
      this.#snapshot.setGateways(this.#gateways.of(queries, performance.now()))
      const world = this.#look()
      if (component.loops && !flags.once) component.loops.follow(world)
      else await component.pass(world).catch((error: unknown) => errors.push(error))
    }
    const world = this.#world!
    const { problems } = world
    const concerning = components.flatMap((component) => component.problemsIn?.(world) ?? problems)
    metrics.recordProblems(problems, concerning)
    this.#logProblems([...problems, ...(world.objectWarnings ?? [])])
    this.#progress = this.#progressOfLoops()
    const failures = [...errors.map(describe), ...this.#progress.failures]
    this.#failure = failures.length > 0 ? failures.join('; ') : undefined
    if (errors.length > 0) throw errors.length === 1 ? errors[0] : new AggregateError(errors)
    if (this.#progress.hasPassed && failures.length === 0) this.#succeed()
  }

  /** Readiness follows from the loops of the components, so the process needs a pass when their progress changes. */
  hasNewProgress(): boolean {
    return !hasSameFields(this.#progress, this.#progressOfLoops())
  }

  #progressOfLoops(): ComponentProgress {
    const all = this.#running.components.flatMap(({ loops }) => loops?.progress() ?? [])
    return {
      hasPassed: all.every(({ hasPassed }) => hasPassed),
      failures: all.flatMap(({ failures }) => failures),
    }
  }

  #succeed(): void {
    this.#isReady = true
    this.keepAccepted()
  }

  /** A loop that has failed does not know what FRR rejects. */
  #followGate(gate: RolloutGate, state: Pick<ServedNow, 'world' | 'service' | 'now'>): void {
    if (gate.isPassed || this.#progressOfLoops().failures.length > 0) return
    const { components } = this.#running
    const { world } = state
    const before = gate.reason
    const [served = world.accepted] = components.flatMap((it) => it.accepted?.() ?? [])
    const problems = components.flatMap((component) => [
      ...(component.problemsIn?.(world) ?? world.problems),
      ...(component.problems?.() ?? []),
    ])
    gate.follow({ ...state, served, problems, deleted: this.#deletions.keys })
    // The next world has these problems, so that log and statuses show them.
    if (before !== gate.reason) this.#dirty()
  }

  keepAccepted(): void {
    const { components, accepted: file } = this.#running
    const [gate, world] = [this.#gate, this.#world]
    const speaker = components.find((component) => component.service)
    if (!gate || !world || !speaker?.service || !this.#isReady) return
    const state = { world, service: speaker.service(), now: performance.now() }
    this.#followGate(gate, state)
    const accepted = speaker.accepted?.()
    if (gate.isPassed && accepted) file?.keep(accepted, world, gate.record(state))
    clearTimeout(this.#gateTimer)
    if (gate.isWaiting)
      this.#gateTimer = setTimeout(() => this.keepAccepted(), GATE_EVERY_MS).unref()
  }

  /** Logs when a problem appears and when it is solved. The speaker logs what FRR rejects. */
  #logProblems(problems: readonly Problem[]): void {
    const { log } = this.#running
    const now = new Set(problems.map(printProblem))
    for (const text of now.difference(this.#loggedProblems)) {
      log.warn({ op: 'config', event: 'problem' }, text)
    }
    for (const text of this.#loggedProblems.difference(now)) {
      log.info({ op: 'config', event: 'problemSolved' }, text)
    }
    this.#loggedProblems = now
  }

  /** The configuration at the last look. An admission request must not wait for a pass. */
  admissionContext() {
    const hidesNames = this.#snapshot.secretNamed(HIDE_NAMES_SECRET) !== undefined
    return { ...this.#snapshot.admissionContext(), world: this.#world, hidesNames }
  }

  #unready(serving?: SideServer): string | undefined {
    const { source } = this.#running
    // Kubernetes sends conversions only to a process that is ready, and some objects cannot be read without them.
    const isAwaited =
      serving !== undefined && source.outage?.()?.includes(CONVERSION_FAILED) === true
    if (!this.#isReady && !isAwaited) return 'no pass has succeeded yet'
    return this.#gate?.reason ?? serving?.unready()
  }

  status(serving?: SideServer): ProcessStatus {
    const { components, source } = this.#running
    const statuses = components.flatMap((component) => component.status?.() ?? [])
    const controller = statuses.find((status) => status.kind === 'controller')
    return {
      version: this.#version,
      speaker: statuses.find((status) => status.kind === 'speaker'),
      controller,
      cluster: controller?.isLeading ? controller.cluster : undefined,
      unready: this.#unready(serving),
      failure: this.#failure,
      outage: source.outage?.(),
    }
  }

  routes(serving: SideServer | undefined, status: ComponentPages['status'] = []): HttpRoutes {
    const { metrics, components, livez } = this.#running
    return componentRoutes({
      metrics,
      livez,
      status,
      aliasKey: () => this.#snapshot.secretNamed(HIDE_NAMES_SECRET)?.metadata.uid,
      unready: () => this.#unready(serving),
      plan: () => {
        const plans = components.map((component) => [component.name, component.plan()])
        return this.#isReady ? printPlan(Object.fromEntries(plans)) : undefined
      },
    })
  }

  #takeChanges(): void {
    const { source, metrics, background = [] } = this.#running
    const taken = source.takeChanges()
    metrics.recordChanges(taken.length)
    const now = performance.now()
    const changes = this.#deletions.take(taken, now, {
      isInForce: (ref) => this.#snapshot.isInForce(ref),
      hasOutage: (kind) => source.outage?.(kind) !== undefined,
    })
    const { dueAt, keys: deleted } = this.#deletions
    clearTimeout(this.#timer)
    // A timer may end a moment early.
    if (dueAt !== undefined) this.#timer = setTimeout(this.#dirty, dueAt - now + 1).unref()
    this.#snapshot.update(
      changes,
      [source, ...background, this.#gate].flatMap((work) => work?.problems() ?? []),
      deleted,
    )
  }

  #look(): World {
    const world = this.#snapshot.world(Date.now())
    this.#world = world
    this.#followLogLevel(world)
    return world
  }

  #followLogLevel({ installedLogLevel }: World): void {
    const { log, flags } = this.#running
    const level = installedLogLevel ?? flags.logLevel
    if (level === this.#logLevel) return
    log.info({ op: 'config', logLevel: level }, 'changing the log level')
    log.setLevel(level)
    this.#logLevel = level
  }
}
