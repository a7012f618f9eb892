// The cases in test/cases compare the verdicts with the plans. This file has what a plan cannot show.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pool, rejection, service, world } from '../../../test/support/objects/build.ts'
import { NO_EVIDENCE } from './evidence.ts'
import { decideVerdicts } from './verdicts.ts'

const ADS = [
  ['no advertisement', [], /^its pool has no advertisement/],
  [
    'an invalid advertisement',
    rejection('BGPAdvertisement', 'ad', { aggregationLength: 99 }),
    /^no valid advertisement/,
  ],
] as const

for (const [title, ads, expected] of ADS) {
  test(`the cause for a pool with ${title}`, () => {
    const objects = world([
      pool('a', ['10.0.0.0/30']),
      service('web', {}, { ips: ['10.0.0.1'] }),
      ...ads,
    ])
    const verdicts = decideVerdicts(
      { ...objects, ignoreExcludeLb: false, decisions: () => [] },
      NO_EVIDENCE,
    )
    const { reason, text } = verdicts.get('default/web')!.addresses[0]!.cause!
    assert.equal(reason, 'NoAdvertisement')
    assert.match(text, expected)
  })
}

const SENDING = { state: 'Established', sent: { 4: 'All' } } as const

for (const [title, kind, session, reportsRoutes, expected] of [
  ['a node sends routes that nobody has read', 'BGPAdvertisement', SENDING, false, 'unknown'],
  ['the routes were read', 'BGPAdvertisement', SENDING, true, 'notAnnounced'],
  ['the session is down', 'BGPAdvertisement', { ...SENDING, state: 'Idle' }, false, 'notAnnounced'],
  [
    'only IPv6 is sent',
    'BGPAdvertisement',
    { ...SENDING, sent: { 6: 'All' } },
    false,
    'notAnnounced',
  ],
  ['it is for layer 2', 'L2Advertisement', SENDING, false, 'notAnnounced'],
] as const) {
  test(`with an invalid advertisement, the state is ${expected} if ${title}`, () => {
    const nodeSelectors = [{ matchExpressions: [{ key: 'a', operator: 'Near' }] }]
    const objects = world([
      pool('a', ['10.0.0.0/30']),
      service('web', {}, { ips: ['10.0.0.1'] }),
      ...rejection(kind, 'ad', { nodeSelectors }),
    ])
    const own = { ...NO_EVIDENCE.others, sessions: new Map([['r1', session]]), reportsRoutes }
    const verdicts = decideVerdicts(
      { ...objects, ignoreExcludeLb: false, decisions: () => [] },
      { ...NO_EVIDENCE, nodes: new Map([['n1', own]]) },
    )
    const { state, cause } = verdicts.get('default/web')!.addresses[0]!
    assert.deepEqual([state, cause!.text], [expected, 'no valid advertisement selects it'])
  })
}
