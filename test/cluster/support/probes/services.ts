// The Services of the drill `probes`, with the EndpointSlices that Kubernetes would write, and their addresses.
import { isIPv6 } from 'node:net'
import { ElectedAddresses } from '../layer2-objects.ts'
import { NAMES, type NodeName } from '../objects.ts'
import { POD_PORTS } from './ports.ts'
import type { RequestTarget } from './requests.ts'

export const BGP_POOL = ['198.51.100.0/25', '2001:db8:64::/120']
/** A machine in the LAN that is no node. It runs the same programs as a Pod. */
export const SERVER = '192.0.2.60'

export const podAddressesOf = (node: NodeName) =>
  [`10.244.${node.slice(1)}.2`, `fd00:244:${node.slice(1)}::2`] as const

const inLan = new ElectedAddresses(NAMES)
let taken = 0

/** Each call returns a new address. With the policy Cluster, the given node answers for it. */
export const lanAddress = (...owner: NodeName[]): string => inLan.take(...owner)
export const lanAddress6 = (): string => `fd00:2::${100 + ++taken}`
export const bgpAddress = (): string => `198.51.100.${++taken}`
export const bgpAddress6 = (): string => `2001:db8:64::${++taken}`

interface ServicePort {
  readonly port: number
  readonly targetPort: number
  readonly protocol?: 'UDP'
  readonly nodePort?: number
}

export interface ProbedService {
  /** One for each family. */
  readonly addresses: readonly [string, ...string[]]
  /** The nodes of its Pods, or `outside` for a Service without a selector whose endpoint is SERVER. */
  readonly pods: readonly NodeName[] | 'outside'
  /** Default: port 80 leads to a web server. */
  readonly ports?: readonly ServicePort[]
  /** More fields of the Service's spec. */
  readonly spec?: object
}

export const LOCAL = { externalTrafficPolicy: 'Local' }
export const port80To = (targetPort: number): ServicePort[] => [{ port: 80, targetPort }]

const portsOf = ({ ports = port80To(POD_PORTS.web) }: ProbedService) =>
  ports.map((port) => ({ name: `port-${port.port}`, protocol: 'TCP' as const, ...port }))
const familyOf = (address: string) => (isIPv6(address) ? 'IPv6' : 'IPv4')

export const targetsOf = (service: ProbedService): RequestTarget[] =>
  service.addresses.flatMap((host) =>
    portsOf(service).map(({ port, protocol }) => ({ host, port, protocol })),
  )

export function probedServiceText(name: string, service: ProbedService): string {
  const { addresses, pods, spec } = service
  const annotations = { 'metallb.io/loadBalancerIPs': addresses.join(',') }
  const object = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'default', annotations },
    spec: {
      type: 'LoadBalancer',
      selector: pods === 'outside' ? undefined : { app: name },
      ipFamilies: addresses.map(familyOf),
      ipFamilyPolicy: addresses.length > 1 ? 'RequireDualStack' : 'SingleStack',
      ports: portsOf(service),
      ...spec,
    },
  }
  const slices = addresses.map((address) => ({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {
      name: `${name}-${familyOf(address).toLowerCase()}`,
      namespace: 'default',
      labels: { 'kubernetes.io/service-name': name },
    },
    addressType: familyOf(address),
    ports: portsOf(service).map(({ name, protocol, targetPort }) => ({
      name,
      protocol,
      port: targetPort,
    })),
    endpoints: endpointsOf(name, pods, isIPv6(address)),
  }))
  return [object, ...slices].map((item) => `---\n${JSON.stringify(item)}\n`).join('')
}

function endpointsOf(name: string, pods: ProbedService['pods'], isSix: boolean): object[] {
  const conditions = { ready: true }
  if (pods === 'outside') return [{ addresses: [SERVER], conditions }]
  return pods.map((nodeName) => ({
    addresses: [podAddressesOf(nodeName)[isSix ? 1 : 0]],
    nodeName,
    conditions,
    targetRef: { kind: 'Pod', namespace: 'default', name: `${name}-${nodeName}` },
  }))
}
