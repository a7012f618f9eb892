import assert from 'node:assert/strict'
import test from 'node:test'
import { hasSameFields, memoize } from './memoize.ts'

const item = { name: 'a' }

for (const [what, first, second, isKept] of [
  ['the same arguments', [item, 1], [item, 1], true],
  ['another list with the same items', [[item]], [[item]], true],
  ['an equal object', [item], [{ ...item }], false],
  ['a list with an equal item', [[item]], [[{ ...item }]], false],
  ['another last argument', [item, 1], [item, 2], false],
  ['one more argument', [item], [item, 1], false],
  ['one argument less', [item, 1], [item], false],
] as const) {
  test(`${what}: the result is ${isKept ? 'kept' : 'computed again'}`, () => {
    const cached = memoize((..._: unknown[]) => ({}))
    assert.equal(cached(...first) === cached(...second), isKept)
  })
}

test('a call that throws leaves no result behind', () => {
  const cached = memoize((text: string) => JSON.parse(text))
  assert.equal(cached('1'), 1)
  for (let call = 0; call < 2; call++) assert.throws(() => cached('{'))
})

test('every field of a context counts, also one that only one side has', () => {
  assert.ok(hasSameFields<object>({ item }, { item, more: undefined }))
  assert.ok(!hasSameFields<object>({ item }, { item, more: 1 }))
  assert.ok(!hasSameFields<object>({ item, more: 1 }, { item }))
  assert.ok(!hasSameFields(undefined, {}))
})
