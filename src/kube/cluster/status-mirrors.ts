// All status objects that this process writes: one mirror for each kind and labels, and the object with which Kubernetes
// deletes them.
import type { Node } from '../../api/core.ts'
import { CLUSTER_SCOPED, GROUP, type RawObject } from '../../api/kinds.ts'
import type { Labels } from '../../api/selector.ts'
import type { ObjectRef } from '../../config/problem.ts'
import { isStatus } from '../client/api-error.ts'
import type { Client } from '../client/client.ts'
import { pathOf, RESOURCES, type StatusKind } from '../client/resources.ts'
import type { StatusObject } from '../source.ts'
import { type Fence, NO_FENCE } from '../write/write.ts'
import { type OwnerReference, StatusMirror, type TroubleReporter } from './status-mirror.ts'

export interface StatusMirrorsOptions {
  readonly client: Client
  /** Absent: this process may always write. */
  readonly fence?: Fence
  readonly namespace: string
  /** The Pod of this process. Kubernetes deletes the statuses that it wrote together with it. */
  readonly podName?: string
  readonly nodeNamed: (name: string) => Node | undefined
  readonly trouble: TroubleReporter
  /** Another program keeps changing an object: `rivals` says which. */
  readonly onContested: () => void
  readonly lateMs?: number
}

/** Kinds that an older installation may lack. That is logged, but it is no problem to report. */
export const OPTIONAL_STATUSES: ReadonlySet<string> = new Set([
  RESOURCES.BGPSessionState.plural,
  RESOURCES.FRRNodeState.plural,
])

/** frr-k8s deletes every FRRNodeState of a node without an frr-k8s Pod, as soon as it appears. */
const NODE_STATE_EVERY_MS = 10 * 60_000

export class StatusMirrors implements AsyncDisposable {
  readonly #options: StatusMirrorsOptions
  readonly #mirrors = new Map<string, StatusMirror>()
  #ownPod: OwnerReference | undefined

  constructor(options: StatusMirrorsOptions) {
    this.#options = options
  }

  async write(kind: StatusKind, labels: Labels, wanted: readonly StatusObject[]): Promise<void> {
    // Most clusters have no FRRNodeState, and a speaker for each node. Do not watch what nobody writes.
    if (kind === 'FRRNodeState' && wanted.length === 0 && !(await this.#hasNodeState(labels)))
      return
    await this.#mirror(kind, labels).write(wanted)
  }

  /** Objects that another program keeps changing, each with the name of that program. */
  rivals(): [ref: ObjectRef, rival: string][] {
    const { namespace } = this.#options
    return [...this.#mirrors.values()].flatMap((mirror) =>
      [...mirror.rivals()].map(([name, rival]): [ObjectRef, string] => [
        { kind: mirror.kind, namespace: CLUSTER_SCOPED.has(mirror.kind) ? '' : namespace, name },
        rival,
      ]),
    )
  }

  async settled(): Promise<void> {
    await Promise.all([...this.#mirrors.values()].map((mirror) => mirror.settled()))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#mirrors.values()].map((mirror) => mirror[Symbol.asyncDispose]()))
  }

  #mirror(kind: StatusKind, labels: Labels): StatusMirror {
    const key = mirrorKey(kind, labels)
    const existing = this.#mirrors.get(key)
    if (existing) return existing
    const { client, fence = NO_FENCE, namespace, trouble, onContested, lateMs } = this.#options
    const resource = RESOURCES[kind]
    const mirror = new StatusMirror({
      client,
      fence,
      resource,
      labels,
      ...(kind === 'FRRNodeState'
        ? { createEveryMs: NODE_STATE_EVERY_MS, owner: async () => this.#ownNode(labels) }
        : { namespace, owner: () => this.#ownerOf(kind) }),
      trouble,
      isOptional: OPTIONAL_STATUSES.has(resource.plural),
      onContested,
      lateMs,
    })
    this.#mirrors.set(key, mirror)
    return mirror
  }

  async #hasNodeState(labels: Labels): Promise<boolean> {
    if (this.#mirrors.has(mirrorKey('FRRNodeState', labels))) return true
    const path = pathOf(RESOURCES.FRRNodeState, { name: nodeIn(labels) })
    try {
      await this.#options.client.request({ path })
      return true
    } catch (error) {
      if (isStatus(error, 403, 404)) return false
      throw error
    }
  }

  /** A Pod cannot own an object without a namespace. */
  #ownNode(labels: Labels): OwnerReference | undefined {
    const name = nodeIn(labels)
    const uid = this.#options.nodeNamed(name)?.metadata.uid
    return uid === undefined ? undefined : { apiVersion: 'v1', kind: 'Node', name, uid }
  }

  /**
   * There is a ServiceBGPStatus for each Service and node. With the DaemonSet as owner, a restart of the speaker does not
   * remove and create them all. `departed-speakers.ts` removes those of nodes without a speaker.
   */
  async #ownerOf(kind: StatusKind): Promise<OwnerReference | undefined> {
    if (kind !== 'ServiceBGPStatus') return await this.#readOwnPod()
    // Asked each time: a DaemonSet that is replaced without its Pods has another uid.
    const pod = await this.#readPod()
    const owner = pod?.metadata.ownerReferences?.find((reference) => reference.kind === 'DaemonSet')
    if (!owner) return await this.#readOwnPod()
    const { apiVersion, kind: ownerKind, name, uid } = owner
    return { apiVersion, kind: ownerKind, name, uid }
  }

  async #readOwnPod(): Promise<OwnerReference | undefined> {
    if (this.#ownPod) return this.#ownPod
    const pod = await this.#readPod()
    if (!pod) return undefined
    const { name, uid } = pod.metadata
    this.#ownPod = { apiVersion: 'v1', kind: 'Pod', name, uid }
    return this.#ownPod
  }

  async #readPod(): Promise<OwnPod | undefined> {
    const { podName: name, namespace, client } = this.#options
    if (!name) return undefined
    const path = pathOf({ apiVersion: 'v1', plural: 'pods' }, { namespace, name })
    try {
      return await client.request<OwnPod>({ path })
    } catch (error) {
      // A process that a person has started by hand has no Pod in this cluster.
      if (isStatus(error, 404)) return undefined
      throw error
    }
  }
}

const mirrorKey = (kind: StatusKind, labels: Labels): string => `${kind} ${JSON.stringify(labels)}`

const nodeIn = (labels: Labels): string => labels[`${GROUP}/node`] ?? ''

interface OwnPod extends RawObject {
  readonly metadata: RawObject['metadata'] & {
    readonly uid: string
    readonly ownerReferences?: readonly OwnerReference[]
  }
}
