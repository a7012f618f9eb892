// Two controllers of the product, with late and half-read lists, pauses, crashes and partitions. To see a run step by step:
// `node test/sim/controllers/play.ts SEED [late]`.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { playControllers } from './controllers/play.ts'

const SEEDS = process.env.SIM === 'all' ? 400 : 8

test(`in ${SEEDS} runs, no address is given twice, and none is taken from a Service`, async (t) => {
  const sum = { writes: 0, takeovers: 0 }
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { writes, takeovers, twice, taken } = await playControllers({ seed })
    assert.deepEqual({ twice, taken }, { twice: [], taken: [] }, `seed ${seed}`)
    sum.writes += writes
    sum.takeovers += takeovers
  }
  t.diagnostic(`${sum.writes} writes of addresses, ${sum.takeovers} takeovers`)
  assert.ok(
    sum.takeovers > SEEDS && sum.writes > 20 * SEEDS,
    'the runs must have something to check',
  )
})

// A run fails when an address has two Services at its end.
test('when the API server carries out a write after a takeover, the new leader repairs it', async () => {
  for (let seed = 1; seed <= SEEDS / 4; seed++) {
    const { taken } = await playControllers({ seed, hasLateWrites: true })
    assert.deepEqual(taken, [], `seed ${seed}`)
  }
})
