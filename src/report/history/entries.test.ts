import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { HistoryEntry } from '../../api/history.ts'
import { type AddressVerdict, OBJECT_CAUSES } from '../verdict/findings.ts'
import {
  entriesOf,
  historyLines,
  historyOfService,
  lastingFaults,
  printEntry,
  printSubject,
} from './entries.ts'

const services = ['shop/web']
const numbered = (...facts: Omit<HistoryEntry, 'id'>[]): HistoryEntry[] =>
  facts.map((fact, id) => ({ id, ...fact }))

const ANNOUNCED: AddressVerdict = {
  address: '192.0.2.1',
  state: 'announced',
  isConfirmed: true,
  bgp: ['n1'],
  layer2: [],
}
const WITHOUT_POD: AddressVerdict = {
  ...ANNOUNCED,
  state: 'notAnnounced',
  cause: OBJECT_CAUSES.noPods,
}

const explained = (entries: HistoryEntry[], verdict: AddressVerdict): string[] =>
  historyLines(
    historyOfService({ beginsAt: 0, writtenAt: 0, term: '', entries }, 'shop/web', [verdict]),
  )

const OUTAGE = numbered(
  { at: 1_000, reason: 'NotAnnounced', services: ['shop/db', ...services], cause: 'no Pod' },
  { at: 2_000, reason: 'Gap', durationMs: 1_000 },
  { at: 4_000, reason: 'Gap', durationMs: 2_000 },
  { at: 9_000, reason: 'NotAnnounced', services, cause: 'no peer', isOngoing: true },
  { at: 3_000, reason: 'SpeakerLost', nodes: ['n1'] },
)

test('a question keeps its Services and the gaps, in the order of time', () => {
  assert.deepEqual(
    entriesOf({ entries: OUTAGE }).map(({ id }) => id),
    [0, 1, 4, 2, 3],
  )
  assert.deepEqual(entriesOf({ entries: OUTAGE }, (key) => key === 'shop/db').map(printSubject), [
    'shop/db',
    'history',
    'history',
  ])
})

test('explain dates a fault by its first cause, and names only the last gap', () => {
  assert.deepEqual(explained(OUTAGE, WITHOUT_POD), [
    'Not announced since 1970-01-01 00:00:01 UTC. Last changes ("ferrule events" has all):',
    '1970-01-01 00:00:01 not announced: no Pod',
    '1970-01-01 00:00:04 no record for 2s',
    '1970-01-01 00:00:09 still: not announced: no peer',
  ])
})

test('explain names no time for a state that the record lacks', () => {
  assert.match(explained(OUTAGE, ANNOUNCED)[0]!, /^Last changes/)
})

test('explain names no time for a fault whose start is unknown', () => {
  const found = numbered({ at: 0, reason: 'NotAnnounced', services, hasUnknownStart: true })
  assert.match(explained(found, WITHOUT_POD)[0]!, /^Last changes/)
})

test('explain says nothing about a Service that has never changed, also after a gap', () => {
  assert.deepEqual(explained(numbered({ at: 0, reason: 'Gap', durationMs: 1 }), ANNOUNCED), [])
})

test('a fault lasts until its end, or until its subject is gone', () => {
  const ends = numbered(
    { at: 10_000, reason: 'Removed', services },
    { at: 11_000, reason: 'SpeakerReady', nodes: ['n1'] },
  )
  assert.deepEqual(
    lastingFaults([...OUTAGE, ...ends]).map(({ subject }) => subject),
    ['shop/db'],
  )
})

test('a reason of a later version is printed as it is', () => {
  assert.equal(printEntry({ reason: 'toString', cause: 'new' }), 'toString: new')
})

test('an entry of many Services stays one short line', () => {
  const entry = {
    reason: 'Announced',
    durationMs: 61_000,
    services: Array.from({ length: 1_000 }, (_, at) => `a/s${at}`),
  }
  assert.equal(
    `${printSubject(entry)} ${printEntry(entry)}`,
    '1,000 Services announced after 1m1s; affects a/s0, a/s1, a/s2 and 997 more',
  )
})
