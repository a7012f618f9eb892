// Pure. Decides from settings and routes what keeps this node from delivering the packets of Services. Most such settings can
// be meant, and an eBPF proxy bypasses them. So a fault is *proven* only if it cannot be meant, or the kernel counts its drops.
import type { DeliveryFault } from '../../api/status-kinds.ts'
import { includesNode, type Pool } from '../../config/config.ts'
import type { L2Link } from '../../l2/layer2.ts'
import { type Address, address, addressOf, type Family } from '../../net/address.ts'
import { DEFAULT_VRF, type Machine, ownSubnets } from '../../net/machine.ts'
import { isLinkLocal, lastBits, overlaps, type Prefix } from '../../net/prefix.ts'
import { answeringLinks, interfacesOf } from '../../reconciler/speaker/election/unable-links.ts'
import { touchesPool } from '../../report/remarks/lans.ts'

export interface DeliveryKernel {
  /** The interface through which a packet would leave, after all routing rules. Undefined without a route. */
  routeTo(destination: Address): string | undefined
  /** A number in /proc/sys/net. */
  setting(path: string): number | undefined
}

export interface DeliveryFacts extends DeliveryKernel {
  readonly node: string
  readonly pools: readonly Pool[]
  /** Those of the addresses in use. */
  readonly families: readonly Family[]
  /** The addresses of the node's BGP neighbors, or the interfaces of unnumbered ones. */
  readonly neighbors: readonly (Address | string)[]
  readonly links: readonly L2Link[]
  readonly machine: Machine
  readonly proxy: 'absent' | 'healthy' | 'unhealthy' | 'stopped'
  /** False if all Pods of Services are in the network of this node. */
  readonly needsForwarding: () => boolean
  /** The kernel's counters of drops that have risen lately. */
  readonly rising: ReadonlySet<string>
}

/** No network has a route of its own for these addresses (RFC 7526, RFC 5180). They get no packet. */
export const DISTANT_CLIENT = { 4: address('192.88.99.1'), 6: address('2001:2::1') }
/** Interfaces of Cilium, of Calico with eBPF, and of OVN. These may have taken over from kube-proxy. */
const OTHER_PROXIES = ['cilium_host', 'bpfin.cali', 'ovn-k8s-mp0']
const FAULTS_MAX = 32

const NOT_FORWARDED = { 4: 'IpInAddrErrors', 6: 'Ip6InAddrErrors' }
const NO_ROUTE = { 4: 'IpExtInNoRoutes', 6: 'Ip6InNoRoutes' }
const FILTERED = 'TcpExtIPReversePathFilter'
export const DROP_COUNTERS = [...Object.values(NOT_FORWARDED), ...Object.values(NO_ROUTE), FILTERED]

export function decideDelivery(facts: DeliveryFacts): DeliveryFault[] {
  const { pools, families, proxy, setting } = facts
  const hasOtherProxy = OTHER_PROXIES.some(
    (name) => setting(`ipv4/conf/${name}/forwarding`) !== undefined,
  )
  const hasKubeProxy = proxy !== 'absent' && !hasOtherProxy
  const towardsNeighbors = facts.neighbors.flatMap((neighbor) =>
    typeof neighbor === 'string' ? neighbor : (facts.routeTo(neighbor) ?? []),
  )
  const arrivals = pools.flatMap((pool) =>
    arrivalsOf(pool, towardsNeighbors, facts).map((link) => ({ pool: pool.name, link })),
  )
  const found = [...Map.groupBy(arrivals, ({ link }) => link)].flatMap(([link, all]) =>
    families
      .flatMap((family) => faultsOn(link, family, { ...facts, hasKubeProxy }))
      .flatMap((fault) => all.map(({ pool }) => ({ fault, pool }))),
  )
  const faults = [...Map.groupBy(found, ({ fault }) => JSON.stringify(fault)).values()].map(
    (alike): DeliveryFault => ({
      ...alike[0]!.fault,
      pools: [...new Set(alike.map(({ pool }) => pool))],
    }),
  )
  if (arrivals.length > 0 && proxy === 'unhealthy')
    faults.unshift({ reason: 'ProxyUnhealthy', isProven: true })
  if (arrivals.length > 0 && proxy === 'stopped')
    faults.unshift({ reason: 'ProxyStopped', isProven: hasKubeProxy })
  return faults.slice(0, FAULTS_MAX)
}

/** The interfaces on which clients of the pool arrive. A VRF has routes of its own, which this file does not read. */
function arrivalsOf(
  pool: Pool,
  towardsNeighbors: readonly string[],
  { node, links, machine }: DeliveryFacts,
): string[] {
  const found = pool.bgp.some((ad) => includesNode(ad, node)) ? [...towardsNeighbors] : []
  if (pool.l2.some((ad) => includesNode(ad, node))) {
    const named = interfacesOf(pool.l2, node)
    const answering = (answeringLinks(links) ?? [])
      .map(({ name }) => name)
      .filter((name) => named.length === 0 || named.includes(name))
    const inSubnet = answering.filter((name) =>
      subnetsOn(name, machine).some((subnet) => touchesPool(subnet, pool)),
    )
    found.push(...(inSubnet.length > 0 ? inSubnet : answering))
  }
  return [...new Set(found)].filter((name) => (machine.vrfOf(name) ?? DEFAULT_VRF) === DEFAULT_VRF)
}

const subnetsOn = (link: string, { interfaces }: Machine): Prefix[] =>
  ownSubnets({ [link]: interfaces[link] }).filter((subnet) => !isLinkLocal(subnet))

function faultsOn(
  link: string,
  family: Family,
  facts: DeliveryFacts & { readonly hasKubeProxy: boolean },
): DeliveryFault[] {
  const { setting, rising, machine } = facts
  const forwarding = family === 4 ? `ipv4/conf/${link}/forwarding` : 'ipv6/conf/all/forwarding'
  if (setting(forwarding) === 0 && facts.needsForwarding()) {
    const isProven = facts.hasKubeProxy || rising.has(NOT_FORWARDED[family])
    return [{ reason: 'NoForwarding', family, interface: link, isProven }]
  }
  const faults = subnetsOn(link, machine)
    .filter((subnet) => subnet.family === family)
    .flatMap((subnet) => lanElsewhere(link, subnet, facts))
  const via = facts.routeTo(DISTANT_CLIENT[family])
  if (via === link) return faults
  const isFiltering = family === 4 && rising.has(FILTERED)
  if (via === undefined) {
    const isProven = isFiltering || rising.has(NO_ROUTE[family])
    return [...faults, { reason: 'NoWayBack', family, isProven }]
  }
  const filter = Math.max(...['all', link].map((at) => setting(`ipv4/conf/${at}/rp_filter`) ?? 0))
  // On an interface without an address, the loose filter is as strict as the strict one.
  const hasAddress = machine.interfaces[link]?.some((own) => !own.address.includes(':'))
  const isStrict = family === 4 && (filter === 1 || (filter === 2 && !hasAddress))
  const reason = isStrict ? 'ReversePathFilter' : 'OtherWayBack'
  return [...faults, { reason, family, interface: link, via, isProven: isStrict && isFiltering }]
}

function lanElsewhere(link: string, subnet: Prefix, facts: DeliveryFacts): DeliveryFault[] {
  const { family, bits } = subnet
  const last = lastBits(subnet)
  // Single hosts may have routes of their own, and one of the samples may be this node.
  const ways = [bits + 1n, (bits + last) / 2n, last - 1n]
    .map((sample) => facts.routeTo(addressOf(family, sample)))
    .filter((way) => way !== 'lo')
  const [via] = ways
  if (last - bits < 7n || !via || ways.includes(link)) return []
  const isInSameLan =
    subnetsOn(via, facts.machine).some((other) => overlaps(other, subnet)) ||
    facts.links.some(({ name, routed }) => name === via && routed)
  if (isInSameLan) return []
  return [
    { reason: 'LanElsewhere', family, interface: link, via, subnet: subnet.text, isProven: true },
  ]
}
