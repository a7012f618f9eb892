// Pure. How members learn what others know. Gossip sends broadcasts to a few random members, many times, which
// is fast. Push/pull exchanges the whole table with one member, now and then, which repairs what gossip missed.

import { noteOwnDeath } from '../detector/false-death.ts'
import { type GossipEndpoint, sameBytes } from '../wire/endpoint.ts'
import type { Broadcast, Dead, PushPull, PushPullNode } from '../wire/message.ts'
import {
  drawBroadcasts,
  type GossipRing,
  isMember,
  type NodeEntry,
  ownEntry,
  pickNodes,
  reportFact,
  setRejected,
} from './ring.ts'
import { applyAlive, applyDead, applySuspect } from './rules.ts'
import { pushPullPeriodMs } from './timing.ts'

/** In a larger ring the other members learn it by gossip. */
const SENT_DIRECTLY_MAX = 256

/**
 * Starts gossip when there are broadcasts: at once after a pause, otherwise one interval after the last time.
 */
export function planGossip(ring: GossipRing, now: number): void {
  if (ring.broadcasts.size === 0) ring.gossipAt = Number.POSITIVE_INFINITY
  else if (ring.gossipAt === Number.POSITIVE_INFINITY)
    ring.gossipAt = Math.max(now, ring.gossipedAt + ring.timing.gossipIntervalMs)
}

export function runGossip(ring: GossipRing, now: number): void {
  planGossip(ring, now)
  if (now < ring.gossipAt) return
  ring.gossipedAt = now
  ring.gossipAt = now + ring.timing.gossipIntervalMs
  const receivers = pickNodes(ring, ring.timing.gossipNodes, (entry) =>
    hearsGossip(ring, entry, now),
  )
  if (isAlone(ring)) {
    // The next member to come gets the whole table by push/pull.
    ring.broadcasts.clear()
    for (const entry of receivers) tellOfOwnDeath(ring, entry)
    return
  }
  for (const { addr, port } of receivers) {
    const messages = drawBroadcasts(ring)
    if (messages.length === 0) return
    ring.effects.push({ kind: 'send', to: { addr, port }, messages })
  }
}

/**
 * Sends a broadcast directly to all members, beside the gossip. By gossip alone, one member heard of one in
 * fifty deaths half a minute late, which is too often where a second counts.
 */
export function sendToMembers(ring: GossipRing, broadcast: Broadcast): void {
  for (const { addr, port } of pickNodes(ring, SENT_DIRECTLY_MAX, isMember))
    ring.effects.push({ kind: 'send', to: { addr, port }, messages: [broadcast] })
}

const isAlone = ({ name, table }: GossipRing): boolean =>
  !table.values().some((entry) => entry.name !== name && isMember(entry))

/**
 * Tells a dead node only of its own death, so that it can refute it. A member that lost all others was most
 * likely cut off itself. The first node to hear it again must not learn that all others are dead: it would
 * believe it.
 */
function tellOfOwnDeath(ring: GossipRing, entry: NodeEntry): void {
  const { name: node, incarnation, addr, port } = entry
  const dead: Dead = { kind: 'dead', node, incarnation, from: ring.name }
  ring.effects.push({ kind: 'send', to: { addr, port }, messages: [dead] })
}

/** Dead nodes as well, for a while: a node that is wrongly called dead must learn of it. */
function hearsGossip({ timing }: GossipRing, entry: NodeEntry, now: number): boolean {
  if (isMember(entry)) return true
  return entry.state === 'dead' && now - entry.since <= timing.gossipToTheDeadTimeMs
}

export function runPushPull(ring: GossipRing, now: number): void {
  if (now < ring.pushPullAt) return
  ring.pushPullAt = now + pushPullPeriodMs(ring.timing, ring.table.size)
  const [partner] = pickNodes(ring, 1, ({ state }) => state === 'alive')
  if (partner) startPushPull(ring, partner, false)
}

export function startPushPull(
  ring: GossipRing,
  { addr, port }: GossipEndpoint,
  join: boolean,
): void {
  ring.effects.push({ kind: 'exchange', to: { addr, port }, table: tableOf(ring, join) })
}

/**
 * All entries, this member and dead nodes included. Also nodes whose names are free again: a member that returns may
 * still take them for alive.
 */
export function tableOf({ table, forgotten }: GossipRing, join: boolean): PushPull {
  const old = forgotten.values().map(({ entry }) => entry)
  const nodes = [...table.values(), ...old].map(
    ({ name, addr, port, meta, vsn, incarnation, state }): PushPullNode => {
      return { name, addr, port, meta, vsn, incarnation, state }
    },
  )
  return { kind: 'pushPull', join, nodes, userState: new Uint8Array() }
}

export function mergeTable(ring: GossipRing, { nodes }: PushPull, now: number): void {
  const incompatible = incompatibleNode([...ring.table.values(), ...nodes])
  if (incompatible === undefined) for (const node of nodes) mergeNode(ring, node, now)
  else reportFact(ring, { what: 'incompatible', node: incompatible })
}

/**
 * A member that rejects a table does not say so. One that accepted it lists this member from then on. With another
 * address, it rejects this member until it forgets the node that had the name before, and elects another owner.
 */
export function checkListed(ring: GossipRing, { nodes }: PushPull): void {
  const own = ownEntry(ring)
  if (own.state !== 'alive') return
  const row = nodes.find(({ name }) => name === ring.name)
  if (row?.state !== 'alive') reportFact(ring, { what: 'unlisted' })
  setRejected(ring, row !== undefined && !sameBytes(row.addr, own.addr))
}

function mergeNode(ring: GossipRing, row: PushPullNode, now: number): void {
  const { name: node, state, incarnation, addr, meta, vsn } = row
  switch (state) {
    case 'alive': {
      // Port 0 in a table means the port that all members use.
      const port = row.port || ownEntry(ring).port
      applyAlive(ring, { kind: 'alive', node, addr, port, meta, vsn, incarnation }, now)
      break
    }
    case 'left':
      applyDead(ring, { kind: 'dead', node, incarnation, from: node }, now)
      break
    case 'dead':
      if (node === ring.name) noteOwnDeath(ring, incarnation, now)
      // A death in a table may be old and wrong. Alone, it only starts a suspicion by this member.
      if (hasLongSuspected(ring, node, now))
        applyDead(ring, { kind: 'dead', node, incarnation, from: ring.name }, now)
      else applySuspect(ring, { kind: 'suspect', node, incarnation, from: ring.name }, now)
      break
    case 'suspect':
      applySuspect(ring, { kind: 'suspect', node, incarnation, from: ring.name }, now)
  }
}

/** A member that returns sends its table twice within a moment, before the node can refute the first one. */
function hasLongSuspected({ suspected, name, timing }: GossipRing, node: string, now: number) {
  const suspicion = suspected.get(node)?.suspicion
  return suspicion?.accusers.has(name) && now - suspicion.startedAt >= timing.probeIntervalMs
}

type VersionedNode = Pick<PushPullNode, 'name' | 'state' | 'vsn'>

/**
 * The first node whose current version is outside the range that all alive nodes speak. Checks the protocol's
 * version and the delegate's.
 */
function incompatibleNode(nodes: readonly VersionedNode[]): string | undefined {
  const alive = nodes.filter(({ state }) => state === 'alive')
  for (const at of [0, 3]) {
    const min = Math.max(0, ...alive.map(({ vsn }) => vsn[at] ?? 0))
    const max = Math.min(255, ...alive.map(({ vsn }) => vsn[at + 1] ?? 0))
    const outside = nodes.find(({ vsn }) => {
      const current = vsn[at + 2] ?? 0
      return current < min || current > max
    })
    if (outside) return outside.name
  }
  return undefined
}
