// A BGP cluster on one machine: an API server, a controller, three nodes with FRR and a speaker each, and a router that
// records all updates. They are processes in network namespaces on one LAN.
import assert from 'node:assert/strict'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { type LabFrr, startFrr } from '../../../tools/lab/frr.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import type { Announced } from '../../support/lab/bgp-update.ts'
import { Hearing } from '../../support/lab/hearing.ts'
import { startWitness, type Witness } from '../../support/lab/witness.ts'
import { nodeText } from '../../support/objects/many-services.ts'
import { Component } from '../../support/site/component-process.ts'
import {
  addMachine,
  buildAndStart,
  buildControlPlane,
  type ClusterOptions,
  ControlPlane,
  PATIENCE,
  type Parts,
  type Site,
} from './control-plane.ts'
import {
  addressOfNode,
  advertisementText,
  NAMES,
  NODE_ASN,
  type NodeName,
  peerText,
  poolText,
  ROUTER,
} from './objects.ts'

export { CONTROL_PLANE, type Shown, skipWithoutCluster } from './control-plane.ts'

export interface BgpNode {
  readonly name: NodeName
  readonly netns: Netns
  readonly frr: LabFrr
  readonly speaker: Component
  /** The routes that the router receives from this node. */
  hearing: Hearing
}

interface BgpClusterOptions extends ClusterOptions {
  /** YAML of the objects that users write before Services. Default: a pool, an advertisement and a peer. */
  readonly configuration?: string
}

/** Resolves when everything runs and every node has its session with the router. */
export async function openCluster(options: BgpClusterOptions = {}): Promise<Cluster> {
  return await buildAndStart((stack) => build(stack, options))
}

async function build(stack: AsyncDisposableStack, options: BgpClusterOptions): Promise<Cluster> {
  const { configuration = poolText() + advertisementText() + peerText() } = options
  const { site, parts } = await buildControlPlane(stack, options)
  const router = await addMachine(site, 'router', [`${ROUTER.address}/24`])
  const witness = stack.use(await startWitness({ netns: router, asn: ROUTER.asn }))
  const nodes: BgpNode[] = []
  for (const name of NAMES) nodes.push(await addNode(site, witness, name))
  return new Cluster(parts, nodes, configuration)
}

async function addNode(site: Site, witness: Witness, name: NodeName): Promise<BgpNode> {
  const { startOf, stack } = site
  const address = addressOfNode(name)
  const dir = join(site.dir, name)
  await mkdir(dir)
  const netns = await addMachine(site, name, [`${address}/24`])
  const frr = stack.use(await startFrr({ netns, dir }))
  const paths = ['--frr-run-dir', frr.runDir, '--frr-config-dir', frr.configDir]
  const start = await startOf(name)
  const args = [...start.args, '--node-name', name, ...paths]
  const speaker = new Component({ netns, dir, name: 'speaker', ...start, args })
  stack.defer(() => speaker.end())
  return { name, netns, frr, speaker, hearing: new Hearing(witness, address) }
}

export class Cluster extends ControlPlane {
  readonly nodes: readonly BgpNode[]
  readonly #configuration: string

  constructor(parts: Parts, nodes: readonly BgpNode[], configuration: string) {
    super(parts)
    this.nodes = nodes
    this.#configuration = configuration
  }

  async start(): Promise<void> {
    await this.install()
    for (const node of this.nodes) await this.addNode(node)
    await this.apply(this.#configuration)
    await this.controller.start()
    for (const { speaker } of this.nodes) await speaker.start()
    for (const { hearing } of this.nodes) await hearing.established()
  }

  /** Gives the node another address instead of its present one, as a DHCP server may. */
  async renumber(node: BgpNode, address: string): Promise<void> {
    const change = (verb: string, one: string) => `address ${verb} ${one}/24 dev eth0`
    await node.netns.ip(change('del', node.hearing.peer), change('add', address))
    node.hearing = node.hearing.from(address)
    await this.addNode(node)
  }

  /** Creates the Node object, or updates it. */
  async addNode({ name, hearing }: BgpNode): Promise<void> {
    await this.applyWithStatus(nodeText({ ...neighborOf(name), nodeAddress: hearing.peer }))
  }

  node(name: NodeName): BgpNode {
    const found = this.nodes.find((node) => node.name === name)
    assert(found, `there is no node ${name}`)
    return found
  }

  /** Waits until the router has a route to the prefix from these nodes, and from no other. */
  async announcedBy(
    prefix: string,
    from: readonly NodeName[],
    fits: (route: Announced) => boolean = () => true,
  ): Promise<void> {
    const announcing = () => this.#nodesAnnouncing(prefix, fits)
    const what = `${prefix} is announced by ${from.join(', ') || 'no node'}`
    await until(what, () => announcing() === from.join(), PATIENCE).catch((cause: unknown) => {
      throw new Error(`${prefix} is announced by ${announcing() || 'no node'}`, { cause })
    })
  }

  #nodesAnnouncing(prefix: string, fits: (route: Announced) => boolean): string {
    const announcing = this.nodes.filter(({ hearing }) => {
      const found = hearing.table.get(prefix)
      return found !== undefined && fits(found.route)
    })
    return announcing.map(({ name }) => name).join()
  }
}

const neighborOf = (node: NodeName) => ({
  node,
  nodeAddress: addressOfNode(node),
  nodeAsn: NODE_ASN,
  ...ROUTER,
})
