// Pure. Decides which interfaces answer ARP and NDP, and gives the reason why one does not. link-sync.ts feeds
// it the messages of rtnetlink, and marks where a dump begins and ends, so that the table drops what it missed.

import { addressOf } from '../../net/address.ts'
import { prefixAround } from '../../net/prefix.ts'
import type { L2Lan, L2Link } from '../layer2.ts'
import type { AnsweringLink } from '../table.ts'
import { type Mac, macText } from '../wire/bytes.ts'
import type { AddressMessage, LinkMessage, RouteDump, RouteMessage } from '../wire/rtnetlink.ts'
import type { Exclusion } from './exclusion.ts'
import { hasCarrier, isPort, LinkStacks, lanParentOf } from './stacks.ts'

export interface LinkOverview {
  /** All interfaces that are not excluded, sorted by index. */
  readonly seen: readonly L2Link[]
  /** Interfaces that can answer ARP, NDP or both. */
  readonly answering: readonly AnsweringLink[]
  /** Indexes of the interfaces that can join multicast groups. */
  readonly multicast: readonly number[]
  /** Index of a macvlan → index of the interface below it. */
  readonly below: ReadonlyMap<number, number>
  /** Hardware addresses of all interfaces, including excluded ones: frames from them are this node's own. */
  readonly ownMacs: ReadonlySet<Mac>
}

// linux/if.h
const IFF_UP = 0x1
const IFF_BROADCAST = 0x2
const IFF_LOOPBACK = 0x8
const IFF_NOARP = 0x80
// linux/if_addr.h
const IFA_F_DADFAILED = 0x08
const IFA_F_TENTATIVE = 0x40
/** RFC 9568 §7.3: the last byte of these addresses is the number of the virtual router. */
const VRRP_MACS: readonly Mac[] = [0x0000_5e00_0100, 0x0000_5e00_0200]

interface KnownLink {
  link: LinkMessage
  /** By their bytes and prefix length, without host addresses that are not link-local. */
  readonly addresses: Map<string, AddressMessage>
}

export class LinkTable {
  #isExcluded: Exclusion
  readonly #known = new Map<number, KnownLink>()
  /** The links or addresses that the current dump has listed so far. */
  #listed: { readonly dump: RouteDump; readonly keys: Set<string> } | undefined
  readonly #moved = new Set<number>()

  constructor(isExcluded: Exclusion) {
    this.#isExcluded = isExcluded
  }

  exclude(isExcluded: Exclusion): void {
    this.#isExcluded = isExcluded
  }

  beginDump(dump: RouteDump): void {
    this.#listed = { dump, keys: new Set() }
  }

  /** Removes everything that the dump did not list: the message about its removal was lost. */
  endDump(): void {
    const listed = this.#listed
    this.#listed = undefined
    if (!listed) return
    for (const [index, { addresses }] of this.#known) {
      if (listed.dump === 'links') {
        if (!listed.keys.has(`${index}`)) this.#known.delete(index)
        continue
      }
      for (const text of addresses.keys()) {
        if (!listed.keys.has(`${index} ${text}`)) addresses.delete(text)
      }
    }
  }

  apply(message: RouteMessage): void {
    switch (message.kind) {
      case 'link':
        this.#listed?.keys.add(`${message.index}`)
        this.#putLink(message)
        return
      case 'link-gone':
        this.#known.delete(message.index)
        return
      case 'address':
      case 'address-gone':
        this.#putAddress(message)
        return
      case 'notify-peers':
        this.#moved.add(message.index)
        return
    }
  }

  /**
   * Returns the interface of this node that sent a frame. `sender` has the lowest bits of its index, or is 0: then
   * the interface is known only if no other one has its hardware address.
   */
  senderOf(mac: Mac, sender: number): number | undefined {
    const indexes = this.#links()
      .filter((link) => link.mac === mac && link.flags & IFF_UP && !isPort(link))
      .map(({ index }) => index)
    if (sender === 0) return indexes.length === 1 ? indexes[0] : undefined
    return indexes.find((index) => (index & 0xffff) === sender)
  }

  /**
   * Returns the indexes of interfaces whose frames take another way since the last call. Switches learn the way
   * from the next frame that the interface sends.
   */
  takeMoved(): number[] {
    if (this.#moved.size === 0) return []
    const moved = new LinkStacks(this.#links()).withAllAbove(this.#moved)
    this.#moved.clear()
    return moved
  }

  read(): LinkOverview {
    const all = [...this.#known.values()].sort((a, b) => a.link.index - b.link.index)
    const seen = all.filter(({ link }) => !this.#isExcluded(link.name))
    const stacks = new LinkStacks(this.#links())
    const judged = seen.map((known) => ({ known, ...this.#judge(known, stacks) }))
    return {
      seen: judged.map(({ known, ...judgement }) => viewOf(known, judgement, stacks)),
      answering: judged
        .filter(({ arp, linkLocal }) => arp || linkLocal)
        .map((judgement) => answeringLinkOf(judgement, stacks)),
      multicast: judged
        .filter(({ known, isSilent }) => !isSilent && linkLocalsOf(known).length > 0)
        .map(({ known }) => known.link.index),
      below: new Map(all.flatMap(({ link }) => belowOf(link))),
      ownMacs: new Set(all.flatMap(({ link }) => link.mac || [])),
    }
  }

  #links(): LinkMessage[] {
    return [...this.#known.values()].map(({ link }) => link)
  }

  #putLink(link: LinkMessage): void {
    const known = this.#known.get(link.index)
    if (known) known.link = link
    else this.#known.set(link.index, { link, addresses: new Map() })
  }

  #putAddress(message: AddressMessage): void {
    const { address, index, prefixLength } = message
    if (prefixLength === address.length * 8 && !isLinkLocal(message)) return
    const text = `${address.join()}/${prefixLength}`
    this.#listed?.keys.add(`${index} ${text}`)
    const addresses = this.#known.get(index)?.addresses
    if (message.kind === 'address') addresses?.set(text, message)
    else addresses?.delete(text)
  }

  #judge(known: KnownLink, stacks: LinkStacks): LinkJudgement {
    const { link } = known
    const addresses = linkLocalsOf(known)
    const silent = this.#whySilent(link, stacks)
    if (silent) return { isSilent: true, arp: false, linkLocal: undefined, why: silent }
    const arp = (link.flags & IFF_BROADCAST) !== 0
    const linkLocal = usableAddressOf(addresses)
    const why = [
      arp ? '' : 'no ARP: it cannot broadcast',
      linkLocal ? '' : `no NDP: ${whyNoLinkLocal(addresses)}`,
    ]
    return { isSilent: false, arp, linkLocal, why: why.filter(Boolean).join('; ') }
  }

  #whySilent(link: LinkMessage, stacks: LinkStacks): string | undefined {
    const { flags, mac, master, masterKind } = link
    if (flags & IFF_LOOPBACK) return 'it is a loopback'
    if (!(flags & IFF_UP)) return 'it is down'
    if (flags & IFF_NOARP) return 'its flag NOARP is set'
    if (isPort(link)) {
      const name = this.#known.get(master!)?.link.name ?? `interface ${master}`
      return `it is a port of ${masterKind ? `${masterKind} ` : ''}${name}`
    }
    if (!mac) return 'it has no Ethernet address'
    // The backups have the address as well, and a frame from one of them would draw the master's traffic there.
    if (VRRP_MACS.includes(mac - (mac % 256))) {
      return 'its Ethernet address belongs to a virtual router (VRRP), which moves between machines'
    }
    // Without carrier no frame passes. When the carrier is back, all addresses are announced again.
    if (!hasCarrier(link)) return 'it has no carrier'
    const dead = stacks.deadUplinksOf(link).map(({ name }) => name)
    if (dead.length > 1) return `its uplinks ${dead.join(', ')} have no carrier`
    return dead.length === 1 ? `its uplink ${dead[0]} has no carrier` : undefined
  }
}

interface LinkJudgement {
  readonly isSilent: boolean
  readonly arp: boolean
  readonly linkLocal: Uint8Array | undefined
  readonly why: string
}

function belowOf(link: LinkMessage): [number, number][] {
  const parent = lanParentOf(link)
  return parent === undefined ? [] : [[link.index, parent]]
}

/** fe80::/10 */
const isLinkLocal = ({ address }: AddressMessage): boolean =>
  address.length === 16 && address[0] === 0xfe && (address[1]! & 0xc0) === 0x80

const linkLocalsOf = ({ addresses }: KnownLink): AddressMessage[] =>
  [...addresses.values()].filter(isLinkLocal)

function lanOf({ link, addresses }: KnownLink, stacks: LinkStacks): L2Lan | undefined {
  if (!link.mac || link.flags & IFF_NOARP || isPort(link)) return undefined
  const subnets = [...addresses.values()].filter((message) => !isLinkLocal(message)).map(subnetOf)
  return { tag: stacks.tagOf(link), subnets: [...new Set(subnets)].sort() }
}

function subnetOf({ address, prefixLength }: AddressMessage): string {
  const bits = BigInt(`0x${Buffer.from(address).toString('hex')}`)
  return prefixAround(addressOf(address.length === 4 ? 4 : 6, bits), prefixLength).text
}

/** Returns the oldest usable address, so that the source of advertisements stays the same. */
function usableAddressOf(addresses: readonly AddressMessage[]): Uint8Array | undefined {
  for (const { flags, address } of addresses) {
    if (!(flags & (IFA_F_TENTATIVE | IFA_F_DADFAILED))) return address
  }
  return undefined
}

function whyNoLinkLocal(addresses: readonly AddressMessage[]): string {
  if (addresses.length === 0) return 'it has no IPv6 link-local address'
  const isDuplicate = addresses.some(({ flags }) => flags & IFA_F_DADFAILED)
  return isDuplicate
    ? 'its IPv6 link-local address is in use by another machine'
    : 'its IPv6 link-local address is still being checked for duplicates'
}

function viewOf(
  known: KnownLink,
  { arp, linkLocal, why }: LinkJudgement,
  stacks: LinkStacks,
): L2Link {
  const { name, index, mac } = known.link
  const view = { name, index, mac: mac ? macText(mac) : '', arp, ndp: linkLocal !== undefined }
  const lan = lanOf(known, stacks)
  return { ...view, ...(why !== '' && { why }), ...(lan && { lan }) }
}

function answeringLinkOf(
  { known, arp, linkLocal }: LinkJudgement & { readonly known: KnownLink },
  stacks: LinkStacks,
): AnsweringLink {
  const { index, name, mac } = known.link
  return { index, name, mac: mac!, arp, linkLocal, stack: stacks.stackOf(known.link) }
}
