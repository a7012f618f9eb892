// Pure. Parses objects that may have fields of a later version of Ferrule. The API server drops misspelt fields, so an unknown
// field that it has stored is in a newer CRD, as after a rollback of the images. Such a field must not take the object out of force.
import type { RawObject } from '../api/kinds.ts'
import { type ParsedObject, parseObject, unknownPaths } from './parse.ts'
import type { Problem } from './problem.ts'

export type ParsedStoredObject = ParsedObject & {
  /** One for each field that the object lacks, because this version does not know it. */
  readonly warnings?: readonly Problem[]
}

const IGNORED =
  'this version of Ferrule does not know the field, and ignores it; upgrade Ferrule, or remove the field'

/** An unknown value of a known field stays a problem, because no other value is sure to mean the same. */
export function parseStoredObject(raw: RawObject, ownNamespace: string): ParsedStoredObject {
  const strict = parseObject(raw, ownNamespace)
  if ('object' in strict) return strict
  const unknown = strict.problems.filter(({ code }) => code === 'unknown-field')
  if (unknown.length === 0) return strict
  const known = parseObject(withoutUnknownFields(raw), ownNamespace)
  // An unknown field may replace one that this version requires.
  if ('problems' in known) return { problems: [...unknown, ...known.problems] }
  const warnings = unknown.map(
    (problem): Problem => ({ ...problem, message: IGNORED, severity: 'warning' }),
  )
  return { ...known, warnings }
}

/** For the webhook. A write may keep the unknown fields of the stored object, and may add none, because it would have no effect. */
export function parseWrite(
  raw: RawObject,
  stored: { readonly spec?: unknown } | null | undefined,
  ownNamespace: string,
): ParsedStoredObject {
  const before = stored && { ...raw, spec: stored.spec }
  const kept = new Set(before ? unknownPaths(before).map(fieldOf) : [])
  const addsNone = kept.size > 0 && unknownPaths(raw).every((path) => kept.has(fieldOf(path)))
  return addsNone ? parseStoredObject(raw, ownNamespace) : parseObject(raw, ownNamespace)
}

/** Without indexes, because a write may move the entries of a list. */
const fieldOf = (path: readonly PropertyKey[]): string =>
  path.filter((step) => typeof step === 'string').join('.')

type Fields = Record<PropertyKey, unknown>

export function withoutUnknownFields(raw: RawObject): RawObject {
  const copy = structuredClone(raw)
  for (const path of unknownPaths(raw)) {
    const parent = path.slice(0, -1).reduce<unknown>((at, step) => (at as Fields)[step], copy)
    delete (parent as Fields)[path.at(-1)!]
  }
  return copy
}
