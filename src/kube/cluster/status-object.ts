// Makes one status object as desired. Sends a request only for a part that differs.
import { isDeepStrictEqual } from 'node:util'
import type { Labels } from '../../api/fields/selector.ts'
import type { RawObject } from '../../api/kinds.ts'
import { CONDITION_MANAGERS } from '../../api/status-kinds.ts'
import { isStatus } from '../client/api-error.ts'
import type { ApiRequest } from '../client/client.ts'
import { pathOf, type Resource } from '../client/resources.ts'
import type { StatusObject } from '../source.ts'

/** The fields of a status object that are compared. With thousands of objects, the others take most of the memory. */
export interface CurrentStatus {
  readonly uid: string | undefined
  readonly labels: Labels | undefined
  readonly ownerUids: readonly string[]
  readonly status: StatusFields
  /** The field managers that own a part of the conditions, as `Apply configReconciler`. */
  readonly conditionOwners?: readonly string[]
}

interface StatusFields extends Readonly<Record<string, unknown>> {
  readonly conditions?: readonly { readonly type: string }[]
}

interface ServedStatus {
  readonly metadata: {
    readonly uid?: string
    readonly labels?: Labels
    readonly ownerReferences?: readonly { readonly uid: string }[]
    readonly managedFields?: readonly {
      readonly manager?: string
      readonly operation?: string
      readonly fieldsV1?: { readonly 'f:status'?: { readonly 'f:conditions'?: unknown } }
    }[]
  }
  readonly status?: StatusFields
}

export function currentStatusOf(object: RawObject): CurrentStatus {
  const { metadata, status = {} } = object as ServedStatus
  const { uid, labels, ownerReferences = [], managedFields = [] } = metadata
  const current = { uid, labels, ownerUids: ownerReferences.map((owner) => owner.uid), status }
  if (!status.conditions) return current
  const conditionOwners = managedFields
    .filter(({ fieldsV1 }) => fieldsV1?.['f:status']?.['f:conditions'] !== undefined)
    .map(({ operation, manager }) => `${operation} ${manager}`)
  return { ...current, conditionOwners }
}

export interface StatusObjectWrite {
  readonly resource: Resource
  readonly desired: StatusObject
  /** A whole entry of `ownerReferences`. */
  readonly owner: { readonly uid: string } | undefined
  /** Resolves with the object in the answer. */
  readonly send: (request: ApiRequest) => Promise<CurrentStatus>
}

/** Resolves with whether it has sent a request. */
export async function writeStatusObject(
  write: StatusObjectWrite,
  before: CurrentStatus | undefined,
): Promise<boolean> {
  let current = before ?? (await create(write))
  if (!hasMetadata(current, write)) current = await patch(write, { metadata: metadataOf(write) })
  const { conditions, ...fields } = write.desired.status as StatusFields
  if (conditions) current = await applyConditions(write, current, conditions)
  const { conditions: _applied, ...present } = current.status
  const status = differenceOf(conditions ? present : current.status, fields)
  if (status) current = await patch(write, { status })
  return current !== before
}

async function create(write: StatusObjectWrite): Promise<CurrentStatus> {
  const { resource, desired, send } = write
  const { apiVersion, kind } = desired
  const { name, namespace } = desired.metadata
  const body = { apiVersion, kind, metadata: { ...desired.metadata, ...metadataOf(write) } }
  try {
    return await send({ method: 'POST', path: pathOf(resource, { namespace }), body })
  } catch (error) {
    // The object exists, but another writer has removed the labels that the watch selects by.
    if (!isStatus(error, 409)) throw error
    return await send({ method: 'GET', path: pathOf(resource, { namespace, name }) })
  }
}

function patch(
  { resource, desired, send }: StatusObjectWrite,
  body: { readonly metadata: object } | { readonly status: object },
): Promise<CurrentStatus> {
  const part = 'status' in body ? ({ subresource: 'status' } as const) : {}
  const path = pathOf(resource, { ...desired.metadata, ...part })
  return send({ method: 'PATCH', path, patch: 'merge', body })
}

/**
 * Applies the conditions under the field manager that MetalLB uses. Earlier versions of Ferrule patched them. An apply
 * would leave that owner beside the new one, so conditions with another owner are removed first.
 */
async function applyConditions(
  write: StatusObjectWrite,
  current: CurrentStatus,
  conditions: NonNullable<StatusFields['conditions']>,
): Promise<CurrentStatus> {
  const manager = CONDITION_MANAGERS.get(conditions[0]?.type ?? '') ?? 'ferrule'
  const isForeign = (current.conditionOwners ?? []).some((owner) => owner !== `Apply ${manager}`)
  const present = current.status.conditions ?? []
  const isEqual = differenceOf({ conditions: present }, { conditions }) === undefined
  if (isEqual && !isForeign) return current
  if (isForeign) await patch(write, { status: { conditions: null } })
  const { apiVersion, kind } = write.desired
  const { name, namespace } = write.desired.metadata
  return await write.send({
    method: 'PATCH',
    path: pathOf(write.resource, { namespace, name, subresource: 'status' }),
    query: { fieldManager: manager, force: true },
    patch: 'apply',
    body: {
      apiVersion,
      kind,
      metadata: { name, namespace },
      status: { conditions: isEqual ? present : conditions },
    },
  })
}

const metadataOf = ({ desired, owner }: StatusObjectWrite) => ({
  labels: desired.metadata.labels,
  ownerReferences: owner && [owner],
})

function hasMetadata(current: CurrentStatus, { desired, owner }: StatusObjectWrite): boolean {
  const { labels = {} } = desired.metadata
  const hasLabels = Object.entries(labels).every(([key, value]) => current.labels?.[key] === value)
  return hasLabels && (!owner || isDeepStrictEqual(current.ownerUids, [owner.uid]))
}

/** The merge patch that turns the current status into the desired one; undefined when they are equal. */
function differenceOf(current: object, desired: object): object | undefined {
  if (isDeepStrictEqual(withoutTimes(current), withoutTimes(desired))) return undefined
  return withRemovals(current, desired) as object
}

/** RFC 7386: a patch leaves every field as it is unless it has `null` for it, also inside an object. */
function withRemovals(current: unknown, desired: unknown): unknown {
  if (!isFields(current) || !isFields(desired)) return desired
  const keys = new Set([...Object.keys(current), ...Object.keys(desired)])
  return Object.fromEntries(
    [...keys].map((key) => [key, withRemovals(current[key], desired[key]) ?? null]),
  )
}

const isFields = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value)

/** A new transition time alone is no difference. Otherwise every restart of Ferrule would write each status. */
function withoutTimes(status: object): object {
  const { conditions, ...rest } = status as { conditions?: readonly object[] }
  if (!conditions) return rest
  const timeless = conditions.map((condition) => ({ ...condition, lastTransitionTime: '' }))
  return { ...rest, conditions: timeless }
}
