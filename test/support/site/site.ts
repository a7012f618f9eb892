// The builder of every test network: machines in network namespaces, LANs, routers, nodes with FRR, and Ferrule's
// processes. `addApiServer` in test/kube/support/api-server.ts adds Kubernetes, which most tests do not wait for.
import { mkdirSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceFile } from '../../../src/tasks/replace-file.ts'
import { type Bird, startBird } from '../../../tools/lab/bird.ts'
import { type LabFrr, type LabFrrOptions, startFrr } from '../../../tools/lab/frr.ts'
import { Lab } from '../../../tools/lab/lab.ts'
import { type Lan, type Net, type Netns, openNet, uniquePrefix } from '../../../tools/lab/netns.ts'
import type { Topology } from '../../../tools/lab/topology.ts'
import { temporaryFolder } from '../harness/folder.ts'
import { startWitness, type Witness, type WitnessOptions } from '../lab/witness.ts'
import { Component, type ComponentOptions } from './component-process.ts'
import { assertThere, type FrrVersion } from './frr-versions.ts'

export interface MachineOptions {
  /** The name of the LAN, which exists from its first machine on. */
  readonly lan?: string
  readonly ifname?: string
  readonly forwarding?: boolean
  /** Each gets a default route. */
  readonly gateways?: readonly string[]
}

/** The far end of a cable. Addresses have a prefix length. */
export interface Leaf {
  readonly name: string
  readonly addresses: readonly string[]
  /** The gateway's interface, and its addresses there. */
  readonly ifname: string
  readonly gateways: readonly string[]
}

export interface RoleOptions extends Partial<Omit<ComponentOptions, 'netns' | 'dir' | 'args'>> {
  /** The flags that say where the objects are. Default: the site's folder. */
  readonly source?: readonly string[]
  readonly flags?: readonly string[]
}

export interface SpeakerOptions extends RoleOptions {
  readonly command?: 'speaker' | 'standalone'
  /** Default: the name of the namespace. */
  readonly node?: string
  /** Without one, the speaker finds empty folders. */
  readonly frr?: FrrPaths
}

type FrrPaths = Pick<LabFrr, 'runDir' | 'configDir'>

export interface SiteNode {
  readonly netns: Netns
  readonly frr: LabFrr
  readonly speaker: Component
}

/** For a router that runs the machine's FRR, whatever version the site has. */
export const INSTALLED = { root: undefined }

/**
 * Makes a router choose the next hop by addresses, protocol and ports. Policy 1 would take the hash of the client's socket,
 * which a veth passes on. TCP draws a new one with each timeout, and would find a way around a dead node that no real
 * router offers.
 */
export async function hashOnPorts(router: Netns): Promise<void> {
  for (const family of ['ipv4', 'ipv6']) {
    await router.sysctl({
      [`${family}/fib_multipath_hash_fields`]: 0x37,
      [`${family}/fib_multipath_hash_policy`]: 3,
    })
  }
}

/** The flags with which a speaker at this address finds the others. */
export const gossipFlagsOf = (own: string, others: readonly string[]): string[] => [
  `--ml-bindaddr=${own}`,
  `--ml-join=${others}`,
]

export const frrFlagsOf = ({ runDir, configDir }: FrrPaths): string[] => [
  `--frr-run-dir=${runDir}`,
  `--frr-config-dir=${configDir}`,
]

/** Every FRR of the site has this version. Without one, it is the installed FRR. */
export async function openSite(version?: FrrVersion, prefix = 'site'): Promise<Site> {
  if (version) assertThere(version)
  return new Site(await openNet(uniquePrefix(prefix)), version?.root)
}

/** The result of `build` owns the site. If `build` fails, the site is removed. */
export async function buildSite<T extends object>(
  version: FrrVersion | undefined,
  build: (site: Site) => Promise<T>,
  prefix?: string,
): Promise<T & AsyncDisposable> {
  await using stack = new AsyncDisposableStack()
  const site = stack.use(await openSite(version, prefix))
  const built = await build(site)
  stack.move()
  return Object.assign(built, { [Symbol.asyncDispose]: () => site.disposeAsync() })
}

/** Closes what was given to `use` and `defer`, then kills all processes in its namespaces: an orderly end takes seconds. */
export class Site extends AsyncDisposableStack {
  readonly net: Net
  readonly folder = this.use(temporaryFolder())
  readonly dir = this.folder.dir
  /** The folder of objects that controller and speakers share. */
  readonly objectsDir = this.makeDir('objects')
  readonly #frrRoot: string | undefined
  readonly #lans = new Map<string, Promise<Lan>>()

  constructor(net: Net, frrRoot: string | undefined) {
    super()
    this.net = this.use(net)
    this.#frrRoot = frrRoot
  }

  makeDir(name: string): string {
    mkdirSync(this.folder.path(name), { recursive: true })
    return this.folder.path(name)
  }

  /** Replaces a file of objects as a whole, as `kubectl apply` does with an object. Without a text, removes it. */
  readonly write = async (file: string, text?: string): Promise<void> => {
    const path = join(this.objectsDir, file)
    await (text === undefined ? rm(path) : replaceFile(path, text))
  }

  lan(name = 'lan'): Promise<Lan> {
    const lan = this.#lans.get(name) ?? this.net.addLan(name)
    this.#lans.set(name, lan)
    return lan
  }

  /** A machine in a LAN. The addresses have a prefix length. */
  async addMachine(
    name: string,
    addresses: readonly string[] = [],
    options: MachineOptions = {},
  ): Promise<Netns> {
    const netns = await this.net.addNetns(name, options)
    await this.attach(netns, addresses, options)
    return netns
  }

  /** Gives a machine one more interface in a LAN. */
  async attach(
    netns: Netns,
    addresses: readonly string[],
    { lan, ifname = 'eth0', gateways = [] }: MachineOptions = {},
  ): Promise<void> {
    await this.net.attach(await this.lan(lan), netns, { ifname, addresses })
    await netns.ip(...gateways.map((via) => `route replace default via ${via}`))
  }

  /** A machine with a cable of its own to its default gateway, such as a Pod or a client. */
  async addBehind(gateway: Netns, { name, addresses, ifname, gateways }: Leaf): Promise<Netns> {
    const netns = await this.net.addNetns(name)
    await this.net.link(
      { netns: gateway, ifname, addresses: gateways },
      { netns, ifname: 'eth0', addresses },
    )
    await netns.ip(...gateways.map((via) => `route replace default via ${via.split('/')[0]}`))
    return netns
  }

  /** The machines `n1` and `router`, with a cable between their `eth0`. */
  async addPair(addresses: Record<'node' | 'router', readonly string[]>) {
    const [netns, router] = [await this.net.addNetns('n1'), await this.net.addNetns('router')]
    await this.net.link(
      { netns, ifname: 'eth0', addresses: addresses.node },
      { netns: router, ifname: 'eth0', addresses: addresses.router },
    )
    return { netns, router }
  }

  /** The machines of a topology of `ferrule lab`. Only its nodes get the site's version of FRR. */
  async addLab(topology: Topology): Promise<Lab> {
    const lab = new Lab({
      topology,
      dir: this.dir,
      prefix: this.net.prefix,
      frrRoot: this.#frrRoot,
    })
    await lab.buildNetwork()
    return lab
  }

  /** FRR as on a node: it accepts no sessions. */
  startFrr(netns: Netns, options: Partial<LabFrrOptions> = {}): Promise<LabFrr> {
    return startFrr({ netns, dir: this.folder.path(netns.name), root: this.#frrRoot, ...options })
  }

  startRouter(netns: Netns, config = '', options: Partial<LabFrrOptions> = {}): Promise<LabFrr> {
    return this.startFrr(netns, { config, listen: true, ...options })
  }

  startBird(netns: Netns, config: string): Promise<Bird> {
    return startBird({ netns, dir: this.folder.path(netns.name), config })
  }

  /** A BGP neighbor that records every update with its time. */
  async startWitness(options: WitnessOptions): Promise<Witness> {
    return this.use(await startWitness(options))
  }

  /** Starts FRR, but not the speaker, so that a test can write its objects first. */
  async addNode(
    netns: Netns,
    { config, ...options }: SpeakerOptions & Pick<LabFrrOptions, 'config'> = {},
  ): Promise<SiteNode> {
    const frr = await this.startFrr(netns, { config })
    return { netns, frr, speaker: this.addSpeaker(netns, { frr, ...options }) }
  }

  addSpeaker(netns: Netns, options: SpeakerOptions = {}): Component {
    const { command = 'speaker', node = netns.name, flags = [] } = options
    const frr = options.frr ?? this.frrPathsOf(netns)
    const own = ['--node-name', node, ...frrFlagsOf(frr), ...flags]
    return this.#addRole(netns, command, { ...options, flags: own })
  }

  /** It opens no port, so it can share a namespace with a speaker. */
  addController(netns: Netns, options: RoleOptions = {}): Component {
    const flags = ['--port', '0', ...(options.flags ?? [])]
    return this.#addRole(netns, 'controller', { ...options, flags })
  }

  /** Where the FRR of this machine has its sockets and its configuration, or would have them. */
  frrPathsOf({ name }: Netns): FrrPaths {
    return { runDir: this.makeDir(`${name}/run`), configDir: this.makeDir(`${name}/etc`) }
  }

  /** Starts another program, with a log. */
  async startProgram(netns: Netns, name: string, program: readonly string[]): Promise<Component> {
    const component = new Component({ netns, dir: this.dir, name, program, args: [] })
    await component.start()
    return component
  }

  #addRole(netns: Netns, command: string, options: RoleOptions): Component {
    const { source = ['--objects', this.objectsDir], flags = [], ...process } = options
    const args = [command, ...source, ...flags]
    return new Component({
      netns,
      dir: this.dir,
      name: `${command}-${netns.name}`,
      args,
      ...process,
    })
  }
}
