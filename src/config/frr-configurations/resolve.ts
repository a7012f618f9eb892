// Pure. Resolves a FRRConfiguration: its passwords, BFD profiles, and what each neighbor hears. Every neighbor takes the
// form of a BGPPeer, so that both kinds can be joined on a node.
// MetalLB translates the other way, and so rewrites prefix-lists for each change of a Service.

import type { Selector } from '../../api/fields/selector.ts'
import type { BgpPeer, FrrConfiguration } from '../../api/kinds.ts'
import { DEFAULT_PORT } from '../../api/specs/bgp-peer.ts'
import { timersOf } from '../../api/specs/bgp-peer-rules.ts'
import { compareCommunities } from '../../api/specs/community.ts'
import type { FrrNeighbor, FrrRouter } from '../../api/specs/frr-configuration.ts'
import { type PrefixesOfVrf, prefixesOfVrf } from '../../api/specs/frr-configuration-rules.ts'
import { parseAddress, widthOf } from '../../net/address.ts'
import type { Prefix } from '../../net/prefix.ts'
import type {
  PrefixRange,
  ResolvedFrrConfiguration,
  ResolvedRoute,
  ResolvedRouter,
  ResolvedSession,
  UnservedField,
} from '../config.ts'
import { type ConfigObjects, refOfKind } from '../objects.ts'
import { type PeerDraft, type PeerReferences, resolvePeer } from '../peers.ts'
import { type Problem, problemAt, type ResolvedDraft } from '../problem.ts'
import { differences, neighborKey } from './session-differences.ts'

/** frr-k8s leaves the timers to FRR, whose defaults these are. */
const FRR_TIMERS = { keepaliveSeconds: 60, holdSeconds: 180 }
const NO_SECRETS: PeerReferences['secrets'] = new Map()

/**
 * MetalLB's speaker writes one object for its node, with the BGPPeers and the addresses of Services. On a node of Ferrule
 * these come from the objects themselves, and what MetalLB left behind may be wrong by now.
 */
export function withoutObjectsOfMetalLB(objects: ConfigObjects): ConfigObjects {
  const { FRRConfiguration: parts = [] } = objects
  if (!parts.some(isOfMetalLB)) return objects
  return { ...objects, FRRConfiguration: parts.filter((part) => !isOfMetalLB(part)) }
}

export const isOfMetalLB = ({ metadata, spec }: FrrConfiguration): boolean =>
  metadata.name === `metallb-${hostnameIn(spec.nodeSelector)}`

/** The only label of a selector for one node. */
function hostnameIn(selector: Selector | undefined): string | undefined {
  const [only, ...others] = selector?.requirements ?? []
  return only?.key === 'kubernetes.io/hostname' && others.length === 0 ? only.values[0] : undefined
}

/** A neighbor whose Secret or BFD profile is missing waits for it. Everything else of the object counts. */
export function resolveFrrConfiguration(
  object: FrrConfiguration,
  references: PeerReferences,
  last?: ResolvedFrrConfiguration,
): ResolvedDraft<ResolvedFrrConfiguration> {
  const { metadata, spec } = object
  const ref = refOfKind(object, 'FRRConfiguration')
  const before = new Map(
    sessionsOfFrrConfiguration(last).map((session) => [neighborKey(session.peer), session]),
  )
  const problems: Problem[] = []
  const routers = spec.bgp.routers.map((router, at): ResolvedRouter => {
    const prefixes = prefixesOfVrf(spec.bgp.routers, router.vrf)
    const sessions = router.neighbors.flatMap((neighbor, index) => {
      const peer = asPeer(object, router, neighbor)
      const resolved = resolvePeer(
        peer,
        referencesOf(object, neighbor, references),
        draftOf(before.get(neighborKey(peer.spec))),
      )
      const path = `spec.bgp.routers[${at}].neighbors[${index}]`
      for (const problem of resolved.problems) {
        problems.push({ ...problem, ...ref, path: problem.path.replace('spec', path) })
      }
      return resolved.value ? [{ ...sessionOf(neighbor, prefixes, resolved.value), path }] : []
    })
    const { asn, vrf, id: routerID } = router
    const imports = router.imports.map((source) => source.vrf)
    const path = `spec.bgp.routers[${at}]`
    return { asn, vrf, routerID, prefixes: router.prefixes, imports, sessions, path }
  })
  const contradictions = [...ownContradictions(routers)].map(({ path, message }) =>
    problemAt(ref, path, 'session-conflict', message),
  )
  if (contradictions.length > 0) return { problems: [...problems, ...contradictions] }
  const count = spec.bgp.routers.flatMap(({ neighbors }) => neighbors).length
  const isIncomplete = routers.flatMap(({ sessions }) => sessions).length < count
  const value: ResolvedFrrConfiguration = {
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
  spec.bgp.routers.flatMap(({ evpn, neighbors }, at) => {
    const path = `spec.bgp.routers[${at}]`
    const unserved = (field: string, what: string): UnservedField => ({
      path: `${path}.${field}`,
      message: `${what} not supported; everything else of this object applies`,
    })
    return [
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

function* ownContradictions(routers: readonly ResolvedRouter[]) {
  const known = new Map<string, ResolvedSession>()
  for (const session of sessionsOfFrrConfiguration({ routers })) {
    const key = neighborKey(session.peer)
    const before = known.get(key)
    known.set(key, before ?? session)
    for (const difference of before ? differences(session, before) : []) {
      const message = `${difference} of ${before!.path}; make them equal, or leave one out`
      yield { path: session.path, message }
    }
  }
}

export const sessionsOfFrrConfiguration = (
  part: Pick<ResolvedFrrConfiguration, 'routers'> | undefined,
): readonly ResolvedSession[] => part?.routers.flatMap((router) => router.sessions) ?? []

const draftOf = (session: ResolvedSession | undefined): PeerDraft | undefined =>
  session && {
    peer: session.peer,
    ...(session.passwordFrom === undefined ? {} : { passwordFrom: session.passwordFrom }),
  }

export function asPeer(
  object: FrrConfiguration,
  router: FrrRouter,
  neighbor: FrrNeighbor,
): BgpPeer {
  const { namespace, uid, labels, annotations } = object.metadata
  const { asn, address, sourceaddress, port, holdTime, keepaliveTime, connectTime, ...others } =
    neighbor
  const { toAdvertise, toReceive, allowAsIn, addressFamilies, ...rest } = others
  // The compiler rejects a field that a BGPPeer lacks, and that the two lines above leave in `rest`.
  const same: Pick<BgpPeer['spec'], keyof typeof rest> = rest
  return {
    apiVersion: '',
    kind: 'BGPPeer',
    metadata: { name: sessionName(object, router, neighbor), namespace, uid, labels, annotations },
    spec: {
      ...same,
      myASN: router.asn,
      peerASN: asn,
      peerAddress: address,
      sourceAddress: parseAddress(sourceaddress ?? ''),
      peerPort: port || DEFAULT_PORT,
      timers: holdTime === undefined ? FRR_TIMERS : timersOf(holdTime, keepaliveTime),
      connectTime,
      routerID: router.id,
      nodeSelectors: [],
      vrf: router.vrf === '' ? undefined : router.vrf,
      disableMP: false,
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

const farEndOf = ({ address, interface: link }: FrrNeighbor): string | undefined =>
  address?.text ?? link

/** Advertisements and reports know a session by its name. So it ends with the VRF if another VRF has the same neighbor. */
function sessionName(
  { metadata, spec }: FrrConfiguration,
  { vrf }: FrrRouter,
  neighbor: FrrNeighbor,
): string {
  const farEnd = farEndOf(neighbor)
  const hasTwin = (other: FrrRouter): boolean =>
    other.vrf !== vrf && other.neighbors.some((twin) => farEndOf(twin) === farEnd)
  const name = `${metadata.name}/${farEnd}`
  return vrf !== '' && spec.bgp.routers.some(hasTwin) ? `${name}/${vrf}` : name
}

function sessionOf(
  neighbor: FrrNeighbor,
  prefixes: PrefixesOfVrf,
  { peer, passwordFrom }: PeerDraft,
): Omit<ResolvedSession, 'path'> {
  const { holdTime, sourceaddress, toAdvertise, toReceive, addressFamilies = [] } = neighbor
  const hasUnicast = addressFamilies.length === 0 || addressFamilies.includes('unicast')
  const { ipv4, ipv6 } = toAdvertise.nextHop
  return {
    peer,
    passwordFrom,
    hasTimers: holdTime !== undefined,
    sourceInterface: peer.sourceAddress ? undefined : sourceaddress || undefined,
    learns: {
      all: hasUnicast && toReceive.allowed.mode === 'all',
      prefixes: hasUnicast ? toReceive.allowed.prefixes.flatMap(rangeOf) : [],
    },
    nextHops: { ...(ipv4 ? { 4: ipv4 } : {}), ...(ipv6 ? { 6: ipv6 } : {}) },
    routes: hasUnicast ? routesFor(neighbor, prefixes) : [],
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

function routesFor(
  { toAdvertise }: FrrNeighbor,
  { own, imported }: PrefixesOfVrf,
): ResolvedRoute[] {
  const { allowed, withCommunity, withLocalPref } = toAdvertise
  // An imported prefix must be listed, also with `mode: all`.
  const listed = [...(allowed.mode === 'all' ? own : []), ...allowed.prefixes]
  const heard = new Map(listed.map((prefix) => [prefix.text, prefix]))
  const namesIt =
    ({ text }: Prefix) =>
    (list: { prefixes: readonly Prefix[] }) =>
      list.prefixes.some((prefix) => prefix.text === text)
  return [...heard.values()].map((prefix) => ({
    prefix,
    communities: withCommunity
      .filter(namesIt(prefix))
      .flatMap(({ community }) => (community ? [community] : []))
      .sort(compareCommunities),
    // Clients in Go leave the value 0 out.
    localPref: withLocalPref.filter(namesIt(prefix)).map(({ localPref = 0 }) => localPref)[0],
    importedFrom: imported.get(prefix.text),
  }))
}
