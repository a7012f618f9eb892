// Pure. The networks of the lab as data: their machines, addresses and sessions. lab.ts builds one in network
// namespaces, test/support/lab/container-lab.ts in containers, and router-config.ts configures its routers.

export type Implementation = 'frr' | 'bird'

export interface LanSpec {
  readonly name: string
  readonly v4: string
  readonly v6?: string
}

/** An interface of a machine on a LAN. Its addresses have a prefix length. */
export interface Leg {
  readonly lan: string
  readonly ifname: string
  readonly v4: string
  readonly v6?: string
}

export interface RouterSpec {
  readonly name: string
  readonly implementation: Implementation
  readonly asn: number
  readonly legs: readonly Leg[]
  /** The LAN of its sessions with the nodes. */
  readonly lan: string
  readonly password?: string
}

export interface NodeSpec {
  readonly name: string
  readonly asn: number
  readonly legs: readonly Leg[]
}

/** A machine that runs neither Ferrule nor a router. */
export interface HostSpec {
  readonly name: string
  readonly legs: readonly Leg[]
}

export interface BfdTimers {
  readonly intervalMs: number
  readonly multiplier: number
}

/** Machines, the LANs between them, and the sessions of the routers. */
export interface LabNetwork {
  readonly name: string
  readonly lans: readonly LanSpec[]
  readonly routers: readonly RouterSpec[]
  readonly nodes: readonly NodeSpec[]
  /** These machines only use the Services. */
  readonly clients?: readonly HostSpec[]
  /** Runs the API server, where the nodes have kubelets. It is on a LAN with all nodes. */
  readonly controlPlane?: HostSpec
  /** Sessions between routers. Both routers have a leg on the LAN. */
  readonly peerings: readonly { readonly a: string; readonly b: string; readonly lan: string }[]
  readonly bfd?: BfdTimers
  /** A router closes the session with a node that announces more prefixes. */
  readonly prefixMax: number
}

export interface Topology extends LabNetwork {
  /** Folder below manifests/samples with the objects for this topology. */
  readonly samples: string
}

const RACK: LanSpec = { name: 'rack', v4: '192.0.2.0/24', v6: '2001:db8:2::/64' }

const rackNodes = (count: number): NodeSpec[] =>
  Array.from({ length: count }, (_, index) => ({
    name: `n${index + 1}`,
    asn: 64513,
    legs: [legOn(RACK, 11 + index)],
  }))

/**
 * Two routers of different makes, three nodes, one LAN, IPv4 and IPv6. All addresses are from the ranges for
 * documentation, so they never conflict with a network of this machine.
 */
export function demoTopology(): Topology {
  const router = { asn: 64512, lan: 'rack', password: 'ferrule-demo' } as const
  return {
    name: 'demo',
    lans: [RACK],
    routers: [
      { ...router, name: 'r1', implementation: 'frr', legs: [legOn(RACK, 1)] },
      { ...router, name: 'r2', implementation: 'bird', legs: [legOn(RACK, 2)] },
    ],
    nodes: rackNodes(3),
    peerings: [],
    bfd: { intervalMs: 300, multiplier: 3 },
    prefixMax: 10_000,
    samples: 'demo',
  }
}

/**
 * The network of the production guide: four routers of AS 64512, two in each data centre, and nodes with a leg
 * in both. The guide calls the sessions between the data centres eBGP, but within one AS they are iBGP.
 */
export function multiRouterTopology(): Topology {
  const dc1: LanSpec = { name: 'dc1', v4: '192.168.1.0/24' }
  const dc2: LanSpec = { name: 'dc2', v4: '192.168.2.0/24' }
  const wan: LanSpec = { name: 'wan', v4: '192.168.255.0/24' }
  const router = (name: string, lan: LanSpec, host: number, wanHost: number): RouterSpec => ({
    name,
    implementation: 'frr',
    asn: 64512,
    lan: lan.name,
    legs: [legOn(lan, host), legOn(wan, wanHost, 'eth1')],
    password: `${lan.name}-bgp-password`,
  })
  return {
    name: 'multi-router',
    lans: [dc1, dc2, wan],
    routers: [
      router('r1', dc1, 1, 1),
      router('r2', dc1, 2, 2),
      router('r3', dc2, 1, 3),
      router('r4', dc2, 2, 4),
    ],
    nodes: [10, 11, 12].map((host, index) => ({
      name: `n${index + 1}`,
      asn: 64513,
      legs: [legOn(dc1, host), legOn(dc2, host, 'eth1')],
    })),
    peerings: [
      { a: 'r1', b: 'r2', lan: 'dc1' },
      { a: 'r3', b: 'r4', lan: 'dc2' },
      { a: 'r1', b: 'r3', lan: 'wan' },
      { a: 'r2', b: 'r4', lan: 'wan' },
    ],
    bfd: { intervalMs: 300, multiplier: 3 },
    prefixMax: 10_000,
    samples: 'multi-router',
  }
}

export const TOPOLOGIES: ReadonlyMap<string, () => Topology> = new Map([
  ['demo', demoTopology],
  ['multi-router', multiRouterTopology],
])

/** For layer 2, without a router: nodes and a client on one LAN. Services get addresses of the same LAN. */
export function layer2Network(): LabNetwork {
  return {
    name: 'layer2',
    lans: [RACK],
    routers: [],
    nodes: rackNodes(3),
    clients: [{ name: 'client', legs: [legOn(RACK, 100)] }],
    peerings: [],
    prefixMax: 0,
  }
}

/** The networks that test/containerlab runs in containers, by the name of their folder there. */
export const CONTAINER_NETWORKS: ReadonlyMap<string, () => ClusterNetwork> = new Map([
  ['data-centres', () => withControlPlane(multiRouterTopology())],
  ['layer2', () => withControlPlane(layer2Network())],
  ['two-makes', () => withControlPlane(demoTopology())],
])

export type ClusterNetwork = LabNetwork & Required<Pick<LabNetwork, 'controlPlane'>>

/** The first LAN of every network has all its nodes. */
const withControlPlane = (network: LabNetwork): ClusterNetwork => ({
  ...network,
  controlPlane: { name: 'control', legs: [legOn(network.lans[0]!, 250)] },
})

/** The leg of a machine. Host 11 gets `.11` and `::11`, so that both addresses look alike. */
function legOn(lan: LanSpec, host: number, ifname = 'eth0'): Leg {
  const at = (net: string) => net.replace(/0?\/(\d+)$/, `${host}/$1`)
  const v4 = at(lan.v4)
  return { lan: lan.name, ifname, v4, ...(lan.v6 ? { v6: at(lan.v6) } : {}) }
}

export const legOf = (machine: { name: string; legs: readonly Leg[] }, lan: string): Leg => {
  const leg = machine.legs.find((leg) => leg.lan === lan)
  if (!leg) throw new Error(`${machine.name} has no leg on LAN ${lan}`)
  return leg
}

/** An address without its prefix length. */
export const bareAddress = (address: string): string => address.split('/')[0] ?? address

/** All addresses of a machine. */
export const addressesOf = (machine: { readonly legs: readonly Leg[] }): string[] =>
  machine.legs
    .flatMap(({ v4, v6 }) => [v4, v6])
    .filter((address) => address !== undefined)
    .map(bareAddress)

export interface RouterNeighbor {
  readonly name: string
  readonly address: string
  readonly asn: number
}

/** The nodes as neighbors of a router, for one IP family. */
export function nodesOf(
  topology: LabNetwork,
  router: RouterSpec,
  family: 'v4' | 'v6',
): RouterNeighbor[] {
  return topology.nodes.flatMap((node) => {
    const address = node.legs.find((leg) => leg.lan === router.lan)?.[family]
    return address ? [{ name: node.name, address: bareAddress(address), asn: node.asn }] : []
  })
}

/** The other routers that this one has a session with. */
export function routerPeers(topology: LabNetwork, router: RouterSpec): RouterNeighbor[] {
  return topology.peerings.flatMap(({ a, b, lan }) => {
    const name = a === router.name ? b : b === router.name ? a : undefined
    const other = topology.routers.find((router) => router.name === name)
    return other
      ? [{ name: other.name, address: bareAddress(legOf(other, lan).v4), asn: other.asn }]
      : []
  })
}

/** The Node objects a cluster would have for these machines. */
export function nodeObjects(topology: LabNetwork): object[] {
  return topology.nodes.map((node) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: node.name, labels: { 'kubernetes.io/hostname': node.name } },
    status: {
      addresses: addressesOf(node).map((address) => ({ type: 'InternalIP', address })),
      conditions: [{ type: 'Ready', status: 'True' }],
    },
  }))
}
