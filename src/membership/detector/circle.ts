// Pure. Chooses the members that watch each other. If each member watched all others, two hundred nodes would send forty thousand pings
// every 200 ms. Instead a hash places all names on a circle, and each member watches the next few on it. So
// every member has equally many watchers in a ring of any size, and all members agree on who watches whom.
//
// The hash separates nodes with similar names, which are probably in one rack. Otherwise a rack that fails
// would take most watchers of its own nodes with it.
import { type GossipRing, isMember, type NodeEntry } from '../swim/ring.ts'

/** Enough that one watcher is alive and finds helpers; few enough for one or two packets in 10 ms. */
export const WATCHED_MAX = 6

interface Neighbor {
  readonly entry: NodeEntry
  readonly distance: number
}

/** The members that this one watches, nearest first. */
export const watchedBy = (ring: GossipRing): NodeEntry[] =>
  nearest(ring, (own, other) => other - own)

/** The members that watch this one, nearest first. */
export const watchersOf = (ring: GossipRing): NodeEntry[] =>
  nearest(ring, (own, other) => own - other)

/** One pass without a sort, because it runs at every change of a large ring. */
function nearest(
  { name, table }: GossipRing,
  distanceOf: (own: number, other: number) => number,
): NodeEntry[] {
  const own = placeOnCircle(name)
  const found: Neighbor[] = []
  for (const entry of table.values()) {
    if (entry.name === name || !isMember(entry)) continue
    const candidate = { entry, distance: distanceOf(own, placeOnCircle(entry.name)) >>> 0 }
    let at = found.length
    while (at > 0 && isNearer(candidate, found[at - 1]!)) at--
    found.splice(at, 0, candidate)
    if (found.length > WATCHED_MAX) found.pop()
  }
  return found.map(({ entry }) => entry)
}

const isNearer = (a: Neighbor, b: Neighbor): boolean =>
  a.distance < b.distance || (a.distance === b.distance && a.entry.name < b.entry.name)

/** FNV-1a with a final mix. Without the mix, names that differ only in their last digit stay neighbors. */
function placeOnCircle(name: string): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193)
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}
