import assert from 'node:assert/strict'
import { dirname } from 'node:path'
import test, { type TestContext } from 'node:test'
import {
  type FakeApiServer,
  type FakeObject,
  reply,
  startFakeApiServer,
} from '../../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../../test/support/api-server/open-access.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { freePort } from '../../../test/support/harness/free-port.ts'
import { LEADER_WATCH } from '../../api/annotations.ts'
import type { AnswerRoute } from '../../http/routes.ts'
import { openServer } from '../../http/server.ts'
import { openClient } from '../client/client.ts'
import { HEARD_MS, LATE_MS, SILENT_MS } from './election.ts'
import { LEADER_PATH } from './leader-watch.ts'
import { type Lease, openLease } from './lease.ts'

const PATH = '/apis/coordination.k8s.io/v1/namespaces/metallb-system/leases/controller'
/** Long enough that a busy machine does not lose the Lease. */
const PATIENT = { leaseMs: 60_000, renewMs: 40_000, everyMs: 20, retryMs: 20 }

interface Candidate extends AsyncDisposable {
  readonly lease: Lease
  readonly changes: boolean[]
  readonly errors: string[]
}

function candidate(
  server: FakeApiServer,
  identity: string,
  times = PATIENT,
  address?: string,
): Candidate {
  const client = openClient(openAccess(server.url, { 'x-from': identity }))
  const changes: boolean[] = []
  const errors: string[] = []
  const lease = openLease({
    client,
    namespace: 'metallb-system',
    name: 'controller',
    identity,
    times,
    address,
    onChange: (isLeading) => changes.push(isLeading),
    onError: ({ message }) => errors.push(message),
  })
  return {
    lease,
    changes,
    errors,
    [Symbol.asyncDispose]: async () => {
      await lease[Symbol.asyncDispose]()
      client[Symbol.dispose]()
    },
  }
}

const holder = (server: FakeApiServer) =>
  (server.get(PATH)?.spec as { holderIdentity?: string } | undefined)?.holderIdentity

/**
 * The election's limits pass only when the test adds to `nowMs`. Unlike with `stopClock`, the
 * requests go on. Each reading adds a microsecond, because the election orders events by time.
 */
function electionClock({ mock }: TestContext) {
  const clock = { nowMs: 0 }
  mock.method(performance, 'now', () => {
    clock.nowMs += 0.001
    return clock.nowMs
  })
  return clock
}

test('one controller leads, renews and releases the Lease; then the other one leads at once', async () => {
  await using server = await startFakeApiServer()
  const first = candidate(server, 'a')
  await eventually(() => assert.ok(first.lease.isLeading))
  await using second = candidate(server, 'b')
  const puts = () => server.asked.filter(({ method }) => method === 'PUT').length
  await eventually(() => assert.ok(puts() >= 3, 'the Lease is renewed'))
  assert.equal(second.lease.isLeading, false)
  assert.equal(holder(server), 'a')
  assert.match((server.get(PATH)!.spec as { renewTime: string }).renewTime, /\.\d{6}Z$/)
  await first[Symbol.asyncDispose]()
  assert.deepEqual(first.changes, [true, false])
  await eventually(() => assert.ok(second.lease.isLeading))
  assert.equal(holder(server), 'b')
})

test('only the very first Lease waits for `beforeFirst`, which is tried until it succeeds', async () => {
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  const calls: string[] = []
  const open = (identity: string) =>
    openLease({
      client,
      namespace: 'metallb-system',
      name: 'controller',
      identity,
      times: PATIENT,
      beforeFirst: async () => {
        calls.push(`${identity} ${holder(server)}`)
        if (calls.length === 1) throw new Error('no answer')
      },
      onChange: () => {},
      onError: () => {},
    })
  for (const identity of ['a', 'b']) {
    await using lease = open(identity)
    await eventually(() => assert.ok(lease.isLeading))
    server.remove(PATH)
    await eventually(() => assert.equal(holder(server), identity))
  }
  assert.deepEqual(calls, ['a undefined', 'a undefined'])
})

test('a leader that cannot renew stops before another one may start, and reports it once', async (t) => {
  const clock = electionClock(t)
  await using server = await startFakeApiServer()
  await using first = candidate(server, 'a')
  await eventually(() => assert.ok(first.lease.isLeading))
  let failures = 0
  server.intercept = (_, response) => {
    failures++
    response.destroy()
    return true
  }
  await eventually(() => assert.ok(failures > 4))
  assert.deepEqual(first.changes, [true])
  clock.nowMs += PATIENT.renewMs
  await eventually(() => assert.deepEqual(first.changes, [true, false]))
  assert.equal(first.lease.leftMs(), 0)
  assert.deepEqual(first.errors, ['cannot read or write the Lease metallb-system/controller'])
  server.intercept = () => false
  await eventually(() => assert.deepEqual(first.changes, [true, false, true]))
})

test('a leader stops when another controller has taken the Lease', async () => {
  await using server = await startFakeApiServer()
  await using first = candidate(server, 'a')
  await eventually(() => assert.ok(first.lease.isLeading))
  const { metadata, ...rest } = server.get(PATH)!
  const spec = { holderIdentity: 'another', leaseDurationSeconds: 3600 }
  server.put(PATH.slice(0, PATH.lastIndexOf('/')), { ...rest, metadata, spec })
  await eventually(() => assert.deepEqual(first.changes, [true, false]))
  assert.equal(holder(server), 'another')
})

test('the leader creates a deleted Lease again, while the other controller waits', async () => {
  await using server = await startFakeApiServer()
  await using first = candidate(server, 'a')
  await eventually(() => assert.ok(first.lease.isLeading))
  await using second = candidate(server, 'b')
  const reads = () => server.asked.filter(({ method }) => method === 'GET').length
  const before = reads()
  await eventually(() => assert.ok(reads() > before + 1, 'the other controller has read the Lease'))
  server.remove(PATH)
  await eventually(() => assert.equal(holder(server), 'a'))
  assert.deepEqual([first.changes, second.changes], [[true], []])
})

test('renewals keep the labels and annotations that others put on the Lease', async () => {
  await using server = await startFakeApiServer()
  await using first = candidate(server, 'a')
  await eventually(() => assert.ok(first.lease.isLeading))
  const { metadata, ...rest } = server.get(PATH)!
  const labels = { backup: 'no' }
  const annotations = { 'example.com/tool': 'argo' }
  const { resourceVersion: version } = server.put(PATH.slice(0, PATH.lastIndexOf('/')), {
    ...rest,
    metadata: { ...metadata, labels, annotations },
  }).metadata
  await eventually(() => assert.notEqual(server.get(PATH)!.metadata.resourceVersion, version))
  const { metadata: after } = server.get(PATH)!
  assert.deepEqual([after.labels, after.annotations], [labels, annotations])
})

test('the leader releases the Lease also when somebody has changed it since the last renewal', async () => {
  await using server = await startFakeApiServer()
  const first = candidate(server, 'a', { ...PATIENT, everyMs: 30_000 })
  await eventually(() => assert.ok(first.lease.isLeading))
  const { metadata, ...rest } = server.get(PATH)!
  const changed = { ...metadata, labels: { backup: 'no' } }
  server.put(PATH.slice(0, PATH.lastIndexOf('/')), { ...rest, metadata: changed })
  await first[Symbol.asyncDispose]()
  assert.equal(holder(server), '')
})

/** Opens a controller that others can ask, as the health port of a controller does. */
async function watched(server: FakeApiServer, identity: string, hasLine = true) {
  const port = await freePort()
  const one = candidate(server, identity, PATIENT, `127.0.0.1:${port}`)
  const afterNextAnswer: (() => void)[] = []
  const page: AnswerRoute = {
    isOpen: true,
    answer(query) {
      const text = one.lease.answerStandBy(query) ?? assert.fail('does not lead')
      for (const action of afterNextAnswer.splice(0)) action()
      return { text }
    },
    ...(hasLine && {
      upgrade(socket) {
        one.lease.serveStandBy(socket)
        socket.on('data', () => {
          for (const action of afterNextAnswer.splice(0)) action()
        })
      },
    }),
  }
  const pages = await openServer({
    host: '127.0.0.1',
    port,
    routes: new Map([[LEADER_PATH, page]]),
    onError: () => {},
  })
  return { ...one, pages, afterNextAnswer }
}

const watchIn = (lease: FakeObject | undefined) =>
  (lease?.metadata.annotations as Record<string, string> | undefined)?.[LEADER_WATCH] ?? ''

/** Opens controller b, and returns when leader a has accepted it as its stand-by. */
async function acceptedStandBy(server: FakeApiServer, leader: Awaited<ReturnType<typeof watched>>) {
  // The leader removes a key that has no proof at its next renewal, so the server holds that back.
  server.intercept = ({ method, headers, body }, response) => {
    if (method !== 'PUT' || headers['x-from'] !== 'a') return false
    const watch = watchIn(body as FakeObject)
    if (watch === '' || watch.endsWith(' a')) return false
    const stored = server.put(dirname(PATH), body as FakeObject)
    leader.afterNextAnswer.push(() => reply(response, 200, stored))
    return true
  }
  // Only a controller with an address watches.
  const standBy = candidate(server, 'b', PATIENT, `127.0.0.1:${await freePort()}`)
  await eventually(() => assert.match(watchIn(server.get(PATH)), / a$/))
  server.intercept = () => false
  return standBy
}

for (const hasLine of [true, false])
  test(`a stand-by that no longer hears the leader takes over long before the Lease expires, ${hasLine ? 'with' : 'without'} a standing connection`, async (t) => {
    const clock = electionClock(t)
    await using server = await startFakeApiServer()
    const first = await watched(server, 'a', hasLine)
    await eventually(() => assert.ok(first.lease.isLeading))
    const second = await acceptedStandBy(server, first)
    // The leader is cut off from the stand-by and from the API server, and goes on.
    server.intercept = ({ headers }, response) => {
      if (headers['x-from'] !== 'a') return false
      response.destroy()
      return true
    }
    await first.pages[Symbol.asyncDispose]()
    assert.ok(first.lease.isLeading)
    clock.nowMs += HEARD_MS
    assert.equal(first.lease.leftMs(), 0)
    clock.nowMs += SILENT_MS - HEARD_MS
    await eventually(() => assert.ok(second.lease.isLeading))
    assert.deepEqual(first.changes, [true, false])
    await first[Symbol.asyncDispose]()
    await second[Symbol.asyncDispose]()
  })

test('a leader that may not write until it has released its stand-by reports when it may again', async (t) => {
  const clock = electionClock(t)
  await using server = await startFakeApiServer()
  await using first = await watched(server, 'a')
  await using _pages = first.pages
  await eventually(() => assert.ok(first.lease.isLeading))
  const second = await acceptedStandBy(server, first)
  const release = Promise.withResolvers<() => void>()
  server.intercept = ({ method, headers, body }, response) => {
    if (method !== 'PUT' || headers['x-from'] !== 'a') return false
    if (watchIn(body as FakeObject).endsWith(' a')) return false
    release.resolve(() => reply(response, 200, server.put(dirname(PATH), body as FakeObject)))
    return true
  }
  await second[Symbol.asyncDispose]()
  clock.nowMs += LATE_MS
  const answer = await release.promise
  clock.nowMs += HEARD_MS - LATE_MS
  await eventually(() => assert.deepEqual(first.changes, [true, false]))
  server.intercept = () => false
  answer()
  await eventually(() => assert.deepEqual(first.changes, [true, false, true]))
})

test('the leader names another program that keeps writing the Lease, once', async () => {
  await using server = await startFakeApiServer()
  await using leader = candidate(server, 'a')
  await eventually(() => assert.ok(leader.lease.isLeading))
  const managedFields = [{ manager: 'backup', fieldsV1: { 'f:spec': { 'f:renewTime': {} } } }]
  const puts = () => server.asked.filter(({ method }) => method === 'PUT').length
  const restore = async () => {
    const { resourceVersion: _old, ...metadata } = server.get(PATH)!.metadata
    server.put(dirname(PATH), { ...server.get(PATH)!, metadata: { ...metadata, managedFields } })
    const before = puts()
    await eventually(() => assert.ok(puts() > before + 1))
  }
  for (let time = 0; time < 10; time++) await restore()
  assert.deepEqual(leader.errors, [
    '"backup" keeps writing the Lease metallb-system/controller, by which the controllers agree who leads; exclude it from what that program manages',
  ])
  assert.ok(leader.lease.isLeading)
})
