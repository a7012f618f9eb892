import assert from 'node:assert/strict'
import { test } from 'node:test'
import { PathTests, TEST_EVERY_MS } from './path-tests.ts'

/** Returns the times of all changes of health, and the number of tests. */
function run(answersAt: (ms: number) => boolean, untilMs: number, urgent: number[] = []) {
  const tests = new PathTests()
  const changes: string[] = []
  let sent = 0
  tests.follow([4])
  for (let now = 0; now < untilMs; now += TEST_EVERY_MS) {
    const { due, hasChanged } = tests.step(now, new Set(urgent))
    if (hasChanged) changes.push(`${now} ${tests.healthOf(4)}`)
    sent += due.size
    if (due.has(4) && answersAt(now) && tests.answer(4)) changes.push(`${now} ${tests.healthOf(4)}`)
  }
  return { changes, sent }
}

test('a working path gets a test every 5 s, and that of an absent node every time', () => {
  assert.deepEqual(
    run(() => true, 20_000),
    { changes: ['0 working'], sent: 4 },
  )
  assert.equal(run(() => true, 20_000, [4]).sent, 100)
})

test('one lost test changes nothing', () => {
  assert.deepEqual(run((ms) => ms !== 5_000, 20_000).changes, ['0 working'])
})

test('a path that never answers fails after 6 s, and is then tested seldom', () => {
  assert.deepEqual(
    run(() => false, 20_000),
    { changes: ['6000 failed'], sent: 33 },
  )
})

test('a path that stops answering fails, and works again', () => {
  const { changes } = run((ms) => ms < 1_000 || ms > 12_000, 20_000)
  assert.deepEqual(changes, ['0 working', '11000 failed', '16000 working'])
})
