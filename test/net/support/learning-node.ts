// A node that learns routes: FRR, a speaker that reads a folder, and BIRD as its router. The default route leads to another
// machine. Shows the routes in the kernel, and every one that the kernel lost meanwhile.

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { prefix } from '../../../src/net/prefix.ts'
import type { Bird } from '../../../tools/lab/bird.ts'
import type { LabFrr } from '../../../tools/lab/frr.ts'
import type { Netns } from '../../../tools/lab/netns.ts'
import type { Component } from '../../support/site/component-process.ts'
import type { FrrVersion } from '../../support/site/frr-versions.ts'
import { buildSite, type Site, type SiteNode } from '../../support/site/site.ts'

export interface LearningNodeOptions {
  /** Routes that BIRD announces. */
  readonly announced: readonly string[]
  /** Flags of the speaker. */
  readonly flags?: readonly string[]
}

export const openLearningNode = (version: FrrVersion, options: LearningNodeOptions) =>
  buildSite(version, async (site) => {
    const on = (link: number, last: number) => [
      `10.9.${link}.${last}/24`,
      `2001:db8:0:${link}::${last}/64`,
    ]
    const { netns, router } = await site.addPair({ node: on(0, 11), router: on(0, 1) })
    await site.net.link(
      { netns, ifname: 'eth1', addresses: on(1, 11) },
      { netns: await site.net.addNetns('uplink'), ifname: 'eth1', addresses: on(1, 1) },
    )
    // As DHCP and router advertisements set them.
    await netns.ip(
      'route add default via 10.9.1.1 metric 100',
      'route add default via 2001:db8:0:1::1 metric 1024',
    )
    const bird = await site.startBird(router, birdConfig(options.announced))
    const node = await site.addNode(netns, { flags: ['--port', '0', ...(options.flags ?? [])] })
    const monitor = await site.startProgram(netns, 'routes', [
      'ip',
      '-ts',
      '-o',
      'monitor',
      'route',
    ])
    return new LearningNode(site, node, bird, monitor)
  })

export class LearningNode {
  readonly netns: Netns
  readonly frr: LabFrr
  readonly speaker: Component
  readonly write: Site['write']
  readonly #bird: Bird
  readonly #monitor: Component

  constructor({ write }: Site, { netns, frr, speaker }: SiteNode, bird: Bird, monitor: Component) {
    this.netns = netns
    this.frr = frr
    this.speaker = speaker
    this.write = write
    this.#bird = bird
    this.#monitor = monitor
  }

  /** Prefixes that the kernel has from BGP, sorted. */
  async learned(): Promise<string[]> {
    const found: string[] = []
    for (const [family, whole] of [
      ['-4', '0.0.0.0/0'],
      ['-6', '::/0'],
    ] as const) {
      const text = await this.netns.exec(['ip', family, '-j', 'route', 'show', 'proto', 'bgp'])
      const routes = JSON.parse(text || '[]') as { dst: string }[]
      found.push(...routes.map(({ dst }) => (dst === 'default' ? whole : withLength(dst))))
    }
    return found.sort()
  }

  /** The route that a packet to this address takes. */
  async wayTo(address: string): Promise<string> {
    const text = await this.netns.exec(['ip', '-o', 'route', 'get', address])
    return /(?:via \S+ )?dev \S+/.exec(text)?.[0] ?? text
  }

  /** The longest time in ms for which the kernel had no route to this prefix, after `since`. */
  async longestGap(dst: string, since: number): Promise<number> {
    const changes = (await this.#changes()).filter((one) => one.dst === dst)
    const gaps = changes.map(({ at, isLoss }, index) =>
      isLoss && at > since ? (changes[index + 1]?.at ?? Date.now()) - at : 0,
    )
    return Math.max(0, ...gaps)
  }

  async #changes() {
    const text = await this.#monitor.log()
    const lines = text.matchAll(/^\[(\S+)\] (Deleted )?(\S+) .*proto bgp/gm)
    return [...lines].map(([, time = '', deleted, dst]) => {
      return { at: Date.parse(time), isLoss: deleted !== undefined, dst }
    })
  }

  /** True when the router has sent all its routes of both families since the session came up. */
  async hasHeardAll(): Promise<boolean> {
    interface Neighbors {
      [name: string]: { gracefulRestartInfo?: { endOfRibRecv?: Record<string, boolean> } }
    }
    const neighbors = await this.frr.show<Neighbors>('show bgp neighbors')
    const ended = neighbors['10.9.0.1']?.gracefulRestartInfo?.endOfRibRecv ?? {}
    return ended.ipv4Unicast === true && ended.ipv6Unicast === true
  }

  /**
   * True when the running bgpd has given zebra this many routes of each family. Until then the kernel may have
   * those of an earlier bgpd. zebra never drops one that it got in the second of the restart.
   */
  async hasSentToZebra(count: number): Promise<boolean> {
    const clients = await this.frr.vtysh('show zebra client')
    const [, ipv4, ipv6] = /^Client: bgp$.*?^IPv4 +(\d+).*?^IPv6 +(\d+)/ms.exec(clients) ?? []
    return Number(ipv4) >= count && Number(ipv6) >= count
  }

  /** How often BIRD saw the session come up. */
  async sessions(): Promise<number> {
    const log = await readFile(join(this.#bird.dir, 'bird.log'), 'utf8')
    return log.match(/node: BGP session established/g)?.length ?? 0
  }
}

const withLength = (dst: string): string =>
  dst.includes('/') ? dst : `${dst}/${dst.includes(':') ? 128 : 32}`

const birdConfig = (announced: readonly string[]): string => {
  const routes = (family: number) =>
    announced
      .filter((text) => prefix(text).family === family)
      .map((text) => `route ${text} blackhole;`)
      .join(' ')
  return `router id 10.9.0.1;
debug protocols { states, events };
protocol device {}
protocol bfd {}
protocol static { ipv4; ${routes(4)} }
protocol static { ipv6; ${routes(6)} }
protocol bgp node {
  local 10.9.0.1 as 64513;
  neighbor 10.9.0.11 as 64512;
  passive on;
  bfd on;
  ipv4 { import all; export where source = RTS_STATIC; };
  ipv6 { import all; export where source = RTS_STATIC; next hop address 2001:db8:0:0::1; };
}
`
}
