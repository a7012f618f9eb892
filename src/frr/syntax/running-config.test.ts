import assert from 'node:assert/strict'
import { test } from 'node:test'
import { adoptNumberedClasses, observeClasses, observePrefixes } from './running-config.ts'
import { parseTree } from './tree.ts'

for (const [name, text, classes] of [
  [
    'two classes',
    'route-map svc-1a permit 1\n set tag 7\nroute-map svc-2b permit 1\n set tag 3\n',
    [
      ['1a', 7],
      ['2b', 3],
    ],
  ],
  ['a class map without a tag', 'route-map svc-1a permit 1\n', []],
  ["a user's own route-map", 'route-map mine permit 1\n set tag 3\n', []],
  ['an empty configuration', '', []],
] as const) {
  test(`classes that FRR runs: ${name}`, () =>
    assert.deepEqual([...observeClasses(parseTree(text))], classes))
}

const clause = (tag: number, community: string) =>
  `route-map r1-out permit ${tag}0\n match tag ${tag}\n set community ${community} additive\n`
const classMap = (name: string, tag: number) => `route-map svc-${name} permit 1\n set tag ${tag}\n`

test('a class takes the number of the numbered class that sends neighbors the same attributes', () => {
  const running = parseTree(
    classMap('1', 1) + clause(1, '1:1') + classMap('2', 2) + clause(2, '2:2'),
  )
  const wanted = parseTree(
    classMap('aa', 1) + clause(1, '2:2') + classMap('bb', 2) + clause(2, '3:3'),
  )
  const adopted = adoptNumberedClasses(running, () => wanted)
  // `bb` is new. The numbers 1 and 2 stay in use until FRR no longer has the old classes.
  assert.deepEqual(Object.fromEntries(adopted), { 1: 1, 2: 2, aa: 2 })
})

test('without a numbered class nothing is rendered for comparison', () => {
  const running = parseTree(classMap('aa', 1) + clause(1, '1:1'))
  const adopted = adoptNumberedClasses(running, () => assert.fail('rendered'))
  assert.deepEqual([...adopted], [['aa', 1]])
})

const NETWORKS = `
ip prefix-list network seq 5 permit 10.0.0.0/8
router bgp 64500
 neighbor 192.0.2.1 remote-as 64512
 address-family ipv4 unicast
  network 198.51.100.1/32 route-map svc-1
  neighbor 192.0.2.1 activate
 exit-address-family
 address-family ipv6 unicast
  network 2001:db8::1/128 route-map svc-1
 exit-address-family
router bgp 64500 vrf red
 address-family ipv4 unicast
  network 203.0.113.0/24
 exit-address-family
`

test('prefixes are those of the network lines, in every router and family', () => {
  const expected = new Set(['198.51.100.1/32', '2001:db8::1/128', '203.0.113.0/24'])
  assert.deepEqual(observePrefixes(parseTree(NETWORKS)), expected)
})

test('an unconfigured FRR announces no prefixes', () => {
  assert.deepEqual(observePrefixes(parseTree('hostname n1\n')), new Set())
})
