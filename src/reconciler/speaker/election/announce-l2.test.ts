import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  type Given,
  l2Ad,
  legacyPool,
  node,
  outOfService,
  PLAN_FLAGS,
  pool,
  type ServiceMeta,
  service,
  slice,
  world,
} from '../../../../test/support/objects/build.ts'
import { l2DecisionOf } from '../../../../test/support/objects/decisions.ts'
import { links } from '../../../../test/support/objects/links.ts'
import type { L2Decision } from './announce-l2.ts'
import type { L2World } from './l2-world.ts'

const ON1 = { nodeName: 'iris1', addresses: ['10.1.0.1'] }
const ON2 = { nodeName: 'iris2', addresses: ['10.1.0.2'] }
const on = (where: object, conditions: Record<string, unknown>) => ({ ...where, conditions })
const UNREADY = { ready: false }
const SERVING = { ready: false, serving: true }
const ENDING = { ...SERVING, terminating: true }

const POOL = pool('pool', ['10.20.30.0/24', 'fd00:1::/64'])
const NODES = [node('iris1'), node('iris2')]
const ALL = l2Ad('all')
const only = (name: string, more: object = {}) =>
  l2Ad(`only-${name}`, { nodeSelectors: [hostname(name)], ...more })

interface Situation {
  readonly config?: readonly Given[]
  readonly nodes?: Given[]
  /** Fields of the Service with the address 10.20.30.1. The hash elects iris2 for it. */
  readonly spec?: Record<string, unknown>
  readonly meta?: ServiceMeta
  readonly endpoints?: Record<string, unknown>[]
  readonly options?: Partial<L2World>
}

/** The decisions of both nodes. */
function decide(situation: Situation): L2Decision[] {
  const { config = [ALL], nodes = NODES, spec = {}, meta = {}, endpoints = [ON1] } = situation
  const web = service('web', spec, { ips: ['10.20.30.1'], ...meta })
  const base = world([POOL, ...config, ...nodes, web, slice('web', endpoints)])
  const shared = { ...PLAN_FLAGS, ...situation.options }
  return ['iris1', 'iris2'].map((name) =>
    l2DecisionOf({ ...base, ...shared, node: name, hostname: name }, web),
  )
}

/** `yes`, or the reason why not and the owner. */
const textOf = (decision: L2Decision): string =>
  decision.announce ? 'yes' : [decision.because, decision.owner].filter(Boolean).join(' ')

const LOCAL = { externalTrafficPolicy: 'Local' }
const SECOND = { ips: ['10.20.30.2'] }
const EXCLUDED = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }
const unavailable = (status: string) => ({ conditions: [{ type: 'NetworkUnavailable', status }] })
const BY_SELECTOR = l2Ad('tier', { serviceSelectors: [{ matchLabels: { tier: 'a' } }] })
const TIER_A = { labels: { tier: 'a' } }
const preferring = (name: string, weight: number, ad = `prefer-${name}`) =>
  l2Ad(ad, { preferredNodeSelectors: [{ weight, preference: hostname(name) }] })

for (const [name, situation, first, second] of [
  ['an endpoint on any node', {}, 'otherOwner iris2', 'yes'],
  ['another address, another owner', { meta: SECOND }, 'yes', 'otherOwner iris1'],
  ['no load balancer', { spec: { type: 'ClusterIP' } }, 'notLoadBalancer', 'notLoadBalancer'],
  [
    'another load balancer class',
    { spec: { loadBalancerClass: 'x.io/lb' } },
    'otherClass',
    'otherClass',
  ],
  ['no address', { meta: { ips: [] } }, 'noIPAllocated', 'noIPAllocated'],
  ['a host name', { meta: { ingress: [{ hostname: 'a.b' }] } }, 'invalidIP', 'invalidIP'],
  ['no pool', { meta: { ips: ['192.0.2.1'] } }, 'ipNotAllowed', 'ipNotAllowed'],
  ['no advertisement', { config: [] }, 'notOwner', 'notOwner'],
  [
    'an advertisement for other Services',
    { config: [BY_SELECTOR] },
    'noMatchingAdvertisement',
    'noMatchingAdvertisement',
  ],
  [
    'an advertisement by the labels of the Service',
    { config: [BY_SELECTOR], meta: TIER_A },
    'otherOwner iris2',
    'yes',
  ],
  [
    'a shared address and an advertisement that selects Services',
    {
      config: [BY_SELECTOR, ALL],
      meta: { ...TIER_A, annotations: { 'metallb.universe.tf/allow-shared-ip': '' } },
    },
    'sharedIPWithServiceSelector',
    'sharedIPWithServiceSelector',
  ],
  [
    'a shared address and an advertisement that does not select the Service',
    { config: [BY_SELECTOR, ALL], meta: { annotations: { 'metallb.io/allow-shared-ip': 'k' } } },
    'otherOwner iris2',
    'yes',
  ],
  ['no endpoints', { endpoints: [] }, 'noEndpoints', 'noEndpoints'],
  ['no endpoint is ready', { endpoints: [on(ON1, UNREADY)] }, 'noEndpoints', 'noEndpoints'],
  [
    'an endpoint serves, but is neither ready nor ending',
    { endpoints: [on(ON1, SERVING)] },
    'noEndpoints',
    'noEndpoints',
  ],
  [
    'an endpoint is ready but not serving',
    { endpoints: [on(ON1, { serving: false })] },
    'otherOwner iris2',
    'yes',
  ],
  [
    'an endpoint without an address',
    { endpoints: [{ ...ON1, addresses: [] }] },
    'otherOwner iris2',
    'yes',
  ],
  ['Local: an endpoint on one node', { spec: LOCAL }, 'yes', 'noLocalEndpoints iris1'],
  [
    'Local: endpoints on both nodes',
    { spec: LOCAL, endpoints: [ON1, ON2] },
    'otherOwner iris2',
    'yes',
  ],
  [
    'Local: the number of endpoints does not count',
    { spec: LOCAL, endpoints: [ON1, ON1, ON2] },
    'otherOwner iris2',
    'yes',
  ],
  [
    'Local: terminating, but serving',
    { spec: LOCAL, endpoints: [ON1, on(ON2, ENDING)] },
    'otherOwner iris2',
    'yes',
  ],
  [
    'Local: terminating, but serving, among speakers of Ferrule alone',
    {
      spec: LOCAL,
      endpoints: [ON1, on(ON2, ENDING)],
      options: { members: new Set(['iris1', 'iris2']) },
    },
    'yes',
    'noLocalEndpoints iris1',
  ],
  [
    'Local: all are terminating, among speakers of Ferrule alone',
    {
      spec: LOCAL,
      endpoints: [ON1, ON2].map((one) => on(one, ENDING)),
      options: { members: new Set(['iris1', 'iris2']) },
    },
    'otherOwner iris2',
    'yes',
  ],
  [
    'Local: ready on one node only',
    { spec: LOCAL, endpoints: [ON1, on(ON2, UNREADY)] },
    'yes',
    'noLocalEndpoints iris1',
  ],
  [
    'Local: ready on no node',
    { spec: LOCAL, endpoints: [on(ON1, UNREADY), on(ON2, UNREADY)] },
    'noEndpoints',
    'noEndpoints',
  ],
  [
    'Local: an endpoint without a node',
    { spec: LOCAL, endpoints: [{ addresses: ['10.1.0.1'] }] },
    'noLocalEndpoints',
    'noLocalEndpoints',
  ],
  [
    'an advertisement for one node',
    { config: [only('iris1')] },
    'yes',
    'nodeNotInAdvertisement iris1',
  ],
  [
    'an advertisement for each node, one of which selects the Service',
    { config: [only('iris1'), only('iris2', { serviceSelectors: [{ matchLabels: { a: 'b' } }] })] },
    'yes',
    'nodeNotInAdvertisement iris1',
  ],
  [
    'Local: endpoint and advertisement on different nodes',
    { config: [only('iris2')], spec: LOCAL },
    'nodeNotInAdvertisement',
    'noLocalEndpoints',
  ],
  [
    'the owner is excluded',
    { nodes: [node('iris1'), node('iris2', EXCLUDED)] },
    'yes',
    'nodeLabeledExcludeBalancers iris1',
  ],
  [
    'both are excluded',
    { nodes: [node('iris1', EXCLUDED), node('iris2', EXCLUDED)] },
    'nodeLabeledExcludeBalancers',
    'nodeLabeledExcludeBalancers',
  ],
  [
    'both are excluded, with --ignore-exclude-lb',
    {
      nodes: [node('iris1', EXCLUDED), node('iris2', EXCLUDED)],
      options: { ignoreExcludeLb: true },
    },
    'otherOwner iris2',
    'yes',
  ],
  [
    'the network of the owner is unavailable',
    { nodes: [node('iris1'), node('iris2', {}, unavailable('True'))] },
    'yes',
    'nodeNetworkUnavailable iris1',
  ],
  [
    'the network of the owner is in an unknown state',
    { nodes: [node('iris1'), node('iris2', {}, unavailable('Unknown'))] },
    'otherOwner iris2',
    'yes',
  ],
  [
    'the speaker of the owner is dead',
    { options: { members: new Set(['iris1']) } },
    'yes',
    'speakerNotAlive iris1',
  ],
  [
    'a member without a Node object',
    { nodes: [node('iris1')], options: { members: new Set(['iris1', 'iris2']) } },
    'otherOwner iris2',
    'yes',
  ],
  [
    'the owner is out of service',
    { nodes: [node('iris1'), outOfService('iris2')] },
    'yes',
    'nodeOutOfService iris1',
  ],
  [
    'the owner has that taint, and is ready',
    { nodes: [node('iris1'), outOfService('iris2', 'True')] },
    'otherOwner iris2',
    'yes',
  ],
  [
    'the owner has that taint, and the gossip hears it',
    {
      nodes: [node('iris1'), outOfService('iris2')],
      options: { members: new Set(['iris1', 'iris2']) },
    },
    'otherOwner iris2',
    'yes',
  ],
  ['a node without a Node object', { nodes: [node('iris1')] }, 'yes', 'noSuchNode iris1'],
  ['a preference', { config: [preferring('iris1', 1)] }, 'yes', 'otherOwner iris1'],
  [
    'two preferences of 40 against one of 50',
    { config: [preferring('iris1', 40), preferring('iris1', 40, 'b'), preferring('iris2', 50)] },
    'yes',
    'otherOwner iris1',
  ],
  [
    'with equal preferences the digest decides',
    { config: [preferring('iris1', 7), preferring('iris2', 7)] },
    'otherOwner iris2',
    'yes',
  ],
  [
    'Local excludes a preferred node',
    { config: [preferring('iris1', 1)], spec: LOCAL, endpoints: [ON2] },
    'noLocalEndpoints iris2',
    'yes',
  ],
  [
    'two families, one owner: the first address decides',
    { meta: { ips: ['10.20.30.2', 'fd00:1::1'] } },
    'yes',
    'otherOwner iris1',
  ],
] as [string, Situation, string, string][]) {
  test(`the node that answers: ${name}`, () => {
    assert.deepEqual(decide(situation).map(textOf), [first, second])
  })
}

function hostname(name: string) {
  return { matchLabels: { 'kubernetes.io/hostname': name } }
}

const bound = (name: string, ...interfaces: string[]) => l2Ad(name, { interfaces })

for (const [name, config, linkNames, expected] of [
  ['no list means all', [ALL], ['eth0'], ''],
  ['one list, sorted', [bound('a', 'eth1', 'eth0')], ['eth0'], 'eth0,eth1'],
  ['the union of two lists', [bound('a', 'eth1'), bound('b', 'eth0')], ['eth0'], 'eth0,eth1'],
  ['a list and an advertisement without one mean all', [bound('a', 'eth1'), ALL], ['eth9'], ''],
  ['the interfaces of the node are not known yet', [bound('a', 'eth1')], undefined, 'eth1'],
  [
    'none of the listed interfaces exists',
    [bound('a', 'eth1', 'eth2')],
    ['eth0'],
    'noInterface iris2',
  ],
  ['the node has no interface', [bound('a', 'eth1')], [], 'noInterface iris2'],
  [
    'the list for another node does not count',
    [only('iris1', { interfaces: ['eth1'] }), only('iris2', { interfaces: ['eth2'] })],
    ['eth2'],
    'eth2',
  ],
] as [string, Given[], string[] | undefined, string][]) {
  test(`interfaces that answer: ${name}`, () => {
    const options = linkNames ? { links: links(...linkNames) } : {}
    const decision = decide({ config, options })[1]!
    const text = decision.announce ? decision.interfaces.join() : textOf(decision)
    assert.equal(text, expected)
  })
}

test('missing interfaces of the owner do not change the decision of other nodes', () => {
  const options = { links: links('eth0') }
  const [other, owner] = decide({ config: [bound('a', 'eth1')], options })
  assert.deepEqual(
    [other, owner].map((one) => textOf(one!)),
    ['otherOwner iris2', 'noInterface iris2'],
  )
})

test('every address has one owner, and two nodes share the addresses', () => {
  const owned = new Map<string, number>()
  for (let at = 1; at < 256; at++) {
    const decisions = decide({ meta: { ips: [`10.20.30.${at}`] } })
    const owners = decisions.flatMap((one, index) => (one.announce ? [`iris${index + 1}`] : []))
    assert.equal(owners.length, 1)
    owned.set(owners[0]!, (owned.get(owners[0]!) ?? 0) + 1)
  }
  assert.deepEqual(Object.fromEntries(owned), { iris1: 134, iris2: 121 })
})

test('a host without Node objects answers by itself', () => {
  const [first, second] = decide({ nodes: [] })
  assert.deepEqual([textOf(first!), textOf(second!)], ['yes', 'yes'])
})

test('a legacy pool of protocol layer2 needs no advertisement', () => {
  const old = legacyPool('old', { protocol: 'layer2', addresses: ['172.16.0.0/24'] })
  const decisions = decide({ config: [old], meta: { ips: ['172.16.0.1'] } })
  assert.equal(decisions.filter((one) => one.announce).length, 1)
})

const IRIS1 = { members: new Set(['iris1']) }
const IRIS2 = { members: new Set(['iris2']) }
const PAIR1 = { members: new Set(['iris1', 'iris9']) }
const PAIR2 = { members: new Set(['iris2', 'iris9']) }
const HELD = {
  mode: 'sticky',
  holders: new Map([['default/web', new Map([['iris1', 7]])]]),
} as const

for (const [name, situation, views, winner] of [
  ['the election decides', {}, [IRIS1, IRIS2], 'iris2'],
  [
    'the preferred node keeps it',
    { config: [ALL, preferring('iris1', 5)] },
    [IRIS1, IRIS2],
    'iris1',
  ],
  ['the holder keeps it', { options: { ownership: HELD } }, [IRIS1, IRIS2], 'iris1'],
  ['a node that lost the others gives it up', {}, [PAIR1, IRIS2], 'iris1'],
  [
    'a node that has just lost the others gives it up',
    {},
    [PAIR1, { ...PAIR2, isCutOff: true }],
    'iris1',
  ],
] as const) {
  test(`two nodes answer because they do not see each other: ${name}`, () => {
    const ranks = views.map((view, at) => {
      const options = { ...(situation as Situation).options, ...view }
      const decision = decide({ ...situation, options })[at]!
      assert.ok(decision.announce)
      return decision.rank
    })
    const isFirst = Buffer.compare(ranks[0]!, ranks[1]!) < 0
    assert.equal(isFirst ? 'iris1' : 'iris2', winner)
  })
}

const having = (name: string, address: string) =>
  node(name, {}, { addresses: [{ type: 'InternalIP', address }] })
const BOTH = {
  spec: { clusterIPs: ['10.96.0.1', 'fd00::1'] },
  meta: { ips: ['10.20.30.1', 'fd00:1::1'] },
}
const GATEWAY = { options: { gateways: new Set(['10.20.30.1']) } }
const OF_IRIS1 = { nodes: [having('iris1', '10.20.30.1'), node('iris2')] }

for (const [what, situation, expected] of [
  ['the address of another node', OF_IRIS1, 'addressOfNode iris1'],
  ['its own address', { nodes: [node('iris1'), having('iris2', '10.20.30.1')] }, '10.20.30.1'],
  ['its gateway', GATEWAY, 'addressOfGateway iris2'],
  ['the address of another node, and a second one', { ...OF_IRIS1, ...BOTH }, 'fd00:1::1'],
  ['its gateway, and a second address', { ...GATEWAY, ...BOTH }, 'fd00:1::1'],
] as [string, Situation, string][]) {
  test(`the elected node leaves to the network what it needs: ${what}`, () => {
    const [, elected] = decide(situation)
    const answered = elected!.announce
      ? elected!.addresses.map(({ text }) => text).join()
      : undefined
    assert.equal(answered ?? textOf(elected!), expected)
    assert.ok(!('standby' in elected!), 'the responder must not get the address either')
  })
}
