// Pure. Metrics of a controller: pools, Services, and whether it leads.
import type { Problem } from '../config/problem.ts'
import { lacksAddresses } from '../ipam/decision.ts'
import { STATUS_REFUSED } from '../kube/source.ts'
import type { ControllerPlan, PoolStatus, ServiceDecision } from '../reconciler/controller/plan.ts'
import { CONTROLLER_METRICS, type Metric } from './catalogue.ts'
import type { MetricSample, MetricSeries } from './series.ts'

export class ControllerMetrics {
  #plan: ControllerPlan | undefined
  #isLeading = () => true

  constructor(series: MetricSeries) {
    series.single(CONTROLLER_METRICS.leads, () => Number(this.#isLeading()))
    this.#addPools(series)
    series.sampled(CONTROLLER_METRICS.withAddress, () => {
      const plan = this.#currentPlan()
      return plan ? [[{}, plan.decisions.filter(hasAddress).length]] : []
    })
    series.sampled(CONTROLLER_METRICS.pending, () => {
      const { decisions = [], problems = [] } = this.#currentPlan() ?? {}
      const rejected = problems.filter(isRejectedService).map(() => 'statusRejected')
      const reasons = [...decisions.filter(isPending).map(reasonOf), ...rejected]
      return [...Map.groupBy(reasons, (reason) => reason)].map(
        ([reason, list]): MetricSample => [{ reason }, list.length],
      )
    })
  }

  record(plan: ControllerPlan): void {
    this.#plan = plan
  }

  observeLeadership(isLeading: () => boolean): void {
    this.#isLeading = isLeading
  }

  /** A controller that no longer leads has an old plan. Only the leader reports pools and Services. */
  #currentPlan(): ControllerPlan | undefined {
    return this.#isLeading() ? this.#plan : undefined
  }

  #addPools(series: MetricSeries): void {
    const each = (metric: Metric, value: (pool: PoolStatus) => bigint | number) =>
      series.sampled(metric, () =>
        [...(this.#currentPlan()?.pools ?? [])].map(
          ([pool, status]): MetricSample => [{ pool }, Number(value(status))],
        ),
      )
    each(CONTROLLER_METRICS.total, ({ capacity }) => capacity[4] + capacity[6])
    each(CONTROLLER_METRICS.total4, ({ capacity }) => capacity[4])
    each(CONTROLLER_METRICS.total6, ({ capacity }) => capacity[6])
    each(CONTROLLER_METRICS.inUse, (pool) => pool.assignedIPv4 + pool.assignedIPv6)
    each(CONTROLLER_METRICS.inUse4, (pool) => pool.assignedIPv4)
    each(CONTROLLER_METRICS.inUse6, (pool) => pool.assignedIPv6)
    each(CONTROLLER_METRICS.services, ({ services }) => services)
    series.sampled(CONTROLLER_METRICS.setAside, () =>
      [...(this.#currentPlan()?.pools ?? [])].flatMap(([pool, { reserved, unusedRetained }]) =>
        Object.entries({ reserved, retained: unusedRetained }).flatMap(
          ([reason, count]): MetricSample[] =>
            count === undefined ? [] : [[{ pool, reason }, count]],
        ),
      ),
    )
  }
}

const hasAddress = ({ type, addresses }: ServiceDecision): boolean =>
  type === 'LoadBalancer' && addresses.length > 0

const isPending = (decision: ServiceDecision): boolean =>
  decision.type === 'LoadBalancer' && lacksAddresses(decision)

/** The Service is not pending for the plan, but the API server rejects its address. */
const isRejectedService = ({ kind, code }: Problem): boolean =>
  kind === 'Service' && code === STATUS_REFUSED

const reasonOf = ({ because }: ServiceDecision): string => because ?? ''
