// Pure. An immutable map, sorted by key. Its entries lie in short leaves, and a copy shares all leaves without a change. So a
// copy with a few changes takes microseconds, and so does the comparison with it. Copying a Map with 10,000 entries takes 1 ms.

import { compareText } from '../problem.ts'
import { sameValue } from './same.ts'
import { listChange, placeOf } from './sorted-lists.ts'

const LEAF_MAX = 128
/** A shorter leaf joins the next one. */
const LEAF_MIN = 32

/** Sorted, and never empty. */
interface Leaf<V> {
  readonly keys: readonly string[]
  readonly values: readonly V[]
}

/** The value undefined removes a key. */
type Edit<V> = readonly [string, V | undefined]

export class SortedMap<V> implements ReadonlyMap<string, V> {
  readonly #leaves: readonly Leaf<V>[]
  readonly size: number

  constructor(leaves: readonly Leaf<V>[] = [], size = 0) {
    this.#leaves = leaves
    this.size = size
  }

  /** Returns a copy with these edits. Of several for one key, the last one counts. */
  with(edits: Iterable<Edit<V>>): SortedMap<V> {
    const sorted = [...new Map(edits)].sort(([a], [b]) => compareText(a, b))
    const byLeaf = Map.groupBy(sorted, ([key]) => this.#leafAt(key))
    const leaves = [...this.#leaves]
    let { size } = this
    // From the end, so that the leaves before keep their places.
    for (const [at, own] of [...byLeaf].reverse()) {
      const leaf = leaves[at] ?? NO_ENTRIES
      const edited = withEdits(leaf, own)
      size += edited.keys.length - leaf.keys.length
      const next = edited.keys.length < LEAF_MIN ? leaves[at + 1] : undefined
      leaves.splice(at, next ? 2 : 1, ...split(next ? joined(edited, next) : edited))
    }
    return new SortedMap(leaves, size)
  }

  /** The keys whose values differ from those of another copy. */
  changedKeys(before: SortedMap<V>): Set<string> {
    const { gone, fresh } = listChange(before.#leaves, this.#leaves)
    const [old, now] = [joined(...gone), joined(...fresh)]
    const changed = new Set<string>()
    for (let from = 0, to = 0; from < old.keys.length || to < now.keys.length;) {
      const a = old.keys[from]
      const b = now.keys[to]
      if (Object.is(a, b)) {
        if (!Object.is(old.values[from++], now.values[to++])) changed.add(b!)
      } else if (b === undefined || (a !== undefined && a < b)) changed.add(old.keys[from++]!)
      else changed.add(now.keys[to++]!)
    }
    return changed
  }

  get(key: string): V | undefined {
    const { keys, values } = this.#leaves[this.#leafAt(key)] ?? NO_ENTRIES
    const at = placeOf(key, keys, compareText)
    return keys[at] === key ? values[at] : undefined
  }

  has(key: string): boolean {
    return this.get(key) !== undefined
  }

  *entries(): MapIterator<[string, V]> {
    for (const { keys, values } of this.#leaves) {
      for (let at = 0; at < keys.length; at++) yield [keys[at]!, values[at]!]
    }
  }

  *keys(): MapIterator<string> {
    for (const { keys } of this.#leaves) yield* keys
  }

  *values(): MapIterator<V> {
    for (const { values } of this.#leaves) yield* values
  }

  [Symbol.iterator](): MapIterator<[string, V]> {
    return this.entries()
  }

  forEach(callback: (value: V, key: string, map: ReadonlyMap<string, V>) => void): void {
    for (const [key, value] of this.entries()) callback(value, key, this)
  }

  /** The place of the last leaf that does not begin after the key, or 0. */
  #leafAt(key: string): number {
    let low = 0
    for (let high = this.#leaves.length - 1; low < high;) {
      const middle = (low + high + 1) >> 1
      if (key < this.#leaves[middle]!.keys[0]!) high = middle - 1
      else low = middle
    }
    return low
  }
}

/** The keys whose values differ. Only two sorted maps can answer without a look at every entry. */
export function changedKeys<V>(
  before: ReadonlyMap<string, V>,
  now: ReadonlyMap<string, V>,
): Set<string> {
  if (before === now) return new Set()
  if (before instanceof SortedMap && now instanceof SortedMap) return now.changedKeys(before)
  const changed = new Set(before.keys().filter((key) => !now.has(key)))
  for (const [key, value] of now) if (!sameValue(before.get(key), value)) changed.add(key)
  return changed
}

const NO_ENTRIES: Leaf<never> = { keys: [], values: [] }

/** `edits` are sorted, so that each one moves at most the entries that the leaf had before. */
function withEdits<V>(leaf: Leaf<V>, edits: readonly Edit<V>[]): Leaf<V> {
  const [keys, values] = [[...leaf.keys], [...leaf.values]]
  let at = 0
  for (const [key, value] of edits) {
    at = placeOf(key, keys, compareText, at)
    const isThere = keys[at] === key
    if (isThere && value !== undefined) values[at] = value
    else if (isThere) {
      keys.splice(at, 1)
      values.splice(at, 1)
    } else if (value !== undefined) {
      keys.splice(at, 0, key)
      values.splice(at, 0, value)
    }
  }
  return { keys, values }
}

const joined = <V>(...leaves: readonly Leaf<V>[]): Leaf<V> => ({
  keys: ([] as string[]).concat(...leaves.map(({ keys }) => keys)),
  values: ([] as V[]).concat(...leaves.map(({ values }) => values)),
})

/** Leaves of about equal size; none for no entries. */
function split<V>({ keys, values }: Leaf<V>): Leaf<V>[] {
  const size = Math.ceil(keys.length / Math.ceil(keys.length / LEAF_MAX))
  const leaves: Leaf<V>[] = []
  for (let at = 0; at < keys.length; at += size) {
    leaves.push({ keys: keys.slice(at, at + size), values: values.slice(at, at + size) })
  }
  return leaves
}
