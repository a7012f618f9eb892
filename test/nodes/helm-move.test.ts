// Drill: install. Moves a release of MetalLB to Ferrule's chart with `helm upgrade`, and back with `helm rollback`, as
// docs/from-metallb.md describes it. Clients open new connections to all addresses meanwhile. A connection fails if it
// is rejected or reset, or has no whole answer after 3 s. The client does not try again, but TCP repeats lost packets.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import type { V1Pod } from '@kubernetes/client-node'
import { stringify } from 'yaml'
import { openHelm } from '../kube/support/helm.ts'
import { skipWithoutHelm } from '../kube/support/programs.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { type StepContext, story } from '../support/harness/story.ts'
import { metallbChart } from '../support/metallb/chart.ts'
import { type AddressWatch, watchAddresses } from './support/address-watch.ts'
import { type Cluster, openCluster, skipWithoutNodes } from './support/cluster.ts'
import { Customer } from './support/customer.ts'
import { FollowedPage } from './support/followed-page.ts'
import { provideMetallbImages } from './support/metallb.ts'
import { NODES, ROUTER } from './support/network.ts'
import { webText } from './support/web.ts'

const PAGE = 'docs/from-metallb.md'
const NAMESPACE = 'network'
const OWN = ['-n', NAMESPACE]
const CLASS = 'example.com/metallb'
const VALUES = {
  loadBalancerClass: CLASS,
  frrk8s: { enabled: false },
  speaker: { tolerations: [{ key: 'dedicated', operator: 'Exists', effect: 'NoSchedule' }] },
}
const EVERY_MS = 40
/** Ferrule's DaemonSet counts a younger Pod as unavailable, and Kubernetes replaces all such Pods at once. */
const AVAILABLE_AFTER_MS = 30_000

const METALLB_IMAGE = /^quay\.io\/metallb\//
const FERRULE_IMAGE = /^ferrule(?:-frr)?:/

/** The Services that exist before the move. None of them names its address. */
const SERVICES = [
  { name: 'first', pool: 'lan', policy: 'Cluster' },
  { name: 'second', pool: 'lan', policy: 'Cluster' },
  { name: 'local', pool: 'lan', policy: 'Local' },
  { name: 'routed', pool: 'routed', policy: 'Cluster' },
] as const

const skip = (await skipWithoutNodes()) || (await skipWithoutHelm())

suite('from MetalLB’s chart to Ferrule’s and back, under traffic', { skip }, () => {
  const stack = new AsyncDisposableStack()
  /** The address that each Service got first. */
  const addresses = new Map<string, string>()
  const customers = new Map<string, Customer>()
  let cluster: Cluster
  let page: FollowedPage
  let watch: AddressWatch

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    const folder = stack.use(temporaryFolder(metallbChart()))
    const home = stack.use(temporaryFolder())
    cluster = stack.use(await openCluster())
    const { server, images } = cluster
    await provideMetallbImages(cluster)
    await server.apply(webText(images.ferrule, NODES.length))
    await server.kubectl('rollout', 'status', 'deployment/web', '--timeout=300s')
    await server.kubectl('taint', 'node', 'n3', 'dedicated=edge:NoSchedule')
    const helm = await openHelm(home.dir, (await server.access()).kubeconfig)
    const options = [...OWN, '--create-namespace', '--values=-', '--wait', '--timeout=5m']
    await helm.run(['install', 'metallb', folder.dir, ...options], stringify(VALUES))
    // The webhook answers a moment after its Pod is ready.
    await eventually(() => server.apply(OBJECTS))
    const names = [[/\bmetallb-system\b/g, NAMESPACE]] as const
    page = stack.use(await FollowedPage.open(PAGE, cluster, { helm: helm.program, names }))
    // The nodes have the images under the chart's default names.
    await page.run('echo {} > installation/values.yaml')
  })
  after(() => stack.disposeAsync())

  async function pods(): Promise<V1Pod[]> {
    return JSON.parse(await cluster.server.kubectl('get', 'pods', ...OWN, '-o', 'json')).items
  }

  /** Creates a Service of the class, and returns its client after the first answer. */
  async function serve(service: ServiceChoice): Promise<Customer> {
    const { server, client, neighbor } = cluster
    await server.apply(serviceText(service, CLASS))
    const ip = 'jsonpath={.status.loadBalancer.ingress[0].ip}'
    await server.kubectl('wait', `service/${service.name}`, `--for=${ip}`, '--timeout=120s')
    const address = await server.kubectl('get', 'service', service.name, '-o', ip)
    addresses.set(service.name, address)
    // A connection that comes before kube-proxy's rules leaves a conntrack entry without DNAT. For two minutes,
    // it breaks each connection from the same port, which would count against the move.
    for (const { netns } of Object.values(cluster.nodes)) {
      await eventually(async () =>
        assert.ok((await netns.exec(['iptables-save'])).includes(`-d ${address}/32`)),
      )
    }
    const machine = service.pool === 'lan' ? neighbor : client
    const customer = stack.use(new Customer(machine, `http://${address}/`, EVERY_MS))
    customers.set(service.name, customer)
    assert.match(await customer.served(), /^web-/)
    return customer
  }

  /** Waits until only Pods with these images are left, and every node announces the routed address. */
  async function runs(image: RegExp): Promise<void> {
    for (const workload of ['deployment/metallb-controller', 'daemonset/metallb-speaker']) {
      await cluster.server.kubectl('rollout', 'status', workload, ...OWN, '--timeout=300s')
    }
    await eventually(async () => {
      const containers = (await pods()).flatMap(({ spec }) => spec!.containers)
      for (const container of containers) assert.match(container.image!, image)
      assert.equal(containers.filter(({ name }) => name === 'speaker').length, NODES.length)
    })
    await cluster.router.routes(`${addresses.get('routed')}/32`, NODES)
  }

  /** Follows a section of the page, and limits the connections that fail until the other Pods have taken over. */
  async function move(t: StepContext, section: string, image: RegExp): Promise<void> {
    const begin = Date.now()
    await page.follow(section, { blocks: [0] })
    await runs(image)
    t.diagnostic(`${section}: all Pods are replaced after ${Date.now() - begin} ms`)
    const total = { tried: 0, failed: 0 }
    const lines: string[] = []
    for (const [name, customer] of customers) {
      await customer.served()
      const { tried, failed, longestGapMs, errors } = customer.since(begin, customer.urls[0]!)
      total.tried += tried
      total.failed += failed
      const kinds = failed > 0 ? ` ${JSON.stringify(errors)}` : ''
      lines.push(`${name}: ${failed} of ${tried} failed${kinds}, longest gap ${longestGapMs} ms`)
    }
    for (const line of lines) t.diagnostic(`${section}: ${line}`)
    assertWithinLimit(t, {
      what: `${section}: failed of ${total.tried}`,
      value: total.failed,
      limit: Math.floor(total.tried / 1000),
      unit: 'connections',
    })
  }

  /** Checks controller, speakers and webhook with new objects, and that no Service has had another address. */
  async function assertWorks(name: string): Promise<void> {
    await serve({ name, pool: 'lan', policy: 'Cluster' })
    await eventually(() => assert.rejects(cluster.server.apply(OVERLAPPING), /denied.*overlap/s))
    await cluster.server.kubectl('get', 'bgppeers.v1beta1.metallb.io', 'router', ...OWN)
    const isOld = (name: string) => SERVICES.some((service) => service.name === name)
    const wanted = [...addresses].map(([name, ip]) => [name, isOld(name) ? [ip] : ['', ip]])
    // The new Service in the history shows that the watch still runs.
    await eventually(() =>
      assert.deepEqual(watch.history, { ...Object.fromEntries(wanted), classless: [''] }),
    )
    const statuses = (await pods()).flatMap(({ status }) => status!.containerStatuses!)
    assert.deepEqual(
      statuses.filter(({ restartCount }) => restartCount > 0),
      [],
    )
  }

  step('MetalLB serves the Services of its class', async () => {
    await cluster.server.apply(serviceText({ name: 'classless', pool: 'lan', policy: 'Cluster' }))
    for (const service of SERVICES) await serve(service)
    watch = stack.use(await watchAddresses(cluster.server))
    await runs(METALLB_IMAGE)
    await assertWorks('before')
    await eventually(async () => {
      for (const { status } of await pods()) {
        const ready = status!.conditions!.find(({ type }) => type === 'Ready')!
        assert.ok(Date.now() - Date.parse(String(ready.lastTransitionTime)) > AVAILABLE_AFTER_MS)
      }
    })
  })

  step('helm upgrade replaces every Pod with Ferrule’s', (t) =>
    move(t, 'Change the chart', FERRULE_IMAGE),
  )

  step('Ferrule keeps addresses and class, and serves a new Service', async () => {
    await assertWorks('upgraded')
    await eventually(() => page.run(`ferrule status --cluster --namespace ${NAMESPACE}`))
  })

  step('Ferrule replaces the webhook’s authority, as it does within a year', async () => {
    const secret = ['secret/metallb-webhook-cert', ...OWN]
    await cluster.server.kubectl('patch', ...secret, '-p', '{"data": null}')
    await cluster.server.kubectl(
      'wait',
      ...secret,
      '--for=jsonpath={.data.ca\\.key}',
      '--timeout=120s',
    )
  })

  step('helm rollback replaces every Pod with MetalLB’s', (t) =>
    move(t, 'Roll back with Helm', METALLB_IMAGE),
  )

  step('MetalLB keeps addresses and class, and serves a new Service', () =>
    assertWorks('rolled-back'),
  )
})

interface ServiceChoice {
  readonly name: string
  readonly pool: string
  readonly policy: string
}

const serviceText = ({ name, pool, policy }: ServiceChoice, loadBalancerClass?: string): string =>
  stringify({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'default', annotations: { 'metallb.io/address-pool': pool } },
    spec: {
      type: 'LoadBalancer',
      loadBalancerClass,
      externalTrafficPolicy: policy,
      selector: { app: 'web' },
      ports: [{ port: 80, targetPort: 8080 }],
    },
  })

const object = (kind: string, name: string, spec: object): string =>
  `---\n${stringify({
    apiVersion: `metallb.io/${kind === 'BGPPeer' ? 'v1beta2' : 'v1beta1'}`,
    kind,
    metadata: { name, namespace: NAMESPACE },
    spec,
  })}`

const OBJECTS = [
  object('IPAddressPool', 'lan', { addresses: ['192.0.2.210-192.0.2.220'] }),
  object('IPAddressPool', 'routed', { addresses: ['198.51.100.10-198.51.100.99'] }),
  object('L2Advertisement', 'lan', { ipAddressPools: ['lan'] }),
  object('BGPAdvertisement', 'routed', { ipAddressPools: ['routed'] }),
  object('BGPPeer', 'router', { myASN: 64513, peerASN: 64512, peerAddress: ROUTER.v4 }),
].join('')

const OVERLAPPING = object('IPAddressPool', 'overlapping', { addresses: ['192.0.2.220/32'] })
