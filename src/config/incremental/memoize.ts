// Pure. The one way to keep a result from pass to pass. A cached function gets everything that it reads as an argument, and
// never the whole world. So there is no list of inputs to keep by hand, and none can be forgotten.
import type { Steps } from '../../tasks/steps.ts'
import { hasSameItems } from './sorted-lists.ts'

/** Compares by identity. A list may be another one with the same items, because `filter` and `map` always return a new one. */
const isSameInput = (a: unknown, b: unknown): boolean =>
  Object.is(a, b) || (Array.isArray(a) && Array.isArray(b) && hasSameItems(a, b))

/** Returns the last result while all arguments are the same. `compute` must read nothing else that changes. */
export function memoize<Args extends readonly unknown[], Result>(
  compute: (...args: Args) => Result,
): (...args: Args) => Result {
  let last: { readonly args: Args; readonly result: Result } | undefined
  return (...args) => {
    if (!last || !hasSameFields(last.args, args)) last = { args, result: compute(...args) }
    return last.result
  }
}

/** As `memoize`, for a computation in steps. */
export function memoizeSteps<Args extends readonly unknown[], Result>(
  compute: (...args: Args) => Steps<Result>,
): (...args: Args) => Steps<Result> {
  let last: { readonly args: Args; readonly result: Result } | undefined
  return function* (...args) {
    if (!last || !hasSameFields(last.args, args)) last = { args, result: yield* compute(...args) }
    return last.result
  }
}

/** The same comparison for named arguments, such as the context of a table. */
export function hasSameFields<Fields extends object>(a: Fields | undefined, b: Fields): boolean {
  if (!a) return false
  for (const key in a) if (!isSameInput(a[key], b[key])) return false
  for (const key in b) if (!(key in a) && b[key] !== undefined) return false
  return true
}
