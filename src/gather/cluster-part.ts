// Gathers objects, logs and FRR's state from a cluster, with the permissions of the user who runs the
// command. The index lists each rejected request instead of failing.
import { stringify } from 'yaml'
import { SERVICE_NAME_LABEL } from '../api/annotations.ts'
import type { KindDescriptor } from '../api/kind-descriptor.ts'
import { CUSTOM_KINDS, GROUP } from '../api/kinds.ts'
import { homeNamespacesOf } from '../config/objects.ts'
import { pathOf } from '../kube/client/resources.ts'
import type { Collection } from './collection.ts'
import { type GatheredPod, gatherPods, type PodPartOptions } from './pod-part.ts'

interface GatheredKind {
  readonly apiVersion: string
  readonly kind: string
  readonly plural: string
  /** Gather the whole cluster, or only Ferrule's namespace. */
  readonly scope: 'namespace' | 'cluster'
  /** Selects objects that matter for Ferrule. Absent: gather all. */
  readonly concerns?: (object: ListItem, services: ReadonlySet<string>) => boolean
}

interface ListItem {
  readonly kind?: string
  readonly metadata: {
    readonly name: string
    readonly namespace?: string
    readonly labels?: Readonly<Record<string, string>>
  }
  readonly spec?: { readonly type?: string }
}

const inNamespace = (apiVersion: string, kind: string, plural: string): GatheredKind => ({
  apiVersion,
  kind,
  plural,
  scope: 'namespace',
})
const inCluster = (
  apiVersion: string,
  kind: string,
  plural: string,
  concerns?: GatheredKind['concerns'],
): GatheredKind => ({
  apiVersion,
  kind,
  plural,
  scope: 'cluster',
  ...(concerns ? { concerns } : {}),
})

const isNamedAfterFerrule = ({ metadata }: ListItem): boolean =>
  /metallb|ferrule/i.test(metadata.name)
const isLoadBalancer = ({ spec }: ListItem): boolean => spec?.type === 'LoadBalancer'
const isSliceOfLoadBalancer = ({ metadata }: ListItem, services: ReadonlySet<string>): boolean =>
  services.has(`${metadata.namespace}/${metadata.labels?.[SERVICE_NAME_LABEL]}`)

const customKind = ({ apiVersion, kind, plural, scope }: KindDescriptor): GatheredKind =>
  (scope ? inCluster : inNamespace)(apiVersion, kind, plural)
const hasPasswords = (descriptor: KindDescriptor): boolean => 'hasPasswords' in descriptor

const RBAC = 'rbac.authorization.k8s.io/v1'
const ADMISSION = 'admissionregistration.k8s.io/v1'

/**
 * Kinds with passwords come first: the redactor learns the passwords there and then finds them everywhere.
 * Services come before their EndpointSlices.
 */
const GATHERED_KINDS: readonly GatheredKind[] = [
  inNamespace('v1', 'Secret', 'secrets'),
  ...CUSTOM_KINDS.filter(hasPasswords).map(customKind),
  inNamespace('v1', 'ConfigMap', 'configmaps'),
  ...CUSTOM_KINDS.filter((kind) => !hasPasswords(kind)).map(customKind),
  inNamespace('apps/v1', 'DaemonSet', 'daemonsets'),
  inNamespace('apps/v1', 'Deployment', 'deployments'),
  inNamespace('apps/v1', 'ReplicaSet', 'replicasets'),
  inNamespace('v1', 'Pod', 'pods'),
  inNamespace('v1', 'Service', 'services'),
  inNamespace('discovery.k8s.io/v1', 'EndpointSlice', 'endpointslices'),
  inNamespace('v1', 'ServiceAccount', 'serviceaccounts'),
  inNamespace(RBAC, 'Role', 'roles'),
  inNamespace(RBAC, 'RoleBinding', 'rolebindings'),
  inNamespace('coordination.k8s.io/v1', 'Lease', 'leases'),
  inNamespace('policy/v1', 'PodDisruptionBudget', 'poddisruptionbudgets'),
  inNamespace('networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies'),
  inNamespace('v1', 'Event', 'events'),
  inCluster(
    'apiextensions.k8s.io/v1',
    'CustomResourceDefinition',
    'customresourcedefinitions',
    (item) => item.metadata.name.endsWith(`.${GROUP}`),
  ),
  inCluster('v1', 'Node', 'nodes'),
  inCluster('v1', 'Namespace', 'namespaces'),
  inCluster('v1', 'Service', 'services', isLoadBalancer),
  inCluster('discovery.k8s.io/v1', 'EndpointSlice', 'endpointslices', isSliceOfLoadBalancer),
  inCluster(RBAC, 'ClusterRole', 'clusterroles', isNamedAfterFerrule),
  inCluster(RBAC, 'ClusterRoleBinding', 'clusterrolebindings', isNamedAfterFerrule),
  inCluster(
    ADMISSION,
    'ValidatingWebhookConfiguration',
    'validatingwebhookconfigurations',
    isNamedAfterFerrule,
  ),
]

/** Objects on one page of a list, and pages per kind. */
const PAGE_SIZE = 500
const PAGES_MAX = 60

export async function gatherCluster(files: Collection, options: PodPartOptions): Promise<void> {
  const found: FoundObjects = { services: new Set(), pods: [] }
  options.say('objects')
  for (const kind of GATHERED_KINDS) {
    for (const namespace of homeNamespacesOf(kind.kind, options)) {
      await gatherKind(files, kind, found, { ...options, namespace })
    }
  }
  await files.try('cluster/version.txt', () => gatherVersion(files, options))
  await gatherPods(files, found.pods, options)
}

/** Results that later steps need. */
interface FoundObjects {
  /** `namespace/name` of all Services gathered so far. */
  readonly services: Set<string>
  readonly pods: GatheredPod[]
}

async function gatherKind(
  files: Collection,
  kind: GatheredKind,
  found: FoundObjects,
  options: PodPartOptions,
): Promise<void> {
  const { plural, scope, apiVersion } = kind
  const { namespace } = options
  const where = scope === 'namespace' ? `namespaces/${namespace}` : 'everywhere'
  const path = `cluster/${where}/${plural}.yaml`
  const gather = async () => {
    const { items, isCut } = await listAll(kind, options)
    const kept = items.filter((item) => kind.concerns?.(item, found.services) ?? true)
    if (kind.kind === 'Service') {
      for (const { metadata } of kept) found.services.add(`${metadata.namespace}/${metadata.name}`)
    }
    if (kind.kind === 'Pod') found.pods.push(...(kept as unknown as GatheredPod[]))
    const texts = kept.map((item) => {
      // Items of a list have no kind, and the redactor treats Secrets in a way of their own.
      const object = files.redactor.value({ apiVersion, kind: kind.kind, ...item })
      return stringify(object, { lineWidth: 0, aliasDuplicateObjects: false })
    })
    const suffix = kind.concerns ? ' that concern Ferrule' : ''
    const about = `${texts.length} of kind ${kind.kind}${suffix}`
    if (texts.length > 0) files.add(path, texts.join('---\n'), about)
    if (isCut) files.miss(path, `only the first ${PAGE_SIZE * PAGES_MAX} objects are included`)
  }
  await files.try(path, gather)
}

interface ListPage {
  readonly items: readonly ListItem[]
  readonly metadata?: { readonly continue?: string }
}

async function listAll(
  kind: GatheredKind,
  { client, namespace, signal }: PodPartOptions,
): Promise<{ items: ListItem[]; isCut: boolean }> {
  const path = pathOf(kind, kind.scope === 'namespace' ? { namespace } : {})
  const items: ListItem[] = []
  let next: string | undefined
  for (let page = 0; page < PAGES_MAX; page++) {
    const query = { limit: PAGE_SIZE, continue: next }
    const found = await client.request<ListPage>({ path, query, signal, exact: true })
    items.push(...found.items)
    next = found.metadata?.continue || undefined
    if (next === undefined) return { items, isCut: false }
  }
  return { items, isCut: true }
}

async function gatherVersion(files: Collection, { client, signal }: PodPartOptions): Promise<void> {
  const version = await client.request<object>({ path: '/version', signal })
  files.addText('cluster/version.txt', stringify(version), 'version of the API server')
}
