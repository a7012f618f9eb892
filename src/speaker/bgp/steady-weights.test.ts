import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { temporaryFolder } from '../../../test/support/harness/folder.ts'
import { stopClock } from '../../../test/support/harness/stopped-clock.ts'
import {
  bgpAd,
  node,
  peer,
  pool,
  rejection,
  service,
  slice,
  world,
} from '../../../test/support/objects/build.ts'
import { startSpeaker } from '../../../test/support/processes/start-speaker.ts'
import { printProblem } from '../../config/problem.ts'
import type { PeerSession } from '../../frr/sessions/sessions.ts'

const withPods = (length: number, ad: object = {}) =>
  world([
    node('n1'),
    pool('p', ['192.0.2.0/24']),
    peer('tor'),
    bgpAd('a', { weightByEndpoints: true, ...ad }),
    service('web', { externalTrafficPolicy: 'Local' }, { ips: ['192.0.2.1'] }),
    slice(
      'web',
      Array.from({ length }, (_, at) => ({ nodeName: 'n1', addresses: [`fd01::${at}`] })),
    ),
  ])

function openSpeaker(t: TestContext) {
  const clock = stopClock(t)
  const files = temporaryFolder()
  const speaker = startSpeaker(files.dir)
  t.after(async () => {
    await speaker.component.finish()
    files[Symbol.dispose]()
  })
  const weight = () => {
    const text = speaker.texts.at(-1)!
    if (!text.includes('network 192.0.2.1/32')) return 'withdrawn'
    return Number(/bandwidth (\d+)/.exec(text)?.[1]) || 'none'
  }
  return { ...speaker, clock, weight }
}

type Step = [second: number, pods: number, weight: number | string, ad?: object]

// biome-ignore format: one row for each story
const STORIES: Record<string, Step[]> = {
  'a new weight applies after 10 s': [[0, 2, 2], [1, 3, 2], [10, 3, 2], [11, 3, 3]],
  'each change starts the 10 s again': [[0, 2, 2], [1, 3, 2], [9, 4, 2], [18, 4, 2], [19, 4, 4]],
  'a number that returns changes nothing': [[0, 2, 2], [1, 3, 2], [9, 2, 2], [70, 3, 2]],
  'a number that never settles applies after 60 s': [
    [0, 1, 1], [0, 2, 1], [9, 3, 1], [18, 2, 1], [27, 3, 1], [36, 2, 1], [45, 3, 1], [54, 2, 1], [59, 5, 1], [60, 5, 5], [61, 6, 5],
  ],
  'withdrawals and new routes do not wait': [[0, 2, 2], [1, 3, 2], [2, 0, 'withdrawn'], [3, 5, 5]],
  'an edit of the field does not wait': [[0, 2, 2], [1, 3, 2], [2, 3, 'none', { weightByEndpoints: false }], [3, 4, 4]],
  'an edit of another field keeps the wait': [[0, 2, 2], [1, 3, 2], [2, 3, 2, { med: 5 }], [11, 3, 3]],
  'the highest weight is 256': [[0, 257, 256]],
}

for (const [title, steps] of Object.entries(STORIES)) {
  test(title, async (t) => {
    const { component, clock, weight } = openSpeaker(t)
    for (const [at, [second, pods, expected, ad]] of steps.entries()) {
      clock.advance((second - (steps[at - 1]?.[0] ?? 0)) * 1000)
      await component.pass(withPods(pods, ad))
      assert.equal(weight(), expected, `at ${second} s`)
    }
  })
}

test('a weight that is due needs no other change', async (t) => {
  const { component, clock, weight } = openSpeaker(t)
  for (const pods of [2, 3]) await component.pass(withPods(pods))
  clock.advance(10_000)
  await eventually(() => assert.equal(weight(), 3))
})

test('the metric has the weight that FRR runs for a session that is up', async (t) => {
  const { component, metrics, frr } = openSpeaker(t)
  const weightsWith = async (state: PeerSession['state']) => {
    metrics.observeSessions({
      sessions: () => component.sessions().map((session) => ({ ...session, state })),
      silent: () => new Map(),
      counters: async () => ({ sessions: [], bfd: [] }),
    })
    return (await metrics.text()).match(/(?<=^ferrule_speaker_route_weight).*/gm)
  }
  for (const pods of [2, 3]) await component.pass(withPods(pods))
  assert.deepEqual(await weightsWith('Established'), ['{prefix="192.0.2.1/32",bgppeer="tor"} 2'])
  assert.equal(await weightsWith('Active'), null)
  frr.isAway = true
  component.follow(withPods(3, { med: 5 }))
  await eventually(async () => assert.equal(await weightsWith('Established'), null))
})

test('when FRR rejects the weight, the error names the field and the route stays', async (t) => {
  const { component, frr, weight } = openSpeaker(t)
  frr.rejected = /bandwidth/
  await component.pass(withPods(2, { weightByEndpoints: false }))
  await component.pass(withPods(2))
  assert.equal(weight(), 'none')
  assert.match(
    component.problems().map(printProblem).join(),
    /BGPAdvertisement.*spec\.weightByEndpoints/,
  )
})

test('the field takes no number', () => {
  const [problem] = rejection('BGPAdvertisement', 'a', { weightByEndpoints: 5 })
  assert.match(
    printProblem(problem!),
    /BGPAdvertisement.*\/a.*spec\.weightByEndpoints.*true or false/,
  )
})
