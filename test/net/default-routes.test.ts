// The gateway that a speaker chooses among the routes of a real kernel.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import type { GatewayQuery } from '../../src/net/default-routes.ts'
import { openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { installedFrr, skipOf } from '../support/site/frr-versions.ts'

const SOURCE = join(import.meta.dirname, '../../src')
const SCRIPT = `
  import { readDefaultRoutes } from '${SOURCE}/l2/kernel/default-routes.ts'
  import { chooseGateways } from '${SOURCE}/net/default-routes.ts'
  const gateways = chooseGateways(readDefaultRoutes(), JSON.parse(process.argv[1]))
  console.log(gateways.map((gateway) => gateway.address.text + ' ' + gateway.interface).join(', '))`

const BOTH = 'default nexthop via 10.0.0.1 nexthop via 10.0.1.1'
const ROWS: readonly [title: string, routes: string[], query: GatewayQuery, gateways: string][] = [
  [
    'the lowest metric',
    ['default via 10.0.0.1 metric 300', 'default via 10.0.1.1 metric 9'],
    { family: 4 },
    '10.0.1.1 eth1',
  ],
  [
    'the named interface',
    ['default via 10.0.0.1 metric 300', 'default via 10.0.1.1'],
    { family: 4, interface: 'eth0' },
    '10.0.0.1 eth0',
  ],
  [
    'no route of another table, of BGP, of a half, of the other family or without a gateway',
    [
      'default via 10.0.0.2 table 1022',
      'default via 10.0.0.3 proto bgp',
      '0.0.0.0/1 via 10.0.0.4',
      'default via fe80::1 dev eth0',
      'default dev eth1 metric 1',
      '0.0.0.0/0 via inet6 fe80::1 dev eth1 metric 2',
      'default via 10.0.0.1 metric 50',
    ],
    { family: 4 },
    '10.0.0.1 eth0',
  ],
  ['all next hops', [BOTH], { family: 4 }, '10.0.0.1 eth0, 10.0.1.1 eth1'],
  ['one of them by its interface', [BOTH], { family: 4, interface: 'eth1' }, '10.0.1.1 eth1'],
  [
    'link-local next hops',
    ['::/0 nexthop via fe80::1 dev eth0 nexthop via fe80::1 dev eth1'],
    { family: 6 },
    'fe80::1 eth0, fe80::1 eth1',
  ],
  ['nothing in a VRF that does not exist', ['default via 10.0.0.1'], { family: 4, vrf: 'red' }, ''],
]

for (const [title, routes, query, gateways] of ROWS) {
  test(`the default gateway: ${title}`, { skip: skipOf(await installedFrr()) }, async () => {
    await using net = await openNet(uniquePrefix('dr'))
    const [netns, far] = [await net.addNetns('node'), await net.addNetns('far')]
    for (const at of [0, 1]) {
      const ifname = `eth${at}`
      await net.link({ netns, ifname, addresses: [`10.0.${at}.11/24`] }, { netns: far, ifname })
    }
    for (const route of routes) await netns.ip(`route add ${route}`)
    const found = await netns.exec([
      process.execPath,
      '--input-type=module',
      '-e',
      SCRIPT,
      JSON.stringify(query),
    ])
    assert.equal(found.trim(), gateways)
  })
}
