// Pure. Reports the state of an installation as the four conditions that MetalLB's operator writes, in its
// order.
import { type Condition, MESSAGE_MAX } from '../api/fields/condition.ts'
import type { Rollout } from './rollout.ts'

export type InstallResult =
  /** The operator applied nothing, or not everything. */
  | { readonly kind: 'failed'; readonly reason: InstallFailure; readonly message: string }
  | { readonly kind: 'stuck' | 'rolling' | 'ready'; readonly message: string }

export type InstallFailure =
  | 'IncorrectMetalLBResourceName'
  | 'InvalidSpec'
  | 'BGPBackendNotServed'
  | 'PortConflict'
  | 'NotApplied'

/** `notes` name the fields of the MetalLB object that have no effect. */
export function resultOf(rollouts: readonly Rollout[], notes: readonly string[]): InstallResult {
  const sentences = rollouts.map(({ sentence }) => sentence)
  const troubles = rollouts.flatMap((rollout) => rollout.troubles)
  if (troubles.length > 0) return { kind: 'stuck', message: [...troubles, ...sentences].join('; ') }
  const late = rollouts.filter(({ isReady }) => !isReady).map(({ sentence }) => sentence)
  if (late.length > 0) return { kind: 'rolling', message: late.join('; ') }
  const suffix = notes.length > 0 ? `. Without effect here: ${notes.join('; ')}` : ''
  return { kind: 'ready', message: sentences.join('; ') + suffix }
}

const TYPES = ['Available', 'Upgradeable', 'Progressing', 'Degraded'] as const
type ConditionType = (typeof TYPES)[number]

interface ConditionValue {
  readonly holds: boolean
  readonly reason: string
  readonly message: string
}

/**
 * The conditions to write. A transition time changes only together with its status, so that an unchanged
 * state yields equal conditions. Conditions of other types belong to other clients and stay, at the end.
 */
export function conditionsOf(
  result: InstallResult,
  before: readonly Condition[],
  /** `now` as the Kubernetes API writes times, in whole seconds. */
  { now, generation }: { readonly now: string; readonly generation: number },
): Condition[] {
  const values = valuesOf(result)
  const own = TYPES.map((type): Condition => {
    const { holds, reason, message } = values[type]
    const status = holds ? 'True' : 'False'
    const last = before.find((condition) => condition.type === type)
    return {
      type,
      status,
      reason,
      message: message.slice(0, MESSAGE_MAX),
      lastTransitionTime: last?.status === status ? last.lastTransitionTime : now,
      observedGeneration: generation,
    }
  })
  return [...own, ...before.filter(({ type }) => !TYPES.includes(type as ConditionType))]
}

const NOT_CHANGING = 'The operator is not changing anything.'
const NO_PROBLEM = 'The operator knows of no problem.'

function valuesOf(result: InstallResult): Record<ConditionType, ConditionValue> {
  const { message } = result
  const yes = (reason: string) => ({ holds: true, reason, message })
  const no = (reason: string, text = message) => ({ holds: false, reason, message: text })
  switch (result.kind) {
    case 'ready':
      return {
        Available: yes('AllReady'),
        Upgradeable: yes('AllReady'),
        Progressing: no('AllReady', NOT_CHANGING),
        Degraded: no('AllReady', NO_PROBLEM),
      }
    case 'rolling':
      return {
        Available: no('RollingOut'),
        Upgradeable: no('RollingOut'),
        Progressing: yes('RollingOut'),
        Degraded: no('RollingOut', NO_PROBLEM),
      }
    case 'stuck':
      return {
        Available: no('PodsFailing'),
        Upgradeable: no('PodsFailing'),
        Progressing: yes('RollingOut'),
        Degraded: yes('PodsFailing'),
      }
    case 'failed':
      return {
        Available: no(result.reason),
        Upgradeable: no(result.reason),
        Progressing: no(result.reason, NOT_CHANGING),
        Degraded: yes(result.reason),
      }
  }
}

/** The condition to report as an event, if one became true or changed its reason. */
export function transitionOf(
  before: readonly Condition[],
  after: readonly Condition[],
): Condition | undefined {
  const changed = after.filter(({ type, status, reason }) => {
    const last = before.find((condition) => condition.type === type)
    return status === 'True' && (last?.status !== 'True' || last.reason !== reason)
  })
  // One event is enough, the worst news first. Upgradeable follows from Available.
  for (const type of ['Degraded', 'Available', 'Progressing']) {
    const wanted = changed.find((condition) => condition.type === type)
    if (wanted) return wanted
  }
  return undefined
}
