// Pure. The routes of a node: each prefix with its advertisements, and the peers of each Service. Keeps what the last plan
// had, so that a new Service among thousands costs only its own routes. A new table gives the same result.
import { type BgpAd, includesPeer, type Peer } from '../../config/config.ts'
import type { AdvertisedPrefix } from '../../config/frr-configurations/joined-sessions.ts'
import {
  hasSameItems,
  listChange,
  SortedResults,
  withChange,
} from '../../config/incremental/sorted-lists.ts'
import { compareText } from '../../config/problem.ts'
import { comparePrefixes, type Prefix } from '../../net/prefix.ts'
import { sessionFamilies } from '../../render/neighbor.ts'
import type { AnnouncedRoute } from './announce.ts'
import type { ServiceAnnouncement } from './announcements.ts'

/** The names are sorted. */
export interface ServicePeers {
  /** `namespace/name` */
  readonly service: string
  /** Peers with a session on this node that an advertisement of the Service's routes includes. */
  readonly peers: readonly string[]
  /** Those of them that get the routes. A session may lack the IP family, or be down. */
  readonly receivedBy: readonly string[]
}

/** A prefix with the number of routes that each advertisement has for it. Services that share an address share its prefix. */
interface CountedPrefix extends AdvertisedPrefix {
  /** In the order of `ads`. */
  counts: readonly number[]
}

/** The same while it changes. */
interface PrefixDraft {
  readonly prefix: Prefix
  readonly counts: Map<BgpAd, number>
}

const byPrefix = (a: AdvertisedPrefix, b: AdvertisedPrefix) => comparePrefixes(a.prefix, b.prefix)

export class RouteTable {
  #services: readonly ServiceAnnouncement[] = []
  readonly #entries = new Map<string, CountedPrefix>()
  #prefixes: readonly AdvertisedPrefix[] = []
  #peers: readonly Peer[] = []
  readonly #servicePeers = new SortedResults<ServiceAnnouncement, ServicePeers>((a, b) =>
    compareText(a.key, b.key),
  )

  /** All prefixes that these Services announce, sorted. */
  prefixesOf(services: readonly ServiceAnnouncement[]): readonly AdvertisedPrefix[] {
    const { gone, fresh } = listChange(this.#services, services)
    this.#services = services
    const drafts = new Map<string, PrefixDraft>()
    const count = ({ prefix, ad }: AnnouncedRoute, step: number): void => {
      const draft = drafts.get(prefix.text) ?? this.#draftOf(prefix)
      drafts.set(prefix.text, draft)
      const routes = (draft.counts.get(ad) ?? 0) + step
      if (routes > 0) draft.counts.set(ad, routes)
      else draft.counts.delete(ad)
    }
    for (const route of gone.flatMap(routesOf)) count(route, -1)
    for (const route of fresh.flatMap(routesOf)) count(route, 1)
    this.#update(drafts.values())
    return this.#prefixes
  }

  /** One for each Service of `prefixesOf` that a peer is to get, sorted. */
  peersOfServices(peers: readonly Peer[]): readonly ServicePeers[] {
    if (!hasSameItems(this.#peers, peers)) this.#servicePeers.forget()
    this.#peers = peers
    const sessions = peers.map((peer) => ({ peer, families: sessionFamilies(peer) }))
    // Most Services have all peers, and share this list.
    const all = peers.map(({ name }) => name)
    const namesOf = (some: typeof sessions) =>
      some.length === all.length ? all : some.map(({ peer }) => peer.name)
    const isFor = (peer: Peer, { prefix }: AnnouncedRoute) =>
      this.#entries.get(prefix.text)!.ads.some((ad) => includesPeer(ad, peer))
    return this.#servicePeers.of(this.#services, (service) => {
      const routes = routesOf(service)
      const included = sessions.filter(({ peer }) => routes.some((route) => isFor(peer, route)))
      if (included.length === 0) return undefined
      const receiving = included.filter(({ peer, families }) =>
        routes.some((route) => families.includes(route.prefix.family) && isFor(peer, route)),
      )
      return { service: service.key, peers: namesOf(included), receivedBy: namesOf(receiving) }
    })
  }

  #draftOf(prefix: Prefix): PrefixDraft {
    const known = this.#entries.get(prefix.text)
    return { prefix, counts: new Map(known?.ads.map((ad, at) => [ad, known.counts[at]!])) }
  }

  /** A prefix becomes another object only when its advertisements differ. */
  #update(drafts: Iterable<PrefixDraft>): void {
    const gone: AdvertisedPrefix[] = []
    const fresh: AdvertisedPrefix[] = []
    for (const { prefix, counts } of drafts) {
      const before = this.#entries.get(prefix.text)
      if (before?.ads.length === counts.size && before.ads.every((ad) => counts.has(ad))) {
        before.counts = before.ads.map((ad) => counts.get(ad)!)
        continue
      }
      if (before) gone.push(before)
      if (counts.size === 0) {
        this.#entries.delete(prefix.text)
        continue
      }
      const entry = { prefix, ads: [...counts.keys()], counts: [...counts.values()] }
      this.#entries.set(prefix.text, entry)
      fresh.push(entry)
      // Each peer of one Service gets the others at this address, too.
      if (before) this.#servicePeers.forget()
    }
    if (gone.length + fresh.length === 0) return
    this.#prefixes = withChange(this.#prefixes, { gone, fresh: fresh.sort(byPrefix) }, byPrefix)
  }
}

const routesOf = ({ bgp }: ServiceAnnouncement): readonly AnnouncedRoute[] =>
  bgp.announce ? bgp.routes : []
