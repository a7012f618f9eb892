import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findNeighbor } from './neighbors.ts'

const TABLE = `IP address       HW type     Flags       HW address            Mask     Device
192.0.2.1        0x1         0x2         02:00:00:00:00:01     *        eth0
10.0.0.1         0x1         0x2         02:00:00:00:00:01     *        eth0
`

test('a machine is found by its hardware address, and the contested address is no answer', () => {
  assert.equal(findNeighbor(TABLE, '02:00:00:00:00:01', '192.0.2.1'), '10.0.0.1')
  assert.equal(findNeighbor(TABLE, '02:00:00:00:00:02', '192.0.2.1'), undefined)
})
