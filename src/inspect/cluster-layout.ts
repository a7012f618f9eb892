// Pure. Prints the output of `ferrule status --cluster` as lines for a terminal, faults first.
import { someNames } from '../program/words.ts'
import type { ClusterNode } from '../report/cluster-node.ts'
import type { ClusterStatusReport } from '../report/cluster-status.ts'
import { conditionLines, isFaulty } from '../report/node-conditions.ts'
import type { PoolRow } from '../status/status-report.ts'
import { placeText } from './node-status.ts'
import { noteLines, section, since, toned, verdictLines } from './status-layout.ts'
import { fitLine, fitTable, type TableCell, type TerminalLine } from './terminal.ts'

/** With `pools` in the status, prints each node and each pool, too. A disabled pool among `known` gets a note. */
export function layoutClusterStatus(
  status: ClusterStatusReport & { readonly pools?: readonly PoolRow[] },
  width: number,
  known: readonly PoolRow[] = [],
): TerminalLine[] {
  const { conditions = [], unreached, nodes, pools } = status
  const notes = [
    ...(unreached
      ? []
      : [
          'You may not read all Services or their configuration, so this says nothing about Services.',
        ]),
    ...(pools ? [] : conditionLines(conditions.filter((some) => !isFaulty(some)))),
    ...known.flatMap(noteOnDisabled),
  ]
  const lines = [
    ...verdictLines('All nodes', status, width),
    ...noteLines(notes, width),
    [],
    ...sessionLines(status, width),
    ...(pools ? [[], ...nodeLines(nodes, width), [], ...poolLines(pools, width)] : []),
  ]
  return lines.map((line) => fitLine(line, width))
}

function noteOnDisabled({ name, services, disabledUsers }: PoolRow): string[] {
  if (!disabledUsers) return []
  const more = services > disabledUsers.length ? ` and ${services - disabledUsers.length} more` : ''
  const users =
    services > 0 ? `still used by ${disabledUsers.join(', ')}${more}` : 'no Service uses it'
  return [`Pool ${name} is disabled, and ${users}.`]
}

function sessionLines({ at, sessions, down }: ClusterStatusReport, width: number): TerminalLine[] {
  const columns = [
    { title: 'NODE', least: 8 },
    { title: 'NEIGHBOR', least: 8 },
    { title: 'STATE', least: 6 },
    { title: 'DOWN FOR' },
    { title: 'CAUSE', least: 12 },
  ]
  const rows = down.map(({ node, state, downSince, cause, ...place }): TableCell[] => [
    node,
    placeText(place),
    { text: state, tone: 'bad' },
    downSince === undefined ? '' : since(at - downSince),
    cause.text,
  ])
  const title = `Sessions: ${sessions - down.length} of ${sessions} up`
  return section(title, rows, (kept) => fitTable(columns, kept, width))
}

const SPEAKER_CELLS: Readonly<Record<ClusterNode['speaker'], TableCell>> = {
  ready: { text: 'ready', tone: 'good' },
  notReady: { text: 'not ready', tone: 'bad' },
  none: { text: 'none', tone: 'faint' },
  unknown: '',
}

function nodeLines(nodes: readonly ClusterNode[], width: number): TerminalLine[] {
  const titles = ['NODE', 'SPEAKER', 'VERSION', 'SESSIONS', 'LAYER 2', 'AVOIDED']
  const rows = nodes.map(
    ({ node, speaker, version = '', sessions, sessionsUp, layer2, avoided = '' }): TableCell[] => [
      node,
      SPEAKER_CELLS[speaker],
      version,
      { text: `${sessionsUp} of ${sessions}`, tone: sessionsUp < sessions ? 'bad' : undefined },
      String(layer2),
      avoided,
    ],
  )
  const columns = titles.map((title) => ({ title, least: 10 }))
  return [toned('title', `Nodes: ${nodes.length}`), ...fitTable(columns, rows, width)]
}

function poolLines(pools: readonly PoolRow[], width: number): TerminalLine[] {
  const titles = [
    'POOL',
    'IPV4 USED',
    'IPV4 FREE',
    'IPV6 USED',
    'IPV6 FREE',
    'RESERVED',
    'RETAINED',
    'SERVICES BY NAMESPACE',
  ]
  const rows = pools.map(({ name, assigned, capacity, available, namespaces, ...aside }) => [
    name,
    ...([4, 6] as const).flatMap((family) => {
      const free = available[family]
      if (capacity[family] === 0) return ['', '']
      return [
        String(assigned[family]),
        free > 2 ** 32 ? `2^${Math.round(Math.log2(free))}` : String(free),
      ]
    }),
    String(aside.reserved ?? ''),
    String(aside.retained ?? ''),
    someNames(namespaces.map(({ namespace, services }) => `${namespace} (${services})`)),
  ])
  const columns = titles.map((title) => ({ title, least: 10 }))
  return [toned('title', `Pools: ${pools.length}`), ...fitTable(columns, rows, width)]
}
