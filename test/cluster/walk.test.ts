// Drill: manual. Follows the chapter about MetalLB in OpenShift's manual with kubectl, in its order: first pools, then
// Services that ask for addresses in every way that the chapter names. Each step checks what the user sees and which
// routes the router has.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { type Cluster, openCluster, skipWithoutCluster } from './support/cluster.ts'
import {
  endpointsText,
  NAMES,
  NAMESPACE,
  NODE_ASN,
  objectText,
  ROUTER,
  SHOP,
} from './support/objects.ts'
import { assigned, Shop } from './support/shop.ts'

const POOL = 'metallb.io/address-pool'
const SHARE = 'metallb.io/allow-shared-ip'
const BY_ALL = NAMES.map((node) => assigned(node))
const TO_ROUTER = { n1: ['router'], n2: ['router'], n3: ['router'] }

suite('OpenShift’s chapter about MetalLB', { skip: await skipWithoutCluster() }, () => {
  let cluster: Cluster
  let shop: Shop
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openCluster()
    shop = new Shop(cluster)
    // The default pool of the test clusters would serve Services that are meant for the chapter's pools.
    await cluster.remove('IPAddressPool', 'all', NAMESPACE)
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  const announcedBy = (address: string, nodes: readonly (typeof NAMES)[number][] = NAMES) =>
    cluster.announcedBy(`${address}/${address.includes(':') ? 128 : 32}`, nodes)

  step('kubectl describe shows the fields of an address pool', async () => {
    const addresses = ['203.0.113.1-203.0.113.10', '203.0.113.65-203.0.113.75']
    await cluster.apply(objectText('AddressPool', 'doc-example', { protocol: 'bgp', addresses }))
    const shown = await cluster.server.kubectl(
      'describe',
      'addresspool',
      'doc-example',
      '-n',
      NAMESPACE,
    )
    assert.match(shown, /Auto Assign: +true/)
    assert.match(shown, /Protocol: +bgp/)
    for (const range of addresses) assert.ok(shown.includes(range), shown)
    // The controller may receive a new Service before the older pool, and then writes a warning. This first Service
    // takes that risk, because later tests compare the events of their Services word for word. The next one has its
    // name, and so gets its address.
    await shop.apply('any')
    await shop.shows('any', '203.0.113.1')
    await announcedBy('203.0.113.1')
    await shop.kubectl('delete service any')
    await announcedBy('203.0.113.1', [])
  })

  step(
    'a Service gets any address from a pool with autoAssign, and its events name the nodes',
    async () => {
      const addresses = ['198.51.100.0/28']
      await cluster.apply(objectText('IPAddressPool', 'reserved', { addresses, autoAssign: false }))
      await shop.apply('any')
      await shop.shows('any', '203.0.113.1')
      await announcedBy('203.0.113.1')
      const allocated =
        'Normal IPAllocated metallb-controller the Service gets the address 203.0.113.1 from pool "doc-example"'
      await shop.untilEvents('any', (events) => assert.deepEqual(events, [allocated, ...BY_ALL]))
      const described = await shop.kubectl('describe service any')
      assert.match(described, /LoadBalancer Ingress: +203\.0\.113\.1/)
      assert.match(described, /nodeAssigned .* metallb-speaker +announcing from node "n1"/)
      await eventually(async () => assert.deepEqual(await shop.statuses('any'), TO_ROUTER))
    },
  )

  step('a restart or an unrelated change of the Service writes no event again', async () => {
    const before = await shop.events('any')
    const { speaker } = cluster.node('n1')
    await speaker.kill('SIGKILL')
    await speaker.start()
    // SIGTERM, because a killed controller would keep its Lease for a while, and the next one would wait for it.
    await cluster.controller.kill('SIGTERM')
    await cluster.controller.start()
    await shop.kubectl('label service any team=a')
    await shop.kubectl('annotate service any note=b')
    // Each process writes its events in order. After the events of another Service, no old event can follow.
    await shop.apply('later')
    await shop.untilEvents('later', (events) => assert.equal(events.length, 4))
    assert.deepEqual(await shop.events('any'), before)
    await shop.kubectl('delete service later')
  })

  step('a Service gets a specific address from a pool without autoAssign', async () => {
    const annotations = { [POOL]: 'reserved' }
    await shop.apply('specific', { annotations, spec: { loadBalancerIP: '198.51.100.5' } })
    await shop.shows('specific', '198.51.100.5')
    await announcedBy('198.51.100.5')
  })

  step('a Service with an address outside of all pools stays pending, with a warning', async () => {
    await shop.apply('outside', { spec: { loadBalancerIP: '192.0.2.77' } })
    await shop.untilEvents('outside', (events) => {
      assert.equal(events.length, 1)
      assert.match(events[0]!, /^Warning AllocationFailed metallb-controller .*192\.0\.2\.77/)
    })
    await shop.shows('outside', '<pending>')
    const described = await shop.kubectl('describe service outside')
    assert.match(described, /Warning +AllocationFailed .* metallb-controller .*"shop\/outside"/)
    await announcedBy('192.0.2.77', [])
    await shop.kubectl('delete service outside')
  })

  step(
    'a Service gets an address from the pool it names, and moves when it names another pool',
    async () => {
      await cluster.apply(objectText('IPAddressPool', 'gold', { addresses: ['198.51.100.32/29'] }))
      await shop.apply('choosy', { annotations: { [POOL]: 'gold' } })
      await shop.shows('choosy', '198.51.100.32')
      await announcedBy('198.51.100.32')
      await shop.kubectl(`annotate --overwrite service choosy ${POOL}=reserved`)
      await shop.shows('choosy', '198.51.100.0')
      await announcedBy('198.51.100.0')
      await announcedBy('198.51.100.32', [])
      await shop.untilEvents('choosy', (events) => {
        const reasons = events.map((one) => one.split(' ')[1])
        const ofNodes = NAMES.map(() => 'nodeAssigned')
        const moved = ['ClearAssignment', 'IPAllocated', 'IPAllocated']
        assert.deepEqual(reasons, [...moved, ...ofNodes])
      })
    },
  )

  step('a Service whose pool is missing stays pending until the pool exists', async () => {
    await shop.apply('early', { annotations: { [POOL]: 'silver' } })
    await shop.untilEvents('early', (events) =>
      assert.match(events.join(), /AllocationFailed .*"silver"/),
    )
    await shop.shows('early', '<pending>')
    await cluster.apply(objectText('IPAddressPool', 'silver', { addresses: ['198.51.100.40/32'] }))
    await shop.shows('early', '198.51.100.40')
    await announcedBy('198.51.100.40')
  })

  step('a Service that waits for an exhausted pool gets the next free address', async () => {
    await shop.apply('waiting', { annotations: { [POOL]: 'silver' } })
    await shop.untilEvents('waiting', (events) =>
      assert.match(events.join(), /^Warning AllocationFailed/),
    )
    await shop.shows('waiting', '<pending>')
    await shop.kubectl('delete service early')
    await shop.shows('waiting', '198.51.100.40')
    await announcedBy('198.51.100.40')
    await eventually(async () => assert.deepEqual(await shop.statuses('early'), {}))
  })

  step('two Services share an address, and a third one with the same port waits', async () => {
    const annotations = { [SHARE]: 'web-server-svc' }
    const sharing = (port: number) => ({
      annotations,
      spec: { loadBalancerIP: '203.0.113.7', ports: [{ port, protocol: 'TCP' }] },
    })
    await shop.apply('http', sharing(80))
    await shop.apply('https', sharing(443))
    for (const name of ['http', 'https']) await shop.shows(name, '203.0.113.7')
    await shop.apply('second-http', sharing(80))
    await shop.untilEvents('second-http', (events) => {
      assert.equal(events.length, 1)
      assert.match(events[0]!, /^Warning AllocationFailed .*203\.0\.113\.7/)
    })
    await shop.shows('second-http', '<pending>')
    await announcedBy('203.0.113.7')
    const mark = cluster.nodes[0]!.hearing.mark()
    await shop.kubectl('delete service http')
    await shop.shows('second-http', '203.0.113.7')
    await shop.untilEvents('second-http', (events) => assert.equal(events.length, 5))
    const updates = cluster.nodes[0]!.hearing.since(mark)
    const withdrawn = updates.flatMap((one) =>
      one.event === 'update' ? one.withdrawn : [one.event],
    )
    assert.deepEqual(withdrawn, [], 'another Service has the address, so its route stays')
    for (const name of ['https', 'second-http']) await shop.kubectl(`delete service ${name}`)
    await announcedBy('203.0.113.7', [])
  })

  step('two Services share an address and a port if one uses TCP and the other UDP', async () => {
    for (const protocol of ['TCP', 'UDP']) {
      await shop.apply(`dns-${protocol.toLowerCase()}`, {
        annotations: { [SHARE]: 'dns' },
        spec: { loadBalancerIP: '203.0.113.8', ports: [{ port: 53, protocol }] },
      })
    }
    for (const name of ['dns-tcp', 'dns-udp']) await shop.shows(name, '203.0.113.8')
    await announcedBy('203.0.113.8')
  })

  step('pools for a namespace and for labels are used in the order of their priority', async () => {
    const pinned = (addresses: string, serviceAllocation: object) => ({
      addresses: [addresses],
      serviceAllocation,
    })
    const forShop = { priority: 20, namespaces: [SHOP] }
    const serviceSelectors = [{ matchLabels: { tier: 'front' } }]
    const front = { priority: 10, serviceSelectors }
    const others = { priority: 1, namespaces: ['elsewhere'] }
    await cluster.apply(
      objectText('IPAddressPool', 'ours', pinned('198.51.100.64/29', forShop)) +
        objectText('IPAddressPool', 'front', pinned('198.51.100.72/29', front)) +
        objectText('IPAddressPool', 'others', pinned('198.51.100.80/29', others)),
    )
    await shop.apply('plain')
    await shop.shows('plain', '198.51.100.64')
    await shop.apply('labelled', { labels: { tier: 'front' } })
    await shop.shows('labelled', '198.51.100.72')
    await shop.apply('barred', { annotations: { [POOL]: 'others' } })
    await shop.untilEvents('barred', (events) =>
      assert.match(events.join(), /^Warning AllocationFailed/),
    )
    await shop.shows('barred', '<pending>')
    await announcedBy('198.51.100.64')
    await announcedBy('198.51.100.72')
    await shop.kubectl('delete service barred')
    for (const pool of ['ours', 'front', 'others'])
      await cluster.remove('IPAddressPool', pool, NAMESPACE)
    // The Services lose their addresses, because no pool contains them any more.
    await announcedBy('198.51.100.64', [])
    await announcedBy('198.51.100.72', [])
    for (const name of ['plain', 'labelled']) await shop.kubectl(`delete service ${name}`)
  })

  step('Services get IPv6 addresses, and addresses of both families', async () => {
    const addresses = ['203.0.113.128/29', '2002:2:2::1-2002:2:2::100']
    await cluster.apply(objectText('IPAddressPool', 'combined', { addresses, autoAssign: false }))
    const asking = (ipFamilyPolicy: string, ...ipFamilies: string[]) => ({
      annotations: { [POOL]: 'combined' },
      spec: { ipFamilyPolicy, ipFamilies },
    })
    await shop.apply('six', asking('SingleStack', 'IPv6'))
    await shop.shows('six', '2002:2:2::1')
    await shop.apply('both', asking('RequireDualStack', 'IPv4', 'IPv6'))
    await shop.shows('both', '2002:2:2::2,203.0.113.128')
    await shop.apply('willing', asking('PreferDualStack', 'IPv6', 'IPv4'))
    await shop.shows('willing', '2002:2:2::3,203.0.113.129')
    await announcedBy('203.0.113.128')
    await announcedBy('203.0.113.129')
    const statuses = async () => Object.keys(await shop.statuses('both'))
    await eventually(async () => assert.deepEqual(await statuses(), [...NAMES]))
    const nobody = Object.fromEntries(NAMES.map((name) => [name, []]))
    assert.deepEqual(await shop.statuses('six'), nobody, 'the session carries IPv4 only')
  })

  step(
    'with policy Local, only nodes with a Pod announce, and events and statuses name them',
    async () => {
      await shop.apply('local', { spec: { externalTrafficPolicy: 'Local' } })
      const address = await cluster.addressOf('local')
      await announcedBy(address, ['n2'])
      await shop.untilEvents('local', (events) =>
        assert.deepEqual(events.slice(1), [assigned('n2')]),
      )
      await cluster.apply(endpointsText('local', 'n3'))
      await announcedBy(address, ['n3'])
      await shop.untilEvents('local', (events) => {
        assert.deepEqual(events.slice(1), [assigned('n2'), assigned('n3')])
      })
      const nodes = async () => Object.keys(await shop.statuses('local'))
      await eventually(async () => assert.deepEqual(await nodes(), ['n3']))
    },
  )

  step('the statuses of the pools count the assigned addresses', async () => {
    const counted = async (name: string) =>
      (await cluster.find('IPAddressPool', name, NAMESPACE))?.status
    await eventually(async () => {
      const [reserved, gold, combined] = await Promise.all(
        ['reserved', 'gold', 'combined'].map(counted),
      )
      const four = (assignedIPv4: number, availableIPv4: number) => ({
        assignedIPv4,
        availableIPv4,
        assignedIPv6: 0,
        availableIPv6: 0,
      })
      assert.deepEqual(reserved, four(2, 14))
      const retained = [{ address: '198.51.100.32', namespace: SHOP, serviceName: 'choosy' }]
      assert.partialDeepStrictEqual(gold, { ...four(0, 8), retained })
      assert.deepEqual(combined, { ...four(2, 6), assignedIPv6: 3, availableIPv6: 253 })
    })
  })

  step('a peer uses the password from the Secret that it names', async () => {
    const data = { password: btoa('s3cret') }
    const metadata = { name: 'bgp-auth-secret', namespace: NAMESPACE }
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata, type: 'Opaque', data }
    const peer = { myASN: NODE_ASN, peerASN: ROUTER.asn, peerAddress: '192.0.2.2' }
    const locked = { ...peer, password: 'bgp-auth-secret' }
    await cluster.apply(`---\n${JSON.stringify(secret)}\n`)
    await cluster.apply(objectText('BGPPeer', 'locked', locked, 'v1beta2'))
    await eventually(async () => {
      for (const { frr } of cluster.nodes) {
        assert.match(
          await frr.vtysh('show running-config'),
          /neighbor 192\.0\.2\.2 password s3cret/,
        )
      }
    })
  })

  step(
    'after all Services are deleted, the router has no route and no status remains',
    async () => {
      await shop.kubectl('delete service --all')
      for (const { hearing } of cluster.nodes) await hearing.counts(0)
      await eventually(async () => assert.deepEqual(await cluster.list('ServiceBGPStatus'), []))
      for (const { hearing } of cluster.nodes)
        assert.equal(hearing.sessions, 1, 'the session was never interrupted')
    },
  )
})
