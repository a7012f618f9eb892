// Reads what FRR knows about its attempts to open one session. `causes.ts` draws the conclusion. Separate from observer.ts,
// because `ferrule status` asks FRR without an observer.
import * as z from 'zod'
import { DEFAULT_VRF } from '../../net/machine.ts'
import { bgpIn } from './agreements.ts'
import { lastResetOf, Neighbor, wasEndedForIpv6 } from './parse.ts'
import type { SessionPlace } from './sessions.ts'

export interface SessionAttempt extends SessionPlace {
  readonly state: string
  readonly localAs: number
  /** 0 stands for any other AS number than the node's. */
  readonly remoteAs: number
  readonly hasPassword: boolean
  /** FRR connects only if the neighbor is in a network of the node. */
  readonly isSingleHop: boolean
  /** The address or interface of `update-source`. */
  readonly source?: string | undefined
  /** The node's address in the last connection, as long as FRR knows it. */
  readonly localAddress?: string | undefined
  /** The latest attempt got a TCP connection. */
  readonly hasConnected: boolean
  /** FRR waits before its next attempt, because the last one was rejected. */
  readonly isPausing?: boolean
  /** bgpd waits for a route to the neighbor. Outside a VRF, a missing machine can look the same. */
  readonly lacksRoute?: boolean
  /** FRR ended the latest attempt, because it found no IPv6 address for the next hop. */
  readonly isEndedForIpv6: boolean
  /** In FRR's words. It may be much older than the present failure. */
  readonly lastReset: string
  /** The number of notifications in both directions since FRR got the neighbor. */
  readonly notifications: number
  /** The last one, unless something else has reset the session since. */
  readonly notification?: BgpNotification | undefined
}

export interface BgpNotification {
  readonly isSent: boolean
  /** Error code and subcode of RFC 4271 §4.5, as four hexadecimal digits. */
  readonly code: string
  /** FRR's words for the code. */
  readonly reason: string
  /** The text that the router's administrator gave to a shutdown (RFC 9003). */
  readonly message?: string | undefined
  /** The AS number in the router's OPEN message, if the node rejected that number. */
  readonly routerAs?: number | undefined
}

export const BAD_PEER_AS = '0202'

const number = z.number().default(0)
const AttemptRow = Neighbor.extend({
  localAs: number,
  remoteAs: number,
  authenticationEnabled: number,
  externalBgpNbrMaxHopsAway: number,
  connectRetryTimer: number,
  bgpTimerLastWrite: z.number().default(Number.POSITIVE_INFINITY),
  nextStartTimerDueInMsecs: z.number().optional(),
  lastErrorCodeSubcode: z.string().default(''),
  lastShutdownDescription: z.string().optional(),
  adminShutDown: z.boolean().default(false),
})

/** `show` runs a command in bgpd. Undefined when FRR does not have the neighbor. */
export async function readAttempt(
  place: SessionPlace,
  show: (command: string) => Promise<string>,
): Promise<SessionAttempt | undefined> {
  const command = `show ${bgpIn(place)} neighbors ${place.peer}`
  const attempt = parseAttempt(await show(`${command} json`), place)
  if (!attempt) return undefined
  const { notification, state, hasConnected } = attempt
  if (place.vrf !== DEFAULT_VRF && state !== 'Connect' && !hasConnected) {
    // Nobody can knock in a VRF, so the last reset is too weak a sign. FRR 8.4 has no JSON here.
    const nextHops = await show(`show ${bgpIn(place)} nexthop`)
    return { ...attempt, lacksRoute: nextHops.includes(`\n ${place.peer} invalid`) }
  }
  if (!notification?.isSent || notification.code !== BAD_PEER_AS) return attempt
  // Only the text has the message that FRR rejected.
  const routerAs = parseRejectedAs(await show(command))
  return { ...attempt, notification: { ...notification, routerAs } }
}

/** FRR counts these times in whole seconds, and varies the time between two attempts. */
const SLACK_MS = 3_000

function parseAttempt(text: string, { vrf, peer }: SessionPlace): SessionAttempt | undefined {
  const found: unknown = JSON.parse(text)[peer]
  if (found === undefined) return undefined
  const row = AttemptRow.parse(found)
  const { bgpState: state, bgpTimerLastWrite: sinceWriteMs, lastResetDueTo: due } = row
  // FRR writes its OPEN message as soon as TCP connects. It pauses only after an attempt that got so far.
  const hasWritten =
    sinceWriteMs < (row.lastResetTimerMsecs ?? 0) &&
    sinceWriteMs <= row.connectRetryTimer * 1000 + SLACK_MS
  const isPausing = state === 'Idle' && row.nextStartTimerDueInMsecs !== undefined
  const notification = {
    isSent: due.endsWith('send'),
    code: row.lastErrorCodeSubcode.toUpperCase(),
    reason: row.lastNotificationReason,
    message: row.lastShutdownDescription,
  }
  const lastReset = lastResetOf(row)
  return {
    vrf,
    peer,
    // Only FRR's summary has this word.
    state: row.adminShutDown ? 'Idle (Admin)' : state,
    localAs: row.localAs,
    remoteAs: row.remoteAs,
    hasPassword: row.authenticationEnabled > 0,
    isSingleHop: row.externalBgpNbrMaxHopsAway === 1,
    source: row.updateSource,
    localAddress: row.hostLocal,
    hasConnected: hasWritten || isPausing || state.startsWith('Open'),
    isPausing,
    isEndedForIpv6: wasEndedForIpv6(peer, row),
    lacksRoute: state !== 'Connect' && /^(Waiting for NHT|No path to)/.test(lastReset),
    lastReset,
    notifications: row.messageStats.notificationsSent + row.messageStats.notificationsRecv,
    notification: due.includes('Notification') ? notification : undefined,
  }
}

/** Offsets in an OPEN message (RFC 4271 §4.2). */
const OPEN = { type: 18, myAs: 20, parameters: 29 }
/** The first two bytes of the capability with an AS number of four bytes (RFC 6793 §3). */
const AS4_CAPABILITY = Buffer.from([65, 4])
/** Stands in the OPEN message for such a number. */
const AS_TRANS = 23456

/** Finds the AS number in the OPEN message that `show bgp neighbors PEER` prints in hexadecimal digits. */
export function parseRejectedAs(text: string): number | undefined {
  const digits = /send a NOTIFICATION:([\s\dA-F]+)\n/.exec(text)?.[1] ?? ''
  const open = Buffer.from(digits.replace(/\s/g, ''), 'hex')
  if (open.length < OPEN.parameters || open[OPEN.type] !== 1) return undefined
  const short = open.readUInt16BE(OPEN.myAs)
  if (short !== AS_TRANS) return short
  const at = open.indexOf(AS4_CAPABILITY, OPEN.parameters) + AS4_CAPABILITY.length
  return at > OPEN.parameters && at + 4 <= open.length ? open.readUInt32BE(at) : undefined
}
