// Pure. The chains of one IP family. The kernel asks, answers and remembers by itself, so connections survive while the speaker
// restarts. docs/design.md#the-hand-over has the design, and ruleset.ts the sets that these chains use.
import type { Family } from '../net/address.ts'
import type { Prefix } from '../net/prefix.ts'
import type { StoredNode } from './listings.ts'
import { keysIn } from './offer.ts'
import { IP_BYTES, MESSAGES, OWN_MARKS, TCP_BYTES, TEST_CLIENTS } from './packets.ts'
import type { HandoverPath, SilentNode } from './paths.ts'
import { type HandoverTunnel, PORT_BIT, TUNNEL_DEVICE } from './tunnel.ts'

export interface HandoverRules {
  readonly families: readonly Family[]
  /** The prefixes of all pools, and of those with `udpHandover`. */
  readonly prefixes: readonly Prefix[]
  readonly udpPrefixes: readonly Prefix[]
  readonly interface: string
  readonly self: StoredNode
  readonly others: readonly StoredNode[]
  /** This node accepts messages on all of them. */
  readonly paths: readonly Omit<HandoverPath, 'node'>[]
  /** The ids of the paths for questions: one for each node and IP family. */
  readonly chosen: readonly number[]
  readonly silent: readonly SilentNode[]
  readonly tunnel: HandoverTunnel | undefined
  /** Of the gossip. */
  readonly port: number
  /** Some node may not hear the questions, so silence does not mean that a connection is dead. */
  readonly isPatient: boolean
}

/** Copies of packets for all silent nodes together. */
const SILENT_PER_SECOND = 500_000

const FLOW_HASH = 'meta priority . th sport . th dport . meta l4proto'
export const OWNER = `${FLOW_HASH} : meta mark`
/** The second time restores the port. */
const FLIP_PORT = 'tcp dport set tcp dport ^ 0x8000'

/** Questions to all nodes, of one IP family. As many more get a second chance. In a large cluster, each one costs more. */
export function questionLimit(nodes: number): {
  readonly perSecond: number
  readonly burst: number
} {
  const perSecond = Math.min(1_000, Math.ceil(40_000 / nodes))
  return { perSecond, burst: 10 * perSecond }
}

/** Protocols are numbers, because the image has no /etc/protocols. */
export const WORDS = {
  4: {
    ip: 'ip',
    ttl: 'ip ttl',
    label: 'ip id',
    icmp: 1,
    tooBig: 'icmp type destination-unreachable icmp code frag-needed',
    loopback: '127.0.0.1',
    lastByte: (byte: number) => `0.0.0.${byte}`,
  },
  6: {
    ip: 'ip6',
    ttl: 'ip6 hoplimit',
    // The lower bits of the flow label. Linux 7.3 does not let nft write all twenty.
    label: '@nh,16,16',
    icmp: 58,
    tooBig: 'icmpv6 type packet-too-big',
    loopback: '::1',
    lastByte: (byte: number) => `::${byte.toString(16)}`,
  },
} as const

export function wordsOf(rules: HandoverRules, family: Family) {
  const { ip, ttl } = WORDS[family]
  const paths = rules.paths.filter((path) => path.family === family)
  const chosen = new Set(rules.chosen)
  const asked = paths.filter(({ id }) => chosen.has(id))
  const { perSecond, burst } = questionLimit(asked.length)
  const devices = { direct: rules.interface, tunnel: TUNNEL_DEVICE }
  // nft 1.0.6 cannot add to a map whose key has more than 16 bytes. So the priority carries a hash of both addresses for a
  // moment, whose secret seed prevents chosen collisions.
  const hash = (client: 's' | 'd', service: 's' | 'd') =>
    `meta priority set jhash ${ip} ${client}addr . ${ip} ${service}addr mod 4294967295 seed ${keysIn(rules.self.secret).vni}`
  const silent = rules.silent.filter((node) => node.family === family && node.lastBytes.length > 0)
  // nft 1.0.6 cannot list a key of more than four parts that has a plain number, so both ports are one part.
  const segment = `${ip} saddr . ${ip} daddr . @th,0,32 . tcp ackseq`
  return {
    ...WORDS[family],
    hash,
    family,
    asked,
    silent,
    devices,
    flow: `${ip} saddr . th sport . ${ip} daddr . th dport`,
    segment,
    /**
     * The client of a dead connection always acknowledges the same byte, and a forger cannot guess it. But a silent node never
     * ends a question, so beside one all packets of a flow count as one.
     */
    question: silent.length > 0 ? `${segment} & 0` : segment,
    limit: `limit rate ${perSecond}/second burst ${burst} packets`,
    isMessage: `${ttl} <= ${MESSAGES.pass}`,
    /** In the hooks prerouting and input, `dup` lowers the hop limit of its copy by one. */
    as: (message: keyof typeof MESSAGES) => `${ttl} set ${MESSAGES[message] + 1}`,
    /** One rule for each device. */
    dupBy: (key: string, map: string) =>
      (rules.tunnel ? (['direct', 'tunnel'] as const) : (['direct'] as const))
        .map((via) => `dup to ${key} map @${map}_${via} device "${devices[via]}"`)
        .join('\n    '),
  }
}

type TableWords = ReturnType<typeof wordsOf>

export const renderChains = (rules: HandoverRules, words: TableWords): string =>
  [sendingChains, receivingChains, ownerChains, askerChains, tunnelChains]
    .map((chains) => chains(rules, words))
    .join('')

/** The copies of `dup` are untracked, and pass the hook output. Only there can a rule change a copy and not its original. */
function sendingChains({ self }: HandoverRules, words: TableWords): string {
  const { ip, ttl, label, isMessage, dupBy, asked, devices } = words
  const [first, second] = keysIn(self.secret).signature
  return `
  chain to_marked {
    ${dupBy('meta mark', 'hop')}
    drop
  }
  chain to_sender {
    ${dupBy('ether saddr', 'back')}
  }
  chain to_all {
    ${asked.map(({ hop, via }) => `dup to ${hop.text} device "${devices[via]}"`).join('\n    ')}
  }
  chain sign {
    meta mark set 0 meta priority set none
    ${ttl} > ${MESSAGES.mine} return
    tcp window set ${first}
    udp length set ${first}
    ${label} set ${second}
  }
  chain send {
    type filter hook output priority -350; policy accept;
    ${isMessage} ct state untracked ${ip} daddr @pools goto sign
  }`
}

/**
 * Before conntrack, so that no forged packet changes its table. A question travels with another port, and a signed datagram
 * with a wrong length. So a node that has lost these rules gives neither to a Pod, which would reset the connection.
 */
function receivingChains({ self, interface: link }: HandoverRules, words: TableWords): string {
  const { ip, ttl, label, flow, hash, family, isMessage, as, loopback } = words
  const toSpeaker = `meta mark set 0 ${as('tested')} dup to ${loopback} device "lo" drop`
  const renew = 'update @running { meta protocol }'
  const forget = `delete @owners { ${OWNER} }`
  // An entry keeps its value, and a datagram that comes between a deletion and an addition would begin a new flow.
  const isOwner = (relation: '==' | '!=') =>
    `meta mark set ${FLOW_HASH} map @owners meta mark . ether saddr ${relation} @senders`
  const isStrict = self.isStrict && family === 4
  return `
  chain reset_client {
    ${hash('d', 's')} meta mark set meta priority . th dport . th sport . meta l4proto map @owners meta mark @paths drop
    meta mark set 0 meta priority set none ${ttl} set 64 dup to ${ip} daddr drop
  }
  chain from_speaker {
    meta mark ${OWN_MARKS.reset} ${ip} saddr @pools goto reset_client
    ${ip} saddr != ${TEST_CLIENTS[family].text} accept
    ${ttl} ${MESSAGES.tested} drop
    meta mark ${OWN_MARKS.selfTest} ${renew} ${toSpeaker}
    goto to_marked
  }
  chain remember_owner {
    meta l4proto 6 delete @asked { ${words.question} } delete @waiting { ${words.question} } delete @unanswered { ${words.segment} }
    ${isOwner('!=')} ${forget}
    meta mark set ether saddr map @path_of update @owners { ${OWNER} } meta l4proto 6 update @confirmed { ${flow} }
    drop
  }
  chain signed {
    ${hash('s', 'd')}
    ${ttl} ${MESSAGES.mine} goto remember_owner
    ${ttl} ${MESSAGES.gone} ${isOwner('==')} ${forget} drop
    ${ttl} ${MESSAGES.test} ${renew} notrack accept
    ${ttl} ${MESSAGES.tested} ${toSpeaker}
    drop
  }
  chain message {
    ${ttl} ${MESSAGES.pass} accept
    ${ttl} ${MESSAGES.ask} ${FLIP_PORT} accept
    ether saddr . tcp window . ${label} @signatures goto signed
    ether saddr . udp length . ${label} @signatures goto signed
    drop
  }
  chain receive {
    type filter hook prerouting priority -350; policy accept;
    ${isMessage} iif "lo" goto from_speaker
    ${isMessage} ${ip} daddr @pools ether saddr @nodes goto message
    iifname "${TUNNEL_DEVICE}" drop
  }
  chain answer_test {
    ${isStrict ? `iifname "${link}" fib saddr . iif oif missing drop` : ''}
    ${as('tested')} jump to_sender
    drop
  }
  chain after_firewall {
    type filter hook prerouting priority 1000; policy accept;
    ${ttl} ${MESSAGES.test} ${ip} saddr ${TEST_CLIENTS[family].text} ct state untracked goto answer_test
  }`
}

/**
 * A node accepts from another one only packets of flows that it has let in itself. It says `mine` after its routing and its
 * firewall, so a packet that they drop ends in a reset and not in a hang. By then kube-proxy has translated the packet.
 */
function ownerChains({ tunnel }: HandoverRules, words: TableWords): string {
  const { ip, ttl, flow, icmp, limit, as } = words
  // A larger copy would make the kernel tell the client of a smaller MTU, although its flow has not moved.
  const fits = tunnel ? `meta length <= ${tunnel.mtu}` : ''
  const isAsked = `meta l4proto 6 ether saddr @nodes ct direction original ct original ${ip} daddr @pools goto claim`
  return `
  chain known {
    meta l4proto 17 ${ip} daddr @udp_pools ${fits} ${flow} != @told ${limit} add @told { ${flow} } ${as('mine')} jump to_all
  }
  chain from_node {
    ct state established ct direction original goto known
    ct state related meta l4proto ${icmp} accept
    ct state untracked ${ttl} ${MESSAGES.test} accept
    meta l4proto 17 ${limit} ${as('gone')} jump to_sender
    drop
  }
  chain claim {
    ct status dnat ${ip} daddr set ct original ${ip} daddr tcp dport set ct original proto-dst
    jump to_sender
    ct status dnat ${ip} daddr set ct reply ${ip} saddr tcp dport set ct reply proto-src
  }
  chain forwarded {
    type filter hook forward priority 1000; policy accept;
    ${ttl} ${MESSAGES.ask - 1} ${isAsked}
  }
  chain delivered {
    type filter hook input priority 90; policy accept;
    ${ttl} ${MESSAGES.ask} ${isAsked}
  }`
}

/**
 * After conntrack, and before kube-proxy and the table mangle of iptables, in which firewalls drop stray packets.
 *
 * - An answer is good for a second. Then the node asks the owner again, after a second of silence all nodes, and after one
 *   more kube-proxy gets the packet, and the client its reset.
 * - A question over the limit is dropped, never reset. Its repetition has a rate of its own, which a flood of random ports
 *   does not use up.
 * - A segment with a small hop limit may come from a node that this one does not know yet. It must neither travel on nor cause a reset.
 * - Beside silent nodes, only a client that sends the same data for the fourth time shows that its connection is dead.
 */
function askerChains(_: HandoverRules, words: TableWords): string {
  const { ip, ttl, flow, hash, limit, as, tooBig, isMessage, silent, devices, lastByte } = words
  const findOwner = `meta mark set ${FLOW_HASH} map @owners`
  const ask = `add @waiting { ${words.question} } add @asked { ${words.question} } add @unanswered { ${words.segment} }`
  const isRepeated = `update @repeated { ${ip} saddr . tcp sport . tcp sequence . tcp ackseq limit rate over 1/minute burst 3 packets }`
  const copies = silent.map(
    ({ hop, lastBytes }) =>
      `${ip} daddr & ${lastByte(255)} { ${lastBytes.map(lastByte).join(', ')} } dup to ${hop.text} device "${devices.direct}"`,
  )
  const silentRate = Math.ceil(SILENT_PER_SECOND / Math.max(1, copies.length))
  return `
  chain to_silent {
    ${as('pass')}
    ${copies.length > 0 ? `limit rate over ${silentRate}/second burst ${silentRate} packets return` : ''}
    ${copies.join('\n    ')}
  }
  chain pass {
    counter name "passed" ${as('pass')} goto to_marked
  }
  chain ask_owner {
    counter name "passed"
    ${ask}
    ${as('ask')} ${FLIP_PORT} goto to_marked
  }
  chain ask_all {
    counter name "held" jump to_silent
    ${ask}
    ${as('ask')} ${FLIP_PORT} jump to_all
    drop
  }
  chain overdue {
    ${findOwner} delete @owners { ${OWNER} } delete @asked { ${words.question} } return
    meta priority set none
    ${copies.length > 0 ? '' : 'accept'}
    tcp flags & psh != 0 ${isRepeated} accept
    tcp flags & psh == 0 meta length > 128 ${isRepeated} accept
    counter name "passed" jump to_silent
    drop
  }
  chain unknown_segment {
    ${isMessage} drop
    ${hash('s', 'd')}
    ${flow} @confirmed ${findOwner} meta mark @paths goto pass
    ${words.question} @asked ${words.question} != @waiting meta protocol != @patient jump overdue
    ${findOwner} meta mark @paths goto ask_owner
    ${limit} goto ask_all
    ${flow} @deferred ${limit} goto ask_all
    add @deferred { ${flow} }
    counter name "limited" drop
  }
  chain unknown_error {
    jump to_silent
    counter name "passed" jump to_all
    drop
  }
  chain with_owner {
    meta mark @paths goto pass
    meta mark set 0
  }
  chain unknown_datagram {
    ${hash('s', 'd')} ${findOwner} jump with_owner
    meta priority set none
  }
  chain from_client {
    ct state established ct direction original goto known
    ct state established,related,untracked accept
    meta l4proto 17 ${ip} daddr @udp_pools goto unknown_datagram
    tcp flags & syn == 0 goto unknown_segment
    ${ttl} > ${MESSAGES.pass} ${tooBig} ${limit} goto unknown_error
  }
  chain tracked {
    type filter hook prerouting priority -190; policy accept;
    ${ip} daddr != @pools accept
    ${isMessage} ether saddr @nodes goto from_node
    meta protocol @running goto from_client
  }`
}

/**
 * The tunnel's packets go to the port of the gossip, which firewalls already let through. No message of the gossip starts
 * with the flags of VXLAN. Clients learn a segment size that fits into the tunnel, because fragments are slow.
 */
function tunnelChains({ tunnel, port, self }: HandoverRules, words: TableWords): string {
  const { ip, family } = words
  const isOuter = family === self.address.family
  const isVxlan = `udp dport ${port} @th,64,32 0x08000000`
  const senders = tunnel?.ends.map(({ address }) => address.text).join(', ')
  const segmentBytes = tunnel && tunnel.fittingBytes - IP_BYTES[family] - TCP_BYTES
  return `
  chain tunnel_port {
    type filter hook input priority 2000000000; policy accept;
    ${isOuter && tunnel ? `udp dport ${tunnel.ownPort} drop` : ''}
    ${isOuter && senders ? `${isVxlan} ${ip} saddr { ${senders} } @th,0,32 set @th,0,32 ^ ${PORT_BIT * 0x1_0001} accept` : ''}
    ${isOuter ? `${ip} daddr ${self.address.text} ${isVxlan} drop` : ''}
  }
  chain segment_size {
    type filter hook postrouting priority 200; policy accept;
    ${tunnel ? `tcp flags & (syn | ack) == syn | ack ${ip} saddr @pools meta protocol @running tcp option maxseg size set ${segmentBytes}` : ''}
  }`
}
