// Pure. The kinds that Ferrule reads and writes: the API path of each, which component reads it, and which of its
// objects.
import { SERVICE_NAME_LABEL } from '../../api/annotations.ts'
import { FRR_K8S_CONFIGURATION_NAME } from '../../api/frr-k8s-configuration.ts'
import { GROUP, type KindName, type RawObject } from '../../api/kinds.ts'
import { METALLB_NAME } from '../../api/metallb.ts'
import { FRR_K8S_GROUP } from '../../api/status-kinds.ts'
import { type HomeNamespaces, homeNamespacesOf, OWN_KINDS } from '../../config/objects.ts'

export type StatusKind =
  | 'ServiceBGPStatus'
  | 'ServiceL2Status'
  | 'BGPSessionState'
  | 'FRRNodeState'
  | 'ConfigurationState'
export type ServedKind = KindName | StatusKind

export interface Resource {
  readonly apiVersion: string
  readonly kind: ServedKind
  readonly plural: string
}

/** An object as the API server returns it, with the version that a write may name. */
export interface VersionedObject extends RawObject {
  readonly metadata: RawObject['metadata'] & { readonly resourceVersion?: string }
}

const resource = (apiVersion: string, kind: ServedKind, plural: string): Resource => ({
  apiVersion,
  kind,
  plural,
})
const V1BETA1 = `${GROUP}/v1beta1`

export const RESOURCES: { readonly [Kind in ServedKind]: Resource } = {
  IPAddressPool: resource(V1BETA1, 'IPAddressPool', 'ipaddresspools'),
  AddressPool: resource(V1BETA1, 'AddressPool', 'addresspools'),
  BGPPeer: resource(`${GROUP}/v1beta2`, 'BGPPeer', 'bgppeers'),
  BGPAdvertisement: resource(V1BETA1, 'BGPAdvertisement', 'bgpadvertisements'),
  L2Advertisement: resource(V1BETA1, 'L2Advertisement', 'l2advertisements'),
  BFDProfile: resource(V1BETA1, 'BFDProfile', 'bfdprofiles'),
  Community: resource(V1BETA1, 'Community', 'communities'),
  FRRConfiguration: resource(`${FRR_K8S_GROUP}/v1beta1`, 'FRRConfiguration', 'frrconfigurations'),
  FRRK8sConfiguration: resource(
    `${FRR_K8S_GROUP}/v1beta1`,
    'FRRK8sConfiguration',
    'frrk8sconfigurations',
  ),
  MetalLB: resource(V1BETA1, 'MetalLB', 'metallbs'),
  ServiceBGPStatus: resource(V1BETA1, 'ServiceBGPStatus', 'servicebgpstatuses'),
  ServiceL2Status: resource(V1BETA1, 'ServiceL2Status', 'servicel2statuses'),
  BGPSessionState: resource(`${FRR_K8S_GROUP}/v1beta1`, 'BGPSessionState', 'bgpsessionstates'),
  FRRNodeState: resource(`${FRR_K8S_GROUP}/v1beta1`, 'FRRNodeState', 'frrnodestates'),
  ConfigurationState: resource(V1BETA1, 'ConfigurationState', 'configurationstates'),
  Service: resource('v1', 'Service', 'services'),
  EndpointSlice: resource('discovery.k8s.io/v1', 'EndpointSlice', 'endpointslices'),
  Node: resource('v1', 'Node', 'nodes'),
  Namespace: resource('v1', 'Namespace', 'namespaces'),
  Secret: resource('v1', 'Secret', 'secrets'),
  ConfigMap: resource('v1', 'ConfigMap', 'configmaps'),
}

export interface ObjectPlace {
  /** Absent: every namespace, or a kind without namespaces. */
  readonly namespace?: string | undefined
  /** Absent: the list. */
  readonly name?: string
  readonly subresource?: 'status'
}

export function pathOf(
  { apiVersion, plural }: Pick<Resource, 'apiVersion' | 'plural'>,
  { namespace, name, subresource }: ObjectPlace = {},
): string {
  const steps = [
    apiVersion.includes('/') ? '/apis' : '/api',
    apiVersion,
    ...(namespace ? ['namespaces', encodeURIComponent(namespace)] : []),
    plural,
    ...(name === undefined ? [] : [encodeURIComponent(name)]),
    ...(subresource ? [subresource] : []),
  ]
  return steps.join('/')
}

/** The plural of the kind that a path names, like `services` or `services/status`. Metrics count by it. */
export function resourceOf(path: string): string {
  const [bare = ''] = path.split('?')
  const steps = bare.split('/').slice(bare.startsWith('/apis/') ? 4 : 3)
  const isInNamespace = steps[0] === 'namespaces' && steps.length > 2
  const [plural = '', , subresource] = isInNamespace ? steps.slice(2) : steps
  if (plural === '') return bare
  return subresource === undefined ? plural : `${plural}/${subresource}`
}

/** The kinds that a component reads. The ClusterRoles in manifests/ must allow them. */
export function kindsOf(component: 'controller' | 'speaker'): ServedKind[] {
  const both: ServedKind[] = [
    'Service',
    'Node',
    'Namespace',
    ...OWN_KINDS,
    'Secret',
    'ConfigMap',
    'MetalLB',
  ]
  return component === 'speaker' ? [...both, 'EndpointSlice', 'FRRK8sConfiguration'] : both
}

/** Which objects to list and watch. */
export interface ObjectSelection {
  readonly path: string
  readonly labelSelector?: string
  readonly fieldSelector?: string
  /** Whole numbers beyond 2^53 arrive as bigint. */
  readonly exact?: boolean
}

/** A kind, and the namespace in which its objects count if the kind has namespaces. */
export type KindPlace = readonly [kind: ServedKind, namespace: string]

export const placesOf = (kinds: readonly ServedKind[], namespaces: HomeNamespaces): KindPlace[] =>
  kinds.flatMap((kind) => homeNamespacesOf(kind, namespaces).map((home): KindPlace => [kind, home]))

/** The objects of a kind that a component reads. */
export function selectionOf([kind, namespace]: KindPlace): ObjectSelection {
  const everywhere = { path: pathOf(RESOURCES[kind]) }
  const installed = { path: pathOf(RESOURCES[kind], { namespace }) }
  switch (kind) {
    case 'Service':
    case 'Node':
    case 'Namespace':
      return everywhere
    case 'EndpointSlice':
      return { ...everywhere, labelSelector: SERVICE_NAME_LABEL }
    case 'MetalLB':
      return { ...installed, fieldSelector: `metadata.name=${METALLB_NAME}` }
    case 'FRRK8sConfiguration':
      return { ...installed, fieldSelector: `metadata.name=${FRR_K8S_CONFIGURATION_NAME}` }
    case 'ConfigMap':
      return { ...installed, fieldSelector: 'metadata.name=bgpextras' }
    case 'Secret':
      // Helm keeps whole releases in Secrets, up to a megabyte each.
      return { ...installed, fieldSelector: 'type!=helm.sh/release.v1' }
    case 'IPAddressPool':
      return { ...installed, exact: true }
    default:
      return installed
  }
}

/**
 * True when a cluster may lack the kind and nobody needs to know. Only clusters that come from an old
 * MetalLB have AddressPool; a 403 does not count there, because an API server that has just started answers
 * 403 to everything. Only the operator installs MetalLB. A component reads nothing but a log level from it and from
 * FRRK8sConfiguration.
 * Installations older than the kinds of frr-k8s have neither their CRDs nor the permissions to read them. `read` has the kinds that
 * the API server allowed before.
 */
export const isOptionalKind = (
  kind: ServedKind,
  status: number | undefined,
  read: ReadonlySet<ServedKind> = new Set(['BGPPeer']),
): boolean =>
  (status === 404 && kind === 'AddressPool') ||
  (status === 404 && kind === 'FRRConfiguration') ||
  (status === 403 && kind === 'FRRConfiguration' && read.has('BGPPeer')) ||
  ((status === 404 || status === 403) && (kind === 'MetalLB' || kind === 'FRRK8sConfiguration'))
