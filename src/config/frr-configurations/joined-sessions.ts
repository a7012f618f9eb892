// Pure. Joins the BGPPeers of a node with the FRRConfigurations that select it. A neighbor that several objects name is
// one session. An object that leaves a setting out has no opinion on it. Two opinions that differ are a conflict, and
// `conflicts.ts` has left out one of the two.

import { DEFAULT_PORT } from '../../api/specs/bgp-peer.ts'
import type { FrrNeighbor } from '../../api/specs/frr-configuration.ts'
import { comparePrefixes, type Prefix } from '../../net/prefix.ts'
import type {
  BgpAd,
  FixedNextHops,
  Learned,
  Peer,
  ResolvedFrrConfiguration,
  ResolvedRoute,
  ResolvedRouter,
  ResolvedSession,
} from '../config.ts'
import { compareText } from '../problem.ts'
import { sessionsOfFrrConfiguration } from './resolve.ts'
import { neighborKey } from './session-differences.ts'

/** A session of a node. Without FRRConfigurations it is the BGPPeer itself. */
export interface Session extends Peer {
  /** An interface whose address the session uses. */
  readonly sourceInterface?: string | undefined
  readonly learns?: Learned
  readonly nextHops?: FixedNextHops
  /** Names of the FRRConfigurations that take part in it, sorted. */
  readonly parts?: readonly string[]
}

/** A prefix with the advertisements of all Services and FRRConfigurations that announce it. */
export interface AdvertisedPrefix {
  readonly prefix: Prefix
  readonly ads: readonly PrefixAd[]
}

/** An advertisement of Services, or one that stands for routes of a FRRConfiguration. */
export interface PrefixAd extends BgpAd {
  /** The router in this VRF originates the prefix, even for no neighbor. Absent: the router of each neighbor that gets it. */
  readonly vrf?: string
  /** Makes `localPref: 0` a value. In a BGPAdvertisement it means "not set". */
  readonly hasLocalPref?: boolean
}

/** A router of one FRRConfiguration. A node has it even without a neighbor. */
export interface RouterOfPart extends ResolvedRouter {
  /** Name of the FRRConfiguration. */
  readonly part: string
}

export interface JoinedSessions {
  /** Sorted by name. */
  readonly sessions: readonly Session[]
  readonly routers: readonly RouterOfPart[]
  /** What FRRConfigurations announce, sorted by prefix. */
  readonly prefixes: readonly AdvertisedPrefix[]
}

/** `peers` and `parts` are those of one node, sorted by name. The order of the parts makes no difference to routers. */
export function joinSessions(
  peers: readonly Peer[],
  parts: readonly ResolvedFrrConfiguration[],
): JoinedSessions {
  const joined = new Map<string, Session>(peers.map((peer) => [neighborKey(peer), peer]))
  const routers = parts.flatMap(({ name, routers }) =>
    routers.map((router) => ({ ...router, part: name })),
  )
  const routerIds = new Map(
    routers.flatMap(({ vrf, routerID }) => (routerID ? [[vrf, routerID]] : [])),
  )
  for (const part of parts) {
    for (const session of sessionsOfFrrConfiguration(part)) {
      const place = neighborKey(session.peer)
      const before = joined.get(place)
      joined.set(place, before ? withPart(before, session, part.name) : alone(session, part.name))
    }
  }
  const sessions = [...joined.values()].map((session) => {
    const routerID = session.routerID ?? routerIds.get(session.vrf ?? '')
    return routerID === session.routerID ? session : { ...session, routerID }
  })
  return {
    sessions: sessions.sort((a, b) => compareText(a.name, b.name)),
    routers,
    prefixes: prefixesOf(routers, joined),
  }
}

const alone = (session: ResolvedSession, part: string): Session => ({
  ...session.peer,
  sourceInterface: session.sourceInterface,
  learns: session.learns,
  nextHops: session.nextHops,
  parts: [part],
})

/** Each of these fields needs a rule below. If two values of it contradict each other, `session-differences.ts` must name it. */
type Joined = Exclude<keyof FrrNeighbor & keyof Session, 'interface' | 'dynamicASN' | 'disableMP'>

function withPart(session: Session, more: ResolvedSession, part: string): Session {
  const { peer } = more
  const joined = {
    localASN: session.localASN ?? peer.localASN,
    sourceAddress: session.sourceAddress ?? peer.sourceAddress,
    sourceInterface: session.sourceInterface ?? more.sourceInterface,
    peerPort: session.peerPort === DEFAULT_PORT ? peer.peerPort : session.peerPort,
    timers: more.hasTimers ? peer.timers : session.timers,
    connectTime: session.connectTime ?? peer.connectTime,
    password: session.password ?? peer.password,
    bfd: session.bfd ?? peer.bfd,
    // `false` and a missing field look the same.
    ebgpMultiHop: session.ebgpMultiHop || peer.ebgpMultiHop,
    dualStackAddressFamily: session.dualStackAddressFamily || peer.dualStackAddressFamily,
    enableGracefulRestart: session.enableGracefulRestart || peer.enableGracefulRestart,
    learns: {
      all: (session.learns?.all ?? false) || more.learns.all,
      prefixes: [...(session.learns?.prefixes ?? []), ...more.learns.prefixes],
    },
    nextHops: { ...more.nextHops, ...session.nextHops },
    parts: [...new Set([...(session.parts ?? []), part])],
  } satisfies Record<Joined, unknown> & Partial<Session>
  return { ...session, ...joined }
}

/** How frr.conf and problems name the source of these routes. */
const SOURCE = 'FRRConfiguration '
export const adNameOf = (part: string): string => SOURCE + part
export const partOfAd = (ad: string): string | undefined =>
  ad.startsWith(SOURCE) ? ad.slice(SOURCE.length) : undefined

/** No session has this name. An empty list of peers would mean all BGPPeers. */
const NO_SESSION = ''

function prefixesOf(
  routers: readonly RouterOfPart[],
  sessions: ReadonlyMap<string, Session>,
): AdvertisedPrefix[] {
  const found = new Map<string, { prefix: Prefix; ads: PrefixAd[] }>()
  const ads = new Map<string, PrefixAd>()
  const add = (router: RouterOfPart, peer: string, route: ResolvedRoute) => {
    const { prefix, communities, localPref, importedFrom: vrf = router.vrf } = route
    // Few routes differ in their attributes, and equal ones share an advertisement.
    const key = [router.part, peer, vrf, localPref, ...communities.map(({ text }) => text)].join(
      ' ',
    )
    const ad = ads.get(key) ?? { ...adOf(router.part, peer, route), vrf }
    ads.set(key, ad)
    const known = found.get(prefix.text)
    if (known) known.ads.push(ad)
    else found.set(prefix.text, { prefix, ads: [ad] })
  }
  for (const router of routers) {
    for (const prefix of router.prefixes) add(router, NO_SESSION, { prefix, communities: [] })
    for (const { peer, routes } of router.sessions) {
      const { name } = sessions.get(neighborKey(peer))!
      for (const route of routes) add(router, name, route)
    }
  }
  return [...found.values()].sort((a, b) => comparePrefixes(a.prefix, b.prefix))
}

const adOf = (part: string, peer: string, { communities, localPref }: ResolvedRoute): PrefixAd => ({
  name: adNameOf(part),
  peers: [peer],
  communities,
  localPref: localPref ?? 0,
  hasLocalPref: localPref !== undefined,
  aggregationLength: 32,
  aggregationLengthV6: 128,
  serviceSelectors: [],
})

/** Both lists are sorted by prefix. One that both have gets the advertisements of both. */
export function withPrefixes(
  services: readonly AdvertisedPrefix[],
  parts: readonly AdvertisedPrefix[],
): readonly AdvertisedPrefix[] {
  if (parts.length === 0) return services
  const more = new Map(parts.map((part) => [part.prefix.text, part]))
  const shared = services.map((service) => {
    const other = more.get(service.prefix.text)
    if (!other) return service
    more.delete(service.prefix.text)
    return { prefix: service.prefix, ads: [...service.ads, ...other.ads] }
  })
  return [...shared, ...more.values()].sort((a, b) => comparePrefixes(a.prefix, b.prefix))
}
