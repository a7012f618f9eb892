// Drill: random. Drawn steps on a cluster of three nodes. ROUNDS=… and SEED=… choose others.
import { after, before, suite, test } from 'node:test'
import { SEED } from '../support/harness/seed.ts'
import { skipWithoutCluster } from './support/cluster.ts'
import { type Drill, openDrill } from './support/drill.ts'

const STEPS = Number(process.env.ROUNDS ?? 25)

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
