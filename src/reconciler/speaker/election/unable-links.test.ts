import assert from 'node:assert/strict'
import test from 'node:test'
import * as fc from 'fast-check'
import {
  type Given,
  l2Ad,
  node,
  PLAN_FLAGS,
  pool,
  service,
  slice,
  world,
} from '../../../../test/support/objects/build.ts'
import { l2DecisionOf } from '../../../../test/support/objects/decisions.ts'
import { NO_CARRIER } from '../../../../test/support/objects/links.ts'
import type { L2Link } from '../../../l2/layer2.ts'
import type { L2Decision } from './announce-l2.ts'
import {
  answeringLinks,
  isMute,
  parseUnableLinks,
  printUnableLinks,
  unableLinksOf,
} from './unable-links.ts'

const NODES = ['n1', 'n2', 'n3']
const V4 = pool('v4', ['192.0.2.0/24'])
const V6 = pool('v6', ['fd00:1::/64'])
const on = (interfaces: string[], more: object = {}): Given =>
  l2Ad(`on-${interfaces.join('-')}`, { interfaces, ...more })
const ALL = l2Ad('all')
const hostname = (name: string) => ({ matchLabels: { 'kubernetes.io/hostname': name } })

const link = (name: string, arp = true, ndp = true): L2Link => ({
  name,
  index: 1,
  mac: '',
  arp,
  ndp,
})

for (const [name, given, links, expected, muteness] of [
  ['all can answer', [V4, V6, ALL, on(['eth1'])], [link('eth0'), link('eth1')], '', false],
  [
    'one has no carrier',
    [V4, on(['eth1'])],
    [link('eth0'), link('eth1', false, false)],
    'eth1/4',
    true,
  ],
  ['one is missing', [V4, V6, on(['eth0', 'eth1'])], [link('eth0')], 'eth1', false],
  [
    'no advertisement names it',
    [V4, on(['eth0'])],
    [link('eth0'), link('eth1', false, false)],
    '',
    false,
  ],
  [
    'an advertisement for another node',
    [V4, on(['eth1'], { nodeSelectors: [hostname('n2')] })],
    [link('eth0')],
    '',
    false,
  ],
  ['no NDP, and no IPv6 address to answer for', [V4, ALL], [link('eth0', true, false)], '', false],
  ['no NDP, and IPv6 addresses', [V4, V6, ALL], [link('eth0', true, false)], '*/6', false],
  ['no interface can answer', [V4, V6, ALL, on(['eth1'])], [link('eth1', false, false)], '*', true],
  [
    'one has just come back',
    [V4, on(['eth1'])],
    [{ ...link('eth1', false, false), isUnsteady: true }],
    '*/4~',
    false,
  ],
  ['no layer 2', [V4, V6], [], '', false],
] as [string, Given[], L2Link[], string, boolean][]) {
  test(`interfaces that cannot answer: ${name}`, () => {
    const { pools } = world([...given, ...NODES.map((one) => node(one))]).config
    const unable = unableLinksOf(pools, 'n1', links)
    assert.deepEqual([printUnableLinks(unable), isMute(pools, 'n1', links)], [expected, muteness])
  })
}

test('the text for the metadata is bounded, ordered, and read back as it was', () => {
  const names = Array.from({ length: 200 }, (_, at) => `eth${at}`)
  const unable = new Set(['a b/4', 'x,y/4', ...names.map((name) => `${name}/6`)])
  const text = printUnableLinks(unable)
  assert.ok(text.length <= 400 && text.length > 380, `${text.length}`)
  assert.equal(printUnableLinks(new Set([...unable].reverse())), text)
  assert.equal(printUnableLinks(parseUnableLinks(text)), text)
  assert.deepEqual([...parseUnableLinks('*,eth1/6')], ['*/4', '*/6', 'eth1/6'])
  const returned = new Set(['*/4~', 'eth0/4', 'eth1/4~', 'eth1/6~'])
  assert.equal(printUnableLinks(returned), 'eth0/4,*/4~,eth1~')
  assert.deepEqual(parseUnableLinks('eth0/4,*/4~,eth1~'), returned)
})

/** The decisions of all nodes about a Service, with endpoints on all nodes. */
function decide(
  given: readonly Given[],
  unable: Readonly<Record<string, string>>,
  { ip = '192.0.2.4', spec = {} } = {},
): L2Decision[] {
  const endpoints = NODES.map((nodeName, at) => ({ nodeName, addresses: [`10.1.0.${at + 1}`] }))
  const web = service('web', spec, { ips: [ip] })
  const nodes = NODES.map((one) => node(one))
  const base = world([V4, V6, ...given, ...nodes, web, slice('web', endpoints)])
  const told = Object.entries(unable).map(([name, text]) => [name, parseUnableLinks(text)] as const)
  const shared = { ...base, ...PLAN_FLAGS, members: new Set(NODES), unable: new Map(told) }
  return NODES.map((name) => {
    const isDead = ['eth1', '*'].includes(unable[name] ?? '')
    const links = [link('eth0'), { ...link('eth1'), ...(isDead && NO_CARRIER) }]
    return l2DecisionOf({ ...shared, node: name, hostname: name, links }, web)
  })
}

const textOf = (one: L2Decision): string =>
  one.announce
    ? ['yes', one.insteadOf && `instead of ${one.insteadOf}`].filter(Boolean).join(' ')
    : [one.because, one.owner, one.detail].filter(Boolean).join(' ')

// The hash elects n3 for 192.0.2.4, then n2.
for (const [name, given, unable, expected, more] of [
  ['all can answer', [on(['eth1'])], {}, ['otherOwner n3', 'otherOwner n3', 'yes']],
  [
    'the card of the owner has no carrier',
    [on(['eth1'])],
    { n3: 'eth1' },
    ['otherOwner n2', 'yes instead of n3', 'interfaceDown n2 eth1: it has no carrier'],
  ],
  [
    'another card of the owner has no carrier',
    [on(['eth1'])],
    { n3: 'eth0' },
    ['otherOwner n3', 'otherOwner n3', 'yes'],
  ],
  [
    'one of two cards is enough',
    [on(['eth0', 'eth1'])],
    { n3: 'eth1' },
    ['otherOwner n3', 'otherOwner n3', 'yes'],
  ],
  [
    'only the other IP family is concerned',
    [on(['eth1'])],
    { n3: 'eth1/6' },
    ['otherOwner n3', 'otherOwner n3', 'yes'],
  ],
  [
    'no card at all',
    [ALL],
    { n3: '*' },
    [
      'otherOwner n2',
      'yes instead of n3',
      'interfaceDown n2 eth0: it was down until now, eth1: it has no carrier',
    ],
  ],
  [
    'cards that have just come back win only where no other can answer',
    [on(['eth1'])],
    { n1: 'eth1~', n2: 'eth1~', n3: 'eth1' },
    ['otherOwner n2', 'yes instead of n3', 'interfaceDown n2 eth1: it has no carrier'],
  ],
  [
    'no node can answer: the hash elects one, and all say so',
    [on(['eth1'])],
    { n1: 'eth1', n2: '*', n3: 'eth1' },
    Array(3).fill('noWorkingInterface n3 eth1: it has no carrier'),
  ],
  [
    'a preferred node that cannot answer loses',
    [on(['eth1'], { preferredNodeSelectors: [{ weight: 1, preference: hostname('n1') }] })],
    { n1: 'eth1' },
    ['interfaceDown n3 eth1: it has no carrier', 'otherOwner n3', 'yes instead of n1'],
  ],
  [
    'Local: only the nodes with endpoints count',
    [on(['eth1'])],
    { n3: 'eth1' },
    ['otherOwner n2', 'yes instead of n3', 'interfaceDown n2 eth1: it has no carrier'],
    { spec: { externalTrafficPolicy: 'Local' } },
  ],
] as [string, Given[], Record<string, string>, string[], object?][]) {
  test(`an election with interfaces that cannot answer: ${name}`, () => {
    assert.deepEqual(decide(given, unable, more).map(textOf), expected)
  })
}

test('all nodes elect the same node, and one that can answer if there is any', async () => {
  const interfaces = fc.subarray(['eth0', 'eth1', 'eth2'])
  const words = fc.subarray(['*/4', '*/6', 'eth0', 'eth1', 'eth1/4', 'eth2/6'])
  const selected = fc.subarray(NODES, { minLength: 1 })
  const ads = fc.array(fc.record({ interfaces, selected }), { minLength: 1, maxLength: 3 })
  const situation = fc.record({
    ads,
    unable: fc.record({ n1: words, n2: words, n3: words }),
    last: fc.integer({ min: 1, max: 250 }),
    isV6: fc.boolean(),
  })
  await fc.assert(
    fc.property(situation, ({ ads: drawn, unable, last, isV6 }) => {
      const given = drawn.map((ad, at) =>
        l2Ad(`a${at}`, { interfaces: ad.interfaces, nodeSelectors: ad.selected.map(hostname) }),
      )
      const told = Object.fromEntries(Object.entries(unable).map(([of, list]) => [of, list.join()]))
      const ip = isV6 ? `fd00:1::${last}` : `192.0.2.${last}`
      const decisions = decide(given, told, { ip })
      const owners = decisions.map((one, at) => (one.announce ? NODES[at] : one.owner))
      assert.equal(new Set(owners).size, 1, `${owners}`)
      const canAnswer = (name: string) => {
        const off = parseUnableLinks(told[name]!)
        const isOff = (of: string) => off.has(`${of}/${isV6 ? 6 : 4}`)
        const mine = drawn.filter((ad) => ad.selected.includes(name))
        const listed = mine.flatMap((ad) => ad.interfaces)
        const isAny = mine.some((ad) => ad.interfaces.length === 0)
        return mine.length > 0 && !isOff('*') && (isAny || listed.some((of) => !isOff(of)))
      }
      const able = NODES.filter(canAnswer)
      if (able.length > 0) assert.ok(able.includes(owners[0]!), `${owners[0]} is among ${able}`)
    }),
    { numRuns: 300 },
  )
})

test('the text for the metadata marks a returned interface, and leaves out a name that would change its meaning', () => {
  assert.equal(printUnableLinks(new Set(['a,b/4', 'eth1/4~', 'eth1/6~', 'eth2/6'])), 'eth2/6,eth1~')
})

test('a status names the interfaces that answer, unless a node has one for each Pod', () => {
  const some = [
    link('arp', true, false),
    link('ndp', false),
    { ...link('back', false, false), isUnsteady: true } as const,
  ]
  assert.deepEqual(answeringLinks([...some, link('dead', false, false)]), some)
  const many = Array.from({ length: 33 }, (_, at) => link(`veth${at}`))
  assert.deepEqual([answeringLinks(many.slice(1))?.length, answeringLinks(many)], [32, undefined])
})
