// Pure. The part of the report about all nodes, and its headline.
import { DRAIN_CONDITION } from '../api/status-kinds.ts'
import { countedNoun, withoutRemedy } from '../program/words.ts'
import type { ClusterStatusReport } from '../report/cluster-status.ts'
import { type ClusterNode, unreachedLines } from '../report/verdict.ts'
import { listRows, type ReportQuery } from './report-list.ts'
import type { ClusterReport, Headline } from './status-report.ts'

export function clusterReport(
  { wrong, nodes, unreached = [] }: ClusterStatusReport,
  query: ReportQuery,
): ClusterReport {
  const ofServices = new Set(unreachedLines(unreached))
  return {
    wrong: listRows(
      wrong.filter((line) => !ofServices.has(line)),
      query,
      { textOf: (line) => line, rowOf: (line) => line },
    ),
    ...countsOf(nodes),
    nodes: listRows(nodes, query, {
      textOf: ({ node, version, avoided }) => [node, version, avoided].join(' '),
      states: { order: ['down', 'avoided', 'up', 'none'], of: stateOf },
      rowOf: (node) => node,
    }),
  }
}

function countsOf(nodes: readonly ClusterNode[]) {
  const sum = (part: 'sessions' | 'sessionsUp') =>
    nodes.reduce((total, node) => total + node[part], 0)
  return {
    sessions: sum('sessions'),
    sessionsUp: sum('sessionsUp'),
    speakers: nodes.filter(({ speaker }) => speaker === 'ready' || speaker === 'notReady').length,
    speakersReady: nodes.filter(({ speaker }) => speaker === 'ready').length,
  }
}

function stateOf({ speaker, sessions, sessionsUp, avoided }: ClusterNode): string {
  if (speaker === 'notReady' || sessionsUp < sessions) return 'down'
  if (speaker === 'none') return 'none'
  return avoided ? 'avoided' : 'up'
}

/** Leaves the Services to `headline.ts`. */
export function clusterHeadline({
  wrong,
  nodes,
  unreached,
  conditions = [],
}: ClusterStatusReport): Headline {
  const [first] = wrong
  if (first)
    return {
      mood: 'bad',
      text: `${countedNoun(wrong.length, 'thing')} wrong`,
      because: withoutRemedy(first),
    }
  if (!unreached)
    return {
      mood: 'idle',
      text: 'No fault of a node; you may not read all Services or their configuration',
    }
  const { sessions } = countsOf(nodes)
  const avoided = conditions.filter(({ type }) => type === DRAIN_CONDITION).length
  const parts = [
    countedNoun(nodes.length, 'node'),
    ...(sessions > 0 ? [`${countedNoun(sessions, 'session')} up`] : []),
    ...(avoided > 0 ? [`${countedNoun(avoided, 'node')} avoided`] : []),
  ]
  return { mood: 'well', text: parts.join(', ') }
}
