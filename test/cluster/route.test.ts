// Drill: kube. The steps from objects to routes and some rarer ones, also with the oldest and the newest API server.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { apiServerVersion } from '../kube/support/releases.ts'
import { eventually } from '../support/harness/eventually.ts'
import { story } from '../support/harness/story.ts'
import { addRouteSteps, resultsOf } from './route-steps.ts'
import { type Cluster, openCluster, skipWithoutCluster } from './support/cluster.ts'
import {
  NAMES,
  NAMESPACE,
  NODE_ASN,
  objectText,
  partText,
  poolText,
  ROUTER,
} from './support/objects.ts'

suite(`from objects to routes at ${apiServerVersion()}`, {
  skip: await skipWithoutCluster(),
}, () => {
  let cluster: Cluster
  const { step, runSteps } = story()
  test('all steps pass, in order', runSteps)

  before(async () => {
    cluster = await openCluster()
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  addRouteSteps(step, () => cluster)

  step('only the speaker of its node reports a peer that selects one node', async () => {
    const selectors = [{ matchLabels: { 'kubernetes.io/hostname': 'n2' } }]
    const spec = {
      myASN: 64512,
      peerASN: 64513,
      peerAddress: '192.0.2.3',
      nodeSelectors: selectors,
    }
    await cluster.apply(
      objectText('BGPPeer', 'partial', { ...spec, bfdProfile: 'nowhere' }, 'v1beta2'),
    )
    await eventually(async () => assert.equal((await resultsOf(cluster))['speaker-n2'], 'Invalid'))
    // Every other role has seen the peer too when it has seen a later problem.
    await cluster.apply(poolText('twice'))
    await eventually(async () => {
      for (const name of ['controller', ...NAMES.map((node) => `speaker-${node}`)]) {
        const { errorSummary } = (await cluster.find('ConfigurationState', name, NAMESPACE))!.status
        assert.match(errorSummary, /IPAddressPool metallb-system\/twice/)
        assert.equal(errorSummary.includes('partial'), name === 'speaker-n2', name)
      }
    })
    await cluster.remove('IPAddressPool', 'twice', NAMESPACE)
    await cluster.remove('BGPPeer', 'partial', NAMESPACE)
    await eventually(async () => {
      for (const result of Object.values(await resultsOf(cluster))) assert.equal(result, 'Valid')
    })
  })

  step(
    'a FRRConfiguration adds a route on the nodes that it selects, and a contradicting one is rejected',
    async () => {
      const neighbor = { address: ROUTER.address, asn: ROUTER.asn }
      const toAdvertise = { allowed: { mode: 'all' } }
      const own = {
        asn: NODE_ASN,
        prefixes: ['203.0.113.0/24'],
        neighbors: [{ ...neighbor, toAdvertise }],
      }
      const nodeSelector = { matchLabels: { 'kubernetes.io/hostname': 'n2' } }
      await cluster.apply(partText('own-network', { bgp: { routers: [own] }, nodeSelector }))
      await cluster.announcedBy('203.0.113.0/24', ['n2'])

      const other = { asn: NODE_ASN, neighbors: [{ ...neighbor, asn: ROUTER.asn + 1 }] }
      await cluster.apply(partText('other-asn', { bgp: { routers: [other] } }))
      await eventually(async () => {
        const { errorSummary } = (await cluster.find(
          'ConfigurationState',
          'speaker-n1',
          NAMESPACE,
        ))!.status
        assert.match(errorSummary, /AS number 64513 differs from 64512 of BGPPeer "router"/)
      })
      await cluster.remove('FRRConfiguration', 'other-asn', NAMESPACE)
      await cluster.remove('FRRConfiguration', 'own-network', NAMESPACE)
      await cluster.announcedBy('203.0.113.0/24', [])
    },
  )
})
