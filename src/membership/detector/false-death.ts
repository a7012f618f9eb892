// Pure. Ferrule's additions to memberlist's rules, for a living member that was called dead and for a member
// that missed a death. A member that was called dead must learn of it: others may have taken over its layer 2
// addresses.

import { type FastHold, type GossipRing, isMember, type NodeEntry } from '../swim/ring.ts'
import { type GossipEndpoint, sameEndpoint } from '../wire/endpoint.ts'
import type { Alive, Dead, Suspect } from '../wire/message.ts'
import { tellForgottenDeath } from './forgotten.ts'

/** More than the refutations between a death and the return from it can add up to. */
const RESTART_STEP_MIN = 5
const REFUTED_WITHIN_MS = 5_000
/** By then, a member that was cut off knows better. */
const RETURNING_MS = 5_000
/** The members pass one death on for about so long. */
const SAME_NEWS_MS = 3_000
const FIRST_HOLD_MS = 60_000
const MAX_HOLD_MS = 600_000

/**
 * Whether an alive message comes from the process that the entry describes, and not from its successor. A speaker
 * starts with the seconds of the clock as its incarnation, so a restart raises the incarnation by far more than a
 * refutation, which adds 1.
 */
export const isSameProcess = (entry: NodeEntry, { incarnation }: Alive): boolean =>
  incarnation - entry.incarnation < RESTART_STEP_MIN

/**
 * A node that was called dead and refutes it within seconds was accused wrongly. For a while only the slow
 * probes may accuse it, not the fast detector. All members see the same two messages, so all hold back alike.
 * Where the slow probes had missed the node as well, or this member was cut off, the fast detector made no mistake.
 *
 * A node that returns later was really away, and a restarted speaker is a new process: the fast detector treats
 * both as before. A speaker that crashes again within those few seconds is held like one that flaps.
 */
export function holdAfterReturn(dead: NodeEntry, alive: Alive, now: number): FastHold | undefined {
  const { fastHold, isFastDeath, since } = dead
  if (!isFastDeath || now - since > REFUTED_WITHIN_MS || !isSameProcess(dead, alive))
    return fastHold
  // The next hold is twice as long, unless the node was fine for ten minutes after the last one.
  const isRepeated = fastHold !== undefined && now - fastHold.until <= MAX_HOLD_MS
  const forMs = isRepeated ? Math.min(MAX_HOLD_MS, fastHold.forMs * 2) : FIRST_HOLD_MS
  return { until: now + forMs, forMs }
}

/**
 * A member that was cut off holds living nodes dead, and says so when it returns. So the word of a dead member, or of one
 * that returned lately, starts only a suspicion, unless the accused node has raised its incarnation since.
 */
export function isDoubtfulDeath(
  { table, forgotten, name }: GossipRing,
  { node, from }: Dead,
  now: number,
): boolean {
  const accused = table.get(node)
  const accuser = table.get(from) ?? forgotten.get(from)?.entry
  if (!accused || !accuser || node === name || node === from) return false
  if (!isMember(accuser)) return accuser.state === 'dead'
  const { returnedAt = Number.NEGATIVE_INFINITY } = accuser
  return now - returnedAt < RETURNING_MS && returnedAt > accused.renewedAt
}

/**
 * Tells a member that returned that this one had held it dead. The member may have refuted a suspicion in time
 * for most, and never hear of the death: the broadcast of its return replaces that of its death. The message
 * changes nothing else, because the member has refuted this incarnation already.
 */
export function tellReturned(ring: GossipRing, dead: NodeEntry, alive: Alive): void {
  if (alive.incarnation <= dead.incarnation || !isSameProcess(dead, alive)) return
  const { addr, port } = alive
  sendDead(
    ring,
    { addr, port },
    { node: alive.node, incarnation: dead.incarnation, from: ring.name },
  )
}

/** A node that was paused has missed its death, and only its neighbors get its pings. They tell it, so that it refutes it. */
export function tellDeadCaller(ring: GossipRing, from: GossipEndpoint): void {
  for (const entry of ring.table.values()) {
    if (entry.state !== 'dead' || !sameEndpoint(entry, from)) continue
    sendDead(ring, from, { node: entry.name, incarnation: entry.incarnation, from: ring.name })
  }
}

/**
 * Answers a member that suspects a dead node. That member missed the death and would wait in vain for
 * confirmations, because no other member suspects a dead node again.
 */
export function tellMissedDeath(
  ring: GossipRing,
  { node, incarnation, from }: Suspect,
  sender: GossipEndpoint,
  now: number,
): void {
  const entry = ring.table.get(node)
  const accuser = ring.table.get(from)
  // Answer the accuser only, not members that pass its message on: otherwise every receiver would answer.
  if (!accuser || !sameEndpoint(accuser, sender)) return
  if (!entry) tellForgottenDeath(ring, { node, incarnation }, sender, now)
  if (!entry || isMember(entry) || incarnation > entry.incarnation) return
  const by = entry.state === 'left' ? node : ring.name
  sendDead(ring, sender, { node, incarnation: entry.incarnation, from: by })
}

/**
 * Reports that other members believe this one dead. It counts even if this member
 * has refuted that incarnation already. A mere suspicion does not count: it moves no address.
 */
export function noteOwnDeath(ring: GossipRing, incarnation: number, now: number): void {
  if (ring.phase !== 'up') return
  // A node that receives but cannot send hears of its death at once, and again when it returns.
  if (incarnation <= ring.calledDead && now < ring.revivedAt + SAME_NEWS_MS) return
  ring.revivedAt = now
  ring.effects.push({ kind: 'revived' })
  if (incarnation <= ring.calledDead) return
  ring.calledDead = incarnation
  // This member was cut off. The nodes that it suspected meanwhile can refute it only now.
  for (const { suspicion } of ring.suspected.values()) suspicion!.startedAt = now
  // Its kernel finds the hardware addresses of the others again one by one, within a second or two.
  for (const watched of ring.detector?.watched ?? []) watched.sparedUntil = now + RETURNING_MS
}

function sendDead(ring: GossipRing, to: GossipEndpoint, accusation: Omit<Dead, 'kind'>): void {
  ring.effects.push({ kind: 'send', to, messages: [{ kind: 'dead', ...accusation }] })
}
