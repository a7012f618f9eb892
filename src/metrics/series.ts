// Registers metrics of the catalogue with prom-client. Most are read from their source at each scrape, so
// that the source need not report every change, and the series of a deleted object disappear by themselves.
import { Counter, type Gauge, Histogram, type Registry } from 'prom-client'
import { type Metric, SHARED_METRICS } from './catalogue.ts'

export type MetricSample = [labels: Record<string, string>, value: number]

/** In seconds: from an ordinary pass to the first one after a start with many objects. */
const BUCKETS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]

export class MetricSeries {
  readonly #registry: Registry

  constructor(registry: Registry) {
    this.#registry = registry
  }

  /**
   * Calls `samples` at each scrape. Does not use prom-client's Gauge and Counter: they would refill a table
   * by labels each time, which takes most of a scrape with a hundred sessions.
   */
  sampled({ name, help, type }: Metric, samples: () => Iterable<MetricSample>): void {
    const values = () => Array.from(samples(), ([labels, value]) => ({ labels, value }))
    const get = async () => ({ name, help, type, values: values() })
    this.#registry.registerMetric({ name, get } as unknown as Gauge)
  }

  /** Like `sampled`, for a metric without labels. */
  single(metric: Metric, value: () => number): void {
    this.sampled(metric, () => [[{}, value()]])
  }

  ofProcess(): void {
    const { memory, cpu, started } = SHARED_METRICS
    this.single(memory, () => process.memoryUsage.rss())
    this.single(cpu, () => (process.cpuUsage().user + process.cpuUsage().system) / 1e6)
    this.single(started, () => Math.round(Date.now() / 1000 - process.uptime()))
  }

  /** For events that only the metric counts. */
  counter(metric: Metric): Counter {
    return new Counter(this.#options(metric))
  }

  histogram(metric: Metric): Histogram {
    return new Histogram({ ...this.#options(metric), buckets: BUCKETS })
  }

  #options({ name, help, labels }: Metric) {
    return { name, help, labelNames: [...labels], registers: [this.#registry] }
  }
}

/** One sample for each entry, with the key as the label. */
export const samplesBy = (
  label: string,
  values: Readonly<Record<string, number>>,
): MetricSample[] => Object.entries(values).map(([key, value]) => [{ [label]: key }, value])
