import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../net/address.ts'
import { CIRCLE_MAX, type HandoverNode, planCircles } from './circles.ts'
import { groupsWith, parseOffer, printOffer } from './offer.ts'
import { findHandoverLink } from './own-link.ts'

const TEN = groupsWith([10])
const node = (host: number, more: Partial<HandoverNode> = {}): HandoverNode => ({
  name: `n${host}`,
  address: address(`10.0.0.${host}`),
  mac: '02:00:00:00:00:01',
  second: undefined,
  known: TEN,
  changed: 0n,
  state: 'present',
  ...more,
})
const circlesOf = (nodes: HandoverNode[]) =>
  planCircles(nodes, 'n2').circles.map(({ groups, size, next, absent }) =>
    [`${groups}: ${size} nodes, to ${next.text}`, ...absent.map(({ text }) => text)].join(
      ', then ',
    ),
  )

const changed = TEN
for (const [what, nodes, circles] of [
  ['without a change', [node(1), node(2), node(3)], []],
  [
    'after a change of any node',
    [node(3), node(2), node(1, { changed })],
    ['10: 3 nodes, to 10.0.0.3'],
  ],
  ['at the end of the order', [node(1), node(2, { changed })], ['10: 2 nodes, to 10.0.0.1']],
  ['alone', [node(2, { changed }), node(3, { known: 1n })], []],
  ['for an address of other nodes', [node(1, { changed }), node(2, { known: 1n }), node(3)], []],
  ['after a death', [node(1), node(2), node(3, { state: 'dead' })], ['10: 2 nodes, to 10.0.0.1']],
  [
    'while a speaker restarts',
    [node(1), node(2), node(3, { state: 'absent' })],
    ['10: 2 nodes, to 10.0.0.1, then 10.0.0.3'],
  ],
  [
    'with IPv6 on two nodes',
    [
      node(1, { second: address('fe80::1') }),
      node(2, { changed, second: address('fe80::2') }),
      node(3),
    ],
    ['10: 3 nodes, to 10.0.0.3', '10: 2 nodes, to fe80::1'],
  ],
] as [string, HandoverNode[], string[]][]) {
  test(`the circles of a node ${what}`, () => assert.deepEqual(circlesOf(nodes), circles))
}

test('too many nodes form no circle, and the plan names the group', () => {
  const nodes = Array.from({ length: CIRCLE_MAX + 1 }, (_, at) => node(at + 1, { changed }))
  assert.deepEqual(planCircles(nodes, 'n2'), { circles: [], crowded: [10] })
  assert.equal(planCircles(nodes.slice(0, -1), 'n2').circles[0]?.size, CIRCLE_MAX)
})

test('an offer survives the gossip, and other texts are none', () => {
  const offer = {
    mac: '02:00:00:00:00:01',
    second: address('fe80::1'),
    known: groupsWith([0, 255]),
    changed: 0n,
  }
  const text = printOffer(offer)
  assert.deepEqual([parseOffer(text), parseOffer(`${text}|later`)], [offer, offer])
  for (const wrong of ['', text.slice(0, -1), text.replace('02', '"}')])
    assert.equal(parseOffer(wrong), undefined)
})

test('the link is the Ethernet interface with the address of the gossip', () => {
  const row = (cidr: string, mac = '02:00:00:00:00:01') => ({
    address: cidr.split('/')[0]!,
    cidr,
    mac,
  })
  const interfaces = {
    lo: [row('10.9.9.9/32', '00:00:00:00:00:00')],
    eth0: [row('fe80::1/64'), row('2001:db8::1/64')],
    'eth0:1': [row('10.0.0.1/24')],
    'a"b': [row('10.1.0.1/24')],
  }
  const link = findHandoverLink(interfaces, address('10.0.0.1'))
  assert.deepEqual(typeof link === 'object' && [link.name, link.subnet.text, link.second?.text], [
    'eth0',
    '10.0.0.0/24',
    'fe80::1',
  ])
  assert.match(String(findHandoverLink(interfaces, address('10.9.9.9'))), /no working Ethernet/)
  assert.match(String(findHandoverLink(interfaces, address('10.1.0.1'))), /cannot name/)
})
