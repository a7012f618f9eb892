import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findNeighbor, gatewaysIn } from './neighbors.ts'

const TABLE = `IP address       HW type     Flags       HW address            Mask     Device
192.0.2.1        0x1         0x2         02:00:00:00:00:01     *        eth0
10.0.0.1         0x1         0x2         02:00:00:00:00:01     *        eth0
`

test('a machine is found by its hardware address, and the contested address is no answer', () => {
  assert.equal(findNeighbor(TABLE, '02:00:00:00:00:01', '192.0.2.1'), '10.0.0.1')
  assert.equal(findNeighbor(TABLE, '02:00:00:00:00:02', '192.0.2.1'), undefined)
})

test('the hardware addresses of gateways are found', () => {
  const routes = `Iface\tDestination\tGateway \tFlags\tRefCnt
eth0\t00000000\t0100000A\t0003\t0
eth0\t0000000A\t00000000\t0001\t0
`
  assert.deepEqual(gatewaysIn(routes, TABLE), new Set(['02:00:00:00:00:01']))
  assert.deepEqual(gatewaysIn('', TABLE), new Set())
})
