import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ApiError } from '../client/api-error.ts'
import { HeldWrites } from './held-writes.ts'

const answer = (status: number, detail: string, retryAfterMs?: number) =>
  new ApiError('PATCH /x', {
    status,
    reason: 'Unknown',
    detail,
    causes: [],
    ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
  })

const POLICY = answer(403, 'admission webhook "validate.example" denied the request: no label')
const RBAC = answer(
  403,
  'services "a" is forbidden: User "x" cannot patch resource "services/status"',
)

/** Writes that fail until the test lets them pass, on a clock that the test moves. */
function held(error: Error | undefined) {
  const probe = { now: 0, error, sent: 0, due: 0 }
  const writes = new HeldWrites({
    clock: () => probe.now,
    onDue: () => probe.due++,
  })
  const send = (subject: unknown = 'same', key = 'a') =>
    writes.send(key, subject, async () => {
      probe.sent++
      if (probe.error) throw probe.error
      return 'written'
    })
  return { probe, writes, send, [Symbol.dispose]: () => writes[Symbol.dispose]() }
}

for (const [what, error, isRejected] of [
  ['a policy', POLICY, true],
  ['an invalid object', answer(422, 'ValidatingAdmissionPolicy says no'), true],
  ['an admission webhook that does not answer', answer(500, 'failed calling webhook "x"'), true],
  ['a missing permission', RBAC, false],
  ['an overloaded server', answer(429, 'later', 1_000), false],
  ['etcd without a leader', answer(500, 'etcdserver: leader changed'), false],
  ['the network', new Error('reset'), false],
] as const) {
  test(`${what} ${isRejected ? 'refuses the object alone' : 'fails the caller'}`, async () => {
    using it = held(error)
    const sending = it.send()
    if (isRejected) assert.equal(await sending, undefined)
    else await assert.rejects(sending, (thrown) => thrown === error)
    assert.deepEqual([...it.writes.rejections().values()], isRejected ? [error] : [])
  })
}

test('a refused write is sent again after a growing delay of at most five minutes', async () => {
  using it = held(POLICY)
  const sentAt: number[] = []
  for (; it.probe.now < 1_300_000; it.probe.now += 500) {
    const before = it.probe.sent
    await it.send()
    if (it.probe.sent > before) sentAt.push(it.probe.now / 1_000)
  }
  assert.deepEqual(sentAt, [0, 1, 3, 7, 15, 31, 63, 127, 255, 511, 811, 1_111])
  it.probe.error = undefined
  it.probe.now += 300_000
  assert.equal(await it.send(), 'written')
  assert.equal(it.writes.rejections().size, 0)
})

test('a write with another content waits only for the first delay', async () => {
  using it = held(POLICY)
  for (const now of [0, 1_000, 3_000]) {
    it.probe.now = now
    await it.send()
  }
  it.probe.now = 3_500
  await it.send('another')
  assert.equal(it.probe.sent, 3)
  it.probe.now = 4_000
  await it.send('another')
  assert.equal(it.probe.sent, 4)
})

test('a failure with Retry-After is repeated to the caller, without a request, until then', async () => {
  using it = held(answer(503, 'later', 2_000))
  for (const now of [0, 1_999, 2_000]) {
    it.probe.now = now
    await assert.rejects(it.send(), /later/)
  }
  assert.equal(it.probe.sent, 2)
})

test('the owner is called when the first write is due, and then for the next', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  using it = held(POLICY)
  const move = (ms: number) => {
    it.probe.now += ms
    t.mock.timers.tick(ms)
  }
  await it.send()
  move(1_000)
  assert.equal(it.probe.due, 0)
  move(250)
  assert.equal(it.probe.due, 1)
  await it.send()
  move(2_500)
  assert.equal(it.probe.due, 2)
})

test('of several objects that another program keeps changing, the first one that is due decides', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  using it = held(undefined)
  const contest = async (key: string) => {
    for (let time = 0; time < 6; time++) await it.send('same', key)
  }
  await contest('later')
  it.probe.now = 1_000
  await it.send('same', 'later')
  await contest('sooner')
  const { sent } = it.probe
  for (const key of ['sooner', 'later']) await it.send('same', key)
  assert.equal(it.probe.sent, sent, 'both wait')
  it.probe.now = 2_001
  t.mock.timers.tick(1_001)
  assert.equal(it.probe.due, 1)
})

test('a late answer holds up no other object, and the owner is called after it', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  using it = held(undefined)
  const late = Promise.withResolvers<string>()
  const sending = it.writes.send('late', 'x', () => late.promise)
  t.mock.timers.tick(250)
  assert.equal(await sending, undefined)
  assert.equal(await it.send('x', 'late'), undefined)
  assert.equal(it.probe.sent, 0, 'one write for an object at a time')
  assert.equal(await it.send('x', 'other'), 'written')
  late.resolve('written')
  await it.writes.settled()
  t.mock.timers.tick(0)
  assert.equal(it.probe.due, 1)
})
