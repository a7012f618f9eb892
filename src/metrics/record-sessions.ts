// Pure. Metrics of the BGP and BFD sessions of a node. The configuration decides which sessions have
// series, so that a session that FRR does not know, or whose daemon is dead, counts as down instead of
// missing. The numbers come from FRR at each scrape.
import type { FrrCounters } from '../frr/sessions/observer.ts'
import {
  type BfdCounters,
  bfdOfPeer,
  type PeerSession,
  placeKey,
  type SessionCounters,
} from '../frr/sessions/sessions.ts'
import type { UnplannedPrefixes } from '../report/session-warnings.ts'
import {
  BFD_COUNTER_METRICS,
  BFD_METRICS,
  BGP_MESSAGE_METRICS,
  BGP_METRICS,
  type Metric,
  SESSION_METRICS,
} from './catalogue.ts'
import type { MetricSample, MetricSeries } from './series.ts'

export interface SessionView {
  /** The sessions that the configuration asks for, with the state that FRR reported last. */
  sessions(): readonly PeerSession[]
  /** Daemons that do not answer, and why. */
  silent(): ReadonlyMap<string, string>
  counters(): Promise<FrrCounters>
}

/** A session with FRR's counters; undefined for one that FRR does not know. */
interface CountedSession {
  readonly session: PeerSession
  readonly bgp: SessionCounters | undefined
  readonly bfd: BfdCounters | undefined
}

const NO_SESSIONS: SessionView = {
  sessions: () => [],
  silent: () => new Map(),
  counters: async () => ({ sessions: [], bfd: [] }),
}
const DAEMONS = ['bgpd', 'bfdd']

export class SessionMetrics {
  #view = NO_SESSIONS
  #all: readonly CountedSession[] = []
  #unplanned: UnplannedPrefixes = new Map()

  constructor(series: MetricSeries) {
    this.#addBgp(series)
    this.#addBfd(series)
    series.single(SESSION_METRICS.wanted, () => this.#all.length)
    series.single(SESSION_METRICS.established, () => this.#all.filter(isUp).length)
    series.sampled(SESSION_METRICS.silent, () =>
      DAEMONS.map((daemon): MetricSample => [{ daemon }, Number(this.#view.silent().has(daemon))]),
    )
  }

  observe(view: SessionView): void {
    this.#view = view
  }

  recordUnplanned(unplanned: UnplannedPrefixes): void {
    this.#unplanned = unplanned
  }

  /** Asks FRR. Call it before a scrape, so that all series show the same moment. */
  async read(): Promise<void> {
    const sessions = this.#view.sessions()
    // A node without sessions may have no FRR to ask.
    const { sessions: bgp, bfd } =
      sessions.length > 0 ? await this.#view.counters() : await NO_SESSIONS.counters()
    const messages = new Map(bgp.map((item) => [placeKey(item), item]))
    this.#all = sessions.map((session) => ({
      session,
      bgp: messages.get(placeKey(session)),
      bfd: session.bfd && bfdOfPeer(session, bfd, [...sessions, ...bgp]),
    }))
  }

  #addBgp(series: MetricSeries): void {
    const each = (metric: Metric, value: (of: CountedSession) => number | undefined) =>
      series.sampled(metric, () => samplesOf(this.#all, ({ session }) => bgpLabel(session), value))
    each(BGP_METRICS.up, (session) => Number(isUp(session)))
    each(BGP_METRICS.announcedPrefixes, ({ bgp }) => bgp?.sentPrefixes)
    each(BGP_METRICS.receivedPrefixes, ({ bgp }) => bgp?.receivedPrefixes)
    each(BGP_METRICS.wantedPrefixes, ({ session: { wanted } }) => wanted[4] + wanted[6])
    each(
      BGP_METRICS.unplannedPrefixes,
      ({ session }) => this.#unplanned.get(session.name)?.length ?? 0,
    )
    each(BGP_METRICS.established, ({ session, bgp }) => bgp && session.established)
    each(BGP_METRICS.dropped, ({ session, bgp }) => bgp && session.dropped)
    for (const [name, metric] of entriesOf(BGP_MESSAGE_METRICS))
      each(metric, ({ bgp }) => bgp?.[name])
  }

  #addBfd(series: MetricSeries): void {
    const each = (metric: Metric, value: (of: CountedSession) => number | undefined) =>
      series.sampled(metric, () => {
        const withBfd = this.#all.filter(({ session }) => session.bfd)
        return samplesOf(withBfd, ({ session }) => session.peer, value)
      })
    each(BFD_METRICS.up, ({ session }) => Number(session.bfd?.status === 'up'))
    for (const [name, metric] of entriesOf(BFD_COUNTER_METRICS))
      each(metric, ({ bfd }) => bfd?.[name])
  }
}

/** Prefers the counters, which are newer than the session. */
const isUp = ({ session, bgp }: CountedSession): boolean => bgp?.isUp ?? session.isUp

/**
 * Uses the configured port. FRR knows the port of a connection only once it exists, and a label that
 * changes then would start a new series. IPv6 addresses have no brackets, like in MetalLB.
 */
const bgpLabel = ({ peer, port }: PeerSession): string => `${peer}:${port}`

function samplesOf(
  all: readonly CountedSession[],
  labelOf: (session: CountedSession) => string,
  value: (session: CountedSession) => number | undefined,
): MetricSample[] {
  return all.flatMap((session): MetricSample[] => {
    const found = value(session)
    const { vrf } = session.session
    return found === undefined ? [] : [[{ peer: labelOf(session), vrf }, found]]
  })
}

const entriesOf = <T extends object>(table: T) =>
  Object.entries(table) as [keyof T & string, Metric][]
