import assert from 'node:assert/strict'
import { test } from 'node:test'
import { alive, answering, dead, Member, suspect } from '../../../test/support/gossip/member.ts'
import type { SwimEffect, SwimEvent } from '../swim/event.ts'
import { openDetector } from '../swim/ring.ts'
import { LAN_TIMING } from '../swim/timing.ts'
import { encodeHeartbeat } from '../wire/heartbeat-payload.ts'
import { chooseWatched, nextDetectionAt } from './detector.ts'

/** A member of a ring in which all others answer. Its slow probes are off. n2 and n3 are its neighbors, n4 and n10 helpers. */
function watching(size: number, answer = answering(), timing = LAN_TIMING): Member {
  const member = new Member(size === 5 ? 4 : size, { fastDetector: true, timing })
  if (size === 5) member.hear(10, alive(10)).ring.broadcasts.clear()
  member.ring.prober.tickAt = Number.POSITIVE_INFINITY
  member.ring.pushPullAt = Number.POSITIVE_INFINITY
  return member.until(2_000, answer)
}

const silence = (member: Member, ms: number, ...silent: number[]) =>
  member.until(member.now + ms, answering(...silent))
const accused = ({ facts }: Member): string[] =>
  facts.flatMap((fact) => (fact.what === 'accused' ? [fact.accusation.node] : []))

/** The kernel of a silent member answers a connection. */
const kernelSays =
  (kind: 'streamAccepted' | 'streamRefused') =>
  (effect: SwimEffect): SwimEvent | undefined =>
    effect.kind === 'streamPing' ? { kind, seqNo: effect.ping.seqNo } : answering(2)(effect)

test('three unanswered pings, questions to others, and a dead message to all members', () => {
  const member = watching(5)
  const questions = () => member.sent.filter((one) => one.includes('indirectPing'))
  silence(member, 390, 2)
  assert.deepEqual(questions(), [])
  silence(member, 210, 2)
  assert.deepEqual(new Set(questions()), new Set([3, 4, 10].map((n) => `ping+indirectPing→n${n}`)))
  assert.equal(member.stateOf(2), 'alive')
  silence(member, 360, 2)
  assert.deepEqual(accused(member), ['n2'])
  assert.equal(member.stateOf(2), 'dead')
  for (const n of [2, 3, 4, 10]) assert.ok(member.sent.includes(`dead→n${n}`), `n${n} gets it`)
})

/** n2 answers for addresses, and for a second its heartbeats arrive. Then it falls silent. */
const losingOwner = (kernel: 'streamAccepted' | 'streamRefused') => hearOwner(watching(5), kernel)

function hearOwner(member: Member, kernel: 'streamAccepted' | 'streamRefused', first = 1): Member {
  for (let number = first; number < first + 25; number++) {
    const payload = encodeHeartbeat({ number, sentAt: member.now, intervalMs: 40 })
    member.hear(2, { kind: 'user', payload })
    for (const event of member.effects.map(kernelSays(kernel))) if (event) member.do(event)
    member.until(member.now + 40, answering())
  }
  return member
}

for (const [what, before, after, ms, expected] of [
  ['refuses: no process', 'streamAccepted', 'streamRefused', 100, ['n2']],
  ['does not answer: no machine', 'streamAccepted', undefined, 160, ['n2']],
  ['accepts: a busy process', 'streamAccepted', 'streamAccepted', 1_000, []],
  ['refuses, as always: a firewall', 'streamRefused', 'streamRefused', 500, []],
] as const)
  test(`an owner falls silent, and its kernel ${what}`, () => {
    const member = losingOwner(before)
    member.until(member.now + ms, after ? kernelSays(after) : answering(2))
    assert.deepEqual(accused(member), expected)
  })

test('a member whose kernel accepts connections gets more time, and still more after it used it', () => {
  const member = watching(5)
  member.until(member.now + 1_100, kernelSays('streamAccepted'))
  assert.deepEqual(accused(member), [])
  // Its process runs again, and answers all pings that wait in its socket.
  const pings = member.effects.flatMap((effect) =>
    effect.kind === 'send' && effect.to.addr[3] === 2 ? effect.messages : [],
  )
  for (const one of pings)
    if (one.kind === 'ping') member.hear(2, { kind: 'ack', seqNo: one.seqNo, payload: null })
  silence(member, 1_000)
  member.until(member.now + 1_350, kernelSays('streamAccepted'))
  assert.deepEqual(accused(member), [])
  member.until(member.now + 400, kernelSays('streamAccepted'))
  assert.deepEqual(accused(member), ['n2'])
})

test('an outage of its own link does not make a member slower afterwards', () => {
  const member = losingOwner('streamAccepted')
  silence(member, 12_000, 2, 3, 4, 10)
  hearOwner(member, 'streamAccepted', 326)
  member.until(member.now + 160, answering(2))
  assert.deepEqual(accused(member), ['n2'])
})

test('one ack in time ends the suspicion', () => {
  const member = watching(5)
  silence(member, 590, 2)
  silence(member, 1_000)
  assert.deepEqual(accused(member), [])
  assert.equal(member.stateOf(2), 'alive')
})

/** n2 answers only the questions that other members relay. */
function throughOthers(effect: SwimEffect): SwimEvent | undefined {
  const messages = effect.kind === 'send' ? effect.messages : []
  const question = messages.find(({ kind }) => kind === 'indirectPing')
  if (effect.kind !== 'send' || question?.kind !== 'indirectPing') return answering(2)(effect)
  const acks = messages.flatMap((one) =>
    'seqNo' in one ? [{ kind: 'ack', seqNo: one.seqNo, payload: null } as const] : [],
  )
  return { kind: 'packet', from: effect.to, messages: acks }
}

const FIXED_PATIENCE = { ...LAN_TIMING, hasFixedPatience: true } as const
/** In a ring of five, each one goes to three members. */
const inquiries = ({ sent }: Member) =>
  sent.filter((one) => one.includes('indirectPing')).length / 3

for (const [patience, timing, expected] of [
  ['learned', LAN_TIMING, 1],
  ['fixed', FIXED_PATIENCE, 2],
] as const)
  test(`with a ${patience} patience, a node that answers others is not accused`, () => {
    const member = watching(5, answering(), timing)
    member.until(member.now + 10_000, throughOthers)
    assert.equal(member.stateOf(2), 'alive')
    assert.equal(inquiries(member), expected)
  })

test('with a fixed patience, a node that dies right after one answer through others is accused', () => {
  const member = watching(5, answering(), FIXED_PATIENCE)
  const answerOnceThroughOthers = () => {
    const end = member.now + 2_000
    do member.until(member.now + 10, throughOthers)
    while (inquiries(member) === 0 && member.now < end)
    assert.equal(inquiries(member), 1)
  }
  answerOnceThroughOthers()
  // A direct answer between the two starts the count again.
  member.until(member.now + 1_000, answering())
  answerOnceThroughOthers()
  assert.deepEqual(accused(silence(member, 1_500, 2)), ['n2'])
})

test('a member accuses no other when more than half are silent', () => {
  const member = silence(watching(5), 10_000, 2, 3, 4)
  assert.deepEqual(accused(member), [])
  assert.equal(member.stateOf(2), 'alive')
})

test('it accuses up to half of the members at the same time, and no more', () => {
  // n5 and n6 are the neighbors in this ring, and n7 stands behind n5.
  const member = watching(7)
  const lost = (...silent: number[]) => accused(silence(member, 950, ...silent))
  assert.deepEqual(lost(5, 6, 7).sort(), ['n5', 'n6'])
  assert.deepEqual(lost(5, 6, 7, 2, 3), [])
})

test('helpers get no pings while the neighbors answer', () => {
  const pinged = (member: Member) => new Set(member.sent.filter((one) => one.startsWith('ping')))
  const member = watching(5)
  assert.deepEqual(pinged(silence(member, 10_000)), new Set(['ping→n2', 'ping→n3']))
  assert.ok(pinged(silence(member, 400, 2)).has('ping→n4'))
})

/** All members answer, and so do their kernels. */
const accepting = (effect: SwimEffect): SwimEvent | undefined =>
  effect.kind === 'streamPing' ? kernelSays('streamAccepted')(effect) : answering()(effect)

for (const [what, news, kernels, answeredMs, expected] of [
  ['another member dies', dead(10, 3), accepting, 0, ['n2']],
  ['another member leaves', dead(10, 10), accepting, 0, []],
  ['another member dies, but no kernel ever answered', dead(10, 3), answering(), 0, []],
  ['it has outlived another member', dead(10, 3), accepting, 200, []],
] as const)
  test(`an idle neighbor is silent for 400 ms when ${what}`, () => {
    const member = silence(watching(5, kernels).hear(3, news), answeredMs)
    assert.deepEqual(accused(silence(member, 400, 2)), expected)
  })

test('a helper that owed an answer gets all pings as a neighbor', () => {
  const member = silence(watching(5, accepting), 400, 2, 4, 10).hear(2, dead(2, 2))
  for (let tick = 0; tick < 3; tick++) {
    const pinged = silence(member, 200).sent.filter((one) => one.startsWith('ping'))
    assert.ok(pinged.length >= 2 && !pinged.join().includes('indirect'), pinged.join())
  }
})

test('the rare pings of a helper do not make a member slower', () => {
  const member = watching(5, accepting)
  for (const seqNo of [1, 2]) silence(member.hear(4, { kind: 'ping', node: 'n1', seqNo }), 1_000)
  silence(member.hear(2, dead(2, 2)).hear(3, dead(3, 3)), 400)
  assert.deepEqual(accused(silence(member, 1_000, 4)), ['n4'])
})

test('it accuses a single peer', () => {
  assert.deepEqual(accused(silence(watching(2), 1_200, 2)), ['n2'])
})

test('a node that never answered is not accused', () => {
  const member = watching(4).hear(4, alive(5))
  assert.deepEqual(accused(silence(member, 10_000, 5)), [])
  assert.equal(member.stateOf(5), 'alive')
})

for (const [what, incarnation, expected] of [
  ['a restarted speaker is accused as soon as before', 31, ['n2']],
  ['a member that only refuted is not accused again', 5, []],
] as const) {
  test(`the second silence: ${what}`, () => {
    const member = watching(5)
    assert.deepEqual(accused(silence(member, 1_200, 2)), ['n2'])
    member.hear(2, alive(2, incarnation))
    silence(member, 2_000)
    assert.deepEqual(accused(silence(member, 1_200, 2)), expected)
  })
}

for (const [holds, quietMs, expected] of [
  [1, 55_000, []],
  [1, 60_000, ['n2']],
  [2, 115_000, []],
  [2, 120_000, ['n2']],
] as const)
  test(`accused again ${quietMs / 1_000} s after refutation ${holds}: ${expected.length > 0}`, () => {
    const member = watching(5)
    for (let hold = 1; hold <= holds; hold++) {
      if (hold > 1) silence(member, 60_000)
      assert.deepEqual(accused(silence(member, 1_200, 2)), ['n2'])
      member.hear(2, alive(2, 1 + hold))
    }
    silence(member, quietMs)
    assert.deepEqual(accused(silence(member, 1_200, 2)), expected)
  })

test('a node that was really away is accused as before', () => {
  const member = silence(watching(5), 8_000, 2).hear(2, alive(2, 2))
  silence(member, 1_000)
  assert.deepEqual(accused(silence(member, 1_200, 2)), ['n2'])
})

test('after a pause of its own process, a member accuses no other', () => {
  const member = watching(5)
  silence(member, 740, 2, 3)
  member.now += 3_000
  member.do({ kind: 'tick' })
  assert.equal(member.facts[0]?.what, 'late')
  assert.deepEqual(accused(silence(member, 5_000)), [])
  for (const n of [2, 3, 4, 10]) assert.equal(member.stateOf(n), 'alive')
})

test("pings of the other fast detector replace this one's, except to measure the round trip", () => {
  const member = new Member(1, { fastDetector: true, name: 'z' })
  member.hear(2, alive(2)).ring.broadcasts.clear()
  member.ring.prober.tickAt = Number.POSITIVE_INFINITY
  member.until(1_000, answering())
  let pings = 0
  for (let call = 0; call < 20; call++) {
    member.hear(2, { kind: 'ping', node: 'z', seqNo: call })
    if (silence(member, 200).sent.includes('ping→n2')) pings++
  }
  assert.equal(pings, 2)
  member.until(member.now + 1_300)
  assert.deepEqual(accused(member), ['n2'], 'accused when its pings stop')
})

test('a suspect member learns of the suspicion with the next ping', () => {
  const member = watching(3).hear(3, suspect(2, 3))
  member.ring.broadcasts.clear()
  assert.ok(silence(member, 200).sent.includes('ping+suspect→n2'))
})

test('nodes that are dead or left get no pings', () => {
  const member = watching(4).hear(2, dead(2, 2)).hear(4, dead(3, 4))
  member.ring.broadcasts.clear()
  const pinged = new Set(silence(member, 1_000).sent.filter((one) => one.startsWith('ping')))
  assert.deepEqual([...pinged], ['ping→n4'])
})

test('a new member does not reset what is known about the others', () => {
  const member = new Member(3)
  const detector = openDetector()
  chooseWatched(member.ring, detector, 0)
  const before = detector.watched[0]
  member.hear(4, alive(4))
  chooseWatched(member.ring, detector, 0)
  assert.equal(detector.watched.length, 3)
  assert.ok(detector.watched.includes(before!))
})

test('a detector that rests sends nothing and answers pings, and later accuses as soon as before', () => {
  const member = watching(5).do({ kind: 'watch', isWatching: false })
  assert.deepEqual(silence(member, 10_000, 2).sent, [])
  assert.deepEqual(member.hear(3, { kind: 'ping', node: 'n1', seqNo: 1 }).sent, ['ack→n3'])
  member.do({ kind: 'watch', isWatching: true })
  assert.deepEqual(accused(silence(member, 200)), [])
  assert.deepEqual(accused(silence(member, 1_000, 2)), ['n2'])
})

test('a detector still rests after its member has left and returned', () => {
  const member = watching(3).do({ kind: 'watch', isWatching: false })
  member.do({ kind: 'leave' }).do({ kind: 'start' })
  assert.equal(nextDetectionAt(member.ring), Number.POSITIVE_INFINITY)
})

test('a ping as the first sign of life does not make a member slower', () => {
  const member = watching(4).hear(2, alive(2, 31))
  silence(member, 200, 2).hear(2, { kind: 'ping', node: 'n1', seqNo: 1 })
  hearOwner(member, 'streamAccepted')
  assert.deepEqual(accused(silence(member, 160, 2)), ['n2'])
})

test('a ping as the first sign of life after an outage does not make a member slower', () => {
  const member = silence(watching(5), 6_000, 2, 3, 4, 10)
  member.hear(2, { kind: 'ping', node: 'n1', seqNo: 1 })
  hearOwner(member, 'streamAccepted')
  assert.deepEqual(accused(silence(member, 160, 2)), ['n2'])
})

test('a member that returns from a death accuses only members that it has reached again', () => {
  const member = silence(watching(5), 3_000, 2, 3, 4, 10).hear(3, dead(1, 3))
  assert.deepEqual(accused(silence(member, 2_000, 2)), [])
  silence(member, 200)
  assert.deepEqual(accused(silence(member, 1_200, 2)), ['n2'])
})

test('a dead node that still sends pings learns of its death', () => {
  const member = watching(5)
  silence(member, 1_200, 2)
  assert.ok(member.hear(2, { kind: 'ping', node: 'n1', seqNo: 1 }).sent.includes('dead→n2'))
})
