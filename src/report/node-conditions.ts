// Pure. The conditions TrafficDrained and HandoverReady of a speaker's ConfigurationState. Commands and the status page show
// the same sentences.

import { printDuration } from '../api/fields/duration.ts'
import { DRAIN_CONDITION, HANDOVER_CONDITION } from '../api/status-kinds.ts'
import { compareText } from '../config/problem.ts'
import { CIRCLE_MAX } from '../handover/circles.ts'
import { someNames } from '../program/words.ts'
import {
  type AvoidCause,
  explainAvoidance,
  type KnownCauses,
  reportedCauses,
} from '../reconciler/speaker/avoidance.ts'

export interface NodeCondition {
  readonly type: string
  readonly status: 'True' | 'False' | 'Unknown'
  readonly reason: string
  readonly message: string
}

export interface DrainFacts {
  readonly causes: readonly AvoidCause[]
  /** The step that has not ended yet. */
  readonly waitsFor: keyof typeof STEPS | undefined
  /** The node answers on layer 2, and not all speakers can avoid it. */
  readonly isMixed: boolean
  /** The Services that no other node serves. */
  readonly staying: readonly string[]
  /** Those to the other Services, while the hand-over keeps them alive. A text says why they cannot be counted. */
  readonly connections: number | string
}

const STEPS = {
  frr: 'FRR has not sent the less preferred routes to all peers yet',
  layer2: 'its layer 2 addresses have not moved yet',
  network: 'routers and clients get 5 seconds to use other nodes',
  count: 'the speaker counts its open connections',
} as const

const CAUSES = 'The node is avoided, because '

export function drainCondition(facts: DrainFacts): NodeCondition {
  const { causes, waitsFor, isMixed, staying, connections } = facts
  const as = (status: NodeCondition['status'], reason: string, state: string): NodeCondition => {
    return {
      type: DRAIN_CONDITION,
      status,
      reason,
      message: `${CAUSES}${explainAvoidance(causes)}; ${state}`,
    }
  }
  if (isMixed) {
    const remedy = 'use the label node.kubernetes.io/exclude-from-external-load-balancers'
    return as(
      'False',
      'MixedSpeakers',
      `layer 2 cannot move addresses beside speakers of MetalLB or of older versions: ${remedy}`,
    )
  }
  if (waitsFor) return as('False', 'Moving', STEPS[waitsFor])
  if (typeof connections === 'string') {
    return as('False', 'ConnectionsOpen', `its open connections cannot be counted: ${connections}`)
  }
  if (connections > 0) {
    const are = connections === 1 ? 'connection is' : 'connections are'
    return as('False', 'ConnectionsOpen', `${connections} ${are} still open through it`)
  }
  if (staying.length > 0)
    return as('True', 'LastNode', `no other node serves ${someNames(staying, 20)}`)
  return as('True', 'Drained', 'routers and clients have had time to use other nodes')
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
