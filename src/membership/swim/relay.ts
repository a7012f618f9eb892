// Pure. Answers pings, and relays indirect pings for other members. Separate from probe.ts because nothing here
// judges who is alive.
import type { GossipEndpoint } from '../wire/endpoint.ts'
import type { Ack, Dead, IndirectPing, Nack, Ping, PingSource } from '../wire/message.ts'
import {
  drawBroadcasts,
  type GossipRing,
  nextSeqNo,
  ownEntry,
  ownSource,
  type RelayedPing,
} from './ring.ts'

/** Indirect pings under way at once. In a large ring the asker has two other helpers. */
const RELAYS_MAX = 1_024
/** memberlist sends the nack after the whole probe timeout, which is just too late for the asker. */
const NACK_PART = 0.8

/** False when the ping is for an earlier node with this address. */
export const isAddressedTo = (name: string, { node }: Ping): boolean => node === '' || node === name

export const ackFor = ({ seqNo }: Ping): Ack => ({ kind: 'ack', seqNo, payload: null })

export function answerPing(ring: GossipRing, ping: Ping, from: GossipEndpoint): void {
  if (!isAddressedTo(ring.name, ping)) return
  const ack = ackFor(ping)
  // Only pings of a fast detector have no source. There are many, always from the same few members, so
  // broadcasts would use up their transmits on them.
  const along = ping.sourceAddr ? drawBroadcasts(ring, ack) : []
  ring.effects.push({ kind: 'send', to: replyTo(ping, from), messages: [ack, ...along] })
}

/**
 * Answers a member that takes this one for a member, although it left or has not started yet: the ping was
 * meant for an earlier process, or the farewell was lost. The asker then knows it at once, and not only when
 * its pings have failed.
 */
export function denyPing(ring: GossipRing, ping: Ping, from: GossipEndpoint): void {
  if (!isAddressedTo(ring.name, ping)) return
  const { name: node, phase } = ring
  // The first incarnation is for the start. An earlier process had a lower one.
  const incarnation = phase === 'idle' ? ring.incarnation - 1 : ring.incarnation
  const farewell: Dead = { kind: 'dead', node, incarnation, from: node }
  ring.effects.push({ kind: 'send', to: replyTo(ping, from), messages: [farewell] })
}

export function relayPing(
  ring: GossipRing,
  ask: IndirectPing,
  from: GossipEndpoint,
  now: number,
): void {
  if (ring.relays.size >= RELAYS_MAX) return
  const { probeTimeoutMs } = ring.timing
  const seqNo = nextSeqNo(ring)
  ring.relays.set(seqNo, {
    seqNo: ask.seqNo,
    to: replyTo(ask, from),
    endsAt: now + probeTimeoutMs,
    ...(ask.nack && { nackAt: now + NACK_PART * probeTimeoutMs }),
  })
  const ping: Ping = { kind: 'ping', node: ask.node, seqNo, ...ownSource(ring) }
  const to = { addr: ask.target, port: ask.port || ownEntry(ring).port }
  ring.effects.push({ kind: 'send', to, messages: [ping, ...drawBroadcasts(ring, ping)] })
}

/** Whether a relayed ping was waiting for this ack, which then goes on to the asker. */
export function ackRelay(ring: GossipRing, seqNo: number): boolean {
  const relayed = ring.relays.get(seqNo)
  if (!relayed) return false
  ring.relays.delete(seqNo)
  reply(ring, relayed, { kind: 'ack', seqNo: relayed.seqNo, payload: null })
  return true
}

export function nextRelayAt({ relays }: GossipRing): number {
  let at = Number.POSITIVE_INFINITY
  if (relays.size === 0) return at
  for (const { nackAt, endsAt } of relays.values()) at = Math.min(at, nackAt ?? endsAt)
  return at
}

/** Sends the nacks that are due. An ack that comes after the nack still goes on to the asker. */
export function runRelays(ring: GossipRing, now: number): void {
  for (const [own, relayed] of ring.relays) {
    if (relayed.nackAt !== undefined && now >= relayed.nackAt) {
      delete relayed.nackAt
      reply(ring, relayed, { kind: 'nack', seqNo: relayed.seqNo })
    }
    if (now >= relayed.endsAt) ring.relays.delete(own)
  }
}

function reply(ring: GossipRing, { to }: RelayedPing, message: Ack | Nack): void {
  ring.effects.push({ kind: 'send', to, messages: [message, ...drawBroadcasts(ring, message)] })
}

/** The address that the ping names. Behind address translation, the packet's source is another host. */
function replyTo({ sourceAddr, sourcePort }: PingSource, from: GossipEndpoint): GossipEndpoint {
  return sourceAddr && sourcePort ? { addr: sourceAddr, port: sourcePort } : from
}
