// Drill: handover. Alone. Two equal sites get the same drawn traffic, moves and deaths, one with the hand-over and one
// without. In no class of traffic may more fail with it, or a second later. SEED=… repeats a run, and ROUNDS=… sets its length.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../sim/random.ts'
import { SEED } from '../support/harness/seed.ts'
import { drawRound, openNoisySite, playRound, type RoundFailure } from './support/drawn-rounds.ts'
import { TRAFFIC_CLASSES } from './support/drawn-traffic.ts'
import { allReady, skip } from './support/handover-checks.ts'
import { judgeOnAgainstOff } from './support/on-off-judge.ts'

const ROUNDS = Number(process.env.ROUNDS ?? 32)

test(`on against off, in ${ROUNDS} rounds from seed ${SEED}`, {
  skip,
  timeout: ROUNDS * 60_000,
}, async (t) => {
  await using on = await openNoisySite(['--handover=10m'])
  await using off = await openNoisySite([])
  const random = seededRandom(SEED)
  const failures: Record<'on' | 'off', RoundFailure[]> = { on: [], off: [] }
  const answers = new Map(TRAFFIC_CLASSES.map((kind) => [kind, 0]))
  let deaths = 0
  for (let number = 0; number < ROUNDS; number++) {
    const round = drawRound(random, number)
    if (round.victim) deaths++
    await allReady(on)
    const [withIt, without] = await Promise.all([playRound(on, round), playRound(off, round)])
    failures.on.push(...withIt.failures)
    failures.off.push(...without.failures)
    for (const [kind, count] of answers) answers.set(kind, count + (withIt.answers[kind] ?? 0))
    await Promise.all([withIt.boot?.(), without.boot?.()])
  }

  for (const [kind, count] of answers) assert.ok(count > 0, `${kind} got no answer`)
  t.diagnostic(`answers: ${[...answers].map(([kind, count]) => `${kind} ${count}`).join(', ')}`)
  const { figures, worse } = judgeOnAgainstOff({ ...failures, deaths })
  for (const figure of figures) t.diagnostic(figure)
  assert.deepEqual(worse, [])
  assert.ok(
    failures.off.some(({ story }) => story === 'moves'),
    'moves break connections',
  )
})
