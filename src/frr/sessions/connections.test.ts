import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseConnections } from './connections.ts'

const ROUTERS = [
  { peer: '192.0.2.1', port: 179 },
  { peer: '2001:db8::1', port: 1179 },
]
const MAPPED = '0000000000000000FFFF0000'
const SUBNET = 'B80D01200000000000000000'

for (const [title, ends, user, expected] of [
  ['FRR', '0B0200C0:96C4 010200C0:00B3 01', 106, ['frr 192.0.2.11']],
  ['another user', '0B0200C0:96C4 010200C0:00B3 01', 0, ['other 192.0.2.11']],
  ['a closed one', '0B0200C0:96C4 010200C0:00B3 06', 0, ['closed 192.0.2.11']],
  [
    'one that the router opened',
    `${MAPPED}0B0200C0:00B3 ${MAPPED}010200C0:AF04 01`,
    0,
    ['other 192.0.2.11'],
  ],
  ['IPv6', `${SUBNET}11000000:96C4 ${SUBNET}01000000:049B 01`, 0, ['other 2001:db8::11']],
  ['another port of the router', '0B0200C0:96C4 010200C0:0016 01', 0, []],
  ['another machine', '0B0200C0:96C4 020200C0:00B3 01', 0, []],
  ['a listener', '00000000:00B3 00000000:0000 0A', 0, []],
] as const) {
  test(`connections with routers: ${title}`, () => {
    const row = `   2: ${ends} 00000000:00000000 00:00000000 00000000   ${user}        0 6844472 1\n`
    const found = parseConnections(row, ROUTERS, 106).map(({ owner, local }) => `${owner} ${local}`)
    assert.deepEqual(found, expected)
  })
}
