// Long. Each feature once, from the user's object or command to the router and the client. All steps share one cluster,
// because its start takes longer than most of them: first BGP, then layer 2, then the optional features. The drills have
// the other cases of each.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { runCommand } from '../support/harness/run-command.ts'
import { story } from '../support/harness/story.ts'
import type { Announced } from '../support/lab/bgp-update.ts'
import { Hearing } from '../support/lab/hearing.ts'
import type { Witness } from '../support/lab/witness.ts'
import { addLayer2Steps } from './layer2-steps.ts'
import { addRouteSteps } from './route-steps.ts'
import { Cluster } from './support/cluster.ts'
import { fetchIn, skipWithoutCluster } from './support/control-plane.ts'
import { type Layer2Cluster, openLayer2Cluster } from './support/layer2-cluster.ts'
import { layer2Text, ownerOf, POOL4, POOL6 } from './support/layer2-objects.ts'
import {
  addressOfNode,
  advertisementText,
  endpointsText,
  NAMES,
  NAMESPACE,
  NODE_ASN,
  type NodeName,
  objectText,
  peerText,
  poolText,
  ROUTER,
  SHOP,
} from './support/objects.ts'
import { type ServiceFields, Shop, shopText } from './support/shop.ts'

const CLASS = 'example.com/gateway'
const LOCAL = { externalTrafficPolicy: 'Local' }
const FREE = Array.from({ length: 20 }, (_, at) => `192.0.2.${210 + at}`)
const RESERVED = '198.51.100.77'

const routedAdText = (spec: object = {}) =>
  objectText('BGPAdvertisement', 'routed', { ipAddressPools: ['routed'], ...spec })

const OPTIONAL = [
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
  routedAdText({ weightByEndpoints: true }),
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

suite('the features on one cluster', { skip: await skipWithoutCluster() }, () => {
  let cluster: Layer2Cluster
  /** The same cluster, as the router sees it. */
  let bgp: Cluster
  let router: Witness
  let shop: Shop
  let web: string
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openLayer2Cluster({ frr: NAMES, everyMs: 30 })
    shop = new Shop(cluster)
    router = await cluster.site.startWitness({ netns: cluster.visitor.netns, asn: ROUTER.asn })
    const nodes = cluster.nodes.map((node) => ({
      ...node,
      frr: node.frr!,
      hearing: new Hearing(router, addressOfNode(node.name)),
    }))
    bgp = new Cluster(cluster, nodes)
    await cluster.remove('L2Advertisement', 'all', NAMESPACE)
    await cluster.apply(poolText() + advertisementText() + peerText())
    for (const { hearing } of nodes) await hearing.established()
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  const ferrule = (name: string, ...args: string[]) =>
    runCommand(name, ...args, '--kubeconfig', cluster.server.kubeconfig)
  const succeeds = async (name: string, ...args: string[]) => {
    const { exitCode, stdout, stderr } = await ferrule(name, ...args)
    assert.equal(exitCode, 0, stdout + stderr)
  }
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

  const deleteServices = () => shop.kubectl('delete services,endpointslices --all')

  addRouteSteps(step, () => bgp)

  step('the cluster changes from BGP to layer 2', async () => {
    const address = await cluster.addressOf('web')
    await cluster.remove('BGPAdvertisement', 'all', NAMESPACE)
    await cluster.remove('BGPPeer', 'router', NAMESPACE)
    await isRoutedBy(address, [])
    await deleteServices()
    await cluster.apply(poolText('all', `"${POOL4}", "${POOL6}"`) + layer2Text())
  })

  addLayer2Steps(step, () => cluster)

  step('all processes restart without a Service, and with the optional features', async () => {
    await deleteServices()
    // The next session must be that of the new BGPPeer.
    await eventually(async () => assert.deepEqual(await cluster.list('BGPSessionState'), []))
    const speakers = cluster.nodes.map(({ speaker }) => speaker)
    const processes = [cluster.controller, ...speakers]
    await Promise.all(processes.map((process) => process.kill('SIGTERM')))
    cluster.controller.setFlags('--service-conditions')
    for (const speaker of speakers) speaker.setFlags('--l2-ownership=sticky')
    for (const { netns } of cluster.nodes) await netns.addRoute('default', ROUTER.address)
    // The health gate of a node that has just booted waits until a Pod of another node answers.
    await cluster.visitor.netns.addAddresses('lo', ['10.244.1.5/32', '10.244.1.6/32'])
    await cluster.apply(OPTIONAL)
    for (const process of processes) await process.start()
  })

  step('fromNode and conditions: kubectl waits until the default gateway has a route', async () => {
    await cluster.apply(routed('web'))
    await shop.kubectl('wait service/web --for=condition=ferrule.dev/Announced --timeout=60s')
    web = await cluster.addressOf('web')
    await isRoutedBy(web, NAMES)
  })

  step('a Service loses its last endpoint', async () => {
    await cluster.apply(routed('ailing'))
    await shop.kubectl('wait service/ailing --for=condition=ferrule.dev/Announced --timeout=60s')
    await cluster.apply(endpointsText('ailing', 'n2').replace('ready: true', 'ready: false'))
    await isRoutedBy(await cluster.addressOf('ailing'), [])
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

  // The controller takes some seconds to record a change, so other steps come in between.
  step(
    'history: the loss of the endpoint is a Warning, and `ferrule events` shows it',
    async () => {
      const because = 'not announced: none of its endpoints is ready'
      const warning = new RegExp(`Warning NotAnnounced .*${because}`)
      await shop.untilEvents('ailing', (events) => assert.match(events.join('\n'), warning))
      await eventually(async () => {
        const { stdout } = await ferrule('events', 'shop/ailing')
        assert.match(stdout, new RegExp(`Warning +shop/ailing +${because}`))
      })
    },
  )

  step('apply: a dry run names the loss, and the command then changes nothing', async () => {
    const { folder } = cluster.site
    folder.write('harmful.yaml', routedAdText({ peers: ['misspelt'] }))
    const harmful = ['-f', folder.path('harmful.yaml')]
    const preview = await ferrule('apply', ...harmful, '--dry-run')
    assert.match(preview.stdout + preview.stderr, /shop\/web/)
    assert.equal(preview.exitCode, 1)
    assert.equal((await ferrule('apply', ...harmful)).exitCode, 1)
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
    await succeeds('drain', owner, '--timeout=1m')
    assert.deepEqual(routeOf(owner, web)?.communities, ['65535:0'])
    await cluster.answeredBy(address, heir)

    await succeeds('undrain', owner)
    await eventually(() => assert.deepEqual(routeOf(owner, web)?.communities, []))
    // The node takes part in elections again, so the hash alone would have given its address back.
    const fence = FREE.find((free) => ownerOf(free, NAMES) === owner)!
    await shop.apply('fence', { spec: { loadBalancerIP: fence } })
    await cluster.answeredBy(fence, owner)
    assert.deepEqual(await cluster.whoAnswers(address), [heir])
  })

  step('rotate-key: a speaker with the new key joins those that do not have it yet', async () => {
    const before = await cluster.mountKey()
    await succeeds('rotate-key')
    // A new Pod gets the new Secret at once. The kubelets of the other nodes take minutes.
    const own = cluster.site.makeDir('new-key')
    assert.notEqual(await cluster.mountKey(own), before)
    const { speaker } = cluster.node('n3')
    await speaker.kill('SIGTERM')
    speaker.setFlags('--l2-ownership=sticky', '--health-gate', `--ml-secret-key-path=${own}`)
    await speaker.start()
    const threeLive = /^ferrule_gossip_members\{state="alive"\} 3$/m
    await eventually(async () => assert.match(await fetchIn(speaker.netns, '/metrics'), threeLive))
  })

  step('rotate-key: running speakers take the new key from their mount', async () => {
    await cluster.mountKey()
    for (const { speaker } of cluster.nodes) {
      await eventually(async () => assert.match(await speaker.log(), /"event":"keyTaken"/))
    }
  })

  step('--health-gate: a node whose proxy fails gets the longest AS path', async () => {
    await eventually(() => assert.equal(routeOf('n3', web)?.asPath.length, 1))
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
