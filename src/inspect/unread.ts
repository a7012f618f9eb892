// Pure. The answer of a command when the user may not read some kinds of a cluster: a sentence about what is
// unknown, and placeholders for the missing objects, so that the rest of the answer is still right.
import { SERVICE_NAME_LABEL } from '../api/annotations.ts'
import { Secret } from '../api/fields/secret.ts'
import type { AnyObject, BgpPeer, FrrConfiguration } from '../api/kinds.ts'
import type { FrrNeighbor } from '../api/specs/frr-configuration.ts'
import { refOf } from '../config/parse.ts'
import type { Problem } from '../config/problem.ts'
import { RESOURCES, type ServedKind } from '../kube/client/resources.ts'
import type { ObjectChange } from '../kube/source.ts'

export interface UnreadKind {
  readonly kind: ServedKind
  /** The namespace of a Secret. */
  readonly namespace: string
  /** 403: the permission is missing. 404: the kind is not installed. */
  readonly status: number
  /** The API server's words. */
  readonly message: string
  /** The one namespace in which the kind could be read. */
  readonly readIn?: string
}

/** Replaces a password in FRR's configuration. FRR takes one word there, and no real password is this word. */
export const NOT_READABLE = '<not-readable>'

const UNKNOWN: { readonly [Kind in ServedKind]?: string } = {
  Secret: `the passwords in Secrets are unknown, and so is whether the Secrets exist; ${NOT_READABLE} stands for each`,
  EndpointSlice:
    'endpoints are unknown; every Service counts as having a ready endpoint on every node',
  Namespace:
    'the labels of namespaces are unknown; a pool that selects namespaces by label seems to select none',
  Node: 'nodes and their labels are unknown; a selector for nodes seems to select none, and two peers with one address seem to be on one node',
  ConfigMap: 'the FRR configuration that the ConfigMap bgpextras adds is unknown',
  Service: 'Services are unknown; an address that seems free may be in use',
}
const TREATED_AS_NONE = 'the objects of this kind are unknown; the answer is as if there were none'

/** A problem in the same form in which the components report a missing permission. */
export function problemOf({ kind, status, message, readIn }: UnreadKind): Problem {
  const ref = { kind: 'API', namespace: '', name: RESOURCES[kind].plural, path: '' }
  if (status === 404) {
    return { ...ref, code: 'not-served', message: `this kind is not installed (${message})` }
  }
  const where = readIn === undefined ? '' : `outside of namespace ${readIn} `
  return {
    ...ref,
    code: 'forbidden',
    message: `${where}${UNKNOWN[kind] ?? TREATED_AS_NONE} (${message})`,
  }
}

export const isUnread = (problem: Problem): boolean => problem.kind === 'API'

/** Placeholders for the objects that could not be read. `node` is the node that the user asks about. */
export function placeholdersFor(
  unread: readonly UnreadKind[],
  changes: readonly ObjectChange[],
  node: string,
): ObjectChange[] {
  const objects = changes.flatMap(({ object }) => (object ? [object] : []))
  return unread
    .flatMap((kind) => placeholdersOfKind(kind, objects, node))
    .map((object) => ({ ref: refOf(object), object }))
}

function placeholdersOfKind(
  { kind, namespace, status, readIn }: UnreadKind,
  objects: readonly AnyObject[],
  node: string,
): AnyObject[] {
  if (status !== 403) return []
  const ofKind = (wanted: ServedKind) => objects.filter((object) => object.kind === wanted)
  switch (kind) {
    case 'Secret':
      return [
        ...secretNamesIn(objects.filter((object) => object.metadata.namespace === namespace)),
      ].map((name) => passwordSecret(name, namespace))
    case 'Namespace':
      return namespacesOf(ofKind('Service'))
    case 'EndpointSlice': {
      const nodes = [...ofKind('Node').map(({ metadata }) => metadata.name), node]
      const others = ofKind('Service').filter(({ metadata }) => metadata.namespace !== readIn)
      return others.map((service) => endpointsOf(service, nodes))
    }
    default:
      return []
  }
}

const EMPTY = { labels: {}, annotations: {} }

/** Names of the Secrets that BGPPeers and FRRConfigurations refer to. */
function secretNamesIn(objects: readonly AnyObject[]): ReadonlySet<string> {
  const sessions = objects.flatMap((object): readonly Pick<FrrNeighbor, 'passwordSecret'>[] => {
    if (object.kind === 'BGPPeer') return [(object as BgpPeer).spec]
    if (object.kind !== 'FRRConfiguration') return []
    return (object as FrrConfiguration).spec.bgp.routers.flatMap(({ neighbors }) => neighbors)
  })
  return new Set(sessions.flatMap(({ passwordSecret }) => passwordSecret?.name || []))
}

const passwordSecret = (name: string, namespace: string): AnyObject => ({
  apiVersion: 'v1',
  kind: 'Secret',
  type: 'kubernetes.io/basic-auth',
  metadata: { ...EMPTY, name, namespace },
  password: new Secret(NOT_READABLE),
})

/** A namespace that contains a Service exists. Every API server sets this one label by itself. */
function namespacesOf(services: readonly AnyObject[]): AnyObject[] {
  const names = new Set(services.map(({ metadata }) => metadata.namespace ?? ''))
  return [...names].map((name) => ({
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { ...EMPTY, name, labels: { 'kubernetes.io/metadata.name': name } },
  }))
}

const READY = { hasAddress: true, isReady: true, isServing: true, isTerminating: false }

function endpointsOf({ metadata }: AnyObject, nodes: readonly string[]): AnyObject {
  const { name, namespace } = metadata
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { ...EMPTY, name, namespace, labels: { [SERVICE_NAME_LABEL]: name } },
    endpoints: nodes.map((nodeName) => ({ ...READY, nodeName })),
  }
}

/** The verdict on Services is right without these kinds. */
const NOT_NEEDED = new Set([
  'secrets',
  'configmaps',
  'metallbs',
  'frrconfigurations',
  'frrk8sconfigurations',
])

export const isNeededForVerdict = ({ name }: Problem): boolean =>
  !NOT_NEEDED.has(name.split(' ')[0]!)
