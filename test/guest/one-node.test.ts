// A VRF, and the most common network of a node. They share a guest and a speaker, whose starts take most of the time.
// vrfs.test.ts and stacks.test.ts have the other networks, and their changes.
import { after, before, test } from 'node:test'
import { objectOf, servedObjects, vlanLines } from './support/site.ts'
import { bondLines, NO_REFRESHES, StackedNode, through } from './support/stacked-node.ts'
import { VrfSite } from './support/vrf-site.ts'

const ROUTED = ['198.51.100.1', '2001:db8::1']

let lab: VrfSite
before(async () => {
  lab = await VrfSite.open(['red'])
  await lab.addVrf('red')
  await lab.startSpeaker([NO_REFRESHES])
})
after(() => lab?.[Symbol.asyncDispose]())

test('a router in a VRF gets the routes of both families, in a session with BFD', async () => {
  lab.site.put(
    'routed',
    objectOf('IPAddressPool', 'routed', { addresses: ['198.51.100.0/24', '2001:db8::/120'] }),
    objectOf('BGPAdvertisement', 'routed', { ipAddressPools: ['routed'] }),
    ...servedObjects('routed', ...ROUTED),
  )
  await lab.startRouterOf('red')
  lab.putPeer('red')
  await lab.isServed('red', ROUTED)
})

test('a VLAN on a bond answers once with its tag, and announces again through the other port', async () => {
  const node = await StackedNode.on(lab.site)
  await node.ip(...bondLines('mode active-backup'), ...vlanLines('bond0', 100))
  await node.serve('bond0.100')
  await node.assertAnswers(through('eth0', 100), [0])
  await node.assertAnnouncesAfter(() => node.unplug('eth0'), through('eth1', 100))
  await node.assertAnswers(through('eth1', 100))
})
