// Pure. Builds the model of FRR's configuration from routes and configuration. Decides which neighbor gets which
// route with which attributes, and groups equal routes into classes.

import { crc32 } from 'node:zlib'
import { mergeAttributes } from '../api/fields/route-fields.ts'
import { type CommunityValue, compareCommunities, parseCommunity } from '../api/specs/community.ts'
import { fitOnRoute } from '../config/communities.ts'
import { type Config, includesPeer } from '../config/config.ts'
import type {
  AdvertisedPrefix,
  PrefixAd,
  RouterOfPart,
  Session,
} from '../config/frr-configurations/joined-sessions.ts'
import { hasSameFields, memoize } from '../config/incremental/memoize.ts'
import { SortedResults } from '../config/incremental/sorted-lists.ts'
import type { Address, Family } from '../net/address.ts'
import { comparePrefixes } from '../net/prefix.ts'
import { classKey, countsOf } from './classes.ts'
import type { Unlearned } from './learned-routes.ts'
import type { BgpNetwork, BgpRouter, FrrModel, HeardAttributes, RouteClass } from './model.ts'
import { type BgpNeighbor, buildNeighbor } from './neighbor.ts'
import { hasNoRestartTime } from './restart-time.ts'

export interface FrrInput extends Unlearned {
  readonly config: Config
  /** Sessions of this node, sorted by name. */
  readonly peers: readonly Session[]
  /** Routers of the FRRConfigurations of this node. */
  readonly routers: readonly RouterOfPart[]
  readonly texts: FrrModel['texts']
  /** Sorted. */
  readonly prefixes: readonly AdvertisedPrefix[]
  readonly node: string
  /** The node's own addresses. Empty while its status has none. */
  readonly nodeAddresses: readonly Address[]
  readonly hostname: string
  readonly logLevel: string
  readonly memo: NetworkMemo
}

/** `--log-level` → FRR's level, spelt as FRR prints it (`errors`, not `error`). */
const FRR_LEVEL = new Map([
  ['all', 'debugging'],
  ['debug', 'debugging'],
  ['info', 'informational'],
  ['warn', 'warnings'],
  ['error', 'errors'],
  ['none', 'emergencies'],
])

/** Returns the same model for the same input. Then nothing is rendered or compared again. */
export const buildFrrModel = (input: FrrInput): FrrModel => input.memo.modelFor(input)

function build(input: FrrInput): FrrModel {
  const logLevel = FRR_LEVEL.get(input.logLevel) ?? 'informational'
  return {
    hostname: input.hostname,
    logLevel,
    debug: logLevel === 'debugging',
    routers: buildRouters(input),
    bfdProfiles: withProfilesOf(input.peers, input.config.bfdProfiles),
    extras: input.config.extras,
    texts: input.texts,
  }
}

/** Adds the profiles of FRRConfigurations, which have a slash in their names. */
function withProfilesOf(
  sessions: readonly Session[],
  profiles: Config['bfdProfiles'],
): Config['bfdProfiles'] {
  const own = sessions.flatMap(({ bfd }) => (bfd?.name.includes('/') ? [bfd] : []))
  if (own.length === 0) return profiles
  const byName = new Map([...profiles, ...own].map((profile) => [profile.name, profile]))
  return [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Sorted by VRF, the default one first. */
function buildRouters(input: FrrInput): BgpRouter[] {
  const { peers, routers, memo, config, prefixes } = input
  const neighbors = peers
    .map((peer) => buildNeighbor(peer, input))
    .sort((a, b) => (a.id < b.id ? -1 : 1))
  const asns = new Map<string, number>()
  for (const { vrf = '', myASN } of peers) asns.set(vrf, asns.get(vrf) ?? myASN)
  for (const { vrf, asn } of routers) asns.set(vrf, asns.get(vrf) ?? asn)
  // FRR imports by way of the default router, and creates a missing one itself.
  const importer = routers.find(({ imports }) => imports.length > 0)
  if (importer && !asns.has('')) asns.set('', importer.asn)
  const rawTexts = [config.extras, ...input.texts.map(({ text }) => text)]
  return [...asns.keys()].sort().map((vrf) => {
    const written = routers.filter((router) => router.vrf === vrf)
    const chosenId = [...peers, ...written].find(
      (it) => it.routerID && (it.vrf ?? '') === vrf,
    )?.routerID
    const own = neighbors.filter(({ peer }) => (peer.vrf ?? '') === vrf)
    return {
      asn: asns.get(vrf)!,
      vrf,
      routerId: chosenId?.text ?? routerIdOf(input),
      hasChosenId: chosenId !== undefined,
      parts: written.map(({ part }) => part),
      imports: importsOf(
        written,
        [...asns.keys()].filter((other) => other !== vrf),
      ),
      hasNoRestartTime: hasNoRestartTime(own, rawTexts),
      neighbors: own,
      networks: memo.of(vrf)(config.pools, peers).build(vrf, neighbors, prefixes),
    }
  })
}

/** `others` are the VRFs with a router. FRR would create a router for any other one, which has no routes. */
const importsOf = (
  written: readonly RouterOfPart[],
  others: readonly string[],
): BgpRouter['imports'] =>
  others.toSorted().flatMap((vrf) => {
    const parts = written.filter(({ imports }) => imports.includes(vrf)).map(({ part }) => part)
    return parts.length > 0 ? { vrf, parts } : []
  })

/**
 * The node's own IPv4 address. FRR itself would take the highest one of the machine, which may be on every node, or another one
 * after a restart. Undefined while the node has no known address.
 */
function routerIdOf({ node, nodeAddresses }: FrrInput): string | undefined {
  const own = nodeAddresses.find(({ family }) => family === 4)
  if (own || nodeAddresses.length === 0) return own?.text
  return derivedRouterId(node)
}

/**
 * For a node with IPv6 addresses only. RFC 6286 allows any ID but 0. Older routers insist on a unicast address as in
 * RFC 4271, so the first octet is neither 127 nor 224 or more.
 */
function derivedRouterId(node: string): string {
  const hash = crc32(node)
  const first = 1 + ((hash >>> 24) % 222)
  const rest = [16, 8, 0].map((shift) => (hash >>> shift) & 255)
  return [first < 127 ? first : first + 1, ...rest].join('.')
}

/** Keeps the last model, and the networks of each router for the next one. */
export class NetworkMemo {
  readonly #routers = new Map<string, typeof newRouterNetworks>()
  #last: { readonly input: FrrInput; readonly model: FrrModel } | undefined

  modelFor(input: FrrInput): FrrModel {
    if (!hasSameFields(this.#last?.input, input)) this.#last = { input, model: build(input) }
    return this.#last!.model
  }

  of(vrf: string): typeof newRouterNetworks {
    if (!this.#routers.has(vrf)) this.#routers.set(vrf, memoize(newRouterNetworks))
    return this.#routers.get(vrf)!
  }
}

/** The classes follow from the advertisements of the pools and from the peers, so other ones need a new table. */
const newRouterNetworks = (_pools: Config['pools'], _peers: readonly Session[]): RouterNetworks =>
  new RouterNetworks()

class RouterNetworks {
  readonly #networks = new SortedResults<AdvertisedPrefix, BgpNetwork>((a, b) =>
    comparePrefixes(a.prefix, b.prefix),
  )
  #last: readonly BgpNetwork[] = []
  readonly #idOf = new Map<PrefixAd, number>()
  readonly #classes = new Map<string, RouteClass | undefined>()

  /** `neighbors` are those of all routers. */
  build(
    vrf: string,
    neighbors: BgpNeighbor[],
    prefixes: readonly AdvertisedPrefix[],
  ): readonly BgpNetwork[] {
    const networks = this.#networks.of(prefixes, ({ prefix, ads }) => {
      const { family, text } = prefix
      const memo = [family, ...ads.map((ad) => this.#id(ad)).sort()].join()
      if (!this.#classes.has(memo)) this.#classes.set(memo, classOf(vrf, neighbors, family, ads))
      const found = this.#classes.get(memo)
      return found && { family, prefix: text, class: found }
    })
    // Counted here, where the last version is at hand.
    countsOf(networks, this.#last)
    this.#last = networks
    return networks
  }

  #id(ad: PrefixAd): number {
    return this.#idOf.getOrInsert(ad, this.#idOf.size)
  }
}

/** Undefined when the router in this VRF does not originate the prefix. FRR keeps the tag of a route that it imports. */
function classOf(vrf: string, neighbors: BgpNeighbor[], family: Family, ads: readonly PrefixAd[]) {
  const members = new Map<string, HeardAttributes>()
  const from = new Set<string>()
  const unmarked = new Set<string>()
  for (const { id, families, peer } of neighbors) {
    if (!families.includes(family)) continue
    const heard = ads.filter((ad) => (ad.vrf ?? peer.vrf ?? '') === vrf && includesPeer(ad, peer))
    if (heard.length === 0) continue
    const { attributes, tooMany } = mergeAds(heard)
    members.set(id, attributes)
    for (const name of tooMany) unmarked.add(name)
    for (const ad of heard) from.add(ad.name)
  }
  if (members.size === 0) {
    for (const ad of ads) if (ad.vrf === vrf) from.add(ad.name)
  }
  if (from.size === 0) return undefined
  return {
    key: classKey(members),
    members,
    from: [...from].sort(),
    ...(unmarked.size > 0 ? { unmarked: [...unmarked].sort() } : {}),
  }
}

/** RFC 8326. FRR's `bgp graceful-shutdown` would also mark learned routes and those of FRRConfigurations. */
const GRACEFUL_SHUTDOWN = parseCommunity('65535:0') as CommunityValue

/**
 * Merges the advertisements of one prefix. The route gets all their communities, as far as it can carry them. Other
 * attributes are equal, unless two Services with different advertisements share an address.
 */
function mergeAds(ads: readonly PrefixAd[]) {
  const { communities, tooMany } = joinCommunities(ads)
  const isAvoided = ads.some((ad) => ad.isAvoided)
  if (isAvoided && fitOnRoute([...communities.values(), GRACEFUL_SHUTDOWN])) {
    communities.set(GRACEFUL_SHUTDOWN.text, GRACEFUL_SHUTDOWN)
  }
  const sorted = [...communities.values()].sort(compareCommunities)
  const weight = Math.max(...ads.map((ad) => ad.weight ?? 0))
  const attributes: HeardAttributes = {
    ...(ads.some((ad) => ad.hasLocalPref) ? { localPref: 0 } : {}),
    ...mergeAttributes(ads),
    ...(isAvoided ? { localPref: 0 } : {}),
    ...(ads.some((ad) => ad.isUnhealthy) ? { origin: 'incomplete' } : {}),
    ...(weight > 0 ? { weight } : {}),
    communities: sorted
      .filter((communityValue) => communityValue.kind === 'standard')
      .map((communityValue) => communityValue.text),
    largeCommunities: sorted
      .filter((communityValue) => communityValue.kind === 'large')
      .map((communityValue) => communityValue.text),
  }
  return { attributes, tooMany }
}

/** `tooMany` has the names of advertisements whose communities do not fit beside those of the ones before, by name. */
function joinCommunities(ads: readonly PrefixAd[]) {
  let communities = new Map<string, CommunityValue>()
  const tooMany: string[] = []
  for (const ad of [...ads].sort((a, b) => (a.name < b.name ? -1 : 1))) {
    const joined = new Map([
      ...communities,
      ...ad.communities.map((community) => [community.text, community] as const),
    ])
    if (fitOnRoute(joined.values())) communities = joined
    else tooMany.push(ad.name)
  }
  return { communities, tooMany }
}
