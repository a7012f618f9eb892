// Pure. Prints the routes of a node with their peers, for `explanation.ts`. Rows that do not fit into a table become lists.
import { ROUTE_ATTRIBUTES } from '../api/fields/route-fields.ts'
import { hanging, listItem, PARAGRAPH_WIDTH } from '../program/paragraphs.ts'
import { textTable } from '../program/table.ts'
import type { NodeExplanation, PeerWithRoute, RouteExplanation } from '../report/explain.ts'
import type { DoubtOf } from './reason-doubt.ts'

export const routeLines = ({ routes }: Pick<NodeExplanation, 'routes'>, doubt: DoubtOf): string[] =>
  routes.flatMap((route) => [
    ...listItem(titleOfRoute(route)),
    ...peerLines(route.peers),
    ...route.notTo.flatMap(({ peer, sentence, because }) =>
      hanging(`not to ${peer}: ${sentence}${doubt(because)}`, 4),
    ),
  ])

function titleOfRoute({ prefix, state, sentence }: RouteExplanation): string {
  if (state === 'notAnnounced') return `${prefix}: not announced, ${sentence}`
  if (state === 'unknown') return `${prefix}: would announce${sentence ? `; ${sentence}` : ''}`
  return prefix
}

/** `localPref` → `LOCAL-PREF` */
const columnOf = (attribute: string) => attribute.replace(/(?=[A-Z])/g, '-').toUpperCase()
const HEADER = [
  ...['PEER', 'NEIGHBOR', 'AS', 'VRF'],
  ...ROUTE_ATTRIBUTES.map(columnOf),
  ...['WEIGHT', 'COMMUNITIES', 'ADVERTISEMENT'],
]

function peerLines(peers: readonly PeerWithRoute[]): string[] {
  if (peers.length === 0) return ['    no peer of this node receives it']
  const rows = peers.map(peerRow)
  const lines = textTable(HEADER, rows).split('\n')
  if (lines.every((line) => line.length + 4 <= PARAGRAPH_WIDTH))
    return lines.map((line) => `    ${line}`)
  return rows.flatMap(peerList)
}

/** Prints a row as a paragraph: `PEER r1, NEIGHBOR 10.0.0.1, …` */
function peerList(row: readonly string[]): string[] {
  const named = HEADER.map((title, at) => [title, row[at] ?? ''] as const)
  const fields = named.filter(([, cell]) => cell !== '').map(([title, cell]) => `${title} ${cell}`)
  return hanging(fields.join(', '), 4)
}

const peerRow = (heard: PeerWithRoute): string[] => [
  heard.peer,
  heard.neighbor,
  heard.remoteAs,
  heard.vrf ?? '',
  ...ROUTE_ATTRIBUTES.map((name) => String(heard[name] ?? '')),
  String(heard.weight ?? ''),
  [...heard.communities, ...heard.largeCommunities].join(' '),
  heard.advertisements.join(' '),
]
