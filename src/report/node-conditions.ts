// Pure. The conditions of a speaker's ConfigurationState; `drain-condition.ts` has the words of TrafficDrained. Commands and the status page show
// the same sentences.

import {
  DRAIN_CONDITION,
  HANDOVER_CONDITION,
  PING_CONDITION,
  type ReportedDrain,
} from '../api/status-kinds.ts'
import { compareText } from '../config/problem.ts'
import { someNames } from '../program/words.ts'

export interface NodeCondition {
  readonly type: string
  readonly status: 'True' | 'False' | 'Unknown'
  readonly reason: string
  readonly message: string
}

export interface DrainReport {
  readonly condition: NodeCondition
  readonly drain: ReportedDrain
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
        .filter(({ type }) => [DRAIN_CONDITION, HANDOVER_CONDITION, PING_CONDITION].includes(type))
        .map(({ type, status, reason, message }) => {
          return { node: metadata.name.replace(/^speaker-/, ''), type, status, reason, message }
        }),
    )
    .sort((a, b) => compareText(a.node, b.node))

/** One line for all nodes that report the same. */
export const conditionLines = (conditions: readonly ReportedCondition[]): string[] =>
  [...Map.groupBy(conditions, ({ message }) => message)].map(
    ([message, alike]) => `${someNames(alike.map(({ node }) => node))}: ${message}`,
  )

/** An administrator has to act. A drain that is under way, or a node without neighbors, is no fault. */
export const isFaulty = ({ type, status, reason }: NodeCondition): boolean =>
  ([HANDOVER_CONDITION, PING_CONDITION].includes(type) && status === 'False') ||
  reason === 'MixedSpeakers'
