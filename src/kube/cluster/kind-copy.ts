// Pure. Copies of the objects of one kind for the passes: parsed once per version, and reported to a pass
// once per change. A new version without a difference that Ferrule reads is no change, and neither is one of
// a Service that gets no address, or of its EndpointSlices.
import { LAST_APPLIED } from '../../api/annotations.ts'
import type { Service } from '../../api/core.ts'
import {
  type Labels,
  matches,
  parseSelector,
  type WrittenSelector,
} from '../../api/fields/selector.ts'
import type { AnyObject, RawObject } from '../../api/kinds.ts'
import { retainedIn, retainedInFile, sharersIn } from '../../api/specs/ip-address-pool.ts'
import { nodeNetworksOf } from '../../api/specs/node-network.ts'
import { sameValue } from '../../config/incremental/same.ts'
import { refOf } from '../../config/parse.ts'
import { keyInKind, type ObjectRef } from '../../config/problem.ts'
import { parseStoredObject } from '../../config/unknown-fields.ts'
import type { Resource, VersionedObject } from '../client/resources.ts'
import type { ObjectChange } from '../source.ts'
import { Store } from '../watch/store.ts'

export interface ChangeFilter {
  /** Drops fields that only some objects of the kind need. */
  slim?(object: VersionedObject): VersionedObject
  /** An object for which this is false is stored, but does not exist for the passes. */
  isNeeded(change: ObjectChange): boolean
  /** True when every plan is the same with both versions. The passes keep the one that they have, until `report`. */
  isEquivalent?(before: ObjectChange, now: ObjectChange): boolean
  /** Takes the last state of an object that has changed or is gone. */
  forget?(last: ObjectChange): void
}

export class KindCopy {
  readonly resource: Resource
  readonly namespace: string
  readonly #filter: ChangeFilter
  readonly #store = new Store<ObjectChange>()
  /** Changes that no pass has taken yet. */
  readonly #pending = new Map<string, ObjectChange>()
  /** Keys of objects that a pass has taken. */
  readonly #taken = new Set<string>()
  /**
   * Keys of the objects that have changed in a list that is not complete yet. Passes get them at its end, because half of
   * a list shows a state that the cluster never had.
   */
  #listed: Set<string> | undefined

  /** `namespace` is the default for configuration objects that name none. */
  constructor(
    resource: Resource,
    namespace: string,
    filter: ChangeFilter = { isNeeded: () => true },
  ) {
    this.resource = resource
    this.namespace = namespace
    this.#filter = filter
  }

  get hasPending(): boolean {
    return this.#pending.size > 0
  }

  /** Whether all pending changes are of objects that no pass knows, and for which this is true. */
  hasOnlyNew(fits: (object: AnyObject) => boolean): boolean {
    return this.#pending
      .entries()
      .every(([key, { object }]) => !this.#taken.has(key) && object !== undefined && fits(object))
  }

  /** The latest version, whether a pass has taken it or not. */
  object(key: string): AnyObject | undefined {
    return this.#store.get(key)?.object
  }

  /** Also true for an object that its schema rejects. */
  has(object: VersionedObject): boolean {
    return this.#store.get(keyInKind(this.#refOf(object))) !== undefined
  }

  /** Whether a pass has taken the latest version. */
  isTaken(key: string): boolean {
    return this.#taken.has(key) && !this.#pending.has(key) && !this.#listed?.has(key)
  }

  /** Takes a version from the watch. Returns the change, if there is one. */
  put(listed: VersionedObject): ObjectChange | undefined {
    return this.#accept(listed, (key, version) => this.#store.isNews(key, version), 'put')
  }

  /** Takes the answer to a write. Returns the change, if there is one. */
  wrote(written: RawObject): ObjectChange | undefined {
    // The watch may have reported the deletion before the answer arrived.
    return this.#accept(written, (key) => this.#store.get(key) !== undefined, 'wrote')
  }

  /** Returns the last state of the removed object. */
  remove(object: VersionedObject): ObjectChange | undefined {
    const key = keyInKind(this.#refOf(object))
    const removed = this.#store.remove(key, object.metadata.resourceVersion)
    return removed && this.#reportRemoved(key, removed)
  }

  begin(): void {
    this.#store.begin()
    this.#listed ??= new Set()
  }

  /** Returns the last states of the removed objects. */
  sweep(): ObjectChange[] {
    for (const key of this.#listed ?? []) this.#reportChanged(key, this.#store.get(key)!)
    this.#listed = undefined
    return this.#store.sweep().map(([key, removed]) => this.#reportRemoved(key, removed))
  }

  /** Reports the latest version of an object, because another object has made it needed. */
  report(key: string): void {
    const stored = this.#store.get(key)
    if (stored && !this.#listed?.has(key)) this.#pending.set(key, stored)
  }

  /** The same for all objects that fit. */
  reportAll(fits: (object: AnyObject) => boolean): void {
    for (const key of this.#store.keys()) {
      const object = this.object(key)
      if (object && fits(object)) this.report(key)
    }
  }

  /** Returns the pending changes, each once. */
  take(): ObjectChange[] {
    if (this.#pending.size === 0) return []
    const taken = [...this.#pending.values()]
    for (const [key, { object, problems }] of this.#pending) {
      if (object || problems) this.#taken.add(key)
      else this.#taken.delete(key)
    }
    this.#pending.clear()
    return taken
  }

  #accept(
    object: VersionedObject,
    isNews: (key: string, version: string) => boolean,
    how: 'put' | 'wrote',
  ): ObjectChange | undefined {
    const { apiVersion, kind } = this.resource
    // The items of a list lack their apiVersion and kind.
    const whole = { ...(this.#filter.slim?.(object) ?? object), apiVersion, kind }
    const ref = this.#refOf(whole)
    const key = keyInKind(ref)
    const version = object.metadata.resourceVersion ?? ''
    if (!isNews(key, version)) return undefined
    const before = this.#store.get(key)
    const change = { ref, ...parseStoredObject(whole, this.namespace) }
    this.#store[how](key, version, change)
    // The store keeps its own version when that is newer than the answer to a write.
    const isStored = this.#store.get(key) === change
    if (!isStored || (before && this.#isNoChange(before, change))) return undefined
    if (before) this.#filter.forget?.(before)
    if (this.#listed && how === 'put') this.#listed.add(key)
    else this.#reportChanged(key, change)
    return change
  }

  #reportChanged(key: string, change: ObjectChange): void {
    if (this.#filter.isNeeded(change)) this.#pending.set(key, change)
    else this.#reportRemoved(key, change)
  }

  #isNoChange(before: ObjectChange, now: ObjectChange): boolean {
    return this.#filter.isEquivalent?.(before, now) || isSameToPasses(before, now)
  }

  #reportRemoved(key: string, last: ObjectChange): ObjectChange {
    // A pass that never saw the object needs no report of its end.
    if (this.#taken.has(key)) this.#pending.set(key, { ref: last.ref })
    else this.#pending.delete(key)
    return last
  }

  #refOf({ metadata }: Pick<RawObject, 'metadata'>): ObjectRef {
    const { apiVersion, kind } = this.resource
    return refOf({ apiVersion, kind, metadata } as RawObject, this.namespace)
  }
}

/**
 * Whether a pass would see no difference. A kubelet writes its Node every few minutes and changes nothing that
 * Ferrule keeps.
 */
function isSameToPasses(before: ObjectChange, now: ObjectChange): boolean {
  // Every version of a Service counts, because a write to it must name the version that the pass planned on.
  return now.ref.kind !== 'Service' && sameValue(readByPasses(before), readByPasses(now))
}

function readByPasses({ object, problems, warnings }: ObjectChange): unknown {
  if (!object) return problems
  const { metadata, ...fields } = object
  const written = 'status' in object ? object.status : undefined
  // Ferrule itself writes the status of its own kinds, and passes read only a pool's retained addresses, sharers and networks from it.
  const status =
    object.kind === 'Node'
      ? written
      : object.kind === 'IPAddressPool' && [
          retainedIn(written),
          sharersIn(object),
          nodeNetworksOf(object),
        ]
  return {
    ...fields,
    status,
    warnings,
    metadata: { ...metadata, resourceVersion: '', generation: 0 },
  }
}

/**
 * The API server drops the status of a new pool, but `kubectl apply` keeps the whole file in an annotation. So a pool from a
 * backup retains the same addresses as before.
 */
export function withRestoredStatus(pool: VersionedObject): VersionedObject {
  const { annotations } = pool.metadata as { readonly annotations?: Labels }
  const applied = 'status' in pool ? undefined : annotations?.[LAST_APPLIED]
  const retained = applied === undefined ? [] : retainedInFile(applied)
  return retained.length > 0 ? ({ ...pool, status: { retained } } as VersionedObject) : pool
}

export const lacksAddress = (service: AnyObject): boolean =>
  (service as Service).status.loadBalancer.ingress.length === 0

/** A speaker reads annotations of its own Node only, for `spec.fromNode` of BGPPeers, and the controller reads none. */
export const nodeFilter = (own: string | undefined): ChangeFilter => ({
  isNeeded: () => true,
  slim(node) {
    const { annotations: _dropped, ...metadata } = node.metadata as VersionedObject['metadata'] & {
      readonly annotations?: Labels
    }
    return metadata.name === own ? node : { ...node, metadata }
  },
})

/** Whether a FRRConfiguration selects a node with these labels. True when its selector is invalid, so that this is reported. */
export function selectsLabels(object: VersionedObject, labels: Labels): boolean {
  const { spec } = object as { readonly spec?: { readonly nodeSelector?: WrittenSelector } }
  const selector = parseSelector(spec?.nodeSelector ?? {})
  return typeof selector === 'string' || matches(selector, labels)
}
