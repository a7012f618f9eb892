// Pure. Renders the tables of the hand-over for `nft -f`. They see only packets that belong to no connection of this node
// and begin none. docs/design.md#the-hand-over has the design, and `renderTable` the reasons for the rules.
import type { Address, Family } from '../net/address.ts'
import type { Prefix } from '../net/prefix.ts'
import { CIRCLE_MAX, type HandoverCircle } from './circles.ts'

export const HANDOVER_TABLE = 'ferrule'
/** Without the speaker, the tables stop matching after this time. */
export const LEASE_SECONDS = 120
/** Longer than the gossip needs to notice a death, plus the time for new rules. */
const HOLD_SECONDS = 3
/** Unknown connections of one IP family that a node begins to pass. As many more get a second chance. */
export const ADMITTED = { perSecond: 1_000, burst: 10_000 } as const
/** The hop limit of a packet that has visited all nodes. It leaves enough hops for the way to a Pod. */
const FLOOR = 16

export const PACKET_OUTCOMES = ['passed', 'held', 'limited'] as const

export interface HandoverRules {
  /** The prefixes of all pools. */
  readonly prefixes: readonly Prefix[]
  readonly interface: string
  /** The hardware addresses of the other nodes. */
  readonly macs: readonly string[]
  readonly circles: readonly HandoverCircle[]
}

/** Protocols are numbers, because the image has no /etc/protocols. */
const WORDS = {
  4: {
    ip: 'ip',
    ttl: 'ip ttl',
    icmp: 1,
    tooBig: 'icmp type destination-unreachable icmp code frag-needed',
    lastByte: (byte: number) => `0.0.0.${byte}`,
  },
  6: {
    ip: 'ip6',
    ttl: 'ip6 hoplimit',
    icmp: 58,
    tooBig: 'icmpv6 type packet-too-big',
    lastByte: (byte: number) => `::${byte.toString(16)}`,
  },
} as const

/** The name of the table of each IP family that has a pool. */
export const handoverTables = ({ prefixes }: Pick<HandoverRules, 'prefixes'>): string[] =>
  familiesOf(prefixes).map((family) => `${WORDS[family].ip} ${HANDOVER_TABLE}`)

const familiesOf = (prefixes: readonly Prefix[]): Family[] =>
  ([4, 6] as const).filter((family) => prefixes.some((prefix) => prefix.family === family))

/** One transaction. It replaces all rules, and keeps the counters and what the tables have learned about connections. */
export const renderRuleset = (rules: HandoverRules): string =>
  familiesOf(rules.prefixes)
    .map((family) => renderTable(rules, family))
    .join('')

/** After this, the guard holds each unknown connection once more. An earlier change must not use up the time for the next one. */
export const renderFreshGuard = (rules: HandoverRules): string =>
  handoverTables(rules)
    .map((table) => `flush set ${table} seen\n`)
    .join('')

/**
 * Every set and map has a name and `typeof`, apart from plain lists. Otherwise nft 1.1.3 stores a description on which nft 1.0.6
 * crashes, whatever table it is asked for. The node's firewall may use that version.
 *
 * - `prerouting` comes after conntrack and before kube-proxy, so it works with the modes iptables and nftables and with
 *   both traffic policies. IPVS and eBPF keep their own tables of connections.
 * - `segment` ends with the guard, which drops an unknown connection's packets for `HOLD_SECONDS`: one reset would end
 *   it before the nodes agree on a circle. Delaying each change until all have rules could not cover a failure. A
 *   flood can fill `seen`, and the guard then rests until the next change, or until the entries expire.
 * - A circle ends at its first node, which resets a dead connection. A node without Pods would only drop the packet.
 *   Absent nodes get it with a hop limit below `FLOOR`, which means "drop it if you do not know it".
 * - `admit` limits new connections, not packets. A connection stays admitted until a packet comes back unknown. A
 *   packet over the limit is dropped, never reset, and its repetition has a rate of its own, which a flood of random
 *   ports does not use up. Nodes know each other by hardware address, so a chosen hop limit gets around nothing.
 */
function renderTable(rules: HandoverRules, family: Family): string {
  const { ip, ttl, icmp, tooBig, lastByte } = WORDS[family]
  const table = `${ip} ${HANDOVER_TABLE}`
  const flow = `${ip} saddr . tcp sport . ${ip} daddr . tcp dport`
  const flows = (name: string, seconds: number) =>
    `set ${name} { typeof ${flow}; flags dynamic, timeout; timeout ${seconds}s; size 65535; }`
  const pools = rules.prefixes.filter((prefix) => prefix.family === family).map(({ text }) => text)
  const circles = rules.circles.filter((circle) => circle.family === family)
  const targets = circles.flatMap(({ groups }, at) =>
    groups.map((group) => `${lastByte(group)} : goto circle${at}`),
  )
  const toCircle = `${ip} daddr & ${lastByte(255)} vmap @circles`
  const fromNode = `ether saddr { ${rules.macs.join(', ')} }`
  const ifPassing = (line: string) => (circles.length > 0 ? line : '')
  const ifNodes = (line: string) => (rules.macs.length > 0 ? line : '')
  const limit = `limit rate ${ADMITTED.perSecond}/second burst ${ADMITTED.burst} packets`
  const dup = ({ text }: Address) => `dup to ${text} device "${rules.interface}"`
  // `dup` lowers the hop limit of its copy by one. So a packet is back at its first node when it has reached the floor.
  const circleChain = ({ size, next, absent }: HandoverCircle, at: number) => `
  chain circle${at} {
    meta l4proto tcp jump admit
    counter name "passed"
    ${ttl} > ${FLOOR + size} ${ttl} set ${FLOOR + size}
    ${absent.length > 0 ? `${ttl} ${FLOOR + 1} ${ttl} set ${FLOOR} ${absent.map(dup).join(' ')} drop` : ''}
    ${size > 1 ? dup(next) : ''} drop
  }`
  const text = `add table ${table}
flush table ${table}
table ${table} {
  set lease { typeof meta l4proto; flags timeout; }
  map circles { typeof ${ip} daddr : verdict; }
  ${flows('admitted', 10)}
  ${flows('postponed', HOLD_SECONDS)}
  ${flows('held', HOLD_SECONDS)}
  ${flows('seen', 120)}
  ${PACKET_OUTCOMES.map((name) => `counter ${name} { }`).join('\n  ')}
  chain remember {
    ${ttl} > ${FLOOR + CIRCLE_MAX - 1} add @admitted { ${flow} }
  }
  chain admit {
    ${ifNodes(`${fromNode} return`)}
    ${flow} @admitted update @admitted { ${flow} } delete @seen { ${flow} } return
    ${limit} goto remember
    ${flow} @postponed ${limit} goto remember
    add @postponed { ${flow} }
    counter name "limited" drop
  }${circles.map(circleChain).join('')}
  chain segment {
    ${ifNodes(`${fromNode} ${ttl} < ${FLOOR} drop`)}
    ${ifPassing(`${ttl} > ${FLOOR} ${toCircle}`)}
    delete @admitted { ${flow} }
    ${flow} != @seen add @seen { ${flow} } add @held { ${flow} }
    ${flow} @held counter name "held" drop
  }
  chain unknown {
    tcp flags & syn == 0 goto segment
    ${ifPassing(`${tooBig} ${ttl} > ${FLOOR} ${limit} ${toCircle}`)}
  }
  chain prerouting {
    type filter hook prerouting priority -150; policy accept;
    ct state new,invalid ${ip} daddr { ${pools.join(', ')} } meta l4proto @lease goto unknown
  }
}
flush map ${table} circles
${ifPassing(`add element ${table} circles { ${targets.join(', ')} }`)}
flush set ${table} lease
add element ${table} lease { ${['tcp', icmp].map((name) => `${name} timeout ${LEASE_SECONDS}s`).join(', ')} }
`
  return text.replaceAll(/^ *\n/gm, '')
}
