import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AnsweringLink } from '../table.ts'
import { LinkAdmission, RETURN_MS } from './link-admission.ts'

const linkOf = (index: number): AnsweringLink => ({
  index,
  name: `eth${index}`,
  mac: index,
  arp: true,
  linkLocal: undefined,
})

/** Interfaces are given by their index, with carrier and without. */
function read(admission: LinkAdmission, now: number, plugged: number[], unplugged: number[] = []) {
  const seen = [...plugged, ...unplugged].map((index) => ({
    index,
    name: `eth${index}`,
    mac: '',
    arp: true,
    ndp: false,
  }))
  const { answering } = admission.admit({ seen, answering: plugged.map(linkOf) }, now)
  return { admitted: answering.map(({ index }) => index), nextAt: admission.nextAt() }
}
const announcesAll = (admission: LinkAdmission, now: number): boolean =>
  admission.admit({ seen: [], answering: [] }, now).announceAll
const NEVER = Number.POSITIVE_INFINITY

test('new interfaces answer at once, even while nodes are missing', () => {
  const admission = new LinkAdmission()
  assert.deepEqual(read(admission, 0, [1, 2]), { admitted: [1, 2], nextAt: NEVER })
  assert.deepEqual(read(admission, 5, [1, 2, 3], [4]), { admitted: [1, 2, 3], nextAt: NEVER })
  // Interface 4 has carrier for the first time.
  assert.deepEqual(read(admission, 9, [1, 2, 3, 4]), { admitted: [1, 2, 3, 4], nextAt: NEVER })
})

test('an interface whose carrier is back waits for the gossip, and the others do not', () => {
  const admission = new LinkAdmission()
  read(admission, 0, [1, 2])
  assert.deepEqual(read(admission, 10, [1], [2]), { admitted: [1], nextAt: NEVER })
  assert.deepEqual(read(admission, 5000, [1, 2]), { admitted: [1], nextAt: 5000 + RETURN_MS })
  assert.deepEqual(read(admission, 5700, [1, 2]).admitted, [1])
  const at = 5000 + RETURN_MS
  assert.deepEqual(read(admission, at, [1, 2]), { admitted: [1, 2], nextAt: NEVER })
})

test('an interface does not wait while all nodes are alive', () => {
  const admission = new LinkAdmission()
  admission.setNodes(true)
  read(admission, 0, [1])
  read(admission, 10, [], [1])
  assert.deepEqual(read(admission, 200, [1]), { admitted: [1], nextAt: NEVER })
  read(admission, 1000, [], [1])
  admission.setNodes(false)
  assert.deepEqual(read(admission, 5000, [1]), { admitted: [], nextAt: 5000 + RETURN_MS })
  admission.setNodes(true)
  assert.deepEqual(read(admission, 5300, [1]), { admitted: [1], nextAt: NEVER })
})

test('an interface that loses its carrier again waits from its last return on', () => {
  const admission = new LinkAdmission()
  read(admission, 0, [1])
  read(admission, 10, [], [1])
  read(admission, 5000, [1])
  assert.deepEqual(read(admission, 5100, [], [1]), { admitted: [], nextAt: NEVER })
  assert.deepEqual(read(admission, 5200, [1]), { admitted: [], nextAt: 5200 + RETURN_MS })
})

test('a return is reported once, whether the interface has to wait or not', () => {
  for (const isWhole of [true, false]) {
    const admission = new LinkAdmission()
    admission.setNodes(isWhole)
    const read = (plugged: boolean) => {
      const seen = [{ index: 1, name: 'eth1', mac: '', arp: true, ndp: false }]
      return admission.admit({ seen, answering: plugged ? [linkOf(1)] : [] }, 0).hasReturned
    }
    assert.deepEqual([true, true, false, false, true, true].map(read), [
      false,
      false,
      false,
      false,
      true,
      false,
    ])
  }
})

test('a deleted interface is new when its index is used again', () => {
  const admission = new LinkAdmission()
  read(admission, 0, [1])
  read(admission, 10, [])
  assert.deepEqual(read(admission, 20, [1]), { admitted: [1], nextAt: NEVER })
})

test('while all nodes are alive, a requested announcement of all addresses happens at once, and once', () => {
  const admission = new LinkAdmission()
  admission.setNodes(true)
  assert.equal(announcesAll(admission, 0), false)
  admission.requestAnnounceAll(1000)
  assert.equal(admission.nextAt(), 1000)
  assert.equal(announcesAll(admission, 1000), true)
  assert.equal(announcesAll(admission, 1000), false)
  assert.equal(admission.nextAt(), NEVER)
})

test('while nodes are missing, a requested announcement of all addresses waits for the gossip', () => {
  const admission = new LinkAdmission()
  admission.requestAnnounceAll(1000)
  admission.requestAnnounceAll(1500)
  assert.equal(admission.nextAt(), 1000 + RETURN_MS)
  assert.equal(announcesAll(admission, 999 + RETURN_MS), false)
  assert.equal(announcesAll(admission, 1000 + RETURN_MS), true)
  assert.equal(announcesAll(admission, 1000 + RETURN_MS), false)
})

test('a waiting announcement happens as soon as all nodes are alive', () => {
  const admission = new LinkAdmission()
  admission.requestAnnounceAll(1000)
  admission.setNodes(false)
  assert.equal(announcesAll(admission, 1200), false)
  admission.setNodes(true)
  assert.equal(announcesAll(admission, 1201), true)
  admission.setNodes(false)
  admission.setNodes(true)
  assert.equal(announcesAll(admission, 1202), false)
})
