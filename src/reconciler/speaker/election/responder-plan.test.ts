// A node gives its responder addresses and ranks, and writes into statuses which parts of a Service it answers for.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  type Given,
  l2Ad,
  node,
  outOfService,
  PLAN_FLAGS,
  pool,
  service,
  slice,
  world,
} from '../../../../test/support/objects/build.ts'
import { link, NO_CARRIER } from '../../../../test/support/objects/links.ts'
import { runAtOnce } from '../../../tasks/steps.ts'
import { bySlot } from '../announcements.ts'
import type { Holding, L2World } from './l2-world.ts'
import { Layer2Planner, withoutSilent } from './plan-layer2.ts'

const POOL = pool('p', { addresses: ['192.0.2.0/24', '2001:db8::/120'], localSharing: true })
const [ALL, KEY] = [l2Ad('all'), 'default/web']
const [V4, V6] = ['192.0.2.4', '2001:db8::4']
const named = (name: string) => ({ matchLabels: { 'kubernetes.io/hostname': name } })
const podsOn = (name: string, ...nodes: string[]) =>
  slice(
    name,
    nodes.map((nodeName, at) => ({ nodeName, addresses: [`10.1.0.${at}`] })),
  )
const web = (...ips: string[]) => [service('web', {}, { ips }), podsOn('web', 'n1')]
const NODES = ['n1', 'n2', 'n3'].map((name) => node(name))
const ALL_ALIVE = { members: new Set(['n1', 'n2', 'n3']), avoided: new Set<string>() }

/** The hash elects n3 for 192.0.2.4, then n2. */
const worldOf = (given: readonly Given[], options: Partial<L2World> = {}): L2World => ({
  ...world([POOL, ...given]),
  ...PLAN_FLAGS,
  node: 'n1',
  hostname: 'n1',
  ...options,
})
const planOf = (given: readonly Given[], options: Partial<L2World> = {}) =>
  new Layer2Planner().plan(worldOf(given, options))
const holding = (holders: Record<string, Holding>, mode: 'sticky' | 'spread' = 'sticky') => ({
  ownership: { mode, holders: new Map([[KEY, new Map(Object.entries(holders))]]) },
})

// Speakers of other versions compare these bytes: ring, score, since when it holds the address, and the head of its digest.
for (const [title, advertisement, options, expected] of [
  ['by the hash alone', ALL, {}, '1f ffff 00000000'],
  [
    'with a score',
    l2Ad('all', { preferredNodeSelectors: [{ weight: 16, preference: named('n1') }] }),
    {},
    '1f ffef 00000000',
  ],
  ['as the holder', ALL, holding({ n1: { since: 0x1234 } }), '1f ffff 00001234'],
  [
    'as a holder with a late resourceVersion',
    ALL,
    holding({ n1: { since: 2 ** 40 } }),
    '1f ffff fffffffd',
  ],
  ['before it holds the address', ALL, holding({}, 'spread'), '1f ffff fffffffe'],
  [
    'without the API server',
    ALL,
    { ...holding({ n1: { since: 1 } }), lacksApiServer: true },
    '1f ffff ffffffff',
  ],
] as const) {
  test(`the rank of a node ${title}`, () => {
    const { rank } = planOf([advertisement, node('n1'), ...web(V4)], options).l2!.addresses[0]!
    assert.equal(Buffer.from(rank!).toString('hex'), `${expected.replaceAll(' ', '')}f459cf2b09`)
  })
}

test('beside a speaker of 0.5.0, an address that Services share has the best of their ranks', () => {
  const sharer = (name: string, ...ips: string[]) => [
    service(name, {}, { ips }),
    podsOn(name, 'n1'),
  ]
  const rankOfV6 = (...given: Given[]) =>
    planOf([ALL, ...given], { ignoresNamespaces: true }).l2!.addresses.at(-1)!.rank!
  const [best] = [rankOfV6(...web(V4, V6)), rankOfV6(...web(V6))].sort(Buffer.compare)
  assert.deepEqual(rankOfV6(...sharer('a', V4, V6), ...sharer('b', V6)), best)
  assert.deepEqual(rankOfV6(...sharer('a', V6), ...sharer('b', V4, V6)), best)
})

const SLOTS = [V4, '192.0.2.5', V6, '2001:db8::5']

for (const [title, ips, silent, expected] of [
  ['another address', [V4], ['192.0.2.9'], [undefined]],
  ['its address', [V4], [V4], []],
  ['one of its two families', [V4, V6], [V4], [undefined]],
  ['one family of a slot', SLOTS, [V4], [[V4, V6, '192.0.2.5', '2001:db8::5']]],
  ['a whole slot', SLOTS, [V4, V6], [['192.0.2.5', '2001:db8::5']]],
] as const) {
  test(`the status of a Service while the responder is silent for ${title}`, () => {
    const plan = planOf([ALL, ...web(...ips), service('idle', {}, { ips: ['192.0.2.9'] })])
    const { statuses, addresses } = withoutSilent(plan, new Set(silent)).l2!
    assert.deepEqual(
      statuses.map((status) => status.addresses),
      expected,
    )
    assert.deepEqual(addresses, plan.l2!.addresses)
  })
}

test('the status leaves out the address of the gateway, and the decision says why', () => {
  const { l2, services } = planOf([ALL, ...web(V4, V6)], { gateways: new Set([V4]) })
  assert.deepEqual(l2!.statuses, [{ service: KEY, interfaces: [], addresses: [V6] }])
  assert.deepEqual(services[0]!.l2!.unanswered, [
    { address: V4, because: 'addressOfGateway', why: 'the address is its default gateway' },
  ])
})

test('a node that cannot answer for its slot says so, whichever slot that is', () => {
  for (const name of ['n1', 'n2', 'n3']) {
    const options = { ...ALL_ALIVE, node: name, links: [link('lo'), link('eth0', NO_CARRIER)] }
    const { l2 } = planOf([ALL, ...NODES, ...web(V4, '192.0.2.5', '192.0.2.6')], options)
      .services[0]!
    assert.partialDeepStrictEqual(l2, {
      because: 'noWorkingInterface',
      owner: name,
      detail: 'eth0: it has no carrier',
    })
    assert.equal(l2!.unanswered!.length, 1)
  }
})

test('the reason names at most four dead interfaces', () => {
  const whyWith = (length: number) => {
    const links = Array.from({ length }, (_, at) =>
      link(`eth${at}`, { ...NO_CARRIER, why: 'down' }),
    )
    return planOf([ALL, ...web(V4)], { links }).services[0]!.l2!.unanswered![0]!.why
  }
  const four = 'eth0: down, eth1: down, eth2: down, eth3: down'
  assert.deepEqual([whyWith(4), whyWith(6)], [four, `${four}, 2 more`])
})

const sharing = (name: string, externalTrafficPolicy: string, ...nodes: string[]) => [
  service(
    name,
    { externalTrafficPolicy },
    { ips: [V4], annotations: { 'metallb.io/allow-shared-ip': 'k' } },
  ),
  podsOn(name, ...nodes),
]
const ONLY_N2 = l2Ad('n2', { nodeSelectors: [named('n2')] })
const OTHER_POOL = pool('bgp', ['198.51.100.0/24'])

for (const [title, given, options, expected] of [
  [
    'the holders are not read yet',
    [ALL, ...NODES, ...web(V4)],
    { members: new Set<string>(), areOwnersUnknown: true },
    'ownersUnknown',
  ],
  [
    'one of two advertisements selects it',
    [ALL, ONLY_N2, ...NODES, ...web(V4)],
    ALL_ALIVE,
    'otherOwner',
  ],
  [
    'it has a Pod, and the other Service of the address has none there',
    [ALL, ...NODES, ...sharing('web', 'Local', 'n1', 'n2'), ...sharing('x', 'Local', 'n2')],
    ALL_ALIVE,
    'noPodOfSharer',
  ],
  [
    'its Service needs no Pod there, and the other one does',
    [ALL, ...NODES, ...sharing('web', 'Cluster', 'n2'), ...sharing('x', 'Local', 'n2')],
    ALL_ALIVE,
    'noPodOfSharer',
  ],
  [
    'only the other Service has a Pod there',
    [ALL, ...NODES, ...sharing('web', 'Local', 'n2'), ...sharing('x', 'Local', 'n1', 'n2')],
    ALL_ALIVE,
    'noLocalEndpoints',
  ],
  ['it is out of service', [ALL, outOfService('n1'), ...web(V4)], {}, 'nodeOutOfService'],
  [
    'it is out of service, and its own speaker asks',
    [ALL, outOfService('n1'), ...web(V4)],
    { isRunning: true },
    'answers',
  ],
  [
    'it is out of service, and the gossip has it',
    [ALL, outOfService('n1'), ...NODES.slice(1), ...web(V4)],
    ALL_ALIVE,
    'otherOwner',
  ],
  [
    'it has no Node object, and the gossip has it',
    [ALL, ...NODES.slice(1), ...web(V4)],
    ALL_ALIVE,
    'otherOwner',
  ],
  [
    'another pool has no L2Advertisement',
    [l2Ad('p', { ipAddressPools: ['p'] }), OTHER_POOL, ...web(V4)],
    {},
    'answers',
  ],
  [
    'it claims the address for a shorter time than another node',
    [ALL, ...NODES, ...web(V4)],
    { ...ALL_ALIVE, ...holding({ n2: { since: 1 }, n1: { since: 2 }, n3: { since: 3 } }) },
    'otherHolder',
  ],
  [
    'its new status has no addresses yet',
    [ALL, ...NODES, ...web(V4)],
    { ...ALL_ALIVE, ...holding({ n1: { since: 1, addresses: [] } }) },
    'answers',
  ],
] as [string, Given[], Partial<L2World>, string][]) {
  test(`the decision of a node when ${title}`, () => {
    const { l2 } = planOf(given, options).services[0]!
    assert.equal(l2!.announce ? 'answers' : l2!.because, expected)
  })
}

test('a status from the time of one address holds only the first slot', () => {
  const slotsOf = (name: string, options = {}) =>
    planOf([ALL, ...NODES, ...web(V4, '192.0.2.5')], { ...ALL_ALIVE, node: name, ...options }).l2!
      .statuses[0]?.addresses
  for (const name of ['n1', 'n2', 'n3'])
    assert.deepEqual(slotsOf(name, holding({ [name]: { since: 1 } })), [V4])
})

test('the slots spread over the living nodes of a folder without Node objects, and beside a Service with one address', () => {
  const given = [
    ALL,
    ...web(V4, '192.0.2.5', '192.0.2.6'),
    service('single', {}, { ips: ['192.0.2.9'] }),
  ]
  const own = ['n1', 'n2', 'n3'].map((name) =>
    planOf(given, { ...ALL_ALIVE, node: name }).l2!.addresses.map(({ address }) => address.text),
  )
  assert.deepEqual(
    own.map(({ length }) => length),
    [1, 1, 1],
  )
  assert.equal(new Set(own.flat()).size, 3)
})

test('each pool has the nodes of its own advertisement', () => {
  const only = (name: string, poolName: string) =>
    l2Ad(name, { nodeSelectors: [named(name)], ipAddressPools: [poolName] })
  const other = [OTHER_POOL, service('x', {}, { ips: ['198.51.100.1'] }), podsOn('x', 'n1')]
  const { l2 } = planOf([only('n2', 'p'), only('n1', 'bgp'), ...NODES, ...web(V4), ...other])
  assert.deepEqual(
    l2!.statuses.map((status) => status.service),
    ['default/x'],
  )
})

for (const [title, given, isInUse] of [
  ['no advertisement', web(V4), false],
  ['a Service without an address', [ALL, ...web()], false],
  [
    'an advertisement for other Services',
    [l2Ad('all', { serviceSelectors: [named('x')] }), ...web(V4)],
    false,
  ],
  ['a Service without Pods', [ALL, service('web', {}, { ips: [V4] })], true],
] as const) {
  test(`layer 2 is ${isInUse ? 'in use' : 'idle'} with ${title}`, () => {
    assert.equal(runAtOnce(new Layer2Planner().isInUse(worldOf(given))), isInUse)
  })
}

/** Of each slot of each Service, as n1 sees them. */
const ownersOf = (given: readonly Given[], options: Partial<L2World> = {}) =>
  planOf([ALL, ...given], { ...ALL_ALIVE, ...options })
    .services.flatMap(bySlot)
    .map(({ l2 }) => (l2!.announce ? 'n1' : l2!.owner))
const unable = (byNode: Record<string, string>) => ({
  unable: new Map(Object.entries(byNode).map(([name, key]) => [name, new Set([key])])),
})

for (const [title, options, owner, insteadOf] of [
  ['the link of another node is down', unable({ n1: '*/4' }), 'n3', undefined],
  ['the link of the first node has just come back', unable({ n3: '*/4~' }), 'n2', 'n3'],
  ['that is the only link', unable({ n1: '*/4', n2: '*/4', n3: '*/4~' }), 'n3', undefined],
  [
    'a later claim is of the first node',
    holding({ n2: { since: 1 }, n3: { since: 2 } }),
    'n2',
    undefined,
  ],
] as const) {
  test(`the owner is ${owner} when ${title}`, () => {
    const { l2 } = planOf([ALL, ...NODES, ...web(V4)], { ...ALL_ALIVE, ...options }).services[0]!
    assert.deepEqual([!l2!.announce && l2!.owner, l2!.insteadOf], [owner, insteadOf])
  })
}

test('a node with old objects stands by where it has a Pod, if the advertisement selects it', () => {
  const local = [
    ...NODES,
    service('web', { externalTrafficPolicy: 'Local' }, { ips: [V4] }),
    podsOn('web', 'n1', 'n2'),
  ]
  const answers = (advertisement: Given, isBehind: boolean) =>
    planOf([advertisement, ...local], { ...ALL_ALIVE, isBehind }).l2!.addresses.length > 0
  assert.deepEqual(
    [answers(ALL, false), answers(ALL, true), answers(ONLY_N2, true)],
    [false, true, false],
  )
})

const NINE = Array.from({ length: 9 }, (_, at) => `192.0.2.${at + 1}`)

test('spread gives an address to the same node, whatever the name of its Service is', () => {
  const ownersWith = (ips: readonly string[]) =>
    ownersOf(
      ips.flatMap((ip, at) => [service(`s${at}`, {}, { ips: [ip] }), podsOn(`s${at}`, 'n1')]),
      holding({}, 'spread'),
    )
  assert.deepEqual(ownersWith(NINE.toReversed()).toReversed(), ownersWith(NINE))
})

test('a node that gets the label for exclusion moves no slot of another node', () => {
  const before = ownersOf([...NODES, ...web(...NINE)])
  for (const name of ['n2', 'n3']) {
    const excluded = node(name, { 'node.kubernetes.io/exclude-from-external-load-balancers': '' })
    const after = ownersOf([
      ...NODES.filter(({ metadata }) => metadata.name !== name),
      excluded,
      ...web(...NINE),
    ])
    assert.deepEqual(
      after.map((owner, at) => owner !== before[at]),
      before.map((owner) => owner === name),
    )
  }
})

test('a node that answers for one slot also names the slot that it cannot answer for', () => {
  const { l2 } = planOf([ALL, ...web(V4, '192.0.2.5')], { gateways: new Set([V4]) }).services[0]!
  assert.deepEqual([l2!.announce, l2!.unanswered?.map(({ address }) => address)], [true, [V4]])
})
