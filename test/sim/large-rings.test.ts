// The same scenarios with up to two hundred members. Each takes seconds, so there are fewer seeds, in a file of
// their own that runs beside the small rings.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { checkScenario } from './invariants.ts'
import { scenarioOf } from './scenario.ts'

const RINGS: readonly (readonly [size: number, seeds: number])[] =
  process.env.SIM === 'all'
    ? [
        [20, 60],
        [50, 20],
        [100, 4],
        [200, 2],
      ]
    : [[25, 1]]

for (const [size, seeds] of RINGS)
  for (let seed = 1; seed <= seeds; seed++)
    test(`a ring of ${size} agrees once all is quiet, seed ${seed}`, () => {
      const { violations } = checkScenario(scenarioOf(seed, size))
      const replay = `replay with node test/sim/replay.ts ${seed} ${size}`
      assert.deepEqual(violations, [], `${replay}\n${violations.slice(0, 10).join('\n')}`)
    })
