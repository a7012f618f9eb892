import assert from 'node:assert/strict'
import test from 'node:test'
import { reject, startFakeApiServer } from '../../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../../test/support/api-server/open-access.ts'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { openClient } from '../client/client.ts'
import { EventBook, type ObjectEvent } from './event-book.ts'
import { openEvents } from './events.ts'

const event = (message: string, name = 'web', reason = 'IPAllocated'): ObjectEvent => ({
  involved: { kind: 'Service', namespace: 'default', name, uid: `uid-${name}` },
  type: 'Normal',
  reason,
  message,
})
const MINUTE = 60_000
const decisions = (book: EventBook, now: number, ...all: ObjectEvent[]) =>
  all.map((one) => {
    const decision = book.decide(one, now)
    return decision.kind === 'drop' ? 'drop' : `${decision.kind} ${decision.event.count}`
  })

test('an equal event raises the count, a different one creates an Event', () => {
  const book = new EventBook('a')
  const [a, b, other] = [event('a'), event('b'), event('a', 'other')]
  assert.deepEqual(decisions(book, 0, a, a, b, a, other), [
    ...['create 1', 'count 2', 'create 1', 'count 3', 'create 1'],
  ])
})

test('a deleted object is forgotten, and so is one that was replaced under its name', () => {
  const book = new EventBook('a')
  const [a, other] = [event('a'), event('a', 'other')]
  decisions(book, 0, a, other)
  book.forgetObject(a.involved)
  const successor = { ...other, involved: { ...other.involved, uid: 'new' } }
  assert.deepEqual(decisions(book, 0, a, other, successor), ['create 1', 'count 2', 'create 1'])
})

test('an object with too many events has events again after the clock was set back by a day', () => {
  const book = new EventBook('a')
  const day = 24 * 60 * MINUTE
  assert.equal(decisions(book, day, ...Array(26).fill(event('a'))).at(-1), 'drop')
  assert.deepEqual(decisions(book, 0, event('a')), ['count 26'])
})

test('many events that differ only in their message become one', () => {
  const book = new EventBook('a')
  const many = Array.from({ length: 12 }, (_, at) => event(`attempt ${at}`))
  const found = decisions(book, 0, ...many)
  assert.deepEqual(found.slice(0, 10), Array(10).fill('create 1'))
  assert.deepEqual(found.slice(10), ['create 1', 'count 2'])
  const decision = book.decide(event('attempt 99'), 0)
  assert.ok(decision.kind === 'count')
  assert.equal(decision.event.message, '(combined from similar events): attempt 99')
  assert.deepEqual(decisions(book, 11 * MINUTE, event('attempt 100')), ['create 1'])
})

test('each object has 25 events at once, then one per five minutes', () => {
  const book = new EventBook('a')
  const many = Array<ObjectEvent>(30).fill(event('a'))
  assert.equal(decisions(book, 0, ...many).filter((one) => one === 'drop').length, 5)
  assert.deepEqual(decisions(book, 0, event('a', 'other')), ['create 1'])
  assert.deepEqual(decisions(book, 5 * MINUTE, event('a'), event('a')), ['count 26', 'drop'])
  assert.deepEqual(decisions(book, 4 * MINUTE, event('a')), ['drop'], 'the clock was set back')
})

test('names are valid, and unique also when two processes report the same at once', () => {
  const books = [new EventBook('5eed'), new EventBook('feed')]
  const names = books.flatMap((book) =>
    ['a', 'b', 'c'].map((message) => {
      const decision = book.decide(event(message, 'x'.repeat(253)), 1_790_000_000_000)
      assert.ok(decision.kind === 'create')
      return decision.event.name
    }),
  )
  assert.equal(new Set(names).size, 6)
  for (const name of names) assert.match(name, /^[a-z0-9.-]{1,253}$/)
})

async function open() {
  const server = await startFakeApiServer()
  const client = openClient(openAccess(server.url))
  const errors: string[] = []
  const events = openEvents({
    client,
    component: 'metallb-controller',
    lingerMs: 20,
    onError: ({ message }) => errors.push(message),
  })
  const sent = () => server.paths().map((path) => server.get(path)!)
  return {
    server,
    events,
    errors,
    sent,
    [Symbol.asyncDispose]: async () => {
      await events[Symbol.asyncDispose]()
      client[Symbol.dispose]()
      await server[Symbol.asyncDispose]()
    },
  }
}

test('an Event names its object, its component and its count', async () => {
  await using fake = await open()
  for (let at = 0; at < 3; at++) fake.events.record(event('address 192.0.2.1'))
  await eventually(() => assert.equal(fake.sent()[0]?.count, 3))
  const [sent, ...others] = fake.sent()
  assert.deepEqual(others, [])
  assert.partialDeepStrictEqual(sent, {
    kind: 'Event',
    type: 'Normal',
    reason: 'IPAllocated',
    message: 'address 192.0.2.1',
    involvedObject: { kind: 'Service', namespace: 'default', name: 'web', uid: 'uid-web' },
    source: { component: 'metallb-controller' },
  })
  assert.match(String(sent?.firstTimestamp), /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/)
})

test('an Event that the API server has deleted is created again', async () => {
  await using fake = await open()
  fake.events.record(event('a'))
  await eventually(() => assert.equal(fake.events.counts.sent, 1))
  fake.server.remove(fake.server.paths()[0]!)
  fake.events.record(event('a'))
  await eventually(() => assert.equal(fake.sent()[0]?.count, 2))
})

test('a rejected event is lost and reported once, and the next ones are sent', async () => {
  await using fake = await open()
  fake.server.intercept = ({ body }, response) => {
    if (!JSON.stringify(body).includes('bad')) return false
    reject(response, 403, 'Forbidden', 'no')
    return true
  }
  for (const message of ['bad', 'bad too', 'good']) fake.events.record(event(message))
  await eventually(() => {
    assert.deepEqual(fake.events.counts, { sent: 1, dropped: 0, lost: 2 })
  })
  assert.deepEqual(fake.errors, ['cannot send events'])
})

test('no event is lost while every second request fails', async () => {
  await using fake = await open()
  let isFailing = true
  fake.server.intercept = (_, response) => {
    isFailing = !isFailing
    if (!isFailing) reject(response, 500, 'InternalError', 'again')
    return !isFailing
  }
  fake.events.record(event('a'))
  fake.events.record(event('b'))
  await eventually(() => assert.equal(fake.sent().length, 2))
  assert.equal(fake.events.counts.lost, 0)
})

test('recording never waits, and a full queue drops the oldest events', async () => {
  await using fake = await open()
  fake.server.intercept = ({ body }) => JSON.stringify(body).includes('stuck')
  fake.events.record(event('stuck'))
  await eventually(() => assert.equal(fake.server.asked.length, 1))
  for (let at = 0; at < 1_500; at++) fake.events.record(event('x', `service-${at}`))
  assert.equal(fake.events.counts.lost, 500)
})
