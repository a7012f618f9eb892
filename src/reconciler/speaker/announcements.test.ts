import assert from 'node:assert/strict'
import test from 'node:test'
import {
  bgpAd,
  type Given,
  l2Ad,
  node,
  PLAN_FLAGS,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { links } from '../../../test/support/objects/links.ts'
import { warmPlanner } from '../../../test/support/objects/warm-planner.ts'
import type { L2World } from './election/l2-world.ts'
import { planLayer2 } from './election/plan-layer2.ts'
import { planSpeaker } from './plan.ts'

const POOL = pool('p', ['192.0.2.0/24', 'fd00::/64'])
const ALL = l2Ad('all')
const WEB: Given[] = [
  service('web', {}, { ips: ['192.0.2.1'] }),
  slice('web', [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
]
const N1 = node('n1')
const N2 = node('n2')
const options = { node: 'n1', hostname: 'n1', ...PLAN_FLAGS }
const worldOf = (...given: Given[]): L2World => ({ ...world(given), ...options })
const EXCLUDED = { 'node.kubernetes.io/exclude-from-external-load-balancers': '' }

const BASE = {
  ...worldOf(POOL, ALL, bgpAd('a'), N1, N2, ...WEB),
  members: new Set(['n1', 'n2']),
}
const withNodes = (...nodes: Given[]) => ({ ...BASE, nodes: worldOf(...nodes).nodes })

function warmServices() {
  const plan = warmPlanner()
  return (...worlds: Parameters<typeof plan>) => plan(...worlds).services
}

// These inputs of the layer 2 decision change, while the Service itself stays the same.
for (const [name, next, isKept] of [
  ['the same world', BASE, true],
  ['the time passes', { ...BASE, now: BASE.now + 1 }, true],
  ['another node sends a heartbeat', withNodes(N1, node('n2')), true],
  ['another node is excluded', withNodes(N1, node('n2', EXCLUDED)), false],
  ['this node is labelled', withNodes(node('n1', { a: 'b' }), N2), true],
  ['this node is excluded', withNodes(node('n1', EXCLUDED), N2), false],
  ['a node is deleted while its speaker is alive', withNodes(N1), true],
  ['the same speakers are alive', { ...BASE, members: new Set(['n2', 'n1']) }, true],
  ['a speaker dies', { ...BASE, members: new Set(['n1']) }, false],
  ['the links become known', { ...BASE, links: links('eth0') }, false],
  ['the configuration changes', { ...BASE, config: worldOf(POOL, ALL, N1, N2).config }, false],
  ['the endpoints change', { ...BASE, slices: new Map() }, false],
] as [string, L2World, boolean][]) {
  test(`a decision is ${isKept ? 'kept' : 'made again'}: ${name}`, () => {
    const plan = warmServices()
    const before = plan(BASE)[0]
    const after = plan(next)[0]
    assert.deepEqual(after, planSpeaker(next).services[0])
    if (isKept) assert.equal(after, before)
    else assert.notEqual(after, before)
  })
}

test('a speaker that dies changes the layer 2 decision, not the BGP decision', () => {
  const plan = warmServices()
  const [before] = plan(BASE)
  const [after] = plan({ ...BASE, members: new Set(['n1']) })
  assert.equal(after!.bgp, before!.bgp)
  assert.notEqual(after!.l2, before!.l2)
})

test('an announcement has a layer 2 decision only while an L2Advertisement exists', () => {
  const plan = warmServices()
  const [before] = plan(BASE)
  const without = { ...BASE, config: worldOf(POOL, bgpAd('a'), N1, N2).config }
  assert.ok(!('l2' in plan(without)[0]!))
  assert.deepEqual(plan(BASE)[0], before)
})

const EMPTY = { ...BASE, services: new Map() }
const MOVED = { ...BASE, services: worldOf(service('web', {}, { ips: ['192.0.2.2'] })).services }

for (const [what, before, ofBgp, ofLayer2, expected] of [
  ['layer 2 has a new Service first', EMPTY, EMPTY, BASE, '192.0.2.1 waitingForFrr l2'],
  ['BGP has a new Service first', EMPTY, BASE, EMPTY, '192.0.2.1 bgp'],
  ['layer 2 loses a Service first', BASE, BASE, EMPTY, '192.0.2.1 bgp'],
  ['layer 2 has a new address first', BASE, BASE, MOVED, '192.0.2.2 bgp l2'],
  ['BGP has a new address first', BASE, MOVED, BASE, '192.0.2.2 bgp l2'],
  ['BGP loses a Service first', BASE, EMPTY, BASE, ''],
] as const) {
  test(`one protocol is ahead: ${what}`, () => {
    const plan = warmServices()
    plan(before)
    const words = plan(ofBgp, ofLayer2).flatMap(({ addresses, bgp, l2 }) => [
      ...addresses,
      bgp.announce ? 'bgp' : bgp.because,
      ...(l2 ? ['l2'] : []),
    ])
    assert.equal(words.join(' '), expected)
    const after = ofBgp === before ? ofLayer2 : ofBgp
    assert.deepEqual(plan(after), planSpeaker(after).services)
  })
}

/** Returns the addresses and interfaces that n1 answers on when it is the only node. */
function answered(...given: Given[]): string[] {
  const { addresses } = planLayer2(planSpeaker(worldOf(POOL, N1, ...given)).services)
  return addresses.map(({ address, interfaces }) => [address.text, ...interfaces].join(' '))
}

const sharing = (name: string, ips: string[], tier = ''): Given[] => [
  service(name, {}, { ips, labels: { tier } }),
  slice(name, [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
]
const ofTier = (tier: string, interfaces: string[]) =>
  l2Ad(tier, { interfaces, serviceSelectors: [{ matchLabels: { tier } }] })

test('addresses are sorted and listed once, even when several Services share or spell them differently', () => {
  assert.deepEqual(
    answered(
      ALL,
      ...sharing('a', ['192.0.2.10', 'FD00:0::1']),
      ...sharing('b', ['192.0.2.9']),
      ...sharing('c', ['192.0.2.9', 'fd00::1']),
    ),
    ['192.0.2.9', '192.0.2.10', 'fd00::1'],
  )
})

test('a shared address has the interfaces of all its Services; one Service without a list means all interfaces', () => {
  const ads = [ofTier('x', ['eth2', 'eth1']), ofTier('y', ['eth0', 'eth1']), ofTier('z', [])]
  const both = [...sharing('a', ['192.0.2.1'], 'x'), ...sharing('b', ['192.0.2.1'], 'y')]
  assert.deepEqual(answered(...ads, ...both), ['192.0.2.1 eth0 eth1 eth2'])
  assert.deepEqual(answered(...ads, ...both, ...sharing('c', ['192.0.2.1'], 'z')), ['192.0.2.1'])
  assert.deepEqual(answered(...ads, ...sharing('0', ['192.0.2.1'], 'z'), ...both), ['192.0.2.1'])
})
