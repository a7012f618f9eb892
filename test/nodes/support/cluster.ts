// Opens an empty Kubernetes cluster to install Ferrule into: three nodes with real kubelets, the control plane on a
// machine of its own, an FRR router, a client behind it, and a client on the nodes' LAN.

import { type Docker, openDocker } from '../../../tools/images/docker.ts'
import type { Lan, Net } from '../../../tools/lab/netns.ts'
import { isRunning } from '../../../tools/lab/process.ts'
import type { BfdTimers } from '../../../tools/lab/topology.ts'
import type { ApiServer } from '../../kube/support/api-server.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { installedFrr, skipOf } from '../../support/site/frr-versions.ts'
import { openSite, type Site } from '../../support/site/site.ts'
import { firewallRules } from './firewall.ts'
import { skipWithoutKubelets, startControlPlane, startNodes } from './kubernetes.ts'
import {
  addControl,
  addOutside,
  addressing,
  connectNode,
  type Fabric,
  type Outside,
} from './machines.ts'
import { CONTROL_PLANE, NODES, type NodeName, ONE_RACK, type Racks, rackOf } from './network.ts'
import type { ClusterNode, NodePlace } from './node.ts'
import type { ProxyMode } from './node-files.ts'
import { type ImageChoice, type NodeImages, saveNodeImages } from './node-images.ts'

/** For the `skip` option of `suite`: the reason to skip, or false. In CI no test is skipped. */
export async function skipWithoutNodes(): Promise<string | false> {
  return (await skipWithoutKubelets()) || skipOf(await installedFrr())
}

export interface ClusterOptions extends ImageChoice {
  /** All nodes, unless a test needs fewer. */
  readonly nodes?: readonly NodeName[]
  readonly proxyMode?: ProxyMode
  /** The router's BFD timers. Without them it has no BFD. */
  readonly bfd?: BfdTimers
  /** One rack, unless a test needs a routed hop between nodes. */
  readonly racks?: Racks
  /** The nodes accept only the documented ports. */
  readonly hasFirewall?: boolean
}

export interface Cluster extends Outside, AsyncDisposable {
  readonly server: ApiServer
  readonly nodes: Readonly<Record<NodeName, ClusterNode>>
  readonly site: Site
  readonly net: Net
  readonly racks: Racks
  /** The LAN of the first rack. */
  readonly lan: Lan
  readonly images: NodeImages
  readonly docker: Docker
}

/** Returns when all nodes are ready. Ferrule is not installed yet. */
export async function openCluster(options: ClusterOptions = {}): Promise<Cluster> {
  await using stack = new AsyncDisposableStack()
  const docker = stack.use(await openDocker(say))
  const parts = await build(stack.use(await openSite(undefined, PREFIX)), docker, options)
  const open = stack.move()
  return { ...parts, [Symbol.asyncDispose]: () => open.disposeAsync() }
}

const say = (line: string) => process.stderr.write(`cluster: ${line}\n`)

/** Start of the names of containers and namespaces. The ID of the process that created them follows. */
const PREFIX = 'nodes'

async function build(site: Site, docker: Docker, options: ClusterOptions) {
  const { net, dir } = site
  // Docker rejects while another test removes the same containers.
  await eventually(() => removeLeftovers(docker))
  const images = await saveNodeImages(docker, { ...options, dir, say })
  const { racks = ONE_RACK, hasFirewall } = options
  const rules = hasFirewall ? firewallRules(racks) : undefined
  const places = (options.nodes ?? NODES).map((name) =>
    placeInRack(name, { site, racks, docker, rules }),
  )
  const control = await addControl({ site, racks })
  const server = await startControlPlane(site, {
    dir,
    netns: control,
    address: CONTROL_PLANE.v4,
  })
  const { router, client, neighbor } = await addOutside({ site, racks }, options.bfd)
  const { proxyMode } = options
  const nodes = await startNodes(site, { docker, dir, images, server, places, proxyMode })
  return {
    server,
    router,
    client,
    neighbor,
    site,
    net,
    racks,
    lan: net.lan(racks[0].lan),
    images,
    docker,
    nodes: Object.fromEntries(nodes.map((node) => [node.name, node])) as Cluster['nodes'],
  }
}

/** A machine in its rack, with the router as its default gateway. It loads the `rules` of a firewall at each boot. */
function placeInRack(
  name: NodeName,
  { site, racks, docker, rules }: Fabric & { docker: Docker; rules: string | undefined },
): NodePlace {
  const { net } = site
  const netns = net.netns(name)
  return {
    name,
    netns,
    container: netns.id,
    ...addressing(name, racks),
    network: ['--network=none', `--hostname=${name}`],
    async connect(pid) {
      await net.adoptNetns(name, pid, { forwarding: true })
      if (rules) await docker.run(['exec', '-i', netns.id, 'nft', '-f', '-'], { input: rules })
      await connectNode({ site, racks }, name)
    },
    async disconnect() {
      // Docker keeps the namespace, and with it the link, until the container starts again.
      await net.lan(rackOf(name, racks).lan).detach(netns)
      await net.removeNetns(name)
    },
  }
}

/** Removes containers that killed runs left behind. openNet does the same for namespaces. */
async function removeLeftovers(docker: Docker): Promise<void> {
  const names = (await docker.run(['ps', '--all', '--format', '{{.Names}}'])).split('\n')
  const isLeft = (name: string) => {
    const [, pid] = new RegExp(`^${PREFIX}p(\\d+)x`).exec(name) ?? []
    return pid !== undefined && !isRunning(Number(pid))
  }
  const left = names.filter(isLeft)
  if (left.length > 0) await docker.run(['rm', '--force', '--volumes', ...left])
}
