// Drill: frr. Drawn sequences of the edits of edits.test.ts. SEED=… repeats a run, and ROUNDS=… sets its length.
import { test } from 'node:test'
import { seededRandom } from '../sim/random.ts'
import { SEED } from '../support/harness/seed.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { numberOf, playRounds } from './support/edits/edited-node.ts'
import { drawnRounds, firstState } from './support/edits/rounds.ts'

const ROUNDS = Number(process.env.ROUNDS ?? 10)

for (const version of await frrVersions()) {
  test(`drawn edits from seed ${SEED}, with ${version.name}`, {
    skip: skipOf(version),
  }, async (t) => {
    const first = firstState(numberOf(version), 1)
    const draws = { random: seededRandom(SEED), count: ROUNDS }
    const edits = await playRounds(version, first, drawnRounds(first, numberOf(version), draws))
    t.diagnostic(`${edits} edits with ${version.name}`)
  })
}
