import assert from 'node:assert/strict'
import test from 'node:test'
import type { ObjectChange } from '../kube/source.ts'
import { HeldDeletions } from './held-deletions.ts'

const HOLD_MS = 10_000

const gone = (kind: string, name: string): ObjectChange => ({ ref: { kind, namespace: '', name } })
const there = (kind: string, name: string): ObjectChange => ({ ...gone(kind, name), problems: [] })

/** Each step is a time and its changes, `+name` or `-name`. Returns what counts at each step. */
function play(kind: string, steps: readonly (readonly [number, string])[]): string[] {
  const held = new HeldDeletions(HOLD_MS)
  return steps.map(([now, words]) => {
    const changes = words
      .split(' ')
      .filter(Boolean)
      .map((word) => (word[0] === '+' ? there : gone)(kind, word.slice(1)))
    const counting = held.take(changes, now)
    return counting.map(({ ref, problems }) => `${problems ? '+' : '-'}${ref.name}`).join(' ')
  })
}

for (const [title, kind, steps, expected] of [
  [
    'counts after some seconds',
    'IPAddressPool',
    [
      [0, '+a'],
      [10, '-a'],
      [9 + HOLD_MS, ''],
      [10 + HOLD_MS, ''],
      [20 + HOLD_MS, ''],
    ],
    ['+a', '', '', '-a', ''],
  ],
  [
    'never counts when the object is created again',
    'BGPPeer',
    [
      [0, '+a +b'],
      [10, '-a -b'],
      [20, '+a'],
      [30, '+b'],
      [HOLD_MS * 2, ''],
    ],
    ['+a +b', '', '+a', '+b', ''],
  ],
  [
    'waits although another object of its kind is new',
    'IPAddressPool',
    [
      [0, '+a'],
      [10, '-a'],
      [20, '+b'],
    ],
    ['+a', '', '+b'],
  ],
  [
    'of a Service counts at once',
    'Service',
    [
      [0, '+a'],
      [10, '-a'],
    ],
    ['+a', '-a'],
  ],
] as const) {
  test(`a deletion ${title}`, () => assert.deepEqual(play(kind, steps), expected))
}

for (const [kind, gracePeriodMs, waitMs] of [
  ['BGPAdvertisement', 10_000, 3_000],
  ['L2Advertisement', 60_000, 3_000],
  ['L2Advertisement', 500, 500],
  ['FRRConfiguration', 10_000, 10_000],
  ['IPAddressPool', 60_000, 60_000],
] as const) {
  test(`with a grace period of ${gracePeriodMs} ms, a deleted ${kind} counts for ${waitMs} ms`, () => {
    const held = new HeldDeletions(gracePeriodMs)
    held.take([there('Node', 'a'), there(kind, 'a')], 0)
    assert.deepEqual(held.take([gone('Node', 'a'), gone(kind, 'a')], 0), [])
    assert.equal(held.dueAt, waitMs)
    assert.ok(held.take([], waitMs).some(({ ref }) => ref.kind === kind))
  })
}

test('without a grace period a deletion counts at once, also during an outage', () => {
  const held = new HeldDeletions(0)
  const deleted = [gone('BGPPeer', 'a')]
  held.take([there('BGPPeer', 'a')], 0)
  assert.deepEqual(held.take(deleted, 0, { hasOutage: () => true }), deleted)
})

test('an object with a mistake that was never in force is gone at once', () => {
  const held = new HeldDeletions(HOLD_MS)
  held.take([there('BGPPeer', 'wrong')], 0)
  const deleted = gone('BGPPeer', 'wrong')
  assert.deepEqual(held.take([deleted], 10, { isInForce: () => false }), [deleted])
})

test('a deletion does not count while its kind cannot be read, because the object may be back', () => {
  const held = new HeldDeletions(HOLD_MS)
  const [peer, pool] = [gone('BGPPeer', 'a'), gone('IPAddressPool', 'a')]
  const outage = { hasOutage: (kind: string) => kind === 'BGPPeer' }
  held.take([there('BGPPeer', 'a'), there('IPAddressPool', 'a')], 0)
  held.take([peer], 0)
  held.take([pool], 1)
  assert.deepEqual(held.take([], HOLD_MS, outage), [])
  assert.equal(held.dueAt, HOLD_MS + 1)
  assert.deepEqual(held.take([], HOLD_MS + 1, outage), [pool])
  assert.deepEqual(held.take([], 2 * HOLD_MS, outage), [])
  assert.deepEqual(held.take([], 3 * HOLD_MS), [peer])
})
