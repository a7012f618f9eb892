import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { listChange, SortedResults, withChange } from './sorted-lists.ts'

const compare = (a: number, b: number) => a - b
/** Each version adds or removes some numbers. */
const versions = fc.array(fc.array(fc.nat(60), { maxLength: 30, size: 'max' })).map((rounds) => {
  const present = new Set<number>()
  return rounds.map((toggled) => {
    for (const one of toggled) if (!present.delete(one)) present.add(one)
    return [...present].sort(compare)
  })
})

test('a list with its change is the next version', async () => {
  await fc.assert(
    fc.property(versions, (lists) => {
      for (const [at, list] of lists.entries()) {
        const before = lists[at - 1] ?? []
        assert.deepEqual(withChange(before, listChange(before, list), compare), list)
      }
    }),
  )
})

test('results are built for new items only, and items without one are left out', async () => {
  const resultOf = (one: number) => (one % 3 === 0 ? undefined : `r${one}`)
  await fc.assert(
    fc.property(versions, (lists) => {
      const results = new SortedResults<number, string>(compare)
      for (const [at, list] of lists.entries()) {
        const found = results.of(list, (one) => {
          assert.ok(!lists[at - 1]?.includes(one), `${one} is not new`)
          return resultOf(one)
        })
        assert.deepEqual(
          found,
          list.flatMap((one) => resultOf(one) ?? []),
        )
      }
    }),
  )
})
