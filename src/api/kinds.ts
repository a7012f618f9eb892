// Pure. The table of all kinds that Ferrule reads or writes. Parser, watches, webhook, CRDs and `must-gather` derive their
// lists from it, and test/manifests-kinds.test.ts compares the manifests with it.
import * as z from 'zod'
import { SERVICE_NAME_LABEL, VIP_LABEL } from './annotations.ts'
import {
  configMapSchema,
  endpointSliceSchema,
  namespaceSchema,
  nodeSchema,
  secretSchema,
  serviceSchema,
  vipPodSchema,
} from './core.ts'
import type { ApiObject } from './fields/fields.ts'
import type { KindDescriptor } from './kind-descriptor.ts'
import { AddressPoolSpec } from './specs/address-pool.ts'
import { BfdProfileSpec } from './specs/bfd-profile.ts'
import { BgpAdvertisementSpec } from './specs/bgp-advertisement.ts'
import { BgpPeerSpec } from './specs/bgp-peer.ts'
import { BgpPeerV1Beta1Spec } from './specs/bgp-peer-v1beta1.ts'
import { CommunitySpec } from './specs/community.ts'
import { FrrConfigurationSpec } from './specs/frr-configuration.ts'
import {
  FRR_K8S_CONFIGURATION_NAME,
  FrrK8sConfigurationSpec,
} from './specs/frr-k8s-configuration.ts'
import { IpAddressPoolSpec } from './specs/ip-address-pool.ts'
import { L2AdvertisementSpec } from './specs/l2-advertisement.ts'
import { checkMetalLbName, METALLB_NAME, MetalLbSpec } from './specs/metallb.ts'
import { FRR_K8S_GROUP } from './status-kinds.ts'

export const GROUP = 'metallb.io'

const V1BETA1 = `${GROUP}/v1beta1`
const FRR_K8S_V1BETA1 = `${FRR_K8S_GROUP}/v1beta1`

/** A cluster has thousands of Services, Nodes and EndpointSlices. A compiled schema takes half of the time. */
const compiled = <Schema extends z.ZodType>(schema: Schema) => z.compile(schema, { strict: true })

// A process starts its watches in this order. Of two conflicting objects of the same age, the earlier kind wins.
const TABLE = [
  {
    kind: 'Service',
    apiVersion: 'v1',
    plural: 'services',
    role: 'builtIn',
    readers: ['controller', 'speaker'],
    scope: 'allNamespaces',
    schema: compiled(serviceSchema),
  },
  {
    kind: 'Node',
    apiVersion: 'v1',
    plural: 'nodes',
    role: 'builtIn',
    readers: ['controller', 'speaker'],
    scope: 'cluster',
    schema: compiled(nodeSchema),
  },
  {
    kind: 'Namespace',
    apiVersion: 'v1',
    plural: 'namespaces',
    role: 'builtIn',
    readers: ['controller', 'speaker'],
    scope: 'cluster',
    schema: namespaceSchema,
  },
  {
    kind: 'BFDProfile',
    apiVersion: V1BETA1,
    plural: 'bfdprofiles',
    role: 'configuration',
    readers: ['controller', 'speaker'],
    spec: BfdProfileSpec,
  },
  {
    kind: 'Community',
    apiVersion: V1BETA1,
    plural: 'communities',
    role: 'configuration',
    readers: ['controller', 'speaker'],
    spec: CommunitySpec,
  },
  {
    kind: 'IPAddressPool',
    apiVersion: V1BETA1,
    plural: 'ipaddresspools',
    role: 'configuration',
    readers: ['controller', 'speaker'],
    spec: IpAddressPoolSpec,
    isSpecRequired: true,
    hasBigIntegers: true,
  },
  {
    kind: 'AddressPool',
    apiVersion: V1BETA1,
    plural: 'addresspools',
    role: 'configuration',
    readers: ['controller', 'speaker'],
    spec: AddressPoolSpec,
    isSpecRequired: true,
    // Only clusters that come from an old MetalLB have the CRD.
    optional: 'crd',
    deprecation: 'metallb.io v1beta1 AddressPool is deprecated, consider using IPAddressPool',
    olderVersions: [
      {
        apiVersion: `${GROUP}/v1alpha1`,
        spec: AddressPoolSpec,
        deprecation: 'metallb.io v1alpha1 AddressPool is deprecated',
      },
    ],
  },
  {
    kind: 'BGPPeer',
    apiVersion: `${GROUP}/v1beta2`,
    plural: 'bgppeers',
    role: 'configuration',
    readers: ['controller', 'speaker'],
    spec: BgpPeerSpec,
    hasPasswords: true,
    olderVersions: [
      {
        apiVersion: V1BETA1,
        spec: BgpPeerV1Beta1Spec,
        deprecation: 'v1beta1 is deprecated, please use v1beta2',
      },
    ],
  },
  {
    kind: 'BGPAdvertisement',
    apiVersion: V1BETA1,
    plural: 'bgpadvertisements',
    role: 'configuration',
    readers: ['controller', 'speaker'],
    spec: BgpAdvertisementSpec,
  },
  {
    kind: 'L2Advertisement',
    apiVersion: V1BETA1,
    plural: 'l2advertisements',
    role: 'configuration',
    readers: ['controller', 'speaker'],
    spec: L2AdvertisementSpec,
  },
  {
    kind: 'FRRConfiguration',
    apiVersion: FRR_K8S_V1BETA1,
    plural: 'frrconfigurations',
    role: 'configuration',
    readers: ['controller', 'speaker'],
    spec: FrrConfigurationSpec,
    hasPasswords: true,
    optional: 'crdAndPermission',
  },
  {
    kind: 'Secret',
    apiVersion: 'v1',
    plural: 'secrets',
    role: 'builtIn',
    readers: ['controller', 'speaker'],
    schema: secretSchema,
    // Helm keeps whole releases in Secrets, up to a megabyte each.
    fieldSelector: 'type!=helm.sh/release.v1',
  },
  {
    kind: 'ConfigMap',
    apiVersion: 'v1',
    plural: 'configmaps',
    role: 'builtIn',
    readers: ['controller', 'speaker'],
    schema: configMapSchema,
    onlyName: 'bgpextras',
  },
  {
    kind: 'Pod',
    apiVersion: 'v1',
    plural: 'pods',
    role: 'builtIn',
    readers: ['controller'],
    schema: vipPodSchema,
    labelSelector: VIP_LABEL,
    optional: 'crdAndPermission',
  },
  {
    kind: 'MetalLB',
    apiVersion: V1BETA1,
    plural: 'metallbs',
    role: 'settings',
    readers: ['controller', 'speaker', 'operator'],
    spec: MetalLbSpec,
    check: checkMetalLbName,
    onlyName: METALLB_NAME,
    optional: 'crdAndPermission',
  },
  {
    kind: 'EndpointSlice',
    apiVersion: 'discovery.k8s.io/v1',
    plural: 'endpointslices',
    role: 'builtIn',
    readers: ['speaker'],
    scope: 'allNamespaces',
    schema: compiled(endpointSliceSchema),
    labelSelector: SERVICE_NAME_LABEL,
  },
  {
    kind: 'FRRK8sConfiguration',
    apiVersion: FRR_K8S_V1BETA1,
    plural: 'frrk8sconfigurations',
    role: 'settings',
    readers: ['speaker'],
    spec: FrrK8sConfigurationSpec,
    onlyName: FRR_K8S_CONFIGURATION_NAME,
    optional: 'crdAndPermission',
  },
  {
    kind: 'ServiceBGPStatus',
    apiVersion: V1BETA1,
    plural: 'servicebgpstatuses',
    role: 'status',
    readers: ['speaker'],
  },
  {
    kind: 'ServiceL2Status',
    apiVersion: V1BETA1,
    plural: 'servicel2statuses',
    role: 'status',
    readers: ['speaker'],
  },
  {
    kind: 'BGPSessionState',
    apiVersion: FRR_K8S_V1BETA1,
    plural: 'bgpsessionstates',
    role: 'status',
    readers: ['speaker'],
  },
  {
    kind: 'FRRNodeState',
    apiVersion: FRR_K8S_V1BETA1,
    plural: 'frrnodestates',
    role: 'status',
    readers: ['speaker'],
    scope: 'cluster',
  },
  {
    kind: 'ConfigurationState',
    apiVersion: V1BETA1,
    plural: 'configurationstates',
    role: 'status',
    readers: ['controller', 'speaker'],
  },
] as const satisfies readonly KindDescriptor[]

type Row = (typeof TABLE)[number]

export type KindWithRole<Role extends KindDescriptor['role']> = Extract<Row, { role: Role }>['kind']

export const KINDS: readonly (KindDescriptor & Pick<Row, 'kind'>)[] = TABLE

/** The kinds that have a CRD in `manifests/`. */
export const CUSTOM_KINDS = KINDS.filter((descriptor) => descriptor.role !== 'builtIn')
export const BUILT_IN_KINDS = KINDS.filter((descriptor) => descriptor.role === 'builtIn')
export const CONFIGURATION_KINDS = KINDS.filter(({ role }) => role === 'configuration')

export const DESCRIPTORS = Object.fromEntries(
  KINDS.map((descriptor) => [descriptor.kind, descriptor]),
) as { readonly [Each in Row as Each['kind']]: Each & KindDescriptor }

export const CLUSTER_SCOPED: ReadonlySet<string> = new Set(
  KINDS.filter(({ scope }) => scope === 'cluster').map(({ kind }) => kind),
)

/** The parsed objects of every kind that Ferrule reads. */
export type ObjectsByKind = {
  [Each in Exclude<Row, { role: 'status' }> as Each['kind']]: Each extends { spec: infer Spec }
    ? ApiObject<z.output<Spec>>
    : Each extends { schema: infer Schema }
      ? z.output<Schema>
      : never
}
export type KindName = keyof ObjectsByKind
export type AnyObject = ObjectsByKind[KindName]

export type IpAddressPool = ObjectsByKind['IPAddressPool']
export type AddressPool = ObjectsByKind['AddressPool']
export type BgpPeer = ObjectsByKind['BGPPeer']
export type BgpAdvertisement = ObjectsByKind['BGPAdvertisement']
export type L2Advertisement = ObjectsByKind['L2Advertisement']
export type FrrConfiguration = ObjectsByKind['FRRConfiguration']
export type MetalLb = ObjectsByKind['MetalLB']

/** An object from YAML or JSON before parsing. */
export interface RawObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string; readonly namespace?: string }
}
