// Pure. The types of BGP and BFD sessions, and the match of FRR's view with the planned peers. `observer.ts`
// asks FRR, and `parse.ts` parses the answers.
import type { SessionTimers } from '../../api/specs/bgp-peer-rules.ts'
import type { Peer } from '../../config/config.ts'
import { sameValue } from '../../config/incremental/same.ts'
import type { Family } from '../../net/address.ts'
import { DEFAULT_VRF } from '../../net/machine.ts'
import { countsOf } from '../../render/classes.ts'
import type { BgpRouter, FrrModel } from '../../render/model.ts'
import type { BgpNeighbor } from '../../render/neighbor.ts'
import type { LateSetting } from '../diff/resets.ts'
import { type AgreedSettings, type SettingsInUse, settingsInUse } from './settings-in-use.ts'

/** Identifies a session: peers of two VRFs can have the same address. */
export interface SessionPlace {
  /** `default` is the main routing table. */
  readonly vrf: string
  /** The address of the neighbor, or the interface of an unnumbered one. */
  readonly peer: string
}

interface SessionProgress {
  readonly isUp: boolean
  /** The time when the session came up, in milliseconds since 1970. Undefined while it is not up. */
  readonly upAt?: number
  /** The same by this process's monotonic clock (`performance.now()`), which nobody sets. */
  readonly startedAt?: number
  /**
   * How often the session came up, and went down, since FRR got the neighbor. With BFD, most sessions come up twice: bgpd
   * knows the source address only then, and starts BFD again with it. The router sees BFD go down, and ends the session.
   */
  readonly established: number
  readonly dropped: number
  /**
   * The number of all messages from the neighbor, so it grows with each attempt that the neighbor rejects. Present only
   * between attempts.
   */
  readonly answers?: number
  /** Present while messages wait for the neighbor: the number of those that bgpd has sent before them. */
  readonly queuedAfter?: number
}

export interface BgpSession extends SessionPlace, SessionProgress {
  /** RFC 4271 §8.2.2, with FRR's additions: `Idle (Admin)`, `Clearing`. */
  readonly state: string
  /** Numbers of prefixes that the neighbor has from FRR, by IP family. */
  readonly sent: { readonly 4: number; readonly 6: number }
  /** Undefined while the session is not up. */
  readonly agreed?: AgreedSettings
}

/** The prefixes that FRR sends a neighbor, and whether it originates each one itself. */
export type SentPrefixes = ReadonlyMap<string, 'local' | 'learned'>

/** One start of a session. */
export type SessionStart = Pick<BgpSession, 'established' | 'startedAt'>

/** FRR computes the time of a start anew for each answer, so it varies by a second. */
export const isSameTime = (upAt = 0, other = 0): boolean => Math.abs(upAt - other) <= 2_000

/** A bgpd that restarts counts from 0 again, so the number alone does not tell two starts apart. */
export const isSameStart = (start: SessionStart, other: SessionStart): boolean =>
  start.established === other.established && isSameTime(start.startedAt, other.startedAt)

export interface BfdSession extends SessionPlace {
  readonly local?: string
  readonly interface?: string
  readonly multihop: boolean
  /** `up`, `down`, `init`, `shutdown`. */
  readonly status: string
  /** Milliseconds, as FRR and the neighbor negotiated them. */
  readonly receiveInterval: number
  readonly transmitInterval: number
  readonly detectMultiplier: number
}

/** Numbers of messages of one session since FRR got the neighbor. */
export interface SessionCounters extends SessionPlace {
  /** The sum of all IP families; 0 while the session is not up. */
  readonly sentPrefixes: number
  /** Prefixes that the node accepted, counted in the same way. */
  readonly receivedPrefixes: number
  readonly isUp: boolean
  readonly opensSent: number
  readonly opensReceived: number
  readonly notificationsSent: number
  readonly notificationsReceived: number
  readonly updatesSent: number
  readonly updatesReceived: number
  readonly keepalivesSent: number
  readonly keepalivesReceived: number
  readonly routeRefreshSent: number
  readonly totalSent: number
  readonly totalReceived: number
  /** The node's address in the last connection, as long as FRR knows it. */
  readonly localAddress?: string | undefined
  readonly carriesIpv6?: boolean
  /** FRR ended the last attempt, because it found no IPv6 address for the next hop. */
  readonly isEndedForIpv6?: boolean
  /** Why the session went down last, in FRR's words. Empty when it never went down. */
  readonly lastReset: string
  /** Milliseconds since then. If the session was never up, since FRR got the neighbor. */
  readonly sinceResetMs?: number | undefined
}

/** Why and when a session went down last. */
export interface SessionFall {
  /** In FRR's words. */
  readonly because: string
  /** Milliseconds since 1970. If the session was never up, the time when FRR got the neighbor. */
  readonly at?: number | undefined
}

/** Why a session does not work at present, see `causes.ts`. */
export interface SessionCause {
  /** One word in CamelCase. */
  readonly reason: string
  readonly text: string
  readonly remedy: string
}

export interface BfdCounters extends SessionPlace {
  readonly interface?: string
  readonly controlReceived: number
  readonly controlSent: number
  readonly echoReceived: number
  readonly echoSent: number
  readonly ups: number
  readonly downs: number
  readonly zebraNotifications: number
}

/** The key of a place in maps: equal for a session and its counters. */
export const placeKey = ({ vrf, peer }: SessionPlace): string => `${vrf} ${peer}`

/** A session that this node should have, with FRR's view of it. */
export interface PeerSession extends SessionPlace, SessionProgress, Partial<SettingsInUse> {
  /** The name of the BGPPeer. */
  readonly name: string
  /** Only for a BGPPeer with `spec.fromNode`. */
  readonly filledFor?: Peer['filledFor']
  /** The IP families whose routes it is to carry. */
  readonly families: readonly Family[]
  /** The configured port. FRR reports the port of the connection, which changes. */
  readonly port: number
  /** The time between two attempts to connect. */
  readonly connectSeconds: number
  readonly timers?: SessionTimers
  /** `Unknown` while FRR does not answer or does not have the neighbor yet. */
  readonly state: string
  /** Numbers of prefixes that FRR sent, and that it should send. */
  readonly sent: BgpSession['sent']
  readonly wanted: BgpSession['sent']
  /** The values that can keep the session down. See `wasEdited`. */
  readonly settings?: readonly unknown[]
  /** Undefined while the session works, and for the first seconds of a failure. */
  readonly cause?: SessionCause
  /** Only while a daemon is silent, see `Observed`. A change of the session is a change of this one. */
  readonly lastSeen?: PeerSession
  /** Undefined when the peer has no BFD profile. */
  readonly bfd?: { readonly profile: string; readonly status: string }
}

/** `ADDRESS:PORT` as in MetalLB's metrics: an IPv6 address has no brackets. */
export const endpointOf = ({ peer, port }: Pick<PeerSession, 'peer' | 'port'>): string =>
  `${peer}:${port}`

export interface ObservedSessions {
  readonly sessions: readonly BgpSession[]
  readonly bfd: readonly BfdSession[]
}

const UNKNOWN = 'Unknown'

/** The late settings of a session. Undefined when there may be more than the speaker knows. */
export type LateSettingsOf = (session: BgpSession) => readonly LateSetting[] | undefined

/** Sorted by VRF and peer. Leaves out sessions that somebody else configured in FRR. */
export function peerSessions(
  { routers }: Pick<FrrModel, 'routers'>,
  seen: ObservedSessions,
  lateOf: LateSettingsOf = () => undefined,
): PeerSession[] {
  const sessions = new Map(seen.sessions.map((session) => [placeKey(session), session]))
  const planned = routers.flatMap((router) =>
    router.neighbors.map((neighbor) => placeOf(router, neighbor)),
  )
  const places = [...planned, ...seen.sessions]
  const wanted = wantedOf(routers)
  const all = routers.flatMap((router) => {
    return router.neighbors.map((neighbor) => {
      const place = placeOf(router, neighbor)
      const session = sessions.get(placeKey(place))
      const found = neighbor.peer.bfd && bfdOfPeer(place, seen.bfd, places)
      const bfd = bfdOf(neighbor.peer, found)
      const inUse = session?.agreed && settingsInUse(session.agreed, neighbor.peer, lateOf(session))
      const { filledFor } = neighbor.peer
      return {
        ...viewOf(place, neighbor, session),
        ...(filledFor && { filledFor }),
        wanted: wanted(neighbor),
        ...bfd,
        ...inUse,
      }
    })
  })
  return all.sort((a, b) => (placeKey(a) < placeKey(b) ? -1 : 1))
}

const placeOf = ({ vrf }: BgpRouter, { name }: BgpNeighbor): SessionPlace => ({
  vrf: vrf || DEFAULT_VRF,
  peer: name,
})

export const placeOfPeer = ({ vrf, peerAddress, interface: link = '' }: Peer): SessionPlace => ({
  vrf: vrf || DEFAULT_VRF,
  peer: peerAddress?.text ?? link,
})

function viewOf(place: SessionPlace, neighbor: BgpNeighbor, session: BgpSession | undefined) {
  const { peer, connectSeconds, families } = neighbor
  const {
    state = UNKNOWN,
    isUp = false,
    upAt,
    startedAt,
    established = 0,
    dropped = 0,
    answers,
    queuedAfter,
  } = session ?? {}
  return {
    ...place,
    name: peer.name,
    families,
    port: peer.peerPort,
    connectSeconds,
    timers: peer.timers,
    settings: settingsOf(neighbor),
    state,
    isUp,
    ...(upAt === undefined ? {} : { upAt }),
    ...(startedAt === undefined ? {} : { startedAt }),
    established,
    dropped,
    ...(answers === undefined ? {} : { answers }),
    ...(queuedAfter === undefined ? {} : { queuedAfter }),
    sent: session?.sent ?? { 4: 0, 6: 0 },
  }
}

function settingsOf({ remoteAs, localAs, families, allowMultihop, peer }: BgpNeighbor): unknown[] {
  const { myASN, routerID, peerPort, sourceAddress, timers, password, bfd } = peer
  const written = [myASN, routerID, peerPort, sourceAddress, timers, password, bfd?.name]
  return [remoteAs, localAs, families, allowMultihop, ...written]
}

export const wasEdited = (before: PeerSession | undefined, now: PeerSession): boolean =>
  before !== undefined && !sameValue(before.settings, now.settings)

/** Counts the prefixes that a neighbor should get, also from imported VRFs. Counts by class, because there are few classes. */
function wantedOf(routers: readonly BgpRouter[]): (neighbor: BgpNeighbor) => BgpSession['sent'] {
  const classes = routers.flatMap(({ networks }) => [...countsOf(networks)])
  return ({ id, families }) => {
    const count = (family: Family): number => {
      if (!families.includes(family)) return 0
      const heard = classes.filter(([{ members }]) => members.has(id))
      return heard.reduce((sum, [, counts]) => sum + counts[family], 0)
    }
    return { 4: count(4), 6: count(6) }
  }
}

const bfdOf = ({ bfd: profile }: Peer, found: BfdSession | undefined): Pick<PeerSession, 'bfd'> =>
  profile ? { bfd: { profile: profile.name, status: found?.status ?? 'unknown' } } : {}

/**
 * Finds the BFD session, or its counters, of a BGP neighbor. BFD names an unnumbered neighbor by its address: a
 * link-local one, or the other address of an IPv4 network with two addresses. So the interface has to match instead. BFD
 * sessions of other neighbors can have the same interface; `neighbors`, all that are planned or that FRR has, says so.
 */
export function bfdOfPeer<T extends SessionPlace & { readonly interface?: string }>(
  { vrf, peer }: SessionPlace,
  bfd: readonly T[],
  neighbors: readonly SessionPlace[],
): T | undefined {
  const inVrf = bfd.filter((session) => session.vrf === vrf)
  const named = inVrf.find((session) => session.peer === peer)
  if (named) return named
  const isOther = (session: T) => neighbors.some((other) => placeKey(other) === placeKey(session))
  const behind = inVrf.filter((session) => session.interface === peer && !isOther(session))
  // OSPF and static routes have BFD sessions, too.
  return behind.find((session) => session.peer.startsWith('fe80:')) ?? behind[0]
}
