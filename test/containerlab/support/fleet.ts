// Starts a topology in containers: its routers, Kubernetes with a real kubelet on every node, and Ferrule from the file
// that users install.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { TOPOLOGY_FILE } from '../../../tools/lab/containerlab.ts'
import { readSamples, type SampleFile } from '../../../tools/lab/demo.ts'
import {
  addressesOf,
  type ClusterNetwork,
  CONTAINER_NETWORKS,
  type LabNetwork,
} from '../../../tools/lab/topology.ts'
import { openDockerWithImages } from '../../images/support/container-images.ts'
import type { ApiServer } from '../../kube/support/api-server.ts'
import { startControlPlane, startNodes } from '../../nodes/support/kubernetes.ts'
import { routeToPods } from '../../nodes/support/machines.ts'
import { bothOf, podSubnets } from '../../nodes/support/network.ts'
import type { ClusterNode, NodePlace } from '../../nodes/support/node.ts'
import { saveNodeImages } from '../../nodes/support/node-images.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { type ContainerLab, openContainerLab } from '../../support/lab/container-lab.ts'
import { find, ROOT, read } from '../../support/repository/source.ts'
import { type RouterContainer, routerContainer } from './router-container.ts'
import { SpeakerPod } from './speaker-pod.ts'

export interface FleetOptions {
  /** Folder of the topology below test/containerlab. */
  readonly name: string
  readonly say: (line: string) => void
  /** Objects to use instead of the topology's own. */
  readonly samples?: readonly SampleFile[]
}

/** Returns when all nodes are ready and have the objects. The sessions may still be down. */
export async function openFleet(options: FleetOptions): Promise<Fleet> {
  await using stack = new AsyncDisposableStack()
  const { name, say } = options
  const network = CONTAINER_NETWORKS.get(name)?.()
  assert(network, `there is no topology ${name}`)
  const docker = stack.use(await openDockerWithImages(network, say))
  const file = join(ROOT, 'test/containerlab', name, TOPOLOGY_FILE)
  const lab = stack.use(await openContainerLab({ docker, file, say }))
  const { dir } = lab
  const images = await saveNodeImages(docker, { dir, tags: [], say })

  const places = network.nodes.map((_, index) => placeOf(lab, network, index))
  await connectCluster(lab, network, places)
  const [address = ''] = addressesOf(network.controlPlane)
  const control = lab.netns(network.controlPlane.name)
  const server = await startControlPlane(stack, { dir, netns: control, address })
  const nodes = await startNodes(stack, { docker, dir, images, server, places })
  await server.apply(read('manifests/install.yaml'))
  const routers = network.routers.map((spec) =>
    routerContainer(docker, lab.container(spec.name), { spec, netns: lab.netns(spec.name) }),
  )
  const fleet = new Fleet({ lab, network, server, nodes, routers, stack: stack.move() })
  try {
    const samples = options.samples ?? (await objectsOf(name, network))
    for (const { file, text } of samples) await fleet.write(file, text)
    return fleet
  } catch (error) {
    await fleet[Symbol.asyncDispose]()
    throw error
  }
}

/** The objects in the topology's folder, or else the samples that users get for it. */
async function objectsOf(name: string, network: LabNetwork): Promise<readonly SampleFile[]> {
  const own = find(`test/containerlab/${name}/objects/*.yaml`)
  if (own.length === 0 && 'samples' in network) return await readSamples(String(network.samples))
  return own.map((path) => ({ file: path.split('/').at(-1)!, text: read(path) }))
}

/** The container with the kubelet joins the network of the topology's machine. */
function placeOf(lab: ContainerLab, { nodes }: LabNetwork, index: number): NodePlace {
  const { name, legs } = nodes[index]!
  // The kubelet takes one address of each family.
  const addresses = addressesOf({ legs: legs.slice(0, 1) })
  return {
    name,
    addresses,
    container: `${lab.container(name)}-kubelet`,
    netns: lab.netns(name),
    podSubnets: bothOf(podSubnets(index + 1)).slice(0, addresses.length),
    network: [`--network=container:${lab.container(name)}`],
  }
}

/** Adds what the machines need as parts of a cluster: forwarding, and routes to Pods and Services. */
async function connectCluster(
  lab: ContainerLab,
  { controlPlane }: ClusterNetwork,
  places: readonly NodePlace[],
): Promise<void> {
  await routeToPods(lab.netns(controlPlane.name), places)
  for (const place of places) {
    const { netns } = place
    await netns.sysctl({ 'ipv4/ip_forward': 1, 'ipv6/conf/all/forwarding': 1 })
    await routeToPods(
      netns,
      places.filter((other) => other !== place),
    )
    // The kernel looks for a route to a Service before kube-proxy's rules choose one of its Pods.
    for (const gateway of addressesOf(controlPlane)) await netns.addRoute('default', gateway)
  }
}

interface Parts {
  readonly lab: ContainerLab
  readonly network: ClusterNetwork
  readonly server: ApiServer
  readonly nodes: readonly ClusterNode[]
  readonly routers: readonly RouterContainer[]
  readonly stack: AsyncDisposableStack
}

export class Fleet implements AsyncDisposable {
  readonly network: ClusterNetwork
  readonly lab: ContainerLab
  readonly server: ApiServer
  readonly routers: readonly RouterContainer[]
  readonly #pods: ReadonlyMap<string, SpeakerPod>
  readonly #stack: AsyncDisposableStack
  /** The text of each file that was applied, by its name. */
  readonly #files = new Map<string, string>()

  constructor({ lab, network, server, nodes, routers, stack }: Parts) {
    this.lab = lab
    this.network = network
    this.server = server
    this.routers = routers
    this.#pods = new Map(nodes.map((node) => [node.name, new SpeakerPod(server, node)]))
    this.#stack = stack
  }

  /** The speaker's Pod on the node with this name. */
  pod(node: string): SpeakerPod {
    const pod = this.#pods.get(node)
    assert(pod, `there is no node ${node}`)
    return pod
  }

  router(name: string): RouterContainer {
    const router = this.routers.find(({ spec }) => spec.name === name)
    assert(router, `there is no router ${name}`)
    return router
  }

  /** Applies the objects of a file. */
  async write(file: string, text: string): Promise<void> {
    // The API server knows Ferrule's kinds a moment after their CRDs.
    await eventually(() => this.server.apply(text))
    this.#files.set(file, text)
  }

  /** Replaces a text in one of the files, as a user would edit it, and applies the file. */
  async change(file: string, from: string, to: string): Promise<void> {
    const text = this.#textOf(file)
    assert(text.includes(from), `${file} does not contain ${from}`)
    await this.write(file, text.replaceAll(from, to))
  }

  /** Deletes the objects of a file. */
  async remove(file: string): Promise<void> {
    await this.server.delete(this.#textOf(file))
    this.#files.delete(file)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }

  #textOf(file: string): string {
    const text = this.#files.get(file)
    assert(text !== undefined, `there is no file ${file}`)
    return text
  }
}
