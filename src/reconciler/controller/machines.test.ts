// The pool contains addresses of nodes, routers and other machines.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { l2Ad, node, peer, pool, service } from '../../../test/support/objects/build.ts'
import { ControllerRun } from '../../../test/support/objects/controller-run.ts'
import { wholeSentence } from '../../ipam/decision.ts'

const lan = (addresses: string, more = {}) => pool('lan', { addresses: [addresses], ...more })
const names = (address: string) => ({ annotations: { 'metallb.io/loadBalancerIPs': address } })
const LAN = { subnets: ['192.0.2.0/29', '2001:db8::/64'], gateways: ['192.0.2.1'] }
const NETWORK = [
  peer('rack', { peerAddress: '192.0.2.2' }),
  node('n1', {}, { addresses: [{ type: 'InternalIP', address: '192.0.2.3' }] }),
  node('n2', {}, { addresses: [{ type: 'ExternalIP', address: '192.0.2.4' }] }),
  service('dns', { type: 'ClusterIP', clusterIPs: ['192.0.2.5'] }),
]

function inNetwork(...objects: Parameters<ControllerRun['apply']>) {
  const run = new ControllerRun(...NETWORK)
  run.reportStates({ n1: LAN })
  run.apply(...objects)
  return run
}

test('a pool that is the whole LAN gives only the address that nothing uses', () => {
  const run = inNetwork(lan('192.0.2.0/29'))
  assert.equal(run.pool('lan').availableIPv4, 1n)
  assert.deepEqual(run.apply(service('a'), service('b')), { a: '192.0.2.6', b: 'noPoolFits' })
})

for (const [address, owner, mayBeMeant] of [
  ['192.0.2.0', 'the network address of 192.0.2.0/29', true],
  ['192.0.2.1', 'the default gateway', false],
  ['192.0.2.2', 'BGPPeer rack', false],
  ['192.0.2.3', 'node n1', true],
  ['192.0.2.4', 'node n2', true],
  ['192.0.2.5', 'the ClusterIP of default/dns', false],
  ['192.0.2.7', 'the broadcast address of 192.0.2.0/29', true],
] as const) {
  test(`${owner}: no Service gets the address by naming it, and a holder keeps it`, () => {
    const run = inNetwork(lan('192.0.2.0/29'), service('web', {}, names(address)))
    assert.equal(run.pass().web, 'addressOfNetwork')
    assert.ok(run.decision('default/web').sentence!.includes(`${address} (${owner})`))
    assert.equal(run.apply(service('old', {}, { ips: [address] })).old, address)
    assert.equal(run.restart().old, address)
  })

  test(`${owner}: a pool of that one address ${mayBeMeant ? 'gives it' : 'says why it gives none'}`, () => {
    const run = inNetwork(lan(`${address}/32`), service('web'))
    if (mayBeMeant) assert.equal(run.pass().web, address)
    else assert.ok(wholeSentence(run.decision('default/web')).includes(`${address} (${owner})`))
  })
}

test('a reservation gives the address of a node, and a Service may name its own ClusterIP', () => {
  const reservations = [{ namespace: 'default', serviceName: 'ssh', addresses: ['192.0.2.3'] }]
  const own = service('own', { clusterIPs: ['192.0.2.6'] }, names('192.0.2.6'))
  const run = inNetwork(lan('192.0.2.0/29', { reservations }), service('ssh'), own)
  assert.deepEqual(run.pass(), { own: '192.0.2.6', ssh: '192.0.2.3' })
})

test('an IPv6 pool leaves out the anycast address of the routers', () => {
  const run = inNetwork(lan('2001:db8::/120'), service('web', { clusterIPs: ['fd00::1'] }))
  assert.equal(run.pass().web, '2001:db8::1')
})

test('a Service leaves the address of the gateway when the first speaker reports, however late', () => {
  const run = new ControllerRun(lan('192.0.2.0/29'), l2Ad('all'), service('a'), service('b'))
  run.after(3_600_000)
  assert.deepEqual(run.reportStates({ n1: LAN }), { a: '192.0.2.2', b: '192.0.2.3' })
})

test('a ClusterIP that a tenant chooses takes no address away, not even a new one', () => {
  const run = new ControllerRun(lan('192.0.2.0/29'), l2Ad('all'), service('web'))
  const thief = service('thief', { type: 'ClusterIP', clusterIPs: ['192.0.2.0'] })
  assert.equal(run.apply(thief).web, '192.0.2.0')
})

const PRINTER = '02:00:00:00:01:00'
const conflict = (address: string, more = {}) => ({
  address,
  mac: PRINTER,
  isSilent: true,
  ...more,
})

/** `web` has 192.0.2.100. */
const given = (range = '192.0.2.100-192.0.2.130', web = service('web'), more = {}) =>
  new ControllerRun(lan(range, more), l2Ad('all'), web)

function answer(run: ControllerRun) {
  run.answered.add('default/web')
  run.pass()
}

test('a Service leaves its address to a machine that has it first, and no other Service gets it', () => {
  const run = given()
  assert.equal(
    run.reportStates({ n1: { conflicts: [conflict('192.0.2.100')] } }).web,
    '192.0.2.101',
  )
  run.reportStates({ n1: {} })
  assert.equal(run.pool('lan').retained, undefined)
  assert.equal(run.apply(service('next')).next, '192.0.2.102')
  assert.equal(run.apply(service('admin', {}, names('192.0.2.100'))).admin, '192.0.2.100')
})

test('the trial waits for the first Pod of the Service', () => {
  const run = new ControllerRun(lan('192.0.2.100-192.0.2.130'), l2Ad('all'), service('web'))
  run.after(3_600_000)
  assert.equal(
    run.reportStates({ n1: { conflicts: [conflict('192.0.2.100')] } }).web,
    '192.0.2.101',
  )
})

test('a Service that answers only on another interface leaves its address, too', () => {
  const run = given()
  answer(run)
  const conflicts = [conflict('192.0.2.100', { answersOn: ['eth1'] })]
  assert.equal(run.reportStates({ n1: { conflicts } }).web, '192.0.2.101')
})

const forWeb = {
  reservations: [{ namespace: 'default', serviceName: 'web', addresses: ['192.0.2.100'] }],
}
const after = (run: ControllerRun, step: (run: ControllerRun) => unknown) => {
  step(run)
  return run
}
const recreate = (run: ControllerRun) => {
  run.delete(service('web'))
  run.apply(service('web'))
}
for (const [title, start, more] of [
  ['it has answered before', () => after(given(), answer), {}],
  [
    'it has answered on another interface for a while',
    () => after(after(given(), answer), (run) => run.after(10_000)),
    { answersOn: ['eth1'] },
  ],
  ['it has had the address in an earlier life', () => after(given(), recreate), {}],
  ['another controller has given the address', () => after(given(), (run) => run.restart()), {}],
  ['it names the address', () => given(undefined, service('web', {}, names('192.0.2.100'))), {}],
  ['the address is reserved for it', () => given(undefined, undefined, forWeb), {}],
  ['the pool has no other address', () => given('192.0.2.100/32'), {}],
  ['its node still answers', () => given(), { isSilent: false }],
  ['the machine is a speaker of the cluster', () => given(), { isSpeaker: true }],
] as const) {
  test(`a Service keeps a disputed address if ${title}`, () => {
    const conflicts = [conflict('192.0.2.100', more)]
    assert.equal(start().reportStates({ n1: { conflicts } }).web, '192.0.2.100')
  })
}

for (const [title, macOf, expected] of [
  ['one hardware address', () => PRINTER, '192.0.2.102'],
  ['another hardware address each time', (round: number) => `${PRINTER}${round}`, '192.0.2.105'],
] as const) {
  test(`a switch that answers for everything with ${title} does not make a Service walk through the pool`, () => {
    const run = given()
    for (let round = 0; round < 20; round++)
      run.reportStates({ n1: { conflicts: [conflict(run.pass().web!, { mac: macOf(round) })] } })
    assert.equal(run.pass().web, expected)
  })
}
