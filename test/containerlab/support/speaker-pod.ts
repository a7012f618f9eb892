// The speaker's Pod on one node. The DaemonSet recreates a Pod that a test deletes, and the kubelet restarts a container
// that a test kills.
import assert from 'node:assert/strict'
import type { V1ContainerStatus, V1Pod, V1PodList } from '@kubernetes/client-node'
import { until } from '../../../tools/lab/until.ts'
import { get } from '../../kube/support/access.ts'
import type { ApiServer } from '../../kube/support/api-server.ts'
import type { ClusterNode } from '../../nodes/support/node.ts'

const NAMESPACE = 'metallb-system'
const PATIENCE = { timeoutMs: 180_000 } as const
/** The speakers have no toleration for it. */
const TAINT = 'without-speaker'

export class SpeakerPod {
  readonly #server: ApiServer
  readonly #node: ClusterNode

  constructor(server: ApiServer, node: ClusterNode) {
    this.#server = server
    this.#node = node
  }

  /** Runs a command in a container, and returns what it prints. */
  async exec(container: string, argv: readonly string[]): Promise<string> {
    const name = nameOf(await this.#current())
    return await this.#kubectl('exec', name, `--container=${container}`, '--', ...argv)
  }

  /** Waits until all containers are ready. Returns how often the kubelet has restarted each. */
  async ready(): Promise<Readonly<Record<string, number>>> {
    const statuses = await until(
      `the speaker's Pod on ${this.#node.name} is ready`,
      async () => {
        const all = containersOf(await this.#current())
        return all.length > 0 && all.every(({ ready }) => ready) && all
      },
      PATIENCE,
    )
    return Object.fromEntries(statuses.map(({ name, restartCount }) => [name, restartCount]))
  }

  /**
   * Kills a container with SIGKILL, and waits until the kubelet has started it again. Returns the time of its end, in
   * milliseconds since 1970.
   */
  async kill(container: string): Promise<number> {
    const statusOf = async () => {
      const found = containersOf(await this.#current()).find(({ name }) => name === container)
      assert(found, `the speaker's Pod on ${this.#node.name} has no container ${container}`)
      return found
    }
    const before = await statusOf()
    const at = await this.#killAll([before])
    const runsAgain = async () => {
      const { restartCount, state } = await statusOf()
      return restartCount > before.restartCount && state?.running !== undefined
    }
    await until(`${container} of ${this.#node.name} runs again`, runsAgain, PATIENCE)
    return at
  }

  /**
   * Deletes the Pod, and waits until it is gone. With `isKilled` its containers get no time to end. Returns the time at
   * which it began to end.
   */
  async delete({ isKilled = false } = {}): Promise<number> {
    const pod = await this.#current()
    const at = isKilled ? await this.#killAll(containersOf(pod)) : Date.now()
    await this.#kubectl('delete', 'pod', nameOf(pod))
    return at
  }

  /** Waits until the DaemonSet has replaced a deleted Pod, and all containers run. */
  async recreated(): Promise<void> {
    const isComplete = async () => {
      const all = containersOf(await this.#current())
      return all.length > 0 && all.every(({ state }) => state?.running)
    }
    await until(`${this.#node.name} has a new Pod`, isComplete, PATIENCE)
  }

  /** Makes the DaemonSet leave the node without a Pod once the present one is deleted. */
  async forbid(): Promise<void> {
    await this.#kubectl('taint', 'node', this.#node.name, `${TAINT}=:NoSchedule`)
  }

  /** Undoes `forbid`. */
  async allow(): Promise<void> {
    await this.#kubectl('taint', 'node', this.#node.name, `${TAINT}-`)
  }

  /** The node says when, because starting a command there takes time. */
  async #killAll(containers: readonly V1ContainerStatus[]): Promise<number> {
    const ids = containers.map(({ containerID = '' }) => containerID.replace('containerd://', ''))
    const kill = 'ctr --namespace=k8s.io tasks kill --signal=SIGKILL "$id"'
    const script = `date +%s%3N; for id; do ${kill}; done`
    return Number(await this.#node.exec('sh', '-ec', script, 'sh', ...ids))
  }

  /** The Pod that is not being deleted. */
  async #current(): Promise<V1Pod> {
    const query = `labelSelector=component%3Dspeaker&fieldSelector=spec.nodeName%3D${this.#node.name}`
    const path = `/api/v1/namespaces/${NAMESPACE}/pods?${query}`
    const { items } = JSON.parse((await get(await this.#server.access(), path)).body) as V1PodList
    const pod = items.find(({ metadata }) => metadata?.deletionTimestamp === undefined)
    assert(pod, `${this.#node.name} has no speaker`)
    return pod
  }

  async #kubectl(...args: string[]): Promise<string> {
    return await this.#server.kubectl(`--namespace=${NAMESPACE}`, ...args)
  }
}

const nameOf = ({ metadata }: V1Pod): string => metadata?.name ?? ''
const containersOf = ({ status }: V1Pod): readonly V1ContainerStatus[] =>
  status?.containerStatuses ?? []
