// Builds the network of network.ts from namespaces: the links and routes of the nodes, the router, and the clients.

import type { Netns } from '../../../tools/lab/netns.ts'
import type { BfdTimers } from '../../../tools/lab/topology.ts'
import { hashOnPorts, type Site } from '../../support/site/site.ts'
import { type FabricRouter, startFabricRouter } from './fabric-router.ts'
import {
  addressesOf,
  bothOf,
  CLIENT,
  CONTROL_PLANE,
  type Dual,
  NEIGHBOR,
  NODES,
  type NodeName,
  numberOf,
  onLink,
  podSubnets,
  type Rack,
  type Racks,
  ROUTER,
  ROUTER_OUTSIDE,
  rackOf,
  routerIn,
  subnetsOf,
} from './network.ts'
import type { NodePlace } from './node.ts'

export interface Fabric {
  readonly site: Site
  readonly racks: Racks
}

/** The addresses of a node and of its Pods. */
export const addressing = (
  name: NodeName,
  racks: Racks,
): Pick<NodePlace, 'addresses' | 'podSubnets'> => ({
  addresses: bothOf(addressesOf(name, racks)),
  podSubnets: bothOf(podSubnets(numberOf(name))),
})

/** The Pods of these nodes as a machine in `rack` reaches them: over their node, or over the router. */
const podsFrom = (rack: Rack, names: readonly NodeName[], racks: Racks) =>
  names.map((name) => ({
    ...addressing(name, racks),
    ...(!rack.nodes.includes(name) && { addresses: bothOf(routerIn(rack)) }),
  }))

/** Attaches the namespace of this node to the LAN of its rack, with the router as its default gateway. */
export async function connectNode({ site, racks }: Fabric, name: NodeName): Promise<void> {
  const netns = site.net.netns(name)
  const rack = rackOf(name, racks)
  const gateways = bothOf(routerIn(rack))
  await site.attach(netns, onLink(addressesOf(name, racks)), { lan: rack.lan, gateways })
  const others = NODES.filter((other) => other !== name)
  await routeToPods(netns, podsFrom(rack, others, racks))
}

/** The machine of the control plane. It reaches the client, and all nodes and Pods. */
export async function addControl({ site, racks }: Fabric): Promise<Netns> {
  const [first, ...others] = racks
  const control = await site.addMachine('control', onLink(CONTROL_PLANE), { lan: first.lan })
  await routeToPods(control, podsFrom(first, NODES, racks))
  // Commands on the client ask the API server.
  await control.addRoute(CLIENT.v4, ROUTER.v4)
  for (const rack of others) await control.addRoute(subnetsOf(rack).v4, ROUTER.v4)
  return control
}

/** Adds routes to the Pods of these nodes, each over its node. */
export async function routeToPods(
  netns: Netns,
  nodes: readonly Pick<NodePlace, 'addresses' | 'podSubnets'>[],
): Promise<void> {
  for (const { addresses, podSubnets } of nodes) {
    for (const [index, subnet] of podSubnets.entries()) {
      await netns.addRoute(subnet, addresses[index]!)
    }
  }
}

export interface Outside {
  readonly router: FabricRouter
  /** A machine behind the router, and one on the nodes' LAN. */
  readonly client: Netns
  readonly neighbor: Netns
}

/** A machine behind the router. */
export async function addClient(site: Site, name: string, address: Dual): Promise<Netns> {
  const place = { lan: 'outside', gateways: bothOf(ROUTER_OUTSIDE) }
  const client = await site.addMachine(name, onLink(address), place)
  // Nodes return invalid packets to the router. A Linux router then redirects the client to a node, which is not on its link.
  await client.sysctl({ 'ipv6/conf/eth0/accept_redirects': 0 })
  return client
}

export async function addOutside({ site, racks }: Fabric, bfd?: BfdTimers): Promise<Outside> {
  const { lan } = racks[0]
  const client = await addClient(site, 'client', CLIENT)
  const neighbor = await site.addMachine('neighbor', onLink(NEIGHBOR), { lan })
  const netns = await site.addMachine('router', onLink(ROUTER), { lan, forwarding: true })
  await site.attach(netns, onLink(ROUTER_OUTSIDE), { lan: 'outside', ifname: 'eth1' })
  // Spreads connections, not only clients, over the nodes, as routers in data centres do.
  await netns.sysctl({ 'ipv4/fib_multipath_hash_policy': 1, 'ipv6/fib_multipath_hash_policy': 1 })
  if (racks.length > 1) await joinRacks(netns, { site, racks })
  const router = site.use(
    await startFabricRouter(netns, { dir: site.folder.path('router'), bfd, racks }),
  )
  return { router, client, neighbor }
}

async function joinRacks(router: Netns, { site, racks }: Fabric): Promise<void> {
  for (const rack of racks.slice(1)) {
    await site.attach(router, onLink(routerIn(rack)), { lan: rack.lan, ifname: rack.lan })
  }
  await routeToPods(
    router,
    NODES.map((name) => addressing(name, racks)),
  )
  await hashOnPorts(router)
}
