import assert from 'node:assert/strict'
import { test } from 'node:test'
import { alive, at, dead, Member, suspect } from '../../../test/support/gossip/member.ts'
import { LAN_TIMING } from '../swim/timing.ts'

test('a member that suspects a dead node learns of the death, and one that passes the suspicion on does not', () => {
  const member = new Member(4).hear(3, dead(2, 3))
  assert.deepEqual(member.hear(4, suspect(2, 4)).sent, ['dead→n4'])
  assert.deepEqual(member.hear(3, suspect(2, 4)).sent, [])
  assert.deepEqual(
    member.hear(4, suspect(2, 4, 2)).sent,
    [],
    'a higher incarnation is newer knowledge',
  )
})

for (const [name, messages, revivals] of [
  ['suspected', [suspect(1, 2, 1)], 0],
  ['dead', [dead(1, 2, 1)], 1],
  ['dead, according to two members', [dead(1, 2, 1), dead(1, 3, 1)], 1],
  ['suspected, then dead of that', [suspect(1, 2, 1), dead(1, 2, 1), dead(1, 3, 1)], 1],
  ['dead twice', [dead(1, 2, 1), dead(1, 3, 2)], 2],
  ['dead, in the order of arrival', [dead(1, 2, 2), dead(1, 3, 1)], 1],
  ['dead before this process started', [dead(1, 2, 0)], 0],
  ['another is dead', [dead(2, 3, 1)], 0],
] as const) {
  test(`reports its own death once for each incarnation: ${name}: ${revivals}`, () => {
    assert.equal(new Member(3).hear(2, ...messages).revivals, revivals)
  })
}

test('a member that leaves does not report its own death', () => {
  const member = new Member(2).do({ kind: 'leave' })
  assert.equal(member.hear(2, dead(1, 2, 1)).revivals, 0)
})

for (const [name, messages, deaths] of [
  ['refuted', [dead(2, 3), alive(2, 2)], ['dead→n2']],
  ['refuted several accusations', [dead(2, 3), alive(2, 4)], ['dead→n2']],
  ['restarted, with the seconds of the clock', [dead(2, 3), alive(2, 1_700_000_000)], []],
  ['was only suspect', [suspect(2, 3), alive(2, 2)], []],
  ['left by itself', [dead(2, 2), alive(2, 2)], []],
] as const) {
  test(`a member that returned learns that it was dead: ${name}`, () => {
    const member = new Member(3).hear(3, ...messages)
    assert.deepEqual(
      member.sent.filter((sent) => sent.startsWith('dead')),
      deaths,
    )
  })
}

test('a new node with the name of a dead one does not learn of the death', () => {
  const timing = { ...LAN_TIMING, deadNodeReclaimTimeMs: 2_000 }
  const member = new Member(3, { timing }).hear(3, dead(2, 3, 7))
  member.until(2_100).hear(9, alive(2, 1, at(9)))
  assert.equal(member.stateOf(2), 'alive')
  assert.deepEqual(
    member.sent.filter((sent) => sent.startsWith('dead')),
    [],
  )
})

test('several messages about one death are one report, and need no further refutation', () => {
  const member = new Member(3).hear(2, suspect(1, 2, 1))
  assert.equal(member.hear(2, dead(1, 2, 1)).revivals, 1)
  assert.equal(member.hear(3, dead(1, 3, 1)).revivals, 0)
  assert.equal(member.ring.incarnation, 2)
})
