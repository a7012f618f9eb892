// Pure. Changes an object from a file as the API server changes one before it stores it. Users write what `kubectl apply`
// accepts, and their selectors name labels that Kubernetes sets by itself.
import { LOAD_BALANCER_IPS, userAnnotation } from '../api/annotations.ts'
import type { Labels } from '../api/fields/selector.ts'
import type { RawObject } from '../api/kinds.ts'
import { isConfiguration } from '../config/parse.ts'
import { parseAddress } from '../net/address.ts'
import { type StoredObject, storedSecret } from './written-secret.ts'

export function asStored(written: RawObject): StoredObject {
  const raw = withOwnLabels(withoutNulls(written) as RawObject)
  if (isConfiguration(raw.apiVersion)) return { raw, remarks: [] }
  if (raw.kind === 'Secret') return storedSecret(raw)
  if (raw.kind === 'ConfigMap') return { raw, remarks: formerConfigRemarks(raw) }
  if (raw.kind !== 'Service') return { raw, remarks: [] }
  const { service, remarks } = withServiceWords(raw)
  return { raw: withFamilies(service), remarks }
}

/** Fields whose keys users choose. The API server rejects an empty value in the first two. */
const MAPS: ReadonlySet<string> = new Set([
  'annotations',
  'labels',
  'data',
  'matchLabels',
  'selector',
  'stringData',
])

/** Removes fields without a value: they are not set. Returns the same value if there are none. */
function withoutNulls(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value
  if (Array.isArray(value)) {
    const items = value.map(withoutNulls)
    return items.every((item, at) => item === value[at]) ? value : items
  }
  const entries = Object.entries(value)
  const kept = entries
    .filter(([, entry]) => entry !== null)
    .map(([key, entry]) => [key, MAPS.has(key) ? entry : withoutNulls(entry)] as const)
  const isSame =
    kept.length === entries.length && kept.every(([, child], at) => child === entries[at]![1])
  return isSame ? value : Object.fromEntries(kept)
}

/** Selectors name these labels most, and nobody writes them into a file. */
const OWN_LABELS: Readonly<Record<string, string>> = {
  Namespace: 'kubernetes.io/metadata.name',
  Node: 'kubernetes.io/hostname',
}

function withOwnLabels(raw: RawObject): RawObject {
  const label = raw.apiVersion === 'v1' ? OWN_LABELS[raw.kind] : undefined
  if (label === undefined) return raw
  const { name, labels = {} } = raw.metadata as { name?: unknown; labels?: unknown }
  if (typeof labels !== 'object') return raw
  return {
    ...raw,
    metadata: { ...raw.metadata, labels: { [label]: name, ...labels } },
  } as RawObject
}

export const FORMER_CONFIG =
  'configured MetalLB before 0.13, and has no effect; "ferrule convert FILE" prints the objects to write instead'
const FORMER_SECTION = /^ *(?:address-pools|peers|bgp-communities|bfd-profiles):/m

function formerConfigRemarks(configMap: RawObject): string[] {
  const { data } = configMap as { readonly data?: { readonly config?: unknown } | null }
  if (typeof data?.config !== 'string' || !FORMER_SECTION.test(data.config)) return []
  return [`data.config: ${FORMER_CONFIG}`]
}

interface WrittenSpec {
  readonly type?: unknown
  readonly externalTrafficPolicy?: unknown
  readonly ports?: unknown
  readonly loadBalancerIP?: unknown
  readonly clusterIP?: unknown
  readonly clusterIPs?: unknown
  readonly ipFamilies?: unknown
  readonly ipFamilyPolicy?: unknown
}

const TYPES = ['ClusterIP', 'NodePort', 'LoadBalancer', 'ExternalName']
const POLICIES = ['Cluster', 'Local']
const PROTOCOLS = ['TCP', 'UDP', 'SCTP']

const specOf = (raw: RawObject): WrittenSpec | undefined => {
  const { spec } = raw as { readonly spec?: unknown }
  return typeof spec === 'object' && spec !== null ? spec : undefined
}

/** Reads `tcp` as TCP, which the API server would reject, and an empty word as none. The schema knows neither. */
function withServiceWords(service: RawObject): { service: RawObject; remarks: string[] } {
  const spec = specOf(service)
  const remarks: string[] = []
  let hasEmpty = false
  const word = (path: string, written: unknown, known: readonly string[]): unknown => {
    if (written === '') hasEmpty = true
    if (written === '') return undefined
    if (typeof written !== 'string' || known.includes(written)) return written
    const meant = known.find((field) => field.toLowerCase() === written.toLowerCase())
    const effect = meant ? `; it is read as ${meant}` : ''
    remarks.push(`${path}: must be one of ${known.join(', ')}, not "${written}"${effect}`)
    return meant ?? written
  }
  if (!spec) return { service, remarks }
  const { type, externalTrafficPolicy, ports } = spec
  const read = {
    ...spec,
    type: word('spec.type', type, TYPES),
    externalTrafficPolicy: word('spec.externalTrafficPolicy', externalTrafficPolicy, POLICIES),
    ports: !Array.isArray(ports)
      ? ports
      : ports.map((port, at) => {
          if (typeof port !== 'object' || port === null) return port
          const protocol = word(`spec.ports[${at}].protocol`, port.protocol, PROTOCOLS)
          return { ...port, protocol }
        }),
  }
  const isSame = remarks.length === 0 && !hasEmpty
  return { service: isSame ? service : ({ ...service, spec: read } as RawObject), remarks }
}

/**
 * Adds the address families that the API server would add. The first is the one that the Service names, by a cluster address,
 * `ipFamilies` or the address that it asks for; else IPv4. No file says which families the cluster has, so a policy for two gets
 * both, unless it only prefers them and the Service asks for one address.
 */
function withFamilies(service: RawObject): RawObject {
  const spec = specOf(service)
  if (spec?.type !== 'LoadBalancer') return service
  const { clusterIP, clusterIPs = [], ipFamilies = [], ...others } = spec
  if (!Array.isArray(clusterIPs) || !Array.isArray(ipFamilies)) return service
  if (ipFamilies.some((family) => family !== 'IPv4' && family !== 'IPv6')) return service
  const isRequired = spec.ipFamilyPolicy === 'RequireDualStack'
  // An API server writes all three fields, and it knew the families of its cluster.
  if (!isRequired && clusterIP && clusterIPs.length > 0 && ipFamilies.length > 0) return service
  const written = clusterIPs.length > 0 ? clusterIPs : [clusterIP].filter(Boolean)
  const own = familiesOf(written)
  if (written.length > 1 || own.length < written.length) return service
  const asked = familiesAskedFor(service, spec)
  const named = own.length > 0 ? own : ipFamilies
  if (named.length > 1) return service
  const [first = asked.length === 1 ? asked[0] : 'IPv4'] = named
  const isDual = isRequired || (spec.ipFamilyPolicy === 'PreferDualStack' && asked.length !== 1)
  // The controller counts cluster addresses before families, and nothing here gives the second one.
  const read = isDual
    ? { ...others, ipFamilies: [first, first === 'IPv4' ? 'IPv6' : 'IPv4'] }
    : { ...spec, ipFamilies: [first] }
  return { ...service, spec: read } as RawObject
}

function familiesAskedFor({ metadata }: RawObject, { loadBalancerIP }: WrittenSpec): string[] {
  const { annotations } = metadata as { readonly annotations?: Labels }
  const written = userAnnotation(annotations ?? {}, LOAD_BALANCER_IPS) ?? loadBalancerIP
  return familiesOf(typeof written === 'string' ? written.split(',') : [])
}

function familiesOf(addresses: readonly unknown[]): string[] {
  const families = addresses.flatMap((text) => parseAddress(String(text).trim())?.family ?? [])
  return [...new Set(families)].map((family) => `IPv${family}`)
}
