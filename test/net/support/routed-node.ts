// A node with FRR, a controller and a speaker that read a folder, and an FRR as its router on the same LAN. For tests of
// sessions that need a password, BFD or both IP families, which the receiver of `whole-node.ts` does not have.

import assert from 'node:assert/strict'
import { serviceText } from '../../support/objects/many-services.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { buildSite } from '../../support/site/site.ts'
import { openRejectingProxy } from './rejecting-proxy.ts'

interface RouterSession {
  readonly state: string
  readonly connectionsEstablished: number
}

export type RoutedNode = Awaited<ReturnType<typeof openRoutedNode>>

/**
 * `session` are more lines of the router about each neighbor, such as `password one`. The node's FRR rejects the lines that
 * match `rejected`.
 */
export const openRoutedNode = (
  version: FrrVersion,
  session: readonly string[] = [],
  rejected?: Pick<RegExp, 'test'>,
) =>
  buildSite(version, async (site) => {
    const on = (last: number) => [`192.0.2.${last}/24`, `2001:db8:2::${last}/64`]
    const far = await site.addMachine('router', on(1), { forwarding: true })
    const netns = await site.addMachine('n1', on(11))
    const router = await site.startRouter(far, routerConf(session))
    const frr = await site.startFrr(netns)
    const runDir = rejected ? site.folder.path('proxy') : frr.runDir
    if (rejected) {
      const isRejected = (line: string) => rejected.test(line)
      site.use(await openRejectingProxy({ runDir, frrRunDir: frr.runDir, isRejected }))
    }
    const controller = site.addController(netns)
    const speaker = site.addSpeaker(netns, { frr: { runDir, configDir: frr.configDir } })
    return {
      netns,
      frr,
      router,
      controller,
      speaker,
      write: site.write,

      async start(): Promise<void> {
        await controller.start()
        await speaker.start()
      },

      /** Prefix → next hops, as the router has them. */
      async routes(family: 4 | 6 = 4): Promise<Record<string, string[]>> {
        const { routes = {} } = await router.show<RouterTable>(`show bgp ipv${family} unicast`)
        const hops = Object.entries(routes).map(([prefix, paths]) => [
          prefix,
          paths.flatMap(({ nexthops }) => nexthops.map(({ ip }) => ip)).sort(),
        ])
        return Object.fromEntries(hops)
      },

      /** The sessions of the router by the node's address. */
      async sessions(): Promise<Record<string, RouterSession>> {
        const families = await router.show<RouterSummary>('show bgp summary')
        const peers = Object.values(families).map((one) => one.peers ?? {})
        return Object.assign({}, ...peers)
      },
    }
  })

interface Neighbor {
  readonly bgpState: string
  readonly updateSource?: string
}

/** Asserts that the node's IPv4 session is up with this configured source address, and has exactly one BFD session. */
export async function hasBfd({ frr }: RoutedNode, source?: string): Promise<void> {
  const neighbors = await frr.show<Record<string, Neighbor>>('show bgp neighbors')
  const { bgpState, updateSource } = neighbors['192.0.2.1']!
  const bfd = await frr.show<{ status: string }[]>('show bfd peers')
  const states = [bgpState, updateSource, ...bfd.map(({ status }) => status)]
  assert.deepEqual(states, ['Established', source, 'up'])
}

/** A Service with both IP families. */
export const dualServiceText = (name: string): string =>
  serviceText(name, 'n1')
    .replace('clusterIPs: [10.96.0.1]', 'clusterIPs: [10.96.0.1, "fd00::1"]')
    .replace('ipFamilies: [IPv4]', 'ipFamilies: [IPv4, IPv6]')
    .replace('SingleStack', 'RequireDualStack')

interface RouterTable {
  readonly routes?: Readonly<
    Record<string, readonly { readonly nexthops: readonly { readonly ip: string }[] }[]>
  >
}
type RouterSummary = Record<string, { readonly peers?: Record<string, RouterSession> }>

/** Accepts the node at its first address, and at another one that it may get later. */
const routerConf = (session: readonly string[]): string => `bfd
 profile node
  receive-interval 300
  transmit-interval 300
 exit
exit
router bgp 64512
 bgp router-id 192.0.2.1
 no bgp ebgp-requires-policy
 no bgp default ipv4-unicast
 neighbor NODE peer-group
 neighbor NODE remote-as 64513
 neighbor NODE passive
${session.map((line) => ` neighbor NODE ${line}\n`).join('')}${[
  '192.0.2.11',
  '192.0.2.21',
  '2001:db8:2::11',
]
  .map((address) => ` neighbor ${address} peer-group NODE\n`)
  .join('')} address-family ipv4 unicast
  neighbor NODE activate
 exit-address-family
 address-family ipv6 unicast
  neighbor NODE activate
 exit-address-family
exit
`
