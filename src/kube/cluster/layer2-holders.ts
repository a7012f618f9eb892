// Reads from the ServiceL2Status objects which node holds which Service on layer 2, and removes the claims of
// nodes that lost a Service. This copy is separate from the one in `status-mirror.ts`, which contains this
// node's writes at once: all nodes must decide on what the API server has confirmed to everybody.
import { EventEmitter } from 'node:events'
import { GROUP } from '../../api/kinds.ts'
import { shortLabel } from '../../api/short-name.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import type { Holders } from '../../reconciler/speaker/election/l2-world.ts'
import { forEachAtOnce } from '../../tasks/at-once.ts'
import { isStatus } from '../client/api-error.ts'
import type { ApiRequest, Client } from '../client/client.ts'
import {
  pathOf,
  RESOURCES,
  type Resource,
  type ServedKind,
  type StatusKind,
  type VersionedObject,
} from '../client/resources.ts'
import { isRival, type Takeover } from '../source.ts'
import { watchCollection } from '../watch/collection.ts'
import { removeObject, type Writing } from '../write/write.ts'
import { type Claim, claimIn, holdersIn, type ServiceReport } from './service-reports.ts'

export interface HoldersOptions {
  readonly client: Client
  /** The namespace of the ServiceL2Status objects. */
  readonly namespace: string
  /** The permission or the kind is missing. Called once until the watch works again. */
  readonly onRejected: (error: Error) => void
}

/**
 * The gossip cannot carry the holders, because its metadata has only 512 bytes. So a node without the API server uses
 * old holders: two nodes may answer until the rank decides, and if all speakers have lost the server, a returning node
 * takes the addresses that its old statuses name.
 */
export interface HoldersWatch extends AsyncDisposable {
  /** Undefined until the first list is complete. The same object until a holder changes. */
  known(): Holders | undefined
  /**
   * Lists again over a new connection. After a network outage, the connection of the running watch may need
   * as long to recover as the outage took.
   */
  refresh(): void
  on(event: 'change', listener: () => void): unknown
}

export function watchHolders(options: HoldersOptions): HoldersWatch {
  return new RunningWatch(options)
}

class RunningWatch extends EventEmitter<{ change: [] }> implements HoldersWatch {
  readonly #options: HoldersOptions
  #known: Holders | undefined
  /** Present while they are newer than `known`. */
  #claims: ReadonlyMap<string, Claim> | undefined
  readonly #stop = new AbortController()
  readonly #running: Promise<void>
  #round = new AbortController()

  constructor(options: HoldersOptions) {
    super()
    this.#options = options
    this.#running = this.#run()
  }

  /** On demand, because one packet of the watch can bring a hundred statuses, and each would cost a look at all. */
  known(): Holders | undefined {
    if (this.#claims) this.#known = keepIdentity(this.#known, holdersIn(this.#claims.values()))
    this.#claims = undefined
    return this.#known
  }

  refresh(): void {
    this.#options.client.reconnect()
    this.#round.abort()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    await this.#running
  }

  #take(claims: ReadonlyMap<string, Claim>): void {
    this.#claims = claims
    this.emit('change')
  }

  async #run(): Promise<void> {
    const { client, namespace, onRejected } = this.#options
    while (!this.#stop.signal.aborted) {
      this.#round = new AbortController()
      await watchCollection({
        client,
        selection: { path: pathOf(RESOURCES.ServiceL2Status, { namespace }) },
        signal: AbortSignal.any([this.#stop.signal, this.#round.signal]),
        keep: (object) => claimIn(object as ListedStatus),
        onChange: (claims) => this.#take(claims),
        onRejected: (error, status) => {
          onRejected(error)
          // Where the kind is not installed, no node can claim anything.
          if (status === 404 && !this.known()) this.#take(new Map())
        },
      })
    }
  }
}

/** Lists all once. Resolves with undefined when the kind may not be read, or is not installed. */
export async function listReports<Report = ServiceReport>(options: {
  readonly client: Client
  /** Absent: every namespace. */
  readonly namespace?: string
  readonly kind: StatusKind | ServedKind
  readonly labelSelector?: string
  readonly signal: AbortSignal
}): Promise<Report[] | undefined> {
  const { client, namespace, kind, ...asked } = options
  const path = pathOf(RESOURCES[kind], { namespace })
  const reports: Report[] = []
  try {
    for await (const items of pagesOf(client, path, asked)) reports.push(...(items as Report[]))
  } catch (error) {
    if (isStatus(error, 403, 404)) return undefined
    throw error
  }
  return reports
}

const AT_ONCE = 8
const TIMEOUT_MS = 10_000

/**
 * Removes statuses by which other nodes still claim Services that this node has taken over. A dead node
 * cannot remove its own, and Kubernetes does so only minutes later, with its Pod. Until then two nodes
 * seem to hold one Service.
 */
export async function removeRivalsOf(
  writing: Writing,
  { resource, namespace }: { readonly resource: Resource; readonly namespace: string },
  takeover: Takeover,
): Promise<void> {
  const path = pathOf(resource, { namespace })
  const options = { timeoutMs: TIMEOUT_MS, labelSelector: selectorOf(takeover) }
  for await (const items of pagesOf(writing.client, path, options)) {
    const rivals = items.filter(({ metadata }) => isRival(metadata.labels ?? {}, takeover))
    await forEachAtOnce(rivals, AT_ONCE, ({ metadata: { name, uid } }) =>
      removeObject(writing, pathOf(resource, { namespace, name }), uid),
    )
  }
}

/** More names make the URL longer than some proxies allow. */
const NAMES_MAX = 50

/** Names in several namespaces may be equal, so the answer can have a few more than the rivals. */
function selectorOf({ node, services }: Takeover): string {
  const names = [...new Set([...services].map((key) => key.slice(key.indexOf('/') + 1)))]
  const others = `${GROUP}/node!=${shortLabel(node)}`
  return names.length > NAMES_MAX ? others : `${others},${GROUP}/service-name in (${names.join()})`
}

export interface ListedStatus extends VersionedObject {
  readonly metadata: VersionedObject['metadata'] & {
    readonly uid?: string
    readonly labels?: Readonly<Record<string, string>>
    readonly ownerReferences?: readonly { readonly kind: string }[]
  }
  readonly status?: NonNullable<ServiceReport['status']>
}

const PAGE_SIZE = 500

interface PageSelection {
  readonly labelSelector?: string
}

export async function* pagesOf(
  client: Client,
  path: string,
  { labelSelector, ...options }: Pick<ApiRequest, 'signal' | 'timeoutMs'> & PageSelection,
): AsyncGenerator<readonly ListedStatus[], void> {
  let next: string | undefined
  do {
    const list: {
      readonly metadata: { readonly continue?: string }
      readonly items: readonly ListedStatus[]
    } = await client.request({
      path,
      query: { limit: PAGE_SIZE, continue: next, labelSelector },
      ...options,
    })
    yield list.items
    next = list.metadata.continue || undefined
  } while (next !== undefined)
}
