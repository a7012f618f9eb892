// Drill: frr.
// A session should carry both IP families, and the node has no IPv6 at first.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { advertisementText, poolText, serviceText } from '../support/objects/many-services.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { openRoutedNode } from './support/routed-node.ts'

const PEER = `apiVersion: metallb.io/v1beta2
kind: BGPPeer
metadata: { name: router }
spec: { myASN: 64513, peerASN: 64512, peerAddress: 192.0.2.1, dualStackAddressFamily: true }
`

for (const version of await frrVersions()) {
  test(`a node without IPv6 announces its IPv4 routes, with ${version.name}`, {
    skip: skipOf(version),
  }, async () => {
    await using node = await openRoutedNode(version)
    const disableIpv6 = (value: number) =>
      node.netns.exec(['sysctl', `net.ipv6.conf.eth0.disable_ipv6=${value}`])
    const hasRoute = async () => assert.equal(Object.keys(await node.routes()).length, 1)
    const carriesIpv6 = async () =>
      (await node.frr.vtysh('show running-config')).includes('address-family ipv6')
    const starts = async () => (await node.sessions())['192.0.2.11']?.connectionsEstablished
    await disableIpv6(1)
    await node.write('pool.yaml', poolText())
    await node.write('advertisement.yaml', advertisementText('64513:1'))
    await node.write('peer.yaml', PEER)
    await node.write('web.yaml', serviceText('web', 'n1'))
    await node.start()
    await eventually(hasRoute)
    // FRR 8 takes such a session, so it stays as it is.
    assert.equal(await carriesIpv6(), node.frr.version.startsWith('8.'))

    const before = await starts()
    await node.speaker.kill('SIGTERM')
    await node.write('shop.yaml', serviceText('shop', 'n1'))
    await node.speaker.start()
    await eventually(async () => assert.equal(Object.keys(await node.routes()).length, 2))
    assert.equal(await starts(), before, 'a new speaker keeps the session')

    await node.write('shop.yaml')
    await disableIpv6(0)
    await eventually(async () => assert.ok(await carriesIpv6()))
    await eventually(hasRoute)
  })
}
