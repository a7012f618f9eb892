// From objects to routes at a real API server: the steps apply objects as users do, and check the statuses that users see
// and the routes that the router receives from each of three nodes. features.test.ts and route.test.ts run them.
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../support/harness/eventually.ts'
import type { Story } from '../support/harness/story.ts'
import type { Announced } from '../support/lab/bgp-update.ts'
import type { Cluster } from './support/cluster.ts'
import {
  addressOfNode,
  COMMUNITY,
  endpointsText,
  NAMES,
  NAMESPACE,
  NODE_ASN,
  peerText,
  poolText,
  ROUTER,
  SHOP,
  serviceText,
  webText,
} from './support/objects.ts'
import { unnoticed } from './support/unnoticed.ts'

/** The cluster has the pool, the advertisement and the peer of objects.ts, and no Service yet. */
export function addRouteSteps(step: Story['step'], opened: () => Cluster): void {
  let cluster: Cluster

  step('a Service gets an address, and every node announces it with the community', async () => {
    cluster = opened()
    await cluster.apply(webText('web', 'n2'))
    const prefix = `${await cluster.addressOf('web')}/32`
    await cluster.announcedBy(prefix, NAMES, hasCommunity)
    for (const { name, hearing } of cluster.nodes) {
      assert.equal(hearing.table.get(prefix)?.route.nextHop, addressOfNode(name))
    }
    const service = await cluster.find('Service', 'web')
    assert.equal(service?.metadata.annotations?.['metallb.io/ip-allocated-from-pool'], 'all')
  })

  step('each node reports the peers to which it announces a Service', async () => {
    await eventually(async () => {
      const statuses = await bgpStatuses('web')
      const expected = NAMES.map((node) => ({
        node,
        serviceName: 'web',
        serviceNamespace: SHOP,
        peers: ['router'],
        receivedBy: ['router'],
      }))
      assert.deepEqual(statuses, expected)
    })
  })

  step(
    'each session of a node has a BGPSessionState with the same fields as in frr-k8s',
    async () => {
      await eventually(async () => {
        const states = (await cluster.list('BGPSessionState')).map(({ status }) => status as OfNode)
        const up = {
          peer: ROUTER.address,
          vrf: '',
          bgpStatus: 'Established',
          bfdStatus: 'N/A',
          // Ferrule's own fields.
          bgpPeer: 'router',
          sentRoutes: { ipv4: 'All' },
          holdTime: '90s',
        }
        const expected = NAMES.map((node) => ({ node, ...up }))
        assert.deepEqual(states.toSorted(byNode), expected)
      })
      const label = 'frrk8s.metallb.io/node=n2'
      const shown = await cluster.server.kubectl(
        'get',
        'bgpsessionstates',
        '-n',
        NAMESPACE,
        '-l',
        label,
      )
      assert.match(
        shown,
        /^NAME +NODE +PEER +VRF +BGP +BFD +DOWN FOR +LAST RESET +CAUSE *\nn2-[0-9a-f]+ +n2 .* Established +N\/A/,
      )
    },
  )

  step('a BGPPeer has an event about its session with each node', async () => {
    await eventually(async () => {
      const shown = await cluster.server.kubectl('describe', 'bgppeer', 'router', '-n', NAMESPACE)
      for (const node of NAMES) {
        const sentence = `BGP session of node "${node}" with ${ROUTER.address}:179 is up`
        const line = shown.split('\n').find((one) => one.includes(sentence))
        assert.match(line ?? '', /Normal +sessionUp .* metallb-speaker/)
      }
    })
  })

  step('the controller and every speaker report a valid configuration', async () => {
    await eventually(async () => {
      assert.deepEqual(await resultsOf(cluster), {
        controller: 'Valid',
        ...Object.fromEntries(NAMES.map((node) => [`speaker-${node}`, 'Valid'])),
      })
    })
  })

  step('the status of a pool counts its addresses', async () => {
    await eventually(async () => {
      const pool = await cluster.find('IPAddressPool', 'all', NAMESPACE)
      assert.deepEqual(pool?.status, {
        assignedIPv4: 1,
        availableIPv4: 65535,
        assignedIPv6: 0,
        availableIPv6: 0,
      })
    })
  })

  step(
    'with policy Local only the node of the endpoint announces, and the route follows the endpoint',
    async () => {
      await cluster.apply(webText('local', 'n2'))
      const prefix = `${await cluster.addressOf('local')}/32`
      await cluster.announcedBy(prefix, NAMES)
      await cluster.apply(serviceText('local', { policy: 'Local' }))
      await cluster.announcedBy(prefix, ['n2'])
      await cluster.apply(endpointsText('local', 'n3'))
      await cluster.announcedBy(prefix, ['n3'])
      await eventually(async () => {
        const nodes = (await bgpStatuses('local')).map(({ node }) => node)
        assert.deepEqual(nodes, ['n3'])
      })
      await cluster.remove('EndpointSlice', 'local-1')
      await cluster.announcedBy(prefix, [])
      assert.equal(
        `${await cluster.addressOf('local')}/32`,
        prefix,
        'the Service keeps its address',
      )
    },
  )

  step('a deleted Service is withdrawn, and its statuses are deleted', async () => {
    await cluster.apply(webText('brief', 'n1'))
    const prefix = `${await cluster.addressOf('brief')}/32`
    await cluster.announcedBy(prefix, NAMES)
    await eventually(async () => assert.equal((await bgpStatuses('brief')).length, NAMES.length))
    await cluster.remove('Service', 'brief')
    await cluster.announcedBy(prefix, [])
    await eventually(async () => assert.deepEqual(await bgpStatuses('brief'), []))
  })

  step('an annotation selects the pool', async () => {
    await cluster.apply(poolText('premium', '203.0.113.0/24', { autoAssign: false }))
    const annotations = { 'metallb.io/address-pool': 'premium' }
    await cluster.apply(webText('paying', 'n1', { annotations }))
    const address = await cluster.addressOf('paying')
    assert.match(address, /^203\.0\.113\./)
    await cluster.announcedBy(`${address}/32`, NAMES)
  })

  step('an annotation selects the address, and a new value moves the Service', async () => {
    const asking = (address: string) =>
      webText('asking', 'n1', { annotations: { 'metallb.io/loadBalancerIPs': address } })
    await cluster.apply(asking('198.18.200.7'))
    await cluster.announcedBy('198.18.200.7/32', NAMES)
    assert.equal(await cluster.addressOf('asking'), '198.18.200.7')
    await cluster.apply(asking('198.18.200.8'))
    await cluster.announcedBy('198.18.200.8/32', NAMES)
    await cluster.announcedBy('198.18.200.7/32', [])
    assert.equal(await cluster.addressOf('asking'), '198.18.200.8')
  })

  step(
    'a Service without a pool stays pending with a reason in the log, until the pool exists',
    async () => {
      const annotations = { 'metallb.io/address-pool': 'later' }
      const failure = await cluster.controller.tells(/AllocationFailed.*shop\/waiting/)
      await cluster.apply(webText('waiting', 'n1', { annotations }))
      const { msg } = JSON.parse(await failure.line())
      assert.match(msg, /the pool that the annotation names does not exist: "later"/)
      const waiting = await cluster.find('Service', 'waiting')
      assert.deepEqual(waiting?.status, { loadBalancer: {} })
      const shown = await cluster.server.kubectl('get', 'service', 'waiting', '-n', SHOP)
      assert.match(shown, /<pending>/)
      await cluster.apply(poolText('later', '198.19.0.0/28', { autoAssign: false }))
      await cluster.announcedBy(`${await cluster.addressOf('waiting')}/32`, NAMES)
    },
  )

  step(
    'every speaker reports a peer without its Secret, and still announces to the other peers',
    async () => {
      await cluster.apply(peerText('locked', { address: '192.0.2.2', secret: 'nowhere' }))
      await eventually(async () => {
        for (const node of NAMES) {
          const state = await cluster.find('ConfigurationState', `speaker-${node}`, NAMESPACE)
          assert.equal(state?.status?.result, 'Invalid')
          assert.match(state.status.errorSummary, /locked.*nowhere/)
        }
      })
      await cluster.apply(webText('beside', 'n1'))
      await cluster.announcedBy(`${await cluster.addressOf('beside')}/32`, NAMES, hasCommunity)
      for (const { hearing } of cluster.nodes)
        assert.equal(hearing.sessions, 1, 'the session was never interrupted')
      await cluster.remove('BGPPeer', 'locked', NAMESPACE)
      await eventually(async () => {
        for (const result of Object.values(await resultsOf(cluster))) assert.equal(result, 'Valid')
      })
    },
  )

  step(
    'objects that are deleted and created again at once move no address and no route',
    async () => {
      await cluster.apply(webText('gives', 'n1'))
      const first = await cluster.addressOf('gives')
      await cluster.apply(webText('stays', 'n1'))
      const address = await cluster.addressOf('stays')
      await cluster.announcedBy(`${address}/32`, NAMES)
      // A new choice of an address would be this one.
      await cluster.remove('Service', 'gives')
      await cluster.announcedBy(`${first}/32`, [])
      const file = join(cluster.server.dir, 'replaced.json')
      await unnoticed(cluster, async () => {
        // kubectl deletes all objects before it creates the first, and an advertisement has the shortest grace period.
        for (const kinds of ['ipaddresspools,bgppeers,communities', 'bgpadvertisements']) {
          await writeFile(
            file,
            await cluster.server.kubectl('get', kinds, '-n', NAMESPACE, '-o', 'json'),
          )
          // To validate, kubectl loads the OpenAPI schema after it has deleted. On a busy machine that can outlast the grace period.
          await cluster.server.kubectl('replace', '--force', '--validate=false', '-f', file)
        }
      })
      assert.equal(await cluster.addressOf('stays'), address)
      await cluster.remove('Service', 'stays')
    },
  )

  async function bgpStatuses(service: string): Promise<readonly BgpStatus[]> {
    const found = (await cluster.list('ServiceBGPStatus')).map(({ status }) => status as BgpStatus)
    return found.filter(({ serviceName }) => serviceName === service).sort(byNode)
  }
}

/** The result of each ConfigurationState, by its name. */
export async function resultsOf(cluster: Cluster): Promise<Record<string, string>> {
  const states = await cluster.list('ConfigurationState')
  return Object.fromEntries(states.map(({ metadata, status }) => [metadata.name, status?.result]))
}

interface OfNode {
  readonly node: string
}

const byNode = (a: OfNode, b: OfNode): number => a.node.localeCompare(b.node)

interface BgpStatus extends OfNode {
  readonly serviceName: string
}

const hasCommunity = ({ communities, asPath }: Announced): boolean =>
  communities.join() === COMMUNITY && asPath.join() === String(NODE_ASN)
