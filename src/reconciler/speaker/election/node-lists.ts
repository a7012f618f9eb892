// Pure. Questions about sorted lists of nodes. The same list of a thousand nodes serves the elections of thousands of
// addresses, so no answer may need a look at all of its nodes each time.

type Nodes = readonly string[]

/** To search a list up to this length is quicker than to remember something about it. */
const SHORT_MAX = 16

const SETS = new WeakMap<Nodes, ReadonlySet<string>>()

export function isAmong(nodes: Nodes, node: string): boolean {
  if (nodes.length <= SHORT_MAX) return nodes.includes(node)
  const known = SETS.get(nodes)
  if (known) return known.has(node)
  SETS.set(nodes, new Set(nodes))
  return isAmong(nodes, node)
}

/** The nodes that are also in `some`, sorted. */
export const commonNodes = (nodes: Nodes, some: ReadonlySet<string>): Nodes =>
  [...some].filter((node) => isAmong(nodes, node)).sort()

/** By the later list, then by the earlier one. */
const ADDED = new WeakMap<Nodes, WeakMap<Nodes, Nodes>>()
const NONE: Nodes = []

/** The nodes that only `after` has. */
export function addedTo(before: Nodes, after: Nodes): Nodes {
  if (before === after) return NONE
  const known = ADDED.get(after)?.get(before)
  if (known) return known
  const added = after.filter((node) => !isAmong(before, node))
  if (after.length > SHORT_MAX) {
    ADDED.set(after, (ADDED.get(after) ?? new WeakMap()).set(before, added))
  }
  return added
}
