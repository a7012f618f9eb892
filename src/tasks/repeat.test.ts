import assert from 'node:assert/strict'
import test from 'node:test'
import { stopClock } from '../../test/support/harness/stopped-clock.ts'
import { repeatEvery, steadyNow } from './repeat.ts'

test('timers that start at different times fire together, each at its own pace, until their end', (t) => {
  const clock = stopClock(t)
  const run = (ms: number) => Array.from({ length: ms }, () => clock.advance(1))
  const [fast, slow]: [number[], number[]] = [[], []]
  const first = repeatEvery(200, () => fast.push(steadyNow()))
  run(333)
  const second = repeatEvery(5_000, () => slow.push(steadyNow()))
  run(15_000)
  for (const timer of [first, second]) timer[Symbol.dispose]()
  run(5_000)
  const gaps = (times: number[]) => new Set(times.slice(1).map((at, before) => at - times[before]!))
  assert.deepEqual([gaps(fast), gaps(slow), slow.length], [new Set([200]), new Set([5_000]), 3])
  assert.ok(slow.every((at) => fast.includes(at)))
})
