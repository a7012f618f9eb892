import assert from 'node:assert/strict'
import test from 'node:test'
import type { PeerSession } from '../../frr/sessions/sessions.ts'
import { NO_REPAIRS, planSessionRepairs } from './session-stalls.ts'

const NONE = { 4: 0, 6: 0 }
const UP: PeerSession = {
  name: 'tor',
  vrf: 'default',
  peer: '192.0.2.1',
  port: 179,
  families: [4],
  connectSeconds: 5,
  state: 'Established',
  isUp: true,
  established: 1,
  dropped: 0,
  sent: NONE,
  wanted: NONE,
  bfd: { profile: 'fast', status: 'up' },
}
const QUEUED = { ...UP, queuedAfter: 2 }
const LOST = { ...UP, bfd: { profile: 'fast', status: 'unknown' } }

/** Looks ten times a second. Returns each repair with its time in milliseconds. */
function repairsIn(untilMs: number, seen: (now: number) => PeerSession, isBfddSilent = false) {
  let repairs = NO_REPAIRS
  const found: string[] = []
  for (let now = 0; now <= untilMs; now += 100) {
    const { nextAt } = repairs
    repairs = planSessionRepairs(repairs.watched, { sessions: [seen(now)], isBfddSilent }, now)
    if (repairs.repair.length > 0) assert.equal(nextAt, now, 'a timer must be due')
    found.push(...repairs.repair.map(({ stall }) => `${stall} ${now}`))
  }
  return found
}

test('a session that works needs no repair', () => {
  assert.deepEqual(
    repairsIn(60_000, () => UP),
    [],
  )
})

test('a queue is flushed soon, and less and less often while it stays', () => {
  assert.deepEqual(
    repairsIn(3_000, () => QUEUED),
    ['queue 200', 'queue 600', 'queue 1400', 'queue 3000'],
  )
})

test('the queue of the next session is flushed soon again', () => {
  const seen = (now: number) => ({ ...QUEUED, established: now < 1_000 ? 1 : 2 })
  assert.deepEqual(repairsIn(1_300, seen), ['queue 200', 'queue 600', 'queue 1200'])
})

test('a lost BFD session is started again, unless bfdd is only silent', () => {
  assert.deepEqual(
    repairsIn(30_000, () => LOST),
    ['bfd 10000', 'bfd 30000'],
  )
  assert.deepEqual(
    repairsIn(30_000, () => LOST, true),
    [],
  )
})

test('the delay grows although each repair of BFD ends the session', () => {
  const seen = (now: number) => ({ ...LOST, isUp: now <= 10_000 || now >= 15_000 })
  assert.deepEqual(repairsIn(40_000, seen), ['bfd 10000', 'bfd 35000'])
})
