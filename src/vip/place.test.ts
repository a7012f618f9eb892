import assert from 'node:assert/strict'
import { test } from 'node:test'
import { address } from '../net/address.ts'
import { findVipPlace } from './place.ts'

const CIDRS = {
  eth0: '192.0.2.1/24 192.0.2.10/32 2001:db8::ffff/64 2001:db8::1/64 fe80::1/64',
  eth1: '10.0.0.1/16 fe80::1/64',
  'eth2:a': '10.0.1.1/24',
  eth3: '10.1.0.1/24',
  br0: '10.1.0.2/24',
  'kube-ipvs0': '192.0.2.11/32',
}
const interfaces = Object.fromEntries(
  Object.entries(CIDRS).map(([name, all]) => [
    name,
    all.split(' ').map((cidr) => ({ cidr, address: cidr.split('/')[0]! })),
  ]),
)

for (const [addresses, named, expected, current = ''] of [
  ['192.0.2.10 2001:db8::10', '', /^eth0 192\.0\.2\.1$/],
  ['192.0.2.11', '', /^eth0 192\.0\.2\.1$/],
  ['2001:db8::10', '', /^eth0 2001:db8::1$/],
  ['10.0.1.9', 'eth2', /^eth2 10\.0\.1\.1$/],
  ['198.51.100.1', 'eth1', /^eth1 10\.0\.0\.1$/],
  ['10.0.1.9', '', /^eth2 10\.0\.1\.1$/, 'eth1'],
  ['10.1.0.9', '', /^without 10\.1\.0\.9: .* subnets of eth3 and br0; name one in --interface/],
  ['10.1.0.9', '', /^br0 10\.1\.0\.2$/, 'br0'],
  ['10.0.0.9 2001:db8::10', '', /^eth1 10\.0\.0\.1 without 2001:db8::10: eth1 has no subnet/],
  ['192.0.2.10 2001:db9::1', '', /^eth0 192\.0\.2\.1 without 2001:db9::1: /],
  ['198.51.100.1 2001:db8::10', '', /^eth0 2001:db8::1 without 198\.51\.100\.1: /],
  ['2001:db9::1', '', /^without .* no interface .* with 2001:db9::1/],
  ['2001:db8::10', 'eth1', /^without .* "eth1" .* no IPv6 address/],
  ['192.0.2.1', 'eth1', /^--address: 192\.0\.2\.1 is this node's own address on eth0/],
  ['192.0.2.255', '', /^--address: .* broadcast address of 192\.0\.2\.0\/24/],
] as const) {
  test(`the place of ${addresses} with --interface=${named}, coming from "${current}"`, () => {
    const all = addresses.split(' ').map(address)
    const place = findVipPlace({ interfaces }, all, { named, current })
    if (typeof place === 'string') return assert.match(place, expected)
    const missing = all.filter((at) => !place.served.includes(at))
    const words = [
      place.interface,
      place.own?.text,
      ...missing.map(({ text }) => `without ${text}: ${place.why}`),
    ]
    assert.match(words.join(' ').trim(), expected)
  })
}
