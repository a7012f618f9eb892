// The cluster of one tool: two kubelets, an application, and a folder with both charts. Its checks ask a client and the router.
import assert from 'node:assert/strict'
import type { V1Pod } from '@kubernetes/client-node'
import { stringify } from 'yaml'
import {
  helm4Program,
  programPath,
  skipWithoutConda,
  skipWithoutHelm,
} from '../../../kube/support/programs.ts'
import { eventually } from '../../../support/harness/eventually.ts'
import { metallbChart } from '../../../support/metallb/chart.ts'
import { ROOT, read } from '../../../support/repository/source.ts'
import { type Cluster, openCluster, skipWithoutNodes } from '../../support/cluster.ts'
import { Customer } from '../../support/customer.ts'
import { FollowedPage } from '../../support/followed-page.ts'
import { webText } from '../../support/web.ts'
import { INSTALL_PAGE, NAMESPACE } from './tool.ts'

export const TWO_NODES = ['n1', 'n2'] as const
export const SERVED_CLASS = 'example.com/lan'
/** Instead of the chart's 30 s, which would double the time of a drill. */
const MIN_READY_SECONDS = 10
const SPEAKER_TEMPLATE = 'charts/ferrule/templates/speaker/daemon-set.yaml'

export const skipWithoutTools = async (): Promise<string | false> =>
  (await skipWithoutNodes()) || (await skipWithoutHelm()) || (await skipWithoutConda())

/** The site ends with the stack. Its nodes have Ferrule's images with the tags `dev` and `v2`. */
export async function openToolSite(
  stack: AsyncDisposableStack,
  helmVersion: 3 | 4,
): Promise<ToolSite> {
  const helm = await (helmVersion === 3 ? programPath('helm') : helm4Program())
  const tags = [{ ferrule: 'ferrule:v2', frr: 'ferrule-frr:v2' }]
  const cluster = stack.use(await openCluster({ nodes: TWO_NODES, tags }))
  await cluster.server.apply(webText(cluster.images.ferrule, 1))
  const shell = stack.use(await FollowedPage.open(INSTALL_PAGE, cluster, { helm }))
  await shell.run(`unlink charts && cp -r '${ROOT}/charts' charts`)
  shell.write(
    SPEAKER_TEMPLATE,
    read(SPEAKER_TEMPLATE).replace(/(?<=minReadySeconds: )\d+/, String(MIN_READY_SECONDS)),
  )
  for (const [path, text] of Object.entries(metallbChart()))
    shell.write(`charts/metallb/${path}`, text)
  const site = new ToolSite(cluster, shell)
  stack.defer(() => site.stopClients())
  return site
}

export const loadBalancerText = (name: string, pool: string): string =>
  stringify({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, annotations: { 'metallb.io/address-pool': pool } },
    spec: {
      type: 'LoadBalancer',
      loadBalancerClass: SERVED_CLASS,
      selector: { app: 'web' },
      ports: [{ port: 80, targetPort: 8080 }],
    },
  })

interface VisitedService {
  readonly address: string
  readonly isRouted: boolean
  readonly customer: Customer
}

export class ToolSite {
  readonly cluster: Cluster
  readonly shell: FollowedPage
  readonly #services: VisitedService[] = []

  constructor(cluster: Cluster, shell: FollowedPage) {
    this.cluster = cluster
    this.shell = shell
  }

  kubectl(...args: string[]): Promise<string> {
    return this.cluster.server.kubectl(...args, '-n', NAMESPACE)
  }

  async list<Item>(...args: string[]): Promise<Item[]> {
    return JSON.parse(await this.kubectl('get', ...args, '-o', 'json')).items
  }

  /** Creates a Service, which a client visits from now on. Returns its address after the first answer. */
  async serve(name: string, pool: 'lan' | 'routed'): Promise<string> {
    const { server, client, neighbor } = this.cluster
    await server.apply(loadBalancerText(name, pool))
    const ip = 'jsonpath={.status.loadBalancer.ingress[0].ip}'
    await server.kubectl('wait', `service/${name}`, `--for=${ip}`, '--timeout=120s')
    const address = await server.kubectl('get', 'service', name, '-o', ip)
    const isRouted = pool === 'routed'
    const customer = new Customer(isRouted ? client : neighbor, `http://${address}/`, 200)
    this.#services.push({ address, isRouted, customer })
    await customer.served()
    return address
  }

  /** Each Service answers at its first address: after a new ARP request, or with a route over both nodes. */
  async assertServes(): Promise<void> {
    for (const { address, isRouted, customer } of this.#services) {
      if (isRouted) await this.cluster.router.routes(`${address}/32`, TWO_NODES)
      else await this.cluster.neighbor.exec(['ip', 'neighbour', 'flush', 'to', address])
      assert.match(await customer.served(), /^web-/)
    }
  }

  /** Counts the connections during a change, to the Services that existed before it. */
  async connectionsDuring(
    change: () => Promise<unknown>,
  ): Promise<{ tried: number; failed: number }> {
    const customers = this.#services.map(({ customer }) => customer)
    const begin = Date.now()
    await change()
    const visits = customers.flatMap(({ visits }) => visits).filter(({ at }) => at >= begin)
    return { tried: visits.length, failed: visits.filter(({ failed }) => failed).length }
  }

  async stopClients(): Promise<void> {
    for (const { customer } of this.#services.splice(0)) await customer[Symbol.asyncDispose]()
  }

  async rolledOut(): Promise<void> {
    for (const kind of ['deployment', 'daemonset']) {
      await this.kubectl('rollout', 'status', kind, '--timeout=240s')
    }
  }

  /** Waits until only Pods with these images are left, and the next rollout would count the speakers as available. */
  async runs(image: RegExp): Promise<void> {
    await this.rolledOut()
    await eventually(async () => {
      const pods = await this.list<V1Pod>('pods', '-l', 'app.kubernetes.io/component')
      for (const container of pods.flatMap(({ spec }) => spec!.containers))
        assert.match(container.image!, image)
      const speakers = pods.filter(({ spec }) => spec!.hostNetwork)
      assert.equal(speakers.length, TWO_NODES.length)
      for (const { status } of speakers) {
        const ready = status!.conditions!.find(({ type }) => type === 'Ready')!
        assert.ok(
          Date.now() - Date.parse(String(ready.lastTransitionTime)) > MIN_READY_SECONDS * 1000,
        )
      }
    })
  }

  /** The summaries of all ConfigurationStates that are `Invalid`, with their names. */
  invalidStates(): Promise<string> {
    const lines =
      '{range .items[?(@.status.result=="Invalid")]}{.metadata.name}: {.status.errorSummary}{"\\n"}{end}'
    return this.kubectl('get', 'configurationstates', '-o', `jsonpath=${lines}`)
  }
}
