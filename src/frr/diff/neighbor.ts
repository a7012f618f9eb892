// Pure. The lines about one neighbor of a `router bgp`, and the order in which FRR accepts them. Separate
// from router-diff.ts, because FRR dictates this order and Ferrule does not choose it.

import type { PlacedLine } from '../syntax/placed-lines.ts'
import type { ConfigContext } from '../syntax/tree.ts'

/** The neighbor or peer group that a line or slot configures. */
export function neighborOf(slot: string): string | undefined {
  if (!slot.startsWith('neighbor ')) return undefined
  const end = slot.indexOf(' ', 9)
  return end < 0 ? slot.slice(9) : slot.slice(9, end)
}

const DECLARING: ReadonlySet<string> = new Set(['remote-as', 'interface', 'peer-group'])

/** Names with a line that declares them. When that line goes, FRR forgets all others of the neighbor. */
export function declaredNeighbors(router: ConfigContext | undefined): Set<string> {
  const names = new Set<string>()
  for (const slot of router?.lines.keys() ?? []) {
    const name = neighborOf(slot)
    if (name !== undefined && DECLARING.has(slot.split(' ')[2]!)) names.add(name)
  }
  return names
}

/** True for `neighbor NAME peer-group`, which declares a group instead of joining one. */
export const isPeerGroup = (router: ConfigContext, name: string): boolean =>
  router.lines.get(`neighbor ${name} peer-group`) === `neighbor ${name} peer-group`

/** Lines from this rank on start sessions. They are sent last, when the address families are active. */
export const STARTING_RANK = 7

/**
 * FRR accepts lines in this order: groups, each neighbor's AS, its membership in a group, the rest. BFD follows, because it
 * takes its addresses and its hop limit from the other lines.
 */
export function neighborLineRank(router: ConfigContext, slot: string): number {
  const name = neighborOf(slot)
  if (name === undefined) return slot.startsWith('bgp listen') ? STARTING_RANK : 0
  const group = isPeerGroup(router, name)
  const key = slot.split(' ')[2]
  if (key === 'peer-group') return group ? 0 : 3
  if (key === 'remote-as' || key === 'interface') return group ? 1 : 2
  if (slot.endsWith(' timers connect')) return STARTING_RANK + 1
  if (key !== 'bfd') return 4
  return slot.endsWith(' bfd') ? 5 : 6
}

/** Every line of a neighbor, in the order that creates it again. */
export function linesOfNeighbor(router: ConfigContext, name: string): PlacedLine[] {
  const about = ([slot]: readonly [string, string]): boolean => neighborOf(slot) === name
  const own = [...router.lines].filter(about).sort(byRank(router))
  const startsSession = ([slot]: readonly [string, string]): boolean =>
    neighborLineRank(router, slot) >= STARTING_RANK
  const path = [router.opener]
  const families = [...router.contexts.values()].flatMap((family) =>
    [...family.lines]
      .filter(about)
      .sort(([a], [b]) => Number(isActivation(a)) - Number(isActivation(b)))
      .map(([, line]) => ({ path: [router.opener, family.opener], line })),
  )
  return [
    ...own.filter((entry) => !startsSession(entry)).map(([, line]) => ({ path, line })),
    ...families,
    // Last, because it starts the session, and the OPEN message names the active address families.
    ...own.filter(startsSession).map(([, line]) => ({ path, line })),
  ]
}

export const isActivation = (slot: string): boolean =>
  slot.startsWith('neighbor ') && slot.endsWith(' activate')

const byRank =
  (router: ConfigContext) =>
  ([a]: readonly [string, string], [b]: readonly [string, string]): number =>
    neighborLineRank(router, a) - neighborLineRank(router, b)
