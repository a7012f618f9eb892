import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../../net/address.ts'
import { RANK_BYTES } from '../layer2.ts'
import {
  type AddressEntry,
  AddressTable,
  type AnsweringLink,
  addressEntryOf,
  bytesOf,
} from '../table.ts'
import { emptyArp, readArp, readArpRank } from '../wire/arp.ts'
import { readMac } from '../wire/bytes.ts'
import { frameOf } from '../wire/frame.ts'
import { emptyNdp, readNdp, readNdpRank } from '../wire/ndp.ts'
import {
  Gratuitous,
  type GratuitousOptions,
  SLICE_FRAMES,
  writeAnnouncement,
  writeProbe,
} from './gratuitous.ts'
import { framesOf, type LanProbe } from './link-queue.ts'

const LINK_LOCAL = bytesOf(address('fe80::1'))
const eth0: AnsweringLink = {
  index: 2,
  name: 'eth0',
  mac: 0x02000000aa01,
  arp: true,
  linkLocal: LINK_LOCAL,
}
const eth1: AnsweringLink = { ...eth0, index: 3, name: 'eth1', mac: 0x02000000aa02 }
const entry = (text: string, interfaces: string[] = []): AddressEntry =>
  addressEntryOf({ address: address(text), interfaces, slot: 0, sinceMs: 0 })

interface Sent {
  readonly at: number
  readonly what: string
  readonly frames: number
}

/** Runs a simulated clock with a tick whenever one is due, and lists what was sent and when. */
function run(options: Partial<GratuitousOptions> = {}) {
  const table = new AddressTable()
  const gratuitous = new Gratuitous({
    table,
    refreshEveryMs: 0,
    mayAnnounce: () => true,
    ...options,
  })
  const sent: Sent[] = []
  const questions: string[] = []
  let now = 0
  let nextAt = Number.POSITIVE_INFINITY
  let steps = 0
  const step = (change?: (changed: Gratuitous) => void) => {
    change?.(gratuitous)
    steps += 1
    const { sends, probes, nextAt: next } = gratuitous.step(now)
    for (const { kind, entry, link, to } of probes) {
      // Every burst has questions to all machines. One test looks at them.
      if (to === undefined) questions.push(`${now} ${entry.address.text}@${link.name}`)
      else sent.push({ at: now, what: `${kind} ${entry.address.text}@${link.name}`, frames: 1 })
    }
    for (const { entry, link, frames } of sends) {
      sent.push({ at: now, what: `${entry.address.text}@${link.name}`, frames })
    }
    const frames = sends.reduce((sum, send) => sum + send.frames, probes.length)
    assert.ok(frames <= SLICE_FRAMES, `${frames} frames in one slice`)
    nextAt = next
  }
  return {
    sent,
    questions,
    step,
    steps: () => steps,
    put(...entries: AddressEntry[]) {
      for (const added of entries) table.put(added)
      for (const added of entries) gratuitous.put(added)
      step()
    },
    remove(...addresses: string[]) {
      for (const text of addresses) table.remove(text)
      for (const text of addresses) gratuitous.remove(text)
      step()
    },
    link: (link: AnsweringLink) => step((all) => all.putLink(link)),
    until(end: number) {
      while (nextAt <= end) {
        now = Math.max(now, nextAt)
        step()
      }
      now = end
    },
    /** Time passes without a timer, as when the machine is suspended. */
    suspend(end: number) {
      now = end
    },
    /** Returns what was sent since the last call. */
    take: () => sent.splice(0).map(({ at, what }) => `${at} ${what}`),
  }
}
const announce = (text: string, rounds: number) => (all: Gratuitous) =>
  all.queueOf(2)?.announce(text, rounds)
const addProbe = (probe: LanProbe) => (all: Gratuitous) =>
  all.queueOf(probe.link.index)?.addProbe(probe)
const BURST = [0, 1100, 2200, 3300, 4400]
const burst = (what: string, from = 0) => BURST.map((at) => `${from + at} ${what}`)

test('a new address is announced five times, 1.1 s apart', () => {
  const { put, link, until, take } = run()
  link(eth0)
  put(entry('192.0.2.1'))
  until(1e6)
  assert.deepEqual(take(), burst('192.0.2.1@eth0'))
})

test('putting a known address again does not announce it again', () => {
  const { put, link, until, take } = run()
  link(eth0)
  put(entry('192.0.2.1'))
  until(50_000)
  take()
  put(entry('192.0.2.1'), entry('192.0.2.2'))
  link(eth0)
  until(100_000)
  assert.deepEqual(take(), burst('192.0.2.2@eth0', 50_000))
})

test('the next round uses the changed entry, so that its new counters count', () => {
  const table = new AddressTable()
  const gratuitous = new Gratuitous({ table, mayAnnounce: () => true })
  const changed = { ...entry('192.0.2.1'), slot: 7 }
  gratuitous.putLink(eth0)
  gratuitous.step(0)
  gratuitous.put(entry('192.0.2.1'))
  gratuitous.step(0)
  gratuitous.put(changed)
  gratuitous.step(500)
  assert.deepEqual(gratuitous.step(1100).sends, [{ entry: changed, link: eth0, frames: 2 }])
})

test('announce-all starts a whole burst for each address on each interface', () => {
  const { put, link, step, until, take } = run()
  link(eth0)
  link(eth1)
  put(entry('192.0.2.1', ['eth0']), entry('2001:db8::1', ['eth1']))
  until(50_000)
  take()
  step((all) => all.announceAll())
  until(100_000)
  const both = BURST.flatMap((at) => [
    `${50_000 + at} 192.0.2.1@eth0`,
    `${50_000 + at} 2001:db8::1@eth1`,
  ])
  assert.deepEqual(take().sort(), both.sort())
})

test('when frames to an interface take another way, only that interface announces again', () => {
  const { put, link, step, until, take } = run()
  link(eth0)
  link(eth1)
  put(entry('192.0.2.1'))
  until(50_000)
  take()
  step((all) => all.queueOf(3)?.announceAll())
  step((all) => all.queueOf(9)?.announceAll())
  until(100_000)
  assert.deepEqual(take(), burst('192.0.2.1@eth1', 50_000))
})

test('announce-all during a burst starts the rounds over, but not faster', () => {
  const { put, link, step, until, take } = run()
  link(eth0)
  put(entry('192.0.2.1'))
  for (const at of [100, 1200, 1300, 1400]) {
    until(at)
    step((all) => all.announceAll())
  }
  until(100_000)
  const times = [0, 1, 2, 3, 4, 5, 6].map((round) => round * 1100)
  assert.deepEqual(
    take(),
    times.map((at) => `${at} 192.0.2.1@eth0`),
  )
})

test('announce-all leaves out removed addresses', () => {
  const { put, remove, link, step, until, take } = run()
  link(eth0)
  put(entry('192.0.2.1'), entry('192.0.2.2'))
  until(50_000)
  take()
  step((all) => all.announceAll())
  remove('192.0.2.1')
  until(51_000)
  assert.deepEqual(take().sort(), ['50000 192.0.2.1@eth0', '50000 192.0.2.2@eth0'])
  remove('192.0.2.2')
  step((all) => all.announceAll())
  until(100_000)
  assert.deepEqual(take(), [])
})

test('a removed address is no longer announced, and is new when it comes back', () => {
  const { put, remove, link, until, take } = run()
  link(eth0)
  put(entry('192.0.2.1'), entry('192.0.2.2'))
  until(1500)
  take()
  remove('192.0.2.1')
  until(2500)
  assert.deepEqual(take(), ['2200 192.0.2.2@eth0'])
  put(entry('192.0.2.1'))
  assert.deepEqual(take(), ['2500 192.0.2.1@eth0'])
})

test('an address is announced on added interfaces, and no longer on removed ones', () => {
  const { put, link, until, take } = run()
  link(eth0)
  link(eth1)
  put(entry('192.0.2.1', ['eth0']))
  until(10_000)
  assert.deepEqual(take(), burst('192.0.2.1@eth0'))
  put(entry('192.0.2.1'))
  until(20_000)
  assert.deepEqual(take(), burst('192.0.2.1@eth1', 10_000))
  put(entry('192.0.2.1', ['eth0']))
  put(entry('192.0.2.1', ['eth1']))
  until(20_500)
  put(entry('192.0.2.1', ['eth0']))
  until(30_000)
  assert.deepEqual(take(), ['20000 192.0.2.1@eth1', ...burst('192.0.2.1@eth0', 20_500)])
})

for (const [what, before, after, expected] of [
  ['appears', undefined, eth0, ['192.0.2.1', '2001:db8::1']],
  ['gets another hardware address', eth0, { ...eth0, mac: 2 }, ['192.0.2.1', '2001:db8::1']],
  ['gets its link-local address', { ...eth0, linkLocal: undefined }, eth0, ['2001:db8::1']],
  ['starts to answer ARP', { ...eth0, arp: false }, eth0, ['192.0.2.1']],
  ['gets a name that an advertisement lists', eth0, { ...eth0, name: 'lan' }, ['192.0.2.7']],
  ['is put again without a change', eth0, { ...eth0 }, []],
] as const) {
  test(`announcements on an interface that ${what}`, () => {
    const { put, link, until, take } = run()
    if (before) link(before)
    put(entry('192.0.2.1'), entry('2001:db8::1'), entry('192.0.2.7', ['lan']))
    until(10_000)
    take()
    link(after)
    assert.deepEqual(
      take(),
      expected.map((text) => `10000 ${text}@${after.name}`),
    )
  })
}

test('an interface that disappears gets nothing, and is new when it comes back', () => {
  const { put, link, step, until, take } = run()
  link(eth0)
  put(entry('192.0.2.1'))
  step((all) => all.removeLink(2))
  until(10_000)
  assert.deepEqual(take(), ['0 192.0.2.1@eth0'])
  link(eth0)
  until(20_000)
  assert.deepEqual(take(), burst('192.0.2.1@eth0', 10_000))
})

test('a defence sends one round at once, and does not lengthen a burst', () => {
  const { put, link, step, until, take } = run()
  link(eth0)
  put(entry('192.0.2.1'))
  const defend = announce('192.0.2.1', 1)
  step(defend)
  until(10_000)
  assert.deepEqual(take(), ['0 192.0.2.1@eth0', ...burst('192.0.2.1@eth0').slice(0, -1)])
  step(defend)
  step(announce('192.0.2.99', 1))
  until(20_000)
  assert.deepEqual(take(), ['10000 192.0.2.1@eth0'])
})

test('a burst asks twice whether another machine has the address, after a previous owner gave it up', () => {
  const { put, link, until, questions } = run({ refreshEveryMs: 60_000 })
  link(eth0)
  put(entry('192.0.2.1'))
  until(300_000)
  assert.deepEqual(questions, ['2200 192.0.2.1@eth0', '3300 192.0.2.1@eth0'])
})

test('an address that must not be announced skips its rounds and refreshes, and needs no event to go on', () => {
  let may = false
  const { put, link, step, until, take } = run({ refreshEveryMs: 60_000, mayAnnounce: () => may })
  link(eth0)
  put(entry('192.0.2.1'))
  step((all) => all.announceAll())
  until(100_000)
  assert.equal(take().length, 0)
  may = true
  until(160_000)
  assert.equal(take().length, 1)
  step(announce('192.0.2.1', 5))
  until(170_000)
  assert.deepEqual(take(), burst('192.0.2.1@eth0', 160_000))
})

test('a probe is sent once, even during a burst, and only on its interface', () => {
  const { put, link, step, until, take } = run()
  link(eth0)
  link(eth1)
  put(entry('192.0.2.1', ['eth0']))
  take()
  const probe = { kind: 'probe', entry: entry('192.0.2.1'), link: eth0, to: 7 } as const
  step(addProbe(probe))
  step(addProbe({ ...probe, link: { ...eth0, index: 4 } }))
  assert.deepEqual(take(), ['0 probe 192.0.2.1@eth0'])
  until(10_000)
  assert.equal(take().length, BURST.length - 1)
  step(addProbe({ ...probe, entry: entry('192.0.2.99') }))
  assert.deepEqual(take(), [])
})

test('probes keep to the budget, and equal ones are sent once', () => {
  const { put, link, step, until, take } = run({ packetsPerSecond: 10 })
  link(eth0)
  put(entry('192.0.2.1'))
  until(20_000)
  take()
  for (let i = 0; i < 4; i++) put(entry(`192.0.2.${2 + i}`))
  const probe = { kind: 'probe', entry: entry('192.0.2.1'), link: eth0, to: 7 } as const
  for (let i = 0; i < 10; i++) step(addProbe(probe))
  until(30_000)
  const asked = take().filter((line) => line.includes('probe'))
  assert.equal(asked.length, 1)
})

test('each address is refreshed once in a period, and the refreshes are spread evenly', () => {
  const { put, link, until, sent } = run({ refreshEveryMs: 60_000 })
  link(eth0)
  put(...Array.from({ length: 60 }, (_, i) => entry(`192.0.2.${i}`)))
  until(70_000)
  sent.splice(0)
  until(70_000 + 600_000)
  const ofOne = sent.filter(({ what }) => what === '192.0.2.7@eth0').map(({ at }) => at)
  assert.ok(ofOne.length === 10 || ofOne.length === 9, `${ofOne.length} refreshes in ten periods`)
  for (let i = 1; i < ofOne.length; i++) {
    assert.ok(
      Math.abs(ofOne[i]! - ofOne[i - 1]! - 60_000) <= 100,
      'refreshes are a period apart, within one wake-up',
    )
  }
  const inSecond = new Map<number, number>()
  for (const { at } of sent) {
    const second = Math.floor(at / 1000)
    inSecond.set(second, (inSecond.get(second) ?? 0) + 1)
  }
  assert.ok(Math.max(...inSecond.values()) <= 2, 'one address per second')
})

test('the first refresh comes one period after the burst', () => {
  const { put, link, until, take } = run({ refreshEveryMs: 60_000 })
  link(eth0)
  until(100_000)
  put(entry('192.0.2.1'))
  until(200_000)
  assert.deepEqual(take(), [...burst('192.0.2.1@eth0', 100_000), '164400 192.0.2.1@eth0'])
})

test('refreshes of many addresses stay below the limit of switches that inspect ARP', () => {
  const { put, link, until, suspend, sent, steps } = run({ refreshEveryMs: 60_000 })
  link(eth0)
  put(...many(5000))
  until(20_000)
  sent.splice(0)
  const before = steps()
  until(700_000)
  assert.equal(new Set(sent.map(({ what }) => what)).size, 5000, 'each address was refreshed')
  assert.ok(steps() - before <= 8 * 680 + 1, 'no wake-up without a frame')
  // After a suspension, only part of the missed refreshes is made up for.
  suspend(3_600_000)
  until(3_700_000)
  const most = Math.max(...sent.map(({ at }) => framesIn(sent, at)))
  assert.ok(most <= 15, `${most} frames in a second`)
})

/** Frames in the second that ends at `end`. */
const framesIn = (sent: readonly Sent[], end: number): number =>
  sent.reduce((sum, { at, frames }) => sum + (at > end - 1000 && at <= end ? frames : 0), 0)

/** Addresses from 198.18.0.0 on. */
const many = (count: number) =>
  Array.from({ length: count }, (_, i) => entry(`198.18.${i >> 8}.${i & 255}`))

test('10,000 addresses on four interfaces: all rounds are sent, within the budget, first rounds first', () => {
  const packetsPerSecond = 20_000
  const { put, link, until, sent } = run({ packetsPerSecond })
  const links = [2, 3, 4, 5].map((index) => ({ ...eth0, index, name: `eth${index}`, mac: index }))
  for (const added of links) link(added)
  put(...many(10_000))
  until(20_000)
  assert.equal(sent.length, 10_000 * links.length * BURST.length)
  for (const { name } of links) {
    const here = sent.filter(({ what }) => what.endsWith(`@${name}`))
    const firstRound = new Set(here.slice(0, 10_000).map(({ what }) => what))
    assert.equal(firstRound.size, 10_000, 'no address is repeated before all were announced')
    const perSecond = new Map<number, number>()
    for (const { at, frames } of here) {
      const second = Math.floor(at / 1000)
      perSecond.set(second, (perSecond.get(second) ?? 0) + frames)
    }
    const most = Math.max(...perSecond.values())
    assert.ok(most <= packetsPerSecond * 1.05, `${most} frames in a second on ${name}`)
  }
  const last = sent.at(-1)!.at
  assert.ok(last <= 6_500, `the last frame left after ${last} ms`)
})

test('on a slow interface a new address comes before repetitions of others', () => {
  const { put, link, until, sent } = run({ packetsPerSecond: 100 })
  link(eth0)
  // A round of 200 takes four seconds, so the first addresses are due again long before the last are sent.
  put(...many(200))
  until(2_000)
  put(entry('192.0.2.1'))
  until(10_000)
  const firsts = sent.slice(0, 201).map(({ what }) => what)
  assert.equal(new Set(firsts).size, 201)
  assert.equal(firsts.at(-1), '192.0.2.1@eth0')
})

test('interfaces take turns, so that a long burst on one does not hold up another', () => {
  const { put, link, until, sent } = run({ packetsPerSecond: 1e6 })
  link(eth0)
  link(eth1)
  put(...many(1000))
  until(0)
  const half = new Set(sent.slice(0, 1000).map(({ what }) => what.split('@')[1]))
  assert.equal(sent.length, 2000)
  assert.deepEqual([...half].sort(), ['eth0', 'eth1'])
})

/** eth0 and three VLANs on it. */
const STACK = ['eth0', 'eth0.1', 'eth0.2', 'eth0.3'].map((name, i) => {
  return { ...eth0, name, index: 10 + i, stack: 10 }
})
const framesOn = (sent: readonly Sent[], name: string): number =>
  sent.reduce((sum, { what, frames }) => sum + (what.endsWith(`@${name}`) ? frames : 0), 0)

test('interfaces on one card share its budget in equal parts, and another card has its own', () => {
  const { put, link, step, until, sent, questions } = run({ packetsPerSecond: 10 })
  for (const added of [...STACK, eth1]) link(added)
  put(...many(30))
  for (const added of STACK)
    step(addProbe({ kind: 'probe', entry: many(1)[0]!, link: added, to: 7 }))
  until(10_000)
  const parts = STACK.map(({ name }) => framesOn(sent, name))
  assert.ok(Math.max(...parts) - Math.min(...parts) <= 2, `parts of ${parts}`)
  assert.ok(framesOn(sent, 'eth1') >= 95)
  until(1e6)
  const probes = questions.map((line) => ({ at: Number.parseFloat(line), what: line, frames: 1 }))
  const onCard = [...sent, ...probes].filter(({ what }) => what.includes('@eth0'))
  assert.equal(onCard.length, STACK.length * (30 * (BURST.length + 2) + 1), 'nothing is lost')
  const most = Math.max(...onCard.map(({ at }) => framesIn(onCard, at)))
  assert.ok(most <= 12, `${most} frames in a second`)
})

test('interfaces on one card share the limit of refreshes, too', () => {
  const { put, link, until, sent } = run({ refreshEveryMs: 60_000 })
  for (const added of STACK) link(added)
  put(...many(500))
  until(20_000)
  sent.splice(0)
  until(280_000)
  assert.equal(new Set(sent.map(({ what }) => what)).size, 2000, 'each address was refreshed')
  const most = Math.max(...sent.map(({ at }) => framesIn(sent, at)))
  assert.ok(most <= 10, `${most} frames in a second`)
})

test('a new address comes before the refreshes of its card, however often other events come', () => {
  const { put, link, step, until, take } = run({ packetsPerSecond: 5, refreshEveryMs: 1000 })
  for (const added of STACK) link(added)
  put(entry('2001:db8::1'), entry('2001:db8::2'))
  until(60_000)
  take()
  put(entry('192.0.2.1', ['eth0.2']))
  for (let at = 60_010; at <= 60_410; at += 10) {
    until(at)
    step()
  }
  assert.match(take()[0]!, /192.0.2.1@eth0.2/)
})

test('an ARP announcement is a request and then a reply', () => {
  const send = { entry: entry('192.0.2.1'), link: eth0 }
  const bytes = new Uint8Array(100)
  const operations = [0, 1].map((nth) => {
    const packet = emptyArp()
    const length = writeAnnouncement(bytes, 3, send, nth)
    assert.equal(readArp({ ...frameOf(bytes), at: 3, length }, packet), 0)
    assert.deepEqual([packet.senderMac, packet.senderAddress], [eth0.mac, 0xc0000201])
    return packet.operation
  })
  assert.deepEqual([operations, framesOf(send.entry)], [[1, 2], 2])
})

test('a probe leads no neighbor to another machine', () => {
  const bytes = new Uint8Array(128)
  const arp = emptyArp()
  const v4 = { kind: 'probe', entry: entry('192.0.2.1'), link: eth0, to: undefined } as const
  assert.equal(readArp({ ...frameOf(bytes), length: writeProbe(bytes, 0, v4) }, arp), 0)
  assert.deepEqual(
    [arp.operation, arp.senderMac, arp.senderAddress, arp.targetAddress, arp.destination],
    [1, eth0.mac, 0, 0xc0000201, 0xffff_ffff_ffff],
  )
  const ndp = emptyNdp()
  const v6 = { ...v4, entry: entry('2001:db8::12:3456') }
  assert.equal(readNdp({ ...frameOf(bytes), length: writeProbe(bytes, 0, v6) }, ndp), 0)
  // The answer to a source of `::` would go to all machines.
  assert.deepEqual([ndp.target, ndp.from, ndp.linkLayer], [v6.entry.bytes, LINK_LOCAL, eth0.mac])
  assert.deepEqual(
    [ndp.to, ndp.destination],
    [bytesOf(address('ff02::1:ff12:3456')), 0x3333ff123456],
  )
  assert.equal(writeProbe(bytes, 0, { ...v6, link: { ...eth0, linkLocal: undefined } }), 0)
})

for (const text of ['192.0.2.1', '2001:db8::1']) {
  test(`announcements and probes carry the rank, and a probe goes to one machine: ${text}`, () => {
    const rank = Uint8Array.from({ length: RANK_BYTES }, (_, i) => i + 1)
    const onLink = { entry: { ...entry(text), rank }, link: eth0 }
    const bytes = new Uint8Array(128)
    const heard = new Uint8Array(RANK_BYTES)
    const readRank = text.includes(':') ? readNdpRank : readArpRank
    const check = (length: number) => {
      assert.ok(readRank({ ...frameOf(bytes), length }, heard.fill(0)))
      assert.deepEqual(heard, rank)
    }
    check(writeAnnouncement(bytes, 0, onLink, 0))
    // `check` reads only the first bytes.
    const withTenure = Uint8Array.of(...rank, 0x80, 2, 3, 4, 5, 6, 7, 8)
    const length = writeProbe(
      bytes,
      0,
      { ...onLink, kind: 'probe', to: 0x02000000aa02 },
      withTenure,
    )
    check(length)
    assert.equal(readMac(bytes, 0), 0x02000000aa02)
    const whole = new Uint8Array(withTenure.length)
    readRank({ ...frameOf(bytes), length }, whole)
    assert.deepEqual(whole, withTenure)
    readRank({ ...frameOf(bytes), length: writeAnnouncement(bytes, 0, onLink, 0) }, whole)
    assert.deepEqual(whole, withTenure.fill(0, RANK_BYTES))
    const plain = writeAnnouncement(bytes, 0, { ...onLink, entry: entry(text) }, 0)
    assert.equal(readRank({ ...frameOf(bytes), length: plain }, heard), false)
  })
}

test('an NDP announcement is one frame, and none without a link-local address', () => {
  const send = { entry: entry('2001:db8::1'), link: eth0 }
  const bytes = new Uint8Array(100)
  const packet = emptyNdp()
  const length = writeAnnouncement(bytes, 0, send, 0)
  assert.equal(readNdp({ ...frameOf(bytes), length }, packet), 0)
  assert.deepEqual(
    [packet.target, packet.linkLayer, packet.flags],
    [send.entry.bytes, eth0.mac, 0x20],
  )
  assert.equal(framesOf(send.entry), 1)
  assert.equal(
    writeAnnouncement(bytes, 0, { ...send, link: { ...eth0, linkLocal: undefined } }, 0),
    0,
  )
})

test('a node that is alone announces a new address, and then only probes', () => {
  const { put, link, until, take, questions } = run({ refreshEveryMs: 3_000 })
  link(eth0)
  put({ ...entry('192.0.2.1'), isAlone: true })
  until(11_000)
  assert.deepEqual(take(), burst('192.0.2.1@eth0'))
  assert.deepEqual(questions.slice(-2), ['7400 192.0.2.1@eth0', '10400 192.0.2.1@eth0'])
})
