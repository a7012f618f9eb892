import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { ListText } from './list-text.ts'

test('the text of each version of a list is that of its items', async () => {
  const edit = fc.record({ at: fc.nat(600), gone: fc.nat(200), fresh: fc.nat(200) })
  await fc.assert(
    fc.property(fc.array(edit, { maxLength: 12 }), (edits) => {
      const list = new ListText<number>()
      const print = (one: number) => `${one},`
      const items = Array.from({ length: 400 }, (_, at) => at)
      for (const [turn, { at, gone, fresh }] of edits.entries()) {
        items.splice(at, gone, ...Array.from({ length: fresh }, (_, one) => turn * 1000 + one))
        assert.equal(list.of([...items], print).join(''), items.map(print).join(''))
      }
    }),
  )
})

test('changes cause only their neighbors to be printed again', () => {
  const items = Array.from({ length: 10_000 }, (_, at) => at)
  const list = new ListText<number>()
  let printed = 0
  const print = (one: number) => String(printed++ && one)
  list.of(items, print)
  printed = 0
  list.of(items.toSpliced(9000, 1).toSpliced(500, 0, -1), print)
  assert.ok(printed < 300, String(printed))
})

test('a list that grows item by item has few parts', () => {
  const list = new ListText<number>()
  const items: number[] = []
  for (let at = 1; at <= 500; at++) {
    items.push(at)
    items.unshift(-at)
    assert.ok(list.of([...items], String).length <= 1 + items.length / 32)
  }
})
