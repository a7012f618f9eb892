// Pure. Compares two versions of a long sorted list whose unchanged items are the same objects. Takes microseconds for
// 10,000 items of which few differ, so that the work of a pass follows the size of the change.
import { compareText } from '../problem.ts'

export interface ListChange<T> {
  /** Only in the first list. */
  readonly gone: readonly T[]
  /** Only in the second list. */
  readonly fresh: readonly T[]
}

// All comparisons use `Object.is`. For `===`, V8 reads each object from memory to learn its type, which takes ten times as long.
export const hasSameItems = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && differingPart(a, b).start === a.length

/** The part in which two lists differ: from `start` to the end in each of them. */
function differingPart(before: readonly unknown[], after: readonly unknown[]) {
  const shorter = Math.min(before.length, after.length)
  let start = before === after ? shorter : 0
  while (start < shorter && Object.is(before[start], after[start])) start++
  const growth = after.length - before.length
  const first = start + Math.max(0, -growth)
  let end = before.length
  while (end > first && Object.is(before[end - 1], after[end - 1 + growth])) end--
  return { start, beforeEnd: end, afterEnd: end + growth }
}

/** Both keep the order of their lists. */
export function listChange<T>(before: readonly T[], after: readonly T[]): ListChange<T> {
  const { start, beforeEnd, afterEnd } = differingPart(before, after)
  const gone = new Set(before.slice(start, beforeEnd))
  const fresh = after.slice(start, afterEnd).filter((item) => !gone.delete(item))
  return { gone: [...gone], fresh }
}

export type Compare<T> = (a: T, b: T) => number

/** Maps each version of a sorted list, and keeps the results of the items that the last version had, too. */
export class SortedResults<T, Result> {
  readonly #compare: Compare<T>
  #items: readonly T[] = []
  /** One for each item. Edited in place, because each copy of a long list is work for the garbage collector. */
  #ofItems: (Result | undefined)[] = []
  #results: readonly Result[] = []

  constructor(compare: Compare<T>) {
    this.#compare = compare
  }

  /** Leaves out items whose result is undefined. Returns the same list as long as it has the same results. */
  of(items: readonly T[], build: (item: T) => Result | undefined): readonly Result[] {
    const [known, ofItems] = [this.#items, this.#ofItems]
    if (items === known) return this.#results
    const { start, beforeEnd, afterEnd } = differingPart(known, items)
    let at = start
    const middle = items.slice(start, afterEnd).map((item) => {
      while (at < beforeEnd && known[at] !== item && this.#compare(known[at]!, item) < 0) at++
      return at < beforeEnd && known[at] === item ? ofItems[at++] : build(item)
    })
    const [gone, fresh] = [defined(ofItems.slice(start, beforeEnd)), defined(middle)]
    if (!hasSameItems(gone, fresh)) {
      let place = 0
      for (let index = 0; index < start; index++) if (ofItems[index] !== undefined) place++
      this.#results = spliced(this.#results, place, gone.length, fresh)
    }
    if (middle.length <= FEW) ofItems.splice(start, beforeEnd - start, ...middle)
    else this.#ofItems = spliced(ofItems, start, beforeEnd - start, middle)
    this.#items = items
    return this.#results
  }

  forget(): void {
    this.#items = []
    this.#ofItems = []
    this.#results = []
  }
}

const defined = <T>(list: readonly (T | undefined)[]): T[] =>
  list.filter((item) => item !== undefined)

/** As `toSpliced`, also for more items than a function takes arguments. */
const spliced = <T>(list: readonly T[], start: number, count: number, fresh: readonly T[]): T[] =>
  fresh.length <= FEW
    ? list.toSpliced(start, count, ...fresh)
    : list.slice(0, start).concat(fresh, list.slice(start + count))

/** So many single edits of a list take less time than to look at all of its items. */
const FEW = 8

/** The list without `gone`, and with `fresh`. All are sorted, and no two items of a list are equal to `compare`. */
export function withChange<T>(
  list: readonly T[],
  { gone, fresh }: ListChange<T>,
  compare: Compare<T>,
): readonly T[] {
  if (gone.length + fresh.length <= FEW) {
    // With room for the new items, so that the list is copied only once.
    const next = list.concat(fresh)
    next.length = list.length
    for (const item of gone) next.splice(placeOf(item, next, compare), 1)
    for (const item of fresh) next.splice(placeOf(item, next, compare), 0, item)
    return next
  }
  const dropped = new Set(gone)
  const kept = gone.length > 0 ? list.filter((item) => !dropped.has(item)) : list
  const parts: T[] = []
  let start = 0
  for (const item of fresh) {
    const end = placeOf(item, kept, compare, start)
    for (; start < end; start++) parts.push(kept[start]!)
    parts.push(item)
  }
  return parts.concat(kept.slice(start))
}

/** The index of the first item that is not before this one. */
export function placeOf<Key, T extends Key>(
  item: Key,
  list: readonly T[],
  compare: Compare<Key>,
  start = 0,
): number {
  let low = start
  for (let high = list.length; low < high;) {
    const middle = (low + high) >> 1
    if (compare(list[middle]!, item) < 0) low = middle + 1
    else high = middle
  }
  return low
}

export interface KeyedRow {
  readonly key: string
}

export const byKey = (a: KeyedRow, b: KeyedRow): number => compareText(a.key, b.key)

/** `rows` are sorted by key. */
export function rowOf<Row extends KeyedRow>(rows: readonly Row[], key: string): Row | undefined {
  const found = rows[placeOf({ key }, rows, byKey)]
  return found?.key === key ? found : undefined
}

/** Builds the rows with these keys again; undefined removes one. Returns the same list if it gets the same rows. */
export function withRows<Row extends KeyedRow>(
  rows: readonly Row[],
  keys: Iterable<string>,
  build: (key: string, before: Row | undefined) => Row | undefined,
): readonly Row[] {
  const change = { gone: [] as Row[], fresh: [] as Row[] }
  for (const key of [...keys].sort(compareText)) {
    const before = rowOf(rows, key)
    const now = build(key, before)
    if (now === before) continue
    if (before) change.gone.push(before)
    if (now) change.fresh.push(now)
  }
  return change.gone.length + change.fresh.length > 0 ? withChange(rows, change, byKey) : rows
}
