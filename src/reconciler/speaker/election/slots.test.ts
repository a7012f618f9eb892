import assert from 'node:assert/strict'
import test from 'node:test'
import * as fc from 'fast-check'
import { runCount } from '../../../../test/support/harness/seed.ts'
import {
  type Given,
  l2Ad,
  node,
  PLAN_FLAGS,
  pool,
  service,
  slice,
  world,
} from '../../../../test/support/objects/build.ts'
import { bySlot } from '../announcements.ts'
import type { Holders, L2World } from './l2-world.ts'
import { Layer2Planner } from './plan-layer2.ts'

const POOL = pool('p', ['192.0.2.0/24', '2001:db8::/120'])
const namesOf = (length: number) => Array.from({ length }, (_, at) => `n${at + 1}`)
const ipsOf = (length: number, first = 1) =>
  Array.from({ length }, (_, at) => `192.0.2.${first + at}`)

interface Situation {
  readonly nodes: readonly string[]
  readonly ips: readonly string[]
  readonly config?: readonly Given[]
  /** With policy Local, and Pods on these nodes. */
  readonly local?: readonly string[]
}

function worldOf({ nodes, ips, config = [l2Ad('all')], local }: Situation): L2World {
  const spec = local ? { externalTrafficPolicy: 'Local' } : {}
  const endpoints = (local ?? ['n1']).map((nodeName) => ({ nodeName, addresses: ['10.1.0.1'] }))
  const video = [service('video', spec, { ips: [...ips] }), slice('video', endpoints)]
  return {
    ...world([POOL, ...config, ...nodes.map((name) => node(name)), ...video]),
    ...PLAN_FLAGS,
    node: 'n1',
    hostname: 'n1',
    members: new Set(nodes),
    avoided: new Set(),
  }
}

/** By slot, as the speaker of `given.node` decides. */
function ownersIn(given: L2World, planner = new Layer2Planner()): string[] {
  const slots = planner.plan(given).services.flatMap(bySlot)
  return slots.map(({ l2 }) => (l2!.announce ? given.node : l2!.owner!))
}

const without = (given: L2World, ...dead: readonly string[]): L2World => ({
  ...given,
  members: given.members!.difference(new Set(dead)),
})

/** The statuses that these owners write. */
function heldBy(given: L2World, ips: readonly string[], owners: readonly string[]): L2World {
  const holdings = [...new Set(owners)].map((name) => {
    return [name, { since: 1, addresses: ips.filter((_, at) => owners[at] === name) }] as const
  })
  const holders: Holders = new Map([['default/video', new Map(holdings)]])
  return { ...given, ownership: { mode: 'sticky', holders } }
}

function assertEven(owners: readonly string[], nodes: Iterable<string>): void {
  const loads = [...nodes].map((name) => owners.filter((owner) => owner === name).length)
  assert.ok(Math.max(...loads) - Math.min(...loads) <= 1, owners.join(' '))
}

const RUNS = { numRuns: runCount({ usual: 25, all: 100 }) }

const situations = fc
  .tuple(fc.integer({ min: 2, max: 50 }), fc.integer({ min: 2, max: 16 }), fc.nat(200))
  .map(([nodes, slots, first]) => ({ nodes: namesOf(nodes), ips: ipsOf(slots, first) }))

test('the loads of the nodes differ by at most one, and all speakers agree', async () => {
  const property = fc.property(situations, fc.nat(), (situation, pick) => {
    const given = worldOf(situation)
    const owners = ownersIn(given)
    assert.equal(owners.length, situation.ips.length)
    assertEven(owners, situation.nodes)
    assert.deepEqual(ownersIn({ ...given, node: owners[pick % owners.length]! }), owners)
  })
  await fc.assert(property, RUNS)
})

test('a node that dies, or is avoided, moves no slot of another node', async () => {
  const property = fc.property(situations, fc.nat(), (situation, pick) => {
    const given = worldOf(situation)
    const before = ownersIn(given)
    const gone = before[pick % before.length]!
    const after = ownersIn(without(given, gone))
    assert.deepEqual(
      before.map((owner, at) => owner !== after[at]),
      before.map((owner) => owner === gone),
    )
    assertEven(after, without(given, gone).members!)
    assert.deepEqual(ownersIn({ ...given, avoided: new Set([gone]) }), after)
  })
  await fc.assert(property, RUNS)
})

/** Each event ends a node or starts it again. n1 lives on. */
const histories = fc.tuple(situations, fc.array(fc.nat(), { maxLength: 8 })).map(([at, picks]) => {
  const dead = new Set<string>()
  const states = picks.map((pick) => {
    const name = at.nodes[1 + (pick % Math.min(at.nodes.length - 1, 5))]!
    if (!dead.delete(name)) dead.add(name)
    return [...dead]
  })
  return { ...at, states }
})

test('the order of events does not matter', async () => {
  const property = fc.property(histories, ({ states, ...situation }) => {
    const given = worldOf(situation)
    const witness = new Layer2Planner()
    for (const dead of states) {
      const now = without(given, ...dead)
      assert.deepEqual(ownersIn(now, witness), ownersIn(now))
    }
  })
  await fc.assert(property, RUNS)
})

test('with sticky ownership a death moves no other slot, and the loads become even again', async () => {
  const property = fc.property(histories, ({ states, ...situation }) => {
    const given = worldOf(situation)
    let owners = ownersIn(given)
    let deadBefore: readonly string[] = []
    for (const dead of states) {
      const now = without(given, ...dead)
      const next = ownersIn(heldBy(now, situation.ips, owners))
      const moved = owners.filter((owner, at) => owner !== next[at] && !dead.includes(owner))
      if (dead.length > deadBefore.length) assert.deepEqual(moved, [])
      assertEven(next, now.members!)
      assert.deepEqual(ownersIn(heldBy(now, situation.ips, next)), next, 'the result stays')
      ;[owners, deadBefore] = [next, dead]
    }
  })
  await fc.assert(property, { numRuns: runCount({ usual: 50, all: 300 }) })
})

const THREE = { nodes: namesOf(3), ips: ipsOf(3) }

test('with sticky ownership a slot that is alone on its node does not go home', () => {
  const given = worldOf(THREE)
  const swapped = ownersIn(given).toReversed()
  assert.deepEqual(ownersIn(heldBy(given, THREE.ips, swapped)), swapped)
})

const on = (...names: string[]) => ({
  matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: names }],
})

for (const [name, situation] of [
  ['the advertisement selects', { config: [l2Ad('a', { nodeSelectors: [on('n2', 'n4')] })] }],
  [
    'are preferred',
    {
      config: [l2Ad('a', { preferredNodeSelectors: [{ weight: 1, preference: on('n2', 'n4') }] })],
    },
  ],
  ['have a Pod, with policy Local', { local: ['n2', 'n4'] }],
] as const) {
  test(`slots spread over the nodes that ${name}`, () => {
    const owners = ownersIn(worldOf({ nodes: namesOf(5), ips: ipsOf(4), ...situation }))
    assert.deepEqual(owners.sort(), ['n2', 'n2', 'n4', 'n4'])
  })
}

test('the nth address of each family form one slot, and a node answers only for its own', () => {
  const ips = [...ipsOf(2), '2001:db8::1', '2001:db8::2']
  const given = worldOf({ nodes: namesOf(2), ips })
  const answered = ownersIn(given).map((name) => {
    const { statuses, addresses } = new Layer2Planner().plan({ ...given, node: name }).l2!
    assert.deepEqual(
      statuses[0]!.addresses,
      addresses.map(({ address }) => address.text),
    )
    return statuses[0]!.addresses
  })
  assert.deepEqual(answered, [
    ['192.0.2.1', '2001:db8::1'],
    ['192.0.2.2', '2001:db8::2'],
  ])
})

test('beside a speaker that cannot spread slots, the first address decides for all', () => {
  const mixed = { ...worldOf(THREE), metallbMembers: new Set(['n1']) }
  const [owner] = ownersIn(worldOf({ ...THREE, ips: ipsOf(1) }))
  const { services, l2 } = new Layer2Planner().plan({ ...mixed, node: owner! })
  assert.equal(services[0]!.l2!.isUnspread, true)
  assert.deepEqual(
    l2!.addresses.map(({ address }) => address.text),
    THREE.ips,
  )
})
