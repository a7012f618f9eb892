// Reports the sessions of this node: news of each transition, one BGPSessionState for each session, and with each
// pass the peers that received each Service. News and states do not wait for a pass, because a hanging FRR may
// keep a pass waiting.

import type { PeerSession } from '../../frr/sessions/sessions.ts'
import type { ObjectSource } from '../../kube/source.ts'
import type { ObjectEvent } from '../../kube/write/event-book.ts'
import { StatusWriter } from '../../process/status-writer.ts'
import type { Log } from '../../program/log.ts'
import type { SpeakerPlan } from '../../reconciler/speaker/plan.ts'
import { NO_SESSIONS_SEEN, SessionNews, sessionChanges } from '../../report/session-news.ts'
import { SessionStates } from '../../report/session-states.ts'
import { nodeLabel } from '../../report/status-objects.ts'
import { together } from '../../tasks/at-once.ts'
import type { SessionMonitor } from '../bgp/session-monitor.ts'
import { NO_SERVICE_PEERS, stepServicePeers } from './service-peers.ts'

export interface SessionReportsOptions {
  readonly node: string
  readonly namespace: string
  readonly source: Pick<ObjectSource, 'writeStatusObjects'>
  readonly sessions: SessionMonitor
  readonly log: Log
  readonly record?: ((told: ObjectEvent) => void) | undefined
}

/** Flapping sessions change often, and only their last state counts. */
const STATES_EVERY_MS = 500

export class SessionReports {
  readonly #options: SessionReportsOptions
  readonly #news: SessionNews
  readonly #states: SessionStates
  readonly #writer: StatusWriter
  #seen = NO_SESSIONS_SEEN
  #servicePeers = NO_SERVICE_PEERS
  /** FRR's answers since the last pass: the prefixes that it sends, by name of the peer. */
  readonly #answers = new Map<string, ReadonlySet<string>>()
  #plan: SpeakerPlan | undefined
  #timer: NodeJS.Timeout | undefined
  #isFinished = false
  #dirty: () => void = () => {}

  constructor(options: SessionReportsOptions) {
    const { node, namespace, source, sessions, log, record } = options
    this.#options = options
    const latestResets = () => sessions.latestResets()
    this.#news = new SessionNews({ node, namespace, log, record, latestResets })
    this.#states = new SessionStates(namespace)
    this.#writer = new StatusWriter({
      write: ({ kind, labels, objects }) => source.writeStatusObjects(kind, labels, objects),
      log,
      everyMs: STATES_EVERY_MS,
    })
  }

  onChange(dirty: () => void): void {
    this.#dirty = dirty
    this.#options.sessions.onChange(() => {
      if (this.#isFinished) return
      if (this.#plan) this.#report(this.#plan)
      dirty()
    })
  }

  /**
   * Returns the peers of each Service and those that received it; undefined while it is too early to say. Where FRR is
   * not observed, the planned peers count. `isTaken` is true when FRR runs this plan. With `reportsEachService` false, nobody
   * needs the peers of single Services.
   */
  take(
    plan: SpeakerPlan,
    {
      isTaken,
      reportsEachService,
    }: { readonly isTaken: boolean; readonly reportsEachService: boolean },
  ): SpeakerPlan['bgpStatuses'] | undefined {
    const { sessions } = this.#options
    sessions.follow(plan.frr)
    this.#plan = plan
    const statesAt = this.#report(plan)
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

  /**
   * Resolves when everything is reported and written. Reports nothing that happens later: when a Pod ends, its FRR ends
   * too, and that is no failure of a session.
   */
  async finish(): Promise<void> {
    this.#isFinished = true
    clearTimeout(this.#timer)
    await together([this.#news.finish(), this.#writer.finish()])
  }

  /** Returns the time of the next report if nothing happens before. */
  #report(plan: SpeakerPlan): number | undefined {
    this.#reportChanges(plan)
    return this.#options.sessions.hasPolled ? this.#writeStates(plan) : undefined
  }

  #reportChanges(plan: SpeakerPlan): void {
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

  #writeStates({ node }: SpeakerPlan): number | undefined {
    const { sessions } = this.#options
    const { objects, nextAt } = this.#states.of({
      node,
      sessions: sessions.sessions(),
      resets: sessions.resets(),
      now: performance.now(),
    })
    this.#writer.wish({ kind: 'BGPSessionState', labels: nodeLabel(node), objects })
    return nextAt
  }

  async #askPrefixes(session: PeerSession): Promise<void> {
    const prefixes = await this.#options.sessions.advertised(session)
    if (!prefixes) return
    this.#answers.set(session.name, prefixes)
    this.#dirty()
  }

  #wakeAt(times: readonly (number | undefined)[], now: number): void {
    clearTimeout(this.#timer)
    const next = Math.min(...times.filter((time) => time !== undefined))
    if (!Number.isFinite(next)) return
    // A time may have passed while the reports were written.
    this.#timer = setTimeout(() => this.#dirty(), Math.max(0, next - now) + 1).unref()
  }
}
