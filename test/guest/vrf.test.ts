// BGP and BFD in one VRF. vrfs.test.ts has several, and their changes.
import { test } from 'node:test'
import { objectOf, servedObjects, VLAN_POOL } from './support/site.ts'
import { VrfSite } from './support/vrf-site.ts'

const ADDRESSES = ['10.100.0.129', 'fd00:100::101']

test('a router in a VRF gets the routes of both families, in a session with BFD', async () => {
  await using lab = await VrfSite.open()
  const advertisement = objectOf('BGPAdvertisement', 'all')
  lab.site.put('services', VLAN_POOL, advertisement, ...servedObjects('web', ...ADDRESSES))
  await lab.addVrf('red')
  await lab.startRouterOf('red')
  lab.putPeer('red')
  await lab.startSpeaker()
  await lab.isServed('red', ADDRESSES)
})
