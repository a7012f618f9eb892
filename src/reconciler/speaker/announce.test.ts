import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bgpAd,
  community,
  type Given,
  l2Ad,
  node,
  PLAN_FLAGS,
  pool,
  type ServiceMeta,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { indexPools } from '../../ipam/pool-index.ts'
import { decideBgp, type SpeakerWorld, whyNodeExcluded } from './announce.ts'

const HERE = { nodeName: 'pandora', addresses: ['10.244.0.5'] }
const ELSEWHERE = { nodeName: 'iris', addresses: ['10.244.1.5'] }
const on = (where: typeof HERE, conditions: Record<string, unknown>) => ({ ...where, conditions })
/** No Pod has such an endpoint, but people write them by hand. kube-proxy sends it no traffic. */
const SERVING = { ready: false, serving: true }
const ENDING = { ...SERVING, terminating: true }

const NETWORK: Given[] = [
  pool('pool', ['10.20.30.0/24']),
  bgpAd('ad'),
  node('pandora'),
  node('iris'),
]

interface Situation {
  readonly objects?: Given[]
  readonly spec?: Record<string, unknown>
  readonly meta?: ServiceMeta
  readonly endpoints?: Record<string, unknown>[]
  readonly options?: Partial<SpeakerWorld>
}

/** Returns the routes that the node pandora announces for `default/web` with 10.20.30.1, or the reason for none. */
function decide({ objects = NETWORK, spec = {}, meta = {}, endpoints, options }: Situation) {
  const web = service('web', spec, { ips: ['10.20.30.1'], ...meta })
  const slices = slice('web', endpoints ?? [ELSEWHERE])
  const given = { ...world([...objects, web, slices]), node: 'pandora', ...PLAN_FLAGS, ...options }
  const { config, nodes, lbClass } = given
  const whyExcluded = whyNodeExcluded(given, nodes.get(given.node))
  const context = { pools: indexPools(config.pools), lbClass, node: given.node, whyExcluded }
  const key = 'default/web'
  const decided = decideBgp(context, { key, service: web, slices: given.slices.get(key) ?? [] })
  if (!decided.announce) return decided.because
  return decided.routes.map(({ prefix, ad }) => `${prefix.text} ${ad.name}`).sort()
}

const LOCAL = { externalTrafficPolicy: 'Local' }
const ANNOUNCED = ['10.20.30.1/32 ad']
const without = (name: string) =>
  NETWORK.filter((one) => !('metadata' in one) || one.metadata.name !== name)
const pandora = (labels = {}, status = {}) => [
  ...without('pandora'),
  node('pandora', labels, status),
]
const LINKS = pool('pool', ['10.20.30.0/24', 'fe80::/64'])
const EXCLUDED = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }
const unavailable = (status: string) => ({ conditions: [{ type: 'NetworkUnavailable', status }] })

for (const [name, situation, expected] of [
  ['policy Cluster, endpoint on another node', {}, ANNOUNCED],
  ['not a load balancer', { spec: { type: 'ClusterIP' } }, 'notLoadBalancer'],
  ['another class', { spec: { loadBalancerClass: 'other.io/lb' } }, 'otherClass'],
  [
    'the class of --lb-class',
    { spec: { loadBalancerClass: 'x/lb' }, options: { lbClass: 'x/lb' } },
    ANNOUNCED,
  ],
  ['no class, while --lb-class is set', { options: { lbClass: 'x/lb' } }, 'otherClass'],
  ['no address yet', { meta: { ips: [] } }, 'noIPAllocated'],
  ['a host name for an address', { meta: { ingress: [{ hostname: 'a.b' }] } }, 'invalidIP'],
  ['an address outside all pools', { meta: { ips: ['192.0.2.1'] } }, 'ipNotAllowed'],
  [
    'addresses of two pools',
    {
      objects: [...NETWORK, pool('six', ['fd00::/64'])],
      meta: { ips: ['10.20.30.1', 'fd00::1'] },
    },
    ['10.20.30.1/32 ad'],
  ],
  [
    'one of two addresses outside',
    { meta: { ips: ['fd00::1', '10.20.30.1'] } },
    ['10.20.30.1/32 ad'],
  ],
  ['no advertisement at all', { objects: without('ad') }, 'notOwner'],
  ['layer 2 only', { objects: [...without('ad'), l2Ad('l2')] }, 'notOwner'],
  [
    'advertisement for another node',
    { objects: [...without('ad'), bgpAd('ad', { nodeSelectors: [hostname('iris')] })] },
    'nodeNotInAdvertisement',
  ],
  [
    'advertisement for other Services',
    { objects: [...without('ad'), bgpAd('ad', { serviceSelectors: [label('a')] })] },
    'noMatchingAdvertisement',
  ],
  [
    'one of two selectors matches',
    {
      objects: [...without('ad'), bgpAd('ad', { serviceSelectors: [label('a'), label('b')] })],
      meta: { labels: { tier: 'b' } },
    },
    ANNOUNCED,
  ],
  [
    'two preferences by selectors on one node',
    {
      objects: [...without('ad'), selective('x', 100), selective('y', 200)],
      meta: { labels: { tier: 'a' } },
    },
    'conflictingAdvertisements',
  ],
  [
    'two preferences for different peers',
    {
      objects: [...without('ad'), selective('x', 100, ['r1']), selective('y', 200, ['r2'])],
      meta: { labels: { tier: 'a' } },
    },
    ['10.20.30.1/32 x', '10.20.30.1/32 y'],
  ],
  ['network unavailable', { objects: pandora({}, unavailable('True')) }, 'nodeNetworkUnavailable'],
  ['network condition unknown', { objects: pandora({}, unavailable('Unknown')) }, ANNOUNCED],
  ['node excluded', { objects: pandora(EXCLUDED) }, 'nodeLabeledExcludeBalancers'],
  [
    'node excluded, with --ignore-exclude-lb',
    { objects: pandora(EXCLUDED), options: { ignoreExcludeLb: true } },
    ANNOUNCED,
  ],
  ['policy Local, endpoint elsewhere', { spec: LOCAL }, 'noLocalEndpoints'],
  ['policy Local, no endpoint', { spec: LOCAL, endpoints: [] }, 'noEndpoints'],
  ['policy Local, endpoint here', { spec: LOCAL, endpoints: [HERE] }, ANNOUNCED],
  [
    'policy Local, endpoint here unready',
    { spec: LOCAL, endpoints: [on(HERE, { ready: false }), ELSEWHERE] },
    'noLocalEndpoints',
  ],
  [
    'policy Local, endpoint here terminating but serving',
    { spec: LOCAL, endpoints: [on(HERE, ENDING)] },
    ANNOUNCED,
  ],
  [
    'policy Local, the same endpoint both unready and ready',
    { spec: LOCAL, endpoints: [on(HERE, { ready: false }), on(HERE, { ready: true })] },
    ANNOUNCED,
  ],
  [
    'a link-local address beside another one',
    { objects: [...without('pool'), LINKS], meta: { ips: ['10.20.30.1', 'fe80::1'] } },
    ANNOUNCED,
  ],
  [
    'only a link-local address',
    { objects: [...without('pool'), LINKS], meta: { ips: ['fe80::1'] } },
    'linkLocal',
  ],
  ['no endpoints', { endpoints: [] }, 'noEndpoints'],
  ['only unready endpoints', { endpoints: [on(HERE, { ready: false })] }, 'noEndpoints'],
  ['readiness not given', { endpoints: [on(HERE, { ready: null, serving: false })] }, ANNOUNCED],
  ['serving, but neither ready nor ending', { endpoints: [on(HERE, SERVING)] }, 'noEndpoints'],
  ['ready but not serving', { endpoints: [on(HERE, { ready: true, serving: false })] }, ANNOUNCED],
  ['endpoint without an address', { endpoints: [{ ...HERE, addresses: [] }] }, 'noEndpoints'],
  [
    'two advertisements with different aggregation lengths',
    { objects: [...NETWORK, bgpAd('wide', { aggregationLength: 24, localPref: 1000 })] },
    ['10.20.30.0/24 wide', '10.20.30.1/32 ad'],
  ],
] as [string, Situation, string | string[]][]) {
  test(`announcing over BGP: ${name}`, () => assert.deepEqual(decide(situation), expected))
}

function hostname(name: string) {
  return { matchLabels: { 'kubernetes.io/hostname': name } }
}

function label(tier: string) {
  return { matchLabels: { tier } }
}

function selective(name: string, localPref: number, peers: string[] = []) {
  return bgpAd(name, { localPref, peers, serviceSelectors: [label('a')] })
}

test('communities are resolved to their values and sorted', () => {
  const objects = [
    ...without('ad'),
    community('c', { far: '65000:9' }),
    bgpAd('ad', { communities: ['far', '65000:10', 'no-export'] }),
  ]
  const { config } = world(objects)
  assert.deepEqual(
    config.pools[0]?.bgp[0]?.communities.map((one) => one.text),
    ['65000:9', '65000:10', '65535:65281'],
  )
})
