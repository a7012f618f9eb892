// The controller's pass: plans the addresses of all Services, hands them to the source, and reports what changed.
import { problemsOfController } from '../config/concerned.ts'
import { memoize } from '../config/incremental/memoize.ts'
import { type Problem, printProblem } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import { decisionAt, type ServiceDecision } from '../ipam/decision.ts'
import { RecentGifts } from '../ipam/gifts.ts'
import { GracePeriods } from '../ipam/grace-periods.ts'
import { Retention } from '../ipam/retention.ts'
import { type ObjectSource, STATUS_REFUSED } from '../kube/source.ts'
import { involvedOf, type ObjectEvent } from '../kube/write/event-book.ts'
import type { Metrics } from '../metrics/record.ts'
import type { ProcessComponent } from '../process/component.ts'
import type { Leadership } from '../process/leadership.ts'
import type { Log } from '../program/log.ts'
import {
  ControllerMemo,
  type ControllerPlan,
  type PreviousPass,
  planController,
} from '../reconciler/controller/plan.ts'
import type { ControllerStatus } from '../report/process-status.ts'
import { remarksOnNetwork } from '../report/remarks/network.ts'
import {
  type ConditionWrites,
  ServiceConditions,
  withoutConditions,
} from '../report/service-conditions.ts'
import { serviceEvents } from '../report/service-events.ts'
import {
  type ConfigurationState,
  configurationState,
  reporterLabels,
} from '../report/status-objects.ts'
import type { ClusterWatch } from './cluster-watch.ts'
import type { NetworkWatch } from './network-reports.ts'

export interface ControllerEdges {
  readonly source: ObjectSource
  readonly log: Log
  readonly metrics: Metrics
  /** Sends a Kubernetes event to the users of a Service. */
  readonly record?: (event: ObjectEvent) => void
  /** A speaker plans next in this process. Its first plan needs the addresses, or it would withdraw their routes. */
  readonly hasSpeaker?: boolean
  readonly leadership?: Pick<Leadership, 'onChange'>
  /** How long a Service keeps an address that no longer fits. Default: not at all. */
  readonly gracePeriodMs?: number
  /** `write` with `--service-conditions`. Undefined for a folder, whose Services have no conditions. */
  readonly conditions?: 'write' | 'remove' | undefined
  readonly cluster?: Pick<ClusterWatch, 'follow' | 'onChange' | 'status' | 'verdicts'> | undefined
  readonly history?: Pick<ClusterWatch, 'follow'> | undefined
  readonly networks?: Pick<NetworkWatch, 'onChange' | 'reports' | 'isAnswered'> | undefined
}

/** A timer cannot wait for more than 24 days, and does not follow the clock of the day. */
const WAIT_MS_MAX = 3_600_000

export class Controller implements ProcessComponent {
  readonly name = 'controller'
  readonly #edges: ControllerEdges
  readonly #memo = new ControllerMemo()
  #gifts = new RecentGifts()
  readonly #retention = new Retention()
  readonly #networkRemarks = memoize(
    (
      config: World['config'],
      nodes: World['nodes'],
      namespace: string,
      holders: readonly ServiceDecision[],
    ) => remarksOnNetwork({ config, nodes, namespace }, [], holders),
  )
  #grace: GracePeriods
  #conditions = new ServiceConditions()
  /** Only another leader can have written any, so later passes of a term need not look at all Services. */
  #areConditionsGone = false
  /** Calls for a pass when a grace period or a retention ends, or a condition is due. */
  #timer: NodeJS.Timeout | undefined
  #dirty = () => {}
  #plan: ControllerPlan | undefined
  /** The decisions of `#plan` that the next plan may rely on. */
  #previous: PreviousPass['previous']
  #warnings: readonly Problem[] = []
  #state: ConfigurationState | undefined
  /** Services whose status the API server rejects. */
  #rejected: readonly Problem[] = []

  constructor(edges: ControllerEdges) {
    this.#edges = edges
    this.#grace = new GracePeriods(edges.gracePeriodMs ?? 0)
    edges.leadership?.onChange(() => this.#endTerm())
  }

  /** Another leader may move any address. Only the writes that were under way still count: they lose every dispute. */
  #endTerm(): void {
    this.#previous = {
      decisions: this.#plan?.decisions.filter(({ fresh }) => fresh.length > 0) ?? [],
    }
    this.#gifts = new RecentGifts()
    this.#conditions = new ServiceConditions()
    this.#areConditionsGone = false
    this.#grace = new GracePeriods(this.#edges.gracePeriodMs ?? 0)
  }

  onChange(dirty: () => void): void {
    this.#dirty = dirty
    this.#edges.networks?.onChange(dirty)
    this.#edges.cluster?.onChange(dirty)
  }

  plan(): ControllerPlan | undefined {
    return this.#plan
  }

  status(): ControllerStatus {
    const cluster = this.#edges.cluster?.status
    return {
      kind: 'controller',
      isLeading: true,
      plan: this.#plan,
      warnings: this.#warnings,
      cluster,
    }
  }

  problems(): readonly Problem[] {
    return this.#edges.source.problems().filter(({ code }) => code === STATUS_REFUSED)
  }

  problemsIn(world: World): readonly Problem[] {
    return problemsOfController(world)
  }

  standBy(world: World): void {
    this.#retention.standBy(world, this.#memo.indexOf(world.config.pools))
  }

  async pass(world: World): Promise<void> {
    const { source, metrics, hasSpeaker, networks } = this.#edges
    const plan = planController(world, {
      previous: this.#previous,
      memo: this.#memo,
      gifts: this.#gifts,
      grace: this.#grace,
      retention: this.#retention,
      reports: networks?.reports,
      isAnswered: networks?.isAnswered,
    })
    const { writes, dueAt } = this.#writesOf(world, plan)
    const waits = [dueAt, this.#grace.dueAt, this.#retention.dueAt].flatMap((at) =>
      at === undefined ? [] : Math.min(at - world.now, WAIT_MS_MAX),
    )
    clearTimeout(this.#timer)
    if (waits.length > 0) this.#timer = setTimeout(this.#dirty, Math.min(...waits)).unref()
    const previous = this.#plan
    this.#plan = plan
    this.#previous = plan
    metrics.recordController(plan)
    this.#edges.history?.follow(world, plan)
    this.#recordEvents(world, previous, plan)
    this.#recordRejections(world)
    this.#warn(world, plan)
    this.#report(world)
    source.writes.setPools(plan.pools)
    source.writes.setServices(writes)
    if (hasSpeaker && !previous) await source.writes.flush()
    // The queue repeats the write. The failed pass puts it into the log, the metrics and the status page.
    const failure = source.writes.controller.failure()
    if (failure) throw failure
  }

  #writesOf(world: World, plan: ControllerPlan): ConditionWrites {
    const { conditions, cluster } = this.#edges
    cluster?.follow(world, plan)
    if (conditions === 'write') return this.#conditions.plan(world, plan, cluster?.verdicts)
    if (!conditions || this.#areConditionsGone) return plan
    const removal = withoutConditions(world, plan)
    this.#areConditionsGone = removal.writes.every((write) => !write.conditions)
    return removal
  }

  #recordEvents(world: World, previous: ControllerPlan | undefined, plan: ControllerPlan): void {
    for (const { key, type, reason, message } of serviceEvents(previous, plan)) {
      const service = world.services.get(key)
      if (service) this.#edges.record?.({ involved: involvedOf(service), type, reason, message })
      const level = type === 'Warning' ? 'warn' : 'info'
      this.#edges.log[level]({ op: 'allocateIP', event: reason, service: key }, message)
    }
  }

  /** The log and the status page have these problems like all others. */
  #recordRejections({ problems, services }: World): void {
    const known = new Set(this.#rejected.map(printProblem))
    this.#rejected = problems.filter(({ code }) => code === STATUS_REFUSED)
    for (const problem of this.#rejected) {
      const service = services.get(`${problem.namespace}/${problem.name}`)
      if (!service || known.has(printProblem(problem))) continue
      const { message } = problem
      const involved = involvedOf(service)
      this.#edges.record?.({ involved, type: 'Warning', reason: 'StatusRejected', message })
    }
  }

  /** Only the controller reports them, so that they appear once. */
  #warn({ remarks, config, nodes, namespace }: World, { decisions }: ControllerPlan): void {
    const known = new Set(this.#warnings.map(printProblem))
    const holders = this.#memo.usersOfMachines.flatMap((key) => decisionAt(decisions, key) ?? [])
    const all = [...(remarks?.() ?? []), ...this.#networkRemarks(config, nodes, namespace, holders)]
    this.#warnings = all.filter(({ severity }) => severity === 'warning')
    for (const warning of this.#warnings.map(printProblem)) {
      if (!known.has(warning)) this.#edges.log.warn({ op: 'config', event: 'warning' }, warning)
    }
  }

  #report(world: World): void {
    const reporter = { namespace: world.namespace }
    // During a rollback the other writer is MetalLB's controller, which would keep this result after Ferrule has gone.
    const problems = this.problemsIn(world).filter(({ isContested }) => !isContested)
    const findings = [...problems, ...this.#warnings]
    this.#state = configurationState(reporter, findings, world.now, this.#state)
    const labels = reporterLabels(reporter)
    this.#edges.source.writes.setObjects('ConfigurationState', labels, [this.#state])
  }
}
