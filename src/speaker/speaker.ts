// The running speaker: three loops that never wait for each other. Each reads the latest values and publishes one
// immutable state. So layer 2 and the reports go on while FRR hangs.
//
//             ┌─► BGP loop      plan → FRR        ─► BgpState    ─┐
//   world ────┤                                                   ├─► report loop ─► statuses, events, log, metrics
//             └─► layer 2 loop  elect → responder ─► Layer2State ─┘
import type { Accepted } from '../config/acceptance.ts'
import { problemsOfNode } from '../config/concerned.ts'
import { hasSameFields } from '../config/incremental/memoize.ts'
import type { Problem } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import type { PeerSession } from '../frr/sessions/sessions.ts'
import type { ComponentLoops, ComponentProgress, ProcessComponent } from '../process/component.ts'
import { PassLoop } from '../process/pass-loop.ts'
import { type PlanFlags, planFlagsIn } from '../program/component-flags.ts'
import type { SpeakerWorld } from '../reconciler/speaker/announce.ts'
import type { SpeakerPlan } from '../reconciler/speaker/plan.ts'
import type { SpeakerStatus } from '../report/process-status.ts'
import { together } from '../tasks/at-once.ts'
import { BgpLoop, type BgpLoopOptions } from './bgp/bgp-loop.ts'
import type { LackWatch } from './bgp/lack-watch.ts'
import { SessionMonitor } from './bgp/session-monitor.ts'
import { SessionStarter } from './bgp/session-starter.ts'
import { Layer2Loop, type Layer2LoopOptions } from './layer2/layer2-loop.ts'
import { type LoopStates, ReportLoop, type ReportLoopOptions } from './report/report-loop.ts'

export type SpeakerOptions = PlanFlags &
  Pick<ReportLoopOptions, 'node' | 'namespace' | 'serviceBgpStatusMax'>

/** The parts of the outside world that a speaker uses. Tests pass fakes. */
export interface SpeakerEdges
  extends Omit<BgpLoopOptions, 'sessions'>,
    Layer2LoopOptions,
    Pick<ReportLoopOptions, 'source' | 'record'> {
  readonly lacks?: LackWatch | undefined
}

export class Speaker implements ProcessComponent, ComponentLoops {
  readonly name = 'speaker'
  readonly #options: SpeakerOptions
  readonly #sessions: SessionMonitor
  readonly #starter: SessionStarter
  readonly #bgp: BgpLoop
  readonly #layer2: Layer2Loop
  readonly #report: ReportLoop
  readonly #loops: Readonly<Record<'bgp' | 'layer2' | 'report', PassLoop>>
  #world: SpeakerWorld | undefined
  /** The last input of the report loop. */
  #published: LoopStates & { readonly nodes?: number | undefined } = {}
  #onReport: () => void = () => {}

  constructor(options: SpeakerOptions, edges: SpeakerEdges) {
    const { frr, observer, l2, log, metrics } = edges
    const sessions = new SessionMonitor(observer, edges.lacks)
    // No loop runs before `follow` has set the world.
    const loopOf = (
      name: string,
      pass: (world: SpeakerWorld) => Promise<void> | void,
      onEnd: () => void,
    ) =>
      new PassLoop({
        pass: () => pass(this.#world!),
        log: log.child({ loop: name }),
        metrics,
        onEnd,
      })
    this.#loops = {
      bgp: loopOf('bgp', (world) => this.#bgp.pass(world), this.#publish),
      layer2: loopOf('layer2', (world) => this.#layer2.pass(world), this.#publish),
      report: loopOf(
        'report',
        (world) => this.#report.pass(world, this.#published),
        () => this.#onReport(),
      ),
    }
    const areDecisive = edges.ownership !== undefined
    const { bgp, layer2, report } = this.#loops
    this.#options = options
    this.#sessions = sessions
    this.#starter = new SessionStarter({ frr, observer, log, sessions: () => sessions.sessions() })
    this.#bgp = new BgpLoop({ ...edges, sessions }, bgp.markDirty)
    this.#layer2 = new Layer2Loop(edges, layer2.markDirty)
    this.#report = new ReportLoop({ ...options, ...edges, sessions, areDecisive }, report.markDirty)
    metrics.observeLayer2(l2)
    metrics.observeSessions(sessions)
  }

  get loops(): ComponentLoops {
    return this
  }

  follow(world: World): void {
    const { node } = this.#options
    this.#world = { ...world, ...planFlagsIn(this.#options), node, hostname: node }
    this.#loops.bgp.start()
    this.#loops.layer2.start()
  }

  onReport(listener: () => void): void {
    this.#onReport = listener
  }

  progress(): ComponentProgress {
    const failures = Object.values(this.#loops).flatMap(({ failure }) => failure ?? [])
    return {
      hasPassed: this.plan() !== undefined && this.#published.layer2 !== undefined,
      failures,
    }
  }

  /** Waits until all three loops have handled this world. Only `--once` and tests do so. */
  async pass(world: World): Promise<void> {
    const { bgp, layer2, report } = this.#loops
    this.follow(world)
    await together([bgp.next(), layer2.next()]).finally(() => report.next())
  }

  plan(): SpeakerPlan | undefined {
    return this.#report.plan
  }

  /** The sessions of this node at this moment. Empty before the first pass. */
  sessions(): readonly PeerSession[] {
    return this.#sessions.sessions()
  }

  /** Daemons of FRR that do not answer, each with the reason. */
  silent(): ReadonlyMap<string, string> {
    return this.#sessions.silent()
  }

  status(): SpeakerStatus {
    const sessions = this.#sessions
    return {
      kind: 'speaker',
      node: this.#options.node,
      plan: this.plan(),
      sessions: sessions.sessions(),
      silent: sessions.silent(),
      resets: sessions.resets(),
      applied: this.#published.bgp?.applied,
      hasPolled: sessions.hasPolled || !sessions.isObserved,
      frrVersion: sessions.frrVersion,
      nodes: this.#world?.nodes,
      speakers: this.#layer2.speakers,
    }
  }

  problems(): readonly Problem[] {
    return this.#published.bgp?.rejected ?? []
  }

  accepted(): Accepted | undefined {
    return this.#published.bgp?.accepted
  }

  problemsIn(world: World): readonly Problem[] {
    return problemsOfNode(world, this.#options.node)
  }

  async finish(): Promise<void> {
    const { bgp, layer2, report } = this.#loops
    this.#starter.finish()
    this.#report.stopFollowingSessions()
    await together([bgp.stop(), layer2.stop()])
    this.#bgp.finish()
    if (this.#world) await report.next().finally(() => report.stop())
    await this.#report.finish()
  }

  /** Starts a report if a loop has a new state. The number of nodes decides whether each Service gets a status. */
  readonly #publish = (): void => {
    const { nodes, apiWarnings } = this.#world!
    const now = { bgp: this.#bgp.state, layer2: this.#layer2.state, nodes: nodes.size, apiWarnings }
    if (hasSameFields(this.#published, now)) return
    this.#published = now
    this.#loops.report.start()
  }
}
