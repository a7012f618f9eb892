import assert from 'node:assert/strict'
import test from 'node:test'
import { sharedFlags } from '../../program/component-flags.ts'
import { type ErrorResponse, parseErrorEvent } from '../client/api-error.ts'
import {
  initialWatch,
  parseLine,
  requestDelayMs,
  stepWatch,
  type WatchEffect,
  type WatchEvent,
  type WatchState,
} from './watch-steps.ts'

const object = (name: string, resourceVersion: string) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, resourceVersion },
})
/** A part of a list. The last one has the version. */
const part = (names: string[], resourceVersion?: string): WatchEvent => ({
  kind: 'listed',
  part: {
    items: names.map((name) => object(name, '1')),
    ...(resourceVersion === undefined ? {} : { resourceVersion }),
  },
})
const rejected = (status: number, more: Partial<ErrorResponse> = {}): WatchEvent => ({
  kind: 'failed',
  message: `${status}`,
  response: { status, reason: '', detail: '', causes: [], ...more },
})
const reset: WatchEvent = { kind: 'failed', message: 'reset' }
const put = (name: string, version: string): WatchEvent => ({
  kind: 'changed',
  type: 'put',
  object: object(name, version),
})

/** Plays events and, as numbers, the milliseconds between them. Returns the last effects as text. */
function play(events: readonly (WatchEvent | number)[], from?: WatchState) {
  let state = from ?? initialWatch()
  let effects: WatchEffect[] = []
  let now = 0
  for (const event of events) {
    if (typeof event === 'number') now += event
    else [state, effects] = stepWatch(state, event, { now, random: 0.5 })
  }
  return { state, printed: effects.map(print) }
}

function print(effect: WatchEffect): string {
  switch (effect.kind) {
    case 'list':
      return `list ${typeof effect.from === 'string' ? effect.from : `since ${effect.from.since}`}`
    case 'watch':
      return `watch ${effect.resourceVersion} for ${effect.timeoutSeconds}`
    case 'wait':
      return `wait ${effect.ms}`
    case 'put':
    case 'remove':
      return `${effect.kind} ${effect.object.metadata.name}`
    case 'failed':
      return `failed ${effect.failures}`
    default:
      return effect.kind
  }
}

const start: WatchEvent = { kind: 'start' }
const waited: WatchEvent = { kind: 'waited' }
const closed: WatchEvent = { kind: 'closed' }
const watching = [start, part(['a'], '10')]
const bookmark: WatchEvent = { kind: 'bookmark', resourceVersion: '99' }
const tick: WatchEvent = { kind: 'tick' }
const back: WatchEvent = { kind: 'back' }
const many = Array<WatchEvent>(20).fill(reset)
const HOUR = 3_600_000

for (const [name, events, expected] of [
  ['begins with a list', [start], ['begin', 'list newest']],
  ['delivers a part of a list', [start, part(['a'])], ['put a']],
  [
    'the last part ends the list, and the watch starts from its version',
    [start, part(['a']), part(['b'], '10')],
    ['put b', 'sweep', 'synced', 'watch 10 for 450'],
  ],
  ['an empty list is complete', [start, part([], '10')], ['sweep', 'synced', 'watch 10 for 450']],
  ['a change', [...watching, put('a', '11')], ['put a']],
  [
    'the end of a watch, after changes',
    [...watching, put('a', '11'), HOUR, closed],
    ['watch 11 for 450'],
  ],
  [
    'the end of a watch, after a bookmark',
    [...watching, bookmark, HOUR, closed],
    ['watch 99 for 450'],
  ],
  ['a watch that ends at once', [...watching, 5, closed], ['failed 1', 'wait 150']],
  ['a reset', [...watching, HOUR, reset], ['failed 1', 'wait 150']],
  ['after a reset', [...watching, HOUR, reset, waited], ['watch 10 for 450']],
  [
    'after an outage, when etcd may have been restored from a backup',
    [...watching, reset, reset, waited],
    ['begin', 'list since 10'],
  ],
  ['many resets', [...watching, ...many, waited], ['begin', 'list since 10']],
  [
    'a restored etcd that has not reached the version: a list at once',
    [...watching, ...many, waited, rejected(504, { causes: ['ResourceVersionTooLarge'] })],
    ['expired', 'wait 0'],
  ],
  [
    'a proxy that ends every watch at once',
    [...watching, closed, waited, closed, waited, closed, waited],
    ['watch 10 for 450'],
  ],
  [
    'an overloaded server is not asked for lists',
    [...watching, rejected(429), rejected(429), waited],
    ['watch 10 for 450'],
  ],
  [
    'too many requests',
    [...watching, rejected(429, { retryAfterMs: 7000 })],
    ['failed 1', 'wait 7000'],
  ],
  [
    'shortens a Retry-After of an hour',
    [...watching, rejected(503, { retryAfterMs: HOUR })],
    ['failed 1', 'wait 30000'],
  ],
  ['unavailable', [...watching, rejected(503), waited], ['watch 10 for 450']],
  ['forbidden', [start, rejected(403), waited], ['begin', 'list newest']],
  ['an expired version: a new list at once', [...watching, rejected(410)], ['expired', 'wait 0']],
  [
    'an expired version after an outage: a new list at once as well',
    [...watching, reset, waited, reset, waited, rejected(410)],
    ['expired', 'wait 0'],
  ],
  [
    'many clients with many objects do not list at the same time',
    [start, part(Array<string>(10_000).fill('a'), '10'), rejected(410)],
    ['expired', 'wait 1000'],
  ],
  [
    'the list after an expired version may come from the cache of the server',
    [...watching, put('a', '11'), rejected(410), waited],
    ['begin', 'list since 11'],
  ],
  [
    'an expired version, by the reason',
    [...watching, rejected(500, { reason: 'Expired' }), waited],
    ['begin', 'list since 10'],
  ],
  [
    'an etcd restored from a backup: its cache never reaches the version',
    [...watching, rejected(504, { causes: ['ResourceVersionTooLarge'] }), waited],
    ['begin', 'list newest'],
  ],
  [
    'a server that refuses a list from its cache',
    [...watching, rejected(410), waited, rejected(400), waited],
    ['begin', 'list newest'],
  ],
  [
    'a version that expires twice in a row: with a wait',
    [...watching, rejected(410), part(['a'], '20'), rejected(410)],
    ['failed 1', 'wait 150'],
  ],
  [
    'a change between two expired versions: a new list at once',
    [...watching, rejected(410), part(['a'], '20'), put('a', '21'), rejected(410)],
    ['expired', 'wait 0'],
  ],
  [
    'a quiet watch between two expired versions: a new list at once',
    [...watching, rejected(410), part(['a'], '20'), 15_000, tick, rejected(410)],
    ['expired', 'wait 0'],
  ],
  [
    'only the first list is synced',
    [...watching, rejected(410), part([], '20')],
    ['sweep', 'watch 20 for 450'],
  ],
  [
    'starts over with a list that broke off',
    [start, part(['a']), rejected(500), waited],
    ['begin', 'list newest'],
  ],
  ['a line that is no event', [...watching, { kind: 'malformed' }, waited], ['watch 10 for 450']],
  [
    'lists again after three unreadable lines in a row',
    [...watching, { kind: 'malformed' }, { kind: 'malformed' }, { kind: 'malformed' }, waited],
    ['begin', 'list since 10'],
  ],
  ['silence after a bookmark', [...watching, bookmark, 149_000, tick], []],
  [
    'too much silence after a bookmark',
    [...watching, bookmark, 150_000, tick],
    ['watch 99 for 450'],
  ],
  ['silence of a kind without changes', [...watching, 450_000 + 29_000, tick], []],
  [
    'a watch that the server should have ended',
    [...watching, 450_000 + 30_000, tick],
    ['watch 10 for 450'],
  ],
  ['back: shortens a long wait', [...watching, ...many, back], ['wait 500']],
  ['back: leaves a short wait alone', [...watching, reset, back], []],
  ['back: does not disturb a watch', [...watching, back], []],
  ['back and lost in turn', [...watching, ...many, back, waited, reset, 4_000, back], []],
  ['back again later', [...watching, ...many, back, waited, reset, 5_000, back], ['wait 500']],
  [
    'back: respects Retry-After',
    [...watching, ...many, rejected(503, { retryAfterMs: 7000 }), 1_000, back],
    ['wait 6000'],
  ],
  [
    'a change after failures',
    [...watching, reset, reset, waited, put('a', '11')],
    ['recovered', 'put a'],
  ],
  ['a quiet watch after failures', [...watching, reset, waited, 15_000, tick], ['recovered']],
  ['a watch too young to trust', [...watching, reset, waited, 500, tick], []],
] as [string, (WatchEvent | number)[], string[]][]) {
  test(`watch: ${name}`, () => assert.deepEqual(play(events).printed, expected))
}

test('waits longer after each failure in a row, up to 30 s', () => {
  const waits = [1, 2, 3, 5, 8, 9, 1000].map((failures) => requestDelayMs(failures, 1))
  assert.deepEqual(waits, [200, 400, 800, 3200, 25_600, 30_000, 30_000])
  assert.equal(requestDelayMs(9, 0), 15_000)
})

test('a change resets the number of failures', () => {
  const { state } = play([...watching, reset, reset, waited, put('a', '11')])
  assert.deepEqual(play([reset], state).printed, ['failed 1', 'wait 150'])
})

const errorLine = (code: number, reason: string) =>
  JSON.stringify({ type: 'ERROR', object: { kind: 'Status', code, reason, message: 'm' } })

for (const [name, line, expected] of [
  ['added', '{"type":"ADDED","object":{"metadata":{"name":"a","resourceVersion":"1"}}}', 'changed'],
  [
    'deleted',
    '{"type":"DELETED","object":{"metadata":{"name":"a","resourceVersion":"1"}}}',
    'changed',
  ],
  ['bookmark', '{"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"7"}}}', 'bookmark'],
  ['error', errorLine(410, 'Expired'), 'failed'],
  ['an error without its object', '{"type":"ERROR"}', 'failed'],
  ['cut off', '{"type":"ADDED","object":{"metad', 'malformed'],
  ['no version', '{"type":"ADDED","object":{"metadata":{"name":"a"}}}', 'malformed'],
  ['no name', '{"type":"ADDED","object":{"metadata":{"resourceVersion":"1"}}}', 'malformed'],
  [
    'a new word',
    '{"type":"RENAMED","object":{"metadata":{"name":"a","resourceVersion":"1"}}}',
    'malformed',
  ],
  ['null', 'null', 'malformed'],
  ['a number', '7', 'malformed'],
] as const) {
  test(`a line of a watch: ${name}`, () => {
    assert.equal(parseLine(line, JSON.parse).kind, expected)
  })
}

test('takes the status of an ERROR event from its object, not from HTTP', () => {
  const event = parseLine(errorLine(410, 'Expired'), JSON.parse)
  assert.deepEqual(event, {
    kind: 'failed',
    message: 'Expired: m',
    response: parseErrorEvent({ code: 410, reason: 'Expired', message: 'm' }),
  })
})

test('a kind whose CRD was deleted is asked for every second until its objects count as deleted', () => {
  const delayAfter = (failures: number, first: WatchEvent[]) => {
    const { state } = play([{ kind: 'start' }, ...first, ...Array(failures).fill(rejected(404))])
    return state.wait!.until
  }
  const listed = [part(['a'], '5')]
  for (
    let failures = 1, waitedMs = 0;
    waitedMs < 2 * sharedFlags.gracePeriodMs.fallback;
    failures++
  ) {
    assert.ok(delayAfter(failures, listed) < 1000, `after ${waitedMs} ms`)
    waitedMs += delayAfter(failures, listed)
  }
  assert.ok(delayAfter(50, listed) > 15_000, 'it may be gone for good')
  assert.ok(delayAfter(10, []) > 15_000, 'a kind that never existed')
})

test('a restart lists the newest objects, and so does every list of a consistent watch', () => {
  assert.deepEqual(play([...watching, { kind: 'restart' }]).printed, ['begin', 'list newest'])
  const consistent = initialWatch({ isConsistent: true })
  const { printed } = play([...watching, rejected(410), waited], consistent)
  assert.deepEqual(printed, ['begin', 'list newest'])
})
