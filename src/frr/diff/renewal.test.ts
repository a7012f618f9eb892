import assert from 'node:assert/strict'
import test from 'node:test'
import type { BgpSession } from '../sessions/sessions.ts'
import { parseTree } from '../syntax/tree.ts'
import { endedSessions, planRenewal } from './renewal.ts'

const DOWN: BgpSession = {
  vrf: 'default',
  peer: '10.0.0.1',
  state: 'Active',
  isUp: false,
  established: 1,
  dropped: 1,
  sent: { 4: 0, 6: 0 },
}
const UP = { ...DOWN, state: 'Established', isUp: true }
const RESET = { neighbor: '10.0.0.1', line: 'neighbor 10.0.0.1 passive', why: '' }

for (const [name, before, after, resets, isEnded] of [
  ['a session that has ended', UP, DOWN, [], true],
  ['a session that is back already', UP, { ...UP, established: 2 }, [], true],
  ['a session that has stayed up against the table', UP, UP, [RESET], false],
  ['an edited session that was down', DOWN, DOWN, [RESET], true],
  ['an edited session that has come up meanwhile', DOWN, UP, [RESET], true],
  ['a session that was down, and is not edited', DOWN, DOWN, [], false],
  ['the same address in another VRF is edited', DOWN, DOWN, [{ ...RESET, vrf: 'red' }], false],
  ['a removed neighbor', UP, undefined, [RESET], false],
] as const) {
  test(`${name} is ${isEnded ? '' : 'not '}created again`, () => {
    const ended = endedSessions({ before: [before], after: after ? [after] : [], resets })
    assert.equal(ended.size, Number(isEnded))
  })
}

/** In the order in which FRR prints it. */
const ROUTER = `router bgp 64512
 neighbor 10.0.0.1 remote-as 64513
 neighbor 10.0.0.1 bfd
 neighbor 10.0.0.1 bfd profile fast
 neighbor 10.0.0.1 timers connect 5
 neighbor 10.0.0.1 update-source 10.0.0.9
 neighbor 10.0.0.2 remote-as 64513
 address-family ipv4 unicast
  network 198.18.0.1/32
  neighbor 10.0.0.1 activate
  neighbor 10.0.0.1 route-map a-out out
`

const linesOf = (before: string): string[] =>
  planRenewal(new Set(['default 10.0.0.1']), {
    before: parseTree(before),
    after: parseTree(ROUTER),
  })
    .groups.flatMap(({ steps }) => steps)
    .map(({ line }) => line.replace('neighbor 10.0.0.1', 'N'))

test('a neighbor gets BFD after its source address, its filter before its family, and starts last', () => {
  assert.deepEqual(linesOf(ROUTER), [
    'no N',
    'N remote-as 64513',
    'N update-source 10.0.0.9',
    'N bfd',
    'N bfd profile fast',
    'N route-map a-out out',
    'N activate',
    'N timers connect 5',
  ])
})

test('the neighbors of a router with a new AS number are new already', () => {
  assert.deepEqual(linesOf(ROUTER.replace('64512', '64511')), [])
})

test('a link-local neighbor on another interface is new already', () => {
  const on = (link: string) =>
    parseTree(`router bgp 1\n neighbor fe80::1 remote-as 2\n neighbor fe80::1 interface ${link}`)
  const groupsAfter = (link: string) =>
    planRenewal(new Set(['default fe80::1']), { before: on('eth0'), after: on(link) }).groups
  assert.deepEqual(groupsAfter('eth1'), [])
  assert.notDeepEqual(groupsAfter('eth0'), [])
})
