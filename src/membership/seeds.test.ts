import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Seeds } from './seeds.ts'

const NONE: ReadonlySet<string> = new Set()
const addresses = (count: number) => Array.from({ length: count }, (_, i) => `10.0.0.${i}`)
/** Every random number is 0.5. */
const open = () => new Seeds(() => 0.5)
/** Another member has this one's table already. */
const met = () => {
  const seeds = open()
  seeds.set(['first'], 0)
  seeds.take(NONE, 0)
  seeds.answered('first', 0)
  return seeds
}

test('a few addresses are joined at a time, the next ones as those answer', () => {
  const seeds = open()
  seeds.set(addresses(6), 0)
  const first = seeds.take(NONE, 0)
  assert.equal(first.length, 4)
  assert.deepEqual(seeds.take(NONE, 0), [])
  assert.equal(seeds.nextAt(NONE), Number.POSITIVE_INFINITY, 'until one of them is reported')
  seeds.failed(first[0]!, 0)
  assert.equal(seeds.nextAt(NONE), 0)
  seeds.answered(first[1]!, 0)
  assert.equal(seeds.take(NONE, 0).length, 2)
})

test('after the first answer, members are not joined again', () => {
  const seeds = met()
  seeds.set(addresses(3), 0)
  assert.deepEqual(seeds.take(new Set(['10.0.0.0', '10.0.0.2']), 0), ['10.0.0.1'])
  assert.equal(seeds.nextAt(new Set(addresses(3))), Number.POSITIVE_INFINITY)
})

test('before the first answer, members are joined as well', () => {
  const seeds = open()
  const members = new Set(['a', 'b'])
  seeds.set(['a', 'b'], 0)
  assert.deepEqual(seeds.take(members, 0).sort(), ['a', 'b'])
  seeds.failed('a', 0)
  seeds.failed('b', 0)
  // The delays are the same as for addresses that are no members.
  assert.equal(seeds.nextAt(members), 750)
  assert.equal(seeds.take(members, 750).length, 2)
  seeds.failed('a', 750)
  assert.equal(seeds.nextAt(members), 2_250)
  seeds.answered('b', 800)
  assert.deepEqual(seeds.take(members, 10_000), [])
})

test('an address that does not answer is joined again with growing delays', () => {
  const seeds = open()
  seeds.set(['a'], 0)
  const waits: number[] = []
  let now = 0
  for (let i = 0; i < 9; i++) {
    assert.deepEqual(seeds.take(NONE, now), ['a'])
    seeds.failed('a', now)
    const at = seeds.nextAt(NONE)
    assert.deepEqual(seeds.take(NONE, at - 1), [])
    waits.push((at - now) / 750)
    now = at
  }
  assert.deepEqual(waits, [1, 2, 4, 8, 16, 32, 60, 60, 60])
})

test('an address at which no speaker listens is joined less and less often', () => {
  const seeds = met()
  seeds.set(['a'], 0)
  let [now, joins] = [0, 0]
  for (; now < 7_200_000; now = seeds.nextAt(NONE), joins++) {
    assert.deepEqual(seeds.take(NONE, now), ['a'])
    seeds.failed('a', now, true)
  }
  assert.ok(joins < 22, `${joins} joins in two hours`)
  seeds.hurry(now)
  assert.deepEqual(seeds.take(NONE, now), ['a'])
})

test('an address that answers and is still no member is joined again after a minute', () => {
  const seeds = open()
  seeds.set(['a'], 0)
  seeds.take(NONE, 0)
  seeds.answered('a', 100)
  assert.equal(seeds.nextAt(NONE), 60_100)
})

test('a lost member is joined again after seconds, whatever failed before', () => {
  const seeds = met()
  seeds.set(['a'], 0)
  for (const now of [0, 60_000, 120_000]) {
    seeds.take(NONE, now)
    seeds.failed('a', now)
  }
  seeds.take(new Set(['a']), 200_000)
  assert.deepEqual(seeds.take(NONE, 300_000), [])
  assert.equal(seeds.nextAt(NONE), 303_750)
  assert.deepEqual(seeds.take(NONE, 303_750), ['a'])
  seeds.failed('a', 304_000)
  assert.equal(seeds.nextAt(NONE), 304_750)
})

test('when the network is back, all that are no members are joined at once, also during an earlier join', () => {
  const seeds = met()
  seeds.set(['a', 'b', 'c'], 0)
  seeds.take(new Set(['c']), 0)
  for (let i = 0; i < 9; i++) seeds.failed('a', i)
  const members = new Set(['c'])
  assert.deepEqual(seeds.take(members, 5000), [])
  seeds.hurry(5000)
  assert.equal(seeds.nextAt(members), 5000)
  assert.deepEqual(seeds.take(members, 5000).sort(), ['a', 'b'])
  seeds.failed('a', 5100)
  assert.equal(seeds.nextAt(members), 5250)
})

test('when the network is back, the joins repeat for a switch that does not forward yet', () => {
  const seeds = open()
  seeds.set(['a'], 0)
  seeds.hurry(5000)
  const asked: number[] = []
  for (let now = 5000; now < 60_000; now = Math.max(now + 1, seeds.nextAt(NONE))) {
    if (seeds.take(NONE, now).length > 0) asked.push(now)
  }
  // No join was reported as answered or failed.
  assert.deepEqual(asked, [5000, 5250, 5500, 6000, 8000, 15_000])
})

test('signs of a split that do not end cost a few joins a minute', () => {
  const seeds = met()
  seeds.set(['a'], 0)
  const asked: number[] = []
  for (let now = 0; now < 600_000; now += 100) {
    seeds.hurry(now)
    if (seeds.take(NONE, now).length > 0) asked.push(now)
  }
  assert.ok(asked.length < 150, `${asked.length} joins`)
  seeds.hurry(700_000)
  assert.deepEqual(seeds.take(NONE, 700_000), ['a'], 'after a while, the first sign counts again')
})

test('when all are members, nothing is joined again', () => {
  const seeds = met()
  seeds.set(['a'], 0)
  seeds.hurry(5000)
  assert.deepEqual(seeds.take(new Set(['a']), 5000), [])
  assert.equal(seeds.nextAt(new Set(['a'])), Number.POSITIVE_INFINITY)
})

test('a removed address is forgotten, and one that stays keeps its delay', () => {
  const seeds = open()
  seeds.set(['a', 'b'], 0)
  for (const one of seeds.take(NONE, 0)) seeds.failed(one, 0)
  seeds.set(['b', 'c'], 10)
  assert.deepEqual(seeds.take(NONE, 10), ['c'])
  seeds.failed('a', 10)
  assert.equal(seeds.nextAt(NONE), 750)
})

test('without addresses there is nothing to do', () => {
  assert.equal(open().nextAt(NONE), Number.POSITIVE_INFINITY)
})

test('no pause is longer than the limit', () => {
  const seeds = new Seeds(() => 1, 10_000)
  seeds.set(['a'], 0)
  for (let nth = 0; nth < 20; nth++) seeds.failed('a', 0, true)
  assert.equal(seeds.nextAt(NONE), 10_000)
  seeds.answered('a', 5)
  assert.equal(seeds.nextAt(NONE), 10_005)
})
