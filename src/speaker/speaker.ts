// The speaker's pass: plans what this node announces, then makes FRR, layer 2 and the status objects match. Each
// of the three works on its own, so that a hanging FRR does not stop layer 2.
import { setImmediate as nextTurn } from 'node:timers/promises'
import { problemsOfNode } from '../config/concerned.ts'
import type { Problem } from '../config/problem.ts'
import { hasSameItems } from '../config/sorted-lists.ts'
import type { World } from '../config/world.ts'
import type { PeerSession } from '../frr/sessions/sessions.ts'
import type { ObjectSource } from '../kube/source.ts'
import type { ObjectEvent } from '../kube/write/event-book.ts'
import type { L2ApplyOptions, Layer2 } from '../l2/layer2.ts'
import type { Metrics } from '../metrics/record.ts'
import type { ProcessComponent } from '../process/component.ts'
import { StatusWriter } from '../process/status-writer.ts'
import { type PlanFlags, planFlagsIn } from '../program/component-flags.ts'
import type { Log } from '../program/log.ts'
import { AnnouncementMemo, announcementsOf } from '../reconciler/speaker/announcements.ts'
import {
  type Layer2Plan,
  planLayer2,
  rehearseElections,
  usesLayer2,
} from '../reconciler/speaker/election/announce-l2.ts'
import type { L2World } from '../reconciler/speaker/election/l2-world.ts'
import { isMute, unableLinksOf } from '../reconciler/speaker/election/unable-links.ts'
import { NOTHING_REJECTED, planSpeaker, type SpeakerPlan } from '../reconciler/speaker/plan.ts'
import type { ServiceAnnouncement } from '../reconciler/speaker/route-table.ts'
import { conflictProblem, serviceConflicts } from '../report/address-conflicts.ts'
import type { SpeakerStatus } from '../report/process-status.ts'
import { SpeakerNews } from '../report/speaker-news.ts'
import {
  BgpStatuses,
  type ConfigurationState,
  configurationState,
  L2Statuses,
  nodeLabel,
  reporterLabels,
} from '../report/status-objects.ts'
import { together } from '../tasks/at-once.ts'
import { FrrDriver, type FrrEdge, type FrrOutcome } from './bgp/frr-driver.ts'
import { SubnetWatch } from './bgp/own-subnets.ts'
import { type ObserverEdge, SessionMonitor } from './bgp/session-monitor.ts'
import { SessionStarter } from './bgp/session-starter.ts'
import type { Gossip } from './layer2/gossip.ts'
import { Layer2Driver } from './layer2/layer2-driver.ts'
import type { OwnershipEdge } from './layer2/layer2-ownership.ts'
import { addLastOwners, Takeovers } from './layer2/takeovers.ts'
import { BgpStatusLimit } from './report/bgp-status-limit.ts'
import { NodeStates } from './report/node-states.ts'
import { SessionReports } from './report/session-reports.ts'

export interface SpeakerOptions extends PlanFlags {
  readonly node: string
  readonly namespace: string
  /** `--service-bgp-status-max` */
  readonly serviceBgpStatusMax: number
}

/** The parts of the outside world that a speaker uses. Tests pass fakes. */
export interface SpeakerEdges {
  readonly source: ObjectSource
  readonly frr: FrrEdge
  /** Undefined when the states of sessions are not needed: with `--once`. */
  readonly observer?: ObserverEdge | undefined
  readonly l2: Layer2
  /** Undefined without gossip: then layer 2 takes every node for alive. */
  readonly gossip?:
    | Pick<
        Gossip,
        | 'alive'
        | 'isEligible'
        | 'hurry'
        | 'isCutOff'
        | 'isDead'
        | 'on'
        | 'setOwner'
        | 'speakers'
        | 'joinElection'
        | 'unable'
      >
    | undefined
  /** Undefined with `--l2-ownership=hash`. */
  readonly ownership?: OwnershipEdge | undefined
  readonly log: Log
  readonly metrics: Metrics
  /** Sends a Kubernetes event to the users of an object. */
  readonly record?: (told: ObjectEvent) => void
}

const NOBODY: ReadonlySet<string> = new Set()

export class Speaker implements ProcessComponent {
  readonly name = 'speaker'
  readonly #options: SpeakerOptions
  readonly #planFlags: PlanFlags
  readonly #edges: SpeakerEdges
  readonly #memo = new AnnouncementMemo()
  readonly #frr: FrrDriver
  readonly #layer2: Layer2Driver
  readonly #takeovers: Takeovers
  readonly #sessions: SessionMonitor
  readonly #reports: SessionReports
  readonly #starter: SessionStarter
  readonly #news: SpeakerNews
  readonly #statuses: StatusWriter
  readonly #nodeStates: NodeStates
  readonly #bgpStatuses: BgpStatuses
  readonly #bgpStatusLimit: BgpStatusLimit
  #reportedEachService = true
  readonly #subnets = new SubnetWatch()
  readonly #l2Statuses: L2Statuses
  #plan: SpeakerPlan | undefined
  #configurationState: ConfigurationState | undefined
  /**
   * The inputs of the last pass. Undefined when it failed, or when something else than an object has changed since. Most
   * changes of a large cluster are Pods that come and go, and change none of these.
   */
  #settled: readonly unknown[] | undefined
  /** The last plan, and the inputs that it follows from. */
  #wanted: { readonly inputs: readonly unknown[]; readonly plan: SpeakerPlan } | undefined
  /** False with `--once`, where nobody reports such a change. */
  #isFollowing = false
  /** Set only while a pass runs. */
  #world: World | undefined
  #nodes: World['nodes'] | undefined
  /** The pools of the configuration by which this node stands for election. Undefined while it does not. */
  #stoodFor: World['config']['pools'] | undefined
  /** All Services at the last election that this node took part in. */
  #elected: readonly ServiceAnnouncement[] | undefined

  constructor(options: SpeakerOptions, edges: SpeakerEdges) {
    const { node, namespace } = options
    const { source, frr, observer, l2, log, metrics } = edges
    this.#options = options
    this.#planFlags = planFlagsIn(options)
    this.#edges = edges
    this.#frr = new FrrDriver({ frr, log, metrics, memo: this.#memo })
    this.#layer2 = new Layer2Driver(l2)
    const areDecisive = edges.ownership !== undefined
    this.#takeovers = new Takeovers({ node, source, areDecisive })
    this.#sessions = new SessionMonitor(observer)
    this.#reports = new SessionReports({ ...edges, node, namespace, sessions: this.#sessions })
    this.#starter = new SessionStarter({ frr, observer, log, sessions: () => this.sessions() })
    this.#news = new SpeakerNews({ ...edges, node })
    this.#nodeStates = new NodeStates({ node, source, frr, log })
    this.#bgpStatuses = new BgpStatuses(namespace)
    this.#bgpStatusLimit = new BgpStatusLimit(options.serviceBgpStatusMax)
    this.#l2Statuses = new L2Statuses(namespace)
    this.#statuses = new StatusWriter({
      write: async ({ kind, labels, objects }) => {
        await source.writeStatusObjects(kind, labels, objects)
        if (kind === 'ServiceL2Status') await this.#takeovers.settle(kind, () => this.#plan)
      },
      log,
    })
    metrics.observeLayer2(l2)
    metrics.observeSessions(this.#sessions)
  }

  onChange(wake: () => void): void {
    const { frr, l2, gossip, ownership } = this.#edges
    this.#isFollowing = true
    const dirty = () => {
      this.#settled = undefined
      wake()
    }
    frr.on('change', dirty)
    this.#frr.onRetry(dirty)
    this.#subnets.onChange(dirty)
    this.#layer2.onChange(dirty)
    this.#reports.onChange(dirty)
    // The others take over at once, while a pass may wait for FRR.
    l2.on('change', () => {
      if (this.#stoodFor) this.#joinElection(this.#stoodFor)
    })
    // The network is back, so the gossip can reach the other speakers again.
    l2.on('back', () => gossip?.hurry())
    // Another speaker believes that it owns an address of this node: the gossip has lost it.
    l2.on('split', () => gossip?.hurry())
    // Other speakers took this node for dead, and may have claimed its addresses.
    gossip?.on('revived', () => l2.announceAgain())
    for (const edge of [gossip, ownership]) {
      edge?.on('change', () => {
        dirty()
        void this.#updateLayer2DuringPass()
      })
    }
  }

  plan(): SpeakerPlan | undefined {
    return this.#plan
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
    const { gossip } = this.#edges
    return {
      kind: 'speaker',
      node: this.#options.node,
      plan: this.#plan,
      sessions: this.sessions(),
      silent: this.silent(),
      resets: this.#sessions.resets(),
      applied: this.#frr.applied,
      isUnseen: this.#edges.observer?.hasPolled === false,
      frrVersion: this.#edges.observer?.observed.version,
      nodes: this.#nodes,
      speakers: gossip?.isEligible ? gossip.speakers() : undefined,
    }
  }

  problems(): readonly Problem[] {
    return this.#frr.problems(this.#options.namespace)
  }

  problemsIn(world: World): readonly Problem[] {
    return problemsOfNode(world, this.#options.node)
  }

  async pass(world: World): Promise<void> {
    const rejection = usesLayer2(world) ? await this.#layer2.start() : undefined
    this.#world = world
    this.#nodes = world.nodes
    const own = this.#ownWorld(world)
    const { config, node, nodes, installedLogLevel, problems } = own
    const services = announcementsOf(own, this.#memo)
    // Each of thousands of Nodes reports its status every few minutes. BGP needs only this one, and their number.
    const needed = usesLayer2(world) ? [nodes] : [nodes.get(node), nodes.size]
    const inputs = [services, config, own.subnets, installedLogLevel, ...needed, ...problems]
    if (this.#isFollowing && this.#settled && hasSameItems(inputs, this.#settled)) {
      this.#world = undefined
      return
    }
    // A change of FRR, layer 2 or the gossip during this pass clears it again.
    this.#settled = inputs
    const planned =
      this.#wanted && hasSameItems(inputs, this.#wanted.inputs) ? this.#wanted : undefined
    const wanted = planned?.plan ?? planSpeaker(own, NOTHING_REJECTED, this.#memo)
    this.#wanted = { inputs, plan: wanted }
    const [{ plan, isTaken, error }, layer2Error] = await Promise.all([
      this.#announceByBgp(wanted, own),
      this.#answerOnLayer2(wanted, own, rejection).then(
        () => undefined,
        (reason: unknown) => reason,
      ),
    ])
    this.#world = undefined
    // Users need the plan and its reasons also while FRR is away.
    this.#report(plan, isTaken, world)
    this.#reportConfiguration(own)
    this.#reportNodeState(own, isTaken)
    const errors = [error, layer2Error].filter((reason) => reason !== undefined)
    if (errors.length === 0) return
    this.#settled = undefined
    throw errors.length === 1 ? errors[0] : new AggregateError(errors)
  }

  finish(): Promise<void> {
    this.#starter.finish()
    this.#frr.finish()
    this.#subnets.finish()
    return together(
      [this.#reports, this.#statuses, this.#nodeStates].map((writer) => writer.finish()),
    )
  }

  #ownWorld(world: World): L2World {
    const { node } = this.#options
    const { linkNames, linkFaults } = this.#layer2
    const unable = this.#edges.gossip?.unable()
    const subnets = this.#subnets.of({ isNeeded: world.config.parts.length > 0 })
    const own = { node, hostname: node, subnets, linkNames, linkFaults, unable }
    return { ...world, ...this.#planFlags, ...own, ...this.#electorate() }
  }

  /** The nodes that may answer on layer 2, and the rule by which one of them is chosen. */
  #electorate(): Pick<L2World, 'members' | 'isCutOff' | 'ownership'> {
    const { gossip, ownership } = this.#edges
    const ruling = ownership?.ruling() ?? 'hash'
    // The owners of addresses are not known yet. This node must not take an address from another one.
    if (ruling === 'unknown') return { members: NOBODY }
    const ring = { members: gossip?.alive(), isCutOff: gossip?.isCutOff() }
    return { ...ring, ...(ruling === 'hash' ? {} : { ownership: ruling }) }
  }

  async #announceByBgp(wanted: SpeakerPlan, world: L2World): Promise<FrrOutcome> {
    const before = this.#frr.applied
    const outcome = await this.#frr.apply(world, wanted)
    const { applied } = this.#frr
    if (applied?.late && applied !== before) this.#sessions.addLate(applied.late)
    if (outcome.isTaken) {
      const { announcedBefore } = this.#frr
      const reportsEachService = this.#reportsEachService(outcome.plan, world)
      this.#news.reportBgpAssignments(outcome.plan, world, { announcedBefore, reportsEachService })
    }
    return outcome
  }

  #reportsEachService({ bgpStatuses }: SpeakerPlan, { nodes }: Pick<World, 'nodes'>): boolean {
    const counted = { services: bgpStatuses.length, nodes: nodes.size }
    const isTold = this.#bgpStatusLimit.allows(counted)
    if (isTold !== this.#reportedEachService) {
      const what = isTold ? 'one ServiceBGPStatus for each Service' : 'no ServiceBGPStatus'
      this.#edges.log.info({ op: 'status', ...counted }, `writing ${what}`)
      this.#reportedEachService = isTold
    }
    return isTold
  }

  /** A node that cannot answer leaves the elections, and the pass fails so that it tries again. */
  async #answerOnLayer2(plan: SpeakerPlan, world: L2World, rejection?: Error): Promise<void> {
    const { gossip } = this.#edges
    try {
      if (rejection && gossip?.isEligible) throw rejection
      await this.#applyLayer2(plan, world)
    } catch (error) {
      this.#stoodFor = undefined
      gossip?.joinElection(undefined)
      throw error
    }
    if (!this.#stoodFor) await this.#rehearse(world)
    this.#joinElection(world.config.pools)
    this.#takeovers.note(plan, this.#plan)
    this.#news.reportLayer2Assignments(plan, world)
  }

  /** Once this node stands, the others leave addresses to it, and take it for dead if it computes for a second. */
  async #rehearse(world: L2World): Promise<void> {
    const { gossip, ownership } = this.#edges
    // With `--l2-ownership`, most addresses have a holder and need no election.
    if (!gossip?.isEligible || ownership || !usesLayer2(world)) return
    for (const _ of rehearseElections(world, this.#memo.elections)) await nextTurn()
  }

  /** Tells the other speakers that this node can answer, and on which interfaces it cannot. */
  #joinElection(pools: World['config']['pools']): void {
    this.#stoodFor = pools
    const { node } = this.#options
    const { links } = this.#layer2
    const unable = unableLinksOf(pools, node, links)
    this.#edges.gossip?.joinElection({ unable, isMute: isMute(pools, node, links) })
  }

  async #applyLayer2(
    {
      l2,
      services,
    }: { readonly l2?: Layer2Plan; readonly services: readonly ServiceAnnouncement[] },
    world: L2World,
  ): Promise<void> {
    const { node, members } = world
    const before = this.#elected
    const hasOthers = members !== undefined && members.size > 1
    const isDead = (name: string) => this.#edges.gossip?.isDead(name) ?? false
    const addresses = l2 ? addLastOwners(l2, services, { before, hasOthers, isDead }) : []
    if (!members || members.has(node)) this.#elected = services
    await this.#layer2.apply(addresses, layer2OptionsIn(world))
    this.#edges.gossip?.setOwner(addresses.length > 0)
  }

  /** Takes over the addresses of a dead node at once, even while FRR keeps a pass waiting. */
  async #updateLayer2DuringPass(): Promise<void> {
    const world = this.#world
    if (!world || !usesLayer2(world)) return
    const own = this.#ownWorld(world)
    const services = announcementsOf(own, this.#memo)
    // The next pass, which is due already, does the same and reports a failure.
    await Promise.allSettled([this.#applyLayer2({ l2: planLayer2(services), services }, own)])
  }

  #report(plan: SpeakerPlan, isTaken: boolean, world: World): void {
    this.#news.reportChanges(this.#plan?.services ?? [], plan.services, world)
    const { all, fresh } = this.#layer2.conflicts()
    const told = { node: plan.node, nodes: world.nodes, services: plan.services }
    this.#news.reportConflicts(serviceConflicts(fresh, told), world)
    const rejected = this.problems()
    const conflicts = serviceConflicts(all, told).map(conflictProblem)
    const before = this.#plan
    this.#plan = { ...plan, problems: [...plan.problems, ...rejected, ...conflicts] }
    this.#edges.metrics.recordSpeaker(plan, { isRejected: rejected.length > 0 })
    const labels = nodeLabel(plan.node)
    const reportsEachService = this.#reportsEachService(plan, world)
    const bgpStatuses = this.#reports.take(plan, { isTaken, reportsEachService })
    if (bgpStatuses) {
      const objects = this.#bgpStatuses.of({ node: plan.node, bgpStatuses })
      this.#statuses.wish({ kind: 'ServiceBGPStatus', labels, objects })
    }
    // A cluster that never used layer 2 has no ServiceL2Status to watch or remove.
    if (!plan.l2 && !before?.l2) return
    this.#statuses.wish({ kind: 'ServiceL2Status', labels, objects: this.#l2Statuses.of(plan) })
  }

  #reportConfiguration({ node, now }: L2World): void {
    const problems = this.#plan?.problems ?? []
    const reporter = { namespace: this.#options.namespace, node }
    const state = configurationState(reporter, problems, now, this.#configurationState)
    this.#configurationState = state
    const labels = reporterLabels(reporter)
    this.#statuses.wish({ kind: 'ConfigurationState', labels, objects: [state] })
  }

  /** While FRR is away, nobody knows what it will reject. */
  #reportNodeState(world: L2World, isTaken: boolean): void {
    const rejected = this.problems()
    if (!isTaken && rejected.length === 0) return
    const { applied: change, bytes } = this.#frr
    this.#nodeStates.report(world, { rejected, change, bytes })
  }
}

/** Without Node objects nobody can say whether every node is alive. Without gossip no node takes over. */
function layer2OptionsIn({ nodes, members }: L2World): L2ApplyOptions {
  const includesAll = (alive: ReadonlySet<string>) =>
    nodes.size > 0 && [...nodes.keys()].every((name) => alive.has(name))
  const hasOtherCandidates = members !== undefined && members.size > 1
  return { allNodesAlive: members === undefined || includesAll(members), hasOtherCandidates }
}
