// One IP family never moves the other.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pool, service } from '../../../test/support/objects/build.ts'
import { ControllerRun } from '../../../test/support/objects/controller-run.ts'

const DUAL = { clusterIPs: ['10.96.0.1', 'fd00::1'], ipFamilyPolicy: 'RequireDualStack' }
const lan = (...addresses: string[]) => pool('lan', addresses)
const [V4, V6] = ['192.0.2.0/29', '2001:db8:1::/125']
const asks = (list: string) =>
  service('web', DUAL, { annotations: { 'metallb.io/loadBalancerIPs': list } })

/** `web` has the second address of each family, and the first ones are free. */
function started(web = service('web', DUAL)) {
  const run = new ControllerRun(lan(V4, V6), service('first', DUAL)).withGracePeriod(10_000)
  run.apply(web)
  assert.equal(run.delete(service('first', DUAL)).web, '192.0.2.1 2001:db8:1::1')
  return run
}

for (const [title, ranges, expected] of [
  ['a new IPv6 range', [V4, '2001:db8:2::/125'], '192.0.2.1 2001:db8:2::'],
  ['a new IPv4 range', ['198.51.100.0/29', V6], '198.51.100.0 2001:db8:1::1'],
  ['a pool without IPv6', [V4], '192.0.2.1 noSuchFamily'],
  ['a pool without IPv4', [V6], '2001:db8:1::1 noSuchFamily'],
] as const) {
  test(`after ${title}, the other family stays`, () => {
    const run = started()
    assert.equal(run.apply(lan(...ranges)).web, '192.0.2.1 2001:db8:1::1 gracePeriod')
    assert.equal(run.after(10_000).web, expected)
    assert.equal(run.restart().web, expected)
  })
}

test('a Service gets its former address when the range returns', () => {
  const run = started()
  run.apply(lan(V4))
  run.after(10_000)
  assert.equal(run.apply(lan(V4, V6)).web, '192.0.2.1 2001:db8:1::1')
})

test('a Service that names both addresses keeps the one that the pool still has', () => {
  const run = started(asks('192.0.2.1,2001:db8:1::1'))
  run.apply(lan(V4, '2001:db8:2::/125'))
  assert.equal(run.after(10_000).web, '192.0.2.1 addressNotInPool')
  assert.equal(run.apply(asks('192.0.2.1,2001:db8:2::7')).web, '192.0.2.1 2001:db8:2::7')
})

test('a Service keeps its IPv4 address while it asks for an IPv6 address in use', () => {
  const run = started()
  run.apply(service('other', DUAL))
  assert.equal(run.apply(asks('192.0.2.1,2001:db8:1::2')).web, '192.0.2.1 addressInUse')
})

test('a restored Service loses only the address that another one has', () => {
  const restored = service('copy', DUAL, { ips: ['192.0.2.5', '2001:db8:1::1'] })
  assert.deepEqual(started().apply(restored), {
    copy: '192.0.2.5 2001:db8:1::2',
    web: '192.0.2.1 2001:db8:1::1',
  })
})

test('a Service does not leave a full pool for its second family', () => {
  const run = started()
  run.apply(lan(V4, '2001:db8:2::/128'), pool('spare', ['203.0.113.0/29', '2001:db8:9::/125']))
  run.apply(service('six', { clusterIPs: ['fd00::1'] }))
  assert.equal(run.after(10_000).web, '192.0.2.1 exhausted')
  assert.equal(run.after(60_000).web, '192.0.2.1 exhausted')
})
