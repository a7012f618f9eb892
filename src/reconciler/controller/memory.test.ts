// A running controller remembers these from pass to pass: former addresses, grace periods, and retained addresses.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { build, pool, service, world } from '../../../test/support/objects/build.ts'
import { ControllerRun } from '../../../test/support/objects/controller-run.ts'
import { refOf } from '../../config/parse.ts'
import { planController } from './plan.ts'

const HOUR = 3_600_000
const DUAL = { clusterIPs: ['10.96.0.1', 'fd00::1'], ipFamilyPolicy: 'RequireDualStack' }
const PREFER = { ...DUAL, ipFamilyPolicy: 'PreferDualStack' }
const lan = (more = {}) => pool('a', { addresses: ['10.0.0.0/30', 'fd00:a::/126'], ...more })
const OTHER = pool('b', ['10.1.0.0/30', 'fd00:b::/126'])
const annotated = (annotations: Record<string, string>, spec = {}, name = 'web') =>
  service(name, spec, { annotations })
const wants = (list: string, spec = {}, name = 'web') =>
  annotated({ 'metallb.io/loadBalancerIPs': list }, spec, name)
const sharer = (name: string, port: number, key = 'k') =>
  annotated({ 'metallb.io/allow-shared-ip': key }, { ports: [port] }, name)
const reservedFor = (serviceName: string, ...addresses: string[]) => ({
  reservations: [{ namespace: 'default', serviceName, addresses }],
})
const retainedIn = (run: ControllerRun, name = 'a') =>
  run.pool(name).retained?.map(({ address, serviceName }) => `${address} ${serviceName}`)

// The Service had 10.0.0.2 and fd00:a::2, which are not the first free addresses.
for (const [title, objects, expected] of [
  ['names their pool', [annotated({ 'metallb.io/address-pool': 'a' }, DUAL)], '10.0.0.2 fd00:a::2'],
  [
    'names another pool',
    [annotated({ 'metallb.io/address-pool': 'b' }, DUAL)],
    '10.1.0.0 fd00:b::',
  ],
  [
    'finds their pool without autoAssign',
    [lan({ autoAssign: false }), service('web', DUAL)],
    '10.1.0.0 fd00:b::',
  ],
  [
    'has a reservation for one of them',
    [lan(reservedFor('web', '10.0.0.2')), service('web', DUAL)],
    '10.0.0.2 fd00:a::2',
  ],
  [
    'has a reservation for another one',
    [lan(reservedFor('web', '10.0.0.3')), service('web', DUAL)],
    '10.0.0.3 fd00:a::2',
  ],
  [
    'has a reservation in another pool',
    [
      pool('b', { addresses: ['10.1.0.0/30', 'fd00:b::/126'], ...reservedFor('web', 'fd00:b::3') }),
      service('web', DUAL),
    ],
    '10.1.0.0 fd00:b::3',
  ],
  ['names a wrong address', [wants('x', DUAL)], 'invalidRequest'],
] as const) {
  test(`a Service that returns and ${title} gets ${expected}`, () => {
    const run = new ControllerRun(lan(), OTHER, wants('10.0.0.2,fd00:a::2', DUAL))
    run.delete(service('web'))
    assert.equal(run.apply(...objects).web, expected)
  })
}

test('a Service gets its former second address again, also from a pool without autoAssign', () => {
  const run = new ControllerRun(lan({ autoAssign: false }), wants('10.0.0.2,fd00:a::2', DUAL))
  assert.equal(run.apply(service('web')).web, '10.0.0.2')
  assert.equal(run.apply(service('web', DUAL)).web, '10.0.0.2 fd00:a::2')
})

test('a Service whose retained address is in use takes the best pool, as any other Service does', () => {
  const run = new ControllerRun(lan({ retainFor: '1h', autoAssign: false }), OTHER)
  run.apply(wants('10.0.0.2'))
  run.delete(service('web'))
  const annotations = {
    'metallb.io/loadBalancerIPs': '10.0.0.2',
    'metallb.io/allow-shared-ip': 'k',
  }
  run.apply(annotated(annotations, {}, 'next'))
  assert.deepEqual(run.apply(service('web')), { next: '10.0.0.2', web: '10.1.0.0' })
})

test('a Service that takes a retained address for itself ends the retention', () => {
  const run = new ControllerRun(lan({ retainFor: '1h' }), service('web'))
  run.delete(service('web'))
  assert.deepEqual(retainedIn(run), ['10.0.0.0 web'])
  run.apply(wants('10.0.0.0', {}, 'next'))
  assert.deepEqual(retainedIn(run), [])
})

test('the retained addresses of a pool are sorted by time, also after a restart, and expire one by one', () => {
  const run = new ControllerRun(lan({ retainFor: '48h' }), service('x'), service('y'), service('z'))
  run.delete(service('y'))
  run.now += 47 * HOUR
  run.delete(service('z'))
  run.delete(service('x'))
  for (const _ of ['running', 'restarted']) {
    assert.deepEqual(retainedIn(run), ['10.0.0.0 x', '10.0.0.2 z', '10.0.0.1 y'])
    assert.equal(run.memory.retention.dueAt, run.now + HOUR)
    run.restart()
  }
  run.after(HOUR)
  assert.deepEqual(retainedIn(run), ['10.0.0.0 x', '10.0.0.2 z'])
})

test('a pool that returns retains the address of a Service that was deleted in its absence', () => {
  const retaining = lan({ retainFor: '1h' })
  const run = new ControllerRun(retaining, OTHER, service('web')).withGracePeriod(2 * HOUR)
  run.delete(retaining)
  run.delete(service('web'))
  run.apply(retaining)
  assert.deepEqual(retainedIn(run), ['10.0.0.0 web'])
})

for (const [title, reservation, expected] of [
  ['its own name', { namespace: 'default', serviceName: 'web' }, ['10.0.0.0 web']],
  ['labels in its namespace', { namespace: 'default', serviceSelector: {} }, ['10.0.0.0 web']],
  ['its name in another namespace', { namespace: 'shop', serviceName: 'web' }, []],
] as const) {
  test(`a reservation for ${title} leaves ${expected.length} address retained`, () => {
    const run = new ControllerRun(lan({ retainFor: '1h' }), service('web'))
    run.delete(service('web'))
    run.apply(lan({ retainFor: '1h', reservations: [{ ...reservation, addresses: ['10.0.0.0'] }] }))
    assert.deepEqual(retainedIn(run), expected)
  })
}

test('a reservation comes before the retained address of its family, and before one in another pool', () => {
  const run = new ControllerRun(lan({ retainFor: '1h' }), service('web', DUAL))
  run.delete(service('web'))
  run.apply(lan({ retainFor: '1h', ...reservedFor('web', '10.0.0.3') }))
  assert.equal(run.apply(service('web', DUAL)).web, '10.0.0.3 fd00:a::')
  run.delete(service('web'))
  const other = pool('b', {
    addresses: ['10.1.0.0/30', 'fd00:b::/126'],
    ...reservedFor('web', '10.1.0.3'),
  })
  assert.equal(
    run.apply(lan({ retainFor: '1h' }), other, service('web', DUAL)).web,
    '10.1.0.3 fd00:b::',
  )
})

test('of a common reservation, a new Service takes an address that waits for no other Service', () => {
  const reservations = [
    { namespace: 'default', serviceSelector: {}, addresses: ['10.0.0.2', '10.0.0.3'] },
  ]
  const run = new ControllerRun(lan({ retainFor: '1h', reservations }), service('old'))
  run.delete(service('old'))
  assert.deepEqual(run.apply(service('web')), { web: '10.0.0.3' })
})

test('a later reservation does not move a restored address that the controller has accepted', () => {
  const run = new ControllerRun(lan({ retainFor: '1h' }))
  const annotations = { 'metallb.io/ip-allocated-from-pool': 'a' }
  run.apply(service('web', {}, { ips: ['10.0.0.2'], annotations }))
  assert.deepEqual(run.apply(lan({ retainFor: '1h', ...reservedFor('other', '10.0.0.2') })), {
    web: '10.0.0.2',
  })
})

test('a Service that comes back with another uid and a reserved address in its status has not held it', () => {
  const restored = (uid: string) => service('web', {}, { uid, ips: ['10.0.0.2'] })
  const run = new ControllerRun(lan(reservedFor('other', '10.0.0.2')), OTHER, restored('1'))
  assert.deepEqual(run.apply(service('web', { ports: [81] }, { uid: '1' })), { web: '10.0.0.2' })
  assert.deepEqual(run.apply(restored('2')), { web: '10.0.0.0' })
})

test('a reservation by labels does not give its address to another namespace', () => {
  const reservations = [{ namespace: 'shop', serviceSelector: {}, addresses: ['10.0.0.1'] }]
  assert.equal(
    new ControllerRun(lan({ reservations }), wants('10.0.0.1')).pass().web,
    'addressReserved',
  )
})

test('a new Service gives up only the address that its late reservation replaces', () => {
  const run = new ControllerRun(lan(), service('first', DUAL)).withGracePeriod(10_000)
  run.apply(service('web', DUAL))
  run.delete(service('first'))
  assert.equal(run.apply(lan(reservedFor('web', '10.0.0.3'))).web, '10.0.0.3 fd00:a::1')
})

for (const [title, reservation] of [
  ['another Service', reservedFor('other', '10.0.0.0')],
  ['the Service itself', reservedFor('web', '10.0.0.3')],
] as const) {
  test(`a new second family does not move the old address when a reservation for ${title} comes`, () => {
    const run = new ControllerRun(lan(), service('web')).withGracePeriod(10_000)
    run.apply(service('web', PREFER))
    assert.equal(run.apply(lan(reservation)).web, '10.0.0.0 fd00:a::')
  })
}

test('the next plan is due when the first grace period ends, and each Service names its end', () => {
  const run = new ControllerRun(lan(), OTHER, service('x'), service('y')).withGracePeriod(10_000)
  const start = run.now
  run.apply(lan({ addresses: ['10.0.0.0/32'] }))
  run.now += 4_000
  run.apply(lan({ addresses: ['10.0.0.3/32'] }))
  assert.equal(run.memory.grace.dueAt, start + 10_000)
  assert.match(
    run.decision('default/x').sentence!,
    /until 2026-01-02T00:00:14.000Z, although no pool contains the address: 10.0.0.0$/,
  )
  assert.deepEqual(run.after(6_000), { x: '10.0.0.0 gracePeriod', y: '10.0.0.3' })
})

test('a status with a wrong entry has no grace period', () => {
  const run = new ControllerRun(lan()).withGracePeriod(10_000)
  assert.deepEqual(run.apply(service('web', {}, { ips: ['10.0.0.2', 'x'] })), { web: '10.0.0.0' })
})

test('no new Service joins an address while one of its Services has another key in its grace period', () => {
  const run = new ControllerRun(
    lan(),
    sharer('a', 1),
    sharer('b', 2),
    sharer('c', 3),
  ).withGracePeriod(10_000)
  assert.deepEqual(run.apply(sharer('c', 3, 'next'), sharer('new', 4)), {
    a: '10.0.0.0',
    b: '10.0.0.0',
    c: '10.0.0.0 gracePeriod',
    new: '10.0.0.1',
  })
})

test('a Service can share an address as soon as the port is free', () => {
  const run = new ControllerRun(lan({ addresses: ['10.0.0.0/32'] }), sharer('a', 1), sharer('b', 2))
  assert.equal(run.apply(sharer('c', 2)).c, 'noPoolFits')
  assert.deepEqual(run.delete(sharer('b', 2)), { a: '10.0.0.0', c: '10.0.0.0' })
})

test('the status of a pool counts its Services as they come and go', () => {
  const run = new ControllerRun(lan(), OTHER, sharer('a', 1), sharer('b', 2), service('c'))
  assert.deepEqual([run.pool('a').services, run.pool('b').services], [3, 0])
  run.delete(service('a'))
  run.apply(annotated({ 'metallb.io/address-pool': 'b' }, {}, 'c'))
  assert.deepEqual([run.pool('a').services, run.pool('b').services], [1, 1])
})

test('no Service gets or keeps the address of the API server, but keeps its other one', () => {
  const objects = world([
    lan(),
    service('any'),
    wants('10.0.0.0', {}, 'named'),
    service('old', DUAL, { ips: ['10.0.0.0', 'fd00:a::3'] }),
    service('unrelated', {}, { ips: ['10.0.0.3'] }),
  ])
  const { decisions } = planController({ ...objects, apiAddresses: ['10.0.0.0'] })
  assert.deepEqual(
    decisions.map(({ addresses, because, lost }) => [
      addresses.join(' '),
      because ?? lost?.because,
    ]),
    [
      ['10.0.0.1', undefined],
      ['', 'addressOfApiServer'],
      ['10.0.0.2 fd00:a::3', 'addressOfApiServer'],
      ['10.0.0.3', undefined],
    ],
  )
})

test('a Service that returns leaves its former address of a common reservation to a later user', () => {
  const reservations = [
    { namespace: 'default', serviceSelector: {}, addresses: ['10.0.0.2', '10.0.0.3'] },
  ]
  const run = new ControllerRun(lan({ reservations }), service('early'))
  run.delete(service('early'))
  assert.equal(run.apply(wants('10.0.0.2', {}, 'late')).late, '10.0.0.2')
  run.delete(service('late'))
  assert.deepEqual(run.apply(service('early')), { early: '10.0.0.3' })
})

test('a restored status takes no retained address, even in the same namespace', () => {
  const run = new ControllerRun(lan({ retainFor: '1h' }), service('web'))
  run.delete(service('web'))
  assert.deepEqual(run.apply(service('copy', {}, { ips: ['10.0.0.0'] })), { copy: '10.0.0.1' })
})

test('a new Service under an old name does not inherit the claim of the old one', () => {
  const sharing = (name: string, port: number, uid: string, created: number) =>
    service(
      name,
      { ports: [port] },
      { uid, created, ips: ['10.0.0.0'], annotations: { 'metallb.io/allow-shared-ip': 'k' } },
    )
  const run = new ControllerRun(
    lan(),
    sharing('a', 1, 'first', 1),
    sharing('b', 2, 'b', 2),
  ).withGracePeriod(10_000)
  assert.deepEqual(run.apply(sharing('a', 2, 'second', 3)), { a: '10.0.0.1', b: '10.0.0.0' })
})

test('a Service with several addresses shares none of them when it gets a sharing key', () => {
  const count = { 'ferrule.dev/address-count': '2' }
  const run = new ControllerRun(lan({ maxAddressesPerService: 2 }), annotated(count))
  const answers = run.apply(
    annotated({ ...count, 'metallb.io/allow-shared-ip': 'k' }),
    sharer('new', 1),
  )
  assert.deepEqual(answers, { new: '10.0.0.2', web: '10.0.0.0 10.0.0.1 invalidCount' })
})

test('a Service loses its decision when it is deleted together with an edit of the pool', () => {
  const objects = [service('kept'), service('gone')]
  const { memory, plan } = new ControllerRun(lan(), ...objects)
  const { decisions } = planController(world([lan({ disabled: true }), objects[0]!]), {
    ...memory,
    previous: plan,
  })
  assert.deepEqual(
    decisions.map(({ key }) => key),
    ['default/kept'],
  )
})

test('a Service that is deleted while its write is under way has its address retained', () => {
  const run = new ControllerRun(lan({ retainFor: '1h' }))
  const object = service('web')
  run.snapshot.update([{ ref: refOf(object), object }])
  run.plan = planController(run.snapshot.world(run.now), { ...run.memory, previous: run.plan })
  run.delete(object)
  assert.deepEqual(retainedIn(run), ['10.0.0.0 web'])
})

test('the old entries that an earlier leader writes late do not shorten or reorder the newer ones', () => {
  const spec = { addresses: ['10.0.0.0/30'], retainFor: '48h' }
  const run = new ControllerRun(pool('a', spec), service('web'))
  run.delete(service('web'))
  const since = new Date(run.now - 47 * HOUR).toISOString()
  const retained = ['web', 'old'].map((serviceName, at) => ({
    address: `10.0.0.${at}`,
    namespace: 'default',
    serviceName,
    since,
  }))
  run.apply(build('IPAddressPool', 'a', { spec, status: { retained } }))
  assert.deepEqual(retainedIn(run), ['10.0.0.0 web', '10.0.0.1 old'])
  run.after(HOUR)
  assert.deepEqual(retainedIn(run), ['10.0.0.0 web'])
})

test('the status of a restored Service ends the retention of its address', () => {
  const run = new ControllerRun(lan({ retainFor: '1h' }), service('web'))
  const restored = run.snapshot.world(run.now).services.get('default/web')!
  run.delete(restored)
  run.apply(restored)
  assert.deepEqual(retainedIn(run), [])
})
