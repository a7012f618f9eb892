// The controller's pass: plans the addresses of all Services, writes them to the Services, and reports what changed.
import { problemsOfController } from '../config/concerned.ts'
import { type Problem, printProblem } from '../config/problem.ts'
import type { World } from '../config/world.ts'
import { LastAddresses } from '../ipam/last-addresses.ts'
import { type ObjectSource, STATUS_REFUSED } from '../kube/source.ts'
import { involvedOf, type ObjectEvent } from '../kube/write/event-book.ts'
import type { Metrics } from '../metrics/record.ts'
import type { ProcessComponent } from '../process/component.ts'
import { StatusWriter } from '../process/status-writer.ts'
import type { Log } from '../program/log.ts'
import {
  ControllerMemo,
  type ControllerPlan,
  type PoolStatus,
  planController,
} from '../reconciler/controller/plan.ts'
import type { ControllerStatus } from '../report/process-status.ts'
import { serviceEvents } from '../report/service-events.ts'
import {
  type ConfigurationState,
  configurationState,
  reporterLabels,
} from '../report/status-objects.ts'
import { together } from '../tasks/at-once.ts'

export interface ControllerEdges {
  readonly source: ObjectSource
  readonly log: Log
  readonly metrics: Metrics
  /** Sends a Kubernetes event to the users of a Service. */
  readonly record?: (told: ObjectEvent) => void
}

export class Controller implements ProcessComponent {
  readonly name = 'controller'
  readonly #edges: ControllerEdges
  readonly #memo = new ControllerMemo()
  readonly #last = new LastAddresses()
  readonly #statuses: StatusWriter
  #plan: ControllerPlan | undefined
  #warnings: readonly Problem[] = []
  readonly #pools: StatusWriter<PoolWish>
  /** The last pool statuses. An unchanged one stays the same object, so that it is not written again. */
  #counted: readonly CountedPool[] = []
  #state: ConfigurationState | undefined
  /** Services whose status the API server rejects. */
  #rejected: readonly Problem[] = []

  constructor(edges: ControllerEdges) {
    this.#edges = edges
    const { source, log } = edges
    this.#statuses = new StatusWriter({
      write: ({ kind, labels, objects }) => source.writeStatusObjects(kind, labels, objects),
      log,
    })
    this.#pools = new StatusWriter<PoolWish>({
      write: ({ objects }) =>
        together(objects.map(({ name, status }) => source.writePoolStatus(name, status))),
      log,
      everyMs: POOLS_EVERY_MS,
    })
  }

  plan(): ControllerPlan | undefined {
    return this.#plan
  }

  status(): ControllerStatus {
    return { kind: 'controller', isLeading: true, plan: this.#plan, warnings: this.#warnings }
  }

  problems(): readonly Problem[] {
    return this.#edges.source.problems().filter(({ code }) => code === STATUS_REFUSED)
  }

  problemsIn(world: World): readonly Problem[] {
    return problemsOfController(world)
  }

  async pass(world: World): Promise<void> {
    const { source, metrics } = this.#edges
    const plan = planController(world, {
      previous: this.#plan,
      memo: this.#memo,
      last: this.#last,
    })
    const previous = this.#plan
    this.#plan = plan
    metrics.recordController(plan)
    this.#tell(world, previous, plan)
    this.#tellRejected(world)
    this.#warn(world)
    this.#report(world)
    this.#count(plan)
    const pools = new Set(plan.pools.keys())
    await together([source.writeServiceStatuses(plan.writes), source.removeOrphans(pools)])
  }

  finish(): Promise<void> {
    return together([this.#statuses.finish(), this.#pools.finish()])
  }

  #tell(world: World, previous: ControllerPlan | undefined, plan: ControllerPlan): void {
    for (const { key, type, reason, message } of serviceEvents(previous, plan)) {
      const service = world.services.get(key)
      if (service) this.#edges.record?.({ involved: involvedOf(service), type, reason, message })
      const level = type === 'Warning' ? 'warn' : 'info'
      this.#edges.log[level]({ op: 'allocateIP', event: reason, service: key }, message)
    }
  }

  /** The log and the status page have these problems like all others. */
  #tellRejected({ problems, services }: World): void {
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
  #warn({ remarks }: World): void {
    const known = new Set(this.#warnings.map(printProblem))
    this.#warnings = remarks?.().filter(({ severity }) => severity === 'warning') ?? []
    for (const warning of this.#warnings.map(printProblem)) {
      if (!known.has(warning)) this.#edges.log.warn({ op: 'config', event: 'warning' }, warning)
    }
  }

  #report(world: World): void {
    const reporter = { namespace: world.namespace }
    const findings = [...this.problemsIn(world), ...this.#warnings]
    this.#state = configurationState(reporter, findings, world.now, this.#state)
    const labels = reporterLabels(reporter)
    this.#statuses.wish({ kind: 'ConfigurationState', labels, objects: [this.#state] })
  }

  #count({ pools }: ControllerPlan): void {
    const known = new Map(this.#counted.map((pool) => [pool.name, pool]))
    this.#counted = [...pools].map(([name, status]) => {
      const before = known.get(name)
      return before && countersOf(before.status) === countersOf(status) ? before : { name, status }
    })
    this.#pools.wish({ kind: 'IPAddressPool', objects: this.#counted })
  }
}

interface CountedPool {
  readonly name: string
  readonly status: PoolStatus
}

interface PoolWish {
  readonly kind: 'IPAddressPool'
  readonly objects: readonly CountedPool[]
}

/** A thousand new Services change the counters of a pool a thousand times. Users need only the last values. */
const POOLS_EVERY_MS = 1_000

const countersOf = (pool: PoolStatus): string =>
  [pool.assignedIPv4, pool.assignedIPv6, pool.availableIPv4, pool.availableIPv6].join()
