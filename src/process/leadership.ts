// Decides when a controller in a cluster leads: it has the Lease, and has listed the addresses since it got it. The Lease
// says who may write; only the lists say that this process knows what the last leader wrote.
import { hostname } from 'node:os'
import type { AnswerRoute, HttpAnswer } from '../http/routes.ts'
import { isStatus } from '../kube/client/api-error.ts'
import type { Client } from '../kube/client/client.ts'
import { CONTROLLER_LEASE } from '../kube/client/resources.ts'
import { HIDE_NAMES_SECRET, hideNamesOfNewInstallation } from '../kube/hidden-names.ts'
import { LEADER_PATH } from '../kube/lease/leader-watch.ts'
import { type Lease, openLease, type TermLeases } from '../kube/lease/lease.ts'
import type { Fence } from '../kube/write/write.ts'
import type { sharedFlags } from '../program/component-flags.ts'
import type { FlagValues } from '../program/flags.ts'
import type { Log } from '../program/log.ts'

/** Whether this process may write. Always true for a folder, and for a speaker's own statuses. */
export interface Leadership extends Fence {
  readonly isLeading: boolean
  /** The page at which a stand-by controller asks this one. */
  readonly routes?: readonly (readonly [string, AnswerRoute])[]
  readonly leases?: TermLeases
  /** Calls back when `isLeading` changes. */
  onChange(listener: () => void): void
}

export interface LeadershipOptions {
  readonly client: Client
  readonly flags: FlagValues<typeof sharedFlags>
  readonly log: Log
  /** The port at which a stand-by controller reaches this one; 0: none. */
  readonly port?: number | undefined
  /** `Cluster.catchUp` */
  readonly catchUp: () => Promise<void>
}

export class LeaseLeadership implements Leadership, AsyncDisposable {
  readonly lease: Lease
  readonly routes: readonly (readonly [string, AnswerRoute])[] = [
    [
      LEADER_PATH,
      {
        isOpen: true,
        answer: (query) => this.#answerStandBy(query),
        upgrade: (socket) => this.lease.serveStandBy(socket),
      },
    ],
  ]
  readonly #options: LeadershipOptions
  readonly #listeners = new Set<() => void>()
  /** The signal of the last term in which the lists were complete. */
  #term = AbortSignal.abort()
  #isStopping = false

  constructor(options: LeadershipOptions) {
    const { client, flags, log, port } = options
    const { namespace, podName, once, host } = flags
    this.#options = options
    this.lease = openLease({
      client,
      namespace,
      name: CONTROLLER_LEASE,
      identity: podName || `${hostname()}-${process.pid}`,
      address: host && port && !once ? hostPort(host, port) : undefined,
      beforeFirst: () => this.#hideNames(),
      onChange: (hasLease) => (hasLease ? void this.#beginTerm() : this.#report(false)),
      onError: (error) => log.error({ op: 'lease', error }, 'cannot read or renew the Lease'),
    })
    if (once)
      log.info(
        { op: 'lease' },
        `waiting for the Lease ${namespace}/${CONTROLLER_LEASE}, because --once needs to write`,
      )
  }

  get isLeading(): boolean {
    return this.lease.isLeading && !this.#term.aborted
  }

  get leases(): TermLeases {
    return this.lease.leases
  }

  leftMs(): number {
    return this.lease.leftMs()
  }

  onChange(listener: () => void): void {
    this.#listeners.add(listener)
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true
    return this.lease[Symbol.asyncDispose]()
  }

  /** Every release has left a Lease, so an installation without one is new. */
  async #hideNames(): Promise<void> {
    const { client, flags, log } = this.#options
    try {
      await hideNamesOfNewInstallation(client, flags.namespace)
    } catch (error) {
      // Old permissions or a policy would reject every attempt, and Services need their addresses.
      if (!isStatus(error, 400, 403, 404, 422)) throw error
      const message = `cannot create the Secret ${HIDE_NAMES_SECRET}; until you do, the metrics show names to clients without a token`
      log.warn({ op: 'http', error }, message)
    }
  }

  async #beginTerm(): Promise<void> {
    const { signal } = this.lease
    this.#options.log.info({ op: 'lease' }, 'has the Lease, and lists Services and pools again')
    // Waiting for the watch to reach the newest version would be slow: in a quiet cluster only a bookmark shows that.
    await this.#options.catchUp()
    if (signal.aborted) return
    this.#term = signal
    this.#report(true)
  }

  #report(isLeading: boolean): void {
    const role = isLeading ? 'leading' : 'standing by'
    if (!this.#isStopping) this.#options.log.info({ op: 'lease', isLeading }, role)
    for (const listener of this.#listeners) listener()
  }

  #answerStandBy(query: URLSearchParams): HttpAnswer {
    const text = this.lease.answerStandBy(query)
    return text === undefined ? { status: 503, text: 'another controller leads\n' } : { text }
  }
}

const hostPort = (host: string, port: number): string =>
  `${host.includes(':') ? `[${host}]` : host}:${port}`
