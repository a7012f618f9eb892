// A node with FRR and a speaker, and one BIRD in each of its VRFs.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import type { Bird } from '../../../tools/lab/bird.ts'
import type { LabFrr } from '../../../tools/lab/frr.ts'
import { eventually } from '../../support/harness/eventually.ts'
import type { Component } from '../../support/site/component-process.ts'
import { imageFrr, installedFrr } from '../../support/site/frr-versions.ts'
import { frrFlagsOf } from '../../support/site/site.ts'
import { type GuestSite, objectOf, openGuestSite } from './site.ts'
import { PATIENCE } from './wire.ts'

/** Red and blue have the same IPv4 addresses. The cable of a VRF is `to-VRF`. */
const LINKS = {
  default: { ipv4: '10.0.0', ipv6: 'fd00::', table: 254 },
  red: { ipv4: '10.1.0', ipv6: 'fd00:1::', table: 11 },
  blue: { ipv4: '10.1.0', ipv6: 'fd00:2::', table: 12 },
  green: { ipv4: '10.3.0', ipv6: 'fd00:3::', table: 13 },
}
export type Vrf = keyof typeof LINKS

/** A busy guest must not end a session. */
const SLOW_BFD = { receiveInterval: 1000, transmitInterval: 1000, detectMultiplier: 15 }

export const soon = <T>(check: () => T | Promise<T>): Promise<T> =>
  eventually(check, PATIENCE.timeoutMs)

export interface RouterOptions {
  readonly neighbor: string
  /** Lines for the session, after the usual ones. */
  readonly session?: string
  readonly bfd?: string
  readonly protocols?: string
}

export class VrfSite implements AsyncDisposable {
  readonly site: GuestSite
  readonly frr: LabFrr
  speaker!: Component
  readonly #routers = new Map<string, Bird>()
  readonly #peers = new Map<string, object>()

  /** The node has the cable of each of these VRFs, but no VRF yet. */
  static async open(vrfs = Object.keys(LINKS) as Vrf[]): Promise<VrfSite> {
    const version = await (process.env.TEST_FRR === 'installed' ? installedFrr() : imageFrr())
    const site = await openGuestSite(['n1'], version)
    const netns = site.net.netns('n1')
    // As on a node of Kubernetes. Otherwise the speaker rightly warns after the first packet for a former address.
    await netns.sysctl({ 'ipv4/ip_forward': 1, 'ipv6/conf/all/forwarding': 1 })
    for (const vrf of vrfs) {
      const { ipv4, ipv6 } = LINKS[vrf]
      const far = await site.net.addNetns(vrf)
      await far.ip(
        `link add eth0 up type veth peer name to-${vrf} netns ${netns.id}`,
        `address add ${ipv4}.254/24 dev eth0`,
        `address add ${ipv6}254/64 dev eth0`,
      )
    }
    site.put('profile', objectOf('BFDProfile', 'slow', SLOW_BFD))
    return new VrfSite(site, await site.base.startFrr(netns))
  }

  private constructor(site: GuestSite, frr: LabFrr) {
    this.site = site
    this.frr = frr
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.site[Symbol.asyncDispose]()
  }

  async startSpeaker(flags: readonly string[] = []): Promise<void> {
    this.speaker = await this.site.startSpeaker('n1', flags)
  }

  ferrule(...args: readonly string[]): Promise<string> {
    return this.speaker.ferrule(...args, ...frrFlagsOf(this.frr))
  }

  /** Creates the VRF on the node, with its cable and addresses, in the order of docs/bgp.md#vrf. */
  async addVrf(vrf: Vrf): Promise<void> {
    const { ipv4, ipv6, table } = LINKS[vrf]
    const own = [`link add ${vrf} up type vrf table ${table}`, `link set to-${vrf} master ${vrf}`]
    await this.site.ip(
      'n1',
      `address flush dev to-${vrf} scope global`,
      ...(vrf === 'default' ? [] : own),
      `link set to-${vrf} up`,
    )
    const joined = new RegExp(`^to-${vrf} +up +${vrf}\\b`, 'm')
    await soon(async () =>
      assert.match(await this.frr.vtysh('show interface vrf all brief'), joined),
    )
    await this.site.ip(
      'n1',
      `address replace ${ipv4}.1/24 dev to-${vrf}`,
      `address replace ${ipv6}1/64 dev to-${vrf}`,
    )
  }

  /** Writes the BGPPeer with the name of the VRF. */
  putPeer(vrf: Vrf, more: object = {}): void {
    const spec = {
      myASN: 64512,
      peerASN: 64513,
      peerAddress: `${LINKS[vrf].ipv4}.254`,
      vrf,
      bfdProfile: 'slow',
      holdTime: '180s',
      dualStackAddressFamily: true,
      ...more,
    }
    this.#peers.set(vrf, objectOf('BGPPeer', vrf, spec))
    this.site.put('peers', ...this.#peers.values())
  }

  deletePeer(vrf: Vrf): void {
    this.#peers.delete(vrf)
    this.site.put('peers', ...this.#peers.values())
  }

  /** Starts or restarts the router of a VRF. */
  startRouterOf(vrf: Vrf, session = ''): Promise<void> {
    const neighbor = `${LINKS[vrf].ipv4}.1`
    // BFD then outlives a reset of BGP. FRR may take a new BFD session of the router only when the old one has expired.
    return this.startRouter(vrf, { neighbor, session, bfd: `neighbor ${neighbor} dev "eth0";` })
  }

  /** Starts or restarts BIRD in the namespace with this name. */
  async startRouter(name: string, options: RouterOptions): Promise<void> {
    const { neighbor, session = '', bfd = '', protocols = '' } = options
    const timers = '{ interval 1 s; multiplier 15; }'
    const config = `debug protocols { states }; router id 192.0.2.254;
      protocol device { scan time 1; }
      protocol direct { ipv4; ipv6; }
      protocol bfd { interface "*" ${timers}; multihop ${timers}; ${bfd} }
      ${protocols}
      protocol bgp n1 {
        local as 64513; neighbor ${neighbor} external; passive; bfd on; error wait time 1, 2; ${session}
        ipv4 { import all; export none; extended next hop; }; ipv6 { import all; export none; };
      }`
    await this.#routers.get(name)?.[Symbol.asyncDispose]()
    this.#routers.set(name, await this.site.base.startBird(this.site.net.netns(name), config))
  }

  router(name: string): Bird {
    return this.#routers.get(name)!
  }

  routerLog(name: string): string {
    return readFileSync(`${this.router(name).dir}/bird.log`, 'utf8')
  }

  /** How often the session came up at each of these routers. */
  starts(...names: readonly string[]): number[] {
    return names.map((name) => this.routerLog(name).split('n1: State changed to up').length - 1)
  }

  /** Waits until the router has exactly the routes to these addresses. */
  hasRoutes(name: string, addresses: readonly string[]): Promise<void> {
    return soon(async () => {
      const found = (await this.router(name).paths()).map(({ prefix }) => prefix.split('/')[0])
      assert.deepEqual(found.sort(), addresses.toSorted(), `the routes at ${name}`)
    })
  }

  /**
   * Also waits for BFD with the node's address. bgpd starts that BFD session when BGP comes up for the first time, and
   * the router may then end BGP once.
   */
  async isServed(name: string, addresses: readonly string[], vrf = name): Promise<void> {
    await soon(async () => {
      const all = await this.frr.show<Record<string, string>[]>('show bfd peers')
      const own = all.filter((session) => session.vrf === vrf)
      assert.ok(
        own.length > 0 && own.every(({ status, local }) => status === 'up' && local),
        JSON.stringify(own),
      )
      assert.match(await this.router(name).birdc('show bfd sessions'), / Up /)
      const [session] = await this.router(name).sessions()
      assert.ok(session?.established, `the session at ${name} is up`)
    })
    await this.hasRoutes(name, addresses)
  }
}
