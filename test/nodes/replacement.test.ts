import assert from 'node:assert/strict'
import { test } from 'node:test'
import { figuresOfReplacement } from './support/replacement.ts'

for (const [what, downMs, n1, n2, expected] of [
  ['the Pod is away with the session of its node', 12_000, 14_000, 200, []],
  ['the routes return long after the session', 12_000, 30_000, 200, ['n1: no answer']],
  ['another node loses its routes, too', 12_000, 14_000, 8_000, ['n2: no answer']],
  ['the session stays down', 90_000, 91_000, 200, ['n1: no session']],
] as const) {
  test(`n1 is replaced: ${what}`, () => {
    const figures = figuresOfReplacement({
      node: 'n1',
      outages: [{ ms: downMs }],
      losses: [
        { node: 'n1', what: 'no answer', ms: n1 },
        { node: 'n2', what: 'no answer', ms: n2 },
      ],
    })
    const exceeded = figures.filter(({ value, limit }) => value > limit)
    assert.deepEqual(
      exceeded.map((figure) => figure.what),
      expected,
    )
  })
}
