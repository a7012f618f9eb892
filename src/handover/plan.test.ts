import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  HANDOVER_WORLD,
  MACHINE,
  nodeAt as node,
} from '../../test/support/objects/handover-world.ts'
import { address } from '../net/address.ts'
import { prefix } from '../net/prefix.ts'
import { NO_MAC } from './offer.ts'
import type { PathHealth } from './path-tests.ts'
import type { HandoverNode } from './paths.ts'
import { type HandoverWorld, planHandover } from './plan.ts'
import { HOLD_MS } from './rules/words.ts'

/** `health` has the direct path and then the tunnel, for all nodes. */
const planOf = (
  nodes: HandoverNode[],
  more: Partial<HandoverWorld> = {},
  health: PathHealth[] = [],
) =>
  planHandover({
    ...HANDOVER_WORLD,
    nodes,
    healthOf: (id) => health[id % 2] ?? 'working',
    ...more,
  })

const NEAR = node('10.0.0.2')
const FAR = node('10.0.1.3')

for (const [what, plan, expected] of [
  ['a node on the link', planOf([NEAR]), 'asks direct, tests direct'],
  ['a node in another subnet', planOf([FAR]), 'asks tunnel, tests tunnel, tunnel'],
  [
    'a node without Ethernet',
    planOf([{ ...NEAR, mac: NO_MAC }]),
    'asks tunnel, tests tunnel, tunnel',
  ],
  [
    'a pool of a family that the link lacks',
    planOf([NEAR], { prefixes: [prefix('2001:db8::/64')] }),
    'asks tunnel, tests tunnel, tunnel',
  ],
  [
    'another node needs the tunnel',
    planOf([{ ...NEAR, needsTunnel: true }]),
    'asks direct, tests direct, tunnel',
  ],
  ['a strict filter', planOf([{ ...NEAR, isStrict: true }]), 'asks tunnel, tests tunnel, tunnel'],
  [
    'a strict filter and no VXLAN',
    planOf([{ ...NEAR, isStrict: true }], { canTunnel: false }),
    'asks direct, tests direct',
  ],
  ['the link fails', planOf([NEAR], {}, ['failed']), 'asks tunnel, tests direct tunnel, tunnel'],
  [
    'both paths fail',
    planOf([NEAR], {}, ['failed', 'failed']),
    'asks direct, tests direct tunnel, tunnel, unreached n2',
  ],
  ['another subnet and no VXLAN', planOf([FAR], { canTunnel: false }), 'unreached n3'],
  [
    'an absent node fails',
    planOf([{ ...FAR, isAbsent: true }], {}, ['failed', 'failed']),
    'asks tunnel, tests tunnel, tunnel',
  ],
  ['a new node', planOf([NEAR], {}, ['untested']), 'asks direct, tests direct, testing'],
  ['a speaker has restarted', planOf([], { hasMet: false }), 'testing'],
  ['this node has booted', planOf([], { hasMet: false, isBooting: true }), 'patient, testing'],
  ['its tests are back', planOf([NEAR], { isBooting: true }), 'asks direct, tests direct'],
  ['no pool', planOf([NEAR, FAR], { prefixes: [] }), ''],
] as const) {
  test(`paths: ${what}`, () => {
    const { rules, tests, facts } = plan
    const vias = (ids: readonly number[]) =>
      ids.map((id) => rules.paths.find((path) => path.id === id)?.via).join(' ')
    const words = [
      rules.chosen.length > 0 && `asks ${vias(rules.chosen)}`,
      tests.length > 0 && `tests ${vias(tests.map(({ id }) => id))}`,
      rules.tunnel && 'tunnel',
      facts.unreached.length > 0 && `unreached ${facts.unreached}`,
      rules.holdMs > HOLD_MS.usual && 'patient',
      facts.isTesting && 'testing',
    ]
    assert.equal(words.filter(Boolean).join(', '), expected)
  })
}

test('a test has the size of the link, or of the tunnel over IPv6', () => {
  assert.deepEqual(
    planOf([NEAR, FAR]).tests.map(({ bytes }) => bytes),
    [1_500, 1_500],
  )
  const overIpv6 = (mtu: number) =>
    planOf([{ ...FAR, address: address('2001:db8:1::3') }], {
      address: address('2001:db8::5'),
      machine: { ...MACHINE, mtu },
      udpPrefixes: [prefix('192.0.2.0/24')],
    })
  assert.deepEqual(
    [overIpv6(1_500).tests[0]?.bytes, overIpv6(1_500).facts.udpBytesMax],
    [1_430, 1_430],
  )
  assert.equal(overIpv6(1_570).facts.udpBytesMax, undefined)
})

test('nodes without conntrack send each other both questions and copies, unless 16 are such', () => {
  const machine = { ...MACHINE, isUntracked: true }
  const untracked = { ...NEAR, isUntracked: true }
  const { rules, offer } = planOf([untracked], { machine })
  assert.ok(offer.isUntracked)
  assert.deepEqual([rules.chosen.length, rules.silentHops], [1, [NEAR.address]])
  const copiesBeside = (nodes: HandoverNode[]) => planOf(nodes, { machine }).rules.silentHops.length
  const crowds = [Array(15).fill(untracked), Array(16).fill(untracked)]
  assert.deepEqual([...crowds, [NEAR, { ...FAR, isUntracked: true }]].map(copiesBeside), [15, 0, 0])
})

test('a node that waits for its kube-proxy does not change how the others ask', () => {
  assert.deepEqual(planOf([{ ...NEAR, isUntracked: true }]).rules, planOf([NEAR]).rules)
})
