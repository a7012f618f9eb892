// The four rules of layer 2 under drawn faults. `node test/sim/layer2/play.ts SEED` prints a failed run frame by frame.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { play } from './layer2/play.ts'

const SEEDS = process.env.SIM === 'all' ? 400 : 60

test(`the rules hold in ${SEEDS} runs, and their limits excuse few looks`, async () => {
  const looks = { judged: 0, excused: 0 }
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { violation, counts, story } = await play({ seed, version: 'today' })
    assert.equal(
      violation,
      undefined,
      [`seed ${seed}`, ...story, JSON.stringify(violation)].join('\n'),
    )
    for (const [name, count] of counts) looks[name === 'judged' ? name : 'excused'] += count
  }
  assert.ok(looks.excused < 0.04 * looks.judged, JSON.stringify(looks))
})

for (const [seed, what] of [
  [3416, 'a waiting cluster follows two failovers of the first one'],
  [4162, 'a node that could not send announces again'],
  [4921, 'news in its metadata does not bring a deaf node back'],
] as const) {
  test(what, async () => {
    assert.equal((await play({ seed, version: 'today' })).violation, undefined)
  })
}

// These show that the judge can fail. After a change of the faults, `play.ts 1-1000 0.4.0` finds other seeds.
for (const [fault, seed, rule] of [
  ['a node without the API server stays elected', 145, 'served'],
  ['an address won during a pause is not announced', 241, 'served'],
  ['the owner ignores a brief claim', 298, 'served'],
  ['a deaf node draws the clients', 258, 'served'],
  ['a second cluster takes addresses', 174, 'first keeps'],
  ['the next owner forgets a conflict', 101, 'first keeps'],
] as const) {
  test(`only in 0.4.0, ${fault}`, async () => {
    assert.equal((await play({ seed, version: '0.4.0' })).violation?.rule, rule)
    const { violation, counts } = await play({ seed, version: 'today' })
    assert.deepEqual([violation, [...counts.keys()]], [undefined, ['judged']])
  })
}
