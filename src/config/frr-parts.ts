// Pure. Resolves a FRRConfiguration: its passwords, BFD profiles, and what each neighbour hears. Every neighbour takes the
// form of a BGPPeer, so that both kinds can be joined on a node.
import { DEFAULT_PORT } from '../api/bgp-peer.ts'
import { timersOf } from '../api/bgp-peer-rules.ts'
import { type CommunityValue, compareCommunities } from '../api/community.ts'
import type { FrrNeighbor, FrrRouter } from '../api/frr-configuration.ts'
import type { BgpPeer, FrrConfiguration } from '../api/kinds.ts'
import type { Selector } from '../api/selector.ts'
import { type Address, type Family, parseAddress, widthOf } from '../net/address.ts'
import type { Prefix } from '../net/prefix.ts'
import type { ResolvedDraft } from './acceptance.ts'
import type { Peer } from './config.ts'
import { type ConfigObjects, refOfKind } from './objects.ts'
import { type PeerDraft, type PeerReferences, resolvePeer } from './peers.ts'
import { type Problem, problemAt } from './problem.ts'
import { differences, neighborKey } from './session-differences.ts'

/** A FRRConfiguration with its references resolved. */
export interface FrrPart {
  readonly name: string
  readonly namespace: string
  /** None, or the one of the object. */
  readonly nodeSelectors: readonly Selector[]
  /** Nodes on which it has no effect, because it contradicts an older object there. */
  readonly exceptOn: ReadonlySet<string>
  /** A neighbour is missing, because it waits for its Secret or BFD profile. */
  readonly isIncomplete: boolean
  readonly routers: readonly PartRouter[]
  /** Fields that frr-k8s serves and Ferrule does not. */
  readonly unserved: readonly UnservedField[]
  /** Lines for the end of FRR's configuration. */
  readonly raw: { readonly priority: number; readonly text: string }
}

export type UnservedField = Pick<Problem, 'path' | 'message'>

export interface PartRouter {
  readonly asn: number
  /** Empty for the default VRF. */
  readonly vrf: string
  /** The field with the router, such as `spec.bgp.routers[0]`. */
  readonly path: string
  readonly routerID?: Address | undefined
  readonly sessions: readonly PartSession[]
}

export interface PartSession {
  /** The neighbour in the form of a BGPPeer. Its name has a slash, which no BGPPeer's has. */
  readonly peer: Peer
  /** The field with the neighbour, such as `spec.bgp.routers[0].neighbors[0]`. */
  readonly path: string
  readonly passwordFrom?: string | undefined
  /** False when the object leaves the timers to others. */
  readonly hasTimers: boolean
  /** An interface whose address the session uses. */
  readonly sourceInterface?: string | undefined
  readonly learns: Learned
  readonly nextHops: FixedNextHops
  /** Sorted as in the object. */
  readonly routes: readonly PartRoute[]
}

/** Routes that a node accepts from a neighbour. */
export interface Learned {
  readonly all: boolean
  readonly prefixes: readonly PrefixRange[]
}

export interface PrefixRange {
  readonly prefix: Prefix
  /** Lengths of the accepted prefixes within it. Absent: only the prefix itself. */
  readonly lengths?: readonly [number, number]
}

export type FixedNextHops = Readonly<Partial<Record<Family, Address>>>

export interface PartRoute {
  readonly prefix: Prefix
  /** Sorted. */
  readonly communities: readonly CommunityValue[]
  /** 0: not set. */
  readonly localPref: number
}

/** frr-k8s leaves the timers to FRR, whose defaults these are. */
const FRR_TIMERS = { keepaliveSeconds: 60, holdSeconds: 180 }
const NO_SECRETS: PeerReferences['secrets'] = new Map()

/**
 * MetalLB's speaker writes one object for its node, with the BGPPeers and the addresses of Services. On a node of Ferrule
 * these come from the objects themselves, and what MetalLB left behind may be wrong by now.
 */
export function withoutPartsOfMetalLB(objects: ConfigObjects): ConfigObjects {
  const { FRRConfiguration: parts = [] } = objects
  if (!parts.some(isOfMetalLB)) return objects
  return { ...objects, FRRConfiguration: parts.filter((one) => !isOfMetalLB(one)) }
}

export const isOfMetalLB = ({ metadata, spec }: FrrConfiguration): boolean =>
  metadata.name === `metallb-${hostnameIn(spec.nodeSelector)}`

/** The only label of a selector for one node. */
function hostnameIn(selector: Selector | undefined): string | undefined {
  const [only, ...others] = selector?.requirements ?? []
  return only?.key === 'kubernetes.io/hostname' && others.length === 0 ? only.values[0] : undefined
}

/** A neighbour whose Secret or BFD profile is missing waits for it. Everything else of the object counts. */
export function resolveFrrPart(
  object: FrrConfiguration,
  references: PeerReferences,
  last?: FrrPart,
): ResolvedDraft<FrrPart> {
  const { metadata, spec } = object
  const ref = refOfKind(object, 'FRRConfiguration')
  const before = new Map(partSessions(last).map((one) => [one.peer.name, one]))
  const problems: Problem[] = []
  const routers = spec.bgp.routers.map((router, at): PartRouter => {
    const prefixes = spec.bgp.routers.filter((one) => one.vrf === router.vrf).flatMap(prefixesOf)
    const sessions = router.neighbors.flatMap((neighbor, index) => {
      const peer = asPeer(metadata, router, neighbor)
      const resolved = resolvePeer(
        peer,
        referencesOf(object, neighbor, references),
        draftOf(before.get(peer.metadata.name)),
      )
      const path = `spec.bgp.routers[${at}].neighbors[${index}]`
      for (const problem of resolved.problems) {
        problems.push({ ...problem, ...ref, path: problem.path.replace('spec', path) })
      }
      return resolved.value ? [{ ...sessionOf(neighbor, prefixes, resolved.value), path }] : []
    })
    const { asn, vrf, id: routerID } = router
    return { asn, vrf, routerID, sessions, path: `spec.bgp.routers[${at}]` }
  })
  const contradictions = [...ownContradictions(routers)].map(({ path, message }) =>
    problemAt(ref, path, 'session-conflict', message),
  )
  if (contradictions.length > 0) return { problems: [...problems, ...contradictions] }
  const count = spec.bgp.routers.flatMap(({ neighbors }) => neighbors).length
  const isIncomplete = routers.flatMap(({ sessions }) => sessions).length < count
  const value: FrrPart = {
    name: metadata.name,
    namespace: ref.namespace,
    nodeSelectors: spec.nodeSelector ? [spec.nodeSelector] : [],
    exceptOn: new Set(),
    isIncomplete,
    routers,
    unserved: unservedFields(object),
    raw: { priority: spec.raw.priority, text: spec.raw.rawConfig },
  }
  return { value, isIncomplete, problems }
}

export const unservedFields = ({ spec }: FrrConfiguration): UnservedField[] =>
  spec.bgp.routers.flatMap(({ imports, evpn, neighbors }, at) => {
    const path = `spec.bgp.routers[${at}]`
    const unserved = (field: string, what: string): UnservedField => ({
      path: `${path}.${field}`,
      message: `${what} not supported; everything else of this object counts`,
    })
    return [
      ...(imports.length > 0 ? [unserved('imports', 'imports of VRFs are')] : []),
      ...(evpn ? [unserved('evpn', 'EVPN is')] : []),
      ...neighbors.flatMap(({ addressFamilies = [], allowAsIn, toAdvertise }, index) => {
        const isPrepending = toAdvertise.withAsPathPrepend.length > 0
        const found: [field: string, what: string, isUsed: boolean][] = [
          ['addressFamilies', 'the family "evpn" is', addressFamilies.includes('evpn')],
          ['allowAsIn', 'this field is', !['', 'none', undefined].includes(allowAsIn)],
          ['toAdvertise.withAsPathPrepend', 'longer AS paths are', isPrepending],
        ]
        return found.flatMap(([field, what, isUsed]) =>
          isUsed ? [unserved(`neighbors[${index}].${field}`, what)] : [],
        )
      }),
    ]
  })

function* ownContradictions(routers: readonly PartRouter[]) {
  const known = new Map<string, PartSession>()
  for (const session of partSessions({ routers })) {
    const key = neighborKey(session.peer)
    const before = known.get(key)
    known.set(key, before ?? session)
    for (const difference of before ? differences(session, before) : []) {
      const message = `${difference} of ${before!.path}; make them equal, or leave one out`
      yield { path: session.path, message }
    }
  }
}

const prefixesOf = (router: FrrRouter): readonly Prefix[] => router.prefixes

export const partSessions = (part: Pick<FrrPart, 'routers'> | undefined): readonly PartSession[] =>
  part?.routers.flatMap((router) => router.sessions) ?? []

const draftOf = (session: PartSession | undefined): PeerDraft | undefined =>
  session && {
    peer: session.peer,
    ...(session.passwordFrom === undefined ? {} : { passwordFrom: session.passwordFrom }),
  }

function asPeer(
  { name, namespace, labels, annotations }: FrrConfiguration['metadata'],
  router: FrrRouter,
  neighbor: FrrNeighbor,
): BgpPeer {
  const { address, interface: link, holdTime, keepaliveTime } = neighbor
  return {
    apiVersion: '',
    kind: 'BGPPeer',
    metadata: { name: `${name}/${address?.text ?? link}`, namespace, labels, annotations },
    spec: {
      myASN: router.asn,
      peerASN: neighbor.asn,
      dynamicASN: neighbor.dynamicASN,
      localASN: neighbor.localASN,
      peerAddress: address,
      interface: link,
      sourceAddress: parseAddress(neighbor.sourceaddress ?? ''),
      peerPort: neighbor.port || DEFAULT_PORT,
      timers: holdTime === undefined ? FRR_TIMERS : timersOf(holdTime, keepaliveTime),
      connectTime: neighbor.connectTime,
      routerID: router.id,
      nodeSelectors: [],
      password: neighbor.password,
      passwordSecret: neighbor.passwordSecret,
      bfdProfile: neighbor.bfdProfile,
      enableGracefulRestart: neighbor.enableGracefulRestart,
      ebgpMultiHop: neighbor.ebgpMultiHop,
      vrf: router.vrf === '' ? undefined : router.vrf,
      disableMP: false,
      dualStackAddressFamily: neighbor.dualStackAddressFamily,
    },
  }
}

/** Here a password is always the password itself. A profile of the object comes before a BFDProfile of the same name. */
function referencesOf(
  { metadata, spec }: FrrConfiguration,
  { password, bfdProfile = '' }: FrrNeighbor,
  { secrets, profiles, namespace }: PeerReferences,
): PeerReferences {
  const own = spec.bgp.bfdProfiles.find(({ name }) => name === bfdProfile)
  return {
    namespace,
    secrets: password ? NO_SECRETS : secrets,
    // bfdd has one list of names, and other objects may use this one for other values.
    profiles: own
      ? new Map([[bfdProfile, { ...own, name: `${metadata.name}/${bfdProfile}` }]])
      : profiles,
  }
}

function sessionOf(
  neighbor: FrrNeighbor,
  prefixes: readonly Prefix[],
  { peer, passwordFrom }: PeerDraft,
): Omit<PartSession, 'path'> {
  const { holdTime, sourceaddress, toAdvertise, toReceive } = neighbor
  const { ipv4, ipv6 } = toAdvertise.nextHop
  return {
    peer,
    passwordFrom,
    hasTimers: holdTime !== undefined,
    sourceInterface: peer.sourceAddress ? undefined : sourceaddress || undefined,
    learns: {
      all: toReceive.allowed.mode === 'all',
      prefixes: toReceive.allowed.prefixes.flatMap(rangeOf),
    },
    nextHops: { ...(ipv4 ? { 4: ipv4 } : {}), ...(ipv6 ? { 6: ipv6 } : {}) },
    routes: routesFor(neighbor, prefixes),
  }
}

function rangeOf({
  prefix,
  le,
  ge,
}: FrrNeighbor['toReceive']['allowed']['prefixes'][number]): PrefixRange[] {
  if (!prefix) return []
  if (le === undefined && ge === undefined) return [{ prefix }]
  return [{ prefix, lengths: [ge ?? prefix.length, le ?? widthOf(prefix.family)] }]
}

function routesFor({ toAdvertise }: FrrNeighbor, prefixes: readonly Prefix[]): PartRoute[] {
  const { allowed, withCommunity, withLocalPref } = toAdvertise
  const heard = new Map(
    (allowed.mode === 'all' ? prefixes : allowed.prefixes).map((one) => [one.text, one]),
  )
  const namesIt =
    ({ text }: Prefix) =>
    (list: { prefixes: readonly Prefix[] }) =>
      list.prefixes.some((one) => one.text === text)
  return [...heard.values()].map((prefix) => ({
    prefix,
    communities: withCommunity
      .filter(namesIt(prefix))
      .flatMap(({ community }) => (community ? [community] : []))
      .sort(compareCommunities),
    localPref: withLocalPref.find(namesIt(prefix))?.localPref ?? 0,
  }))
}
