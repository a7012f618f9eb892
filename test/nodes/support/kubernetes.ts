// Starts Kubernetes on a network that exists: the control plane on one machine, and nodes with real kubelets on others.

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { whyNoDocker } from '../../../tools/images/docker.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { type ApiServer, startApiServer } from '../../kube/support/api-server.ts'
import { startControllerManager } from '../../kube/support/controller-manager.ts'
import { programPath, skipWithoutNodePrograms } from '../../kube/support/programs.ts'
import { startScheduler } from '../../kube/support/scheduler.ts'
import { skipOutsideCi } from '../../support/harness/skip.ts'
import { ClusterNode, type NodePlace, type Site } from './node.ts'

/** For the `skip` option of `suite`: the reason to skip, or false. In CI no test is skipped. */
export async function skipWithoutKubelets(): Promise<string | false> {
  const kube = await skipWithoutNodePrograms()
  if (kube) return kube
  const why = process.getuid?.() === 0 ? await whyNoDocker() : 'starting nodes needs root'
  return skipOutsideCi(why)
}

export interface ControlPlaneOptions {
  /** Gets a folder for the data, keys and logs. */
  readonly dir: string
  /** The machine, and its IPv4 address. The server calls webhooks in Pods, so the machine needs routes to them. */
  readonly netns: Netns
  readonly address: string
}

/** Everything that this starts ends with the stack. */
export async function startControlPlane(
  stack: AsyncDisposableStack,
  { dir, netns, address }: ControlPlaneOptions,
): Promise<ApiServer> {
  const flags = ['--kubelet-preferred-address-types=InternalIP']
  const inside = { netns, address }
  const server = stack.use(await startApiServer({ dir: join(dir, 'server'), inside, flags }))
  stack.use(await startControllerManager(server, { withNodes: true }))
  stack.use(await startScheduler(server))
  return server
}

export interface NodesOptions extends Pick<Site, 'docker' | 'dir' | 'images'> {
  readonly server: ApiServer
  readonly places: readonly NodePlace[]
  readonly proxyMode?: Site['proxyMode'] | undefined
}

/** Returns when all nodes are ready. They end with the stack. */
export async function startNodes(
  stack: AsyncDisposableStack,
  { server, places, proxyMode = 'iptables', ...site }: NodesOptions,
): Promise<readonly ClusterNode[]> {
  const { kubeconfig } = await server.access(undefined, 'inside')
  const programs = { kubelet: await programPath('kubelet'), proxy: await programPath('kube-proxy') }
  const common = { ...site, programs, proxyMode, kubeconfig: await readFile(kubeconfig, 'utf8') }
  const nodes = places.map((place) => stack.use(new ClusterNode(common, place)))
  await Promise.all(nodes.map((node) => node.open()))
  const all = places.map(({ name }) => `node/${name}`)
  // `kubectl wait` fails for objects that do not exist yet.
  await server.kubectl('wait', '--for=create', '--timeout=180s', ...all)
  await server.kubectl('wait', '--for=condition=Ready', '--timeout=180s', ...all)
  return nodes
}
