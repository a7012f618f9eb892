// Pure. The world: one immutable snapshot of everything that a plan may depend on, including the time.
// `process/snapshot.ts` builds it.

import { SERVICE_NAME_LABEL } from '../api/annotations.ts'
import type { EndpointSlice, Namespace, Node, SecretObject, Service } from '../api/core.ts'
import type { Labels } from '../api/fields/selector.ts'
import type { AnyObject, IpAddressPool, ObjectsByKind } from '../api/kinds.ts'
import { FRR_K8S_CONFIGURATION_NAME } from '../api/specs/frr-k8s-configuration.ts'
import { type LogLevel, METALLB_NAME } from '../api/specs/metallb.ts'
import { type Address, parseAddress } from '../net/address.ts'
import type { Accepted } from './acceptance.ts'
import type { Config } from './config.ts'
import { type HomeNamespaces, homeNamespaceOf } from './objects.ts'
import { keyInKind, type Problem } from './problem.ts'

export interface World extends HomeNamespaces {
  /** Milliseconds since the epoch. */
  readonly now: number
  /** `--lb-class`; empty: only Services without a class. */
  readonly lbClass: string
  /** The log level that an object asks for. Undefined when none does; then the flag decides. */
  readonly installedLogLevel?: LogLevel | undefined
  readonly config: Config
  /** The versions of the objects behind `config`. */
  readonly accepted: Accepted
  /** The versions that the last process stored. Computed on request, because only a rejection by FRR needs them. */
  readonly acceptedBefore?: (() => Accepted) | undefined
  /** Names of the pools in `config` that are deleted and in their grace period. They keep their Services and give no new address. */
  readonly deletedPools?: ReadonlySet<string> | undefined
  /** By `namespace/name`, for their statuses. `config` may have earlier versions. */
  readonly storedPools: ReadonlyMap<string, IpAddressPool>
  /** The addresses that Pods of `ferrule vip` name, sorted. A speaker does not read them. */
  readonly apiAddresses?: readonly string[]
  /** Sorted by object. */
  readonly problems: readonly Problem[]
  /** Warnings about the permissions of this process. A speaker reports them too, because it has its own. */
  readonly apiWarnings?: readonly Problem[]
  /** Warnings about unknown fields and raw texts. Every process logs them, and `remarks` has them, too. */
  readonly objectWarnings?: readonly Problem[]
  /** Warnings and notes, see `config/remarks.ts`. Computed on request, because speakers do not need it. */
  readonly remarks?: () => readonly Problem[]
  /** For `worldOfNode`. Absent in a world that has the values of one node already. */
  readonly secrets?: (() => readonly SecretObject[]) | undefined
  /** For `worldOfNode`, by `NODE BGPPEER`: the address that the speaker reports, or its sentence why it has none. */
  readonly reportedNeighbors?: ReadonlyMap<string, Address | string>
  /** By `namespace/name`, sorted by that key. Some are no load balancers. */
  readonly services: ReadonlyMap<string, Service>
  /** By the `namespace/name` of their Service. */
  readonly slices: ReadonlyMap<string, readonly EndpointSlice[]>
  /** By name. */
  readonly nodes: ReadonlyMap<string, Node>
  /** By name. */
  readonly namespaces: ReadonlyMap<string, Namespace>
}

/** A folder may lack the Node that a command asks about. The kubelet gives every Node this label. */
export const labelsOfNode = (nodes: World['nodes'], name: string): Labels =>
  labelsOrHostname(nodes.get(name), name)

export const labelsOrHostname = (node: Node | undefined, name: string): Labels =>
  node?.metadata.labels ?? { 'kubernetes.io/hostname': name }

/** Address → name of its Node. An ExternalIP may be on a NAT gateway, or be the address of a Service on purpose. */
export const nodesByAddress = (nodes: World['nodes']): Map<string, string> =>
  new Map(
    [...nodes].flatMap(([name, node]) => internalAddresses(node).map(({ text }) => [text, name])),
  )

export const internalAddresses = ({ status }: Node): Address[] =>
  status.addresses.flatMap(
    ({ type, address }) => (type === 'InternalIP' && parseAddress(address)) || [],
  )

/** The objects that may have a log level, each with its only name that counts. The first one comes first. */
const WITH_LOG_LEVEL = [
  ['FRRK8sConfiguration', FRR_K8S_CONFIGURATION_NAME],
  ['MetalLB', METALLB_NAME],
] as const
type KindWithLogLevel = (typeof WITH_LOG_LEVEL)[number][0]

export function installedLogLevelIn(
  all: (kind: KindWithLogLevel) => Iterable<ObjectsByKind[KindWithLogLevel]>,
  namespaces: HomeNamespaces,
): LogLevel | undefined {
  for (const [kind, name] of WITH_LOG_LEVEL) {
    for (const { metadata, spec } of all(kind)) {
      if (metadata.name !== name || metadata.namespace !== homeNamespaceOf(kind, namespaces))
        continue
      if (spec.logLevel) return spec.logLevel
    }
  }
  return undefined
}

export const serviceKey = (service: Service): string =>
  `${service.metadata.namespace}/${service.metadata.name}`

/** A slice without the label belongs to no Service. Its key here matches no Service either. */
export const serviceKeyOfSlice = ({ metadata }: AnyObject): string =>
  keyInKind({
    namespace: metadata.namespace ?? '',
    name: metadata.labels[SERVICE_NAME_LABEL] ?? '',
  })

/** Undefined if the Service has the class of `--lb-class`. Otherwise only a pool that names its class serves it. */
export function extraClassOf(lbClass: string, { spec }: Service): string | undefined {
  const { loadBalancerClass = '' } = spec
  return loadBalancerClass === lbClass ? undefined : loadBalancerClass
}

export interface ServedClasses extends Pick<World, 'lbClass'> {
  readonly config: Pick<Config, 'pools'>
}

/** Ferrule ignores Services of other load balancer classes. */
export function hasServedClass({ lbClass, config }: ServedClasses, service: Service): boolean {
  const extra = extraClassOf(lbClass, service)
  return extra === undefined || config.pools.some((pool) => pool.extraClasses?.includes(extra))
}

/** The other program whose addresses are in the status of a Service with an extra class. Ferrule never replaces them. */
export function otherStatusWriter(lbClass: string, service: Service): string | undefined {
  const hasAddress = service.status.loadBalancer.ingress.length > 0
  const isExtra = extraClassOf(lbClass, service) !== undefined
  return hasAddress && isExtra ? service.metadata.statusWriter : undefined
}
