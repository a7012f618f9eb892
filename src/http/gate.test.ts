import assert from 'node:assert/strict'
import test from 'node:test'
import { type AccessQuestion, type AccessVerdict, onlyLocal, TokenGate } from './gate.ts'

for (const [from, host, passes] of [
  ['127.0.0.1', '127.0.0.1:17472', true],
  ['127.8.9.1', 'localhost:8080', true],
  ['::1', '[::1]:17472', true],
  ['::1', '[::1]', true],
  ['::ffff:127.0.0.1', 'localhost', true],
  ['192.0.2.1', 'localhost', false],
  ['2001:db8::1', '[::1]', false],
  ['::ffff:192.0.2.1', 'localhost', false],
  [undefined, 'localhost', false],
  ['127.0.0.1', 'evil.example:17472', false],
  ['127.0.0.1', 'localhost.evil.example', false],
  ['127.0.0.1', '127.0.0.1.evil.example', false],
  ['127.0.0.1', undefined, false],
] as const) {
  test(`only local: a request from ${from} to ${host} ${passes ? 'passes' : 'is rejected'}`, async () => {
    const answer = await onlyLocal({ path: '/', authorization: undefined, from, host })
    assert.equal(answer?.status, passes ? undefined : 403)
  })
}

/** An API server that knows some tokens and records the questions. */
function open(verdicts: Readonly<Record<string, AccessVerdict>> = {}) {
  const asked: AccessQuestion[] = []
  const failures: unknown[] = []
  const api = { now: 0, hasOutage: false, successes: 0 }
  const callers = new TokenGate({
    ask: async (question) => {
      asked.push(question)
      if (api.hasOutage) throw new Error('no route')
      return verdicts[question.token] ?? 'unknown'
    },
    now: () => api.now,
    onFailure: (error) => failures.push(error),
    onSuccess: () => api.successes++,
  })
  const look = async (authorization?: string, path = '/metrics') =>
    (await callers.gate({ path, authorization, host: 'a', from: '192.0.2.1' }))?.status ?? 200
  return { api, asked, failures, callers, look }
}

for (const [what, authorization] of [
  ['no header', undefined],
  ['an empty header', ''],
  ['a password', 'Basic YTpi'],
  ['an empty token', 'Bearer '],
  ['two tokens', 'Bearer a b'],
  ['an invalid character', 'Bearer a,b'],
] as const) {
  test(`${what} gets 401 without a question to the API server`, async () => {
    const { look, asked } = open()
    assert.equal(await look(authorization), 401)
    assert.deepEqual(asked, [])
  })
}

test('a 401 asks for a bearer token', async () => {
  const { callers } = open()
  const answer = await callers.gate({
    path: '/',
    authorization: undefined,
    host: 'a',
    from: undefined,
  })
  assert.deepEqual(answer?.headers, { 'www-authenticate': 'Bearer' })
})

test('the API server decides who has access', async () => {
  const { look, asked } = open({ yes: 'allowed', no: 'denied' })
  assert.equal(await look('Bearer yes'), 200)
  assert.equal(await look('bearer no'), 403)
  assert.equal(await look('Bearer other'), 401)
  assert.deepEqual(asked, [
    { token: 'yes', path: '/metrics' },
    { token: 'no', path: '/metrics' },
    { token: 'other', path: '/metrics' },
  ])
})

test('a verdict is cached for some seconds, for one path', async () => {
  const { api, look, asked } = open({ yes: 'allowed', no: 'denied' })
  for (const [now, authorization, path, count] of [
    [0, 'Bearer yes', '/metrics', 1],
    [9_999, 'Bearer yes', '/metrics', 1],
    [9_999, 'Bearer yes', '/plan.json', 2],
    [10_000, 'Bearer yes', '/metrics', 3],
    [10_000, 'Bearer no', '/metrics', 4],
    [14_999, 'Bearer no', '/metrics', 4],
    [15_000, 'Bearer no', '/metrics', 5],
  ] as const) {
    api.now = now
    assert.equal(await look(authorization, path), authorization === 'Bearer no' ? 403 : 200)
    assert.equal(asked.length, count, `at ${now}`)
  }
})

test('while the API server does not answer, only cached verdicts give access', async () => {
  const { api, look, failures } = open({ yes: 'allowed' })
  assert.equal(await look('Bearer yes'), 200)
  api.hasOutage = true
  assert.equal(await look('Bearer yes'), 200)
  assert.equal(await look('Bearer other'), 500)
  api.now = 10_000
  assert.equal(await look('Bearer yes'), 500)
  assert.deepEqual(failures, [new Error('no route'), new Error('no route')])
  api.hasOutage = false
  assert.equal(await look('Bearer yes'), 200)
  assert.equal(api.successes, 2)
})

test('invented tokens do not push an accepted one out of the cache', async () => {
  const { look, asked } = open({ yes: 'allowed' })
  await look('Bearer yes')
  for (let at = 0; at < 1000; at++) await look(`Bearer t${at}`)
  assert.equal(await look('Bearer yes'), 200)
  assert.equal(asked.length, 1001)
  // The cache for rejected tokens has a limit, too.
  assert.equal(await look('Bearer t999'), 401)
  assert.equal(asked.length, 1001)
  assert.equal(await look('Bearer t0'), 401)
  assert.equal(asked.length, 1002)
})

test('asks one question at a time for a token, and four in all', async () => {
  const open = new Map<string, () => void>()
  const gate = new TokenGate({
    ask: ({ token }) => new Promise((resolve) => open.set(token, () => resolve('allowed'))),
    now: () => 0,
    onFailure: (error) => assert.fail(String(error)),
    onSuccess: () => {},
  }).gate
  const answers = ['a', 'a', 'b', 'c', 'd', 'e', 'e'].map((token) =>
    gate({ path: '/', authorization: `Bearer ${token}`, host: 'a', from: 'b' }),
  )
  await new Promise(setImmediate)
  assert.deepEqual([...open.keys()], ['a', 'b', 'c', 'd'])
  open.get('a')!()
  assert.equal(await answers[0], undefined)
  await new Promise(setImmediate)
  assert.deepEqual([...open.keys()], ['a', 'b', 'c', 'd', 'e'])
  for (const done of open.values()) done()
  assert.deepEqual(await Promise.all(answers), Array(7).fill(undefined))
})
