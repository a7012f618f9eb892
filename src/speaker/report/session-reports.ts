// The report loop's part for the sessions of this node: news of each transition, one BGPSessionState for each session, and
// the peers that received each Service.
import type { PeerSession } from '../../frr/sessions/sessions.ts'
import type { ObjectSource } from '../../kube/source.ts'
import type { ObjectEvent } from '../../kube/write/event-book.ts'
import type { Log } from '../../program/log.ts'
import type { BgpPlan } from '../../reconciler/speaker/plan-bgp.ts'
import { NO_SESSIONS_SEEN, SessionNews, sessionChanges } from '../../report/session-news.ts'
import { SessionStates } from '../../report/session-states.ts'
import { nodeLabel } from '../../report/status-objects.ts'
import type { SessionMonitor } from '../bgp/session-monitor.ts'
import { NO_SERVICE_PEERS, stepServicePeers } from './service-peers.ts'

export interface SessionReportsOptions {
  readonly node: string
  readonly namespace: string
  readonly source: Pick<ObjectSource, 'setStatusObjects'>
  readonly sessions: SessionMonitor
  readonly log: Log
  readonly record?: ((event: ObjectEvent) => void) | undefined
}

export class SessionReports {
  readonly #options: SessionReportsOptions
  readonly #news: SessionNews
  readonly #states: SessionStates
  #seen = NO_SESSIONS_SEEN
  #servicePeers = NO_SERVICE_PEERS
  /** FRR's answers since the last pass: the prefixes that it sends, by name of the peer. */
  readonly #answers = new Map<string, ReadonlySet<string>>()
  #timer: NodeJS.Timeout | undefined
  #isStopped = false
  readonly #wake: () => void

  /** Calls `wake` when there is something new to report. */
  constructor(options: SessionReportsOptions, wake: () => void) {
    const { node, namespace, sessions, log, record } = options
    this.#options = options
    this.#wake = wake
    sessions.onChange(wake)
    const latestResets = () => sessions.latestResets()
    this.#news = new SessionNews({ node, namespace, log, record, latestResets })
    this.#states = new SessionStates(namespace)
  }

  /**
   * Returns the peers of each Service and those that received it; undefined while it is too early to say. Where FRR is
   * not observed, the planned peers count. `isTaken` is true when FRR runs this plan. With `reportsEachService` false, no
   * status names the peers of a single Service.
   */
  report(
    plan: BgpPlan,
    {
      isTaken,
      reportsEachService,
    }: { readonly isTaken: boolean; readonly reportsEachService: boolean },
  ): BgpPlan['bgpStatuses'] | undefined {
    const { sessions } = this.#options
    if (this.#isStopped) return undefined
    this.#reportChanges(plan)
    const statesAt = sessions.hasPolled ? this.#writeStates(plan) : undefined
    const now = performance.now()
    if (!reportsEachService) {
      this.#servicePeers = NO_SERVICE_PEERS
      this.#wakeAt([statesAt], now)
      return []
    }
    if (!sessions.isObserved || plan.frr.routers.length === 0) return plan.bgpStatuses
    if (!sessions.hasPolled) return undefined
    const input = { plan, isTaken, sessions: sessions.sessions(), answers: this.#answers, now }
    const [state, { statuses, ask, nextAt }] = stepServicePeers(this.#servicePeers, input)
    this.#servicePeers = state
    this.#answers.clear()
    for (const session of ask) void this.#askPrefixes(session)
    this.#wakeAt([nextAt, statesAt], now)
    return statuses
  }

  /** Reports nothing from now on. */
  stop(): void {
    this.#isStopped = true
    clearTimeout(this.#timer)
  }

  /** Resolves when everything is reported. */
  finish(): Promise<void> {
    return this.#news.finish()
  }

  #reportChanges(plan: BgpPlan): void {
    const { sessions } = this.#options
    const now = { sessions: sessions.sessions(), hasPolled: sessions.hasPolled }
    const changes = sessionChanges(this.#seen, now, plan.peers)
    this.#seen = now
    if (changes.length === 0) return
    const neighbors = plan.frr.routers.flatMap((router) => router.neighbors)
    const uids = new Map(neighbors.map(({ peer }) => [peer.name, peer.uid]))
    const silence = sessions.silent().get('bgpd')
    this.#news.report(changes, { uids, silence })
  }

  /** Returns the time of the next report if nothing happens before. */
  #writeStates({ node }: BgpPlan): number | undefined {
    const { sessions, source } = this.#options
    const { objects, nextAt } = this.#states.of({
      node,
      sessions: sessions.sessions(),
      resets: sessions.resets(),
      now: performance.now(),
    })
    source.setStatusObjects('BGPSessionState', nodeLabel(node), objects)
    return nextAt
  }

  async #askPrefixes(session: PeerSession): Promise<void> {
    const prefixes = await this.#options.sessions.advertised(session)
    if (!prefixes) return
    this.#answers.set(session.name, prefixes)
    this.#wake()
  }

  #wakeAt(times: readonly (number | undefined)[], now: number): void {
    clearTimeout(this.#timer)
    const next = Math.min(...times.filter((time) => time !== undefined))
    if (!Number.isFinite(next)) return
    // A time may have passed while the reports were written.
    this.#timer = setTimeout(this.#wake, Math.max(0, next - now) + 1).unref()
  }
}
