import assert from 'node:assert/strict'
import test from 'node:test'
import { stopClock } from '../../test/support/stopped-clock.ts'
import { optimizeWhenBusy } from './late-optimizer.ts'

test('the optimizing compiler starts after one busy second, not after many calm ones', (t) => {
  const clock = stopClock(t)
  const flags: string[] = []
  let cpuMs = 0
  using _looks = optimizeWhenBusy({ setFlags: (flag) => flags.push(flag), cpuMs: () => cpuMs })
  const work = (...seconds: number[]) => {
    for (const ms of seconds) {
      cpuMs += ms
      clock.advance(1_000)
    }
    return flags
  }
  assert.deepEqual(work(300, 300, 300, 300), [])
  assert.deepEqual(work(900, 900), ['--turbofan'])
})
