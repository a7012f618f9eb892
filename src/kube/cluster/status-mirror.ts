// Keeps the status objects of one kind with certain labels exactly as wanted: creates, corrects and removes
// them, also after another writer has changed them. Sends a write only where the current object differs.
import { isDeepStrictEqual } from 'node:util'
import type { RawObject } from '../../api/kinds.ts'
import type { Labels } from '../../api/selector.ts'
import { CONDITION_MANAGERS } from '../../api/status-kinds.ts'
import { listChange } from '../../config/sorted-lists.ts'
import { describe } from '../../net/describe.ts'
import { forEachAtOnce } from '../../tasks/at-once.ts'
import { Loop } from '../../tasks/loop.ts'
import { apiErrorIn, isStatus } from '../client/api-error.ts'
import { pathOf, type Resource } from '../client/resources.ts'
import type { StatusObject } from '../source.ts'
import type { ApiFailure } from '../watch/outages.ts'
import { Store, sinkInto } from '../watch/store.ts'
import { type Sink, watch } from '../watch/watch.ts'
import { HeldWrites } from '../write/held-writes.ts'
import { removeObject, sendWrite, type Writing } from '../write/write.ts'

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
  /** An object that somebody deletes is created again only so long after the last time. Absent: at once. */
  readonly createEveryMs?: number
  readonly trouble: TroubleReporter
  /** Another program keeps changing an object: `rivals` says which. */
  readonly onContested: () => void
  readonly lateMs?: number | undefined
}

/** `what` is the plural of the kind, or `plural/status` for a failed write. Called for each failure. */
export interface TroubleReporter {
  failed(what: string, failure: ApiFailure): void
  recovered(what: string): void
  expired(what: string, message: string): void
}

interface CurrentStatus extends RawObject {
  readonly metadata: RawObject['metadata'] & {
    readonly uid?: string
    readonly resourceVersion?: string
    readonly labels?: Labels
    readonly ownerReferences?: readonly OwnerReference[]
  }
  readonly status?: CurrentFields
  /** The field managers that own a part of the conditions, as `Apply configReconciler`. */
  readonly conditionOwners?: readonly string[]
}

interface CurrentFields extends Readonly<Record<string, unknown>> {
  readonly conditions?: readonly { readonly type: string }[]
}

/** An entry of `managedFields`: the fields that one client has written. */
interface FieldOwner {
  readonly manager?: string
  readonly operation?: string
  readonly fieldsV1?: { readonly 'f:status'?: { readonly 'f:conditions'?: unknown } }
}

interface MirrorWrite {
  readonly name: string
  readonly subject: StatusObject | undefined
  /** Resolves with undefined when nothing had to be written. */
  readonly send: () => Promise<unknown>
}

const AT_ONCE = 8
/** How long the first write waits for the first list. */
const FIRST_LIST_MS = 30_000

export class StatusMirror implements AsyncDisposable {
  readonly #options: MirrorOptions
  readonly #store = new Store<CurrentStatus>()
  readonly #stop = new AbortController()
  #isSynced = false
  /** True only for an optional kind. */
  #isRejected = false
  readonly #synced = Promise.withResolvers<void>()
  readonly #watching: Promise<void>
  /** Corrects the objects after changes by other writers. */
  readonly #corrections: Loop
  readonly #correcting: Promise<void>
  /** Undefined before the first `write`. */
  #list: readonly StatusObject[] | undefined
  readonly #wanted = new Map<string, StatusObject>()
  /** Names of objects that may differ from the wanted ones. A node may have thousands, and most changes concern one. */
  readonly #dirtyKeys = new Set<string>()
  /** For a wanted object, the current one that was last found equal. The same two need no comparison. */
  readonly #equal = new WeakMap<StatusObject, CurrentStatus>()
  readonly #held: HeldWrites
  #turn: Promise<void> = Promise.resolve()
  /** When each object was created last, with `createEveryMs`. */
  readonly #createdAt = new Map<string, number>()
  #createTimer: NodeJS.Timeout | undefined

  constructor(options: MirrorOptions) {
    this.#options = options
    const { client, resource, namespace, labels, trouble } = options
    const writing = `${resource.plural}/status`
    const report = (error: unknown) => {
      const message = `cannot correct a ${resource.kind}: ${describe(error)}`
      const status = apiErrorIn(error)?.status
      trouble.failed(writing, { message, ...(status === undefined ? {} : { status }) })
    }
    const { signal } = this.#stop
    this.#corrections = new Loop({
      signal,
      // Without the Lease the wanted objects are out of date: another controller writes its own.
      pass: async () => {
        if (options.fence.leftMs() > 0) await this.#inTurn()
        const [rejected] = this.#held.rejections().values()
        if (rejected) report(rejected)
        else trouble.recovered(writing)
      },
      onFailure: ({ error }) => report(error),
    })
    const onDue = () => {
      this.#corrections.markDirty()
      if (this.#held.rivals().size > 0) options.onContested()
    }
    this.#held = new HeldWrites({ onDue, lateMs: options.lateMs })
    this.#correcting = this.#corrections.run()
    const selection = {
      path: pathOf(resource, { namespace }),
      labelSelector: printLabels(labels),
    }
    // An old list leads at worst to a write that the server rejects, and the watch corrects it.
    this.#watching = watch({ client, selection, sink: this.#sink(), signal, mayBeOld: true })
  }

  get kind(): string {
    return this.#options.resource.kind
  }

  /** The programs that keep changing an object, by its name. */
  rivals(): ReadonlyMap<string, string> {
    return this.#held.rivals()
  }

  /** Resolves when no write is under way. */
  settled(): Promise<void> {
    return this.#held.settled()
  }

  /** Resolves when the objects are as wanted, except those that the API server rejects or answers late. */
  async write(wanted: readonly StatusObject[]): Promise<void> {
    const { gone, fresh } = listChange(this.#list ?? [], wanted)
    this.#list = wanted
    for (const { metadata } of gone) this.#wanted.delete(metadata.name)
    for (const object of fresh) this.#wanted.set(object.metadata.name, object)
    for (const { metadata } of [...gone, ...fresh]) this.#dirtyKeys.add(metadata.name)
    await this.#firstList()
    await this.#inTurn()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    clearTimeout(this.#createTimer)
    this.#held[Symbol.dispose]()
    await Promise.all([this.#watching, this.#correcting])
  }

  async #firstList(): Promise<void> {
    if (this.#isSynced) return
    const { resource } = this.#options
    const limit = AbortSignal.timeout(FIRST_LIST_MS)
    const late = new Promise<never>((_, reject) => {
      const complain = () => reject(new Error(`no ${resource.plural} could be read yet`))
      AbortSignal.any([limit, this.#stop.signal]).addEventListener('abort', complain)
    })
    await Promise.race([this.#synced.promise, late])
  }

  /** Two matches at the same time would create the same object twice. */
  #inTurn(): Promise<void> {
    const turn = this.#turn.then(() => this.#match())
    this.#turn = turn.catch(() => {})
    return turn
  }

  async #match(): Promise<void> {
    const wanted = this.#wanted
    // Before the first list, every object would seem to be missing.
    if (!this.#list || !this.#isSynced || this.#isRejected) return
    for (const name of this.#dirtyKeys) if (this.#isAsWanted(name)) this.#dirtyKeys.delete(name)
    const dirtyKeys = [...this.#dirtyKeys]
    const stale = dirtyKeys.filter((name) => !wanted.has(name))
    const wrong = dirtyKeys
      .flatMap((name) => wanted.get(name) ?? [])
      .filter((object) => !this.#isTooSoon(object))
    const names = new Set([...stale, ...wrong.map(({ metadata }) => metadata.name)])
    this.#held.keep((name) => names.has(name))
    if (names.size === 0) return
    const owner = await this.#options.owner()
    const writes: readonly MirrorWrite[] = [
      ...stale.map((name) => ({ name, subject: undefined, send: () => this.#remove(name) })),
      ...wrong.map((object) => ({
        name: object.metadata.name,
        subject: object,
        send: () =>
          this.#write(object, owner).catch((error: unknown) => this.#ifDeleted(object, error)),
      })),
    ]
    await forEachAtOnce(writes, AT_ONCE, async ({ name, subject, send }) => {
      await this.#held.send(name, subject, send)
    })
  }

  #isTooSoon({ metadata: { name } }: StatusObject): boolean {
    const { createEveryMs } = this.#options
    const createdAt = this.#createdAt.get(name)
    if (!createEveryMs || createdAt === undefined || this.#store.get(name)) return false
    const leftMs = createdAt + createEveryMs - performance.now()
    if (leftMs <= 0) return false
    clearTimeout(this.#createTimer)
    // A timer may end a moment early.
    this.#createTimer = setTimeout(this.#corrections.markDirty, leftMs + 1).unref()
    return true
  }

  #isAsWanted(name: string): boolean {
    const [wanted, current] = [this.#wanted.get(name), this.#store.get(name)]
    if (!wanted) return current === undefined
    return current !== undefined && this.#equal.get(wanted) === current
  }

  /** Another program may delete each new object. With `createEveryMs` that is no failure. */
  #ifDeleted({ metadata: { name } }: StatusObject, error: unknown): undefined {
    if (!this.#options.createEveryMs || !isStatus(error, 404)) throw error
    this.#forget(name)
    this.#corrections.markDirty()
  }

  async #write(
    wanted: StatusObject,
    owner: OwnerReference | undefined,
  ): Promise<CurrentStatus | undefined> {
    const { name } = wanted.metadata
    const before = this.#store.get(name)
    const metadata = { ...wanted.metadata, ...(owner ? { ownerReferences: [owner] } : {}) }
    let current = before ?? (await this.#create({ ...wanted, metadata }))
    if (!hasMetadata(current, metadata)) {
      const { labels, ownerReferences } = metadata as CurrentStatus['metadata']
      current = await this.#patch(name, { metadata: { labels, ownerReferences } })
    }
    const { conditions, ...fields } = wanted.status as CurrentFields
    if (conditions) current = await this.#applyConditions(wanted, current, conditions)
    const { conditions: _applied, ...present } = current.status ?? {}
    const patch = differenceOf(conditions ? present : (current.status ?? {}), fields)
    if (patch) current = await this.#patch(name, { status: patch }, 'status')
    // Remember the answer to the write, and not the stored object: another writer may have changed that
    // one in the meantime.
    this.#equal.set(wanted, current)
    return current === before ? undefined : current
  }

  /**
   * Applies the conditions under the field manager that MetalLB uses. Earlier versions of Ferrule patched them. An apply
   * would leave that owner beside the new one, so conditions with another owner are removed first.
   */
  async #applyConditions(
    { apiVersion, kind, metadata: { name, namespace } }: StatusObject,
    current: CurrentStatus,
    conditions: NonNullable<CurrentFields['conditions']>,
  ): Promise<CurrentStatus> {
    const manager = CONDITION_MANAGERS.get(conditions[0]?.type ?? '') ?? 'ferrule'
    const isForeign = (current.conditionOwners ?? []).some((owner) => owner !== `Apply ${manager}`)
    const present = current.status?.conditions ?? []
    const isEqual = differenceOf({ conditions: present }, { conditions }) === undefined
    if (isEqual && !isForeign) return current
    if (isForeign) await this.#patch(name, { status: { conditions: null } }, 'status')
    const { resource } = this.#options
    return this.#wrote(
      await sendWrite<CurrentStatus>(this.#options, {
        method: 'PATCH',
        path: pathOf(resource, { namespace, name, subresource: 'status' }),
        query: { fieldManager: manager, force: true },
        patch: 'apply',
        body: {
          apiVersion,
          kind,
          metadata: { name, namespace },
          status: { conditions: isEqual ? present : conditions },
        },
      }),
    )
  }

  async #create(object: object & Pick<StatusObject, 'metadata'>): Promise<CurrentStatus> {
    const { resource, namespace } = this.#options
    const { status: _status, ...body } = object as CurrentStatus
    const path = pathOf(resource, { namespace })
    try {
      const created = await sendWrite<CurrentStatus>(this.#options, { method: 'POST', path, body })
      if (this.#options.createEveryMs) this.#createdAt.set(object.metadata.name, performance.now())
      return this.#wrote(created)
    } catch (error) {
      // The object exists, but another writer has removed the labels that the watch selects by.
      if (!isStatus(error, 409)) throw error
      const existing = pathOf(resource, { namespace, name: object.metadata.name })
      return comparedPart(await sendWrite(this.#options, { method: 'GET', path: existing }))
    }
  }

  async #patch(name: string, body: object, subresource?: 'status'): Promise<CurrentStatus> {
    const { resource, namespace } = this.#options
    const path = pathOf(resource, { namespace, name, ...(subresource ? { subresource } : {}) })
    const request = { method: 'PATCH', path, patch: 'merge', body } as const
    return this.#wrote(await sendWrite<CurrentStatus>(this.#options, request))
  }

  async #remove(name: string): Promise<true> {
    const { resource, namespace } = this.#options
    const uid = this.#store.get(name)?.metadata.uid
    await removeObject(this.#options, pathOf(resource, { namespace, name }), uid)
    this.#forget(name)
    return true
  }

  #forget(name: string): void {
    this.#store.remove(name, undefined)
    this.#dirtyKeys.add(name)
  }

  #wrote(answer: CurrentStatus): CurrentStatus {
    const object = comparedPart(answer)
    const { name, resourceVersion = '' } = object.metadata
    this.#store.wrote(name, resourceVersion, object)
    this.#dirtyKeys.add(name)
    return object
  }

  #sink(): Sink {
    const { trouble, resource, isOptional = false } = this.#options
    const { plural } = resource
    const readable = () => {
      this.#isRejected = false
      this.#corrections.markDirty()
    }
    return {
      ...sinkInto(this.#store, {
        keyOf: ({ metadata }) => metadata.name,
        keep: (object) => {
          this.#held.see(object.metadata.name, object.metadata)
          return comparedPart(object)
        },
        onKey: (name) => this.#dirtyKeys.add(name),
        onChange: this.#corrections.markDirty,
      }),
      synced: () => {
        this.#isSynced = true
        this.#synced.resolve()
        readable()
      },
      failed: (failure) => {
        if (isOptional && (failure.status === 403 || failure.status === 404)) {
          this.#isRejected = true
          this.#synced.resolve()
        }
        trouble.failed(plural, failure)
      },
      recovered: () => {
        trouble.recovered(plural)
        readable()
      },
      expired: (message) => trouble.expired(plural, message),
    }
  }
}

/** Keeps only the fields that are compared. With thousands of objects, the others take most of the memory. */
function comparedPart({ apiVersion, kind, metadata, ...rest }: RawObject): CurrentStatus {
  const { name, namespace, uid, resourceVersion, labels, ownerReferences } =
    metadata as CurrentStatus['metadata']
  const kept = { name, namespace, uid, resourceVersion, labels, ownerReferences }
  const { status } = rest as Pick<CurrentStatus, 'status'>
  const owners = status?.conditions ? { conditionOwners: conditionOwnersIn(metadata) } : {}
  return { apiVersion, kind, metadata: kept, status, ...owners } as CurrentStatus
}

function conditionOwnersIn(metadata: RawObject['metadata']): string[] {
  const { managedFields = [] } = metadata as { managedFields?: readonly FieldOwner[] }
  return managedFields
    .filter(({ fieldsV1 }) => fieldsV1?.['f:status']?.['f:conditions'] !== undefined)
    .map(({ operation, manager }) => `${operation} ${manager}`)
}

const printLabels = (labels: Labels): string =>
  Object.entries(labels)
    .map(([name, value]) => `${name}=${value}`)
    .sort()
    .join()

function hasMetadata({ metadata }: CurrentStatus, wanted: object): boolean {
  const { labels = {}, ownerReferences } = wanted as CurrentStatus['metadata']
  const hasLabels = Object.entries(labels).every(([key, value]) => metadata.labels?.[key] === value)
  if (!ownerReferences) return hasLabels
  const uids = (metadata.ownerReferences ?? []).map(({ uid }) => uid)
  return hasLabels && isDeepStrictEqual(uids, [ownerReferences[0]?.uid])
}

/** The merge patch that turns the current status into the wanted one; undefined when they are equal. */
function differenceOf(current: object, wanted: object): object | undefined {
  if (isDeepStrictEqual(withoutTimes(current), withoutTimes(wanted))) return undefined
  const removed = Object.keys(current).filter((key) => !(key in wanted))
  return { ...Object.fromEntries(removed.map((key) => [key, null])), ...wanted }
}

/** A new transition time alone is no difference. Otherwise every restart of Ferrule would write each status. */
function withoutTimes(status: object): object {
  const { conditions, ...rest } = status as { conditions?: readonly object[] }
  if (!conditions) return rest
  const timeless = conditions.map((condition) => ({ ...condition, lastTransitionTime: '' }))
  return { ...rest, conditions: timeless }
}
