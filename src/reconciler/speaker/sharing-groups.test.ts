// Chosen cases of addresses that several namespaces, IP families or programs have. `namespaces.test.ts` has the drawn ones.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bgpAd,
  type Given,
  l2Ad,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { ALLOCATED_FROM_POOL } from '../../api/annotations.ts'
import { NO_EVIDENCE } from '../../report/verdict/evidence.ts'
import { decideVerdicts } from '../../report/verdict/verdicts.ts'
import type { L2World } from './election/l2-world.ts'
import { planSpeaker } from './plan.ts'
import { BgpPlanner } from './plan-bgp.ts'

const NODES = ['n1', 'n2', 'n3']
const CLASS = 'example.com/gateway'
const [V4, V6] = ['192.0.2.1', '2001:db8::1']
const SITE: Given[] = [
  pool('pool', { addresses: ['192.0.2.0/24', '2001:db8::/64'], extraClasses: [CLASS] }),
  peer('router', { dualStackAddressFamily: true }),
  l2Ad('all'),
  ...NODES.map((name) => node(name)),
]
const ALL = bgpAd('all')

interface Options {
  readonly ips?: readonly string[]
  readonly isNamed?: boolean
  readonly isCluster?: boolean
  readonly created?: number
  readonly sharing?: string
  readonly labels?: Record<string, string>
  readonly spec?: object
  readonly writer?: string
}

let lastPort = 0

/** By default with the policy Local, the selector of all others, and a port of its own. */
function sharer(key: string, pods: readonly string[], options: Options = {}): Given[] {
  const { ips = [V4], isNamed, isCluster, created = 10, sharing = 'k', spec, ...meta } = options
  const [namespace, name] = key.split('/') as [string, string]
  const annotations = {
    [ALLOCATED_FROM_POOL]: 'pool',
    'metallb.io/allow-shared-ip': sharing,
    ...(isNamed && { 'metallb.io/loadBalancerIPs': ips.join() }),
  }
  const usual = {
    externalTrafficPolicy: isCluster ? 'Cluster' : 'Local',
    selector: { app: 'nginx' },
    ports: [++lastPort],
  }
  const endpoints = pods.map((nodeName) => ({ nodeName, addresses: ['10.1.0.1'] }))
  return [
    service(name, { ...usual, ...spec }, { namespace, ips, created, annotations, ...meta }),
    slice(name, endpoints, { namespace }),
  ]
}

const worldOf = (objects: readonly Given[], name: string): L2World => ({
  ...world([...SITE, ...objects]),
  ...PLAN_FLAGS,
  node: name,
  hostname: name,
})

/** The nodes that route the address, and those that answer for it. */
function nodesOf(address: string, objects: readonly Given[], more: Partial<L2World> = {}) {
  const plans = NODES.map((name) => planSpeaker({ ...worldOf(objects, name), ...more }))
  const routing = plans.filter(({ frr }) =>
    frr.routers[0]!.networks.some(({ prefix }) => prefix.startsWith(`${address}/`)),
  )
  const answering = plans.filter(({ l2 }) =>
    l2!.addresses.some((at) => at.address.text === address),
  )
  const names = (some: typeof plans) => some.map(({ node }) => node).join()
  return { bgp: names(routing), layer2: names(answering) }
}

const guests = (options: Options) =>
  ['a', 'b', 'c'].flatMap((name) => sharer(`lab/${name}`, ['n2'], options))
const gateway = (options: Options) =>
  sharer('lab/gateway', ['n2'], {
    created: 1,
    writer: 'gateway',
    spec: { loadBalancerClass: CLASS },
    ...options,
  })
const NO_SELECTOR = { spec: { selector: {} } }

for (const [title, objects, expected] of [
  [
    'equal selectors in two namespaces are different Pods',
    [...sharer('shop/web', ['n1', 'n3']), ...sharer('lab/web', ['n2', 'n3'])],
    'n3',
  ],
  [
    'so are the endpoints of two Services without a selector',
    [
      ...sharer('shop/a', ['n1', 'n3'], NO_SELECTOR),
      ...sharer('shop/b', ['n2', 'n3'], NO_SELECTOR),
    ],
    'n3',
  ],
  [
    'older guests do not outvote the Service that names no address',
    [...sharer('shop/web', ['n1']), ...guests({ isNamed: true, created: 1 })],
    'n1',
  ],
  [
    'if all name it, the oldest Service is the host',
    [...sharer('shop/web', ['n1'], { isNamed: true, created: 1 }), ...guests({ isNamed: true })],
    'n1',
  ],
  [
    'a guest does not outvote an earlier guest',
    [
      ...sharer('shop/web', ['n1', 'n2']),
      ...sharer('wiki/web', ['n1'], { isNamed: true, created: 1 }),
      ...guests({ isNamed: true }),
    ],
    'n1',
  ],
  [
    'a host without Pods takes no guest down',
    [...sharer('shop/web', []), ...guests({ isNamed: true })],
    'n2',
  ],
  [
    'a guest that removes its key stays a guest during its grace period',
    [...sharer('shop/web', ['n1']), ...guests({ isNamed: true, sharing: '' })],
    'n1',
  ],
  [
    'a guest cannot keep the address on a node that is not ready',
    [
      node('n2', {}, { conditions: [{ type: 'Ready', status: 'Unknown' }] }),
      ...sharer('shop/web', ['n1', 'n2']),
      ...guests({ isNamed: true }),
    ],
    'n1',
  ],
  [
    'a dual-stack guest does not bring the address under the host of another one',
    [
      ...sharer('shop/web', ['n1']),
      ...sharer('lab/six', ['n2'], { ips: [V6], created: 1 }),
      ...sharer('lab/both', ['n2'], { ips: [V4, V6], isNamed: true }),
    ],
    'n1',
  ],
  [
    "another program's status loses, even where the holder has no Pod",
    [...sharer('shop/web', [], { sharing: '' }), ...gateway({ sharing: '' })],
    '',
  ],
  [
    "another program's status loses against a younger Service",
    [...sharer('shop/web', ['n1'], { sharing: '' }), ...gateway({ sharing: '' })],
    'n1',
  ],
  [
    "another program's status may share",
    [...sharer('lab/web', [], { isNamed: true }), ...gateway({})],
    'n2',
  ],
] as const) {
  test(title, () =>
    assert.deepEqual(nodesOf(V4, [ALL, ...objects]), { bgp: expected, layer2: expected }),
  )
}

test("a guest that no longer shares does not silence its host's Gateway", () => {
  const hosts = [{ address: V4, namespaces: ['lab', 'shop'] }]
  const recorded = Object.assign(pool('pool', ['192.0.2.0/24']), { status: { hosts } })
  const objects = [ALL, ...gateway({}), ...sharer('shop/web', ['n1'], { sharing: '' })]
  const { storedPools } = world([recorded])
  assert.deepEqual(nodesOf(V4, objects, { storedPools }), { bgp: 'n2', layer2: 'n2' })
})

test("a guest's labels and Pods do not change the attributes of the host's route", () => {
  const ads = [
    bgpAd('all', { weightByEndpoints: true }),
    bgpAd('discard', {
      communities: ['65535:666'],
      serviceSelectors: [{ matchLabels: { a: 'b' } }],
    }),
  ]
  const host = sharer('shop/web', ['n2'], { isCluster: true })
  const networksWith = (more: readonly Given[]) =>
    planSpeaker(worldOf([...ads, ...host, ...more], 'n2')).frr.routers[0]!.networks
  assert.deepEqual(networksWith(guests({ isNamed: true, labels: { a: 'b' } })), networksWith([]))
})

test('the verdicts say why a guest is not announced', () => {
  const causeOf = (objects: readonly Given[]) => {
    const given = {
      ...world([...SITE.filter((it) => it.kind !== 'L2Advertisement'), ...objects]),
      ...PLAN_FLAGS,
    }
    const verdicts = decideVerdicts({ ...given, decisions: () => [] }, NO_EVIDENCE)
    return verdicts.get('lab/a')!.addresses[0]!.cause!.text
  }
  const host = sharer('shop/web', ['n1'])
  const gold = bgpAd('gold', { serviceSelectors: [{ matchLabels: { a: 'b' } }] })
  const labelled = sharer('lab/a', ['n1'], { isNamed: true, labels: { a: 'b' } })
  assert.match(causeOf([gold, ...host, ...labelled]), /whose Service no BGPAdvertisement selects/)
  const both = sharer('lab/a', ['n1'], { isNamed: true, ips: [V4, V6] })
  const other = sharer('wiki/web', ['n1'], { ips: [V6] })
  assert.match(causeOf([ALL, ...host, ...other, ...both]), /two different namespaces/)
  assert.match(causeOf([ALL, ...host, ...guests({ isNamed: true })]), /no node serves all/)
})

/** Two addresses for which the hash elects different nodes. */
const APART = Array.from({ length: 9 }, (_, at) => [`192.0.2.${at + 1}`, V6] as const).find(
  (ips) => {
    const [four, six] = ips.map((ip) => nodesOf(ip, sharer('shop/a', NODES, { ips: [ip] })).layer2)
    return four !== six
  },
)!

for (const mode of [undefined, 'sticky', 'spread'] as const) {
  test(`with ${mode ?? 'hash'}, a Service of other families joins the node of the older one`, () => {
    const more = mode && { ownership: { mode, holders: new Map() } }
    for (const [older, younger] of [
      [APART, [V6]],
      [[V6], APART],
      [APART, APART.toReversed()],
    ] as const) {
      const first = sharer('shop/z', NODES, { ips: older, created: 1 })
      const both = [...first, ...sharer('shop/a', NODES, { ips: younger })]
      for (const address of APART)
        assert.equal(nodesOf(address, both, more).layer2, nodesOf(V6, first, more).layer2)
    }
  })
}

test("with sticky, a guest's older status does not move the address", () => {
  const objects = [...sharer('shop/web', NODES), ...sharer('lab/web', NODES, { isNamed: true })]
  const holders = new Map([
    ['lab/web', new Map([['n2', { since: 1 }]])],
    ['shop/web', new Map([['n3', { since: 2 }]])],
  ])
  assert.equal(nodesOf(V4, objects, { ownership: { mode: 'sticky', holders } }).layer2, 'n3')
})

test('beside a speaker of 0.5.0, layer 2 elects as that release does', () => {
  const beside = { ignoresNamespaces: true }
  const host = sharer('shop/web', ['n1'])
  assert.equal(nodesOf(V4, [...host, ...guests({})], beside).layer2, 'n1,n2')
  assert.equal(
    nodesOf(V4, [...host, ...guests({ spec: { selector: { a: 'b' } } })], beside).layer2,
    'n2',
  )
})

test('a Pod that moves the nodes of a shared address has no other Service decided again', () => {
  const planner = new BgpPlanner()
  const objects = [ALL, ...sharer('shop/web', NODES), ...sharer('lab/web', ['n1'])]
  const before = worldOf([...objects, ...sharer('wiki/web', NODES, { ips: ['192.0.2.9'] })], 'n1')
  const slices = new Map(before.slices).set('lab/web', before.slices.get('wiki/web')!.slice(1))
  const [first, second] = [before, { ...before, slices }].map((one) => planner.plan(one).services)
  assert.notDeepEqual(second, first)
  assert.equal(second!.at(-1), first!.at(-1))
})
