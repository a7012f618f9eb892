// A node of a cluster: a container with a real container runtime, kubelet and kube-proxy, on a network of the test.
import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Docker } from '../../../tools/images/docker.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import { nodeFiles, type ProxyMode } from './node-files.ts'
import { NODE_IMAGE, type NodeImages } from './node-images.ts'

/** The things that all nodes of a cluster share. */
export interface Site {
  readonly docker: Docker
  /** Contains the archive of the images, and gets a folder for each node. */
  readonly dir: string
  readonly images: NodeImages
  /** Their paths on this machine. */
  readonly programs: { readonly kubelet: string; readonly proxy: string }
  /** The content of a kubeconfig that works on the nodes' network. */
  readonly kubeconfig: string
  readonly proxyMode: ProxyMode
}

/** Where a node is attached, and its addresses there. */
export interface NodePlace {
  readonly name: string
  readonly container: string
  readonly netns: Netns
  /** One for each IP family, without prefix length. */
  readonly addresses: readonly string[]
  /** The subnets of its Pods, for the same families. */
  readonly podSubnets: readonly string[]
  /** Options of `docker create` for the network and the host name, which is the node's name. */
  readonly network: readonly string[]
  /** Connects the container after each start. Absent when the network exists without it. */
  readonly connect?: (pid: number) => Promise<void>
  /** Undoes `connect` after the container has ended. */
  readonly disconnect?: () => Promise<void>
}

/** All capabilities but one, which some machines may not give away. It only matters for limits that nobody raises here. */
export const NEARLY_PRIVILEGED = [
  ...['--cap-add=ALL', '--cap-drop=SYS_RESOURCE', '--cgroupns=private'],
  ...['--security-opt=seccomp=unconfined', '--security-opt=systempaths=unconfined'],
  ...['--security-opt=apparmor=unconfined', '--device-cgroup-rule=a *:* rwm', '--device=/dev/kmsg'],
]

export class ClusterNode implements AsyncDisposable {
  readonly #site: Site
  readonly #place: NodePlace

  constructor(site: Site, place: NodePlace) {
    this.#site = site
    this.#place = place
  }

  get name(): string {
    return this.#place.name
  }

  get netns(): Netns {
    return this.#place.netns
  }

  get container(): string {
    return this.#place.container
  }

  /** Returns when the container runtime has the images. */
  async open(): Promise<void> {
    const { docker, dir, images, programs, kubeconfig, proxyMode } = this.#site
    const own = join(dir, this.name)
    const files = { ...nodeFiles(this.#place, proxyMode), kubeconfig }
    for (const [file, text] of Object.entries(files)) {
      await mkdir(dirname(join(own, file)), { recursive: true })
      await writeFile(join(own, file), text, { mode: 0o600 })
    }
    await docker.run([
      ...['create', '--init', `--name=${this.container}`, ...this.#place.network],
      ...[...NEARLY_PRIVILEGED, '--tmpfs=/run', '--tmpfs=/tmp', '--volume=/var/lib'],
      `--volume=${own}:/node:ro`,
      `--volume=${programs.kubelet}:/kubernetes/kubelet:ro`,
      `--volume=${programs.proxy}:/kubernetes/kube-proxy:ro`,
      `--volume=${join(dir, images.archive)}:/images.tar:ro`,
      `--env=NODE_ADDRESSES=${this.#place.addresses}`,
      NODE_IMAGE,
    ])
    await this.start()
    await this.#importImages()
  }

  /** Starts the machine, and connects it. Its disk is as it was when the machine ended. */
  async start(): Promise<void> {
    const { docker } = this.#site
    await docker.run(['start', this.container])
    const pid = await docker.run(['inspect', '--format', '{{.State.Pid}}', this.container])
    await this.#place.connect?.(Number(pid))
  }

  /** Ends the machine at once, as a power cut does. */
  async kill(): Promise<void> {
    await this.#site.docker.run(['kill', this.container])
    await this.#place.disconnect?.()
  }

  /** Starts kube-proxy again in another mode. Before it begins, it removes the rules of its previous mode. */
  async useProxyMode(mode: ProxyMode): Promise<void> {
    const log = '/var/log/kube-proxy.log'
    await this.exec('truncate', '--size=0', log)
    // kube-proxy watches this file, and ends when it changes.
    const file = 'kube-proxy.yaml'
    await writeFile(join(this.#site.dir, this.name, file), nodeFiles(this.#place, mode)[file])
    const hasStarted = async () => /"Using \w+ Proxier"/i.test(await this.exec('cat', log))
    await until(`kube-proxy on ${this.name} runs with ${mode}`, hasStarted, { timeoutMs: 180_000 })
  }

  async exec(...argv: readonly string[]): Promise<string> {
    return await this.#site.docker.run(['exec', this.container, ...argv])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#site.docker.run(['rm', '--force', '--volumes', this.container])
  }

  async #importImages(): Promise<void> {
    // The runtime needs a moment until its socket answers.
    const wait = 'until ctr version > /dev/null 2>&1; do sleep 0.5; done'
    const load = 'ctr --namespace k8s.io images import --all-platforms=false /images.tar'
    await this.exec('sh', '-ec', `${wait}; exec ${load}`)
  }
}
