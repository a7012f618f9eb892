import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ServiceDecision } from './decision.ts'
import { LastAddresses } from './last-addresses.ts'

const given = (key: string, ...addresses: string[]): ServiceDecision => ({
  key,
  identity: key,
  type: 'LoadBalancer',
  addresses,
  fresh: addresses,
  considered: [],
  terms: '',
  deprecated: [],
})

test('the time of a gift counts for a minute, for its addresses, and while the controller leads', () => {
  const last = new LastAddresses()
  const decisions = [given('a/web', '10.0.0.1', 'fd00::1')]
  last.note(decisions, 1_000, [])
  const timeOf = (address: string, now: number) => last.givenAt('a/web', [address], now)
  assert.deepEqual(
    [timeOf('10.0.0.1', 60_999), timeOf('10.0.0.1', 61_000), timeOf('10.0.0.2', 2_000)],
    [1_000, undefined, undefined],
  )
  last.forgetTimes()
  assert.equal(timeOf('10.0.0.1', 2_000), undefined)
})

test('it forgets gifts after a minute, and the oldest of more than 10,000 deleted Services', () => {
  const last = new LastAddresses()
  const all = Array.from({ length: 10_001 }, (_, at) => given(`a/s${10_000 + at}`, `address ${at}`))
  last.note(all, 0, [])
  last.note(all.slice(1), 0, [])
  last.note([], 60_000, [])
  assert.deepEqual([last.of('a/s10000'), last.of('a/s10001')], [[], ['address 1']])
  assert.deepEqual(last.servedWithOther([]), [])
})
