// Pure. Chooses the members that watch each other. If each member watched all others, two hundred nodes would send forty thousand pings
// every 200 ms. Instead a hash places all names on a circle, and each member watches its neighbor on each side. So a member
// of any ring does as much as one of three, and all members agree on who watches whom. The two members behind each neighbor
// are helpers: they show whether this member is cut off, and they become neighbors when the nearer ones die.
//
// The hash separates nodes with similar names, which are probably in one rack. Otherwise a rack that fails
// would take most watchers of its own nodes with it.
import { type GossipRing, isMember, type NodeEntry } from '../swim/ring.ts'
import { isFerrule } from '../wire/message.ts'

/** Enough helpers that half of them outlive a rack. */
const EACH_SIDE = 3

export interface NearMember {
  readonly entry: NodeEntry
  /** No member with a fast detector stands between it and this one. Otherwise it is a helper. */
  readonly isNeighbor: boolean
}

/** In a small ring, a member is on both sides and appears once. */
export function nearMembersOf(ring: GossipRing): NearMember[] {
  const sides = [nearest(ring, 1), nearest(ring, -1)]
  const neighbors = sides.flatMap((side) => {
    const first = side.findIndex(({ vsn }) => isFerrule(vsn))
    return first < 0 ? side : side.slice(0, first + 1)
  })
  const all = new Set([...neighbors, ...sides.flat()])
  return [...all].map((entry) => ({ entry, isNeighbor: neighbors.includes(entry) }))
}

interface PlacedMember {
  readonly entry: NodeEntry
  readonly distance: number
}

/** Nearest first. One pass without a sort, because it runs at every change of a large ring. */
function nearest({ name, table }: GossipRing, direction: 1 | -1): NodeEntry[] {
  const own = placeOnCircle(name)
  const found: PlacedMember[] = []
  for (const entry of table.values()) {
    if (entry.name === name || !isMember(entry)) continue
    const candidate = { entry, distance: (direction * (placeOnCircle(entry.name) - own)) >>> 0 }
    let at = found.length
    while (at > 0 && isNearer(candidate, found[at - 1]!)) at--
    found.splice(at, 0, candidate)
    if (found.length > EACH_SIDE) found.pop()
  }
  return found.map(({ entry }) => entry)
}

const isNearer = (a: PlacedMember, b: PlacedMember): boolean =>
  a.distance < b.distance || (a.distance === b.distance && a.entry.name < b.entry.name)

/** FNV-1a with a final mix. Without the mix, names that differ only in their last digit stay neighbors. */
function placeOnCircle(name: string): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < name.length; i++) hash = Math.imul(hash ^ name.charCodeAt(i), 0x01000193)
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}
