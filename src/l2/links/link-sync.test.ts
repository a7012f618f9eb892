import assert from 'node:assert/strict'
import { test } from 'node:test'
import { capturedDump, interruptedAt } from '../../../test/support/captures/route-dumps.ts'
import { LinkSync } from './link-sync.ts'
import { LinkTable } from './links.ts'

/** The kernel's side: answers each request with the captured lists, changed by `change`. */
function open() {
  const table = new LinkTable(() => false)
  const sync = new LinkSync(table)
  const names = () => table.read().seen.map(({ name }) => name)
  const requestOf = (bytes: Uint8Array | undefined) => {
    if (!bytes) return undefined
    const view = new DataView(bytes.buffer)
    const what = view.getUint16(4, true) === 18 ? 'links' : 'addresses'
    return { what, sequence: view.getUint32(8, true) } as const
  }
  type Request = ReturnType<typeof requestOf>
  const step = (kind: 'lost' | 'empty' | 'check'): Request => requestOf(sync.step({ kind }))
  const answer = (request: Request, change = (bytes: Uint8Array) => bytes): Request => {
    assert.ok(request)
    const bytes = change(capturedDump(request.what, request.sequence))
    return requestOf(sync.step({ kind: 'datagram', bytes }))
  }
  return { table, sync, names, step, answer }
}
const ALL = ['lo', 'br0', 'eth1', 'eth0']
/** Leaves out the link with index 3 (eth1), as a torn dump may. */
const withoutEth1 = (bytes: Uint8Array): Uint8Array => {
  const view = new DataView(bytes.buffer)
  const parts: Uint8Array[] = []
  for (let at = 0; at < bytes.length;) {
    const end = at + ((view.getUint32(at, true) + 3) & ~3)
    const isEth1 = view.getUint16(at + 4, true) === 16 && view.getInt32(at + 20, true) === 3
    if (!isEth1) parts.push(bytes.subarray(at, end))
    at = end
  }
  return Uint8Array.from(Buffer.concat(parts))
}

test('links and then addresses are listed, and reported as one change', () => {
  const { sync, names, step, answer } = open()
  const links = step('check')
  assert.equal(links?.what, 'links')
  const addresses = answer(links)
  assert.deepEqual([addresses?.what, sync.takeChange()], ['addresses', false])
  assert.equal(answer(addresses), undefined)
  assert.deepEqual([sync.takeChange(), sync.takeChange(), names()], [true, false, ALL])
})

test('a torn list removes no interface, whichever of its messages says that it is torn', () => {
  for (const nth of [0, 1, 3]) {
    const { sync, names, step, answer } = open()
    answer(answer(step('check')))
    sync.takeChange()
    const again = answer(step('check'), (bytes) => interruptedAt(withoutEth1(bytes), nth))
    assert.deepEqual([again?.what, names()], ['links', ALL], `message ${nth}`)
    answer(answer(again))
    assert.deepEqual([sync.takeChange(), names()], [true, ALL])
  }
})

test('where no list is ever whole, the third one has to do, and removes nothing', () => {
  const { sync, names, step, answer } = open()
  answer(answer(step('check')))
  const torn = (bytes: Uint8Array) => interruptedAt(withoutEth1(bytes), 1)
  const addresses = answer(answer(answer(step('check'), torn), torn), torn)
  assert.equal(addresses?.what, 'addresses')
  answer(addresses)
  assert.deepEqual([sync.takeChange(), names()], [true, ALL])
})

test('after a loss, everything is asked for once the queue is empty, not before', () => {
  const { sync, names, step, answer } = open()
  answer(answer(step('check')))
  assert.equal(step('empty'), undefined)
  assert.equal(step('lost'), undefined)
  assert.equal(step('lost'), undefined)
  answer(answer(step('empty')), undefined)
  assert.deepEqual([step('empty'), sync.takeChange(), names()], [undefined, true, ALL])
})

test('a loss in the middle of a list brings a second list after it', () => {
  const { sync, step, answer } = open()
  const links = step('check')
  step('lost')
  assert.equal(step('empty'), undefined, 'the kernel works on one list at a time')
  const again = answer(answer(links))
  assert.deepEqual([again?.what, sync.takeChange()], ['links', false])
  answer(answer(again))
  assert.equal(sync.takeChange(), true)
})
