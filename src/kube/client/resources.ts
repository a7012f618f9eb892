// Pure. The API paths of the kinds in `api/kinds.ts`, and which of their objects a component lists and watches.
import type { KindDescriptor } from '../../api/kind-descriptor.ts'
import {
  BUILT_IN_KINDS,
  CUSTOM_KINDS,
  DESCRIPTORS,
  KINDS,
  type KindWithRole,
  type RawObject,
} from '../../api/kinds.ts'
import { type HomeNamespaces, homeNamespacesOf } from '../../config/objects.ts'

export type StatusKind = KindWithRole<'status'>
export type ServedKind = KindWithRole<KindDescriptor['role']>

export interface Resource {
  readonly apiVersion: string
  readonly kind: ServedKind
  readonly plural: string
}

/** An object as the API server returns it, with the version that a write may name. */
export interface VersionedObject extends RawObject {
  readonly metadata: RawObject['metadata'] & { readonly resourceVersion?: string }
}

export const RESOURCES = Object.fromEntries(
  [...CUSTOM_KINDS, ...BUILT_IN_KINDS].map(({ apiVersion, kind, plural }) => [
    kind,
    { apiVersion, kind, plural },
  ]),
) as { readonly [Kind in ServedKind]: Resource }

export const LEASES = { apiVersion: 'coordination.k8s.io/v1', plural: 'leases' }
/** The controller's Role in manifests/ allows this Lease only. MetalLB has one replica and no Lease. */
export const CONTROLLER_LEASE = 'controller'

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

/** The kinds that any of these components reads, without the status kinds. */
export function kindsOf(...components: ('controller' | 'speaker')[]): ServedKind[] {
  const read = KINDS.filter(
    ({ role, readers }) => role !== 'status' && components.some((name) => readers.includes(name)),
  )
  return read.map(({ kind }) => kind)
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
  const descriptor = DESCRIPTORS[kind]
  const { scope, onlyName, labelSelector, hasBigIntegers } = descriptor
  const fieldSelector = onlyName ? `metadata.name=${onlyName}` : descriptor.fieldSelector
  return {
    path: pathOf(descriptor, scope ? {} : { namespace }),
    ...(labelSelector ? { labelSelector } : {}),
    ...(fieldSelector ? { fieldSelector } : {}),
    ...(hasBigIntegers ? { exact: true } : {}),
  }
}

/** Whether this response only means that the cluster lacks an optional kind. `read` has the kinds that the API server allowed before. */
export function isOptionalKind(
  kind: ServedKind,
  status: number | undefined,
  read: ReadonlySet<ServedKind> = new Set(['BGPPeer']),
): boolean {
  const { optional, role } = DESCRIPTORS[kind]
  if (status === 404) return optional !== undefined
  // An API server that has just started answers 403 to everything, and a component must not run without its configuration.
  const isLasting = role !== 'configuration' || read.has('BGPPeer')
  return status === 403 && optional === 'crdAndPermission' && isLasting
}
