import assert from 'node:assert/strict'
import { test } from 'node:test'
import { machine } from '../../../test/support/objects/machine.ts'
import { addressesWithoutIpv6 } from './ipv6-watch.ts'

test('an address lacks IPv6 only in the VRF whose interface has none', () => {
  const node = machine({
    eth0: ['fe80::1'],
    'eth0:label': ['10.0.0.1'],
    'eth1@red': ['10.1.0.1'],
    'eth2@blue': ['10.1.0.1', 'fe80::1'],
  })
  assert.deepEqual([...addressesWithoutIpv6(node)], ['red 10.1.0.1'])
})
