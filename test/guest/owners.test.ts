// Drill: kernel.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { macOf } from '../../tools/lab/netns.ts'
import { objectOf, Site, servedObjects, VLAN_POOL, vlanLines } from './support/site.ts'

test('a speaker answers in the VLAN of the pool', async () => {
  await using site = await Site.open('n1')
  await site.addSwitch('lan', 'n1-eth0', 'client-eth0')
  await site.ip('client', 'link set eth0 up')
  await site.ip('n1', 'link set eth0 up', ...vlanLines('eth0', 100))
  const both = ['10.100.0.130', 'fd00:100::130']
  site.put('all', VLAN_POOL, objectOf('L2Advertisement', 'lan'), ...servedObjects('web', ...both))
  await site.startSpeaker('n1')
  const sender = { port: 'n1-eth0', vlan: 100, mac: macOf('n1', 'eth0') }
  assert.deepEqual(await site.wire.answers(both, 100), [[sender], [sender]])
})
