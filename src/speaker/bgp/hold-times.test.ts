// The reasons are those that FRR 8.4, 10.3 and 10.7 all give; test/net/hold-time.test.ts gets them from each version.
import assert from 'node:assert/strict'
import test from 'node:test'
import { build, node, PLAN_FLAGS, peer, world } from '../../../test/support/objects/build.ts'
import type { HoldFallback } from '../../api/specs/bgp-peer-rules.ts'
import { type BgpSession, peerSessions, placeKey } from '../../frr/sessions/sessions.ts'
import { BgpPlanner } from '../../reconciler/speaker/plan-bgp.ts'
import { type HoldOffers, stepEditedPeers, stepHoldOffers } from './hold-times.ts'

const REJECTED = 'BGP Notification received: OPEN Message Error/Unacceptable Hold Time'
const BAD_AS = 'BGP Notification received: OPEN Message Error/Bad Peer AS'
const UNSAID =
  'BGP Notification send: Neighbor Events Error/Receive Unexpected Message in OpenSent State'
const EXPIRED = 'BGP Notification send: Hold Timer Expired'

/** What FRR shows at one second, after an edit of the BGPPeer if there is a `spec`. */
type Look = Partial<BgpSession> & { at: number; because?: string; spec?: object }

const up = (at: number, holdSeconds = 30, dropped = 0): Look => ({
  at,
  dropped,
  isUp: true,
  startedAt: at * 1000,
  agreed: { holdSeconds, keepaliveSeconds: holdSeconds / 3 },
})
const down = (at: number, because: string, dropped = 1): Look => ({ at, because, dropped })
const answer = (at: number, because: string): Look => ({ at, because, answers: 1 + at })

const peersOf = (spec: object) => world([peer('tor', { ...spec })]).config.peers

/** Plans and steps as the speaker does. Returns the hold time of the last plan, and its origin. */
function offerAfter(looks: readonly Look[]): string {
  let offers: HoldOffers = new Map()
  let written = {}
  let result = ''
  for (const { at, because = '', spec = written, ...seen } of looks) {
    const [before, after] = [peersOf(written), peersOf(spec)]
    offers = stepEditedPeers(offers, { before, after, now: at * 1000 })
    written = spec
    // The second round has the plan that follows from the first.
    for (let round = 0; round < 2; round++) {
      const holdFallbacks = new Map<string, HoldFallback>()
      for (const [key, { fallback }] of offers) if (fallback) holdFallbacks.set(key, fallback)
      const given = { ...world([node('n1'), peer('tor', spec)]), ...PLAN_FLAGS, holdFallbacks }
      const { frr } = new BgpPlanner().plan({ ...given, node: 'n1', hostname: 'n1' })
      const [planned] = peerSessions(frr, { sessions: [], bfd: [] })
      const sessions = peerSessions(frr, { sessions: [{ ...planned!, ...seen }], bfd: [] })
      const resets = new Map([[placeKey(planned!), { because }]])
      offers = stepHoldOffers(offers, { sessions, resets, now: at * 1000 })
      result = `${planned!.timers!.holdSeconds} ${planned!.timers!.origin ?? 'written'}`
    }
  }
  return result
}

const rejected = answer(0, REJECTED)
const unsaid = answer(0, UNSAID)
const edit = (at: number, spec: object): Look => ({ at, spec })
const OTHER_AS = { myASN: 64999 }
const rejectedOwn = { ...rejected, spec: { holdTime: '9s' } }

for (const [name, looks, expected] of [
  ['the router rejects it', [rejected], '180 rejected'],
  ['the router rejects something else', [answer(0, BAD_AS)], '30 default'],
  ['the user wrote 30s', [{ ...rejected, spec: { holdTime: '30s' } }], '30 written'],
  ['the user wrote a keepalive', [{ ...rejected, spec: { keepaliveTime: '10s' } }], '30 written'],
  ['FRR restarts', [rejected, { at: 5 }, up(9, 180)], '180 rejected'],
  ['the timers are edited', [rejected, edit(5, { holdTime: '1m' }), edit(9, {})], '30 default'],
  ['the address is edited', [rejected, edit(5, { peerAddress: '192.0.2.99' })], '30 default'],
  [
    'the router rejected an earlier time',
    [rejectedOwn, edit(5, {}), answer(6, REJECTED), { ...answer(6, REJECTED), at: 9 }],
    '30 default',
  ],
  ['it rejects both times', [rejectedOwn, edit(5, {}), answer(9, REJECTED)], '180 rejected'],
  ['FRR hides the reason', [unsaid], '180 trial'],
  ['the trial helps', [unsaid, answer(1, UNSAID), up(2, 90)], '180 rejected'],
  ['the router accepts 30 s before the trial', [unsaid, up(1)], '30 default'],
  ['the AS number is corrected during the trial', [unsaid, edit(1, OTHER_AS)], '30 default'],
  [
    'the router answers the AS number of before',
    [{ at: 0 }, edit(5, OTHER_AS), answer(6, UNSAID)],
    '30 default',
  ],
  [
    'the router also rejects the corrected peer',
    [unsaid, answer(3, UNSAID), edit(5, OTHER_AS), answer(9, UNSAID)],
    '180 trial',
  ],
  ['another field is edited', [rejected, edit(5, OTHER_AS)], '180 rejected'],
  ['the trial fails', [unsaid, answer(3, UNSAID), answer(60, UNSAID)], '30 default'],
  ['the router dies during the trial', [unsaid, { at: 15 }], '30 default'],
  ['the trial failed long ago', [unsaid, answer(3, UNSAID), answer(300, UNSAID)], '180 trial'],
  ['no keepalive comes', [up(0), down(31, EXPIRED)], '180 silent'],
  ['the next session is up already', [up(0), { ...up(32, 30, 1), because: EXPIRED }], '180 silent'],
  ['the router dies after one keepalive', [up(0), down(38, EXPIRED)], '30 default'],
  ['the router chose a shorter time', [up(0, 9), down(10, EXPIRED)], '30 default'],
  ['the router ends the session', [up(0), down(31, 'Peer closed the session')], '30 default'],
  [
    'a link that worked fails twice',
    [up(0), down(500, EXPIRED), up(600, 30, 1), down(631, EXPIRED, 2)],
    '30 default',
  ],
  [
    'only a session with a hold time of 180 s worked',
    [up(0, 180), down(500, EXPIRED), up(600, 30, 1), down(631, EXPIRED, 2)],
    '180 silent',
  ],
] satisfies [string, Look[], string][]) {
  test(`the default hold time, when ${name}: ${expected}`, () => {
    assert.equal(offerAfter(looks), expected)
  })
}

test('the timers of an FRRConfiguration stay, also where it shares its neighbor with a BGPPeer', () => {
  const neighbors = [
    { address: '192.0.2.1', asn: 64501, holdTime: '30s', keepaliveTime: '10s' },
    { address: '192.0.2.2', asn: 64501 },
  ]
  const objects = [
    node('n1'),
    ...neighbors.map(({ address: peerAddress, asn: peerASN }, at) =>
      peer(`tor${at}`, { myASN: 64500, peerASN, peerAddress }),
    ),
    build('FRRConfiguration', 'own', { spec: { bgp: { routers: [{ asn: 64500, neighbors }] } } }),
  ]
  const holdFallbacks = new Map(
    neighbors.map(({ address }) => [`default ${address}`, 'silent' as const]),
  )
  const given = { ...world(objects), ...PLAN_FLAGS, holdFallbacks, node: 'n1', hostname: 'n1' }
  const sessions = peerSessions(new BgpPlanner().plan(given).frr, { sessions: [], bfd: [] })
  assert.deepEqual(
    sessions.map(({ timers }) => timers?.holdSeconds),
    [30, 180],
  )
})
