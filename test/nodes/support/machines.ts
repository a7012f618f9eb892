// Builds the network of network.ts from namespaces: the links and routes of the nodes, the router, and the clients.
import { join } from 'node:path'
import type { Lan, Net, Netns } from '../../../tools/lab/netns.ts'
import type { BfdTimers } from '../../../tools/lab/topology.ts'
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
  podSubnets,
  type Rack,
  type Racks,
  ROUTER,
  ROUTER_OUTSIDE,
  rackOf,
  routerIn,
  subnetsOf,
  withLength,
} from './network.ts'
import type { NodePlace } from './node.ts'

export interface Fabric {
  readonly net: Net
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
export async function connectNode({ net, racks }: Fabric, name: NodeName): Promise<void> {
  const netns = net.netns(name)
  const rack = rackOf(name, racks)
  const addresses = bothOf(withLength(addressesOf(name, racks)))
  await net.attach(net.lan(rack.lan), netns, { ifname: 'eth0', addresses })
  for (const gateway of bothOf(routerIn(rack))) await netns.addRoute('default', gateway)
  const others = NODES.filter((other) => other !== name)
  await routeToPods(netns, podsFrom(rack, others, racks))
}

/** The machine of the control plane. It reaches the client, and all nodes and Pods. */
export async function addControl({ net, racks }: Fabric): Promise<Netns> {
  const [first, ...others] = racks
  const lan = net.lan(first.lan)
  const control = await addMachine({ net, lan, name: 'control', address: CONTROL_PLANE })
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

interface MachineOptions {
  readonly net: Net
  readonly lan: Lan
  readonly name: string
  readonly address: Dual
}

export async function addMachine({ net, lan, name, address }: MachineOptions): Promise<Netns> {
  const netns = await net.addNetns(name)
  await net.attach(lan, netns, { ifname: 'eth0', addresses: bothOf(withLength(address)) })
  return netns
}

export interface Outside {
  readonly router: FabricRouter
  /** A machine behind the router, and one on the nodes' LAN. */
  readonly client: Netns
  readonly neighbor: Netns
}

/** A machine behind the router. */
export async function addClient(net: Net, name: string, address: Dual): Promise<Netns> {
  const client = await addMachine({ net, lan: net.lan('outside'), name, address })
  for (const gateway of bothOf(ROUTER_OUTSIDE)) await client.addRoute('default', gateway)
  // Nodes return invalid packets to the router. A Linux router then redirects the client to a node, which is not on its link.
  await client.sysctl({ 'ipv6/conf/eth0/accept_redirects': 0 })
  return client
}

export async function addOutside(
  stack: AsyncDisposableStack,
  { net, racks, dir, bfd }: Fabric & { dir: string; bfd?: BfdTimers },
): Promise<Outside> {
  const lan = net.lan(racks[0].lan)
  const outside = await net.addLan('outside')
  const client = await addClient(net, 'client', CLIENT)
  const neighbor = await addMachine({ net, lan, name: 'neighbor', address: NEIGHBOR })
  const netns = await net.addNetns('router', { forwarding: true })
  await net.attach(lan, netns, { ifname: 'eth0', addresses: bothOf(withLength(ROUTER)) })
  const addresses = bothOf(withLength(ROUTER_OUTSIDE))
  await net.attach(outside, netns, { ifname: 'eth1', addresses })
  // Spreads connections, not only clients, over the nodes, as routers in data centres do.
  await netns.sysctl({ 'ipv4/fib_multipath_hash_policy': 1, 'ipv6/fib_multipath_hash_policy': 1 })
  if (racks.length > 1) await joinRacks(netns, { net, racks })
  const router = stack.use(await startFabricRouter(netns, { dir: join(dir, 'router'), bfd, racks }))
  return { router, client, neighbor }
}

/** Addresses, protocol and ports, as bits of `fib_multipath_hash_fields`. */
const FIVE_TUPLE = 0x37

async function joinRacks(router: Netns, { net, racks }: Fabric): Promise<void> {
  for (const rack of racks.slice(1)) {
    const addresses = bothOf(withLength(routerIn(rack)))
    await net.attach(net.lan(rack.lan), router, { ifname: rack.lan, addresses })
  }
  await routeToPods(
    router,
    NODES.map((name) => addressing(name, racks)),
  )
  // Policy 1 takes the hash of the client's socket, which a veth keeps. TCP draws a new one with each timeout, and would
  // find a way around a dead node that no real router offers.
  for (const family of ['ipv4', 'ipv6']) {
    await router.sysctl({
      [`${family}/fib_multipath_hash_fields`]: FIVE_TUPLE,
      [`${family}/fib_multipath_hash_policy`]: 3,
    })
  }
}
