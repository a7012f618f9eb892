// A cluster that announces on layer 2: three or five nodes with a speaker each, and a client machine on the same LAN
// that asks who has an address. The speakers gossip. Only some nodes run FRR, because layer 2 must work without it.
import assert from 'node:assert/strict'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { type LabFrr, startFrr } from '../../../tools/lab/frr.ts'
import { type Lan, macOf, type Net, type Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { nodeText } from '../../support/objects/many-services.ts'
import { Component } from '../../support/site/component-process.ts'
import {
  addMachine,
  buildAndStart,
  buildControlPlane,
  ControlPlane,
  fetchIn,
  PATIENCE,
  type Parts,
  type Site,
} from './control-plane.ts'
import { layer2Text, POOL4, POOL6, podName, podText, VISITOR6 } from './layer2-objects.ts'
import {
  addressOfNode,
  NAMES,
  NAMESPACE,
  NODE_ASN,
  type NodeName,
  poolText,
  ROUTER,
} from './objects.ts'
import { openVisitor, type Visitor } from './visitor.ts'

const KEY_SECRET = 'memberlist'
const ROUNDS = 5
/** Two owners need 0.6 s for so many heartbeats. The fast detector begins to watch a new member within 0.2 s. */
const HEARTBEATS = 30

export interface Layer2Node {
  readonly name: NodeName
  readonly netns: Netns
  readonly speaker: Component
  readonly frr: LabFrr | undefined
  /** The flags by which a command finds its FRR. */
  readonly paths: readonly string[]
  /** Other machines on the LAN know the node by its hardware address. */
  readonly mac: string
}

export interface Layer2ClusterOptions {
  /** Three nodes by default. */
  readonly names?: readonly NodeName[]
  /** Nodes that run FRR. */
  readonly frr?: readonly NodeName[]
  /** More flags of every speaker. */
  readonly speakerFlags?: readonly string[]
  /** The interval at which the visitor sends to an address. */
  readonly everyMs?: number
  /**
   * Each node has a second interface, eth1, in a LAN of its own with the visitor. Layer 2 answers only there, while the
   * API server and the gossip stay on eth0.
   */
  readonly isDualHomed?: boolean
  /** A module that each speaker loads first. */
  readonly preload?: string
  /** A bundle that the speakers run instead of the source. */
  readonly entry?: string
}

/** Resolves when everything has been started. */
export async function openLayer2Cluster(
  options: Layer2ClusterOptions = {},
): Promise<Layer2Cluster> {
  return await buildAndStart((stack) => build(stack, options))
}

async function build(
  stack: AsyncDisposableStack,
  options: Layer2ClusterOptions,
): Promise<Layer2Cluster> {
  const {
    names = NAMES,
    frr = [],
    speakerFlags = [],
    everyMs,
    isDualHomed,
    preload,
    entry,
  } = options
  const controllerArgs = ['--ml-secret-name', KEY_SECRET]
  const { site, parts } = await buildControlPlane(stack, { controllerArgs })
  const serving = isDualHomed ? await site.net.addLan('serving') : site.lan
  const place = { net: site.net, lan: serving }
  const netns = await addMachine(place, 'visitor', [`${ROUTER.address}/24`, `${VISITOR6}/64`])
  const visitor = stack.use(await openVisitor({ netns, ...(everyMs ? { everyMs } : {}) }))
  const keyDir = join(site.dir, 'ml_secret_key')
  await mkdir(keyDir)
  const nodes: Layer2Node[] = []
  for (const name of names) {
    const node = await addNode(site, {
      name,
      keyDir,
      serving,
      preload,
      entry,
      hasFrr: frr.includes(name),
    })
    node.speaker.setFlags(...speakerFlags)
    nodes.push(node)
  }
  return new Layer2Cluster(parts, { site, serving, visitor, nodes, keyDir })
}

interface NodeParts {
  readonly name: NodeName
  readonly keyDir: string
  /** The LAN in which layer 2 answers. */
  readonly serving: Lan
  readonly preload: string | undefined
  readonly entry: string | undefined
  readonly hasFrr: boolean
}

async function addNode(
  site: Site,
  { name, keyDir, serving, preload, entry, hasFrr }: NodeParts,
): Promise<Layer2Node> {
  const { startOf, stack } = site
  const address = addressOfNode(name)
  const dir = join(site.dir, name)
  await mkdir(dir)
  const netns = await addMachine(site, name, [`${address}/24`])
  const card = servingCard(serving, site)
  if (card === 'eth1') await site.net.attach(serving, netns, { ifname: card })
  const frr = hasFrr ? stack.use(await startFrr({ netns, dir })) : undefined
  if (!frr) await Promise.all(['run', 'etc'].map((part) => mkdir(join(dir, part))))
  const start = await startOf(name)
  const paths = ['--frr-run-dir', join(dir, 'run'), '--frr-config-dir', join(dir, 'etc')]
  const gossip = ['--ml-bindaddr', address, '--ml-labels', 'app=metallb,component=speaker']
  const own = ['--node-name', name, '--pod-name', podName(name)]
  const args = [...start.args, ...own, ...paths, ...gossip, '--ml-secret-key-path', keyDir]
  const speaker = new Component({ netns, dir, name: 'speaker', ...start, args, preload, entry })
  stack.defer(() => speaker.end())
  return { name, netns, speaker, frr, paths, mac: macOf(netns.name, card) }
}

const servingCard = (serving: Lan, { lan }: Site) => (serving === lan ? 'eth0' : 'eth1')

interface Layer2Parts {
  readonly site: Site
  readonly serving: Lan
  readonly visitor: Visitor
  readonly nodes: readonly Layer2Node[]
  readonly keyDir: string
}

export class Layer2Cluster extends ControlPlane {
  readonly visitor: Visitor
  readonly nodes: readonly Layer2Node[]
  readonly #site: Site
  readonly #serving: Lan
  readonly #keyDir: string

  constructor(parts: Parts, { site, serving, visitor, nodes, keyDir }: Layer2Parts) {
    super(parts)
    this.visitor = visitor
    this.nodes = nodes
    this.#site = site
    this.#serving = serving
    this.#keyDir = keyDir
  }

  get names(): readonly NodeName[] {
    return this.nodes.map(({ name }) => name)
  }

  node(name: NodeName): Layer2Node {
    const found = this.nodes.find((node) => node.name === name)
    assert(found, `there is no node ${name}`)
    return found
  }

  async start(): Promise<void> {
    await this.install()
    const machine = (node: NodeName) => ({
      node,
      nodeAddress: addressOfNode(node),
      nodeAsn: NODE_ASN,
      ...ROUTER,
    })
    await this.applyWithStatus(this.names.map((node) => nodeText(machine(node))).join(''))
    await this.applyWithStatus(this.names.map((name) => podText(name)).join(''))
    await this.apply(
      poolText('all', `"${POOL4}", "${POOL6}"`) + layer2Text('all', this.#advertisement()),
    )
    await this.controller.start()
    await this.#mountKey()
    for (const { speaker } of this.nodes) await speaker.start()
  }

  #advertisement(): object {
    const card = servingCard(this.#serving, this.#site)
    return card === 'eth1' ? { interfaces: [card] } : {}
  }

  /** Waits for the Secret with the gossip key and writes its file. A kubelet also starts no speaker before that. */
  async #mountKey(): Promise<void> {
    const key = async () => {
      const path = `/api/v1/namespaces/${NAMESPACE}/secrets/${KEY_SECRET}`
      const { data } = await this.client.request<{ data: { secretkey: string } }>({ path })
      return Buffer.from(data.secretkey, 'base64')
    }
    const found = await until('the controller makes the key', key, PATIENCE)
    await writeFile(join(this.#keyDir, 'secretkey'), found, { mode: 0o600 })
  }

  /** Makes more machines and links, which end with the cluster. */
  get net(): Net {
    return this.#site.net
  }

  /** The switch of the LAN in which layer 2 answers. */
  get lan(): Lan {
    return this.#serving
  }

  /** Adds a machine to that LAN. The addresses have a prefix length. */
  addMachine(name: string, addresses: readonly string[]): Promise<Netns> {
    return addMachine({ net: this.#site.net, lan: this.#serving }, name, addresses)
  }

  /** Adds a second client machine, for questions that must not disturb the first one. */
  async addVisitor(name: string, address: string, everyMs?: number): Promise<Visitor> {
    const netns = await this.addMachine(name, [`${address}/24`])
    return this.#site.stack.use(await openVisitor({ netns, everyMs }))
  }

  /**
   * Runs a program for Node.js on each node, with the node's name in the variable NODE. The kernels accept packets for the
   * IPv4 pool, as kube-proxy makes them do, and do not answer ARP for it.
   */
  async serveOnNodes(program: string): Promise<void> {
    for (const { name, netns } of this.nodes) {
      await netns.sysctl({ 'ipv4/conf/all/arp_ignore': 1, 'ipv4/conf/all/arp_announce': 2 })
      await netns.ip(`route add local ${POOL4} dev lo`)
      const [file = '', ...args] = netns.command([process.execPath, '-e', program])
      const child = execa(file, args, { env: { NODE: name }, reject: false, stderr: 'inherit' })
      this.#site.stack.defer(async () => {
        child.kill()
        await child
      })
    }
  }

  plug = (node: NodeName) => this.#site.lan.plug(this.node(node).netns)
  unplug = (node: NodeName) => this.#site.lan.unplug(this.node(node).netns)
  /** The same for the second interface of a dual-homed node. */
  plugServing = (node: NodeName) => this.#serving.plug(this.node(node).netns, 'eth1')
  unplugServing = (node: NodeName) => this.#serving.unplug(this.node(node).netns, 'eth1')

  /** Waits until this node, and no other, answers for the address. */
  async answeredBy(address: string, node: NodeName): Promise<void> {
    await eventually(async () => {
      const mark = this.visitor.capture.mark()
      // A second owner may miss one question, but not five.
      for (let round = 0; round < ROUNDS; round++) await this.visitor.reaches(address)
      assert.deepEqual(this.#answering(address, mark), [node], `who answers for ${address}`)
    }, PATIENCE.timeoutMs)
  }

  /**
   * Waits until the speakers have lines to each other, or have heard each other's heartbeats. An owner answers earlier,
   * but the fast detector does not accuse a member before its first sign of life.
   */
  async heardByAll(): Promise<void> {
    const hearsOthers = async ({ name, netns }: Layer2Node) => {
      const read = async (series: RegExp) =>
        Number(series.exec(await fetchIn(netns, '/metrics'))?.[1])
      const received = () => read(/^ferrule_gossip_packets_total\{direction="received"\} (\d+)/m)
      const wanted = (await received()) + HEARTBEATS
      const hears = async () =>
        (await read(/^ferrule_gossip_lines (\d+)/m)) === 2 || (await received()) >= wanted
      await until(`${name} hears its two neighbors`, hears, PATIENCE)
    }
    await Promise.all(this.nodes.map(hearsOthers))
  }

  /**
   * Waits until no node answers for the address. `fences` has one address of each node. A node answers questions in
   * their order, so its answer for the fence proves that it has ignored the earlier question.
   */
  async answeredByNobody(address: string, fences: readonly string[]): Promise<void> {
    await eventually(async () => {
      const mark = this.visitor.capture.mark()
      await this.visitor.asks(address)
      for (const fence of fences) await this.visitor.reaches(fence)
      assert.deepEqual(this.#answering(address, mark), [], `who answers for ${address}`)
    }, PATIENCE.timeoutMs)
  }

  /** The nodes that answered for the address after the mark. */
  #answering(address: string, mark: number): readonly string[] {
    const answers = this.visitor.capture
      .since(mark)
      .filter((frame) => frame.kind === 'answer' && frame.address === address)
    return [...new Set(answers.map(({ from }) => this.nameOf(from)))].sort()
  }

  /** The name of the node with this hardware address, or the hardware address itself if no node has it. */
  nameOf(mac: string): string {
    return this.nodes.find((node) => node.mac === mac)?.name ?? mac
  }
}
