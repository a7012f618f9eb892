// The report loop's part for the sessions of this node: news of each transition, one BGPSessionState for each session, and
// the peers that received each Service.
import { keepIdentity } from '../../config/incremental/same.ts'
import type { HomeNamespaces } from '../../config/objects.ts'
import type { PeerSession, SentPrefixes } from '../../frr/sessions/sessions.ts'
import type { StatusWrites } from '../../kube/source.ts'
import type { ObjectEvent } from '../../kube/write/event-book.ts'
import type { Log } from '../../program/log.ts'
import type { BgpPlan } from '../../reconciler/speaker/plan-bgp.ts'
import { NO_SESSIONS_SEEN, SessionNews, sessionChanges } from '../../report/session-news.ts'
import { SessionStates } from '../../report/session-states.ts'
import type { UnplannedPrefixes } from '../../report/session-warnings.ts'
import { nodeLabel } from '../../report/status-objects.ts'
import type { SessionMonitor } from '../bgp/session-monitor.ts'
import { NO_SERVICE_PEERS, stepServicePeers } from './service-peers.ts'
import { rawTextOf } from './surplus-prefixes.ts'

export interface SessionReportsOptions {
  readonly node: string
  readonly namespace: string
  readonly source: { readonly writes: Pick<StatusWrites, 'setObjects'> }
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
  readonly #answers = new Map<string, SentPrefixes>()
  #unplanned: UnplannedPrefixes = new Map()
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
    this.#news = new SessionNews({ node, log, record, latestResets })
    this.#states = new SessionStates(namespace)
  }

  /** As of the last report. The same map until it changes. */
  get unplanned(): UnplannedPrefixes {
    return this.#unplanned
  }

  /**
   * Returns the peers of each Service and those that received it; undefined while it is too early to say. Where FRR is
   * not observed, the planned peers count. `isTaken` is true when FRR runs this plan. With `reportsEachService` false, no
   * status names the peers of a single Service.
   */
  report(
    plan: BgpPlan,
    namespaces: HomeNamespaces,
    {
      isTaken,
      reportsEachService,
    }: { readonly isTaken: boolean; readonly reportsEachService: boolean },
  ): BgpPlan['bgpStatuses'] | undefined {
    const { sessions } = this.#options
    if (this.#isStopped) return undefined
    this.#reportChanges(plan, namespaces)
    const statesAt = sessions.hasPolled ? this.#writeStates(plan) : undefined
    const now = performance.now()
    const bgpStatuses = reportsEachService ? plan.bgpStatuses : []
    if (!sessions.isObserved || plan.frr.routers.length === 0) return bgpStatuses
    if (!sessions.hasPolled) return reportsEachService ? undefined : []
    const [state, { statuses, unplanned, ask, nextAt }] = stepServicePeers(this.#servicePeers, {
      plan: { ...plan, bgpStatuses },
      isTaken,
      sessions: sessions.sessions(),
      answers: this.#answers,
      now,
    })
    this.#servicePeers = state
    this.#unplanned = keepIdentity(this.#unplanned, unplanned)
    this.#answers.clear()
    for (const session of ask) {
      const { name, sent, wanted } = session
      const mayHaveSurplus = sent[4] > wanted[4] || sent[6] > wanted[6] || unplanned.has(name)
      if (reportsEachService || mayHaveSurplus) void this.#askPrefixes(session, plan)
    }
    this.#wakeAt([nextAt, statesAt], now)
    return reportsEachService ? statuses : []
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

  #reportChanges(plan: BgpPlan, namespaces: HomeNamespaces): void {
    const { sessions } = this.#options
    // Only the newer plan says why a peer has gone, and its report comes next.
    if (!sessions.isFollowing(plan.frr)) return
    const now = { sessions: sessions.sessions(), hasPolled: sessions.hasPolled }
    const changes = sessionChanges(this.#seen, now, plan.peers)
    this.#seen = now
    if (changes.length === 0) return
    const neighbors = plan.frr.routers.flatMap((router) => router.neighbors)
    const peers = new Map(neighbors.map(({ peer }) => [peer.name, peer]))
    const silence = sessions.silent().get('bgpd')
    this.#news.report(changes, { peers, namespaces, silence })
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
    source.writes.setObjects('BGPSessionState', nodeLabel(node), objects)
    return nextAt
  }

  async #askPrefixes(session: PeerSession, { frr }: BgpPlan): Promise<void> {
    const withOrigins = rawTextOf(frr) !== ''
    const prefixes = await this.#options.sessions.advertised(session, { withOrigins })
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
