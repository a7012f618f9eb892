// Pure. Why a node is avoided. An avoided node withdraws nothing: it gets traffic only for addresses that no other node
// serves. So draining all nodes causes no outage.
import { DRAIN_LABEL } from '../../api/annotations.ts'
import type { Node } from '../../api/core.ts'
import type { World } from '../../config/world.ts'
import type { PlanFlags } from '../../program/component-flags.ts'

export const AVOID_REASONS = {
  drainLabel: `it has the label ${DRAIN_LABEL}`,
  cordon: 'it is cordoned',
  lifecycle: 'a condition of its Node announces maintenance',
  taint: 'it has a taint that --drain-on names',
  notReadySinceBoot: 'its Node has not been Ready since it booted',
  notReady: 'its Node is not Ready',
  proxyUnhealthy: 'kube-proxy reports that it is not healthy',
  recovering: 'it has been healthy for less than 10 seconds',
  reported: 'its speaker reports so',
} as const

export interface AvoidCause {
  readonly because: keyof typeof AVOID_REASONS
  /** The type of the condition, or the key of the taint. */
  readonly detail?: string
}

/** By node: the causes that its Node object does not show. A speaker knows its health gate, and a command the reports. */
export type KnownCauses = ReadonlyMap<string, readonly AvoidCause[]>

export interface AvoidanceWorld extends Pick<World, 'nodes'>, Pick<PlanFlags, 'drainOn'> {
  readonly knownCauses?: KnownCauses | undefined
}

/** Empty for a node that is not avoided. */
export function whyAvoided(world: AvoidanceWorld, name: string): readonly AvoidCause[] {
  const node = world.nodes.get(name)
  const causes = node ? drainCausesOf(node, world.drainOn) : []
  const known = world.knownCauses?.get(name) ?? []
  return [
    ...causes,
    ...known.filter(({ because }) => because !== 'reported' || causes.length === 0),
  ]
}

export const avoidedNodes = (world: AvoidanceWorld): ReadonlySet<string> =>
  new Set(world.nodes.keys().filter((name) => whyAvoided(world, name).length > 0))

export const explainAvoidance = (causes: readonly AvoidCause[]): string =>
  causes
    .map(({ because, detail }) => AVOID_REASONS[because] + (detail ? ` (${detail})` : ''))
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
  if (DRAIN_LABEL in metadata.labels) causes.push({ because: 'drainLabel' })
  if (drainOn.includes('cordon') && spec?.unschedulable) causes.push({ because: 'cordon' })
  for (const { type, status: value } of drainOn.includes('lifecycle') ? status.conditions : []) {
    if (LIFECYCLE.has(type) && value === 'True') causes.push({ because: 'lifecycle', detail: type })
  }
  for (const key of new Set(spec?.taints?.map((taint) => taint.key))) {
    if (drainOn.includes(`taint:${key}`)) causes.push({ because: 'taint', detail: key })
  }
  return causes
}
