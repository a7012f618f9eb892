// Several addresses of one family for one Service: by a count, and by a list.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pool, service } from '../../../test/support/objects/build.ts'
import { ControllerRun } from '../../../test/support/objects/controller-run.ts'

const COUNT = 'ferrule.dev/address-count'
const LIST = 'metallb.io/loadBalancerIPs'
const SHARED = 'metallb.io/allow-shared-ip'
const dual = (ipFamilyPolicy: string) => ({ clusterIPs: ['10.96.0.1', 'fd00::1'], ipFamilyPolicy })
const web = (annotations: Record<string, string>, spec = {}) =>
  service('web', spec, { annotations })
const wide = (more = {}) =>
  pool('wide', { addresses: ['10.0.0.0/29', 'fd00:1::/126'], maxAddressesPerService: 4, ...more })
const THREE = '10.0.0.0 10.0.0.1 10.0.0.2'

for (const [title, given, expected] of [
  [
    'a count of 1 goes with a named address',
    [wide(), web({ [COUNT]: '1', [LIST]: '10.0.0.5' })],
    '10.0.0.5',
  ],
  ['a count of 1 goes with sharing', [wide(), web({ [COUNT]: '1', [SHARED]: 'k' })], '10.0.0.0'],
  [
    'a count goes with a list of its length',
    [wide(), web({ [COUNT]: '2', [LIST]: '10.0.0.5,10.0.0.1' })],
    '10.0.0.5 10.0.0.1',
  ],
  ['a count gives so many addresses', [wide(), web({ [COUNT]: '3' })], THREE],
  [
    'a count applies to each family, IPv4 first',
    [wide(), web({ [COUNT]: '2' }, dual('RequireDualStack'))],
    '10.0.0.0 10.0.0.1 fd00:1:: fd00:1::1',
  ],
  [
    'a list keeps its order within each family',
    [wide(), web({ [LIST]: 'fd00:1::3,10.0.0.5,10.0.0.2,fd00:1::1' }, dual('RequireDualStack'))],
    '10.0.0.5 10.0.0.2 fd00:1::3 fd00:1::1',
  ],
  [
    'a pool with a lower maximum is passed over',
    [pool('a', ['10.1.0.0/24']), wide(), web({ [COUNT]: '3' })],
    THREE,
  ],
  [
    'a named pool with a lower maximum does not fit',
    [wide(), web({ [COUNT]: '5', 'metallb.io/address-pool': 'wide' })],
    'tooManyAddresses',
  ],
  [
    'a list is limited by the maximum, too',
    [wide({ maxAddressesPerService: 1 }), web({ [LIST]: '10.0.0.1,10.0.0.2' })],
    'tooManyAddresses',
  ],
  [
    'a new Service gets all addresses or none',
    [
      wide({ addresses: ['10.0.0.0/31'] }),
      web({ [COUNT]: '3', 'metallb.io/address-pool': 'wide' }),
    ],
    'tooFewAddresses',
  ],
  [
    'all addresses come from one pool',
    [
      wide(),
      pool('z', { addresses: ['10.1.0.0/24'], maxAddressesPerService: 4 }),
      web({ [LIST]: '10.0.0.1,10.1.0.1' }),
    ],
    'addressesOfTwoPools',
  ],
  [
    'the addresses may come from several ranges',
    [wide({ addresses: ['10.0.0.9/32', '10.0.0.0/31'] }), web({ [COUNT]: '3' })],
    '10.0.0.9 10.0.0.0 10.0.0.1',
  ],
  [
    'PreferDualStack takes one whole family',
    [
      wide({ addresses: ['10.0.0.0/29', 'fd00:1::/127'] }),
      web({ [COUNT]: '3' }, dual('PreferDualStack')),
    ],
    `${THREE} tooFewAddresses`,
  ],
  [
    'a count takes the addresses of a reservation',
    [
      wide({
        reservations: [
          {
            namespace: 'default',
            serviceName: 'web',
            addresses: ['10.0.0.6', '10.0.0.4', '10.0.0.5'],
          },
        ],
      }),
      web({ [COUNT]: '2' }),
    ],
    '10.0.0.6 10.0.0.4',
  ],
] as const) {
  test(title, () => assert.equal(new ControllerRun(...given).pass().web, expected))
}

for (const [annotations, spec, because, sentence] of [
  [
    { [COUNT]: 'three' },
    {},
    'invalidCount',
    /address-count is not valid: "three" is not a number from 1 to 16/,
  ],
  [{ [COUNT]: '0' }, {}, 'invalidCount', /"0" is not a number/],
  [{ [COUNT]: '17' }, {}, 'invalidCount', /"17" is not a number/],
  [{ [COUNT]: '2.5' }, {}, 'invalidCount', /"2.5" is not a number/],
  [{ [COUNT]: '' }, {}, 'invalidCount', /"" is not a number/],
  [{ [COUNT]: '2', [LIST]: '10.0.0.7' }, {}, 'invalidCount', /also names its addresses/],
  [{ [COUNT]: '2' }, { loadBalancerIP: '10.0.0.7' }, 'invalidCount', /also names its addresses/],
  [{ [COUNT]: '2', [SHARED]: 'k' }, {}, 'invalidCount', /allow-shared-ip/],
  [{ [LIST]: '10.0.0.6,10.0.0.7', [SHARED]: 'k' }, {}, 'invalidRequest', /allow-shared-ip/],
  [{ [LIST]: '10.0.0.6,10.0.0.6' }, {}, 'invalidRequest', /has an address twice/],
  [{ [LIST]: '10.0.0.6,10.0.0.7,fd00:1::1' }, {}, 'invalidRequest', /as many IPv4 as IPv6/],
  [{ [LIST]: '10.0.0.6,10.9.9.9' }, {}, 'addressNotInPool', /10.9.9.9/],
  [
    { [LIST]: '10.0.0.3,10.0.0.4,10.0.0.5,10.0.0.6,10.0.0.7' },
    {},
    'tooManyAddresses',
    /maxAddressesPerService/,
  ],
  [
    { [COUNT]: '5', 'metallb.io/address-pool': 'wide' },
    {},
    'tooManyAddresses',
    /maxAddressesPerService/,
  ],
] as const) {
  test(`${JSON.stringify({ ...annotations, ...spec })} gives a new Service no address, and takes none away`, () => {
    assert.equal(new ControllerRun(wide(), web(annotations, spec)).pass().web, because)
    for (const [count, held] of [
      ['1', '10.0.0.0'],
      ['3', THREE],
    ] as const) {
      const run = new ControllerRun(wide(), web({ [COUNT]: count }))
      assert.equal(run.apply(web(annotations, spec)).web, `${held} ${because}`)
      assert.match(run.decision('default/web').sentence!, sentence)
    }
  })
}

test('a higher count keeps the present addresses, and waits until there are enough', () => {
  const run = new ControllerRun(
    wide({ addresses: ['10.0.0.0/30'] }),
    service('a'),
    service('b'),
    web({}),
  )
  assert.equal(run.apply(web({ [COUNT]: '3' })).web, '10.0.0.2 tooFewAddresses')
  assert.equal(run.delete(service('a')).web, '10.0.0.2 10.0.0.3 10.0.0.0')
})

test('a lower count drops the last addresses of each family', () => {
  const both = dual('RequireDualStack')
  const run = new ControllerRun(wide(), web({ [COUNT]: '3' }, both))
  assert.equal(run.apply(web({ [COUNT]: '2' }, both)).web, '10.0.0.0 10.0.0.1 fd00:1:: fd00:1::1')
  assert.equal(run.apply(web({}, both)).web, '10.0.0.0 fd00:1::')
  assert.equal(run.pool('wide').assignedIPv4, 1n)
})

test('with PreferDualStack the present family grows alone', () => {
  const run = new ControllerRun(
    wide({ addresses: ['10.0.0.0/29'] }),
    web({}, dual('PreferDualStack')),
  )
  assert.equal(
    run.apply(web({ [COUNT]: '3' }, dual('PreferDualStack'))).web,
    `${THREE} noSuchFamily`,
  )
})

test('a lower maximum takes nothing away, and the Service can still shrink to its first address', () => {
  for (const annotations of [{ [COUNT]: '3' }, { [LIST]: THREE.replaceAll(' ', ',') }] as Record<
    string,
    string
  >[]) {
    const run = new ControllerRun(wide(), web(annotations))
    assert.equal(run.apply(wide({ maxAddressesPerService: 1 })).web, THREE)
    run.apply(wide({ maxAddressesPerService: undefined }))
    run.restart()
    assert.deepEqual(run.decision('default/web').addresses.join(' '), THREE)
    assert.equal(run.apply(web({})).web, '10.0.0.0')
  }
})

test('a Service keeps its addresses until it can have its whole new list', () => {
  const run = new ControllerRun(wide(), web({ [LIST]: '10.0.0.1,10.0.0.2' }), service('other'))
  assert.equal(
    run.apply(web({ [LIST]: '10.0.0.1,10.0.0.0' })).web,
    '10.0.0.1 10.0.0.2 addressInUse',
  )
  assert.equal(run.delete(service('other')).web, '10.0.0.1 10.0.0.0')
  assert.equal(run.apply(wide({ disabled: true }), web({ [LIST]: '10.0.0.0' })).web, '10.0.0.0')
})

test('nobody shares one of several addresses, and a count ends no sharing', () => {
  const sharer = service('sharer', { ports: [53] }, { annotations: { [SHARED]: 'k' } })
  const several = new ControllerRun(wide(), web({ [COUNT]: '3' }))
  assert.equal(several.apply(web({ [COUNT]: '3', [SHARED]: 'k' }), sharer).sharer, '10.0.0.3')
  const shared = new ControllerRun(wide(), web({ [SHARED]: 'k' }), sharer)
  assert.deepEqual(shared.apply(web({ [COUNT]: '3', [SHARED]: 'k' })), {
    sharer: '10.0.0.0',
    web: '10.0.0.0 invalidCount',
  })
})

test('all addresses of a deleted Service are retained', () => {
  const run = new ControllerRun(wide({ retainFor: '1h' }), web({ [COUNT]: '3' }))
  run.delete(web({}))
  run.restart()
  assert.deepEqual(run.apply(service('a'), web({ [COUNT]: '4' })), {
    a: '10.0.0.4',
    web: `${THREE} 10.0.0.3`,
  })
})
