// A node with sessions of every kind to one router, for tests of the metrics. The speaker runs in the test's process.

import pino from 'pino'
import {
  bfdProfile,
  bgpAd,
  build,
  node,
  peer,
  pool,
  service,
  slice,
  world,
} from '../../support/objects/build.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { buildSite } from '../../support/site/site.ts'
import { addSpeakerOverFrr } from './frr-node.ts'

export const IPV4 = '192.0.2.1'
export const IPV6 = '2001:db8::1'
export const UNNUMBERED = 'eth1'
export const ABSENT = '192.0.2.99'
export const PEERS = [IPV4, IPV6, UNNUMBERED]

const OBJECTS = [
  ...[pool('p', ['198.51.100.0/24', '2001:db8:1::/120']), bgpAd('all'), node('n1')],
  bfdProfile('fast', { receiveInterval: 100, transmitInterval: 100, detectMultiplier: 3 }),
  peer('v4', { peerAddress: IPV4, bfdProfile: 'fast', connectTime: '1s' }),
  peer('v6', { peerAddress: IPV6, connectTime: '1s' }),
  peer('unnumbered', { interface: UNNUMBERED, bfdProfile: 'fast', connectTime: '1s' }),
  peer('absent', { peerAddress: ABSENT, bfdProfile: 'fast' }),
  // The router sends two prefixes.
  build('FRRConfiguration', 'learns-one', {
    spec: {
      bgp: {
        routers: [
          {
            asn: 64500,
            neighbors: [
              {
                address: IPV4,
                asn: 64501,
                toReceive: { allowed: { prefixes: [{ prefix: '203.0.113.0/24' }] } },
              },
            ],
          },
        ],
      },
    },
  }),
  ...['web', 'api'].flatMap((name, at) => [
    service(name, { clusterIP: '10.96.0.1' }, { ips: [`198.51.100.${at + 1}`] }),
    slice(name, [{ nodeName: 'n1', addresses: ['10.1.0.1'] }]),
  ]),
]

const ROUTER = `
router bgp 64501
 bgp router-id ${IPV4}
 no bgp ebgp-requires-policy
 no bgp default ipv4-unicast
 no bgp network import-check
 neighbor 192.0.2.11 remote-as 64500
 neighbor 192.0.2.11 timers connect 1
 neighbor 192.0.2.11 bfd
 neighbor 2001:db8::11 remote-as 64500
 neighbor 2001:db8::11 timers connect 1
 neighbor ${UNNUMBERED} interface remote-as 64500
 neighbor ${UNNUMBERED} timers connect 1
 neighbor ${UNNUMBERED} bfd
 address-family ipv4 unicast
  network 203.0.113.0/24
  network 203.0.113.64/26
  neighbor 192.0.2.11 activate
  neighbor ${UNNUMBERED} activate
 exit-address-family
 address-family ipv6 unicast
  neighbor 2001:db8::11 activate
 exit-address-family
exit
`

export type MeteredNode = Awaited<ReturnType<typeof openMeteredNode>>

export const openMeteredNode = (version: FrrVersion) =>
  buildSite(version, async (site) => {
    const own = await site.addMachine('node', ['192.0.2.11/24', '2001:db8::11/64'])
    const router = await site.addMachine('router', [`${IPV4}/24`, `${IPV6}/64`])
    await site.net.link({ netns: own, ifname: UNNUMBERED }, { netns: router, ifname: UNNUMBERED })
    await site.startRouter(router, ROUTER)
    const frr = await site.startFrr(own)
    const log = pino({ level: 'silent' })
    const { component, metrics } = await addSpeakerOverFrr(site, { frr, log })
    // A new world each time: for the same one, the speaker asks FRR only when its check is due.
    const pass = () => component.pass(world(OBJECTS))
    // The observer sees changes of sessions without further passes.
    await pass()
    const lan = await site.lan()
    return {
      frr,
      metrics,
      pass,
      /** Drops all packets to the router. The carrier stays up, so both sides have to notice by themselves. */
      cut: () => lan.cut(router),
      heal: () => lan.heal(router),

      /** The value of each series, by its text, such as `metallb_bgp_session_up{peer="…",vrf="default"}`. */
      async scrape(): Promise<ReadonlyMap<string, number>> {
        const lines = (await metrics.text()).split('\n').filter((line) => /^\w/.test(line))
        return new Map(
          lines.map((line) => {
            const at = line.lastIndexOf(' ')
            return [line.slice(0, at), Number(line.slice(at + 1))]
          }),
        )
      },
    }
  })
