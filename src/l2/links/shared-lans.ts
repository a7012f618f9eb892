// Pure. Finds interfaces of this node that lead to one LAN, and chooses one for each address. If all answered, clients
// would hear two hardware addresses in turn. The kernel's route to the address's network decides, because rp_filter drops
// the packets of that network on every other interface. Without such a route, a fixed order decides.
import { widthOf } from '../../net/address.ts'
import { someNames } from '../../program/words.ts'
import { REFRESH_EVERY_MS } from '../announce/gratuitous.ts'
import type { L2Link } from '../layer2.ts'
import { type AnsweringLink, bytesOf, type LanRoute } from '../table.ts'
import type { LinkRoute } from '../wire/gateway-dumps.ts'

/** Each interface that answers refreshes an address in every period, so silence means that a cable was moved. */
const SILENT_PERIODS = 5
/** An interface that is back may be in another LAN now, so it has to hear the others again. */
export const CONFIRM_MS = 3_000
/** Each frame is compared with the routes of its LAN. The widest ones stay, because a CNI may add one for each Pod. */
const ROUTES_MAX = 64

export interface LanMember {
  readonly link: AnsweringLink
  /** Index of the interface below a macvlan. Both are always in one LAN. */
  readonly below: number | undefined
  /** False if it came back a short time ago (steady-links.ts). */
  readonly isSteady: boolean
}

export interface LinksToArrange {
  readonly members: readonly LanMember[]
  /** All interfaces, whether they can answer now or not. */
  readonly seen: readonly L2Link[]
  /**
   * False if the kernel has no address on the interface, besides link-local ones. It may then drop what clients send.
   * Called only for interfaces that share a LAN, because the look-up is slow on machines with many addresses.
   */
  readonly hasAddress: (link: AnsweringLink) => boolean
  /** Called once, with the indexes of all interfaces that share a LAN. Absent: the kernel has no routes. */
  readonly routesOf?: ((indexes: readonly number[]) => readonly LinkRoute[]) | undefined
}

export interface ArrangedLans {
  /** The same links, with `ahead` and `routes` where they share a LAN. */
  readonly links: readonly AnsweringLink[]
  /** Indexes of interfaces that have to announce something now, to be heard by one that is back. */
  readonly toBeHeard: readonly number[]
}

interface Pair {
  readonly indexes: readonly [number, number]
  /** When this node forgets that both are in one LAN. `Infinity` while one of them cannot answer. */
  until: number
}

export class SharedLans {
  readonly #pairs = new Map<string, Pair>()
  readonly #heardMs: number
  #present: ReadonlySet<number> = new Set()

  constructor(refreshEveryMs = REFRESH_EVERY_MS) {
    this.#heardMs = SILENT_PERIODS * Math.max(refreshEveryMs, REFRESH_EVERY_MS)
  }

  /** An interface received a frame that another one sent. Returns true if this was not known. */
  hear(indexes: readonly [number, number], now: number): boolean {
    const [a, b] = indexes
    if (a === b || !this.#present.has(a) || !this.#present.has(b)) return false
    const key = `${Math.min(a, b)} ${Math.max(a, b)}`
    const isNew = !this.#pairs.has(key)
    this.#pairs.set(key, { indexes, until: now + this.#heardMs })
    return isNew
  }

  arrange({ members, seen, hasAddress, routesOf }: LinksToArrange, now: number): ArrangedLans {
    const before = this.#present
    this.#present = new Set(members.map(({ link }) => link.index))
    const existing = new Set(seen.map(({ index }) => index))
    const toBeHeard = this.#updatePairs(before, existing, now)
    // A node may have hundreds of interfaces for Pods, and comparing each with each takes long.
    const mayShare = this.#pairs.size > 0 || members.some(({ below }) => below !== undefined)
    const lans = members.map((member) => (mayShare ? this.#lanOf(member, members) : [member]))
    const sharing = members.filter((_, at) => lans[at]!.length > 1)
    const allRoutes = routesOf?.(sharing.map(({ link }) => link.index)) ?? []
    const links = members.map(({ link }, at) => {
      const lan = lans[at]!
      if (lan.length === 1) return link
      const ranked = lan.toSorted((a, b) =>
        compareRanks(rankOf(a, hasAddress), rankOf(b, hasAddress)),
      )
      const ahead = ranked.slice(0, ranked.indexOf(members[at]!)).map((member) => member.link)
      const routes = routesInto(ranked, allRoutes)
      const routed = routes.some((route) => route.link !== ranked[0]!.link)
        ? { ...link, routes }
        : link
      return ahead.length === 0 ? routed : { ...routed, ahead }
    })
    return { links, toBeHeard }
  }

  /** When to arrange again. `Infinity`: not before something changes. */
  nextAt(): number {
    return Math.min(...[...this.#pairs.values()].map(({ until }) => until))
  }

  #updatePairs(before: ReadonlySet<number>, existing: ReadonlySet<number>, now: number): number[] {
    const toBeHeard = new Set<number>()
    for (const [key, pair] of this.#pairs) {
      const { indexes } = pair
      const returned = indexes.filter((index) => !before.has(index))
      if (now >= pair.until || !indexes.every((index) => existing.has(index)))
        this.#pairs.delete(key)
      else if (!indexes.every((index) => this.#present.has(index)))
        pair.until = Number.POSITIVE_INFINITY
      else if (returned.length > 0) {
        pair.until = now + CONFIRM_MS
        for (const index of indexes) if (before.has(index)) toBeHeard.add(index)
      }
    }
    return [...toBeHeard]
  }

  /** All members that are in one LAN with this one, directly or through others. */
  #lanOf(member: LanMember, members: readonly LanMember[]): LanMember[] {
    const lan = new Set([member])
    for (const member of lan) {
      for (const other of members) if (this.#areTogether(member, other)) lan.add(other)
    }
    return [...lan]
  }

  #areTogether(a: LanMember, b: LanMember): boolean {
    const [i, j] = [a.link.index, b.link.index]
    return a.below === j || b.below === i || this.#pairs.has(`${Math.min(i, j)} ${Math.max(i, j)}`)
  }
}

/** The lowest comes first. A macvlan only lives as long as the interface below it. */
const rankOf = (
  { link, below, isSteady }: LanMember,
  hasAddress: LinksToArrange['hasAddress'],
): readonly number[] => [
  below === undefined ? 0 : 1,
  hasAddress(link) ? 0 : 1,
  isSteady ? 0 : 1,
  link.index,
]

/** The longest prefix comes first. Routes of equal rank keep the kernel's order. */
function routesInto(ranked: readonly LanMember[], all: readonly LinkRoute[]): LanRoute[] {
  const members = new Map(ranked.map((member) => [member.link.index, member]))
  const tables = ranked.map(({ link }) => all.find(({ index }) => index === link.index)?.table)
  const rankOfRoute = ({ prefix, index, table }: LinkRoute) => [
    widthOf(prefix.family) - prefix.length,
    // A loose cable must not move addresses between two interfaces of one subnet all the time.
    members.get(index)!.isSteady ? 0 : 1,
    // No metric compares the routes of two VRFs.
    tables.indexOf(table),
  ]
  return all
    .filter(({ index }) => members.has(index))
    .sort((a, b) => compareRanks(rankOfRoute(a), rankOfRoute(b)))
    .slice(-ROUTES_MAX)
    .map(({ prefix, index }) => ({
      text: prefix.text,
      bytes: bytesOf(prefix),
      length: prefix.length,
      link: members.get(index)!.link,
    }))
}

const compareRanks = (a: readonly number[], b: readonly number[]): number =>
  a.map((value, i) => value - b[i]!).find((difference) => difference !== 0) ?? 0

/** Adds the reason to interfaces that leave the answers to others. */
export function explainLans(
  seen: readonly L2Link[],
  answering: readonly AnsweringLink[],
): readonly L2Link[] {
  return seen.map((link) => {
    const arranged = answering.find(({ index }) => index === link.index)
    const why = arranged && whyOthersAnswer(arranged)
    if (!why) return link
    const subnets = subnetsByInterface(arranged).get(link.name)
    const insteadOf = arranged.ahead?.[0]?.name
    const routed = subnets && insteadOf && { routed: { insteadOf, subnets } }
    return { ...link, why: link.why ? `${why}; ${link.why}` : why, ...routed }
  })
}

function subnetsByInterface({ routes = [] }: AnsweringLink): Map<string, string[]> {
  const used = routes.filter((route) => route === routes.find(({ text }) => text === route.text))
  const byName = Map.groupBy(used, ({ link }) => link.name)
  return new Map([...byName].map(([name, some]) => [name, some.map(({ text }) => text)]))
}

function whyOthersAnswer(link: AnsweringLink): string {
  const { name, ahead } = link
  const byName = subnetsByInterface(link)
  const networksOf = (through: string) =>
    `${someNames(byName.get(through)!)}, which the kernel routes through ${through}`
  const first = ahead?.[0]
  if (first) {
    const except = byName.has(name) ? `, except in ${networksOf(name)}` : ''
    return `${first.name} is in the same LAN, and answers for every address that it may${except}`
  }
  return [...byName.keys()]
    .filter((other) => other !== name)
    .map((other) => `${other} is in the same LAN, and answers for ${networksOf(other)}`)
    .join('; ')
}
