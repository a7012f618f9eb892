// Pure. The addresses of the cluster whose nodes run real kubelets: three nodes and an FRR router on one LAN or in two
// racks, and a client behind the router. docs/install.md uses the same addresses for the router and the pool.
import type { LabNetwork, Leg, RouterSpec } from '../../../tools/lab/topology.ts'

/** The names of the nodes, in the order of their numbers. */
export const NODES = ['n1', 'n2', 'n3'] as const
export type NodeName = (typeof NODES)[number]

export interface Dual {
  readonly v4: string
  readonly v6: string
}

export const bothOf = ({ v4, v6 }: Dual): readonly [string, string] => [v4, v6]

const onLan = (host: number): Dual => ({ v4: `192.0.2.${host}`, v6: `2001:db8:2::${host}` })
const outside = (host: number): Dual => ({
  v4: `203.0.113.${host}`,
  v6: `2001:db8:3::${host}`,
})

export const numberOf = (name: NodeName): number => NODES.indexOf(name) + 1

/** A LAN with subnets of its own. The router has a leg in each rack, and is the only way between them. */
export interface Rack {
  readonly lan: string
  readonly nodes: readonly NodeName[]
  readonly addressOf: (host: number) => Dual
}

/** The first rack also has the control plane, and the client on the LAN. */
export type Racks = readonly [Rack, ...Rack[]]

export const ONE_RACK: Racks = [{ lan: 'lan', nodes: NODES, addressOf: onLan }]
export const TWO_RACKS: Racks = [
  { lan: 'lan', nodes: ['n1', 'n2'], addressOf: onLan },
  {
    lan: 'far',
    nodes: ['n3'],
    addressOf: (host) => ({ v4: `10.0.4.${host}`, v6: `2001:db8:4::${host}` }),
  },
]

export const rackOf = (name: NodeName, racks: Racks): Rack =>
  racks.find(({ nodes }) => nodes.includes(name))!
export const addressesOf = (name: NodeName, racks: Racks = ONE_RACK): Dual =>
  rackOf(name, racks).addressOf(10 + numberOf(name))
/** The default gateway of the rack's nodes, and their BGP neighbor. */
export const routerIn = (rack: Rack): Dual => rack.addressOf(1)
export const subnetsOf = (rack: Rack): Dual => withLength(rack.addressOf(0))

export const CONTROL_PLANE = onLan(100)
/** A client on the nodes' LAN. */
export const NEIGHBOR = onLan(200)
export const ROUTER = routerIn(ONE_RACK[0])
export const ROUTER_OUTSIDE = outside(1)
/** A client behind the router. */
export const CLIENT = outside(100)
/** A second one, with other settings of TCP. */
export const EAGER_CLIENT = outside(101)

/** The subnets of the Pods on the node with this number, which counts from 1, and on all of them. */
export const podSubnets = (node: number): Dual => ({
  v4: `10.244.${node}.0/24`,
  v6: `fd00:10:244:${node}::/64`,
})
export const POD_NETWORKS: Dual = { v4: '10.244.0.0/16', v6: 'fd00:10:244::/48' }

/** With the prefix length of their LANs. */
export const withLength = ({ v4, v6 }: Dual): Dual => ({ v4: `${v4}/24`, v6: `${v6}/64` })

const leg = (address: Dual): Leg => ({ lan: 'lan', ifname: 'eth0', ...withLength(address) })

export const ROUTER_SPEC: RouterSpec = {
  name: 'router',
  implementation: 'frr',
  asn: 64512,
  lan: 'lan',
  legs: [leg(ROUTER)],
}

/** The router's view of the network. Its configuration needs no interfaces, so all nodes count as neighbors on `lan`. */
export const networkWith = (bfd: LabNetwork['bfd'], racks: Racks): LabNetwork => ({
  name: 'nodes',
  lans: racks.map((rack) => ({ name: rack.lan, ...subnetsOf(rack) })),
  routers: [ROUTER_SPEC],
  nodes: NODES.map((name) => ({ name, asn: 64513, legs: [leg(addressesOf(name, racks))] })),
  peerings: [],
  prefixMax: 100,
  ...(bfd && { bfd }),
})

/** Both addresses with their prefix lengths, for an interface. */
export const onLink = (address: Dual): readonly string[] => bothOf(withLength(address))
