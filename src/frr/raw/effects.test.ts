import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LEFT_OVER, trustedEffects, WHOLE_TEXT } from './effects.ts'

const entry = (name: string, seq: number, key = `ip prefix-list l permit ${name}`) => ({
  key,
  added: [`bgpd\nip prefix-list l seq ${seq} permit ${name}`],
  removed: [],
  needs: [],
})
const [a, b, c] = [entry('a', 5), entry('b', 10), entry('c', 15)]

for (const [what, before, now, trusted] of [
  ['grows at its end', [a, b], [a, b, c], [a, b, c]],
  ['gets an entry in the middle', [a, b], [a, c, b], []],
  ['loses its first entry', [a, b], [b], []],
  ['has a rest of an earlier text', [entry('x', 5, LEFT_OVER)], [a], [a]],
  ['was there before an upgrade', [entry('a', 5, WHOLE_TEXT)], [a], [a]],
] as const) {
  test(`a list without numbers that ${what} keeps ${trusted.length} entries`, () =>
    assert.deepEqual(trustedEffects(now, before), trusted))
}
