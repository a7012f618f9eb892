import assert from 'node:assert/strict'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import { NAMESPACE, raw } from '../../test/support/objects/build.ts'
import type { RawObject } from '../api/kinds.ts'
import { problemsOfNode } from '../config/concerned.ts'
import { parseObject, refOf } from '../config/parse.ts'
import { refKey } from '../config/problem.ts'
import { version } from '../program/installed-file.ts'
import { openLog } from '../program/log.ts'
import { AcceptedFile } from './accepted-file.ts'
import { RolloutGate } from './rollout-gate.ts'
import { WorldSnapshot } from './snapshot.ts'

const HOME = { namespace: NAMESPACE }
const peer = (fields: object = {}, name = 'tor') =>
  raw(
    'BGPPeer',
    name,
    { spec: { myASN: 1, peerAddress: '10.0.0.1', dynamicASN: 'external', ...fields } },
    HOME,
  )
const extras = (text: string) => raw('ConfigMap', 'bgpextras', { data: { extras: text } }, HOME)
const part = (rawConfig: string) =>
  raw('FRRConfiguration', 'own', { spec: { raw: { rawConfig } } }, HOME)

const IDLE = { node: 'n1', frrVersion: '10.7', sessions: [], rejected: [], links: undefined }
const LATER_VALUE = peer({ dynamicASN: 'auto' })
const ELSEWHERE = peer({ dynamicASN: 'auto', nodeSelectors: [{ matchLabels: { rack: 'far' } }] })
const TWIN = peer({}, 'twin')
const CUTS = 'router bgp\n bgp always-compare-med\nno ip forwarding'
const LEAKS = 'route-map 10.0.0.1-out permit 1\nrouter bgp\n redistribute kernel'

/** Returns a function that gives the speaker its objects, and returns why it is not ready. `deleted` are held back. */
async function startAfter(
  writer: string | undefined,
  objects: readonly RawObject[],
  deleted: readonly RawObject[] = [],
) {
  const text = JSON.stringify({ format: 1, version: writer, objects })
  using state = temporaryFolder({ [`accepted-objects.${NAMESPACE}.json`]: text })
  const options = { stateDir: state.dir, frrConfigDir: '', ...HOME, log: openLog('none') }
  await using file = await AcceptedFile.open(options)
  const gate = new RolloutGate(file)
  const snapshot = new WorldSnapshot({ ...HOME, lbClass: '', stored: file.objects, node: 'n1' })
  let known: readonly RawObject[] = []
  return (...now: RawObject[]): string => {
    snapshot.update(known.map((object) => ({ ref: refOf(object) })))
    known = now
    snapshot.update(
      now.map((it) => ({ ref: refOf(it), ...parseObject(it, NAMESPACE) })),
      gate.problems(),
    )
    const world = snapshot.world(0)
    const problems = problemsOfNode(world, 'n1')
    gate.follow({
      world,
      served: world.accepted,
      problems,
      deleted: new Set(deleted.map((object) => refKey(refOf(object)))),
      service: IDLE,
      now: 0,
    })
    assert.equal(gate.isPassed, gate.reason === undefined)
    return gate.reason ?? 'ready'
  }
}

for (const [title, writer, stored, now, expected] of [
  [
    'an unknown value',
    '9.0.0',
    [LATER_VALUE],
    [LATER_VALUE],
    /^BGPPeer \S+ spec\.dynamicASN: must be/,
  ],
  [
    'an unknown value of another build',
    version(),
    [LATER_VALUE],
    [LATER_VALUE],
    /stops the rollout/,
  ],
  ['an unknown value for other nodes', '9.0.0', [ELSEWHERE], [ELSEWHERE], /^ready/],
  ['an object that is corrected by now', '9.0.0', [LATER_VALUE], [peer()], /^ready/],
  [
    'an unknown field beside an invalid edit',
    '9.0.0',
    [peer({ later: 1 })],
    [LATER_VALUE],
    /^ready/,
  ],
  ['an invalid object that was never served', '9.0.0', [], [LATER_VALUE], /^ready/],
  ['a new conflict', '9.0.0', [peer(), TWIN], [peer(), TWIN], /^BGPPeer \S+twin /],
  ['a conflict in the same version', version(), [peer(), TWIN], [peer(), TWIN], /^ready/],
  [
    'a line that a later version ran',
    '9.0.0',
    [extras(CUTS)],
    [extras(CUTS)],
    /data\.extras line 3/,
  ],
  ['a leak', undefined, [peer(), part(LEAKS)], [peer(), part(LEAKS)], /rawConfig line 1: /],
  ['an edit that leaks', undefined, [peer(), part('log stdout')], [peer(), part(LEAKS)], /^ready/],
] as const) {
  test(`a new speaker finds ${title}`, async () => {
    assert.match((await startAfter(writer, stored))(...now), expected)
  })
}

for (const [title, remedy] of [
  ['corrected', [peer()]],
  ['deleted', []],
] as const) {
  test(`the stop ends for good when the object is ${title}`, async () => {
    const readiness = await startAfter('9.0.0', [LATER_VALUE])
    assert.match(readiness(LATER_VALUE), /stops the rollout/)
    assert.match(readiness(peer({ myASN: 'still wrong' })), /stops the rollout/)
    assert.equal(readiness(...remedy), 'ready')
    assert.equal(readiness(LATER_VALUE), 'ready')
  })
}

test('a deleted object stops no rollout, although the speaker still holds its deletion back', async () => {
  const readiness = await startAfter('9.0.0', [LATER_VALUE], [LATER_VALUE])
  assert.equal(readiness(LATER_VALUE), 'ready')
})
