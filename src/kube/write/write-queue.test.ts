import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { ApiError, noAnswer } from '../client/api-error.ts'
import { WriteQueue, type WriteQueueOptions } from './write-queue.ts'

const answer = (status: number, detail: string, retryAfterMs?: number) =>
  new ApiError('PATCH /x', {
    status,
    reason: 'Unknown',
    detail,
    causes: [],
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
  })

const POLICY = answer(403, 'admission webhook "validate.example" denied the request: no label')
const NO_WEBHOOK = answer(500, 'failed calling webhook "x"')
const RBAC = answer(
  403,
  'services "a" is forbidden: User "x" cannot patch resource "services/status"',
)

/** A queue on a clock that the test moves. `sent` has each write as `key=value@second`. */
function openQueue(t: TestContext, options: Partial<WriteQueueOptions<string>> = {}) {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] })
  const sent: string[] = []
  /** The writes of these keys fail with the error, or end with the promise. */
  const outcomes = new Map<string, Error | Promise<unknown>>()
  const queue = new WriteQueue<string>({
    write: async (key, desired = '') => {
      sent.push(`${key}=${desired}@${Date.now() / 1_000}`)
      const outcome = await outcomes.get(key)
      if (outcome instanceof Error) throw outcome
      return true
    },
    clock: Date.now,
    ...options,
  })
  const pass = async (ms = 0, stepMs = 50) => {
    await new Promise(setImmediate)
    for (let left = ms; left > 0; left -= stepMs) {
      t.mock.timers.tick(stepMs)
      await new Promise(setImmediate)
    }
  }
  return { queue, sent, outcomes, pass }
}

for (const [what, error, isRejected] of [
  ['a policy', POLICY, true],
  ['an invalid object', answer(422, 'ValidatingAdmissionPolicy says no'), true],
  ['an admission webhook that does not answer', NO_WEBHOOK, true],
  ['a missing permission', RBAC, false],
  ['an overloaded server', answer(429, 'later', 1_000), false],
  ['etcd without a leader', answer(500, 'etcdserver: leader changed'), false],
  ['the network', new Error('reset'), false],
] as const) {
  test(`${what} ${isRejected ? 'rejects the object' : 'is a failure'}, and stops no other key`, async (t) => {
    const { queue, outcomes, sent } = openQueue(t)
    outcomes.set('a', error)
    for (const key of ['a', 'b']) queue.set(key, '1')
    if (isRejected) await queue.flush()
    else await assert.rejects(queue.flush(), (thrown) => thrown === error)
    const rejections = [...queue.problems()].map(({ rejection }) => rejection)
    assert.deepEqual(rejections, [isRejected ? error.detail : undefined])
    assert.deepEqual(sent, ['a=1@0', 'b=1@0'])
  })
}

test('a rejected write is sent again after a growing delay of at most five minutes', async (t) => {
  const errors: Error[] = []
  const { queue, outcomes, sent, pass } = openQueue(t, { onError: (error) => errors.push(error) })
  outcomes.set('a', POLICY)
  queue.set('a', '1')
  await pass(1_300_000, 1_000)
  const seconds = [0, 1, 3, 7, 15, 31, 63, 127, 255, 511, 811, 1_111]
  assert.deepEqual(
    sent,
    seconds.map((second) => `a=1@${second}`),
  )
  assert.deepEqual(errors, [POLICY], 'the log gets the first failure')
  outcomes.clear()
  await pass(300_000, 1_000)
  assert.deepEqual([...queue.problems()], [])
})

for (const [what, error, lastsMs] of [
  ['one rejection', POLICY, 5_000],
  ['ten minutes without a webhook', NO_WEBHOOK, 600_000],
  ['ten minutes without an answer', noAnswer('PATCH /x', 10_000), 600_000],
] as const) {
  test(`a write arrives within seconds after an outage and ${what}`, async (t) => {
    const { queue, outcomes, pass } = openQueue(t)
    outcomes.set('a', new Error('reset'))
    queue.set('a', '1')
    await pass(60_000, 1_000)
    outcomes.set('a', error)
    await pass(lastsMs, 1_000)
    assert.equal([...queue.problems()][0]?.error, error)
    outcomes.clear()
    await pass(5_000, 1_000)
    assert.deepEqual([...queue.problems()], [])
  })
}

test('writes at a webhook that hangs leave most workers free', async (t) => {
  const hanging: ((error: Error) => void)[] = []
  const write = () => new Promise<boolean>((_, reject) => hanging.push(reject))
  const { queue, pass } = openQueue(t, { atOnce: 4, write })
  queue.setAll([...'abcdefgh'], String)
  const busy: number[] = []
  for (let round = 0; round < 100; round++) {
    await pass()
    const begun = hanging.splice(0)
    await pass(10_000, 10_000)
    busy.push(begun.length)
    for (const reject of begun) reject(NO_WEBHOOK)
  }
  const writes = busy.slice(50).reduce((sum, count) => sum + count)
  assert.ok(writes > 0 && writes <= 50, `${writes} writes in 50 rounds`)
})

test('a rejected write with another value waits only for the first delay', async (t) => {
  const { queue, outcomes, sent, pass } = openQueue(t)
  outcomes.set('a', POLICY)
  queue.set('a', '1')
  await pass(3_500)
  queue.set('a', '2')
  await pass(500)
  assert.deepEqual(sent, ['a=1@0', 'a=1@1', 'a=1@3', 'a=2@4'])
})

test('a failure with Retry-After waits until then, also with another value', async (t) => {
  const { queue, outcomes, sent, pass } = openQueue(t)
  outcomes.set('a', answer(503, 'later', 2_000))
  queue.set('a', '1')
  await pass(1_000)
  queue.set('a', '2')
  await assert.rejects(queue.flush(), /later/)
  await pass(1_000)
  assert.deepEqual(sent, ['a=1@0', 'a=2@2'])
})

test('a withdrawn key has no problem, also when its write fails afterwards', async (t) => {
  const { queue, outcomes, sent, pass } = openQueue(t, { atOnce: 2 })
  const late = Promise.withResolvers<Error>()
  outcomes.set('a', RBAC).set('b', late.promise)
  queue.setAll(['a', 'b'], String)
  await pass()
  outcomes.clear()
  queue.setAll([], String)
  late.resolve(RBAC)
  await queue.flush()
  assert.deepEqual(sent, ['a=a@0', 'b=b@0', 'a=@0', 'b=@0'])
})

test('each key that another program keeps changing waits for its own time', async (t) => {
  const { queue, sent, pass } = openQueue(t)
  const contest = async (key: string) => {
    queue.set(key, '1')
    for (let time = 0; time < 6; time++) {
      await pass()
      queue.mark(key)
    }
  }
  await contest('later')
  await pass(1_000)
  queue.mark('later')
  await contest('sooner')
  sent.length = 0
  await pass(4_000)
  assert.deepEqual(sent, ['sooner=1@2', 'later=1@5'])
  assert.deepEqual(
    [...queue.problems()].map(({ key }) => key),
    ['later', 'sooner'],
  )
})

test('a late answer holds up no other key, and the last value of its own key follows it', async (t) => {
  const { queue, outcomes, sent, pass } = openQueue(t, { atOnce: 2 })
  const late = Promise.withResolvers<void>()
  outcomes.set('late', late.promise)
  for (const value of ['1', '2', '3']) {
    for (const key of ['late', 'other']) queue.set(key, value)
    await pass()
  }
  assert.deepEqual(sent.splice(0), ['late=1@0', 'other=1@0', 'other=2@0', 'other=3@0'])
  late.resolve()
  await queue.flush()
  assert.deepEqual(sent, ['late=3@0'])
})

test('the first value is written at once, of later ones the last at its time or at the flush', async (t) => {
  const { queue, sent, pass } = openQueue(t, { everyMs: 500 })
  for (const value of ['1', '2', '3']) {
    queue.set('a', value)
    await pass(100)
  }
  await pass(200)
  queue.set('a', '4')
  await pass()
  assert.deepEqual(sent, ['a=1@0', 'a=3@0.5'])
  await queue.flush()
  assert.equal(sent.at(-1), 'a=4@0.5')
})

test('the same value causes no write, and a mark does', async (t) => {
  const { queue, sent } = openQueue(t)
  for (let time = 0; time < 2; time++) {
    queue.set('a', '1')
    await queue.flush()
  }
  assert.equal(sent.length, 1)
  queue.mark('a')
  await queue.flush()
  assert.equal(sent.length, 2)
})

test('a stopped queue begins no write, and waits for those under way', async (t) => {
  const { queue, outcomes, sent, pass } = openQueue(t)
  const late = Promise.withResolvers<void>()
  outcomes.set('a', late.promise)
  queue.setAll(['a', 'b'], String)
  await pass()
  const stopped = queue.stop().then(() => sent.push('stopped'))
  await pass()
  assert.deepEqual(sent, ['a=a@0'])
  late.resolve()
  await stopped
  assert.deepEqual(sent, ['a=a@0', 'stopped'])
})
