// Drill: migration. Moves a cluster from MetalLB's Helm chart to Ferrule and back, line by line as docs/from-metallb.md
// describes it. The chart's frr-k8s runs FRRConfigurations of a user: the nodes learn a route on MetalLB's session, and
// each announces the subnet of its Pods.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { type Helm, openHelm } from '../kube/support/helm.ts'
import { CHART, type Step } from '../support/docs/migration-steps.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { type StepContext, story } from '../support/harness/story.ts'
import { skipWithoutCheckout } from '../support/metallb/checkout.ts'
import { type Cluster, openCluster, skipWithoutNodes } from './support/cluster.ts'
import { Customer } from './support/customer.ts'
import { FollowedPage } from './support/followed-page.ts'
import { provideMetallbChart } from './support/metallb.ts'
import { Migration, PAGE } from './support/migration.ts'
import {
  addressesOf,
  NODES,
  type NodeName,
  numberOf,
  podSubnets,
  ROUTER,
} from './support/network.ts'
import { figuresOfReplacement } from './support/replacement.ts'
import { RouteWatch } from './support/route-watch.ts'
import { outagesOf } from './support/router-log.ts'

/** The network of the clients. The nodes also have a default route, so they reach it without this route. */
const LEARNED = '203.0.113.0/24'
const SYSTEM = ['-n', 'metallb-system']

suite('from MetalLB’s chart with frr-k8s to Ferrule and back, under traffic', {
  skip: skipWithoutCheckout('METALLB_SOURCE', 'FRR_K8S_SOURCE') || (await skipWithoutNodes()),
}, () => {
  const folder = temporaryFolder()
  const stack = new AsyncDisposableStack()
  const watches = new Map<NodeName, RouteWatch>()
  /** Visits a Pod of each node, at the Pod's own address. */
  let visitor: Customer
  /** By the URL of each Pod: its node. */
  let pods: ReadonlyMap<string, NodeName>
  let cluster: Cluster
  let helm: Helm
  let migration: Migration

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    stack.use(folder)
    cluster = stack.use(await openCluster())
    await announceToNodes(cluster)
    const chart = await provideMetallbChart(cluster)
    helm = await openHelm(folder.dir, (await cluster.server.access()).kubeconfig)
    const wait = ['--create-namespace', '--wait', '--timeout=5m']
    await helm.run(['install', 'metallb', chart, ...SYSTEM, ...wait])
    const page = stack.use(await FollowedPage.open(PAGE, cluster, { helm: helm.program }))
    await eventually(
      () => cluster.server.apply(NODES.map(podNetwork).join('') + RETURN_PATHS),
      60_000,
    )
    const announcing = 'app.kubernetes.io/component in (speaker,frr-k8s)'
    migration = stack.use(await Migration.open({ cluster, page, pods: announcing, settled }))
    pods = await findPods()
    visitor = stack.use(new Customer(cluster.client, [...pods.keys()], 100))
    for (const node of NODES) {
      watches.set(node, stack.use(new RouteWatch(cluster.nodes[node].netns, LEARNED)))
    }
  })
  after(() => stack.disposeAsync())

  async function findPods(): Promise<Map<string, NodeName>> {
    const found = await cluster.server.kubectl('get', 'pods', '-l', 'app=web', '-o', 'json')
    const items: { spec: { nodeName: NodeName }; status: { podIP: string } }[] =
      JSON.parse(found).items
    return new Map(items.map(({ spec, status }) => [`http://${status.podIP}:8080/`, spec.nodeName]))
  }

  /** Waits until every node has learned the route, and the router has that of its Pods. */
  async function settled(): Promise<void> {
    for (const node of NODES) {
      const learned = ['ip', 'route', 'show', LEARNED, 'proto', 'bgp']
      await eventually(async () => {
        assert.match(await cluster.nodes[node].netns.exec(learned), / via 192\.0\.2\.1 /)
      })
      await cluster.router.routes(podSubnets(numberOf(node)).v4, [node])
    }
  }

  async function move(t: StepContext, which: Step, node: NodeName): Promise<void> {
    const begin = Date.now()
    await migration.step(t, which, node)
    for (const url of visitor.urls) await visitor.served(url)
    const outages = outagesOf(await cluster.router.sessionChanges()).filter(
      ({ peer, from }) => peer === addressesOf(node).v4 && from >= begin,
    )
    const losses = [
      ...[...watches].map(([at, watch]) => ({
        node: at,
        what: `no route to ${LEARNED}`,
        ms: watch.missingSince(begin),
      })),
      ...[...pods].map(([url, at]) => ({
        node: at,
        what: `no answer from ${url}`,
        ms: visitor.since(begin, url).longestGapMs,
      })),
    ]
    for (const figure of figuresOfReplacement({ node, outages, losses }))
      assertWithinLimit(t, figure)
  }

  step('before the move, Ferrule accepts the objects', (t) => migration.quietStep(t, CHART.check))

  step('the CRDs and the controller change, and frr-k8s goes on', async (t) => {
    await migration.quietStep(t, CHART.crds)
    await migration.quietStep(t, CHART.controller)
    await migration.quietStep(t, CHART.speakers)
  })

  step('n1 changes to Ferrule', (t) => moveNode(t, 'n1'))

  step('all nodes announce a new Service while MetalLB serves some of them', async () => {
    await cluster.server.apply(LATE)
    const ip = 'jsonpath={.status.loadBalancer.ingress[0].ip}'
    const address = await eventually(async () => {
      const found = await cluster.server.kubectl('get', 'service', 'late', '-o', ip)
      assert.notEqual(found, '')
      return found
    })
    await cluster.router.routes(`${address}/32`, NODES)
    await cluster.server.kubectl('delete', 'service', 'late')
    await cluster.router.routes(`${address}/32`, [])
  })

  step('n2 changes to Ferrule', (t) => moveNode(t, 'n2'))
  step('n3 changes to Ferrule', (t) => moveNode(t, 'n3'))

  const moveNode = (t: StepContext, node: NodeName) => move(t, CHART.node, node)

  step('MetalLB’s controller returns, and Ferrule’s speakers go on', (t) =>
    migration.quietStep(t, CHART.controllerBack),
  )

  for (const node of NODES) {
    step(`${node} changes back to MetalLB`, (t) => move(t, CHART.nodeBack, node))
  }

  step('the rest of Ferrule is removed, and frr-k8s goes on', async (t) => {
    await migration.quietStep(t, CHART.removeFerrule)
    await migration.quietStep(t, CHART.removeCrds)
  })
})

/** Lets the router announce the network of its clients to the nodes, and accept their Pods' subnets. */
async function announceToNodes({ router }: Cluster): Promise<void> {
  const lines = [
    'ip prefix-list SERVICES seq 20 permit 10.244.0.0/16 ge 24 le 24',
    `ip prefix-list CLIENTS seq 10 permit ${LEARNED}`,
    'route-map TO-NODES permit 5',
    'match ip address prefix-list CLIENTS',
    'exit',
    'router bgp 64512',
    'address-family ipv4 unicast',
    `network ${LEARNED}`,
  ]
  await router.vtysh('configure terminal', ...lines)
}

const frrConfiguration = (name: string, spec: object): string => `---
${JSON.stringify({
  apiVersion: 'frrk8s.metallb.io/v1beta1',
  kind: 'FRRConfiguration',
  metadata: { name, namespace: 'metallb-system' },
  spec,
})}
`

const RETURN_PATHS = frrConfiguration('return-paths', {
  bgp: {
    routers: [
      {
        asn: 64513,
        neighbors: [
          {
            address: ROUTER.v4,
            asn: 64512,
            toReceive: { allowed: { prefixes: [{ prefix: LEARNED }] } },
          },
        ],
      },
    ],
  },
})

function podNetwork(node: NodeName): string {
  const prefixes = [podSubnets(numberOf(node)).v4]
  const router = { address: ROUTER.v4, asn: 64512, toAdvertise: { allowed: { prefixes } } }
  return frrConfiguration(`pods-${node}`, {
    nodeSelector: { matchLabels: { 'kubernetes.io/hostname': node } },
    bgp: { routers: [{ asn: 64513, prefixes, neighbors: [router] }] },
  })
}

const LATE = `
apiVersion: v1
kind: Service
metadata: { name: late, namespace: default }
spec: { type: LoadBalancer, selector: { app: web }, ports: [{ port: 80, targetPort: 8080 }] }
`
