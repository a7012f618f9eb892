// Keeps copies of objects of several kinds with all their fields, for the operator. `cluster.ts` does the
// same for the kinds that the controller and the speaker plan on; it parses them and drops unused fields.
import type { RawObject } from '../../api/kinds.ts'
import type { Client } from '../client/client.ts'
import {
  type ObjectSelection,
  pathOf,
  type Resource,
  type VersionedObject,
} from '../client/resources.ts'
import { Outages } from './outages.ts'
import { Store, sinkInto } from './store.ts'
import { watch } from './watch.ts'

export interface RawKind extends Pick<Resource, 'apiVersion' | 'plural'> {
  readonly kind: string
  /** Absent: the kind has no namespaces. */
  readonly namespace?: string
  readonly labelSelector?: string
  /** The name of the only object to read. A permission for that one object is enough. */
  readonly only?: string
}

export interface RawCopiesOptions {
  readonly client: Client
  readonly kinds: readonly RawKind[]
  /** Drops what the operator does not need, before an object is stored. */
  readonly slim: (object: RawObject) => RawObject
  readonly onChange: () => void
  /** The API server cannot be reached, or rejects a request. Called once per outage. */
  readonly onError: (error: Error) => void
  readonly onRecovered?: (sentence: string) => void
}

export function openRawCopies(options: RawCopiesOptions): RawCopies {
  return new RawCopies(options)
}

export class RawCopies implements AsyncDisposable {
  /** Resolves when every kind has been listed once. */
  readonly ready: Promise<void>
  readonly #options: RawCopiesOptions
  readonly #stores = new Map<string, Store<RawObject>>()
  readonly #outages: Outages
  readonly #stop = new AbortController()
  readonly #watches: readonly Promise<void>[]
  #isReady = false

  constructor(options: RawCopiesOptions) {
    this.#options = options
    this.#outages = new Outages(options)
    const started = options.kinds.map((kind) => this.#start(kind))
    this.#watches = started.map(({ watching }) => watching)
    this.ready = Promise.all(started.map(({ synced }) => synced)).then(() => {
      this.#isReady = true
      options.onChange()
    })
  }

  get isReady(): boolean {
    return this.#isReady
  }

  /** All objects of a kind, sorted by namespace and name. */
  all(kind: string): RawObject[] {
    const store = this.#stores.get(kind)
    return store ? [...store.keys()].sort().map((key) => store.get(key)!) : []
  }

  /** Takes the answer to a write, which is newer than the watch. */
  wrote(object: VersionedObject): void {
    const { resourceVersion = '' } = object.metadata
    const kept = this.#options.slim(object)
    this.#stores.get(object.kind)?.wrote(keyIn(object), resourceVersion, kept)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await Promise.all(this.#watches)
  }

  #start(resource: RawKind): { watching: Promise<void>; synced: Promise<void> } {
    const { client, slim } = this.#options
    const { apiVersion, kind, plural } = resource
    const store = new Store<RawObject>()
    this.#stores.set(kind, store)
    const synced = Promise.withResolvers<void>()
    const onChange = () => {
      if (this.#isReady) this.#options.onChange()
    }
    const sink = {
      ...sinkInto(store, {
        keyOf: keyIn,
        // The items of a list lack their apiVersion and kind.
        keep: (object) => slim({ ...object, apiVersion, kind }),
        onChange,
      }),
      synced: synced.resolve,
      failed: (failure: { message: string; status?: number }) => {
        this.#outages.failed(plural, failure, performance.now())
      },
      recovered: () => {
        if (this.#outages.recovered(plural)) onChange()
      },
    }
    const { signal } = this.#stop
    const watching = watch({ client, selection: selectionOf(resource), sink, signal })
    return { watching, synced: synced.promise }
  }
}

const keyIn = ({ metadata: { namespace = '', name } }: RawObject): string => `${namespace}/${name}`

const selectionOf = ({
  namespace,
  labelSelector,
  only,
  ...resource
}: RawKind): ObjectSelection => ({
  path: pathOf(resource, { namespace }),
  ...(labelSelector === undefined ? {} : { labelSelector }),
  ...(only === undefined ? {} : { fieldSelector: `metadata.name=${only}` }),
})
