// One node with two cables to a switch and a running speaker. Tests build VLANs, bonds and bridges on the cables.

import assert from 'node:assert/strict'
import { ROUNDS } from '../../../src/l2/announce/link-queue.ts'
import { macOf } from '../../../tools/lab/netns.ts'
import { until } from '../../../tools/lab/until.ts'
import type { ComponentOptions } from '../../support/site/component-process.ts'
import { type GuestSite, objectOf, openGuestSite, servedObjects, VLAN_POOL } from './site.ts'
import { PATIENCE, type Sender } from './wire.ts'

/** Without refreshes, each announcement belongs to a burst. */
export const NO_REFRESHES = '--gratuitous-arp-interval=86400'

export class StackedNode implements AsyncDisposable {
  readonly site: GuestSite
  /** The two addresses of the latest Service. */
  addresses: readonly string[] = []
  #services = 0

  static open(...flags: readonly string[]): Promise<StackedNode> {
    return StackedNode.openWith({}, ...flags)
  }

  static async openWith(
    options: Pick<ComponentOptions, 'program'>,
    ...flags: readonly string[]
  ): Promise<StackedNode> {
    const node = await StackedNode.on(await openGuestSite(['n1']))
    await node.site.startSpeaker('n1', [NO_REFRESHES, ...flags], options)
    return node
  }

  /** Gives the node `n1` of this site its cables. The caller starts the speaker, with `NO_REFRESHES`. */
  static async on(site: GuestSite): Promise<StackedNode> {
    const node = new StackedNode(site)
    await node.#connect()
    return node
  }

  private constructor(site: GuestSite) {
    this.site = site
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.site[Symbol.asyncDispose]()
  }

  ip(...lines: string[]): Promise<void> {
    return this.site.ip('n1', ...lines)
  }

  exec(...argv: string[]): Promise<string> {
    return this.site.net.netns('n1').exec(argv)
  }

  /** Removes all Services and interfaces, and connects new cables. */
  async reset(): Promise<void> {
    this.site.put('lan')
    for (const name of ['n1', 'sw']) {
      const netns = this.site.net.netns(name)
      const links: { ifname: string; link_type: string }[] = JSON.parse(
        await netns.exec(['ip', '-json', 'link']),
      )
      const own = links.filter((link) => link.link_type === 'ether').toReversed()
      await netns.ip(...own.map(({ ifname }) => `link del ${ifname}`))
    }
    await this.#connect()
  }

  /** An empty list of interfaces means all. */
  advertise(
    interfaces: readonly string[],
    services = servedObjects('web', ...this.addresses),
  ): void {
    const advertisement = objectOf('L2Advertisement', 'lan', { interfaces })
    this.site.put('lan', VLAN_POOL, advertisement, ...services)
  }

  /** Gives the Service new addresses, and waits for their first announcements. */
  async serve(...interfaces: readonly string[]): Promise<void> {
    const { wire } = this.site
    const host = 130 + this.#services++
    this.addresses = [`10.100.0.${host}`, `fd00:100::${host}`]
    this.advertise(interfaces)
    const isAnnounced = (address: string) => wire.senders('announcement', address, 0).length > 0
    await until('the first announcements', () => this.addresses.every(isAnnounced), PATIENCE)
  }

  /** Only this sender answers, also when the client has just asked in the `silent` VLANs. */
  async assertAnswers(sender: Sender, silent: readonly number[] = []): Promise<void> {
    const { wire } = this.site
    const mark = wire.mark()
    for (const vlan of silent) wire.ask(this.addresses, vlan)
    await wire.answers(this.addresses, sender.vlan)
    const senders = this.addresses.map((address) => wire.senders('answer', address, mark))
    assert.deepEqual(senders, [[sender], [sender]])
  }

  /** Waits for a whole burst after the change. The rest of an earlier burst has fewer rounds. */
  async assertAnnouncesAfter(change: () => Promise<void>, sender: Sender): Promise<void> {
    const { wire } = this.site
    const mark = wire.mark()
    await change()
    const isWhole = (address: string) => {
      const frames = wire.frames
        .slice(mark)
        .filter((frame) => frame.kind === 'announcement' && frame.address === address)
        .filter(
          ({ port, vlan, mac }) =>
            port === sender.port && vlan === sender.vlan && mac === sender.mac,
        )
      return frames.length >= ROUNDS * (address.includes(':') ? 1 : 2)
    }
    const what = `a burst from ${JSON.stringify(sender)}`
    await until(what, () => this.addresses.every(isWhole), PATIENCE)
  }

  unplug(device: string): Promise<void> {
    return this.site.ip('sw', `link set n1-${device} down`)
  }

  async #connect(): Promise<void> {
    await this.site.addSwitch('lan', 'n1-eth0', 'n1-eth1', 'client-eth0')
    await this.site.ip('client', 'link set eth0 up')
  }
}

/** Frames through this cable of the node. A bond has the hardware address of its first port. */
export const through = (device: string, vlan: number, mac = macOf('n1', 'eth0')): Sender => ({
  port: `n1-${device}`,
  vlan,
  mac,
})

/** Commands of `ip` for `bond0` on both cables. The bond is up first, so that `eth0` becomes its active port. */
export const bondLines = (options: string): string[] => [
  `link add bond0 up type bond miimon 100 ${options}`,
  'link set eth0 master bond0',
  'link set eth1 master bond0',
]
