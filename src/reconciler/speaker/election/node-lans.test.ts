import assert from 'node:assert/strict'
import test from 'node:test'
import * as fc from 'fast-check'
import { runCount } from '../../../../test/support/harness/seed.ts'
import {
  l2Ad,
  node,
  PLAN_FLAGS,
  pool,
  service,
  slice,
  world,
} from '../../../../test/support/objects/build.ts'
import { l2DecisionOf } from '../../../../test/support/objects/decisions.ts'
import { link, NO_CARRIER } from '../../../../test/support/objects/links.ts'
import type { L2Link } from '../../../l2/layer2.ts'
import type { L2Decision } from './announce-l2.ts'
import { lanLinksOf, parseLanLinks, printLanLinks } from './node-lans.ts'
import { Layer2Planner } from './plan-layer2.ts'
import { unableLinksOf } from './unable-links.ts'

const NODES = ['n1', 'n2', 'n3']
const [V4, V6] = ['192.0.2.0/24', 'fd00:1::/64']
/** The tag is the number after the dot of the name. */
const card = (name: string, ...subnets: string[]): L2Link =>
  link(name, { lan: { tag: name.split('.')[1] ?? '0', subnets } })
const dead = (some: L2Link): L2Link => ({ ...some, ...NO_CARRIER })
const GOSSIP = card('eth0', '10.0.0.0/24')
const IN_VLAN = [GOSSIP, card('eth1'), card('eth1.100', V4, V6)]
const ON_CARD = [GOSSIP, card('eth1', V4, V6)]

interface Options {
  readonly interfaces?: string[]
  readonly ips?: string[]
  /** With externalTrafficPolicy Local. */
  readonly onlyPodOn?: string
  readonly isBesideMetallb?: boolean
  readonly preferred?: string
  readonly avoided?: string[]
}

/** The decisions of n1, n2 and n3. The hash elects n3 for 192.0.2.4, then n2. */
function decide(links: readonly (readonly L2Link[])[], options: Options = {}): L2Decision[] {
  const { interfaces = [], ips = ['192.0.2.4'], onlyPodOn, isBesideMetallb } = options
  const web = service('web', onlyPodOn ? { externalTrafficPolicy: 'Local' } : {}, { ips })
  const pods = slice('web', [{ nodeName: onlyPodOn ?? 'n1', addresses: ['10.1.0.1'] }])
  const nodes = NODES.map((name) => node(name, { name }))
  const preferredNodeSelectors = options.preferred
    ? [{ weight: 10, preference: { matchLabels: { name: options.preferred } } }]
    : []
  const base = world([
    pool('p', [V4, V6]),
    l2Ad('a', { interfaces, preferredNodeSelectors }),
    ...nodes,
    web,
    pods,
  ])
  const { pools } = base.config
  const byNode = <T>(of: (name: string, own: readonly L2Link[]) => T) =>
    new Map(NODES.map((name, at) => [name, of(name, links[at]!)]))
  const gossip = !isBesideMetallb && {
    avoided: new Set(options.avoided),
    unable: byNode((name, own) => unableLinksOf(pools, name, own)),
    lans: new Map(
      [...byNode((name, own) => printLanLinks(pools, name, own))]
        .filter(([, text]) => text !== '')
        .map(([name, text]) => [name, parseLanLinks(text)]),
    ),
  }
  const shared = { ...base, ...PLAN_FLAGS, members: new Set(NODES), ...gossip }
  return NODES.map((name, at) =>
    l2DecisionOf({ ...shared, node: name, hostname: name, links: links[at] }, web),
  )
}

const textOf = (decision: L2Decision): string =>
  decision.announce
    ? [
        'yes',
        ...(decision.unanswered ?? []).map(({ address, why }) => `not ${address}: ${why}`),
      ].join(', ')
    : [decision.because, decision.owner, decision.detail].filter(Boolean).join(' ')

const OUTSIDE = 'other nodes have its subnet, and no interface here is in that LAN'
const GUESS =
  'eno2: it has no subnet, so it may be in another LAN; if it is in the right one, name it in the L2Advertisement'
const BARE = [GOSSIP, card('eno2')]
const RETURNED = { arp: false, ndp: false, isUnsteady: true, why: 'it came back' } as const

for (const [name, others, own, expected, options] of [
  ['all have the subnet', IN_VLAN, IN_VLAN, 'yes'],
  ['it lacks the VLAN', IN_VLAN, [GOSSIP, card('eth1')], `interfaceDown n2 ${OUTSIDE}`],
  ['it lacks the second card', ON_CARD, [GOSSIP], `interfaceDown n2 ${OUTSIDE}`],
  [
    'it is in another rack',
    IN_VLAN,
    [card('eth1.100', '10.9.0.0/24')],
    `interfaceDown n2 ${OUTSIDE}`,
  ],
  [
    'the cable below its VLAN is pulled',
    IN_VLAN,
    [GOSSIP, dead(card('eth1.100', V4))],
    'interfaceDown n2 eth1.100: it has no carrier',
  ],
  [
    'its cable has just come back',
    ON_CARD,
    [GOSSIP, { ...card('eth1', V4), ...RETURNED }],
    'interfaceDown n2 eth1: it came back',
  ],
  [
    'of two named interfaces, that in the subnet is dead',
    ON_CARD,
    [GOSSIP, dead(card('eth1', V4))],
    'interfaceDown n2 eth1: it has no carrier',
    { interfaces: ['eth0', 'eth1'] },
  ],
  ['it has the VLAN without an address', IN_VLAN, [GOSSIP, card('bond0.100')], 'yes'],
  [
    'it has the VLAN with an address of the other family',
    IN_VLAN,
    [card('eth1.100', 'fd00:9::/64')],
    'yes',
  ],
  ['its LAN is a guess', ON_CARD, BARE, `interfaceDown n2 ${GUESS}`],
  [
    'a guess, and the others are drained',
    ON_CARD,
    BARE,
    `interfaceDown n2 ${GUESS}`,
    { avoided: ['n1', 'n2'] },
  ],
  ['a guess, and the others have no carrier', [dead(card('eth1', V4))], BARE, 'yes'],
  ['a guess, with the only Pod', ON_CARD, BARE, 'yes', { onlyPodOn: 'n3' }],
  ['a guess that the advertisement names', ON_CARD, BARE, 'yes', { interfaces: ['eth1', 'eno2'] }],
  ['a guess that the advertisement prefers', ON_CARD, BARE, 'yes', { preferred: 'n3' }],
  [
    'a guess, and the cables of the others have just come back',
    [{ ...card('eth1', V4), ...RETURNED }],
    BARE,
    'otherOwner n2',
  ],
  [
    'its cable has just come back, and the others have no carrier',
    [dead(card('eth1', V4))],
    [{ ...card('eth1', V4), ...RETURNED }],
    'yes',
  ],
  [
    'a guess that has just come back, and the others have no carrier',
    [dead(card('eth1', V4))],
    [{ ...card('eno2'), ...RETURNED }],
    'yes',
  ],
  [
    'its untagged interface has only a subnet of the other family',
    ON_CARD,
    [card('eth1', 'fd00:9::/64')],
    `interfaceDown n2 ${OUTSIDE}`,
  ],
  [
    'its cable is pulled, and the others only guess',
    BARE,
    [dead(card('eth1', V4))],
    'interfaceDown n2 eth1: it has no carrier',
  ],
  ['it has another subnet of the same LAN', [card('eth0', '10.0.0.0/24', V4)], [GOSSIP], 'yes'],
  ['it has a wider mask', ON_CARD, [card('eth1', '192.0.0.0/16')], 'yes'],
  [
    'the advertisement names its interface',
    ON_CARD,
    [card('eth1', '10.9.0.0/24')],
    'yes',
    { interfaces: ['eth1'] },
  ],
  [
    'only an interface that may not answer has the subnet',
    ON_CARD,
    [GOSSIP],
    'yes',
    { interfaces: ['eth0'] },
  ],
  ['the pool is outside every subnet', [GOSSIP, card('eth1')], [GOSSIP], 'yes'],
  ['it lacks the VLAN beside MetalLB', IN_VLAN, [GOSSIP], 'yes', { isBesideMetallb: true }],
  [
    'its cable is pulled beside MetalLB',
    ON_CARD,
    [GOSSIP, dead(card('eth1', V4))],
    'noWorkingInterface n3 eth1: it has no carrier',
    { isBesideMetallb: true },
  ],
  [
    'it lacks the VLAN and has the only Pod',
    IN_VLAN,
    [GOSSIP],
    `noWorkingInterface n3 ${OUTSIDE}`,
    { onlyPodOn: 'n3' },
  ],
  [
    'it cannot answer for the second address',
    ON_CARD,
    [{ ...card('eth1', V4, V6), ndp: false, why: 'no NDP' }],
    'yes, not fd00:1::4: eth1: no NDP',
    { ips: ['192.0.2.4', 'fd00:1::4'] },
  ],
] as [string, L2Link[], L2Link[], string, Options?][]) {
  test(`the node that the hash elects: ${name}`, () => {
    assert.equal(textOf(decide([others, others, own], options)[2]!), expected)
  })
}

test('if no node can answer, each says so, and only the elected one stays ready', () => {
  const links = [GOSSIP, dead(card('eth1.100', V4))]
  const decisions = decide([links, [GOSSIP], links])
  assert.deepEqual(decisions.map(textOf), [
    'noWorkingInterface n3 eth1.100: it has no carrier',
    `noWorkingInterface n3 ${OUTSIDE}`,
    'noWorkingInterface n3 eth1.100: it has no carrier',
  ])
  assert.deepEqual(
    decisions.map((decision) => 'standby' in decision),
    [false, false, true],
  )
})

test('the text names only interfaces of advertisements, and leaves out dead ones without an address', () => {
  const { pools } = world([pool('p', [V4]), l2Ad('a', { interfaces: ['eth1.100'] })]).config
  const links = [GOSSIP, dead(card('eth1.100', V4)), dead(card('eth2')), card('eth3'), card('eth4')]
  assert.equal(printLanLinks(pools, 'n1', links), `0;0|10.0.0.0/24;100|${V4}|@eth1.100|!4|!6`)
  assert.equal(printLanLinks([], 'n1', links), '')
})

test('all nodes elect the same node, which answers if any node has a working interface in the subnet', async () => {
  const subnets = fc.subarray([V4, V6, '10.0.0.0/24'])
  const state = fc.constantFrom<Partial<L2Link>>({}, {}, NO_CARRIER, RETURNED)
  const some = (name: string) =>
    fc.tuple(subnets, state).map(([all, more]) => ({ ...card(name, ...all), ...more }))
  const ofNode = fc
    .tuple(some('eth0'), some('eth1'), some('eth1.100'))
    .chain((all) => fc.subarray(all))
  const situation = fc.tuple(fc.tuple(ofNode, ofNode, ofNode), fc.subarray(['eth0', 'eth1.100']))
  await fc.assert(
    fc.property(situation, ([links, interfaces]) => {
      const decisions = decide(links, { interfaces })
      const owners = decisions.map((decision, at) =>
        decision.announce ? NODES[at] : decision.owner,
      )
      assert.equal(new Set(owners).size, 1, `${owners}`)
      const isAble = ({ name, arp, lan }: L2Link) =>
        arp && lan!.subnets.includes(V4) && (interfaces.length === 0 || interfaces.includes(name))
      if (links.flat().some(isAble)) assert.ok(decisions.some(({ announce }) => announce))
    }),
    { numRuns: runCount({ usual: 100, all: 300 }) },
  )
})

test('the addresses of one pool in two LANs each go to the node in their LAN', () => {
  const subnets = {
    n1: ['192.0.2.0/25', 'fd00:1::/65'],
    n2: ['192.0.2.128/25', 'fd00:1:0:0:8000::/65'],
    n3: ['10.0.0.0/8'],
  }
  const ips = ['192.0.2.4', '192.0.2.200', 'fd00:1::4', 'fd00:1:0:0:8000::4']
  const base = world([
    pool('p', [V4, V6]),
    l2Ad('a'),
    ...ips.flatMap((ip, at) => [
      service(`s${at}`, {}, { ips: [ip] }),
      slice(`s${at}`, [{ addresses: ['10.1.0.1'] }]),
    ]),
  ])
  const lans = new Map(
    Object.entries(subnets).map(([name, own]) => [name, lanLinksOf([card('eth0', ...own)])]),
  )
  const { services } = new Layer2Planner().plan({
    ...base,
    ...PLAN_FLAGS,
    members: new Set(NODES),
    lans,
    node: 'n3',
    hostname: 'n3',
  })
  assert.deepEqual(
    services.map(({ l2 }) => !l2!.announce && l2!.owner),
    ['n1', 'n2', 'n1', 'n2'],
  )
})
