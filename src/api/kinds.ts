// Pure. The kinds that Ferrule reads, with the schema of each version. `config/parse.ts` parses objects with them.
import * as z from 'zod'
import { AddressPoolSpec } from './address-pool.ts'
import { BfdProfileSpec } from './bfd-profile.ts'
import { BgpAdvertisementSpec } from './bgp-advertisement.ts'
import { BgpPeerSpec } from './bgp-peer.ts'
import { BgpPeerV1Beta1Spec } from './bgp-peer-v1beta1.ts'
import { CommunitySpec } from './community.ts'
import {
  type ConfigMap,
  configMapSchema,
  type EndpointSlice,
  endpointSliceSchema,
  type Namespace,
  type Node,
  namespaceSchema,
  nodeSchema,
  type SecretObject,
  type Service,
  secretSchema,
  serviceSchema,
} from './core.ts'
import { type ApiObject, metadata, orDefaults } from './fields.ts'
import { FrrConfigurationSpec } from './frr-configuration.ts'
import { FrrK8sConfigurationSpec } from './frr-k8s-configuration.ts'
import { IpAddressPoolSpec } from './ip-address-pool.ts'
import { L2AdvertisementSpec } from './l2-advertisement.ts'
import { METALLB_NAME, MetalLbSpec, ONLY_ONE } from './metallb.ts'
import { addIssue } from './rules.ts'

export type IpAddressPool = ApiObject<IpAddressPoolSpec>
export type AddressPool = ApiObject<AddressPoolSpec>
export type BgpPeer = ApiObject<BgpPeerSpec>
export type BgpAdvertisement = ApiObject<BgpAdvertisementSpec>
export type L2Advertisement = ApiObject<L2AdvertisementSpec>
export type BfdProfileObject = ApiObject<BfdProfileSpec>
export type Community = ApiObject<CommunitySpec>
export type FrrConfiguration = ApiObject<FrrConfigurationSpec>
export type FrrK8sConfiguration = ApiObject<FrrK8sConfigurationSpec>
export type MetalLb = ApiObject<MetalLbSpec>

/** Every kind that Ferrule reads. */
export interface ObjectsByKind {
  IPAddressPool: IpAddressPool
  AddressPool: AddressPool
  BGPPeer: BgpPeer
  BGPAdvertisement: BgpAdvertisement
  L2Advertisement: L2Advertisement
  BFDProfile: BfdProfileObject
  Community: Community
  FRRConfiguration: FrrConfiguration
  FRRK8sConfiguration: FrrK8sConfiguration
  MetalLB: MetalLb
  Service: Service
  EndpointSlice: EndpointSlice
  Node: Node
  Namespace: Namespace
  Secret: SecretObject
  ConfigMap: ConfigMap
}
export type KindName = keyof ObjectsByKind
export type AnyObject = ObjectsByKind[KindName]

export const GROUP = 'metallb.io'

/** An object from YAML or JSON before parsing. */
export interface RawObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string; readonly namespace?: string }
}

const custom = <Spec extends z.ZodType>(spec: Spec, specRequired = false) =>
  z.object({
    apiVersion: z.string(),
    kind: z.string(),
    metadata,
    spec: specRequired ? spec : orDefaults(spec),
    // The controller compares a pool's status with its own count before it writes.
    status: z.unknown().optional(),
  })

function isOnlyOne({ metadata }: { metadata: { name: string } }, ctx: z.core.$RefinementCtx): void {
  if (metadata.name === METALLB_NAME) return
  addIssue(ctx, {
    code: 'second-installation',
    message: ONLY_ONE.message,
    path: ['metadata', 'name'],
  })
}

/** By `apiVersion/kind`. All versions of a kind parse to the same values. */
export const SCHEMAS: ReadonlyMap<string, z.ZodType> = new Map<string, z.ZodType>([
  ['metallb.io/v1beta1/IPAddressPool', custom(IpAddressPoolSpec, true)],
  ['metallb.io/v1beta1/AddressPool', custom(AddressPoolSpec, true)],
  ['metallb.io/v1alpha1/AddressPool', custom(AddressPoolSpec, true)],
  ['metallb.io/v1beta2/BGPPeer', custom(BgpPeerSpec)],
  ['metallb.io/v1beta1/BGPPeer', custom(BgpPeerV1Beta1Spec)],
  ['metallb.io/v1beta1/BGPAdvertisement', custom(BgpAdvertisementSpec)],
  ['metallb.io/v1beta1/L2Advertisement', custom(L2AdvertisementSpec)],
  ['metallb.io/v1beta1/BFDProfile', custom(BfdProfileSpec)],
  ['metallb.io/v1beta1/Community', custom(CommunitySpec)],
  ['frrk8s.metallb.io/v1beta1/FRRConfiguration', custom(FrrConfigurationSpec)],
  ['frrk8s.metallb.io/v1beta1/FRRK8sConfiguration', custom(FrrK8sConfigurationSpec)],
  ['metallb.io/v1beta1/MetalLB', custom(MetalLbSpec).superRefine(isOnlyOne)],
  // A cluster has thousands of these three. A compiled schema takes half of the time.
  ['v1/Service', z.compile(serviceSchema, { strict: true })],
  ['discovery.k8s.io/v1/EndpointSlice', z.compile(endpointSliceSchema, { strict: true })],
  ['v1/Node', z.compile(nodeSchema, { strict: true })],
  ['v1/Namespace', namespaceSchema],
  ['v1/Secret', secretSchema],
  ['v1/ConfigMap', configMapSchema],
])

export const CLUSTER_SCOPED: ReadonlySet<string> = new Set(['Node', 'Namespace', 'FRRNodeState'])
