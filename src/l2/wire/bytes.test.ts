import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { BROADCAST, isUnicastMac, macText, readMac, writeMac } from './bytes.ts'

test('a hardware address is the same after writing and reading it, at any position of a buffer', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 0, max: BROADCAST }),
      fc.integer({ min: 0, max: 9 }),
      (mac, at) => {
        const bytes = new Uint8Array(16)
        writeMac(bytes, at, mac)
        assert.equal(readMac(bytes, at), mac)
      },
    ),
  )
})

for (const [mac, text, isUnicast] of [
  [0x0200_0000_0a01, '02:00:00:00:0a:01', true],
  [0xfeff_ffff_ffff, 'fe:ff:ff:ff:ff:ff', true],
  [0, '00:00:00:00:00:00', false],
  [0x0100_5e00_0001, '01:00:5e:00:00:01', false],
  [0x3333_0000_0001, '33:33:00:00:00:01', false],
  [BROADCAST, 'ff:ff:ff:ff:ff:ff', false],
] as const) {
  test(`${text} is ${isUnicast ? '' : 'not '}a unicast address`, () => {
    assert.deepEqual([macText(mac), isUnicastMac(mac)], [text, isUnicast])
  })
}
