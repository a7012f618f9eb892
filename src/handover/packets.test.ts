import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../net/address.ts'
import { decodeSegment, encodeSegment } from './packets.ts'

const segmentOf = (from: string, to: string) => ({
  from: { address: address(from), port: 40_000 },
  to: { address: address(to), port: 443 },
  sequence: 4_000_000_000,
  acknowledgement: 7,
  window: 502,
})
const IPV4 = segmentOf('203.0.113.7', '192.0.2.1')

for (const segment of [IPV4, segmentOf('2001:db8::7', '2001:db8:1::1')]) {
  const { family } = segment.to.address
  test(`a segment over IPv${family} has a round trip, and a truncated one is none`, () => {
    const frame = encodeSegment(segment, {})
    assert.deepEqual(decodeSegment(frame, family), segment)
    for (let bytes = 0; bytes < frame.length; bytes++) {
      assert.equal(decodeSegment(frame.subarray(0, bytes), family), undefined)
    }
  })
}

test('the options of IPv4 are skipped, and another protocol is no segment', () => {
  const plain = encodeSegment(IPV4, {})
  const frame = Buffer.concat([plain.subarray(0, 34), Buffer.of(1, 1, 1, 0), plain.subarray(34)])
  frame[14] = 0x46
  assert.deepEqual(decodeSegment(frame, 4), IPV4)
  frame[23] = 17
  assert.equal(decodeSegment(frame, 4), undefined)
})
