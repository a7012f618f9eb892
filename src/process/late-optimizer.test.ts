import assert from 'node:assert/strict'
import test from 'node:test'
import { stopClock } from '../../test/support/harness/stopped-clock.ts'
import { optimizeWhenBusy } from './late-optimizer.ts'

for (const [name, loadingMs, seconds, startsAfter] of [
  ['after one busy second, not after many calm ones', 0, [300, 300, 300, 300, 900, 900], 5],
  ['not for the start of a small cluster', 900, [900, 100, 100, 900], 4],
  ['not for that start on a slow machine', 3_000, [1_000, 1_000, 1_000, 100, 900], 5],
  ['for the start of a large cluster', 900, [1_000, 1_000, 1_000], 2],
] as const)
  test(`the optimizing compiler starts ${name}`, (t) => {
    const clock = stopClock(t)
    const flags: string[] = []
    let cpuMs: number = loadingMs
    let second = 0
    const setFlags = (flag: string) => flags.push(`${flag} after ${second} s`)
    using _looks = optimizeWhenBusy({ setFlags, cpuMs: () => cpuMs })
    for (const ms of seconds) {
      cpuMs += ms
      second++
      clock.advance(1_000)
    }
    assert.deepEqual(flags, [`--turbofan after ${startsAfter} s`])
  })
