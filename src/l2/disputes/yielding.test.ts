// The rules for probing and yielding that the simulated LAN of test/sim does not reach.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../../net/address.ts'
import { type LastOwner, RANK_BYTES } from '../layer2.ts'
import { Silence } from '../silence.ts'
import { type AnsweringLink, addressEntryOf } from '../table.ts'
import { type HeardFrame, precedes } from './claims.ts'
import { DisputeTable } from './dispute-table.ts'
import { type DisputeEvent, stepDisputes } from './step.ts'

const eth0: AnsweringLink = { index: 2, name: 'eth0', mac: 1, arp: true, linkLocal: undefined }
const rank = (value: number) => new Uint8Array(RANK_BYTES).fill(value)
const entryOf = (nth: number, lastOwner: LastOwner = 'living') =>
  addressEntryOf({
    address: address(`198.18.${nth >> 8}.${nth & 255}`),
    interfaces: [],
    slot: nth,
    sinceMs: 0,
    rank: rank(5),
    lastOwner,
  })

/** A speaker, a machine or a switch that answers every probe that it gets at once, until it is dead. */
function against(
  count: number,
  lastOwner: LastOwner = 'living',
  rival: 'speaker' | 'machine' | 'switch' = 'speaker',
  now = 0,
) {
  const silence = new Silence()
  const table = new DisputeTable({ silence })
  const entries = Array.from({ length: count }, (_, nth) => entryOf(nth, lastOwner))
  const seen = { now, probes: 0, announced: 0, isDead: false, rivalRank: 1 }
  let nextAt = Number.POSITIVE_INFINITY
  const claim = (entry: HeardFrame['entry'], isDirect: boolean): DisputeEvent => {
    const mark = rival === 'speaker' ? rank(seen.rivalRank) : undefined
    return { kind: 'claim', entry, link: eth0, mac: 9, rank: mark, isDirect }
  }
  const step = (event: DisputeEvent) => {
    const { effects, nextAt: next } = stepDisputes(table, event, seen.now)
    nextAt = next
    for (const effect of effects) {
      if (effect.kind === 'announce') seen.announced += 1
      if (effect.kind !== 'probe') continue
      seen.probes += 1
      const getsProbe = rival === 'switch' || (effect.to ?? 9) === 9
      if (getsProbe && !seen.isDead) step(claim(effect.entry, true))
    }
  }
  const until = (end: number) => {
    while (nextAt <= end) {
      seen.now = Math.max(seen.now, nextAt)
      step({ kind: 'tick' })
    }
    seen.now = end
  }
  step({ kind: 'link', link: eth0 })
  step({ kind: 'put', entries })
  const claimAll = () => {
    for (const entry of entries) step(claim(entry, false))
  }
  return { seen, silence, until, claimAll }
}

test('a better speaker has 5,000 addresses: few probes, and its death is noticed for all of them at once', () => {
  const { seen, silence, until, claimAll } = against(5_000)
  claimAll()
  until(60_000)
  assert.ok(silence.covers(entryOf(0), eth0) && silence.covers(entryOf(4_999), eth0))
  const before = seen.probes
  until(120_000)
  assert.ok(seen.probes - before <= 60 * 200 + 200, `${seen.probes - before} in a minute`)
  seen.isDead = true
  until(125_000)
  assert.equal(seen.announced, 5_000)
  assert.equal(silence.covers(entryOf(4_999), eth0), false)
})

for (const [count, withinMs] of [
  [1, 50],
  [10, 50],
  [100, 250],
] as const)
  test(`the owner of ${count} addresses notices late that it lost the gossip: this node has them ${withinMs} ms later`, () => {
    for (let noticedAt = 1_010; noticedAt < 1_450; noticedAt += 20) {
      // After a second the budget for probes is full.
      const { seen, until } = against(count, 'dead', 'speaker', 1_000)
      until(noticedAt)
      assert.equal(seen.announced, 0)
      seen.rivalRank = 9
      until(noticedAt + withinMs)
      assert.equal(seen.announced, count, `noticed at ${noticedAt} ms`)
    }
  })

test('10,000 new addresses are probed a part at a time, each with three probes', () => {
  const { seen, until } = against(10_000, 'none')
  seen.isDead = true
  until(190)
  assert.ok(seen.probes <= 3_000)
  until(10_000)
  assert.deepEqual([seen.probes, seen.announced], [30_000, 10_000])
})

for (const [rival, announced] of [
  ['switch', 5_000],
  ['machine', 0],
] as const) {
  test(`a ${rival} answers for 5,000 new addresses: this node takes ${announced}`, () => {
    const { seen, until } = against(5_000, 'none', rival)
    until(10_000)
    assert.equal(seen.announced, announced)
  })
}

test('of two ranks the lower one is better, and of equal ranks the lower hardware address', () => {
  assert.ok(precedes({ rank: rank(1), mac: 9 }, { rank: rank(2), mac: 1 }))
  assert.ok(precedes({ rank: rank(1), mac: 1 }, { rank: rank(1), mac: 9 }))
  assert.ok(!precedes({ rank: rank(1), mac: 9 }, { rank: rank(1), mac: 1 }))
  assert.ok(!precedes({ rank: undefined, mac: 1 }, { rank: rank(1), mac: 9 }))
})
