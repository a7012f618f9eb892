// Drill: topologies. Follows the pages on pools in the nodes' network, Gateways, ping and `localSharing` on three kubelets with
// the hand-over. The features come on in the middle of a rollout from the last release, and stay on in the rollback.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import type { Netns } from '../../tools/lab/netns.ts'
import { eventually } from '../support/harness/eventually.ts'
import { assertWithinLimit } from '../support/harness/limit.ts'
import { type StepContext, story } from '../support/harness/story.ts'
import { read } from '../support/repository/source.ts'
import { skipWithoutNodes } from './support/cluster.ts'
import { Customer, LOST_AT_MOST } from './support/customer.ts'
import { FollowedPage } from './support/followed-page.ts'
import { type HomeSite, objectText, openHomeSite, PLAIN, serviceText } from './support/home-site.ts'
import { CLIENT, NODES, type NodeName } from './support/network.ts'
import { withHandover } from './support/released-manifests.ts'
import { OWN, speakersOf } from './support/speakers.ts'
import { Talker } from './support/talker.ts'

const PAGE = 'docs/addresses.md'
const GATEWAY_PAGE = 'docs/gateways.md'
const PATIENCE_MS = 120_000
/** The addresses of the pages. */
const [BLOG, GATEWAY, SINGLE] = ['192.0.2.230', '192.0.2.42', '198.51.100.200']
const NGINX = '192.0.2.43'
const prefix = (name: string) => `2001:db8:${name}::/64`
const blogIn = (name: string) => `2001:db8:${name}::1080`
const urlOf = (address: string) => `http://${address.includes(':') ? `[${address}]` : address}/`

suite('features for small clusters', { skip: await skipWithoutNodes() }, () => {
  const stack = new AsyncDisposableStack()
  let site: HomeSite
  let page: FollowedPage
  let gatewayPage: FollowedPage
  let plain: Customer[]
  const { kubectl, rolledOut, ferrule, reports } = speakersOf(() => site.cluster)
  const newManifest = (type?: string) =>
    withHandover(read('manifests/install.yaml'), type, '--answer-ping')
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    site = stack.use(await openHomeSite())
    const { cluster } = site
    page = stack.use(await FollowedPage.open(PAGE, cluster))
    gatewayPage = stack.use(await FollowedPage.open(GATEWAY_PAGE, cluster))
    plain = [
      stack.use(new Customer(cluster.neighbor, urlOf(PLAIN.onLan), 50)),
      stack.use(new Customer(cluster.client, urlOf(PLAIN.routed), 50)),
    ]
    await site.advertise({ [prefix('a')]: 3600 })
    await rolledOut()
    for (const customer of plain) await customer.served()
  })
  after(() => stack.disposeAsync())

  const soon = (check: () => Promise<unknown>) => eventually(check, PATIENCE_MS)
  const get = (address: string, from: Netns = site.cluster.neighbor) =>
    from.exec(['curl', '-gsS', '--max-time', '2', urlOf(address)])
  const answers = (address: string, from?: Netns) =>
    soon(async () => assert.match(await get(address, from), /^hello/))
  const ping = (address: string, from: Netns = site.cluster.neighbor) =>
    from.exec(['ping', '-n', '-c3', '-i0.05', '-W1', address])
  const addressesOf = (service: string) =>
    kubectl('get', 'service', service, '-o', 'jsonpath={.status.loadBalancer.ingress[*].ip}')
  const poolSays = (pattern: RegExp) =>
    soon(async () => {
      const path = 'jsonpath={.status.nodeNetworks[1].message}'
      assert.match(await kubectl(...OWN, 'get', 'ipaddresspool/home', '-o', path), pattern)
    })
  const explains = (service: string, pattern: RegExp) =>
    soon(async () => {
      const { all } = await ferrule('explain', `default/${service}`)
      assert.match(all.replaceAll(/\s+/g, ' '), pattern)
    })
  const patchPool = (name: string, spec: object) =>
    kubectl(...OWN, 'patch', 'ipaddresspool', name, '--type=merge', '-p', JSON.stringify({ spec }))
  /** The node whose echo server greets the client. */
  const mailNode = () =>
    site.cluster.client.exec(['timeout', '2', 'bash', '-c', `head -c2 </dev/tcp/${SINGLE}/25`])

  async function replaceSpeaker(node: NodeName): Promise<void> {
    const speaker = ['pod', '-l', 'component=speaker', `--field-selector=spec.nodeName=${node}`]
    await kubectl(...OWN, 'delete', ...speaker)
    await soon(() => kubectl(...OWN, 'wait', '--for=condition=Ready', '--timeout=20s', ...speaker))
  }

  /** A step in which the Services without a feature lose no request, or only those of `moves` planned moves. */
  function harmlessStep(title: string, run: (t: StepContext) => Promise<void>, moves = 0): void {
    step(title, async (t) => {
      const from = Date.now()
      await run(t)
      for (const customer of plain) await customer.served()
      const failed = plain.flatMap((customer) => customer.failedSince(from))
      const tried = plain.reduce((sum, some) => sum + some.since(from, some.urls[0]!).tried, 0)
      t.diagnostic(`${title}: other Services lost ${failed.length} of ${tried} requests`)
      assert.ok(failed.length <= moves * LOST_AT_MOST, JSON.stringify(failed.slice(0, 10)))
    })
  }

  harmlessStep(
    'the controller and the speaker of n1 are upgraded',
    async () => {
      await site.cluster.server.apply(newManifest('OnDelete'))
      await kubectl(...OWN, 'rollout', 'status', 'deployment/controller', '--timeout=300s')
      await replaceSpeaker('n1')
    },
    2,
  )

  harmlessStep(
    "among mixed versions, externalIPs work, and a pool in the nodes' network answers in both families",
    async () => {
      await soon(() => gatewayPage.follow('An address in externalIPs'))
      await answers(GATEWAY)
      await page.follow("Follow the nodes' network")
      await answers(BLOG)
      await answers(blogIn('a'))
    },
  )

  harmlessStep(
    'among mixed versions, only the node with both Pods announces a shared address',
    async () => {
      await site.place('mail', ['n3'])
      await page.follow('Share an address with the policy Local')
      await site.cluster.router.routes(SINGLE, ['n3'])
    },
  )

  harmlessStep(
    'the rollout ends',
    async () => {
      await site.cluster.server.apply(newManifest())
      await rolledOut()
      for (const node of NODES) await reports('HandoverReady', node, 'Ready')
    },
    4,
  )

  harmlessStep('accidents renumber nothing, and a new prefix costs IPv4 no request', async (t) => {
    const { neighbor, nodes } = site.cluster
    await patchPool('home', { retainFor: '1h' })
    const reserved = { addresses: ['::1053'], namespace: 'default', serviceName: 'dns' }
    await patchPool('home', { reservations: [reserved] })
    const inHome = (name: string) =>
      serviceText(name, { 'metallb.io/address-pool': 'home' }, { ipFamilies: ['IPv6'] })
    await site.cluster.server.apply(inHome('gone'))
    await answers('2001:db8:a::1000')
    await kubectl('delete', 'service', 'gone')
    await using v4 = new Customer(neighbor, urlOf(BLOG), 20)
    await v4.served()
    const from = Date.now()
    const stays = async (message: RegExp) => {
      await poolSays(message)
      assert.equal(await addressesOf('blog'), `${BLOG} ${blogIn('a')}`)
      await answers(blogIn('a'))
    }
    await site.advertise({ [prefix('a')]: 0, 'fd00:a::/64': 3600 })
    await nodes.n1.netns.ip('address add 2001:db8:e::1/64 dev eth0 nodad')
    await stays(/stays in 2001:db8:a::\/64.*2001:db8:e::\/64 \(eth0 of 1 node\)/)
    await nodes.n1.netns.ip('address del 2001:db8:e::1/64 dev eth0')
    await kubectl(...OWN, 'delete', 'pod', '-l', 'component=controller')
    await site.advertise({ [prefix('a')]: 3600 })
    await poolSays(/^$/)
    await site.advertise({ [prefix('f')]: 3600 })
    await stays(/a::\/64 \(eth0 of 3 nodes\), 2001:db8:f::\/64 .*nodeNetwork.within/)
    await site.advertise({ [prefix('f')]: 0 })
    await poolSays(/^$/)
    let before = 'a'
    for (const name of ['b', 'c', 'd', '1', '9']) {
      await using v6 = new Customer(neighbor, urlOf(blogIn(name)), 100)
      await soon(async () => assert.notEqual(v6.visits.length, 0))
      const changedAt = Date.now()
      await site.advertise({ [prefix(name)]: 3600, [prefix(before)]: 0 })
      await v6.served()
      const value = v6.visits.find(({ answer }) => answer)!.endedAt - changedAt
      const what = `from the prefix ${prefix(name)} to an answer`
      assertWithinLimit(t, { what, value, limit: 15_000, unit: 'ms' })
      before = name
    }
    const { tried, failed, longestGapMs } = v4.since(from, urlOf(BLOG))
    t.diagnostic(`IPv4 lost ${failed} of ${tried} requests; longest gap ${longestGapMs} ms`)
    assert.equal(failed, 0)
    await site.cluster.server.apply(inHome('new') + inHome('dns') + inHome('gone'))
    await soon(async () => {
      const found = await Promise.all(['gone', 'new', 'dns'].map(addressesOf))
      assert.deepEqual(found, ['2001:db8:9::1000', '2001:db8:9::1001', '2001:db8:9::1053'])
    })
  })

  harmlessStep(
    'Ferrule announces the address that a Gateway writes, and never replaces it',
    async () => {
      const loadBalancerClass = 'gateway.nginx.org/nginx-gateway-controller'
      const spec = { loadBalancerClass, ipFamilyPolicy: 'PreferDualStack' }
      await site.cluster.server.apply(serviceText('nginx', {}, spec))
      const write = (ip: string) => {
        const patch = JSON.stringify({ status: { loadBalancer: { ingress: [{ ip }] } } })
        const flags = ['--subresource=status', '--type=merge', '--field-manager=gateway']
        return kubectl('patch', 'service', 'nginx', ...flags, '-p', patch)
      }
      await write('192.0.2.99')
      await explains('nginx', /another program has written its status/)
      assert.equal(await addressesOf('nginx'), '192.0.2.99')
      await write(NGINX)
      await answers(NGINX)
      const writers =
        'jsonpath={.metadata.managedFields[?(@.fieldsV1.f:status.f:loadBalancer.f:ingress)].manager}'
      assert.equal(
        await kubectl('get', 'service', 'nginx', '--show-managed-fields', '-o', writers),
        'gateway',
      )
    },
  )

  harmlessStep(
    "a shared address shows the client's own address, and one failure spares the other Service",
    async () => {
      const { router, client } = site.cluster
      await router.routes(SINGLE, ['n3'])
      assert.match(await get(SINGLE, client), new RegExp(`to ${CLIENT.v4}$`))
      assert.equal(await mailNode(), 'n3')
      await site.place('mail', [])
      await router.routes(SINGLE, NODES)
      await answers(SINGLE, client)
      await site.place('mail', ['n1'])
      await router.routes(SINGLE, ['n1'])
      await soon(async () => assert.equal(await mailNode(), 'n1'))
    },
  )

  harmlessStep(
    'on layer 2, open connections survive when the Pod of another Service moves the address',
    async (t) => {
      const address = '192.0.2.50'
      const shares = { 'metallb.io/allow-shared-ip': 'talk', 'metallb.io/loadBalancerIPs': address }
      const local = (app: string, port: number) =>
        serviceText(`talk-${app}`, shares, {
          externalTrafficPolicy: 'Local',
          selector: { app },
          ports: [{ port, targetPort: 8080 }],
        })
      const owners = (nodes: string) =>
        soon(async () => {
          const label = 'metallb.io/service-name in (talk-chat,talk-mail)'
          const args = ['get', 'servicel2status', '-l', label, '-o', 'jsonpath={..status.node}']
          assert.equal(await kubectl(...OWN, ...args), nodes)
        })
      await site.place('chat', ['n1', 'n2'])
      await site.cluster.server.apply(
        objectText('IPAddressPool', 'talk', { addresses: [`${address}/32`], localSharing: true }) +
          objectText('L2Advertisement', 'talk', { ipAddressPools: ['talk'] }) +
          local('chat', 80) +
          local('mail', 25),
      )
      await owners('n1 n1')
      await using talker = new Talker(site.cluster.neighbor, {
        addresses: [address],
        open: 100,
        perSecond: 20,
      })
      await talker.begin()
      await site.place('mail', ['n2'])
      await owners('n2 n2')
      await site.place('mail', ['n3'])
      await explains(
        'talk-mail',
        /no node serves all Services.*served: default\/talk-chat on nodes n1, n2/,
      )
      await explains('talk-mail', /podAffinity/)
      const { broken, failed, tried } = await talker.end()
      t.diagnostic(
        `${broken.length} of 100 open connections broke, and ${failed.length} of ${tried} new ones failed`,
      )
      assert.deepEqual([...broken, ...failed].slice(0, 10), [])
    },
  )

  async function allAnswerPing(): Promise<void> {
    const { client, neighbor } = site.cluster
    const targets = [
      ...[BLOG, blogIn('9'), GATEWAY, NGINX].map((address) => [address, neighbor] as const),
      ...[PLAIN.routed, SINGLE].map((address) => [address, client] as const),
    ]
    for (const [address, from] of targets) {
      await soon(() => ping(address, from))
      const output = await ping(address, from)
      assert.match(output, /3 packets transmitted, 3 received, 0% packet loss/)
      assert.doesNotMatch(output, /From |DUP/)
    }
  }

  harmlessStep('every announced address answers ping, until it is withdrawn', async () => {
    await allAnswerPing()
    await kubectl(...OWN, 'annotate', 'ipaddresspool/edge', 'ferrule.dev/allow-service-loss=always')
    await patchPool('edge', { extraClasses: null })
    await soon(() => assert.rejects(ping(NGINX)))
    assert.equal(await addressesOf('nginx'), NGINX)
    await patchPool('edge', { extraClasses: ['gateway.nginx.org/nginx-gateway-controller'] })
    await soon(() => ping(NGINX))
  })

  harmlessStep(
    'after the rollback, every Service keeps its addresses, and they answer',
    async () => {
      const { server, router, client, neighbor } = site.cluster
      const allAddresses = () => Promise.all(['blog', 'site', 'mail', 'nginx'].map(addressesOf))
      const before = await allAddresses()
      await router.routes(SINGLE, ['n3'])
      await server.apply(withHandover(site.oldManifest, 'RollingUpdate', '--answer-ping'))
      await kubectl(...OWN, 'rollout', 'status', 'deployment/controller', '--timeout=300s')
      await rolledOut()
      // kube-proxy would serve a client with a cached entry also without a speaker.
      await neighbor.ip('neighbor flush all')
      for (const address of [BLOG, blogIn('9'), GATEWAY, NGINX]) await answers(address)
      await router.routes(SINGLE, ['n3'])
      await answers(SINGLE, client)
      await allAnswerPing()
      assert.deepEqual(await allAddresses(), before)
    },
    6,
  )
})
