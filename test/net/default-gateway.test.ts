// Drill: frr.
// A host without Kubernetes peers with its default gateway, which is link-local, with BFD. Both of its links have a router
// at the same address, so only the line with the interface tells FRR which one is meant. FRR 8 cannot open such a session, and the speaker says so.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { LabFrr } from '../../tools/lab/frr.ts'
import { objectText, poolText } from '../cluster/support/objects.ts'
import { eventually } from '../support/harness/eventually.ts'
import { frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { INSTALLED, openSite } from '../support/site/site.ts'
import { linkLocalOf } from './support/network.ts'

const PATIENCE_MS = 40_000

const PEER = {
  myASN: 64513,
  dynamicASN: 'external',
  bfdProfile: 'fast',
  fromNode: { peerAddress: { defaultGateway: { family: 'IPv6' } } },
}
const OBJECTS =
  poolText('all', '2001:db8:100::/120') +
  objectText('BGPAdvertisement', 'all', {}) +
  objectText('BFDProfile', 'fast', {}) +
  objectText('BGPPeer', 'gateway', PEER, 'v1beta2')

const serviceText = (name: string): string => `---
{apiVersion: v1, kind: Service, metadata: {name: ${name}}, spec: {type: LoadBalancer, clusterIPs: ["fd00::1"], ports: [{port: 80}]}}
---
{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: ${name}, labels: {kubernetes.io/service-name: ${name}}}, endpoints: [{addresses: ["fd00::2"]}]}
`

const routerConf = (node: string): string => `router bgp 64512
 bgp router-id 192.0.2.1
 no bgp ebgp-requires-policy
 no bgp default ipv4-unicast
 neighbor ${node} remote-as 64513
 neighbor ${node} interface eth0
 neighbor ${node} bfd
 neighbor ${node} passive
 address-family ipv6 unicast
  neighbor ${node} activate
 exit-address-family
exit
`

interface ShownSession {
  readonly bgpState: string
  readonly connectionsEstablished: number
  readonly addressFamilyInfo: { readonly ipv6Unicast: { readonly acceptedPrefixCounter: number } }
}

async function seenBy(router: LabFrr) {
  const [session] = Object.values(
    await router.show<Record<string, ShownSession>>('show bgp neighbors'),
  )
  const [bfd] = await router.show<{ status: string }[]>('show bfd peers')
  const routes = session!.addressFamilyInfo.ipv6Unicast.acceptedPrefixCounter
  return { routes, starts: session!.connectionsEstablished, hasBfd: bfd?.status === 'up' }
}

for (const version of await frrVersions()) {
  test(`a link-local default gateway with BFD, with ${version.name}`, {
    skip: skipOf(version),
  }, async () => {
    await using site = await openSite(version)
    const netns = await site.net.addNetns('node')
    await netns.addAddresses('lo', ['192.0.2.11/32'])
    const addRouter = async (ifname: string) => {
      const far = await site.net.addNetns(`router-${ifname}`)
      await site.net.link({ netns, ifname }, { netns: far, ifname: 'eth0' })
      await far.ip('address flush dev eth0', 'address add fe80::1/64 dev eth0 nodad')
      const config = routerConf(await linkLocalOf(netns, ifname))
      return await site.startRouter(far, config, INSTALLED)
    }
    const [first, second] = [await addRouter('eth0'), await addRouter('eth1')]
    const { frr, speaker } = await site.addNode(netns, { command: 'standalone', node: 'n1' })
    await site.write('objects.yaml', OBJECTS + serviceText('web'))
    /** Returns the number of the session at the router. It may end the first one, when bgpd binds BFD to the link. */
    const isServed = (router: LabFrr, link: string, routes: number) =>
      eventually(async () => {
        const own = await frr.show('show bfd peers')
        assert.partialDeepStrictEqual(own, [{ interface: link, status: 'up' }])
        const { starts, ...seen } = await seenBy(router)
        assert.deepEqual(seen, { routes, hasBfd: true })
        return starts
      }, PATIENCE_MS)

    await netns.ip('route add default via fe80::1 dev eth0')
    await speaker.start()
    if (frr.version.startsWith('8.')) {
      const cause = /FRR 8 opens no session with a link-local address/
      return await eventually(async () => assert.match(await speaker.log(), cause), PATIENCE_MS)
    }
    const starts = await isServed(first, 'eth0', 1)

    // The second route shows that the new process has planned.
    await speaker.kill('SIGTERM')
    await netns.ip('route del default via fe80::1 dev eth0')
    await site.write('shop.yaml', serviceText('shop'))
    await speaker.start()
    assert.equal(
      await isServed(first, 'eth0', 2),
      starts,
      'a restart without the route keeps the session',
    )

    await netns.ip('route add default via fe80::1 dev eth1')
    const moved = await isServed(second, 'eth1', 2)
    assert.equal((await seenBy(first)).routes, 0)

    await frr.kill('bgpd', 'SIGKILL')
    await frr.start('bgpd')
    await eventually(
      async () => assert.ok((await isServed(second, 'eth1', 2)) > moved),
      PATIENCE_MS,
    )
  })
}
