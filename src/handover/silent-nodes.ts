// Pure. All that serves nodes which deliver the packets they know, and answer no question. They run 0.3.0, or translate
// before conntrack, as 0.3.0 allowed. The kernel has these rules only beside such a node, or one that may become one.
import type { Address, Family } from '../net/address.ts'
import { type AddressGroups, GROUP_COUNT } from './offer.ts'
import { type HandoverNode, hopOnLink, type OwnMachine, sharesLink } from './paths.ts'
import {
  type AskingWords,
  HASHED,
  renderFlowSet,
  ruleLines,
  type SilentNode,
  type TableWords,
} from './rules/words.ts'

export const ALL_GROUPS: AddressGroups = (1n << BigInt(GROUP_COUNT)) - 1n
/** Without conntrack each packet goes to all nodes, so their number has the limit that 0.3.0 had. */
const UNTRACKED_MAX = 16
/** Copies of packets for all silent nodes together. */
const COPIES_PER_SECOND = 500_000

const lastBytesIn = (groups: AddressGroups): number[] =>
  [...Array(GROUP_COUNT).keys()].filter((byte) => ((groups >> BigInt(byte)) & 1n) === 1n)

export function silentAmong(
  nodes: readonly HandoverNode[],
  family: Family,
  own: OwnMachine,
): SilentNode[] {
  const near = nodes.flatMap((node) => {
    const hop = hopOnLink(node, family, own.link)
    // A single node without conntrack only waits for its kube-proxy, and must not delay the resets of the others.
    const isSilent = !node.secret || (node.isUntracked && own.isUntracked)
    return hop && isSilent ? { node, hop } : []
  })
  const isCrowded = near.filter(({ node }) => node.isUntracked).length >= UNTRACKED_MAX
  return near.map(({ node: { name, mac, secret, groups }, hop }) => {
    const lastBytes = secret && isCrowded ? [] : lastBytesIn(secret ? ALL_GROUPS : groups)
    return { name, family, hop, mac, lastBytes }
  })
}

/**
 * Speakers of 0.3.0 pass unknown packets around a circle of at most 16 nodes. One new node of the link joins every circle, and
 * treats those packets as it treats a client's.
 */
export function groupsToJoin(
  nodes: readonly HandoverNode[],
  address: Address,
  own: OwnMachine,
): AddressGroups {
  const near = nodes.filter((node) => sharesLink(node, own.link))
  const isBefore = (node: HandoverNode) =>
    node.secret && !node.isAbsent && node.address.bits < address.bits
  return near.some(({ secret }) => !secret) && !near.some(isBefore) ? ALL_GROUPS : 0n
}

/**
 * The next speaker of a restarting node may be 0.3.0, which stops answering before the gossip says so. So such an owner gets
 * more time for its answer.
 */
export const checkRestarting = (
  paths: readonly number[],
  check: (answerMs: number) => string,
): string => (paths.length > 0 ? `meta mark { ${paths.join(', ')} } ${check(3_000)}` : '')

/**
 * A silent node gets a copy of every unclaimed packet. Only a client that sends the same data for the fourth time shows that its
 * connection is dead.
 */
export function askingBesideSilent(words: TableWords): AskingWords {
  const { ip, family, silent, as, hash, devices } = words
  const lastByte = (byte: number) => (family === 4 ? `0.0.0.${byte}` : `::${byte.toString(16)}`)
  const copies = silent.map(
    ({ hop, lastBytes }) =>
      `${ip} daddr & ${lastByte(255)} { ${lastBytes.map(lastByte).join(', ')} } dup to ${hop.text} ${devices.direct}`,
  )
  const rate = Math.ceil(COPIES_PER_SECOND / copies.length)
  const giveUpIfRepeated = `update @repetitions { ${HASHED} limit rate over 1/minute burst 3 packets } meta priority set none accept`
  return {
    // A silent node never ends a question, so all packets of a flow count as one, for a long time.
    hashQuestion: words.hashFlow,
    againSeconds: 120,
    beforeAll: 'jump to_silent',
    giveUp: 'goto unclaimed',
    declarations: `
  ${renderFlowSet('set repetitions', HASHED, 30)}
  chain to_silent {
    ${as('pass')} limit rate over ${rate}/second burst ${rate} packets return
    ${ruleLines(copies)}
  }
  chain unclaimed {
    # Of the sequence number and the acknowledgement.
    ${hash('@th,32,64')}
    tcp flags & psh != 0 ${giveUpIfRepeated}
    tcp flags & psh == 0 meta length > 128 ${giveUpIfRepeated}
    counter name "passed" jump to_silent
    drop
  }`,
  }
}
