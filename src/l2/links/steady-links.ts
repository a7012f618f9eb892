// Pure. Decides when an interface that came back counts as able to answer again. Nodes are elected by what their
// interfaces can do, so without this rule a loose cable would move addresses back and forth. link-admission.ts
// decides when the interface really answers, which is sooner.
import type { L2Link } from '../layer2.ts'

export const STAND_MS = 5_000
/**
 * An interface that returns again within this time has to stay up this long. So it moves an address at most four
 * times in three minutes: EVPN fabrics take the fifth move for an error, and may freeze the address (RFC 7432
 * §15.1).
 */
export const STAND_AGAIN_MS = 180_000

type Protocol = 'arp' | 'ndp'

interface Ability {
  readonly isAble: boolean
  readonly returnedAt: number
  /** It does not count before this time. */
  readonly steadyAt: number
}

export class SteadyLinks {
  /** By protocol and index of the interface. An ability that never was has no entry. */
  #abilities: ReadonlyMap<string, Ability> = new Map()
  #nextAt = Number.POSITIVE_INFINITY

  /** Returns the same links without the abilities that have returned too lately. */
  read(links: readonly L2Link[], now: number): readonly L2Link[] {
    const before = this.#abilities
    const after = new Map<string, Ability>()
    const isSteady = (link: L2Link, protocol: Protocol): boolean => {
      const key = `${protocol} ${link.index}`
      const ability = nextOf(before.get(key), link[protocol], now)
      if (ability) after.set(key, ability)
      return !ability?.isAble || ability.steadyAt <= now
    }
    const read = links.map((link) => {
      const arp = isSteady(link, 'arp')
      const ndp = isSteady(link, 'ndp')
      return arp && ndp ? link : withoutUnsteady(link, { arp, ndp })
    })
    // Deleted interfaces are forgotten with the old map.
    this.#abilities = after
    const waiting = [...after.values()].filter(({ isAble, steadyAt }) => isAble && steadyAt > now)
    this.#nextAt = Math.min(...waiting.map(({ steadyAt }) => steadyAt))
    return read
  }

  /** When to read again. `Infinity`: not before something changes. */
  nextAt(): number {
    return this.#nextAt
  }
}

/** The first time counts at once. */
function nextOf(last: Ability | undefined, isAble: boolean, now: number): Ability | undefined {
  if (!last) {
    return isAble ? { isAble, returnedAt: Number.NEGATIVE_INFINITY, steadyAt: now } : undefined
  }
  if (!isAble || last.isAble) return { ...last, isAble }
  const standMs = now - last.returnedAt < STAND_AGAIN_MS ? STAND_AGAIN_MS : STAND_MS
  return { isAble, returnedAt: now, steadyAt: now + standMs }
}

function withoutUnsteady(link: L2Link, steady: Readonly<Record<Protocol, boolean>>): L2Link {
  const what = [steady.arp ? [] : 'ARP', steady.ndp ? [] : 'NDP'].flat().join(' and ')
  const why = `no ${what} for now: it was lost, and came back a short time ago`
  return {
    ...link,
    arp: link.arp && steady.arp,
    ndp: link.ndp && steady.ndp,
    isUnsteady: true,
    why: link.why ? `${why}; ${link.why}` : why,
  }
}
