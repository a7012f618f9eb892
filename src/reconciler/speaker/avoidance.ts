// Pure. Why a node is avoided, and its rank. An avoided node withdraws nothing: it gets traffic only for addresses that no
// node of a better rank serves. So draining all nodes causes no outage.
import { DRAIN_LABEL } from '../../api/annotations.ts'
import type { Node } from '../../api/core.ts'
import type { World } from '../../config/world.ts'
import type { PlanFlags } from '../../program/component-flags.ts'

/** From the best to the worst. A drained node still forwards, and an unhealthy one may not. */
export type NodeRank = 'usual' | 'drained' | 'unhealthy'

/** Speakers report the names, so they must not change. Commands of 0.5.0 look for the sentences until the names have arrived. */
const AVOID_CAUSES = {
  drainLabel: { rank: 'drained', sentence: `it has the label ${DRAIN_LABEL}` },
  cordon: { rank: 'drained', sentence: 'it is cordoned' },
  lifecycle: { rank: 'drained', sentence: 'a condition of its Node announces maintenance' },
  taint: { rank: 'drained', sentence: 'it has a taint that --drain-on names' },
  learningFlows: {
    rank: 'drained',
    sentence: 'it learns the UDP flows of the other nodes for 30 seconds',
  },
  reported: { rank: 'drained', sentence: 'its speaker reports so' },
  notReadySinceBoot: { rank: 'unhealthy', sentence: 'its Node has not been Ready since it booted' },
  notReady: { rank: 'unhealthy', sentence: 'its Node is not Ready' },
  proxyUnhealthy: { rank: 'unhealthy', sentence: 'kube-proxy reports that it is not healthy' },
  noProxyRules: { rank: 'unhealthy', sentence: 'its proxy has written no rules since the boot' },
  noPodNetwork: {
    rank: 'unhealthy',
    sentence: 'it has not reached the Pods of other nodes since the boot',
  },
  recovering: { rank: 'unhealthy', sentence: 'it has been healthy for less than 10 seconds' },
  noApiServer: { rank: 'unhealthy', sentence: 'its speaker has lost the API server' },
} as const satisfies Record<string, { rank: Exclude<NodeRank, 'usual'>; sentence: string }>

export interface AvoidCause {
  readonly because: keyof typeof AVOID_CAUSES
  /** The type of the condition, or the key of the taint. */
  readonly detail?: string
}

/** By node: the causes that its Node object does not show. A speaker knows its health gate, and a command the reports. */
export type KnownCauses = ReadonlyMap<string, readonly AvoidCause[]>

export interface AvoidanceWorld extends Pick<World, 'nodes'>, Pick<PlanFlags, 'drainOn'> {
  readonly knownCauses?: KnownCauses | undefined
}

/** Empty for a node that is not avoided. A lost API server counts only in the election of layer 2, and changes no route. */
export const whyAvoided = (world: AvoidanceWorld, name: string): readonly AvoidCause[] =>
  allCauses(world, name).filter(({ because }) => because !== 'noApiServer')

function allCauses(world: AvoidanceWorld, name: string): readonly AvoidCause[] {
  const node = world.nodes.get(name)
  const causes = node ? drainCausesOf(node, world.drainOn) : []
  const known = world.knownCauses?.get(name) ?? []
  return [
    ...causes,
    ...known.filter(({ because }) => because !== 'reported' || causes.length === 0),
  ]
}

export function nodeRankOf(causes: readonly AvoidCause[]): NodeRank {
  if (causes.length === 0) return 'usual'
  return causes.some(isUnhealthy) ? 'unhealthy' : 'drained'
}

const isUnhealthy = ({ because }: AvoidCause): boolean => AVOID_CAUSES[because].rank === 'unhealthy'

/** Drained or unhealthy, as the gossip would show them. */
export const avoidedNodes = (world: AvoidanceWorld): ReadonlySet<string> =>
  new Set(world.nodes.keys().filter((name) => allCauses(world, name).length > 0))

export const unhealthyNodes = (world: AvoidanceWorld): ReadonlySet<string> =>
  new Set(world.nodes.keys().filter((name) => allCauses(world, name).some(isUnhealthy)))

const ALL_AVOID_CAUSES = Object.keys(AVOID_CAUSES).map((because) => ({ because }) as AvoidCause)

/** The causes that a command takes from the names in a speaker's report. They give the node the same rank. */
export function reportedCauses(names: readonly string[]): AvoidCause[] {
  const faults = ALL_AVOID_CAUSES.filter(
    (cause) => isUnhealthy(cause) && names.includes(cause.because),
  )
  return faults.length > 0 ? faults : [{ because: 'reported' }]
}

export const explainAvoidance = (causes: readonly AvoidCause[]): string =>
  causes
    .map(({ because, detail }) => AVOID_CAUSES[because].sentence + (detail ? ` (${detail})` : ''))
    .join(', and ')

/** KEP-5683. `MaintenancePlanned` does not count, because it may come days early. */
const LIFECYCLE: ReadonlySet<string> = new Set([
  'DrainInProgress',
  'Drained',
  'MaintenanceInProgress',
  'GracefulNodeShutdownInProgress',
])

function drainCausesOf({ metadata, spec, status }: Node, drainOn: readonly string[]): AvoidCause[] {
  const causes: AvoidCause[] = []
  // kured can set a label after a reboot, and cannot remove one.
  if ((metadata.labels[DRAIN_LABEL] ?? 'false') !== 'false') causes.push({ because: 'drainLabel' })
  if (drainOn.includes('cordon') && spec?.unschedulable) causes.push({ because: 'cordon' })
  for (const { type, status: value } of drainOn.includes('lifecycle') ? status.conditions : []) {
    if (LIFECYCLE.has(type) && value === 'True') causes.push({ because: 'lifecycle', detail: type })
  }
  for (const key of new Set(spec?.taints?.map((taint) => taint.key))) {
    if (drainOn.includes(`taint:${key}`)) causes.push({ because: 'taint', detail: key })
  }
  return causes
}
