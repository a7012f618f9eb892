// Peers with and without an address on one interface, each with BFD. FRR names every BFD session by an address,
// so the session of an unnumbered peer has to be found by its interface, and must not be that of another peer.

import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import pino from 'pino'
import { Observer } from '../../src/frr/sessions/observer.ts'
import { bfdOfPeer, peerSessions } from '../../src/frr/sessions/sessions.ts'
import { eventually } from '../support/harness/eventually.ts'
import { bfdProfile, node, peer, world } from '../support/objects/build.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { INSTALLED, openSite } from '../support/site/site.ts'
import { addPlannedNode, planOf } from './support/node.ts'

/** FRR 10.3 tries a session without an address again only after half a minute, and not always with success. */
const PATIENCE_MS = 420_000

/** The router has BFD for its unnumbered neighbors only. */
const ROUTER = `\
router bgp 64513
 bgp router-id 10.9.0.2
 no bgp ebgp-requires-policy
 neighbor 10.9.0.1 remote-as 64512
 neighbor eth0 interface remote-as external
 neighbor eth0 bfd
 neighbor eth0 timers connect 1
 neighbor eth1 interface remote-as external
 neighbor eth1 bfd
 neighbor eth1 timers connect 1
exit
`
const spec = { myASN: 64512, peerASN: 64513, bfdProfile: 'fast', connectTime: '1s' }
const WORLD = world([
  node('n1'),
  bfdProfile('fast'),
  peer('numbered', { ...spec, peerAddress: '10.9.0.2' }),
  peer('unnumbered', { ...spec, peerAddress: undefined, interface: 'eth0' }),
  peer('two-addresses', { ...spec, peerAddress: undefined, interface: 'eth1' }),
])

for (const version of await frrVersions()) {
  suite(`peers on one interface, with ${version.name}`, { skip: skipOf(version) }, () => {
    test('each peer has its own BFD session and counters', async () => {
      await using site = await openSite(version)
      const [netns, router] = [await site.net.addNetns('node'), await site.net.addNetns('router')]
      const link = (ifname: string, own: string, far: string) =>
        site.net.link(
          { netns, ifname, addresses: [own] },
          { netns: router, ifname, addresses: [far] },
        )
      await link('eth0', '10.9.0.1/24', '10.9.0.2/24')
      // FRR reaches an unnumbered neighbor by IPv4 where the network has only two addresses.
      await link('eth1', '10.9.1.0/31', '10.9.1.1/31')
      await site.startRouter(router, ROUTER, INSTALLED)
      const own = await addPlannedNode(site, netns)
      const plan = planOf(WORLD)
      await own.apply(plan)
      const log = pino({ level: 'silent' })
      const observer = site.use(new Observer({ runDir: own.frr.runDir, log }))
      observer.start()
      await eventually(() => {
        const sessions = peerSessions(plan.frr, observer.observed)
        assert.deepEqual(Object.fromEntries(sessions.map((one) => [one.name, one.bfd?.status])), {
          numbered: 'down',
          unnumbered: 'up',
          'two-addresses': 'up',
        })
      }, PATIENCE_MS)
      const { sessions, bfd } = await observer.counters()
      const hasBeenUp = ['10.9.0.2', 'eth0', 'eth1'].map((name) => {
        const counters = bfdOfPeer({ vrf: 'default', peer: name }, bfd, sessions)
        return counters && counters.ups > 0
      })
      assert.deepEqual(hasBeenUp, [false, true, true])
    })
  })
}
