// Pure. A speaker that has lost the API server cannot say so there, and its statuses stay as they were. The other speakers
// learn it from the gossip and report it. This file has that report and its words.
import type { ConfigurationStateStatus } from '../api/status-kinds.ts'
import { sameValue } from '../config/incremental/same.ts'
import { compareText, type Problem, problemAt } from '../config/problem.ts'
import { printCause, printTime, someNames } from '../program/words.ts'

type OutageReport = ConfigurationStateStatus['withoutApiServer']

/** All speakers know the same. More than one reports, because a speaker may be stuck, or unable to write its status. */
const REPORTERS = 3
export const NAMES_MAX = 1_000

export const isReporter = (node: string, members: Iterable<string>): boolean =>
  [...members].sort().slice(0, REPORTERS).includes(node)

interface GossipFacts {
  readonly members?: ReadonlySet<string> | undefined
  readonly withoutApiServer?: readonly string[] | undefined
}

/** Undefined unless the node is among the first members, by name, that reach the API server. */
export function buildOutageReport(
  { members = new Set(), withoutApiServer = [] }: GossipFacts,
  { node, now }: { readonly node: string; readonly now: number },
  before?: OutageReport,
): OutageReport {
  if (withoutApiServer.length === 0) return undefined
  if (!isReporter(node, members.difference(new Set(withoutApiServer)))) return undefined
  const nodes = withoutApiServer.slice(0, NAMES_MAX)
  return sameValue(before?.nodes, nodes) ? before : { nodes, since: printTime(now) }
}

/** Only the newest report counts, because a reporter may have lost the API server itself since it wrote. */
export const nodesWithoutApiServer = (reports: readonly OutageReport[]): readonly string[] =>
  reports.flatMap((report) => report ?? []).sort((a, b) => compareText(b.since, a.since))[0]
    ?.nodes ?? []

export const REACH_API_SERVER =
  'check routes, firewall and any local proxy between the node and the API server'

export function lostApiServerCause(nodes: readonly string[]): { text: string; remedy: string } {
  const subject =
    nodes.length === 1
      ? `the speaker of ${nodes[0]} has`
      : `the speakers of ${someNames(nodes)} have`
  return {
    text: `${subject} lost the API server; such a node sees no changes, its statuses are old, and on layer 2 it keeps only addresses that no other node can serve`,
    remedy: REACH_API_SERVER,
  }
}

export const NO_API_SERVER_CODE = 'no-api-server'

/** One warning for all nodes, in the view of a single speaker. */
export function lostApiServerWarnings(nodes: readonly string[] = []): Problem[] {
  if (nodes.length === 0) return []
  const ref = { kind: 'Node', namespace: '', name: nodes[0]! }
  const message = printCause(lostApiServerCause(nodes))
  return [{ ...problemAt(ref, '', NO_API_SERVER_CODE, message), severity: 'warning' }]
}
