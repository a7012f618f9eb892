// Pure. The interfaces that could answer for addresses on a node, but cannot now: without a carrier, down, or missing. Each
// speaker tells its own to all others in the metadata of its gossip. So all leave the same nodes out of an election.
import type { Config, L2Ad } from '../../../config/config.ts'
import { includesNode } from '../../../config/config.ts'
import type { L2Link } from '../../../l2/layer2.ts'
import type { Family } from '../../../net/address.ts'

/**
 * `eth1/4`: eth1 cannot answer ARP. `eth1/6`: it cannot answer NDP. `eth1/4~`: it can, but it came back a short time
 * ago, so it answers only where no other node can. `*` stands for every interface. An interface counts only if an
 * L2Advertisement lets it answer on this node for addresses of this family.
 */
export type UnableLinks = ReadonlySet<string>

/** By node. Nodes whose interfaces can all answer are missing. */
export type UnableNodes = ReadonlyMap<string, UnableLinks>
export const ALL_ABLE: UnableNodes = new Map()

const FAMILIES = [4, 6] as const
const keyOf = (name: string, family: Family): string => `${name}/${family}`

export function unableLinksOf(
  pools: Config['pools'],
  node: string,
  links: readonly L2Link[],
): UnableLinks {
  const unable = linksWithout(pools, node, links, { isSteady: false })
  const unsteady = linksWithout(pools, node, links, { isSteady: true }).difference(unable)
  return new Set([...unable, ...[...unsteady].map((key) => key + UNSTEADY)])
}

const UNSTEADY = '~'

/** With `isSteady`, an interface that has just come back does not count, although it answers. */
export interface Steadiness {
  readonly isSteady: boolean
}

export const answersFor = (
  { arp, ndp, isUnsteady }: Pick<L2Link, 'arp' | 'ndp' | 'isUnsteady'>,
  family: Family,
  { isSteady }: Steadiness,
): boolean => (family === 4 ? arp : ndp) || (!isSteady && isUnsteady === true)

/** A node with more has one for each Pod, and each new Pod would cause a write. */
const ANSWERING_MAX = 32

/** For a status or a file. Undefined if there are too many. */
export function answeringLinks(links: readonly L2Link[]): L2Link[] | undefined {
  const answering = links.filter(({ arp, ndp, isUnsteady }) => arp || ndp || isUnsteady)
  return answering.length <= ANSWERING_MAX ? answering : undefined
}

function linksWithout(
  pools: Config['pools'],
  node: string,
  links: readonly L2Link[],
  steadiness: Steadiness,
): Set<string> {
  const unable = new Set<string>()
  for (const family of FAMILIES) {
    const ads = pools
      .filter((pool) => holdsFamily(pool, family))
      .flatMap(({ l2 }) => l2.filter((ad) => includesNode(ad, node)))
    if (ads.length === 0) continue
    const able = new Set(
      links.filter((link) => answersFor(link, family, steadiness)).map(({ name }) => name),
    )
    const names = able.size === 0 ? ['*'] : ads.flatMap(({ interfaces }) => interfaces)
    for (const name of names) if (!able.has(name)) unable.add(keyOf(name, family))
  }
  return unable
}

const holdsFamily = (
  { blocks }: Pick<Config['pools'][number], 'blocks'>,
  family: Family,
): boolean => blocks.some(({ prefixes }) => prefixes[0]?.family === family)

/** True if no advertisement lets this node answer for any address now, although some would otherwise. */
export function isMute(pools: Config['pools'], node: string, links: readonly L2Link[]): boolean {
  const unable = linksWithout(pools, node, links, { isSteady: false })
  const able = pools.flatMap((pool) =>
    FAMILIES.filter((family) => holdsFamily(pool, family)).flatMap((family) =>
      pool.l2
        .filter((ad) => includesNode(ad, node))
        .map(({ interfaces }) => canAnswer(unable, interfaces, family)),
    ),
  )
  return able.length > 0 && !able.includes(true)
}

/** `interfaces` are those that may answer; an empty list means all. */
export function canAnswer(
  unable: UnableLinks | undefined,
  interfaces: readonly string[],
  family: Family,
  { isSteady = true } = {},
): boolean {
  if (!unable) return true
  const isUnable = (name: string): boolean => {
    const key = keyOf(name, family)
    return unable.has(key) || (isSteady && unable.has(key + UNSTEADY))
  }
  if (isUnable('*')) return false
  return interfaces.length === 0 || interfaces.some((name) => !isUnable(name))
}

/**
 * The interfaces of the advertisements that may answer on this node, sorted. Empty: all interfaces. An advertisement
 * without a list means all of them, whatever the other advertisements list.
 */
export function interfacesOf(ads: readonly L2Ad[], node: string): string[] {
  const lists = ads.filter((ad) => includesNode(ad, node)).map(({ interfaces }) => interfaces)
  return lists.some((list) => list.length === 0) ? [] : [...new Set(lists.flat())].sort()
}

/**
 * Metadata has at most 512 bytes, and other words need some of them. Interfaces beyond this length are left out, so
 * their node stays in the election, as beside speakers of MetalLB.
 */
const TEXT_MAX = 400
/** Linux allows more characters, but a comma, a slash or a space would change the meaning of the text. */
export const TELLABLE = /^[\w.:@+*-]+$/

/** `eth1,eth2/6,eth3~`: eth1 cannot answer, eth2 cannot answer NDP, eth3 came back. Equal sets have equal texts. */
export function printUnableLinks(unable: UnableLinks): string {
  const keys = [...unable]
  const isUnsteady = (key: string) => key.endsWith(UNSTEADY)
  const unsteady = keys.filter(isUnsteady).map((key) => key.slice(0, -UNSTEADY.length))
  const words = [
    ...wordsFor(new Set(keys.filter((key) => !isUnsteady(key)))),
    ...wordsFor(new Set(unsteady)).map((word) => word + UNSTEADY),
  ]
  let text = ''
  for (const word of words) {
    const longer = text === '' ? word : `${text},${word}`
    if (longer.length > TEXT_MAX) break
    text = longer
  }
  return text
}

function wordsFor(keys: ReadonlySet<string>): string[] {
  const names = new Set([...keys].map((key) => key.slice(0, -2)))
  return [...names]
    .filter((name) => TELLABLE.test(name))
    .sort()
    .flatMap((name) => {
      const own = FAMILIES.map((family) => keyOf(name, family)).filter((key) => keys.has(key))
      return own.length === FAMILIES.length ? [name] : own
    })
}

export function parseUnableLinks(text: string): UnableLinks {
  const words = text.split(',').filter((word) => word !== '')
  return new Set(
    words.flatMap((word) => {
      const [, name = '', family, mark] = /^(.*?)(\/[46])?(~?)$/.exec(word)!
      const families = family ? [family] : FAMILIES.map((family) => `/${family}`)
      return families.map((family) => name + family + mark)
    }),
  )
}
