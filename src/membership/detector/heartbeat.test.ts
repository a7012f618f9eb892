import assert from 'node:assert/strict'
import { test } from 'node:test'
import { alive, Member } from '../../../test/support/gossip/member.ts'
import { decodeHeartbeat } from '../wire/heartbeat-payload.ts'
import { networkDelayBetween } from './heartbeat.ts'

const METALLB_VSN = Uint8Array.of(1, 5, 2, 0, 0, 0)

/** A member of a quiet ring that answers for addresses. */
function owner(size: number): Member {
  const member = new Member(size, { fastDetector: true }).until(1_000)
  return member.do({ kind: 'owner', isOwner: true })
}

const heartbeats = ({ effects }: Member) =>
  effects.flatMap((effect) => {
    const [first] = effect.kind === 'send' ? effect.messages : []
    return first?.kind === 'user' ? [decodeHeartbeat(first.payload)!] : []
  })

test('an owner sends 25 heartbeats a second to its two neighbors, and says when it ceases to be one', () => {
  const member = owner(10)
  const sent = heartbeats(member.until(member.now + 1_000))
  assert.ok(Math.abs(sent.length - 2 * 25) <= 2, `${sent.length} in a second`)
  assert.deepEqual(
    heartbeats(member.do({ kind: 'owner', isOwner: false })).map(({ intervalMs }) => intervalMs),
    [0, 0],
  )
  assert.deepEqual(heartbeats(member.until(member.now + 1_000)), [])
})

test('members that do not know heartbeats get none', () => {
  const member = new Member(1, { fastDetector: true })
  for (const n of [2, 3, 4]) member.hear(n, alive(n, 1, n === 4 ? {} : { vsn: METALLB_VSN }))
  member.do({ kind: 'owner', isOwner: true }).until(1_000)
  const receivers = new Set(member.sent.filter((sent) => sent.startsWith('user')))
  assert.deepEqual([...receivers], ['user→n4'])
})

test('other content of an application is no heartbeat', () => {
  for (const bytes of [[], [1], Array(11).fill(2), Array(12).fill(1)])
    assert.equal(decodeHeartbeat(Uint8Array.from(bytes)), undefined)
})

for (const [what, number, sentAt, at, expected] of [
  ['in time', 8, 1_040, 40, 0],
  ['two lost', 10, 1_120, 120, 80],
  ['late on the way', 8, 1_040, 70, 30],
  ['sent late', 8, 1_340, 340, 0],
  ['out of order', 6, 960, 20, 0],
  ['from a new process', 1, 5, 100, 0],
] as const)
  test(`what the network is to blame for: ${what}`, () => {
    const before = { number: 7, sentAt: 1_000, intervalMs: 40, at: 0 }
    assert.equal(networkDelayBetween(before, { number, sentAt, intervalMs: 40, at }), expected)
  })
