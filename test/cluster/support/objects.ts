// YAML of the objects that users and Kubernetes create in the test clusters. The texts for folders are separate,
// because an API server assigns cluster IPs itself and requires that every namespace exists.
import { POOL } from '../../support/objects/many-services.ts'

export const ROUTER = { address: '192.0.2.1', asn: 64512 }
export const NODE_ASN = 64513
export const COMMUNITY = '64513:100'
export const NAMESPACE = 'metallb-system'
export const SHOP = 'shop'
/** Most clusters have the first three. Measurements use up to ten. */
export const ALL_NAMES = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7', 'n8', 'n9', 'n10'] as const
export type NodeName = (typeof ALL_NAMES)[number]
export const NAMES = ['n1', 'n2', 'n3'] as const satisfies readonly NodeName[]

export const addressOfNode = (node: NodeName): string => `192.0.2.1${node.slice(1)}`

const header = (kind: string, name: string, version = 'v1beta1') => `---
apiVersion: metallb.io/${version}
kind: ${kind}
metadata:
  name: ${name}
  namespace: ${NAMESPACE}
`

/** Any object in Ferrule's namespace. */
export const objectText = (kind: string, name: string, spec: object, version?: string): string =>
  `${header(kind, name, version)}spec: ${JSON.stringify(spec)}\n`

export const partText = (name: string, spec: object): string =>
  objectText('FRRConfiguration', name, spec).replace(' metallb.io/', ' frrk8s.metallb.io/')

export interface PoolOptions {
  readonly autoAssign?: boolean
}

export const poolText = (
  name = 'all',
  addresses = POOL,
  { autoAssign = true }: PoolOptions = {},
): string =>
  `${header('IPAddressPool', name)}spec:
  addresses: [${addresses}]
  autoAssign: ${autoAssign}
`

export const advertisementText = (): string =>
  `${header('BGPAdvertisement', 'all')}spec:
  communities: ["${COMMUNITY}"]
`

export interface PeerOptions {
  readonly address?: string
  readonly secret?: string
}

export const peerText = (
  name = 'router',
  { address = ROUTER.address, secret }: PeerOptions = {},
): string =>
  `${header('BGPPeer', name, 'v1beta2')}spec:
  myASN: ${NODE_ASN}
  peerASN: ${ROUTER.asn}
  peerAddress: ${address}
  holdTime: 90s
  connectTime: 1s${secret ? `\n  passwordSecret: { name: ${secret} }` : ''}
`

export const namespaceText = (name: string): string => `---
apiVersion: v1
kind: Namespace
metadata:
  name: ${name}
`

export interface ServiceOptions {
  readonly policy?: 'Cluster' | 'Local'
  readonly annotations?: Readonly<Record<string, string>>
}

export const serviceText = (
  name: string,
  { policy = 'Cluster', annotations = {} }: ServiceOptions = {},
): string => `---
apiVersion: v1
kind: Service
metadata:
  name: ${name}
  namespace: ${SHOP}
  annotations: ${JSON.stringify(annotations)}
spec:
  type: LoadBalancer
  externalTrafficPolicy: ${policy}
  # Node ports have no use here, and a measurement creates more Services than there are node ports.
  allocateLoadBalancerNodePorts: false
  selector:
    app: ${name}
  ports:
    - { name: http, port: 80, protocol: TCP }
`

/** One ready endpoint on this node, as Kubernetes' own controller would write it. */
export const endpointsText = (service: string, node: NodeName): string => `---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: ${service}-1
  namespace: ${SHOP}
  labels:
    kubernetes.io/service-name: ${service}
addressType: IPv4
ports:
  - { name: http, port: 8080, protocol: TCP }
endpoints:
  - { addresses: [10.244.1.5], nodeName: ${node}, conditions: { ready: true } }
`

/** A Service and its endpoints. */
export const webText = (name: string, node: NodeName, options: ServiceOptions = {}): string =>
  serviceText(name, options) + endpointsText(name, node)
