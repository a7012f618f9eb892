import assert from 'node:assert/strict'
import { test } from 'node:test'
import { machine } from '../../test/support/objects/machine.ts'
import { watchInterfaces } from './interfaces.ts'

for (const [node, costMs, readings] of [
  ['few interfaces', 0.1, 60],
  ['110 Pods', 2, 30],
  ['10,000 addresses', 13, 6],
] as const) {
  test(`a node with ${node} is read ${readings} times a minute, and not after the end`, (t) => {
    t.mock.timers.enable({ apis: ['setTimeout'] })
    let spent = 0
    const onRead = t.mock.fn()
    const read = () => {
      spent += costMs
      return machine({})
    }
    const aMinute = () => {
      for (let second = 0; second < 60; second++) t.mock.timers.tick(1000)
    }
    const watch = watchInterfaces({ everyMs: 1000, onRead, read, cpuMs: () => spent })
    aMinute()
    assert.equal(onRead.mock.callCount(), readings)
    watch[Symbol.dispose]()
    aMinute()
    assert.equal(onRead.mock.callCount(), readings)
  })
}
