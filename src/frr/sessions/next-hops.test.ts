import assert from 'node:assert/strict'
import { test } from 'node:test'
import { machine } from '../../../test/support/objects/machine.ts'
import { lostNextHop } from './next-hops.ts'

for (const [what, hostLocal, sent, addresses, expected] of [
  ['still there', '192.0.2.11', '2001:db8::11', ['192.0.2.11', '2001:db8::11'], undefined],
  ['replaced', '192.0.2.11', '2001:db8::11', ['192.0.2.11', '2001:db8::12'], '2001:db8::11'],
  ['unknown at the start', '192.0.2.11', '::', ['192.0.2.11', '2001:db8::12'], '::'],
  ['replaced, IPv4', '2001:db8::11', '192.0.2.11', ['2001:db8::11', '192.0.2.12'], '192.0.2.11'],
  ['gone without another one', '192.0.2.11', '2001:db8::11', ['192.0.2.11', 'fe80::1'], undefined],
  ['of an unnumbered session', 'fe80::1', '10.0.0.1', ['fe80::1', '192.0.2.12'], undefined],
] as const) {
  test(`the next hop is ${what}`, () => {
    const field = hostLocal.includes(':') ? 'nexthop' : 'nexthopGlobal'
    const text = JSON.stringify({ peer: { hostLocal, [field]: sent } })
    const place = { vrf: 'default', peer: 'peer' }
    assert.equal(lostNextHop(text, place, machine({ eth0: addresses }))?.nextHop, expected)
  })
}

test('the next hop belongs to the interface in the VRF of the session', () => {
  const node = machine({
    'eth1@red': ['10.1.0.1', 'fd00:1::1'],
    'eth2@blue': ['10.1.0.1', 'fd00:2::1'],
  })
  const text = JSON.stringify({ peer: { hostLocal: '10.1.0.1', nexthopGlobal: 'fd00:2::1' } })
  assert.equal(lostNextHop(text, { vrf: 'blue', peer: 'peer' }, node), undefined)
  assert.deepEqual(lostNextHop(text, { vrf: 'red', peer: 'peer' }, node)?.offered, ['fd00:1::1'])
})
