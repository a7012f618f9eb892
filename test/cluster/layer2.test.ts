// Drill: layer2. Long. The steps of layer 2, and then faults of an owner. There are three nodes. The third one runs no FRR,
// and must work all the same.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { startWitness } from '../support/lab/witness.ts'
import { addReturnSteps } from './layer2-returns.ts'
import { addLayer2Steps, FENCES, serve, untilStatuses } from './layer2-steps.ts'
import { skipWithoutCluster } from './support/control-plane.ts'
import { addresses } from './support/failover-cluster.ts'
import { type Layer2Cluster, openLayer2Cluster } from './support/layer2-cluster.ts'
import { layer2Text } from './support/layer2-objects.ts'
import { addressOfNode, advertisementText, NAMESPACE, peerText, ROUTER } from './support/objects.ts'
import { assigned, Shop } from './support/shop.ts'

suite('layer 2, from objects to the LAN', { skip: await skipWithoutCluster() }, () => {
  let cluster: Layer2Cluster
  let shop: Shop
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openLayer2Cluster({ frr: ['n1', 'n2'] })
    shop = new Shop(cluster)
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  addLayer2Steps(step, () => cluster)

  step('nodes with FRR also announce the Service over BGP', async () => {
    const { netns } = cluster.visitor
    await using witness = await startWitness({ netns, asn: ROUTER.asn })
    const address = addresses.take('n3')
    await serve(cluster, 'twofold', { address })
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
    await untilStatuses(cluster, 'twofold', [])
    assert.ok(witness.table(addressOfNode('n1')).has(`${address}/32`), 'the BGP route stays')
    await cluster.apply(layer2Text())
    await cluster.answeredBy(address, 'n3')
  })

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
      await serve(cluster, 'extra', { address, labels: other })
      const failed = new RegExp(`Warning announceFailed .*"${address}" .*"n3"`)
      await shop.untilEvents('extra', (events) => assert.match(events.join('\n'), failed))
      await cluster.answeredByNobody(address, FENCES)
      const { netns } = cluster.node('n3')
      await netns.ip('link set eth0 down', 'link set eth0 name eth7', 'link set eth7 up')
      await cluster.answeredBy(address, 'n3')
    },
  )
})

const notOther = { key: 'other/interface', operator: 'DoesNotExist' }
