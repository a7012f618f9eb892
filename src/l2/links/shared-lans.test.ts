import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../../net/address.ts'
import { parseCidr } from '../../net/prefix.ts'
import type { L2Link } from '../layer2.ts'
import { type AnsweringLink, addressEntryOf, canAnswerOn } from '../table.ts'
import { CONFIRM_MS, explainLans, type LanMember, SharedLans } from './shared-lans.ts'

const MINUTE = 60_000
const member = (index: number, more: Partial<LanMember> = {}): LanMember => ({
  link: { index, name: `eth${index}`, mac: index, arp: true, linkLocal: undefined },
  below: undefined,
  isSteady: true,
  ...more,
})
const seenOf = (link: AnsweringLink): L2Link => ({ ...link, mac: '', ndp: false })

interface Options {
  readonly addressless?: readonly number[]
  readonly others?: readonly number[]
  readonly refreshEveryMs?: number
}
/** `addressless` are interfaces without addresses, `others` exist and cannot answer. */
function open({ addressless = [], others = [], refreshEveryMs }: Options = {}) {
  const lans = new SharedLans(refreshEveryMs)
  const arrange = (now: number, ...members: readonly LanMember[]) => {
    const seen = [...members, ...others.map((index) => member(index))].map(({ link }) =>
      seenOf(link),
    )
    const hasAddress = ({ index }: AnsweringLink) => !addressless.includes(index)
    return lans.arrange({ members, seen, hasAddress }, now)
  }
  /** Interfaces that answer for everything, because none is ahead of them. */
  const first = (now: number, ...members: readonly LanMember[]) =>
    arrange(now, ...members)
      .links.filter(({ ahead }) => !ahead)
      .map(({ index }) => index)
  return { lans, arrange, first }
}

test('interfaces that do not hear each other all answer', () => {
  const { first } = open()
  assert.deepEqual(first(0, member(2), member(3)), [2, 3])
})

for (const [name, members, options, expected] of [
  ['the lower index', [member(2), member(3)], {}, 2],
  ['the one with an address', [member(2), member(3)], { addressless: [2] }, 3],
  ['the one that stands', [member(2, { isSteady: false }), member(3)], {}, 3],
  [
    'the one with an address, even if it came back just now',
    [member(2, { isSteady: false }), member(3)],
    { addressless: [3] },
    2,
  ],
] as const) {
  test(`of two interfaces in one LAN, one answers: ${name}`, () => {
    const { lans, first } = open(options)
    first(0, ...members)
    assert.deepEqual([lans.hear([3, 2], 1), lans.hear([2, 3], 2)], [true, false])
    assert.deepEqual(first(3, ...members), [expected])
  })
}

test('a macvlan leaves the answers to the interface below, without having heard it', () => {
  const { first } = open()
  const shim = member(3, { below: 9 })
  assert.deepEqual(first(0, shim, member(9)), [9])
  assert.deepEqual(first(1, shim), [3], 'the interface below is excluded')
})

test('three interfaces are in one LAN even if not all have heard each other', () => {
  const { lans, first } = open()
  const all = [member(2), member(3), member(4)]
  first(0, ...all)
  lans.hear([2, 3], 0)
  lans.hear([3, 4], 0)
  assert.deepEqual(first(1, ...all), [2])
})

test('an address that may only use the second interface is answered there', () => {
  const { lans, arrange } = open()
  arrange(0, member(2), member(3))
  lans.hear([2, 3], 0)
  const { links } = arrange(0, member(2), member(3))
  const answeredOn = (interfaces: string[]) => {
    const entry = addressEntryOf({ address: address('192.0.2.1'), interfaces, slot: 0, sinceMs: 0 })
    return links.filter((link) => canAnswerOn(entry, link)).map(({ name }) => name)
  }
  assert.deepEqual(answeredOn([]), ['eth2'])
  assert.deepEqual(answeredOn(['eth2', 'eth3']), ['eth2'])
  assert.deepEqual(answeredOn(['eth3']), ['eth3'])
  const [, why] = explainLans(links.map(seenOf), links).map((link) => link.why)
  assert.equal(why, 'eth2 is in the same LAN, and answers for every address that it may')
})

test('when the first interface fails, the second one answers at once', () => {
  const { lans, first } = open({ others: [2] })
  first(0, member(2), member(3))
  lans.hear([2, 3], 0)
  assert.deepEqual(first(1, member(3)), [3])
})

test('an interface that is back waits until it has heard the other, or knows that it cannot', () => {
  for (const isHeard of [true, false]) {
    const { lans, arrange, first } = open({ others: [2, 3] })
    first(0, member(2), member(3))
    lans.hear([2, 3], 0)
    first(10, member(2))
    assert.equal(lans.nextAt(), Number.POSITIVE_INFINITY)
    const at = 20 * MINUTE
    const back = arrange(at, member(2), member(3))
    assert.deepEqual([back.links[1]!.ahead?.length, back.toBeHeard], [1, [2]])
    assert.equal(lans.nextAt(), at + CONFIRM_MS)
    if (isHeard) assert.equal(lans.hear([2, 3], at + 5), false)
    assert.deepEqual(first(at + CONFIRM_MS, member(2), member(3)), isHeard ? [2] : [2, 3])
  }
})

test('without a frame for minutes, or without the interface, the finding is forgotten', () => {
  const { lans, first } = open()
  const both = [member(2), member(3)]
  first(0, ...both)
  lans.hear([2, 3], 0)
  assert.deepEqual(first(4 * MINUTE, ...both), [2])
  lans.hear([2, 3], 4 * MINUTE)
  assert.deepEqual(first(8 * MINUTE, ...both), [2])
  assert.deepEqual(first(9 * MINUTE, ...both), [2, 3])
  lans.hear([2, 3], 9 * MINUTE)
  first(9 * MINUTE, member(2))
  assert.deepEqual(first(9 * MINUTE, ...both), [2, 3], 'eth3 was deleted')
})

test('the finding lasts from one refresh to the next, also if they are rare', () => {
  const { lans, first } = open({ refreshEveryMs: 10 * MINUTE })
  first(0, member(2), member(3))
  lans.hear([2, 3], 0)
  assert.deepEqual(first(11 * MINUTE, member(2), member(3)), [2])
})

/** eth2 and eth3 share a LAN, and eth4 has its own. A route is `PREFIX INDEX [TABLE]`. */
function arrangeRouted(lines: readonly string[]) {
  const lans = new SharedLans()
  const members = [2, 3, 4].map((index) => member(index))
  const asked: (readonly number[])[] = []
  const routesOf = (indexes: readonly number[]) => {
    asked.push(indexes)
    return lines.map((line) => {
      const [text = '', index, table = 254] = line.split(' ')
      return { prefix: parseCidr(text)!, index: Number(index), table: Number(table) }
    })
  }
  const seen = members.map(({ link }) => seenOf(link))
  const input = { members, seen, hasAddress: () => true, routesOf }
  lans.arrange(input, 0)
  lans.hear([2, 3], 0)
  return { links: lans.arrange(input, 0).links, seen, asked }
}

const OF_PODS = Array.from({ length: 200 }, (_, host) => `10.1.0.${host}/32 2`)

for (const [name, routes, expected, interfaces = []] of [
  ['its subnet', ['10.0.0.0/24 2', '192.0.2.0/24 3'], 3],
  ['the longer prefix', ['192.0.2.0/24 2', '192.0.2.96/27 3'], 3],
  ['the route that the kernel lists first', ['192.0.2.0/24 3', '192.0.2.0/24 2'], 3],
  ['its subnet among many routes', [...OF_PODS, '192.0.2.0/24 3', ...OF_PODS], 3],
  ['the lower index, of two VRFs', ['192.0.2.0/24 3 10', '192.0.2.0/24 2'], 2],
  ['the lower index, without a route', ['192.0.2.64/27 3', 'c000::/8 3'], 2],
  ['its name in the advertisement', ['192.0.2.0/24 3'], 2, ['eth2', 'eth4']],
] as [string, string[], number, string[]?][]) {
  test(`an address is answered on the interface with ${name}`, () => {
    const entry = addressEntryOf({
      address: address('192.0.2.100'),
      interfaces,
      slot: 0,
      sinceMs: 0,
    })
    const answering = arrangeRouted(routes).links.filter((link) => canAnswerOn(entry, link))
    assert.deepEqual(
      answering.map(({ index }) => index),
      [expected, 4],
    )
  })
}

test('only interfaces that share a LAN need their routes, and name them as the reason', () => {
  const { links, seen, asked } = arrangeRouted(['10.0.0.0/24 2', '192.0.2.0/24 3'])
  assert.deepEqual(asked, [[], [2, 3]])
  assert.deepEqual(
    explainLans(seen, links).map(({ routed }) => routed),
    [undefined, { insteadOf: 'eth2', subnets: ['192.0.2.0/24'] }, undefined],
  )
  const routed = '192.0.2.0/24, which the kernel routes through eth3'
  assert.deepEqual(
    explainLans(seen, links).map(({ why }) => why),
    [
      `eth3 is in the same LAN, and answers for ${routed}`,
      `eth2 is in the same LAN, and answers for every address that it may, except in ${routed}`,
      undefined,
    ],
  )
})
