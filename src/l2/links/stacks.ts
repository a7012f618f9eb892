// Pure. Says what is below an interface, and what follows from that. VLANs, macvlans, bridges and bonds send their
// frames through other interfaces, and together with those they form a stack.

import type { LinkMessage } from '../wire/rtnetlink.ts'

// linux/if.h
const IFF_LOWER_UP = 0x1_0000

/** These are in the LAN of their parent: the kernel gives them every broadcast that arrives there. */
const IN_LAN_OF_PARENT = /^(mac|ip)v(lan|tap)$/
/** A tunnel is not among these. It may name an interface, but its frames are payload there. */
const IN_LAN_OF_THEIR_OWN = /^(vlan|macsec)$/
const TUNNEL = /^(vxlan|geneve|(ip6)?gretap)$/

export const hasCarrier = ({ flags }: LinkMessage): boolean => (flags & IFF_LOWER_UP) !== 0

/**
 * The kernel hands frames of a port to its bridge or bond, and that interface answers. An interface in a VRF keeps
 * its frames.
 */
export const isPort = ({ master, masterKind }: LinkMessage): boolean =>
  master !== undefined && masterKind !== 'vrf'

/** The index of the interface below a macvlan or an ipvlan. */
export const lanParentOf = ({ type = '', lower }: LinkMessage): number | undefined =>
  IN_LAN_OF_PARENT.test(type) ? lower : undefined

const parentOf = (link: LinkMessage): number | undefined =>
  IN_LAN_OF_THEIR_OWN.test(link.type ?? '') ? link.lower : lanParentOf(link)

/** In a bridge these are the ports of Pods and virtual machines, or lead nowhere. */
const isLocal = ({ type = '' }: LinkMessage): boolean => /^(veth|netkit|tun|dummy)$/.test(type)

export class LinkStacks {
  readonly #links: ReadonlyMap<number, LinkMessage>
  /** Index of an interface → the indexes directly below it, and directly above it. */
  readonly #below = new Map<number, number[]>()
  readonly #above = new Map<number, number[]>()
  readonly #stacks = new Map<number, number>()

  /** `links` are all interfaces, including excluded ones. */
  constructor(links: readonly LinkMessage[]) {
    this.#links = new Map(links.map((link) => [link.index, link]))
    for (const { index } of links) {
      this.#below.set(index, [])
      this.#above.set(index, [])
    }
    for (const link of links) {
      this.#connect({ upper: link.index, lower: parentOf(link) })
      // Open vSwitch gives the ports of all its bridges one master, which sends nothing.
      if (isPort(link) && link.masterKind !== 'openvswitch') {
        this.#connect({ upper: link.master, lower: link.index })
      }
    }
    const beside = (index: number) => [...this.#below.get(index)!, ...this.#above.get(index)!]
    for (const { index: first } of links) {
      if (this.#stacks.has(first)) continue
      for (const index of reach([first], beside)) this.#stacks.set(index, first)
    }
  }

  /** The index of the first interface in the stack of this one. */
  stackOf({ index }: LinkMessage): number {
    return this.#stacks.get(index)!
  }

  /** See `L2Lan`. A bridge or macvlan has the tag of the VLAN interface below it. */
  tagOf({ index }: LinkMessage): string {
    const below = reach([index], (from) => this.#uplinksOf(from)).map((at) => this.#links.get(at)!)
    const tagged = below.find(({ vlanId, type = '' }) => vlanId !== undefined || TUNNEL.test(type))
    return String(tagged?.vlanId ?? tagged?.type ?? 0)
  }

  /** These interfaces, and all that send through them. */
  withAllAbove(indexes: Iterable<number>): number[] {
    return reach(indexes, (index) => this.#above.get(index) ?? [])
  }

  /**
   * If every way from this interface to a LAN ends at an interface without a carrier, returns those. The carrier of
   * a bridge does not tell: the port of one virtual machine keeps it on.
   */
  deadUplinksOf({ index }: LinkMessage): LinkMessage[] {
    const next = (from: number) => (hasCarrier(this.#links.get(from)!) ? this.#uplinksOf(from) : [])
    const ends = reach([index], next).filter((end) => next(end).length === 0)
    const links = ends.map((end) => this.#links.get(end)!)
    return links.some(hasCarrier) ? [] : links
  }

  #uplinksOf(index: number): readonly number[] {
    const { type } = this.#links.get(index)!
    const below = this.#below.get(index)!
    // A card of Hyper-V has its virtual function as a port, and works without it.
    if (type === undefined) return []
    if (type !== 'bridge') return below
    const ports = below.map((port) => this.#links.get(port)!)
    // A veth may be the cable of a lab, but looks like the port of a Pod. So only the bridge's own carrier counts.
    if (ports.every(isLocal)) return []
    // Tunnels and unknown types may lead to a LAN, and so may a veth to another bridge.
    return ports
      .filter((port) => !isLocal(port) || this.#endsInPort(port))
      .map(({ index }) => index)
  }

  #endsInPort({ lower = 0 }: LinkMessage): boolean {
    const otherEnd = this.#links.get(lower)
    return otherEnd !== undefined && isPort(otherEnd)
  }

  /** The kernel may report an interface before the one that it names. */
  #connect({ upper = 0, lower = 0 }: Record<'upper' | 'lower', number | undefined>): void {
    if (!this.#links.has(upper) || !this.#links.has(lower)) return
    this.#below.get(upper)!.push(lower)
    this.#above.get(lower)!.push(upper)
  }
}

/** The starts and everything that `next` leads to, each once. */
function reach(starts: Iterable<number>, next: (index: number) => readonly number[]): number[] {
  const found = new Set(starts)
  for (const index of found) for (const other of next(index)) found.add(other)
  return [...found]
}
