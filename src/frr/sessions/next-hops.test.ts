import assert from 'node:assert/strict'
import { test } from 'node:test'
import { lostNextHop } from './next-hops.ts'

const eth0 = (...addresses: string[]) => ({
  eth0: addresses.map((address) => ({
    address,
    family: address.includes(':') ? ('IPv6' as const) : ('IPv4' as const),
  })),
})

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
    assert.equal(lostNextHop(text, 'peer', eth0(...addresses))?.nextHop, expected)
  })
}
