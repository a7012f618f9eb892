// Pure. The latest version of each object of one kind, from the watch and from Ferrule's own writes. The
// answer to a write is newer than the watch: events from before the write must not undo it here.
import type { VersionedObject } from '../client/resources.ts'
import type { Sink } from './watch.ts'

interface StoredVersion<T> {
  readonly version: string
  readonly value: T
  /** The latest list that contained the object, or during which it arrived. */
  readonly round: number
  /** The value is the answer to a write, and the watch has not caught up with it. */
  readonly isAhead: boolean
}

export class Store<T> {
  readonly #stored = new Map<string, StoredVersion<T>>()
  #round = 0

  get(key: string): T | undefined {
    return this.#stored.get(key)?.value
  }

  keys(): MapIterator<string> {
    return this.#stored.keys()
  }

  /** Whether a version from the watch is different from the stored one, and not older than a write. */
  isNews(key: string, version: string): boolean {
    const stored = this.#stored.get(key)
    if (!stored) return true
    const isSame = stored.version === version
    if (!isSame && !(stored.isAhead && isOlder(version, stored.version))) return true
    this.#stored.set(key, { ...stored, round: this.#round, isAhead: stored.isAhead && !isSame })
    return false
  }

  put(key: string, version: string, value: T): void {
    this.#stored.set(key, { version, value, round: this.#round, isAhead: false })
  }

  /** Takes the answer to a write. */
  wrote(key: string, version: string, value: T): void {
    const stored = this.#stored.get(key)
    // The watch may have delivered this version already, and later ones.
    if (stored && !isOlder(stored.version, version)) return
    this.#stored.set(key, { version, value, round: this.#round, isAhead: true })
  }

  /** Returns the removed value; undefined when the removal is older than Ferrule's last write. */
  remove(key: string, version: string | undefined): T | undefined {
    const stored = this.#stored.get(key)
    if (!stored || (version && stored.isAhead && isOlder(version, stored.version))) return undefined
    this.#stored.delete(key)
    return stored.value
  }

  /** A new list is requested. It will contain every write up to now, so its versions count as they are. */
  begin(): void {
    this.#round++
    for (const [key, stored] of this.#stored) {
      if (stored.isAhead) this.#stored.set(key, { ...stored, isAhead: false })
    }
  }

  /** The list is complete. Removes the objects that it did not contain, and returns them. */
  sweep(): [string, T][] {
    const gone: [string, T][] = []
    for (const [key, { round, value }] of this.#stored) {
      if (round === this.#round) continue
      this.#stored.delete(key)
      gone.push([key, value])
    }
    return gone
  }
}

/** The part of a sink that keeps a store equal to the watched objects. */
export function sinkInto<T>(
  store: Store<T>,
  options: {
    readonly keyOf: (object: VersionedObject) => string
    /** The part of an object to store. */
    readonly keep: (object: VersionedObject) => T
    /** Called for each object that changes. */
    readonly onKey?: (key: string) => void
    /** Called once for all changes that arrive together. */
    readonly onChange?: () => void
  },
): Pick<Sink, 'begin' | 'put' | 'remove' | 'sweep' | 'flush'> {
  const { keyOf, keep, onKey, onChange } = options
  let isChanged = false
  const note = (key: string) => {
    isChanged = true
    onKey?.(key)
  }
  return {
    begin: () => store.begin(),
    put: (object) => {
      const key = keyOf(object)
      const { resourceVersion = '' } = object.metadata
      if (!store.isNews(key, resourceVersion)) return
      store.put(key, resourceVersion, keep(object))
      note(key)
    },
    remove: (object) => {
      const key = keyOf(object)
      if (store.remove(key, object.metadata.resourceVersion) !== undefined) note(key)
    },
    sweep: () => {
      for (const [key] of store.sweep()) note(key)
    },
    flush: () => {
      if (!isChanged) return
      isChanged = false
      onChange?.()
    },
  }
}

/**
 * Versions are etcd's revisions: whole numbers without an upper bound. Of versions in any other form nothing
 * is known.
 */
function isOlder(a: string, b: string): boolean {
  if (!/^\d+$/.test(a) || !/^\d+$/.test(b)) return false
  return a.length === b.length ? a < b : a.length < b.length
}
