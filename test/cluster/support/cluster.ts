// A BGP cluster on one machine: an API server, a controller, three nodes with FRR and a speaker each, and a router that
// records all updates. They are processes in network namespaces on one LAN.

import assert from 'node:assert/strict'
import { until } from '../../../tools/lab/until.ts'
import type { Announced } from '../../support/lab/bgp-update.ts'
import { Hearing } from '../../support/lab/hearing.ts'
import { nodeText } from '../../support/objects/many-services.ts'
import { buildSite, type SiteNode } from '../../support/site/site.ts'
import {
  addControlPlane,
  type ClusterOptions,
  ControlPlane,
  PATIENCE,
  type Parts,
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

export interface BgpNode extends SiteNode {
  readonly name: NodeName
  /** The routes that the router receives from this node. */
  hearing: Hearing
}

interface BgpClusterOptions extends ClusterOptions {
  /** YAML of the objects that users write before Services. Default: a pool, an advertisement and a peer. */
  readonly configuration?: string
}

/** Resolves when everything runs and every node has its session with the router. */
export const openCluster = (options: BgpClusterOptions = {}): Promise<Cluster> =>
  buildSite(undefined, async (site) => {
    const { configuration = poolText() + advertisementText() + peerText() } = options
    const parts = await addControlPlane(site, options)
    const router = await site.addMachine('router', [`${ROUTER.address}/24`])
    const witness = await site.startWitness({ netns: router, asn: ROUTER.asn })
    const nodes: BgpNode[] = []
    for (const name of NAMES) {
      const address = addressOfNode(name)
      const netns = await site.addMachine(name, [`${address}/24`])
      const node = await site.addNode(netns, await parts.roleOf(name))
      nodes.push({ ...node, name, hearing: new Hearing(witness, address) })
    }
    const cluster = new Cluster(parts, nodes)
    await cluster.start(configuration)
    return cluster
  })

export class Cluster extends ControlPlane {
  readonly nodes: readonly BgpNode[]

  constructor(parts: Omit<Parts, 'roleOf'>, nodes: readonly BgpNode[]) {
    super(parts)
    this.nodes = nodes
  }

  async start(configuration: string): Promise<void> {
    await this.install()
    for (const node of this.nodes) await this.addNode(node)
    await this.apply(configuration)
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
