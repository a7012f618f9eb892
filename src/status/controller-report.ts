// Pure. The controller's part of the report: pools, and the addresses of each Service or the reason for
// having none.
import { printProblem } from '../config/problem.ts'
import { poolSentence, type ServiceDecision } from '../ipam/decision.ts'
import type { ControllerPlan } from '../reconciler/controller/plan.ts'
import type { ClusterFindings } from '../report/cluster-status.ts'
import type { ControllerStatus } from '../report/process-status.ts'
import type { ServiceVerdict } from '../report/verdict/findings.ts'
import { listRows, type ReportQuery } from './report-list.ts'
import type { AddressRow, ControllerReport, PoolRow } from './status-report.ts'

export function controllerReport(
  { isLeading, plan, warnings: own = [] }: ControllerStatus,
  cluster: ClusterFindings | undefined,
  query: ReportQuery,
): ControllerReport {
  const verdictOf = ({ key }: ServiceDecision) => cluster?.verdicts.get(key)
  const warnings =
    cluster?.remarks.filter(
      ({ severity, services }) => severity === 'warning' || services?.length,
    ) ?? own
  const services = plan ? servedDecisions(plan.decisions) : []
  return {
    isLeading,
    waiting: services.filter(isWaiting).length,
    pools: listRows(plan ? poolRows(plan) : [], query, {
      textOf: ({ name }) => name,
      states: { order: ['full', 'free'], of: (pool) => (isFull(pool) ? 'full' : 'free') },
      rowOf: (pool) => pool,
    }),
    services: listRows(services, query, {
      textOf: (decision) => {
        const { key, addresses, pool, because } = decision
        const nodes = verdictOf(decision)?.addresses.flatMap(({ layer2 }) => layer2) ?? []
        return [key, ...addresses, pool, because, ...nodes].join(' ')
      },
      states: { order: STATE_ORDER, of: addressState },
      rowOf: (decision) => addressRow(decision, verdictOf(decision)),
    }),
    warnings: listRows(warnings, query, {
      textOf: printProblem,
      rowOf: ({ kind, namespace, name, path, message, severity }) => ({
        kind,
        namespace,
        name,
        path,
        message,
        ...(severity === 'note' && { isNote: true as const }),
      }),
    }),
  }
}

/** Drops Services that Ferrule no longer serves. The plan has them while it takes their addresses back. */
export const servedDecisions = (decisions: readonly ServiceDecision[]): ServiceDecision[] =>
  decisions.filter(({ because }) => because !== 'notLoadBalancer')

export const isWaiting = ({ addresses }: ServiceDecision): boolean => addresses.length === 0

const STATE_ORDER: readonly AddressRow['state'][] = ['waiting', 'partial', 'given']

function addressState(decision: ServiceDecision): AddressRow['state'] {
  if (isWaiting(decision)) return 'waiting'
  return decision.because === undefined ? 'given' : 'partial'
}

const CONSIDERED_MAX = 8
const NODES_MAX = 3

function addressRow(decision: ServiceDecision, verdict: ServiceVerdict | undefined): AddressRow {
  const { key, addresses, pool, because, sentence, considered } = decision
  const some = considered.slice(0, CONSIDERED_MAX)
  return {
    service: key,
    state: addressState(decision),
    addresses,
    ...(pool === undefined ? {} : { pool }),
    ...(because === undefined ? {} : { because, sentence: sentence ?? '' }),
    ...(verdict && {
      verdicts: verdict.addresses.map(({ bgp, ...rest }) => {
        return { ...rest, bgp: bgp.slice(0, NODES_MAX), bgpNodes: bgp.length }
      }),
    }),
    considered: some.map((pool) => ({
      pool: pool.pool,
      sentence: poolSentence(pool),
    })),
  }
}

const NAMES_MAX = 20

export function poolRows({
  pools,
  decisions,
}: Pick<ControllerPlan, 'pools' | 'decisions'>): PoolRow[] {
  const served = Map.groupBy(decisions, ({ pool }) => pool)
  return [...pools].map(([name, pool]) => {
    const { services, capacity, assignedIPv4, assignedIPv6, reserved, unusedRetained } = pool
    const users = (served.get(name) ?? []).map(({ key }) => key)
    const byNamespace = Map.groupBy(users, (key) => key.slice(0, key.indexOf('/')))
    const namespaces = [...byNamespace].map(([namespace, { length }]) => ({
      namespace,
      services: length,
    }))
    return {
      name,
      services,
      assigned: { 4: Number(assignedIPv4), 6: Number(assignedIPv6) },
      capacity: { 4: Number(capacity[4]), 6: Number(capacity[6]) },
      available: { 4: Number(pool.availableIPv4), 6: Number(pool.availableIPv6) },
      ...(reserved !== undefined && { reserved }),
      ...(unusedRetained !== undefined && { retained: unusedRetained }),
      ...(pool.isDisabled && { disabledUsers: users.slice(0, NAMES_MAX) }),
      namespaces: namespaces.sort((a, b) => b.services - a.services).slice(0, NAMES_MAX),
    }
  })
}

/** Whether a family with addresses has none left. */
const isFull = ({ capacity, available }: PoolRow): boolean =>
  ([4, 6] as const).some((family) => capacity[family] > 0 && available[family] === 0)
