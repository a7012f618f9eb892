// Pure. Reads the ConfigurationStates of the controller and the speakers. Only these processes know some of the facts: what FRR
// rejects on a node, which addresses other machines have, and which Services the API server does not let the controller write.
import { type ConfigurationStateStatus, DRAIN_CONDITION } from '../api/status-kinds.ts'
import { type Problem, printProblem } from '../config/problem.ts'
import type { SpeakerPod } from '../kube/cluster/speaker-pods.ts'
import type { RunningFlags } from '../program/component-flags.ts'
import { type KnownCauses, reportedCauses } from '../reconciler/speaker/avoidance.ts'
import type { DrainReport, SpeakerStateReport } from './node-conditions.ts'
import type { NodeConflict, NodeUnanswered } from './verdict/address-faults.ts'

export interface StateReport extends SpeakerStateReport {
  readonly status?: Omit<ConfigurationStateStatus, 'conditions'> & SpeakerStateReport['status']
}

export interface ReportedState
  extends Omit<ConfigurationStateStatus, 'conditions' | 'errors' | 'conflicts' | 'unanswered'> {
  /** `controller`, or `speaker-` and the name of the node. */
  readonly reporter: string
  /** Undefined for the controller. */
  readonly node: string | undefined
  readonly errors: readonly Problem[]
  readonly conflicts: readonly NodeConflict[]
  readonly unanswered: readonly NodeUnanswered[]
}

export const readStates = (states: readonly StateReport[]): ReportedState[] =>
  states.map(({ metadata: { name: reporter }, status = {} }) => {
    // The name of the object has only the beginning of a long name.
    const node = status.node ?? /^speaker-(.+)/.exec(reporter)?.[1]
    const {
      errors = errorsOfMetallb(status.errorSummary),
      conflicts = [],
      unanswered = [],
    } = status
    return {
      ...status,
      reporter,
      node,
      errors,
      drain: drainIn(status)?.drain,
      conflicts: conflicts.map((conflict) => ({ ...conflict, node: node ?? reporter })),
      unanswered: unanswered.flatMap(({ addresses, ...cause }) =>
        addresses.map((address) => ({ ...cause, address, node: node ?? reporter })),
      ),
    }
  })

/** MetalLB writes none of Ferrule's fields. Each line of its summary is an error that names no object. */
const errorsOfMetallb = (summary = ''): Problem[] =>
  summary
    .split('\n')
    .filter(Boolean)
    .map((message) => ({ kind: '', namespace: '', name: '', path: '', code: '', message }))

/**
 * Undefined while the node is not avoided. The speaker writes the condition in one request, and the fields in the next one.
 * So `drain` is missing at first, and later may describe the step before the condition.
 */
export function drainIn(
  status: StateReport['status'],
): (Pick<DrainReport, 'condition'> & Partial<DrainReport>) | undefined {
  const condition = status?.conditions?.find(({ type }) => type === DRAIN_CONDITION)
  return condition && { condition, ...(status?.drain && { drain: status.drain }) }
}

/** For the plans of a command, which cannot see the health gate of a node. */
export function reportedAvoidance(
  states: readonly ReportedState[],
  withoutApiServer: readonly string[] = [],
): KnownCauses {
  const causes = new Map(
    states.flatMap(({ node, drain }) =>
      node && drain ? [[node, reportedCauses(drain.causes)]] : [],
    ),
  )
  for (const node of withoutApiServer) {
    causes.set(node, [...(causes.get(node) ?? []), { because: 'noApiServer' }])
  }
  return causes
}

export const printReported = (problem: Problem): string =>
  problem.kind === '' ? problem.message : printProblem(problem)

/** The flags of the running speakers. A report is newer than the arguments of a Pod, and a folder has no Pods. */
export function flagsOfSpeakers(
  pods: readonly SpeakerPod[] = [],
  states: readonly StateReport[] = [],
): RunningFlags {
  const reported = states.map(({ status: { lbClass, ignoreExcludeLB } = {} }) => ({
    ...(lbClass && { lbClass }),
    ...(ignoreExcludeLB && { ignoreExcludeLb: true }),
  }))
  return Object.assign({}, ...pods.map(({ flags }) => flags), ...reported)
}
