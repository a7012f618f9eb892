// Two routers demand a longer hold time than the default: FRR, which says so after its OPEN, and one that sends no OPEN.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startFrr } from '../../tools/lab/frr.ts'
import { openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { peerText } from '../support/objects/many-services.ts'
import { assertThere, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { defaultPeerText, shownNeighbor, warnsOf } from './support/default-peer.ts'
import { unnoticed } from './support/unnoticed.ts'
import { NEIGHBOR, WholeNode } from './support/whole-node.ts'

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
    assertThere(version)
    const { root } = version
    using files = temporaryFolder()
    await using net = await openNet(uniquePrefix('hold'))
    const place = { net, name: 'n1', dir: files.dir, root }
    await using node = await WholeNode.open({ ...place, habit: 'strict' })
    const netns = await net.addNetns('tor')
    await net.link(
      { netns: node.netns, ifname: 'eth1', addresses: ['198.51.100.11/24'] },
      { netns, ifname: 'eth0', addresses: [`${TOR}/24`] },
    )
    const tor = { netns, dir: files.path('tor'), config: TOR_CONFIG, listen: true }
    await using _ = await startFrr({ ...tor, ...(root && { root }) })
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
