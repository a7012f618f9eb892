import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bfdProfile,
  bgpAd,
  community,
  configObjects,
  type Given,
  l2Ad,
  node,
  peer,
  pool,
} from '../../test/support/objects/build.ts'
import { ROUTE_ATTRIBUTES } from '../api/fields/route-fields.ts'
import { includesNode } from './config.ts'
import { resolveConfig } from './resolve.ts'

const run = (...given: Given[]) => resolveConfig(configObjects(given))
const select = (labels: Record<string, string>) => [{ matchLabels: labels }]
const GOLD = { labels: { tier: 'gold' } }
const NODES = [node('n1', { rack: '1' }), node('n2', { rack: '2' })]
const A = pool('a', ['1.0.0.0/24'], GOLD)
const B = pool('b', ['2.0.0.0/24'])
const C = pool('c', ['3.0.0.0/24'], GOLD)

for (const [title, spec, expected] of [
  ['all pools, without names and labels', {}, 'abc'],
  ['the named pools', { ipAddressPools: ['b', 'nope'] }, 'b'],
  ['the pools with the label', { ipAddressPoolSelectors: select({ tier: 'gold' }) }, 'ac'],
  [
    'the named and the labelled pools, each once',
    { ipAddressPools: ['b', 'a'], ipAddressPoolSelectors: select({ tier: 'gold' }) },
    'abc',
  ],
  ['no pool, when none has the label', { ipAddressPoolSelectors: select({ tier: 'tin' }) }, ''],
  ['no pool, when the name is unknown', { ipAddressPools: ['nope'] }, ''],
] as const) {
  test(`pools of an advertisement: ${title}`, () => {
    const { config, problems } = run(A, B, C, bgpAd('bgp', { ...spec }), l2Ad('l2', { ...spec }))
    const having = (kind: 'bgp' | 'l2') =>
      config.pools
        .filter((one) => one[kind].length === 1)
        .map((one) => one.name)
        .join('')
    assert.deepEqual([having('bgp'), having('l2'), problems], [expected, expected, []])
  })
}

for (const [title, nodeSelectors, n1, n2] of [
  ['all nodes, without selectors', [], true, true],
  ['the nodes that match', select({ rack: '1' }), true, false],
  [
    'the nodes that match any selector',
    [...select({ rack: '9' }), ...select({ rack: '2' })],
    false,
    true,
  ],
  ['no node, when none matches', select({ rack: '9' }), false, false],
] as const) {
  test(`nodes of an advertisement: ${title}`, () => {
    const [one] = run(A, ...NODES, bgpAd('x', { nodeSelectors }), l2Ad('x', { nodeSelectors }))
      .config.pools
    for (const ad of [one!.bgp[0]!, one!.l2[0]!]) {
      assert.deepEqual([includesNode(ad, 'n1'), includesNode(ad, 'n2')], [n1, n2])
    }
  })
}

test('an advertisement without node selectors also applies to nodes that join later', () => {
  const [one] = run(A, ...NODES, bgpAd('x')).config.pools
  assert.equal(includesNode(one!.bgp[0]!, 'new'), true)
})

const both = pool('p', ['1.1.1.0/28', 'fd00::/80'])
for (const [title, given, spec, code, field] of [
  [
    'a /26 of a pool of a /28',
    pool('p', ['1.1.1.0/28']),
    { aggregationLength: 26 },
    /invalid aggregation length 26: prefix 28 in this pool is more specific than the aggregation length for addresses 1\.1\.1\.0\/28/,
    'aggregationLength',
  ],
  ['as long as the pool', pool('p', ['1.1.1.0/28']), { aggregationLength: 28 }, undefined, ''],
  [
    'the largest part of a range counts',
    pool('p', ['3.3.3.2-3.3.3.254']),
    { aggregationLength: 26 },
    undefined,
    '',
  ],
  [
    'a length too short for a range',
    pool('p', ['3.3.3.2-3.3.3.254']),
    { aggregationLength: 24 },
    /length 24: prefix 26/,
    'aggregationLength',
  ],
  [
    'an IPv6 length',
    pool('p', ['fd00::/80']),
    { aggregationLengthV6: 64 },
    /length 64: prefix 80 .* fd00::\/80/,
    'aggregationLengthV6',
  ],
  [
    'two families, one with a wrong length',
    both,
    { aggregationLength: 28, aggregationLengthV6: 64 },
    /length 64/,
    'aggregationLengthV6',
  ],
  [
    'two families with valid lengths',
    both,
    { aggregationLength: 28, aggregationLengthV6: 80 },
    undefined,
    '',
  ],
  [
    'a pool that the advertisement does not announce',
    pool('p', ['1.1.1.0/28']),
    { aggregationLength: 26, ipAddressPools: ['x'] },
    undefined,
    '',
  ],
] as const) {
  test(`aggregation: ${title}`, () => {
    const { problems } = run(given, bgpAd('ad', { ...spec }))
    assert.equal(problems.length, code ? 1 : 0)
    if (!code) return
    assert.equal(problems[0]?.path, `spec.${field}`)
    assert.match(problems[0]!.message, code)
  })
}

test('a new pool is rejected when an existing advertisement aggregates more than the pool', () => {
  const ad = bgpAd('ad', { aggregationLength: 26 }, { created: 2 })
  const first = run(A, ad)
  const small = pool('small', ['1.1.1.0/28'], { created: 1 })
  const { config, problems } = resolveConfig(configObjects([A, ad, small]), first.accepted)
  assert.deepEqual(
    problems.map((one) => `${one.name} ${one.path}`),
    ['small spec.addresses[0]'],
  )
  assert.equal(config.pools[0]?.bgp.length, 1)
})

const peers = (...names: string[]) => ({ peers: names })
const rack = (name: string) => ({ nodeSelectors: select({ rack: name }) })
const dualPool = pool('p', ['1.0.0.0/24', 'fd00::/64'])
for (const [title, given, a, b, conflict] of [
  ['for the same routes', A, {}, {}, true],
  ['for another aggregation length', A, {}, { aggregationLength: 26 }, false],
  [
    'for another aggregation length of one of two families',
    dualPool,
    {},
    { aggregationLength: 26 },
    true,
  ],
  [
    'for other aggregation lengths of both families',
    dualPool,
    {},
    { aggregationLength: 26, aggregationLengthV6: 80 },
    false,
  ],
  ['on other nodes', A, rack('1'), rack('2'), false],
  ['on a node in common', A, rack('1'), {}, true],
  ['for other peers', A, peers('x'), peers('y'), false],
  ['for all peers and one of them', A, peers('x'), {}, true],
  ['for a peer in common', A, peers('x', 'y'), peers('z', 'y'), true],
  [
    'for some Services, which is decided later',
    A,
    {},
    { serviceSelectors: select({ a: 'b' }) },
    false,
  ],
  ['for another pool', A, {}, { ipAddressPools: ['b'] }, false],
] as const) {
  const high = bgpAd('high', { localPref: 200, ...b })
  const low = bgpAd('low', { localPref: 100, ...a })
  test(`contradicting local preferences ${title}`, () => {
    const { problems } = run(given, ...NODES, low, high)
    assert.deepEqual(
      problems.map((one) => `${one.name} ${one.path} ${one.code}`),
      conflict ? ['low spec.localPref local-pref-conflict'] : [],
    )
  })
  test(`two local preferences ${title}, where no node is known`, () =>
    assert.deepEqual(run(given, low, high).problems, []))
}

for (const name of ROUTE_ATTRIBUTES) {
  test(`two values of ${name}`, () => {
    const given = [...NODES, bgpAd('high', { [name]: 2 }), bgpAd('low', { [name]: 1 })]
    const code = `${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}-conflict`
    const { problems } = run(A, ...given)
    assert.deepEqual(
      problems.map((one) => `${one.name} ${one.path} ${one.code}: ${one.message}`),
      [
        `low spec.${name} ${code}: ${name} 1 of "low" and 2 of "high" contradict each other for pool "a"; make them equal, or choose other peers, nodes or aggregation lengths`,
      ],
    )
  })
}

const names = (...written: string[]) => bgpAd('ad', { communities: written })
const BLUE = community('customers', { blue: '64500:1', red: 'large:64500:1:2' })
for (const [title, written, expected] of [
  ['values, sorted', ['64500:2', '64500:1'], ['64500:1', '64500:2']],
  ['a large community', ['large:1:2:3'], ['1:2:3']],
  ['an alias', ['blue'], ['64500:1']],
  ['an alias and its value, as one community', ['blue', '64500:1'], ['64500:1']],
  ['a well-known name', ['no-export'], ['65535:65281']],
  ['a Community object: all its values', ['customers'], ['64500:1:2', '64500:1']],
] as const) {
  test(`communities: ${title}`, () => {
    const { config, problems } = run(A, BLUE, names(...written))
    assert.deepEqual(problems, [])
    assert.deepEqual(
      config.pools[0]?.bgp[0]?.communities.map((one) => one.text),
      expected,
    )
  })
}

for (const [title, written, code, transient] of [
  ['an unknown name', 'green', 'unknown-community', true],
  ['a number that is too large', '65536:1', 'invalid-community', undefined],
  ['a misspelt marker', 'larg:1:2:3', 'invalid-community', undefined],
  ['letters in a large community', 'large:1:x:3', 'invalid-community', undefined],
  ['one number', '12345', 'unknown-community', true],
  ['three numbers', '1:2:3', 'unknown-community', true],
] as const) {
  test(`communities rejected: ${title}`, () => {
    const { problems } = run(A, BLUE, names('blue', written))
    assert.deepEqual(
      problems.map((one) => [one.path, one.code, one.transient]),
      [['spec.communities[1]', code, transient]],
    )
  })
}

test('an alias takes precedence over a value or a Community object of the same name', () => {
  const shadow = community('no-export', { 'no-export': '64500:9' })
  assert.equal(
    run(A, shadow, names('no-export')).config.pools[0]?.bgp[0]?.communities[0]?.text,
    '64500:9',
  )
})

test('routes keep their communities after the alias is deleted', () => {
  const first = run(A, BLUE, names('blue'))
  const { config, problems } = resolveConfig(configObjects([A, names('blue')]), first.accepted)
  assert.equal(config.pools, first.config.pools)
  assert.deepEqual(
    problems.map((one) => one.code),
    ['unknown-community'],
  )
})

test('two Community objects cannot define the same alias', () => {
  const { problems } = run(BLUE, community('other', { blue: '64500:7' }))
  assert.deepEqual(
    problems.map((one) => `${one.name} ${one.path}`),
    ['other spec.communities[0].name'],
  )
  assert.match(problems[0]!.message, /duplicate definition of community "blue"/)
})

const STANDARD = (count: number, from = 0) =>
  Array.from({ length: count }, (_, i) => `64500:${from + i}`)
const LARGE = (count: number) =>
  Array.from({ length: count }, (_, i) => `large:4200000000:4200000000:${4200000000 + i}`)
const SHORT = (count: number) => Array.from({ length: count }, (_, i) => `large:1:1:${i}`)

for (const [title, most, tooMany] of [
  ['252 of a kind', STANDARD(252), STANDARD(253)],
  ['106 long large ones', LARGE(106), LARGE(107)],
  ['3,800 bytes of a BGP message', [...SHORT(250), 'many'], [...SHORT(251), 'many']],
] as const) {
  test(`an advertisement has at most as many communities as a route can carry: ${title}`, () => {
    const many = community('many', Object.fromEntries(STANDARD(200).map((one) => [`c${one}`, one])))
    assert.deepEqual(run(A, many, names(...most)).problems, [])
    const [problem] = run(A, many, names(...tooMany)).problems
    assert.equal(`${problem?.path} ${problem?.code}`, 'spec.communities too-many-communities')
  })
}

for (const [title, spec, expected] of [
  ['all routes of a pool', {}, ['second spec.communities too-many-communities']],
  ['other peers', { peers: ['b'] }, []],
  ['other nodes', { nodeSelectors: select({ rack: '2' }) }, []],
  ['routes of another length', { aggregationLength: 24 }, []],
  ['some Services', { serviceSelectors: select({ app: 'web' }) }, []],
] as const) {
  test(`the communities of two advertisements together must fit on a route: ${title}`, () => {
    const first = { peers: ['a'], nodeSelectors: select({ rack: '1' }) }
    const oldest = pool('a', ['1.0.0.0/24'], { created: 0 })
    const { problems, config } = run(
      ...[
        oldest,
        ...NODES,
        bgpAd('first', { ...first, communities: STANDARD(200) }, { created: 1 }),
      ],
      bgpAd('second', { ...first, ...spec, communities: STANDARD(53, 200) }, { created: 2 }),
    )
    assert.deepEqual(
      problems.map((one) => `${one.name} ${one.path} ${one.code}`),
      expected,
    )
    assert.equal(config.pools[0]?.bgp.length, 2 - expected.length)
  })
}

const SIX = pool('six', ['fd00::/64'])
const ECHO = [bfdProfile('echo', { echoMode: true }), peer('tor', { bfdProfile: 'echo' })]
for (const [title, given, found] of [
  ['an IPv6 pool that is announced to all peers', [SIX, bgpAd('ad')], 1],
  ['an IPv6 pool that is announced to this peer', [SIX, bgpAd('ad', { peers: ['tor'] })], 1],
  ['an IPv6 pool that is announced only to other peers', [SIX, bgpAd('ad', { peers: ['x'] })], 0],
  ['an IPv4 pool', [A, bgpAd('ad')], 0],
  ['an IPv6 pool that is not announced', [SIX], 0],
] as [string, Given[], number][]) {
  test(`BFD echo beside ${title}`, () => {
    const codes = run(...given, ...ECHO).problems.map((one) => one.code)
    assert.deepEqual(codes, Array(found).fill('echo-ipv6'))
  })
}

const l2 = (name: string, spec: object = {}) => l2Ad(name, { ...spec })

test('a field that needs no resolving reaches the pool as it is', () => {
  const withField = <Ad extends { spec: object }>(ad: Ad): Ad => ({
    ...ad,
    spec: { ...ad.spec, later: 1 },
  })
  const [one] = run(A, l2('a'), withField(l2('b')), withField(bgpAd('c'))).config.pools
  assert.partialDeepStrictEqual(one, {
    l2: [{ name: 'a' }, { name: 'b', later: 1 }],
    bgp: [{ later: 1 }],
  })
})

const prefer = (weight: number, labels: Record<string, string>) => ({
  weight,
  preference: { matchLabels: labels },
})
for (const [title, spec, expected] of [
  [
    'weights add up',
    { preferredNodeSelectors: [prefer(10, { rack: '1' }), prefer(5, {})] },
    { n1: 15, n2: 5 },
  ],
  ['only eligible nodes', { ...rack('2'), preferredNodeSelectors: [prefer(5, {})] }, { n2: 5 }],
  ['no node', { preferredNodeSelectors: [prefer(5, { rack: '9' })] }, {}],
] as const) {
  test(`preferred nodes: ${title}`, () => {
    const [one] = run(A, ...NODES, l2('ad', spec)).config.pools
    assert.deepEqual(Object.fromEntries(one!.l2[0]!.preferred), expected)
  })
}

test('the order of service selectors does not matter', () => {
  const serviceSelectors = [...select({ b: '1' }), ...select({ a: '1' })]
  const [one] = run(A, bgpAd('ad', { serviceSelectors })).config.pools
  assert.deepEqual(
    one!.bgp[0]!.serviceSelectors.map((each) => each.text),
    ['a=1', 'b=1'],
  )
})
