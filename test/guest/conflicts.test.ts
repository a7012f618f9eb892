// Drill: layer2. Other machines answer for an address in VLANs and VRFs: a gateway as a proxy, and a machine that has it.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { macOf, type Netns } from '../../tools/lab/netns.ts'
import { eventually } from '../support/harness/eventually.ts'
import type { Component } from '../support/site/component-process.ts'
import {
  type GuestSite,
  objectOf,
  openGuestSite,
  servedObjects,
  VLAN_POOL,
  vlanLines,
} from './support/site.ts'
import { PATIENCE } from './support/wire.ts'

const BOTH = ['10.100.0.130', 'fd00:100::130'] as const
const NODE = { port: 'n1-eth0', vlan: 100, mac: macOf('n1', 'eth0') }
const OTHER_MAC = macOf('other', 'eth0')

/** The node has the pool's subnets in VLAN 100. It shares that VLAN and VLAN 200 with another machine. */
async function openSite(): Promise<{ site: GuestSite; other: Netns }> {
  const site = await openGuestSite(['n1'])
  const other = await site.net.addNetns('other', { forwarding: true })
  await site.addSwitch('lan', 'n1-eth0', 'client-eth0', 'other-eth0')
  // Each VLAN answers only for its own addresses.
  await other.sysctl({ 'ipv4/conf/all/arp_ignore': 1 })
  await site.ip('client', 'link set eth0 up')
  for (const [name, host] of [
    ['n1', 1],
    ['other', 254],
  ] as const) {
    await site.ip(
      name,
      'link set eth0 up',
      ...[100, 200].flatMap((id) => vlanLines('eth0', id, host)),
    )
  }
  site.put('lan', VLAN_POOL, objectOf('L2Advertisement', 'lan'))
  return { site, other }
}

const conflictsOf = async (speaker: Component): Promise<string[]> =>
  (await speaker.log()).split('\n').filter((line) => line.includes('"event":"conflict"'))

const reportsConflict = (speaker: Component, address: string): Promise<void> =>
  eventually(async () => {
    assert.ok((await conflictsOf(speaker)).some((line) => line.includes(`"${address}"`)))
  }, PATIENCE.timeoutMs)

for (const [where, setUp, table] of [
  ['in the default VRF', [], ''],
  [
    'in a VRF',
    [
      'link add red up type vrf table 10',
      'link set eth0.100 master red',
      'address replace fd00:100::1/64 dev eth0.100',
    ],
    'vrf red',
  ],
] as const) {
  test(`gateway with proxy ARP and proxy NDP, ${where}: the node answers, and reports no conflict`, async () => {
    const { site, other } = await openSite()
    await using _ = site
    await other.sysctl({
      'ipv4/conf/eth0.100/proxy_arp': 1,
      'ipv6/conf/eth0.100/proxy_ndp': 1,
      'ipv4/neigh/eth0.100/proxy_delay': 0,
      'ipv6/neigh/eth0.100/proxy_delay': 0,
    })
    await other.ip(
      'link add up0 up type dummy',
      'route add 10.100.0.128/25 dev up0',
      `neigh add proxy ${BOTH[1]} dev eth0.100`,
    )
    const routes = ['10.100.0.254', 'fd00:100::254'].flatMap((gateway) => [
      `route add default via ${gateway} dev eth0.100 ${table}`,
      `neigh replace ${gateway} dev eth0.100 lladdr ${OTHER_MAC}`,
    ])
    await site.ip('n1', ...setUp, ...routes)
    const speaker = await site.startSpeaker('n1')
    site.put('web', ...servedObjects('web', ...BOTH))
    await eventually(() => {
      for (const address of BOTH) {
        assert.ok(
          site.wire.senders('other-answer', address, 0).some(({ mac }) => mac === OTHER_MAC),
        )
        assert.ok(site.wire.senders('announcement', address, 0).some(({ vlan }) => vlan === 100))
      }
    }, PATIENCE.timeoutMs)
    // The address of a real machine is a conflict. Its report takes longer than a report about the other addresses would.
    await other.ip(
      'link add host link eth0.100 up type macvlan',
      'address add 10.100.0.253/32 dev host',
    )
    site.put('taken', ...servedObjects('taken', '10.100.0.253'))
    await reportsConflict(speaker, '10.100.0.253')
    assert.deepEqual(
      (await conflictsOf(speaker)).filter((line) => !line.includes('"ip":"10.100.0.253"')),
      [],
    )
    await other.sysctl({ 'ipv4/conf/eth0.100/proxy_arp': 0, 'ipv6/conf/eth0.100/proxy_ndp': 0 })
    assert.deepEqual(await site.wire.answers(BOTH, 100), [[NODE], [NODE]])
  })
}

test('another VLAN has a machine with the same address: the right VLAN answers, and the status names both', async () => {
  const { site, other } = await openSite()
  await using _ = site
  await other.ip(`address add ${BOTH[0]} dev eth0.200`, `address add ${BOTH[1]} dev eth0.200 nodad`)
  const speaker = await site.startSpeaker('n1')
  site.put('web', ...servedObjects('web', ...BOTH))
  for (const address of BOTH) await reportsConflict(speaker, address)
  assert.deepEqual(await site.wire.answers(BOTH, 100), [[NODE], [NODE]])
  await eventually(async () => {
    const lines = (await speaker.ferrule('status'))
      .split('\n')
      .map((line) => line.replace(/ +/g, ' '))
    for (const address of BOTH) {
      assert.deepEqual(
        lines.filter((line) => line.startsWith(`${address} `)),
        [
          `${address} this node eth0 eth0.100 default/web`,
          `${address} another machine eth0.200 default/web`,
        ],
      )
    }
    assert.ok(lines.includes('Services: 1 of 1 announced from here'), lines.join('\n'))
  }, PATIENCE.timeoutMs)
})
