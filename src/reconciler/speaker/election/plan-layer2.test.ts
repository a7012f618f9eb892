// Speakers with different knowledge must not all leave an address to each other.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  build,
  type Given,
  l2Ad,
  node,
  PLAN_FLAGS,
  pool,
  service,
  slice,
  world,
} from '../../../../test/support/objects/build.ts'
import type { L2World } from './l2-world.ts'
import { Layer2Planner } from './plan-layer2.ts'

const NAMES = ['iris1', 'iris2', 'iris3']
const ADDRESS = '10.20.30.1'
const RANGE = { addresses: ['10.20.30.0/24'] }

/** The nodes that give their responder an address. */
function answering(objects: readonly Given[], options: Partial<L2World> = {}): string[] {
  const base = world([l2Ad('all'), ...NAMES.map((name) => node(name)), ...objects])
  const shared = { ...base, ...PLAN_FLAGS, members: new Set(NAMES), ...options }
  return NAMES.filter(
    (name) => new Layer2Planner().plan({ ...shared, node: name, hostname: name }).l2?.addresses[0],
  )
}

const podOn = (name: string, nodeName: string) =>
  slice(name, [{ nodeName, addresses: ['10.1.0.1'] }])

test('a node with old objects stands by for a shared address where it has any Pod', () => {
  const meta = { ips: [ADDRESS], annotations: { 'metallb.io/allow-shared-ip': 'key' } }
  const sharers = ['iris1', 'iris2', 'iris2'].flatMap((nodeName, at) => [
    service(`web${at}`, { externalTrafficPolicy: 'Local', ports: [80 + at] }, meta),
    podOn(`web${at}`, nodeName),
  ])
  const objects = [pool('pool', { ...RANGE, localSharing: true }), ...sharers]
  assert.deepEqual(answering(objects), ['iris2'])
  // The two Pods may have left iris2 since. Then the other speakers count on iris1.
  assert.deepEqual(answering(objects, { isBehind: true }), ['iris1', 'iris2'])
})

const DUAL = { clusterIPs: ['10.96.0.1', 'fd00::1'] }
const RELATIVE = build('IPAddressPool', 'pool', {
  spec: { ...RANGE, nodeNetwork: { hosts: ['::1000-::10ff'] } },
  status: { nodeNetworks: [{ family: 6, network: '2001:db8::/64' }] },
})
const WITH_CLASS = pool('pool', { ...RANGE, extraClasses: ['example.com/lb'] })

for (const [what, itsPool, spec, ips, isKnown] of [
  ['an extra class', WITH_CLASS, { loadBalancerClass: 'example.com/lb' }, [ADDRESS], false],
  ['the usual class in that pool', WITH_CLASS, {}, [ADDRESS], true],
  ["an address in the nodes' network", RELATIVE, DUAL, [ADDRESS, '2001:db8::1000'], false],
  ['a listed address of that pool', RELATIVE, {}, [ADDRESS], true],
  ['one address outside the pools', pool('pool', RANGE), DUAL, [ADDRESS, '2001:db8::1'], false],
] as const) {
  test(`a speaker of MetalLB ${isKnown ? 'wins' : 'cannot win'} a Service with ${what}`, () => {
    const objects = [itsPool, service('web', spec, { ips }), podOn('web', 'iris1')]
    const [winner = ''] = answering(objects)
    const beside = answering(objects, { metallbMembers: new Set([winner]) })
    assert.equal(beside.length, 1)
    assert.equal(beside[0] === winner, isKnown)
  })
}
