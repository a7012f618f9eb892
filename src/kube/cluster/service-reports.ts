// Pure. Reads the reports of the speakers about each Service: the node that answers on layer 2 (ServiceL2Status), and the peers
// that each node announces it to (ServiceBGPStatus).
import { GROUP } from '../../api/kinds.ts'
import type { ServiceBgpStatusStatus, ServiceL2StatusStatus } from '../../api/status-kinds.ts'
import type { Holders, Holding } from '../../reconciler/speaker/election/l2-world.ts'

/** A ServiceL2Status or a ServiceBGPStatus. */
export interface ServiceReport {
  readonly metadata: {
    readonly resourceVersion?: string
    readonly labels?: Readonly<Record<string, string>>
  }
  readonly status?: ServiceBgpStatusStatus & Pick<ServiceL2StatusStatus, 'addresses' | 'interfaces'>
}

/** `since` is the status' resourceVersion. It orders claims better than the creation time, which has whole seconds. */
export interface Claim extends Holding {
  /** `namespace/name` */
  readonly service: string
  readonly node: string
}

export function claimIn({ metadata, status = {} }: ServiceReport): Claim | undefined {
  // The labels arrive first: the API server writes a status only after the object exists. Only the status has all of a
  // long name of a node.
  const labels: Readonly<Record<string, string | undefined>> = metadata.labels ?? {}
  const node = status.node ?? labels[`${GROUP}/node`]
  const name = labels[`${GROUP}/service-name`] ?? status.serviceName
  const namespace = labels[`${GROUP}/service-namespace`] ?? status.serviceNamespace
  if (!node || !name || !namespace) return undefined
  const since = Number(metadata.resourceVersion ?? 0)
  const addresses = status.node === undefined ? [] : status.addresses
  return {
    service: `${namespace}/${name}`,
    node,
    since: Number.isNaN(since) ? 0 : since,
    ...(addresses && { addresses }),
  }
}

export function holdersIn(claims: Iterable<Claim>): Holders {
  const holders = new Map<string, Map<string, Holding>>()
  for (const { service, node, ...holding } of claims) {
    const nodes = holders.getOrInsert(service, new Map<string, Holding>())
    if (holding.since < (nodes.get(node)?.since ?? Infinity)) nodes.set(node, holding)
  }
  return holders
}

/** A node that announces a Service. */
export interface ServiceClaim extends Pick<Claim, 'service' | 'node' | 'addresses'> {
  /** The BGPPeers whose routers have its routes. Empty on layer 2. */
  readonly receivedBy: readonly string[]
  /** The BGPPeers that are to get them. Absent if all have them. */
  readonly peers?: readonly string[]
  /** Those that answer on layer 2. Absent or empty: all. */
  readonly interfaces?: readonly string[]
}

export function serviceClaimIn(report: ServiceReport): ServiceClaim | undefined {
  const claim = claimIn(report)
  // Speakers of MetalLB do not write `receivedBy`.
  const { peers = [], receivedBy = peers, addresses, interfaces } = report.status ?? {}
  return (
    claim && {
      service: claim.service,
      node: claim.node,
      receivedBy,
      ...(peers.length > receivedBy.length && { peers }),
      ...(addresses && { addresses }),
      ...(interfaces && { interfaces: interfaces.flatMap(({ name }) => name ?? []) }),
    }
  )
}

/** A status without addresses is about all addresses of its Service. */
export const coversAddress = ({ addresses }: Pick<Holding, 'addresses'>, text: string): boolean =>
  !addresses?.length || addresses.includes(text)
