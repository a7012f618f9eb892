// Objects of a layer 2 cluster besides Services: advertisements, and the speakers' Pods, which a DaemonSet and a
// kubelet would create. The speakers find each other through these Pods.

import { parseAddress } from '../../../src/net/address.ts'
import { elect } from '../../support/objects/hash-election.ts'
import { addressOfNode, NAMESPACE, type NodeName, objectText, SHOP } from './objects.ts'

/** Addresses in the subnet of the LAN, so that clients ask who has them. No machine has one of them. */
export const POOL4 = '192.0.2.192/26'
export const POOL6 = 'fd00:2::100-fd00:2::1ff'
export const VISITOR6 = 'fd00:2::1'

/** The cluster's pool, with several addresses for a Service. */
export const widePoolText = (maxAddressesPerService: number): string =>
  objectText('IPAddressPool', 'all', { addresses: [POOL4, POOL6], maxAddressesPerService })

/** All lists are present, because an apply without any of them would leave no spec at all. */
const FOR_ALL = { nodeSelectors: [], serviceSelectors: [], interfaces: [] }

export const layer2Text = (name = 'all', spec: object = {}): string =>
  objectText('L2Advertisement', name, { ...FOR_ALL, ...spec })

export const podName = (node: NodeName): string => `speaker-${node}`

/** A ready Pod in the network of its node. */
export const podText = (node: NodeName, address = addressOfNode(node)): string => `---
apiVersion: v1
kind: Pod
metadata:
  name: ${podName(node)}
  namespace: ${NAMESPACE}
  labels: { app: metallb, component: speaker }
spec:
  nodeName: ${node}
  hostNetwork: true
  serviceAccountName: speaker
  automountServiceAccountToken: false
  containers:
    - name: speaker
      image: ferrule:dev
status:
  phase: Running
  podIP: ${address}
  podIPs: [{ ip: ${address} }]
  conditions: [{ type: Ready, status: "True" }]
`

/** The node that MetalLB's hash elects for the address among these nodes. */
export function ownerOf(address: string, among: readonly NodeName[]): NodeName {
  return elect(among, parseAddress(address)!)[0] as NodeName
}

/** Hands out each address of the pool once, chosen by the nodes that the hash elects for it. */
export class ElectedAddresses {
  readonly #among: readonly NodeName[]
  #left = Array.from({ length: 62 }, (_, at) => `192.0.2.${193 + at}`)

  constructor(among: readonly NodeName[]) {
    this.#among = among
  }

  /** Returns an address for which these nodes win the election, best first. The order of the others does not matter. */
  take(...order: readonly NodeName[]): string {
    const isFit = (text: string) => {
      const elected = elect(this.#among, parseAddress(text)!)
      return order.every((node, at) => elected[at] === node)
    }
    const found = this.#left.find(isFit)
    if (!found) throw new Error(`no address is left that elects ${order} among ${this.#among}`)
    this.#left = this.#left.filter((text) => text !== found)
    return found
  }
}

export interface Layer2ServiceOptions {
  readonly address?: string
  readonly policy?: 'Cluster' | 'Local'
  readonly labels?: Readonly<Record<string, string>>
  readonly isDual?: boolean
  readonly count?: number
  /** For a folder. An API server assigns them itself. */
  readonly clusterIPs?: readonly string[] | undefined
}

/** A Service that requests an address. `endpointsText` creates its endpoints. */
export function layer2ServiceText(name: string, options: Layer2ServiceOptions = {}): string {
  const { address, policy = 'Cluster', labels, isDual = false, count, clusterIPs } = options
  const annotations = {
    'metallb.io/loadBalancerIPs': address,
    'ferrule.dev/address-count': count?.toString(),
  }
  const object = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: SHOP, annotations, labels },
    spec: {
      type: 'LoadBalancer',
      clusterIPs,
      selector: { app: name },
      externalTrafficPolicy: policy,
      ...(isDual ? { ipFamilyPolicy: 'RequireDualStack' } : {}),
      allocateLoadBalancerNodePorts: false,
      ports: [{ port: 80, protocol: 'TCP' }],
    },
  }
  return `---\n${JSON.stringify(object)}\n`
}
