// One speaker follows another one of the same version on a node, with other settings, sessions or interfaces.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { temporaryFolder } from '../../test/support/harness/folder.ts'
import * as build from '../../test/support/objects/build.ts'
import { ALLOW_ROLLOUT_LABEL, EXCLUDE_FROM_LB } from '../api/annotations.ts'
import { refOf } from '../config/parse.ts'
import { problemAt, REFUSED_BY_FRR } from '../config/problem.ts'
import type { PeerSession } from '../frr/sessions/sessions.ts'
import { openLog } from '../program/log.ts'
import { AcceptedFile } from './accepted-file.ts'
import { RolloutGate } from './rollout-gate.ts'
import type { NodeService, RolloutSettings } from './served-record.ts'
import { WorldSnapshot } from './snapshot.ts'

const PEER = build.peer('tor')
const OBJECTS = [
  PEER,
  build.pool('lan', ['192.0.2.0/28']),
  build.l2Ad('all'),
  build.build('FRRConfiguration', 'own', { spec: {} }),
  build.service('web', {}, { ips: ['192.0.2.9'] }),
]
const session = (isUp: boolean, sent = 1) =>
  ({
    name: 'tor',
    vrf: 'default',
    peer: '10.0.0.1',
    isUp,
    sent: { 4: sent, 6: 0 },
    wanted: { 4: 1, 6: 0 },
  }) as PeerSession
const link = (name: string, subnet: string) => ({
  name,
  index: 1,
  mac: '',
  arp: true,
  ndp: true,
  lan: { tag: '0', subnets: [subnet] },
})
const [LAN, OTHER] = [link('eth0', '192.0.2.0/24'), link('eth1', '10.0.0.0/24')]
const WORKING = {
  node: 'n1',
  frrVersion: '10.7',
  sessions: [session(true)],
  rejected: [],
  links: [LAN, OTHER],
}
const DOWN = { sessions: [session(false)] }
const REJECTS = { rejected: [problemAt(refOf(PEER), 'spec.bfdProfile', REFUSED_BY_FRR, 'no')] }

interface Moment extends Partial<NodeService> {
  readonly now?: number
  readonly labels?: Record<string, string>
}

/** Runs a speaker through these moments. Returns why it is not ready at each. */
async function run(stateDir: string, settings: Partial<RolloutSettings>, ...moments: Moment[]) {
  const flags = {
    namespace: build.NAMESPACE,
    lbClass: '',
    ignoreExcludeLb: true,
    podRevision: 'a',
    ...settings,
  }
  await using file = await AcceptedFile.open({
    ...flags,
    stateDir,
    frrConfigDir: '',
    nodeName: 'n1',
    log: openLog('none'),
  })
  const gate = new RolloutGate(file)
  const snapshot = new WorldSnapshot({ ...flags, stored: file.objects, node: 'n1' })
  const read = OBJECTS.filter(
    ({ kind }) => kind !== 'FRRConfiguration' || !settings.frrk8sNamespace,
  )
  return moments.map(({ now = 0, labels, ...seen }) => {
    const objects = [...read, build.node('n1', { [EXCLUDE_FROM_LB]: '', ...labels })]
    snapshot.update(
      objects.map((object) => ({ ref: refOf(object), object })),
      gate.problems(),
    )
    const world = snapshot.world(0)
    const state = { world, service: { ...WORKING, ...seen }, now }
    gate.follow({ ...state, served: world.accepted, problems: world.problems, deleted: new Set() })
    if (gate.isPassed) file.keep(world.accepted, world, gate.record(state))
    return gate.reason ?? 'ready'
  })
}

const ROLLOUT = { podRevision: 'b' }

for (const [title, settings, seen, cause] of [
  ['layer 2 only', { layer2Only: true }, {}, /^BGPPeer .*--layer2-only/],
  ['another class', { lbClass: 'x' }, {}, /^Service default\/web: .*--lb-class/],
  ['an excluded node', { ignoreExcludeLb: false }, {}, /^Service .*--ignore-exclude-lb/],
  ['ignored objects', { ignoreFrrConfigurations: true }, {}, /^FRRConfiguration .*--ignore-frr/],
  ['another namespace', { frrk8sNamespace: 'frr' }, {}, /^FRRConfiguration .*--frrk8s-namespace/],
  ['a session that stays down', ROLLOUT, DOWN, /^BGPPeer \S+tor: .* is not up/],
  ['a session without routes', ROLLOUT, { sessions: [session(true, 0)] }, /carries no route/],
  ['a rejected field', ROLLOUT, REJECTS, /spec\.bfdProfile/],
  ['a lost interface', ROLLOUT, { links: [OTHER] }, /^Service .*cannot answer on eth0/],
] as const) {
  test(`a rollout with ${title} stops until it is corrected or allowed`, async () => {
    using state = temporaryFolder()
    await run(state.dir, {}, {})
    const [, reason = ''] = await run(state.dir, settings, seen, { ...seen, now: 30_000 })
    assert.match(reason, cause)
    const [, id = ''] = /stops the rollout.*allow-rollout=(\w+)/.exec(reason)!
    assert.deepEqual(await run(state.dir, { podRevision: 'c' }, {}), ['ready'])
    const allowed = { ...seen, labels: { [ALLOW_ROLLOUT_LABEL]: id } }
    assert.notDeepEqual(await run(state.dir, { ...settings, podRevision: 'd' }, allowed), ['ready'])
    assert.deepEqual(await run(state.dir, settings, allowed), ['ready'])
  })
}

for (const [title, former, settings, seen, expected] of [
  ['a restart waits for no session', [{}], {}, DOWN, /^ready/],
  ['a rollout waits for a session', [{}], ROLLOUT, DOWN, /^waiting for BGPPeer/],
  ['a session may end just before its Pod', [{}, DOWN], ROLLOUT, DOWN, /^waiting/],
  ['a session that never was up stops nothing', [DOWN], ROLLOUT, DOWN, /^ready/],
  [
    'a router that failed earlier stops nothing',
    [{}, DOWN, { ...DOWN, now: 30_000 }],
    ROLLOUT,
    DOWN,
    /^ready/,
  ],
  ['a deleted peer stops nothing', [{}], ROLLOUT, { sessions: [] }, /^ready/],
  ['an old rejection stops nothing', [REJECTS], ROLLOUT, REJECTS, /^ready/],
  ['an interface in another LAN may go', [{}], ROLLOUT, { links: [LAN] }, /^ready/],
] as const) {
  test(title, async () => {
    using state = temporaryFolder()
    await run(state.dir, {}, ...former)
    assert.match((await run(state.dir, settings, seen))[0]!, expected)
  })
}

test('without a revision of the Pod, another version of FRR shows a rollout', async () => {
  using state = temporaryFolder()
  await run(state.dir, { podRevision: '' }, {})
  const [reason] = await run(state.dir, { podRevision: '' }, { ...REJECTS, frrVersion: '11.0' })
  assert.match(reason!, /stops the rollout/)
})
