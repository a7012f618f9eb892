// Drill: reports. Alone. Draws one or two faults at a time. SEED=… repeats a run, and ROUNDS=… sets its length.
import { test } from 'node:test'
import { SEED } from '../support/harness/seed.ts'
import { skipWithoutCluster } from './support/cluster.ts'
import { playRounds } from './support/verdict-rounds.ts'

const ROUNDS = Number(process.env.ROUNDS ?? 40)
/** A round mostly waits for timers. */
const CLUSTERS = 2

const skip = await skipWithoutCluster()

test(`seed ${SEED}: no command, page, condition or metric contradicts the wire`, {
  skip,
}, async () => {
  let hasFailed = false
  const play = async (_: unknown, at: number) => {
    try {
      for await (const { faults, states, seconds } of playRounds(SEED + at, ROUNDS / CLUSTERS)) {
        console.log(`${seconds.toFixed(0)} s: ${faults}: ${JSON.stringify(states)}`)
        if (hasFailed) return
      }
    } catch (error) {
      hasFailed = true
      throw error
    }
  }
  // A cluster that fails must not leave the other one running.
  for (const result of await Promise.allSettled(Array.from({ length: CLUSTERS }, play)))
    if (result.status === 'rejected') throw result.reason
})
