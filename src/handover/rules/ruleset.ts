// Pure. Renders the tables of the hand-over for `nft -f`: their sets and maps, around the chains of chains.ts.
import { sameValue } from '../../config/incremental/same.ts'
import type { Family } from '../../net/address.ts'
import { askingBesideSilent } from '../silent-nodes.ts'
import { renderChains } from './chains.ts'
import { printStoredNode } from './stored-nodes.ts'
import { HASHED, type HandoverRules, renderFlowSet, usualAsking, WORDS, wordsOf } from './words.ts'

/** Without a test from any speaker, a node stops asking after this time. */
const LEASE_SECONDS = 120
const PACKET_OUTCOMES = ['passed', 'held', 'limited', 'forgotten'] as const

export const HANDOVER_TABLE = 'ferrule'
/** The table of `--answer-ping`. Its NAT chains are no sign of kube-proxy. */
export const PING_TABLE = 'ferrule_ping'
export const handoverTable = (family: Family): string => `${WORDS[family].ip} ${HANDOVER_TABLE}`

export interface RulesChange {
  readonly tunnelIndex: number | undefined
  /** The rules that the kernel has for sure. Their lists stay, because some kernels miss an element while it is replaced. */
  readonly before: HandoverRules | undefined
}

/** Returns the sets, maps and chains in the kernel's table. That takes long beside many chains of kube-proxy. */
type DeclarationReader = (family: Family) => readonly string[]

const declarationsIn = (table: string): string[] =>
  table.match(/(?<=^ {2})(?:set|map|chain) \w+(?= \{)/gm) ?? []

/** One transaction. It replaces all rules, removes what other versions have left, and keeps counters and the owners of flows. */
export const renderRuleset = (
  rules: HandoverRules,
  change: RulesChange,
  readDeclarations: DeclarationReader,
): string =>
  rules.families
    .map((family) => renderChange(rules, family, change, readDeclarations))
    .join('')
    .replaceAll(/^ *\n/gm, '')

function renderChange(
  rules: HandoverRules,
  family: Family,
  change: RulesChange,
  readDeclarations: DeclarationReader,
): string {
  const before = change.before?.families.includes(family) ? change.before : undefined
  const table = handoverTable(family)
  const command = (verb: string, declaration: string) =>
    `${verb} ${declaration.replace(' ', ` ${table} `)}`
  const text = renderTable(rules, family, change)
  const wanted = declarationsIn(text)
  const found = before
    ? declarationsIn(renderTable(before, family, change))
    : readDeclarations(family)
  const leftovers = found.filter((some) => !wanted.includes(some))
  const kept = before ? listsOf(before, family) : []
  const refills = listsOf(rules, family).flatMap(({ declaration, elements }, at) => {
    if (sameValue(elements, kept[at]?.elements)) return []
    const refill = `add element ${table} ${declaration.split(' ')[1]} { ${elements.join(', ')} }`
    return [command('flush', declaration), elements.length > 0 ? refill : '']
  })
  // A node may hear now what it has missed: the claims of UDP flows, or the questions from the time when it was silent.
  const forgotten = rules.silentHops.length > 0 ? ['set told', 'set questions'] : ['set told']
  return [
    `add table ${table}`,
    `flush table ${table}`,
    ...leftovers.map((declaration) => command('delete', declaration)),
    text,
    ...refills,
    ...forgotten.map((declaration) => command('flush', declaration)),
    `add element ${table} running { ${WORDS[family].ip} }\n`,
  ].join('\n')
}

/**
 * The node's own nft reads these tables, whatever it is asked for, and old versions crash easily: on a map without a name or
 * without `typeof`, and on a plain number in a concatenated key. A set or hook that has a name of the previous release keeps
 * its definition, because that release loads its rules over these after a rollback.
 */
function renderTable(rules: HandoverRules, family: Family, { tunnelIndex }: RulesChange): string {
  const words = wordsOf(rules, family, tunnelIndex)
  const asking = words.silentHops.length > 0 ? askingBesideSilent(words) : usualAsking(words)
  const lists = listsOf(rules, family).map(
    ({ declaration, type, about }) => `# ${about}\n  ${declaration} { typeof ${type}; }`,
  )
  return `table ${handoverTable(family)} {
  ${lists.join('\n  ')}
  # The lease. The tests of all speakers renew it.
  set running { typeof meta protocol; flags dynamic, timeout; timeout ${LEASE_SECONDS}s; size 8; }
  # The path to the owner of a TCP connection, and of a UDP flow.
  ${renderFlowSet('map tcp_owners', `${HASHED} : meta mark`, 180)}
  ${renderFlowSet('map owners', `${HASHED} : meta mark`, 180)}
  # The questions without an answer, and those of them for which the node still waits.
  ${renderFlowSet('set questions', HASHED, 5)}
  ${renderFlowSet('set holding', HASHED, 1)}
  # The connections whose owner has just got a question.
  ${renderFlowSet('set checked', words.flow, 1)}
  # The connections that were over the limit of questions.
  ${renderFlowSet('set deferred', words.flow, 3)}
  # The closed connections of this node whose Pod has just sent a packet.
  ${renderFlowSet('set closing', words.flow, 1)}
  # The UDP flows that this node has claimed.
  ${renderFlowSet('set told', words.flow, 10)}
  ${PACKET_OUTCOMES.map((name) => `counter ${name} { }`).join('\n  ')}
  ${asking.declarations}
  ${renderChains(rules, { ...words, ...asking })}
}`
}

interface FilledList {
  readonly declaration: string
  readonly about: string
  readonly type: string
  readonly elements: readonly string[]
}

/** The sets and maps that the speaker fills. */
function listsOf(rules: HandoverRules, family: Family): FilledList[] {
  const { ip } = WORDS[family]
  const own = <T extends { family: Family }>(all: readonly T[]) =>
    all.filter((some) => some.family === family)
  // Cloned machines may share a hardware address, and nft rejects a key with two values.
  const paths = [...new Map(own(rules.paths).map((path) => [path.mac, path])).values()]
  return [
    {
      declaration: 'set pools',
      about: 'The addresses of all pools.',
      type: `${ip} daddr; flags interval`,
      elements: own(rules.prefixes).map(({ text }) => text),
    },
    {
      declaration: 'set udp_pools',
      about: 'The addresses of the pools with udpHandover.',
      type: `${ip} daddr; flags interval`,
      elements: own(rules.udpPrefixes).map(({ text }) => text),
    },
    {
      declaration: 'set nodes',
      about: 'The senders of messages.',
      type: 'ether saddr',
      elements: paths.map(({ mac }) => mac),
    },
    {
      declaration: 'set paths',
      about: 'The ids of the paths to living nodes.',
      type: 'meta mark',
      elements: paths.map(({ id }) => String(id)),
    },
    {
      declaration: 'set senders',
      about: 'Each path with its sender.',
      type: 'meta mark . ether saddr',
      elements: paths.map(({ id, mac }) => `${id} . ${mac}`),
    },
    {
      declaration: 'map hops',
      about: 'The next hop of a path.',
      type: `meta mark : ${ip} daddr`,
      elements: paths.map(({ id, hop }) => `${id} : ${hop.text}`),
    },
    {
      declaration: 'map hops_back',
      about: 'The next hop to a sender.',
      type: `ether saddr : ${ip} daddr`,
      elements: paths.map(({ mac, hop }) => `${mac} : ${hop.text}`),
    },
    {
      declaration: 'set stored',
      about: 'The nodes and their secrets, for the next speaker. No rule reads them.',
      type: 'meta mark',
      elements: [rules.self, ...rules.others].map(printStoredNode),
    },
  ]
}
