// Drill: random. Runs the random drill from a new seed. SEED=… repeats a run, and `node test/cluster/drill.ts SEED STEPS`
// prints each step of it.
import { after, before, suite, test } from 'node:test'
import { SEED } from '../support/harness/seed.ts'
import { skipWithoutCluster } from './support/cluster.ts'
import { type Drill, openDrill } from './support/drill.ts'

const STEPS = 25

suite('a random drill', { skip: await skipWithoutCluster() }, () => {
  let drill: Drill
  before(async () => {
    drill = await openDrill(SEED)
  })
  after(() => drill?.[Symbol.asyncDispose]())

  test(`seed ${SEED}: after each step, every route that stands was there, and no other`, async (t) => {
    t.diagnostic(`SEED=${SEED}`)
    for (let at = 0; at < STEPS; at++) await drill.step()
  })
})
