// Pure. The interface between the components and the place where objects come from and statuses go: the Kubernetes
// API (`cluster.ts`) or a folder of YAML files (`src/folder`). The components do not know which of the two it is.

import type { EndpointSlice, ServiceCondition } from '../api/core.ts'
import type { Labels } from '../api/fields/selector.ts'
import { type AnyObject, GROUP } from '../api/kinds.ts'
import { shortLabel } from '../api/short-name.ts'
import type { AddressHosts, RetainedAddress } from '../api/specs/ip-address-pool.ts'
import type { NodeNetworkStatus } from '../api/specs/node-network.ts'
import { type ObjectRef, type Problem, problemAt } from '../config/problem.ts'
import type { StatusWrite } from '../ipam/service-case.ts'

/** An object that was created, changed or deleted, or that its schema rejects. */
export interface ObjectChange {
  readonly ref: ObjectRef
  /** Absent when the object is deleted or rejected. */
  readonly object?: AnyObject
  /** Why the schema rejects the object. */
  readonly problems?: readonly Problem[]
  /** About fields that the API server has stored and this version does not know. */
  readonly warnings?: readonly Problem[]
}

/** A status that the controller planned. Other annotations of the Service stay as they are. */
export interface ServiceWrite extends Pick<StatusWrite, 'key' | 'ingress' | 'annotation'> {
  /** All of Ferrule's own. Undefined: they stay as they are. */
  readonly conditions?: readonly ServiceCondition[] | undefined
}

/** A whole status object that Ferrule writes, like a ServiceBGPStatus. */
export interface StatusObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: {
    readonly name: string
    /** Absent for a kind without namespaces. */
    readonly namespace?: string
    readonly labels?: Labels
  }
  readonly status: unknown
}

/**
 * The code of a problem with an object whose status the API server rejects: a policy or an admission webhook does not
 * allow it. The object's own fields may be right.
 */
export const STATUS_REFUSED = 'status-refused'

/** The words of such a problem, by which `ferrule explain` finds it in a ConfigurationState. */

export const keepsChanging = (rival: string): string =>
  `${rival} keeps changing its status, which Ferrule writes; exclude this kind from what that program manages`

export const contestedStatus = (ref: ObjectRef, rival: string): Problem => ({
  ...problemAt(ref, '', STATUS_REFUSED, keepsChanging(rival)),
  isContested: true,
})

/** The time between two writes of one object, for kinds that change often. Users need only the last value. */
export const WRITE_EVERY_MS: Readonly<Record<string, number>> = {
  // A thousand new Services change the counters of a pool a thousand times.
  IPAddressPool: 1_000,
  BGPSessionState: 500,
}

export const POOL_COUNTERS = [
  'assignedIPv4',
  'assignedIPv6',
  'availableIPv4',
  'availableIPv6',
] as const

/** The status of an IPAddressPool. An IPv6 pool can have more addresses than a JavaScript number can count. */
export type PoolCounters = Readonly<Record<(typeof POOL_COUNTERS)[number], bigint>> & {
  readonly retained?: readonly RetainedAddress[]
  readonly sharers?: readonly string[]
  readonly hosts?: readonly AddressHosts[]
  readonly nodeNetworks?: readonly NodeNetworkStatus[]
}

/** The fields that Ferrule writes. */
export const writtenPoolStatus = (pool: PoolCounters): object => ({
  ...Object.fromEntries(POOL_COUNTERS.map((name) => [name, pool[name]])),
  ...(pool.retained?.length ? { retained: pool.retained } : {}),
  ...(pool.sharers && { sharers: pool.sharers }),
  ...(pool.hosts && { hosts: pool.hosts }),
  ...(pool.nodeNetworks && { nodeNetworks: pool.nodeNetworks }),
})

export interface ObjectSource extends AsyncDisposable {
  /** Resolves when every object has been read once. Call `takeChanges` only after that. */
  readonly ready: Promise<void>
  /** Sets the function to call when there are changes to take. One call may stand for many changes. */
  onChange(dirty: () => void): void
  /**
   * Returns the objects that differ from the last call, each once in its latest state; the first call
   * returns every object. Ferrule's own writes are included as soon as they have succeeded, without
   * waiting for a watch.
   */
  takeChanges(): ObjectChange[]
  /**
   * Problems of the source itself, like a file that is no YAML or an object in two files, and those with the code
   * `STATUS_REFUSED`.
   */
  problems(): readonly Problem[]
  /**
   * Whether the object may exist although `takeChanges` has not returned it: in a file that cannot be read, or in a namespace
   * without the permission.
   */
  isUnread?(ref: ObjectRef): boolean
  /**
   * Why the objects, or those of one kind, cannot be read at the moment; undefined while they can. Known objects stay in
   * force. A folder has no such outage.
   */
  outage?(kind?: string): string | undefined
  /** From now on, changes of Pods on other nodes count, too. A speaker with BGP alone does not get them otherwise. */
  followAllEndpoints?(): void
  /** From now on, passes also get each change of the number of ready Pods on the speaker's node. */
  followPodCounts?(): void
  /** Those of a Service, with the changes on other nodes that the passes did not get. */
  latestSlices?(service: string): readonly EndpointSlice[]
  readonly writes: StatusWrites
}

/**
 * The `set` methods return at once. A queue writes what differs, and repeats what fails. A status that the API server rejects
 * becomes one of the source's `problems`.
 */
export interface StatusWrites {
  setServices(writes: readonly ServiceWrite[]): void
  /** Takes the counters of all pools in force, by name. */
  setPools(pools: ReadonlyMap<string, PoolCounters>): void
  /**
   * Makes the status objects of this kind with these labels exactly the desired ones: creates, corrects and
   * removes. Pass an unchanged status as the same object; that costs no comparison.
   */
  setObjects(kind: string, labels: Labels, desired: readonly StatusObject[]): void
  readonly controller: {
    /** Why the status of a Service or a pool cannot be written at the moment, other than by a rejection of that object. */
    failure(): Error | undefined
    /** Whether addresses of the last plan wait until other Services have given them up. The next pass writes them. */
    readonly hasHeldBack: boolean
  }
  /** Waits for all writes, or for those of one kind of status objects. Throws when one has failed, other than by a rejection. */
  flush(kind?: string): Promise<void>
  /**
   * Removes, once, the status objects of this kind by which other nodes claim Services that this node has
   * taken over. If the other node is dead, it cannot remove them itself.
   */
  removeRivals(kind: string, takeover: Takeover): Promise<void>
}

export interface Takeover {
  /** The node that holds the Services now. */
  readonly node: string
  /** `namespace/name` of each Service. */
  readonly services: ReadonlySet<string>
  /** By Service: the nodes that answer for its other addresses. */
  readonly partners?: ReadonlyMap<string, readonly string[]>
}

/** Whether a status with these labels belongs to another node and to a Service of the takeover. */
export function isRival(labels: Labels, { node, services, partners }: Takeover): boolean {
  const owner = labels[`${GROUP}/node`]
  const service = `${labels[`${GROUP}/service-namespace`]}/${labels[`${GROUP}/service-name`]}`
  const rightful = [node, ...(partners?.get(service) ?? [])].map(shortLabel)
  return owner !== undefined && !rightful.includes(owner) && services.has(service)
}
