// Pure. Finds the objects in one parsed document of a file: an object, a list, or something else, which is a mistake.
import { VIP_LABEL } from '../api/annotations.ts'
import { GROUP, KINDS, type RawObject } from '../api/kinds.ts'
import { isFormerConfig } from '../config/former-config.ts'
import { nearest } from '../config/nearest.ts'
import { isNearlyRead, isReadKind, refOf } from '../config/parse.ts'
import { type ObjectRef, refKey, type Severity } from '../config/problem.ts'
import { firstWord } from '../config/quotes.ts'
import { asStored, FORMER_CONFIG } from './as-stored.ts'
import { secretFrom } from './written-secret.ts'

export interface FileObject {
  readonly key: string
  readonly ref: ObjectRef
  readonly raw: RawObject
  /** A Secret that only the cluster will have. It counts while no file has the Secret itself. */
  readonly isPlaceholder?: true
}

export interface ObjectMistake {
  readonly code: string
  readonly message: string
  readonly severity?: Severity
}

interface Found {
  readonly entries: FileObject[]
  readonly problems: ObjectMistake[]
}

// Ferrule writes these kinds. Copies of them among the user's objects mean nothing.
const STATUS_KINDS: ReadonlySet<string> = new Set(
  KINDS.filter(({ role }) => role === 'status').map(({ kind }) => kind),
)

export function objectsIn(value: unknown, defaultNamespace: string): Found {
  if (value === null || value === undefined) return { entries: [], problems: [] }
  const reject = (code: string, message: string): Found => ({
    entries: [],
    problems: [{ code, message }],
  })
  // The items of a List are read one by one, each as a sequence of one object.
  if (Array.isArray(value)) return objectsInAll(value, defaultNamespace)
  const { apiVersion, kind, metadata, items, unreadable } = value as Record<string, unknown>
  if (typeof unreadable === 'string') return reject('unreadable', unreadable)
  if (typeof value === 'object' && isOfAnotherProgram(value as Record<string, unknown>)) {
    // Helm's values had it under `configInline`.
    const { configInline = value } = value as Record<string, unknown>
    // `FileSet` names the other files.
    return isFormerConfig(configInline)
      ? reject('former-config', FORMER_CONFIG)
      : { entries: [], problems: [] }
  }
  if (typeof apiVersion !== 'string' || typeof kind !== 'string') {
    const field = typeof kind === 'string' ? 'apiVersion' : 'kind'
    const guess = nearest(field, Object.keys(value))
    const meant = guess === undefined || guess === field ? '' : `, but there is ${guess}`
    return reject('no-object', `${field} is missing${meant}: this is no Kubernetes object`)
  }
  if (kind.endsWith('List') && Array.isArray(items)) {
    return objectsInAll(typedItems(items, { apiVersion, kind }), defaultNamespace)
  }
  if (kind !== 'List' && /^lists?$/i.test(kind))
    return reject('unknown-kind', `no kind "${kind}"; did you mean "List"?`)
  const generated = secretFrom(value as RawObject, defaultNamespace)
  if (generated) {
    const { entries, problems } = objectsIn(generated, defaultNamespace)
    return { entries: entries.map((entry) => ({ ...entry, isPlaceholder: true })), problems }
  }
  if (kind === 'EndpointSlice' && apiVersion === 'discovery.k8s.io/v1beta1') {
    const message = `an EndpointSlice of ${apiVersion} has no effect; write discovery.k8s.io/v1`
    return { entries: [], problems: [warning('unknown-kind', message)] }
  }
  if (!isRelevant(apiVersion, kind, metadata)) return { entries: [], problems: [] }
  const { name, namespace } = (metadata ?? {}) as Record<string, unknown>
  if (name === undefined || name === null) return reject('no-name', `${kind} without a name`)
  if (!isName(name)) return reject('invalid-name', `${kind}: ${quoted(name)} is no name`)
  const hasNamespace = namespace !== undefined && namespace !== null && namespace !== ''
  if (hasNamespace && !isName(namespace)) {
    const message = `${kind} ${name}: ${quoted(namespace)} is no namespace`
    return reject('invalid-name', message)
  }
  const object = value as RawObject
  const isEmpty = namespace === ''
  const written = isEmpty
    ? { ...object, metadata: { ...object.metadata, namespace: null } }
    : object
  const { raw, remarks } = asStored(written as RawObject)
  const ref = refOf(raw, defaultNamespace)
  const place = `${kind} ${ref.namespace}/${name}`
  const problems = remarks.map((remark) => warning('invalid-word', `${place}: ${remark}`))
  return { entries: [{ key: refKey(ref), ref, raw }], problems }
}

const quoted = (value: unknown): string =>
  typeof value === 'object'
    ? 'a list or an object'
    : JSON.stringify(typeof value === 'string' ? firstWord(value) : value)

const warning = (code: string, message: string): ObjectMistake => ({
  code,
  message,
  severity: 'warning',
})

/** Also in the spellings that people mistype. */
export const isFieldOfObjects = (key: string): boolean =>
  /^(?:api_?versions?|kinds?|metadata|spec)$/i.test(key)

/**
 * Helm's values usually have no field of objects. Other files share one by chance: Chart.yaml has `apiVersion`, and a
 * kustomization may have only `kind`. An object with a mistake still has its content, or names a type that Ferrule reads.
 */
function isOfAnotherProgram(document: Readonly<Record<string, unknown>>): boolean {
  const keys = Object.keys(document)
  if (keys.every(isFieldOfObjects)) return false
  if (!keys.some(isFieldOfObjects)) return true
  const { apiVersion, kind, metadata } = document
  if (typeof apiVersion === 'string' && typeof kind === 'string') return false
  const hasName = (metadata as { name?: unknown } | null | undefined)?.name !== undefined
  if (hasName || keys.some((key) => /^(?:spec|items)$/i.test(key))) return false
  const types = keys.filter(isFieldOfObjects).map((key) => document[key])
  return !types.some(
    (type) => typeof type === 'string' && (type.includes(GROUP) || isNearlyRead('v1', type)),
  )
}

/** The items of a ServiceList are Services of its version, and the API server leaves both out. */
function typedItems(
  items: readonly unknown[],
  { apiVersion, kind }: Pick<RawObject, 'apiVersion' | 'kind'>,
): readonly unknown[] {
  if (kind === 'List') return items
  const type = { apiVersion, kind: kind.slice(0, -'List'.length) }
  return items.map((item) =>
    typeof item === 'object' && item !== null ? { ...type, ...item } : item,
  )
}

function objectsInAll(values: readonly unknown[], defaultNamespace: string): Found {
  const found = values.map((value) => objectsIn(value, defaultNamespace))
  return {
    entries: found.flatMap((item) => item.entries),
    problems: found.flatMap((item) => item.problems),
  }
}

/** Names become file names under `.status/` and parts of keys, so they have no slash and no leading dot. */
const isName = (value: unknown): value is string =>
  typeof value === 'string' && /^[A-Za-z0-9][\w.:-]{0,252}$/.test(value)

/** True for every kind of MetalLB's group and for near misses, so that they are reported, and for other kinds that Ferrule reads. */
function isRelevant(apiVersion: string, kind: string, metadata: unknown): boolean {
  if (STATUS_KINDS.has(kind)) return false
  const { labels } = (metadata ?? {}) as { readonly labels?: Record<string, unknown> | null }
  if (apiVersion === 'v1' && kind === 'Pod') return labels?.[VIP_LABEL] !== undefined
  return (
    apiVersion.startsWith(`${GROUP}/`) ||
    isReadKind(apiVersion, kind) ||
    isNearlyRead(apiVersion, kind)
  )
}
