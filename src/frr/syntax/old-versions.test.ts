import assert from 'node:assert/strict'
import { test } from 'node:test'
import { confForVersion, versionIn } from './old-versions.ts'

const CONF = `log stdout warnings
log timestamp precision 3
ip nht resolve-via-default
ipv6 nht resolve-via-default
router bgp 64512 vrf red
exit
`
const WITH_VRF = CONF.replace(
  'ipv6 nht resolve-via-default\n',
  `ipv6 nht resolve-via-default
vrf red
 ip nht resolve-via-default
 ipv6 nht resolve-via-default
exit-vrf
`,
)
const WITH_SYSLOG = WITH_VRF.replace('warnings\n', 'warnings\nlog syslog warnings\n')

for (const [version, expected] of [
  ['8.4.4', WITH_SYSLOG],
  ['8.5_git', WITH_SYSLOG],
  ['9.0.1', WITH_VRF],
  ['9.1', CONF],
  ['10.0', CONF],
  ['10.7.1', CONF],
  [undefined, CONF],
] as const) {
  test(`frr.conf for FRR ${version ?? 'of an unknown version'}`, () =>
    assert.equal(confForVersion(CONF, version), expected))
}

test('the version stands in what each daemon runs', () => {
  assert.equal(versionIn('\nCurrent configuration:\n!\nfrr version 10.7.1\n!\n'), '10.7.1')
  assert.equal(versionIn('hostname n1\n'), undefined)
})

test('before FRR 10.7, IPv4 routes with IPv6 next hops keep their next hop objects', () => {
  const plain = 'no zebra nexthop kernel enable\n'
  const extended = `${plain} neighbor 2001:db8::1 capability extended-nexthop\n`
  assert.equal(confForVersion(extended, '10.3'), extended.slice('no '.length))
  assert.equal(confForVersion(extended, '10.7.1'), extended)
  assert.equal(confForVersion(plain, '10.3'), plain)
})
