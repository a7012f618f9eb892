import assert from 'node:assert/strict'
import test from 'node:test'
import * as fc from 'fast-check'
import { SortedMap } from './sorted-map.ts'

const key = fc.integer({ min: 0, max: 200 }).map(String)
const edit = fc.tuple(key, fc.option(fc.nat(), { nil: undefined }))

test('after any edits the map equals a sorted Map, and older copies are unchanged', async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(edit, { maxLength: 40 }), { maxLength: 8 }), (rounds) => {
      let map = new SortedMap<number>()
      const model = new Map<string, number>()
      const older: [SortedMap<number>, string][] = []
      for (const edits of rounds) {
        older.push([map, JSON.stringify([...map])])
        const last = map
        map = map.with(edits)
        const changed = edits.map(([key]) => key).filter((key) => last.get(key) !== map.get(key))
        const told = map.changedKeys(last)
        assert.deepEqual([...told].sort(), [...new Set(changed)].sort())
        for (const [key, value] of edits) {
          if (value === undefined) model.delete(key)
          else model.set(key, value)
        }
        const sorted = [...model].sort(([a], [b]) => (a < b ? -1 : 1))
        assert.deepEqual([...map], sorted)
        assert.deepEqual(
          [...map.keys()],
          sorted.map(([key]) => key),
        )
        assert.deepEqual(
          [...map.values()],
          sorted.map(([, value]) => value),
        )
        assert.equal(map.size, model.size)
        for (const [key] of edits) {
          assert.equal(map.get(key), model.get(key))
          assert.equal(map.has(key), model.has(key))
        }
      }
      for (const [copy, then] of older) assert.equal(JSON.stringify([...copy]), then)
    }),
  )
})

test('long runs of new and removed keys split and join leaves', async () => {
  const run = fc.record({
    from: fc.nat(900),
    count: fc.nat(400),
    value: fc.option(fc.nat(2), { nil: undefined, freq: 2 }),
  })
  const all = Array.from({ length: 1300 }, (_, at) => String(at).padStart(4, '0'))
  await fc.assert(
    fc.property(fc.array(fc.array(run, { maxLength: 3 }), { maxLength: 6 }), (rounds) => {
      const copies = [new SortedMap<number>()]
      const model = new Map<string, number | undefined>()
      for (const runs of rounds) {
        const edits = runs.flatMap(({ from, count, value }) =>
          all.slice(from, from + count).map((key) => [key, value] as const),
        )
        for (const [key, value] of edits) model.set(key, value)
        const map = copies.at(-1)!.with(edits)
        const keys = all.filter((key) => model.get(key) !== undefined)
        assert.deepEqual(
          [map.size, [...map]],
          [keys.length, keys.map((key) => [key, model.get(key)])],
        )
        for (const old of copies) {
          assert.deepEqual(
            [...map.changedKeys(old)],
            all.filter((key) => old.get(key) !== model.get(key)),
          )
        }
        copies.push(map)
      }
    }),
  )
})
