import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pool, service, world } from '../../test/support/objects/build.ts'
import type { IpAddressPool } from '../api/kinds.ts'
import { allocate, allocateExactly, isAllocation } from './allocate.ts'
import { claim, emptyLedger } from './ledger.ts'
import { indexPools } from './pool-index.ts'
import type { AddressInventory } from './pool-search.ts'
import { type AddressRequest, addressRequestOf } from './request.ts'
import { SetAside } from './set-aside.ts'

const NO_POOLS = indexPools([])

const inventoryOf = (...pools: IpAddressPool[]): AddressInventory => ({
  index: indexPools(world(pools).config.pools),
  ledger: emptyLedger(),
  rejectedPools: new Set(),
  deletedPools: new Set(),
  aside: new SetAside(NO_POOLS),
})

interface Given {
  readonly name?: string
  readonly stack?: 'v4' | 'v6' | 'prefer' | 'require'
  readonly ports?: number[]
  readonly key?: string
  readonly pool?: string
  readonly wants?: string
  readonly labels?: Record<string, string>
  readonly namespace?: string
  readonly families?: string[]
}

function request(given: Given = {}): AddressRequest {
  const { name = 'web', stack = 'v4', ports = [80], labels = {}, namespace = 'default' } = given
  const clusterIPs = { v4: ['10.96.0.1'], v6: ['fd99::1'], prefer: BOTH, require: BOTH }[stack]
  const policy = { prefer: 'PreferDualStack', require: 'RequireDualStack' }[stack as 'prefer']
  const annotations = {
    ...(given.key ? { 'metallb.io/allow-shared-ip': given.key } : {}),
    ...(given.pool ? { 'metallb.io/address-pool': given.pool } : {}),
    ...(given.wants ? { 'metallb.io/loadBalancerIPs': given.wants } : {}),
  }
  const ipFamilies = given.families ?? []
  const spec = { clusterIPs, ports, ipFamilies, ...(policy ? { ipFamilyPolicy: policy } : {}) }
  return addressRequestOf(service(name, spec, { annotations, labels, namespace }), NO_POOLS, '')
}
const BOTH = ['10.96.0.1', 'fd99::1']

/** Allocates and claims. Returns the addresses, or the reason why there are none. */
function take(inventory: AddressInventory, given: Given = {}): string {
  const asked = request(given)
  const answer = allocate(inventory, asked)
  if (!isAllocation(answer)) return answer.because
  claim(inventory.ledger, answer.pool, answer.addresses, asked)
  return answer.addresses.map((at) => at.text).join(' ')
}

const takeAll = (inventory: AddressInventory, ...given: Given[]) =>
  given.map((one, i) => take(inventory, { name: `s${i}`, ...one }))

test('a pool gives every address of a prefix, the lowest first', () => {
  assert.deepEqual(takeAll(inventoryOf(pool('p', ['1.2.3.0/30'])), {}, {}, {}, {}, {}), [
    '1.2.3.0',
    '1.2.3.1',
    '1.2.3.2',
    '1.2.3.3',
    'noPoolFits',
  ])
})

test('a pool uses its blocks in the order in which they are written', () => {
  const inventory = inventoryOf(pool('p', ['9.0.0.9/32', '1.0.0.1-1.0.0.2']))
  assert.deepEqual(takeAll(inventory, {}, {}, {}), ['9.0.0.9', '1.0.0.1', '1.0.0.2'])
})

test('a pool with avoidBuggyIPs neither gives .0 and .255 nor accepts them on request', () => {
  const inventory = inventoryOf(
    pool('p', { addresses: ['1.2.3.254-1.2.4.1'], avoidBuggyIPs: true }),
  )
  assert.deepEqual(takeAll(inventory, {}, { wants: '1.2.3.255' }, {}, {}), [
    '1.2.3.254',
    'addressExcluded',
    '1.2.4.1',
    'noPoolFits',
  ])
  const normal = inventoryOf(pool('p', ['1.2.3.254-1.2.4.1']))
  assert.equal(take(normal, { wants: '1.2.3.255' }), '1.2.3.255')
})

test('a search continues where the last one stopped, so a large pool costs no more than a small one', () => {
  const inventory = inventoryOf(pool('p', ['10.0.0.0/8', 'fd00::/16']))
  const given = Array.from({ length: 2000 }, (): Given => ({ stack: 'require' }))
  assert.equal(takeAll(inventory, ...given).at(-1), '10.0.7.207 fd00::7cf')
  assert.deepEqual([...inventory.ledger.cursors.values()], [167774159n, (0xfd00n << 112n) | 1999n])
})

for (const [title, given, expected] of [
  ['the pool is for other namespaces', { namespace: 'b' }, 'noPoolFits'],
  ['the Service names the pool', { namespace: 'b', pool: 'p' }, 'namespaceNotSelected'],
  ['the Service names its address', { namespace: 'b', wants: '1.1.1.1' }, 'namespaceNotSelected'],
  ['the namespace fits, the labels do not', { namespace: 'a' }, 'noPoolFits'],
  ['both fit', { namespace: 'a', labels: { tier: 'gold' } }, '1.1.1.0'],
] as const) {
  test(`a pinned pool: ${title}`, () => {
    const serviceAllocation = {
      namespaces: ['a'],
      serviceSelectors: [{ matchLabels: { tier: 'gold' } }],
    }
    const inventory = inventoryOf(pool('p', { addresses: ['1.1.1.0/24'], serviceAllocation }))
    assert.equal(take(inventory, given), expected)
  })
}

const pinned = (name: string, at: string, priority?: number) =>
  pool(name, {
    addresses: [at],
    serviceAllocation: { namespaces: ['default'], ...(priority === undefined ? {} : { priority }) },
  })

test('pinned pools go first, by priority, then the pools open to all; equal ones by name', () => {
  const inventory = inventoryOf(
    pool('open-b', ['1.0.0.6/32']),
    pool('open-a', ['1.0.0.7/32']),
    pinned('none', '1.0.0.4/32'),
    pinned('negative', '1.0.0.3/32', -1),
    pinned('late', '1.0.0.2/32', 11),
    pinned('early-b', '1.0.0.1/32', 5),
    pinned('early-a', '1.0.0.0/32', 5),
    pool('all', { addresses: ['1.0.0.5/32'], serviceAllocation: {} }),
  )
  const given = Array.from({ length: 8 }, (): Given => ({}))
  assert.deepEqual(
    takeAll(inventory, ...given).map((text) => text.at(-1)),
    ['0', '1', '2', '5', '3', '4', '7', '6'],
  )
})

test('a Service never gets an address of a pool pinned to others', () => {
  const others = pool('p', { addresses: ['1.0.0.0/24'], serviceAllocation: { namespaces: ['x'] } })
  assert.deepEqual(takeAll(inventoryOf(others, pool('o', ['2.0.0.0/32'])), {}, {}), [
    '2.0.0.0',
    'noPoolFits',
  ])
})

test('PreferDualStack takes one family of a pinned pool before two of an open pool', () => {
  const inventory = inventoryOf(pinned('p', '1.0.0.0/24'), pool('o', ['2.0.0.0/24', 'fd00::/64']))
  assert.equal(take(inventory, { stack: 'prefer' }), '1.0.0.0')
  assert.equal(take(inventory, { stack: 'require', name: 'b' }), '2.0.0.0 fd00::')
})

for (const [title, given, expected] of [
  ['both, from a pool that has both', { stack: 'prefer' }, '3.0.0.0 fd03::'],
  ['both must come from one pool', { stack: 'require', pool: 'four' }, 'onlyOneFamily'],
  ['the family of the Service', { stack: 'v6' }, 'fd03::'],
  ['a pool without the family', { stack: 'v6', pool: 'four' }, 'noSuchFamily'],
  [
    'two requested addresses of one pool',
    { stack: 'prefer', wants: 'fd03::1,3.0.0.1' },
    '3.0.0.1 fd03::1',
  ],
  [
    'two requested addresses of two pools',
    { stack: 'prefer', wants: '4.0.0.0,fd03::' },
    'addressesOfTwoPools',
  ],
] as [string, Given, string][]) {
  test(`IP families: ${title}`, () => {
    const inventory = inventoryOf(
      pool('both', ['3.0.0.0/24', 'fd03::/64']),
      pool('four', ['4.0.0.0/24']),
      pool('six', ['fd06::/64']),
    )
    assert.equal(take(inventory, given), expected)
  })
}

test('a Service that requires two families leaves both free when one is exhausted', () => {
  const inventory = inventoryOf(pool('p', ['1.0.0.0/24', 'fd00::/128']))
  assert.deepEqual(takeAll(inventory, { stack: 'v6' }, { stack: 'require' }, {}), [
    'fd00::',
    'noPoolFits',
    '1.0.0.0',
  ])
})

test('a Service with a sharing key joins an address with free ports, else takes a free address', () => {
  const inventory = inventoryOf(pool('a', ['1.0.0.0/24']), pool('b', ['2.0.0.0/24']))
  assert.deepEqual(
    takeAll(
      inventory,
      { key: 'k', wants: '2.0.0.5' },
      { key: 'k', ports: [81] },
      { key: 'k', ports: [80] },
      { key: 'k', ports: [82] },
      { key: 'k', ports: [81] },
      { key: 'other', ports: [83] },
    ),
    ['2.0.0.5', '2.0.0.5', '1.0.0.0', '1.0.0.0', '1.0.0.0', '1.0.0.1'],
  )
})

test('a Service may share each family with another Service', () => {
  const inventory = inventoryOf(pool('p', ['1.0.0.0/24', 'fd00::/64']))
  assert.deepEqual(
    takeAll(
      inventory,
      { key: 'k', ports: [80] },
      { key: 'k', ports: [80], stack: 'v6' },
      { key: 'k', ports: [81], stack: 'v6', wants: 'fd00::7' },
      { key: 'k', ports: [82], stack: 'require' },
    ),
    ['1.0.0.0', 'fd00::', 'fd00::7', '1.0.0.0 fd00::'],
  )
  assert.deepEqual(inventory.ledger.usage.get('p'), { 4: 1, 6: 2 })
})

test('the reason for an address in use names the other Service and the conflict', () => {
  const inventory = inventoryOf(pool('p', ['1.0.0.0/24']))
  takeAll(inventory, { key: 'k', ports: [80] }, { key: 'k', ports: [443] })
  const why = (given: Given) => {
    const asked = request({ ...given, wants: '1.0.0.0' })
    const answer = allocate(inventory, asked)
    return isAllocation(answer) ? 'given' : answer.detail
  }
  assert.equal(
    why({}),
    '1.0.0.0 by default/s0: both use port TCP/80, and both need the annotation allow-shared-ip',
  )
  assert.equal(
    why({ key: 'x' }),
    '1.0.0.0 by default/s0: both use port TCP/80, and their values of allow-shared-ip differ',
  )
  assert.equal(why({ key: 'k', ports: [443] }), '1.0.0.0 by default/s1: both use port TCP/443')
  assert.equal(why({ key: 'k', ports: [8080] }), 'given')
})

test('an empty list of addresses is rejected', () => {
  const answer = allocateExactly(inventoryOf(pool('p', ['1.0.0.0/24'])), request(), [])
  assert.equal(isAllocation(answer), false)
})
