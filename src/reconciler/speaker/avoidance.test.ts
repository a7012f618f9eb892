import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  bgpAd,
  l2Ad,
  node,
  PLAN_FLAGS,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { l2DecisionOf } from '../../../test/support/objects/decisions.ts'
import { classesOf } from '../../render/classes.ts'
import {
  type AvoidCause,
  explainAvoidance,
  nodeRankOf,
  reportedCauses,
  whyAvoided,
} from './avoidance.ts'
import { previewDrain } from './drain-outlook.ts'
import type { L2World } from './election/l2-world.ts'
import { planSpeaker } from './plan.ts'

const DRAINED: AvoidCause[] = [{ because: 'cordon' }]
const UNHEALTHY: AvoidCause[] = [{ because: 'proxyUnhealthy' }]
const NODES = ['iris1', 'iris2']
/** The hash elects iris2. */
const WEB = service('web', {}, { ips: ['10.20.30.1'] })
const OBJECTS = world([
  ...[
    pool('p', ['10.20.30.0/24']),
    bgpAd('all', { asPathPrepend: 1 }),
    l2Ad('all'),
    peer('router'),
  ],
  ...NODES.map((name) => node(name)),
  ...[WEB, slice('web', [{ addresses: ['10.1.0.1'] }])],
])
const worldOf = (name: string, more: Partial<L2World>): L2World => ({
  ...OBJECTS,
  ...PLAN_FLAGS,
  ...more,
  node: name,
  hostname: name,
})

for (const [value, rank] of [
  ['', 'drained'],
  ['true', 'drained'],
  ['no', 'drained'],
  ['false', 'usual'],
] as const) {
  test(`the drain label with the value "${value}" gives the rank ${rank}`, () => {
    const { nodes } = world([node('n1', { 'ferrule.dev/drain': value })])
    assert.equal(nodeRankOf(whyAvoided({ nodes, drainOn: [] }, 'n1')), rank)
  })
}

for (const [causes, rank] of [
  [DRAINED, 'drained'],
  [UNHEALTHY, 'unhealthy'],
  [[...DRAINED, { because: 'notReadySinceBoot' }], 'unhealthy'],
] as [AvoidCause[], string][]) {
  test(`speaker and command give the same rank where ${explainAvoidance(causes)}`, () => {
    const reported = reportedCauses(causes.map(({ because }) => because))
    assert.deepEqual([causes, reported].map(nodeRankOf), [rank, rank])
  })
}

const AVOIDED = { localPref: 0, communities: ['65535:0'], largeCommunities: [] }
for (const [causes, attributes] of [
  [[], { asPathPrepend: 1, communities: [], largeCommunities: [] }],
  [DRAINED, { ...AVOIDED, asPathPrepend: 4 }],
  [UNHEALTHY, { ...AVOIDED, asPathPrepend: 7, origin: 'incomplete' }],
] as [AvoidCause[], object][]) {
  test(`the attributes of a route of the rank ${nodeRankOf(causes)}`, () => {
    const { frr } = planSpeaker(worldOf('iris1', { knownCauses: new Map([['iris1', causes]]) }))
    assert.deepEqual(
      classesOf(frr).flatMap(({ members }) => [...members.values()]),
      [attributes],
    )
  })
}

const known = (iris1: AvoidCause[], iris2: AvoidCause[]): Partial<L2World> => ({
  knownCauses: new Map(Object.entries({ iris1, iris2 })),
})
const BOTH = { members: new Set(NODES), avoided: new Set(NODES) }
for (const [what, more, expected] of [
  ['usual before drained', known([], DRAINED), ['yes', 'nodeAvoided']],
  ['drained before unhealthy', known(DRAINED, UNHEALTHY), ['yes', 'nodeAvoided']],
  ['the hash among the unhealthy', known(UNHEALTHY, UNHEALTHY), ['otherOwner', 'yes']],
  ['by the gossip', { ...BOTH, unhealthy: new Set(['iris2']) }, ['yes', 'nodeAvoided']],
  [
    'with gossip, nothing else counts',
    { ...BOTH, ...known(DRAINED, UNHEALTHY) },
    ['otherOwner', 'yes'],
  ],
  [
    'an unhealthy node before one without a carrier',
    { ...BOTH, unhealthy: new Set(['iris2']), unable: new Map([['iris1', new Set(['*/4'])]]) },
    ['interfaceDown', 'yes'],
  ],
] as [string, Partial<L2World>, string[]][]) {
  test(`ranks on layer 2: ${what}`, () => {
    const decisions = NODES.map((name) => l2DecisionOf(worldOf(name, more), WEB))
    assert.deepEqual(
      decisions.map((decision) => (decision.announce ? 'yes' : decision.because)),
      expected,
    )
  })
}

for (const [own, other, isStaying] of [
  [[], UNHEALTHY, true],
  [UNHEALTHY, DRAINED, false],
  [UNHEALTHY, UNHEALTHY, true],
] as [AvoidCause[], AvoidCause[], boolean][]) {
  test(`the preview of a drain with the ranks ${[own, other].map(nodeRankOf)}`, () => {
    assert.deepEqual(previewDrain(worldOf('iris1', known(own, other)), undefined), [
      { service: 'default/web', isStaying },
    ])
  })
}
