import assert from 'node:assert/strict'
import { test } from 'node:test'
import { alive, answering, at, dead, Member, suspect } from '../../../test/support/gossip/member.ts'
import { LAN_TIMING } from './timing.ts'

/** Just before a probe starts, so that its steps come 0, 500 and 1000 ms after `member.now`. */
function beforeProbe(size: number, timing = LAN_TIMING): Member {
  const member = new Member(size, { timing })
  member.ring.pushPullAt = Number.POSITIVE_INFINITY
  return member.until(member.ring.prober.tickAt - 1)
}

const passed = (member: Member, ms: number, ...silent: number[]) =>
  member.until(member.now + ms, answering(...silent))

test('a ping, then three indirect pings and one over TCP, then a suspicion', () => {
  const member = beforeProbe(6)
  const [ping] = passed(member, 2, 2, 3, 4, 5, 6).sent
  const target = Number(ping?.replace('ping→n', ''))
  passed(member, 499, 2, 3, 4, 5, 6)
  assert.equal(member.sent.filter((one) => one.startsWith('indirectPing→')).length, 3)
  assert.ok(
    !member.sent.includes(`indirectPing→n${target}`),
    'it asks the silent member about itself',
  )
  assert.equal(member.effects.filter(({ kind }) => kind === 'streamPing').length, 1)
  assert.equal(member.stateOf(target), 'alive')
  passed(member, 500, 2, 3, 4, 5, 6)
  assert.equal(member.stateOf(target), 'suspect')
  assert.deepEqual(member.facts[0], { what: 'suspected', node: `n${target}`, from: 'n1' })
})

test('each round probes each member once', () => {
  const member = beforeProbe(5)
  assert.deepEqual(passed(member, 4_000).sent.sort(), ['ping→n2', 'ping→n3', 'ping→n4', 'ping→n5'])
})

test('a tick at the end of a failing probe is kept', () => {
  const member = beforeProbe(3)
  const pings = passed(member, 1_003, 2, 3).sent.filter((one) => one.startsWith('ping'))
  assert.equal(pings.length, 2, 'the second starts when the first has failed')
})

test('a relayed ack with the same number ends the probe', () => {
  const member = beforeProbe(3)
  passed(member, 502, 2, 3)
  const seqNo = member.ring.prober.current!.ping.seqNo
  member.hear(3, { kind: 'ack', seqNo, payload: null })
  assert.equal(member.ring.prober.current, undefined)
})

test('an ack over TCP counts at the deadline', () => {
  const member = beforeProbe(2)
  passed(member, 502, 2)
  const seqNo = member.ring.prober.current!.ping.seqNo
  member.do({ kind: 'streamAck', seqNo })
  assert.ok(member.ring.prober.current, 'the probe goes on')
  passed(member, 500, 2)
  assert.equal(member.stateOf(2), 'alive')
})

for (const [name, nacks, health] of [
  ['all helpers send a nack, so this member is healthy', 2, 0],
  ['one helper is silent', 1, 1],
  ['all helpers are silent', 0, 2],
] as const)
  test(`health: ${name}`, () => {
    const member = beforeProbe(4)
    passed(member, 502, 2, 3, 4)
    const seqNo = member.ring.prober.current!.ping.seqNo
    for (let from = 2; from < 2 + nacks; from++) member.hear(from, { kind: 'nack', seqNo })
    passed(member, 500, 2, 3, 4)
    assert.equal(member.ring.health, health)
  })

test('health: a failed probe without helpers costs one point, and the next probe takes longer', () => {
  const member = beforeProbe(2)
  passed(member, 1_002, 2)
  assert.equal(member.ring.health, 1)
  const { deadline, indirectAt } = member.ring.prober.current!
  assert.equal(deadline - indirectAt!, 1_500)
})

test('members with an old protocol get no request for a nack and no ping over TCP', () => {
  const member = new Member(1)
  for (const n of [2, 3]) member.hear(n, alive(n, 1, { vsn: Uint8Array.of(1, 2, 2, 0, 0, 0) }))
  member.ring.broadcasts.clear()
  member.until(member.ring.prober.tickAt + 502)
  const asks = member.effects.flatMap((one) => (one.kind === 'send' ? one.messages : []))
  assert.equal(asks.find(({ kind }) => kind === 'indirectPing')?.kind, 'indirectPing')
  assert.ok(asks.every((one) => one.kind !== 'indirectPing' || !one.nack))
  assert.ok(!member.effects.some(({ kind }) => kind === 'streamPing'))
})

test('the settings can turn off pings over TCP', () => {
  const member = beforeProbe(2, { ...LAN_TIMING, disableTcpPings: true })
  assert.ok(!passed(member, 502, 2).effects.some(({ kind }) => kind === 'streamPing'))
})

test('a suspect member learns of the suspicion with the ping', () => {
  const member = beforeProbe(2).hear(3, suspect(2, 3))
  member.ring.broadcasts.clear()
  assert.deepEqual(passed(member, 2).sent, ['ping+suspect→n2'])
})

test('a dead node gets a message about its death instead of a probe, until it is forgotten', () => {
  const member = beforeProbe(3).hear(3, dead(2, 3))
  member.ring.broadcasts.clear()
  assert.deepEqual(passed(member, 2).sent, ['dead→n2', 'ping→n3'])
  passed(member, 29_000)
  assert.equal(member.stateOf(2), 'dead')
  passed(member, 3_000)
  assert.equal(member.stateOf(2), undefined)
  assert.equal(member.hear(9, alive(2, 2, at(9))).stateOf(2), 'alive')
})

test('an alive message during a failing probe refutes its result', () => {
  const member = beforeProbe(2)
  passed(member, 600, 2)
  member.hear(2, alive(2, 2))
  passed(member, 500, 2)
  assert.equal(member.stateOf(2), 'alive')
})
