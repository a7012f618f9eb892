import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseRejectedAs, readAttempt } from './attempts.ts'

const PLACE = { vrf: 'default', peer: '192.0.2.2' }
const dump = (lines: string) =>
  `  Message received that caused BGP to send a NOTIFICATION:\n    ${'FFFFFFFF '.repeat(4)}\n${lines}\n  External BGP neighbor may be up to 1 hops away.\n`
/** As FRR 10.7 prints the OPEN message of BIRD 2. */
const OPEN =
  '    00350104 FC0000F0 C0000202 18021601\n    04000100 01020040 02007841 040000FC\n    00460047 00'

for (const [what, text, expected] of [
  ['two bytes', dump(OPEN), 64512],
  [
    'four bytes',
    dump(OPEN.replace('FC0000F0', '5BA000F0').replace('040000FC', '04FA56EA')),
    4_200_000_000,
  ],
  ['a message that is cut', dump('    00350104 FC00'), undefined],
  ['no message', 'Last reset never\n', undefined],
] as const) {
  test(`the AS number that the node rejected: ${what}`, () =>
    assert.equal(parseRejectedAs(text), expected))
}

const read = (row: object) =>
  readAttempt(PLACE, async (command) =>
    command.endsWith('json')
      ? JSON.stringify({
          [PLACE.peer]: {
            bgpState: 'Active',
            connectRetryTimer: 5,
            lastResetTimerMsecs: 60_000,
            ...row,
          },
        })
      : dump(OPEN),
  )

for (const [what, row, hasConnected] of [
  ['FRR has just sent an OPEN message', { bgpTimerLastWrite: 4_000 }, true],
  ['that message is older than an attempt', { bgpTimerLastWrite: 20_000 }, false],
  [
    'the last message belongs to the session that ended',
    { bgpTimerLastWrite: 2_000, lastResetTimerMsecs: 2_000 },
    false,
  ],
  ['FRR pauses after a rejection', { bgpState: 'Idle', nextStartTimerDueInMsecs: 9_000 }, true],
  ['FRR waits for BFD', { bgpState: 'Idle' }, false],
] as const) {
  test(`the latest attempt got a connection, or not: ${what}`, async () =>
    assert.equal((await read(row))!.hasConnected, hasConnected))
}

test('a notification counts only if it was the last reset', async () => {
  const row = { lastErrorCodeSubcode: '0202', lastNotificationReason: 'Bad Peer AS' }
  assert.partialDeepStrictEqual(
    (await read({ ...row, lastResetDueTo: 'BGP Notification send' }))!.notification,
    { isSent: true, routerAs: 64512 },
  )
  assert.equal(
    (await read({ ...row, lastResetDueTo: 'BFD down received' }))!.notification,
    undefined,
  )
})

for (const [what, vrf, bgpState, nextHop, lacksRoute] of [
  ['the last reset says so', 'default', 'Active', 'valid', true],
  ['FRR connects again', 'default', 'Connect', 'valid', false],
  ['the next hop in a VRF is invalid', 'red', 'Active', 'invalid', true],
  ['it has become valid since the last reset', 'red', 'Idle', 'valid', false],
] as const) {
  test(`bgpd waits for a route, or not: ${what}`, async () => {
    const row = { bgpState, lastResetDueTo: 'No path to specified Neighbor' }
    const attempt = await readAttempt({ ...PLACE, vrf }, async (command) =>
      command.endsWith('json')
        ? JSON.stringify({ [PLACE.peer]: row })
        : `Current BGP nexthop cache:\n ${PLACE.peer} ${nextHop}, #paths 0\n`,
    )
    assert.equal(attempt!.lacksRoute, lacksRoute)
  })
}
