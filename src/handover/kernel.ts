// Gives the kernel the rules of the hand-over, and reads its counters and connections. Runs the programs nft and conntrack,
// which need the capability NET_ADMIN.
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { execa } from 'execa'
import type { Address } from '../net/address.ts'
import { countConnections } from './connections.ts'
import { findHandoverLink, type HandoverLink } from './own-link.ts'
import { programFailure } from './program-failure.ts'
import {
  type HandoverRules,
  handoverTables,
  PACKET_OUTCOMES,
  renderFreshGuard,
  renderRuleset,
} from './ruleset.ts'

export interface HandoverKernel {
  link(own: Address): HandoverLink | string
  apply(rules: HandoverRules, why: 'change' | 'renewal'): Promise<void>
  /** Packets by outcome, since the node got its first rules. */
  counters(rules: HandoverRules): Promise<Record<string, number>>
  /** The number of open TCP connections through this node, for each wanted address that has any. */
  connections(isWanted: (address: Address) => boolean): Promise<Map<string, number>>
  /** Whether the machine is up, with or without a program on this port. */
  isReachable(address: Address, port: number): Promise<boolean>
}

const NFT_TIMEOUT_MS = 5_000
/** TCP repeats a lost first packet after a second. */
const REACH_TIMEOUT_MS = 1_500

export const handoverKernel: HandoverKernel = {
  link: (own) => findHandoverLink(networkInterfaces(), own),
  async apply(rules, why) {
    await nft(renderRuleset(rules) + (why === 'change' ? renderFreshGuard(rules) : ''))
  },
  async counters(rules) {
    const text = await nft(
      handoverTables(rules)
        .map((table) => `list counters table ${table}\n`)
        .join(''),
    )
    const counts: Record<string, number> = Object.fromEntries(
      PACKET_OUTCOMES.map((name) => [name, 0]),
    )
    for (const [, name = '', packets] of text.matchAll(/counter (\w+) \{\s+packets (\d+)/g)) {
      counts[name] = (counts[name] ?? 0) + Number(packets)
    }
    return counts
  },
  connections: countConnections,
  isReachable: ({ text: host }, port) =>
    new Promise((resolve) => {
      const socket = connect({ host, port, timeout: REACH_TIMEOUT_MS }).unref()
      const end = (isUp: boolean) => {
        socket.destroy()
        resolve(isUp)
      }
      socket.on('connect', () => end(true)).on('timeout', () => end(false))
      socket.on('error', ({ code }: NodeJS.ErrnoException) => end(code === 'ECONNREFUSED'))
    }),
}

async function nft(input: string): Promise<string> {
  try {
    return (await execa('nft', ['--file', '-'], { input, timeout: NFT_TIMEOUT_MS })).stdout
  } catch (error) {
    throw programFailure('nft', error)
  }
}
