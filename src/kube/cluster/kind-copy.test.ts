import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RawObject } from '../../api/kinds.ts'
import { RESOURCES, type ServedKind } from '../client/resources.ts'
import { KindCopy, lacksAddress, nodeFilter, withRestoredStatus } from './kind-copy.ts'
import { ServiceFilter } from './service-filter.ts'

let version = 0
const object = (kind: string, fields: object = {}, labels = {}): RawObject => {
  const metadata = { name: 'x', namespace: 'default', labels, resourceVersion: `${++version}` }
  return { apiVersion: '', kind, metadata, ...fields }
}
const nodeAt = (lastHeartbeatTime: string, status = 'False') => {
  const conditions = [{ type: 'NetworkUnavailable', status, lastHeartbeatTime }]
  return object('Node', { status: { conditions } })
}
const pool = (address: string, fields: object = {}, labels = {}) =>
  object('IPAddressPool', { spec: { addresses: [address] }, ...fields }, labels)
const service = () => object('Service', { spec: {} })
const peer = (password: string) =>
  object('BGPPeer', { spec: { myASN: 1, peerASN: 2, peerAddress: '192.0.2.1', password } })

for (const [title, before, now, isChange] of [
  ['the next heartbeat of a Node', nodeAt('1'), nodeAt('2'), false],
  ['a Node that lost its network', nodeAt('1'), nodeAt('2', 'True'), true],
  ['a pool with another status', pool('::/64'), pool('::/64', { status: { free: 1n } }), false],
  ['a pool with another address', pool('::/64'), pool('1::/64'), true],
  ['a pool with another label', pool('::/64'), pool('::/64', {}, { a: 'b' }), true],
  ['a pool with another mistake', pool('a'), pool('b'), true],
  ['a peer with another password', peer('a'), peer('b'), true],
  ['a Service, in any new version', service(), service(), true],
] as const) {
  test(`${title} is ${isChange ? 'a' : 'no'} change to a pass`, () => {
    const copy = new KindCopy(RESOURCES[before.kind as ServedKind], 'default')
    copy.put(before)
    assert.equal(copy.take().length, 1)
    copy.put(now)
    assert.equal(copy.take().length, isChange ? 1 : 0)
  })
}

test('the passes see a Service whose ClusterIP is in a pool, whichever of the two comes first', () => {
  const filter = new ServiceFilter()
  const copy = new KindCopy(RESOURCES.Service, 'default', filter)
  const pools = new KindCopy(RESOURCES.IPAddressPool, 'default')
  copy.put(object('Service', { spec: { clusterIP: '10.96.0.10' } }))
  filter.notePool(pools.put(pool('192.0.2.0/24'))!, copy)
  assert.equal(copy.take().length, 0)
  filter.notePool(pools.put(pool('10.96.0.5-10.96.0.20'))!, copy)
  assert.partialDeepStrictEqual(copy.take(), [{ object: { spec: { clusterIP: '10.96.0.10' } } }])
  copy.put(object('Service', { spec: { clusterIPs: ['10.96.0.11'] } }))
  assert.partialDeepStrictEqual(copy.take(), [{ object: { spec: { clusterIPs: ['10.96.0.11'] } } }])
})

test('a Service that is no load balancer exists for the passes only until its address is taken back', () => {
  const copy = new KindCopy(RESOURCES.Service, 'default', new ServiceFilter())
  const seen = (type: string, ingress: readonly object[]) => {
    copy.put(object('Service', { spec: { type }, status: { loadBalancer: { ingress } } }))
    return copy.take().map((change) => (change.object ? 'changed' : 'removed'))
  }
  assert.deepEqual(seen('ClusterIP', []), [])
  assert.deepEqual(seen('LoadBalancer', []), ['changed'])
  assert.deepEqual(seen('ClusterIP', [{ ip: '192.0.2.1' }]), ['changed'])
  assert.deepEqual(seen('ClusterIP', []), ['removed'])
  assert.deepEqual(seen('ClusterIP', []), [])
})

test('a pass gets the changes of a list only at its end, and earlier changes at once', () => {
  const copy = new KindCopy(RESOURCES.Service, 'default')
  const named = (name: string) => {
    const { metadata, ...fields } = service()
    return { ...fields, metadata: { ...metadata, name } }
  }
  const take = () => copy.take().map(({ ref, object }) => `${object ? '' : '-'}${ref.name}`)
  copy.put(named('gone'))
  copy.begin()
  copy.put(named('first'))
  assert.deepEqual(take(), ['gone'])
  copy.begin()
  copy.put(named('second'))
  assert.deepEqual([copy.hasPending, take()], [false, []])
  copy.sweep()
  assert.deepEqual(take().sort(), ['-gone', 'second'])
})

test('the late answer to a write does not bring a deleted Service back', () => {
  const copy = new KindCopy(RESOURCES.Service, 'default')
  const [listed, written, deleted] = [service(), service(), service()]
  copy.put(listed)
  copy.remove(deleted)
  copy.wrote(written)
  assert.deepEqual(copy.take(), [])
})

test('a speaker keeps the annotations of its own Node only, and the controller none', () => {
  const kept = ['x', 'y', undefined].map((own) => {
    const node = object('Node')
    const annotated = { ...node, metadata: { ...node.metadata, annotations: { a: 'b' } } }
    const change = new KindCopy(RESOURCES.Node, 'default', nodeFilter(own)).put(annotated)
    return 'annotations' in change!.object!.metadata
  })
  assert.deepEqual(kept, [true, false, false])
})

test('a pool without a status gets the retained addresses of the file that kubectl applied', () => {
  const entry = {
    address: '192.0.2.1',
    namespace: 'a',
    serviceName: 'web',
    since: '2026-01-02T00:00:00Z',
  }
  const statusOf = (applied: string, fields = {}) => {
    const made = pool('192.0.2.0/24', fields)
    const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': applied }
    const annotated = { ...made, metadata: { ...made.metadata, annotations } }
    return (withRestoredStatus(annotated) as { status?: unknown }).status
  }
  const backup = JSON.stringify({ status: { assignedIPv4: 7, retained: [entry] } })
  assert.deepEqual(statusOf(backup), { retained: [entry] })
  assert.deepEqual(statusOf(backup, { status: { assignedIPv4: 1 } }), { assignedIPv4: 1 })
  for (const text of ['{}', 'null', '{"status']) assert.equal(statusOf(text), undefined)
})

test('only a new Service without an address may wait for its pass; one that lost its address may not', () => {
  const withIngress = (...ingress: object[]) =>
    object('Service', { spec: { type: 'LoadBalancer' }, status: { loadBalancer: { ingress } } })
  const copy = new KindCopy(RESOURCES.Service, 'default')
  copy.put(withIngress())
  assert.equal(copy.hasOnlyNew(lacksAddress), true)
  copy.put(withIngress({ ip: '192.0.2.1' }))
  assert.equal(copy.hasOnlyNew(lacksAddress), false)
  copy.take()
  copy.put(withIngress())
  assert.equal(copy.hasOnlyNew(lacksAddress), false)
  copy.remove(withIngress())
  assert.equal(copy.hasOnlyNew(lacksAddress), false)
})
