// Pure. Builds the report for `/status.json`. Its size has a limit, however large the cluster is.

import type { HistoryEntry } from '../api/history.ts'
import { OWN_KINDS } from '../config/objects.ts'
import { type Problem, printProblem } from '../config/problem.ts'
import {
  entriesOf,
  printEntry,
  printSubject,
  reasonRow,
  subjectsOf,
} from '../report/history/entries.ts'
import { statusProblems } from '../report/process-status.ts'
import { mayBeMeant, type UnreachedService } from '../report/verdict/unreached.ts'
import { clusterReport } from './cluster-report.ts'
import { controllerReport } from './controller-report.ts'
import { headlineOf, unreachedIn } from './headline.ts'
import type { StatusMemory } from './memory.ts'
import { listRows, matchesTerms, type ReportQuery } from './report-list.ts'
import { speakerReport } from './speaker-report.ts'
import type { ProblemRow, StatusChange, StatusReport, StatusSummary } from './status-report.ts'

type ReportMoment = Pick<StatusSummary, 'now' | 'revision'>

export const summaryOf = (
  memory: StatusMemory,
  { now, revision }: ReportMoment,
): StatusSummary => ({ now, revision, headline: headlineOf(memory, now) })

export function reportOf(
  memory: StatusMemory,
  moment: ReportMoment,
  query: ReportQuery,
): StatusReport {
  const { status, troubles, changes } = memory
  const speaker = status.speaker && speakerReport(status.speaker, memory, query)
  const controller = status.controller && controllerReport(status.controller, status.cluster, query)
  const unreached = unreachedIn(status)
  return {
    ...moment,
    headline: headlineOf(memory, moment.now, unreached),
    who: roleNames(status),
    ...(status.version === undefined ? {} : { version: status.version }),
    ...(status.canExplain && { canExplain: true }),
    troubles,
    problems: listRows([...statusProblems(status).values()], query, {
      textOf: printProblem,
      rowOf: (problem) => problemRow(problem, memory, moment.now),
    }),
    changes: [
      ...changes.filter(({ subject, text }) => matchesTerms(`${subject} ${text}`, query.terms)),
      ...recordedChanges(status, query),
    ].sort((a, b) => b.at - a.at),
    ...(unreached ? { unreached: unreachedList(unreached, query) } : {}),
    ...(status.cluster ? { cluster: clusterReport(status.cluster, query) } : {}),
    ...(speaker ? { speaker } : {}),
    ...(controller ? { controller } : {}),
  }
}

const RECORDED_MAX = 50

/** The search covers the whole history, and all Services of an entry. */
function recordedChanges(
  { history }: StatusMemory['status'],
  { terms }: ReportQuery,
): StatusChange[] {
  const entries = history ? entriesOf(history) : []
  const textOf = (entry: HistoryEntry) => `${subjectsOf(entry).join(' ')} ${printEntry(entry)}`
  return entries
    .filter((entry) => terms.length === 0 || matchesTerms(textOf(entry), terms))
    .slice(-RECORDED_MAX)
    .reverse()
    .map((entry) => ({
      at: entry.at,
      topic: entry.services ? 'service' : entry.peer ? 'session' : 'trouble',
      tone: reasonRow(entry).isWarning
        ? 'bad'
        : entry.durationMs && entry.reason !== 'Gap'
          ? 'good'
          : 'plain',
      subject: printSubject(entry),
      text: printEntry(entry),
    }))
}

/** Faults first. */
const unreachedList = (all: readonly UnreachedService[], query: ReportQuery) =>
  listRows(
    all.toSorted((a, b) => Number(mayBeMeant(a)) - Number(mayBeMeant(b))),
    query,
    {
      textOf: ({ service, addresses, reason, text }) =>
        [service, ...addresses, reason, text].join(' '),
      rowOf: (row) => row,
    },
  )

function roleNames({ speaker, controller, cluster }: StatusMemory['status']): string {
  if (cluster) return 'all nodes'
  if (speaker) return `${controller ? 'standalone' : 'speaker'} of ${speaker.node}`
  return controller ? 'controller' : 'webhook'
}

function problemRow(problem: Problem, { problems }: StatusMemory, now: number): ProblemRow {
  const { kind, namespace, name, path } = problem
  const message = problem.fault ?? problem.message
  const since = problems.get(printProblem(problem)) ?? now
  const inForce = inForceOf(problem)
  return { kind, namespace, name, path, message, since, ...(inForce ? { inForce } : {}) }
}

function inForceOf({ kind, isInForce, isPartlyInForce }: Problem): ProblemRow['inForce'] {
  if (isInForce) return 'lastVersion'
  if (isPartlyInForce) return 'part'
  return OWN_KINDS.some((ownKind) => ownKind === kind) ? 'nothing' : undefined
}
