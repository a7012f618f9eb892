// Pure. The condition HandoverReady of a speaker's ConfigurationState. It is True only when test packets have come through.
import { HANDOVER_CONDITION } from '../api/status-kinds.ts'
import type { HandoverFacts } from '../handover/plan.ts'
import { FLOWS_MAX } from '../handover/rules/words.ts'
import { USUAL_MTU } from '../handover/tunnel.ts'
import { someNames } from '../program/words.ts'
import type { NodeCondition } from './node-conditions.ts'

export interface HandoverState extends Partial<HandoverFacts> {
  /** How long a drain waits for open connections. */
  readonly durationMs: number
  readonly passesTo: readonly string[]
  /** Why the kernel does not have the rules. */
  readonly failure?: string
  /** Why the kernel does not have the tunnel's device. */
  readonly tunnelFailure?: string | undefined
  /** The kernel had no room for the owner of a flow. */
  readonly isFull?: boolean
  /** Why conntrack does not know this node's connections. */
  readonly whyUntracked?: string | undefined
}

/** Only a failure names other nodes, or each change of the cluster would make every speaker write its status. */
export function handoverCondition(state: HandoverState): NodeCondition {
  const { failure, tunnelFailure, whyUntracked, unreached = [], udpBytesMax } = state
  const as = (status: NodeCondition['status'], reason: string, message: string): NodeCondition => {
    return { type: HANDOVER_CONDITION, status, reason, message }
  }
  const effect = 'open connections break when their traffic moves'
  if (failure !== undefined)
    return as('False', 'NoRules', `The hand-over does not work, so ${effect}: ${failure}`)
  if (whyUntracked !== undefined) {
    return as(
      'Unknown',
      'NoConntrack',
      `Ferrule cannot tell whether open connections survive a move: ${whyUntracked}`,
    )
  }
  if (unreached.length > 0) {
    const cause = tunnelFailure
      ? `the tunnel cannot be opened: ${tunnelFailure}`
      : "check that the nodes have a default route, that their firewalls let out packets to the pools, that no reverse path filter drops them (such as IPv6_rpfilter of firewalld), and that the network carries the gossip's UDP port at full size"
    const which = `Test packets do not come back from ${someNames(unreached)}`
    return as('False', 'TestFailed', `${which}, so their ${effect} here: ${cause}`)
  }
  if (state.isFull) {
    const limit = `The node remembers ${FLOWS_MAX} TCP connections and as many UDP flows of other nodes`
    return as('False', 'TooManyFlows', `${limit}, and further ones can break when they move`)
  }
  if (state.isTesting)
    return as('Unknown', 'Testing', 'The hand-over waits for its first test packets')
  if (state.passesTo.length === 0) {
    return as('Unknown', 'NoNeighbor', `The hand-over has no other node or no pool, so ${effect}`)
  }
  if (udpBytesMax) {
    const remedy = `raise the MTU between the nodes by ${USUAL_MTU - udpBytesMax} bytes, or let the gossip use IPv4`
    const limit = `UDP packets of more than ${udpBytesMax} bytes do not fit into the tunnel over IPv6`
    return as('Unknown', 'SmallTunnel', `TCP connections survive a move, but ${limit}: ${remedy}`)
  }
  return as(
    'True',
    'Ready',
    'The hand-over keeps open connections alive: its test packets come back',
  )
}
