import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AnsweringLinks } from './answering-links.ts'
import { LinkTable } from './links.ts'

const UP = 0x1_0043
const WITHOUT_CARRIER = 0x1003
const THREE_MINUTES = 180_000

/** Two interfaces in one LAN, which hear each other whenever both can. */
function open() {
  const table = new LinkTable(() => false)
  const links = new AnsweringLinks()
  links.admission.setNodes(true)
  const put = (index: number, flags: number) =>
    table.apply({
      kind: 'link',
      index,
      name: `eth${index}`,
      flags,
      mac: index,
      master: undefined,
      masterKind: undefined,
      type: undefined,
      lower: undefined,
    })
  const decide = (now: number) => links.decide(table.read(), () => true, now)
  /** Returns the interfaces that answer for every address. */
  const answering = (now: number): string => {
    decide(now)
    links.hear([2, 3], now)
    const first = decide(now).links.filter(({ ahead }) => !ahead)
    return first.map(({ name }) => name).join()
  }
  put(2, UP)
  put(3, UP)
  return { put, decide, answering, links }
}

test('a link that did not change is the same object, so that nothing is announced again', () => {
  const { decide, links } = open()
  const [first] = decide(0).links
  links.hear([2, 3], 1)
  const [same, behind] = decide(1).links
  assert.equal(same, first)
  assert.deepEqual([behind?.ahead, decide(2).links[1]], [[first], behind])
})

test('the second interface takes over at once, and the first one is back when it is steady', () => {
  const { put, decide, answering, links } = open()
  assert.equal(answering(0), 'eth2')
  put(2, WITHOUT_CARRIER)
  assert.equal(answering(1000), 'eth3')
  put(2, UP)
  assert.equal(answering(2000), 'eth3')
  const reported = decide(2000).reported.map(({ name, arp }) => `${name} ${arp}`)
  assert.deepEqual(reported, ['eth2 false', 'eth3 true'])
  assert.equal(answering(links.nextAt()), 'eth2')
})

test('a loose cable changes the interface that answers at most four times in three minutes', () => {
  for (const periodMs of [500, 4_000, 7_000, 30_000, 100_000, 200_000]) {
    const { put, answering } = open()
    const changes: number[] = []
    let last = answering(0)
    for (let now = 0; now < 1_200_000; now += 250) {
      put(2, now % periodMs < periodMs - 250 ? UP : WITHOUT_CARRIER)
      const next = answering(now)
      if (next !== last) changes.push(now)
      last = next
    }
    for (const from of changes) {
      const within = changes.filter((at) => at >= from && at < from + THREE_MINUTES)
      assert.ok(within.length <= 4, `period ${periodMs}: ${within.join()}`)
    }
  }
})
