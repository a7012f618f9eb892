// Pure. Which interfaces of a node are in the LAN of an address. Each speaker tells the others its subnets and VLANs in
// the metadata of its gossip, so that all prefer the same nodes. An interface needs no address to answer, so a node that
// only might be in that LAN takes part, too, behind the others.
import { type Config, includesNode } from '../../../config/config.ts'
import type { L2Link } from '../../../l2/layer2.ts'
import { type Address, type Family, widthOf } from '../../../net/address.ts'
import { contains, type Prefix, parseCidr } from '../../../net/prefix.ts'
import { TELLABLE } from './unable-links.ts'

/** An `L2Link` with its `L2Lan`. */
export interface LanLink extends Pick<L2Link, 'name' | 'arp' | 'ndp' | 'isUnsteady'> {
  readonly tag: string
  readonly subnets: readonly Prefix[]
  /** Neither a subnet nor a VLAN ID says where the interface leads. It may be a second port, or the /32 of a distant server. */
  readonly isGuess?: true
}

const markGuess = (link: LanLink): LanLink =>
  link.tag === '0' && link.subnets.length === 0 ? { ...link, isGuess: true } : link

/** By node. Nodes that have told nothing are missing, and count as in every LAN. */
export type NodeLans = ReadonlyMap<string, readonly LanLink[]>
export const NO_LANS: NodeLans = new Map()

export const lanLinksOf = (links: readonly L2Link[]): LanLink[] =>
  links.flatMap(({ lan, ...link }) =>
    lan ? markGuess({ ...link, tag: lan.tag, subnets: subnetsIn(lan.subnets) }) : [],
  )

const subnetsIn = (texts: readonly string[]): Prefix[] =>
  texts.flatMap((text) => parseCidr(text) ?? [])

/** The VLANs and subnets of the interfaces that have the subnet of an address, on all nodes together. */
export interface AddressLan {
  readonly tags: ReadonlySet<string>
  readonly subnets: ReadonlySet<string>
}

/** `interfaces` are those that may answer; an empty list means all. */
export function linksInSubnet(
  links: readonly LanLink[],
  interfaces: readonly string[],
  address: Address,
): LanLink[] {
  return links.filter(
    ({ name, subnets }) =>
      (interfaces.length === 0 || interfaces.includes(name)) &&
      subnets.some((subnet) => contains(subnet, address)),
  )
}

/** Undefined without an interface: the address is outside every subnet. */
export function addressLanOf(inSubnet: readonly LanLink[]): AddressLan | undefined {
  if (inSubnet.length === 0) return undefined
  return {
    tags: new Set(inSubnet.map(({ tag }) => tag)),
    subnets: new Set(inSubnet.flatMap(({ subnets }) => subnets.map(({ text }) => text))),
  }
}

export interface LanQuestion {
  readonly address: Address
  readonly interfaces: readonly string[]
  readonly lan: AddressLan | undefined
}

/** The interfaces through which clients reach the address. Undefined: any of those that may answer. */
export function linksInLan(
  links: readonly LanLink[],
  { address, interfaces, lan }: LanQuestion,
): LanLink[] | undefined {
  const inSubnet = linksInSubnet(links, interfaces, address)
  if (inSubnet.length > 0) return inSubnet
  // A user who names interfaces knows where they lead.
  if (!lan || interfaces.length > 0) return undefined
  return links.filter(({ tag, subnets }) => {
    if (subnets.some(({ text }) => lan.subnets.has(text))) return true
    // Racks may use one VLAN ID for different subnets, and untagged interfaces have nothing else to tell them apart.
    const isElsewhere = subnets.some(({ family }) => tag === '0' || family === address.family)
    return lan.tags.has(tag) && !isElsewhere
  })
}

/** Returns a function that names all subnets around an address. Addresses with the same result are in the same LAN. */
export function subnetFinder(lans: NodeLans): (address: Address) => string {
  const all = [...new Set(lans.values())].flat().flatMap(({ subnets }) => subnets)
  const bySize = Map.groupBy(all, ({ family, length }) => `${family}/${length}`)
  const tables = [...bySize.values()].map((subnets) => {
    const { family, length } = subnets[0]!
    const shift = BigInt(widthOf(family) - length)
    return { family, shift, texts: new Map(subnets.map(({ bits, text }) => [bits >> shift, text])) }
  })
  return (address) =>
    tables
      .flatMap(({ family, shift, texts }) =>
        family === address.family ? (texts.get(address.bits >> shift) ?? []) : [],
      )
      .join()
}

/**
 * `0|10.0.0.0/24;100|10.100.0.0/24|@eth1.100|!6`: an untagged interface, and one in VLAN 100 that cannot answer NDP. `~`
 * marks one that has just come back. Only names from advertisements appear, so that most nodes have the same text.
 */
export function printLanLinks(
  pools: Config['pools'],
  node: string,
  links: readonly L2Link[],
): string {
  const ads = pools.flatMap(({ l2 }) => l2.filter((ad) => includesNode(ad, node)))
  const named = new Set(ads.flatMap(({ interfaces }) => interfaces))
  const texts = links.flatMap(({ name, lan, arp, ndp, isUnsteady }) => {
    if (!lan || (lan.subnets.length === 0 && !arp && !ndp && !isUnsteady)) return []
    const isNamed = named.has(name) && TELLABLE.test(name)
    const marks = [isNamed && `@${name}`, !arp && '!4', !ndp && '!6', isUnsteady && '~']
    return [lan.tag, ...lan.subnets, ...marks.filter(Boolean)].join('|')
  })
  return ads.length === 0 ? '' : [...new Set(texts)].sort().join(';')
}

export const parseLanLinks = (text: string): LanLink[] =>
  text.split(';').map((link) => {
    const [tag = '', ...fields] = link.split('|')
    const isAble = (family: Family): boolean => !fields.includes(`!${family}`)
    return markGuess({
      name: fields.find((field) => field.startsWith('@'))?.slice(1) ?? '',
      tag,
      subnets: subnetsIn(fields),
      arp: isAble(4),
      ndp: isAble(6),
      ...(fields.includes('~') && { isUnsteady: true }),
    })
  })
