// A cluster that moves between MetalLB and Ferrule with the commands of docs/from-metallb.md. Clients outside open new
// connections to a BGP Service and to a layer 2 Service all the time. Checks what must hold after every step.

import assert from 'node:assert/strict'
import type { Step } from '../../support/docs/migration-steps.ts'
import type { Names } from '../../support/docs/run.ts'
import { eventually } from '../../support/harness/eventually.ts'
import { assertWithinLimit } from '../../support/harness/limit.ts'
import type { StepContext } from '../../support/harness/story.ts'
import { ADVERTISEMENTS } from './advertisements.ts'
import type { Cluster } from './cluster.ts'
import { Customer, LOST_AT_MOST } from './customer.ts'
import type { FollowedPage } from './followed-page.ts'
import { addressesOf, NODES, type NodeName, ROUTER } from './network.ts'
import { outagesOf, type SessionChange } from './router-log.ts'
import { webText } from './web.ts'

export const PAGE = 'docs/from-metallb.md'
const BGP = '198.51.100.10'
const LAYER2 = '192.0.2.210'
const NODE_PORT = 30080
const CLIENTS = {
  BGP: `http://${BGP}/`,
  'layer 2': `http://${LAYER2}/`,
  /** Needs neither MetalLB nor Ferrule. If these connections fail too, the fault is that of the cluster. */
  'node port': `http://${addressesOf('n1').v4}:${NODE_PORT}/`,
} as const

export interface MigrationOptions {
  readonly cluster: Cluster
  readonly page: FollowedPage
  /** Selects the Pods that announce addresses. */
  readonly pods: string
  /** Waits for more that must hold after every step. */
  readonly settled?: () => Promise<void>
}

export class Migration implements AsyncDisposable {
  readonly #options: MigrationOptions
  readonly #customer: Customer

  /** Creates the objects of a user of MetalLB, and returns when all clients are served. */
  static async open(options: MigrationOptions): Promise<Migration> {
    const { server, images, router, client } = options.cluster
    // The webhook answers a moment after its Pod is ready.
    await eventually(() => server.apply(OBJECTS))
    await server.apply(webText(images.ferrule, NODES.length))
    await router.routes(`${BGP}/32`, NODES)
    const customer = new Customer(client, Object.values(CLIENTS), 50)
    const migration = new Migration(options, customer)
    await migration.#served()
    return migration
  }

  private constructor(options: MigrationOptions, customer: Customer) {
    this.#options = options
    this.#customer = customer
  }

  /** Follows a part of the page, and checks what clients and the router noticed. */
  async step(t: StepContext, { section, blocks }: Step, node: NodeName = 'n1'): Promise<void> {
    const { cluster, page } = this.#options
    const begin = Date.now()
    await page.follow(section, { blocks, names: namesOf(node) })
    await cluster.router.routes(`${BGP}/32`, NODES)
    await this.#served()
    await this.#options.settled?.()
    for (const [name, url] of Object.entries(CLIENTS)) {
      const { tried, failed } = this.#customer.since(begin, url)
      const what = `${section}: ${name}, failed of ${tried}`
      assertWithinLimit(t, { what, value: failed, limit: LOST_AT_MOST, unit: 'connections' })
    }
    const ingress = 'jsonpath={.items[*].status.loadBalancer.ingress[*].ip}'
    const addresses = await cluster.server.kubectl('get', 'services', '-o', ingress)
    assert.equal(addresses, `${BGP} ${LAYER2}`)
    assertOneAtATime(await cluster.router.sessionChanges())
  }

  /** Follows a part that starts no Pod with sessions again. */
  async quietStep(t: StepContext, step: Step): Promise<void> {
    const before = await this.#pods()
    await this.step(t, step)
    assert.equal(await this.#pods(), before)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#customer[Symbol.asyncDispose]()
  }

  async #served(): Promise<void> {
    for (const url of Object.values(CLIENTS)) await this.#customer.served(url)
  }

  async #pods(): Promise<string> {
    const { cluster, pods } = this.#options
    return await cluster.server.kubectl(
      ...['get', 'pods', '-n', 'metallb-system', '-l', pods, '--sort-by=.metadata.name'],
      ...['-o', 'jsonpath={.items[*].metadata.uid}'],
    )
  }
}

const POD = 'kubectl get pods -n metallb-system -l component=speaker -o name --field-selector'

/** The page's placeholders for a node and its speaker. */
const namesOf = (node: NodeName): Names => [
  [/\bNODE\b/g, node],
  [/\bPOD\b/g, `$(${POD} spec.nodeName=${node})`],
]

/** Fails if two nodes had no session with the router at the same time. */
function assertOneAtATime(changes: readonly SessionChange[]): void {
  const outages = outagesOf(changes)
  for (const [index, { from }] of outages.slice(1).entries()) {
    const before = outages[index]!
    assert.ok(before.from + before.ms < from, 'two sessions were down at the same time')
  }
}

/** The objects of a user of MetalLB: pools, a peer, advertisements, and two Services. */
const OBJECTS = `
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: bgp, namespace: metallb-system }
spec: { addresses: [${BGP}-198.51.100.99] }
---
apiVersion: metallb.io/v1beta1
kind: IPAddressPool
metadata: { name: lan, namespace: metallb-system }
spec: { addresses: [${LAYER2}-192.0.2.220], autoAssign: false }
---
apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router, namespace: metallb-system }
spec: { myASN: 64513, peerASN: 64512, peerAddress: ${ROUTER.v4} }
---
${ADVERTISEMENTS}---
apiVersion: v1
kind: Service
metadata: { name: bgp, namespace: default }
spec: { type: LoadBalancer, selector: { app: web }, ports: [{ port: 80, targetPort: 8080, nodePort: ${NODE_PORT} }] }
---
apiVersion: v1
kind: Service
metadata: { name: lan, namespace: default, annotations: { metallb.io/address-pool: lan } }
spec: { type: LoadBalancer, selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] }
`
