// Pure. The input of the rules, their times and limits, and the expressions of nft that several chains share.
import type { Address, Family } from '../../net/address.ts'
import type { Prefix } from '../../net/prefix.ts'
import { keysIn } from '../offer.ts'
import { MESSAGES } from '../packets.ts'
import type { ConntrackTimeouts, HandoverPath } from '../paths.ts'
import type { HandoverTunnel } from '../tunnel.ts'
import type { StoredNode } from './stored-nodes.ts'

export interface HandoverRules {
  readonly families: readonly Family[]
  /** The prefixes of all pools, and of those with `udpHandover`. */
  readonly prefixes: readonly Prefix[]
  readonly udpPrefixes: readonly Prefix[]
  /** One address of the pools for each IP family. Tests go there. */
  readonly testAddresses: readonly Address[]
  readonly linkIndex: number
  readonly self: StoredNode
  readonly others: readonly StoredNode[]
  /** This node accepts messages on all of them. */
  readonly paths: readonly Omit<HandoverPath, 'node'>[]
  /** The ids of the paths for questions: one for each node and IP family. */
  readonly chosen: readonly number[]
  /** The next hops to the nodes that answer no question. See silent-nodes.ts. */
  readonly silentHops: readonly Address[]
  readonly tunnel: HandoverTunnel | undefined
  /** Of the gossip. */
  readonly port: number
  /** One of `HOLD_MS`. */
  readonly holdMs: number
  readonly timeouts: ConntrackTimeouts
}

/**
 * A node waits so long for an answer, and then treats the connection as it would without the hand-over. After a boot, the
 * other nodes must first learn of it through the gossip.
 */
export const HOLD_MS = { usual: 350, booted: 4_000 } as const

export interface QuestionLimit {
  readonly perSecond: number
  readonly burst: number
}

/** Questions to all nodes, of one IP family and one rule. In a large cluster, each one costs more. */
export const questionLimit = (nodes: number): QuestionLimit => ({
  perSecond: Math.min(1_000, Math.ceil(40_000 / nodes)),
  burst: Math.min(50_000, Math.ceil(400_000 / nodes)),
})

/** Protocols are numbers, because the image has no /etc/protocols. */
export const IS_TCP = 'meta l4proto 6'
export const IS_UDP = 'meta l4proto 17'

/** The key of a flow after `hashFlow`, and of a question after `hashQuestion`. */
export const HASHED = 'meta priority . th sport . th dport . meta l4proto'

export const WORDS = {
  4: {
    ip: 'ip',
    ttl: 'ip ttl',
    label: 'ip id',
    isIcmp: 'meta l4proto 1',
    isTooBig: 'icmp type destination-unreachable icmp code frag-needed',
    loopback: '127.0.0.1',
  },
  6: {
    ip: 'ip6',
    ttl: 'ip6 hoplimit',
    // The lower bits of the flow label. Linux 7.3 does not let nft write all twenty.
    label: '@nh,16,16',
    isIcmp: 'meta l4proto 58',
    isTooBig: 'icmpv6 type packet-too-big',
    loopback: '::1',
  },
} as const

export function wordsOf(rules: HandoverRules, family: Family, tunnelIndex: number | undefined) {
  const { ip, ttl, loopback } = WORDS[family]
  const paths = rules.paths.filter((path) => path.family === family)
  const chosen = new Set(rules.chosen)
  const asked = paths.filter(({ id }) => chosen.has(id))
  const { perSecond, burst } = questionLimit(asked.length)
  // nft 1.0.6 cannot add to a map whose key has more than 16 bytes, and older versions crash on a key with a plain number. So the
  // packet's priority carries a hash for a moment. The secret seed prevents chosen collisions.
  const hash = (fields: string) =>
    `meta priority set jhash ${fields} mod 4294967295 seed ${keysIn(rules.self.secret).vni}`
  // A constant. nft would save a plain index as a name, and reject the node's whole firewall at a boot, when the name is missing.
  const device = (index: number | undefined) => `device jhash ${ttl} mod 1 seed 0 offset ${index}`
  return {
    ...WORDS[family],
    family,
    paths,
    asked,
    silentHops: rules.silentHops.filter((hop) => hop.family === family),
    devices: { direct: device(rules.linkIndex), tunnel: device(tunnelIndex) },
    flow: `${ip} saddr . th sport . ${ip} daddr . th dport`,
    hash,
    hashFlow: hash(`${ip} saddr . ${ip} daddr`),
    limit: `limit rate ${perSecond}/second burst ${burst} packets`,
    isMessage: `${ttl} <= ${MESSAGES.pass}`,
    /** In the hooks prerouting and input, `dup` lowers the hop limit of its copy by one. */
    as: (message: keyof typeof MESSAGES) => `${ttl} set ${MESSAGES[message] + 1}`,
    toSpeaker: `dup to ${loopback} device "lo"`,
  }
}

export type TableWords = ReturnType<typeof wordsOf>

/** How a node asks about a TCP connection. silent-nodes.ts has the only other way. */
export interface AskingWords {
  /** Packets with the same hash count as one question. */
  readonly hashQuestion: string
  /** The node asks again so long after it has given up. */
  readonly againSeconds: number
  /** Runs once for each packet that goes to all nodes. */
  readonly beforeAll: string
  readonly giveUp: string
  /** Further sets and chains. */
  readonly declarations: string
}

export const usualAsking = ({ ip, hash }: TableWords): AskingWords => ({
  // The client of a dead connection always acknowledges the same byte, and a forger cannot guess it. nft 0.9.8 cannot
  // concatenate a plain number, so the hash takes two steps.
  hashQuestion: `${hash('tcp ackseq')} ${hash(`${ip} saddr . ${ip} daddr . meta priority`)}`,
  againSeconds: 5,
  beforeAll: '',
  giveUp: 'meta priority set none accept',
  declarations: '',
})

export const FLOWS_MAX = 262_144

/** A set or map that the rules fill. */
export const renderFlowSet = (name: string, key: string, seconds: number): string =>
  `${name} { typeof ${key}; flags dynamic, timeout; timeout ${seconds}s; size ${FLOWS_MAX}; }`

export const ruleLines = (rules: readonly string[]): string => rules.join('\n    ')
