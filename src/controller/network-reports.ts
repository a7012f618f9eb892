// Follows the networks that the speakers report, but only while a pool has `nodeNetwork`.

import { sameValue } from '../config/incremental/same.ts'
import { readReports } from '../folder/status-folder.ts'
import type { NetworkReports } from '../ipam/network-choice.ts'
import type { Client } from '../kube/client/client.ts'
import { pathOf, RESOURCES } from '../kube/client/resources.ts'
import { watchCollection } from '../kube/watch/collection.ts'
import type { Log } from '../program/log.ts'
import { networkReportIn, networkReportsIn } from '../report/reported-networks.ts'

export interface NetworkWatchOptions {
  /** Undefined for a folder. */
  readonly client?: Client | undefined
  /** `--objects` */
  readonly objects: string
  readonly namespace: string
  readonly log: Log
}

const FOLDER_EVERY_MS = 1_000

export class NetworkWatch implements Disposable {
  readonly #options: NetworkWatchOptions
  #stop: AbortController | undefined
  #reports: NetworkReports | undefined

  constructor(options: NetworkWatchOptions) {
    this.#options = options
  }

  /** Begins to watch if it does not yet. Undefined until all reports are read. */
  follow(onChange: () => void): NetworkReports | undefined {
    if (this.#stop) return this.#reports
    const { client, objects, namespace, log } = this.#options
    const { signal } = (this.#stop = new AbortController())
    const take = (reports: NetworkReports | undefined) => {
      if (signal.aborted || sameValue(reports, this.#reports)) return
      this.#reports = reports
      onChange()
    }
    const fail = (error: unknown) => {
      log.warn({ op: 'nodeNetwork', error }, "cannot read the nodes' networks; no pool moves")
      take(undefined)
    }
    if (client) {
      const selection = { path: pathOf(RESOURCES.ConfigurationState, { namespace }) }
      const watched = { client, selection, signal, keep: networkReportIn, onRejected: fail }
      watchCollection({ ...watched, onChange: (kept) => take(new Map(kept.values())) }).catch(fail)
      return undefined
    }
    const read = async () => {
      take(networkReportsIn(readReports(objects, 'ConfigurationState', 'node:')))
    }
    const timer = setInterval(() => read().catch(fail), FOLDER_EVERY_MS).unref()
    signal.addEventListener('abort', () => clearInterval(timer))
    return undefined
  }

  [Symbol.dispose](): void {
    this.#stop?.abort()
    this.#stop = this.#reports = undefined
  }
}
