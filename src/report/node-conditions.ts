// Pure. The conditions of a speaker's ConfigurationState; `drain-condition.ts` has the words of TrafficDrained. Commands and the status page show
// the same sentences.

import { printDuration } from '../api/fields/duration.ts'
import { DRAIN_CONDITION, HANDOVER_CONDITION } from '../api/status-kinds.ts'
import { compareText } from '../config/problem.ts'
import { CIRCLE_MAX } from '../handover/circles.ts'
import { someNames } from '../program/words.ts'
import { type KnownCauses, reportedCauses } from '../reconciler/speaker/avoidance.ts'

export interface NodeCondition {
  readonly type: string
  readonly status: 'True' | 'False' | 'Unknown'
  readonly reason: string
  readonly message: string
}

export interface HandoverState {
  readonly durationMs: number
  /** The number of other nodes on this node's link that take part. */
  readonly neighbors: number
  /** The nodes that get packets from this one now. */
  readonly passesTo: readonly string[]
  /** The last bytes of the addresses that too many nodes announce. */
  readonly crowded: readonly number[]
  /** Why the kernel does not have the rules. */
  readonly failure?: string
}

/** The message names no other node: each change of the cluster would make every speaker write its status. */
export function handoverCondition(state: HandoverState): NodeCondition {
  const { durationMs, neighbors, crowded, failure } = state
  const as = (status: NodeCondition['status'], reason: string, message: string): NodeCondition => {
    return { type: HANDOVER_CONDITION, status, reason, message }
  }
  const effect = 'open connections break when their traffic moves'
  if (failure !== undefined)
    return as('False', 'NoRules', `The hand-over does not work, so ${effect}: ${failure}`)
  if (crowded.length > 0) {
    const which = `addresses with the last byte ${someNames(crowded, 20)}`
    return as(
      'False',
      'TooManyNodes',
      `More than ${CIRCLE_MAX} nodes of this link announce ${which}, so their ${effect}`,
    )
  }
  if (neighbors === 0) {
    return as(
      'Unknown',
      'NoNeighbor',
      `No other node with the hand-over shares the link of this one, so ${effect}`,
    )
  }
  const duration = printDuration(durationMs / 1000)
  return as(
    'True',
    'Ready',
    `The hand-over keeps open connections alive for ${duration} after a change`,
  )
}

/** A condition with the node that reports it. */
export interface ReportedCondition extends NodeCondition {
  readonly node: string
}

export interface SpeakerStateReport {
  readonly metadata: { readonly name: string }
  readonly status?: { readonly conditions?: readonly NodeCondition[] }
}

/** Sorted by node. A long name of a node appears as in the name of its ConfigurationState. */
export const reportedConditions = (states: readonly SpeakerStateReport[]): ReportedCondition[] =>
  states
    .flatMap(({ metadata, status }) =>
      (status?.conditions ?? [])
        .filter(({ type }) => type === DRAIN_CONDITION || type === HANDOVER_CONDITION)
        .map(({ type, status, reason, message }) => {
          return { node: metadata.name.replace(/^speaker-/, ''), type, status, reason, message }
        }),
    )
    .sort((a, b) => compareText(a.node, b.node))

/** For the plans of a command, which cannot see the health gate of a node. */
export const reportedAvoidance = (conditions: readonly ReportedCondition[]): KnownCauses =>
  new Map(
    conditions
      .filter(({ type }) => type === DRAIN_CONDITION)
      .map(({ node, message }) => [node, reportedCauses(message)]),
  )

/** One line for all nodes that report the same. */
export const conditionLines = (conditions: readonly ReportedCondition[]): string[] =>
  [...Map.groupBy(conditions, ({ message }) => message)].map(
    ([message, alike]) => `${someNames(alike.map(({ node }) => node))}: ${message}`,
  )

/** An administrator has to act. A drain that is under way, or a node without neighbors, is no fault. */
export const isFaulty = ({ type, status, reason }: NodeCondition): boolean =>
  (type === HANDOVER_CONDITION && status === 'False') || reason === 'MixedSpeakers'
