import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseBirdRoutes, parseBirdSessions, pathsOf } from './router-state.ts'

test('paths of FRR: the global next hop, communities, and multipath', () => {
  const global = { ip: '2001:db8:2::11', scope: 'global' }
  const local = { ip: 'fe80::b4:aff:fea0:d228', scope: 'link-local' }
  const path = {
    aspath: { string: '64513 64514' },
    nexthops: [local, global],
    metric: 0,
    bestpath: { overall: true },
    community: { list: ['64512:100'] },
    largeCommunity: { list: ['64512:1:100'] },
  }
  const plain = { aspath: { string: '' }, nexthops: [{ ip: '192.0.2.11' }], locPrf: 150 }
  assert.deepEqual(
    pathsOf('2001:db8:64::/128', { paths: [path, { ...plain, multipath: true }, plain] }),
    [
      {
        prefix: '2001:db8:64::/128',
        nextHop: '2001:db8:2::11',
        best: true,
        med: 0,
        asPath: [64513, 64514],
        communities: ['64512:100'],
        largeCommunities: ['64512:1:100'],
      },
      ...[true, false].map((best) => ({
        prefix: '2001:db8:64::/128',
        nextHop: '192.0.2.11',
        best,
        localPref: 150,
        asPath: [],
        communities: [],
        largeCommunities: [],
      })),
    ],
  )
})

test('a withdrawn prefix has no paths', () => assert.deepEqual(pathsOf('192.0.2.0/24', {}), []))

// Output of BIRD 2.0.12.
const ROUTES = `BIRD 2.0.12 ready.
Table master6:
2001:db8:64::/128    unicast [n1_v6 01:59:06.487] * (100) [AS64513i]
\tvia 2001:db8:2::11 on eth0
\tType: BGP univ
\tBGP.origin: IGP
\tBGP.as_path: 64513
\tBGP.next_hop: 2001:db8:2::11 fe80::b4:aff:fea0:d228
\tBGP.med: 0
\tBGP.local_pref: 100
\tBGP.community: (64512,100) (64512,200)
\tBGP.large_community: (64512, 1, 100)
                     unicast [n2_v6 01:59:06.485] (100) [AS64513i]
\tvia 2001:db8:2::12 on eth0
\tType: BGP univ
\tBGP.origin: IGP
\tBGP.as_path: 64513 64513
\tBGP.next_hop: 2001:db8:2::12 fe80::44:4ff:fed8:e780
\tBGP.local_pref: 100
192.0.2.0/24         unicast [direct1 01:59:02.810] * (240)
\tdev eth0
\tType: device univ
`

test('paths of BIRD: attributes, several paths of a prefix, and only BGP routes', () => {
  assert.deepEqual(parseBirdRoutes(ROUTES), [
    {
      prefix: '2001:db8:64::/128',
      nextHop: '2001:db8:2::11',
      best: true,
      asPath: [64513],
      med: 0,
      localPref: 100,
      communities: ['64512:100', '64512:200'],
      largeCommunities: ['64512:1:100'],
    },
    {
      prefix: '2001:db8:64::/128',
      nextHop: '2001:db8:2::12',
      best: false,
      asPath: [64513, 64513],
      localPref: 100,
      communities: [],
      largeCommunities: [],
    },
  ])
})

const PROTOCOLS = `BIRD 2.0.12 ready.
Name       Proto      Table      State  Since         Info
device1    Device     ---        up     01:59:02.810

n1_v6      BGP        ---        up     01:59:02.810  Established
  BGP state:          Established
    Neighbor address: 2001:db8:2::11
    Neighbor AS:      64513

n2_v4      BGP        ---        start  01:59:02.810  Passive
  BGP state:          Passive
    Neighbor address: 192.0.2.12
    Neighbor AS:      64513
`
const BFD = `BIRD 2.0.12 ready.
bfd1:
IP address                Interface  State      Since         Interval  Timeout
192.0.2.12                eth0       Down       01:59:04.185    0.300    0.900
2001:db8:2::11            eth0       Up         01:59:04.090    0.300    0.900
`

test('sessions of BIRD: BGP and BFD joined by the address', () => {
  assert.deepEqual(parseBirdSessions(PROTOCOLS, BFD), [
    { peer: '2001:db8:2::11', established: true, bfdUp: true },
    { peer: '192.0.2.12', established: false, bfdUp: false },
  ])
  assert.deepEqual(
    parseBirdSessions(PROTOCOLS, 'BIRD 2.0.12 ready.\n').map(({ bfdUp }) => bfdUp),
    [false, false],
  )
})
