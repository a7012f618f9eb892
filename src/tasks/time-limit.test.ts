import assert from 'node:assert/strict'
import { getEventListeners } from 'node:events'
import { test } from 'node:test'
import { TimeLimit } from './time-limit.ts'

test('the signal aborts when the time is over', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  using limit = new TimeLimit(100)
  t.mock.timers.tick(99)
  assert.deepEqual([limit.isOver, limit.signal.aborted], [false, false])
  t.mock.timers.tick(1)
  assert.deepEqual([limit.isOver, limit.signal.aborted], [true, true])
})

test('the signal aborts with the outer one, before or after its beginning', () => {
  const outer = new AbortController()
  using early = new TimeLimit(100, outer.signal)
  outer.abort('stop')
  using late = new TimeLimit(100, outer.signal)
  for (const one of [early, late])
    assert.deepEqual([one.isOver, one.signal.reason], [false, 'stop'])
})

test('a disposed limit leaves neither a timer nor a listener', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const { signal } = new AbortController()
  const limit = new TimeLimit(100, signal)
  limit[Symbol.dispose]()
  t.mock.timers.runAll()
  assert.equal(limit.signal.aborted, false)
  assert.deepEqual(getEventListeners(signal, 'abort'), [])
})
