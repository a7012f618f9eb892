import assert from 'node:assert/strict'
import { test } from 'node:test'
import { observeClasses, observePrefixes } from './running-config.ts'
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
