// The cases in test/cases compare the verdicts with the plans. This file has what a plan cannot show.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { pool, rejection, service, world } from '../../../test/support/build.ts'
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
