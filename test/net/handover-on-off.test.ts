// Drill: handover. Alone. Two equal sites get the same drawn traffic, moves and deaths, one with the hand-over and one
// without. In no class of traffic may more fail with it, or a second later. SEED=… repeats a run, and ROUNDS=… sets its length.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { seededRandom } from '../sim/random.ts'
import { SEED } from '../support/harness/seed.ts'
import {
  drawRound,
  LATER_MS,
  openNoisySite,
  playRound,
  type RoundFailure,
} from './support/drawn-rounds.ts'
import {
  GIVE_UP_MS,
  TRAFFIC_CLASSES,
  type TrafficClass,
  type TrafficFailure,
} from './support/drawn-traffic.ts'
import { allReady, skip } from './support/handover-checks.ts'
import { ROUTED } from './support/handover-site.ts'

const ROUNDS = Number(process.env.ROUNDS ?? 32)

const hasHung = ({ waitMs }: TrafficFailure) => waitMs > GIVE_UP_MS - 100

/** A lost repetition doubles a wait, so on a poor network the three longest ones are chance. */
function longestWait(kind: TrafficClass, failures: readonly TrafficFailure[]): number {
  const waits = failures
    .filter((some) => !hasHung(some))
    .map(({ waitMs }) => waitMs)
    .sort((a, b) => b - a)
  const isPoor = kind === 'loss' || kind === 'bad checksums'
  return waits[isPoor ? 3 : 0] ?? 0
}

/** A wait is comparable only with others after the same kind of change. */
const STORIES = {
  moves: ({ story }: RoundFailure) => story === 'moves',
  bystander: ({ story }: RoundFailure) => story === 'a bystander dies',
  deaths: ({ story }: RoundFailure) => story.endsWith('node dies'),
}

/** The number of failures is compared in each group. */
const GROUPS: Record<string, (failure: RoundFailure) => boolean> = {
  IPv4: ({ host }) => host === ROUTED.v4,
  IPv6: ({ host }) => host === ROUTED.v6,
  link: ({ path }) => path === 'link',
  tunnel: ({ path }) => path === 'tunnel',
  hung: hasHung,
  ...STORIES,
}

test(`on against off, in ${ROUNDS} rounds from seed ${SEED}`, {
  skip,
  timeout: ROUNDS * 60_000,
}, async (t) => {
  await using on = await openNoisySite(['--handover=10m'])
  await using off = await openNoisySite([])
  const random = seededRandom(SEED)
  const results: Record<'on' | 'off', Awaited<ReturnType<typeof playRound>>[]> = { on: [], off: [] }
  for (let number = 0; number < ROUNDS; number++) {
    const round = drawRound(random, number)
    await allReady(on)
    const both = await Promise.all([playRound(on, round), playRound(off, round)])
    results.on.push(both[0])
    results.off.push(both[1])
    await Promise.all(both.map(({ boot }) => boot?.()))
  }

  const sum = (numbers: number[]) => numbers.reduce((all, some) => all + some, 0)
  const worse: string[] = []
  for (const kind of TRAFFIC_CLASSES) {
    const cells = Object.entries(GROUPS).map(([group, isInGroup]) => {
      const figuresOf = (side: keyof typeof results, ofKind = kind) => {
        const all = results[side].flatMap(({ failures }) => failures)
        const own = all.filter((some) => some.kind === ofKind && isInGroup(some))
        return { count: own.length, waitMs: longestWait(ofKind, own) }
      }
      const [withIt, without] = [figuresOf('on'), figuresOf('off')]
      const cell = `${group} ${withIt.count} / ${without.count} (${withIt.waitMs} / ${without.waitMs} ms)`
      // A packet that leaves just after a death needs one more repetition, which doubles its wait. Only by chance does
      // an idle client send in that moment, so the busy ones show what it costs without the hand-over.
      const usualMs = Math.max(
        without.waitMs,
        kind === 'idle' ? figuresOf('off', 'busy').waitMs : 0,
      )
      const isLate = group in STORIES && withIt.waitMs > usualMs + LATER_MS
      if (withIt.count > without.count || isLate) worse.push(`${kind}: ${cell}`)
      return cell
    })
    const answered = sum(results.on.map(({ answers }) => answers[kind] ?? 0))
    assert.ok(answered > 0, `${kind} got no answer`)
    t.diagnostic(`${kind}, ${answered} answers; failed on / off: ${cells.join(', ')}`)
  }
  const onAndOff = (figure: 'toDeadOwner' | 'lostAnswers') =>
    Object.values(results)
      .map((all) => sum(all.map((result) => result[figure])))
      .join(' / ')
  t.diagnostic(`UDP queries to a dead owner, on / off: ${onAndOff('toDeadOwner')}`)
  t.diagnostic(`answers that died with their node, on / off: ${onAndOff('lostAnswers')}`)
  assert.deepEqual(worse, [])
  assert.ok(
    results.off.some(({ failures }) => failures.some(STORIES.moves)),
    'moves break connections',
  )
})
