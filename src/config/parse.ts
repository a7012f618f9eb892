// Pure. Parses an object from YAML or JSON into typed values, or returns all its problems. Every object enters
// Ferrule here, so the rest of the code never parses text of users.
import * as z from 'zod'
import { type Metadata, metadata, orDefaults, selectors } from '../api/fields/fields.ts'
import { type KindDescriptor, parseApiVersion, versionsOf } from '../api/kind-descriptor.ts'
import { type AnyObject, CLUSTER_SCOPED, GROUP, KINDS, type RawObject } from '../api/kinds.ts'
import { FRR_K8S_GROUP } from '../api/status-kinds.ts'
import { issueSentence, withoutMiddle } from './issue.ts'
import { nearest } from './nearest.ts'
import { type ObjectRef, type Problem, schemaProblems } from './problem.ts'

/** By `apiVersion/kind`. */
const SCHEMAS: ReadonlyMap<string, z.ZodType> = new Map(KINDS.flatMap(schemasOf))

function schemasOf(descriptor: KindDescriptor): [string, z.ZodType][] {
  const { kind, role } = descriptor
  if (role === 'status') return []
  if (role === 'builtIn') return [[`${descriptor.apiVersion}/${kind}`, descriptor.schema]]
  const { isSpecRequired, check } = descriptor
  return versionsOf(descriptor).map(({ apiVersion, spec }) => {
    const schema = z.object({
      apiVersion: z.string(),
      kind: z.string(),
      metadata,
      spec: isSpecRequired ? spec : orDefaults(spec),
      // The controller compares a pool's status with its own count before it writes.
      status: z.unknown().optional(),
    })
    return [`${apiVersion}/${kind}`, check ? schema.superRefine(check) : schema]
  })
}

/** The specs of configuration objects as they were written. Kept apart, so that no log or status shows their passwords. */
const WRITTEN = new WeakMap<object, object>()

/** The spec that an object from `parseObject` was parsed from. */
export const writtenSpec = (object: object): object => WRITTEN.get(object) ?? {}

export type ParsedObject = { readonly object: AnyObject } | { readonly problems: Problem[] }

/** Configuration objects have an effect in Ferrule's namespace only. */
export const isConfiguration = (apiVersion: string): boolean =>
  apiVersion.startsWith(`${GROUP}/`) || apiVersion.startsWith(`${FRR_K8S_GROUP}/`)

export const isReadKind = (apiVersion: string, kind: string): boolean =>
  SCHEMAS.has(`${apiVersion}/${kind}`)

/**
 * Whether the user probably meant a kind that Ferrule reads: in other letters, in the plural, or in a wrong group. A group
 * with a dot belongs to another project, such as `projectcalico.org`, which has a BGPPeer, too.
 */
export function isNearlyRead(apiVersion: string, kind: string): boolean {
  const { group } = parseApiVersion(apiVersion)
  const written = lettersOf(kind)
  const meant = [...SCHEMAS.keys()].filter((key) => {
    const known = key.slice(key.lastIndexOf('/') + 1).toLowerCase()
    // Nearly all Pods belong to other programs.
    return known !== 'pod' && [known, `${known}s`].includes(written)
  })
  if (!group.includes('.') || group.includes('metallb')) return meant.length > 0
  return meant.some((key) => key.startsWith(`${group}/`))
}

/** Without blanks and signs around them, and without the wide letters of Asian keyboards. */
const lettersOf = (kind: string): string =>
  kind
    .normalize('NFKC')
    .replaceAll(/[^A-Za-z0-9]/g, '')
    .toLowerCase()

/**
 * An object from a file may lack a namespace. Then a configuration object gets `ownNamespace`, and any other
 * object gets `default`.
 */
export function parseObject(raw: RawObject, ownNamespace: string): ParsedObject {
  const ref = refOf(raw, ownNamespace)
  const schema = SCHEMAS.get(`${raw.apiVersion}/${raw.kind}`)
  if (!schema) return { problems: [unknownKind(ref, raw.apiVersion)] }
  const parsed = schema.safeParse(raw, { reportInput: true, error: issueSentence })
  if (!parsed.success) {
    const problems = schemaProblems(ref, parsed.error, schema)
    const nodeSelectors = nodeSelectorsOf(raw)
    return { problems: problems.map((problem) => ({ ...problem, ...nodeSelectors })) }
  }
  const object = parsed.data as AnyObject
  const named = { ...object, metadata: { ...object.metadata, namespace: ref.namespace } }
  const { spec } = raw as { readonly spec?: object | null }
  if (spec && isConfiguration(raw.apiVersion)) WRITTEN.set(named, spec)
  return { object: named as AnyObject }
}

/** The fields, at any depth, that the schema of the object's kind lacks. */
export function unknownPaths(raw: RawObject): PropertyKey[][] {
  const issues = SCHEMAS.get(`${raw.apiVersion}/${raw.kind}`)?.safeParse(raw).error?.issues ?? []
  return issues.flatMap((issue) =>
    issue.code === 'unrecognized_keys' ? issue.keys.map((key) => [...issue.path, key]) : [],
  )
}

/** Read apart from the other fields, because the mistake is usually in one of those. */
function nodeSelectorsOf(raw: RawObject): Pick<Problem, 'nodeSelectors'> {
  const { spec } = raw as { spec?: { nodeSelectors?: unknown; nodeSelector?: unknown } | null }
  const { data } = selectors.safeParse(
    spec?.nodeSelector ? [spec.nodeSelector] : spec?.nodeSelectors,
  )
  return data && data.length > 0 ? { nodeSelectors: data } : {}
}

export function refOf(object: RawObject | AnyObject, ownNamespace = ''): ObjectRef {
  const {
    kind,
    apiVersion,
    metadata: meta,
  } = object as { kind: string; apiVersion: string; metadata?: Partial<Metadata> }
  // An admission request may contain any value.
  const isOwn = typeof apiVersion === 'string' && isConfiguration(apiVersion)
  const fallback = isOwn ? ownNamespace : 'default'
  const namespace = CLUSTER_SCOPED.has(kind) ? '' : (meta?.namespace ?? fallback)
  return { kind, namespace, name: meta?.name ?? '' }
}

function unknownKind(ref: ObjectRef, apiVersion: string): Problem {
  const served = [...SCHEMAS.keys()].filter((key) => key.endsWith(`/${ref.kind}`))
  const kinds = [...SCHEMAS.keys()].map((key) => key.slice(key.lastIndexOf('/') + 1))
  const guess = nearest(ref.kind.normalize('NFKC'), kinds)
  const asMeant = guess ? `; did you mean "${guess}"?` : ''
  const hint = served.length > 0 ? `; it is served as ${served.join(', ')}` : asMeant
  const message = `no kind "${ref.kind}" in "${apiVersion}"${hint}`
  const path = served.length > 0 ? 'apiVersion' : 'kind'
  return { ...ref, path, code: 'unknown-kind', message: withoutMiddle(message) }
}
