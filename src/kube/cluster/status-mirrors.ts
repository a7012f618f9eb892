// All status objects that this process writes: one mirror for each kind and labels, and the object with which Kubernetes
// deletes them.
import type { Node } from '../../api/core.ts'
import type { Labels } from '../../api/fields/selector.ts'
import { GROUP, type RawObject } from '../../api/kinds.ts'
import type { Problem } from '../../config/problem.ts'
import { together } from '../../tasks/at-once.ts'
import { isStatus } from '../client/api-error.ts'
import { pathOf, RESOURCES, type StatusKind } from '../client/resources.ts'
import { contestedStatus, type StatusObject } from '../source.ts'
import type { Writing } from '../write/write.ts'
import { WriteQueue } from '../write/write-queue.ts'
import { type OwnerReference, StatusMirror, type TroubleReporter } from './status-mirror.ts'

export interface StatusMirrorsOptions extends Writing {
  readonly namespace: string
  /** The Pod of this process. Kubernetes deletes the statuses that it wrote together with it. */
  readonly podName?: string
  /** The speaker's node. A label may have only a part of its name. */
  readonly node?: string | undefined
  readonly nodeNamed: (name: string) => Node | undefined
  readonly trouble: TroubleReporter
  /** Called when `problems` has changed. */
  readonly onChange: () => void
}

/** Kinds of frr-k8s, whose CRDs an installation may lack. That is logged, but it is no problem to report. */
export const OPTIONAL_STATUSES: ReadonlySet<string> = new Set([
  RESOURCES.BGPSessionState.plural,
  RESOURCES.FRRNodeState.plural,
])

/** frr-k8s deletes every FRRNodeState of a node without an frr-k8s Pod, as soon as it appears. */
const NODE_STATE_EVERY_MS = 10 * 60_000
/** The writes of a burst share one request for the Pod. */
const POD_FRESH_MS = 1_000

export class StatusMirrors implements AsyncDisposable {
  readonly #options: StatusMirrorsOptions
  readonly #mirrors = new Map<string, StatusMirror>()
  /** The labels of FRRNodeStates that an earlier process may have left, by node. */
  readonly #leftovers = new WriteQueue<Labels>({
    write: (node, labels = {}) => this.#adoptNodeState(node, labels),
  })
  #pod: { readonly answer: Promise<OwnPod | undefined>; staleAt: number } | undefined
  #ownPod: OwnerReference | undefined
  #isDisposed = false

  constructor(options: StatusMirrorsOptions) {
    this.#options = options
  }

  set(kind: StatusKind, labels: Labels, desired: readonly StatusObject[]): void {
    // Most clusters have no FRRNodeState, and a speaker for each node. Do not watch a kind that stays empty.
    const isUnused =
      kind === 'FRRNodeState' && desired.length === 0 && !this.#mirrors.has(mirrorKey(kind, labels))
    if (isUnused) this.#leftovers.set(this.#nodeOf(labels), { ...labels })
    else this.#mirror(kind, labels).set(desired)
  }

  /** Objects that another program keeps changing. */
  problems(): Problem[] {
    return [...this.#mirrors.values()].flatMap((mirror) => {
      const { resource, namespace = '' } = mirror.options
      return [...mirror.problems()].flatMap(({ key: name, rival }) => {
        const ref = { kind: resource.kind, namespace, name }
        return rival ? contestedStatus(ref, rival) : []
      })
    })
  }

  async flush(kind?: string): Promise<void> {
    const flushMirrors = () => {
      const all = [...this.#mirrors.values()]
      const mirrors = all.filter(({ options }) => !kind || options.resource.kind === kind)
      return together(mirrors.map((mirror) => mirror.flush()))
    }
    await (kind ? flushMirrors() : this.#leftovers.flush().finally(flushMirrors))
  }

  /** Forgets all desired objects, and leaves the existing ones as they are. */
  async drop(): Promise<void> {
    const mirrors = [...this.#mirrors.values()]
    this.#mirrors.clear()
    await Promise.all(mirrors.map((mirror) => mirror[Symbol.asyncDispose]()))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    void this.#leftovers.stop()
    this.#isDisposed = true
    await this.drop()
  }

  #mirror(kind: StatusKind, labels: Labels): StatusMirror {
    const key = mirrorKey(kind, labels)
    const existing = this.#mirrors.get(key)
    if (existing) return existing
    const { namespace, ...options } = this.#options
    const resource = RESOURCES[kind]
    const mirror = new StatusMirror({
      ...options,
      resource,
      labels,
      ...(kind === 'FRRNodeState'
        ? { createEveryMs: NODE_STATE_EVERY_MS, owner: async () => this.#ownNode(labels) }
        : { namespace, owner: () => this.#ownerOf(kind) }),
      isOptional: OPTIONAL_STATUSES.has(resource.plural),
    })
    this.#mirrors.set(key, mirror)
    // A late call must not start a watch that keeps the process alive.
    if (this.#isDisposed) void this.drop()
    return mirror
  }

  /** A mirror without desired objects removes the FRRNodeState. */
  async #adoptNodeState(name: string, labels: Labels): Promise<false> {
    try {
      await this.#options.client.request({ path: pathOf(RESOURCES.FRRNodeState, { name }) })
      this.#mirror('FRRNodeState', labels)
    } catch (error) {
      if (!isStatus(error, 403, 404)) throw error
    }
    return false
  }

  #nodeOf(labels: Labels): string {
    return this.#options.node ?? labels[`${GROUP}/node`] ?? ''
  }

  /** A Pod cannot own an object without a namespace. */
  #ownNode(labels: Labels): OwnerReference | undefined {
    const name = this.#nodeOf(labels)
    const uid = this.#options.nodeNamed(name)?.metadata.uid
    return uid === undefined ? undefined : { apiVersion: 'v1', kind: 'Node', name, uid }
  }

  /**
   * There is a ServiceBGPStatus for each Service and node. With the DaemonSet as owner, a restart of the speaker does not
   * remove and create them all. `departed-speakers.ts` removes those of nodes without a speaker.
   */
  async #ownerOf(kind: StatusKind): Promise<OwnerReference | undefined> {
    if (kind !== 'ServiceBGPStatus') return await this.#readOwnPod()
    // Asked again and again: a DaemonSet that is replaced without its Pods has another uid.
    const pod = await this.#recentPod()
    const owner = pod?.metadata.ownerReferences?.find((reference) => reference.kind === 'DaemonSet')
    if (!owner) return await this.#readOwnPod()
    const { apiVersion, kind: ownerKind, name, uid } = owner
    return { apiVersion, kind: ownerKind, name, uid }
  }

  async #readOwnPod(): Promise<OwnerReference | undefined> {
    if (this.#ownPod) return this.#ownPod
    const pod = await this.#recentPod()
    if (!pod) return undefined
    const { name, uid } = pod.metadata
    this.#ownPod = { apiVersion: 'v1', kind: 'Pod', name, uid }
    return this.#ownPod
  }

  #recentPod(): Promise<OwnPod | undefined> {
    if (this.#pod && performance.now() < this.#pod.staleAt) return this.#pod.answer
    const answer = this.#readPod().finally(() => {
      pod.staleAt = performance.now() + POD_FRESH_MS
    })
    const pod = { answer, staleAt: Number.POSITIVE_INFINITY }
    this.#pod = pod
    return answer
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

interface OwnPod extends RawObject {
  readonly metadata: RawObject['metadata'] & {
    readonly uid: string
    readonly ownerReferences?: readonly OwnerReference[]
  }
}
