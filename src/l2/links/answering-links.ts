// Pure. Which interfaces answer now, and what elections may know of them: puts together the rules for an interface
// that came back (link-admission.ts, steady-links.ts) and for several in one LAN (shared-lans.ts).
import type { L2Link } from '../layer2.ts'
import type { AnsweringLink } from '../table.ts'
import { LinkAdmission } from './link-admission.ts'
import type { LinkOverview } from './links.ts'
import { explainLans, type LinksToArrange, SharedLans } from './shared-lans.ts'
import { SteadyLinks } from './steady-links.ts'

export interface LinkDecision {
  /** Interfaces that answer now. The same objects as before where nothing changed. */
  readonly links: readonly AnsweringLink[]
  /** All interfaces as `Layer2.links` returns them. */
  readonly reported: readonly L2Link[]
  /** True if an interface that answered before has its carrier again, whether it has to wait or not. */
  readonly hasReturned: boolean
  /** True if all addresses are to be announced again now. */
  readonly announceAll: boolean
  /** Interfaces that announce one address now, to be heard by one that is back. */
  readonly toBeHeard: readonly AnsweringLink[]
}

export class AnsweringLinks {
  readonly admission = new LinkAdmission()
  readonly #steady = new SteadyLinks()
  readonly #lans: SharedLans
  #links: readonly AnsweringLink[] = []

  constructor(refreshEveryMs?: number) {
    this.#lans = new SharedLans(refreshEveryMs)
  }

  /** An interface received a frame that another one sent. Returns true if that changes who answers. */
  hear(indexes: readonly [number, number], now: number): boolean {
    return this.#lans.hear(indexes, now)
  }

  /** `hasAddress` and `routesOf` are as in `LinksToArrange`. */
  decide(
    { seen, answering, below }: LinkOverview,
    hasAddress: (link: AnsweringLink) => boolean,
    now: number,
    routesOf?: LinksToArrange['routesOf'],
  ): LinkDecision {
    const admitted = this.admission.admit({ seen, answering }, now)
    const steady = this.#steady.read(seen, now)
    const isSteady = new Set(steady.filter(({ arp, ndp }) => arp || ndp).map(({ index }) => index))
    const members = admitted.answering.map((link) => {
      return { link, below: below.get(link.index), isSteady: isSteady.has(link.index) }
    })
    const { links, toBeHeard } = this.#lans.arrange({ members, seen, hasAddress, routesOf }, now)
    this.#links = links.map((link) => this.#keepIfSame(link))
    return {
      links: this.#links,
      reported: explainLans(steady, links),
      hasReturned: admitted.hasReturned,
      announceAll: admitted.announceAll,
      toBeHeard: this.#links.filter(({ index }) => toBeHeard.includes(index)),
    }
  }

  /** When to decide again. `Infinity`: not before something changes. */
  nextAt(): number {
    return Math.min(this.admission.nextAt(), this.#steady.nextAt(), this.#lans.nextAt())
  }

  #keepIfSame(link: AnsweringLink): AnsweringLink {
    const last = this.#links.find(({ index }) => index === link.index)
    return last && JSON.stringify(last) === JSON.stringify(link) ? last : link
  }
}
