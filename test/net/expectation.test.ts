// The net tests trust `peers.yaml`, so its parser must reject every word without a meaning.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { casesWithPeers, parsePeers } from './support/expectation.ts'

const PLAIN = `
routers:
  r1:
    asn: 200
    sees: { asn: 100 }
    hears:
      - { prefix: 192.0.2.1/32, nextHop: node4, asPath: [100] }
`

test('absent fields get their defaults', () => {
  const parsed = parsePeers(PLAIN, 'peers.yaml')
  assert.deepEqual(parsed, {
    network: 'one-hop',
    witness: 'receiver',
    routers: {
      r1: {
        asn: 200,
        sees: { asn: 100 },
        announces: ['0.0.0.0/0', '198.51.100.0/24', '::/0', '2001:db8:77::/64'],
        nodeLearns: [],
        hears: [
          {
            prefix: '192.0.2.1/32',
            nextHop: 'node4',
            asPath: [100],
            med: 0,
            communities: [],
            largeCommunities: [],
          },
        ],
      },
    },
  })
})

for (const [name, from, to, complaint] of [
  ['a misspelt field', 'asPath', 'aspath', /aspath/],
  ['an unknown field', 'asn: 100', 'asn: 100, weight: 5', /weight/],
  ['no AS path', ', asPath: [100]', '', /asPath/],
  ['host bits in a prefix', '192.0.2.1/32', '192.0.2.1/24', /not a masked prefix/],
  ['an IPv6 prefix that is not shortened', '192.0.2.1/32', '2001:db8:0::/64', /not a masked/],
  ['a next hop that is no address', 'node4', 'node5', /nextHop/],
  ['an unknown network', 'routers:', 'network: moon\nrouters:', /network/],
  ['an unknown folder of objects', 'routers:', 'with: nothing\nrouters:', /with/],
  ['half a community', '[100]', "[100], communities: ['1']", /communities/],
  [
    'a large community in the list of standard ones',
    '[100]',
    "[100], communities: ['1:2:3']",
    /communities/,
  ],
  [
    'a field that only BIRD can check',
    'asn: 100',
    'asn: 100, routerId: 10.0.0.1',
    /"routerId".*bird/,
  ],
  ['a session without a list of routes', 'hears:', 'listens:', /hears/],
] as const) {
  test(`rejected: ${name}`, () => {
    const text = PLAIN.replace(from, to)
    assert.notEqual(text, PLAIN)
    assert.throws(() => parsePeers(text, 'peers.yaml'), complaint)
  })
}

test('the cases use several networks, and both the receiver and BIRD', () => {
  const cases = casesWithPeers()
  assert.ok(cases.length >= 30, `only ${cases.length} cases have a peers.yaml`)
  for (const key of ['network', 'witness'] as const) {
    assert.ok(new Set(cases.map((one) => one[key])).size > 1, `all cases have the same ${key}`)
  }
})
