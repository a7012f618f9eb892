// A node and a router that watch each other by BFD. Kubernetes objects configure the node's FRR. The router
// is either FRR on the same LAN, or BIRD behind two forwarding machines, each with the configuration an
// engineer would write. The LAN can be cut without either side losing its carrier.

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { LabFrr } from '../../../tools/lab/frr.ts'
import { type Lan, macOf, type Net, type Netns } from '../../../tools/lab/netns.ts'
import { worldOfFiles } from '../../support/objects/world-of-files.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { buildSite, type Site } from '../../support/site/site.ts'
import { addPlannedNode, type Node, planOf } from './node.ts'

export const NODE = '192.0.2.11'
const ROUTER = '192.0.2.1'
/** Behind two machines that forward. */
const FAR_ROUTER = '198.51.100.1'

/** Fields of a BFDProfile. */
export type Profile = Readonly<Record<string, unknown>>

interface BfdPeer {
  readonly status: string
  readonly multihop: boolean
  readonly 'passive-mode'?: boolean
  readonly 'minimum-ttl'?: number
  readonly diagnostic?: string
}

interface BfdCounters {
  readonly 'control-packet-output': number
  readonly 'echo-packet-input': number
  readonly 'echo-packet-output': number
}

interface Neighbor {
  readonly bgpState: string
  /** FRR's text for the last NOTIFICATION that either side sent. */
  readonly lastNotificationReason?: string
  readonly lastResetDueTo?: string
  readonly bgpTimerUpMsec?: number
  /** The BFD status that bgpd knows. bgpd reacts to "Down" only after it has seen "Up". */
  readonly peerBfdInfo?: { readonly status: string }
}

interface Parts {
  readonly node: Node
  /** Absent for BIRD: no test asks it anything. */
  readonly router?: LabFrr
  readonly multihop: boolean
  readonly lan: Lan
  readonly routerNetns: Netns
  readonly objectsDir: string
}

export const openBfdSite = (version: FrrVersion, { multihop = false } = {}) =>
  buildSite(version, async (site) => {
    const netns = await site.net.addNetns('n1')
    // The router's kernel returns echo packets by forwarding them.
    const routerNetns = await site.net.addNetns('r1', { forwarding: true })
    await (multihop ? farApart : sideBySide)(site, netns, routerNetns)
    const node = await addPlannedNode(site, netns)
    if (multihop) await site.startBird(routerNetns, BIRD)
    const router = multihop ? undefined : await site.startRouter(routerNetns, FRR)
    const { objectsDir } = site
    return new BfdSite({ node, router, multihop, lan: await site.lan(), routerNetns, objectsDir })
  })

export class BfdSite {
  readonly node: Node
  readonly #parts: Parts

  constructor(parts: Parts) {
    this.node = parts.node
    this.#parts = parts
  }

  get neighbor(): string {
    return this.#parts.multihop ? FAR_ROUTER : ROUTER
  }

  /** Applies the objects to the node, and adds these lines to the BFD profile of an FRR router. */
  async apply(profile: Profile, lines: readonly string[] = []): Promise<void> {
    const { router, objectsDir } = this.#parts
    if (lines.length > 0) {
      await router!.vtysh('configure terminal', 'bfd', 'profile peer', ...lines)
    }
    await writeFile(join(objectsDir, 'objects.yaml'), this.#objects(profile))
    await this.node.apply(planOf(worldOfFiles(objectsDir)))
  }

  /** Drops all packets. Neither side loses its carrier. */
  cut = () => this.#parts.lan.cut(this.#parts.routerNetns)
  heal = () => this.#parts.lan.heal(this.#parts.routerNetns)

  bfd(): Promise<BfdPeer | undefined> {
    return bfdPeer(this.node.frr, this.neighbor)
  }

  /** The same session as an FRR router sees it. */
  async routerBfd(): Promise<BfdPeer | undefined> {
    const { router } = this.#parts
    return router && (await bfdPeer(router, NODE))
  }

  /**
   * True when the session has been up for 2 s. During the first second FRR 10.3 does not react to BFD, and
   * the session would wait for the hold timer.
   */
  async isWatched(): Promise<boolean> {
    const { bgpState, bgpTimerUpMsec = 0, peerBfdInfo } = (await this.bgp()) ?? {}
    return bgpState === 'Established' && bgpTimerUpMsec >= 2000 && peerBfdInfo?.status === 'Up'
  }

  async counters(): Promise<BfdCounters | undefined> {
    const peers =
      await this.node.frr.show<(BfdCounters & { peer: string })[]>('show bfd peers counters')
    return peers.find(({ peer }) => peer === this.neighbor)
  }

  async bgp(): Promise<Neighbor | undefined> {
    const all = await this.node.frr.show<Record<string, Neighbor>>('show bgp neighbors')
    return all[this.neighbor]
  }

  #objects(profile: Profile): string {
    const { multihop } = this.#parts
    const spec = {
      myASN: 64513,
      peerASN: 64512,
      peerAddress: this.neighbor,
      bfdProfile: 'watch',
      // These timers are so long that only BFD can end a session within a test.
      holdTime: '90s',
      keepaliveTime: '30s',
      connectTime: '1s',
      ebgpMultiHop: multihop,
    }
    const object = (apiVersion: string, kind: string, name: string, body: unknown) =>
      JSON.stringify({ apiVersion, kind, metadata: { name }, spec: body })
    return [
      object('metallb.io/v1beta1', 'BFDProfile', 'watch', profile),
      object('metallb.io/v1beta2', 'BGPPeer', 'router', spec),
    ].join('\n---\n')
  }
}

async function bfdPeer(frr: LabFrr, address: string): Promise<BfdPeer | undefined> {
  const peers = await frr.show<(BfdPeer & { peer: string })[]>('show bfd peers')
  return peers.find(({ peer }) => peer === address)
}

async function sideBySide(site: Site, node: Netns, router: Netns): Promise<void> {
  await site.attach(node, [`${NODE}/24`])
  await site.attach(router, [`${ROUTER}/24`])
  // While the LAN is cut, the kernels would ask for each other's MAC address, and send what waited for it afterwards.
  const known = (address: string, of: Netns) =>
    `neighbor replace ${address} lladdr ${macOf(of.name, 'eth0')} dev eth0 nud permanent`
  await node.ip(known(ROUTER, router))
  await router.ip(known(NODE, node))
}

/** Two machines forward, so a packet sent with TTL 255 arrives with TTL 253. */
async function farApart(site: Site, node: Netns, router: Netns): Promise<void> {
  const { net } = site
  const [near, far] = [await forwarder(net, 'h1'), await forwarder(net, 'h2')]
  const end = (netns: Netns, ifname: string, address: string) => ({
    netns,
    ifname,
    addresses: [address],
  })
  await net.link(end(node, 'eth0', `${NODE}/24`), end(near, 'eth0', '192.0.2.2/24'))
  await net.link(end(near, 'eth1', '203.0.113.1/24'), end(far, 'eth0', '203.0.113.2/24'))
  await site.attach(far, ['198.51.100.2/24'], { ifname: 'eth1' })
  await site.attach(router, [`${FAR_ROUTER}/24`], { gateways: ['198.51.100.2'] })
  await node.addRoute('default', '192.0.2.2')
  await near.addRoute('198.51.100.0/24', '203.0.113.2')
  await far.addRoute('192.0.2.0/24', '203.0.113.1')
}

const forwarder = (net: Net, name: string) => net.addNetns(name, { forwarding: true })

const FRR = `router bgp 64512
 no bgp ebgp-requires-policy
 neighbor ${NODE} remote-as 64513
 neighbor ${NODE} timers 30 90
 neighbor ${NODE} timers connect 1
 neighbor ${NODE} bfd
 neighbor ${NODE} bfd profile peer
exit
bfd
 profile peer
 exit
exit
`

const BIRD = `router id ${FAR_ROUTER};
protocol device {}
protocol kernel { learn; ipv4 { import all; export none; }; }
protocol bfd { multihop { interval 100 ms; multiplier 3; }; }
protocol bgp node {
  local ${FAR_ROUTER} as 64512;
  neighbor ${NODE} as 64513;
  multihop;
  bfd on;
  connect delay time 1;
  connect retry time 1;
  error wait time 1, 2;
  ipv4 { import all; export none; };
}
`
