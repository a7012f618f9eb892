// Reads the problems that the controller and the speakers report in their ConfigurationStates. Only they know some
// of them: what FRR rejects on a node, which addresses other machines have, and which Services the API server does not let the
// controller write.
import type { ConfigurationStateStatus } from '../api/status-kinds.ts'
import type { Client } from '../kube/client/client.ts'
import { listReports } from '../kube/cluster/layer2-holders.ts'
import { API_REJECTS } from '../kube/source.ts'
import {
  type ReportedCondition,
  reportedConditions,
  type SpeakerStateReport,
} from '../report/node-conditions.ts'
import { CANNOT_ANSWER } from '../report/unanswered-addresses.ts'

interface StateReport extends SpeakerStateReport {
  readonly status?: Pick<ConfigurationStateStatus, 'errorSummary'> & SpeakerStateReport['status']
}

/** The sentences about a Service: a conflict, an address without an answer, or a rejected status. */
const ABOUT_SERVICE = new RegExp(`^Service .*( answers for "|${CANNOT_ANSWER}|: ${API_REJECTS})`)

export interface ReportedProblem {
  /** `controller`, or `speaker-` and the name of the node. */
  readonly reporter: string
  readonly message: string
}

interface Place {
  readonly client: Client
  readonly namespace: string
  readonly signal: AbortSignal
}

export interface ReportedStates {
  /** Undefined when the kind may not be read, or is not installed. */
  readonly problems: readonly ReportedProblem[] | undefined
  readonly conditions: readonly ReportedCondition[]
}

export async function listReportedStates(place: Place): Promise<ReportedStates> {
  const states = await listReports<StateReport>({ ...place, kind: 'ConfigurationState' })
  const problems = states?.flatMap(({ metadata: { name: reporter }, status }) => {
    const lines = status?.errorSummary?.split('\n') ?? []
    return lines.filter(Boolean).map((message) => ({ reporter, message }))
  })
  return { problems, conditions: reportedConditions(states ?? []) }
}

/** Those that no plan contains, as lines such as `speaker-n1: BGPPeer …`. */
export const frrRejectionsIn = ({ problems = [] }: ReportedStates): string[] =>
  problems
    .filter(({ message }) => message.includes(': FRR refused "') || ABOUT_SERVICE.test(message))
    .map(({ reporter, message }) => `${reporter}: ${message}`)
