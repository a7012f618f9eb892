// Pure. Parses the JSON that bgpd and bfdd print about their sessions. Fields come and go with FRR's
// versions, so a schema names only the fields Ferrule reads, and a missing number is 0.
import * as z from 'zod'
import { parseAddress } from '../../net/address.ts'
import {
  type BfdCounters,
  type BfdSession,
  type BgpSession,
  placeKey,
  type SessionCounters,
  type SessionPlace,
} from './sessions.ts'
import type { AgreedSettings } from './settings-in-use.ts'

const UP = 'Established'
const count = z.number().default(0)

const SummaryPeer = z.object({
  state: z.string(),
  pfxSnt: count,
  msgRcvd: count,
  msgSent: count,
  outq: count,
  peerUptimeMsec: count,
  peerUptimeEstablishedEpoch: z.number().optional(),
  connectionsEstablished: count,
  connectionsDropped: count,
})
const Family = z.object({ peers: z.record(z.string(), SummaryPeer).default({}) })
const Summary = z.record(z.string(), z.looseObject({}))
const FAMILIES = { ipv4Unicast: 4, ipv6Unicast: 6 } as const

/** Parses `show bgp vrf all summary json`. Sorted by VRF and peer. */
export function readSessions(text: string): BgpSession[] {
  const found = new Map<string, BgpSession>()
  for (const [vrf, families] of Object.entries(parse(Summary, text))) {
    for (const [name, family] of Object.entries(FAMILIES)) {
      for (const [peer, row] of Object.entries(Family.parse(families[name] ?? {}).peers)) {
        const key = placeKey({ vrf, peer })
        const sent = { 4: 0, 6: 0, ...found.get(key)?.sent, [family]: row.pfxSnt }
        found.set(key, sessionOf({ vrf, peer }, row, sent))
      }
    }
  }
  return sorted([...found.values()])
}

function sessionOf(
  place: SessionPlace,
  row: z.output<typeof SummaryPeer>,
  sent: BgpSession['sent'],
): BgpSession {
  const { state, peerUptimeEstablishedEpoch: epoch } = row
  const isUp = state === UP
  const isAnswered = !isUp && !state.startsWith('Open') && row.msgRcvd > 0
  return {
    ...place,
    state,
    isUp,
    sent,
    ...(isUp && epoch !== undefined ? { upAt: epoch * 1000 } : {}),
    established: row.connectionsEstablished,
    dropped: row.connectionsDropped,
    ...(isUp && row.outq > 0 ? { queuedAfter: row.msgSent } : {}),
    ...(isAnswered ? { answers: row.msgRcvd } : {}),
  }
}

const Agreed = z.object({
  bgpState: z.string(),
  bgpTimerHoldTimeMsecs: count,
  bgpTimerKeepAliveIntervalMsecs: count,
  portLocal: count,
  portForeign: count,
})
/** bgpd accepts connections on this port, if at all. */
export const BGP_PORT = 179
/** The largest `peerPort`. Neighbors open connections from higher ports. */
const PEER_PORT_MAX = 16384

/** Parses `show bgp … neighbors PEER json`. Undefined when the session is not up any more. */
export function readAgreed(text: string, peer: string): AgreedSettings | undefined {
  const row = parse(z.record(z.string(), z.unknown()), text)[peer]
  if (row === undefined) return undefined
  const found = Agreed.parse(row)
  if (found.bgpState !== UP) return undefined
  const isOpenedHere = found.portLocal !== BGP_PORT && found.portForeign <= PEER_PORT_MAX
  return {
    holdSeconds: found.bgpTimerHoldTimeMsecs / 1000,
    keepaliveSeconds: found.bgpTimerKeepAliveIntervalMsecs / 1000,
    ...(isOpenedHere ? { peerPort: found.portForeign } : {}),
  }
}

const PrefixCounts = z.object({ sentPrefixCounter: count, acceptedPrefixCounter: count })
export const Neighbor = z.object({
  bgpState: z.string(),
  lastResetDueTo: z.string().default(''),
  lastResetTimerMsecs: z.number().optional(),
  lastNotificationReason: z.string().default(''),
  hostLocal: z.string().optional(),
  updateSource: z.string().optional(),
  nexthopGlobal: z.string().optional(),
  messageStats: z
    .object({
      opensSent: count,
      opensRecv: count,
      notificationsSent: count,
      notificationsRecv: count,
      updatesSent: count,
      updatesRecv: count,
      keepalivesSent: count,
      keepalivesRecv: count,
      routeRefreshSent: count,
      totalSent: count,
      totalRecv: count,
    })
    .prefault({}),
  addressFamilyInfo: z.record(z.string(), PrefixCounts).default({}),
})

type CountedNeighbor = z.output<typeof Neighbor>

/** Parses `show bgp vrf all neighbors json`. Beside the neighbors FRR lists two facts about the VRF. */
export function readCounters(text: string): SessionCounters[] {
  const vrfs = Object.entries(parse(Summary, text))
  const rows = vrfs.flatMap(([vrf, all]) =>
    Object.entries(all)
      .filter(([, value]) => typeof value === 'object')
      .map(([peer, value]) => countersOf({ vrf, peer }, Neighbor.parse(value))),
  )
  return sorted(rows)
}

function countersOf(place: SessionPlace, row: CountedNeighbor): SessionCounters {
  const { messageStats: stats, addressFamilyInfo: families } = row
  const sumOf = (name: keyof z.output<typeof PrefixCounts>) =>
    Object.values(families).reduce((sum, family) => sum + family[name], 0)
  return {
    ...place,
    isUp: row.bgpState === UP,
    localAddress: row.hostLocal,
    carriesIpv6: 'ipv6Unicast' in families,
    isEndedForIpv6: row.bgpState !== UP && wasEndedForIpv6(place.peer, row),
    lastReset: lastResetOf(row),
    sinceResetMs: row.lastResetTimerMsecs,
    sentPrefixes: sumOf('sentPrefixCounter'),
    receivedPrefixes: sumOf('acceptedPrefixCounter'),
    opensSent: stats.opensSent,
    opensReceived: stats.opensRecv,
    notificationsSent: stats.notificationsSent,
    notificationsReceived: stats.notificationsRecv,
    updatesSent: stats.updatesSent,
    updatesReceived: stats.updatesRecv,
    keepalivesSent: stats.keepalivesSent,
    keepalivesReceived: stats.keepalivesRecv,
    routeRefreshSent: stats.routeRefreshSent,
    totalSent: stats.totalSent,
    totalReceived: stats.totalRecv,
  }
}

const Advertised = z.object({
  advertisedRoutes: z.record(z.string(), z.object({ weight: count })).default({}),
})
/** The weight of the routes that FRR originates. FRR 10.7 prints 0 for all advertised routes. */
const LOCAL_WEIGHT = 32768

/** The prefixes in `show bgp … neighbors … advertised-routes json`. */
export const readAdvertised = (text: string): [string, 'local' | 'learned'][] =>
  Object.entries(parse(Advertised, text).advertisedRoutes).map(([prefix, { weight }]) => [
    prefix,
    weight === LOCAL_WEIGHT ? 'local' : 'learned',
  ])

const Table = z.object({ routes: z.record(z.string(), z.unknown()).default({}) })

/** The prefixes in `show bgp … self-originate json`. */
export const readOriginated = (text: string): string[] => Object.keys(parse(Table, text).routes)

/** Without "Notification" in the cause, the notification FRR lists belongs to an earlier reset. */
export function lastResetOf(row: CountedNeighbor): string {
  const { lastResetDueTo: due, lastNotificationReason: reason } = row
  return due.includes('Notification') && reason !== '' ? `${due}: ${reason}` : due
}

/** FRR has no words for this cause. */
export function wasEndedForIpv6(peer: string, row: CountedNeighbor): boolean {
  // An unnumbered session needs a link-local address for any IP family.
  const needsIpv6 = !parseAddress(peer) || 'ipv6Unicast' in row.addressFamilyInfo
  const isEnded = /send: (Cease|Neighbor Events Error)\/Unspecific$/.test(lastResetOf(row))
  return isEnded && needsIpv6 && row.nexthopGlobal === '::'
}

const bfdPlace = {
  peer: z.string(),
  vrf: z.string().default('default'),
  multihop: z.boolean().default(false),
}
const BfdPeer = z.object({
  ...bfdPlace,
  local: z.string().optional(),
  interface: z.string().optional(),
  status: z.string(),
  'receive-interval': count,
  'transmit-interval': count,
  'detect-multiplier': count,
  'remote-receive-interval': count,
  'remote-transmit-interval': count,
  'remote-detect-multiplier': count,
})
const BfdPeers = z.array(BfdPeer)

/** Parses `show bfd peers json`. */
export function readBfdSessions(text: string): BfdSession[] {
  const rows = parse(BfdPeers, text).map((row): BfdSession => {
    const { vrf, peer, multihop, status, local } = row
    return {
      vrf,
      peer,
      multihop,
      status,
      ...(local === undefined ? {} : { local }),
      ...(row.interface === undefined ? {} : { interface: row.interface }),
      // RFC 5880 §6.8.4: the slower of the offered and the demanded interval.
      receiveInterval: Math.max(row['receive-interval'], row['remote-transmit-interval']),
      transmitInterval: Math.max(row['transmit-interval'], row['remote-receive-interval']),
      detectMultiplier: row['remote-detect-multiplier'],
    }
  })
  return sorted(rows)
}

const BfdCounter = z.object({
  ...bfdPlace,
  interface: z.string().optional(),
  'control-packet-input': count,
  'control-packet-output': count,
  'echo-packet-input': count,
  'echo-packet-output': count,
  'session-up': count,
  'session-down': count,
  'zebra-notifications': count,
})

/** Parses `show bfd peers counters json`. */
export function readBfdCounters(text: string): BfdCounters[] {
  const rows = parse(z.array(BfdCounter), text).map((row) => ({
    vrf: row.vrf,
    peer: row.peer,
    ...(row.interface === undefined ? {} : { interface: row.interface }),
    controlReceived: row['control-packet-input'],
    controlSent: row['control-packet-output'],
    echoReceived: row['echo-packet-input'],
    echoSent: row['echo-packet-output'],
    ups: row['session-up'],
    downs: row['session-down'],
    zebraNotifications: row['zebra-notifications'],
  }))
  return sorted(rows)
}

function parse<T extends z.ZodType>(schema: T, text: string): z.output<T> {
  try {
    return schema.parse(JSON.parse(text))
  } catch (cause) {
    throw new Error(`cannot parse FRR's answer: ${text.slice(0, 200)}`, { cause })
  }
}

const sorted = <T extends SessionPlace>(rows: T[]): T[] =>
  rows.sort((a, b) => (placeKey(a) < placeKey(b) ? -1 : 1))
