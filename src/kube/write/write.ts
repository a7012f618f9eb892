// Single writes to the API server: the statuses of Services and pools, and whole objects by server-side
// apply. Each write asks the fence first, so that a controller that has lost its Lease writes nothing more.
import { isDeepStrictEqual } from 'node:util'
import { ALLOCATED_FROM_POOL } from '../../api/annotations.ts'
import type { Ingress, ServiceCondition } from '../../api/core.ts'
import type { RawObject } from '../../api/kinds.ts'
import { retainedIn, sharersIn } from '../../api/specs/ip-address-pool.ts'
import { nodeNetworksOf } from '../../api/specs/node-network.ts'
import { abortWith } from '../../tasks/time-limit.ts'
import { isStatus } from '../client/api-error.ts'
import type { ApiRequest, Client } from '../client/client.ts'
import { pathOf, RESOURCES, type Resource, type VersionedObject } from '../client/resources.ts'
import {
  POOL_COUNTERS,
  type PoolCounters,
  type ServiceWrite,
  writtenPoolStatus,
} from '../source.ts'

/**
 * Kubernetes has no write that depends on another object, so no fence is perfect: the API server may carry a request
 * out late, and the clock of a paused virtual machine may stand still. The version in a write of a Service nearly
 * always stops such a write, because the new leader's first pass writes every Service that waits.
 */
export interface Fence {
  /** How long this process may still write; 0: not at all. Until then the time is usually extended. */
  leftMs(): number
  /** Aborts when the present permission ends, also before its time. */
  readonly signal?: AbortSignal
}

/** For speakers, which write only their own statuses and need no Lease. */
export const NO_FENCE: Fence = { leftMs: () => Number.POSITIVE_INFINITY }

export interface Writing {
  readonly client: Client
  readonly fence: Fence
}

/** Longer than the 10 s that the API server gives an admission webhook by default: its answer then names the webhook. */
const TIMEOUT_MS = 12_000

export async function sendWrite<T>({ client, fence }: Writing, request: ApiRequest): Promise<T> {
  const check = () => {
    if (fence.leftMs() > 0) return
    throw new Error(`${request.method} ${request.path}: another controller leads`)
  }
  check()
  using permission = whilePermitted(fence)
  const { signal } = permission
  return await client.request<T>({
    timeoutMs: TIMEOUT_MS,
    signal,
    beforeSending: check,
    ...request,
  })
}

/** A signal that aborts as soon as this process may not write any more. */
function whilePermitted(fence: Fence): Disposable & { readonly signal: AbortSignal } {
  const end = new AbortController()
  let timer: NodeJS.Timeout | undefined
  const look = () => {
    const leftMs = fence.leftMs()
    if (leftMs <= 0) end.abort()
    // A new stand-by may shorten the time meanwhile.
    else if (leftMs < TIMEOUT_MS) timer = setTimeout(look, Math.min(leftMs, 250))
  }
  look()
  const following = abortWith(end, fence.signal)
  return {
    signal: end.signal,
    [Symbol.dispose]: () => {
      clearTimeout(timer)
      following[Symbol.dispose]()
    },
  }
}

/** With a uid, deletes only that object, and not a new one of the same name. */
export async function removeObject(
  writing: Writing,
  path: string,
  uid: string | undefined,
): Promise<void> {
  const body = uid === undefined ? {} : { preconditions: { uid } }
  try {
    await sendWrite(writing, { method: 'DELETE', path, body })
  } catch (error) {
    if (!isStatus(error, 404, 409)) throw error
  }
}

/** The parts of the current Service that a write depends on. */
export interface CurrentService {
  readonly metadata: {
    readonly resourceVersion?: string | undefined
    readonly annotations: Readonly<Record<string, string>>
  }
  readonly status: {
    readonly loadBalancer: { readonly ingress: readonly Ingress[] }
    readonly conditions?: readonly ServiceCondition[] | undefined
  }
}

/** Resolves with undefined when the Service needs no write, or has changed since the plan. */
export async function writeService(
  writing: Writing,
  current: CurrentService,
  { key, ingress, annotation, conditions }: ServiceWrite,
): Promise<RawObject | undefined> {
  const { resourceVersion, annotations: existing } = current.metadata
  const changed = Object.entries({ [ALLOCATED_FROM_POOL]: annotation }).filter(
    ([name, value]) => (existing[name] ?? null) !== value,
  )
  const isSame = isDeepStrictEqual(ingress, current.status.loadBalancer.ingress)
  if (isSame && changed.length === 0 && !conditions) return undefined
  const removed = (current.status.conditions ?? [])
    .filter(({ type }) => !conditions?.some((condition) => condition.type === type))
    .map(({ type }) => ({ type, $patch: 'delete' }))
  const [namespace, name = ''] = key.split('/')
  try {
    return await sendWrite<RawObject>(writing, {
      method: 'PATCH',
      path: pathOf(RESOURCES.Service, { namespace, name, subresource: 'status' }),
      // A strategic patch merges conditions by their type, and so keeps those of other programs.
      patch: conditions ? 'strategic' : 'merge',
      body: {
        // The version makes the server reject an address that was planned for an older Service.
        metadata: { resourceVersion, annotations: Object.fromEntries(changed) },
        status: {
          loadBalancer: { ingress },
          conditions: conditions && [...conditions, ...removed],
        },
      },
    })
  } catch (error) {
    // The Service has changed or is deleted. The watch will deliver that, and the next pass decides again.
    if (isStatus(error, 404, 409)) return undefined
    throw new Error(`cannot write the status of Service ${key}`, { cause: error })
  }
}

/** Resolves with undefined when the pool needs no write, or is deleted. */
export async function writePool(
  writing: Writing,
  pool: { readonly namespace: string; readonly name: string; readonly status: unknown },
  counters: PoolCounters,
): Promise<RawObject | undefined> {
  const current = (pool.status ?? {}) as Readonly<Record<string, number | bigint>>
  const isSame =
    POOL_COUNTERS.every((counter) => isCount(current[counter], counters[counter])) &&
    isDeepStrictEqual(retainedIn(current), counters.retained ?? []) &&
    isDeepStrictEqual([...sharersIn(pool).sharers], counters.sharers ?? []) &&
    isDeepStrictEqual(sharersIn(pool).hosts, counters.hosts ?? []) &&
    isDeepStrictEqual(nodeNetworksOf(pool), counters.nodeNetworks ?? [])
  if (isSame) return undefined
  // A merge patch removes a field with null.
  const status = {
    ...('retained' in current && { retained: null }),
    ...('sharers' in current && { sharers: null }),
    ...('hosts' in current && { hosts: null }),
    ...('nodeNetworks' in current && { nodeNetworks: null }),
    ...writtenPoolStatus(counters),
  }
  const { namespace, name } = pool
  try {
    return await sendWrite<RawObject>(writing, {
      method: 'PATCH',
      path: pathOf(RESOURCES.IPAddressPool, { namespace, name, subresource: 'status' }),
      patch: 'merge',
      body: { status },
      exact: true,
    })
  } catch (error) {
    if (isStatus(error, 404)) return undefined
    throw new Error(`cannot write the status of IPAddressPool ${name}`, { cause: error })
  }
}

const isCount = (current: number | bigint | undefined, count: bigint): boolean =>
  current !== undefined && BigInt(current) === count

/** An object for the functions below, which take any kind. */
export interface ObjectWrite {
  readonly resource: Pick<Resource, 'plural'>
  readonly object: RawObject & {
    readonly metadata: RawObject['metadata'] & {
      readonly uid?: string
      readonly resourceVersion?: string
    }
  }
}

const objectPath = ({ resource, object: { apiVersion, metadata } }: ObjectWrite): string =>
  pathOf(
    { apiVersion, plural: resource.plural },
    { namespace: metadata.namespace, name: metadata.name },
  )

/**
 * Applies an object as `kubectl apply --server-side --force-conflicts` does. The server keeps fields that the
 * object does not name, and removes those that an earlier apply of this manager named. Resolves with the result.
 */
export async function applyObject(
  writing: Writing,
  write: ObjectWrite & { readonly manager: string },
): Promise<VersionedObject> {
  return await sendWrite<VersionedObject>(writing, {
    method: 'PATCH',
    path: objectPath(write),
    query: { fieldManager: write.manager, force: true },
    patch: 'apply',
    body: write.object,
  })
}

/** Replaces the record of which manager owns which field. Fails when the object has changed meanwhile. */
export async function writeManagedFields(
  writing: Writing,
  write: ObjectWrite & { readonly managedFields: unknown },
): Promise<VersionedObject> {
  const replace = (path: string, value: unknown) => ({ op: 'replace', path, value })
  return await sendWrite<VersionedObject>(writing, {
    method: 'PATCH',
    path: objectPath(write),
    patch: 'json',
    body: [
      replace('/metadata/managedFields', write.managedFields),
      replace('/metadata/resourceVersion', write.object.metadata.resourceVersion),
    ],
  })
}

export async function deleteObject(writing: Writing, write: ObjectWrite): Promise<void> {
  await removeObject(writing, objectPath(write), write.object.metadata.uid)
}

/**
 * Replaces the conditions in a status. A merge patch can only replace a whole list, so the write names the
 * version that the list was made from.
 */
export async function writeConditions(
  writing: Writing,
  write: ObjectWrite & { readonly conditions: unknown },
): Promise<VersionedObject> {
  return await sendWrite<VersionedObject>(writing, {
    method: 'PATCH',
    path: `${objectPath(write)}/status`,
    patch: 'merge',
    body: {
      metadata: { resourceVersion: write.object.metadata.resourceVersion },
      status: { conditions: write.conditions },
    },
  })
}
