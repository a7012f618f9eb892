// Drill: layer2. Alone. Draws faults of nodes and of the LAN, and checks that a client ends up at a node that can serve it.
// SEED=… repeats the draws, ROUNDS=… sets their number, and FAULTS=REGEX chooses faults by name.
import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { seededRandom } from '../sim/random.ts'
import { assertWithinLimit, type Figure } from '../support/harness/limit.ts'
import { SEED } from '../support/harness/seed.ts'
import { skipWithoutCluster } from './support/control-plane.ts'
import { drawFaults } from './support/layer2-rounds/faults.ts'
import { playRound } from './support/layer2-rounds/round.ts'
import { openRoundSite } from './support/layer2-rounds/site.ts'

const ROUNDS = Number(process.env.ROUNDS ?? 51)
const FAULTS = new RegExp(process.env.FAULTS ?? '')
const OWNERSHIPS = ['hash', 'sticky', 'spread']

const skip = await skipWithoutCluster()

// A round mostly waits for timers, so the clusters run side by side.
suite(`seed ${SEED}: drawn faults on layer 2`, { skip, concurrency: true }, () => {
  for (const [at, ownership] of OWNERSHIPS.entries()) {
    test(`seed ${SEED}, ${ownership}: a client ends up at a node that can serve it`, async (t) => {
      const random = seededRandom(SEED + at)
      const faults = drawFaults(random, Math.ceil(ROUNDS / OWNERSHIPS.length), FAULTS)
      await using site = await openRoundSite(ownership)
      const figures: Figure[] = []
      const failures: string[] = []
      for (const [number, fault] of faults.entries()) {
        // Each round has its own seed, so that a failed round does not change the later ones.
        const result = await playRound(site, fault, seededRandom(random.whole(1, 2 ** 31)))
        const title = `seed ${SEED}, ${ownership}, round ${number + 1}: ${result.summary}`
        console.log(result.failure ? `FAILED ${title}\n${result.failure}` : title)
        if (result.failure) failures.push(`${title}: ${result.failure.split('\n')[0]}`)
        figures.push(...result.figures)
      }
      assert.deepEqual(failures, [])
      for (const [what, same] of Map.groupBy(figures, (figure) => figure.what)) {
        const worst = same.reduce((a, b) => (b.value > a.value ? b : a))
        assertWithinLimit(t, { ...worst, what: `${ownership}, ${what}` })
      }
    })
  }
})
