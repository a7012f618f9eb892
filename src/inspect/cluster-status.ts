// Pure. The BGP sessions of all nodes and the invalid objects for `ferrule status`, from what the speakers and the
// controller report to the API server.

import { conditionLines, isFaulty, type ReportedCondition } from '../report/node-conditions.ts'
import { peerFromState } from '../report/session-states.ts'
import type { SessionReport } from '../report/sessions-down.ts'
import { countText, placeText } from './node-status.ts'
import type { ReportedProblem } from './reported-problems.ts'
import type { SpeakerReadiness } from './speaker-readiness.ts'
import { noteLines, section, since, titleLine, toned } from './status-layout.ts'
import { fitLine, fitTable, type TableCell, type TerminalLine } from './terminal.ts'

export interface ClusterObservation {
  /** Milliseconds since 1970. */
  readonly at: number
  readonly sessions: readonly SessionReport[]
  /** Of the ConfigurationStates. Undefined when they may not be read. */
  readonly problems: readonly ReportedProblem[] | undefined
  readonly conditions?: readonly ReportedCondition[]
  /** The Pods of the speakers. Undefined when they may not be read. */
  readonly speakers?: readonly SpeakerReadiness[] | undefined
}

/** The output of `ferrule status --cluster --json`. Programs of users read it, so fields keep their names. */
export interface ClusterStatusReport {
  readonly at: number
  readonly sessions: number
  readonly down: readonly ClusterSession[]
  /** About drain and hand-over. Absent without any. */
  readonly conditions?: readonly ReportedCondition[]
  /** One sentence for each problem. */
  readonly wrong: readonly string[]
}

export interface ClusterSession {
  readonly node: string
  /** Address of the neighbor, or the interface of an unnumbered one. */
  readonly peer: string
  readonly vrf: string
  readonly state: string
  /** Milliseconds since 1970. */
  readonly downSince?: number
  /** In FRR's words. */
  readonly lastReset?: string
}

export function clusterStatus(observation: ClusterObservation): ClusterStatusReport {
  const { at, sessions, problems, speakers, conditions = [] } = observation
  const down = sessions.flatMap(sessionDownIn).sort(byPlace)
  const isSingle = down.length === 1
  return {
    at,
    sessions: sessions.length,
    down,
    ...(conditions.length > 0 ? { conditions } : {}),
    wrong: [
      ...(down.length > 0
        ? [`${countText(down, 'BGP session')} ${isSingle ? 'is' : 'are'} down`]
        : []),
      ...speakerProblems(speakers),
      ...conditionLines(conditions.filter(isFaulty)),
      ...(problems ? reportedOnce(problems) : [UNREAD_PROBLEMS]),
    ],
  }
}

const UNREAD_PROBLEMS =
  'the ConfigurationStates cannot be read, so invalid objects and conflicts of addresses would not be shown'

/** Every node reports a mistake that concerns all of them. Names them first, because a terminal cuts the end of the line. */
function reportedOnce(problems: readonly ReportedProblem[]): string[] {
  const groups = Map.groupBy(problems, ({ message }) => message)
  return [...groups].map(([message, all]) => {
    const reporters = all.map(({ reporter }) => reporter.replace(/^speaker-/, 'node '))
    return `${someOf(reporters)}: ${message}`
  })
}

function sessionDownIn({ status = {} }: SessionReport): ClusterSession[] {
  const { node = '', peer = '', vrf = '', bgpStatus: state = 'Unknown', lastReset } = status
  if (state === 'Established') return []
  const downSince = Date.parse(status.downSince ?? '')
  return [
    {
      node,
      peer: peerFromState(peer),
      vrf: vrf || 'default',
      state,
      ...(Number.isNaN(downSince) ? {} : { downSince }),
      ...(lastReset === undefined ? {} : { lastReset }),
    },
  ]
}

const byPlace = (a: ClusterSession, b: ClusterSession): number =>
  a.node.localeCompare(b.node) || a.peer.localeCompare(b.peer)

const NAMED_MAX = 5

const speakerProblems = (speakers: ClusterObservation['speakers']): string[] =>
  speakers?.length === 0 ? ['there is no Pod of a speaker in this namespace'] : oldReports(speakers)

/** One sentence for all nodes whose speaker is not ready, or nothing. */
export function oldReports(speakers: readonly SpeakerReadiness[] = []): string[] {
  const ready = new Set(speakers.filter(({ isReady }) => isReady).map(({ node }) => node))
  const silent = [...new Set(speakers.map(({ node }) => node))].filter((node) => !ready.has(node))
  if (silent.length === 0) return []
  return [`speakers that are not ready, so that their reports may be old: ${someOf(silent)}`]
}

function someOf(names: readonly string[]): string {
  const more = names.length - NAMED_MAX
  const some = names.toSorted().slice(0, NAMED_MAX)
  return [...some, ...(more > 0 ? [`${more} more`] : [])].join(', ')
}

export function layoutClusterStatus(status: ClusterStatusReport, width: number): TerminalLine[] {
  const { at, sessions, down, wrong, conditions = [] } = status
  const columns = [
    { title: 'NODE', least: 8 },
    { title: 'NEIGHBOR', least: 8 },
    { title: 'STATE', least: 6 },
    { title: 'DOWN FOR' },
    { title: 'LAST RESET', least: 12 },
  ]
  const rows = down.map(({ node, state, downSince, lastReset = '', ...place }): TableCell[] => [
    node,
    placeText(place),
    { text: state, tone: 'bad' },
    downSince === undefined ? '' : since(at - downSince),
    lastReset,
  ])
  const title = `Sessions: ${sessions - down.length} of ${sessions} up`
  const lines = [
    titleLine('All nodes', status),
    ...wrong.map((line) => toned('bad', `! ${line}`)),
    ...noteLines(conditionLines(conditions.filter((some) => !isFaulty(some))), width),
    [],
    ...section(title, rows, (kept) => fitTable(columns, kept, width)),
  ]
  return lines.map((line) => fitLine(line, width))
}
