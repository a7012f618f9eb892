import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CheckTimer } from './check-timer.ts'

const HOUR_MS = 3_600_000

for (const [what, { sinceStartMs, readMs, isChanged }, delayMs] of [
  ['just after a start', { sinceStartMs: 0, readMs: 1, isChanged: false }, 250],
  ['soon after a start', { sinceStartMs: 3000, readMs: 1, isChanged: false }, 3000],
  ['long after a start', { sinceStartMs: HOUR_MS, readMs: 1, isChanged: false }, 10_000],
  ['after a change', { sinceStartMs: HOUR_MS, readMs: 1, isChanged: true }, 500],
  ['with many routes', { sinceStartMs: HOUR_MS, readMs: 40, isChanged: true }, 20_000],
  ['after bgpd hung', { sinceStartMs: HOUR_MS, readMs: 8000, isChanged: false }, 60_000],
] as const) {
  test(`${what}, FRR is read back after ${delayMs} ms`, (t) => {
    t.mock.timers.enable({ apis: ['setTimeout', 'Date'] })
    t.mock.method(performance, 'now', () => Date.now())
    let checks = 0
    using timer = new CheckTimer(() => checks++)
    t.mock.timers.tick(sinceStartMs)
    timer.noteRead(readMs)
    if (isChanged) timer.planAfterChange()
    else timer.plan()
    t.mock.timers.tick(delayMs - 1)
    assert.equal(checks, 0)
    t.mock.timers.tick(1)
    assert.equal(checks, 1)
  })
}
