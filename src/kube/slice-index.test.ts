import assert from 'node:assert/strict'
import { test } from 'node:test'
import { SERVICE_NAME_LABEL } from '../api/annotations.ts'
import { KindCopy } from './kind-copy.ts'
import { RESOURCES } from './resources.ts'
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

/** The slices of the Services `web` and `other`, which had these policies one after the other. */
function slicesWith(...policies: string[]) {
  const index = new SliceIndex()
  const services = new KindCopy(RESOURCES.Service, '')
  for (const externalTrafficPolicy of policies) {
    const spec = { type: 'LoadBalancer', externalTrafficPolicy }
    for (const name of ['web', 'other']) index.noteService(services.put(object(name, { spec }))!)
  }
  return new KindCopy(RESOURCES.EndpointSlice, '', index)
}

for (const [title, policies, before, now, needsPass] of [
  ['a Pod moves', ['Cluster'], [pod('n1')], [pod('n2')], false],
  ['one of two Pods fails', ['Cluster'], [pod('n1'), pod('n2')], [pod('n1')], false],
  ['a Pod moves', ['Local'], [pod('n1')], [pod('n2')], true],
  ['a Pod moves', ['Cluster', 'Local'], [pod('n1')], [pod('n2')], true],
  ['the last Pod fails', ['Cluster'], [pod('n1')], [pod('n1', UNREADY)], true],
  ['the last Pod ends', ['Cluster'], [pod('n1', ENDING)], [], true],
  ['the last Pod loses its address', ['Cluster'], [pod('n1')], [{ nodeName: 'n1' }], true],
  ['the first Pod is ready', ['Cluster'], [pod('n1', UNREADY)], [pod('n1')], true],
  ['the slice gets a mistake', ['Cluster'], [pod('n1')], 'none', true],
] as const) {
  test(`policy ${policies.join(', then ')}: ${needsPass ? 'a' : 'no'} pass starts when ${title}`, () => {
    const slices = slicesWith(...policies)
    slices.put(object('a', { endpoints: before }))
    assert.ok(slices.needsPass)
    slices.take()
    const change = slices.put(object('a', { endpoints: now }))
    assert.equal(slices.needsPass, needsPass)
    assert.deepEqual(slices.take(), [change], 'the next pass gets the change in any case')
  })
}

test('a pass starts when a slice moves to another Service, and when it is deleted', () => {
  const slices = slicesWith('Cluster')
  slices.put(object('a', { endpoints: [pod('n1')] }))
  slices.take()
  slices.put(object('a', { endpoints: [pod('n1')] }, 'other'))
  assert.ok(slices.needsPass)
  slices.take()
  slices.remove(object('a', {}))
  assert.ok(slices.needsPass)
})

test('a change that may wait does not hide an urgent one before it', () => {
  const slices = slicesWith('Cluster')
  for (const node of ['n1', 'n2']) slices.put(object('a', { endpoints: [pod(node)] }))
  assert.ok(slices.needsPass)
})

test('at most 100 changes wait', () => {
  const slices = slicesWith('Cluster')
  const moveAllTo = (node: string) =>
    Array.from({ length: 200 }, (_, at) => {
      slices.put(object(`a${at}`, { endpoints: [pod(node)] }))
      return slices.needsPass
    })
  moveAllTo('n1')
  slices.take()
  assert.equal(moveAllTo('n2').indexOf(true), 100)
})
