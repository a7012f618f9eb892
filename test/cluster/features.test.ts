// Long. Each optional feature once, on one cluster, from the user's object or command to the router and the client.
// The drills have the other cases of each.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { execa } from 'execa'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import type { Announced } from '../support/lab/bgp-update.ts'
import type { Witness } from '../support/lab/witness.ts'
import { MAIN } from '../support/repository/program.ts'
import { fetchIn, skipWithoutCluster } from './support/control-plane.ts'
import { type Layer2Cluster, openLayer2Cluster } from './support/layer2-cluster.ts'
import { layer2Text, ownerOf, POOL4, POOL6 } from './support/layer2-objects.ts'
import {
  addressOfNode,
  NAMES,
  NAMESPACE,
  NODE_ASN,
  type NodeName,
  objectText,
  ROUTER,
  SHOP,
} from './support/objects.ts'
import { type ServiceFields, Shop, shopText } from './support/shop.ts'

const CLASS = 'example.com/gateway'
const LOCAL = { externalTrafficPolicy: 'Local' }
const FREE = Array.from({ length: 20 }, (_, at) => `192.0.2.${210 + at}`)
const RESERVED = '198.51.100.77'

const advertisementText = (spec: object = {}) =>
  objectText('BGPAdvertisement', 'routed', { ipAddressPools: ['routed'], ...spec })

const CONFIGURATION = [
  layer2Text('all', { ipAddressPools: ['all'] }),
  objectText('IPAddressPool', 'all', {
    addresses: [POOL4, POOL6],
    maxAddressesPerService: 3,
    acceptExternalIPs: true,
    extraClasses: [CLASS],
  }),
  objectText('IPAddressPool', 'routed', {
    addresses: ['198.51.100.0/24'],
    autoAssign: false,
    localSharing: true,
    retainFor: '1h',
    reservations: [{ addresses: [RESERVED], namespace: SHOP, serviceName: 'booked' }],
  }),
  advertisementText({ weightByEndpoints: true }),
  objectText(
    'BGPPeer',
    'router',
    {
      myASN: NODE_ASN,
      peerASN: ROUTER.asn,
      connectTime: '1s',
      fromNode: { peerAddress: { defaultGateway: { family: 'IPv4' } } },
    },
    'v1beta2',
  ),
].join('')

suite('the optional features', { skip: await skipWithoutCluster() }, () => {
  let cluster: Layer2Cluster
  let router: Witness
  let shop: Shop
  let web: string
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openLayer2Cluster({
      frr: NAMES,
      speakerFlags: ['--l2-ownership=sticky'],
      controllerArgs: ['--service-conditions'],
    })
    shop = new Shop(cluster)
    router = await cluster.site.startWitness({ netns: cluster.visitor.netns, asn: ROUTER.asn })
    for (const { netns } of cluster.nodes) await netns.addRoute('default', ROUTER.address)
    await cluster.apply(CONFIGURATION)
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  const ferrule = (args: string, input = '') =>
    execa(process.execPath, [MAIN, ...args.split(' '), '--kubeconfig', cluster.server.kubeconfig], {
      input,
      all: true,
      reject: false,
    })
  const routed = (name: string, { annotations, spec }: ServiceFields = {}) =>
    shopText(name, { spec, annotations: { 'metallb.io/address-pool': 'routed', ...annotations } })
  const routeOf = (node: NodeName, address: string): Announced | undefined =>
    router.table(addressOfNode(node)).get(`${address}/32`)
  const isRoutedBy = (address: string, nodes: readonly NodeName[]) =>
    eventually(() =>
      assert.deepEqual(
        NAMES.filter((node) => routeOf(node, address)),
        nodes,
      ),
    )

  step('fromNode and conditions: kubectl waits until the default gateway has a route', async () => {
    await cluster.apply(routed('web'))
    await shop.kubectl('wait service/web --for=condition=ferrule.dev/Announced --timeout=60s')
    web = await cluster.addressOf('web')
    await isRoutedBy(web, NAMES)
  })

  step('reservations: the named Service gets its address', async () => {
    await shop.apply('booked')
    await isRoutedBy(RESERVED, NAMES)
  })

  step('retainFor: only a Service with the old name gets the address again', async () => {
    await cluster.remove('Service', 'web')
    await isRoutedBy(web, [])
    await cluster.apply(routed('other'))
    assert.notEqual(await cluster.addressOf('other'), web)
    await cluster.apply(routed('web'))
    assert.equal(await cluster.addressOf('web'), web)
  })

  step(
    'a pool that is the LAN: no Service keeps the address of the gateway, a node or a printer',
    async () => {
      await cluster.addMachine('printer', ['192.0.2.14/24'])
      // No Service has started layer 2 yet.
      await eventually(async () =>
        assert.match(JSON.stringify(await cluster.list('ConfigurationState')), /"gateways":\["192/),
      )
      const addresses = ['192.0.2.0-192.0.2.1', '192.0.2.11-192.0.2.15']
      await cluster.apply(
        objectText('IPAddressPool', 'lan', { addresses, autoAssign: false }) +
          layer2Text('lan', { ipAddressPools: ['lan'] }),
      )
      await shop.apply('beside', { annotations: { 'metallb.io/address-pool': 'lan' } })
      await shop.shows('beside', '192.0.2.15')
      await cluster.answeredBy('192.0.2.15', ownerOf('192.0.2.15', NAMES))
      const given = (await shop.events('beside')).filter((event) => event.includes('IPAllocated'))
      assert.doesNotMatch(given.join(), /192\.0\.2\.([01]|1[123]) /)
    },
  )

  step('weightByEndpoints: the route has the number of the Pods on its node', async () => {
    const secondPod = '  - { addresses: [10.244.1.6], nodeName: n2 }\n'
    await cluster.apply(routed('weighted', { spec: LOCAL }) + secondPod)
    const address = await cluster.addressOf('weighted')
    await eventually(() => assert.equal(routeOf('n2', address)?.bandwidthMbit, 2))
  })

  step('localSharing: only the node with a Pod of both Services announces', async () => {
    const address = '198.51.100.25'
    const annotations = {
      'metallb.io/allow-shared-ip': 'key',
      'metallb.io/loadBalancerIPs': address,
    }
    const sharer = (name: string, port: number, alsoOn: NodeName) =>
      `${routed(name, { annotations, spec: { ...LOCAL, ports: [{ port }] } })}  - { addresses: [10.244.1.6], nodeName: ${alsoOn} }\n`
    await cluster.apply(sharer('mail', 25, 'n1') + sharer('site', 80, 'n3'))
    for (const name of ['mail', 'site']) assert.equal(await cluster.addressOf(name), address)
    await isRoutedBy(address, ['n2'])
  })

  step(
    'acceptExternalIPs and extraClasses: a Gateway answers at the address it names',
    async () => {
      const address = '192.0.2.240'
      await shop.apply('gateway', { spec: { externalIPs: [address], loadBalancerClass: CLASS } })
      assert.equal(await cluster.addressOf('gateway'), address)
      await cluster.answeredBy(address, ownerOf(address, NAMES))
    },
  )

  step('address-count: another node answers for each address of the Service', async () => {
    await cluster.heardByAll()
    await shop.apply('wide', { annotations: { 'ferrule.dev/address-count': '3' } })
    const addresses = await cluster.addressesOf('wide')
    await eventually(async () => {
      const owners = []
      for (const address of addresses) owners.push(await cluster.whoAnswers(address))
      assert.deepEqual(owners.sort(), [['n1'], ['n2'], ['n3']])
    })
  })

  step('apply: a dry run names the loss, and the command then changes nothing', async () => {
    const harmful = advertisementText({ peers: ['misspelt'] })
    const preview = await ferrule('apply -f - --dry-run', harmful)
    assert.match(preview.all, /shop\/web/)
    assert.equal(preview.exitCode, 1)
    assert.equal((await ferrule('apply -f -', harmful)).exitCode, 1)
    const stored = `get bgpadvertisement routed -n ${NAMESPACE} -o yaml`
    assert.doesNotMatch(await cluster.server.kubectl(...stored.split(' ')), /misspelt/)
  })

  step('drain and sticky: traffic leaves the node, and only its routes come back', async () => {
    const address = '192.0.2.240'
    const owner = ownerOf(address, NAMES)
    const heir = ownerOf(
      address,
      NAMES.filter((node) => node !== owner),
    )
    const drained = await ferrule(`drain ${owner} --timeout=1m`)
    assert.equal(drained.exitCode, 0, drained.all)
    assert.deepEqual(routeOf(owner, web)?.communities, ['65535:0'])
    await cluster.answeredBy(address, heir)

    const undrained = await ferrule(`undrain ${owner}`)
    assert.equal(undrained.exitCode, 0, undrained.all)
    await eventually(() => assert.deepEqual(routeOf(owner, web)?.communities, []))
    // The node takes part in elections again, so the hash alone would have given its address back.
    const fence = FREE.find((free) => ownerOf(free, NAMES) === owner)!
    await shop.apply('fence', { spec: { loadBalancerIP: fence } })
    await cluster.answeredBy(fence, owner)
    assert.deepEqual(await cluster.whoAnswers(address), [heir])
  })

  step('rotate-key: a speaker that starts with the new key joins the others', async () => {
    const before = await cluster.mountKey()
    const { exitCode, all } = await ferrule('rotate-key')
    assert.equal(exitCode, 0, all)
    assert.notEqual(await cluster.mountKey(), before)
    const { speaker } = cluster.node('n3')
    await speaker.kill('SIGTERM')
    speaker.setFlags('--l2-ownership=sticky', '--health-gate')
    await speaker.start()
    await eventually(async () =>
      assert.match(await fetchIn(speaker.netns, '/metrics'), /^ferrule_gossip_lines 2$/m),
    )
  })

  step('--health-gate: a node whose proxy fails gets the longest AS path', async () => {
    const failing = `require('http').createServer((_, res) => res.writeHead(503).end()).listen(10256)`
    await cluster.site.startProgram(cluster.node('n3').netns, 'proxy', [
      process.execPath,
      '-e',
      failing,
    ])
    await eventually(() => assert.equal(routeOf('n3', web)?.asPath.length, 7))
    assert.equal(routeOf('n1', web)?.asPath.length, 1)
  })
})
