// Pure. Finds what is allowed and probably not meant: names and selectors of configuration objects that match nothing,
// and neighbors that FRR cannot reach. `resolve.ts` finds the problems. A remark never takes an object out of service.

import { type Labels, matches, matchesAny, type Selector } from '../api/fields/selector.ts'
import type { FrrConfiguration, ObjectsByKind } from '../api/kinds.ts'
import { nodeNetworksOf } from '../api/specs/node-network.ts'
import { type Address, parseAddress } from '../net/address.ts'
import { prefix as cidr, contains, isLinkLocal, overlaps, type Prefix } from '../net/prefix.ts'
import { remarksOnNeighbors } from './frr-configurations/remarks.ts'
import { isOfMetalLB, unservedFields } from './frr-configurations/resolve.ts'
import { loopbackPeers } from './loopback-peers.ts'
import { didYouMean, nearest } from './nearest.ts'
import {
  type ConfigObjects,
  homeNamespaceOf,
  isInNamespace,
  nodeSelectorsOf,
  OWN_KINDS,
  type OwnKind,
  refOfKind,
} from './objects.ts'
import { compareProblems, type Problem, type Severity } from './problem.ts'
import { warningsOnTexts } from './raw-text/admission.ts'
import { problemsOfReferences } from './raw-text/references.ts'
import { writtenTexts } from './raw-text/texts.ts'

type Remark = Pick<Problem, 'path' | 'code' | 'message'> & { readonly severity: Severity }

/** Sorted by object and field. An entry without severity is about a raw text that FRR will reject. */
export function remarksOn(objects: ConfigObjects): Problem[] {
  const known = knownObjects(objects)
  const remarksOfKind = <Kind extends OwnKind>(kind: Kind): Problem[] =>
    ownObjects(objects, kind).flatMap((object) =>
      (REMARKS[kind]?.(object, known) ?? []).map((remark) => ({
        ...refOfKind(object, kind),
        ...remark,
      })),
    )
  return [
    ...OWN_KINDS.flatMap(remarksOfKind),
    ...problemsOfReferences(objects),
    ...warningsOnTexts(objects),
    ...loopbackPeers(objects),
  ].sort(compareProblems)
}

function remarksOnPart(object: FrrConfiguration): Remark[] {
  if (isOfMetalLB(object)) {
    const message =
      "MetalLB's speaker wrote this for its own node; Ferrule ignores it, and reads BGPPeers and Services itself"
    return [remark('of-metallb', '', message, 'note')]
  }
  return unservedFields(object).map(({ path, message }) => remark('unsupported', path, message))
}

/** Such a route stays when its Service has no endpoints, so its traffic is lost there. */
const prefixesOfPools = (
  { spec }: FrrConfiguration,
  addresses: KnownObjects['addresses'],
): Remark[] =>
  spec.bgp.routers.flatMap(({ prefixes }, at) =>
    prefixes.flatMap((prefix, index) => {
      const owner = addresses.find((address) => overlaps(address.prefix, prefix))
      if (!owner) return []
      const message = `${prefix.text} has addresses of pool "${owner.pool}"; the node announces it even when no Service has endpoints there`
      return [remark('prefix-of-pool', `spec.bgp.routers[${at}].prefixes[${index}]`, message)]
    }),
  )

/** Unspecified, multicast and broadcast. FRR does connect to 169.254.0.0/16. */
const NO_ROUTER = ['0.0.0.0/32', '::/128', '224.0.0.0/4', 'ff00::/8', '255.255.255.255/32'].map(
  cidr,
)

export const isOfNoRouter = (at: Address): boolean => NO_ROUTER.some((range) => contains(range, at))

function unreachable(path: string, at: Address | undefined, known: KnownObjects): Remark[] {
  if (!at) return []
  if (isOfNoRouter(at)) {
    const message = `${at.text} is not the address of one router, so the session stays down`
    return [remark('unreachable-peer', path, message)]
  }
  if (!isLinkLocal(at) || known.withLink.has(at.text)) return []
  const message = `${at.text} is link-local, so FRR does not know its link, and the session stays down; set interface instead of an address`
  return [remark('link-local-peer', path, message)]
}

const unreachableNeighbors = ({ spec }: FrrConfiguration, known: KnownObjects): Remark[] =>
  spec.bgp.routers.flatMap(({ neighbors }, at) =>
    neighbors.flatMap(({ address }, index) =>
      unreachable(`spec.bgp.routers[${at}].neighbors[${index}].address`, address, known),
    ),
  )

function neighborsWithLink(objects: ConfigObjects): Set<string> {
  const texts = writtenTexts(objects).map(({ text }) => text)
  const lines = texts.join('\n').matchAll(/neighbor +(\S+) +interface /g)
  return new Set(lines.flatMap(([, name = '']) => [parseAddress(name)?.text ?? name]))
}

/** A field of a BGPPeer that MetalLB reads only when it runs FRR itself. */
const newlyUsed = (path: string, what: string): Remark =>
  remark(
    'ignored-by-metallb',
    path,
    `MetalLB ignores this field when it runs with frr-k8s, and Ferrule uses it; check that the neighbor accepts this ${what}`,
  )

const REMARKS: {
  readonly [Kind in OwnKind]?: (object: ObjectsByKind[Kind], known: KnownObjects) => Remark[]
} = {
  BGPPeer: ({ spec }, known) => [
    ...unmatched(known.nodes, 'spec.nodeSelectors', spec.nodeSelectors),
    ...unreachable('spec.peerAddress', spec.peerAddress, known),
    ...(known.hasFrrK8s && spec.sourceAddress ? [newlyUsed('spec.sourceAddress', 'address')] : []),
    ...(known.hasFrrK8s && spec.localASN ? [newlyUsed('spec.localASN', 'AS number')] : []),
  ],
  BGPAdvertisement: ({ spec }, known) => {
    const found = [
      ...remarksOnAdvertisement(spec, known),
      ...unknownNames(known.peers, 'spec.peers', spec.peers),
    ]
    return found.length > 0 ? found : unheard(spec, known)
  },
  FRRConfiguration: (object, known) => [
    ...unmatched(known.nodes, 'spec.nodeSelector', nodeSelectorsOf(object)),
    ...remarksOnPart(object),
    ...(isOfMetalLB(object) ? [] : prefixesOfPools(object, known.addresses)),
    ...(isOfMetalLB(object) ? [] : unreachableNeighbors(object, known)),
    ...(isOfMetalLB(object) ? [] : remarksOnNeighbors(object, known.bgpPeers, known.nodes.objects)),
  ],
  L2Advertisement: ({ spec }, known) => [
    ...remarksOnAdvertisement(spec, known),
    // Without a preferred node, another one answers.
    ...asNotes(
      spec.preferredNodeSelectors.flatMap(({ preference }, at) =>
        unmatched(known.nodes, `spec.preferredNodeSelectors[${at}].preference`, [preference]),
      ),
    ),
  ],
  IPAddressPool: ({ metadata, spec, ...status }, known) => [
    ...(spec.nodeNetwork ? nodeNetworksOf(status) : []).flatMap(({ message }) =>
      message ? remark(NODE_NETWORK, 'spec.nodeNetwork', message) : [],
    ),
    ...unmatched(
      known.nodes,
      'spec.nodeNetwork.nodeSelectors',
      spec.nodeNetwork?.nodeSelectors ?? [],
    ),
    ...notAnnounced({ name: metadata.name, labels: metadata.labels }, known),
    // A namespace often comes later than its pool, and a folder rarely has all of them.
    ...asNotes([
      ...unknownNames(
        known.namespaces,
        'spec.serviceAllocation.namespaces',
        known.namespaces.objects.length > 0 ? (spec.serviceAllocation?.namespaces ?? []) : [],
      ),
      ...unmatched(
        known.namespaces,
        'spec.serviceAllocation.namespaceSelectors',
        spec.serviceAllocation?.namespaceSelectors ?? [],
      ),
    ]),
  ],
}

const asNotes = (remarks: readonly Remark[]): Remark[] =>
  remarks.map((remark) => ({ ...remark, severity: 'note' }))

interface KnownObject {
  readonly name: string
  readonly labels: Labels
  /** Only of a BGPPeer. */
  readonly nodeSelectors?: readonly Selector[]
}

interface KnownOfKind {
  /** Their name in a sentence. */
  readonly noun: string
  readonly objects: readonly KnownObject[]
  /** Includes objects with a mistake, whose labels are not known. */
  readonly names: ReadonlySet<string>
  readonly hasRejected: boolean
}

type Advertisement = ObjectsByKind['BGPAdvertisement' | 'L2Advertisement']['spec']

interface KnownObjects {
  readonly pools: KnownOfKind
  readonly addresses: readonly { readonly pool: string; readonly prefix: Prefix }[]
  readonly legacyPools: ReadonlySet<string>
  readonly peers: KnownOfKind
  readonly bgpPeers: readonly ObjectsByKind['BGPPeer'][]
  readonly nodes: KnownOfKind
  readonly namespaces: KnownOfKind
  /** Whether MetalLB runs with frr-k8s on a node of this cluster, or did. */
  readonly hasFrrK8s: boolean
  /** Neighbors for which users have added `neighbor ADDRESS interface NAME`. With it, FRR 10 reaches a link-local one. */
  readonly withLink: ReadonlySet<string>
  /** Undefined when one of them has a mistake. */
  readonly advertisements: readonly Advertisement[] | undefined
}

const ownObjects = <Kind extends OwnKind>(objects: ConfigObjects, kind: Kind) =>
  ((objects[kind] ?? []) as readonly ObjectsByKind[Kind][]).filter((object) =>
    isInNamespace(object, homeNamespaceOf(kind, objects)),
  )

function knownObjects(objects: ConfigObjects): KnownObjects {
  const rejected = Map.groupBy(objects.rejected ?? [], ({ kind }) => kind)
  const of = (noun: string, kind: string, list: readonly KnownObject[]): KnownOfKind => {
    const wrong = rejected.get(kind) ?? []
    const names = new Set([...list, ...wrong].map(({ name }) => name))
    return { noun, objects: list, names, hasRejected: wrong.length > 0 }
  }
  const plain = ({ metadata }: { readonly metadata: KnownObject }) => metadata
  const peers = ownObjects(objects, 'BGPPeer')
  const isWhole = !rejected.has('BGPAdvertisement') && !rejected.has('L2Advertisement')
  const ads = [
    ...ownObjects(objects, 'BGPAdvertisement'),
    ...ownObjects(objects, 'L2Advertisement'),
  ]
  return {
    pools: of('pool', 'IPAddressPool', ownObjects(objects, 'IPAddressPool').map(plain)),
    addresses: ownObjects(objects, 'IPAddressPool').flatMap(({ metadata, spec }) =>
      (spec.addresses ?? []).flatMap(({ prefixes }) =>
        prefixes.map((prefix) => ({ pool: metadata.name, prefix })),
      ),
    ),
    legacyPools: new Set(ownObjects(objects, 'AddressPool').map(({ metadata }) => metadata.name)),
    peers: of(
      'BGPPeer',
      'BGPPeer',
      peers.map(({ metadata, spec: { nodeSelectors } }) => ({ ...metadata, nodeSelectors })),
    ),
    bgpPeers: peers,
    nodes: of('Node', 'Node', (objects.Node ?? []).map(plain)),
    namespaces: of('Namespace', 'Namespace', (objects.Namespace ?? []).map(plain)),
    hasFrrK8s: ownObjects(objects, 'FRRConfiguration').some(isOfMetalLB),
    withLink: neighborsWithLink(objects),
    advertisements: isWhole ? ads.map(({ spec }) => spec) : undefined,
  }
}

function remarksOnAdvertisement(spec: Advertisement, known: KnownObjects): Remark[] {
  const { pools, legacyPools, nodes } = known
  const others = spec.ipAddressPools.map((name) => (legacyPools.has(name) ? '' : name))
  return [
    ...spec.ipAddressPools.flatMap((name, at) =>
      legacyPools.has(name)
        ? [remark('legacy-pool', `spec.ipAddressPools[${at}]`, ofLegacyPool(name))]
        : [],
    ),
    ...unknownNames(pools, 'spec.ipAddressPools', others),
    ...unmatched(pools, 'spec.ipAddressPoolSelectors', spec.ipAddressPoolSelectors),
    ...unmatched(nodes, 'spec.nodeSelectors', spec.nodeSelectors),
  ]
}

const ofLegacyPool = (name: string) =>
  `"${name}" is an AddressPool, which has its own advertisements; this one does not apply to it`

const remark = (
  code: string,
  path: string,
  message: string,
  severity: Severity = 'warning',
): Remark => ({ severity, code, path, message })

/** Nobody reads more of them, and the search for the nearest name costs time. */
const UNKNOWN_MAX = 20

/** Where no object of the kind is known, they are probably elsewhere, so that is a note. */
function unknownNames(
  { noun, names }: KnownOfKind,
  path: string,
  written: readonly string[],
): Remark[] {
  const severity = names.size > 0 ? 'warning' : 'note'
  return written
    .map((name, at) => ({ name, path: `${path}[${at}]` }))
    .filter(({ name }) => name !== '' && !names.has(name))
    .slice(0, UNKNOWN_MAX)
    .map(({ name, path }) => {
      const message = `there is no ${noun} "${name}"${didYouMean(name, [...names])}`
      return remark('unknown-name', path, message, severity)
    })
}

/** One selector that matches nothing beside another that does may be meant for later. */
function unmatched(known: KnownOfKind, path: string, selectors: readonly Selector[]): Remark[] {
  const { noun, objects, hasRejected } = known
  if (objects.length === 0 || hasRejected) return []
  const isUseful = selectors.map((selector) =>
    objects.some(({ labels }) => matches(selector, labels)),
  )
  const severity = isUseful.includes(true) ? 'note' : 'warning'
  return selectors.flatMap((selector, at) => {
    if (isUseful[at]) return []
    const message = `no ${noun} has the labels ${selector.text}${nearestLabel(selector, objects)}`
    const place = path.endsWith('s') ? `${path}[${at}]` : path
    return [remark('selects-nothing', place, message, severity)]
  })
}

/** The label that the user probably meant by the first one that no object has. */
function nearestLabel({ requirements }: Selector, objects: readonly KnownObject[]): string {
  const missing = requirements.find(
    (requirement) =>
      !objects.some(({ labels }) => matches({ requirements: [requirement], text: '' }, labels)),
  )
  if (!missing || missing.operator === 'NotIn' || missing.operator === 'DoesNotExist') return ''
  const { key, values } = missing
  const present = new Set(objects.flatMap(({ labels }) => labels[key] ?? []))
  if (present.size === 0) {
    return didYouMean(key, [...new Set(objects.flatMap(({ labels }) => Object.keys(labels)))])
  }
  const guess = nearest(values[0] ?? '', [...present])
  return guess === undefined ? '' : `; did you mean ${key}=${guess}?`
}

/** A BGPAdvertisement whose nodes have no session with any of its peers. */
function unheard(
  { peers, nodeSelectors }: ObjectsByKind['BGPAdvertisement']['spec'],
  known: KnownObjects,
): Remark[] {
  const { objects, hasRejected } = known.peers
  if (hasRejected) return []
  if (objects.length === 0) {
    return [remark('no-peer', '', 'there is no BGPPeer, so no router gets these routes', 'note')]
  }
  const meant = objects.filter(({ name }) => peers.length === 0 || peers.includes(name))
  const nodes = known.nodes.objects.filter(({ labels }) => matchesAny(nodeSelectors, labels))
  const isHeard = nodes.some(({ labels }) =>
    meant.some((peer) => matchesAny(peer.nodeSelectors ?? [], labels)),
  )
  if (nodes.length === 0 || isHeard) return []
  const message =
    'no node of this advertisement has a session with one of its peers; compare the nodeSelectors'
  return [remark('no-peer', 'spec.nodeSelectors', message)]
}

function notAnnounced(pool: KnownObject, { advertisements }: KnownObjects): Remark[] {
  const isSelected = (ad: Advertisement) =>
    (ad.ipAddressPools.length === 0 && ad.ipAddressPoolSelectors.length === 0) ||
    ad.ipAddressPools.includes(pool.name) ||
    ad.ipAddressPoolSelectors.some((selector) => matches(selector, pool.labels))
  // Without any advertisement, another program may announce the addresses.
  if (!advertisements?.length || advertisements.some(isSelected)) return []
  const message =
    'no BGPAdvertisement or L2Advertisement selects this pool, so nothing announces its addresses'
  return [remark(NOT_ANNOUNCED, '', message)]
}

/** The mistake, if there is one, is in another object. */
export const NOT_ANNOUNCED = 'not-announced'

/** The pool may be in a network that no longer works, although its Services count as announced. */
export const NODE_NETWORK = 'node-network'
