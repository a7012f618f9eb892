// Follows what the speakers know about addresses: the networks and gateways of their nodes, the machines that answer for an
// address, and the Services that they answer for on layer 2.
import { sameValue } from '../config/incremental/same.ts'
import { ReportFiles } from '../folder/report-files.ts'
import type { Client } from '../kube/client/client.ts'
import { pathOf, RESOURCES } from '../kube/client/resources.ts'
import { claimIn, type ServiceReport } from '../kube/cluster/service-reports.ts'
import { watchCollection } from '../kube/watch/collection.ts'
import type { Log } from '../program/log.ts'
import type { NodeReports } from '../reconciler/controller/plan.ts'
import { networkReportIn } from '../report/reported-networks.ts'

export interface NetworkWatchOptions {
  /** Undefined for a folder. */
  readonly client?: Client | undefined
  /** `--objects` */
  readonly objects: string
  readonly namespace: string
  readonly log: Log
}

const FOLDER_EVERY_MS = 1_000

/** A controller that starts waits so long for the reports. A slow list must not keep Services from their addresses. */
const FIRST_LIST_MS = 1_000

export class NetworkWatch implements Disposable {
  readonly #options: NetworkWatchOptions
  readonly #stop = new AbortController()
  #reports: NodeReports | undefined
  /** The keys of the Services with a ServiceL2Status. Undefined until the first question. */
  #answered: ReadonlySet<string> | 'unknown' | undefined
  #onChange = (): void => {}
  /** False while no pass has asked about an answer since the last change. Then the next one needs no pass either. */
  #isAsked = false

  constructor(options: NetworkWatchOptions) {
    this.#options = options
  }

  /** Undefined until all reports are read, and while they cannot be read. */
  get reports(): NodeReports | undefined {
    return this.#reports
  }

  /** Resolves when `reports` are read, or have failed or taken too long. Without them a Service could get a gateway's address. */
  static async open(options: NetworkWatchOptions): Promise<NetworkWatch> {
    const watch = new NetworkWatch(options)
    const { promise, resolve } = Promise.withResolvers<void>()
    const timer = setTimeout(resolve, FIRST_LIST_MS)
    watch.#watch('ConfigurationState', networkReportIn, (kept) => {
      const reports = kept && new Map(kept)
      resolve()
      if (sameValue(reports, watch.#reports)) return
      watch.#reports = reports
      watch.#onChange()
    })
    await promise
    clearTimeout(timer)
    return watch
  }

  onChange(dirty: () => void): void {
    this.#onChange = dirty
  }

  /** The first question begins the watch, so a controller that gives no new address on layer 2 has none. */
  readonly isAnswered = (key: string): boolean => {
    if (!this.#answered) {
      this.#answered = new Set()
      const serviceOf = (status: unknown) => claimIn(status as ServiceReport)?.service
      this.#watch('ServiceL2Status', serviceOf, (kept) => {
        this.#answered = kept ? new Set(kept) : 'unknown'
        if (this.#isAsked) this.#onChange()
        this.#isAsked = false
      })
    }
    this.#isAsked = true
    // In doubt, clients use the address, and it must not move.
    return this.#answered === 'unknown' || this.#answered.has(key)
  };

  [Symbol.dispose](): void {
    this.#stop.abort()
  }

  /** `take` gets undefined when the objects cannot be read. */
  #watch<Kept>(
    kind: 'ConfigurationState' | 'ServiceL2Status',
    keep: (object: unknown) => Kept | undefined,
    take: (kept: Iterable<Kept> | undefined) => void,
  ): void {
    const { client, objects, namespace, log } = this.#options
    const { signal } = this.#stop
    const fail = (error: unknown) => {
      const effect = "no pool follows the nodes' network, and a Service may get a router's address"
      log.warn({ op: 'nodeNetwork', error }, `cannot read the speakers' ${kind} objects; ${effect}`)
      take(undefined)
    }
    if (client) {
      const selection = { path: pathOf(RESOURCES[kind], { namespace }) }
      const watched = { client, selection, signal, keep, onRejected: fail }
      watchCollection({ ...watched, onChange: (kept) => take(kept.values()) }).catch(fail)
      return
    }
    const files = new ReportFiles(objects, kind, keep)
    const read = async () => {
      const kept = files.readIfChanged()
      if (kept) take(kept)
    }
    read().catch(fail)
    const timer = setInterval(() => read().catch(fail), FOLDER_EVERY_MS).unref()
    signal.addEventListener('abort', () => clearInterval(timer))
  }
}
