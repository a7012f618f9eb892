// The speaker's loop for reports: turns the states of the BGP loop and the layer 2 loop, and the sessions of FRR, into log
// lines, events, status objects and metrics. It publishes their joined plan for the pages, and waits for neither loop.

import { DRAIN_CONDITION } from '../../api/status-kinds.ts'
import { hasSameFields, memoize } from '../../config/incremental/memoize.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import { byKey, SortedResults } from '../../config/incremental/sorted-lists.ts'
import { type Problem, printProblem } from '../../config/problem.ts'
import type { World } from '../../config/world.ts'
import type { ObjectSource } from '../../kube/source.ts'
import type { ObjectEvent } from '../../kube/write/event-book.ts'
import type { L2Conflict } from '../../l2/layer2.ts'
import type { Metrics } from '../../metrics/record.ts'
import { isLinkLocal } from '../../net/prefix.ts'
import { version } from '../../program/installed-file.ts'
import type { Log } from '../../program/log.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import type { Layer2Announcement } from '../../reconciler/speaker/announcements.ts'
import { JoinedAnnouncements } from '../../reconciler/speaker/announcements.ts'
import { NO_LAYER2_DECISIONS } from '../../reconciler/speaker/election/plan-layer2.ts'
import { answeringLinks } from '../../reconciler/speaker/election/unable-links.ts'
import { joinPlans } from '../../reconciler/speaker/plan.ts'
import { deliveryWarning } from '../../report/delivery-faults.ts'
import { type HandoverState, handoverCondition } from '../../report/handover-condition.ts'
import type { NodeCondition } from '../../report/node-conditions.ts'
import type { ReportedPlan } from '../../report/process-status.ts'
import { displacedWarnings, sessionWarnings } from '../../report/session-warnings.ts'
import { type SpeakerContact, unheardReportOf } from '../../report/speaker-contacts.ts'
import { SpeakerNews } from '../../report/speaker-news.ts'
import {
  BgpStatuses,
  type ConfigurationState,
  configurationState,
  L2Statuses,
  nodeLabel,
  reporterLabels,
  type SpeakerFacts,
  withConditions,
} from '../../report/status-objects.ts'
import {
  CONFLICT_CODE,
  conflictSentences,
  conflictsOfNode,
  faultFields,
  isOnlyWaiting,
  serviceProblems,
  UNANSWERED_CODE,
  unansweredOfService,
  unansweredSentences,
  waitingWarnings,
} from '../../report/verdict/address-faults.ts'
import { buildOutageReport, lostApiServerWarnings } from '../../report/without-api-server.ts'
import { together } from '../../tasks/at-once.ts'
import type { BgpState } from '../bgp/bgp-loop.ts'
import type { FrrEdge } from '../bgp/conf-sender.ts'
import { holdTimeWarnings } from '../bgp/hold-times.ts'
import type { SubnetWatch } from '../bgp/own-subnets.ts'
import type { SessionMonitor } from '../bgp/session-monitor.ts'
import type { Layer2State } from '../layer2/layer2-loop.ts'
import { Takeovers } from '../layer2/takeovers.ts'
import { BgpStatusLimit } from './bgp-status-limit.ts'
import { type DeliveryEdge, DeliveryWatch } from './delivery-watch.ts'
import { type DrainEdge, type DrainInput, DrainWatch, NO_DRAIN_EVIDENCE } from './drain-watch.ts'
import { NodeStates } from './node-states.ts'
import { OwnNetworks } from './own-networks.ts'
import { SessionReports } from './session-reports.ts'

export interface ReportLoopOptions {
  readonly node: string
  readonly namespace: string
  /** `--service-bgp-status-max` */
  readonly serviceBgpStatusMax: number
  /** True with `--l2-ownership=sticky` and `spread`, where speakers choose owners by their statuses. */
  readonly areDecisive: boolean
  readonly source: ObjectSource
  readonly frr: Pick<FrrEdge, 'running'>
  readonly sessions: SessionMonitor
  readonly log: Log
  readonly metrics: Metrics
  /** Sends a Kubernetes event to the users of an object. */
  readonly record?: ((event: ObjectEvent) => void) | undefined
  /** Undefined in tests without a kernel. */
  readonly subnets?: Pick<SubnetWatch, 'of' | 'onChange'> | undefined
  /** Undefined in tests without a kernel. */
  readonly drain?: DrainEdge | undefined
  /** Undefined in tests without a kernel. */
  readonly delivery?: DeliveryEdge | undefined
}

/** A state is undefined until its loop has ended a pass. */
export interface LoopStates {
  readonly bgp?: BgpState | undefined
  readonly layer2?: Layer2State | undefined
  readonly handover?: HandoverState | undefined
  readonly ping?: NodeCondition | undefined
  readonly speakers?: readonly SpeakerContact[] | undefined
  readonly apiWarnings?: World['apiWarnings']
}

export class ReportLoop {
  readonly #options: ReportLoopOptions
  readonly #news: SpeakerNews
  readonly #sessions: SessionReports
  readonly #nodeStates: NodeStates
  readonly #takeovers: Takeovers
  readonly #bgpStatuses: BgpStatuses
  readonly #bgpStatusLimit: BgpStatusLimit
  readonly #l2Statuses: L2Statuses
  readonly #drain: DrainWatch
  readonly #networks: OwnNetworks
  readonly #delivery: DeliveryWatch | undefined
  readonly #joined = new JoinedAnnouncements()
  readonly #unansweredRows = new SortedResults<Layer2Announcement, Layer2Announcement>(byKey)
  readonly #unansweredOf = memoize(unansweredIn)
  #reported: LoopStates = {}
  #plan: ReportedPlan | undefined
  #facts: SpeakerFacts | undefined
  #configurationState: ConfigurationState | undefined
  #conditions: readonly NodeCondition[] = []
  /** The ConfigurationState with these conditions. */
  #written: ConfigurationState | undefined

  /** Calls `wake` when a pass is needed although no state changed. */
  constructor(options: ReportLoopOptions, wake: () => void) {
    const { namespace, log } = options
    this.#options = options
    this.#news = new SpeakerNews(options)
    this.#sessions = new SessionReports(options, wake)
    this.#nodeStates = new NodeStates(options)
    this.#takeovers = new Takeovers(options, () => this.#reported.layer2?.plan)
    this.#bgpStatuses = new BgpStatuses(namespace)
    this.#bgpStatusLimit = new BgpStatusLimit(options.serviceBgpStatusMax, log)
    this.#l2Statuses = new L2Statuses(namespace)
    options.subnets?.onChange(wake)
    this.#networks = new OwnNetworks(wake)
    const isSending = () => options.sessions.isSending()
    this.#drain = new DrainWatch({ ...(options.drain ?? NO_DRAIN_EVIDENCE), isSending }, wake)
    this.#delivery = options.delivery && new DeliveryWatch({ edge: options.delivery, log }, wake)
  }

  /** Undefined until the BGP loop has a state. */
  get plan(): ReportedPlan | undefined {
    return this.#plan
  }

  /** Those about drain, hand-over and ping. The same list until it changes. */
  get conditions(): readonly NodeCondition[] {
    return this.#conditions
  }

  /** `world` is the latest one. The states may be behind it. */
  pass(world: SpeakerWorld, states: LoopStates): void {
    const before = this.#reported
    this.#reported = states
    const { bgp, layer2 } = states
    if (layer2 && layer2 !== before.layer2) this.#reportLayer2(world, layer2, before.layer2)
    if (!bgp) return
    const counted = { services: bgp.plan.bgpStatuses.length, nodes: world.nodes.size }
    const reportsEachService = this.#bgpStatusLimit.allows(counted)
    if (bgp !== before.bgp) this.#reportBgp(bgp, before.bgp, reportsEachService)
    const { isTaken, rejected, applied: change, bytes } = bgp
    // While FRR is away, it is unknown what it will reject.
    if (isTaken || rejected.length > 0) this.#nodeStates.report(world, { rejected, change, bytes })
    const { unplanned } = this.#sessions
    this.#reportSessions(world, bgp, reportsEachService)
    const facts = this.#facts
    this.#facts = keepIdentity(facts, this.#factsOf(world, { ...states, bgp }, reportsEachService))
    const isSame = hasSameFields(before, states) && unplanned === this.#sessions.unplanned
    if (!isSame || facts !== this.#facts) this.#reportPlan(world, bgp, layer2)
    this.#reportConditions(world, { plan: this.#plan!, bgp, layer2, handover: states.handover })
  }

  /** Reports no later change of a session: when a Pod ends, its FRR ends too, and that is no failure. */
  stopFollowingSessions(): void {
    this.#sessions.stop()
    this.#drain[Symbol.dispose]()
    this.#networks[Symbol.dispose]()
    this.#delivery?.[Symbol.dispose]()
  }

  /** Resolves when everything is reported and written. */
  finish(): Promise<void> {
    const writers = [this.#sessions, this.#takeovers, this.#nodeStates]
    return together(writers.map((writer) => writer.finish())).finally(() =>
      this.#options.source.writes.flush(),
    )
  }

  #reportBgp(state: BgpState, before: BgpState | undefined, reportsEachService: boolean): void {
    const { plan, isTaken, announcedBefore } = state
    this.#news.reportChanges(before?.plan.services ?? [], plan.services, state)
    if (isTaken)
      this.#news.reportBgpAssignments(plan, state, { announcedBefore, reportsEachService })
  }

  #reportSessions(world: World, { plan, isTaken }: BgpState, reportsEachService: boolean): void {
    const bgpStatuses = this.#sessions.report(plan, world, { isTaken, reportsEachService })
    if (!bgpStatuses) return
    const { node, source } = this.#options
    const objects = this.#bgpStatuses.of({ node, bgpStatuses })
    source.writes.setObjects('ServiceBGPStatus', nodeLabel(node), objects)
  }

  #reportLayer2(world: World, state: Layer2State, before: Layer2State | undefined): void {
    const { node, source } = this.#options
    const { plan, isTaken, conflicts } = state
    if (isTaken) {
      this.#takeovers.note(plan, before?.plan)
      // An elected node may still probe, or leave the address to another machine.
      const answered = new Set(plan.l2?.statuses.map(({ service }) => service))
      const services = plan.services.filter(({ key }) => answered.has(key))
      this.#news.reportLayer2Assignments({ services }, state)
    }
    this.#news.reportChanges(before?.plan.services ?? [], plan.services, state)
    this.#news.reportUnanswered(before?.plan, plan, state)
    const known = new Set(before?.conflicts.map(identityOf))
    const fresh = conflicts.filter((conflict) => !known.has(identityOf(conflict)))
    const named = conflictsOfNode(fresh, { node, nodes: world.nodes })
    this.#news.reportConflicts(conflictSentences(named, plan.services), state)
    // A cluster that never used layer 2 has no ServiceL2Status to watch or remove.
    if (!plan.l2 && !before?.plan.l2) return
    const objects = this.#l2Statuses.of({ node, ...plan })
    source.writes.setObjects('ServiceL2Status', nodeLabel(node), objects)
  }

  #reportPlan(world: World, bgp: BgpState, layer2: Layer2State | undefined): void {
    const { node, namespace, metrics, log } = this.#options
    const decisions = layer2?.plan ?? NO_LAYER2_DECISIONS
    const plan = joinPlans(bgp.plan, decisions, this.#joined)
    // The responder remembers a conflict for minutes, also after the address has left this node.
    const own = layer2?.conflicts.filter(({ address }) =>
      decisions.l2?.addresses.some((some) => some.address.text === address),
    )
    const rivals = conflictsOfNode(own ?? [], { node, nodes: world.nodes })
    const conflicts = rivals.filter((rival) => !isOnlyWaiting(rival))
    const faulty = this.#unansweredRows.of(decisions.services, (row) =>
      unansweredOfService(row, node).length > 0 ? row : undefined,
    )
    const unanswered = this.#unansweredOf(faulty, node)
    const { unplanned } = this.#sessions
    const warnings = [
      ...sessionWarnings(plan.frr, unplanned, world),
      ...displacedWarnings(this.#facts!),
    ]
    const logged = new Set(this.#plan?.problems.map(printProblem))
    for (const warning of warnings.map(printProblem)) {
      if (!logged.has(warning)) log.warn({ op: 'session', event: 'sessionFault' }, warning)
    }
    const undelivered = (this.#facts?.delivery ?? [])
      .filter(({ isProven }) => isProven)
      .map((fault) => deliveryWarning(node, fault))
    for (const warning of undelivered.map(printProblem)) {
      if (!logged.has(warning)) log.warn({ op: 'delivery', event: 'cannotDeliver' }, warning)
    }
    const problems: Problem[] = [
      ...plan.problems,
      ...bgp.rejected,
      ...serviceProblems(conflictSentences(conflicts, decisions.services), CONFLICT_CODE),
      ...unanswered.problems,
      ...warnings,
      ...undelivered,
      ...waitingWarnings(conflictSentences(rivals.filter(isOnlyWaiting), decisions.services)),
    ]
    this.#plan = {
      ...plan,
      problems: [...problems, ...lostApiServerWarnings(layer2?.withoutApiServer)],
      ...(conflicts.length > 0 && { conflicts }),
    }
    const isConfirmed = bgp.isTaken && !bgp.rejected.some(({ code }) => code === 'not-run-by-frr')
    metrics.recordSpeaker(this.#plan, { isRejected: bgp.rejected.length > 0, isConfirmed })
    metrics.recordUnplanned(unplanned)
    const facts = { ...this.#facts, ...faultFields(rivals, unanswered.faults) }
    const reporter = { namespace, node, facts }
    this.#configurationState = configurationState(
      reporter,
      [
        ...problems,
        // For people who read the condition. Commands read the field.
        ...lostApiServerWarnings(facts.withoutApiServer?.nodes),
        ...(world.apiWarnings ?? []),
        ...holdTimeWarnings(plan.frr, namespace),
      ],
      world.now,
      this.#configurationState,
    )
  }

  #reportConditions(world: SpeakerWorld, input: DrainInput & Pick<LoopStates, 'handover'>): void {
    const { source, metrics, log } = this.#options
    const { condition: drain, ...facts } = this.#drain.follow(world, input) ?? {}
    const before = this.#conditions.find(({ type }) => type === DRAIN_CONDITION)
    if (drain && !before) source.followAllEndpoints?.()
    if (drain?.reason !== before?.reason) {
      const fields = {
        op: 'drain',
        event: drain ? 'nodeAvoided' : 'nodeReturned',
        reason: drain?.reason,
      }
      log.info(fields, drain?.message ?? 'The node is no longer drained or unhealthy')
    }
    const conditions = [
      drain,
      input.handover && handoverCondition(input.handover),
      this.#reported.ping,
    ]
    this.#conditions = keepIdentity(
      this.#conditions,
      conditions.flatMap((some) => some ?? []),
    )
    metrics.recordConditions(this.#conditions)
    const more = { ...facts, conditions: this.#conditions }
    const state = withConditions(this.#configurationState!, more, Date.now(), this.#written)
    if (state === this.#written) return
    this.#written = state
    source.writes.setObjects('ConfigurationState', reporterLabels(this.#options), [state])
  }

  /** Commands and the controller need these for their verdicts and notes. */
  #factsOf(
    world: SpeakerWorld,
    { bgp, layer2, speakers = [] }: LoopStates & { readonly bgp: BgpState },
    reportsEachService: boolean,
  ): SpeakerFacts {
    const { node, lbClass, ignoreExcludeLb } = world
    const subnets = this.#options.subnets
      ?.of({ isNeeded: true })
      .filter((subnet) => !isLinkLocal(subnet))
    const withoutApiServer =
      layer2 && buildOutageReport(layer2, { node, now: Date.now() }, this.#facts?.withoutApiServer)
    const routedInterfaces = layer2?.links?.flatMap(({ name, routed }) =>
      routed ? { name, ...routed } : [],
    )
    const answering = layer2?.links && answeringLinks(layer2.links)
    const delivery = this.#delivery?.of({ world, plan: bgp.plan, links: layer2?.links ?? [] })
    const displacedSessions = [...(this.#options.sessions.displacements?.found.values() ?? [])]
    const networks = this.#networks.of({
      isNeeded: world.config.pools.some(({ nodeNetwork }) => nodeNetwork),
    })
    const gateways = new Set([...(layer2?.gateways ?? []), ...(delivery?.gateways ?? [])])
    const unheard = unheardReportOf(speakers, node)
    return {
      node,
      version: VERSION,
      ...(displacedSessions.length > 0 && { displacedSessions }),
      ...(unheard.length > 0 && { unheard }),
      ...(delivery?.faults.length && { delivery: [...delivery.faults] }),
      ...(delivery?.hasProxy && { hasProxy: true }),
      ...(answering && { macs: answering.map(({ mac }) => mac).sort() }),
      ...(answering && { interfaces: answering.map(({ name }) => name).sort() }),
      ...(routedInterfaces?.length && { routedInterfaces }),
      ...(withoutApiServer && { withoutApiServer }),
      ...(subnets && { subnets: subnets.slice(0, SUBNETS_MAX).map(({ text }) => text) }),
      ...(networks && { networks }),
      ...(gateways.size > 0 && { gateways: [...gateways].sort() }),
      ...(layer2?.plan.l2 && !layer2.members && { withoutGossip: true }),
      ...(lbClass && { lbClass }),
      ...(ignoreExcludeLb && { ignoreExcludeLB: true }),
      ...(!reportsEachService && { omitsServiceBGPStatuses: true }),
    }
  }
}

const SUBNETS_MAX = 100
const VERSION = version()

const unansweredIn = (services: readonly Layer2Announcement[], node: string) => ({
  faults: services.flatMap((row) => unansweredOfService(row, node)),
  problems: serviceProblems(unansweredSentences(services, node), UNANSWERED_CODE),
})

const identityOf = ({ address, interface: link, mac, cause }: L2Conflict): string =>
  [address, link, mac, cause].join(' ')
