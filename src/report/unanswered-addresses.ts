// Pure. Tells users that the elected node cannot answer for an address, and why. The event of the Service, the log, the
// status of the speaker and `ferrule explain` have the same sentence.
import type { Problem } from '../config/problem.ts'
import { ANNOUNCE_REASONS } from '../reconciler/speaker/announce-reasons.ts'
import type { Layer2Announcement } from '../reconciler/speaker/announcements.ts'
import { type ServiceSentence, serviceProblem } from './address-conflicts.ts'
import type { Explanation } from './explain.ts'

export const CANNOT_ANSWER = 'is elected, but cannot answer for'

export const unansweredIn = (
  services: readonly Layer2Announcement[],
  node: string,
): ServiceSentence[] =>
  services.flatMap(({ key: service, l2 }) =>
    (l2?.unanswered ?? []).map(({ address, why }) => {
      return { service, sentence: `node "${node}" ${CANNOT_ANSWER} "${address}": ${why}` }
    }),
  )

/** One dead interface can leave thousands of addresses without an answer. The list of Services has all of them. */
const PROBLEMS_MAX = 100

export const unansweredProblems = (
  services: readonly Layer2Announcement[],
  node: string,
): Problem[] =>
  unansweredIn(services, node)
    .slice(0, PROBLEMS_MAX)
    .map((unanswered) => serviceProblem(unanswered, 'no-working-interface'))

const REPORTED = new RegExp(`Service (\\S+): node "([^"]+)" ${CANNOT_ANSWER} "([^"]+)"`)

export const parseUnanswered = (
  lines: readonly string[],
): { service: string; node: string; address: string }[] =>
  lines.flatMap((line) => {
    const [, service, node, address] = REPORTED.exec(line) ?? []
    return service && node && address ? { service, node, address } : []
  })

/** The Services that these printed problems call unanswered. */
export const unansweredServicesIn = (problems: readonly string[]): string[] =>
  parseUnanswered(problems).map(({ service }) => service)

/** Only a node knows its interfaces. Corrects the explanation where a node reports that it answers for no address. */
export function withUnanswered(explanation: Explanation, problems: readonly string[]): Explanation {
  const { layer2, allocation } = explanation
  const reports = Map.groupBy(parseUnanswered(problems), ({ node }) => node)
  const isSilent = reports.values().some(({ length }) => length === allocation?.addresses.length)
  if (!layer2 || !isSilent) return explanation
  const because = 'noWorkingInterface'
  const silent = {
    answers: false,
    interfaces: [],
    because,
    sentence: ANNOUNCE_REASONS[because],
  } as const
  const nodes = layer2.nodes.map((node) =>
    node.answers || node.because === 'otherOwner' ? { ...node, ...silent } : node,
  )
  const { owner: _, ...rest } = layer2
  return { ...explanation, layer2: { ...rest, nodes } }
}
