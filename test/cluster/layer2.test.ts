// Long. Layer 2 from objects to the LAN: which node answers for a Service, to which machine the kernel of a client
// sends, and what users see. There are three nodes. The third one runs no FRR, and must work all the same.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { startWitness } from '../support/lab/witness.ts'
import { addReturnSteps } from './layer2-returns.ts'
import { skipWithoutCluster } from './support/control-plane.ts'
import { addresses } from './support/failover-cluster.ts'
import { type Layer2Cluster, openLayer2Cluster } from './support/layer2-cluster.ts'
import { layer2ServiceText, layer2Text, ownerOf } from './support/layer2-objects.ts'
import {
  addressOfNode,
  advertisementText,
  endpointsText,
  NAMES,
  NAMESPACE,
  type NodeName,
  peerText,
  ROUTER,
  SHOP,
} from './support/objects.ts'
import { assigned, Shop } from './support/shop.ts'

/** One address of each node, which the node always answers. See `answeredByNobody`. */
const FENCES = NAMES.map((node) => addresses.take(node))

suite('layer 2, from objects to the LAN', { skip: await skipWithoutCluster() }, () => {
  let cluster: Layer2Cluster
  let shop: Shop
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openLayer2Cluster({ frr: ['n1', 'n2'] })
    shop = new Shop(cluster)
    for (const [at, address] of FENCES.entries()) await serve(`fence-${NAMES[at]}`, { address })
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  type Options = Parameters<typeof layer2ServiceText>[1] & { readonly on?: NodeName }
  const serve = (name: string, { on = 'n1', ...options }: Options = {}) =>
    cluster.apply(layer2ServiceText(name, options) + endpointsText(name, on))

  step('every node answers for the addresses for which it is elected', async () => {
    for (const [at, address] of FENCES.entries()) await cluster.answeredBy(address, NAMES[at]!)
  })

  step(
    'the node that is elected for the first address of a Service answers for both families',
    async () => {
      await serve('dual', { isDual: true })
      const both = await cluster.addressesOf('dual')
      assert.deepEqual(both.map((address) => address.includes(':')).sort(), [false, true])
      const owner = ownerOf(both[0]!, NAMES)
      for (const address of both) await cluster.answeredBy(address, owner)
    },
  )

  step('events and statuses name the node that announces a Service', async () => {
    const address = addresses.take('n3', 'n1')
    await serve('told', { address })
    await shop.untilEvents('told', (events) => {
      assert.deepEqual(
        events.filter((event) => / nodeAssigned /.test(event)),
        [assigned('n3', 'layer2')],
      )
    })
    await untilStatuses('told', ['n3'])
  })

  step(
    'with policy Local a node with endpoints answers, and the address follows the endpoints',
    async () => {
      const address = addresses.take('n1', 'n2')
      await serve('local', { address, policy: 'Local', on: 'n2' })
      await cluster.answeredBy(address, 'n2')
      await cluster.apply(endpointsText('local', 'n3'))
      await cluster.answeredBy(address, 'n3')
      await untilStatuses('local', ['n3'])
      await cluster.remove('EndpointSlice', 'local-1')
      await cluster.answeredByNobody(address, FENCES)
      await untilStatuses('local', [])
    },
  )

  step(
    'a node gives its addresses away while a label excludes it from load balancers',
    async () => {
      const address = addresses.take('n2', 'n3')
      await serve('labelled', { address })
      await cluster.answeredBy(address, 'n2')
      const label = 'node.kubernetes.io/exclude-from-external-load-balancers'
      await cluster.server.kubectl('label', 'node', 'n2', `${label}=`)
      await cluster.answeredBy(address, 'n3')
      await cluster.server.kubectl('label', 'node', 'n2', `${label}-`)
      await cluster.answeredBy(address, 'n2')
      await untilStatuses('labelled', ['n2'])
    },
  )

  step('only nodes that the advertisement selects can be elected', async () => {
    const address = addresses.take('n1', 'n2', 'n3')
    await serve('selected', { address })
    await cluster.answeredBy(address, 'n1')
    const nodeSelectors = [{ matchLabels: { 'kubernetes.io/hostname': 'n3' } }]
    await cluster.apply(layer2Text('all', { nodeSelectors }))
    await cluster.answeredBy(address, 'n3')
    await cluster.apply(layer2Text('all'))
    await cluster.answeredBy(address, 'n1')
  })

  step('nodes with FRR also announce the Service over BGP', async () => {
    const { netns } = cluster.visitor
    await using witness = await startWitness({ netns, asn: ROUTER.asn })
    const address = addresses.take('n3')
    await serve('twofold', { address })
    await cluster.apply(advertisementText() + peerText())
    await eventually(() => {
      for (const node of ['n1', 'n2'] as const) {
        assert.ok(
          witness.table(addressOfNode(node)).has(`${address}/32`),
          `${node} announces the route`,
        )
      }
    })
    await cluster.answeredBy(address, 'n3')
    await shop.untilEvents('twofold', (events) => {
      assert.deepEqual(
        events.filter((event) => / nodeAssigned /.test(event)),
        [assigned('n1'), assigned('n2'), assigned('n3', 'layer2')],
      )
    })
    await cluster.remove('L2Advertisement', 'all', NAMESPACE)
    await untilStatuses('twofold', [])
    assert.ok(witness.table(addressOfNode('n1')).has(`${address}/32`), 'the BGP route stays')
    await cluster.apply(layer2Text())
    await cluster.answeredBy(address, 'n3')
  })

  step(
    'after a Service is deleted, no node answers for its address, and its status is deleted',
    async () => {
      const address = addresses.take('n2')
      await serve('brief', { address })
      await cluster.answeredBy(address, 'n2')
      await untilStatuses('brief', ['n2'])
      await cluster.remove('Service', 'brief')
      await cluster.answeredByNobody(address, FENCES)
      await untilStatuses('brief', [])
    },
  )

  addReturnSteps(step, () => cluster)

  // Last, because the interface keeps its new name. The node has no FRR, because zebra 8.4 can lose the
  // address of a renamed interface.
  step(
    'an advertisement for a missing interface causes a warning, until the interface exists',
    async () => {
      const address = addresses.take('n3')
      const other = { 'other/interface': 'yes' }
      await cluster.apply(
        layer2Text('all', { serviceSelectors: [{ matchExpressions: [notOther] }] }),
      )
      await cluster.apply(
        layer2Text('extra', { interfaces: ['eth7'], serviceSelectors: [{ matchLabels: other }] }),
      )
      await serve('extra', { address, labels: other })
      const failed = new RegExp(`Warning announceFailed .*"${address}" .*"n3"`)
      await shop.untilEvents('extra', (events) => assert.match(events.join('\n'), failed))
      await cluster.answeredByNobody(address, FENCES)
      const { netns } = cluster.node('n3')
      await netns.ip('link set eth0 down', 'link set eth0 name eth7', 'link set eth7 up')
      await cluster.answeredBy(address, 'n3')
    },
  )

  /** Waits until the ServiceL2Status objects of a Service name exactly these nodes. */
  async function untilStatuses(service: string, nodes: readonly NodeName[]): Promise<void> {
    await eventually(async () => {
      const statuses = (await cluster.list('ServiceL2Status')).map(({ status }) => status)
      const about = statuses.filter((status) => status?.serviceName === service)
      const expected = nodes.map((node) => ({
        node,
        serviceName: service,
        serviceNamespace: SHOP,
      }))
      assert.deepEqual(
        about.map(({ interfaces: _, ...rest }) => rest),
        expected,
      )
    })
  }
})

const notOther = { key: 'other/interface', operator: 'DoesNotExist' }
