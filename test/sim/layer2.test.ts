// The four rules of layer 2 under drawn faults. `node test/sim/layer2/play.ts SEED` prints a failed run frame by frame.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { play } from './layer2/play.ts'

const seedsUpTo = (last: number): number[] => Array.from({ length: last }, (_, at) => at + 1)

/**
 * How many looks the judge took, and how many of them each limit excused. A run is the same on every machine, so a count
 * changes only with the product or the faults. Before you accept a higher one, find its seed with `play.ts FIRST-LAST`,
 * and read that run.
 */
const PINNED =
  process.env.SIM === 'all'
    ? {
        seeds: seedsUpTo(400),
        looks: {
          judged: 67_938,
          'a later machine always defends': 136,
          'a lone node cannot see its link return': 16,
          'a node cannot hear the first machine': 8,
          'a speaker of MetalLB takes part': 202,
          'all objects are old': 16,
          'the gossip is slow after several faults': 35,
          'the next owner cannot know of the conflict': 324,
          'the second cluster found the address free': 284,
          'the switch learns from a later machine': 67,
          'the switch removes ranks': 324,
        },
      }
    : {
        // The later seeds are the first ones in which each further limit applies.
        seeds: [...seedsUpTo(12), 34, 38, 92, 156, 173, 208, 294],
        looks: {
          judged: 1_846,
          'a later machine always defends': 8,
          'a lone node cannot see its link return': 16,
          'a node cannot hear the first machine': 8,
          'a speaker of MetalLB takes part': 8,
          'all objects are old': 16,
          'the gossip is slow after several faults': 2,
          'the next owner cannot know of the conflict': 8,
          'the second cluster found the address free': 8,
          'the switch learns from a later machine': 8,
          'the switch removes ranks': 16,
        },
      }

test(`the rules hold in ${PINNED.seeds.length} runs, and each limit excuses as many looks as before`, async () => {
  const looks: Record<string, number> = {}
  for (const seed of PINNED.seeds) {
    const { violation, counts, story } = await play({ seed })
    assert.equal(
      violation,
      undefined,
      [`seed ${seed}`, ...story, JSON.stringify(violation)].join('\n'),
    )
    for (const [name, count] of counts) looks[name] = (looks[name] ?? 0) + count
  }
  assert.deepEqual(looks, PINNED.looks)
})

for (const [seed, what] of [
  [3416, 'a waiting cluster follows two failovers of the first one'],
  [4162, 'a node that could not send announces again'],
  [4921, 'news in its metadata does not bring a deaf node back'],
] as const) {
  test(what, async () => {
    assert.equal((await play({ seed })).violation, undefined)
  })
}

// These show that the judge can fail. After a change of the faults, `play.ts 1-1000 ROW` finds other seeds.
for (const [without, seed, rule] of [
  ['silent', 1, 'reported'],
  ['misled', 1, 'served'],
  ['paced', 10, 'no flood'],
  ['uncheckedRival', 55, 'first keeps'],
  ['unprobed', 55, 'first keeps'],
  ['hadItFirst', 55, 'first keeps'],
] as const) {
  test(`without the row ${without} of the decision, the rule "${rule}" breaks`, async () => {
    assert.equal((await play({ seed, without })).violation?.rule, rule)
  })
}
