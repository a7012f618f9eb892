// A cluster that announces on layer 2: three or five nodes with a speaker each, and a client machine on the same LAN
// that asks who has an address. The speakers gossip. Only some nodes run FRR, because layer 2 must work without it.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { replaceFile } from '../../../src/tasks/replace-file.ts'
import type { LabFrr } from '../../../tools/lab/frr.ts'
import { type Lan, macOf, type Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { nodeText } from '../../support/objects/many-services.ts'
import type { Component } from '../../support/site/component-process.ts'
import { buildSite, frrFlagsOf } from '../../support/site/site.ts'
import {
  addControlPlane,
  type ClusterOptions,
  ControlPlane,
  fetchIn,
  PATIENCE,
  type Parts,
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
const KEY_DIR = 'ml_secret_key'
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

export interface Layer2ClusterOptions extends Pick<ClusterOptions, 'controllerArgs'> {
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
export const openLayer2Cluster = (options: Layer2ClusterOptions = {}): Promise<Layer2Cluster> =>
  buildSite(undefined, async (site) => {
    const { names = NAMES, speakerFlags = [], everyMs, isDualHomed, preload, entry } = options
    const controllerArgs = ['--ml-secret-name', KEY_SECRET, ...(options.controllerArgs ?? [])]
    const parts = await addControlPlane(site, { controllerArgs })
    const serving = isDualHomed
      ? { lan: 'serving', ifname: 'eth1' }
      : { lan: 'lan', ifname: 'eth0' }
    const addresses = [`${ROUTER.address}/24`, `${VISITOR6}/64`]
    const asking = await site.addMachine('visitor', addresses, { lan: serving.lan })
    const visitor = site.use(await openVisitor({ netns: asking, everyMs }))
    const nodes: Layer2Node[] = []
    for (const name of names) {
      const netns = await site.addMachine(name, [`${addressOfNode(name)}/24`])
      if (isDualHomed) await site.attach(netns, [], serving)
      const frr = options.frr?.includes(name) ? await site.startFrr(netns) : undefined
      const role = await parts.roleOf(name, [
        `--pod-name=${podName(name)}`,
        `--ml-bindaddr=${addressOfNode(name)}`,
        '--ml-labels=app=metallb,component=speaker',
        `--ml-secret-key-path=${site.makeDir(KEY_DIR)}`,
      ])
      const speaker = site.addSpeaker(netns, { ...role, preload, entry })
      speaker.setFlags(...speakerFlags)
      const paths = frrFlagsOf(site.frrPathsOf(netns))
      nodes.push({ name, netns, speaker, frr, paths, mac: macOf(name, serving.ifname) })
    }
    const cluster = new Layer2Cluster(parts, { lan: await site.lan(serving.lan), visitor, nodes })
    await cluster.start(isDualHomed ? { interfaces: [serving.ifname] } : {})
    return cluster
  })

export class Layer2Cluster extends ControlPlane {
  readonly visitor: Visitor
  readonly nodes: readonly Layer2Node[]
  /** The switch of the LAN in which layer 2 answers. */
  readonly lan: Lan

  constructor(
    parts: Parts,
    { lan, visitor, nodes }: Pick<Layer2Cluster, 'lan' | 'visitor' | 'nodes'>,
  ) {
    super(parts)
    this.visitor = visitor
    this.nodes = nodes
    this.lan = lan
  }

  get names(): readonly NodeName[] {
    return this.nodes.map(({ name }) => name)
  }

  node(name: NodeName): Layer2Node {
    const found = this.nodes.find((node) => node.name === name)
    assert(found, `there is no node ${name}`)
    return found
  }

  async start(advertisement: object): Promise<void> {
    await this.install()
    const machine = (node: NodeName) => ({
      node,
      nodeAddress: addressOfNode(node),
      nodeAsn: NODE_ASN,
      ...ROUTER,
    })
    await this.applyWithStatus(this.names.map((node) => nodeText(machine(node))).join(''))
    await this.applyWithStatus(this.names.map((name) => podText(name)).join(''))
    await this.apply(poolText('all', `"${POOL4}", "${POOL6}"`) + layer2Text('all', advertisement))
    await this.controller.start()
    await this.mountKey()
    for (const { speaker } of this.nodes) await speaker.start()
  }

  /**
   * Waits for the Secret with the gossip key, writes its files, and returns the key. A kubelet also starts no speaker
   * before that. By default, all speakers read the folder.
   */
  async mountKey(dir = this.site.makeDir(KEY_DIR)): Promise<string> {
    const path = `/api/v1/namespaces/${NAMESPACE}/secrets/${KEY_SECRET}`
    const secret = () => this.client.request<{ data: Record<string, string> }>({ path })
    const { data } = await until('the controller makes the key', secret, PATIENCE)
    // Speakers must never see the new key without the previous one.
    const { secretkey = '', ...others } = data
    for (const [name, text] of Object.entries({ ...others, secretkey })) {
      await replaceFile(join(dir, name), Buffer.from(text, 'base64'), { mode: 0o600 })
    }
    return secretkey
  }

  /** Adds a machine to the LAN in which layer 2 answers. The addresses have a prefix length. */
  addMachine(name: string, addresses: readonly string[]): Promise<Netns> {
    return this.site.addMachine(name, addresses, { lan: this.lan.name })
  }

  /** Adds a second client machine, for questions that must not disturb the first one. */
  async addVisitor(name: string, address: string, everyMs?: number): Promise<Visitor> {
    const netns = await this.addMachine(name, [`${address}/24`])
    return this.site.use(await openVisitor({ netns, everyMs }))
  }

  /**
   * Runs a program for Node.js on each node, with the node's name in the variable NODE. The kernels accept packets for the
   * IPv4 pool, as kube-proxy makes them do, and do not answer ARP for it.
   */
  async serveOnNodes(program: string): Promise<void> {
    for (const { name, netns } of this.nodes) {
      await netns.sysctl({ 'ipv4/conf/all/arp_ignore': 1, 'ipv4/conf/all/arp_announce': 2 })
      await netns.ip(`route add local ${POOL4} dev lo`)
      await this.site.startProgram(netns, `served-${name}`, [
        'env',
        `NODE=${name}`,
        process.execPath,
        '-e',
        program,
      ])
    }
  }

  plug = (node: NodeName) => this.site.net.lan('lan').plug(this.node(node).netns)
  unplug = (node: NodeName) => this.site.net.lan('lan').unplug(this.node(node).netns)
  /** The same for the second interface of a dual-homed node. */
  plugServing = (node: NodeName) => this.lan.plug(this.node(node).netns, 'eth1')
  unplugServing = (node: NodeName) => this.lan.unplug(this.node(node).netns, 'eth1')

  async whoAnswers(address: string): Promise<readonly string[]> {
    const mark = this.visitor.capture.mark()
    // A second owner may miss one question, but not five.
    for (let round = 0; round < ROUNDS; round++) await this.visitor.reaches(address)
    return this.#answering(address, mark)
  }

  /** Waits until this node, and no other, answers for the address. */
  async answeredBy(address: string, node: NodeName): Promise<void> {
    await eventually(async () => {
      assert.deepEqual(await this.whoAnswers(address), [node], `who answers for ${address}`)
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
