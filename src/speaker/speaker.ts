// The running speaker: three loops that never wait for each other, and one more each with `--handover` and `--answer-ping`.
// Each reads the latest values and publishes one immutable state. So layer 2 and the reports go on while FRR hangs.
//
//                           ┌─► BGP loop        plan → FRR        ─► BgpState      ─┐
//   world ─► health gate ───┼─► layer 2 loop    elect → responder ─► Layer2State   ─┼─► report loop
//                           └─► hand-over loop  offers → nftables ─► HandoverState ─┘
import type { Accepted } from '../config/acceptance.ts'
import { problemsOfNode } from '../config/concerned.ts'
import { hasSameFields, memoize } from '../config/incremental/memoize.ts'
import type { Problem } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import type { PeerSession } from '../frr/sessions/sessions.ts'
import type { ComponentLoops, ComponentProgress, ProcessComponent } from '../process/component.ts'
import { PassLoop } from '../process/pass-loop.ts'
import type { NodeService } from '../process/served-record.ts'
import { type PlanFlags, planFlagsIn } from '../program/component-flags.ts'
import { planController } from '../reconciler/controller/plan.ts'
import type { SpeakerWorld } from '../reconciler/speaker/announce.ts'
import type { KnownCauses } from '../reconciler/speaker/avoidance.ts'
import { exclusionOf } from '../report/cluster-status.ts'
import type { ReportedPlan, SpeakerStatus } from '../report/process-status.ts'
import { OwnNodeView } from '../report/verdict/own-node.ts'
import { type UnreachedService, unreachedAmong } from '../report/verdict/unreached.ts'
import { decideVerdicts } from '../report/verdict/verdicts.ts'
import { together } from '../tasks/at-once.ts'
import { BgpLoop, type BgpLoopOptions } from './bgp/bgp-loop.ts'
import type { CauseWatch } from './bgp/cause-watch.ts'
import type { DisplacementWatch } from './bgp/displacement-watch.ts'
import { SessionMonitor } from './bgp/session-monitor.ts'
import { SessionStarter } from './bgp/session-starter.ts'
import { type HandoverEdge, HandoverLoop } from './handover/handover-loop.ts'
import type { HealthEdge } from './health/health-edge.ts'
import { HealthGate } from './health/health-gate.ts'
import { Layer2Loop, type Layer2LoopOptions } from './layer2/layer2-loop.ts'
import { hasOnlyNewServices } from './new-services.ts'
import { type PingEdge, PingLoop } from './ping/ping-loop.ts'
import { type LoopStates, ReportLoop, type ReportLoopOptions } from './report/report-loop.ts'

export type SpeakerOptions = PlanFlags &
  Pick<ReportLoopOptions, 'node' | 'namespace' | 'serviceBgpStatusMax'>

/** The parts of the outside world that a speaker uses. Tests pass fakes. */
export interface SpeakerEdges
  extends Omit<BgpLoopOptions, 'sessions'>,
    Layer2LoopOptions,
    Pick<ReportLoopOptions, 'source' | 'record' | 'subnets' | 'drain' | 'delivery'> {
  readonly causes?: CauseWatch | undefined
  readonly displacements?: DisplacementWatch | undefined
  /** Undefined without `--handover`. */
  readonly handover?: HandoverEdge | undefined
  /** Undefined without `--health-gate`. */
  readonly health?: HealthEdge | undefined
  /** Undefined without `--answer-ping`. */
  readonly ping?: PingEdge | undefined
}

/** A report costs time for every Service, and a burst of Services would cause two reports for each. */
const REPORT_PACE_MS = 200
/** A change of FRR costs about the same for one Service as for ten. */
const NEW_SERVICES_PACE_MS = 200
/** Each change loads all addresses into nftables again. */
const PING_PACE_MS = 1_000

/**
 * Each protocol has its own plan, or every change of the gossip would cost the BGP loop an election. A shorter time
 * limit for FRR cannot replace the loops, because a large configuration needs seconds.
 */
export class Speaker implements ProcessComponent, ComponentLoops {
  readonly name = 'speaker'
  readonly #options: SpeakerOptions
  readonly #source: SpeakerEdges['source']
  readonly #sessions: SessionMonitor
  readonly #starter: SessionStarter
  readonly #bgp: BgpLoop
  readonly #layer2: Layer2Loop
  readonly #report: ReportLoop
  readonly #handover: HandoverLoop | undefined
  readonly #ping: PingLoop | undefined
  readonly #gate: HealthGate | undefined
  readonly #loops: Readonly<
    Record<'bgp' | 'layer2' | 'handover' | 'ping' | 'report' | 'newServices', PassLoop>
  >
  #world: SpeakerWorld | undefined
  /** The node attracts no traffic before it has asked its health and has the rules of the hand-over. */
  #isPrepared: boolean
  #preparing: Promise<void> | undefined
  /** The last input of the report loop. */
  #published: LoopStates & { readonly nodes?: number | undefined } = {}
  /** Only the controller's plan says why a Service has no address. */
  readonly #allocationOf = memoize((world: World) => planController(world))
  #isLearning = false
  readonly #causesOf = memoize(
    (
      node: string,
      ofGate: KnownCauses | undefined,
      isLearning: boolean,
    ): KnownCauses | undefined =>
      isLearning
        ? new Map([[node, [...(ofGate?.get(node) ?? []), { because: 'learningFlows' }]]])
        : ofGate,
  )
  #onReport: () => void = () => {}

  constructor(options: SpeakerOptions, edges: SpeakerEdges) {
    const { frr, observer, l2, log, metrics } = edges
    const sessions = new SessionMonitor(observer, edges.causes, edges.displacements)
    // No loop runs before `follow` has set the world.
    const loopOf = (
      name: string,
      pass: (world: SpeakerWorld, isOvertaken: () => boolean) => Promise<void> | void,
      onEnd: () => void,
      paceMs = 0,
    ) =>
      new PassLoop({
        pass: (isOvertaken) => pass(this.#world!, isOvertaken),
        log: log.child({ loop: name }),
        metrics,
        onEnd,
        paceMs,
      })
    const areDecisive = edges.ownership !== undefined
    this.#loops = {
      bgp: loopOf(
        'bgp',
        (world) => this.#bgp.pass(world),
        () => {
          this.#starter.look()
          this.#publish()
        },
      ),
      layer2: loopOf('layer2', (...input) => this.#layer2.pass(...input), this.#publish),
      handover: loopOf(
        'handover',
        (world) => this.#handover?.pass(world),
        () => {
          if (this.#isLearning && !this.#handover?.isLearning) this.follow(this.#world!)
          this.#publish()
        },
      ),
      ping: loopOf('ping', () => this.#ping?.pass(this.#published), this.#publish, PING_PACE_MS),
      report: loopOf(
        'report',
        (world) => this.#report.pass(world, this.#published),
        () => this.#onReport(),
        // Where speakers choose owners by their statuses, a late status would delay a move.
        areDecisive ? 0 : REPORT_PACE_MS,
      ),
      newServices: loopOf('newServices', this.#startProtocols, () => {}, NEW_SERVICES_PACE_MS),
    }
    const { bgp, layer2, handover, ping, report } = this.#loops
    const { node } = options
    this.#options = options
    this.#source = edges.source
    this.#sessions = sessions
    this.#starter = new SessionStarter({ frr, observer, log, sessions: () => sessions.sessions() })
    this.#bgp = new BgpLoop({ ...edges, sessions }, bgp.markDirty)
    this.#layer2 = new Layer2Loop(edges, layer2.markDirty)
    this.#report = new ReportLoop({ ...options, ...edges, sessions, areDecisive }, report.markDirty)
    this.#handover =
      edges.handover && new HandoverLoop({ ...edges.handover, node, log }, handover.markDirty)
    this.#ping = edges.ping && new PingLoop({ ...edges.ping, log }, ping.markDirty)
    this.#gate =
      edges.health &&
      new HealthGate({ ...edges, ...edges.health, node }, () => this.follow(this.#world!))
    this.#isPrepared = !this.#handover && !this.#gate
    if (this.#handover) metrics.observeHandover(this.#handover)
    metrics.observeLayer2(l2)
    metrics.observeSessions(sessions)
  }

  get loops(): ComponentLoops {
    return this
  }

  follow(world: World): void {
    const { node } = this.#options
    const before = this.#world
    if (world.config !== before?.config) this.#loops.handover.markDirty()
    const own = { ...world, ...planFlagsIn(this.#options), node, hostname: node }
    const verdict = this.#gate?.verdictOn(own)
    this.#isLearning = this.#handover?.isLearning ?? false
    const knownCauses = this.#causesOf(node, verdict?.knownCauses, this.#isLearning)
    this.#world = { ...own, ...verdict, knownCauses }
    if (!this.#isPrepared) {
      this.#preparing ??= this.#prepare()
      return
    }
    if (before && hasOnlyNewServices(before, world)) this.#loops.newServices.start()
    else this.#startProtocols()
  }

  readonly #startProtocols = (): void => {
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
    await this.#preparing
    await together([bgp.next(), layer2.next()]).finally(() => report.next())
  }

  plan(): ReportedPlan | undefined {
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
      conditions: this.#report.conditions,
      passesTo: this.#published.handover?.passesTo,
      unreached: this.#unreached,
      exclusion: this.#world && exclusionOf(this.#world, this.#world.nodes.get(this.#world.node)),
    }
  }

  readonly #unreached = (): readonly UnreachedService[] => {
    const world = this.#world
    // Without Node objects the nodes are not known.
    const plan = this.plan()
    if (!plan || !world?.nodes.has(world.node)) return []
    const source = this.#source
    const slices = source.latestSlices ? { get: source.latestSlices.bind(source) } : world.slices
    // Before FRR's first answer, every session is unknown for a moment.
    const { evidence } = new OwnNodeView(plan, this.#sessions.hasPolled ? this.sessions() : [])
    const decisions = () => this.#allocationOf(world).decisions
    return unreachedAmong(decideVerdicts({ ...world, slices, decisions }, evidence).values())
  }

  problems(): readonly Problem[] {
    return this.#published.bgp?.rejected ?? []
  }

  accepted(): Accepted | undefined {
    return this.#published.bgp?.accepted
  }

  service(): NodeService {
    return {
      node: this.#options.node,
      frrVersion: this.#sessions.frrVersion,
      sessions: this.sessions(),
      rejected: this.problems(),
      links: this.#published.layer2?.links,
    }
  }

  problemsIn(world: World): readonly Problem[] {
    return problemsOfNode(world, this.#options.node)
  }

  async finish(): Promise<void> {
    const { bgp, layer2, handover, ping, report, newServices } = this.#loops
    await this.#preparing
    this.#gate?.[Symbol.dispose]()
    this.#starter.finish()
    this.#report.stopFollowingSessions()
    await together([newServices.stop(), bgp.stop(), layer2.stop(), handover.stop(), ping.stop()])
    this.#ping?.finish()
    this.#handover?.finish()
    this.#bgp.finish()
    this.#layer2.finish()
    if (this.#world) await report.next().finally(() => report.stop())
    await this.#report.finish()
  }

  async #prepare(): Promise<void> {
    await Promise.all([this.#gate?.start(), this.#handover && this.#loops.handover.next()])
    this.#isPrepared = true
    this.follow(this.#world!)
  }

  /** Starts a report if a loop has a new state. The number of nodes decides whether each Service gets a status. */
  readonly #publish = (): void => {
    const { nodes, apiWarnings } = this.#world!
    const states = {
      bgp: this.#bgp.state,
      layer2: this.#layer2.state,
      handover: this.#handover?.state,
      ping: this.#ping?.condition,
    }
    const now = { ...states, nodes: nodes.size, apiWarnings, speakers: this.#layer2.speakers }
    const isNew = !hasSameFields(this.#published, now)
    // Whether an avoided node is the last one for a Service also depends on the other nodes.
    if (!isNew && !states.bgp?.plan.avoided) return
    this.#published = now
    this.#loops.report.start()
    if (this.#ping && isNew) this.#loops.ping.start()
  }
}
