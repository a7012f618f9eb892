// The metrics of `ferrule vip`. Separate from record.ts, because that process reads no objects.
import { Registry } from 'prom-client'
import { VIP_METRICS } from './catalogue.ts'
import { GossipMetrics, type GossipView, Layer2Metrics, type Layer2View } from './record-layer2.ts'
import { MetricSeries, samplesBy } from './series.ts'

export interface VipFigures {
  /** 0 or 1 for each address. */
  readonly held: Readonly<Record<string, number>>
  readonly standbys: Readonly<Record<string, number>>
  readonly checks: Readonly<Record<string, number>>
  readonly takeovers: number
  readonly isHealthy: boolean
  readonly healthyOthers: number
}

export function openVipMetrics(
  read: () => VipFigures,
  { layer2, gossip }: { layer2: Layer2View; gossip: { readonly members: GossipView | undefined } },
): Registry {
  const registry = new Registry()
  const series = new MetricSeries(registry)
  series.sampled(VIP_METRICS.held, () => samplesBy('ip', read().held))
  series.sampled(VIP_METRICS.standbys, () => samplesBy('ip', read().standbys))
  series.sampled(VIP_METRICS.checks, () => samplesBy('result', read().checks))
  series.single(VIP_METRICS.takeovers, () => read().takeovers)
  series.single(VIP_METRICS.healthy, () => Number(read().isHealthy))
  series.single(VIP_METRICS.healthyOthers, () => read().healthyOthers)
  series.ofProcess()
  new Layer2Metrics(series).observe(layer2)
  new GossipMetrics(series, () => gossip.members)
  return registry
}
