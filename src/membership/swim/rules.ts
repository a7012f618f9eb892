// Pure. memberlist's rules for alive, suspect and dead messages: what each does to the table. Incarnations
// decide, never the order of arrival. Only a node itself may raise its incarnation, so a late message changes
// nothing.

import {
  holdAfterReturn,
  isSameProcess,
  noteOwnDeath,
  tellReturned,
} from '../detector/false-death.ts'
import { isDoubtful } from '../detector/forgotten.ts'
import { hurryNeighbors } from '../detector/signs-of-life.ts'
import { type GossipEndpoint, sameBytes, sameEndpoint } from '../wire/endpoint.ts'
import { type Alive, type Broadcast, type Dead, isFerrule, type Suspect } from '../wire/message.ts'
import {
  addEntry,
  changeHealth,
  type GossipRing,
  isMember,
  type NodeEntry,
  ownEntry,
  reportFact,
  setRejected,
} from './ring.ts'
import { confirmSuspicion, suspicionBounds } from './timing.ts'

/** An address conflict repeats with every gossip. It is logged once in this time. */
const CONFLICT_EVERY_MS = 60_000
const INCARNATION_MAX = 0xffff_ffff

export function queueBroadcast(ring: GossipRing, broadcast: Broadcast): void {
  ring.broadcasts.put(broadcast)
}

/** The message by which this member announces itself. */
export const ownAlive = (ring: GossipRing): Alive => {
  const { name, addr, port, meta, vsn, incarnation } = ownEntry(ring)
  return { kind: 'alive', node: name, addr, port, meta, vsn, incarnation }
}

/** The message by which this member suspects a node. */
export const suspicionOf = (
  ring: GossipRing,
  { name, incarnation }: Pick<NodeEntry, 'name' | 'incarnation'>,
): Suspect => ({ kind: 'suspect', node: name, incarnation, from: ring.name })

export function applyAlive(ring: GossipRing, alive: Alive, now: number): void {
  const isSelf = alive.node === ring.name
  // A member that leaves must not come back by an old message about itself.
  if (isSelf && ring.phase !== 'up') return
  if (!hasValidVersions(alive.vsn)) return
  const entry = ring.table.get(alive.node)
  if (!entry) {
    if (!isDoubtful(ring, alive, now)) addNode(ring, alive, now)
    return
  }
  const isMoved = !sameEndpoint(entry, alive)
  if (isMoved && !mayMove(ring, entry, alive, now)) rejectAddress(ring, entry, alive, now)
  else if (isSelf) defendOwnEntry(ring, entry, alive)
  // Ignore an old incarnation: only a higher one refutes a suspicion or a death. A node that takes over a free
  // name counts from its own start, so any incarnation is valid there.
  else if (isMoved || alive.incarnation > entry.incarnation) acceptAlive(ring, entry, alive, now)
}

/**
 * Refutes an alive message about this member that this member did not send: an earlier process with the same
 * name and address sent it. Ignores an echo of its own message.
 */
function defendOwnEntry(ring: GossipRing, own: NodeEntry, alive: Alive): void {
  const isEcho = sameBytes(alive.meta, own.meta) && sameBytes(alive.vsn, own.vsn)
  // Others pass on only what they have accepted.
  if (isEcho && alive.incarnation === ring.incarnation) setRejected(ring, false)
  if (alive.incarnation > ring.incarnation || (alive.incarnation === ring.incarnation && !isEcho))
    refute(ring, alive.incarnation)
}

/** memberlist crashes on a vector of 1 to 5 bytes, so Ferrule never passes one on. */
function hasValidVersions(vsn: Uint8Array): boolean {
  if (vsn.length !== 6) return false
  const [min = 0, max = 0] = vsn
  return min > 0 && max > 0 && min <= max
}

function addNode(ring: GossipRing, alive: Alive, now: number): void {
  // No real node has incarnation 0. In memberlist, such a message leaves a dead entry behind.
  if (alive.incarnation === 0) return
  // Starts as `left`, not as `dead`: the node has not returned from a death.
  const node = { ...alive, name: alive.node, incarnation: 0, state: 'left' } as const
  const entry = addEntry(ring, node, now)
  const before = ring.forgotten.get(alive.node)?.entry
  if (entry && before && isSameProcess(before, alive)) entry.returnedAt = now
  ring.forgotten.delete(alive.node)
  if (entry) acceptAlive(ring, entry, alive, now)
  else reportFact(ring, { what: 'full', node: alive.node })
}

/**
 * A name may take another address once its node left, or has been dead for the reclaim time. memberlist has none by
 * default, and rejects a node that crashed and returns elsewhere until it is forgotten. Ferrule accepts a new process
 * at once, when no member would reject it.
 */
function mayMove(ring: GossipRing, entry: NodeEntry, alive: Alive, now: number): boolean {
  const { state, since, incarnation } = entry
  if (state === 'left') return true
  if (state !== 'dead') return false
  const reclaimMs = ring.timing.deadNodeReclaimTimeMs
  if (reclaimMs > 0 && now - since > reclaimMs) return true
  const knowsRule = (entry: NodeEntry) => !isMember(entry) || isFerrule(entry.vsn)
  return alive.incarnation > incarnation && ring.table.values().every(knowsRule)
}

function rejectAddress(
  ring: GossipRing,
  entry: NodeEntry,
  { addr, port }: GossipEndpoint,
  now: number,
): void {
  const rejected = { addr, port }
  const last = entry.conflict
  if (last && sameEndpoint(last.rejected, rejected) && now - last.at < CONFLICT_EVERY_MS) return
  entry.conflict = { rejected, at: now }
  const held = { addr: entry.addr, port: entry.port }
  reportFact(ring, { what: 'conflict', node: entry.name, held, rejected })
}

function acceptAlive(ring: GossipRing, entry: NodeEntry, alive: Alive, now: number): void {
  const { addr, port, meta, vsn, incarnation } = alive
  endSuspicion(ring, entry)
  queueBroadcast(ring, alive)
  const wasMember = isMember(entry)
  if (!wasMember || !isSameProcess(entry, alive)) watchAnew(ring, entry)
  const hasNewMeta = !sameBytes(meta, entry.meta)
  if (entry.state === 'dead') {
    entry.fastHold = holdAfterReturn(entry, alive, now)
    if (isSameProcess(entry, alive)) entry.returnedAt = now
    else delete entry.returnedAt
    tellReturned(ring, entry, alive)
  }
  Object.assign(entry, { addr, port, meta, vsn, incarnation, renewedAt: now })
  if (entry.state !== 'alive') setState(entry, 'alive', now)
  if (!wasMember) changeMembers(ring, 'joined', entry)
  else if (hasNewMeta) ring.effects.push({ kind: 'changed', node: entry.name })
}

/** A node was silent while it was away. That says nothing about its new process. */
function watchAnew({ detector }: GossipRing, { name }: NodeEntry): void {
  if (!detector) return
  detector.watched = detector.watched.filter((watched) => watched.name !== name)
  detector.isStale = true
}

export function applySuspect(ring: GossipRing, suspect: Suspect, now: number): void {
  const { node, incarnation, from } = suspect
  const entry = ring.table.get(node)
  // Ignore an old incarnation: the node has refuted it since.
  if (!entry || incarnation < entry.incarnation) return
  if (entry.suspicion) {
    // Pass a confirmation on only while it shortens the suspicion.
    if (confirmSuspicion(entry.suspicion, from)) queueBroadcast(ring, suspect)
    return
  }
  // A dead node cannot be suspected again.
  if (entry.state !== 'alive') return
  if (node === ring.name) refute(ring, incarnation)
  else startSuspicion(ring, entry, suspect, now)
}

function startSuspicion(ring: GossipRing, entry: NodeEntry, suspect: Suspect, now: number): void {
  const { node, incarnation, from } = suspect
  queueBroadcast(ring, suspect)
  entry.incarnation = incarnation
  setState(entry, 'suspect', now)
  const bounds = suspicionBounds(ring.timing, ring.table.size)
  entry.suspicion = { bounds, startedAt: now, accusers: new Set([from]) }
  ring.suspected.set(node, entry)
  reportFact(ring, { what: 'suspected', node, from })
}

export function applyDead(ring: GossipRing, dead: Dead, now: number): void {
  const { node, incarnation } = dead
  const entry = ring.table.get(node)
  if (node === ring.name) noteOwnDeath(ring, incarnation, now)
  // Ignore an old incarnation: the node has refuted it since.
  if (!entry || incarnation < entry.incarnation) return
  endSuspicion(ring, entry)
  if (!isMember(entry)) return
  // This member is alive, unless it said itself that it leaves.
  if (node === ring.name && ring.phase !== 'leaving') refute(ring, incarnation)
  else removeMember(ring, entry, dead, now)
}

/** A dead message acts at once, on one member's word. Only the node itself can say that it left. */
function removeMember(ring: GossipRing, entry: NodeEntry, dead: Dead, now: number): void {
  const { node, incarnation, from } = dead
  queueBroadcast(ring, dead)
  entry.incarnation = incarnation
  entry.isFastDeath = entry.state === 'alive' && !ring.detector?.isCutOff
  setState(entry, node === from ? 'left' : 'dead', now)
  changeMembers(ring, 'left', entry)
  if (entry.state === 'dead') hurryNeighbors(ring, now)
  reportFact(ring, { what: 'dead', node, from })
}

/**
 * Raises this member's incarnation above `last`. The highest incarnation stays as it is: wrapped to 0, no
 * member would accept it.
 */
export function raiseIncarnation(ring: GossipRing, last: number = ring.incarnation): void {
  ring.incarnation = Math.min(INCARNATION_MAX, Math.max(ring.incarnation, last) + 1)
  ownEntry(ring).incarnation = ring.incarnation
}

/** Announces this member with an incarnation above the accused one. */
function refute(ring: GossipRing, accused: number): void {
  raiseIncarnation(ring, accused)
  changeHealth(ring, 1)
  queueBroadcast(ring, ownAlive(ring))
  reportFact(ring, { what: 'refuted', incarnation: ring.incarnation })
}

function setState(entry: NodeEntry, state: NodeEntry['state'], now: number): void {
  entry.state = state
  entry.since = now
}

function endSuspicion(ring: GossipRing, entry: NodeEntry): void {
  delete entry.suspicion
  ring.suspected.delete(entry.name)
}

function changeMembers(ring: GossipRing, kind: 'joined' | 'left', { name }: NodeEntry): void {
  if (ring.detector) ring.detector.isStale = true
  ring.effects.push({ kind, node: name })
}
