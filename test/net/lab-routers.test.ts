// Drill: topologies. The routers of `ferrule lab` accept the routes of any pool that a user tries, and protect the
// lab's own machines.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { demoTopology } from '../../tools/lab/topology.ts'
import { until } from '../../tools/lab/until.ts'
import { installedFrr, skipOf } from '../support/site/frr-versions.ts'
import { openSite } from '../support/site/site.ts'

/** The node's routes with all their attributes, as every router must receive them. */
const EXPECTED = ['198.51.100.1/32', '2001:db8:64::1/128'].map((prefix) => ({
  prefix,
  nextHop: prefix.includes(':') ? '2001:db8:2::11' : '192.0.2.11',
  asPath: [64513],
  med: 0,
  communities: ['64512:100'],
  largeCommunities: ['64512:1:100'],
}))

const skip = skipOf(await installedFrr())

test('BIRD and FRR accept the same routes of any pool, and reject one to a machine', {
  skip,
}, async () => {
  const topology = demoTopology()
  await using site = await openSite()
  const lab = await site.addLab(topology)
  for (const router of topology.routers) await lab.startRouter(router)
  const node = await lab.startNode('n1')
  const neighbors = ['192.0.2.1', '192.0.2.2', '2001:db8:2::1', '2001:db8:2::2']
  await node.vtysh(
    'configure terminal',
    ...['route-map SERVICE permit 10', 'set community 64512:100'],
    ...['set large-community 64512:1:100', 'exit', 'router bgp 64513'],
    ...[
      'no bgp ebgp-requires-policy',
      'no bgp network import-check',
      'no bgp default ipv4-unicast',
    ],
    ...neighbors.flatMap((address) => [
      ...[`neighbor ${address} remote-as 64512`, `neighbor ${address} password ferrule-demo`],
      ...[`neighbor ${address} bfd`, `neighbor ${address} timers connect 1`],
      `address-family ${address.includes(':') ? 'ipv6' : 'ipv4'} unicast`,
      ...[`neighbor ${address} activate`, 'exit-address-family'],
    ]),
    ...['address-family ipv4 unicast', 'network 198.51.100.1/32 route-map SERVICE'],
    ...['network 203.0.113.1/32 route-map SERVICE'],
    // The other node has this address, so the route would cut its sessions.
    ...['network 192.0.2.12/32 route-map SERVICE', 'exit-address-family'],
    ...['address-family ipv6 unicast', 'network 2001:db8:64::1/128 route-map SERVICE'],
  )
  for (const { spec, state } of await lab.routers()) {
    const what = `${spec.implementation} has all routes and BFD`
    const paths = await until(
      what,
      async () => {
        const sessions = await state.sessions()
        const found = await state.paths()
        const up = sessions.filter((one) => one.established && one.bfdUp)
        return up.length === 2 && found.length === 3 && found
      },
      { everyMs: 100 },
    )
    assert.deepEqual(
      // The node did not send these two fields; each router adds them itself.
      paths
        .map(({ best: _, localPref: __, ...path }) => path)
        .sort((a, b) => a.prefix.localeCompare(b.prefix)),
      [...EXPECTED, { ...EXPECTED[0], prefix: '203.0.113.1/32' }],
      spec.implementation,
    )
    const rejected = (await state.rejected()).map(({ prefix, nextHop }) => [prefix, nextHop])
    assert.deepEqual(rejected, [['192.0.2.12/32', '192.0.2.11']], spec.implementation)
  }
})
