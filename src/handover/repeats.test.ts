import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Repeats } from './repeats.ts'
import { HOLD_MS } from './rules/words.ts'

const holdMs = HOLD_MS.usual

test('a held packet asks twice more, and comes a last time after the hold', () => {
  const repeats = new Repeats<string>()
  repeats.add('a', { now: 0, holdMs })
  repeats.add('b', { now: 100, holdMs })
  const sent = []
  for (let now = repeats.nextAt; now !== undefined; now = repeats.nextAt) {
    for (const { packet, isLast } of repeats.takeDue(now))
      sent.push(`${now} ${packet}${isLast ? ' last' : ''}`)
  }
  assert.equal(sent.join(), '125 a,225 b,250 a,350 b,375 a last,475 b last')
})

test('a flood takes bounded memory, and a late speaker sends each packet once', () => {
  const repeats = new Repeats<number>()
  for (let packet = 0; packet < 20_000; packet++) repeats.add(packet, { now: 0, holdMs })
  assert.equal(repeats.takeDue(1_000).length, 10_000)
  assert.equal(repeats.nextAt, undefined)
})
