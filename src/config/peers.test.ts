import assert from 'node:assert/strict'
import { test } from 'node:test'
import { inspect } from 'node:util'
import {
  basicAuth,
  bfdProfile,
  bgpAd,
  community,
  configObjects,
  type Given,
  node,
  peer,
  secret,
} from '../../test/support/objects/build.ts'
import { resolveConfig } from './resolve.ts'

const run = (...given: Given[]) => resolveConfig(configObjects(given))
const after = (first: Given[], then: Given[]) =>
  resolveConfig(configObjects(then), run(...first).accepted)

const RED = { vrf: 'red' }
const on = (...racks: string[]) => ({
  nodeSelectors: racks.map((rack) => ({ matchLabels: { rack } })),
})
const NODES = [node('n1', { rack: '1' }), node('n2', { rack: '2' })]
const two = { peerAddress: '10.0.0.2' }

for (const [title, a, b, expected] of [
  ['the same address', {}, {}, ['spec.peerAddress duplicate']],
  ['the same address, another port', {}, { peerPort: 1790 }, ['spec.peerAddress duplicate']],
  ['the same address in another VRF', {}, RED, []],
  ['the same address in the VRF "default"', {}, { vrf: 'default' }, ['spec.peerAddress duplicate']],
  [
    'the same interface',
    { interface: 'eth0' },
    { interface: 'eth0' },
    ['spec.interface duplicate'],
  ],
  ['another interface', { interface: 'eth0' }, { interface: 'eth1' }, []],
  [
    'another router ID',
    { routerID: '1.1.1.1' },
    { ...two, routerID: '1.1.1.2' },
    ['spec.routerID router-id-conflict'],
  ],
  ['a router ID beside none', { routerID: '1.1.1.1' }, two, ['spec.routerID router-id-conflict']],
  ['0.0.0.0 as a router ID that is not set', { routerID: '0.0.0.0' }, two, []],
  ['the same router ID', { routerID: '1.1.1.1' }, { ...two, routerID: '1.1.1.1' }, []],
  [
    'another router ID in another VRF',
    { routerID: '1.1.1.1' },
    { ...RED, routerID: '1.1.1.2' },
    [],
  ],
  ['another local AS', {}, { ...two, myASN: 65000 }, ['spec.myASN asn-conflict']],
  ['another local AS in another VRF', {}, { ...RED, myASN: 65000 }, []],
  [
    'everything at once',
    {},
    { myASN: 65000, routerID: '1.1.1.1' },
    ['spec.myASN asn-conflict', 'spec.peerAddress duplicate', 'spec.routerID router-id-conflict'],
  ],
] as const) {
  const found = (...rest: Given[]) =>
    run(peer('a', a), peer('b', b), ...rest).problems.map((one) => `${one.path} ${one.code}`)
  test(`two peers: ${title}`, () => assert.deepEqual(found(...NODES), expected))
  test(`two peers while no node is known: ${title}`, () => assert.deepEqual(found(), expected))
}

for (const [title, a, b, nodes, shared] of [
  ['no node in common', on('1'), on('2'), NODES, false],
  ['one node in common', on('1', '2'), on('2'), NODES, true],
  ['by a later selector', on('1'), on('9', '1'), NODES, true],
  ['all nodes and some', {}, on('2'), NODES, true],
  ['selectors that match nothing', on('9'), on('9'), NODES, false],
  ['different labels, and no node is known', on('1'), on('2'), [], false],
  ['the same label, and no node is known', on('1'), on('2', '1'), [], true],
  ['all nodes and some, and no node is known', {}, on('2'), [], true],
] as const) {
  test(`two peers conflict on a common node: ${title}`, () => {
    const { problems } = run(peer('a', a), peer('b', b), ...nodes)
    assert.equal(problems.length, shared ? 1 : 0)
  })
}

test('a duplicate names the other peer and the node', () => {
  const { problems } = run(peer('a', { ...RED, ...on('2') }), peer('b', RED), ...NODES)
  assert.match(
    problems[0]!.message,
    /^peer 10\.0\.0\.1 already exists on node n2 in VRF red: BGPPeer "a"/,
  )
})

test('peers with one address on different nodes do not conflict', () => {
  const nodes = ['1', '2', '3'].map((rack) => node(`n${rack}`, { rack }))
  const peers = ['1', '2', '3'].map((rack) => peer(`p${rack}`, on(rack)))
  assert.deepEqual(run(...nodes, ...peers).problems, [])
})

const named = { passwordSecret: { name: 's' } }
for (const [title, spec, given, password, code] of [
  ['a literal password', { password: 'open' }, [], 'open', undefined],
  [
    'a literal that is the name of a Secret',
    { password: 's' },
    [secret('s', { password: 'hidden' })],
    'hidden',
    undefined,
  ],
  [
    'a literal that is the name of a Secret of another type',
    { password: 's' },
    [basicAuth('s', 'hidden')],
    'hidden',
    undefined,
  ],
  [
    'a literal that is the name of a Secret without a password',
    { password: 's' },
    [secret('s', { user: 'x' })],
    's',
    undefined,
  ],
  [
    'a literal that is the name of a Secret in another namespace',
    { password: 's' },
    [secret('s', { password: 'x' }, undefined, { namespace: 'default' })],
    's',
    undefined,
  ],
  ['a Secret', named, [basicAuth('s', 'hidden')], 'hidden', undefined],
  [
    'a Secret; the namespace in the reference is ignored',
    { passwordSecret: { name: 's', namespace: 'x' } },
    [basicAuth('s', 'hidden')],
    'hidden',
    undefined,
  ],
  ['a Secret without text: no password', named, [basicAuth('s', '')], undefined, undefined],
  ['a Secret that does not exist', named, [], null, 'missing-secret'],
  ['a Secret of another type', named, [secret('s', { password: 'x' })], null, 'wrong-secret-type'],
  [
    'a Secret without a password',
    named,
    [secret('s', { user: 'x' }, 'kubernetes.io/basic-auth')],
    null,
    'missing-secret-key',
  ],
  [
    'a password with a line break',
    named,
    [basicAuth('s', 'a\n neighbor 1.1.1.1')],
    null,
    'invalid-password',
  ],
  [
    'a password that is too long',
    named,
    [basicAuth('s', 'x'.repeat(81))],
    null,
    'invalid-password',
  ],
] as [string, object, Given[], string | undefined | null, string | undefined][]) {
  test(`password: ${title}`, () => {
    const { config, problems } = run(peer('tor', { ...spec }), ...given)
    // null: the peer is left out.
    const found = config.peers[0] ? config.peers[0].password?.reveal() : null
    assert.equal(found, password)
    assert.equal(problems[0]?.code, code)
  })
}

test('the problem of a password with a final line break contains a hint', () => {
  const { problems } = run(peer('tor', named), basicAuth('s', 'secret\n'))
  assert.match(problems[0]!.message, /ends with a line break, write it with printf/)
})

test('only problems of missing objects are transient', () => {
  const transient = (...given: Given[]) => run(peer('tor', named), ...given).problems[0]?.transient
  assert.equal(transient(), true)
  assert.equal(transient(secret('s', { password: 'x' })), undefined)
})

for (const [title, spec, gone] of [
  ['is deleted', named, []],
  ['gets another type', named, [secret('s', { password: 'new' })]],
  ['loses its password', named, [secret('s', {}, 'kubernetes.io/basic-auth')]],
  ['gets a password that cannot be used', named, [basicAuth('s', 'a b')]],
  ['is deleted, and was named by password', { password: 's' }, []],
] as [string, object, Given[]][]) {
  test(`a session keeps its password when its Secret ${title}`, () => {
    const tor = peer('tor', { ...spec })
    const { config, problems } = after([tor, basicAuth('s', 'hidden')], [tor, ...gone])
    assert.equal(config.peers[0]?.password?.reveal(), 'hidden')
    assert.equal(problems.length, 1)
  })
}

test('the password of a Secret follows the Secret', () => {
  const tor = peer('tor', named)
  const { config } = after([tor, basicAuth('s', 'a')], [tor, basicAuth('s', 'b')])
  assert.equal(config.peers[0]?.password?.reveal(), 'b')
})

test('an edit with a missing Secret leaves the whole peer unchanged', () => {
  const edited = peer('tor', { passwordSecret: { name: 'new' }, peerPort: 1790 })
  const { config } = after([peer('tor', named), basicAuth('s', 'a')], [edited, basicAuth('s', 'a')])
  assert.equal(config.peers[0]?.peerPort, 179)
  assert.equal(config.peers[0]?.password?.reveal(), 'a')
})

test('printing a configuration shows no password', () => {
  const given = [
    peer('tor', named),
    basicAuth('s', 'hidden'),
    peer('b', { ...two, password: 'open' }),
  ]
  const { config } = run(...given)
  const printed = JSON.stringify(config, (_key, value) => (typeof value === 'bigint' ? '' : value))
  assert.doesNotMatch(printed + inspect(config, { depth: 9 }), /hidden|open/)
})

test('a peer contains its BFD profile', () => {
  const { config } = run(
    peer('tor', { bfdProfile: 'fast' }),
    bfdProfile('fast', { detectMultiplier: 5 }),
  )
  assert.equal(config.peers[0]?.bfd?.detectMultiplier, 5)
})

test('a peer is rejected until its BFD profile exists', () => {
  const { config, problems } = run(peer('tor', { bfdProfile: 'fast' }))
  assert.deepEqual(config.peers, [])
  assert.deepEqual(
    problems.map((one) => [one.path, one.code, one.transient]),
    [['spec.bfdProfile', 'unknown-bfd-profile', true]],
  )
})

test('a session keeps its BFD profile after the profile is deleted, and FRR still receives it', () => {
  const tor = peer('tor', { bfdProfile: 'fast' })
  const { config, problems } = after([tor, bfdProfile('fast', { detectMultiplier: 5 })], [tor])
  assert.equal(config.peers[0]?.bfd?.detectMultiplier, 5)
  assert.deepEqual(
    config.bfdProfiles.map((one) => one.name),
    ['fast'],
  )
  assert.equal(problems.length, 1)
})

test('a missing Secret, profile or community comes with the nearest name', () => {
  const { problems } = run(
    basicAuth('router', 'hush'),
    bfdProfile('fast'),
    community('marks', { internal: '64500:1' }),
    peer('a', { passwordSecret: { name: 'rooter' } }),
    peer('b', { peerAddress: '10.0.0.2', bfdProfile: 'fasst' }),
    bgpAd('ad', { communities: ['internl'] }),
  )
  const guesses = problems.map(({ message }) => message.slice(message.lastIndexOf(';')))
  assert.deepEqual(guesses, [
    '; did you mean "internal"?',
    '; did you mean "router"?',
    '; did you mean "fast"?',
  ])
})
