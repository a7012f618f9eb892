// Metrics of a speaker: announcements, changes of FRR, drain and hand-over. Those of BGP and BFD sessions
// are in record-sessions.ts.
import type { Counter, Histogram } from 'prom-client'
import type { PeerSession } from '../frr/sessions/sessions.ts'
import type { AnnounceReason } from '../reconciler/speaker/announce-reasons.ts'
import type { AnnounceProtocol, ServiceAnnouncement } from '../reconciler/speaker/announcements.ts'
import type { NodeCondition } from '../report/node-conditions.ts'
import type { FrrReload, ReportedPlan } from '../report/process-status.ts'
import { type OwnAddress, OwnNodeView } from '../report/verdict/own-node.ts'
import { FRR_METRICS, type Metric, SPEAKER_METRICS, TRAFFIC_METRICS } from './catalogue.ts'
import { type MetricSample, type MetricSeries, samplesBy } from './series.ts'

export interface FrrEvidence {
  readonly isRejected: boolean
  /** The speaker has read FRR's configuration back, and found every line of the plan. */
  readonly isConfirmed?: boolean
}

export class SpeakerMetrics {
  sessions: () => readonly PeerSession[] = () => []
  #plan: ReportedPlan | undefined
  #frr: FrrEvidence = { isRejected: false }

  constructor(series: MetricSeries) {
    const each = (
      metric: Metric,
      samples: (plan: ReportedPlan, view: OwnNodeView) => MetricSample[],
    ) =>
      series.sampled(metric, () =>
        this.#plan ? samples(this.#plan, new OwnNodeView(this.#plan, this.sessions())) : [],
      )
    series.single(SPEAKER_METRICS.rejected, () => Number(this.#frr.isRejected))
    // MetalLB has the series of a route also while no session is up.
    each(SPEAKER_METRICS.announced, (plan, view) =>
      addressSamples(plan, view, ({ protocol, because }) => (protocol === 'bgp' || !because) && {}),
    )
    each(SPEAKER_METRICS.unannounced, (plan, view) =>
      addressSamples(plan, view, ({ because }) => isFault(because) && { reason: because }),
    )
    each(SPEAKER_METRICS.decisions, ({ services }, view) => decisionSamples(services, view))
    series.sampled(SPEAKER_METRICS.weight, () =>
      this.#plan && this.#frr.isConfirmed ? weightSamples(this.#plan, this.sessions()) : [],
    )
  }

  record(plan: ReportedPlan, frr: FrrEvidence): void {
    this.#plan = plan
    this.#frr = frr
  }
}

const isFault = (because: AnnounceReason | undefined): because is AnnounceReason =>
  because !== undefined && because !== 'addressOfNode' && because !== 'probing'

/** `labelsOf` returns more labels, or false for no series. */
const addressSamples = (
  { node, services }: ReportedPlan,
  view: OwnNodeView,
  labelsOf: (address: OwnAddress) => Readonly<Record<string, string>> | false,
): MetricSample[] =>
  services.flatMap((row) =>
    view.addressesOf(row).flatMap((own): MetricSample[] => {
      const [labels, { protocol, address: ip }] = [labelsOf(own), own]
      return labels ? [[{ service: row.key, protocol, node, ip, ...labels }, 1]] : []
    }),
  )

function weightSamples({ frr }: ReportedPlan, sessions: readonly PeerSession[]): MetricSample[] {
  const up = new Set(
    sessions.filter(({ state }) => state === 'Established').map(({ name }) => name),
  )
  const samples: MetricSample[] = []
  for (const { neighbors, networks } of frr.routers) {
    for (const { id, peer } of neighbors.filter(({ peer }) => up.has(peer.name))) {
      for (const network of networks) {
        const weight = network.class.members.get(id)?.weight
        if (weight) samples.push([{ prefix: network.prefix, bgppeer: peer.name }, weight])
      }
    }
  }
  return samples
}

function decisionSamples(
  services: readonly ServiceAnnouncement[],
  view: OwnNodeView,
): MetricSample[] {
  const labels = (protocol: AnnounceProtocol, decision: string = 'announced') => ({
    protocol,
    decision,
  })
  const all = services.flatMap((row) => {
    const bgp = labels('bgp', view.whyNoRoute(row))
    // Without an L2Advertisement in the configuration there is no decision for layer 2.
    if (!row.l2) return [bgp]
    // One address without an answer is enough for an alert.
    const fault = view.answersOf(row).find(({ because }) => isFault(because))?.because
    return [bgp, labels('layer2', fault ?? view.whyNoAnswer(row))]
  })
  return [...Map.groupBy(all, ({ protocol, decision }) => `${protocol} ${decision}`).values()].map(
    (list): MetricSample => [{ ...list[0]! }, list.length],
  )
}

export class FrrMetrics {
  readonly #duration: Histogram
  readonly #commands: Counter
  readonly #undone: Counter
  readonly #resets: Counter

  constructor(series: MetricSeries) {
    this.#duration = series.histogram(FRR_METRICS.applyDuration)
    this.#commands = series.counter(FRR_METRICS.commands)
    this.#undone = series.counter(FRR_METRICS.undone)
    this.#resets = series.counter(FRR_METRICS.resets)
  }

  record({ ms, commands, resets, isDrift }: FrrReload): void {
    this.#duration.observe(ms / 1000)
    this.#commands.inc(commands)
    if (isDrift) this.#undone.inc(commands)
    this.#resets.inc(resets)
  }
}

export interface HandoverView {
  counters(): Readonly<Record<string, number>>
}

export class TrafficMetrics {
  conditions: readonly NodeCondition[] = []
  handover: HandoverView | undefined

  constructor(series: MetricSeries) {
    series.sampled(TRAFFIC_METRICS.conditions, () =>
      this.conditions.map(
        ({ type, status, reason }): MetricSample => [{ type, status, reason }, 1],
      ),
    )
    series.sampled(TRAFFIC_METRICS.packets, () =>
      samplesBy('outcome', this.handover?.counters() ?? {}),
    )
  }
}
