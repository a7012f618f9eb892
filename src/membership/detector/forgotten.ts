// Pure. The memory of nodes whose names are free again. A member that was cut off when a node died still takes that
// node for alive when it returns, and so do all members that believe it: for seconds, no node would answer for the
// addresses of the dead node. So this member asks the node itself before it believes old news of it.

import {
  type ForgottenNode,
  type GossipRing,
  type NodeEntry,
  nextSeqNo,
  ownSource,
  type Question,
} from '../swim/ring.ts'
import { type GossipEndpoint, sameEndpoint } from '../wire/endpoint.ts'
import type { Alive, Dead, Ping, Suspect } from '../wire/message.ts'

/** A large ring takes this long until a member that is cut off holds all others dead. */
const REMEMBERED_MS = 30 * 60_000
const REMEMBERED_MAX = 1_024
const QUIET_MS = 60_000

export function rememberNode({ forgotten }: GossipRing, entry: NodeEntry): void {
  forgotten.set(entry.name, { entry })
  const [oldest] = forgotten.keys()
  if (forgotten.size > REMEMBERED_MAX) forgotten.delete(oldest!)
}

/** Whether this message is no newer than the end of the node. If so, asks the node. */
export function isDoubtful(ring: GossipRing, claim: Alive, now: number): boolean {
  const node = ring.forgotten.get(claim.node)
  if (!node || claim.incarnation > node.entry.incarnation) return false
  askNode(ring, node, claim, now).claim = claim
  return true
}

/** Answers a member that suspects a forgotten node and would wait in vain for confirmations. */
export function tellForgottenDeath(
  ring: GossipRing,
  { node: name, incarnation }: Pick<Suspect, 'node' | 'incarnation'>,
  sender: GossipEndpoint,
  now: number,
): void {
  const node = ring.forgotten.get(name)
  if (!node || incarnation > node.entry.incarnation) return
  const { askers } = askNode(ring, node, node.entry, now)
  if (!askers.some((asker) => sameEndpoint(asker, sender))) askers.push(sender)
}

/**
 * Answers a forgotten node that pings this member and knows nothing of its death: a virtual machine that was paused, or
 * a node that was cut off.
 */
export function tellForgottenNode(ring: GossipRing, from: GossipEndpoint, now: number): void {
  for (const node of ring.forgotten.values()) {
    if (!sameEndpoint(node.entry, from) || now < (node.quietUntil ?? 0)) continue
    // Another node may have the address now, and would get this with each of its pings.
    node.quietUntil = now + QUIET_MS
    askNode(ring, node, from, now)
  }
}

/**
 * Also tells the node that it was dead: others may have taken over its addresses. A living node refutes this, and
 * all members believe it at once.
 */
function askNode(
  ring: GossipRing,
  node: ForgottenNode,
  { addr, port }: GossipEndpoint,
  now: number,
): Question {
  if (node.question) return node.question
  const { name } = node.entry
  const ping: Ping = { kind: 'ping', node: name, seqNo: nextSeqNo(ring), ...ownSource(ring) }
  const messages = [ping, endOf(ring, node)]
  ring.effects.push({ kind: 'send', to: { addr, port }, messages })
  node.question = { seqNo: ping.seqNo, askedAt: now, askers: [] }
  return node.question
}

const endOf = (ring: GossipRing, { entry }: ForgottenNode): Dead => {
  const { name: node, incarnation, state } = entry
  return { kind: 'dead', node, incarnation, from: state === 'left' ? node : ring.name }
}

/** The news that turns out to be true with this ack. */
export function ackQuestion({ forgotten }: GossipRing, seqNo: number): Alive | undefined {
  for (const [name, node] of forgotten) {
    if (node.question?.seqNo !== seqNo) continue
    const { claim } = node.question
    // Without news, the node stays known as one that was away until it announces itself.
    if (claim) forgotten.delete(name)
    else delete node.question
    return claim
  }
  return undefined
}

/** Ends the questions that got no answer, and the memory of nodes that ended long ago. */
export function reviewForgotten(ring: GossipRing, now: number): void {
  for (const [name, node] of ring.forgotten) {
    const { entry, question } = node
    if (now - entry.since > REMEMBERED_MS) ring.forgotten.delete(name)
    if (!question || now - question.askedAt < ring.timing.probeTimeoutMs) continue
    for (const to of question.askers)
      ring.effects.push({ kind: 'send', to, messages: [endOf(ring, node)] })
    delete node.question
  }
}
