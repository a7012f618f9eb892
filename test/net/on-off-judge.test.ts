// The judge of the drill "on against off" gets the failures of broken hand-overs, and must reject each.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RoundFailure } from './support/drawn-rounds.ts'
import { ROUTED } from './support/handover-site.ts'
import { judgeOnAgainstOff } from './support/on-off-judge.ts'

const failures = (count: number, fields: Partial<RoundFailure>): RoundFailure[] =>
  Array(count).fill({
    kind: 'loss',
    host: ROUTED.v4,
    path: 'link',
    story: 'the first node dies',
    sentAt: 0,
    waitMs: 1_700,
    isAcknowledged: false,
    excuse: undefined,
    isRerouted: true,
    ...fields,
  })

const waits = (...all: number[]) => all.flatMap((waitMs) => failures(1, { waitMs }))
const routerLate = (count: number) => failures(count, { kind: 'DNS', excuse: 'queryToDeadNode' })
const cutShort = (count: number) =>
  failures(count, { kind: 'short', excuse: 'connectionToDeadNode' })
const answerLost = (count: number) => failures(count, { kind: 'busy', excuse: 'answerLost' })
const toDeadOwner = (count: number) =>
  failures(count, { kind: 'UDP queries', excuse: 'toDeadOwner' })

const OFF = [
  ...failures(8, {}),
  ...routerLate(300),
  ...answerLost(1),
  ...cutShort(50),
  ...failures(70, { kind: 'short' }),
]
const worseIn = (on: readonly RoundFailure[]) =>
  judgeOnAgainstOff({ on, off: OFF, deaths: 24 }).worse.join('\n')

test('chance does not fail a run', () => {
  const excused = [...routerLate(330), ...cutShort(120), ...answerLost(3), ...toDeadOwner(9)]
  assert.equal(worseIn([...waits(6_600, 3_400, 3_400, 2_100), ...excused]), '')
})

for (const [what, on, expected] of [
  ['more failures', failures(9, {}), /^loss: IPv4 9 \/ 8/],
  ['a fourth long wait', waits(3_400, 3_400, 3_400, 3_400), /^loss: deaths .* 3400 ms$/],
  ['a second very long wait', waits(6_600, 6_500), /^loss: deaths .* 6500 ms$/],
  ['more queries lost at the router', routerLate(400), /^UDP queries that .* 400 \/ 300/],
  ['more lost short connections', cutShort(180), /^short connections .* 180 \/ 120/],
  ['more lost answers', answerLost(20), /^answers .* 20 \/ 1/],
  ['more queries to a dead owner', toDeadOwner(40), /^UDP queries to .* 40 \/ 0/],
] as const) {
  test(`the hand-over is worse with ${what}`, () => assert.match(worseIn(on), expected))
}
