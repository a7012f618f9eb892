import assert from 'node:assert/strict'
import test, { type TestContext } from 'node:test'
import { FakeObserver } from '../../../test/support/processes/start-speaker.ts'
import type { PeerSession, SessionPlace } from '../../frr/sessions/sessions.ts'
import { openLog } from '../../program/log.ts'
import type { FrrEdge } from './conf-sender.ts'
import {
  GONE_MS,
  planSessionStarts,
  SessionStarter,
  type SessionStarts,
} from './session-starter.ts'

const NONE = { 4: 0, 6: 0 }
/** The time between two attempts to connect. */
const HELD_MS = 5_000
const HELD: PeerSession = {
  name: 'tor',
  vrf: 'default',
  peer: '192.0.2.1',
  port: 179,
  families: [4],
  connectSeconds: 5,
  state: 'Idle',
  isUp: false,
  established: 1,
  dropped: 1,
  sent: NONE,
  wanted: NONE,
  bfd: { profile: 'fast', status: 'down' },
}

/** Starts a SessionStarter with a clock that moves only when the test calls `pass`. */
function watch(t: TestContext, startSession: FrrEdge['startSession']) {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  let now = 0
  t.mock.method(performance, 'now', () => now)
  const lines: string[] = []
  const log = openLog('info', { write: (line) => lines.push(line) })
  const observer = new FakeObserver()
  let sessions: readonly PeerSession[] = [HELD]
  const repaired: string[] = []
  const starter = new SessionStarter({
    observer,
    log,
    frr: { startSession, repairSession: async (_, stall) => repaired.push(stall) > 0 },
    sessions: () => sessions,
  })
  return {
    starter,
    lines,
    repaired,
    see(seen: readonly PeerSession[]): void {
      sessions = seen
      observer.see({})
    },
    async pass(ms: number): Promise<void> {
      now += ms
      t.mock.timers.tick(ms)
      await new Promise(setImmediate)
    },
  }
}

test('a session that stays idle is started after its waiting time, without any further event', async (t) => {
  const started: SessionPlace[] = []
  const { see, pass, lines } = watch(t, async ({ vrf, peer }) => started.push({ vrf, peer }) > 0)
  see([HELD])
  await pass(HELD_MS)
  assert.deepEqual(started, [])
  await pass(1)
  assert.deepEqual(started, [{ vrf: 'default', peer: '192.0.2.1' }])
  assert.match(lines.join(), /"event":"sessionStarted".*"peer":"192.0.2.1:179".*"bfd":"down"/)
  await pass(GONE_MS + 1)
  assert.equal(started.length, 2)
  assert.equal(lines.length, 1)
})

test('a queue that stands still is flushed without any further event', async (t) => {
  const { see, pass, repaired, lines } = watch(t, async () => true)
  see([{ ...HELD, state: 'Established', isUp: true, queuedAfter: 2 }])
  await pass(201)
  assert.deepEqual(repaired, ['queue'])
  assert.match(lines.join(), /stood still/)
})

test('a session that leaves the state Idle in time is not started', async (t) => {
  const { see, pass } = watch(t, () => assert.fail('a session was started'))
  see([HELD])
  await pass(HELD_MS - 1)
  see([{ ...HELD, state: 'Connect' }])
  await pass(HELD_MS)
})

test('nothing is logged when FRR no longer has the neighbour', async (t) => {
  const { see, pass, lines } = watch(t, async () => false)
  see([HELD])
  await pass(HELD_MS + 1)
  assert.deepEqual(lines, [])
})

test('a start that fails is logged once', async (t) => {
  let tries = 0
  const { see, pass, lines } = watch(t, async () => {
    tries += 1
    throw new Error('cannot reach FRR')
  })
  see([HELD])
  await pass(HELD_MS + 1)
  await pass(GONE_MS + 1)
  assert.match(lines.join(), /cannot be started/)
  assert.deepEqual([tries, lines.length], [2, 1])
  see([{ ...HELD, state: 'Unknown' }])
  see([HELD])
  await pass(HELD_MS + 1)
  assert.deepEqual([tries, lines.length], [3, 2])
})

test('no session is started after finish()', async (t) => {
  const { see, pass, starter } = watch(t, () => assert.fail('a session was started'))
  see([HELD])
  starter.finish()
  await pass(2 * HELD_MS)
  see([HELD])
  await pass(2 * HELD_MS)
})

function session(state: string, bfd: string | undefined, more: Partial<PeerSession> = {}) {
  return {
    name: 'tor',
    vrf: 'default',
    peer: '192.0.2.1',
    port: 179,
    families: [4] as const,
    connectSeconds: 5,
    state,
    isUp: state === 'Established',
    established: 0,
    dropped: 0,
    sent: NONE,
    wanted: NONE,
    ...(bfd === undefined ? {} : { bfd: { profile: 'fast', status: bfd } }),
    ...more,
  }
}

type Look = readonly [at: number, ...PeerSession[]]

/** Returns the time and the peer of every start, and the time of the next look. */
function follow(...looks: Look[]) {
  let starts: SessionStarts = { watched: new Map(), start: [], nextAt: undefined }
  const started: string[] = []
  for (const [at, ...sessions] of looks) {
    starts = planSessionStarts(starts.watched, sessions, at)
    started.push(...starts.start.map(({ peer }) => `${at} ${peer}`))
  }
  return { started, nextAt: starts.nextAt }
}

// A router that rejects the first attempt may accept a later one.
test('a session that BFD keeps idle is started after its waiting time, and again', () => {
  const held = session('Idle', 'down')
  assert.deepEqual(follow([0, held]), { started: [], nextAt: HELD_MS })
  const looks: Look[] = [
    [0, held],
    [100, held],
    [HELD_MS, held],
    [3 * HELD_MS, held],
  ]
  const again = HELD_MS + GONE_MS
  assert.deepEqual(follow(...looks), { started: [`${HELD_MS} 192.0.2.1`], nextAt: again })
  assert.deepEqual(follow(...looks, [again, held]).started.length, 2)
})

test('a router that never had BFD is tried as often as the peer’s connectTime says', () => {
  const patient = session('Idle', 'down', { connectSeconds: 60 })
  assert.equal(follow([0, patient]).nextAt, 60_000)
})

for (const [what, between] of [
  ['FRR began to connect', session('Connect', 'down')],
  ['the session was up', session('Established', 'down')],
  ['FRR did not show the session for a moment', session('Unknown', 'unknown')],
  ['an administrator shut it down', session('Idle (Admin)', 'down')],
] as const) {
  test(`the waiting time of an idle session starts again: ${what}`, () => {
    const held = session('Idle', 'down')
    const looks: Look[] = [
      [0, held],
      [100, between],
      [200, held],
      [HELD_MS, held],
    ]
    assert.deepEqual(follow(...looks), { started: [], nextAt: 200 + HELD_MS })
    assert.deepEqual(follow(...looks, [200 + HELD_MS, held]).started, [
      `${200 + HELD_MS} 192.0.2.1`,
    ])
  })
}

test('the waiting time is longer for a router that had BFD, until its session is removed', () => {
  const [watched, held] = [session('Established', 'up'), session('Idle', 'down')]
  const lost: Look[] = [
    [0, watched],
    [100, held],
    [100 + HELD_MS, held],
  ]
  assert.deepEqual(follow(...lost), { started: [], nextAt: 100 + GONE_MS })
  const back: Look[] = [...lost, [9_000, session('Connect', 'up')], [9_100, held]]
  assert.deepEqual(follow(...back), { started: [], nextAt: 9_100 + GONE_MS })
  assert.deepEqual(follow(...back, [9_100 + GONE_MS, held]).started.length, 1)
  // After a restart of FRR the router still counts as one that had BFD.
  const restarted: Look[] = [...lost, [9_000, session('Unknown', 'unknown')], [9_100, held]]
  assert.equal(follow(...restarted).nextAt, 9_100 + GONE_MS)
  assert.equal(follow(...lost, [9_000], [9_100, held]).nextAt, 9_100 + HELD_MS)
})

for (const [what, state, bfd] of [
  ['the session is up', 'Established', 'down'],
  ['an administrator shut it down', 'Idle (Admin)', 'down'],
  ['the router sent too many prefixes', 'Idle (PfxCt)', 'down'],
  ['FRR is connecting, and BFD is down', 'Active', 'down'],
  ['FRR is connecting, and BFD is up', 'Active', 'up'],
  ['FRR is opening the session', 'OpenSent', 'up'],
  ['FRR does not answer', 'Unknown', 'unknown'],
] as const) {
  test(`a session is not started: ${what}`, () => {
    const one = session(state, bfd)
    assert.deepEqual(follow([0, one], [60_000, one], [120_000, one]).started, [])
  })
}

test('each session has its own waiting time, even with the same address in two VRFs', () => {
  const [one, two] = [session('Idle', 'down'), session('Idle', 'down', { vrf: 'red' })]
  const looks: Look[] = [
    [0, one],
    [1_000, one, two],
  ]
  assert.equal(follow(...looks).nextAt, HELD_MS)
  const { started, nextAt } = follow(...looks, [HELD_MS, one, two])
  assert.deepEqual([started.length, nextAt], [1, HELD_MS + 1_000])
})

test('FRR pauses for at most half a minute after rejected attempts, because the router may be corrected', () => {
  const idle = session('Idle', undefined)
  assert.deepEqual(follow([0, idle], [GONE_MS - 1, idle], [GONE_MS, idle]).started, [
    `${GONE_MS} 192.0.2.1`,
  ])
})

test('an edited peer is tried at once if its session is down', () => {
  const edited = (state: string) =>
    follow(
      ...[1, 2, 2].map((asn, at): Look => [at, session(state, undefined, { settings: [asn] })]),
    ).started
  assert.deepEqual(['Idle', 'Active', 'Established'].map(edited), [
    ['1 192.0.2.1'],
    ['1 192.0.2.1'],
    [],
  ])
})
