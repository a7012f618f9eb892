// Lists the objects of a cluster once, for commands that answer and exit, like `ferrule explain`. The objects
// are the same that a component would watch. Kinds that the user may not read are returned by name.
import { DESCRIPTORS } from '../api/kinds.ts'
import type { HomeNamespaces } from '../config/objects.ts'
import type { Client } from '../kube/client/client.ts'
import {
  isOptionalKind,
  type KindPlace,
  type ObjectSelection,
  pathOf,
  placesOf,
  RESOURCES,
  type ServedKind,
  selectionOf,
} from '../kube/client/resources.ts'
import { KindCopy } from '../kube/cluster/kind-copy.ts'
import type { ObjectChange } from '../kube/source.ts'
import { type Sink, type WatchFailure, watch } from '../kube/watch/watch.ts'
import type { UnreadKind } from './unread.ts'

export interface ListOptions extends HomeNamespaces {
  readonly client: Client
  readonly kinds: readonly ServedKind[]
  /** The namespace to read Services and endpoints from when the user may not read all namespaces. */
  readonly within?: string
  readonly signal: AbortSignal
}

export interface ClusterListing {
  readonly changes: readonly ObjectChange[]
  readonly unread: readonly UnreadKind[]
}

export async function listOnce(options: ListOptions): Promise<ClusterListing> {
  const { kinds } = options
  const stop = new AbortController()
  const signal = AbortSignal.any([options.signal, stop.signal])
  try {
    const lists = await Promise.all(
      placesOf(kinds, options).map((place) => listKind(place, { ...options, signal })),
    )
    return {
      changes: lists.flatMap(({ changes }) => changes),
      unread: lists.flatMap(({ unread }) => unread),
    }
  } finally {
    // After one error the command fails, so the other lists can stop.
    stop.abort()
  }
}

async function listKind(place: KindPlace, options: ListOptions): Promise<ClusterListing> {
  const [kind, namespace] = place
  const { within } = options
  const copy = new KindCopy(RESOURCES[kind], namespace)
  const selection = selectionOf(place)
  const rejection = await fill(copy, selection, options)
  if (!rejection) return { changes: copy.take(), unread: [] }
  // A user who names another namespace wants its objects.
  const isWanted = rejection.status === 403 && namespace !== options.namespace
  if (!isWanted && isOptionalKind(kind, rejection.status)) return { changes: [], unread: [] }
  const unread = { kind, namespace, ...rejection }
  const isInEveryNamespace = DESCRIPTORS[kind].scope === 'allNamespaces'
  if (isInEveryNamespace && within !== undefined && rejection.status === 403) {
    const path = pathOf(RESOURCES[kind], { namespace: within })
    const isRead = !(await fill(copy, { ...selection, path }, options))
    if (isRead) return { changes: copy.take(), unread: [{ ...unread, readIn: within }] }
  }
  return { changes: [], unread: [unread] }
}

/** A busy server may fail so often in a row, or expire a list before its last page. */
const ATTEMPTS_MAX = 5

/** Lists into the copy. Resolves with the response when the kind may not be read or does not exist. */
async function fill(
  copy: KindCopy,
  selection: ObjectSelection,
  { client, signal }: ListOptions,
): Promise<{ readonly status: number; readonly message: string } | undefined> {
  const done = new AbortController()
  let last: WatchFailure | undefined
  const sink: Sink = {
    begin: () => copy.begin(),
    put: (object) => copy.put(object),
    remove: (object) => copy.remove(object),
    sweep: () => copy.sweep(),
    flush: () => {},
    synced: () => done.abort(),
    failed: (failure) => {
      if (!isFinal(failure)) return
      last = failure
      done.abort()
    },
    recovered: () => {},
  }
  // A watch begins with a list, and already handles pages and expired versions. `synced` ends it there.
  await watch({
    client,
    selection,
    sink,
    signal: AbortSignal.any([signal, done.signal]),
  })
  signal.throwIfAborted()
  if (!last) return undefined
  const { status, message } = last
  if (status === 403 || status === 404) return { status, message }
  throw readFailure(last)
}

export const readFailure = ({ status, message }: Pick<WatchFailure, 'status' | 'message'>): Error =>
  new Error(
    `${status === 401 ? 'the API server rejects the credentials' : 'cannot read the cluster'}: ${message}`,
  )

/** A person waits for the answer, so an error that will hardly change ends the list at once. */
function isFinal({ status, failures }: WatchFailure): boolean {
  // The client has already repeated a request that ends with 429.
  const mayPass = status === 410 || (status !== undefined && status >= 500)
  return !mayPass || failures >= ATTEMPTS_MAX
}
