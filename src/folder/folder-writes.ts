// Writes the statuses of a folder in the background, through the same queues as those of a cluster.

import { basename } from 'node:path'
import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import type { Ingress, Service } from '../api/core.ts'
import type { Labels } from '../api/fields/selector.ts'
import { nodeNetworksOf } from '../api/specs/node-network.ts'
import { sameValue } from '../config/incremental/same.ts'
import type { ObjectRef } from '../config/problem.ts'
import {
  isRival,
  type ObjectChange,
  type PoolCounters,
  type ServiceWrite,
  type StatusObject,
  type StatusWrites,
  type Takeover,
  WRITE_EVERY_MS,
  writtenPoolStatus,
} from '../kube/source.ts'
import { ControllerWrites } from '../kube/write/controller-writes.ts'
import { WriteQueue } from '../kube/write/write-queue.ts'
import { together } from '../tasks/at-once.ts'
import type { FolderFiles } from './folder-files.ts'
import type { StatusFolder, WholeObject } from './status-folder.ts'
import { forEachFile } from './write-file.ts'

export interface FolderWritesOptions {
  readonly dir: string
  readonly namespace: string
  readonly user: FolderFiles
  readonly status: StatusFolder
  /** Keys of Services whose status has changed since a pass took them. A write adds its key. */
  readonly dirtyStatus: Set<string>
  /** Calls for a pass. */
  readonly onChange: () => void
  readonly onWriteError?: ((error: Error) => void) | undefined
}

/** The maximum number of files of one kind that are open at the same time. */
const AT_ONCE = 32
/** No namespace can have this name. */
const NO_NAMESPACE = '_cluster'

export class FolderWrites implements StatusWrites {
  readonly controller: ControllerWrites
  readonly #options: FolderWritesOptions
  /** Each Service as the passes know it, by `namespace/name`. */
  readonly #taken = new Map<string, Service>()
  /** By kind and labels. */
  readonly #queues = new Map<string, WriteQueue<StatusObject>>()
  /** Set when an object is deleted. Looking at every status is slow in a large folder. */
  #mayHaveOrphans = true
  #orphans = new Set<string>()

  constructor(options: FolderWritesOptions) {
    const { namespace, dirtyStatus, onChange } = options
    this.#options = options
    this.controller = new ControllerWrites({
      namespace,
      takenService: (key) => (dirtyStatus.has(`Service/${key}`) ? undefined : this.#taken.get(key)),
      ingressOf: (key) => this.#savedWrite(key).ingress,
      writeService: (key, planned) => this.#writeService(`Service/${key}`, planned?.write),
      writePool: (name, counters) =>
        this.#writePool(`IPAddressPool/${namespace}/${name}`, counters),
      onChange,
    })
  }

  /** Call this for each change that a pass takes. */
  noteTaken({ ref, object, problems }: ObjectChange): void {
    const isDeleted = !object && !problems
    this.#mayHaveOrphans ||= isDeleted
    if (ref.kind === 'IPAddressPool' && object) this.controller.pools.mark(ref.name)
    if (ref.kind !== 'Service') return
    const key = `${ref.namespace}/${ref.name}`
    if (object) this.#taken.set(key, object as Service)
    if (!isDeleted) return
    this.#taken.delete(key)
    this.controller.services.forget(key)
  }

  /** Also brings back the deleted file of a Service's status. */
  setServices(writes: readonly ServiceWrite[]): void {
    const missing = new Set(this.#options.status.missing.map(withoutKind))
    for (const { key } of writes) missing.delete(key)
    this.controller.setServices([...writes, ...[...missing].map((key) => this.#savedWrite(key))])
  }

  /** Also removes the statuses of deleted objects. A pool that is still in force keeps its status: it may come back. */
  setPools(pools: ReadonlyMap<string, PoolCounters>): void {
    const { user, status } = this.#options
    this.controller.setPools(pools)
    // An object that cannot be read at the moment must not lose its address.
    if (!this.#mayHaveOrphans || !user.isComplete) return
    this.#mayHaveOrphans = false
    const saved = [...status.keys('Service'), ...status.keys('IPAddressPool')]
    this.#orphans = new Set(saved.filter((key) => !user.files.entry(key)))
    for (const key of this.#orphans) {
      if (key.startsWith('Service/')) this.controller.services.mark(withoutKind(key))
      else this.controller.pools.mark(basename(key))
    }
  }

  setObjects(kind: string, labels: Labels, desired: readonly StatusObject[]): void {
    const name = `${kind} ${JSON.stringify(labels)}`
    const queue = this.#queues.get(name) ?? this.#openQueue(kind, labels)
    this.#queues.set(name, queue)
    queue.setAll(
      desired,
      ({ metadata }) => `${kind}/${metadata.namespace ?? NO_NAMESPACE}/${metadata.name}`,
    )
  }

  async removeRivals(kind: string, takeover: Takeover): Promise<void> {
    const { status } = this.#options
    this.#assertPresent()
    // Other processes may write into this folder too. Read their latest statuses first.
    const before = new Set(status.keys(kind))
    status.readKind(kind)
    for (const key of before.difference(new Set(status.keys(kind)))) {
      for (const queue of this.#queuesOf(kind)) queue.mark(key)
    }
    const rivals = status.keys(kind).filter((key) => isRival(status.labels(key), takeover))
    await forEachFile(rivals, (key) => status.remove(key))
  }

  async flush(kind?: string): Promise<void> {
    const queues = kind ? this.#queuesOf(kind) : [this.controller, ...this.#queues.values()]
    await together(queues.map((queue) => queue.flush()))
  }

  async stop(): Promise<void> {
    await Promise.all([this.controller, ...this.#queues.values()].map((writes) => writes.stop()))
  }

  #queuesOf(kind: string): WriteQueue<StatusObject>[] {
    return [...this.#queues].flatMap(([name, queue]) => (name.startsWith(`${kind} `) ? queue : []))
  }

  #openQueue(kind: string, labels: Labels): WriteQueue<StatusObject> {
    const { status, onWriteError } = this.#options
    const queue = new WriteQueue<StatusObject>({
      write: async (key, desired) => {
        this.#assertPresent()
        if (desired) return await status.write(key, desired)
        await status.remove(key)
        return true
      },
      atOnce: AT_ONCE,
      everyMs: WRITE_EVERY_MS[kind],
      onError: onWriteError,
    })
    // The last process may have left objects that this one does not want.
    status.readKind(kind)
    const hasLabels = (key: string) =>
      Object.entries(labels).every(([name, value]) => status.labels(key)[name] === value)
    for (const key of status.keys(kind).filter(hasLabels)) queue.mark(key)
    return queue
  }

  /** The write that leads to the present status of a Service. */
  #savedWrite(key: string): ServiceWrite {
    const { user, status } = this.#options
    const entry = user.files.entry(`Service/${key}`)
    const whole = entry && status.complete(entry.key, entry.raw)
    const { loadBalancer } = (whole?.status ?? {}) as { loadBalancer?: { ingress?: Ingress[] } }
    const annotation = whole?.metadata.annotations?.[ALLOCATED_FROM_POOL] ?? null
    return { key, ingress: loadBalancer?.ingress ?? [], annotation }
  }

  async #writeService(key: string, write: ServiceWrite | undefined): Promise<boolean> {
    const { user, status, dirtyStatus } = this.#options
    if (!write) return await this.#removeOrphan(key)
    this.#assertPresent()
    const entry = user.files.entry(key)
    // The Service was deleted after the plan was made.
    if (!entry) return false
    const whole = withService(status.complete(key, entry.raw), entry.ref, write)
    const hasWritten = await status.write(key, whole)
    if (hasWritten) dirtyStatus.add(key)
    return hasWritten
  }

  async #writePool(key: string, counters: PoolCounters | undefined): Promise<boolean> {
    if (!counters) return await this.#removeOrphan(key)
    this.#assertPresent()
    const { user, status, dirtyStatus, onChange } = this.#options
    const entry = user.files.entry(key)
    if (!entry) return false
    const pool = { ...entry.raw, status: writtenPoolStatus(counters) }
    const before = nodeNetworksOf(status.complete(key, entry.raw))
    const hasWritten = await status.write(key, pool)
    // The passes of this process resolve the pool from its status, too.
    if (!sameValue(before, nodeNetworksOf(pool))) {
      dirtyStatus.add(key)
      onChange()
    }
    return hasWritten
  }

  /** Resolves with true when the object has come back meanwhile, and a pass may have seen its old status. */
  async #removeOrphan(key: string): Promise<boolean> {
    const { user, status, dirtyStatus } = this.#options
    if (!this.#orphans.has(key) || user.files.entry(key)) return false
    await status.remove(key)
    this.#orphans.delete(key)
    const isBack = user.files.entry(key) !== undefined
    if (isBack) dirtyStatus.add(key)
    return isBack
  }

  /** Throws when the folder is missing. A status would go into whatever directory is in its place. */
  #assertPresent(): void {
    const { dir, user } = this.#options
    if (user.isGone) throw new Error(`${dir} is gone; no status is written`)
  }
}

const withoutKind = (key: string): string => key.slice(key.indexOf('/') + 1)

function withService(whole: WholeObject, ref: ObjectRef, write: ServiceWrite): WholeObject {
  const changed = { ...whole.metadata.annotations, [ALLOCATED_FROM_POOL]: write.annotation }
  const annotations = Object.fromEntries(
    Object.entries(changed).filter((entry): entry is [string, string] => entry[1] !== null),
  )
  return {
    ...whole,
    metadata: { ...whole.metadata, namespace: ref.namespace, annotations },
    status: { ...(whole.status as object | undefined), loadBalancer: { ingress: write.ingress } },
  }
}
