import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SERVICE_NAME_LABEL } from '../../api/annotations.ts'
import type { EndpointSlice } from '../../api/core.ts'
import {
  hasUsableEndpoint,
  readyNodes,
  servingNodes,
  usableEndpoints,
} from '../../reconciler/speaker/announce.ts'
import { RESOURCES } from '../client/resources.ts'
import { KindCopy } from './kind-copy.ts'
import { SliceIndex } from './slice-index.ts'

let version = 0
const object = (name: string, fields: object, service = 'web') => {
  const labels = { [SERVICE_NAME_LABEL]: service }
  const metadata = { name, namespace: 'shop', labels, resourceVersion: `${++version}` }
  return { apiVersion: '', kind: '', metadata, ...fields }
}
const pod = (nodeName: string, conditions = {}) => ({
  addresses: ['10.0.0.1'],
  nodeName,
  conditions,
})
const UNREADY = { ready: false }
const ENDING = { ready: false, serving: true, terminating: true }

/** The slices of the Services `web` and `other`, for the speaker of n1. */
function slicesWith(externalTrafficPolicy: string, hasLayer2 = false, hasWeights = false) {
  const index = new SliceIndex('n1')
  const services = new KindCopy(RESOURCES.Service, '')
  const spec = { type: 'LoadBalancer', externalTrafficPolicy }
  for (const name of ['web', 'other']) index.note(services.put(object(name, { spec }))!)
  if (hasLayer2) index.followAllNodes()
  if (hasWeights) index.followPodCounts()
  return new KindCopy(RESOURCES.EndpointSlice, '', index)
}

test('no pass starts when only the address of a Pod changes', () => {
  const slices = slicesWith('Local', true)
  slices.put(object('a', { endpoints: [pod('n2')] }))
  slices.take()
  slices.put(object('a', { endpoints: [{ ...pod('n2'), addresses: ['10.0.0.2'] }] }))
  assert.deepEqual(slices.take(), [])
})

for (const [title, policy, before, now, isChange] of [
  ['a Pod moves', 'Cluster', [pod('n1')], [pod('n2')], false],
  ['one of two Pods fails', 'Cluster', [pod('n1'), pod('n2')], [pod('n2')], false],
  ['the last Pod fails', 'Cluster', [pod('n1')], [pod('n1', UNREADY)], true],
  ['the slice gets a mistake', 'Cluster', [pod('n1')], 'none', true],
  ['a Pod leaves this node', 'Local', [pod('n1')], [pod('n2')], true],
  ['a Pod moves between other nodes', 'Local', [pod('n2')], [pod('n3')], false],
] as const) {
  test(`policy ${policy}: ${isChange ? 'a' : 'no'} pass starts when ${title}`, () => {
    const slices = slicesWith(policy)
    slices.put(object('a', { endpoints: before }))
    assert.equal(slices.take().length, 1)
    slices.put(object('a', { endpoints: now }))
    assert.equal(slices.hasPending, isChange)
  })
}

for (const [policy, hasWeights, node, isChange] of [
  ['Local', true, 'n1', true],
  ['Local', true, 'n2', false],
  ['Local', false, 'n1', false],
  ['Cluster', true, 'n1', false],
] as const) {
  test(`policy ${policy} ${hasWeights ? 'with' : 'without'} weights: a second Pod on ${node} starts ${isChange ? 'a' : 'no'} pass`, () => {
    const slices = slicesWith(policy, true, hasWeights)
    const endpoints = [pod('n1'), pod('n2')]
    slices.put(object('a', { endpoints }))
    slices.take()
    slices.put(
      object('a', { endpoints: [...endpoints, { ...pod(node), addresses: ['10.0.0.2'] }] }),
    )
    assert.equal(slices.hasPending, isChange)
    assert.doesNotMatch((slices.object('shop/a') as EndpointSlice).readyPods, /n2/)
  })
}

test('a pass starts when a slice moves to another Service', () => {
  const slices = slicesWith('Cluster')
  for (const service of ['web', 'other']) {
    slices.put(object('a', { endpoints: [pod('n1')] }, service))
    assert.equal(slices.take().length, 1)
  }
})

const statesOn = (nodeName: string): object[][] => [
  [],
  [{ nodeName }],
  ...[{}, UNREADY, ENDING].map((conditions) => [pod(nodeName, conditions)]),
]
const STATES = statesOn('n1').flatMap((own) => statesOn('n2').map((far) => [...own, ...far]))

for (const [policy, hasLayer2, ask] of [
  ['Cluster', true, (all) => [usableEndpoints(all, 'n1').anywhere, hasUsableEndpoint(all)]],
  ['Local', false, (all) => usableEndpoints(all, 'n1')],
  ['Local', true, (all) => [usableEndpoints(all, 'n1'), servingNodes(all), readyNodes(all)]],
] as [string, boolean, (all: EndpointSlice[]) => unknown][]) {
  test(`policy ${policy} ${hasLayer2 ? 'with' : 'without'} layer 2: the slice of the passes gives the answers of the latest one`, () => {
    const slices = slicesWith(policy, hasLayer2)
    let known: unknown
    for (const endpoints of STATES.flatMap((one) => STATES.flatMap((next) => [one, next]))) {
      slices.put(object('a', { endpoints }))
      known = slices.take()[0]?.object ?? known
      assert.deepEqual(
        ask([known as EndpointSlice]),
        ask([slices.object('shop/a') as EndpointSlice]),
      )
    }
  })
}

test('a slice whose label names another Service leaves nothing with the first one', () => {
  const index = new SliceIndex('n1')
  const slices = new KindCopy(RESOURCES.EndpointSlice, '', index)
  index.note(slices.put(object('a', {}, 'web'))!)
  index.note(slices.put(object('a', {}, 'other'))!)
  assert.deepEqual([...index.keysOf('shop/web')], [])
  assert.deepEqual([...index.keysOf('shop/other')], ['shop/a'])
})

test('a Pod that moves between other nodes starts a pass only for a Local Service that may share its address', () => {
  const changesWith = (annotations: Record<string, string>) => {
    const index = new SliceIndex('n1')
    const web = object('web', { spec: { type: 'LoadBalancer', externalTrafficPolicy: 'Local' } })
    const annotated = { ...web, metadata: { ...web.metadata, annotations } }
    index.note(new KindCopy(RESOURCES.Service, '').put(annotated)!)
    const slices = new KindCopy(RESOURCES.EndpointSlice, '', index)
    slices.put(object('a', { endpoints: [pod('n2')] }))
    slices.take()
    slices.put(object('a', { endpoints: [pod('n3')] }))
    return slices.take().length
  }
  assert.deepEqual([changesWith({}), changesWith({ 'metallb.io/allow-shared-ip': 'k' })], [0, 1])
})
