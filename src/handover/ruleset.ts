// Pure. Renders the tables of the hand-over for `nft -f`: their sets and maps, around the chains of chains.ts.
import { sameValue } from '../config/incremental/same.ts'
import type { Family } from '../net/address.ts'
import { type HandoverRules, OWNER, renderChains, WORDS, wordsOf } from './chains.ts'
import { printStoredNode, UNANSWERED_SECONDS } from './listings.ts'

/** Without a test from any speaker, a node stops asking after this time. */
const LEASE_SECONDS = 120
/** Longer than conntrack keeps a silent UDP flow. */
const MEMORY_SECONDS = 180
/** Longer than the first tests take. The limit holds even if the speaker ends. */
const PATIENCE_SECONDS = 15
const FLOWS_MAX = 262_144
export const PACKET_OUTCOMES = ['passed', 'held', 'limited'] as const

export const handoverTable = (family: Family): string => `${WORDS[family].ip} ferrule`

export interface RulesChange {
  /** The rules that the kernel has for sure. Their lists stay, because some kernels miss an element while it is replaced. */
  readonly before: HandoverRules | undefined
  /** A node may hear now what it has missed. So earlier silence counts for nothing, and the owners of UDP flows repeat their claims. */
  readonly asksAgain: boolean
}

/** One transaction. It replaces all rules, and keeps the counters and the owners of flows. */
export const renderRuleset = (rules: HandoverRules, change: RulesChange): string =>
  rules.families
    .map((family) => renderTable(rules, family, change))
    .join('')
    .replaceAll(/^ *\n/gm, '')

/**
 * Every set and map has a name and `typeof`, apart from plain lists. Otherwise nft 1.1.3 stores a description on which nft 1.0.6
 * crashes, whatever table it is asked for. The node's firewall may use that version. No set or hook has a name of 0.3.0,
 * which must be able to load its own after a rollback.
 */
function renderTable(
  rules: HandoverRules,
  family: Family,
  { before, asksAgain }: RulesChange,
): string {
  const table = handoverTable(family)
  const words = wordsOf(rules, family)
  const { flow, ip } = words
  const flows = (kind: string, key: string, seconds: number) =>
    `${kind} { typeof ${key}; flags dynamic, timeout; timeout ${seconds}s; size ${FLOWS_MAX}; }`
  const lists = listsOf(rules, family)
  const kept = before?.families.includes(family) ? listsOf(before, family) : []
  const refills = lists.flatMap(([declaration, , elements], at) => {
    if (declaration !== 'set patient' && sameValue(elements, kept[at]?.[2])) return []
    const [kind, name] = declaration.split(' ')
    const refill =
      elements.length > 0 ? `add element ${table} ${name} { ${elements.join(', ')} }` : ''
    return [`flush ${kind} ${table} ${name}`, refill]
  })
  return `add table ${table}
flush table ${table}
table ${table} {
  ${lists.map(([declaration, type]) => `${declaration} { typeof ${type}; }`).join('\n  ')}
  set running { typeof meta protocol; flags dynamic, timeout; timeout ${LEASE_SECONDS}s; size 8; }
  ${flows('map owners', OWNER, MEMORY_SECONDS)}
  ${flows('set confirmed', flow, 1)}
  ${flows('set waiting', words.segment, 1)}
  ${flows('set asked', words.segment, 120)}
  ${flows('set unanswered', words.segment, UNANSWERED_SECONDS)}
  ${flows('set deferred', flow, 3)}
  ${flows('set told', flow, 10)}
  ${flows('set repeated', `${ip} saddr . tcp sport . tcp sequence . tcp ackseq`, 30)}
  ${PACKET_OUTCOMES.map((name) => `counter ${name} { }`).join('\n  ')}
  ${renderChains(rules, words)}
}
${refills.join('\n')}
add element ${table} running { ${ip} }
${asksAgain ? `flush set ${table} asked\nflush set ${table} told` : ''}
`
}

type FilledList = readonly [declaration: string, type: string, elements: readonly string[]]

/** The sets and maps that the speaker fills. */
function listsOf(rules: HandoverRules, family: Family): FilledList[] {
  const { ip, label } = WORDS[family]
  const own = <T extends { family: Family }>(all: readonly T[]) =>
    all.filter((some) => some.family === family)
  // Cloned machines may share a hardware address, and nft rejects a key with two values.
  const paths = [...new Map(own(rules.paths).map((path) => [path.mac, path])).values()]
  const hops = (['direct', 'tunnel'] as const).flatMap((via): FilledList[] => {
    const some = paths.filter((path) => path.via === via)
    const [byId, byMac] = (['id', 'mac'] as const).map((key) =>
      some.map((path) => `${path[key]} : ${path.hop.text}`),
    )
    return [
      [`map hop_${via}`, `meta mark : ${ip} daddr`, byId!],
      [`map back_${via}`, `ether saddr : ${ip} daddr`, byMac!],
    ]
  })
  const signatures = paths.map(({ mac, keys }) => [mac, ...keys.signature].join(' . '))
  const patience = rules.isPatient ? [`${ip} timeout ${PATIENCE_SECONDS}s`] : []
  const range = `${ip} daddr; flags interval`
  return [
    ['set pools', range, own(rules.prefixes).map(({ text }) => text)],
    ['set udp_pools', range, own(rules.udpPrefixes).map(({ text }) => text)],
    ['set nodes', 'ether saddr', [...paths, ...own(rules.silent)].map(({ mac }) => mac)],
    ['set patient', 'meta protocol; flags timeout', patience],
    ['set paths', 'meta mark', paths.map(({ id }) => String(id))],
    ['set senders', 'meta mark . ether saddr', paths.map(({ id, mac }) => `${id} . ${mac}`)],
    ['set stored', 'meta mark', [rules.self, ...rules.others].map(printStoredNode)],
    ['set signatures', `ether saddr . udp length . ${label}`, signatures],
    ['map path_of', 'ether saddr : meta mark', paths.map(({ id, mac }) => `${mac} : ${id}`)],
    ...hops,
  ]
}
