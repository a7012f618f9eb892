import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../../net/address.ts'
import { RANK_BYTES } from '../layer2.ts'
import { Silence } from '../silence.ts'
import { type AnsweringLink, addressEntryOf } from '../table.ts'
import { macText } from '../wire/bytes.ts'
import { REPORT_AGAIN_MS, SERIES_MS, SETTLE_MS, TAKEOVER_MS } from './claimant.ts'
import { CLAIMANTS_MAX, DEFEND_MS, type HeardFrame, MOVE_MS } from './claims.ts'
import { CONTESTED_MAX, type DisputeEffect, DisputeTable } from './dispute-table.ts'
import { CALM_AFTER_MS, type DisputeEvent, stepDisputes } from './step.ts'
import { QUIET_MS } from './timers.ts'

const eth0: AnsweringLink = { index: 2, name: 'eth0', mac: 1, arp: true, linkLocal: undefined }
const RIVAL = 0x020000000bad
const OTHER = 0x020000000dad
/** Long after the node began to announce the address. */
const LATER = 1_000_000

/** The time that an answer to a probe takes. */
const SOON_MS = 5

function linesOf(effect: DisputeEffect): string[] {
  if (effect.kind === 'contested' || effect.kind === 'split') return []
  if ('address' in effect) return [`${effect.kind} ${effect.address}@${effect.index}`]
  const { text } = effect.entry.address
  if ('to' in effect) return [`${effect.kind} ${text}@${effect.link.index}`]
  const what = effect.kind === 'conflict' ? `report ${effect.claims}` : 'over'
  return [`${what} ${text} ${macText(effect.mac)}`]
}

/** Runs a simulated clock with a tick whenever one is due, and lists the effects with their times. */
function run({ allAlive = false } = {}) {
  const table = new DisputeTable({ silence: new Silence() })
  const lines: string[] = []
  let nextAt = Number.POSITIVE_INFINITY
  const step = (event: DisputeEvent, now: number) => {
    const result = stepDisputes(table, event, now)
    nextAt = result.nextAt
    lines.push(...result.effects.flatMap(linesOf).map((line) => `${now} ${line}`))
  }
  const until = (end: number) => {
    while (nextAt <= end) step({ kind: 'tick' }, nextAt)
  }
  const send = (event: DisputeEvent, now: number) => {
    until(now)
    step(event, now)
  }
  const frameOf = (mac: number, text: string): HeardFrame => {
    const entry = addressEntryOf({ address: address(text), interfaces: [], slot: 0, sinceMs: 0 })
    return { entry, link: eth0, mac, rank: undefined, isDirect: false }
  }
  send({ kind: 'link', link: eth0 }, 0)
  send({ kind: 'nodes', allAlive }, 0)
  return {
    until,
    send,
    ring: (allAlive: boolean, now: number) => send({ kind: 'nodes', allAlive }, now),
    believedDead: (now: number) => send({ kind: 'believed-dead' }, now),
    claim: (now: number, mac = RIVAL, text = '192.0.2.1', more: Partial<HeardFrame> = {}) =>
      send({ kind: 'claim', ...frameOf(mac, text), ...more }, now),
    probedBySpeaker(now: number) {
      const rank = new Uint8Array(RANK_BYTES)
      send({ kind: 'probe', ...frameOf(RIVAL, '192.0.2.1'), rank, isDirect: true }, now)
    },
    remove: (...addresses: string[]) => step({ kind: 'removed', addresses }, 0),
    take: () => lines.splice(0),
  }
}
const VIP = { address: address('192.0.2.1') }
const rival = '192.0.2.1 02:00:00:00:0b:ad'
const defend = 'defend 192.0.2.1@2'
const probe = 'probe 192.0.2.1@2'

test('all nodes are alive: one claim is reported within a second', () => {
  const { claim, until, take } = run({ allAlive: true })
  claim(LATER)
  assert.deepEqual(take(), [])
  until(LATER + 1000)
  assert.deepEqual(take(), [
    `${LATER + MOVE_MS} ${defend}`,
    `${LATER + SETTLE_MS} report 1 ${rival}`,
  ])
})

test('a node is missing: a claimant is probed, and reported if it answers', () => {
  const { claim, until, take } = run()
  claim(LATER)
  claim(LATER + 700)
  until(LATER + SETTLE_MS)
  assert.deepEqual(take(), [`${LATER + MOVE_MS} ${defend}`, `${LATER + SETTLE_MS} ${probe}`])
  claim(LATER + SETTLE_MS + SOON_MS)
  until(LATER + 2 * SETTLE_MS + SOON_MS)
  assert.deepEqual(take(), [`${LATER + 2 * SETTLE_MS + SOON_MS} report 3 ${rival}`])
})

test('other nodes believed that this one was dead: a claimant is probed after a while', () => {
  const { claim, believedDead, until, take } = run({ allAlive: true })
  claim(LATER)
  believedDead(LATER + SETTLE_MS - 1)
  const calm = LATER + SETTLE_MS - 1 + CALM_AFTER_MS
  claim(calm - 1)
  until(calm)
  assert.deepEqual(take(), [`${LATER + MOVE_MS} ${defend}`, `${calm} ${probe}`])
  claim(calm, OTHER)
  until(calm + SETTLE_MS)
  assert.equal(take().at(-1), `${calm + SETTLE_MS} report 1 192.0.2.1 02:00:00:00:0d:ad`)
})

test('a node that takes over again and again, and gives back each time, is not reported', () => {
  const { claim, believedDead, until, take } = run({ allAlive: true })
  for (let at = LATER; at < LATER + QUIET_MS; at += 6_000) {
    // This node reads the claims before it learns that the others believed it dead.
    for (const afterMs of [0, 300]) claim(at + afterMs)
    believedDead(at + 400)
    claim(at + 1_000)
  }
  until(LATER + QUIET_MS)
  assert.ok(!take().some((line) => line.includes('report')))
})

test('a node that was believed dead still probes claimants while other nodes are missing', () => {
  const { claim, believedDead, until, take } = run()
  believedDead(LATER - CALM_AFTER_MS)
  claim(LATER)
  until(LATER + SETTLE_MS)
  assert.equal(take().at(-1), `${LATER + SETTLE_MS} ${probe}`)
})

test('a node that has just come back is probed; its later claims are reported', () => {
  const { claim, ring, until, take } = run()
  ring(true, LATER)
  ring(true, LATER + CALM_AFTER_MS - 1)
  claim(LATER + CALM_AFTER_MS - SETTLE_MS - 1)
  until(LATER + CALM_AFTER_MS)
  const asked = LATER + CALM_AFTER_MS - 1
  assert.equal(take().at(-1), `${asked} ${probe}`)
  claim(LATER + CALM_AFTER_MS + SERIES_MS)
  until(LATER + CALM_AFTER_MS + SERIES_MS + SETTLE_MS)
  assert.equal(take().at(-1), `${LATER + CALM_AFTER_MS + SERIES_MS + SETTLE_MS} report 2 ${rival}`)
})

test('a claimant is probed if a node dies before the decision', () => {
  const { claim, ring, until, take } = run({ allAlive: true })
  claim(LATER)
  ring(false, LATER + 100)
  until(LATER + QUIET_MS)
  assert.deepEqual(take(), [`${LATER + MOVE_MS} ${defend}`, `${LATER + SETTLE_MS} ${probe}`])
})

test('a machine with two series of claims is probed twice, and the third series is reported', () => {
  const { claim, until, take } = run()
  const times = [0, 1, 2].map((nth) => LATER + nth * SERIES_MS)
  for (const at of times) {
    claim(at)
    claim(at + 600)
    until(at + SERIES_MS - 1)
  }
  assert.deepEqual(
    take().filter((line) => !line.includes('defend')),
    [
      `${times[0]! + SETTLE_MS} ${probe}`,
      `${times[1]! + SETTLE_MS} ${probe}`,
      `${times[2]! + SETTLE_MS} report 6 ${rival}`,
    ],
  )
})

test('a conflict that was never reported does not end with a report', () => {
  const { claim, until, take } = run()
  claim(LATER)
  until(LATER + 2 * QUIET_MS)
  assert.deepEqual(take(), [`${LATER + MOVE_MS} ${defend}`, `${LATER + SETTLE_MS} ${probe}`])
})

test('the previous owner has two seconds to notice; further claims are reported', () => {
  for (const allAlive of [true, false]) {
    const { claim, until, take } = run({ allAlive })
    claim(100)
    claim(TAKEOVER_MS - 1)
    until(TAKEOVER_MS - 1)
    assert.deepEqual(take(), [`${100 + MOVE_MS} ${defend}`])
    until(TAKEOVER_MS)
    // The first seconds after the start count as a time in which nodes may come back.
    assert.deepEqual(take(), [`${TAKEOVER_MS} ${probe}`])
    claim(TAKEOVER_MS + SOON_MS)
    until(TAKEOVER_MS + SOON_MS + SETTLE_MS)
    assert.deepEqual(take(), [`${TAKEOVER_MS + SOON_MS + SETTLE_MS} report 3 ${rival}`])
  }
})

test('an address that came from another node: its last claims are no conflict, an answer two seconds later is one', () => {
  const entry = addressEntryOf({ ...VIP, interfaces: [], slot: 0, sinceMs: LATER })
  const { claim, until, take } = run({ allAlive: true })
  claim(LATER + 100, RIVAL, '192.0.2.1', { entry })
  until(LATER + TAKEOVER_MS)
  assert.deepEqual(take(), [
    `${LATER + 100 + MOVE_MS} ${defend}`,
    `${LATER + TAKEOVER_MS} ${probe}`,
  ])
  until(LATER + QUIET_MS)
  assert.deepEqual(take(), [])
  claim(LATER + QUIET_MS, RIVAL, '192.0.2.1', { entry })
  until(LATER + QUIET_MS + SETTLE_MS)
  assert.deepEqual(take().at(-1), `${LATER + QUIET_MS + SETTLE_MS} report 2 ${rival}`)
})

test('a claim has no effect if the address moves away from this node in time', () => {
  const { claim, remove, until, take } = run({ allAlive: true })
  claim(LATER)
  claim(LATER + MOVE_MS - 1)
  remove('192.0.2.1')
  until(LATER + QUIET_MS * 2)
  assert.deepEqual(take(), [])
})

test('a conflict is reported again after a minute with the number of claims, and defended only once', () => {
  const { claim, take } = run({ allAlive: true })
  const reported = LATER + SETTLE_MS
  for (let now = LATER; now <= reported + REPORT_AGAIN_MS + 1000; now += 1000) claim(now)
  const lines = take()
  assert.deepEqual(
    lines.filter((line) => line.includes('report')),
    [`${reported} report 1 ${rival}`, `${LATER + REPORT_AGAIN_MS + 1000} report 61 ${rival}`],
  )
  assert.deepEqual(
    lines.filter((line) => line.includes('defend')),
    [`${LATER + MOVE_MS} ${defend}`],
  )
})

test('RFC 5227: a claim is defended if the previous one is old enough', () => {
  const { claim, until, take } = run({ allAlive: true })
  const times = [0, DEFEND_MS - 1, 2 * DEFEND_MS - 1, 3 * DEFEND_MS - 2]
  for (const at of times) claim(LATER + at)
  claim(LATER + 4 * DEFEND_MS, RIVAL, '192.0.2.1', { isDirect: true })
  until(LATER + 5 * DEFEND_MS)
  const defences = take().filter((line) => line.includes('defend'))
  const expected = [0, 2 * DEFEND_MS - 1].map((at) => `${LATER + at + MOVE_MS} ${defend}`)
  assert.deepEqual(defences, expected)
})

test('a speaker with a worse rank gets three claims, and the neighbors get one when it yields', () => {
  const { claim, probedBySpeaker, until, take } = run()
  const speaker = { rank: new Uint8Array(RANK_BYTES) }
  for (let at = LATER; at < LATER + 9_000; at += 100) claim(at, RIVAL, '192.0.2.1', speaker)
  probedBySpeaker(LATER + 9_000)
  probedBySpeaker(LATER + 9_100)
  until(LATER + 20_000)
  const lines = take().filter((line) => /claim|defend/.test(line))
  assert.deepEqual(lines, [
    ...[0, 1_000, 2_000].map((after) => `${LATER + MOVE_MS + after} claim 192.0.2.1@2`),
    `${LATER + 9_000} ${defend}`,
  ])
})

test('a silent machine of a reported conflict is probed once a minute, and reported if it answers', () => {
  const { claim, until, take } = run({ allAlive: true })
  claim(LATER)
  until(LATER + 1000)
  take()
  const asked = LATER + SETTLE_MS + REPORT_AGAIN_MS
  until(asked)
  assert.deepEqual(take(), [`${asked} ${probe}`])
  claim(asked + SOON_MS)
  assert.deepEqual(take(), [`${asked + SOON_MS} report 1 ${rival}`])
  until(asked + SOON_MS + REPORT_AGAIN_MS)
  assert.equal(take().at(-1), `${asked + SOON_MS + REPORT_AGAIN_MS} ${probe}`)
})

test('two claimants of one address get two reports and one defence', () => {
  const { claim, until, take } = run({ allAlive: true })
  claim(LATER, RIVAL)
  claim(LATER, OTHER)
  until(LATER + SETTLE_MS)
  const at = LATER + SETTLE_MS
  assert.deepEqual(take(), [
    `${LATER + MOVE_MS} ${defend}`,
    `${at} report 1 ${rival}`,
    `${at} report 1 192.0.2.1 02:00:00:00:0d:ad`,
  ])
})

test('a conflict ends after a long silence, and the next claim starts a new one', () => {
  const { claim, until, take } = run({ allAlive: true })
  claim(LATER)
  until(LATER + QUIET_MS - 1)
  take()
  until(LATER + QUIET_MS)
  assert.deepEqual(take(), [`${LATER + QUIET_MS} over ${rival}`])
  const again = LATER + 2 * QUIET_MS
  claim(again)
  until(again + SETTLE_MS)
  assert.equal(take().at(-1), `${again + SETTLE_MS} report 1 ${rival}`)
})

test('of many hardware addresses that claim one address, only the first ones are reported', () => {
  const { claim, until, take } = run({ allAlive: true })
  for (let i = 0; i < 1000; i++) claim(LATER + i, OTHER + i)
  until(LATER + 1000 + SETTLE_MS)
  assert.equal(take().filter((line) => line.includes('report')).length, CLAIMANTS_MAX)
})

test('of many claimed addresses, those with the latest claims are kept', () => {
  const { claim, until, take } = run({ allAlive: true })
  const all = Array.from({ length: CONTESTED_MAX + 10 }, (_, i) => `198.18.${i >> 8}.${i & 255}`)
  for (const text of all) claim(LATER, RIVAL, text)
  until(LATER + SETTLE_MS)
  const reported = take()
    .filter((line) => line.includes('report'))
    .map((line) => line.split(' ')[3])
  assert.deepEqual(reported, all.slice(10))
})

test('an address is defended and reported on each interface with a claim, until that interface is gone', () => {
  const { claim, send, until, take } = run({ allAlive: true })
  const eth1 = { ...eth0, index: 3, name: 'eth1' }
  send({ kind: 'link', link: eth1 }, 0)
  claim(LATER)
  claim(LATER, OTHER, '192.0.2.1', { link: eth1 })
  send({ kind: 'link-gone', index: eth0.index }, LATER + 1_000)
  // The interface answers without probes when it is back.
  send({ kind: 'link', link: eth0 }, LATER + 2_000)
  until(LATER + 3_000)
  assert.deepEqual(take(), [
    `${LATER + MOVE_MS} ${defend}`,
    `${LATER + MOVE_MS} defend 192.0.2.1@3`,
    `${LATER + SETTLE_MS} report 1 ${rival}`,
    `${LATER + SETTLE_MS} report 1 192.0.2.1 02:00:00:00:0d:ad`,
    `${LATER + 1_000} over ${rival}`,
  ])
})

test('a challenge without an answer does not end the conflict with another machine', () => {
  const { claim, until, take } = run({ allAlive: true })
  const rank = new Uint8Array(RANK_BYTES).fill(5)
  const entry = addressEntryOf({ ...VIP, interfaces: [], slot: 0, sinceMs: 0, rank })
  claim(LATER, RIVAL, '192.0.2.1', { entry })
  claim(LATER + 1_000, OTHER, '192.0.2.1', { entry, rank: new Uint8Array(RANK_BYTES) })
  until(LATER + QUIET_MS)
  assert.deepEqual(
    take().filter((line) => /hold|announce|over/.test(line)),
    [
      `${LATER + 1_000} hold 192.0.2.1@2`,
      `${LATER + 2_250} announce 192.0.2.1@2`,
      `${LATER + QUIET_MS} over ${rival}`,
    ],
  )
})

test('a node that yields on one interface reports the others, and again when they change', () => {
  const table = new DisputeTable({ silence: new Silence() })
  const rank = new Uint8Array(RANK_BYTES).fill(5)
  const entry = addressEntryOf({ ...VIP, interfaces: [], slot: 0, sinceMs: 0, rank })
  const better = { entry, link: eth0, mac: RIVAL, rank: new Uint8Array(RANK_BYTES), isDirect: true }
  const links = [eth0, { ...eth0, index: 3, name: 'eth1' }, { ...eth0, index: 4, arp: false }]
  for (const link of links) stepDisputes(table, { kind: 'link', link }, 0)
  const reports = []
  for (let now = 0; now < 20_000; now += 100) {
    if (now === 10_000) stepDisputes(table, { kind: 'link-gone', index: 3 }, now)
    stepDisputes(table, { kind: 'claim', ...better }, now)
    const { effects } = stepDisputes(table, { kind: 'tick' }, now)
    reports.push(...effects.filter((effect) => effect.kind === 'conflict'))
  }
  const seen = reports.map(({ claims, answersOn }) => [claims, answersOn])
  assert.deepEqual(seen, [
    [1, ['eth1']],
    [0, []],
  ])
})

test('the kernel of a former holder causes no conflict, but another machine does', () => {
  const { claim, until, take } = run({ allAlive: true })
  const entry = addressEntryOf({
    ...VIP,
    interfaces: [],
    slot: 0,
    sinceMs: 0,
    kernelMacs: [macText(OTHER)],
  })
  for (const mac of [OTHER, RIVAL]) claim(LATER, mac, '192.0.2.1', { entry })
  until(LATER + 1000)
  assert.deepEqual(take().slice(1), [`${LATER + SETTLE_MS} report 1 ${rival}`])
})

test('a lost owner gets three probes, and the answer of a kernel does not delay the takeover', () => {
  const { send, claim, until, take } = run()
  const entry = addressEntryOf({ ...VIP, interfaces: [], slot: 0, sinceMs: 0, lastOwner: 'lost' })
  send({ kind: 'put', entries: [entry] }, 0)
  claim(SOON_MS, RIVAL, '192.0.2.1', { entry, isDirect: true })
  until(1_000)
  assert.deepEqual(take(), [
    `0 ${probe}`,
    `65 ${probe}`,
    `130 ${probe}`,
    '195 announce 192.0.2.1@2',
  ])
})
