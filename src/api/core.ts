// Pure. Kubernetes' own kinds, with the fields that Ferrule keeps in memory. Every other field is dropped as an
// object arrives, from a cluster or from a folder, because a cluster has thousands of these objects. To read
// another field, add it to its schema here; nothing else has to change. Tenants write Services and EndpointSlices, and
// the API server limits only the size of the whole object. So each list, map and text of these kinds needs a limit here.
import { hash } from 'node:crypto'
import * as z from 'zod'
import { parseAddress } from '../net/address.ts'
import {
  ADDRESSES_PER_SERVICE_MAX,
  ANNOUNCED_CONDITION,
  ASSIGNED_CONDITION,
  OUT_OF_SERVICE_TAINT,
  SERVICE_NAME_LABEL,
  serviceAnnotations,
  shortText,
} from './annotations.ts'
import { hasWritten, rivalIn } from './field-managers.ts'
import { type Metadata, metadata, orDefaults } from './fields/fields.ts'
import { Secret } from './fields/secret.ts'
import { type Labels, packLabels } from './fields/selector.ts'

const typeFields = { apiVersion: z.string(), kind: z.string() }

/**
 * For kinds that are numerous or that others rewrite all the time. A change of a field that is not kept is no
 * change to Ferrule: it starts no pass.
 */
const shortened = ({
  name,
  namespace,
  labels,
  uid,
  resourceVersion,
}: ShortMetadata): ShortMetadata => ({
  name,
  namespace,
  labels,
  uid,
  resourceVersion,
})
const shortMetadata = metadata.transform(shortened)
export type ShortMetadata = Pick<
  Metadata,
  'name' | 'namespace' | 'labels' | 'uid' | 'resourceVersion'
>

/** An entry of `status.loadBalancer.ingress`. Keeps every field, because Ferrule writes entries back whole. */
const ingress = z.looseObject({
  ip: z.string().optional(),
  hostname: z.string().optional(),
  ipMode: z.string().optional(),
})
export type Ingress = z.output<typeof ingress>

const text = z.string().catch('')
const serviceCondition = z.object({
  type: text,
  status: text,
  reason: text,
  message: text,
  lastTransitionTime: text,
})
export type ServiceCondition = z.output<typeof serviceCondition>

/** Ferrule writes its own conditions by their type, so it keeps no others. */
const ownConditions = z
  .array(serviceCondition)
  .transform((all) =>
    all.filter(({ type }) => type === ASSIGNED_CONDITION || type === ANNOUNCED_CONDITION),
  )

const SELECTOR_DIGEST = 'ferrule.dev/selector-digest'
const SELECTOR_LABELS_MAX = 20

/**
 * Ferrule only compares the selectors of Services, so one label with a digest can stand for a long one. A selector that has
 * this label itself gets a digest too, or it could pass for another.
 */
function shortSelector(selector: Labels): Labels {
  const keys = Object.keys(selector)
  if (keys.length <= SELECTOR_LABELS_MAX && !keys.includes(SELECTOR_DIGEST)) return selector
  const sorted = keys.sort().map((key) => [key, selector[key]])
  // The value of a label has at most 63 characters.
  return { [SELECTOR_DIGEST]: hash('sha224', JSON.stringify(sorted)) }
}

const servicePort = z
  .object({
    protocol: z.string().default('TCP'),
    port: z.int().min(1).max(65535),
    /** For `explain --probe`. */
    nodePort: z.int().optional().catch(undefined),
    /** These two are for `explain`, and for the warning about a name that no Pod has. */
    name: z.string().transform(shortText).optional().catch(undefined),
    targetPort: z
      .union([z.int(), z.string().regex(/\D/).transform(shortText)])
      .optional()
      .catch(undefined),
  })
  // The default of the API server, so that a file gives the same.
  .transform((port) => ({ ...port, targetPort: port.targetPort || port.port }))
type PortOfService = Readonly<z.output<typeof servicePort>>

const NAMED_PORTS_MAX = 100
/** By protocol, then by number. All Services share these objects, so there are at most 65,535 for each protocol. */
const BARE_PORTS = new Map<string, Map<number, PortOfService>>()

/** Every port counts when Services share an address. Reports show only the first ones of each protocol, so the others keep no details. */
function shortPorts(ports: readonly PortOfService[]): readonly PortOfService[] {
  if (ports.length <= NAMED_PORTS_MAX) return ports
  const byProtocol = Map.groupBy(ports, ({ protocol }) => protocol)
  const first = new Set(byProtocol.values().flatMap((list) => list.slice(0, NAMED_PORTS_MAX)))
  return ports.map((port) => (first.has(port) ? port : barePort(port)))
}

const barePort = ({ protocol, port }: PortOfService): PortOfService =>
  BARE_PORTS.getOrInsertComputed(protocol, () => new Map()).getOrInsertComputed(port, () => ({
    protocol,
    port,
    targetPort: port,
  }))

const serviceSpec = z.object({
  type: z.string().default('ClusterIP'),
  clusterIP: z.string().default(''),
  clusterIPs: z.array(z.string()).default([]),
  ipFamilies: z.array(z.enum(['IPv4', 'IPv6'])).default([]),
  ipFamilyPolicy: z.enum(['SingleStack', 'PreferDualStack', 'RequireDualStack']).optional(),
  externalTrafficPolicy: z.string().default('Cluster'),
  healthCheckNodePort: z.int().min(0).max(65535).optional(),
  loadBalancerIP: z.string().default('').transform(shortText),
  loadBalancerClass: z.string().optional(),
  /** No Service gets more addresses than these first ones. */
  externalIPs: z
    .array(z.string().transform(shortText))
    .transform((all) => all.slice(0, 2 * ADDRESSES_PER_SERVICE_MAX))
    .optional()
    .catch(undefined),
  /** For `explain --probe`. The API server accepts any number of blanks around a range. */
  loadBalancerSourceRanges: z.array(z.string().max(64)).max(1_000).optional().catch(undefined),
  selector: z.record(z.string(), z.string()).default({}).transform(shortSelector),
  ports: z.array(servicePort).default([]).transform(shortPorts),
})
const NO_SPEC = serviceSpec.parse({})

const writtenMetadata = metadata.extend({
  labels: metadata.shape.labels.transform(packLabels),
  annotations: z.record(z.string(), z.string()).default({}).transform(serviceAnnotations),
  /** Set while finalizers delay its deletion. It keeps its address until they are done. */
  deletionTimestamp: z.string().nullish().catch(undefined),
  managedFields: z
    .array(z.object({ manager: text, fieldsV1: z.looseObject({}).catch({}) }))
    .optional()
    .catch(undefined),
})

const serviceMetadata = writtenMetadata.transform(({ managedFields, ...kept }) => {
  /** The other program that has written the addresses in the status. */
  const statusWriter = rivalIn({ managedFields }, hasWritten('f:ingress'))
  return statusWriter ? { ...kept, statusWriter } : (kept as typeof kept & { statusWriter?: never })
})

export const serviceSchema = z
  .object({
    ...typeFields,
    metadata: serviceMetadata,
    spec: serviceSpec,
    status: orDefaults(
      z.object({
        loadBalancer: z.object({ ingress: z.array(ingress).default([]) }).default({ ingress: [] }),
        conditions: ownConditions.optional().catch(undefined),
      }),
    ),
  })
  .transform((service) => {
    const { type, loadBalancerClass, externalIPs, clusterIP, clusterIPs } = service.spec
    if (type === 'LoadBalancer') return service
    // Most Services get no address. Ferrule only needs to know whether it has to take one back, and their ClusterIPs.
    const kept = { type, loadBalancerClass, clusterIP, clusterIPs }
    return {
      ...service,
      metadata: { ...service.metadata, labels: {} },
      spec: { ...NO_SPEC, ...kept, ...(externalIPs && { externalIPs }) },
    }
  })
export type Service = z.output<typeof serviceSchema>

/** An old file has only the first of the two fields. */
export const clusterIPsOf = ({ spec }: Service): readonly string[] =>
  spec.clusterIPs.length > 0 ? spec.clusterIPs : [spec.clusterIP].filter(Boolean)

/** True if each node sends traffic of the Service only to its own Pods. */
export const isLocalOnly = (spec: Service['spec']): boolean =>
  spec.externalTrafficPolicy === 'Local'

/** The facts about an endpoint that decide whether a node announces its Service. */
export interface ServiceEndpoint {
  readonly nodeName: string | undefined
  readonly hasAddress: boolean
  readonly isReady: boolean
  readonly isServing: boolean
  /** Its Pod is ending. */
  readonly isTerminating: boolean
}

const endpoint = z.object({
  addresses: z.array(z.string()).default([]),
  conditions: z
    .object({
      ready: z.boolean().nullish(),
      serving: z.boolean().nullish(),
      terminating: z.boolean().nullish(),
    })
    .default({}),
  nodeName: z.string().nullish(),
})

type WrittenEndpoint = z.output<typeof endpoint>

/** An endpoint without the condition counts as ready. */
const isReady = ({ conditions }: WrittenEndpoint): boolean => conditions.ready ?? true

const factsOf = (written: WrittenEndpoint): ServiceEndpoint =>
  onlyOne({
    nodeName: written.nodeName ?? undefined,
    hasAddress: written.addresses.length > 0,
    isReady: isReady(written),
    isServing: written.conditions.serving ?? false,
    isTerminating: written.conditions.terminating ?? false,
  })

/** A cluster may have 100,000 endpoints, but only a few different ones for each node. */
const ENDPOINTS = new Map<string, ServiceEndpoint>()
const ENDPOINTS_MAX = 50_000

/** Returns the same object for equal endpoints, to save memory. */
function onlyOne(endpoint: ServiceEndpoint): ServiceEndpoint {
  const key = Object.values(endpoint).join()
  const known = ENDPOINTS.get(key)
  if (known) return known
  // Nodes come and go. Endpoints in use stay in their slices.
  if (ENDPOINTS.size >= ENDPOINTS_MAX) ENDPOINTS.clear()
  ENDPOINTS.set(key, endpoint)
  return endpoint
}

/** `n1=10.1.0.5 n2=10.2.0.7`. One text takes less memory than objects. */
const printPods = (pods: readonly (WrittenEndpoint | undefined)[]): string =>
  pods
    .flatMap((pod) => (pod ? [pod.nodeName, shortText(pod.addresses[0]!)].join('=') : []))
    .join(' ')

const parsePods = (pods: string): { node: string; address: string }[] =>
  pods.split(' ').flatMap((pod) => {
    const [node, address] = pod.split('=')
    return node && address ? { node, address } : []
  })

export const somePodsIn = ({ somePods }: EndpointSlice) => parsePods(somePods)

/** Several slices may list a Pod, and it has an address in each IP family. So the family with more addresses decides. */
export function countReadyPods(slices: readonly EndpointSlice[], node: string): number {
  const pods = slices.flatMap(({ readyPods }) => parsePods(readyPods))
  const addresses = new Set(pods.filter((pod) => pod.node === node).map((pod) => pod.address))
  const ipv6 = [...addresses].filter((address) => address.includes(':')).length
  return Math.max(ipv6, addresses.size - ipv6)
}

const writtenSlice = z.object({
  ...typeFields,
  metadata: metadata.transform(({ name, namespace, labels }) => ({
    name,
    namespace,
    labels: { [SERVICE_NAME_LABEL]: labels[SERVICE_NAME_LABEL] ?? '' },
  })),
  endpoints: z.array(endpoint).nullish(),
  /** No field of Kubernetes. A process adds it to keep the `readyPods` of this node only. Empty: of no node. */
  ownNode: z.string().optional().catch(undefined),
  /** Their names, which are those of the Service's ports. Absent if there are too many: a part would prove nothing. */
  ports: z
    .array(z.object({ name: z.string().nullish() }))
    .max(NAMED_PORTS_MAX)
    .nullable()
    .transform((list) => list?.map(({ name }) => shortText(name ?? '')) ?? [])
    .optional()
    .catch(undefined),
})

export const endpointSliceSchema = writtenSlice.transform((slice) => {
  const { apiVersion, kind, metadata, endpoints, ports, ownNode } = slice
  const pods = endpoints?.filter((pod) => pod.nodeName && pod.addresses[0] && isReady(pod)) ?? []
  return {
    apiVersion,
    kind,
    metadata,
    endpoints: [...new Set(endpoints?.map(factsOf))],
    ports,
    /** For the health gate: ready Pods on at most two nodes, so that each node finds one elsewhere. */
    somePods: printPods([pods[0], pods.find(({ nodeName }) => nodeName !== pods[0]!.nodeName)]),
    /** For the weights of routes. */
    readyPods: printPods(
      pods.filter(({ nodeName }) => ownNode === undefined || nodeName === ownNode),
    ),
  }
})
export type EndpointSlice = z.output<typeof endpointSliceSchema>

/** `spec.fromNode` of a BGPPeer may name any annotation. In a cluster, only a speaker's own Node arrives here with them. */
const nodeMetadata = metadata
  .extend({ annotations: z.record(z.string(), z.string()).optional() })
  .transform(({ annotations, ...rest }): ShortMetadata & { readonly annotations?: Labels } => ({
    ...shortened(rest),
    ...(annotations && { annotations }),
  }))

interface ConditionOfNode {
  readonly type: string
  readonly status: string
  /** Only `Ready: False` has these two. */
  readonly sinceMs?: number | undefined
  readonly isShuttingDown?: boolean
}

const conditionOfNode = z
  .object({ type: z.string(), status: z.string(), lastTransitionTime: text, message: text })
  .transform(({ type, status, lastTransitionTime, message }): ConditionOfNode => {
    if (type !== 'Ready' || status !== 'False') return { type, status }
    const sinceMs = Date.parse(lastTransitionTime) || undefined
    // The kubelet shows its graceful shutdown only in these words.
    return { type, status, sinceMs, isShuttingDown: message.includes('node is shutting down') }
  })

export const nodeSchema = z.object({
  ...typeFields,
  metadata: nodeMetadata,
  spec: z
    .object({
      unschedulable: z.boolean().nullish(),
      taints: z.array(z.object({ key: z.string() })).nullish(),
    })
    .nullish(),
  status: orDefaults(
    z.object({
      nodeInfo: z.object({ bootID: z.string().nullish() }).nullish(),
      conditions: z.array(conditionOfNode).default([]),
      addresses: z.array(z.object({ type: z.string(), address: z.string() })).default([]),
    }),
  ),
})
export type Node = z.output<typeof nodeSchema>

/** Its kubelet does not report any more, or reports a failure. */
export const isLost = (node: Node | undefined): boolean =>
  node?.status.conditions.some(({ type, status }) => type === 'Ready' && status !== 'True') ?? false

/** An administrator says that the node is off, and its kubelet does not contradict. */
export const isOutOfService = (node: Node | undefined): boolean =>
  isLost(node) && (node?.spec?.taints?.some(({ key }) => key === OUT_OF_SERVICE_TAINT) ?? false)

const words = z.array(z.string()).catch([])

/** The kubelet mirrors the static Pod of `ferrule vip`. Ferrule reads no other Pods this way, and keeps only `--address`. */
export const vipPodSchema = z
  .object({
    ...typeFields,
    metadata: shortMetadata,
    spec: z.object({ containers: z.array(z.object({ command: words, args: words })) }),
  })
  .transform(({ spec, ...pod }) => {
    const all = spec.containers.flatMap(({ command, args }) => [...command, ...args])
    const addresses = all
      .flatMap((word) => word.split('='))
      .filter((_, at, split) => /^--?address$/.test(split[at - 1] ?? ''))
      .flatMap((list) => list.split(',').flatMap((text) => parseAddress(text.trim())?.text ?? []))
    return { ...pod, addresses }
  })

export const namespaceSchema = z.object({ ...typeFields, metadata: shortMetadata })
export type Namespace = z.output<typeof namespaceSchema>

/**
 * Types of Secrets in which a BGPPeer's password may be. Of other Secrets Ferrule keeps no data, so that it
 * holds no keys and tokens it does not need.
 */
const PASSWORD_TYPES: ReadonlySet<string> = new Set(['kubernetes.io/basic-auth', 'Opaque'])

const texts = z.record(z.string(), z.string()).nullish()
export const secretSchema = z
  .object({
    ...typeFields,
    metadata,
    type: z.string().default('Opaque'),
    data: texts,
    stringData: texts,
    /** Set for a Secret from a file whose password only the cluster knows. */
    encryptedBy: z.string().optional(),
  })
  .transform(({ data, stringData, ...rest }) => {
    const written = stringData?.password
    const encoded = data?.password
    const password = written ?? (encoded && Buffer.from(encoded, 'base64').toString())
    const isKept = password !== undefined && PASSWORD_TYPES.has(rest.type)
    return { ...rest, password: isKept ? new Secret(password) : undefined }
  })
export type SecretObject = z.output<typeof secretSchema>

export const configMapSchema = z.object({
  ...typeFields,
  metadata,
  data: texts.transform((data) => data ?? {}),
})
