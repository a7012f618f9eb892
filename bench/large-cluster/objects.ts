// Generates the objects of a large cluster as Kubernetes' own components write them. The same number always gives the
// same object.
import type { VersionedObject } from '../../src/kube/client/resources.ts'
import { serviceName } from '../../test/support/objects/many-services.ts'

export const SHOP = 'shop'
/** The slices that Kubernetes writes hold no more. */
const SLICE_MAX = 100
const IMAGES = 50

export interface Endpoint {
  readonly addresses: readonly string[]
  readonly conditions: {
    readonly ready: boolean
    readonly serving: boolean
    readonly terminating: boolean
  }
  readonly nodeName: string
  readonly targetRef: object
}

export const nodeName = (at: number): string => `node-${String(at).padStart(4, '0')}`

/** Many Services have a few Pods, and few have many: 100 Services have 1,000 endpoints. */
export function endpointsOf(service: number): number {
  if (service % 100 === 0) return 280
  return service % 10 === 0 ? 30 : 5
}

/** Every fifth Service keeps the client's address, so only nodes with one of its Pods announce it. */
export const isLocal = (service: number): boolean => service % 5 === 1

/** Endpoint number `at` of a Service. A Pod that replaces it gets another `generation`. */
export function endpoint(
  { service, at, nodes }: { service: number; at: number; nodes: number },
  generation = 0,
): Endpoint {
  const node = (service * 7 + at * 13 + generation * 31) % nodes
  const pod = `${serviceName('web', service)}-${(at + generation * 1000).toString(36).padStart(10, '5')}`
  return {
    addresses: [`10.${128 + (node >> 8)}.${node % 256}.${((service + at + generation) % 250) + 2}`],
    conditions: { ready: true, serving: true, terminating: false },
    nodeName: nodeName(node),
    targetRef: { kind: 'Pod', name: pod, namespace: SHOP, uid: uidOf(service, at + generation) },
  }
}

/** All slices of a Service. */
export function slicesOf(name: string, endpoints: readonly Endpoint[]): VersionedObject[] {
  const count = Math.ceil(endpoints.length / SLICE_MAX)
  return Array.from({ length: count }, (_, at) =>
    slice(`${name}-${at}`, name, endpoints.slice(at * SLICE_MAX, (at + 1) * SLICE_MAX)),
  )
}

export function slice(
  name: string,
  service: string,
  endpoints: readonly Endpoint[],
): VersionedObject {
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      name,
      namespace: SHOP,
      generateName: `${service}-`,
      labels: {
        'app.kubernetes.io/name': service,
        'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io',
        'kubernetes.io/service-name': service,
      },
      annotations: { 'endpoints.kubernetes.io/last-change-trigger-time': '2026-01-01T00:00:00Z' },
    },
    addressType: 'IPv4',
    ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
    endpoints,
  } as VersionedObject
}

export function service(name: string, policy: 'Cluster' | 'Local'): VersionedObject {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name,
      namespace: SHOP,
      labels: { 'app.kubernetes.io/name': name, 'app.kubernetes.io/managed-by': 'Helm' },
    },
    spec: {
      type: 'LoadBalancer',
      externalTrafficPolicy: policy,
      // There are more Services than node ports.
      allocateLoadBalancerNodePorts: false,
      selector: { 'app.kubernetes.io/name': name },
      ports: [{ name: 'http', port: 80, targetPort: 8080, protocol: 'TCP' }],
    },
  } as VersionedObject
}

export function node(at: number): VersionedObject {
  const name = nodeName(at)
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      labels: {
        'kubernetes.io/hostname': name,
        'kubernetes.io/os': 'linux',
        'kubernetes.io/arch': 'amd64',
        'topology.kubernetes.io/zone': `rack-${at % 25}`,
      },
      annotations: { 'node.alpha.kubernetes.io/ttl': '300' },
    },
    spec: { podCIDR: `10.${128 + (at >> 8)}.${at % 256}.0/24` },
    status: {
      addresses: [
        { type: 'InternalIP', address: `172.16.${at >> 8}.${at % 256}` },
        { type: 'Hostname', address: name },
      ],
      capacity: { cpu: '64', memory: '263856128Ki', pods: '250' },
      allocatable: { cpu: '63', memory: '259661824Ki', pods: '250' },
      conditions: conditionsAt(new Date(0)),
      // A kubelet reports its 50 largest images. They are most of a node's bytes.
      images: Array.from({ length: IMAGES }, (_, image) => ({
        names: [
          `registry.example/team-${image % 7}/application-${image}@sha256:${'0123456789abcdef'.repeat(4)}`,
          `registry.example/team-${image % 7}/application-${image}:v1.${image}.0`,
        ],
        sizeBytes: 100_000_000 + image,
      })),
    },
  } as VersionedObject
}

/** A kubelet writes these every five minutes, with another time. */
export const conditionsAt = (time: Date): object[] =>
  [
    ['MemoryPressure', 'False', 'KubeletHasSufficientMemory'],
    ['DiskPressure', 'False', 'KubeletHasNoDiskPressure'],
    ['PIDPressure', 'False', 'KubeletHasSufficientPID'],
    ['Ready', 'True', 'KubeletReady'],
  ].map(([type, status, reason]) => ({
    type,
    status,
    reason,
    message: `kubelet reports ${reason}`,
    lastHeartbeatTime: time.toISOString().replace(/\.\d+/, ''),
    lastTransitionTime: '2026-01-01T00:00:00Z',
  }))

const uidOf = (service: number, at: number): string =>
  `${service.toString(16).padStart(8, '0')}-0000-4000-8000-${at.toString(16).padStart(12, '0')}`
