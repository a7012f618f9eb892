// A node in trouble is no dead node, and a dead owner is replaced soon. `node test/sim/table.ts` prints more of both.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { median } from '../../bench/measure.ts'
import {
  OUTAGES,
  outagesMs,
  rackLossMs,
  removalsBesideDeaths,
  replacementRange,
  runTrouble,
  TROUBLES,
} from './troubles.ts'

const IS_LONG = process.env.SIM === 'all'
const MINUTES = IS_LONG ? 60 : 1
const DEATHS_EACH = IS_LONG ? 100 : 4
const SIZES = [3, 5, 10]

for (const trouble of TROUBLES)
  for (const size of SIZES)
    test(`${size} nodes, ${trouble.name}: none is removed, and no address moves`, () => {
      const report = runTrouble(trouble, { size, seed: 2, minutes: MINUTES })
      assert.deepEqual(report, { removals: 0, moves: 0, gapsMs: [], twiceMs: 0 })
    })

for (const trouble of TROUBLES)
  test(`${trouble.name}, and machines die: no healthy node is removed`, () => {
    for (let seed = 1; seed <= (IS_LONG ? 100 : 1); seed++)
      assert.equal(removalsBesideDeaths(trouble, { size: 10, seed }), 0, `seed ${seed}`)
  })

for (const [death, medianMax, max] of [
  ['its process is killed', 130, 160],
  ['its machine dies', 210, 250],
  // Its kernel still forwards packets, and a busy machine starves a process for a second.
  ['its process stops', 1_350, 1_400],
] as const)
  for (const size of SIZES)
    test(`${size} nodes: an owner is replaced within ${max} ms when ${death}`, () => {
      const { median: usual, most } = replacementRange(death, size, DEATHS_EACH)
      assert.ok(usual <= medianMax && most <= max, `${usual} ms, at most ${most} ms`)
    })

for (const outage of ['is cut off', 'restarts'] as const)
  for (const size of [3, 5])
    test(`${size} nodes, each in turn ${outage}: another one replaces it within 250 ms, rarely a second`, () => {
      const seeds = Array.from({ length: DEATHS_EACH }, (_, at) => at + 1)
      const times = seeds.flatMap((seed) => outagesMs(OUTAGES[outage], { size, seed }))
      const late = times.filter((ms) => ms > 250)
      assert.ok(late.length <= 0.1 * times.length && Math.max(...times) <= 1_100, `${late} ms`)
    })

// With few addresses, most nodes own none, so an address may pass to a dead node that sent no heartbeats. In a large ring,
// a watcher may lose most of its helpers. It then takes itself for cut off, and waits.
for (const [size, addresses, meanMax, max] of [
  [9, 100, 220, 500],
  [30, 200, 350, 2_500],
  [30, 20, 350, 2_500],
] as const)
  test(`${size} nodes, ${addresses} addresses: a third of the nodes dies, and is replaced within ${max} ms`, () => {
    const seeds = Array.from({ length: IS_LONG ? 20 : 3 }, (_, at) => at + 1)
    const times = seeds.flatMap((seed) => rackLossMs({ size, addresses, seed }))
    const mean = times.reduce((sum, ms) => sum + ms) / times.length
    const [usual, most] = [median(times), Math.max(...times)]
    assert.ok(
      usual <= 250 && mean <= meanMax && most <= max,
      `median ${usual}, mean ${mean}, at most ${most} ms`,
    )
  })
