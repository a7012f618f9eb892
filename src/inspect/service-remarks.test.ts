import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bgpAd, type Given, l2Ad, pool, service, world } from '../../test/support/objects/build.ts'
import { printProblem } from '../config/problem.ts'
import { planController } from '../reconciler/controller/plan.ts'
import { remarksOnServices } from './service-remarks.ts'

const ONE = pool('one', ['192.0.2.10/32'])

function remarks(...given: Given[]): string[] {
  const made = world(given)
  const found = remarksOnServices(made, planController(made).decisions)
  return found.map((one) => `${one.severity}: ${printProblem(one)}`)
}

test('a Service that gets no address is a warning with the reason of each pool', () => {
  assert.deepEqual(remarks(ONE, l2Ad('all'), service('a'), service('b')), [
    'warning: Service default/b: gets no address: no pool has an address for the Service (pool "one": all addresses of the pool are in use)',
  ])
})

test('a folder of applications without pools gets notes only', () => {
  assert.deepEqual(remarks(service('a'), service('b', { type: 'ClusterIP' })), [
    'note: Service default/a: gets no address: there is no address pool; create an IPAddressPool',
  ])
})

test('a pool in use without any advertisement is a note, because another program may announce it', () => {
  assert.deepEqual(remarks(ONE), [])
  assert.deepEqual(remarks(ONE, service('a')), [
    'note: IPAddressPool metallb-system/one: there is no L2Advertisement or BGPAdvertisement, so nothing announces its addresses',
  ])
  assert.deepEqual(remarks(ONE, service('a'), bgpAd('wrong', { communities: ['unknown'] })), [])
})
