import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bgpAd,
  build,
  configObjects,
  type Given,
  l2Ad,
  legacyPool,
  namespace,
  node,
  peer,
  pool,
  rejection,
} from '../../test/support/objects/build.ts'
import { printProblem } from './problem.ts'
import { remarksOn } from './remarks.ts'

const POOL = pool('public', ['192.0.2.0/24'], { labels: { zone: 'a' } })
const TOR = peer('tor-1', { nodeSelectors: [{ matchLabels: { rack: 'a' } }] })
const RACKS = [node('n1', { rack: 'a' }), node('n2', { rack: 'b' })]
const rack = (name: string) => [{ matchLabels: { rack: name } }]
const inNamespaces = (...namespaces: string[]) => ({
  addresses: ['198.51.100.0/24'],
  serviceAllocation: { namespaces },
})

const ROUTER = { address: '10.0.0.1', asn: 64501 }
/** The object that MetalLB's speaker on n1 writes for frr-k8s. */
const OF_METALLB = build('FRRConfiguration', 'metallb-n1', {
  spec: {
    nodeSelector: { matchLabels: { 'kubernetes.io/hostname': 'n1' } },
    bgp: { routers: [{ asn: 64500 }] },
  },
})

const NEIGHBOR = {
  address: '192.0.2.1',
  asn: 64501,
  addressFamilies: ['unicast', 'evpn'],
  allowAsIn: 'origin',
  toAdvertise: {
    allowed: { mode: 'all' },
    withAsPathPrepend: [{ prefixes: ['192.0.2.0/24'], asPathPrepend: 3 }],
  },
}

const withNeighbor = (address: string, rawConfig = '') =>
  build('FRRConfiguration', 'own', {
    spec: {
      bgp: { routers: [{ asn: 64500, neighbors: [{ address, asn: 64501 }] }] },
      raw: { rawConfig },
    },
  })

const remarks = (given: readonly Given[]): string[] =>
  remarksOn(configObjects(given)).map((one) => `${one.severity}: ${printProblem(one)}`)

const CASES: readonly (readonly [string, readonly Given[], readonly string[]])[] = [
  [
    'an advertisement names no pool and no peer',
    [POOL, TOR, l2Ad('all'), bgpAd('bgp', { ipAddressPools: ['publik'], peers: ['tor1'] })],
    [
      'warning: BGPAdvertisement metallb-system/bgp spec.ipAddressPools[0]: there is no pool "publik"; did you mean "public"?',
      'warning: BGPAdvertisement metallb-system/bgp spec.peers[0]: there is no BGPPeer "tor1"; did you mean "tor-1"?',
    ],
  ],
  [
    'no pool is known, so it may be elsewhere',
    [l2Ad('l2', { ipAddressPools: ['public'] })],
    ['note: L2Advertisement metallb-system/l2 spec.ipAddressPools[0]: there is no pool "public"'],
  ],
  [
    'a pool with a mistake exists',
    [rejection('IPAddressPool', 'public', {})[0]!, l2Ad('l2', { ipAddressPools: ['public'] })],
    [],
  ],
  [
    'an advertisement names an AddressPool',
    [
      legacyPool('old', { protocol: 'layer2', addresses: ['198.51.100.0/24'] }),
      l2Ad('l2', { ipAddressPools: ['old'] }),
    ],
    [
      'warning: L2Advertisement metallb-system/l2 spec.ipAddressPools[0]: "old" is an AddressPool, which has its own advertisements; this one does not apply to it',
    ],
  ],
  [
    'selectors match nothing',
    [
      POOL,
      ...RACKS,
      peer('far', { nodeSelectors: rack('C') }),
      l2Ad('all', { nodeSelectors: [{ matchLabels: { Rack: 'a' } }] }),
      l2Ad('zone', { ipAddressPoolSelectors: [{ matchLabels: { zone: 'A' } }] }),
    ],
    [
      'warning: BGPPeer metallb-system/far spec.nodeSelectors[0]: no Node has the labels rack=C',
      'warning: L2Advertisement metallb-system/all spec.nodeSelectors[0]: no Node has the labels Rack=a; did you mean "rack"?',
      'warning: L2Advertisement metallb-system/zone spec.ipAddressPoolSelectors[0]: no pool has the labels zone=A; did you mean zone=a?',
    ],
  ],
  [
    'one of two selectors matches nothing',
    [...RACKS, peer('near', { nodeSelectors: [...rack('a'), ...rack('c')] })],
    ['note: BGPPeer metallb-system/near spec.nodeSelectors[1]: no Node has the labels rack=c'],
  ],
  [
    'the nodes of a preference do not exist',
    [
      POOL,
      ...RACKS,
      l2Ad('l2', { preferredNodeSelectors: [{ weight: 1, preference: rack('c')[0] }] }),
    ],
    [
      'note: L2Advertisement metallb-system/l2 spec.preferredNodeSelectors[0].preference: no Node has the labels rack=c',
    ],
  ],
  [
    'no node of the advertisement has its peer',
    [POOL, TOR, ...RACKS, bgpAd('bgp', { nodeSelectors: rack('b') })],
    [
      'warning: BGPAdvertisement metallb-system/bgp spec.nodeSelectors: no node of this advertisement has a session with one of its peers; compare the nodeSelectors',
    ],
  ],
  [
    'no peer is known',
    [POOL, bgpAd('bgp')],
    [
      'note: BGPAdvertisement metallb-system/bgp: there is no BGPPeer, so no router gets these routes',
    ],
  ],
  [
    'no advertisement selects a pool',
    [POOL, pool('other', ['198.51.100.0/24']), l2Ad('l2', { ipAddressPools: ['public'] })],
    [
      'warning: IPAddressPool metallb-system/other: no BGPAdvertisement or L2Advertisement selects this pool, so nothing announces its addresses',
    ],
  ],
  [
    'a pool is for a namespace that does not exist yet',
    [namespace('shop'), l2Ad('all'), pool('one', inNamespaces('shop', 'shpo'))],
    [
      'note: IPAddressPool metallb-system/one spec.serviceAllocation.namespaces[1]: there is no Namespace "shpo"; did you mean "shop"?',
    ],
  ],
  [
    'a BGPPeer has fields that MetalLB ignores when it runs with frr-k8s',
    [OF_METALLB, peer('tor', { sourceAddress: '192.0.2.11', localASN: 64999 })],
    [
      'warning: BGPPeer metallb-system/tor spec.localASN: MetalLB ignores this field when it runs with frr-k8s, and Ferrule uses it; check that the neighbor accepts this AS number',
      'warning: BGPPeer metallb-system/tor spec.sourceAddress: MetalLB ignores this field when it runs with frr-k8s, and Ferrule uses it; check that the neighbor accepts this address',
      "note: FRRConfiguration metallb-system/metallb-n1: MetalLB's speaker wrote this for its own node; Ferrule ignores it, and reads BGPPeers and Services itself",
    ],
  ],
  [
    'a neighbour of an FRRConfiguration has fields that Ferrule does not support',
    [
      build('FRRConfiguration', 'parts', {
        spec: {
          bgp: { routers: [{ asn: 64500, prefixes: ['192.0.2.0/24'], neighbors: [NEIGHBOR] }] },
        },
      }),
    ],
    [
      'warning: FRRConfiguration metallb-system/parts spec.bgp.routers[0].neighbors[0].addressFamilies: the family "evpn" is not supported; everything else of this object applies',
      'warning: FRRConfiguration metallb-system/parts spec.bgp.routers[0].neighbors[0].allowAsIn: this field is not supported; everything else of this object applies',
      'warning: FRRConfiguration metallb-system/parts spec.bgp.routers[0].neighbors[0].toAdvertise.withAsPathPrepend: longer AS paths are not supported; everything else of this object applies',
    ],
  ],
  [
    'an FRRConfiguration has VRFs and EVPN',
    [
      build('FRRConfiguration', 'vrfs', {
        spec: {
          bgp: {
            routers: [
              { asn: 64500, imports: [{ vrf: 'tenant' }], neighbors: [ROUTER] },
              {
                asn: 64500,
                vrf: 'red',
                imports: [{ vrf: 'default' }],
                evpn: { l3vni: { vni: 7 } },
              },
            ],
          },
        },
      }),
    ],
    [
      'warning: FRRConfiguration metallb-system/vrfs spec.bgp.routers[1].evpn: EVPN is not supported; everything else of this object applies',
    ],
  ],
  [
    'an FRRConfiguration announces addresses of a pool',
    [
      pool('public', ['198.51.100.10-198.51.100.20']),
      build('FRRConfiguration', 'own', {
        spec: {
          bgp: { routers: [{ asn: 64500, prefixes: ['203.0.113.0/24', '198.51.100.12/32'] }] },
        },
      }),
    ],
    [
      'warning: FRRConfiguration metallb-system/own spec.bgp.routers[0].prefixes[1]: 198.51.100.12/32 has addresses of pool "public"; the node announces it even when no Service has endpoints there',
    ],
  ],
  [
    'a neighbor has an address that FRR cannot connect to',
    [
      ...['fe80::1', '0.0.0.0', '169.254.255.1', '127.0.0.2'].map((peerAddress, at) =>
        peer(`p${at}`, { peerAddress }),
      ),
      withNeighbor('ff02::1'),
    ],
    [
      'warning: BGPPeer metallb-system/p0 spec.peerAddress: fe80::1 is link-local, so FRR does not know its link, and the session stays down; set interface instead of an address',
      'warning: BGPPeer metallb-system/p1 spec.peerAddress: 0.0.0.0 is not the address of one router, so the session stays down',
      "warning: BGPPeer metallb-system/p3 spec.peerAddress: 127.0.0.2 is a loopback address, so the session stays down; for a router on the node, give each node a BGPPeer with the node's own address and ebgpMultiHop",
      'warning: FRRConfiguration metallb-system/own spec.bgp.routers[0].neighbors[0].address: ff02::1 is not the address of one router, so the session stays down',
    ],
  ],
  [
    'a line of the user names the link of a link-local neighbor',
    [withNeighbor('fe80::1', 'router bgp 64500\n neighbor FE80::1 interface eth0\n')],
    [],
  ],
  ['a folder has no Nodes and Namespaces', [l2Ad('all'), TOR, pool('one', inNamespaces('x'))], []],
  ['everything matches', [POOL, TOR, ...RACKS, bgpAd('bgp'), l2Ad('l2')], []],
]

for (const [title, given, expected] of CASES) {
  test(`remarks: ${title}`, () => assert.deepEqual(remarks(given), expected))
}
