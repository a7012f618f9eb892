// Runs single containers of Ferrule's manifests on a node with a real kubelet, each in its own Pod, with small changes to
// see their effect.
import type { V1Container, V1Pod } from '@kubernetes/client-node'
import { stringify } from 'yaml'
import type { ApiServer } from '../../kube/support/api-server.ts'
import { type Cluster, openCluster } from '../../nodes/support/cluster.ts'
import { installed, type Manifest } from '../../support/installation/manifests.ts'

const NAMESPACE = 'metallb-system'
const NODE = 'n1'
export type ContainerName = 'speaker' | 'frr' | 'controller'

/** A cluster with one node. It has no Ferrule, only the objects that its Pods use. */
export async function openPodCluster(): Promise<Cluster> {
  const cluster = await openCluster({ nodes: [NODE] })
  const objects = ['Namespace', 'ServiceAccount', 'ConfigMap'].flatMap((kind) =>
    installed().filter((one) => one.kind === kind),
  )
  await cluster.server.apply(objects.map(({ object }) => stringify(object)).join('---\n'))
  const secret = ['create', 'secret', 'generic', 'memberlist', '--from-literal=secretkey=test']
  await cluster.server.kubectl(`--namespace=${NAMESPACE}`, ...secret)
  return cluster
}

/** Makes the names of Pods different. */
let pods = 0

/**
 * The Pod of a workload with only one of its containers, and with a network of its own. `frr` keeps the init containers,
 * which prepare its volumes. Without probes the kubelet leaves a container alone that a change has broken.
 */
export function podWith(name: ContainerName, change: Partial<V1Container> = {}): V1Pod {
  const { spec } = templateOf(name)
  const { startupProbe, livenessProbe, readinessProbe, ...rest } = containerOf(name)
  const container: V1Container = { ...rest, ...change }
  const initContainers: V1Container[] = name === 'frr' ? spec.initContainers : []
  const used = [container, ...initContainers].flatMap(({ volumeMounts = [] }) =>
    volumeMounts.map((mount) => mount.name),
  )
  const volumes = spec.volumes.filter((volume: { name: string }) => used.includes(volume.name))
  const own = { hostNetwork: false, nodeName: NODE, restartPolicy: 'Never' }
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `${name}-${++pods}`, namespace: NAMESPACE },
    spec: { ...spec, ...own, containers: [container], initContainers, volumes },
  }
}

export function containerOf(name: ContainerName): V1Container {
  return templateOf(name).spec.containers.find((one: V1Container) => one.name === name)
}

/** The capabilities that the manifests add to a container. */
export const capabilitiesOf = (name: ContainerName): readonly string[] =>
  containerOf(name).securityContext?.capabilities?.add ?? []

export function without(capability: string, name: ContainerName): Partial<V1Container> {
  const { securityContext } = containerOf(name)
  const { drop = [] } = securityContext?.capabilities ?? {}
  const add = capabilitiesOf(name).filter((one) => one !== capability)
  return { securityContext: { ...securityContext, capabilities: { drop, add } } }
}

/** Returns when the container runs. */
export async function startAlone({ server }: Cluster, pod: V1Pod): Promise<LonePod> {
  await server.apply(stringify(pod))
  const started = new LonePod(server, pod.metadata?.name ?? '')
  try {
    await started.running()
    return started
  } catch (error) {
    await started[Symbol.asyncDispose]()
    throw error
  }
}

export class LonePod implements AsyncDisposable {
  readonly #server: ApiServer
  readonly #name: string

  constructor(server: ApiServer, name: string) {
    this.#server = server
    this.#name = name
  }

  async running(): Promise<void> {
    const phase = '--for=jsonpath={.status.phase}=Running'
    await this.#kubectl('wait', phase, '--timeout=180s', `pod/${this.#name}`)
  }

  /** Returns what the command prints to stdout. An error has the rest in its message. */
  async exec(...argv: readonly string[]): Promise<string> {
    return await this.#kubectl('exec', this.#name, '--', ...argv)
  }

  async logs(): Promise<string> {
    return await this.#kubectl('logs', this.#name)
  }

  /** Does not wait for the Pod's end. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#kubectl('delete', 'pod', '--now', '--wait=false', this.#name)
  }

  async #kubectl(...args: string[]): Promise<string> {
    return await this.#server.kubectl(`--namespace=${NAMESPACE}`, ...args)
  }
}

/** The files that FRR finds at its first start. */
export const startupFiles = (): ReadonlyMap<string, string> =>
  new Map(Object.entries(find('ConfigMap', 'frr-startup').object.data))

const templateOf = (name: ContainerName) =>
  name === 'controller'
    ? find('Deployment', 'controller').object.spec.template
    : find('DaemonSet', 'speaker').object.spec.template

function find(kind: string, name: string): Manifest {
  const found = installed().find((one) => one.kind === kind && one.name === name)
  if (!found) throw new Error(`manifests/ have no ${kind} ${name}`)
  return found
}
