import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { L2Link } from '../layer2.ts'
import { STAND_AGAIN_MS, STAND_MS, SteadyLinks } from './steady-links.ts'

const eth0: L2Link = { name: 'eth0', index: 2, mac: '02:00:00:00:00:01', arp: true, ndp: true }
const lost: L2Link = { ...eth0, arp: false, ndp: false, why: 'it has no carrier' }
const textOf = ({ arp, ndp }: L2Link) => `${arp ? 'arp' : '-'} ${ndp ? 'ndp' : '-'}`

/** Reads the states at their times and returns how the interface counts. */
function play(...states: readonly (readonly [at: number, link: L2Link])[]): string[] {
  const steady = new SteadyLinks()
  return states.map(([at, link]) => steady.read([link], at).map(textOf).join())
}

test('a loss counts at once, a return after the interface has stood', () => {
  const steady = new SteadyLinks()
  assert.deepEqual(steady.read([eth0], 0), [eth0])
  assert.deepEqual(steady.read([lost], 10), [lost])
  assert.equal(steady.nextAt(), Number.POSITIVE_INFINITY)
  assert.deepEqual(steady.read([eth0], 100), [
    {
      ...lost,
      isUnsteady: true,
      why: 'no ARP and NDP for now: it was lost, and came back a short time ago',
    },
  ])
  assert.equal(steady.nextAt(), 100 + STAND_MS)
  assert.deepEqual(steady.read([eth0], 100 + STAND_MS), [eth0])
  assert.equal(steady.nextAt(), Number.POSITIVE_INFINITY)
})

test('the first time counts at once, also when duplicate address detection ends later', () => {
  const early = { ...eth0, ndp: false, why: 'no NDP: it has no IPv6 link-local address' }
  assert.deepEqual(play([0, lost], [10, early], [2000, eth0]), ['- -', 'arp -', 'arp ndp'])
})

test('an interface that loses only IPv6 still counts for IPv4', () => {
  const without = { ...eth0, ndp: false }
  assert.deepEqual(play([0, eth0], [10, without], [20, eth0]), ['arp ndp', 'arp -', 'arp -'])
})

test('a renamed interface is the same, and a deleted one is new when its index is used again', () => {
  assert.deepEqual(play([0, eth0], [10, { ...lost, name: 'lan' }], [20, eth0])[2], '- -')
  const steady = new SteadyLinks()
  steady.read([eth0], 0)
  steady.read([], 10)
  assert.deepEqual(steady.read([eth0], 20), [eth0])
})

test('a loose cable moves an address at most four times in three minutes', () => {
  for (const periodMs of [200, 3_000, 6_000, 12_000, 45_000, 100_000, 190_000]) {
    const steady = new SteadyLinks()
    const moves: number[] = []
    let counts = true
    for (let now = 0; now < 1_200_000; now += 100) {
      const isPlugged = now % periodMs < periodMs - 100
      const [link] = steady.read([isPlugged ? eth0 : lost], now)
      if (link!.arp !== counts) moves.push(now)
      counts = link!.arp
    }
    for (const from of moves) {
      const within = moves.filter((at) => at >= from && at < from + STAND_AGAIN_MS)
      assert.ok(within.length <= 4, `period ${periodMs}: ${within.join()}`)
    }
  }
})
