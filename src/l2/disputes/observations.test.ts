// The simulations in test/sim show what clients see. This table has the facts that single frames and checks leave behind.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../../net/address.ts'
import { RANK_BYTES } from '../layer2.ts'
import { addressEntryOf } from '../table.ts'
import {
  forgottenAt,
  type HeardFrame,
  isDeaf,
  isWaitingSpeaker,
  newDispute,
  newRival,
  type ObservedDispute,
  type ObservedRival,
  observeAbsence,
  observeBroadcast,
  observeFrame,
  observePresence,
} from './observations.ts'
import { hasTenure, withTenure } from './rank.ts'
import { RivalCheck } from './rival-check.ts'

const SUBJECT = {
  entry: addressEntryOf({ address: address('192.0.2.1'), interfaces: [], slot: 0, sinceMs: 0 }),
  link: { index: 2, name: 'eth0', mac: 5, arp: true, linkLocal: undefined },
}
/** That of an announcement, which has no tenure. */
const RANK = new Uint8Array(RANK_BYTES).fill(1)
const [ANSWERING, SILENT] = [false, true].map((isSilent) =>
  withTenure(RANK, { cameLater: false, isSilent, sinceSeconds: 1, cluster: 2 }),
)

/** Returns true if a frame proves that the rival has the address. */
type Step = (dispute: ObservedDispute, rival: ObservedRival, now: number) => unknown

const frame =
  (kind: HeardFrame['kind'], rank?: Uint8Array): Step =>
  (dispute, rival, now) =>
    observeFrame(dispute, rival, { ...SUBJECT, mac: rival.mac, kind, rank }, now)
const [claims, answers] = [frame('claim'), frame('answer')]
const [speakerClaims, speakerAnswers, waits] = [
  frame('claim', RANK),
  frame('answer', ANSWERING),
  frame('probe', SILENT),
]
const [present, absent] = [observePresence, observeAbsence]
const announce: Step = (dispute, _rival, now) => observeBroadcast(dispute, 'announcement', now)
const probeAll: Step = (dispute, _rival, now) => observeBroadcast(dispute, 'probe', now)
const given =
  (facts: Partial<ObservedDispute>): Step =>
  (dispute) =>
    Object.assign(dispute, facts)
const check =
  (waitsForCluster = false): Step =>
  (dispute, rival, now) => {
    dispute.check = new RivalCheck(rival, waitsForCluster, now)
  }
const checkOfOther =
  (waitsForCluster = false): Step =>
  (dispute, _rival, now) =>
    check(waitsForCluster)(dispute, newRival(8, now), now)
const DEAF = [speakerClaims, 1_000, absent, 2_000, speakerClaims, 3_000, absent]

/** A number among the steps sets the clock. */
function factsAfter(steps: readonly (Step | number)[]) {
  const [dispute, rival] = [newDispute(SUBJECT), newRival(9, 0)]
  let [now, isProof] = [0, false]
  for (const step of steps) {
    if (typeof step === 'number') now = step
    else isProof = step(dispute, rival, now) === true
  }
  return {
    ...rival,
    isProof,
    rank: rival.rank && (hasTenure(rival.rank) ? 'with tenure' : 'plain'),
    isDeaf: isDeaf(rival),
    isWaiting: isWaitingSpeaker(rival),
    misledAt: dispute.misled?.at,
    isMisledByRival: dispute.misled?.by === rival,
    hasCheck: dispute.check !== undefined,
    quietAt: dispute.quietAt,
    forgottenAt: forgottenAt(dispute, rival, now),
  }
}

const ROWS: [string, (Step | number)[], Partial<ReturnType<typeof factsAfter>>][] = [
  [
    'the claim of a machine misleads clients, and proves nothing',
    [10, claims],
    { presence: 'unknown', misledAt: 10, isProof: false, checkAt: 210, forgottenAt: Infinity },
  ],
  [
    'the claim of a speaker is checked at once',
    [10, speakerClaims],
    { checkAt: 10, rank: 'plain' },
  ],
  [
    'a machine may answer a probe with a claim',
    [given({ isAnswering: false }), claims],
    { isProof: true, misledAt: undefined },
  ],
  ['a speaker does not', [given({ isAnswering: false }), speakerClaims], { isProof: false }],
  [
    'a switch may have sent an answer without a rank',
    [given({ isAnswering: false }), answers],
    { presence: 'unknown', isProof: false },
  ],
  [
    'it proves nothing in the check of another rival',
    [checkOfOther(), answers],
    { isProof: false },
  ],
  ['an answer with a rank is proof', [speakerAnswers], { isProof: true, misledAt: undefined }],
  [
    'a probe with a rank is none',
    [frame('probe', ANSWERING)],
    { isProof: false, presence: 'unknown' },
  ],
  [
    'a second claim keeps the time of the first',
    [10, claims, 20, claims],
    { misledAt: 10, since: 10 },
  ],
  [
    'the first announcement of this node waits for no rival',
    [given({ misled: { at: 1 } }), claims],
    { isMisledByRival: false },
  ],
  [
    'a kernel answers in the name of a speaker',
    [speakerAnswers, present, 10, answers],
    { rank: 'with tenure', heardAt: 0 },
  ],
  [
    'it claims in the name of a speaker',
    [speakerAnswers, present, 10, claims],
    { rank: 'with tenure', claimedAt: 10 },
  ],
  ['it claims in the name of a deaf speaker', [...DEAF, claims], { rank: 'plain' }],
  ['a machine follows an absent speaker', [speakerAnswers, absent, claims], { rank: undefined }],
  [
    'the announcement of a present speaker keeps its tenure',
    [speakerAnswers, present, speakerClaims],
    { rank: 'with tenure' },
  ],
  ['that of an absent one does not', [speakerAnswers, absent, speakerClaims], { rank: 'plain' }],
  [
    'a speaker that waits is kept for a minute',
    [10, waits],
    { isWaiting: true, isProof: false, misledAt: undefined, forgottenAt: 60_010 },
  ],
  [
    'a speaker that begins to wait has left its clients',
    [speakerAnswers, present, announce, 10, waits],
    { isWaiting: true, misledAt: 10 },
  ],
  [
    'a deaf speaker that waits hears again',
    [...DEAF, 4_000, waits],
    { isDeaf: false, checkedAt: 4_000 },
  ],
  [
    'one claim without an answer is kept for three minutes',
    [speakerClaims, 1_000, absent],
    { isDeaf: false, checkAt: Infinity, forgottenAt: 180_000 },
  ],
  ['after two the speaker is deaf, and the checks go on', DEAF, { isDeaf: true, checkAt: 4_000 }],
  [
    'a second check of one claim does not count',
    [speakerClaims, 1_000, absent, 2_000, absent],
    { isDeaf: false },
  ],
  [
    'the claim of a deaf speaker starts no check',
    [...DEAF, 3_100, speakerClaims],
    { presence: 'absent', checkAt: 4_000 },
  ],
  [
    'a deaf speaker stays absent while its probe is checked',
    [...DEAF, 8_000, frame('probe', ANSWERING)],
    { presence: 'absent' },
  ],
  [
    'a machine that only a switch has named misled no client',
    [answers, 1_000, absent],
    { misledAt: undefined, forgottenAt: 6_000 },
  ],
  [
    'a speaker that has answered once may have',
    [speakerAnswers, 1_000, absent],
    { misledAt: 1_000 },
  ],
  [
    'a switch goes on naming an absent machine',
    [answers, 1_000, absent, 5_999, answers],
    { presence: 'absent' },
  ],
  [
    'after five seconds that counts again',
    [answers, 1_000, absent, 6_000, answers],
    { presence: 'unknown', since: 6_000 },
  ],
  ['an absent machine answers', [10, present], { since: 10, misledAt: 10 }],
  ['a suspected one answers', [claims, 10, present], { since: 0, checkAt: 1_010 }],
  ['a present one answers again', [present, announce, 10, present], { misledAt: undefined }],
  [
    'the machine that had the address first is awaited',
    [given({ cameLaterUntil: 9_000 }), present, 1_000, absent],
    { checkAt: 2_000, forgottenAt: 9_000 },
  ],
  [
    'one that never answered is not',
    [given({ cameLaterUntil: 9_000 }), answers, 1_000, absent],
    { checkAt: Infinity, forgottenAt: 6_000 },
  ],
  [
    'an announcement is one defense of a series',
    [claims, announce, 14_999, claims, announce],
    { defenses: 2, misledAt: undefined, quietAt: 15_199 },
  ],
  [
    'a claim after 15 seconds begins another series',
    [claims, announce, 15_000, claims],
    { defenses: 0 },
  ],
  [
    'so does the absence of a present machine',
    [claims, present, announce, absent],
    { defenses: 0 },
  ],
  [
    'a probe to all machines is no defense, and spoils a cross-check',
    [claims, check(), probeAll],
    { defenses: 0, misledAt: 0, hasCheck: false },
  ],
  ['the check of a speaker goes on', [speakerClaims, check(), probeAll], { hasCheck: true }],
  [
    'an answer ends the check of its rival',
    [claims, check(), 10, present],
    { hasCheck: false, quietAt: 210 },
  ],
  ['it does not end that of another', [checkOfOther(), speakerClaims, present], { hasCheck: true }],
  [
    'another speaker ends the wait for a cluster',
    [checkOfOther(true), speakerClaims],
    { hasCheck: false },
  ],
  ['a machine does not', [checkOfOther(true), claims], { hasCheck: true }],
]

for (const [title, steps, expected] of ROWS) {
  test(`observations: ${title}`, () => assert.partialDeepStrictEqual(factsAfter(steps), expected))
}
