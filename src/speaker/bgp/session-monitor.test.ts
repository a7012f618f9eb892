import assert from 'node:assert/strict'
import test from 'node:test'
import { eventually } from '../../../test/support/harness/eventually.ts'
import { speakerIn } from '../../../test/support/monitoring/status-scenes.ts'
import { node, PLAN_FLAGS, peer, pool, world } from '../../../test/support/objects/build.ts'
import { FakeObserver } from '../../../test/support/processes/start-speaker.ts'
import type { World } from '../../config/world.ts'
import type { FrrCounters } from '../../frr/sessions/observer.ts'
import { placeKey, type SessionCounters } from '../../frr/sessions/sessions.ts'
import { planSpeaker } from '../../reconciler/speaker/plan.ts'
import { SessionMonitor, SessionResets } from './session-monitor.ts'

const planned = (given: World) =>
  planSpeaker({ ...given, node: 'n1', hostname: 'n1', ...PLAN_FLAGS }).frr

const TOR = planned(world([node('n1'), peer('tor')]))
const { name: address } = TOR.routers[0]!.neighbors[0]!
const up = {
  vrf: 'default',
  peer: address,
  state: 'Established',
  isUp: true,
  upAt: 1_000,
  established: 1,
  dropped: 0,
  sent: { 4: 0, 6: 0 },
}

function followed() {
  const observer = new FakeObserver()
  const component = new SessionMonitor(observer)
  let calls = 0
  component.onChange(() => calls++)
  component.follow(TOR)
  return { observer, component, calls: () => calls }
}

test('the observer starts with the first planned session', () => {
  const observer = new FakeObserver()
  const component = new SessionMonitor(observer)
  component.follow(planned(world([node('n1'), pool('p', ['192.0.2.0/24'])])))
  assert.equal(observer.isStarted, false)
  component.follow(TOR)
  assert.equal(observer.isStarted, true)
})

test('sessions() returns the planned sessions with the state that FRR shows', () => {
  const { observer, component } = followed()
  assert.deepEqual(
    component.sessions().map(({ name, state }) => [name, state]),
    [['tor', 'Unknown']],
  )
  observer.see({ sessions: [up] })
  assert.deepEqual(
    component.sessions().map(({ name, isUp }) => [name, isUp]),
    [['tor', true]],
  )
  assert.equal(component.sessions(), component.sessions())
})

for (const [name, seen, isDue] of [
  ['a session changes its state', { sessions: [{ ...up, state: 'Idle', isUp: false }] }, true],
  ['a session went down and up again', { sessions: [{ ...up, established: 2, dropped: 1 }] }, true],
  ['FRR sent another number of prefixes', { sessions: [{ ...up, sent: { 4: 1, 6: 0 } }] }, true],
  ['a daemon does not answer', { silent: new Map([['bgpd', 'hangs']] as const) }, true],
  ['only the start time of a session differs', { sessions: [{ ...up, upAt: 2_000 }] }, false],
  [
    'FRR has a session that is not planned',
    { sessions: [up, { ...up, peer: '192.0.2.99' }] },
    false,
  ],
] as const) {
  test(`a pass is ${isDue ? 'due' : 'not due'}: ${name}`, () => {
    const { observer, calls } = followed()
    observer.see({ sessions: [up] })
    const before = calls()
    observer.see(seen)
    assert.equal(calls() - before, Number(isDue))
  })
}

test('a pass is due after the first look, even when FRR shows no session', () => {
  const { observer, calls } = followed()
  observer.see({})
  assert.equal(calls(), 1)
})

test('without an observer every session is unknown', () => {
  const component = new SessionMonitor(undefined)
  component.follow(TOR)
  assert.equal(component.sessions()[0]!.state, 'Unknown')
  assert.equal(component.silent().size, 0)
})

const { sessions } = speakerIn({ down: { 'tor-b': 'whatever' } })
const down = sessions.find(({ isUp }) => !isUp)!

/** FRR's answer, with only the field that these tests need. */
const answer = (lastReset: string): FrrCounters => ({
  sessions: [{ vrf: down.vrf, peer: down.peer, lastReset } as SessionCounters],
  bfd: [],
})

function countedResets() {
  let questions = 0
  let changes = 0
  const resets = new SessionResets(async () => answer(`reason ${++questions}`))
  resets.onChange(() => changes++)
  return { resets, questions: () => questions, changes: () => changes }
}

test('FRR is asked once each time that a session goes down', async () => {
  const { resets, questions, changes } = countedResets()
  assert.equal(resets.known(sessions).size, 0)
  await eventually(() => assert.equal(changes(), 1))
  assert.equal(resets.known(sessions).get(placeKey(down))?.because, 'reason 1')
  assert.equal(resets.known(sessions), resets.known(sessions))
  assert.equal(questions(), 1)

  const again = sessions.map((one) => (one === down ? { ...one, dropped: 2 } : one))
  resets.known(again)
  await eventually(() => assert.equal(changes(), 2))
  assert.equal(resets.known(again).get(placeKey(down))?.because, 'reason 2')
})

test('after a restart of bgpd, FRR is asked anew why a session went down', async () => {
  const { observer, component } = followed()
  const lost = { ...up, state: 'Idle', isUp: false, dropped: 1 }
  const session = { vrf: up.vrf, peer: up.peer } as SessionCounters
  for (const lastReset of ['Hold Timer Expired', 'Interface down']) {
    observer.counted = { sessions: [{ ...session, lastReset }], bfd: [] }
    observer.see({ sessions: [lost] })
    assert.equal((await component.latestResets()).get(placeKey(up))?.because, lastReset)
    observer.see({ sessions: [up] })
  }
})

test('the log and the status page share one request to FRR', async () => {
  const { resets, questions } = countedResets()
  resets.known(sessions)
  const [first, second] = await Promise.all([resets.latest(sessions), resets.latest(sessions)])
  assert.equal(first.get(placeKey(down))?.because, 'reason 1')
  assert.equal(first, second)
  assert.equal(questions(), 1)
  const flapped = sessions.map((one) => (one === down ? { ...one, isUp: true, dropped: 2 } : one))
  assert.equal((await resets.latest(flapped)).get(placeKey(down))?.because, 'reason 2')
})

test('FRR is not asked while all sessions are up, or at once about one that was never up', () => {
  const resets = new SessionResets(() => assert.fail('FRR was asked'))
  const never = sessions.map((one) => ({ ...one, isUp: false, dropped: 0 }))
  assert.equal(resets.known(speakerIn().sessions).size, 0)
  assert.equal(resets.known(never).size, 0)
})

test('FRR is asked again while a session stays down, and its time stays', async () => {
  let answers = 0
  const resets = new SessionResets(async () => {
    const { sessions, bfd } = answer(`reason ${++answers}`)
    return { sessions: [{ ...sessions[0]!, sinceResetMs: 1_000_000 * answers }], bfd }
  }, 0)
  await eventually(() => {
    const { because, at = 0 } = resets.known([down]).get(placeKey(down))!
    assert.equal(because, 'reason 3')
    assert.ok(Math.abs(Date.now() - 1_000_000 - at) < 60_000, String(at))
  })
})

test('a session that was seen to fall is down since then, whatever time FRR has', async () => {
  const { sessions: counted, bfd } = answer('Interface down')
  const resets = new SessionResets(async () => ({
    sessions: [{ ...counted[0]!, sinceResetMs: 420_000 }],
    bfd,
  }))
  resets.follow([{ ...down, isUp: true }])
  const before = Date.now()
  resets.follow([down])
  assert.ok((await resets.latest([down])).get(placeKey(down))!.at! >= before)
})
