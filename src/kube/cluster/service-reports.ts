// Pure. Reads the reports of the speakers about each Service: the node that answers on layer 2 (ServiceL2Status), and the peers
// that each node announces it to (ServiceBGPStatus).
import { GROUP } from '../../api/kinds.ts'
import type { ServiceBgpStatusStatus } from '../../api/status-kinds.ts'
import type { Holders } from '../../reconciler/speaker/election/l2-world.ts'

/** A ServiceL2Status or a ServiceBGPStatus. */
export interface ServiceReport {
  readonly metadata: {
    readonly resourceVersion?: string
    readonly labels?: Readonly<Record<string, string>>
  }
  readonly status?: Omit<ServiceBgpStatusStatus, 'interfaces'>
}

export interface Claim {
  /** `namespace/name` */
  readonly service: string
  readonly node: string
  /** The status' resourceVersion. It orders claims better than the creation time, which has whole seconds. */
  readonly since: number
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
  return { service: `${namespace}/${name}`, node, since: Number.isNaN(since) ? 0 : since }
}

export function holdersIn(claims: Iterable<Claim>): Holders {
  const holders = new Map<string, Map<string, number>>()
  for (const { service, node, since } of claims) {
    const nodes = holders.get(service) ?? new Map<string, number>()
    holders.set(service, nodes)
    nodes.set(node, Math.min(since, nodes.get(node) ?? since))
  }
  return holders
}

/** By Service and node: the BGPPeers whose routers have its routes from this node. */
export type ReportedPeers = ReadonlyMap<string, ReadonlyMap<string, readonly string[]>>

/** A node that announces a Service. */
export interface ServiceClaim extends Pick<Claim, 'service' | 'node'> {
  /** The BGPPeers whose routers have its routes. Empty on layer 2. */
  readonly receivedBy: readonly string[]
}

export function serviceClaimIn(report: ServiceReport): ServiceClaim | undefined {
  const claim = claimIn(report)
  // Speakers of MetalLB do not write `receivedBy`.
  const { peers = [], receivedBy = peers } = report.status ?? {}
  return claim && { service: claim.service, node: claim.node, receivedBy }
}

export function peersIn(reports: readonly ServiceReport[]): ReportedPeers {
  const found = new Map<string, Map<string, readonly string[]>>()
  for (const claim of reports.map(serviceClaimIn)) {
    if (!claim?.receivedBy.length) continue
    const nodes = found.get(claim.service) ?? new Map<string, readonly string[]>()
    found.set(claim.service, nodes.set(claim.node, claim.receivedBy))
  }
  return found
}
