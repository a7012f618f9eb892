// Pure. Compares parsed values. Not with node:util's deep equality, because that cannot look into a `Secret` and
// would find any two passwords equal.
import { Secret } from '../../api/fields/secret.ts'

export function sameValue(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  if (a instanceof Secret || b instanceof Secret) {
    return a instanceof Secret && b instanceof Secret && a.reveal() === b.reveal()
  }
  if (Array.isArray(a) || Array.isArray(b)) return sameList(a, b)
  if (a instanceof Set || b instanceof Set) return sameSet(a, b)
  if (a instanceof Map || b instanceof Map) return sameMap(a, b)
  return sameFields(a as Record<string, unknown>, b as Record<string, unknown>)
}

function sameList(a: unknown, b: unknown): boolean {
  if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false
  return a.every((item, index) => sameValue(item, b[index]))
}

function sameSet(a: object, b: object): boolean {
  if (!(a instanceof Set) || !(b instanceof Set) || a.size !== b.size) return false
  return [...a].every((item) => b.has(item))
}

function sameMap(a: object, b: object): boolean {
  if (!(a instanceof Map) || !(b instanceof Map) || a.size !== b.size) return false
  return [...a].every(([key, value]) => b.has(key) && sameValue(value, b.get(key)))
}

/** Returns `before` when both are equal, because results are remembered by object identity. */
export const keepIdentity = <T>(before: T | undefined, now: T): T =>
  before !== undefined && sameValue(before, now) ? before : now

/** An undefined field equals a missing one. */
function sameFields(a: Record<string, unknown>, b: Record<string, unknown>): boolean {
  for (const key in a) if (!sameValue(a[key], b[key])) return false
  for (const key in b) if (!Object.hasOwn(a, key) && b[key] !== undefined) return false
  return true
}
