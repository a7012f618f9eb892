// Pure. Turns all configuration objects into one Config, and returns every problem found in them. Each object is
// accepted or rejected by itself: one wrong object never stops the others, and keeps its last accepted version.
import type { IpAddressPool } from '../api/kinds.ts'
import { nodeNetworksOf } from '../api/specs/node-network.ts'
import {
  type Accepted,
  type AcceptedObjects,
  type Admission,
  admissionCandidates,
  admitInOrder,
  noAcceptedObjects,
  type Replacements,
  type Round,
  readmissionCandidates,
} from './acceptance.ts'
import { resolveBgpAd, resolveL2Ad } from './advertisements.ts'
import { addCommunity, aliasConflicts, noCommunityNames } from './communities.ts'
import { withNodeSelectors } from './concerned.ts'
import type { BfdProfile, Config, Pool } from './config.ts'
import { resolveFrrConfiguration, withoutObjectsOfMetalLB } from './frr-configurations/resolve.ts'
import { keepIdentity, sameValue } from './incremental/same.ts'
import { withoutFrrObjects } from './layer2-only.ts'
import { withNodeValues } from './node-values.ts'
import {
  type ConfigObjects,
  extrasOf,
  isInNamespace,
  type Labelled,
  labelled,
  secretsFor,
  wrongNamespaces,
} from './objects.ts'
import { resolvePeer } from './peers.ts'
import { type PoolDraft, resolveLegacyPool, resolvePool } from './pools.ts'
import { compareProblems, compareText, type Problem, problemAt, refKey } from './problem.ts'
import { admitTexts, problemsOfTexts, readmitTexts } from './raw-text/admission.ts'
import {
  addAd,
  addPart,
  addPeer,
  addPool,
  adsOfPool,
  bgpAdConflicts,
  noServedObjects,
  partConflicts,
  partWithoutConflicts,
  peerConflicts,
  poolConflicts,
  type ServedObjects,
} from './served-objects.ts'
import { labelsOfNode, type World } from './world.ts'

export type { Accepted } from './acceptance.ts'
export type { ConfigObjects } from './objects.ts'

export interface Resolution {
  readonly config: Config
  /** Sorted by object and field. */
  readonly problems: readonly Problem[]
  /** For the next call. */
  readonly accepted: Accepted
}

/**
 * `previous` is `accepted` of the last call: objects in service stay in service. Parts of the Config that did not
 * change are the same objects as before.
 */
export function resolveConfig(written: ConfigObjects, previous?: Accepted): Resolution {
  const before = previous?.objects ?? noAcceptedObjects()
  const servable = withoutFrrObjects(withoutObjectsOfMetalLB(written), before)
  const filled = withNodeValues(servable.objects, servable.previous)
  const { objects } = filled
  const first = admitAll(objects, filled.previous)
  // A rejected object was compared only with the objects admitted before it. Compare it with all objects in
  // service too, so that its problems are complete and the next call reports the same.
  const last = first.problems.length > 0 ? admitAll(objects, first.accepted) : first
  const extras = admitTexts(last, resolveExtras(objects, previous), previous)
  const config = assemble(last, extras, previous?.config)
  const problems = [
    ...(objects.rejected ?? []),
    ...wrongNamespaces(objects),
    ...servable.problems,
    ...filled.problems,
    ...last.problems,
    ...problemsOfTexts(last, objects),
  ]
  return {
    config,
    problems: withNodeSelectors(problems, objects, last.accepted).sort(compareProblems),
    accepted: { objects: last.accepted, config },
  }
}

/** For objects that were accepted together: the result of `resolveConfig` that they stand for. */
export function acceptAll(objects: ConfigObjects): Accepted {
  const [previous, accepted] = [noAcceptedObjects(), noAcceptedObjects()]
  const round = runRound({ objects, previous, setAside: new Map(), isSettled: true, accepted })
  return { objects: accepted, config: assemble(round, admitTexts(round, extrasOf(objects))) }
}

export interface NodeAdmission
  extends Pick<World, 'accepted' | 'namespace' | 'frrk8sNamespace' | 'nodes'> {
  readonly node: string
}

/**
 * Admits the objects in force once more for one node, some of them in another version. An object that the world rejected takes no
 * part, because it must not take the place of a replacement.
 */
export function readmit(
  { accepted: inForce, namespace, frrk8sNamespace, nodes, node }: NodeAdmission,
  replacements: Replacements,
  extras: string,
): Accepted {
  const [previous, accepted] = [inForce.objects, noAcceptedObjects()]
  const FRRConfiguration = [...previous.FRRConfiguration.values()].map(({ object }) => object)
  const objects = { namespace, frrk8sNamespace, FRRConfiguration }
  const round = runRound(
    { objects, previous, setAside: new Map(), accepted },
    readmissionCandidates(replacements),
    [{ name: node, labels: labelsOfNode(nodes, node) }],
  )
  const config = assemble(round, readmitTexts(round, extras), inForce.config)
  // The peers of a profile that is left out must not bring it back.
  const isServed = ({ name }: BfdProfile) =>
    accepted.BFDProfile.has(name) ||
    !replacements.has(refKey({ kind: 'BFDProfile', namespace, name }))
  const bfdProfiles = config.bfdProfiles.filter(isServed)
  return { objects: accepted, config: { ...config, bfdProfiles } }
}

/**
 * Repeats the round while an edit takes an object out of service, each time without the edits found so far. Ends
 * at the latest when all edits are set aside, because then nothing has changed.
 */
function admitAll(objects: ConfigObjects, previous: AcceptedObjects): RoundResult {
  const setAside = new Map<string, readonly Problem[]>()
  for (;;) {
    const result = runRound({ objects, previous, setAside, accepted: noAcceptedObjects() })
    const more = [...result.toSetAside].filter(([key]) => !setAside.has(key))
    if (more.length === 0) return result
    for (const [key, problems] of more) setAside.set(key, problems)
  }
}

interface RoundResult {
  readonly served: ServedObjects
  readonly profiles: ReadonlyMap<string, BfdProfile>
  readonly accepted: AcceptedObjects
  readonly problems: readonly Problem[]
  /** By `refKey`: edits that the next round must ignore. */
  readonly toSetAside: ReadonlyMap<string, readonly Problem[]>
}

/** Admits BFD profiles and communities first, because the other kinds refer to them by name. */
function runRound(
  round: Round,
  candidatesOf = admissionCandidates,
  nodes = sortedByName((round.objects.Node ?? []).map(labelled)),
): RoundResult {
  const { objects } = round
  const profiles = new Map<string, BfdProfile>()
  const profileAdmission = admitInOrder(
    candidatesOf(round, 'BFDProfile', {
      resolve: ({ metadata, spec }) => ({ value: { ...spec, name: metadata.name }, problems: [] }),
      conflicts: () => [],
      serve: (profile) => profiles.set(profile.name, profile),
    }),
  )
  const names = noCommunityNames()
  const communityAdmission = admitInOrder(
    candidatesOf(round, 'Community', {
      resolve: ({ metadata, spec }) => ({ value: { ...spec, name: metadata.name }, problems: [] }),
      conflicts: (spec, ref) => aliasConflicts(names, ref, spec),
      serve: (spec) => addCommunity(names, spec),
    }),
  )
  const namespaces = sortedByName((objects.Namespace ?? []).map(labelled))
  const { namespace } = objects
  const references = { secrets: secretsFor('BGPPeer', objects), profiles, namespace }
  const ofParts = { ...references, secrets: secretsFor('FRRConfiguration', objects) }
  const served = noServedObjects(nodes, round)
  const mainAdmission = admitInOrder([
    ...candidatesOf(round, 'IPAddressPool', {
      resolve: (object) => resolvePool(object, namespaces, networksKnownFor(object, round)),
      conflicts: (pool, ref) => poolConflicts(served, pool, ref),
      serve: (pool) => addPool(served, pool),
      hasNewMeaning: (now, last) => !sameValue(now.networks, last.networks),
    }),
    ...candidatesOf(round, 'AddressPool', {
      resolve: (object, last) => resolveLegacyPool(object, names, last),
      conflicts: (pool, ref) => poolConflicts(served, pool, ref),
      serve: (pool) => addPool(served, pool),
    }),
    ...candidatesOf(round, 'BGPPeer', {
      resolve: (object, last) => resolvePeer(object, references, last),
      conflicts: (peer, ref) => peerConflicts(served, peer, ref),
      serve: (peer) => addPeer(served, peer),
      hasNewMeaning: (now, last) =>
        now.peer.bfd?.echoMode === true && last.peer.bfd?.echoMode !== true,
    }),
    ...candidatesOf(round, 'BGPAdvertisement', {
      resolve: (object, last) => resolveBgpAd(object, nodes, names, last),
      conflicts: (draft, ref) => bgpAdConflicts(served, draft, ref),
      serve: (draft) => addAd(served.bgp, draft),
    }),
    ...candidatesOf(round, 'L2Advertisement', {
      resolve: (object) => resolveL2Ad(object, nodes),
      conflicts: () => [],
      serve: (draft) => addAd(served.l2, draft),
    }),
    ...candidatesOf(round, 'FRRConfiguration', {
      resolve: (object, last) => resolveFrrConfiguration(object, ofParts, last),
      conflicts: (part, ref) => partConflicts(served, part, ref),
      withoutConflicts: (part, ref) => partWithoutConflicts(served, part, ref),
      serve: (part) => addPart(served, part),
    }),
  ])
  const admissions = [profileAdmission, communityAdmission, mainAdmission]
  return {
    served,
    profiles,
    accepted: round.accepted,
    problems: admissions.flatMap((admission) => admission.problems),
    toSetAside: editsToSetAside(round, admissions, served, profiles),
  }
}

/** The present status also counts for an earlier version. A file that is about to replace the pool has no status. */
function networksKnownFor(pool: IpAddressPool, { objects, previous }: Round) {
  if (!pool.spec.nodeNetwork) return []
  const { name } = pool.metadata
  const present = objects.IPAddressPool?.find(
    (some) => some.metadata.name === name && isInNamespace(some, objects.namespace),
  )
  const last = previous.IPAddressPool.get(name)?.draft.networks ?? []
  return [...nodeNetworksOf(present), ...last]
}

function editsToSetAside(
  { previous, objects }: Round,
  admissions: readonly Admission[],
  { echoConflicts }: ServedObjects,
  profiles: ReadonlyMap<string, BfdProfile>,
): ReadonlyMap<string, readonly Problem[]> {
  const profileEdits = new Map<string, readonly Problem[]>()
  for (const [name, message] of echoConflicts) {
    const before = previous.BFDProfile.get(name)?.draft
    const isTurnedOn = before && !before.echoMode && profiles.get(name)?.echoMode
    if (!isTurnedOn) continue
    const ref = { kind: 'BFDProfile', namespace: objects.namespace, name }
    profileEdits.set(refKey(ref), [problemAt(ref, 'spec.echoMode', 'echo-ipv6', message)])
  }
  // The edit of a profile caused the conflicts of its peers. Without that edit the peers stay in service, so set
  // aside the profile alone.
  if (profileEdits.size > 0) return profileEdits
  return new Map(admissions.flatMap((admission) => [...admission.displaced]))
}

/** A rejected ConfigMap leaves the extra configuration as it was. */
function resolveExtras(objects: ConfigObjects, previous?: Accepted): string {
  if (objects.layer2Only) return ''
  const isRejected = (objects.rejected ?? []).some(
    (problem) =>
      problem.kind === 'ConfigMap' &&
      problem.name === 'bgpextras' &&
      problem.namespace === objects.namespace,
  )
  return isRejected ? (previous?.config.extras ?? '') : extrasOf(objects)
}

function assemble({ served, profiles }: RoundResult, extras: string, before?: Config): Config {
  const peers = [...served.peers.values()].map(({ peer }) => peer)
  const pools = [...served.pools.values()].map((pool) => withAds(served, pool))
  // A peer may still use a profile that was deleted.
  const usedProfiles = peers.flatMap(({ bfd }) => (bfd ? [[bfd.name, bfd] as const] : []))
  const bfdProfiles = [...new Map([...usedProfiles, ...profiles]).values()]
  const config: Config = {
    pools: keepList(before?.pools, pools),
    peers: keepList(before?.peers, peers),
    frrConfigurations: keepList(before?.frrConfigurations, [...served.parts.values()]),
    bfdProfiles: keepList(before?.bfdProfiles, bfdProfiles),
    extras,
  }
  return keepIdentity(before, config)
}

function withAds(served: ServedObjects, pool: PoolDraft): Pool {
  const { labels: _labels, ...rest } = pool
  return {
    ...rest,
    bgp: sortedByName([...pool.bgp, ...adsOfPool(served.bgp, pool)]),
    l2: sortedByName([...pool.l2, ...adsOfPool(served.l2, pool)]),
  }
}

/** The list of before when nothing in it changed, else a new list with the unchanged entries of before. */
function keepList<T extends Pick<Labelled, 'name'>>(
  before: readonly T[] = [],
  now: readonly T[],
): readonly T[] {
  const known = new Map(before.map((item) => [item.name, item]))
  const list = sortedByName(now.map((item) => keepIdentity(known.get(item.name), item)))
  return list.length === before.length && list.every((item, i) => item === before[i])
    ? before
    : list
}

const sortedByName = <T extends Pick<Labelled, 'name'>>(list: readonly T[]): T[] =>
  [...list].sort((a, b) => compareText(a.name, b.name))
