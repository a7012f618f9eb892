import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LEFT_OVER, trustedEffects, undoOf, WHOLE_TEXT, withoutCopies } from './effects.ts'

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

const fact = (seq: number, daemon = 'bfdd') => `${daemon}\nip prefix-list l seq ${seq} permit a`
const claim = (key: string, ...added: string[]) => ({ key, added, removed: [], needs: [] })
const LINE = 'ip prefix-list l permit a'
const NUMBERED = 'ip prefix-list l seq 10 permit a'

for (const [what, effects, copies, added] of [
  ['frr.conf has added one', [claim(LINE, fact(5))], [fact(10)], [[fact(5)]]],
  ['frr.conf came first', [claim(LINE, fact(10))], [fact(10)], [[fact(5)]]],
  ['the speaker sent the line twice', [claim(LINE, fact(10), fact(5))], [fact(10)], [[fact(5)]]],
  [
    'the text has both',
    [claim(LINE, fact(5)), claim(NUMBERED, fact(10))],
    [],
    [[fact(5)], [fact(10)]],
  ],
  ['the text has neither', [claim(LINE, fact(5, 'bgpd'))], [], [[fact(5, 'bgpd')]]],
] as const) {
  test(`two equal entries of a list, where ${what}, have ${copies.length} copies`, () => {
    const found = withoutCopies(effects, [fact(5, 'bgpd'), fact(10), fact(5)])
    assert.deepEqual(found.copies, copies)
    assert.deepEqual(
      found.effects.map((effect) => effect.added),
      added,
    )
  })
}

for (const [opener, isRemoved] of [
  ['route-map m permit 10', true],
  ['interface lo', false],
  ['vrf red', false],
] as const) {
  test(`the context "${opener}" ${isRemoved ? 'goes as a whole' : 'only loses its lines'}`, () => {
    const [context, line] = [`mgmtd\n${opener}\n`, `mgmtd\n${opener}\ndescription old`]
    const { added } = undoOf([claim(LINE, context, line)], [], [context, line])
    assert.deepEqual(added, isRemoved ? [context, line] : [line])
  })
}
