// Reads all objects of an installation, without the fields that differ between two equal installations, so that tests
// can compare two of them.
import { isDeepStrictEqual } from 'node:util'
import type { ApiServer } from './api-server.ts'

const NAMESPACED = [
  ...['serviceaccounts', 'roles', 'rolebindings', 'configmaps', 'secrets', 'services'],
  ...['deployments', 'daemonsets', 'poddisruptionbudgets'],
]
const CLUSTER_WIDE = [
  ...['clusterroles', 'clusterrolebindings', 'validatingwebhookconfigurations'],
  'customresourcedefinitions',
]
/** Kubernetes creates these objects in each namespace, or a running controller does. */
const GENERATED = ['default', 'kube-root-ca.crt', 'memberlist']
/** Annotations of kubectl, Helm and Kubernetes' own controllers. */
const TOOL_ANNOTATIONS =
  /^(?:kubectl\.kubernetes\.io|meta\.helm\.sh|deployment\.kubernetes\.io|deprecated\.daemonset)/

interface InstalledObject {
  readonly kind: string
  readonly metadata: {
    readonly name: string
    readonly labels?: object
    readonly annotations?: Readonly<Record<string, string>>
  }
  readonly spec?: Readonly<Record<string, unknown>>
}

/** The objects of the installation by kind and name. */
export async function installationIn(
  server: ApiServer,
  namespace: string,
): Promise<Record<string, unknown>> {
  const show = ['-o', 'json']
  const read = async (...what: string[]): Promise<InstalledObject[]> =>
    JSON.parse(await server.kubectl('get', ...what, ...show)).items
  const all = [
    ...(await read(NAMESPACED.join(), '-n', namespace)),
    ...(await read(CLUSTER_WIDE.join())).filter(({ metadata }) => /metallb/.test(metadata.name)),
    ...(await read('namespaces')).filter(({ metadata }) => metadata.name === namespace),
  ]
  const own = all.filter(({ metadata }) => !GENERATED.includes(metadata.name))
  return Object.fromEntries(own.map((one) => [`${one.kind} ${one.metadata.name}`, comparable(one)]))
}

/** The fields that the manifests set, without versions, status and cluster IPs. */
function comparable(object: InstalledObject): object {
  const { metadata, ...rest } = object
  const { labels, annotations = {} } = metadata
  const kept = Object.entries(annotations).filter(([key]) => !TOOL_ANNOTATIONS.test(key))
  const { status: _, ...fields } = rest as Record<string, unknown>
  if (object.kind !== 'Service') return { ...fields, labels, annotations: kept }
  const { clusterIP: _one, clusterIPs: _all, ...spec } = object.spec ?? {}
  return { ...fields, spec, labels, annotations: kept }
}

/** One line for each field that differs, and for each object that only one side has. */
export function differences(actual: unknown, expected: unknown, path = ''): string[] {
  if (isDeepStrictEqual(actual, expected)) return []
  if (!isRecord(actual) || !isRecord(expected)) {
    return [`${path}: ${JSON.stringify(actual)} instead of ${JSON.stringify(expected)}`]
  }
  const keys = [...new Set([...Object.keys(actual), ...Object.keys(expected)])]
  return keys.flatMap((key) => differences(actual[key], expected[key], `${path}/${key}`))
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null
