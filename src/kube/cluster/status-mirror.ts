// Keeps the status objects of one kind with certain labels exactly as desired. A watch marks each object that changes, so
// the queue also corrects what another writer has done.
import type { Labels } from '../../api/fields/selector.ts'
import { describe } from '../../net/describe.ts'
import { apiErrorIn, isStatus } from '../client/api-error.ts'
import type { ApiRequest } from '../client/client.ts'
import { pathOf, type Resource, type VersionedObject } from '../client/resources.ts'
import { type StatusObject, WRITE_EVERY_MS } from '../source.ts'
import type { ApiFailure } from '../watch/outages.ts'
import { Store, sinkInto } from '../watch/store.ts'
import { type Sink, watch } from '../watch/watch.ts'
import { removeObject, sendWrite, type Writing } from '../write/write.ts'
import { type WriteProblem, WriteQueue } from '../write/write-queue.ts'
import { type CurrentStatus, currentStatusOf, writeStatusObject } from './status-object.ts'

export interface OwnerReference {
  readonly apiVersion: string
  readonly kind: string
  readonly name: string
  readonly uid: string
}

export interface MirrorOptions extends Writing {
  readonly resource: Resource
  /** Absent for a kind without namespaces. */
  readonly namespace?: string
  readonly labels: Labels
  /** Resolves with the object with which Kubernetes deletes the statuses. */
  readonly owner: () => Promise<OwnerReference | undefined>
  /** Writes nothing, and does not fail, where the kind is not installed or may not be read. */
  readonly isOptional?: boolean
  /** An object that another program deletes is created again only so long after the last time. Absent: at once. */
  readonly createEveryMs?: number
  readonly trouble: TroubleReporter
  /** Called when `problems` has changed. */
  readonly onChange: () => void
}

/** `what` is the plural of the kind, or `plural/status` for a failed write. Called for each failure. */
export interface TroubleReporter {
  failed(what: string, failure: ApiFailure): void
  recovered(what: string): void
  expired(what: string, message: string): void
}

const AT_ONCE = 8
/** How long `flush` waits for the first list. */
const FIRST_LIST_MS = 30_000

export class StatusMirror implements AsyncDisposable {
  readonly options: MirrorOptions
  readonly #store = new Store<CurrentStatus>()
  readonly #queue: WriteQueue<StatusObject>
  readonly #stop = new AbortController()
  readonly #watching: Promise<void>
  readonly #firstAnswer = Promise.withResolvers<void>()
  /** False before the first list, when every object would seem to be missing, and while an optional kind is rejected. */
  #isListed = false
  /** When each object was created last, with `createEveryMs`. */
  readonly #createdAt = new Map<string, number>()
  #reportedError: Error | undefined

  constructor(options: MirrorOptions) {
    this.options = options
    const { client, resource, namespace, labels } = options
    this.#queue = new WriteQueue<StatusObject>({
      write: (name, desired) => this.#write(name, desired),
      atOnce: AT_ONCE,
      everyMs: WRITE_EVERY_MS[resource.kind],
      waitMs: (name) => this.#untilCreationMs(name),
      onDrained: (hasNews) => {
        this.#reportFailure()
        if (hasNews) options.onChange()
      },
    })
    const selection = { path: pathOf(resource, { namespace }), labelSelector: printLabels(labels) }
    const { signal } = this.#stop
    // An old list leads at worst to a write that the server rejects, and the watch corrects it.
    this.#watching = watch({ client, selection, sink: this.#sink(), signal, mayBeOld: true })
  }

  set(desired: readonly StatusObject[]): void {
    this.#queue.setAll(desired, ({ metadata }) => metadata.name)
  }

  problems(): Iterable<WriteProblem> {
    return this.#queue.problems()
  }

  async flush(): Promise<void> {
    const late = Promise.withResolvers<never>()
    const complain = () =>
      late.reject(new Error(`no ${this.options.resource.plural} could be read yet`))
    const timer = setTimeout(complain, FIRST_LIST_MS).unref()
    await Promise.race([this.#firstAnswer.promise, late.promise]).finally(() => clearTimeout(timer))
    await this.#queue.flush()
  }

  /** Does not wait for writes under way: without the API server, they take longer than a Pod has to end. */
  async [Symbol.asyncDispose](): Promise<void> {
    const { trouble, resource } = this.options
    this.#stop.abort()
    this.#firstAnswer.resolve()
    void this.#queue.stop()
    await this.#watching
    for (const what of [resource.plural, `${resource.plural}/status`]) trouble.recovered(what)
  }

  async #write(name: string, desired: StatusObject | undefined): Promise<boolean> {
    if (!this.#isListed) return false
    if (!desired) return await this.#remove(name)
    const { resource, createEveryMs } = this.options
    const owner = await this.options.owner()
    const send = (request: ApiRequest) => this.#send(name, request)
    try {
      return await writeStatusObject({ resource, desired, owner, send }, this.#store.get(name))
    } catch (error) {
      // Another program may delete each new object. With `createEveryMs` that is no failure.
      if (!createEveryMs || !this.#createdAt.has(name) || !isStatus(error, 404)) throw error
      this.#store.remove(name, undefined)
      this.#queue.mark(name)
      return false
    }
  }

  async #send(name: string, request: ApiRequest): Promise<CurrentStatus> {
    const answer = await sendWrite<VersionedObject>(this.options, request)
    const current = currentStatusOf(answer)
    this.#store.wrote(name, answer.metadata.resourceVersion ?? '', current)
    if (request.method === 'POST' && this.options.createEveryMs) {
      this.#createdAt.set(name, performance.now())
    }
    return current
  }

  async #remove(name: string): Promise<boolean> {
    const { resource, namespace } = this.options
    const current = this.#store.get(name)
    if (!current) return false
    await removeObject(this.options, pathOf(resource, { namespace, name }), current.uid)
    this.#store.remove(name, undefined)
    return true
  }

  #untilCreationMs(name: string): number {
    const createdAt = this.#createdAt.get(name)
    if (createdAt === undefined || this.#store.get(name)) return 0
    return createdAt + (this.options.createEveryMs ?? 0) - performance.now()
  }

  #reportFailure(): void {
    const { trouble, resource } = this.options
    const error = this.#queue.problems().next().value?.error
    if (error === this.#reportedError) return
    this.#reportedError = error
    const what = `${resource.plural}/status`
    if (error) trouble.failed(what, failureOf(resource, error))
    else trouble.recovered(what)
  }

  #sink(): Sink {
    const { trouble, resource, isOptional = false } = this.options
    let isSynced = false
    const resume = () => {
      if (this.#isListed || !isSynced) return
      this.#isListed = true
      for (const name of this.#store.keys()) this.#queue.mark(name)
      this.#queue.markAll()
      this.#firstAnswer.resolve()
    }
    return {
      ...sinkInto(this.#store, {
        keyOf: ({ metadata }) => metadata.name,
        keep: (object) => {
          this.#queue.see(object.metadata.name, object.metadata)
          return currentStatusOf(object)
        },
        onKey: (name) => this.#queue.mark(name),
      }),
      synced: () => {
        isSynced = true
        resume()
      },
      failed: (failure) => {
        if (isOptional && (failure.status === 403 || failure.status === 404)) {
          this.#isListed = false
          this.#firstAnswer.resolve()
        }
        trouble.failed(resource.plural, failure)
      },
      recovered: () => {
        trouble.recovered(resource.plural)
        resume()
      },
      expired: (message) => trouble.expired(resource.plural, message),
    }
  }
}

function failureOf({ kind }: Resource, error: Error): ApiFailure {
  const message = `cannot write a ${kind}: ${describe(error)}`
  const status = apiErrorIn(error)?.status
  return status === undefined ? { message } : { message, status }
}

const printLabels = (labels: Labels): string =>
  Object.entries(labels)
    .map(([name, value]) => `${name}=${value}`)
    .sort()
    .join()
