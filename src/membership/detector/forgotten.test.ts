import assert from 'node:assert/strict'
import { test } from 'node:test'
import { alive, answering, at, dead, Member, suspect } from '../../../test/support/gossip/member.ts'
import { tableOf } from '../swim/gossip.ts'

/** n1 to n3, of which n2 ended with incarnation 5. Its name is free again. */
function afterEndOf2(by: number) {
  const member = new Member(3).hear(by, dead(2, by, 5))
  member.until(32_000, answering(2))
  member.ring.prober.tickAt = member.now + 1_000
  member.ring.broadcasts.clear()
  assert.equal(member.stateOf(2), undefined)
  return member
}

test('old news of a forgotten node is believed when the node itself answers', () => {
  const member = afterEndOf2(3).hear(3, alive(2, 5, at(9)))
  assert.deepEqual([member.stateOf(2), member.sent], [undefined, ['ping+dead→n9']])
  const ack = answering()(member.effects[0]!)!
  assert.deepEqual(member.hear(3, alive(2, 5, at(9))).effects, [], 'one question is enough')
  assert.deepEqual(member.do(ack).changes, ['n2 joined'])
  assert.deepEqual(member.ring.table.get('n2')?.addr, at(9).addr)
})

test('a higher incarnation needs no answer', () => {
  assert.equal(afterEndOf2(3).hear(3, alive(2, 6)).stateOf(2), 'alive')
})

test('a member that takes a forgotten node for alive learns of its end, if the node does not answer', () => {
  for (const by of [2, 3]) {
    const member = afterEndOf2(by).hear(3, suspect(2, 3, 4))
    assert.deepEqual(member.sent, ['ping+dead→n2'])
    member.until(member.now + 1_001, answering(2))
    const to3 = member.effects.find(
      (one) => one.kind === 'send' && one.messages[0]!.kind === 'dead',
    )
    assert.deepEqual(to3, { kind: 'send', to: at(3), messages: [dead(2, by === 2 ? 2 : 1, 5)] })
  }
})

test('a forgotten node that pings learns that it was dead, and another node at its address is left alone', () => {
  const member = afterEndOf2(3)
  const ping = { kind: 'ping', node: 'n1', seqNo: 1 } as const
  assert.deepEqual(member.hear(2, ping).sent, ['ping+dead→n2', 'ack→n2'])
  member.until(member.now + 2_000, answering(2))
  assert.deepEqual(member.hear(2, ping).sent, ['ack→n2'])
})

test('tables name forgotten nodes for half an hour', () => {
  const member = afterEndOf2(3)
  const states = () =>
    tableOf(member.ring, false).nodes.map(({ name, state }) => `${name} ${state}`)
  assert.deepEqual(states(), ['n1 alive', 'n3 alive', 'n2 dead'])
  member.until(member.now + 1_800_000, answering())
  assert.deepEqual(states(), ['n1 alive', 'n3 alive'])
})
