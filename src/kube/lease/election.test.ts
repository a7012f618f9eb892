import assert from 'node:assert/strict'
import test from 'node:test'
import {
  type CurrentLease,
  ELECTION_TIMES,
  type Election,
  type ElectionEffect,
  type ElectionEvent,
  leftMs,
  stepElection,
} from './election.ts'

const moment = (now: number) => ({ now, time: `t${now}`, random: 0 })
const lease = (holderIdentity: string, resourceVersion = '1'): CurrentLease => ({
  resourceVersion,
  spec: { holderIdentity, leaseDurationSeconds: 15, leaseTransitions: 4 },
})

/** Plays events, each at its time, and returns as text how the last one changes the lead, and its effect. */
function play(...events: readonly (readonly [now: number, event: ElectionEvent])[]) {
  let state: Election = { identity: 'me', times: ELECTION_TIMES }
  let printed: string[] = []
  for (const [now, event] of events) {
    const [after, effect] = stepElection(state, event, moment(now))
    const [led, leads] = [state, after].map(({ renewedAt }) => renewedAt !== undefined)
    printed = [...(led === leads ? [] : [leads ? 'lead' : 'lose']), print(effect)]
    state = after
  }
  return { state, printed }
}

function print(effect: ElectionEffect): string {
  if (effect.kind === 'wait') return `wait ${effect.ms}`
  if (effect.kind !== 'write') return effect.kind
  const { holderIdentity, leaseTransitions } = effect.spec
  return `write "${holderIdentity}" ${leaseTransitions} on ${effect.resourceVersion ?? 'nothing'}`
}

const read = (current?: CurrentLease): ElectionEvent =>
  current ? { kind: 'read', lease: current } : { kind: 'read' }
const written = (sentAt: number, resourceVersion = '2'): ElectionEvent => ({
  kind: 'written',
  sentAt,
  lease: lease('me', resourceVersion),
})

for (const [name, events, expected] of [
  ['reads the Lease first', [[0, { kind: 'start' }]], ['read']],
  ['creates a missing Lease', [[0, read()]], ['write "me" 0 on nothing']],
  ['takes a released Lease', [[0, read(lease(''))]], ['write "me" 5 on 1']],
  ['takes its own Lease at once after a restart', [[0, read(lease('me'))]], ['write "me" 4 on 1']],
  ['waits while another controller holds the Lease', [[0, read(lease('you'))]], ['wait 2000']],
  [
    'waits while another controller renews the Lease',
    [
      [0, read(lease('you'))],
      [14_000, read(lease('you', '2'))],
      [28_000, read(lease('you', '2'))],
    ],
    ['wait 2000'],
  ],
  [
    'takes a Lease that was not renewed',
    [
      [0, read(lease('you'))],
      [15_000, read(lease('you'))],
    ],
    ['write "me" 5 on 1'],
  ],
  [
    'leads after a successful write',
    [
      [0, read()],
      [50, written(10)],
    ],
    ['lead', 'wait 5000'],
  ],
  [
    'renews without reading',
    [
      [0, read()],
      [50, written(10)],
      [5050, { kind: 'waited' }],
    ],
    ['write "me" 4 on 2'],
  ],
  [
    'reports only the first success',
    [
      [50, written(10)],
      [5050, written(5040, '3')],
    ],
    ['wait 5000'],
  ],
  [
    'reads again after a conflict',
    [
      [0, read()],
      [50, { kind: 'conflict' }],
    ],
    ['read'],
  ],
  [
    'stops leading when another controller has the Lease',
    [
      [50, written(10)],
      [99, { kind: 'conflict' }],
      [100, read(lease('you', '9'))],
    ],
    ['lose', 'wait 2000'],
  ],
  [
    'keeps leading after a failed renewal while time is left',
    [
      [50, written(10)],
      [9_000, { kind: 'failed' }],
    ],
    ['wait 2000'],
  ],
  [
    'stops leading when the renewal is overdue',
    [
      [50, written(10)],
      [10_010, { kind: 'failed' }],
    ],
    ['lose', 'wait 2000'],
  ],
  [
    'has time for a second attempt when a renewal hangs until its timeout',
    [
      [50, written(10)],
      [7_550, { kind: 'failed' }],
      [9_550, { kind: 'waited' }],
    ],
    ['write "me" 4 on 2'],
  ],
  [
    'keeps leading when the second attempt succeeds',
    [
      [50, written(10)],
      [7_550, { kind: 'failed' }],
      [9_550, { kind: 'waited' }],
      [10_050, written(9_550, '3')],
    ],
    ['wait 5000'],
  ],
  [
    'ignores an answer that arrives too late',
    [
      [50, written(10)],
      [12_500, written(2_400, '3')],
    ],
    ['lose', 'read'],
  ],
  [
    'releases the Lease at the end',
    [
      [50, written(10)],
      [60, { kind: 'stop' }],
    ],
    ['lose', 'write "" 4 on 2'],
  ],
  [
    'releases nothing when another controller leads',
    [
      [0, read(lease('you'))],
      [60, { kind: 'stop' }],
    ],
    ['done'],
  ],
] as [string, [number, ElectionEvent][], string[]][]) {
  test(`election: ${name}`, () => assert.deepEqual(play(...events).printed, expected))
}

test('the leader may write until another controller may take over, but not after an overdue renewal', () => {
  const { state } = play([50, written(10)])
  assert.deepEqual(
    [10, 5_010, 10_009, 10_010, 99_999].map((now) => leftMs(state, { now })),
    [15_000, 10_000, 5_001, 0, 0],
  )
})
