import assert from 'node:assert/strict'
import test from 'node:test'
import * as fc from 'fast-check'
import {
  l2Ad,
  node,
  PLAN_FLAGS,
  pool,
  service,
  slice,
  world,
} from '../../../../test/support/objects/build.ts'
import { elect } from '../../../../test/support/objects/hash-election.ts'
import { address } from '../../../net/address.ts'
import { runAtOnce, WORK_AT_ONCE } from '../../../tasks/steps.ts'
import { ElectionDraft } from './draft.ts'
import { Elections } from './elect.ts'
import type { L2World } from './l2-world.ts'
import { Layer2Planner } from './plan-layer2.ts'
import { parseUnableLinks } from './unable-links.ts'

const NODES = Array.from({ length: 200 }, (_, at) => `n${at}`)
const ADDRESSES = Array.from({ length: 500 }, (_, at) => address(`10.20.${at >> 8}.${at & 255}`))

test('a draft says exactly whether this node wins, and otherwise names a node that beats it', async () => {
  const some = NODES.slice(0, 12)
  const [nodes, addresses] = [fc.constantFrom(...some), fc.constantFrom(...ADDRESSES)]
  await fc.assert(
    fc.property(fc.subarray(some), nodes, addresses, (candidates, own, ip) => {
      const draft = new ElectionDraft(new Elections())
      draft.allow(0)
      const named = draft.winner(candidates, ip, own)
      const order = elect(candidates, ip)
      if (order.length === 0 || order[0] === own) return assert.equal(named, order[0])
      const better = order.includes(own) ? order.slice(0, order.indexOf(own)) : order
      assert.ok(better.includes(named!))
    }),
  )
})

test('a draft needs few digests for an address, and its elections finish in short steps', () => {
  const elections = new Elections()
  const draft = new ElectionDraft(elections)
  draft.allow(0)
  for (const ip of ADDRESSES) draft.winner(NODES, ip, 'n0')
  const ofDraft = elections.digests
  assert.ok(ofDraft < ADDRESSES.length * 10, `${ofDraft} digests`)

  // Each pass may stop after one step.
  const steps: number[] = []
  for (let isDone = false; !isDone;) {
    const before = elections.digests
    isDone = draft.finish().next().done === true
    steps.push(elections.digests - before)
  }
  assert.deepEqual(steps, [...Array(6).fill(WORK_AT_ONCE), 4_000])
  for (const ip of ADDRESSES) assert.equal(elections.knownWinner(NODES, ip), elect(NODES, ip)[0])
})

const SERVICES = ADDRESSES.flatMap(({ text }, at) => [
  service(`web-${at}`, {}, { ips: [text] }),
  slice(`web-${at}`, [{ nodeName: 'n0', addresses: ['10.1.0.1'] }]),
])
const OBJECTS = [pool('pool', ['10.20.0.0/16']), ...NODES.map((name) => node(name)), ...SERVICES]
const LARGE = { ...world([...OBJECTS, l2Ad('all')]), ...PLAN_FLAGS, node: 'n0', hostname: 'n0' }
const OTHERS = NODES.slice(1)

for (const [what, more] of [
  ['all nodes', {}],
  ['this node is no member', { members: new Set(OTHERS) }],
  ['avoided nodes', { members: new Set(NODES), avoided: new Set(OTHERS.slice(100)) }],
  [
    'nodes that cannot answer',
    { unable: new Map(OTHERS.slice(100).map((name) => [name, parseUnableLinks('*')])) },
  ],
  ['sticky', { ownership: { mode: 'sticky', holders: new Map() } }],
] as [string, Partial<L2World>][]) {
  test(`a draft has the addresses of the plan, and the plan after it has every owner: ${what}`, () => {
    const given = { ...LARGE, ...more }
    const expected = new Layer2Planner().plan(given)
    const planner = new Layer2Planner()
    assert.deepEqual(runAtOnce(planner.planQuickly(given)).l2, expected.l2)
    assert.ok(planner.isDraft)
    runAtOnce(planner.finishElections())
    assert.ok(planner.isDraft)
    assert.deepEqual(planner.plan(given), expected)
    assert.ok(!planner.isDraft)
  })
}

const WIDE_SERVICES = Array.from({ length: 50 }, (_, at) => [
  service(
    `wide-${at}`,
    {},
    { ips: ADDRESSES.slice(10 * at, 10 * at + 10).map(({ text }) => text) },
  ),
  slice(`wide-${at}`, [{ nodeName: 'n0', addresses: ['10.1.0.1'] }]),
])

for (const [what, more] of [
  ['spread', { ownership: { mode: 'spread', holders: new Map() } }],
  ['several addresses', world(WIDE_SERVICES.flat())],
] as [string, Partial<L2World>][]) {
  test(`100,000 digests for few Services take several steps: ${what}`, () => {
    const { services = LARGE.services, slices = LARGE.slices, ownership } = more
    const steps = new Layer2Planner().planQuickly({ ...LARGE, services, slices, ownership })
    assert.ok([...steps].length >= 4)
  })
}

test('the death of a speaker needs no draft', () => {
  const planner = new Layer2Planner()
  planner.plan({ ...LARGE, members: new Set(NODES) })
  runAtOnce(planner.planQuickly({ ...LARGE, members: new Set(NODES.slice(0, -1)) }))
  assert.ok(!planner.isDraft)
})

test('the open elections end with the last L2Advertisement', () => {
  const planner = new Layer2Planner()
  runAtOnce(planner.planQuickly(LARGE))
  runAtOnce(planner.planQuickly({ ...LARGE, ...world(OBJECTS) }))
  assert.ok(!planner.isDraft)
})
