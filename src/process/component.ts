// Runs controller and speaker: reads changes, calls the passes, and serves metrics and pages. Several components of one
// process share all of this. They run one after the other, each on the latest world.

import { setTimeout as delay } from 'node:timers/promises'
import type { LogLevel } from '../api/specs/metallb.ts'
import type { Accepted } from '../config/acceptance.ts'
import { hasSameFields } from '../config/incremental/memoize.ts'
import { OWN_KINDS } from '../config/objects.ts'
import { type ObjectRef, type Problem, printProblem } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import type { AnswerRoute, HttpRoute, HttpRoutes } from '../http/routes.ts'
import type { ObjectSource } from '../kube/source.ts'
import type { Metrics } from '../metrics/record.ts'
import { describe } from '../net/describe.ts'
import { version } from '../program/installed-file.ts'
import type { RootLog } from '../program/log.ts'
import { printPlan } from '../render/print.ts'
import type { ComponentStatus, ProcessStatus } from '../report/process-status.ts'
import { StatusFeed } from '../status/feed.ts'
import { pageRoutes } from '../status/page-files.ts'
import { together } from '../tasks/at-once.ts'
import type { AcceptedFile } from './accepted-file.ts'
import { HeldDeletions } from './held-deletions.ts'
import {
  type ClusterListening,
  type ComponentPages,
  componentRoutes,
  openListeners,
} from './listening.ts'
import { aborted, type SharedFlags } from './object-source.ts'
import { PassLoop } from './pass-loop.ts'
import { collectAll, QuietMemory } from './quiet-memory.ts'
import { WorldSnapshot } from './snapshot.ts'

export interface ProcessComponent {
  readonly name: string
  /** Plans and makes the world match the plan. Throws when the loop has to try again. */
  pass(world: World): Promise<void>
  /** A component with loops of its own. A running process gives them each world, and calls `pass` only with `--once`. */
  readonly loops?: ComponentLoops
  /** The last plan, for `/plan.json`. */
  plan(): unknown
  /** The present state, for the status page. */
  status?(): ComponentStatus | undefined
  /** Problems that only this component can find: configuration that FRR rejects. */
  problems?(): readonly Problem[]
  /** The versions of the objects for the next start. None of them is one that FRR rejects. */
  accepted?(): Accepted | undefined
  /** The problems of the world that concern this component. */
  problemsIn?(world: World): readonly Problem[]
  /** Calls back when the component needs a pass although no object changed. */
  onChange?(dirty: () => void): void
  /** Ends all background work, such as writing statuses, and waits for it. */
  finish?(): Promise<void>
}

export interface ComponentLoops {
  /** Returns at once. The loops repeat their failed passes themselves. */
  follow(world: World): void
  progress(): ComponentProgress
  /** Calls back when `progress` or the status may have changed. */
  onReport(listener: () => void): void
}

export interface ComponentProgress {
  /** True when every loop has ended a pass. */
  readonly hasPassed: boolean
  /** One for each loop whose last pass failed. */
  readonly failures: readonly string[]
}

export interface ProcessOptions {
  readonly source: ObjectSource
  readonly flags: SharedFlags
  readonly log: RootLog
  readonly metrics: Metrics
  readonly components: readonly ProcessComponent[]
  readonly signal: AbortSignal
  /** Keeps the accepted version of every object for the next start. */
  readonly accepted?: AcceptedFile
  /** How long the process waits at its end for background work. */
  readonly finishMs?: number
  /** Opens the webhook. The process is ready only when the webhook is. */
  readonly serve?:
    | ((admissionContext: () => ReturnType<WorldSnapshot['admissionContext']>) => SideServer)
    | undefined
  /** For `/livez`: the state of FRR's daemons. */
  readonly livez?: AnswerRoute
  readonly cluster?: ClusterListening | undefined
  /** More pages. */
  readonly pages?: readonly (readonly [string, HttpRoute])[] | undefined
}

const FINISH_MS = 5_000

/** The API server's words (apiextensions-apiserver, webhook_converter.go) when it cannot convert stored objects. */
const CONVERSION_FAILED = 'conversion webhook for'

export interface SideServer extends AsyncDisposable {
  unready(): string | undefined
}

/** Returns the exit code. */
export async function runComponents(running: ProcessOptions): Promise<number> {
  const passes = new Passes(running, () => loop.markDirty())
  const { flags, components, signal, log, source, metrics } = running
  if (flags.once) {
    await Promise.race([source.ready, aborted(signal)])
    if (!signal.aborted) return await passes.once()
    log.warn({ op: 'shutdown' }, 'stopped before the pass began')
    return 1
  }
  await using serving = running.serve?.(() => passes.admissionContext())
  using feed = new StatusFeed({ look: () => passes.status(serving) })
  const routes = passes.routes(serving, [
    ...pageRoutes(),
    ...feed.routes(),
    ...(running.pages ?? []),
  ])
  await using _listeners = await openListeners({ flags, routes, log, cluster: running.cluster })
  using memory = new QuietMemory({ collect: collectAll() })
  const onEnd = () => {
    memory.busy()
    feed.look()
  }
  const loop = new PassLoop({
    pass: () => metrics.timePass(() => passes.run()),
    log,
    metrics,
    onEnd,
  })
  source.onChange(loop.markDirty)
  for (const component of components) {
    component.onChange?.(loop.markDirty)
    component.loops?.onReport(() => {
      passes.keepAccepted()
      if (passes.hasNewProgress()) loop.markDirty()
      else onEnd()
    })
  }
  log.info({ op: 'startup', roles: components.map(({ name }) => name).join() }, 'running')
  // A plan from half of the objects would withdraw everything that the other half needs.
  await Promise.race([source.ready, aborted(signal)])
  if (!signal.aborted) loop.start()
  await aborted(signal)
  await loop.stop()
  await finishInTime(running)
  log.info({ op: 'shutdown' }, 'stopped; FRR keeps its configuration')
  return 0
}

/** Finishes every component, also when one of them fails. */
async function finishAll({ components, source }: ProcessOptions): Promise<void> {
  await together(components.map(async (component) => await component.finish?.())).finally(() =>
    source.settled?.(),
  )
}

/** Limits the wait: without the API server, statuses cannot be written, and the process still has to leave the gossip. */
async function finishInTime(running: ProcessOptions): Promise<void> {
  const { log, finishMs = FINISH_MS } = running
  const failed = (error: unknown) =>
    log.warn({ op: 'shutdown', error }, 'stopped before all statuses were written')
  const late = delay(finishMs, new Error(`not finished within ${finishMs / 1000} s`), {
    ref: false,
  })
  const finished = finishAll(running).catch(failed)
  const error = await Promise.race([finished, late])
  if (error) failed(error)
}

class Passes {
  readonly #running: ProcessOptions
  readonly #snapshot: WorldSnapshot
  readonly #version = version()
  #isReady = false
  /** Whether it is known which objects were in force before this process. */
  #isSettled = false
  /** An object that is left out, and may have been in force before this process. */
  #lost: Problem | undefined
  #failure: string | undefined
  #progress: ComponentProgress | undefined
  #logLevel: LogLevel
  #loggedProblems: ReadonlySet<string> = new Set()
  readonly #deletions = new HeldDeletions()
  readonly #dirty: () => void
  /** Calls for a pass when a deletion is due. */
  #timer: NodeJS.Timeout | undefined

  constructor(running: ProcessOptions, dirty: () => void) {
    this.#running = running
    this.#dirty = dirty
    this.#logLevel = running.flags.logLevel
    const { flags, source, accepted } = running
    const isUnread = (ref: ObjectRef) => source.isUnread?.(ref) ?? false
    this.#snapshot = new WorldSnapshot({ ...flags, stored: accepted?.objects, isUnread })
  }

  async run(): Promise<void> {
    const { components, metrics, flags } = this.#running
    const errors: unknown[] = []
    let world = this.#look()
    for (const component of components) {
      // Looks again, so that the speaker sees what the controller has just written.
      if (component !== components[0]) world = this.#look()
      if (component.loops && !flags.once) component.loops.follow(world)
      else await component.pass(world).catch((error: unknown) => errors.push(error))
    }
    const { problems } = world
    const concerning = components.flatMap((component) => component.problemsIn?.(world) ?? problems)
    metrics.recordProblems(problems, concerning)
    this.#logProblems(problems)
    this.#progress = this.#progressOfLoops()
    const failures = [...errors.map(describe), ...this.#progress.failures]
    this.#failure = failures.length > 0 ? failures.join('; ') : undefined
    if (errors.length > 0) throw errors.length === 1 ? errors[0] : new AggregateError(errors)
    if (this.#progress.hasPassed && failures.length === 0) await this.#succeed(concerning)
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

  async #succeed(concerning: readonly Problem[]): Promise<void> {
    const { accepted } = this.#running
    this.#isReady = true
    const leftOut = accepted && !this.#isSettled ? concerning.find(isLeftOut) : undefined
    this.#lost = leftOut && (await accepted?.mayLackObjects()) ? leftOut : undefined
    if (this.#lost) return
    this.#isSettled = true
    this.keepAccepted()
  }

  /** Not while an object of the last process may be lost: the next process would take the file for complete. */
  keepAccepted(): void {
    const { components, accepted: file } = this.#running
    if (!this.#isSettled) return
    for (const component of components) {
      const accepted = component.accepted?.()
      if (accepted) file?.keep(accepted)
    }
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

  async once(): Promise<number> {
    const { components, log } = this.#running
    try {
      // Also after a failure, which the loops of a component would repeat.
      await this.run().finally(() => finishAll(this.#running))
      return components.some((component) => (component.problems?.() ?? []).length > 0) ? 1 : 0
    } catch (error) {
      log.error({ op: 'pass', error }, 'the pass failed')
      return 1
    }
  }

  /** The configuration at the last look. An admission request must not wait for a pass. */
  admissionContext() {
    return this.#snapshot.admissionContext((ref) => !this.#deletions.has(ref))
  }

  #unready(serving?: SideServer): string | undefined {
    const { source } = this.#running
    // Kubernetes sends conversions only to a process that is ready, and some objects cannot be read without them.
    const isAwaited =
      serving !== undefined && source.outage?.()?.includes(CONVERSION_FAILED) === true
    if (!this.#isReady && !isAwaited) return 'no pass has succeeded yet'
    // An update of the speakers stops here, before every node has lost the object.
    if (this.#lost)
      return `an object that may have been in force is left out: ${printProblem(this.#lost)}`
    return serving?.unready()
  }

  status(serving?: SideServer): ProcessStatus {
    const { components, source } = this.#running
    const statuses = components.flatMap((component) => component.status?.() ?? [])
    return {
      version: this.#version,
      speaker: statuses.find((status) => status.kind === 'speaker'),
      controller: statuses.find((status) => status.kind === 'controller'),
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
      unready: () => this.#unready(serving),
      plan: () => {
        const plans = components.map((component) => [component.name, component.plan()])
        return this.#isReady ? printPlan(Object.fromEntries(plans)) : undefined
      },
    })
  }

  #look(): World {
    const { source, metrics } = this.#running
    const taken = source.takeChanges()
    metrics.recordChanges(taken.length)
    const now = performance.now()
    const changes = this.#deletions.take(taken, now, {
      isInForce: (ref) => this.#snapshot.isInForce(ref),
      hasOutage: (kind) => source.outage?.(kind) !== undefined,
    })
    const { dueAt } = this.#deletions
    clearTimeout(this.#timer)
    // A timer may end a moment early.
    if (dueAt !== undefined) this.#timer = setTimeout(this.#dirty, dueAt - now + 1).unref()
    this.#snapshot.update(changes, source.problems())
    const world = this.#snapshot.world(Date.now())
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

const isLeftOut = ({ kind, isInForce }: Problem): boolean =>
  !isInForce && OWN_KINDS.some((ownKind) => ownKind === kind)
