import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bgpAd,
  type Given,
  l2Ad,
  node,
  peer,
  pool,
  rejection,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { printEffect } from './effect-words.ts'
import { type ClusterFacts, NO_CLUSTER_FACTS, predictEffects } from './effects.ts'

const on = (name: string) => ({ nodeSelectors: [{ matchLabels: { name } }] })
const NO_SERVICE = { serviceSelectors: [{ matchLabels: { tier: 'edg' } }] }
const [A, B] = [peer('a', { peerAddress: '10.0.0.1' }), peer('b', { peerAddress: '10.0.0.2' })]
const [BGP, L2] = [bgpAd('all'), l2Ad('all')]
const BASE = [
  pool('lan', ['192.0.2.0/28']),
  ...['n1', 'n2'].map((name) => node(name, { name })),
  service('web', { externalTrafficPolicy: 'Local' }, { ips: ['192.0.2.9'] }),
]
const EXCLUDED = node('n3', {
  name: 'n3',
  'node.kubernetes.io/exclude-from-external-load-balancers': '',
})
const POD_ON_N1 = { slicesOf: () => [slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }])] }
const B_IS_DOWN: Partial<ClusterFacts> = { lacksSession: (_node, { name }) => name === 'b' }

const CASES: readonly [
  title: string,
  before: Given[],
  after: Given[],
  effects: string,
  facts?: Partial<ClusterFacts>,
][] = [
  ['fewer nodes', [A, BGP], [A, bgpAd('all', on('n1'))], '', POD_ON_N1],
  ['no node', [A, BGP], [A, bgpAd('all', on('n9'))], 'losesRoute nodeNotInAdvertisement harmful'],
  ['no Service', [L2], [l2Ad('all', NO_SERVICE)], 'losesAnswer noMatchingAdvertisement harmful'],
  ['a misspelt peer', [A, BGP], [A, bgpAd('all', { peers: ['x'] })], 'losesRoute noPeers harmful'],
  [
    'a peer of the other family',
    [A, BGP],
    [peer('a', { peerAddress: 'fd00::1' }), BGP],
    'losesRoute noPeers harmful',
  ],
  [
    'a peer on other nodes',
    [A, BGP],
    [peer('a', on('n2')), bgpAd('all', on('n1'))],
    'losesRoute noPeers harmful',
  ],
  [
    'only a node without a Pod',
    [L2],
    [l2Ad('all', on('n2'))],
    'losesAnswer noLocalEndpoints harmful',
    POD_ON_N1,
  ],
  [
    'only a node without a speaker',
    [L2],
    [l2Ad('all', on('n2'))],
    'losesAnswer noSpeaker harmful',
    { lacksSpeaker: (name) => name === 'n2' },
  ],
  [
    'a misspelt interface',
    [L2],
    [l2Ad('all', { interfaces: ['eht0'] })],
    'losesAnswer noInterface harmful',
    { interfacesOn: () => new Set(['eth0']) },
  ],
  ['an interface while none is known', [L2], [l2Ad('all', { interfaces: ['eht0'] })], ''],
  ['one of two peers', [A, B, BGP], [A, BGP], '', B_IS_DOWN],
  ['only a peer that is down', [A, B, BGP], [B, BGP], 'losesRoute sessionsDown harmful', B_IS_DOWN],
  [
    'the same under another name',
    [A, B, BGP],
    [peer('c', { peerAddress: '10.0.0.2' }), BGP],
    'losesRoute sessionsDown harmful',
    B_IS_DOWN,
  ],
  [
    'a repair of a peer that is down',
    [B, BGP],
    [peer('b', { peerAddress: '10.0.0.3' }), BGP],
    'gainsRoute',
    B_IS_DOWN,
  ],
  [
    'a Service without Pods',
    [L2],
    [],
    'losesAnswer notOwner harmful latent',
    { slicesOf: () => [] },
  ],
  [
    'a Service without Pods, and only a node without a speaker',
    [L2],
    [l2Ad('all', on('n2'))],
    'losesAnswer noSpeaker harmful latent',
    { slicesOf: () => [], lacksSpeaker: (name) => name === 'n2' },
  ],
  [
    'another ASN for a peer that is down',
    [B, BGP],
    [peer('b', { peerAddress: '10.0.0.2', peerASN: 64502 }), BGP],
    'gainsRoute',
    B_IS_DOWN,
  ],
  [
    'only a node without a speaker, over BGP',
    [A, BGP],
    [A, bgpAd('all', on('n2'))],
    'losesRoute noSpeaker harmful',
    { lacksSpeaker: (name) => name === 'n2' },
  ],
  [
    'only a node without a working interface',
    [L2],
    [l2Ad('all', on('n2'))],
    'losesAnswer noInterface harmful',
    { interfacesOn: (name) => new Set(name === 'n2' ? [] : ['eth0']) },
  ],
  [
    'only an excluded node',
    [L2, EXCLUDED],
    [l2Ad('all', on('n3')), EXCLUDED],
    'losesAnswer nodeLabeledExcludeBalancers harmful',
  ],
  ['a second advertisement for no node', [L2], [L2, l2Ad('more', on('n9'))], ''],
  ['a second advertisement for no peer', [A, BGP], [A, BGP, bgpAd('more', { peers: ['x'] })], ''],
  [
    'the only peer becomes invalid beside layer 2',
    [L2, A, BGP],
    [L2, BGP, ...rejection('BGPPeer', 'a', {})],
    'losesRoute noPeers harmful',
  ],
  [
    'the last peer goes beside layer 2 and an invalid pool',
    [L2, A, BGP],
    [L2, BGP, ...rejection('IPAddressPool', 'b', { addresses: ['x'] })],
    'losesRoute noPeers',
  ],
  ['BGP instead of layer 2', [L2], [A, BGP], 'gainsRoute, losesAnswer notOwner'],
  ['the last peer goes beside layer 2', [L2, A, BGP], [L2, BGP], 'losesRoute noPeers'],
  [
    'a mistake beside layer 2',
    [L2, A, BGP],
    [L2, A, bgpAd('all', { peers: ['x'] })],
    'losesRoute noPeers harmful',
  ],
]

for (const [title, before, after, expected, facts] of CASES) {
  test(`prediction: ${title}`, () => {
    const change = { before: world([...BASE, ...before]), after: world([...BASE, ...after]) }
    const effects = predictEffects(change, { ...NO_CLUSTER_FACTS, ...facts }).map(
      ({ effect, because, isHarmful, isLatent }) =>
        [effect, because, isHarmful && 'harmful', isLatent && 'latent'].filter(Boolean).join(' '),
    )
    assert.equal(effects.join(', '), expected)
  })
}

const SHARED = { ips: ['192.0.2.9'], annotations: { 'metallb.io/allow-shared-ip': 'key' } }
const adFor = (name: string, node: string) =>
  bgpAd(name, { serviceSelectors: [{ matchLabels: { name } }], ...on(node) })

for (const [title, policy, ads, losers] of [
  ['Local, and no advertisement', 'Local', [adFor('a', 'n1')], ['default/b']],
  ['Local, and its Pod on the node of the other', 'Local', [adFor('a', 'n2')], []],
  ['Cluster, and other nodes', 'Cluster', [adFor('a', 'n1'), adFor('b', 'n2')], []],
] as const) {
  test(`prediction: the route of a shared address for a Service with the policy ${title}`, () => {
    const pods = { a: ['n1', 'n2'], b: ['n2'] }
    const objects = [
      A,
      pool('lan', { addresses: ['192.0.2.0/28'], localSharing: true }),
      ...['n1', 'n2'].map((name) => node(name, { name })),
      service('a', { externalTrafficPolicy: 'Local' }, { ...SHARED, labels: { name: 'a' } }),
      service(
        'b',
        { externalTrafficPolicy: policy, ports: [81] },
        { ...SHARED, labels: { name: 'b' } },
      ),
      ...Object.entries(pods).map(([name, nodes]) =>
        slice(
          name,
          nodes.map((nodeName, at) => ({ nodeName, addresses: [`10.1.0.${at}`] })),
        ),
      ),
    ]
    const change = { before: world([...objects, BGP]), after: world([...objects, ...ads]) }
    const slicesOf = (key: string) => change.before.slices.get(key)
    assert.deepEqual(
      predictEffects(change, { ...NO_CLUSTER_FACTS, slicesOf }).map(({ service }) => service),
      losers,
    )
  })
}

test('prediction: a Service of an extra class is announced only while a pool names the class', () => {
  const web = service('web', { loadBalancerClass: 'other' }, { ips: ['192.0.2.9'] })
  const [named, unnamed] = [['other'], []].map((extraClasses) =>
    world([web, L2, pool('lan', { addresses: ['192.0.2.0/28'], extraClasses })]),
  )
  assert.partialDeepStrictEqual(
    predictEffects({ before: named!, after: unnamed! }, NO_CLUSTER_FACTS),
    [{ effect: 'losesAnswer', because: 'otherClass', isHarmful: true }],
  )
  assert.partialDeepStrictEqual(
    predictEffects({ before: unnamed!, after: named! }, NO_CLUSTER_FACTS),
    [{ effect: 'gainsAnswer' }],
  )
})

test('prediction: a Service loses no address that it does not have yet', () => {
  const withPool = (addresses: string) => world([service('new'), pool('lan', [addresses])])
  const change = { before: withPool('192.0.2.1/32'), after: withPool('192.0.2.2/32') }
  assert.deepEqual(predictEffects(change, NO_CLUSTER_FACTS), [
    { service: 'default/new', effect: 'gainsAddress', addresses: ['192.0.2.2'], isHarmful: false },
  ])
})

const LAN = pool('lan', ['192.0.2.0/28', '2001:db8::/120'])
const SPARE = pool('spare', ['198.51.100.0/28'])
const WEB = service('web', {}, { ips: ['192.0.2.9'] })
const DUAL = service(
  'web',
  { clusterIPs: ['10.96.0.1', 'fd00::1'] },
  { ips: ['192.0.2.9', '2001:db8::9'] },
)
const SIX = peer('six', { peerAddress: 'fd00:1::1' })
const only = (name: string) => l2Ad(name, { ipAddressPools: [name] })

for (const [title, common, before, after, expected, facts] of [
  ['no pool', [WEB], [LAN], [], ['lose an address (192.0.2.9)']],
  [
    'another pool',
    [WEB, L2],
    [LAN],
    [SPARE],
    ['change an address (192.0.2.9 to 198.51.100.0)', 'get an answer on layer 2 (198.51.100.0)'],
  ],
  [
    'no IPv6 peer',
    [LAN, DUAL, A, BGP],
    [SIX],
    [],
    [
      'lose the last BGP route (2001:db8::9): no selected node has a BGPPeer of the advertisement for this IP family',
    ],
  ],
  [
    'no advertisement of a Service without Pods',
    [LAN, WEB],
    [L2],
    [],
    [
      'lose the answer on layer 2 (192.0.2.9, not announced at present): the pool has no advertisement for this protocol',
    ],
    { slicesOf: () => [] },
  ],
  [
    'no node for one of two pools',
    [LAN, SPARE, node('n1'), service('a', {}, { ips: ['198.51.100.1'] }), WEB, only('spare')],
    [only('lan')],
    [l2Ad('lan', { ipAddressPools: ['lan'], ...on('n9') })],
    [
      'lose the answer on layer 2 (192.0.2.9): the nodeSelectors of the advertisements match no node',
    ],
  ],
  [
    'no node for one of two pools, over BGP',
    [
      LAN,
      SPARE,
      A,
      node('n1'),
      service('a', {}, { ips: ['198.51.100.1'] }),
      WEB,
      bgpAd('spare', { ipAddressPools: ['spare'] }),
    ],
    [bgpAd('lan', { ipAddressPools: ['lan'] })],
    [bgpAd('lan', { ipAddressPools: ['lan'], ...on('n9') })],
    ['lose the last BGP route (192.0.2.9): the nodeSelectors of the advertisements match no node'],
  ],
  [
    'a first peer for a link-local address',
    [
      pool('lan', ['fe80::/120']),
      service('web', { clusterIPs: ['fd00::1'] }, { ips: ['fe80::9'] }),
      BGP,
    ],
    [],
    [SIX],
    [],
  ],
] as [string, Given[], Given[], Given[], string[], Partial<ClusterFacts>?][]) {
  test(`the words of a prediction: ${title}`, () => {
    const change = { before: world([...common, ...before]), after: world([...common, ...after]) }
    assert.deepEqual(
      predictEffects(change, { ...NO_CLUSTER_FACTS, ...facts }).map(printEffect),
      expected.map((words) => `would ${words}`),
    )
  })
}

test('prediction: a peer has a session only on the nodes that have its values', () => {
  const before = world([...BASE, A, BGP])
  const effectsWith = (...nodes: string[]) => {
    const peersOf = (name: string) => (nodes.includes(name) ? before.config.peers : [])
    return predictEffects({ before, after: { ...before, peersOf } }, NO_CLUSTER_FACTS)
  }
  assert.deepEqual(effectsWith('n2'), [])
  assert.partialDeepStrictEqual(effectsWith(), [{ effect: 'losesRoute', because: 'noPeers' }])
})

test('prediction: on layer 2, Services of one address need a common node with Pods of both', () => {
  const sharing = (name: string, port: number, ...nodes: string[]) => [
    service(name, { externalTrafficPolicy: 'Local', ports: [port] }, SHARED),
    slice(
      name,
      nodes.map((nodeName, at) => ({ nodeName, addresses: [`10.1.${port}.${at}`] })),
    ),
  ]
  const objects = [
    pool('lan', { addresses: ['192.0.2.0/28'], localSharing: true }),
    ...['n1', 'n2', 'n3'].map((name) => node(name, { name })),
    ...sharing('a', 1, 'n1', 'n2'),
    ...sharing('b', 2, 'n2', 'n3'),
  ]
  const withoutN2 = [l2Ad('one', on('n1')), l2Ad('three', on('n3'))]
  const change = { before: world([...objects, L2]), after: world([...objects, ...withoutN2]) }
  const slicesOf = (key: string) => change.before.slices.get(key)
  assert.deepEqual(
    predictEffects(change, { ...NO_CLUSTER_FACTS, slicesOf }).map(({ service, because }) => [
      service,
      because,
    ]),
    [['default/b', 'sharersElsewhere']],
  )
})
