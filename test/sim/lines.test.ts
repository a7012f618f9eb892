// Lines must do no harm: a ring without them gets the same faults.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isMember } from '../../src/membership/swim/ring.ts'
import { BEARABLE_FAULTS, compareLines } from './lines-on-off.ts'
import { GOOD_NETWORK } from './network.ts'
import { settledCluster } from './settled.ts'

const SEEDS = process.env.SIM === 'all' ? 200 : 3

for (const [name, fault] of Object.entries(BEARABLE_FAULTS))
  test(`${name}: no more false deaths than without lines, and about the same failover`, () => {
    const { on, off } = compareLines(fault, SEEDS)
    const figures = JSON.stringify({ on, off })
    assert.ok(on.falseDeaths <= off.falseDeaths, figures)
    assert.ok(on.medianMs <= 1.15 * off.medianMs, figures)
  })

function ringOfOwners(size: number) {
  const cluster = settledCluster({ size, seed: 1, lagMs: 5 })
  const { members, clock } = cluster
  for (const member of members) cluster.setOwner(member, true)
  const linesAfter = (ms: number) => {
    clock.runUntil(clock.now + ms)
    return members.flatMap(({ ring }) => ring?.detector?.watched ?? []).filter((at) => at.hasLine)
      .length
  }
  assert.equal(linesAfter(3_000), 2 * size)
  return { cluster, linesAfter }
}

for (const size of [3, 30])
  test(`with lines, ${size} owners send only the probes of memberlist and their acks`, () => {
    const { cluster, linesAfter } = ringOfOwners(size)
    for (const member of cluster.members) member.packets = 0
    assert.equal(linesAfter(10_000), 2 * size)
    assert.equal(
      cluster.members.reduce((sum, { packets }) => sum + packets, 0),
      20 * size,
    )
  })

for (const [name, conditions] of [
  ['lossy', { loss: 0.05 }],
  ['long', { latencyMs: [50, 52] }],
] as const)
  test(`a ${name} network has no lines, and gets them back when it is sound`, () => {
    const { cluster, linesAfter } = ringOfOwners(3)
    cluster.network.setConditions({ ...GOOD_NETWORK, ...conditions })
    assert.equal(linesAfter(20_000), 0)
    for (let second = 0; second < 60; second++) assert.equal(linesAfter(1_000), 0)
    cluster.network.setConditions(GOOD_NETWORK)
    assert.equal(linesAfter(35_000), 6)
  })

test('a detector that rests ends its lines', () => {
  const { cluster, linesAfter } = ringOfOwners(3)
  cluster.run(cluster.members[0]!, { kind: 'watch', isWatching: false })
  assert.equal(linesAfter(60_000), 2)
})

test('forged bytes keep a dead member only until a probe misses it', () => {
  const { cluster, linesAfter } = ringOfOwners(3)
  const victim = cluster.members[0]!
  // The gossip ends, and its lines go on.
  victim.ring = undefined
  const believers = () => cluster.up.filter(({ ring }) => isMember(ring!.table.get(victim.name)!))
  assert.equal(linesAfter(900), 4)
  assert.equal(believers().length, 2)
  assert.equal(linesAfter(4_000), 2)
  assert.equal(believers().length, 0)
})
