import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reject } from '../../test/support/api-server/fake-api-server.ts'
import { servingCluster } from '../../test/support/api-server/serving-cluster.ts'
import { NAMESPACE, raw } from '../../test/support/objects/build.ts'
import { ALLOCATED_FROM_POOL, SERVICE_NAME_LABEL } from '../api/annotations.ts'
import { WorldSnapshot } from '../process/snapshot.ts'
import { openLog } from '../program/log.ts'
import { LossReview } from './loss-review.ts'

async function openReview(more?: Parameters<typeof servingCluster>[0]) {
  const fake = await servingCluster(more)
  await fake.cluster.ready
  const snapshot = new WorldSnapshot({ namespace: NAMESPACE, lbClass: '' })
  snapshot.update(fake.cluster.takeChanges())
  const context = { ...snapshot.admissionContext(), world: snapshot.world(0) }
  const review = new LossReview({ client: fake.client, log: openLog('none') })
  /** Without a spec, the advertisement is deleted. */
  async function warningsOn(spec?: object, ageMs = () => 0): Promise<string> {
    const request = {
      uid: '1',
      kind: { group: 'metallb.io', version: 'v1beta1', kind: 'BGPAdvertisement' },
      name: 'all',
      namespace: NAMESPACE,
      operation: spec ? 'UPDATE' : 'DELETE',
      object: spec && raw('BGPAdvertisement', 'all', { spec }),
    }
    const body = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', request }
    return (await review.warningsOn(body, context, ageMs)).join('\n')
  }
  return { ...fake, warningsOn }
}

const on = (name: string) => ({ nodeSelectors: [{ matchLabels: { name } }] })

test('a warning knows the nodes of the Pods, which the controller does not watch', async () => {
  await using review = await openReview()
  assert.equal(await review.warningsOn(on('n1')), '')
  assert.match(
    await review.warningsOn(on('n2')),
    /^1 Service would lose the last BGP route, because .*Local.*: default\/web$/,
  )
})

test('a warning counts a sharer with the policy Cluster, as the speakers do', async () => {
  const only = (...values: string[]) => ({
    serviceSelectors: [{ matchExpressions: [{ key: 'name', operator: 'In', values }] }],
  })
  await using review = await openReview(({ put }) => {
    put('IPAddressPool', 'one', { spec: { addresses: ['203.0.113.1/32'], localSharing: true } })
    put('BGPAdvertisement', 'second', { spec: { ...on('n2'), ...only('c') } })
    const annotations = { [ALLOCATED_FROM_POOL]: 'one', 'metallb.io/allow-shared-ip': 'key' }
    const status = { loadBalancer: { ingress: [{ ip: '203.0.113.1' }] } }
    for (const [name, externalTrafficPolicy, nodeName, port] of [
      ['a', 'Local', 'n1', 80],
      ['b', 'Local', 'n2', 81],
      ['c', 'Cluster', 'n1', 82],
    ] as const) {
      const own = { externalTrafficPolicy, selector: { name }, ports: [{ port }] }
      const spec = { type: 'LoadBalancer', clusterIPs: ['10.96.0.2'], ...own }
      put('Service', name, { spec, status }, { annotations, labels: { name } })
      const endpoints = [{ addresses: ['10.1.0.2'], nodeName }]
      put('EndpointSlice', name, { endpoints }, { labels: { [SERVICE_NAME_LABEL]: name } })
    }
  })
  assert.match(await review.warningsOn(only('a', 'b')), /last BGP route, .*: default\/a$/m)
})

test('without the API server, a warning still has what the objects show', async () => {
  await using review = await openReview()
  review.server.intercept = (_asked, response) => {
    reject(response, 500, 'InternalError', 'down')
    return true
  }
  assert.match(await review.warningsOn(), /no advertisement.*: default\/web$/)
})

test('a write that a flood keeps from its prediction says so', async () => {
  await using review = await openReview()
  const all = await Promise.all(Array.from({ length: 65 }, () => review.warningsOn()))
  assert.match(all[0]!, /would lose/)
  assert.match(all.at(-1)!, /has not checked .* busy/)
})

test('a request that has waited too long gets its answer without a prediction', async () => {
  await using review = await openReview()
  assert.match(await review.warningsOn(undefined, () => 2_000), /has not checked .* busy/)
})

test('a prediction on a slow CPU gives up before the API server does', async () => {
  await using review = await openReview()
  let ageMs = 0
  const slowClock = () => (ageMs += 700)
  assert.match(await review.warningsOn(undefined, slowClock), /has not checked .* busy/)
})

test('while the API server hangs, a warning has what the objects show or says that it is missing', async () => {
  await using review = await openReview()
  review.server.intercept = () => true
  assert.match(await review.warningsOn(undefined, () => 1_990), /would lose/)
  assert.match(await review.warningsOn(on('n2'), () => 1_990), /has not checked/)
})
