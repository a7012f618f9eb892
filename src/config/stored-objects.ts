// Pure. The last accepted version of every configuration object, in the API's own form, so that a speaker can serve it
// again after a restart. Every later version of Ferrule reads that form, too. The Secret, BFDProfile or Community that an object
// names may be deleted, so the values in use are stored as such an object.

import type { ApiObject } from '../api/fields/fields.ts'
import { type Labels, matchesAny } from '../api/fields/selector.ts'
import { type AnyObject, GROUP, type RawObject } from '../api/kinds.ts'
import type { CommunityValue } from '../api/specs/community.ts'
import { FilledFor } from '../api/specs/from-node.ts'
import type { Accepted } from './acceptance.ts'
import { addCommunity, noCommunityNames, resolveCommunities } from './communities.ts'
import { sessionsOfFrrConfiguration } from './frr-configurations/resolve.ts'
import { sameValue } from './incremental/same.ts'
import { parseFilled } from './node-values.ts'
import { type ConfigObjects, nodeSelectorsOf, OWN_KINDS, refOfKind } from './objects.ts'
import { parseObject, refOf, writtenSpec } from './parse.ts'
import type { PeerDraft } from './peers.ts'
import { type ObjectRef, refKey } from './problem.ts'
import { acceptAll } from './resolve.ts'
import { withoutUnknownFields } from './unknown-fields.ts'

/** Leaves out the objects that only other nodes use, if they may have a password. A raw text may have one anywhere. */
export function objectsOfNode({ objects, config }: Accepted, labels: Labels): Accepted {
  const isOwn = (object: Parameters<typeof nodeSelectorsOf>[0]) =>
    matchesAny(nodeSelectorsOf(object), labels)
  // A peer that is left out counts as new after a restart.
  // The other peers stay, so that a conflict with one of them has the same winner after a restart.
  const peers = [...objects.BGPPeer].filter(
    ([, { object, draft }]) => isOwn(object) || !draft.peer.password,
  )
  const parts = [...objects.FRRConfiguration].filter(([, { object }]) => isOwn(object))
  return {
    objects: { ...objects, BGPPeer: new Map(peers), FRRConfiguration: new Map(parts) },
    config,
  }
}

/** The objects contain passwords. */
export function storedObjectsOf({ objects, config }: Accepted, namespace: string): RawObject[] {
  const stored = new Map<string, RawObject>()
  const store = (object: RawObject): void => {
    const key = refKey(refOf(object))
    if (!stored.has(key)) stored.set(key, object)
  }
  const make = (apiVersion: string, kind: string, name: string, content: object): void =>
    store({ apiVersion, kind, metadata: { name, namespace }, ...content })
  const names = noCommunityNames()
  for (const { draft } of objects.Community.values()) addCommunity(names, draft)
  /** If a name has vanished, or FRR rejects its new values, a Community of its own keeps the values that the routes carry. */
  const lasting = (name: string, written: readonly string[], inUse: readonly CommunityValue[]) => {
    const at = { ref: { kind: 'Community', namespace, name }, path: '' }
    const { values, problems } = resolveCommunities(names, at, written)
    if (problems.length === 0 && sameValue(values, inUse)) return written
    const communities = inUse.map(({ kind, text }, index) => ({
      name: `${name}/${index}`,
      value: kind === 'large' ? `large:${text}` : text,
    }))
    make(`${GROUP}/v1beta1`, 'Community', name, { spec: { communities } })
    return [name]
  }

  for (const { object, draft } of objects.BGPAdvertisement.values()) {
    const { metadata, spec } = object
    const communities = lasting(`of ${metadata.name}`, spec.communities, draft.ad.communities)
    store(rawOf(object, { communities }))
  }
  for (const { object, draft } of objects.AddressPool.values()) {
    const bgpAdvertisements = object.spec.bgpAdvertisements.map((ad, index) => {
      // The draft lacks an advertisement that FRR rejects.
      const inUse = draft.bgp.find(({ name }) => name === `${draft.name}[${index}]`)
      if (!inUse) return ad
      return { ...ad, communities: lasting(`of ${inUse.name}`, ad.communities, inUse.communities) }
    })
    store(rawOf(object, { bgpAdvertisements }))
  }
  for (const { object, draft } of objects.FRRConfiguration.values()) {
    const { priority, text: rawConfig } = draft.raw
    // FRR may run an earlier raw text beside the present sessions.
    if (rawConfig !== object.spec.raw.rawConfig)
      store(rawOf(object, { raw: { priority, rawConfig } }))
  }
  for (const { object } of objects.BGPPeer.values()) {
    const { filledFor } = object.spec
    // The spec has the values of this node, so they outlast a route that is gone and a label with a mistake.
    if (filledFor) store({ ...rawOf(object), ...{ filledFor } })
  }
  for (const { object, draft } of objects.IPAddressPool.values()) {
    if (draft.networks) store({ ...rawOf(object), ...{ status: { nodeNetworks: draft.networks } } })
  }
  for (const kind of OWN_KINDS) {
    for (const { object } of objects[kind].values()) store(rawOf(object))
  }
  /** A Secret is in the namespace of the object that names it. */
  const storeReferences = (
    { peer: { bfd, password }, passwordFrom }: PeerDraft,
    { metadata }: Pick<AnyObject, 'metadata'>,
  ): void => {
    // A name with a slash is a profile within a FRRConfiguration.
    if (bfd && !bfd.name.includes('/')) {
      const { name, ...spec } = bfd
      make(`${GROUP}/v1beta1`, 'BFDProfile', name, { spec })
    }
    if (passwordFrom !== undefined) {
      const secret = {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: { name: passwordFrom, namespace: metadata.namespace ?? namespace },
        type: 'kubernetes.io/basic-auth',
        stringData: { password: password?.reveal() ?? '' },
      }
      store(secret)
    }
  }
  for (const { object, draft } of objects.BGPPeer.values()) storeReferences(draft, object)
  for (const { object, draft } of objects.FRRConfiguration.values()) {
    for (const session of sessionsOfFrrConfiguration(draft)) storeReferences(session, object)
  }
  const { extras } = config
  if (extras !== '') make('v1', 'ConfigMap', 'bgpextras', { data: { extras } })
  return [...stored.values()]
}

/** Leaves out objects that this version does not accept, and fields that a later version has written. */
export function parseStored(stored: readonly RawObject[], namespace: string): ConfigObjects {
  const objects = stored.map(withoutUnknownFields).flatMap((raw) => {
    const filledFor = FilledFor.safeParse((raw as { filledFor?: unknown }).filledFor).data
    const parsed = filledFor ? parseFilled(raw, filledFor, namespace) : parseObject(raw, namespace)
    return 'object' in parsed ? [parsed.object] : []
  })
  return { ...Object.groupBy(objects, ({ kind }) => kind), namespace } as ConfigObjects
}

/**
 * True when the Namespace has another uid, or when no object has a stored uid. The objects also tell when the uid of the Namespace
 * was not stored, and when Ferrule was installed again in the same Namespace. Objects of a folder rarely have uids, and then tell nothing.
 */
export function isOfOtherCluster(
  stored: readonly RawObject[],
  storedNamespaceUid: string | undefined,
  found: ConfigObjects,
): boolean {
  const home = found.Namespace?.find(({ metadata }) => metadata.name === found.namespace)
  const namespaceUid = home?.metadata.uid
  if (namespaceUid && storedNamespaceUid && namespaceUid !== storedNamespaceUid) return true
  const storedUids = new Set(stored.map(({ metadata }) => (metadata as { uid?: string }).uid))
  const uids = OWN_KINDS.flatMap((kind) => (found[kind] ?? []).map(({ metadata }) => metadata.uid))
  const isUnknown = (uid?: string) => uid !== undefined && !storedUids.has(uid)
  return stored.length > 0 && uids.length > 0 && uids.every(isUnknown)
}

/** The last process had accepted these. Selectors refer to the nodes and namespaces of now. */
export function acceptedBefore(
  stored: ConfigObjects,
  { Node = [], Namespace = [], frrk8sNamespace }: ConfigObjects,
): Accepted {
  return acceptAll({ ...stored, Node, Namespace, frrk8sNamespace })
}

/** Adds the stored objects that the source cannot read at the moment. Returns the same `found` when there is none. */
export function withUnread(
  found: ConfigObjects,
  stored: ConfigObjects,
  isUnread: (ref: ObjectRef) => boolean,
): ConfigObjects {
  const kinds = [...OWN_KINDS, 'Secret', 'ConfigMap'] as const
  const lists = kinds.flatMap((kind) => {
    const present: readonly AnyObject[] = found[kind] ?? []
    const keys = new Set(present.map((object) => refKey(refOfKind(object, kind))))
    const absent: readonly AnyObject[] = stored[kind] ?? []
    const unread = absent.filter((object) => {
      const ref = refOfKind(object, kind)
      return !keys.has(refKey(ref)) && isUnread(ref)
    })
    return unread.length > 0 ? [[kind, [...present, ...unread]] as const] : []
  })
  return lists.length > 0 ? { ...found, ...Object.fromEntries(lists) } : found
}

function rawOf(object: ApiObject<unknown>, edits: object = {}): RawObject {
  const { apiVersion, kind, metadata } = object
  const { name, namespace = '', labels, uid, creationTimestamp } = metadata
  const raw = {
    apiVersion,
    kind,
    metadata: { name, namespace, labels, uid, creationTimestamp },
    spec: { ...writtenSpec(object), ...edits },
  }
  return raw
}
