import assert from 'node:assert/strict'
import { once } from 'node:events'
import { test } from 'node:test'
import { steadyNow as now } from '../tasks/repeat.ts'
import { TickTimer } from './tick-timer.ts'

class Ringing extends EventTarget {
  count = 0
  readonly alarm: TickTimer
  constructor(received: () => number = () => 0) {
    super()
    const onDue = () => {
      this.count++
      this.dispatchEvent(new Event('due'))
    }
    this.alarm = new TickTimer({ onDue, received })
  }
}

test('the timer fires once each time it is set', async () => {
  const ringing = new Ringing()
  const at = now() + 5
  const due = once(ringing, 'due')
  ringing.alarm.set(at)
  ringing.alarm.set(at)
  await due
  assert.equal(ringing.count, 1)
  ringing.alarm.set(now())
  await once(ringing, 'due')
  assert.equal(ringing.count, 2)
})

test('a past time fires at once, and a new time replaces the old one', async () => {
  const ringing = new Ringing()
  ringing.alarm.set(now() + 600_000)
  ringing.alarm.set(Number.NEGATIVE_INFINITY)
  await once(ringing, 'due')
  assert.equal(ringing.count, 1)
})

test('the timer does not fire after Infinity or after its disposal', async () => {
  const never = new Ringing()
  never.alarm.set(now())
  never.alarm.set(Number.POSITIVE_INFINITY)
  const ended = new Ringing()
  ended.alarm.set(now())
  ended.alarm[Symbol.dispose]()
  // Set after the other two, so it fires after they would have.
  const last = new Ringing()
  last.alarm.set(now() + 5)
  await once(last, 'due')
  assert.deepEqual([never.count, ended.count], [0, 0])
})

test('packets that wait in the socket are read before the timer fires', async () => {
  let waiting = 10
  const ringing = new Ringing(() => 10 - Math.max(0, waiting--))
  ringing.alarm.set(now())
  await once(ringing, 'due')
  assert.ok(waiting <= 0)
})

test('a flood of packets does not delay the timer for ever', async () => {
  let received = 0
  const ringing = new Ringing(() => received++)
  ringing.alarm.set(now())
  await once(ringing, 'due')
})
