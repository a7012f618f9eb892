// Pure. Finds interfaces of this node that lead to one LAN, and puts them in order: each answers only for addresses
// that none before it can answer for. If all answered, clients would hear two hardware addresses in turn, and
// switches would see the addresses move every minute.
import { REFRESH_EVERY_MS } from '../announce/gratuitous.ts'
import type { L2Link } from '../layer2.ts'
import type { AnsweringLink } from '../table.ts'

/** Each interface that answers refreshes an address in every period, so silence means that a cable was moved. */
const SILENT_PERIODS = 5
/** An interface that is back may be in another LAN now, so it has to hear the others again. */
export const CONFIRM_MS = 3_000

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
}

export interface ArrangedLans {
  /** The same links, those behind others with `ahead`. */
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

  arrange({ members, seen, hasAddress }: LinksToArrange, now: number): ArrangedLans {
    const before = this.#present
    this.#present = new Set(members.map(({ link }) => link.index))
    const existing = new Set(seen.map(({ index }) => index))
    const toBeHeard = this.#updatePairs(before, existing, now)
    // A node may have hundreds of interfaces for Pods, and comparing each with each takes long.
    if (this.#pairs.size === 0 && members.every(({ below }) => below === undefined)) {
      return { links: members.map(({ link }) => link), toBeHeard }
    }
    const links = members.map((member) => {
      const lan = this.#lanOf(member, members)
      if (lan.length === 1) return member.link
      const ranked = lan.toSorted((a, b) =>
        compareRanks(rankOf(a, hasAddress), rankOf(b, hasAddress)),
      )
      const ahead = ranked.slice(0, ranked.indexOf(member)).map(({ link }) => link)
      return ahead.length === 0 ? member.link : { ...member.link, ahead }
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

const compareRanks = (a: readonly number[], b: readonly number[]): number =>
  a.map((value, i) => value - b[i]!).find((difference) => difference !== 0) ?? 0

/** Adds the reason to interfaces that leave the answers to others. */
export function explainLans(
  seen: readonly L2Link[],
  answering: readonly AnsweringLink[],
): readonly L2Link[] {
  return seen.map((link) => {
    const first = answering.find(({ index }) => index === link.index)?.ahead?.[0]
    if (!first) return link
    const why = `${first.name} is in the same LAN, and answers for every address that it may`
    return { ...link, why: link.why ? `${why}; ${link.why}` : why }
  })
}
