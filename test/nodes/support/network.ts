// Pure. The addresses of the cluster whose nodes run real kubelets: three nodes and an FRR router on one LAN, and a
// client behind the router. docs/install.md uses the same addresses for the router and the pool.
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
export const addressesOf = (name: NodeName): Dual => onLan(10 + numberOf(name))

export const CONTROL_PLANE = onLan(100)
/** A client on the nodes' LAN. */
export const NEIGHBOR = onLan(200)
/** The nodes' default gateway, and their BGP neighbor. */
export const ROUTER = onLan(1)
export const ROUTER_OUTSIDE = outside(1)
/** A client behind the router. */
export const CLIENT = outside(100)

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

/** The router's view of the network. */
export const networkWith = (bfd: LabNetwork['bfd']): LabNetwork => ({
  name: 'nodes',
  lans: [{ name: 'lan', v4: '192.0.2.0/24', v6: '2001:db8:2::/64' }],
  routers: [ROUTER_SPEC],
  nodes: NODES.map((name) => ({ name, asn: 64513, legs: [leg(addressesOf(name))] })),
  peerings: [],
  prefixMax: 100,
  ...(bfd && { bfd }),
})
