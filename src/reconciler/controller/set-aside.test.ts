// Reservations, retention and disabled pools, step by step with a clock of the test's own.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { namespace, pool, service } from '../../../test/support/objects/build.ts'
import { ControllerRun } from '../../../test/support/objects/controller-run.ts'
import type { Service } from '../../api/core.ts'
import { refOf } from '../../config/parse.ts'
import { indexPools } from '../../ipam/pool-index.ts'
import { Retention } from '../../ipam/retention.ts'
import { serviceEvents } from '../../report/service-events.ts'
import { planController } from './plan.ts'

const HOUR = 3_600_000
const RANGE = ['10.0.0.0/30']
const DUAL = { clusterIPs: ['10.96.0.1', 'fd00::1'], ipFamilyPolicy: 'RequireDualStack' }
const wants = (list: string, more = {}) => ({
  annotations: { 'metallb.io/loadBalancerIPs': list },
  ...more,
})
const inPool = (name: string) => ({ annotations: { 'metallb.io/address-pool': name } })
const sharer = (name: string, port: number, more = {}) =>
  service(name, { ports: [port] }, { annotations: { 'metallb.io/allow-shared-ip': 'k' }, ...more })
const forName = (serviceName: string, ...addresses: string[]) => ({
  namespace: 'default',
  serviceName,
  addresses,
})
const forGateways = (...addresses: string[]) => ({
  namespace: 'default',
  serviceSelector: { matchLabels: { app: 'gateway' } },
  addresses,
})
const gateway = (name: string, more = {}) =>
  service(name, {}, { labels: { app: 'gateway' }, ...more })
const reserving = (reservations: object[], more = {}) =>
  pool('a', { addresses: RANGE, reservations, ...more })
const retaining = (more = {}) => pool('a', { addresses: RANGE, retainFor: '24h', ...more })

for (const [title, given, expected] of [
  [
    'other Services skip a reserved address, and its Service takes it',
    [reserving([forName('web', '10.0.0.0')]), service('other'), service('web')],
    { other: '10.0.0.1', web: '10.0.0.0' },
  ],
  [
    'another Service cannot ask for a reserved address',
    [reserving([forName('web', '10.0.0.0')]), service('other', {}, wants('10.0.0.0'))],
    { other: 'addressReserved' },
  ],
  [
    'the same name or labels in another namespace do not count',
    [
      reserving([forName('web', '10.0.0.0'), forGateways('10.0.0.1')]),
      gateway('web', { namespace: 'shop' }),
    ],
    { 'shop/web': '10.0.0.2' },
  ],
  [
    'a reservation works without autoAssign',
    [
      reserving([forName('web', '10.0.0.2')], { autoAssign: false }),
      pool('b', ['10.1.0.0/30']),
      service('web'),
    ],
    { web: '10.0.0.2' },
  ],
  [
    'a Service waits when its reservation is in use',
    [reserving([forGateways('10.0.0.2')]), gateway('a'), gateway('b')],
    { a: '10.0.0.2', b: 'reservationInUse' },
  ],
  [
    'a Service that names another address ignores its reservation',
    [reserving([forName('web', '10.0.0.2')]), service('web', {}, wants('10.0.0.1'))],
    { web: '10.0.0.1' },
  ],
  [
    'a Service may name an address of its reservation',
    [reserving([forName('web', '10.0.0.2', '10.0.0.3')]), service('web', {}, wants('10.0.0.3'))],
    { web: '10.0.0.3' },
  ],
  [
    'a Service that names another pool ignores its reservation',
    [
      reserving([forName('web', '10.0.0.2')]),
      pool('b', ['10.1.0.0/30']),
      service('web', {}, inPool('b')),
    ],
    { web: '10.1.0.0' },
  ],
  [
    'serviceAllocation still applies',
    [
      reserving([forName('web', '10.0.0.2')], { serviceAllocation: { namespaces: ['shop'] } }),
      pool('b', ['10.1.0.0/30']),
      service('web'),
    ],
    { web: 'namespaceNotSelected' },
  ],
  [
    'the first entry counts, in the order of the pools',
    [
      pool('b', { addresses: ['10.1.0.0/30'], reservations: [forName('web', '10.1.0.1')] }),
      reserving([forGateways('10.0.0.3'), forName('web', '10.0.0.2')]),
      gateway('web'),
    ],
    { web: '10.0.0.3' },
  ],
  [
    'a reservation moves no address in use',
    [
      reserving([forName('web', '10.0.0.2'), forName('late', '10.0.0.3')]),
      service('web', {}, { ips: ['10.0.0.1'] }),
      service('other', {}, { ips: ['10.0.0.3'] }),
      service('late'),
    ],
    { web: '10.0.0.1', other: '10.0.0.3', late: 'reservationInUse' },
  ],
  [
    'a reservation of one family leaves the other one open',
    [
      reserving([forName('web', '10.0.0.2')], { addresses: [...RANGE, 'fd00:1::/126'] }),
      service('web', DUAL),
    ],
    { web: '10.0.0.2 fd00:1::' },
  ],
  [
    'a reservation of another family does not apply',
    [
      reserving([forName('web', 'fd00:1::1')], { addresses: [...RANGE, 'fd00:1::/126'] }),
      service('web'),
    ],
    { web: '10.0.0.0' },
  ],
  [
    'only selected Services share a reserved address',
    [
      reserving([forGateways('10.0.0.2')]),
      sharer('a', 1, { labels: { app: 'gateway' } }),
      sharer('b', 2),
      sharer('c', 3, { labels: { app: 'gateway' } }),
    ],
    { a: '10.0.0.2', b: '10.0.0.0', c: '10.0.0.2' },
  ],
  [
    'Services of two namespaces share an address that is reserved for each',
    [
      reserving([forName('a', '10.0.0.2'), { ...forName('b', '10.0.0.2'), namespace: 'shop' }]),
      sharer('a', 1),
      sharer('b', 2, { namespace: 'shop' }),
    ],
    { a: '10.0.0.2', 'shop/b': '10.0.0.2' },
  ],
  [
    'a reservation in a disabled pool does not hide the next one',
    [
      reserving([forName('web', '10.0.0.2')], { disabled: true }),
      pool('b', { addresses: ['10.1.0.0/30'], reservations: [forName('web', '10.1.0.1')] }),
      service('web'),
    ],
    { web: '10.1.0.1' },
  ],
  [
    'no Service gets an address that one of another class has, and a holder keeps it',
    [
      reserving([forName('reserved', '10.0.0.2')]),
      service('x', { loadBalancerClass: 'other' }, { ips: ['10.0.0.0', '10.0.0.2', '10.0.0.3'] }),
      service('any'),
      service('holder', {}, { ips: ['10.0.0.3'] }),
      service('last', {}, inPool('a')),
      service('named', {}, wants('10.0.0.0')),
      service('reserved'),
    ],
    {
      any: '10.0.0.1',
      holder: '10.0.0.3',
      last: 'exhausted',
      named: 'addressInUse',
      reserved: 'reservationInUse',
    },
  ],
  [
    'a pool says when only reserved addresses are left',
    [
      reserving([forName('web', '10.0.0.0', '10.0.0.1', '10.0.0.2', '10.0.0.3')]),
      service('other', {}, inPool('a')),
    ],
    { other: 'onlySetAside' },
  ],
] as const) {
  test(title, () => assert.deepEqual(new ControllerRun(...given).pass(), expected))
}

test('a new gateway takes over the reserved address as soon as the old one is deleted', () => {
  const run = new ControllerRun(
    reserving([forGateways('10.0.0.2')], { retainFor: '24h' }),
    gateway('old'),
  )
  assert.deepEqual(run.apply(gateway('new')), { new: 'reservationInUse', old: '10.0.0.2' })
  assert.deepEqual(run.delete(gateway('old')), { new: '10.0.0.2' })
})

test('one edit of ranges and reservations renumbers the Services as reserved', () => {
  const run = new ControllerRun(
    reserving([forName('a', '10.0.0.3'), forName('b', '10.0.0.1')]),
    service('a'),
    service('b'),
  )
  const moved = reserving([forName('a', '10.5.0.3'), forName('b', '10.5.0.1')], {
    addresses: ['10.5.0.0/30'],
  })
  assert.deepEqual(run.apply(moved), { a: '10.5.0.3', b: '10.5.0.1' })
})

test('a reservation comes before the address that a Service had last', () => {
  const run = new ControllerRun(reserving([]), service('web'))
  run.delete(service('web'))
  assert.deepEqual(run.apply(reserving([forName('web', '10.0.0.3')]), service('web')), {
    web: '10.0.0.3',
  })
})

test('an address is given again when its reservation is removed', () => {
  const run = new ControllerRun(reserving([forName('web', '10.0.0.0')]), service('a'))
  assert.deepEqual(run.apply(reserving([]), service('b')), { a: '10.0.0.1', b: '10.0.0.0' })
})

test('reserved and retained addresses do not count as available', () => {
  const run = new ControllerRun(
    retaining({ reservations: [forName('web', '10.0.0.2'), forName('later', '10.0.0.3')] }),
    service('web'),
    service('gone'),
  )
  run.delete(service('gone'))
  const retained = [
    {
      address: '10.0.0.0',
      namespace: 'default',
      serviceName: 'gone',
      since: '2026-01-02T00:00:00Z',
    },
  ]
  assert.partialDeepStrictEqual(run.pool('a'), {
    assignedIPv4: 1n,
    availableIPv4: 1n,
    reserved: 1,
    retained,
  })
})

/** `web` had the only address of the pool. */
function afterDeletion() {
  const run = new ControllerRun(
    retaining({ addresses: ['10.0.0.0/32'] }),
    service('web', {}, { uid: 'first' }),
  )
  run.delete(service('web'))
  return run
}

test('nobody gets a retained address of a full pool, until its time is over', () => {
  const run = afterDeletion()
  assert.deepEqual(run.apply(service('other', {}, inPool('a'))), { other: 'onlySetAside' })
  assert.equal(run.memory.retention.dueAt, run.now + 24 * HOUR)
  assert.deepEqual(run.after(24 * HOUR - 1), { other: 'onlySetAside' })
  assert.deepEqual(run.after(1), { other: '10.0.0.0' })
  assert.deepEqual(run.pool('a').retained, [])
  assert.equal(run.memory.retention.dueAt, undefined)
})

test('a Service of the same name gets its address back, also from a new controller', () => {
  const run = afterDeletion()
  run.restart()
  assert.deepEqual(
    run.apply(service('older', {}, { created: 0 }), service('web', {}, { created: 1 })),
    { older: 'noPoolFits', web: '10.0.0.0' },
  )
  assert.deepEqual(run.pool('a').retained, [])
})

test('a retained address comes before other pools and needs no autoAssign, unless the Service names another pool', () => {
  const run = new ControllerRun(
    retaining({ autoAssign: false }),
    pool('b', ['10.1.0.0/30']),
    service('web', {}, wants('10.0.0.2')),
  )
  run.delete(service('web'))
  run.restart()
  assert.deepEqual(run.apply(service('web', {}, inPool('b'))), { web: '10.1.0.0' })
  run.delete(service('web'))
  assert.deepEqual(run.apply(service('web')), { web: '10.0.0.2' })
})

test('only a Service of the same namespace gets a retained address by asking for it', () => {
  const run = afterDeletion()
  assert.deepEqual(run.apply(service('web', {}, wants('10.0.0.0', { namespace: 'shop' }))), {
    'shop/web': 'addressRetained',
  })
  assert.match(
    run.decision('shop/web').sentence!,
    /10.0.0.0 for default\/web, until 2026-01-03T00:00:00/,
  )
  assert.equal(run.apply(service('next', {}, wants('10.0.0.0'))).next, '10.0.0.0')
})

test('an earlier user of an address does not get it while it is retained for a later one', () => {
  const run = new ControllerRun(pool('a', RANGE), service('early'))
  run.delete(service('early'))
  run.apply(retaining(), service('late', {}, wants('10.0.0.0')))
  run.delete(service('late'))
  assert.deepEqual(run.apply(service('early')), { early: '10.0.0.1' })
})

test('a shorter retainFor, none, or a reservation releases an address early', () => {
  for (const edit of [
    { retainFor: '1h' },
    { retainFor: undefined },
    { reservations: [forName('other', '10.0.0.0')] },
  ]) {
    const run = afterDeletion()
    run.after(2 * HOUR)
    assert.deepEqual(
      run.apply(retaining({ addresses: ['10.0.0.0/32'], ...edit }), service('other')),
      { other: '10.0.0.0' },
    )
    assert.deepEqual(run.pool('a').retained ?? [], [])
  }
})

test('a change of the type retains the address, and so does a wish for another address', () => {
  const run = new ControllerRun(retaining(), service('a'), service('b'))
  run.apply(service('a', { type: 'ClusterIP' }), service('b', {}, wants('10.0.0.3')))
  assert.deepEqual(
    run.pool('a').retained?.map(({ address }) => address),
    ['10.0.0.1', '10.0.0.0'],
  )
})

test('a Service that is replaced between two passes keeps its address', () => {
  const run = new ControllerRun(
    retaining(),
    service('web', {}, { uid: '1', created: 0, ips: ['10.0.0.2'] }),
  )
  assert.deepEqual(
    run.apply(
      service('web', {}, { uid: '2', created: 2 }),
      service('thief', {}, wants('10.0.0.2', { namespace: 'shop', created: 1 })),
    ),
    { web: '10.0.0.2', 'shop/thief': 'addressInUse' },
  )
})

test('the address of another class is not available, until its Service is deleted', () => {
  const other = service('x', { loadBalancerClass: 'other' }, { ips: ['10.0.0.0'] })
  const run = new ControllerRun(retaining({ addresses: ['10.0.0.0/32'] }), other, service('web'))
  assert.equal(run.pool('a').availableIPv4, 0n)
  assert.deepEqual(run.delete(other), { web: '10.0.0.0' })
})

test('a shared address is retained for all its Services, and counts once', () => {
  const [tcp, udp] = [sharer('tcp', 1), sharer('udp', 2)]
  const run = new ControllerRun(retaining(), tcp, udp)
  run.delete(tcp)
  assert.equal(run.apply(sharer('same-port', 1))['same-port'], '10.0.0.1')
  run.delete(udp)
  assert.partialDeepStrictEqual(run.pool('a'), { unusedRetained: 1, availableIPv4: 2n })
  run.restart()
  assert.equal(run.apply(tcp).tcp, '10.0.0.0')
  assert.equal(run.apply(udp).udp, '10.0.0.0')
  assert.deepEqual(run.pool('a').retained, [])
})

test('a new Service may share a retained address as soon as all its Services are back', () => {
  const run = new ControllerRun(retaining(), sharer('old', 1))
  run.delete(sharer('old', 1))
  assert.deepEqual(run.apply(sharer('new', 2), sharer('old', 1)), {
    new: '10.0.0.0',
    old: '10.0.0.0',
  })
})

const PUBLIC = { namespaceSelectors: [{ matchLabels: { tier: 'public' } }] }
const ONLY = { addresses: ['10.0.0.0/32'], serviceAllocation: PUBLIC }
const labelled = (name: string) => namespace(name, { tier: 'public' })

for (const [title, mistake, correction] of [
  [
    'a mistyped address',
    service('web', {}, wants('10.0.20.0')),
    service('web', {}, wants('10.0.0.0')),
  ],
  ['a lost label', namespace('default'), labelled('default')],
  ['another IP family', service('web', { clusterIPs: ['fd00::1'] }), service('web')],
  ['a wrong range', retaining({ ...ONLY, addresses: ['fd00:1::/128'] }), retaining(ONLY)],
] as const) {
  test(`a waiting stranger does not get the address that a Service loses by ${title}`, () => {
    const run = new ControllerRun(
      retaining(ONLY),
      labelled('default'),
      labelled('shop'),
      service('web'),
    )
    run.apply(service('other', {}, { namespace: 'shop' }))
    assert.doesNotMatch(Object.values(run.apply(mistake)).join(), /10\.0\.0\.0/)
    run.restart()
    assert.deepEqual(run.apply(correction), { web: '10.0.0.0', 'shop/other': 'noPoolFits' })
  })
}

test('a Service gets its address again from a pool that was away for long', () => {
  const only = retaining({ addresses: ['10.0.0.0/32'] })
  const run = new ControllerRun(only, service('web'))
  run.apply(service('other', {}, wants('10.0.0.0', { namespace: 'shop' })))
  run.after(48 * HOUR)
  run.delete(only)
  assert.deepEqual(run.apply(only), { web: '10.0.0.0', 'shop/other': 'addressInUse' })
})

test('a reservation of one family goes with retained addresses of the other', () => {
  const spec = { addresses: [...RANGE, 'fd00:1::/126'], reservations: [forName('web', '10.0.0.2')] }
  const run = new ControllerRun(retaining(spec), service('web', DUAL))
  run.delete(service('web'))
  run.restart()
  assert.deepEqual(run.apply(service('web', DUAL)), { web: '10.0.0.2 fd00:1::' })
})

test('the Services of one reservation get their own addresses of it again', () => {
  const reservations = [forGateways('10.0.0.2', '10.0.0.3')]
  const run = new ControllerRun(retaining({ reservations }), gateway('a'), gateway('b'))
  run.delete(gateway('a'), gateway('b'))
  run.restart()
  assert.deepEqual(run.apply(gateway('b')), { b: '10.0.0.3' })
})

test('a restored status keeps its own address, and takes no reserved or retained one', () => {
  const spec = { addresses: ['10.0.0.0/29'], reservations: [forName('web', '10.0.0.5')] }
  const run = new ControllerRun(retaining(spec), service('db'), service('own')).withGracePeriod(
    10_000,
  )
  run.delete(service('db'), service('own'))
  const restored = (name: string, ip: string) => service(name, {}, { namespace: 'shop', ips: [ip] })
  assert.deepEqual(
    run.apply(
      restored('db', '10.0.0.0'),
      restored('web', '10.0.0.5'),
      service('own', {}, { ips: ['10.0.0.1'] }),
    ),
    { own: '10.0.0.1', 'shop/db': '10.0.0.2', 'shop/web': '10.0.0.3' },
  )
  assert.deepEqual(
    run.pool('a').retained?.map(({ namespace, serviceName }) => [namespace, serviceName]),
    [['default', 'db']],
  )
})

test('a restored status does not end the grace period of another Service', () => {
  const run = new ControllerRun(retaining(), sharer('a', 1), sharer('b', 2)).withGracePeriod(10_000)
  run.apply(service('b', { ports: [2] }))
  assert.deepEqual(run.apply(sharer('copy', 2, { namespace: 'shop', ips: ['10.0.0.0'] })), {
    a: '10.0.0.0',
    b: '10.0.0.0 gracePeriod',
    'shop/copy': '10.0.0.1',
  })
})

for (const [age, expected, events] of [
  [9_999, { other: '10.0.0.2', web: '10.0.0.0' }, []],
  [10_000, { other: '10.0.0.0', web: '10.0.0.1' }, ['ReservationMismatch', 'ReservationMismatch']],
] as const) {
  test(`a reservation that comes ${age} ms after its Service leads to ${expected.web}`, () => {
    const run = new ControllerRun(reserving([])).withGracePeriod(10_000)
    run.apply(service('other'), service('web'))
    const before = run.plan
    run.now += age
    assert.deepEqual(run.apply(reserving([forName('web', '10.0.0.0')])), expected)
    assert.deepEqual(
      serviceEvents(before, run.plan!).map(({ reason }) => reason),
      events,
    )
  })
}

test('the plan that adds a family from another pool already reports the unused reservation', () => {
  const run = new ControllerRun(
    reserving([forName('web', '10.0.0.3')]),
    pool('b', ['10.1.0.0/30', 'fd00:1::/126']),
  )
  const spec = { ...DUAL, ipFamilyPolicy: 'PreferDualStack' }
  assert.deepEqual(run.apply(service('web', spec, { ips: ['fd00:1::1'] })), {
    web: '10.1.0.0 fd00:1::1',
  })
  assert.match(run.plan!.decisions[0]!.mismatch ?? '', /not its reserved 10\.0\.0\.3/)
})

test('a new reserved address stays when its pool is disabled and another one reserves for its Service', () => {
  const reservations = [forName('web', '10.0.0.3')]
  const run = new ControllerRun(reserving(reservations)).withGracePeriod(10_000)
  run.apply(service('web'))
  const next = pool('b', { addresses: ['10.1.0.0/30'], reservations: [forName('web', '10.1.0.1')] })
  assert.deepEqual(run.apply(reserving(reservations, { disabled: true }), next), {
    web: '10.0.0.3',
  })
  assert.equal(run.decision('default/web').mismatch, undefined)
})

test('a new address yields to a reservation also while the write fails', () => {
  const run = new ControllerRun(reserving([])).withGracePeriod(10_000)
  run.apply(service('web'))
  const object = reserving([forName('web', '10.0.0.3')])
  run.snapshot.update([{ ref: refOf(object), object }])
  let previous = run.plan
  for (const ms of [0, 1, HOUR]) {
    previous = planController(run.snapshot.world(run.now + ms), { ...run.memory, previous })
    assert.partialDeepStrictEqual(previous.decisions, [
      { addresses: ['10.0.0.3'], lost: { addresses: ['10.0.0.0'] } },
    ])
  }
})

test('an address yields to a reservation that came while its write was under way', () => {
  const run = new ControllerRun(reserving([])).withGracePeriod(10_000)
  for (const object of [service('web'), reserving([forName('web', '10.0.0.3')])]) {
    run.snapshot.update([{ ref: refOf(object), object }])
    run.plan = planController(run.snapshot.world(run.now), { ...run.memory, previous: run.plan })
  }
  const written = service('web', {}, { ips: ['10.0.0.0'] })
  run.snapshot.update([{ ref: refOf(written), object: written }])
  assert.deepEqual(run.pass(), { web: '10.0.0.3' })
})

test('a Service waits for its deleted pool, and returns to it from a new address of another pool', () => {
  const general = pool('b', { addresses: ['10.1.0.0/30'], retainFor: '1h' })
  const run = new ControllerRun(retaining(), general, service('web')).withGracePeriod(10_000)
  run.delete(service('web'))
  const world = run.snapshot.world(run.now)
  const services = new Map([['default/web', service('web')]])
  const { decisions } = planController({ ...world, services, deletedPools: new Set(['a']) })
  assert.equal(decisions[0]?.because, 'poolDeleted')
  run.delete(retaining())
  assert.deepEqual(run.apply(service('web')), { web: '10.1.0.0' })
  assert.deepEqual(run.apply(retaining()), { web: '10.0.0.0' })
})

test('a stand-by retains no address for a Service whose status had it for a moment', () => {
  const { snapshot, now } = new ControllerRun(retaining())
  const retention = new Retention()
  const see = (ms: number, ...objects: Service[]) => {
    snapshot.update(objects.map((object) => ({ ref: refOf(object), object })))
    const world = snapshot.world(now + ms)
    retention.standBy(world, indexPools(world.config.pools))
  }
  see(0)
  see(0, service('copy', {}, { ips: ['10.0.0.0'] }), service('web', {}, { ips: ['10.0.0.1'] }))
  see(1000, service('copy', { type: 'ClusterIP' }))
  see(10_000, service('web', { type: 'ClusterIP' }))
  const { pools } = planController(snapshot.world(now + 10_000), { retention })
  assert.deepEqual(
    pools.get('a')?.retained?.map(({ serviceName }) => serviceName),
    ['web'],
  )
})

test('a retained address follows its range to another pool', () => {
  const run = afterDeletion()
  run.apply(retaining({ addresses: ['10.9.0.0/32'] }))
  run.apply(pool('b', { addresses: RANGE, retainFor: '24h' }))
  assert.deepEqual([run.pool('a').retained?.length, run.pool('b').retained?.length], [0, 1])
})

test('a pool keeps the newest 1,000 entries', () => {
  const many = Array.from({ length: 1000 }, (_, at) => service(`s${at}`))
  const run = new ControllerRun(
    retaining({ addresses: ['10.0.0.0/16'] }),
    service('first'),
    ...many,
  )
  run.delete(service('first'))
  run.now += 1000
  run.delete(...many)
  const names = run.pool('a').retained!.map(({ serviceName }) => serviceName)
  assert.equal(names.length, 1000)
  assert.ok(!names.includes('first'))
})

test('a stand-by retains an address that the leader has not written', () => {
  const { snapshot, now } = new ControllerRun(retaining(), service('web'))
  const retention = new Retention()
  const follow = () =>
    retention.standBy(snapshot.world(now), indexPools(snapshot.world(now).config.pools))
  follow()
  snapshot.update([{ ref: { kind: 'Service', namespace: 'default', name: 'web' } }])
  follow()
  assert.equal(
    planController(snapshot.world(now), { retention }).pools.get('a')?.retained?.length,
    1,
  )
  assert.equal(planController(snapshot.world(now)).pools.get('a')?.retained?.length, 0)
})

test('a disabled pool keeps its Services, and gives no address by any rule', () => {
  const spec = {
    addresses: ['10.0.0.0/29', 'fd00:1::/126'],
    retainFor: '24h',
    reservations: [forName('reserved', '10.0.0.7')],
  }
  const run = new ControllerRun(pool('a', spec), sharer('present', 1), service('retained'))
  run.delete(service('retained'))
  const answers = run.apply(
    pool('a', { ...spec, disabled: true }),
    ...[service('any'), service('reserved'), service('retained'), sharer('sharer', 2)],
    ...[service('by-pool', {}, inPool('a')), service('by-address', {}, wants('10.0.0.5'))],
    service(
      'present',
      { ...DUAL, ipFamilyPolicy: 'PreferDualStack', ports: [1] },
      { annotations: { 'metallb.io/allow-shared-ip': 'k' } },
    ),
  )
  assert.deepEqual(answers, {
    any: 'noPoolFits',
    'by-address': 'poolDisabled',
    'by-pool': 'poolDisabled',
    present: '10.0.0.0 poolDisabled',
    reserved: 'poolDisabled',
    retained: 'noPoolFits',
    sharer: 'noPoolFits',
  })
  assert.deepEqual(run.decision('default/any').considered, [{ pool: 'a', because: 'poolDisabled' }])
})
