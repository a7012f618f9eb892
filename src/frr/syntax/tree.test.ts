import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { config } from '../../../test/support/frr/arbitrary-config.ts'
import {
  equalTrees,
  isEmptyTree,
  mergeTrees,
  ownedBy,
  parseTree,
  renderTree,
  subtractTree,
} from './tree.ts'

const sameAs = (a: string, b: string): void => {
  assert.equal(renderTree(parseTree(a)), renderTree(parseTree(b)))
}
const inside = (opener: string, lines: string): string => `${opener}\n${lines.replace(/^/gm, ' ')}`
const inRouter = (lines: string): string => `${inside('router bgp 64512', lines)}\n`
const inFamily = (lines: string): string => inRouter(inside('address-family ipv4 unicast', lines))
const inMap = (lines: string): string => `${inside('route-map m permit 10', lines)}\n`
const inProfile = (lines: string): string => `${inside('bfd', inside('profile p', lines))}\n`

for (const [name, written, printed] of [
  ['multihop', inRouter('neighbor a ebgp-multihop 255'), inRouter('neighbor a ebgp-multihop')],
  ['IPv6 in another form', inFamily('network ::102:304/128'), inFamily('network ::1.2.3.4/128')],
  [
    'an unnumbered neighbor of FRR 10.4.1 to 10.6.1',
    inRouter('neighbor eth1 interface remote-as 64513'),
    inRouter('neighbor eth1 interface remote-as 64513\nno neighbor eth1 capability link-local'),
  ],
  [
    'communities by number',
    inMap('set community 65001:9 no-export 65001:10 additive'),
    inMap('set community 65001:9 65001:10 no-export additive'),
  ],
  [
    'well-known communities by name',
    inMap('set community 65535:666 65535:65281'),
    inMap('set community blackhole no-export'),
  ],
  [
    'large communities as a set',
    inMap('set large-community 3:2:10 3:2:9 3:2:9'),
    inMap('set large-community 3:2:9 3:2:10'),
  ],
  [
    'BFD defaults',
    inProfile(
      'receive-interval 300\ntransmit-interval 300\ndetect-multiplier 3\nminimum-ttl 254\necho receive-interval 50',
    ),
    inProfile(''),
  ],
  ['an empty bfd context', 'bfd\n!\nexit\n', ''],
  [
    'a keepalive time of more than a third of the hold time',
    inRouter('neighbor a timers 15 30'),
    inRouter('neighbor a timers 10 30'),
  ],
  ['a router ID that FRR chooses', inRouter('bgp router-id 0.0.0.0'), inRouter('')],
  [
    'the community 0:0, which FRR 8.4 calls internet',
    inMap('set community 1:1 0:0 additive'),
    inMap('set community internet 1:1 additive'),
  ],
] as const) {
  test(`as FRR prints it: ${name}`, () => sameAs(written, printed))
}

for (const [name, text, expected] of [
  [
    'a context opened twice merges',
    `${inRouter('neighbor a remote-as 1')}${inMap('set tag 1')}${inRouter('neighbor b remote-as 2')}`,
    `${inRouter('neighbor a remote-as 1\nneighbor b remote-as 2')}${inMap('set tag 1')}`,
  ],
  [
    'another action keeps the lines of the entry',
    'route-map m permit 10\n set tag 1\nroute-map m deny 10',
    'route-map m deny 10\n set tag 1',
  ],
  [
    'a context that Ferrule does not write is left out, with or without lines',
    inFamily('vni 100\n rd 1:1\nexit-vni\nvni 200\nexit-vni\nnetwork 1.0.0.0/8'),
    inFamily('network 1.0.0.0/8'),
  ],
] as const) {
  test(`reading a configuration: ${name}`, () => sameAs(text, expected))
}

for (const [name, text] of [
  [
    'settings of a session',
    inRouter(
      'neighbor a timers 3 9\nneighbor a timers connect 5\nneighbor a timers delayopen 5\nneighbor a bfd\nneighbor a bfd profile p\nneighbor a bfd strict\nneighbor a bfd check-control-plane-failure\nneighbor a path-attribute discard 1\nneighbor a path-attribute treat-as-withdraw 2',
    ),
  ],
  [
    'large communities that begin like well-known ones',
    inMap('set large-community 65535:666:1 65535:666:2'),
  ],
  [
    'ways to match a next hop',
    inMap(
      'match ip next-hop l\nmatch ip next-hop prefix-list l\nmatch ip next-hop address 10.0.0.1\nmatch ip next-hop type blackhole',
    ),
  ],
  [
    'a profile, and a BFD peer that uses it',
    inside(
      'bfd',
      'profile p\n detect-multiplier 5\npeer 10.0.0.1\n profile p\n detect-multiplier 7',
    ),
  ],
  ['two lines that differ only in a number', inRouter('bgp oddity 1\nbgp oddity 2')],
  [
    'route-maps of a VPN',
    inFamily('route-map vpn import m\nroute-map vpn export m\nnetwork 10.0.0.0/8'),
  ],
] as const) {
  test(`every line stays: ${name}`, () => {
    const kept = renderTree(parseTree(text))
      .split('\n')
      .map((line) => line.trim())
    for (const line of text.trim().split('\n')) assert.ok(kept.includes(line.trim()), line)
  })
}

test('a password is not lower-cased', () => {
  assert.match(renderTree(parseTree(inRouter('neighbor a password FD00::1'))), /password FD00::1/)
})

test('the output of bgpd 8.4.4 equals the configuration it was given', () => {
  const printed = `frr version 8.4.4
frr defaults traditional
!
hostname foo
debug bgp updates in
!
bgp route-map delay-timer 0
router bgp 64512
 no bgp ebgp-requires-policy
 coalesce-time 10
 neighbor 10.0.0.2 remote-as 64513
 neighbor 10.0.0.2 ebgp-multihop 255
 !
 address-family ipv4 unicast
  network 198.19.0.1/32 route-map svc-7
  neighbor 10.0.0.2 activate
 exit-address-family
!
exit
!
route-map svc-7 permit 1
 set tag 7
exit
!
`
  const written = `hostname other
log stdout informational
ip nht resolve-via-default
bgp route-map delay-timer 0
route-map svc-7 permit 1
 set tag 7
router bgp 64512
 no bgp ebgp-requires-policy
 coalesce-time 10
 neighbor 10.0.0.2 remote-as 64513
 neighbor 10.0.0.2 ebgp-multihop 255
 address-family ipv4 unicast
  neighbor 10.0.0.2 activate
  network 198.19.0.1/32 route-map svc-7
`
  const [a, b] = [printed, written].map((text) => ownedBy('bgpd', parseTree(text)))
  assert.ok(equalTrees(a!, b!), `${renderTree(a!)}\n${renderTree(b!)}`)
})

test('each daemon owns its part, and no daemon owns lines that FRR reads at its start', () => {
  const tree = parseTree(
    `log stdout\nip nht resolve-via-default\n${inMap('set tag 1')}${inProfile('')}`,
  )
  assert.equal(renderTree(ownedBy('bgpd', tree)), renderTree(parseTree(inMap('set tag 1'))))
  assert.equal(renderTree(ownedBy('bfdd', tree)), renderTree(parseTree(inProfile(''))))
})

test('a rendered tree parses to an equal tree', async () => {
  await fc.assert(
    fc.property(config({ vrfs: ['red'], asns: [64512] }), (text) => {
      const tree = parseTree(text)
      assert.ok(equalTrees(parseTree(renderTree(tree)), tree))
    }),
    { numRuns: 100 },
  )
})

test('any text parses, and its rendering is stable', async () => {
  const word = fc.constantFrom(
    ...['router', 'bgp', '1', 'no', 'neighbor', 'a', 'exit', 'end', 'bfd', 'profile', 'route-map'],
    ...[
      'permit',
      'match',
      'network',
      '1.0.0.0/8',
      '!',
      'address-family',
      'ipv4',
      'ip',
      'prefix-list',
    ],
  )
  const line = fc.array(word, { maxLength: 5 }).map((words) => words.join(' '))
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 20 }), (lines) => {
      const once = renderTree(parseTree(lines.join('\n')))
      assert.equal(renderTree(parseTree(once)), once)
    }),
    { numRuns: 300 },
  )
})

test('a tree minus itself is empty, and merging the difference restores it', async () => {
  const trees = config({ vrfs: ['red'], asns: [64512] }).map(parseTree)
  await fc.assert(
    fc.property(trees, trees, (a, b) => {
      assert.ok(isEmptyTree(subtractTree(a, a)))
      assert.ok(equalTrees(mergeTrees(b, subtractTree(a, b)), mergeTrees(b, a)))
    }),
    { numRuns: 100 },
  )
})

test('the effects of raw text replace and remove lines, but never the AS number', () => {
  const path = ['router bgp 64512']
  const added = [
    { path, line: 'neighbor a timers 1 3' },
    { path: ['router bgp 64999'], line: 'bgp always-compare-med' },
  ]
  const own = inRouter('neighbor a timers 10 30\nneighbor a bfd')
  const tree = parseTree(own, { added, removed: [{ path, line: 'neighbor a bfd' }] })
  assert.ok(equalTrees(tree, parseTree(inRouter('neighbor a timers 1 3'))), renderTree(tree))
})
