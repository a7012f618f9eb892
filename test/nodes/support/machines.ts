// Builds the network of network.ts from namespaces: the links and routes of the nodes, the router, and the clients.
import { join } from 'node:path'
import type { Lan, Net, Netns } from '../../../tools/lab/netns.ts'
import type { BfdTimers } from '../../../tools/lab/topology.ts'
import { type FabricRouter, startFabricRouter } from './fabric-router.ts'
import {
  addressesOf,
  bothOf,
  CLIENT,
  type Dual,
  NEIGHBOR,
  NODES,
  type NodeName,
  numberOf,
  podSubnets,
  ROUTER,
  ROUTER_OUTSIDE,
  withLength,
} from './network.ts'
import type { NodePlace } from './node.ts'

/** The addresses of a node and of its Pods. */
export const addressing = (name: NodeName): Pick<NodePlace, 'addresses' | 'podSubnets'> => ({
  addresses: bothOf(addressesOf(name)),
  podSubnets: bothOf(podSubnets(numberOf(name))),
})

/** Attaches the namespace of this node to the LAN, with the router as its default gateway. */
export async function connectNode(
  { net, lan }: { net: Net; lan: Lan },
  name: NodeName,
): Promise<void> {
  const netns = net.netns(name)
  const addresses = bothOf(withLength(addressesOf(name)))
  await net.attach(lan, netns, { ifname: 'eth0', addresses })
  for (const gateway of bothOf(ROUTER)) await netns.addRoute('default', gateway)
  await routeToPods(netns, NODES.filter((other) => other !== name).map(addressing))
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

export async function addOutside(
  stack: AsyncDisposableStack,
  { net, lan, dir, bfd }: { net: Net; lan: Lan; dir: string; bfd?: BfdTimers },
): Promise<Outside> {
  const outside = await net.addLan('outside')
  const client = await addMachine({ net, lan: outside, name: 'client', address: CLIENT })
  for (const gateway of bothOf(ROUTER_OUTSIDE)) await client.addRoute('default', gateway)
  // Nodes return invalid packets to the router. A Linux router then redirects the client to a node, which is not on its link.
  await client.sysctl({ 'ipv6/conf/eth0/accept_redirects': 0 })
  const neighbor = await addMachine({ net, lan, name: 'neighbor', address: NEIGHBOR })
  const netns = await net.addNetns('router', { forwarding: true })
  await net.attach(lan, netns, { ifname: 'eth0', addresses: bothOf(withLength(ROUTER)) })
  const addresses = bothOf(withLength(ROUTER_OUTSIDE))
  await net.attach(outside, netns, { ifname: 'eth1', addresses })
  // Spreads connections, not only clients, over the nodes, as routers in data centres do.
  await netns.sysctl({ 'ipv4/fib_multipath_hash_policy': 1, 'ipv6/fib_multipath_hash_policy': 1 })
  const router = stack.use(await startFabricRouter(netns, { dir: join(dir, 'router'), bfd }))
  return { router, client, neighbor }
}
