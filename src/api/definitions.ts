// Pure. The list of all kinds that an installation of Ferrule adds to a cluster: names, versions with their schemas,
// and the columns of `kubectl get`. `crd.ts` and `reference.ts` generate CRDs and pages from it.
import * as z from 'zod'
import { AddressPoolSpec } from './address-pool.ts'
import { BfdProfileSpec } from './bfd-profile.ts'
import { BgpAdvertisementSpec } from './bgp-advertisement.ts'
import { BgpPeerSpec } from './bgp-peer.ts'
import { WrittenBgpPeerV1Beta1 } from './bgp-peer-v1beta1.ts'
import { CommunitySpec } from './community.ts'
import { FrrConfigurationSpec } from './frr-configuration.ts'
import { FRR_K8S_CONFIGURATION_NAME, FrrK8sConfigurationSpec } from './frr-k8s-configuration.ts'
import { IpAddressPoolSpec, IpAddressPoolStatus } from './ip-address-pool.ts'
import { L2AdvertisementSpec } from './l2-advertisement.ts'
import { MetalLbSpec, MetalLbStatus, ONLY_ONE } from './metallb.ts'
import type { ServerRule } from './rules.ts'
import {
  BgpSessionStateStatus,
  ConfigurationStateStatus,
  FRR_K8S_GROUP,
  FrrNodeStateStatus,
  ServiceBgpStatusStatus,
  ServiceL2StatusStatus,
} from './status-kinds.ts'

export interface CrdDefinition {
  /** Absent: `metallb.io`. */
  readonly group?: string
  /** Absent: the objects are in namespaces. */
  readonly scope?: 'Cluster'
  readonly kind: string
  readonly plural: string
  readonly description: string
  /** The version in which the API server stores objects. */
  readonly storage: string
  readonly versions: readonly CrdVersionDefinition[]
  readonly columns: readonly PrinterColumn[]
  /** Rules for the whole object. Only these can use `metadata.name`. */
  readonly rules?: readonly ServerRule[]
}

export interface CrdVersionDefinition {
  readonly name: string
  /** The warning for users of this version. */
  readonly deprecation?: string
  readonly spec?: z.ZodType
  readonly specRequired?: true
  readonly status: z.ZodType
}

export interface PrinterColumn {
  readonly name: string
  readonly type: 'string' | 'boolean' | 'integer' | 'date'
  readonly jsonPath: string
  readonly description?: string
  /** A column with a priority above 0 appears with `-o wide` only. */
  readonly priority?: number
}

const nothing = z.strictObject({})
const column = (name: string, type: PrinterColumn['type'], jsonPath: string): PrinterColumn => ({
  name,
  type,
  jsonPath,
})
const age = column('Age', 'date', '.metadata.creationTimestamp')
const wide = (column: PrinterColumn): PrinterColumn => ({ ...column, priority: 10 })
const selectedPools = [
  column('IPAddressPools', 'string', '.spec.ipAddressPools'),
  column('IPAddressPool Selectors', 'string', '.spec.ipAddressPoolSelectors'),
]
const selectedNodes = wide(column('Node Selectors', 'string', '.spec.nodeSelectors'))
const service = [
  column('Service Name', 'string', '.status.serviceName'),
  column('Service Namespace', 'string', '.status.serviceNamespace'),
]
const phase = (type: string, description: string): PrinterColumn => ({
  ...column(type, 'string', `.status.conditions[?(@.type=='${type}')].status`),
  description,
})

export const DEFINITIONS: readonly CrdDefinition[] = [
  {
    kind: 'IPAddressPool',
    plural: 'ipaddresspools',
    description: 'Addresses that may be given to Services of type LoadBalancer.',
    storage: 'v1beta1',
    versions: [
      { name: 'v1beta1', spec: IpAddressPoolSpec, specRequired: true, status: IpAddressPoolStatus },
    ],
    columns: [
      column('Auto Assign', 'boolean', '.spec.autoAssign'),
      column('Avoid Buggy IPs', 'boolean', '.spec.avoidBuggyIPs'),
      column('Addresses', 'string', '.spec.addresses'),
      wide(column('Assigned IPv4', 'integer', '.status.assignedIPv4')),
      wide(column('Available IPv4', 'integer', '.status.availableIPv4')),
      wide(column('Assigned IPv6', 'integer', '.status.assignedIPv6')),
    ],
  },
  {
    kind: 'BGPPeer',
    plural: 'bgppeers',
    description: 'A BGP neighbour of the nodes, and the session with it.',
    storage: 'v1beta2',
    versions: [
      {
        name: 'v1beta1',
        deprecation: 'v1beta1 is deprecated, please use v1beta2',
        spec: WrittenBgpPeerV1Beta1,
        status: nothing,
      },
      { name: 'v1beta2', spec: BgpPeerSpec, status: nothing },
    ],
    columns: [
      column('Address', 'string', '.spec.peerAddress'),
      column('ASN', 'string', '.spec.peerASN'),
      column('BFD Profile', 'string', '.spec.bfdProfile'),
      column('Multi Hops', 'string', '.spec.ebgpMultiHop'),
    ],
  },
  {
    kind: 'BGPAdvertisement',
    plural: 'bgpadvertisements',
    description: 'Announces addresses of some pools to BGP neighbours.',
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', spec: BgpAdvertisementSpec, status: nothing }],
    columns: [...selectedPools, column('Peers', 'string', '.spec.peers'), selectedNodes],
  },
  {
    kind: 'L2Advertisement',
    plural: 'l2advertisements',
    description: 'Announces addresses of some pools on the local network, by ARP and NDP.',
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', spec: L2AdvertisementSpec, status: nothing }],
    columns: [...selectedPools, column('Interfaces', 'string', '.spec.interfaces'), selectedNodes],
  },
  {
    kind: 'BFDProfile',
    plural: 'bfdprofiles',
    description: 'Timers of the BFD sessions that watch over BGP sessions.',
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', spec: BfdProfileSpec, status: nothing }],
    columns: [
      column('Passive Mode', 'boolean', '.spec.passiveMode'),
      column('Transmit Interval', 'integer', '.spec.transmitInterval'),
      column('Receive Interval', 'integer', '.spec.receiveInterval'),
      column('Multiplier', 'integer', '.spec.detectMultiplier'),
    ],
  },
  {
    kind: 'Community',
    plural: 'communities',
    description: 'Names for BGP communities, for use in BGPAdvertisements.',
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', spec: CommunitySpec, status: nothing }],
    columns: [],
  },
  {
    kind: 'ServiceL2Status',
    plural: 'servicel2statuses',
    description: 'The node that answers ARP and NDP for a Service. Written by the speakers.',
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', spec: nothing, status: ServiceL2StatusStatus }],
    columns: [column('Allocated Node', 'string', '.status.node'), ...service],
  },
  {
    kind: 'ServiceBGPStatus',
    plural: 'servicebgpstatuses',
    description: 'The neighbours to which a node announces a Service. Written by the speakers.',
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', spec: nothing, status: ServiceBgpStatusStatus }],
    columns: [column('Node', 'string', '.status.node'), ...service],
  },
  {
    group: FRR_K8S_GROUP,
    kind: 'FRRConfiguration',
    plural: 'frrconfigurations',
    description:
      'A part of the BGP configuration of nodes: sessions, prefixes to announce, and routes to learn. All that select a node count there, beside the BGPPeers.',
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', spec: FrrConfigurationSpec, status: nothing }],
    columns: [],
  },
  {
    group: FRR_K8S_GROUP,
    kind: 'FRRK8sConfiguration',
    plural: 'frrk8sconfigurations',
    description: `Settings of all speakers. Only the object with the name \`${FRR_K8S_CONFIGURATION_NAME}\` has an effect.`,
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', spec: FrrK8sConfigurationSpec, status: nothing }],
    columns: [],
  },
  {
    group: FRR_K8S_GROUP,
    kind: 'BGPSessionState',
    plural: 'bgpsessionstates',
    description: 'One BGP session of a node, as FRR sees it. Written by the speakers.',
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', spec: nothing, status: BgpSessionStateStatus }],
    columns: [
      column('Node', 'string', '.status.node'),
      column('Peer', 'string', '.status.peer'),
      column('VRF', 'string', '.status.vrf'),
      column('BGP', 'string', '.status.bgpStatus'),
      column('BFD', 'string', '.status.bfdStatus'),
      column('Down For', 'date', '.status.downSince'),
      column('Last Reset', 'string', '.status.lastReset'),
    ],
  },
  {
    group: FRR_K8S_GROUP,
    scope: 'Cluster',
    kind: 'FRRNodeState',
    plural: 'frrnodestates',
    description:
      'What FRR runs on a node, and whether all FRRConfigurations for the node are in use. Written by the speakers of nodes that have such objects.',
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', spec: nothing, status: FrrNodeStateStatus }],
    columns: [],
  },
  {
    kind: 'ConfigurationState',
    plural: 'configurationstates',
    description:
      'Whether the controller, or one speaker, accepts the configuration. Written by the controller and the speakers.',
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', status: ConfigurationStateStatus }],
    columns: [
      column('Result', 'string', '.status.result'),
      column('ErrorSummary', 'string', '.status.errorSummary'),
      age,
    ],
  },
  {
    kind: 'AddressPool',
    plural: 'addresspools',
    description: 'Addresses and how to announce them, in one object. Use IPAddressPool instead.',
    storage: 'v1beta1',
    versions: [
      {
        name: 'v1alpha1',
        deprecation: 'metallb.io v1alpha1 AddressPool is deprecated',
        spec: AddressPoolSpec,
        specRequired: true,
        status: nothing,
      },
      {
        name: 'v1beta1',
        deprecation: 'metallb.io v1beta1 AddressPool is deprecated, consider using IPAddressPool',
        spec: AddressPoolSpec,
        specRequired: true,
        status: nothing,
      },
    ],
    columns: [],
  },
  {
    kind: 'MetalLB',
    plural: 'metallbs',
    rules: [ONLY_ONE],
    description: 'The installation. The operator makes the cluster match it.',
    storage: 'v1beta1',
    versions: [{ name: 'v1beta1', spec: MetalLbSpec, status: MetalLbStatus }],
    columns: [
      phase('Available', 'Everything runs.'),
      phase('Degraded', 'The installation failed.'),
      phase('Progressing', 'Something is being changed.'),
      age,
    ],
  },
]
