// Pure. The problems that the controller and the speakers report in their ConfigurationStates. Only they know some
// of them: what FRR rejects on a node, which addresses other machines have, and which Services the API server does not let the
// controller write.
import type { ConfigurationStateStatus } from '../api/status-kinds.ts'
import { API_REJECTS } from '../kube/source.ts'
import type { SpeakerStateReport } from './node-conditions.ts'
import { CANNOT_ANSWER } from './unanswered-addresses.ts'

export interface StateReport extends SpeakerStateReport {
  readonly status?: Pick<ConfigurationStateStatus, 'errorSummary'> & SpeakerStateReport['status']
}

/** The sentences about a Service: a conflict, an address without an answer, or a rejected status. */
const ABOUT_SERVICE = new RegExp(`^Service .*( answers for "|${CANNOT_ANSWER}|: ${API_REJECTS})`)

export interface ReportedProblem {
  /** `controller`, or `speaker-` and the name of the node. */
  readonly reporter: string
  readonly message: string
}

export const reportedProblems = (states: readonly StateReport[]): ReportedProblem[] =>
  states.flatMap(({ metadata: { name: reporter }, status }) => {
    const lines = status?.errorSummary?.split('\n') ?? []
    return lines.filter(Boolean).map((message) => ({ reporter, message }))
  })

/** Those that no plan contains, as lines such as `speaker-n1: BGPPeer …`. */
export const frrRejectionsIn = (states: readonly StateReport[]): string[] =>
  reportedProblems(states)
    .filter(({ message }) => message.includes(': FRR refused "') || ABOUT_SERVICE.test(message))
    .map(({ reporter, message }) => `${reporter}: ${message}`)
