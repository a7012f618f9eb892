// Metrics of layer 2 and of the gossip, which a speaker and `ferrule vip` share.
import type { L2Counters } from '../l2/layer2.ts'
import type { GossipCounters } from '../membership/members.ts'
import { GOSSIP_METRICS, LAYER2_METRICS, type Metric } from './catalogue.ts'
import { type MetricSample, type MetricSeries, samplesBy } from './series.ts'

export interface Layer2View {
  counters(): readonly L2Counters[]
  /** Received packets by outcome. */
  frames(): Readonly<Record<string, number>>
  restarts(): number
}

const NO_LAYER2: Layer2View = { counters: () => [], frames: () => ({}), restarts: () => 0 }

export class Layer2Metrics {
  #view = NO_LAYER2

  constructor(series: MetricSeries) {
    const each = (metric: Metric, value: (of: L2Counters) => number) =>
      series.sampled(metric, () =>
        this.#view.counters().map((of): MetricSample => [{ ip: of.address }, value(of)]),
      )
    each(LAYER2_METRICS.requests, ({ requests }) => requests)
    each(LAYER2_METRICS.responses, ({ responses }) => responses)
    each(LAYER2_METRICS.gratuitous, ({ gratuitous }) => gratuitous)
    each(LAYER2_METRICS.conflicts, ({ conflicts }) => conflicts)
    series.sampled(LAYER2_METRICS.frames, () => samplesBy('outcome', this.#view.frames()))
    series.single(LAYER2_METRICS.restarts, () => this.#view.restarts())
  }

  observe(view: Layer2View): void {
    this.#view = view
  }
}

export interface GossipView {
  list(): readonly { readonly state: string }[]
  counters(): GossipCounters
}

/** Each state has a series, also with 0 members. */
const MEMBER_STATES = ['alive', 'suspect', 'dead', 'left']

export class GossipMetrics {
  /** Undefined where speakers do not gossip. Then there are no series. */
  #view: GossipView | undefined

  constructor(series: MetricSeries, view = (): GossipView | undefined => this.#view) {
    const each = (metric: Metric, samples: (gossip: GossipView) => MetricSample[]) =>
      series.sampled(metric, () => (view() ? samples(view()!) : []))
    each(GOSSIP_METRICS.members, membersByState)
    each(GOSSIP_METRICS.health, (gossip) => [[{}, gossip.counters().health]])
    each(GOSSIP_METRICS.lines, (gossip) => [[{}, gossip.counters().lines]])
    each(GOSSIP_METRICS.packets, (gossip) => {
      const { packetsIn, packetsOut } = gossip.counters()
      return samplesBy('direction', { received: packetsIn, sent: packetsOut })
    })
    each(GOSSIP_METRICS.connections, (gossip) => [[{}, gossip.counters().streamsIn]])
    each(GOSSIP_METRICS.dropped, (gossip) => samplesBy('reason', gossip.counters().dropped))
    each(GOSSIP_METRICS.events, (gossip) => samplesBy('event', gossip.counters().happened))
  }

  observe(view: GossipView): void {
    this.#view = view
  }
}

function membersByState(gossip: GossipView): MetricSample[] {
  const states = gossip.list().map(({ state }) => state)
  return MEMBER_STATES.map((state) => [
    { state },
    states.filter((otherState) => otherState === state).length,
  ])
}
