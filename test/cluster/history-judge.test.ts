// The judge of the drill of the history gets records with known mistakes, and must name each.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { judgeHistory, mistakesOfRun } from './support/history/judge.ts'
import type { PlayedHistory } from './support/history/play.ts'
import { NAMES, SHOP } from './support/objects.ts'

/** In seconds. The Pod of the only Service is not ready. */
interface PlayedOutage {
  readonly from: number
  readonly to: number
  /** By so much its entries are late. Absent: it has none. */
  readonly late?: number
}

/** One round of 100 s, with a sample in each second. */
function played(outages: readonly PlayedOutage[]): PlayedHistory {
  const samples = Array.from({ length: 100 }, (_, second) => {
    const isDown = outages.some(({ from, to }) => second >= from && second < to)
    const services = { web: [{ bgp: isDown ? [] : ['n1'], layer2: [] }] }
    return { at: second * 1_000, services, sessions: NAMES }
  })
  const events = outages.flatMap(({ from, to, late }) => {
    if (late === undefined) return []
    const entry = (reason: string, second: number) => ({
      id: second,
      at: (second + late) * 1_000,
      reason,
      type: 'Normal',
      services: [`${SHOP}/web`],
    })
    return [
      { ...entry('NotAnnounced', from), cause: 'none of its endpoints is ready' },
      { ...entry('Announced', to), durationMs: (to - from) * 1_000 },
    ]
  })
  const round = { what: 'the Pod of web is not ready', from: 0, undoneAt: 40_000, to: 100_000 }
  return { rounds: [round], absences: [], samples, events, text: '' }
}

const RECORDED = { from: 10, to: 40, late: 0 }
const short = (from: number): PlayedOutage => ({ from, to: from + 6 })

for (const [what, outages, expected] of [
  ['an exact record is right', [RECORDED], /^$/],
  ['one short outage may be missing', [RECORDED, short(60)], /^$/],
  ['many short outages may not', [RECORDED, short(60), short(80)], /^2 short outages have no/],
  ['an outage of 14 s needs its entry', [RECORDED, { from: 60, to: 74 }], /down at .*: no entry/],
  ['an entry is 10 s late', [{ ...RECORDED, late: 10 }], /down at .*: no entry/],
  ['all entries are 3 s late', [{ ...RECORDED, late: 3 }], /^the times .* 3000 ms in the median$/],
  ['the oracle sees no change', [], /^only 0 changes/],
] as const) {
  test(what, () =>
    assert.match(mistakesOfRun([judgeHistory(played(outages))]).join('\n'), expected),
  )
}
