import assert from 'node:assert/strict'
import { test } from 'node:test'
import { alive, at, dead, Member, nameOf } from '../../../test/support/gossip/member.ts'
import type { IndirectPing, Ping } from '../wire/message.ts'

const sourceOf = (n: number) => ({
  sourceAddr: at(n).addr,
  sourcePort: at(n).port,
  sourceNode: nameOf(n),
})
const ping = (over: Partial<Ping> = {}): Ping => ({ kind: 'ping', node: 'n1', seqNo: 7, ...over })
const ask = (over: Partial<IndirectPing> = {}): IndirectPing => ({
  kind: 'indirectPing',
  node: 'n3',
  seqNo: 70,
  target: at(3).addr,
  port: 7946,
  nack: true,
  ...sourceOf(2),
  ...over,
})

for (const [name, message, sent] of [
  ['for this member', ping(), ['ack→n2']],
  ['for any receiver', ping({ node: '' }), ['ack→n2']],
  ['for another node', ping({ node: 'n9' }), []],
  ['with a source of its own', ping(sourceOf(5)), ['ack→n5']],
  ['with half a source', ping({ sourceAddr: at(5).addr }), ['ack→n2']],
] as const)
  test(`a ping ${name}`, () => assert.deepEqual(new Member(2).hear(2, message).sent, sent))

test('an ack carries broadcasts, except for the many pings of a fast detector', () => {
  const member = new Member(2).hear(3, alive(3))
  assert.deepEqual(member.hear(2, ping()).sent, ['ack→n2'])
  assert.deepEqual(member.hear(2, ping(sourceOf(2))).sent, ['ack+alive→n2'])
})

test('a member that left tells the sender of a ping that it did', () => {
  const member = new Member(1).do({ kind: 'leave' })
  assert.equal(member.ring.phase, 'gone')
  assert.deepEqual(member.hear(2, ping()).sent, ['dead→n2'])
  assert.deepEqual(member.hear(2, ping({ node: 'n9' })).sent, [])
})

test('a member that has not started denies the pings that its earlier process would get', () => {
  const member = new Member(1, { incarnation: 70 })
  member.ring.phase = 'idle'
  member.hear(2, ping())
  const messages = [dead(1, 1, 69)]
  assert.deepEqual(member.effects, [{ kind: 'send', to: at(2), messages }])
})

function relaying(over: Partial<IndirectPing> = {}) {
  const member = new Member(3)
  member.ring.prober.tickAt = Number.POSITIVE_INFINITY
  member.hear(2, ask(over))
  assert.deepEqual(member.sent, ['ping→n3'])
  const [effect] = member.effects
  const [sent] = effect?.kind === 'send' ? effect.messages : []
  assert.equal(sent?.kind, 'ping')
  return { member, seqNo: (sent as Ping).seqNo }
}

test('the asker gets one ack, with the number of its own ping', () => {
  const { member, seqNo } = relaying()
  const ack = { kind: 'ack', seqNo, payload: null } as const
  member.hear(3, ack)
  assert.deepEqual(member.effects, [
    { kind: 'send', to: at(2), messages: [{ kind: 'ack', seqNo: 70, payload: null }] },
  ])
  assert.deepEqual(member.hear(3, ack).effects, [])
})

test('the nack comes after 400 ms, in time for the asker; an ack still counts until 500 ms', () => {
  const { member, seqNo } = relaying()
  assert.deepEqual(member.until(399).sent, [])
  assert.deepEqual(member.until(401).sent, ['nack→n2'])
  assert.deepEqual(member.hear(3, { kind: 'ack', seqNo, payload: null }).sent, ['ack→n2'])
  const late = relaying()
  late.member.until(501)
  assert.deepEqual(late.member.hear(3, { kind: 'ack', seqNo: late.seqNo, payload: null }).sent, [])
})

test('no nack when the asker wants none', () => {
  assert.deepEqual(relaying({ nack: false }).member.until(501).sent, [])
})

test('port 0 means the port of all members', () => {
  const { member } = relaying({ port: 0 })
  assert.deepEqual(member.effects[0]?.kind === 'send' && member.effects[0].to, at(3))
})

test('the number of relayed pings is limited', () => {
  const member = new Member(3)
  for (let n = 0; n < 2_000; n++) member.hear(2, ask({ seqNo: n }))
  assert.equal(member.ring.relays.size, 1_024)
})
