// Which of several pools, addresses or Services comes first, and the whole sentence when a Service gets less than it asks for.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  type Given,
  pool,
  rejection,
  type ServiceMeta,
  service,
  world,
} from '../../../test/support/objects/build.ts'
import { ALLOCATED_FROM_POOL } from '../../api/annotations.ts'
import { lacksAddresses, wholeSentence } from '../../ipam/decision.ts'
import { planController } from './plan.ts'

const ANNOTATIONS = {
  wants: 'metallb.io/loadBalancerIPs',
  pool: 'metallb.io/address-pool',
  key: 'metallb.io/allow-shared-ip',
  count: 'ferrule.dev/address-count',
  from: ALLOCATED_FROM_POOL,
}
type Asks = Partial<Record<keyof typeof ANNOTATIONS, string>>

function asking(name: string, asks: Asks = {}, spec = {}, meta: ServiceMeta = {}) {
  const pairs = Object.entries(asks).map(([key, value]) => [ANNOTATIONS[key as keyof Asks], value])
  return service(name, spec, { annotations: Object.fromEntries(pairs), ...meta })
}
const web = (asks: Asks = {}, spec = {}, ...ips: string[]) => asking('web', asks, spec, { ips })
const holder = (...ips: string[]) =>
  service(`holder-${ips[0]!.at(-1)}`, { ...(ips[0]!.includes(':') && V6) }, { ips })
const sharer = (name: string, ports: number[], ...ips: string[]) =>
  asking(name, { key: 'k' }, { ports }, { ips })

const V6 = { clusterIPs: ['fd00::1'], ipFamilies: ['IPv6'] }
const BOTH = { clusterIPs: ['10.96.0.1', 'fd00::1'], ipFamilyPolicy: 'RequireDualStack' }
const PREFER = { ...BOTH, ipFamilyPolicy: 'PreferDualStack' }
const [A, B] = [pool('a', ['10.0.0.0/30']), pool('b', ['10.1.0.0/30'])]
const several = (...addresses: string[]) => pool('a', { addresses, maxAddressesPerService: 16 })
const pinned = (name: string, range: string, priority: number) =>
  pool(name, { addresses: [range], serviceAllocation: { priority, namespaces: ['default'] } })
const reserving = (addresses: string[], serviceName: string, ...reserved: string[]) =>
  pool('a', {
    addresses,
    reservations: [{ namespace: 'default', serviceName, addresses: reserved }],
  })

const decide = (given: readonly Given[]) =>
  planController(world(given)).decisions.find(({ key }) => key === 'default/web')!

for (const [title, given, expected] of [
  ['of equal pools, the first by name', [B, A, web()], '10.0.0.0'],
  [
    'of pools with equal priority, the first by name',
    [pinned('d', '10.3.0.0/30', 5), pinned('c', '10.2.0.0/30', 5), A, web()],
    '10.2.0.0',
  ],
  [
    'of equal pools, the one with an address to share',
    [A, B, sharer('x', [1], '10.1.0.2'), sharer('web', [2])],
    '10.1.0.2',
  ],
  [
    'a better pool before an address to share',
    [
      pinned('b', '10.1.0.0/30', 1),
      pinned('a', '10.0.0.0/30', 2),
      sharer('x', [1], '10.0.0.2'),
      sharer('web', [2]),
    ],
    '10.1.0.0',
  ],
  [
    'the pool in which one of two families can share',
    [
      pool('a', ['10.0.0.0/30', 'fd00:a::/126']),
      pool('b', ['10.1.0.0/30', 'fd00:b::/126']),
      sharer('x', [1], '10.1.0.2'),
      asking('web', { key: 'k' }, BOTH),
    ],
    '10.1.0.2 fd00:b::',
  ],
  [
    'no address whose second of three Services has one of its ports',
    [A, ...[1, 2, 3].map((port) => sharer(`x${port}`, [port], '10.0.0.2')), sharer('web', [2, 9])],
    '10.0.0.0',
  ],
  [
    'the address of three Services with other ports',
    [A, ...[1, 2, 3].map((port) => sharer(`x${port}`, [port], '10.0.0.2')), sharer('web', [9])],
    '10.0.0.2',
  ],
  [
    'its second family, if no pool has the preferred one',
    [pool('a', ['fd00:a::/126']), pool('b', ['fd00:b::/126']), web({}, PREFER)],
    'fd00:a::',
  ],
  [
    'the last address, because it is the oldest',
    [
      pool('a', ['10.0.0.1/32']),
      service('new', {}, { created: 2 }),
      service('undated'),
      service('web', {}, { created: 1 }),
    ],
    '10.0.0.1',
  ],
  [
    'the family of clusterIP, without clusterIPs',
    [pool('a', ['10.0.0.0/30', 'fd00:a::/126']), web({}, { clusterIPs: [], clusterIP: 'fd00::1' })],
    'fd00:a::',
  ],
  [
    'the family of ipFamilies, without a cluster address',
    [pool('a', ['10.0.0.0/30', 'fd00:a::/126']), web({}, { ...V6, clusterIPs: [] })],
    'fd00:a::',
  ],
  [
    'no address of externalIPs from a pool that does not accept them',
    [A, web({}, { externalIPs: ['10.0.0.2'] })],
    '10.0.0.0',
  ],
  [
    'two named IPv6 addresses',
    [several('fd00:a::/120'), B, web({ wants: 'fd00:a::2,fd00:a::1' }, V6)],
    'fd00:a::2 fd00:a::1',
  ],
  [
    'the first addresses of its status when its count is lower',
    [several('10.0.0.0/29'), web({ count: '2' }, {}, '10.0.0.5', '10.0.0.3', '10.0.0.1')],
    '10.0.0.5 10.0.0.3',
  ],
  [
    'no second address of a status that is not from Ferrule',
    [several('10.0.0.0/29'), web({}, {}, '10.0.0.5', '10.0.0.3')],
    '10.0.0.5',
  ],
  [
    'the first address of such a status from Ferrule',
    [several('10.0.0.0/29'), web({ from: 'a' }, {}, '10.0.0.5', '10.0.0.3')],
    '10.0.0.5',
  ],
  [
    'the pool of its annotation when its addresses are in two',
    [
      A,
      pool('b', ['10.1.0.0/30', 'fd00:b::/126']),
      web({ from: 'b' }, BOTH, '10.0.0.1', 'fd00:b::1'),
    ],
    '10.1.0.0 fd00:b::1',
  ],
  [
    'no more of one family at the cost of the other',
    [
      several('10.0.0.0/32', 'fd00:a::/120'),
      web({ count: '3', from: 'a' }, PREFER, '10.0.0.0', 'fd00:a::'),
    ],
    '10.0.0.0 fd00:a::',
  ],
  [
    'no more of one family while it requires both',
    [several('10.0.0.0/29'), web({ count: '2', from: 'a' }, BOTH, '10.0.0.0')],
    '10.0.0.0',
  ],
] as const) {
  test(`a Service takes ${title}`, () => assert.equal(decide(given).addresses.join(' '), expected))
}

for (const [count, expected] of [
  [' 12 ', 12],
  ['16', 16],
  ['17', 0],
  ['0', 0],
  ['0x2', 0],
  ['2.0', 0],
  ['+2', 0],
] as const) {
  test(`the count "${count}" gives ${expected} addresses`, () => {
    assert.equal(decide([several('10.0.0.0/24'), web({ count })]).addresses.length, expected)
  })
}

const ONE = pool('a', ['10.0.0.1/32'])
const ONE_OF_EACH = pool('a', ['10.0.0.1/32', 'fd00:a::1/128'])
const INVALID = rejection('IPAddressPool', 'bad', { addresses: ['x'] })
const NO_POOL = 'no pool has an address for the Service'
const FULL = 'all addresses of the pool are in use'

/** `lacks`: the Service counts as waiting. */
for (const [title, given, lacks, sentence] of [
  [
    'its address is of the other family',
    [A, web({ wants: '10.0.0.1' }, BOTH)],
    true,
    /: 10.0.0.1 for a Service of IPv4 and IPv6$/,
  ],
  [
    'it names a pool and an address outside all pools',
    [A, web({ wants: '10.9.0.1', pool: 'a' })],
    true,
    /^no pool contains the address: 10.9.0.1$/,
  ],
  [
    'its addresses are in a disabled pool',
    [
      pool('a', { addresses: ['10.0.0.1/32', 'fd00:a::1/128'], disabled: true }),
      web({ wants: '10.0.0.1,fd00:a::1' }, BOTH),
    ],
    true,
    /^the pool is disabled.*: pool "a" holds 10.0.0.1, fd00:a::1$/,
  ],
  [
    'it names two addresses of one family',
    [A, web({ wants: '10.0.0.1,fd00::1,10.0.0.2' })],
    true,
    /"10.0.0.1,fd00::1,10.0.0.2" is not one address, or one of each family$/,
  ],
  [
    'its cluster addresses are of one family',
    [A, web({}, { clusterIPs: ['10.96.0.1', '10.96.0.2'] })],
    true,
    /do not show its IP family$/,
  ],
  ['the only pool is invalid', [...INVALID, web()], true, /^the pool is invalid: "bad"$/],
  [
    'its pool is invalid',
    [A, ...INVALID, web({ from: 'bad' }, {}, '10.9.0.1')],
    false,
    /keeps its address: "bad"$/,
  ],
  [
    'one pool is full, one invalid, and one of another family',
    [
      pinned('a', '10.0.0.1/32', 1),
      ...INVALID,
      pool('c', { addresses: ['fd00::/126'], autoAssign: false }),
      holder('10.0.0.1'),
      web(),
    ],
    true,
    `${NO_POOL} (pool "a": ${FULL}; pool "c": the pool has no addresses of the IP family; pool "bad": the pool is invalid)`,
  ],
  [
    'four pools do not fit',
    [...[1, 2, 3, 4].map((n) => pool(`p${n}`, [`fd00:${n}::/126`])), web()],
    true,
    /pool "p4": [^;]*\)$/,
  ],
  [
    'five pools do not fit',
    [...[1, 2, 3, 4, 5].map((n) => pool(`p${n}`, [`fd00:${n}::/126`])), web()],
    true,
    /pool "p4": [^;]*; and 1 more\)$/,
  ],
  [
    'it requires a family that the pool lacks',
    [A, web({ pool: 'a' }, BOTH)],
    true,
    /^the pool cannot give an address of both IP families: IPv4 and IPv6 in pool "a"$/,
  ],
  [
    'the only family of the pool is full, and it requires both',
    [ONE, holder('10.0.0.1'), web({ pool: 'a' }, BOTH)],
    true,
    /^the pool cannot give an address of both/,
  ],
  [
    'the only family of the pool is full, and it prefers both',
    [ONE, holder('10.0.0.1'), web({ pool: 'a' }, PREFER)],
    true,
    /^all addresses of the pool are in use/,
  ],
  [
    'one of its two families is full',
    [ONE_OF_EACH, holder('10.0.0.1'), web({ pool: 'a' }, BOTH)],
    true,
    /^all addresses of the pool are in use/,
  ],
  [
    'one family is full, and the other one reserved',
    [
      reserving(['10.0.0.1/32', 'fd00:a::2/128'], 'x', 'fd00:a::2'),
      holder('10.0.0.1'),
      web({ pool: 'a' }, BOTH),
    ],
    true,
    /^all unused addresses of the pool are reserved/,
  ],
  [
    'its reserved address is in use, and the other family full',
    [
      reserving(['10.0.0.1/32', 'fd00:a::2/128'], 'web', '10.0.0.1'),
      holder('10.0.0.1'),
      holder('fd00:a::2'),
      web({}, BOTH),
    ],
    true,
    /^too few addresses of its reservation are free: 10.0.0.1, reserved for it in pool "a"$/,
  ],
  [
    'it could share, but for a port',
    [
      reserving(['10.0.0.0/31'], 'x', '10.0.0.0'),
      sharer('y', [80], '10.0.0.1'),
      sharer('web', [80]),
    ],
    true,
    /reserved or retained, and it cannot share 10.0.0.1 with default\/y: both use port TCP\/80\)$/,
  ],
  [
    'a port is not the cause',
    [
      pool('a', { addresses: ['10.0.0.1/32'], disabled: true }),
      sharer('y', [80], '10.0.0.1'),
      sharer('web', [80]),
    ],
    true,
    /gives no new address\)$/,
  ],
  [
    'two Services have the address that it names',
    [A, sharer('y', [2], '10.0.0.1'), sharer('x', [1], '10.0.0.1'), web({ wants: '10.0.0.1' })],
    true,
    /10.0.0.1 by default\/x: /,
  ],
  [
    'it prefers a second family',
    [A, web({}, PREFER, '10.0.0.1')],
    false,
    /IP family: IPv6 in pool "a"$/,
  ],
  [
    'it requires a second family',
    [A, web({}, BOTH, '10.0.0.1')],
    true,
    /IP family: IPv6 in pool "a"$/,
  ],
  [
    'a disabled pool has its second family',
    [
      pool('a', { addresses: ['10.0.0.1/32', 'fd00:a::1/128'], disabled: true }),
      web({}, BOTH, '10.0.0.1'),
    ],
    true,
    /no new address: IPv6 in pool "a"$/,
  ],
  [
    'one of the two addresses that it names is in use',
    [ONE_OF_EACH, holder('fd00:a::1'), web({ wants: '10.0.0.1,fd00:a::1' }, BOTH, '10.0.0.1')],
    true,
    /^the address is in use: fd00:a::1/,
  ],
  [
    'it names the address that it has in two places',
    [A, web({ wants: '10.0.0.1' }, { loadBalancerIP: '10.0.0.1' }, '10.0.0.1')],
    false,
    /in two places/,
  ],
  [
    'it has an address, and names a wrong one',
    [A, web({ wants: 'x' }, {}, '10.0.0.1')],
    true,
    /"x" is not an IP address$/,
  ],
  [
    'another program has written a name and a foreign address',
    [
      pool('a', { addresses: ['10.0.0.0/30'], extraClasses: ['other'] }),
      service(
        'web',
        { loadBalancerClass: 'other' },
        { ingress: [{ hostname: 'lb.example.com' }, { ip: '10.9.0.1' }], writer: 'gateway' },
      ),
    ],
    true,
    /^another program has written its status.*: lb.example.com, 10.9.0.1$/,
  ],
] as const) {
  test(`the reason of a Service when ${title}`, () => {
    const decision = decide(given)
    if (typeof sentence === 'string') assert.equal(wholeSentence(decision), sentence)
    else assert.match(wholeSentence(decision), sentence)
    assert.equal(lacksAddresses(decision), lacks)
  })
}

for (const [title, given, sentence] of [
  [
    'names another address',
    [A, web({ wants: '10.0.0.2' }, {}, '10.0.0.1')],
    /asks for another address: 10.0.0.2$/,
  ],
  ['names another pool', [A, B, web({ pool: 'b' }, {}, '10.0.0.1')], /asks for another pool: "b"$/],
  [
    'names a pool that does not exist',
    [A, web({ pool: 'c' }, {}, '10.0.0.1')],
    /that the annotation names: "c" instead of "a"$/,
  ],
  [
    'is in another namespace than the pool allows',
    [
      pool('a', { addresses: ['10.0.0.0/30'], serviceAllocation: { namespaces: ['shop'] } }),
      web({}, {}, '10.0.0.1'),
    ],
    /for other namespaces: pool "a", 10.0.0.1$/,
  ],
  [
    'has a status with a wrong entry',
    [A, web({}, {}, '10.0.0.1', 'x')],
    /^its status must have .*: 10.0.0.1, x$/,
  ],
  ['has no pool any more', [web({}, {}, '10.0.0.1')], /^there is no address pool/],
] as const) {
  test(`a Service that ${title} loses its address, with the reason`, () => {
    const { lost } = decide(given)
    assert.match(lost!.sentence, sentence)
    assert.equal(lost!.addresses[0], '10.0.0.1')
  })
}

test('Services that share an address get the annotation of its pool, and a second family', () => {
  const second = asking('web', { key: 'k' }, PREFER, { ips: ['10.0.0.1'] })
  const { writes } = planController(world([ONE_OF_EACH, sharer('x', [1], '10.0.0.1'), second]))
  assert.deepEqual(
    writes.map(({ key, annotation, ingress }) => [key, annotation, ingress.length]),
    [
      ['default/web', 'a', 2],
      ['default/x', 'a', 1],
    ],
  )
})

// `old` has a choice, and takes the only address that `web` can have unless `web` goes first.
const ONLY_IN_A = [pool('a', ['10.0.0.1/32']), pool('b', ['10.1.0.1/32'])]
const inOrder = (...services: [string, Asks?][]) =>
  services.map(([name, asks], created) => asking(name, asks, {}, { created }))

for (const [title, services, expected] of [
  [
    'serves one more',
    inOrder(['first', { pool: 'c' }], ['old'], ['web', { pool: 'a' }]),
    ['', '10.1.0.1', '10.0.0.1'],
  ],
  [
    'would leave an older Service out',
    inOrder(['old'], ['other'], ['web', { pool: 'a' }]),
    ['10.0.0.1', '10.1.0.1', ''],
  ],
  [
    'would only exchange addresses',
    inOrder(['old'], ['other', { pool: 'c' }], ['web', { key: 'k' }]),
    ['10.0.0.1', '', '10.1.0.1'],
  ],
] as const) {
  test(`the addresses when another order than that of creation ${title}`, () => {
    const { decisions } = planController(world([...ONLY_IN_A, ...services]))
    assert.deepEqual(
      decisions.map(({ addresses }) => addresses.join()),
      expected,
    )
  })
}

const forWeb = (...addresses: string[]) => [{ namespace: 'default', serviceName: 'web', addresses }]

for (const [title, first, request, expected] of [
  ['the named pool', {}, { pool: 'b' }, '10.1.0.2'],
  ['a pool that is not disabled', { disabled: true }, {}, '10.1.0.2'],
  ['a pool that allows its count', {}, { count: '2' }, '10.1.0.2 10.1.0.3'],
] as const) {
  test(`of two reservations, a Service takes the one in ${title}`, () => {
    const reservations = forWeb('10.1.0.2', '10.1.0.3')
    const given = [
      pool('a', { addresses: ['10.0.0.0/30'], reservations: forWeb('10.0.0.2'), ...first }),
      pool('b', { addresses: ['10.1.0.0/30'], reservations, maxAddressesPerService: 2 }),
    ]
    assert.equal(decide([...given, web(request)]).addresses.join(' '), expected)
  })
}

test('a Service of one family takes its part of a reservation of both', () => {
  const both = reserving(['10.0.0.0/30', 'fd00:a::/126'], 'web', '10.0.0.2', 'fd00:a::2')
  assert.deepEqual(decide([both, web({}, V6)]).addresses, ['fd00:a::2'])
})
