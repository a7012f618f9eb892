// Several namespaces use one pool.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pool, type ServiceMeta, service, world } from '../../../test/support/objects/build.ts'
import { ControllerRun } from '../../../test/support/objects/controller-run.ts'
import { wholeSentence } from '../../ipam/decision.ts'
import { remarksOnAddresses } from '../../report/remarks/addresses.ts'
import { serviceEvents } from '../../report/service-events.ts'
import { planController } from './plan.ts'

const lan = (more = {}) => pool('lan', { addresses: ['10.0.0.0/29', 'fd00:a::/125'], ...more })
const of = (key: string, annotations = {}, spec = {}, meta: ServiceMeta = {}) => {
  const [namespace, name] = key.split('/') as [string, string]
  return service(name, spec, { namespace, annotations, ...meta })
}
const KEY = { 'metallb.io/allow-shared-ip': 'true' }
const NAMED = { ...KEY, 'metallb.io/loadBalancerIPs': '10.0.0.0' }
const FROM = { 'metallb.io/ip-allocated-from-pool': 'lan' }
const LOCAL = { externalTrafficPolicy: 'Local', selector: { app: 'nginx' } }
const ONE = { addresses: ['10.0.0.0/32'] }

for (const [title, poolSpec, annotations, spec, expected] of [
  ['names no address', {}, KEY, {}, '10.0.0.1'],
  ['names the address', {}, NAMED, {}, '10.0.0.0'],
  ['names the address, with Local and an equal selector', {}, NAMED, LOCAL, 'sharedPolicyDiffers'],
  ['does so in a pool with localSharing', { localSharing: true }, NAMED, LOCAL, '10.0.0.0'],
  ['names nothing in a pool with localSharing', { localSharing: true }, KEY, LOCAL, '10.0.0.1'],
  ['names nothing in a pool of one address', ONE, KEY, {}, 'noPoolFits'],
  [
    'names a pool of one address',
    ONE,
    { ...KEY, 'metallb.io/address-pool': 'lan' },
    {},
    '10.0.0.0',
  ],
] as const) {
  test(`a Service with the sharing key of another namespace that ${title} gets ${expected}`, () => {
    const run = new ControllerRun(lan(poolSpec), of('shop/web', KEY, spec))
    assert.deepEqual(run.apply(of('lab/web', annotations, { ...spec, ports: [8080] })), {
      'lab/web': expected,
      'shop/web': '10.0.0.0',
    })
  })
}

test('a Service that could share the only address learns that it must name it', () => {
  const run = new ControllerRun(lan(ONE), of('shop/web', KEY))
  run.apply(of('lab/web', KEY, { ports: [81] }))
  assert.match(
    wholeSentence(run.decision('lab/web')),
    /cannot share 10.0.0.0 with shop\/web: to share with another namespace, name the address/,
  )
})

test('two namespaces that have an address together keep it, also with Local and through edits', () => {
  const holder = (key: string, port: number) =>
    of(key, { ...KEY, ...FROM }, { ...LOCAL, ports: [port] }, { ips: ['10.0.0.0'] })
  const run = new ControllerRun(lan(), holder('shop/web', 80), holder('lab/web', 81))
  const both = { 'lab/web': '10.0.0.0', 'shop/web': '10.0.0.0' }
  assert.deepEqual(run.restart(), both)
  assert.deepEqual(run.apply(holder('lab/web', 82)), both)
})

test('an older Service that takes the port of another namespace loses the address, also under a new leader', () => {
  const older = (port: number) => of('lab/old', NAMED, { ports: [port] }, { created: 1 })
  const run = new ControllerRun(lan(), of('shop/web', KEY, {}, { created: 2 }))
  run.withGracePeriod(10_000).apply(older(81))
  assert.equal(run.pool('lan').sharers?.length, 2)
  assert.equal(run.apply(older(80))['lab/old'], '10.0.0.0 gracePeriod')
  run.restart()
  assert.deepEqual(run.after(10_000), { 'lab/old': 'sharedPortInUse', 'shop/web': '10.0.0.0' })
  assert.equal(run.pool('lan').sharers, undefined)
})

test('a new leader leaves an address to its Service, and not to an older one whose status another program wrote', () => {
  const gate = of(
    'lab/gate',
    FROM,
    { loadBalancerClass: 'gateway' },
    { ips: ['10.0.0.3'], writer: 'gateway', created: 1 },
  )
  const shop = of('shop/web', FROM, {}, { ips: ['10.0.0.3'], created: 2 })
  const run = new ControllerRun().withGracePeriod(10_000)
  run.plan = undefined
  assert.deepEqual(run.apply(lan({ extraClasses: ['gateway'] }), gate, shop), {
    'lab/gate': 'addressInUse',
    'shop/web': '10.0.0.3',
  })
})

test('another program cannot exchange its accepted address for one that another namespace has lost', () => {
  const gate = (ip: string) =>
    of('lab/gate', {}, { loadBalancerClass: 'gateway' }, { ips: [ip], writer: 'gateway' })
  const run = new ControllerRun(
    lan({ extraClasses: ['gateway'] }),
    of('shop/web'),
    gate('10.0.0.5'),
  )
  run.delete(of('shop/web'))
  assert.equal(run.apply(gate('10.0.0.6'))['lab/gate'], '10.0.0.6')
  assert.equal(run.apply(gate('10.0.0.0'))['lab/gate'], 'addressRetained')
})

const limited = (more = {}) => lan({ maxAddressesPerNamespace: 2, ...more })
const two = [of('lab/a', KEY), of('lab/b')]
const forC = { reservations: [{ namespace: 'lab', serviceName: 'c', addresses: ['10.0.0.7'] }] }

for (const [title, poolSpec, third, expected] of [
  ['takes any address', {}, of('lab/c'), 'noPoolFits'],
  ['names the pool', {}, of('lab/c', { 'metallb.io/address-pool': 'lan' }), 'namespaceLimit'],
  [
    'names an address',
    {},
    of('lab/c', { 'metallb.io/loadBalancerIPs': '10.0.0.7' }),
    'namespaceLimit',
  ],
  ['shares an address of its namespace', {}, of('lab/c', KEY, { ports: [81] }), '10.0.0.0'],
  ['has the other IP family', {}, of('lab/c', {}, { clusterIPs: ['fd00::1'] }), 'fd00:a::'],
  ['has a reservation', forC, of('lab/c'), '10.0.0.7'],
  ['is in another namespace', {}, of('shop/c'), '10.0.0.2'],
] as const) {
  test(`at the limit of a namespace, a Service that ${title} gets ${expected}`, () => {
    const run = new ControllerRun(limited(poolSpec), ...two)
    assert.equal(run.apply(third)[`${third.metadata.namespace}/c`], expected)
  })
}

test('a lower limit takes no address away, and a deletion makes room', () => {
  const run = new ControllerRun(lan(), ...two, of('lab/c'))
  const all = { 'lab/a': '10.0.0.0', 'lab/b': '10.0.0.1', 'lab/c': '10.0.0.2' }
  assert.deepEqual(run.apply(limited(), of('lab/d')), { ...all, 'lab/d': 'noPoolFits' })
  assert.match(wholeSentence(run.decision('lab/d')), /maxAddressesPerNamespace/)
  assert.equal(run.delete(of('lab/a'))['lab/d'], 'noPoolFits')
  assert.equal(run.delete(of('lab/b'))['lab/d'], '10.0.0.3')
})

test('a namespace cannot get around its limit by deleting Services whose addresses the pool retains', () => {
  const run = new ControllerRun(limited({ retainFor: '1h' }), ...two)
  run.delete(of('lab/b'))
  assert.equal(run.apply(of('lab/c'))['lab/c'], 'noPoolFits')
  assert.equal(run.apply(of('lab/b'))['lab/b'], '10.0.0.1')
})

test('a Service that passes over the full pool of its namespace says so, in an event and later in a note', () => {
  const own = pool('own', {
    addresses: ['10.9.0.1/32'],
    serviceAllocation: { namespaces: ['shop'] },
  })
  const objects = [lan(), own, of('shop/api'), of('shop/database'), of('lab/web')]
  const warnings = serviceEvents(undefined, planController(world(objects)))
    .filter(({ type }) => type === 'Warning')
    .map(({ reason, message }) => `${reason}: ${message}`)
  assert.deepEqual(warnings, [
    'PoolPassedOver: "shop/database" gets an address of pool "lan" instead of its own (pool "own": all addresses of the pool are in use)',
  ])
  const run = new ControllerRun(...objects)
  run.restart()
  const notes = remarksOnAddresses(run.snapshot.world(run.now), run.plan!.decisions)
  assert.deepEqual(
    notes.map(({ name, code }) => `${name} ${code}`),
    ['database pool-passed-over'],
  )
})
