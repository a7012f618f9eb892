// Pure. All that serves nodes which deliver the packets they know, and answer no question: their proxy translates a packet
// before conntrack sees it. The kernel has these rules only on such a node, beside another one.
import type { Address, Family } from '../net/address.ts'
import { type HandoverNode, hopOnLink, type OwnMachine } from './paths.ts'
import {
  type AskingWords,
  HASHED,
  renderFlowSet,
  ruleLines,
  type TableWords,
} from './rules/words.ts'

/** Each unknown packet goes to all silent nodes of the link. From this many others on, none gets a copy. */
const UNTRACKED_MAX = 16
/** Copies of packets for all silent nodes together. */
const COPIES_PER_SECOND = 500_000

/** Returns the next hops to the silent nodes that get copies. */
export function silentAmong(
  nodes: readonly HandoverNode[],
  family: Family,
  own: OwnMachine,
): Address[] {
  // A single node without conntrack only waits for its kube-proxy, and must not delay the resets of the others.
  if (!own.isUntracked) return []
  const untracked = nodes.filter(({ isUntracked }) => isUntracked)
  const hops = untracked.flatMap((node) => hopOnLink(node, family, own.link) ?? [])
  return hops.length < UNTRACKED_MAX ? hops : []
}

/**
 * A silent node gets a copy of every unclaimed packet. Only a client that sends the same data for the fourth time shows that its
 * connection is dead.
 */
export function askingBesideSilent(words: TableWords): AskingWords {
  const { silentHops, as, hash, devices } = words
  const copies = silentHops.map((hop) => `dup to ${hop.text} ${devices.direct}`)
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
