// Drill: reports. Alone. Draws one fault at a time. SEED=… repeats a run, and ROUNDS=… sets its length.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { median } from '../../bench/measure.ts'
import { SEED } from '../support/harness/seed.ts'
import { skipWithoutCluster } from './support/cluster.ts'
import { judgeHistory, mistakesOfRun } from './support/history/judge.ts'
import { playHistory } from './support/history/play.ts'

const ROUNDS = Number(process.env.ROUNDS ?? 20)
/** A round mostly waits. */
const CLUSTERS = 2

const skip = await skipWithoutCluster()

const printErrors = (all: readonly number[]): string =>
  all.length === 0
    ? 'none'
    : `median ${(median(all) / 1000).toFixed(1)} s, highest ${(Math.max(...all) / 1000).toFixed(1)} s`

test(`seed ${SEED}: the history agrees with a client and the router`, { skip }, async (t) => {
  const play = async (_: unknown, at: number) => {
    const played = await playHistory(SEED + at, ROUNDS / CLUSTERS)
    for (const { from, what } of played.rounds) console.log(new Date(from).toISOString(), what)
    console.log(played.text)
    return judgeHistory(played)
  }
  // A cluster that fails must not leave the other one running.
  const results = await Promise.allSettled(Array.from({ length: CLUSTERS }, play))
  const judged = results.map((result) => {
    if (result.status === 'rejected') throw result.reason
    return result.value
  })
  const matches = judged.flatMap((some) => some.matches)
  for (const [topic, some] of Map.groupBy(matches, ({ topic }) => topic)) {
    const starts = printErrors(some.map(({ startErrorMs }) => startErrorMs))
    const durations = printErrors(some.flatMap(({ durationErrorMs }) => durationErrorMs ?? []))
    t.diagnostic(
      `${topic}: ${some.length} changes; error of the time: ${starts}; of the duration: ${durations}`,
    )
  }
  const sumOf = (field: 'inGaps' | 'confirmed') =>
    judged.reduce((sum, some) => sum + some[field], 0)
  t.diagnostic(
    `${sumOf('inGaps')} changes in gaps; ${sumOf('confirmed')} certain entries on the wire`,
  )
  const unrecorded = judged.flatMap((some) => some.unrecorded)
  t.diagnostic(`${unrecorded.length} short outages without an entry`)
  assert.deepEqual(mistakesOfRun(judged), [])
})
