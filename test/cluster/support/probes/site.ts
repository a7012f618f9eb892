// The site of the drill `probes`, with IPv4 and IPv6. Each node runs FRR, a speaker and kube-proxy, and has one Pod in a
// routed Pod network. No kubelet runs.
//
//   far ── router ── LAN ─┬─ near, server, control plane
//                         └─ n1, n2, n3 ── p1, p2, p3

import { join } from 'node:path'
import type { LabFrr } from '../../../../tools/lab/frr.ts'
import type { Netns } from '../../../../tools/lab/netns.ts'
import { programPath } from '../../../kube/support/programs.ts'
import type { Component } from '../../../support/site/component-process.ts'
import { hashOnPorts, type Site } from '../../../support/site/site.ts'
import { type Layer2Cluster, type Layer2Node, openLayer2Cluster } from '../layer2-cluster.ts'
import { layer2Text, VISITOR6 } from '../layer2-objects.ts'
import { addressOfNode, NAMES, type NodeName, objectText, ROUTER } from '../objects.ts'
import { startClusterRouter } from '../router.ts'
import { ipv6Of, routerPeerText } from '../verdict-site.ts'
import { BGP_POOL, podAddressesOf, SERVER } from './services.ts'

const POD_PROGRAM = [process.execPath, join(import.meta.dirname, 'pod.ts')]
const DEFAULT_ROUTES = [ROUTER.address, VISITOR6].map((via) => `route add default via ${via}`)
/** A new namespace inherits `rp_filter` from the machine. */
const FORWARDING = {
  'ipv4/ip_forward': 1,
  'ipv6/conf/all/forwarding': 1,
  'ipv4/conf/all/rp_filter': 0,
  'ipv4/conf/default/rp_filter': 0,
  'ipv4/conf/eth0/rp_filter': 0,
}

export interface ProbeNode extends Layer2Node {
  readonly pod: Netns
  readonly proxy: Component
}

export interface ProbeSite extends AsyncDisposable, Record<(typeof NAMES)[number], ProbeNode> {
  readonly cluster: Layer2Cluster
  readonly dir: string
  /** The administrator's, for a machine of the site. */
  readonly kubeconfig: string
  readonly router: Netns
  readonly routerFrr: LabFrr
  /** The client in the nodes' LAN. */
  readonly near: Netns
  /** The client behind the router. */
  readonly far: Netns
  readonly server: Netns
}

type Ground = Pick<ProbeSite, 'cluster' | 'dir' | 'kubeconfig'>

/** Its processes end with their namespaces. */
export async function openProbeSite(): Promise<ProbeSite> {
  await using stack = new AsyncDisposableStack()
  const cluster = stack.use(await openLayer2Cluster({ frr: NAMES }))
  const { kubeconfig } = await cluster.server.access(undefined, 'inside')
  const { site } = cluster
  const ground = { cluster, dir: site.dir, kubeconfig }
  const router = cluster.visitor.netns
  const routerFrr = await startRouter(site, router)
  const near = await cluster.addMachine('near', ['192.0.2.50/24', 'fd00:2::50/64'])
  const server = await cluster.addMachine('server', [`${SERVER}/24`, 'fd00:2::60/64'])
  for (const netns of [near, server]) await netns.ip(...DEFAULT_ROUTES)
  await cluster.control.addRoute('default', ROUTER.address)
  await site.startProgram(server, 'server', POD_PROGRAM)
  const far = await site.addBehind(
    router,
    leafOf('far', 'eth1', ['203.0.113.2', '2001:db8:113::2']),
  )
  const [n1, n2, n3] = await Promise.all([
    equipNode(ground, 'n1'),
    equipNode(ground, 'n2'),
    equipNode(ground, 'n3'),
  ])
  await cluster.apply(
    layer2Text('all', { ipAddressPools: ['all'] }) +
      objectText('IPAddressPool', 'bgp', { addresses: BGP_POOL }) +
      objectText('BGPAdvertisement', 'bgp', { ipAddressPools: ['bgp'] }) +
      routerPeerText({ holdTime: '90s' }),
  )
  const open = stack.move()
  const close = () => open.disposeAsync()
  return {
    ...ground,
    router,
    routerFrr,
    near,
    far,
    server,
    n1,
    n2,
    n3,
    [Symbol.asyncDispose]: close,
  }
}

async function startRouter(site: Site, netns: Netns): Promise<LabFrr> {
  await netns.sysctl({
    ...FORWARDING,
    'ipv4/conf/all/send_redirects': 0,
    'ipv4/conf/eth0/send_redirects': 0,
  })
  await hashOnPorts(netns)
  return await startClusterRouter(site, netns)
}

/** The addresses end in 2, and those of the gateway in 1. */
function leafOf(name: string, ifname: string, [four, six]: readonly [string, string]) {
  const addresses = [`${four}/24`, `${six}/64`]
  return { name, ifname, addresses, gateways: addresses.map((text) => text.replace('2/', '1/')) }
}

const podRangesOf = (node: NodeName) =>
  [`10.244.${node.slice(1)}.0/24`, `fd00:244:${node.slice(1)}::/64`] as const

async function equipNode(ground: Ground, name: NodeName): Promise<ProbeNode> {
  const { cluster } = ground
  const node = cluster.node(name)
  const { netns } = node
  await netns.sysctl(FORWARDING)
  await netns.addAddresses('eth0', [`${ipv6Of(name)}/64`])
  await netns.ip(...DEFAULT_ROUTES)
  for (const other of NAMES.filter((other) => other !== name)) {
    const [four, six] = podRangesOf(other)
    await netns.addRoute(four, addressOfNode(other))
    await netns.addRoute(six, ipv6Of(other))
  }
  const patch = (path: string, value: object, ...flags: string[]) => {
    const change = JSON.stringify([{ op: 'add', path, value }])
    return cluster.server.kubectl('patch', 'node', name, '--type=json', '-p', change, ...flags)
  }
  await patch('/spec', { podCIDR: podRangesOf(name)[0], podCIDRs: podRangesOf(name) })
  const address = { type: 'InternalIP', address: ipv6Of(name) }
  await patch('/status/addresses/-', address, '--subresource=status')
  const podName = name.replace('n', 'p')
  const pod = await cluster.site.addBehind(netns, leafOf(podName, 'cni0', podAddressesOf(name)))
  await cluster.site.startProgram(pod, podName, [...POD_PROGRAM, podName])
  return { ...node, pod, proxy: await startProxy(ground, name) }
}

async function startProxy({ cluster, kubeconfig }: Ground, name: NodeName): Promise<Component> {
  const args = [
    `--kubeconfig=${kubeconfig}`,
    `--hostname-override=${name}`,
    '--proxy-mode=nftables',
    '--cluster-cidr=10.244.0.0/16,fd00:244::/32',
    // With these, kube-proxy changes no setting of the machine.
    '--oom-score-adj=0',
    '--conntrack-max-per-core=0',
    '--conntrack-tcp-timeout-established=0',
    '--conntrack-tcp-timeout-close-wait=0',
  ]
  const program = [await programPath('kube-proxy'), ...args]
  return await cluster.site.startProgram(cluster.node(name).netns, `proxy-${name}`, program)
}
