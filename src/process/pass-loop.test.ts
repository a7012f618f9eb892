import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pino } from 'pino'
import { PASSES_AT_ONCE, PassLoop } from './pass-loop.ts'

const HOUR_MS = 3_600_000
const turn = () => new Promise(setImmediate)

async function afterBurst(paceMs: number) {
  const counted = { passes: 0 }
  const loop = new PassLoop({
    pass: () => void counted.passes++,
    log: pino({ level: 'silent' }),
    metrics: { recordFailure: () => assert.fail('no pass fails') },
    paceMs,
  })
  for (let change = 0; change < 100; change++) {
    loop.start()
    await turn()
  }
  return { loop, counted }
}

test('without a pace, no change waits', async () => {
  const { loop, counted } = await afterBurst(0)
  assert.equal(counted.passes, 100)
  await loop.stop()
})

test('the late changes of a burst share one pass after the pace', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const { loop, counted } = await afterBurst(HOUR_MS)
  assert.equal(counted.passes, PASSES_AT_ONCE + 1)
  t.mock.timers.tick(HOUR_MS)
  await turn()
  assert.equal(counted.passes, PASSES_AT_ONCE + 2)
  await loop.stop()
})

test('a caller of `next` does not wait for the pace', async () => {
  const { loop, counted } = await afterBurst(HOUR_MS)
  await loop.next()
  assert.equal(counted.passes, PASSES_AT_ONCE + 2)
  await loop.stop()
})
