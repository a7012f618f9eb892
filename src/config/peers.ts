// Pure. Resolves BGPPeers with their passwords and BFD profiles, and finds peers that cannot share a node: all
// peers of a VRF on one node are neighbors of one FRR router, which has one AS number and one router ID.
import type { SecretObject } from '../api/core.ts'
import { printableWord } from '../api/fields/fields.ts'
import { Secret } from '../api/fields/secret.ts'
import type { Labels } from '../api/fields/selector.ts'
import type { BgpPeer, FrrConfiguration } from '../api/kinds.ts'
import type { BfdProfile, Peer } from './config.ts'
import { didYouMean } from './nearest.ts'
import { type Labelled, namesMatching, nodeSelectorsOf, refOfKind } from './objects.ts'
import { type ObjectRef, type Problem, problemAt, type ResolvedDraft } from './problem.ts'
import { firstWord, shownName } from './quotes.ts'

export interface PeerDraft {
  readonly peer: Peer
  /** Name of the Secret that contains the password. */
  readonly passwordFrom?: string
}

export interface PeerReferences {
  readonly secrets: ReadonlyMap<string, SecretObject>
  readonly profiles: ReadonlyMap<string, BfdProfile>
  /** The namespace of these profiles. */
  readonly namespace: string
}

/** `last`: the accepted draft of the same peer. It stands in for a Secret or profile that no longer exists. */
export function resolvePeer(
  { metadata, spec }: BgpPeer,
  references: PeerReferences,
  last?: PeerDraft,
): ResolvedDraft<PeerDraft> {
  const ref = refOfKind({ metadata }, 'BGPPeer')
  const password = resolvePassword(ref, spec, references.secrets, last)
  const bfd = resolveBfd(ref, spec.bfdProfile, references, last)
  const problems = [...password.problems, ...bfd.problems]
  if (!password.value || !bfd.value) return { problems }
  const { password: _written, passwordSecret: _secret, bfdProfile: _profile, ...rest } = spec
  const { text, from } = password.value
  const peer: Peer = {
    ...rest,
    name: metadata.name,
    ...(metadata.uid === undefined ? {} : { uid: metadata.uid }),
    ...(text ? { password: text } : {}),
    ...(bfd.value.profile ? { bfd: bfd.value.profile } : {}),
  }
  return { value: { peer, ...(from === undefined ? {} : { passwordFrom: from }) }, problems }
}

interface Password {
  readonly text?: Secret | undefined
  readonly from?: string
}

function resolvePassword(
  ref: ObjectRef,
  spec: BgpPeer['spec'],
  secrets: PeerReferences['secrets'],
  last?: PeerDraft,
): ResolvedDraft<Password> {
  const named = spec.passwordSecret?.name
  if (named) return fromNamedSecret(ref, named, secrets, last)
  const written = spec.password
  if (!written) return { value: {}, problems: [] }
  const name = written.reveal()
  const held = secrets.get(name)?.password
  if (held) return checked(ref, 'spec.password', name, held, last)
  // `spec.password` is a Secret's name or the password itself. After the Secret is deleted, its name must not
  // become the password.
  if (last?.passwordFrom !== name) return { value: { text: written }, problems: [] }
  return missing(ref, 'spec.password', name, secrets, last)
}

function fromNamedSecret(
  ref: ObjectRef,
  name: string,
  secrets: PeerReferences['secrets'],
  last?: PeerDraft,
): ResolvedDraft<Password> {
  const path = 'spec.passwordSecret'
  const secret = secrets.get(name)
  if (!secret) return missing(ref, path, name, secrets, last)
  const held = secret.password
  if (secret.type !== 'kubernetes.io/basic-auth') {
    const message = `Secret "${name}" is of type "${secret.type}"; it must be kubernetes.io/basic-auth`
    return kept(name, last, problemAt(ref, path, 'wrong-secret-type', message))
  }
  if (secret.encryptedBy !== undefined) {
    const message = `Secret "${name}" is encrypted by ${secret.encryptedBy}; its password is known only in the cluster`
    return kept(name, last, problemAt(ref, path, 'encrypted-secret', message))
  }
  if (!held) {
    const message = `Secret "${name}" has no key "password"`
    return kept(name, last, problemAt(ref, path, 'missing-secret-key', message))
  }
  return checked(ref, path, name, held, last)
}

/** The password must fit on one line of FRR's configuration. Until it does, the last one stays in use. */
function checked(
  ref: ObjectRef,
  path: string,
  name: string,
  held: Secret,
  last?: PeerDraft,
): ResolvedDraft<Password> {
  const text = held.reveal()
  if (text === '') return { value: { from: name }, problems: [] }
  const issue = printableWord('the password', 80).safeParse(text).error?.issues[0]
  if (!issue) return { value: { text: new Secret(text), from: name }, problems: [] }
  const hint = text.endsWith('\n')
    ? '; it ends with a line break, write it with printf or echo -n'
    : ''
  const message = `Secret "${name}": ${issue.message}${hint}`
  return kept(name, last, problemAt(ref, path, 'invalid-password', message))
}

function missing(
  ref: ObjectRef,
  path: string,
  name: string,
  secrets: PeerReferences['secrets'],
  last?: PeerDraft,
): ResolvedDraft<Password> {
  const others = [...secrets.values()].filter(({ password }) => password)
  const remedy =
    didYouMean(
      name,
      others.map(({ metadata }) => metadata.name),
    ) || '; create it'
  const message = `Secret "${shownName(name)}" with the key "password" does not exist in namespace ${ref.namespace}${remedy}`
  const problem = problemAt(ref, path, 'missing-secret', message)
  return kept(name, last, { ...problem, transient: true })
}

/** The session keeps the last password of the same Secret. */
function kept(
  name: string,
  last: PeerDraft | undefined,
  problem: Problem,
): ResolvedDraft<Password> {
  if (last?.passwordFrom !== name) return { problems: [problem] }
  return { value: { text: last.peer.password, from: name }, problems: [problem] }
}

function resolveBfd(
  ref: ObjectRef,
  name: string | undefined,
  { profiles, namespace }: PeerReferences,
  last?: PeerDraft,
): ResolvedDraft<{ profile?: BfdProfile }> {
  if (!name) return { value: {}, problems: [] }
  const profile = profiles.get(name)
  if (profile) return { value: { profile }, problems: [] }
  const remedy = didYouMean(name, [...profiles.keys()]) || '; create it'
  const message = `BFDProfile "${firstWord(name)}" does not exist in namespace ${namespace}${remedy}`
  const problem: Problem = {
    ...problemAt(ref, 'spec.bfdProfile', 'unknown-bfd-profile', message),
    transient: true,
  }
  const before = last?.peer.bfd
  return before?.name === name
    ? { value: { profile: before }, problems: [problem] }
    : { problems: [problem] }
}

export interface PeersByNode {
  /** By node and VRF: the first peer, which decides AS number and router ID of the FRR router. */
  readonly routers: Map<string, Peer>
  /** By node, VRF and address or interface of the neighbor. */
  readonly sessions: Map<string, Peer>
}

export const emptyPeersByNode = (): PeersByNode => ({ routers: new Map(), sessions: new Map() })

/**
 * Stands in for Nodes where none is known, as in a folder of configuration. There is a node without labels, and one with
 * the labels of each selector, so peers of different racks do not meet.
 */
export function imaginedNodes(
  objects: readonly (BgpPeer | FrrConfiguration)[],
): readonly Labelled[] {
  const selectors = objects.flatMap(nodeSelectorsOf)
  const places = selectors.map(({ requirements }) => {
    const needed = requirements.filter(
      ({ operator }) => operator !== 'NotIn' && operator !== 'DoesNotExist',
    )
    return Object.fromEntries(needed.map(({ key, values }) => [key, values[0] ?? '']))
  })
  return [{}, ...places].map((labels) => ({ name: imaginedName(labels), labels }))
}

/** Empty, or with an equals sign, which no name of a Node has. */
const imaginedName = (labels: Labels): string =>
  Object.entries(labels)
    .map((pair) => pair.join('='))
    .join()

function placeOf(node: string): string {
  if (node === '') return ''
  return node.includes('=') ? ` on nodes with ${node}` : ` on node ${node}`
}

const nodesOf = (peer: Peer, nodes: readonly Labelled[]): Iterable<string> =>
  namesMatching(peer.nodeSelectors, nodes)

const farEnd = (peer: Peer) => peer.peerAddress?.text ?? peer.interface ?? ''
const routerKey = (node: string, peer: Peer) => `${node} ${peer.vrf ?? ''}`
const sessionKey = (node: string, peer: Peer) => `${routerKey(node, peer)} ${farEnd(peer)}`

export function addToNodes(places: PeersByNode, peer: Peer, nodes: readonly Labelled[]): void {
  for (const node of nodesOf(peer, nodes)) {
    if (!places.routers.has(routerKey(node, peer))) places.routers.set(routerKey(node, peer), peer)
    places.sessions.set(sessionKey(node, peer), peer)
  }
}

/** Reports each broken rule once, for the first node that breaks it. */
export function peerConflictsOnNodes(
  places: PeersByNode,
  peer: Peer,
  ref: ObjectRef,
  nodes: readonly Labelled[],
): Problem[] {
  const found = new Map<string, Problem>()
  const say = (path: string, code: string, message: string) => {
    if (!found.has(code)) found.set(code, problemAt(ref, path, code, message))
  }
  for (const node of nodesOf(peer, nodes)) {
    const where = `${placeOf(node)}${peer.vrf ? ` in VRF ${peer.vrf}` : ''}`
    const twin = places.sessions.get(sessionKey(node, peer))
    const router = places.routers.get(routerKey(node, peer))
    if (twin) {
      const path = peer.peerAddress ? 'spec.peerAddress' : 'spec.interface'
      // FRR names a neighbor by its address alone.
      const remedy =
        peer.filledFor?.link === twin.filledFor?.link
          ? 'choose other nodes or remove one of them'
          : 'FRR takes a link-local address on one interface only, so use unnumbered peers with spec.interface'
      say(
        path,
        'duplicate',
        `peer ${farEnd(peer)} already exists${where}: BGPPeer "${twin.name}"; ${remedy}`,
      )
    }
    if (router && router.routerID?.text !== peer.routerID?.text) {
      say(
        'spec.routerID',
        'router-id-conflict',
        `routerID ${printId(peer)} differs from ${printId(router)} of BGPPeer "${router.name}"${where}; a router has one ID`,
      )
    }
    if (router && router.myASN !== peer.myASN) {
      say(
        'spec.myASN',
        'asn-conflict',
        `myASN ${peer.myASN} differs from ${router.myASN} of BGPPeer "${router.name}"${where}; a router has one AS number, use localASN to show this neighbor another one`,
      )
    }
  }
  return [...found.values()]
}

const printId = (peer: Peer) => peer.routerID?.text ?? '(not set)'
