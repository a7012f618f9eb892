// Long. The whole product on its real parts: both images run on one kubelet, installed from manifests/install.yaml.
// A Service gets an address, the router gets its route, and a client behind the router gets an answer from the Pod.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { MAIN } from '../support/repository/program.ts'
import { read } from '../support/repository/source.ts'
import { type Cluster, openCluster, skipWithoutNodes } from './support/cluster.ts'
import { Customer } from './support/customer.ts'
import { ADDRESS, FIRST_ROUTE } from './support/first-route.ts'
import { ROUTER } from './support/network.ts'
import { webText } from './support/web.ts'

suite('the images on one kubelet', { skip: await skipWithoutNodes() }, () => {
  let cluster: Cluster
  const own = (...args: string[]) => cluster.server.kubectl('-n', 'metallb-system', ...args)

  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openCluster({ nodes: ['n1'] })
    await cluster.server.apply(read('manifests/install.yaml'))
    await cluster.server.apply(webText(cluster.images.ferrule, 1))
    for (const workload of ['daemonset/speaker', 'deployment/controller']) {
      await own('rollout', 'status', workload, '--timeout=300s')
    }
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  step('a client behind the router reaches a Service', async () => {
    await cluster.server.apply(FIRST_ROUTE)
    await cluster.router.routes(`${ADDRESS}/32`, ['n1'])
    await using customer = new Customer(cluster.client, `http://${ADDRESS}/`, 100)
    assert.match(await customer.served(), /^web-/)
  })

  /** Runs `explain --probe` on the client, until it names this end of the path. */
  async function probeEnds(words: RegExp, expected: number): Promise<void> {
    const { kubeconfig } = await cluster.server.access(undefined, 'inside')
    const explain = [
      process.execPath,
      MAIN,
      'explain',
      'default/web',
      '--probe',
      '--kubeconfig',
      kubeconfig,
    ]
    const [file, ...args] = cluster.client.command(explain)
    await eventually(async () => {
      const { all, exitCode } = await execa(file!, args, { all: true, reject: false })
      assert.match(all.replaceAll(/\s+/g, ' '), words)
      assert.equal(exitCode, expected)
    })
  }

  const patchWeb = (patch: object) =>
    cluster.server.kubectl('patch', 'service', 'web', '--type=merge', '-p', JSON.stringify(patch))

  step('explain --probe says where the path ends, with a real kube-proxy', async () => {
    await probeEnds(/Announced over BGP by n1 .*:80 accepts connections/, 0)
    await patchWeb({ spec: { loadBalancerSourceRanges: ['10.9.9.0/24'] } })
    await probeEnds(/ends before the node.*loadBalancerSourceRanges/, 1)
    const to = (targetPort: number | string) => ({ ports: [{ port: 80, targetPort }] })
    await patchWeb({ spec: { loadBalancerSourceRanges: null, ...to(8081) } })
    await probeEnds(/ends at the Pod.*targetPort/, 1)
    await patchWeb({ spec: to('htpp') })
    await probeEnds(/no Pod of the Service has a port with the name "htpp"/, 1)
    // kube-proxy leaves such a Service to another proxy.
    const labels = { 'service.kubernetes.io/service-proxy-name': 'other' }
    await patchWeb({ metadata: { labels }, spec: to(8080) })
    await probeEnds(/ends in the proxy of the node/, 1)
  })

  step('the container of FRR has the sockets, and its vtysh shows the route', async () => {
    const exec = ['exec', 'daemonset/speaker', '-c', 'frr', '--']
    assert.match(await own(...exec, 'ls', '-l', '/var/run/frr'), /^s.* bgpd\.vty$/m)
    const routes = await own(
      ...exec,
      'vtysh',
      '-c',
      `show bgp ipv4 neighbors ${ROUTER.v4} advertised-routes`,
    )
    assert.ok(routes.includes(`${ADDRESS}/32`), routes)
  })

  step('the webhook in the Pod rejects a pool that overlaps another', async () => {
    const [pool = ''] = FIRST_ROUTE.replace('name: routed', 'name: second').split('---')
    // The API server reaches the webhook a moment after its Pod is ready.
    await eventually(() =>
      assert.rejects(
        cluster.server.apply(pool, '--dry-run=server'),
        /denied the request.*overlaps/s,
      ),
    )
  })

  step('the route goes with the Service, and no container has restarted', async () => {
    await cluster.server.kubectl('delete', 'service', 'web')
    await cluster.router.routes(`${ADDRESS}/32`, [])
    const counts = 'jsonpath={.items[*].status.containerStatuses[*].restartCount}'
    assert.equal(await own('get', 'pods', '-o', counts), '0 0 0 0')
  })
})
