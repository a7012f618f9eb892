import assert from 'node:assert/strict'
import { test } from 'node:test'
import { alive, dead, suspect } from '../../../test/support/gossip/member.ts'
import { encodeMessage, encodePacket } from '../wire/packet.ts'
import { BroadcastQueue } from './broadcasts.ts'

const kindsOf = (news: readonly { kind: string; node: string }[]) =>
  news.map(({ kind, node }) => `${kind} ${node}`)

test('the order: fewest transmits, then longest, then newest', () => {
  const broadcasts = new BroadcastQueue(1_400)
  broadcasts.put(dead(2, 3))
  broadcasts.draw(9)
  broadcasts.put(suspect(4, 3))
  broadcasts.put(alive(5))
  broadcasts.put(suspect(6, 3))
  const order = ['alive n5', 'suspect n6', 'suspect n4', 'dead n2']
  assert.deepEqual(kindsOf(broadcasts.draw(9)), order)
})

test('a new broadcast replaces an older one about the same node', () => {
  const broadcasts = new BroadcastQueue(1_400)
  broadcasts.put(suspect(2, 3))
  broadcasts.put(alive(2, 2))
  assert.deepEqual(kindsOf(broadcasts.draw(9)), ['alive n2'])
})

test('a broadcast leaves the queue after its last transmit', () => {
  const broadcasts = new BroadcastQueue(1_400)
  broadcasts.put(alive(2))
  for (let transmits = 0; transmits < 4; transmits++) assert.equal(broadcasts.draw(4).length, 1)
  assert.equal(broadcasts.size, 0)
  assert.deepEqual(broadcasts.draw(4), [])
})

test('a packet with broadcasts stays within its size', () => {
  const broadcasts = new BroadcastQueue(1_400)
  for (let n = 2; n < 90; n++) broadcasts.put(alive(n))
  const own = { kind: 'ack', seqNo: 7, payload: null } as const
  for (const parts of [broadcasts.draw(9), [own, ...broadcasts.draw(9, own)]]) {
    const plain = parts.reduce((sum, one) => sum + encodeMessage(one).length + 2, 2)
    assert.ok(plain + 29 <= 1_400 && plain > 1_200, `${plain} bytes and the seal`)
    assert.ok(encodePacket(parts, {}).length <= plain)
  }
})

test('a short broadcast fills the room that a long one leaves', () => {
  const room = encodeMessage(alive(3)).length + encodeMessage(suspect(4, 2)).length + 2 * 2
  const broadcasts = new BroadcastQueue(31 + room)
  broadcasts.put(alive(2))
  broadcasts.put(alive(3))
  broadcasts.put(suspect(4, 2))
  assert.deepEqual(kindsOf(broadcasts.draw(9)), ['alive n3', 'suspect n4'])
})

test('a broadcast that fits no packet is not queued', () => {
  const broadcasts = new BroadcastQueue(1_400)
  broadcasts.put({ ...dead(2, 3), node: 'n'.repeat(1_400) })
  assert.equal(broadcasts.size, 0)
})
