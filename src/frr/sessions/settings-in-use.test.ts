import assert from 'node:assert/strict'
import test from 'node:test'
import type { LateSetting } from '../diff/resets.ts'
import { addLateSettings, lateSettingsOf, NO_LATE_SETTINGS } from './late-settings.ts'
import { type AgreedSettings, settingsInUse } from './settings-in-use.ts'

const session = { vrf: 'default', peer: '192.0.2.1', isUp: true, established: 1 }
const late = (setting: string, before?: string, after?: string): LateSetting => ({
  neighbor: session.peer,
  setting,
  ...(before === undefined ? {} : { before }),
  ...(after === undefined ? {} : { after }),
})
const configured = (holdSeconds: number, keepaliveSeconds: number, peerPort = 179) => ({
  timers: { holdSeconds, keepaliveSeconds },
  peerPort,
})
const agreed = (holdSeconds: number, keepaliveSeconds: number, peerPort?: number) =>
  ({ holdSeconds, keepaliveSeconds, ...(peerPort && { peerPort }) }) satisfies AgreedSettings

const CASES = [
  ['all is in use', agreed(30, 10, 179), configured(30, 10), [], false, []],
  [
    'a shorter hold time waits',
    agreed(90, 30),
    configured(9, 3),
    undefined,
    undefined,
    ['holdTime 90s 9s', 'keepaliveTime 30s 3s'],
  ],
  ['the neighbor asked for less', agreed(9, 3), configured(30, 10), [], true, []],
  [
    'the neighbor or an earlier speaker',
    agreed(9, 3),
    configured(30, 10),
    undefined,
    undefined,
    [],
  ],
  [
    'a longer hold time waits',
    agreed(9, 3),
    configured(30, 10),
    [late('timers', '3 9', '10 30')],
    false,
    ['holdTime 9s 30s', 'keepaliveTime 3s 10s'],
  ],
  [
    'a longer hold time that the neighbor does not allow',
    agreed(9, 3),
    configured(90, 30),
    [late('timers', '10 30', '30 90')],
    true,
    [],
  ],
  [
    'only the keepalive time',
    agreed(30, 10),
    configured(30, 2),
    [],
    false,
    ['keepaliveTime 10s 2s'],
  ],
  ['a keepalive time of 0', agreed(30, 10), configured(30, 0), [], false, []],
  ['another port', agreed(30, 10, 1179), configured(30, 10), [], false, ['peerPort 1179 179']],
  ['the neighbor opened the connection', agreed(30, 10), configured(30, 10, 1179), [], false, []],
  [
    'settings that FRR does not show',
    agreed(30, 10),
    configured(30, 10),
    [late('graceful-restart', undefined, ''), late('tcp-mss', '1000', '1100'), late('solo', '')],
    false,
    ['enableGracefulRestart false true', 'tcp-mss 1000 1100', 'solo set not set'],
  ],
] as const

for (const [what, inUse, wanted, known, isOfNeighbor, expected] of CASES) {
  test(`settings in use: ${what}`, () => {
    const { holdTime, pending = [] } = settingsInUse(inUse, wanted, known)
    assert.equal(holdTime.isOfNeighbor, isOfNeighbor)
    const found = pending.map((one) => `${one.setting} ${one.inUse} ${one.configured}`)
    assert.deepEqual(found, expected)
  })
}

test('of several changes of a setting, the value before the first is in use', () => {
  const first = addLateSettings(NO_LATE_SETTINGS, [late('timers', '3 9', '10 30')], [session])
  const second = addLateSettings(first, [late('timers', '10 30', '20 60')], [session])
  assert.deepEqual(lateSettingsOf(second, session), [late('timers', '3 9', '20 60')])
  const reverted = addLateSettings(second, [late('timers', '20 60', '3 9')], [session])
  assert.deepEqual(lateSettingsOf(reverted, session), [])
})

for (const next of [30, 60]) {
  test(`a session that came up during a change has the new hold time, so ${next} s are pending later`, () => {
    const seen = [{ ...session, holdTime: { seconds: 15, configuredSeconds: 30 } }]
    const first = addLateSettings(NO_LATE_SETTINGS, [late('timers', '5 30', '5 15')], seen)
    const second = addLateSettings(first, [late('timers', '5 15', `5 ${next}`)], seen)
    const agreed = { holdSeconds: 15, keepaliveSeconds: 5 }
    assert.deepEqual(settingsInUse(agreed, configured(next, 5), lateSettingsOf(second, session)), {
      holdTime: { seconds: 15, configuredSeconds: next, isOfNeighbor: false },
      pending: [{ setting: 'holdTime', inUse: '15s', configured: `${next}s` }],
    })
  })
}

for (const [what, earlier, isLate] of [
  ['was up', session, true],
  ['was down', { ...session, isUp: false, established: 0 }, false],
  ['has restarted', { ...session, startedAt: 60_000 }, false],
] as const) {
  test(`an edit sets the hold time in use, and the session ${what}`, () => {
    const seen = [{ ...session, holdTime: { seconds: 15, configuredSeconds: 30 } }]
    const taken = [late('timers', '5 30', '5 15')]
    const known = addLateSettings(NO_LATE_SETTINGS, taken, seen, [earlier])
    assert.deepEqual(lateSettingsOf(known, session), isLate ? taken : [])
  })
}

test('a session that restarts uses all settings', () => {
  const known = addLateSettings(NO_LATE_SETTINGS, [late('tcp-mss', '1000')], [session])
  const restarted = { ...session, established: 2 }
  assert.deepEqual(lateSettingsOf(known, restarted), [])
  assert.equal(addLateSettings(known, [], [restarted]).size, 0)
  assert.equal(addLateSettings(known, [late('solo', '')], [{ ...session, isUp: false }]).size, 0)
})

test('a session uses all settings after a restart of bgpd, which counts from 0 again', () => {
  const before = { ...session, startedAt: 1_000_000 }
  const known = addLateSettings(NO_LATE_SETTINGS, [late('tcp-mss', '1000')], [before])
  assert.equal(lateSettingsOf(known, { ...before, startedAt: 1_001_000 }).length, 1)
  assert.deepEqual(lateSettingsOf(known, { ...before, startedAt: 1_060_000 }), [])
})
