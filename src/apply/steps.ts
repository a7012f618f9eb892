// Pure. The writes that give the cluster the given objects, and with `--prune` delete those of earlier runs.
import { CHANGE } from '../api/annotations.ts'
import type { Labels } from '../api/fields/selector.ts'
import type { RawObject } from '../api/kinds.ts'
import { sameValue } from '../config/incremental/same.ts'
import { parseObject, refOf } from '../config/parse.ts'
import { type Problem, problemAt, refKey } from '../config/problem.ts'
import { RESOURCES } from '../kube/client/resources.ts'

/** In the order of the writes: an object comes after those that it names. */
export const APPLIED_KINDS = [
  'BFDProfile',
  'Community',
  'IPAddressPool',
  'BGPPeer',
  'BGPAdvertisement',
  'L2Advertisement',
] as const
export type AppliedKind = (typeof APPLIED_KINDS)[number]

/** The command deletes only objects on which this label is `true`. */
export const APPLIED_LABEL = 'ferrule.dev/applied'

/** These annotations list the keys that came from the file, so that a key goes when the file loses it. */
const OWN_KEYS = {
  labels: `${APPLIED_LABEL}-labels`,
  annotations: `${APPLIED_LABEL}-annotations`,
} as const
const BOOKKEEPING: readonly string[] = [APPLIED_LABEL, CHANGE, ...Object.values(OWN_KEYS)]

export interface AppliedObject extends RawObject {
  readonly kind: AppliedKind
  readonly metadata: RawObject['metadata'] & {
    readonly uid?: string
    readonly labels?: Labels
    readonly annotations?: Labels
    readonly deletionTimestamp?: string
  }
  readonly spec?: unknown
}

export interface StepsInput {
  readonly namespace: string
  readonly now: number
  readonly given: readonly AppliedObject[]
  /** `--prune` */
  readonly prunes: boolean
  /** The objects of `APPLIED_KINDS` as the API server has them. */
  readonly stored: readonly AppliedObject[]
}

export interface ApplyStep {
  readonly verb: 'create' | 'update' | 'delete'
  readonly object: AppliedObject
}

/** An object that waits for a finalizer counts as gone. The API server rejects its creation until it is. */
export function planSteps(input: StepsInput): ApplyStep[] {
  const { namespace, given, prunes } = input
  // Forgotten values must not delete the pools.
  if (given.length === 0) return []
  const keyOf = (object: RawObject) => refKey(refOf(object, namespace))
  const stored = input.stored.filter(({ metadata }) => !metadata.deletionTimestamp)
  const existing = new Map(stored.map((object) => [keyOf(object), object]))
  const wanted = new Set(given.map(keyOf))
  const writes = inOrder(given).flatMap((object) =>
    stepFor(object, existing.get(keyOf(object)), input),
  )
  if (!prunes) return writes
  const deletions = inOrder(stored)
    .filter(({ metadata }) => metadata.labels?.[APPLIED_LABEL] === 'true')
    .filter((object) => !wanted.has(keyOf(object)))
    .map((object): ApplyStep => ({ verb: 'delete', object }))
  return [...writes, ...deletions.toReversed()]
}

/** The errors that a given object has in any cluster. */
export function problemsOfGiven(object: AppliedObject, namespace: string): Problem[] {
  const ref = refOf(object, namespace)
  if (!APPLIED_KINDS.includes(object.kind)) {
    return [problemAt(ref, 'kind', 'not-applied', `must be one of ${APPLIED_KINDS.join(', ')}`)]
  }
  const { apiVersion } = RESOURCES[object.kind]
  if (object.apiVersion !== apiVersion) {
    return [problemAt(ref, 'apiVersion', 'not-applied', `must be ${apiVersion}`)]
  }
  if (ref.namespace !== namespace) {
    return [problemAt(ref, 'metadata.namespace', 'wrong-namespace', `must be ${namespace}`)]
  }
  const parsed = parseObject(object, namespace)
  return 'problems' in parsed ? parsed.problems : []
}

const inOrder = (objects: readonly AppliedObject[]): AppliedObject[] =>
  APPLIED_KINDS.flatMap((kind) => objects.filter((object) => object.kind === kind))

/** Replaces the whole spec, and keeps the labels and annotations of others. */
function stepFor(
  given: AppliedObject,
  stored: AppliedObject | undefined,
  { namespace, now }: StepsInput,
): ApplyStep[] {
  const { labels, annotations } = mergeMetadata(given.metadata, stored?.metadata)
  // The API server adds defaults, so only the parsed specs can be compared.
  const isSame =
    stored !== undefined &&
    sameValue(labels, stored.metadata.labels) &&
    sameValue(annotations, stored.metadata.annotations ?? {}) &&
    sameValue(parsedSpec(given), parsedSpec(stored))
  if (isSame) return []
  const metadata = {
    ...stored?.metadata,
    name: given.metadata.name,
    namespace,
    labels,
    // The plan is judged as a whole. So this write may conflict with an object that a later step changes, or take addresses.
    annotations: { ...annotations, [CHANGE]: new Date(now).toISOString() },
  }
  const { apiVersion, kind, spec } = given
  return [{ verb: stored ? 'update' : 'create', object: { apiVersion, kind, metadata, spec } }]
}

function mergeMetadata(
  given: AppliedObject['metadata'],
  stored: AppliedObject['metadata'] | undefined,
): Record<keyof typeof OWN_KEYS, Labels> {
  const merged: Record<keyof typeof OWN_KEYS, Record<string, string>> = {
    labels: { ...stored?.labels, [APPLIED_LABEL]: 'true' },
    annotations: { ...stored?.annotations },
  }
  for (const field of ['labels', 'annotations'] as const) {
    const list = OWN_KEYS[field]
    for (const key of merged.annotations[list]?.split(',') ?? []) delete merged[field][key]
    delete merged.annotations[list]
    const keys = Object.keys(given[field] ?? {}).filter((key) => !BOOKKEEPING.includes(key))
    for (const key of keys) merged[field][key] = given[field]![key]!
    if (keys.length > 0) merged.annotations[list] = keys.sort().join()
  }
  return merged
}

function parsedSpec(raw: RawObject): unknown {
  const parsed = parseObject(raw, '')
  return 'object' in parsed ? (parsed.object as { readonly spec?: unknown }).spec : raw
}
