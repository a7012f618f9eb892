// When the loop loads its tables, and what a failure does. test/net/ping.test.ts has the real kernel.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openLog } from '../../program/log.ts'
import type { LoopStates } from '../report/report-loop.ts'
import { PingLoop } from './ping-loop.ts'

const addresses = ['198.51.100.1', '2001:db8::1', 'lb.example.com']
const STATES = {
  bgp: { plan: { services: [{ addresses, bgp: { announce: true } }] } },
  layer2: {
    isTaken: true,
    plan: {
      services: [
        { key: 'default/answered', addresses: ['192.0.2.1'] },
        { key: 'default/probing', addresses: ['192.0.2.2'] },
      ],
      l2: { statuses: [{ service: 'default/answered' }] },
    },
  },
} as unknown as LoopStates

test('a failure of IPv6 does not stop IPv4, and a renewal repeats both', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  let hasIpv6 = false
  const loaded: string[] = []
  const load = async (text: string) => {
    if (text.includes('ip6') && !hasIpv6)
      throw new Error(
        'nft: /dev/stdin:9:9-26: Error: Could not process rule: No such file or directory',
      )
    loaded.push(/add element .* \{ (.*) \}/.exec(text)![1]!)
  }
  const loop = new PingLoop({ load, log: openLog('none') }, () => {})
  t.after(() => loop.finish())

  await loop.pass({ layer2: STATES.layer2 })
  assert.equal(loaded.length, 0, 'the rules of the last speaker stay')

  await loop.pass(STATES)
  await loop.pass(STATES)
  assert.deepEqual(loaded.splice(0), ['198.51.100.1, 192.0.2.1'])
  assert.match(loop.condition!.message, /the kernel lacks .* for IPv6$/)

  hasIpv6 = true
  t.mock.timers.tick(21_000)
  await loop.pass(STATES)
  assert.deepEqual(loaded, ['198.51.100.1, 192.0.2.1', '2001:db8::1'])
  assert.equal(loop.condition, undefined)
})
