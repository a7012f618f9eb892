import assert from 'node:assert/strict'
import test from 'node:test'
import type { World } from '../config/world.ts'
import type { ProcessComponent } from '../process/component.ts'
import type { Leadership } from '../process/leadership.ts'
import { ledBy } from './led-by.ts'

class FakeLeadership implements Leadership {
  isLeading = false
  readonly #listeners: (() => void)[] = []
  leftMs = () => (this.isLeading ? 1 : 0)
  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }
  become(isLeading: boolean): void {
    this.isLeading = isLeading
    for (const listener of this.#listeners) listener()
  }
}

const WORLD = {} as World

function startLed(extra: Partial<ProcessComponent> = {}) {
  const leadership = new FakeLeadership()
  const done: string[] = []
  const component = ledBy(leadership, {
    name: 'controller',
    pass: async () => void done.push('pass'),
    plan: () => 'the plan',
    ...extra,
  })
  return { leadership, done, component }
}

test('a led component runs passes only while the process leads', async () => {
  const { leadership, done, component } = startLed()
  await component.pass(WORLD)
  assert.deepEqual(done, [])
  leadership.become(true)
  await component.pass(WORLD)
  assert.deepEqual(done, ['pass'])
  leadership.become(false)
  await component.pass(WORLD)
  assert.deepEqual(done, ['pass'])
})

test('a change of the leader causes a pass, and so does a change that the component reports', () => {
  let own = () => {}
  const { leadership, component } = startLed({ onChange: (dirty) => void (own = dirty) })
  let passes = 0
  component.onChange?.(() => passes++)
  leadership.become(true)
  leadership.become(false)
  own()
  assert.equal(passes, 3)
})

test('the status of a led component says whether the process leads', () => {
  const { leadership, component } = startLed({
    status: () => ({ kind: 'controller', isLeading: true }),
  })
  assert.deepEqual(component.status?.(), { kind: 'controller', isLeading: false })
  leadership.become(true)
  assert.deepEqual(component.status?.(), { kind: 'controller', isLeading: true })
  assert.equal(startLed().component.status?.(), undefined)
})

test('a failed pass of the component fails for the caller', async () => {
  const { leadership, component } = startLed({ pass: () => Promise.reject(new Error('no')) })
  leadership.become(true)
  await assert.rejects(component.pass(WORLD), /^Error: no$/)
})

test('a led component passes on the name, the plan, the problems and the end of the component', async () => {
  const problem = { kind: 'BGPPeer', namespace: '', name: 'a', path: '', code: 'x', message: 'y' }
  const finished: string[] = []
  const { component } = startLed({
    problems: () => [problem],
    finish: async () => void finished.push('finish'),
  })
  assert.deepEqual(
    [component.name, component.plan(), component.problems?.()],
    ['controller', 'the plan', [problem]],
  )
  await component.finish?.()
  assert.deepEqual(finished, ['finish'])
})

test('a led component also works without the optional methods', async () => {
  const { component } = startLed()
  assert.deepEqual(component.problems?.(), [])
  await component.finish?.()
})
