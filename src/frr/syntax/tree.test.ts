import assert from 'node:assert/strict'
import { test } from 'node:test'
import fc from 'fast-check'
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
const inRouter = (lines: string): string => `router bgp 64512\n${lines}\n`
const inFamily = (lines: string): string => inRouter(`address-family ipv4 unicast\n${lines}`)
const inMap = (lines: string): string => `route-map m permit 10\n${lines}\n`
const inProfile = (lines: string): string => `bfd\nprofile p\n${lines}\n`

for (const [name, written, printed] of [
  [
    'multihop',
    inRouter('neighbor 10.0.0.2 ebgp-multihop'),
    inRouter('neighbor 10.0.0.2 ebgp-multihop 255'),
  ],
  ['the standard port', inRouter('neighbor 10.0.0.2 port 179'), inRouter('')],
  [
    'IPv6 in long form',
    inRouter('neighbor FD00:0:0::2 remote-as 1'),
    inRouter('neighbor fd00::2 remote-as 1'),
  ],
  [
    'a profile implies bfd',
    inRouter('neighbor a bfd profile p'),
    inRouter('neighbor a bfd\nneighbor a bfd profile p'),
  ],
  [
    'a positive default',
    inRouter('no bgp default ipv4-unicast\nbgp default ipv4-unicast'),
    inRouter(''),
  ],
  ['the default VRF', 'router bgp 64512 vrf default\n', 'router bgp 64512\n'],
  ['host bits of a network', inFamily('network 198.19.0.9/24'), inFamily('network 198.19.0.0/24')],
  ['IPv6 networks', inFamily('network FD01:0::1/64'), inFamily('network fd01::/64')],
  [
    'an unnumbered neighbor of FRR 10.4.1 to 10.6.1',
    inRouter('neighbor eth1 interface remote-as 64513'),
    inRouter('neighbor eth1 interface remote-as 64513\nno neighbor eth1 capability link-local'),
  ],
  ['all communities are sent', inFamily('neighbor a send-community all'), inFamily('')],
  [
    'the family without its subfamily',
    inRouter('address-family ipv4\nnetwork 1.0.0.0/8'),
    inFamily('network 1.0.0.0/8'),
  ],
  [
    'a network right under the router',
    inRouter('network 1.0.0.0/8\ncoalesce-time 10'),
    inRouter('coalesce-time 10\naddress-family ipv4 unicast\nnetwork 1.0.0.0/8'),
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
  ['the later of two values', inMap('match tag 1\nmatch tag 2'), inMap('match tag 2')],
  [
    'BFD defaults',
    inProfile(
      'receive-interval 300\ntransmit-interval 300\ndetect-multiplier 3\nminimum-ttl 254\necho receive-interval 50',
    ),
    inProfile(''),
  ],
  ['BFD switches that are off', inProfile('no echo-mode\nno passive-mode'), inProfile('')],
  [
    'list entries without numbers',
    'ip prefix-list l permit any\nip prefix-list l deny 10.1.2.3/8\nip prefix-list l permit any',
    'ip prefix-list l seq 5 permit any\nip prefix-list l seq 10 deny 10.0.0.0/8',
  ],
  ['an empty bfd context', 'bfd\n!\nexit\n', ''],
  [
    'a keepalive time of more than a third of the hold time',
    inRouter('neighbor a timers 15 30\ntimers bgp 7 7'),
    inRouter('neighbor a timers 10 30\ntimers bgp 2 7'),
  ],
  ['a router ID that FRR chooses', inRouter('bgp router-id 0.0.0.0'), inRouter('')],
  [
    'the community 0:0, which FRR 8.4 calls internet',
    inMap('set community 1:1 0:0 additive'),
    inMap('set community internet 1:1 additive'),
  ],
  [
    'a cluster ID as a number, and both spellings of the connected check',
    inRouter('bgp cluster-id 258\nneighbor a enforce-multihop'),
    inRouter('bgp cluster-id 0.0.1.2\nneighbor a disable-connected-check'),
  ],
  [
    'networks with masks, and without',
    inFamily(
      'network 10.1.2.0 mask 255.255.254.0 route-map m\nnetwork 172.16.0.0\nnetwork 0.0.0.0\naggregate-address 10.1.0.0 255.255.0.0 summary-only',
    ),
    inFamily(
      'network 10.1.2.0/23 route-map m\nnetwork 172.16.0.0/16\nnetwork 0.0.0.0/0\naggregate-address 10.1.0.0/16 summary-only',
    ),
  ],
  [
    'options in any order',
    inFamily(
      'redistribute connected route-map m metric 5\naggregate-address 10.0.0.0/8 origin igp route-map m as-set\nneighbor a attribute-unchanged med as-path',
    ),
    inFamily(
      'redistribute connected metric 5 route-map m\naggregate-address 10.0.0.0/8 as-set route-map m origin igp\nneighbor a attribute-unchanged as-path med',
    ),
  ],
  [
    'abbreviated words',
    'router bgp 1\nneigh a remote-as 1\nneigh a shut\nno neigh a capa fqdn\naddr ipv6 uni\nneigh a act\nnetw fd00::/8\nexit\ncoal 10\nexit\nroute-m m permit 10\nmat tag 1',
    'router bgp 1\nneighbor a remote-as 1\nneighbor a shutdown\nno neighbor a capability fqdn\ncoalesce-time 10\naddress-family ipv6 unicast\nneighbor a activate\nnetwork fd00::/8\nexit\nexit\nroute-map m permit 10\nmatch tag 1',
  ],
  [
    'community lists',
    'bgp community-list 7 permit 2:1 65535:65281 1:2\nbgp large-community-list standard l permit 1:2:30 1:2:3',
    'bgp community-list 7 seq 5 permit 1:2 2:1 no-export\nbgp large-community-list standard l seq 5 permit 1:2:3 1:2:30',
  ],
  [
    'a setting that FRR 10.7 shows beside another one',
    inRouter('bgp deterministic-med\nuse-underlays-nexthop-weight'),
    inRouter('bgp deterministic-med'),
  ],
  ['another word for goto', inMap('continue 20'), inMap('on-match goto 20')],
  [
    'the lines that other vendors begin with',
    inRouter('no synchronization\nno auto-summary'),
    inRouter(''),
  ],
  [
    'what belongs to an address family',
    inRouter('bgp dampening\ndistance bgp 20 200 100'),
    inFamily('bgp dampening\ndistance bgp 20 200 100'),
  ],
  [
    'control plane failures imply bfd',
    inRouter('neighbor a bfd check-control-plane-failure'),
    inRouter('neighbor a bfd\nneighbor a bfd check-control-plane-failure'),
  ],
  ['a delay timer at its default', 'bgp route-map delay-timer 5', ''],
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
    'route-map m permit 10\nset tag 1\nroute-map m deny 10',
    'route-map m deny 10\nset tag 1',
  ],
  [
    'a no removes the line before it',
    inFamily('neighbor a activate\nno neighbor a activate'),
    inFamily(''),
  ],
  [
    'a no alone is a setting',
    inRouter('no bgp network import-check'),
    inRouter('no bgp network import-check'),
  ],
  [
    'removing a neighbor removes all its lines',
    `${inRouter('neighbor a remote-as 1\nneighbor a port 1\naddress-family ipv4\nneighbor a activate')}${inRouter('no neighbor a')}`,
    inFamily(''),
  ],
  ['a route-map entry is removed', `${inMap('set tag 1')}no route-map m permit 10\n`, ''],
  [
    'a session line inside a family belongs to the router',
    inFamily('network 1.0.0.0/8\nneighbor a description x'),
    inRouter('neighbor a description x\naddress-family ipv4 unicast\nnetwork 1.0.0.0/8'),
  ],
  [
    'exit leaves one level, end all',
    `${inFamily('network 1.0.0.0/8\nexit\ncoalesce-time 1\nend')}log stdout`,
    `log stdout\n${inRouter('coalesce-time 1\naddress-family ipv4 unicast\nnetwork 1.0.0.0/8')}`,
  ],
  [
    'a password that looks like an address is left alone',
    inRouter('neighbor a password FD00::1'),
    inRouter('neighbor a password FD00::1'),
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
    'bfd\nprofile p\ndetect-multiplier 5\npeer 10.0.0.1\nprofile p\ndetect-multiplier 7\n',
  ],
  [
    'route-maps of a VPN',
    inFamily('route-map vpn import m\nroute-map vpn export m\nnetwork 10.0.0.0/8'),
  ],
] as const) {
  test(`every line stays: ${name}`, () => {
    const kept = renderTree(parseTree(text))
      .split('\n')
      .map((line) => line.trim())
    for (const line of text.trim().split('\n')) assert.ok(kept.includes(line), line)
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
 neighbor 10.0.0.2 port 179
 neighbor 10.0.0.2 ebgp-multihop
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

test('a rendered tree parses to an equal tree', () => {
  fc.assert(
    fc.property(config({ vrfs: ['red'], asns: [64512] }), (text) => {
      const tree = parseTree(text)
      assert.ok(equalTrees(parseTree(renderTree(tree)), tree))
    }),
    { numRuns: 100 },
  )
})

test('any text parses, and its rendering is stable', () => {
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
  fc.assert(
    fc.property(fc.array(line, { maxLength: 20 }), (lines) => {
      const once = renderTree(parseTree(lines.join('\n')))
      assert.equal(renderTree(parseTree(once)), once)
    }),
    { numRuns: 300 },
  )
})

test('a tree minus itself is empty, and merging the difference restores it', () => {
  const trees = config({ vrfs: ['red'], asns: [64512] }).map(parseTree)
  fc.assert(
    fc.property(trees, trees, (a, b) => {
      assert.ok(isEmptyTree(subtractTree(a, a)))
      assert.ok(equalTrees(mergeTrees(b, subtractTree(a, b)), mergeTrees(b, a)))
    }),
    { numRuns: 100 },
  )
})
