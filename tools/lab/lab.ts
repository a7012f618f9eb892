// A running lab: routers, nodes with an FRR each, and Ferrule's processes. Topology, prefix and directory
// determine everything about it, so any process can inspect a lab that another one started, or remove it.
import { randomBytes } from 'node:crypto'
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { replaceFile } from '../../src/tasks/replace-file.ts'
import { Bird, startBird } from './bird.ts'
import { attachFrr, type LabFrr, startFrr } from './frr.ts'
import { commandInside } from './frr-dirs.ts'
import { Net, type Netns, openNet } from './netns.ts'
import { endProcess, isRunning, startDetached } from './process.ts'
import { routerConfig } from './router-config.ts'
import { frrState, type RouterState } from './router-state.ts'
import { bareAddress, type Leg, nodeObjects, type RouterSpec, type Topology } from './topology.ts'

export interface LabOptions {
  topology: Topology
  /** All files of the lab are below this directory, which is removed with the lab. */
  dir: string
  /** The names of the lab's network namespaces begin with it. */
  prefix: string
  /** Root directory of an unpacked FRR for the nodes. Default: the machine's FRR. */
  frrRoot?: string | undefined
  /** The process that removes the lab when it ends. Without one the lab stays until `ferrule lab down`. */
  owner?: number
}

export interface LabRouter {
  readonly spec: RouterSpec
  readonly state: RouterState
  /** Make and version, for people. */
  readonly make: string
}

export class Lab implements AsyncDisposable {
  readonly topology: Topology
  readonly dir: string
  readonly net: Net
  readonly #options: LabOptions

  constructor(options: LabOptions) {
    this.#options = options
    this.topology = options.topology
    this.dir = options.dir
    this.net = new Net(options.prefix)
  }

  /** The process that will remove this lab, if it still runs. */
  get owner(): number | undefined {
    const { owner } = this.#options
    return owner !== undefined && isRunning(owner) ? owner : undefined
  }

  /** The folder of objects that controller and speakers share. */
  get objectsDir(): string {
    return join(this.dir, 'objects')
  }

  /** The speakers' memberlist key is in this folder. */
  get #keysDir(): string {
    return join(this.dir, 'memberlist')
  }

  async buildNetwork(): Promise<void> {
    const { lans, routers, nodes } = this.topology
    await openNet(this.#options.prefix)
    await mkdir(this.objectsDir, { recursive: true })
    await writeFile(join(this.dir, STATE), JSON.stringify(this.#options))
    await mkdir(this.#keysDir, { mode: 0o700, recursive: true })
    await writeFile(join(this.#keysDir, 'secretkey'), randomBytes(16).toString('hex'))
    for (const lan of lans) await this.net.addLan(lan.name)
    const machines = [
      ...routers.map((router) => ({ ...router, forwarding: true })),
      ...nodes.map((node) => ({ ...node, forwarding: false })),
    ]
    for (const { name, legs, forwarding } of machines) {
      await this.#attachLegs(await this.net.addNetns(name, { forwarding }), legs)
    }
    // The controller needs no links. The namespace keeps its ports apart from those of the machine.
    await this.net.addNetns(CONTROLLER)
  }

  async startRouter(spec: RouterSpec): Promise<LabRouter> {
    const config = routerConfig(this.topology, spec)
    const at = { netns: this.net.netns(spec.name), dir: join(this.dir, spec.name) }
    if (spec.implementation === 'bird') return routerOf(spec, await startBird({ ...at, config }))
    return routerOf(spec, await startFrr({ ...at, config, listen: true }))
  }

  /** FRR as beside a speaker: without configuration, and without listening for sessions. */
  async startNode(name: string): Promise<LabFrr> {
    return await startFrr(this.#nodeFrr(name))
  }

  async router(name: string): Promise<LabRouter> {
    const spec = this.topology.routers.find((router) => router.name === name)
    if (!spec) throw new Error(`the lab has no router ${name}`)
    const at = { netns: this.net.netns(name), dir: join(this.dir, name) }
    if (spec.implementation === 'bird') return routerOf(spec, new Bird(at.netns, at.dir))
    return routerOf(spec, await attachFrr({ ...at, listen: true }))
  }

  async routers(): Promise<LabRouter[]> {
    return await Promise.all(this.topology.routers.map(({ name }) => this.router(name)))
  }

  async node(name: string): Promise<LabFrr> {
    return await attachFrr(this.#nodeFrr(name))
  }

  /** The command line that runs `argv` on a machine of the lab. vtysh, birdc and `ferrule status` find its daemons. */
  command(machine: string, argv: readonly string[]): string[] {
    const netns = this.net.netns(machine)
    const router = this.topology.routers.find(({ name }) => name === machine)
    const isNode = this.topology.nodes.some(({ name }) => name === machine)
    const isKnown = router || isNode || machine === CONTROLLER
    if (!isKnown) throw new Error(`the lab has no machine ${machine}: ${this.machines.join(', ')}`)
    const [program = '', ...args] = argv
    if (router?.implementation === 'bird' && program === 'birdc') {
      const { socket } = new Bird(netns, join(this.dir, machine))
      return netns.command(['birdc', '-s', socket, ...args])
    }
    if (machine === CONTROLLER || router?.implementation === 'bird') return netns.command(argv)
    const frr = router ? { netns, dir: join(this.dir, machine) } : this.#nodeFrr(machine)
    // An unpacked FRR has its own vtysh. All other programs are those of this machine.
    return commandInside(program === 'vtysh' ? frr : { ...frr, root: '' }, argv)
  }

  get machines(): string[] {
    return [...this.topology.routers, ...this.topology.nodes].map(({ name }) => name)
  }

  /** The Node objects, which a cluster has by itself. */
  get nodesFile(): { readonly file: string; readonly text: string } {
    const nodes = nodeObjects(this.topology).map((node) => stringify(node))
    return { file: '0-nodes.yaml', text: nodes.join('---\n') }
  }

  async writeNodeObjects(): Promise<void> {
    await this.writeObjects(this.nodesFile.file, this.nodesFile.text)
  }

  /** The file appears as a whole, as with `kubectl apply`: Ferrule ignores names that begin with a dot. */
  async writeObjects(file: string, text: string): Promise<void> {
    await replaceFile(join(this.objectsDir, file), text)
  }

  /** `program` is the command line that starts ferrule, up to the name of the command. */
  async startController(program: readonly string[]): Promise<void> {
    await this.#startProcess(CONTROLLER, CONTROLLER, [
      ...program,
      ...['controller', '--objects', this.objectsDir],
    ])
  }

  async startSpeaker(program: readonly string[], node: string): Promise<void> {
    // The first LAN has all nodes.
    const gossipAt = new Map(
      this.topology.nodes.map(({ name, legs }) => [name, bareAddress(legs[0]!.v4)]),
    )
    await this.#startProcess(node, `speaker-${node}`, [
      ...program,
      ...['speaker', '--objects', this.objectsDir, '--node-name', node],
      ...['--frr-run-dir', join(this.dir, node, 'run')],
      ...['--frr-config-dir', join(this.dir, node, 'etc')],
      ...['--ml-bindaddr', gossipAt.get(node)!, '--ml-join', [...gossipAt.values()].join()],
      ...['--ml-secret-key-path', this.#keysDir],
    ])
  }

  /** Controller and speakers, running or ended, with their logs. */
  async processes(): Promise<{ name: string; pid: number; running: boolean; log: string }[]> {
    const names = [CONTROLLER, ...this.topology.nodes.map(({ name }) => `speaker-${name}`)]
    const found = await Promise.all(
      names.map(async (name) => {
        const pid = await readIfThere(join(this.dir, `${name}.pid`))
        if (pid === undefined) return []
        const log = (await readIfThere(join(this.dir, `${name}.log`))) ?? ''
        return [{ name, pid: Number(pid), running: isRunning(Number(pid)), log }]
      }),
    )
    return found.flat()
  }

  /** Removes the lab, also one that is only half built. */
  async down(): Promise<void> {
    const running = (await this.processes()).filter((entry) => entry.running)
    await Promise.all(running.map(({ pid }) => endProcess(pid)))
    await this.net.remove()
    await rm(this.dir, { recursive: true, force: true })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.down()
  }

  #nodeFrr(name: string) {
    const { frrRoot } = this.#options
    const at = { netns: this.net.netns(name), dir: join(this.dir, name) }
    return { ...at, ...(frrRoot ? { root: frrRoot } : {}) }
  }

  async #attachLegs(netns: Netns, legs: readonly Leg[]): Promise<void> {
    for (const { lan, ifname, v4, v6 } of legs) {
      const addresses = v6 ? [v4, v6] : [v4]
      await this.net.attach(this.net.lan(lan), netns, { ifname, addresses })
    }
  }

  async #startProcess(netns: string, name: string, argv: readonly string[]): Promise<void> {
    const log = join(this.dir, `${name}.log`)
    const pid = await startDetached(log, this.net.netns(netns).command(argv))
    await writeFile(join(this.dir, `${name}.pid`), String(pid))
  }
}

const STATE = 'lab.json'
const CONTROLLER = 'controller'

/** The lab that another process started in this directory; undefined when there is none. */
export async function attachLab(dir: string): Promise<Lab | undefined> {
  const state = await readIfThere(join(dir, STATE))
  return state === undefined ? undefined : new Lab(JSON.parse(state) as LabOptions)
}

async function routerOf(spec: RouterSpec, daemon: LabFrr | Bird): Promise<LabRouter> {
  if (daemon instanceof Bird) {
    return { spec, state: daemon, make: `BIRD ${await daemon.version()}` }
  }
  return { spec, state: frrState(daemon), make: `FRR ${daemon.version}` }
}

async function readIfThere(path: string): Promise<string | undefined> {
  try {
    return await readFile(path, 'utf8')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
    throw error
  }
}
