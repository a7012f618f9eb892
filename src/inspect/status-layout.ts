// Pure. Prints the output of `ferrule status` as lines for a terminal. Problems come first, because a small
// terminal cuts the end.

import { wrapText } from '../program/paragraphs.ts'
import { printAge, someNames } from '../program/words.ts'
import type { ClusterStatusReport } from '../report/cluster-status.ts'
import { isFaulty } from '../report/node-conditions.ts'
import { countRemarks, printRemark } from '../report/remarks/set-up.ts'
import { STILL_LISTENING } from '../report/speaker-contacts.ts'
import { mayBeMeant, unreachedHeadline, unreachedLines } from '../report/verdict/unreached.ts'
import {
  countText,
  type Layer2Address,
  type NodeSession,
  type NodeStatusReport,
  placeText,
} from './node-status.ts'
import {
  fitLine,
  fitTable,
  type TableCell,
  type TerminalLine,
  type TextSpan,
  type TextTone,
} from './terminal.ts'

/** Rows per table; `--json` has all of them. */
const ROWS_MAX = 50
const DRIFT_MAX = 8
const REMARKS_MAX = 10

export function layoutStatus(status: NodeStatusReport, width: number): TerminalLine[] {
  const name = status.node === undefined ? 'This node' : `Node ${status.node}`
  const sections = [
    verdictLines(name, status, width),
    trafficLines(status, width),
    sessionLines(status, width),
    fallbackLines(status),
    pendingLines(status, width),
    bfdLines(status, width),
    layer2Lines(status, width),
    serviceLines(status, width),
    speakerLines(status, width),
    driftLines(status),
  ].filter((lines) => lines.length > 0)
  const spaced = sections.flatMap((lines, at) => (at === 0 ? lines : [[], ...lines]))
  return spaced.map((line) => fitLine(line, width))
}

export const toned = (tone: TextTone, text: string): TerminalLine => [{ text, tone }]

/** Wraps, because the end of such a sentence matters. */
export const noteLines = (notes: readonly string[], width: number): TerminalLine[] =>
  notes.flatMap((note) => wrapText(note, width)).map((text) => [{ text }])

function trafficLines(
  { conditions = [], passesTo = [], exclusion, unspread }: NodeStatusReport,
  width: number,
): TerminalLine[] {
  const notes = conditions.filter((some) => !isFaulty(some)).map(({ message }) => message)
  if (exclusion) notes.push(exclusion)
  if (unspread) {
    const why = 'because a speaker of MetalLB takes part in the election'
    notes.push(`One node answers for all addresses of ${someNames(unspread)}, ${why}`)
  }
  if (passesTo.length > 0) notes.push(`Packets of moved connections go to ${passesTo.join(', ')}`)
  return noteLines(notes, width)
}

type Verdict = Pick<NodeStatusReport, 'wrong' | 'at' | 'isListening' | 'services' | 'unreached'> &
  Pick<ClusterStatusReport, 'unconfirmed' | 'remarks'>

/** The title, and each fault. Wraps, because a sentence ends with its remedy. */
export function verdictLines(name: string, status: Verdict, width: number): TerminalLine[] {
  const { at, wrong, unreached = [], remarks = [] } = status
  const clock = new Date(at).toISOString().slice(11, 19)
  const marked = (mark: string, tone?: TextTone) => (sentence: string) =>
    wrapText(sentence, width - 2).map((text, at) => [
      { text: `${at === 0 ? mark : ' '} ${text}`, tone },
    ])
  return [
    [{ text: name, tone: 'title' }, { text: `  ${clock} UTC  ` }, verdictOf(status)],
    ...wrong.flatMap(marked('!', 'bad')),
    ...unreachedLines(unreached.filter(mayBeMeant)).flatMap(marked('-')),
    ...firstLines(remarks.map(printRemark), REMARKS_MAX).flatMap(marked('-')),
  ]
}

function verdictOf(status: Verdict): TextSpan {
  const { wrong, isListening, services, unreached = [], unconfirmed, remarks } = status
  if (wrong.length > 0) return { text: `${countText(wrong, 'thing')} wrong`, tone: 'bad' }
  if (unreached.length > 0) return { text: unreachedHeadline(unreached) }
  if (unconfirmed) return { text: `no speaker has confirmed ${someNames(unconfirmed, 1)} yet` }
  // One node does not know about all addresses.
  if (remarks && services) return { text: `see ${countRemarks(remarks)}` }
  if (remarks) return { text: `all addresses are announced, but see ${countRemarks(remarks)}` }
  if (isListening) return { text: STILL_LISTENING }
  // The list of these Services is at the end, where a small terminal may cut it.
  const [first, ...more] = services?.unannounced ?? []
  if (!first) return { text: 'all is well', tone: 'good' }
  return {
    text: `${first.service} ${more.length === 0 ? 'is' : `and ${more.length} more are`} not announced from here`,
  }
}

function sessionLines({ sessions, at }: NodeStatusReport, width: number): TerminalLine[] {
  const up = sessions.filter(({ isUp }) => isUp)
  const columns = [
    { title: 'PEER', least: 8 },
    { title: 'NEIGHBOR', least: 8 },
    { title: 'STATE', least: 6 },
    { title: 'SINCE' },
    { title: 'SENT' },
    { title: 'BFD', least: 4 },
    { title: 'HOLD' },
    { title: 'DROPS' },
  ]
  const rows = sessions.map((session) => sessionRow(session, at))
  return section(`Sessions: ${up.length} of ${sessions.length} up`, rows, (kept) =>
    fitTable(columns, kept, width),
  )
}

function sessionRow(session: NodeSession, at: number): TableCell[] {
  const { name, state, isUp, upAt, bfd, dropped, wanted } = session
  const sent = sum(session.sent)
  const isBehind = isUp && wanted !== undefined && sent < sum(wanted)
  const prefixes = wanted === undefined ? `${sent}` : `${sent} of ${sum(wanted)}`
  return [
    name,
    placeText(session),
    { text: state, tone: isUp ? 'good' : 'bad' },
    upAt === undefined ? '' : printAge(at - upAt),
    isBehind ? { text: prefixes, tone: 'bad' } : prefixes,
    bfd ? { text: bfd.status, tone: bfd.status === 'up' ? 'good' : 'bad' } : '',
    holdText(session),
    String(dropped),
  ]
}

/** `9s of 30s`: the neighbor asked for less, or the session is older than the setting. */
function holdText({ holdTime }: NodeSession): string {
  if (!holdTime) return ''
  const { seconds, configuredSeconds } = holdTime
  return seconds === configuredSeconds ? `${seconds}s` : `${seconds}s of ${configuredSeconds}s`
}

const fallbackLines = ({ sessions }: NodeStatusReport): TerminalLine[] =>
  sessions
    .filter(({ holdTime }) => holdTime?.isFallback)
    .map(({ name }) => [{ text: `${name}: a hold time of 30s did not work; set holdTime: 180s` }])

function pendingLines({ sessions }: NodeStatusReport, width: number): TerminalLine[] {
  const rows = sessions.flatMap(({ name, pending = [] }) =>
    pending.map(({ setting, inUse, configured }) => [name, setting, inUse, configured]),
  )
  if (rows.length === 0) return []
  const columns = [
    { title: 'PEER', least: 8 },
    { title: 'SETTING', least: 8 },
    { title: 'IN USE' },
    { title: 'CONFIGURED' },
  ]
  return section('Not in use until the session restarts (ferrule clear PEER)', rows, (kept) =>
    fitTable(columns, kept, width),
  )
}

const sum = (sent: NodeSession['sent']): number => sent[4] + sent[6]

function bfdLines({ bfd }: NodeStatusReport, width: number): TerminalLine[] {
  if (bfd.length === 0) return []
  const columns = ['NEIGHBOR', 'INTERFACE', 'STATUS', 'RECEIVE', 'TRANSMIT', 'DOWN AFTER']
  const rows = bfd.map((session): TableCell[] => [
    placeText(session),
    session.interface ?? '',
    { text: session.status, tone: session.status === 'up' ? 'good' : 'bad' },
    `${session.receiveInterval} ms`,
    `${session.transmitInterval} ms`,
    `${session.receiveInterval * session.detectMultiplier} ms`,
  ])
  const up = bfd.filter(({ status }) => status === 'up').length
  return section(`BFD: ${up} of ${bfd.length} up`, rows, (kept) =>
    fitTable(
      columns.map((title) => ({ title })),
      kept,
      width,
    ),
  )
}

function layer2Lines({ layer2 }: NodeStatusReport, width: number): TerminalLine[] {
  if (!layer2 || layer2.length === 0) return []
  const here = layer2.filter(({ isHere }) => isHere)
  const addresses = new Set(here.map(({ address }) => address)).size
  const columns = [
    { title: 'ADDRESS', least: 12 },
    { title: 'ANSWERED BY' },
    { title: 'INTERFACES' },
    { title: 'SERVICE' },
  ]
  // Addresses of this node come first, because the list may be cut.
  const rows = [...here, ...layer2.filter(({ isHere }) => !isHere)].flatMap(layer2Rows)
  return section(`Layer 2: ${addresses} answered from here`, rows, (kept) =>
    fitTable(columns, kept, width),
  )
}

/** An address that another machine has on some interfaces gets two rows. */
function layer2Rows(layer2Address: Layer2Address): TableCell[][] {
  const { address, owner, isHere, takenBy, takenOn = [], interfaces, service } = layer2Address
  const here = [
    address,
    { text: 'this node', tone: 'good' } as const,
    interfaces.join(' ') || 'auto',
    service,
  ]
  const taken = [
    address,
    { text: takenBy ?? 'nobody', tone: 'bad' } as const,
    takenOn.join(' '),
    service,
  ]
  if (isHere) return takenBy ? [here, taken] : [here]
  return [owner === undefined ? taken : [address, `${owner} (elected)`, '', service]]
}

function serviceLines({ services }: NodeStatusReport, width: number): TerminalLine[] {
  if (!services) return []
  const { count, announced, unannounced, except = [] } = services
  const { size: partly } = new Set(except.map(({ service }) => service))
  const inPart = partly > 0 ? `, ${partly} of them only in part` : ''
  const title = `Services: ${announced} of ${count} announced from here${inPart}`
  const rows = [...unannounced, ...except].map(({ service, addresses, sentence }) => [
    service,
    addresses.join(' '),
    sentence,
  ])
  const columns = [{ title: 'SERVICE' }, { title: 'ADDRESSES' }, { title: 'WHY NOT', least: 12 }]
  return section(title, rows, (kept) => fitTable(columns, kept, width))
}

function speakerLines({ speakers, at }: NodeStatusReport, width: number): TerminalLine[] {
  if (!speakers || speakers.total === 0) return []
  const { total, heard, rows } = speakers
  const missing = rows.filter(({ isHeard }) => !isHeard)
  const columns = [{ title: 'NOT HEARD' }, { title: 'ADDRESS' }, { title: 'SINCE' }]
  return section(
    `Speakers: ${heard} of ${total} heard from here`,
    missing.map(({ node = '', address, since: from }) => [node, address, printAge(at - from)]),
    (kept) => fitTable(columns, kept, width),
  )
}

function driftLines({ drift }: NodeStatusReport): TerminalLine[] {
  const lines = drift.flatMap(({ missing, extra }) => [
    ...missing.map((line) => `- ${line}`),
    ...extra.map((line) => `+ ${line}`),
  ])
  if (lines.length === 0) return []
  const title = toned('title', 'FRR and frr.conf differ: - only in frr.conf, + only in FRR')
  return [title, ...firstLines(lines, DRIFT_MAX).map((text): TerminalLine => [{ text }])]
}

function firstLines(lines: readonly string[], max: number): string[] {
  if (lines.length <= max) return [...lines]
  return [...lines.slice(0, max - 1), `… ${lines.length - max + 1} lines more`]
}

export function section(
  title: string,
  rows: TableCell[][],
  draw: (rows: TableCell[][]) => TerminalLine[],
): TerminalLine[] {
  if (rows.length === 0) return [toned('title', title)]
  const more = rows.length - ROWS_MAX
  const rest = more > 0 ? [toned('faint', `… ${more} more; --json has all of them`)] : []
  return [toned('title', title), ...draw(rows.slice(0, ROWS_MAX)), ...rest]
}
