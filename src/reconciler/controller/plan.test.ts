import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  type Given,
  namespace,
  pool,
  rejection,
  service,
  world,
} from '../../../test/support/objects/build.ts'
import { ALLOCATED_FROM_POOL } from '../../api/annotations.ts'
import type { Service } from '../../api/core.ts'
import { RecentGifts } from '../../ipam/gifts.ts'
import { GracePeriods } from '../../ipam/grace-periods.ts'
import { Retention } from '../../ipam/retention.ts'
import {
  ControllerMemo,
  type ControllerPlan,
  type PreviousPass,
  planController,
  withAddressesGiven,
} from './plan.ts'

const POOLS = [
  pool('pool1', ['1.2.3.0/31']),
  pool('pool2', { addresses: ['3.4.5.6/32'], autoAssign: false }),
  pool('pool3', ['1000::/127']),
  pool('pool4', { addresses: ['2000::1/128'], autoAssign: false }),
]
const BOTH = pool('pool5', ['192.168.0.0/31', '3000::/127'])

const v6 = { clusterIPs: ['fd00::1'], ipFamilies: ['IPv6'] }
const dual = (policy = 'PreferDualStack') => ({
  clusterIPs: ['10.96.0.1', 'fd00::1'],
  ipFamilyPolicy: policy,
})
const inPool = (name: string) => ({ 'metallb.io/address-pool': name })
const wants = (list: string) => ({ 'metallb.io/loadBalancerIPs': list })
const shares = (key: string) => ({ 'metallb.io/allow-shared-ip': key })
const from = (name: string) => ({ [ALLOCATED_FROM_POOL]: name })

const plan = (given: readonly Given[], memory?: PreviousPass, options = {}) =>
  planController(world(given, options), memory)

const decisionIn = ({ decisions }: ControllerPlan, name = 'web') =>
  decisions.find((one) => one.key === `default/${name}`)

/** For each Service its addresses, or the reason why it has none. */
const outcome = ({ decisions }: ControllerPlan) =>
  Object.fromEntries(
    decisions.map(({ key, addresses, because }) => [
      key.replace('default/', ''),
      addresses.length > 0 ? addresses.join(' ') : because,
    ]),
  )

for (const [title, given, expected] of [
  ['an IPv4 Service gets the lowest address', service('web'), '1.2.3.0'],
  ['an IPv6 Service gets an IPv6 address', service('web', v6), '1000::'],
  ['the spec requests an address', service('web', { loadBalancerIP: '1.2.3.1' }), '1.2.3.1'],
  [
    'the spec requests something that is not an address',
    service('web', { loadBalancerIP: 'nope' }),
    'invalidRequest',
  ],
  [
    'the spec requests an address outside all pools',
    service('web', { loadBalancerIP: '9.9.9.9' }),
    'addressNotInPool',
  ],
  [
    'an annotation requests an address, with spaces around it',
    service('web', {}, { annotations: wants(' 1.2.3.1 ') }),
    '1.2.3.1',
  ],
  [
    'an annotation requests two addresses of one family',
    service('web', {}, { annotations: wants('1.2.3.0,1.2.3.1') }),
    'invalidRequest',
  ],
  [
    'the spec and an annotation request the same address',
    service('web', { loadBalancerIP: '1.2.3.1' }, { annotations: wants('1.2.3.1') }),
    'requestedTwice',
  ],
  [
    'an IPv6 Service requests an IPv4 address',
    service('web', v6, { annotations: wants('1.2.3.0') }),
    'requestedFamily',
  ],
  [
    'a dual-stack Service requests only one address',
    service('web', dual(), { annotations: wants('1.2.3.0') }),
    'requestedFamily',
  ],
  [
    'the deprecated annotation requests an address',
    service('web', {}, { annotations: { 'metallb.universe.tf/loadBalancerIPs': '1.2.3.1' } }),
    '1.2.3.1',
  ],
  [
    'the new annotation overrides the deprecated one, even when empty',
    service(
      'web',
      {},
      {
        annotations: {
          'metallb.universe.tf/address-pool': 'pool2',
          'metallb.io/address-pool': '',
        },
      },
    ),
    '1.2.3.0',
  ],
  [
    'an annotation names a pool with autoAssign off',
    service('web', {}, { annotations: inPool('pool2') }),
    '3.4.5.6',
  ],
  [
    'an annotation names a pool that does not exist',
    service('web', {}, { annotations: inPool('pol2') }),
    'unknownPool',
  ],
  [
    'an annotation names a pool without addresses of the family',
    service('web', v6, { annotations: inPool('pool2') }),
    'noSuchFamily',
  ],
  [
    'an annotation requests an address outside the named pool',
    service('web', {}, { annotations: { ...inPool('pool2'), ...wants('1.2.3.0') } }),
    'otherPool',
  ],
  ['the Service has no cluster IP yet', service('web', { clusterIPs: [] }), 'noClusterIP'],
  ['the Service is headless', service('web', { clusterIPs: ['None'] }), 'unknownFamily'],
  [
    'RequireDualStack with one cluster IP',
    service('web', { ipFamilyPolicy: 'RequireDualStack' }),
    'notEnoughClusterIPs',
  ],
  [
    'RequireDualStack where no pool has both families',
    service('web', dual('RequireDualStack')),
    'noPoolFits',
  ],
  ['PreferDualStack where no pool has both families', service('web', dual()), '1.2.3.0'],
  [
    'PreferDualStack, IPv6 first',
    service('web', { ...dual(), ipFamilies: ['IPv6', 'IPv4'] }),
    '1000::',
  ],
  [
    'PreferDualStack, from a pool of one family',
    service('web', dual(), { annotations: inPool('pool2') }),
    '3.4.5.6',
  ],
] as const) {
  test(`a new Service: ${title}`, () =>
    assert.deepEqual(outcome(plan([...POOLS, given])), { web: expected }))
}

for (const [title, given, expected] of [
  [
    'both addresses come from one pool',
    service('web', dual('RequireDualStack')),
    '192.168.0.0 3000::',
  ],
  [
    'the IPv4 address comes first, even when the Service lists IPv6 first',
    service('web', { ...dual('RequireDualStack'), ipFamilies: ['IPv6', 'IPv4'] }),
    '192.168.0.0 3000::',
  ],
  [
    'PreferDualStack with one cluster IP gets one address',
    service('web', { ipFamilyPolicy: 'PreferDualStack' }),
    '1.2.3.0',
  ],
  [
    'an annotation requests one address of each family, in any order',
    service('web', dual(), { annotations: wants('3000::1,192.168.0.1') }),
    '192.168.0.1 3000::1',
  ],
  [
    'an annotation requests addresses of two pools',
    service('web', dual(), { annotations: wants('1.2.3.0,3000::1') }),
    'addressesOfTwoPools',
  ],
  [
    'PreferDualStack with one address gets one of the missing family',
    service('web', dual(), { ips: ['192.168.0.1'] }),
    '192.168.0.1 3000::',
  ],
  [
    'RequireDualStack with one address gets one of the missing family',
    service('web', dual('RequireDualStack'), { ips: ['3000::1'] }),
    '192.168.0.0 3000::1',
  ],
  [
    'RequireDualStack gets two new addresses when its pool has only one family',
    service('web', dual('RequireDualStack'), { ips: ['1.2.3.1'] }),
    '192.168.0.0 3000::',
  ],
  [
    'a Service that requests one address and has it gets no second one',
    service('web', { ...dual() }, { ips: ['192.168.0.1'], annotations: wants('192.168.0.1') }),
    '192.168.0.1',
  ],
  [
    'a Service that became single-stack keeps the address that fits',
    service('web', {}, { ips: ['192.168.0.1', '3000::1'] }),
    '192.168.0.1',
  ],
  [
    'PreferDualStack keeps an address of a pool with one family',
    service('web', dual(), { ips: ['1.2.3.1'] }),
    '1.2.3.1',
  ],
] as const) {
  test(`with a pool of both families: ${title}`, () =>
    assert.deepEqual(outcome(plan([...POOLS, BOTH, given])), { web: expected }))
}

for (const [title, given, expected, lost] of [
  ['a valid address stays', service('web', {}, { ips: ['1.2.3.1'] }), '1.2.3.1', undefined],
  [
    'an address of a pool with autoAssign off stays',
    service('web', {}, { ips: ['3.4.5.6'] }),
    '3.4.5.6',
    undefined,
  ],
  [
    'an address outside all pools is replaced',
    service('web', {}, { ips: ['9.9.9.9'] }),
    '1.2.3.0',
    'addressNotInPool',
  ],
  [
    'an address outside the named pool is replaced',
    service('web', {}, { ips: ['1.2.3.0'], annotations: inPool('pool2') }),
    '3.4.5.6',
    'otherPoolWanted',
  ],
  [
    'an address other than the requested one is replaced',
    service('web', { loadBalancerIP: '1.2.3.1' }, { ips: ['1.2.3.0'] }),
    '1.2.3.1',
    'otherAddressWanted',
  ],
  [
    'an address stays while the request is invalid',
    service('web', { loadBalancerIP: 'x' }, { ips: ['1.2.3.1'] }),
    '1.2.3.1',
    undefined,
  ],
  [
    'an IPv6 address of an IPv4 Service is replaced',
    service('web', {}, { ips: ['1000::'] }),
    '1.2.3.0',
    'otherFamily',
  ],
  [
    'an IPv4 address of an IPv6 Service is replaced',
    service('web', v6, { ips: ['1.2.3.0'] }),
    '1000::',
    'otherFamily',
  ],
  [
    'three addresses are replaced',
    service('web', {}, { ips: ['1.2.3.0', '1.2.3.1', '1000::'] }),
    '1.2.3.0',
    'invalidStatus',
  ],
  [
    'something that is not an address is replaced',
    service('web', {}, { ips: ['what'] }),
    '1.2.3.0',
    'invalidStatus',
  ],
  [
    'a host name and an address outside all pools are replaced',
    service('web', {}, { ingress: [{ hostname: 'h' }, { ip: '9.9.9.9' }] }),
    '1.2.3.0',
    'addressNotInPool',
  ],
  [
    'an address stays while the family of the Service is unknown',
    service('web', { clusterIPs: ['None'] }, { ips: ['1.2.3.1'] }),
    '1.2.3.1',
    undefined,
  ],
] as const) {
  test(`a Service that has an address: ${title}`, () => {
    const result = plan([...POOLS, given])
    assert.deepEqual(outcome(result), { web: expected })
    assert.equal(decisionIn(result)?.lost?.because, lost)
  })
}

test('the controller writes the address and the name of its pool', () => {
  const { writes } = plan([...POOLS, service('web', {}, { uid: 'u' })])
  assert.deepEqual(writes, [
    { key: 'default/web', identity: 'u', ingress: [{ ip: '1.2.3.0' }], annotation: 'pool1' },
  ])
})

test('the controller writes nothing for a Service that has a valid address already', () => {
  const web = service('web', {}, { ips: ['1.2.3.0'], annotations: from('pool1') })
  assert.deepEqual(plan([...POOLS, web]).writes, [])
})

test('the controller keeps the other fields of a status entry, such as ipMode', () => {
  const entry = { ip: '1.2.3.0', ipMode: 'Proxy' }
  const web = service('web', {}, { ingress: [entry] })
  assert.deepEqual(plan([...POOLS, web]).writes[0]?.ingress, [entry])
  const settledOne = service('web', {}, { ingress: [entry], annotations: from('pool1') })
  assert.deepEqual(plan([...POOLS, settledOne]).writes, [])
})

test('the controller does not reorder two addresses in the status', () => {
  const meta = {
    ips: ['3000::1', '192.168.0.1'],
    annotations: { ...from('pool5'), ...wants('192.168.0.1,3000::1') },
  }
  assert.deepEqual(plan([BOTH, service('web', dual(), meta)]).writes, [])
})

test('the controller ignores a Service of another type or another class', () => {
  const cluster = service('plain', { type: 'ClusterIP' })
  const other = service('other', { loadBalancerClass: 'x' }, { ips: ['1.2.3.0'] })
  const { decisions, writes, pools } = plan([...POOLS, cluster, other])
  assert.deepEqual([decisions, writes], [[], []])
  assert.equal(pools.get('pool1')?.assignedIPv4, 0n)
})

for (const [lbClass, written, isServed] of [
  ['', undefined, true],
  ['', 'x', false],
  ['x', undefined, false],
  ['x', 'x', true],
  ['x', 'y', false],
] as const) {
  test(`with --lb-class="${lbClass}", a Service of class ${written ?? 'none'} is ${isServed ? 'served' : 'ignored'}`, () => {
    const web = service('web', written ? { loadBalancerClass: written } : {})
    assert.equal(plan([...POOLS, web], {}, { lbClass }).decisions.length, isServed ? 1 : 0)
  })
}

for (const [title, lbClass, meta] of [
  ['annotation', 'x', { ips: ['1.2.3.0'], annotations: from('pool1') }],
  ['status', '', { ips: ['1.2.3.0'] }],
] as const) {
  test(`a Service that is no longer a load balancer loses the address in its ${title}`, () => {
    const web = service('web', { type: 'NodePort' }, meta)
    const later = service('later', lbClass ? { loadBalancerClass: lbClass } : {})
    const { writes } = plan([...POOLS, web, later], {}, { lbClass })
    assert.deepEqual(
      writes.map((one) => [one.key, one.ingress, one.annotation]),
      [
        ['default/later', [{ ip: '1.2.3.1' }], 'pool1'],
        ['default/web', [], null],
      ],
    )
  })
}

test('without any pool, every Service loses its address', () => {
  const result = plan([service('web', {}, { ips: ['1.2.3.0'], annotations: from('pool1') })])
  assert.deepEqual(outcome(result), { web: 'noPools' })
  assert.deepEqual([result.writes[0]?.ingress, result.writes[0]?.annotation], [[], null])
})

test('Services keep the addresses of a pool that is rejected, but not those of a deleted pool', () => {
  const web = service('web', {}, { ips: ['7.7.7.7'], annotations: from('bad') })
  const bad = rejection('IPAddressPool', 'bad', { addresses: ['7.7.7.7'] })
  for (const rest of [[], POOLS]) {
    const result = plan([...rest, web, ...bad])
    assert.deepEqual(outcome(result), { web: '7.7.7.7' })
    assert.deepEqual(result.writes, [])
    assert.equal(decisionIn(result)?.because, 'poolRefused')
  }
  assert.deepEqual(outcome(plan([...POOLS, web])), { web: '1.2.3.0' })
})

test('an address that another valid pool contains belongs to that pool', () => {
  const web = service('web', {}, { ips: ['1.2.3.1'], annotations: from('bad') })
  const bad = rejection('IPAddressPool', 'bad', { addresses: ['7.7.7.7'] })
  const { writes } = plan([...POOLS, web, ...bad])
  assert.equal(writes[0]?.annotation, 'pool1')
})

test('a RequireDualStack Service leaves a pool of one family only for a pool that gives it both', () => {
  const web = service('web', dual('RequireDualStack'), { ips: ['1.2.3.1'] })
  const { addresses, because, isUnmet } = decisionIn(plan([...POOLS, web]))!
  assert.deepEqual([addresses, because, isUnmet], [['1.2.3.1'], 'noSuchFamily', true])
  const result = plan([...POOLS, BOTH, web])
  assert.deepEqual(outcome(result), { web: '192.168.0.0 3000::' })
  assert.equal(decisionIn(result)?.lost?.because, 'needsBothFamilies')
})

test('a Service keeps its address, even when an older Service waits for one', () => {
  const first = service('aaa', {}, { created: 1 })
  const holder = service('zzz', {}, { created: 2, ips: ['1.2.3.0'] })
  assert.deepEqual(outcome(plan([...POOLS, first, holder])), { aaa: '1.2.3.1', zzz: '1.2.3.0' })
})

test('when two Services have the same address, the older Service keeps it', () => {
  const young = service('a', {}, { created: 2, ips: ['1.2.3.1'] })
  const old = service('b', {}, { created: 1, ips: ['1.2.3.1'] })
  const result = plan([...POOLS, young, old])
  assert.deepEqual(outcome(result), { a: '1.2.3.0', b: '1.2.3.1' })
  assert.match(decisionIn(result, 'a')?.lost?.sentence ?? '', /1\.2\.3\.1 by default\/b/)
})

test('waiting Services get addresses in the order of creation', () => {
  const waiting = [3, 1, 2].map((created) => service(`s${created}`, {}, { created }))
  assert.deepEqual(outcome(plan([...POOLS, ...waiting])), {
    s1: '1.2.3.0',
    s2: '1.2.3.1',
    s3: 'noPoolFits',
  })
})

test('a waiting Service gets an address as soon as one is free', () => {
  const [a, b, c] = [1, 2, 3].map((n) => service(`s${n}`, {}, { created: n }))
  const full = withAddressesGiven(world([...POOLS, a!, b!, c!]), plan([...POOLS, a!, b!, c!]))
  const services = new Map([...full.services].filter(([key]) => key !== 'default/s1'))
  assert.deepEqual(outcome(planController({ ...full, services })), { s2: '1.2.3.1', s3: '1.2.3.0' })
})

test('a Service joins the address of the first Service by name, whichever was there first', () => {
  const memo = new ControllerMemo()
  let now = world(POOLS)
  for (const [name, port] of [
    ['b', 80],
    ['a', 80],
    ['c', 443],
  ] as const) {
    const { services } = world([service(name, { ports: [port] }, { annotations: shares('k') })])
    now = { ...now, services: new Map([...now.services, ...services]) }
    const given = planController(now, { memo })
    assert.deepEqual(given, planController(now))
    now = withAddressesGiven(now, given)
    planController(now, { memo })
  }
  const addresses = { a: '1.2.3.1', b: '1.2.3.0', c: '1.2.3.1' }
  assert.deepEqual(outcome(planController(now, { memo })), addresses)
})

test('the decision names every pool that was not used, with the reason', () => {
  const result = plan([
    ...POOLS,
    pool('mine', { addresses: ['5.5.5.5/32'], serviceAllocation: { namespaces: ['other'] } }),
    service('web', dual('RequireDualStack')),
  ])
  assert.deepEqual(decisionIn(result)?.considered, [
    { pool: 'mine', because: 'namespaceNotSelected' },
    { pool: 'pool1', because: 'onlyOneFamily' },
    { pool: 'pool3', because: 'onlyOneFamily' },
    { pool: 'pool2', because: 'notAutomatic' },
    { pool: 'pool4', because: 'notAutomatic' },
  ])
})

test('a Service loses its address when the pool no longer serves its namespace', () => {
  const pinned = (name: string) =>
    pool('a', { addresses: ['5.5.5.5/32'], serviceAllocation: { namespaces: [name] } })
  const web = service('web', {}, { ips: ['5.5.5.5'] })
  assert.deepEqual(outcome(plan([pinned('default'), ...POOLS, web])), { web: '5.5.5.5' })
  const moved = plan([pinned('other'), ...POOLS, web])
  assert.deepEqual(outcome(moved), { web: '1.2.3.0' })
  assert.equal(decisionIn(moved)?.lost?.because, 'namespaceNotSelected')
})

const sharer = (name: string, port: number, meta = {}, spec = {}) =>
  service(name, { ports: [port], ...spec }, { ips: ['1.2.3.0'], annotations: shares('k'), ...meta })

const local = (app: string) => ({ externalTrafficPolicy: 'Local', selector: { app } })

test('when Services can no longer share an address, the one that changed loses it, even if it is the oldest', () => {
  const rest = [sharer('b', 81, { created: 2 }), sharer('c', 82, { created: 3 })]
  const before = plan([...POOLS, sharer('a', 80, { created: 1 }), ...rest])
  assert.deepEqual(outcome(before), { a: '1.2.3.0', b: '1.2.3.0', c: '1.2.3.0' })
  const changed = sharer('a', 80, { created: 1 }, local('x'))
  const after = plan([...POOLS, changed, ...rest], { previous: before })
  assert.deepEqual(outcome(after), { a: '1.2.3.1', b: '1.2.3.0', c: '1.2.3.0' })
})

test('Services share an address again once their settings allow it', () => {
  const apart = [
    sharer('a', 80, { created: 1 }, local('x')),
    sharer('b', 81, { created: 2 }, local('y')),
  ]
  assert.deepEqual(outcome(plan([...POOLS, ...apart])), { a: '1.2.3.0', b: '1.2.3.1' })
  const again = [
    sharer('a', 80, { created: 1 }, local('x')),
    sharer('b', 81, { created: 2, ips: [] }, local('x')),
  ]
  assert.deepEqual(outcome(plan([...POOLS, ...again])), { a: '1.2.3.0', b: '1.2.3.0' })
})

test('a Service shares an address in use rather than take a lower free one', () => {
  const held = sharer('a', 80, { ips: ['1.2.3.1'] })
  assert.deepEqual(outcome(plan([...POOLS, held, sharer('b', 81, { ips: [] })])), {
    a: '1.2.3.1',
    b: '1.2.3.1',
  })
})

test('the status of a pool counts a shared address once', () => {
  const { pools } = plan([
    ...POOLS,
    BOTH,
    sharer('a', 80),
    sharer('b', 81),
    service('c', dual('RequireDualStack')),
  ])
  const { capacity: _capacity, ...pool1 } = pools.get('pool1')!
  assert.deepEqual(pool1, {
    assignedIPv4: 1n,
    assignedIPv6: 0n,
    availableIPv4: 1n,
    availableIPv6: 0n,
    services: 2,
  })
  assert.equal(pools.get('pool5')?.assignedIPv6, 1n)
})

test('the status of a pool with more than 2^63 - 1 addresses counts down from this maximum', () => {
  const { pools } = plan([pool('six', ['fd00:6::/64']), service('web', v6)])
  assert.equal(pools.get('six')?.availableIPv6, 9223372036854775806n)
})

test('the identity of a Service is its uid, or its key when it has no uid', () => {
  const before = plan([
    ...POOLS,
    sharer('a', 80, { uid: '1' }),
    sharer('b', 80, { uid: '2', ips: [] }),
  ])
  const [a] = before.decisions
  assert.equal(a?.identity, '1')
  const web: Service = service('x', {}, {})
  assert.equal(plan([...POOLS, web]).decisions[0]?.identity, 'default/x')
})

for (const [title, meanwhile] of [
  ['its pool was deleted for a while', [service('web'), service('other')]],
  [
    'its type was changed for a while',
    [pool('p', ['1.1.1.0/24']), service('web', { type: 'ClusterIP' })],
  ],
  ['it was deleted and created again', [pool('p', ['1.1.1.0/24'])]],
] as [string, Given[]][]) {
  test(`a Service gets its last address again after ${title}`, () => {
    const retention = new Retention()
    const given = [pool('p', ['1.1.1.0/24']), service('web'), service('other')]
    const holds = service('web', {}, { ips: ['1.1.1.7'] })
    plan([pool('p', ['1.1.1.0/24']), holds, service('other')], { retention })
    plan(meanwhile, { retention })
    plan(meanwhile, { retention })
    assert.deepEqual(outcome(plan(given, { retention })), { web: '1.1.1.7', other: '1.1.1.0' })
  })
}

test('a last address that another Service has is no longer the first choice', () => {
  const retention = new Retention()
  const given = [pool('p', ['1.1.1.0/24']), service('web')]
  plan(given, { retention })
  plan([given[0]!], { retention })
  const taken = service('other', {}, { ips: ['1.1.1.0'] })
  assert.deepEqual(outcome(plan([...given, taken], { retention })), {
    other: '1.1.1.0',
    web: '1.1.1.1',
  })
})

const using = (name: string, created: number, ip = '1.2.3.0') =>
  service(name, {}, { created, ips: [ip], annotations: from('pool1') })

/** Plans one world after the other, as a running controller does. */
function running() {
  const memory = {
    memo: new ControllerMemo(),
    gifts: new RecentGifts(),
    grace: new GracePeriods(10_000),
  }
  let previous: ControllerPlan | undefined
  return (seconds: number, given: readonly Given[], deleted: readonly string[] = []) => {
    const made = world(given, { now: Date.UTC(2026, 0, 1, 0, 0, seconds) })
    previous = planController({ ...made, deletedPools: new Set(deleted) }, { ...memory, previous })
    return previous
  }
}

// The controller gives 1.2.3.0 to `given` in second 100. `other` appears later, with the same address in its status.
for (const [title, { created, seenAt, appearsAt }, keeper] of [
  ['existed before', { created: 50, seenAt: 101, appearsAt: 104 }, 'other'],
  ['appears with the write', { created: 50, seenAt: undefined, appearsAt: 104 }, 'other'],
  ['appears after a long pause', { created: 150, seenAt: undefined, appearsAt: 400 }, 'other'],
  ['was created in the same second', { created: 100, seenAt: 100, appearsAt: 101 }, 'given'],
  ['was created afterwards', { created: 102, seenAt: undefined, appearsAt: 104 }, 'given'],
  ['is restored from an old file', { created: 5, seenAt: 101, appearsAt: 400 }, 'given'],
] as const) {
  test(`the controller has given out the address of a Service that ${title}: "${keeper}" keeps it`, () => {
    const pass = running()
    pass(100, [...POOLS, service('given', {}, { created: 10 })])
    if (seenAt) pass(seenAt, [...POOLS, using('given', 10)])
    const result = pass(appearsAt, [...POOLS, using('given', 10), using('other', created)])
    assert.equal(outcome(result)[keeper], '1.2.3.0')
    assert.equal(new Set(Object.values(outcome(result))).size, 2)
  })
}

test('an older Service cannot take a new address by copying it into its status', () => {
  const pass = running()
  pass(100, [...POOLS, service('given', {}, { created: 10 }), using('other', 5, '1.2.3.1')])
  const result = pass(101, [...POOLS, using('given', 10), using('other', 5)])
  assert.deepEqual(outcome(result), { given: '1.2.3.0', other: '1.2.3.1' })
})

const SPARE = pool('spare', ['9.9.9.0/24', '9000::/120'])
const lan = (spec = {}) => pool('lan', { addresses: ['1.2.3.0/30'], ...spec })
const SHRUNK = lan({ addresses: ['1.2.3.2/31'] })
const MOVED = pool('moved', ['1.2.3.0/31'])
const onLan = (name: string, spec = {}, annotations = {}, labels = {}) =>
  service(name, spec, { ips: ['1.2.3.0'], annotations: { ...from('lan'), ...annotations }, labels })
const tcp = (spec = {}, key = 'k') => onLan('web', { ports: [80], ...spec }, shares(key))
const udp = (spec = {}, key = 'k') => onLan('z', { ports: [81], ...spec }, shares(key))
const forLabel = (tier: string) =>
  lan({ serviceAllocation: { serviceSelectors: [{ matchLabels: { tier } }] } })
const forTeam = (team: string) =>
  lan({ serviceAllocation: { namespaceSelectors: [{ matchLabels: { team } }] } })
const WEB = onLan('web')

// Each row has the objects before a change, between its two writes, and after it.
for (const [title, before, between, after] of [
  [
    'the traffic policy of sharing Services',
    [lan(), tcp(), udp()],
    [lan(), tcp(local('x')), udp()],
    [lan(), tcp(local('x')), udp(local('x'))],
  ],
  [
    'their selector',
    [lan(), tcp(local('x')), udp(local('x'))],
    [lan(), tcp(local('y')), udp(local('x'))],
    [lan(), tcp(local('y')), udp(local('y'))],
  ],
  [
    'their key',
    [lan(), tcp(), udp()],
    [lan(), tcp({}, 'n'), udp()],
    [lan(), tcp({}, 'n'), udp({}, 'n')],
  ],
  [
    'their ports',
    [lan(), tcp(), udp()],
    [lan(), tcp({ ports: [81] }), udp()],
    [lan(), tcp({ ports: [81] }), udp({ ports: [80] })],
  ],
  ['two Services into one', [lan(), tcp(), udp()], [lan(), WEB, udp()], [lan(), WEB]],
  ['the pool of a range', [lan(), WEB], [SHRUNK, WEB], [SHRUNK, MOVED, WEB]],
  [
    'a named pool, the pool first',
    [lan(), onLan('web', {}, inPool('lan'))],
    [SHRUNK, MOVED, onLan('web', {}, inPool('lan'))],
    [SHRUNK, MOVED, onLan('web', {}, inPool('moved'))],
  ],
  [
    'a named pool, the Service first',
    [lan(), WEB],
    [lan(), onLan('web', {}, inPool('moved'))],
    [MOVED, onLan('web', {}, inPool('moved'))],
  ],
  [
    'a label of the Service',
    [forLabel('a'), onLan('web', {}, {}, { tier: 'a' })],
    [forLabel('a'), onLan('web', {}, {}, { tier: 'b' })],
    [forLabel('b'), onLan('web', {}, {}, { tier: 'b' })],
  ],
  [
    'a label of the Namespace',
    [forTeam('a'), namespace('default', { team: 'a' }), WEB],
    [forTeam('b'), namespace('default', { team: 'a' }), WEB],
    [forTeam('b'), namespace('default', { team: 'b' }), WEB],
  ],
  [
    'the IP families',
    [lan(), WEB],
    [lan(), onLan('web', dual('RequireDualStack'))],
    [lan({ addresses: ['1.2.3.0/30', '1000::/127'] }), onLan('web', dual('RequireDualStack'))],
  ],
] as [string, Given[], Given[], Given[]][]) {
  test(`a change of ${title} moves the address only if its second write does not come`, () => {
    for (const [last, keeps] of [
      [after, true],
      [between, false],
    ] as const) {
      const pass = running()
      pass(0, [SPARE, ...before])
      for (const second of [100, 109]) {
        const waiting = pass(second, [SPARE, ...between])
        assert.deepEqual([waiting.writes, decisionIn(waiting)?.because], [[], 'gracePeriod'])
      }
      // The write of the new address may take more than one pass.
      for (const second of [110, 111]) {
        const { addresses, lost } = decisionIn(pass(second, [SPARE, ...last]))!
        assert.deepEqual([addresses.includes('1.2.3.0'), lost === undefined], [keeps, keeps])
      }
    }
  })
}

for (const [title, changed] of [
  ['names another address', onLan('web', {}, wants('9.9.9.9'))],
  ['names another pool', onLan('web', {}, inPool('spare'))],
  ['changes its IP family', onLan('web', v6)],
  ['changes its type', onLan('web', { type: 'ClusterIP' })],
] as const) {
  test(`a Service that ${title} does not wait, not even in a grace period`, () => {
    for (const pools of [
      [SPARE, lan()],
      [SPARE, SHRUNK],
    ]) {
      const pass = running()
      pass(0, [...pools, WEB])
      assert.ok(!decisionIn(pass(1, [...pools, changed]))?.addresses.includes('1.2.3.0'))
    }
  })
}

test('a new leader waits, too, but not for two Services that never shared their address', () => {
  assert.deepEqual(running()(0, [lan(), tcp(local('x')), udp()]).writes, [])
  assert.deepEqual(running()(0, [WEB]).writes, [])
  assert.equal(outcome(running()(0, [lan(), WEB, onLan('z')])).z, '1.2.3.1')
  const pass = running()
  pass(0, [lan(), tcp()])
  assert.equal(outcome(pass(1, [lan(), tcp(), udp({ ports: [80] })])).z, '1.2.3.1')
})

test('no other Service gets an address during its grace period', () => {
  const next = service('next', {}, { labels: { tier: 'b' } })
  assert.deepEqual(outcome(running()(0, [forLabel('b'), WEB, next])), {
    next: '1.2.3.1',
    web: '1.2.3.0',
  })
})

test('a deleted pool gives no address, and its Services move when its own grace period ends', () => {
  const pass = running()
  const seekers = [
    service('any'),
    service('named', {}, { annotations: inPool('lan') }),
    service('exact', {}, { annotations: wants('1.2.3.1') }),
  ]
  assert.deepEqual(outcome(pass(100, [lan(), SPARE, WEB, ...seekers], ['lan'])), {
    any: '9.9.9.0',
    exact: 'poolDeleted',
    named: 'poolDeleted',
    web: '1.2.3.0',
  })
  // A new pool with a part of its addresses ends the deleted one early.
  const rest = [pool('part', ['1.2.3.2/31']), WEB]
  assert.equal(outcome(pass(105, rest)).web, '1.2.3.0')
  assert.equal(outcome(pass(110, rest)).web, '1.2.3.2')
})

const FIRST = pool('a', ['1.1.1.1/32', '1000::1/128'])
const asking = (spec = {}, annotations = {}) => service('web', spec, { created: 2, annotations })

// The Service `any` is older than `web`, and its first choice is the only address that `web` can have.
for (const [title, older, given, expected] of [
  ['names an address', {}, asking({}, wants('1.1.1.1')), ['2.2.2.2', '1.1.1.1']],
  ['names a pool', {}, asking({}, inPool('a')), ['2.2.2.2', '1.1.1.1']],
  ['needs both families', {}, asking(dual('RequireDualStack')), ['2.2.2.2', '1.1.1.1 1000::1']],
  ['needs the second address of the other', dual(), asking(v6), ['1.1.1.1', '1000::1']],
] as const) {
  test(`a Service that ${title} goes before an older one that has a choice`, () => {
    const any = service('any', older, { created: 1 })
    const result = plan([FIRST, pool('b', ['2.2.2.2/32']), any, given])
    assert.deepEqual(Object.values(outcome(result)), expected)
  })
}

test('an older Service does not stay without an address for one that names a pool', () => {
  const given = [FIRST, service('any', {}, { created: 1 }), asking({}, inPool('a'))]
  assert.deepEqual(outcome(plan(given)), { any: '1.1.1.1', web: 'exhausted' })
})

test('a Service that names an address takes it neither from its user nor from a write under way', () => {
  const pass = running()
  const [any, named] = [service('any'), asking({}, wants('1.2.3.0'))]
  pass(0, [lan(), any])
  for (const other of [any, onLan('any')]) {
    assert.deepEqual(outcome(pass(1, [lan(), other, named])), {
      any: '1.2.3.0',
      web: 'addressInUse',
    })
  }
})

const INVALID = rejection('IPAddressPool', 'bad', { addresses: ['7.7.7.7'] })
const joining = (spec = {}) =>
  service('web', spec, { annotations: { ...shares('k'), ...wants('1.2.3.0') } })

for (const [expected, given] of [
  ['poolInvalid', [...INVALID, service('web')]],
  ['poolInvalid', [lan(), ...INVALID, asking({}, inPool('bad'))]],
  ['sharedPortInUse', [lan(), udp(), joining({ ports: [81] })]],
  ['sharedPolicyDiffers', [lan(), udp(), joining(local('x'))]],
] as [string, Given[]][]) {
  test(`the reason names the cause that the user must correct: ${expected}`, () =>
    assert.equal(outcome(plan(given)).web, expected))
}
