// Drill: frr. Two routers demand a longer hold time than the default: FRR, which says so after its OPEN, and one that sends no OPEN.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { peerText } from '../support/objects/many-services.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { defaultPeerText, shownNeighbor, warnsOf } from './support/default-peer.ts'
import { unnoticed } from './support/unnoticed.ts'
import { NEIGHBOR, openWholeNode } from './support/whole-node.ts'

const TOR = '198.51.100.1'
const TOR_CONFIG = `\
router bgp ${NEIGHBOR.asn}
 bgp minimum-holdtime 60
 neighbor 198.51.100.11 remote-as ${NEIGHBOR.nodeAsn}
exit
`
const BOTH =
  /router spec.holdTime: the router rejects.* warning: BGPPeer metallb-system\/tor .*holdTime: 180s/

for (const version of await frrVersions()) {
  test(`a router that rejects 30 s gets 180 s until the timers are edited, with ${version.name}`, {
    skip: skipOf(version),
  }, async () => {
    await using node = await openWholeNode(version, { habit: 'strict' })
    const netns = await node.site.net.addNetns('tor')
    await node.site.net.link(
      { netns: node.netns, ifname: 'eth1', addresses: ['198.51.100.11/24'] },
      { netns, ifname: 'eth0', addresses: [`${TOR}/24`] },
    )
    await node.site.startRouter(netns, TOR_CONFIG)
    await node.write('peer.yaml', defaultPeerText('router', NEIGHBOR.address))
    await node.write('tor.yaml', defaultPeerText('tor', TOR))
    const offers = (address: string, seconds: number) =>
      eventually(async () =>
        assert.partialDeepStrictEqual(await shownNeighbor(node, address), {
          bgpState: 'Established',
          bgpTimerConfiguredHoldTimeMsecs: seconds * 1000,
          connectionsEstablished: 1,
        }),
      )

    await node.start()
    await offers(TOR, 180)
    await warnsOf(node, BOTH)
    assert.match(await node.speaker.log(), /"name":"tor".*set holdTime: 180s/)

    await unnoticed(node, async () => {
      await node.speaker.kill('SIGTERM')
      await node.speaker.start()
    })
    await offers(NEIGHBOR.address, 180)
    await offers(TOR, 180)

    await node.write('peer.yaml', peerText(NEIGHBOR, { holdTime: '30s' }))
    await offers(NEIGHBOR.address, 30)
    await warnsOf(node, /message: \W*warning: BGPPeer metallb-system\/tor /)
  })
}
