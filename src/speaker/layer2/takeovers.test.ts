import assert from 'node:assert/strict'
import test from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { openLog } from '../../program/log.ts'
import { Takeovers } from './takeovers.ts'

type Plan = NonNullable<Parameters<Takeovers['note']>[1]>
const SECOND = 1_000

/** `a` is a Service that this node answers for. For `b:n2` the node n2 is elected instead. */
const plan = (...services: string[]): Plan => {
  const rows = services.map((text) => text.split(':') as [string, string | undefined])
  const here = rows.filter(([, owner]) => owner === undefined)
  return {
    l2: { addresses: [], statuses: here.map(([service]) => ({ service, interfaces: [] })) },
    services: rows.map(([key, owner]) => {
      const l2 = owner ? { announce: false, because: 'otherOwner', owner } : { announce: true }
      return { key, addresses: ['192.0.2.1'], l2 } as unknown as Plan['services'][number]
    }),
  }
}

/** The statuses of the node itself take `lateMs` to write. */
function takeovers(latest: Plan, areDecisive = false, lateMs = 0) {
  const steps: string[] = []
  let now = 0
  const writes = {
    flush: async () => {
      now += lateMs
    },
    removeRivals: async (_kind: string, { services }: { services: ReadonlySet<string> }) => {
      steps.push([...services].join())
    },
  }
  const source = { writes }
  const delay = async (ms: number) => steps.push(`waits ${ms / SECOND} s`)
  const options = { node: 'n1', source, areDecisive, delay, log: openLog('none'), clock: () => now }
  return { all: new Takeovers(options, () => latest), steps, source }
}

test('after the start, the statuses of other nodes are removed for every Service that this node answers for', async () => {
  const first = plan('a', 'b:n2')
  const { all, steps } = takeovers(first)
  all.note(first, undefined)
  await all.finish()
  assert.deepEqual(steps, ['a'])
})

test('the statuses of other nodes are removed once for each Service that this node takes over later', async () => {
  const [before, after] = [plan('a', 'b:n2', 'c:n3'), plan('a', 'b', 'c:n3')]
  const { all, steps } = takeovers(after)
  all.note(after, before)
  await all.finish()
  all.note(after, after)
  await all.finish()
  assert.deepEqual(steps, ['b'])
})

test('nothing is removed for a Service that went back to the other node meanwhile', async () => {
  const { all, steps } = takeovers(plan('b:n2'))
  all.note(plan('b'), plan('b:n2'))
  await all.finish()
  assert.deepEqual(steps, [])
})

test('nothing is removed until the statuses of this node are written', async () => {
  const { all, steps, source } = takeovers(plan('b'))
  const { flush } = source.writes
  source.writes.flush = () => Promise.reject(new Error('no answer'))
  all.note(plan('b'), plan('b:n2'))
  await assert.rejects(all.finish(), /no answer/)
  assert.equal(steps.length, 0)
  source.writes.flush = flush
  await eventually(() => assert.deepEqual(steps, ['b']))
})

for (const [what, areDecisive, lateMs, expected] of [
  ['the statuses decide about owners, and were written at once', true, SECOND, ['b']],
  ['the statuses decide about owners, and were written late', true, SECOND + 1, ['waits 2 s', 'b']],
  ['the statuses decide nothing, and were written late', false, 60 * SECOND, ['b']],
] as const) {
  test(`${what}: ${expected.join(', ')}`, async () => {
    const { all, steps } = takeovers(plan('b'), areDecisive, lateMs)
    all.note(plan('b'), plan('b:n2'))
    await all.finish()
    assert.deepEqual(steps, expected)
  })
}

test('the last owner keeps its status until this node really answers', async () => {
  const silent = { ...plan('b'), l2: { addresses: [], statuses: [] } }
  const answering = { ...plan('b'), services: silent.services }
  const { all, steps } = takeovers(answering)
  all.note(silent, plan('b:n2'))
  await all.finish()
  assert.equal(steps.length, 0)
  all.note(answering, silent)
  await all.finish()
  assert.deepEqual(steps, ['b'])
})
