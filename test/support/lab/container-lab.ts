// Deploys a topology file of containerlab: with containerlab if it is installed, else with Docker and `ip`, from
// the same file and with the same names. Either way the tests then start the nodes' kubelets.
import { mkdir, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { execa } from 'execa'
import { parse } from 'yaml'
import type { Docker } from '../../../tools/images/docker.ts'
import type { ClabFile, ClabNode } from '../../../tools/lab/containerlab.ts'
import { Net, type Netns, uniquePrefix } from '../../../tools/lab/netns.ts'
import { isRunning } from '../../../tools/lab/process.ts'

export interface ContainerLabOptions {
  readonly docker: Docker
  /** The topology file. The files it mounts are beside it. */
  readonly file: string
  readonly say: (line: string) => void
}

/** Deploys the lab, after removing the labs of earlier runs that were killed. */
export async function openContainerLab(options: ContainerLabOptions): Promise<ContainerLab> {
  await sweepLabs(options.docker)
  const lab = await ContainerLab.read(options)
  try {
    await lab.up()
    return lab
  } catch (error) {
    await lab[Symbol.asyncDispose]()
    throw error
  }
}

/** containerlab's prefix for all names of a lab. The number is the pid of the process that removes the lab. */
const PREFIX = 'clab-'
const LAB_NAME = /^clab-[a-z]+p(\d+)x\d+/

export class ContainerLab implements AsyncDisposable {
  /** The names of the containers and network namespaces begin with it. */
  readonly prefix: string
  /** A folder for files of the tests. It is removed with the lab. */
  readonly dir: string
  readonly #options: ContainerLabOptions
  readonly #topology: ClabFile['topology']
  readonly #name: string
  readonly #net: Net
  readonly #hasContainerlab: boolean

  static async read(options: ContainerLabOptions): Promise<ContainerLab> {
    const { name, topology } = parse(await readFile(options.file, 'utf8')) as ClabFile
    const { failed } = await execa('containerlab', ['version'], { reject: false })
    return new ContainerLab(options, { name, topology, hasContainerlab: !failed })
  }

  private constructor(
    options: ContainerLabOptions,
    { name, topology, hasContainerlab }: ClabFile & { hasContainerlab: boolean },
  ) {
    this.#options = options
    this.#topology = topology
    this.#hasContainerlab = hasContainerlab
    this.#name = uniquePrefix(name.replaceAll(/[^a-z]/g, ''))
    this.prefix = `${PREFIX}${this.#name}`
    this.dir = join(tmpdir(), this.prefix)
    this.#net = new Net(this.prefix)
  }

  async up(): Promise<void> {
    const { say } = this.#options
    await mkdir(this.dir)
    if (this.#hasContainerlab) {
      say(`containerlab deploys ${basename(dirname(this.#options.file))}`)
      await this.#containerlab('deploy')
      return
    }
    await Promise.all(Object.entries(this.#topology.nodes).map((entry) => this.#start(...entry)))
    for (const { endpoints } of this.#topology.links) await this.#link(endpoints)
    for (const [name, { exec = [] }] of Object.entries(this.#topology.nodes)) {
      // Run from outside, so that the containers need no permission to change their network.
      await this.netns(name).ip(...exec.map((line) => line.replace(/^ip /, '')))
    }
  }

  /** The network namespace of a machine. containerlab gives it the name of the container. */
  netns(machine: string): Netns {
    if (!this.#topology.nodes[machine]) throw new Error(`the lab has no machine ${machine}`)
    return this.#net.netns(machine)
  }

  container(machine: string): string {
    return this.netns(machine).id
  }

  /** Kills the processes of a machine. Its network namespace stays, and so do its links. */
  async kill(machine: string): Promise<void> {
    await this.#options.docker.run(['kill', this.container(machine)])
  }

  /** Takes a machine's ports off the LANs and keeps their carrier: others only stop getting packets. */
  async cut(machine: string): Promise<void> {
    await this.#ports(machine, 'nomaster')
  }

  /** Undoes `cut`. */
  async heal(machine: string): Promise<void> {
    await this.#ports(machine, 'master br0')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#hasContainerlab) await this.#containerlab('destroy', '--cleanup')
    await remove(this.#options.docker, this.prefix)
  }

  /** Changes every LAN port that is connected to this machine. */
  async #ports(machine: string, what: string): Promise<void> {
    for (const { endpoints } of this.#topology.links) {
      const [end, port] = endpoints.map(endOf)
      if (end!.machine === machine)
        await this.netns(port!.machine).ip(`link set ${port!.ifname} ${what}`)
    }
  }

  async #start(machine: string, node: ClabNode): Promise<void> {
    const { docker, file } = this.#options
    const { sysctls } = this.#topology.defaults
    const name = this.container(machine)
    const [entrypoint, ...command] = (node.entrypoint ?? '').split(' ')
    await docker.run([
      ...['run', '--detach', '--name', name, '--hostname', machine],
      ...['--network', this.#topology.defaults['network-mode']],
      ...Object.entries({ ...sysctls, ...node.sysctls }).flatMap(([key, value]) => [
        ...['--sysctl', `${key}=${value}`],
      ]),
      ...(node.binds ?? []).flatMap((bind) => ['--volume', join(dirname(file), bind)]),
      // containerlab runs every container privileged, which is more than they need.
      ...(entrypoint ? HOLDER : ROUTER),
      ...(entrypoint ? ['--entrypoint', entrypoint] : []),
      ...[node.image, ...command],
    ])
    const pid = await docker.run(['inspect', '--format', '{{.State.Pid}}', name])
    await execa('ip', ['netns', 'attach', name, pid])
  }

  async #link(endpoints: readonly [string, string]): Promise<void> {
    const [a, b] = endpoints.map(endOf)
    await this.#net.link(
      { netns: this.netns(a!.machine), ifname: a!.ifname },
      { netns: this.netns(b!.machine), ifname: b!.ifname },
    )
  }

  async #containerlab(command: string, ...more: readonly string[]): Promise<void> {
    const { docker, file } = this.#options
    const env = { DOCKER_HOST: docker.host, CLAB_LABDIR_BASE: this.dir }
    await execa('containerlab', [command, '--topo', file, '--name', this.#name, ...more], { env })
  }
}

const SAFE = ['--security-opt', 'no-new-privileges']
const HOLDER = [...SAFE, '--init', '--read-only', '--cap-drop', 'ALL']
/** FRR and BIRD need these capabilities besides Docker's defaults. */
const ROUTER = [...SAFE, '--cap-add', 'NET_ADMIN', '--cap-add', 'SYS_ADMIN']

/** One end of a link: "r1:eth0". */
function endOf(endpoint: string): { machine: string; ifname: string } {
  const [machine = '', ifname = ''] = endpoint.split(':')
  return { machine, ifname }
}

/** Removes the labs of processes that have ended without doing so. */
async function sweepLabs(docker: Docker): Promise<void> {
  const netns = (await execa('ip', ['netns', 'list'])).stdout.split('\n')
  const names = [
    ...(await containerNames(docker)),
    ...netns.map((line) => line.split(' ')[0] ?? ''),
    ...(await readdir(tmpdir())),
  ]
  const prefixes = new Set(names.flatMap((name) => orphaned(name)))
  for (const prefix of prefixes) await remove(docker, prefix)
}

function orphaned(name: string): string[] {
  const [prefix, pid] = LAB_NAME.exec(name) ?? []
  return prefix !== undefined && !isRunning(Number(pid)) ? [prefix] : []
}

async function remove(docker: Docker, prefix: string): Promise<void> {
  const names = (await containerNames(docker)).filter((name) => name.startsWith(`${prefix}-`))
  if (names.length > 0) await docker.run(['rm', '--force', '--volumes', ...names])
  await new Net(prefix).remove()
  await rm(join(tmpdir(), prefix), { recursive: true, force: true })
}

async function containerNames(docker: Docker): Promise<string[]> {
  return (await docker.run(['ps', '--all', '--format', '{{.Names}}'])).split('\n')
}
