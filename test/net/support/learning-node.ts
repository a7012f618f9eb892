// A node that learns routes: FRR, a speaker that reads a folder, and BIRD as its router. The default route leads to another
// machine. Shows the routes in the kernel, and every one that the kernel lost meanwhile.
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { prefix } from '../../../src/net/prefix.ts'
import { type Bird, startBird } from '../../../tools/lab/bird.ts'
import { type LabFrr, startFrr } from '../../../tools/lab/frr.ts'
import { type Netns, openNet, uniquePrefix } from '../../../tools/lab/netns.ts'
import { endProcess, startDetached } from '../../../tools/lab/process.ts'
import { Component } from '../../support/site/component-process.ts'
import { assertThere, type FrrVersion } from '../../support/site/frr-versions.ts'

interface Parts {
  readonly stack: AsyncDisposableStack
  readonly dir: string
  readonly netns: Netns
  readonly frr: LabFrr
  readonly bird: Bird
  readonly speaker: Component
}

export interface LearningNodeOptions {
  /** Routes that BIRD announces. */
  readonly announced: readonly string[]
  /** Flags of the speaker. */
  readonly flags?: readonly string[]
}

export class LearningNode implements AsyncDisposable {
  readonly netns: Netns
  readonly frr: LabFrr
  readonly speaker: Component
  readonly #parts: Parts

  static async open(version: FrrVersion, options: LearningNodeOptions): Promise<LearningNode> {
    assertThere(version)
    const { announced, flags = [] } = options
    await using stack = new AsyncDisposableStack()
    const dir = await mkdtemp(join(tmpdir(), 'ferrule-learning-'))
    stack.defer(() => rm(dir, { recursive: true, force: true }))
    await mkdir(join(dir, 'objects'))
    const net = stack.use(await openNet(uniquePrefix('learn')))
    const netns = await net.addNetns('node')
    const router = await net.addNetns('router')
    const uplink = await net.addNetns('uplink')
    const on = (link: number, last: number) => ({
      ifname: `eth${link}`,
      addresses: [`10.9.${link}.${last}/24`, `2001:db8:0:${link}::${last}/64`],
    })
    await net.link({ netns, ...on(0, 11) }, { netns: router, ...on(0, 1) })
    await net.link({ netns, ...on(1, 11) }, { netns: uplink, ...on(1, 1) })
    // As DHCP and router advertisements set them.
    await netns.ip(
      'route add default via 10.9.1.1 metric 100',
      'route add default via 2001:db8:0:1::1 metric 1024',
    )
    const config = birdConfig(announced)
    const bird = stack.use(await startBird({ netns: router, dir: join(dir, 'bird'), config }))
    const { root } = version
    const frr = stack.use(await startFrr({ netns, dir: join(dir, 'frr'), ...(root && { root }) }))
    const paths = ['--frr-run-dir', frr.runDir, '--frr-config-dir', frr.configDir]
    const objects = ['--objects', join(dir, 'objects'), '--node-name', 'n1']
    const args = ['speaker', ...objects, ...paths, '--port', '0', ...flags]
    const speaker = new Component({ netns, dir, name: 'speaker', args })
    stack.defer(() => speaker.end())
    const monitor = ['ip', '-ts', '-o', 'monitor', 'route']
    const pid = await startDetached(join(dir, 'routes.log'), netns.command(monitor))
    stack.defer(() => endProcess(pid))
    return new LearningNode({ dir, netns, frr, bird, speaker, stack: stack.move() })
  }

  private constructor(parts: Parts) {
    this.netns = parts.netns
    this.frr = parts.frr
    this.speaker = parts.speaker
    this.#parts = parts
  }

  /** Replaces the file as a whole. */
  async write(file: string, text: string): Promise<void> {
    const dir = join(this.#parts.dir, 'objects')
    await writeFile(join(dir, `.${file}`), text)
    await rename(join(dir, `.${file}`), join(dir, file))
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
    const text = await readFile(join(this.#parts.dir, 'routes.log'), 'utf8')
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
    const log = await readFile(join(this.#parts.bird.dir, 'bird.log'), 'utf8')
    return log.match(/node: BGP session established/g)?.length ?? 0
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#parts.stack.disposeAsync()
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
