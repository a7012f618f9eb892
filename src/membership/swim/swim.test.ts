import assert from 'node:assert/strict'
import { test } from 'node:test'
import { alive, answering, dead, Member, suspect } from '../../../test/support/gossip/member.ts'
import { nextTickAt } from './swim.ts'

test('a single member sends nothing', () => {
  const member = new Member(1)
  assert.deepEqual(member.changes, ['n1 joined'])
  member.until(3_000)
  assert.deepEqual(member.sent, [])
  assert.ok(nextTickAt(member.ring) > 3_000)
})

test('a member that has not started reacts only to `start`', () => {
  const idle = new Member(1)
  idle.ring.phase = 'idle'
  assert.equal(nextTickAt(idle.ring), Number.POSITIVE_INFINITY)
  assert.equal(idle.hear(2, alive(2)).ring.table.size, 1)
})

test('a suspect member is dead after a time, the sooner the more members agree', () => {
  for (const [accusers, ms] of [
    [[3], 24_000],
    [[3, 4], 11_381],
    [[3, 4, 5], 4_000],
    [[3, 4, 5, 6], 4_000],
    [[3, 3, 3], 24_000],
  ] as const) {
    const member = new Member(8)
    member.ring.prober.tickAt = Number.POSITIVE_INFINITY
    for (const from of accusers) member.hear(from, suspect(2, from))
    member.until(ms - 1, answering())
    assert.equal(member.stateOf(2), 'suspect', `${accusers} at ${ms - 1}`)
    member.until(ms + 1, answering())
    assert.equal(member.stateOf(2), 'dead', `${accusers} at ${ms + 1}`)
  }
})

test('a confirmation is passed on while it shortens the suspicion', () => {
  const member = new Member(8).hear(3, suspect(2, 3))
  for (const [from, isNews] of [
    [3, false],
    [4, true],
    [5, true],
    [6, false],
  ] as const) {
    member.ring.broadcasts.clear()
    assert.equal(member.hear(from, suspect(2, from)).ring.broadcasts.has('n2'), isNews, `n${from}`)
  }
})

test('a broadcast goes out at once after a pause, and then at the gossip interval', () => {
  const member = new Member(8)
  member.ring.prober.tickAt = Number.POSITIVE_INFINITY
  member.until(2_000).hear(2, alive(9))
  assert.equal(member.until(2_001).sent.length, 3)
  assert.equal(member.until(2_199).sent.length, 0)
  assert.ok(member.until(2_201).sent.length > 0)
})

test('dead nodes receive gossip for a while, nodes that left never', () => {
  const packets = (message: ReturnType<typeof dead>) => {
    const member = new Member(2).hear(2, message)
    member.ring.prober.tickAt = Number.POSITIVE_INFINITY
    return member.until(1).sent
  }
  assert.deepEqual(packets(dead(2, 3)), ['dead→n2'])
  assert.deepEqual(packets(dead(2, 2)), [])
})

test('a member that lost all others tells each only of its own death', () => {
  const member = new Member(4)
  member.ring.prober.tickAt = Number.POSITIVE_INFINITY
  for (const n of [2, 3, 4]) member.hear(n, dead(n, 1))
  const packets = member.until(1_000).effects.flatMap((effect) => {
    if (effect.kind !== 'send') return []
    return effect.messages.map((news) => [`n${effect.to.addr[3]}`, 'node' in news && news.node])
  })
  assert.deepEqual(packets.sort(), [
    ['n2', 'n2'],
    ['n3', 'n3'],
    ['n4', 'n4'],
  ])
  // The first one that returns does not learn of the other deaths.
  member.hear(2, alive(2, 2)).until(2_000)
  assert.deepEqual(member.sent.sort().slice(0, 1), ['alive→n2'])
  assert.ok(
    member.sent.every((packet) => packet.startsWith('alive→')),
    member.sent.join(),
  )
})

test('a member that leaves tells all others at once, then by gossip, and then ends', () => {
  const member = new Member(5).do({ kind: 'leave' })
  assert.deepEqual(member.changes, ['n1 left'])
  assert.deepEqual(member.sent.sort(), ['dead→n2', 'dead→n3', 'dead→n4', 'dead→n5'])
  assert.ok(member.effects.every(({ kind }) => kind !== 'gone'))
  member.until(1_000)
  assert.equal(member.effects.filter(({ kind }) => kind === 'gone').length, 1)
  assert.equal(nextTickAt(member.ring), Number.POSITIVE_INFINITY)
})

test('a member that leaves refutes nothing', () => {
  const member = new Member(3).do({ kind: 'leave' })
  member.hear(2, dead(1, 2, 9), suspect(1, 2, 9), alive(1, 9))
  assert.equal(member.stateOf(1), 'left')
  assert.equal(member.ring.incarnation, 1)
})

test('a member that left joins again, with a higher incarnation and without its old table', () => {
  const member = new Member(3).do({ kind: 'leave' })
  member.until(1_000).do({ kind: 'start' })
  assert.deepEqual(member.changes, ['n1 joined'])
  assert.deepEqual([...member.ring.table.keys()], ['n1'])
  const other = new Member(3).hear(1, dead(2, 2))
  assert.equal(other.stateOf(2), 'left')
  assert.equal(member.ring.incarnation, 2)
  assert.equal(other.hear(3, alive(2, member.ring.incarnation)).stateOf(2), 'alive')
  // The news of its farewell may still be on the way.
  member.hear(2, dead(1, 1, 1))
  assert.deepEqual([member.stateOf(1), member.revivals], ['alive', 0])
})

test('new metadata goes to all members directly, with a higher incarnation', () => {
  const member = new Member(3)
  const meta = Buffer.from('x=1')
  member.do({ kind: 'meta', meta })
  assert.deepEqual(member.changes, ['n1 changed'])
  assert.deepEqual(member.sent.sort(), ['alive→n2', 'alive→n3'])
  const [first] = member.effects
  assert.deepEqual(first?.kind === 'send' && first.messages, [alive(1, 2, { meta })])
  assert.deepEqual(member.do({ kind: 'meta', meta: Buffer.from('x=1') }).effects, [])
})

test('a single member ends at once when it leaves', () => {
  assert.ok(new Member(1).do({ kind: 'leave' }).effects.some(({ kind }) => kind === 'gone'))
})

test('a pause of the process extends suspicions and probes by its length, once', () => {
  const member = new Member(3).hear(3, suspect(2, 3))
  member.until(2_000, answering())
  member.now = 62_000
  // Each packet of the full socket is a step, and none of them counts as another pause.
  for (let packet = 0; packet < 50; packet++) member.hear(3, alive(3))
  member.do({ kind: 'tick' })
  assert.equal(member.stateOf(2), 'suspect')
  member.until(62_900, answering())
  assert.equal(member.stateOf(2), 'suspect')
  member.until(64_500, answering())
  assert.equal(member.stateOf(2), 'dead')
})

test('after a pause, an ack that waits in the socket still ends the probe', () => {
  const member = new Member(2)
  member.until(member.ring.prober.tickAt + 1)
  const seqNo = member.ring.prober.current!.ping.seqNo
  member.now += 10_000
  member.do({ kind: 'tick' })
  assert.equal(member.stateOf(2), 'alive')
  member.hear(2, { kind: 'ack', seqNo, payload: null })
  assert.equal(member.ring.health, 0)
  assert.equal(member.ring.prober.current?.ping.seqNo === seqNo, false)
})

test('valid messages without a meaning change nothing', () => {
  const member = new Member(3)
  const before = structuredClone([...member.ring.table])
  member.hear(9, { kind: 'ack', seqNo: 999, payload: null }, { kind: 'nack', seqNo: 999 })
  member.hear(9, { kind: 'user', payload: Uint8Array.of(1) }, dead(8, 9, 5), suspect(8, 9, 5))
  member.do({ kind: 'streamAck', seqNo: 999 })
  assert.deepEqual([...member.ring.table], before)
  assert.deepEqual(member.effects, [])
})

test('equal events give equal effects', () => {
  const run = () =>
    new Member(8, { fastDetector: true }).hear(3, suspect(2, 3)).until(20_000, answering(2)).effects
  assert.deepEqual(run(), run())
})
