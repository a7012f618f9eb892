// Collects the metrics of a process and prints them for /metrics. Most values are computed at the scrape,
// not in each pass: a series costs more time than a decision.

import { type Counter, type Histogram, Registry } from 'prom-client'
import type { Problem } from '../config/problem.ts'
import { STATUS_REFUSED } from '../kube/source.ts'
import type { ControllerPlan } from '../reconciler/controller/plan.ts'
import type { NodeCondition } from '../report/node-conditions.ts'
import type { FrrReload, ReportedPlan } from '../report/process-status.ts'
import type { UnplannedPrefixes } from '../report/session-warnings.ts'
import { API_METRICS, SHARED_METRICS } from './catalogue.ts'
import { ControllerMetrics } from './record-controller.ts'
import { GossipMetrics, type GossipView, Layer2Metrics, type Layer2View } from './record-layer2.ts'
import { SessionMetrics, type SessionView } from './record-sessions.ts'
import {
  type FrrEvidence,
  FrrMetrics,
  type HandoverView,
  SpeakerMetrics,
  TrafficMetrics,
} from './record-speaker.ts'
import { type MetricSample, MetricSeries, samplesBy } from './series.ts'

export interface ApiView {
  /** `GET services 200` → count. The last word is `error` for a request without an answer. */
  readonly requests: ReadonlyMap<string, number>
  /** Events on objects, by result. */
  events(): { readonly sent: number; readonly dropped: number; readonly lost: number }
}

export class Metrics {
  readonly #registry = new Registry()
  readonly #updates: Counter
  readonly #updateErrors: Counter
  readonly #passDuration: Histogram
  readonly #controller: ControllerMetrics | undefined
  readonly #speaker: SpeakerMetrics | undefined
  readonly #frr: FrrMetrics | undefined
  readonly #sessions: SessionMetrics | undefined
  readonly #layer2: Layer2Metrics | undefined
  readonly #traffic: TrafficMetrics | undefined
  readonly #gossip: GossipMetrics | undefined
  /** Undefined where objects come from files instead of an API server. */
  #api: ApiView | undefined
  #problems: readonly Problem[] = []
  #isStale = false
  #isLoaded = false
  #text: Promise<string> | undefined

  constructor(components: { controller?: boolean; speaker?: boolean }) {
    const series = new MetricSeries(this.#registry)
    this.#updates = series.counter(SHARED_METRICS.updates)
    this.#updateErrors = series.counter(SHARED_METRICS.updateErrors)
    this.#passDuration = series.histogram(SHARED_METRICS.passDuration)
    this.#addShared(series)
    this.#addApi(series)
    if (components.controller) this.#controller = new ControllerMetrics(series)
    if (!components.speaker) return
    this.#speaker = new SpeakerMetrics(series)
    this.#frr = new FrrMetrics(series)
    this.#sessions = new SessionMetrics(series)
    this.#layer2 = new Layer2Metrics(series)
    this.#traffic = new TrafficMetrics(series)
    this.#gossip = new GossipMetrics(series)
  }

  /** Scrapes at the same time share one text, so that Ferrule asks FRR only once. */
  text(): Promise<string> {
    this.#text ??= this.#read().finally(() => {
      this.#text = undefined
    })
    return this.#text
  }

  get contentType(): string {
    return this.#registry.contentType
  }

  recordChanges(count: number): void {
    this.#updates.inc(count)
  }

  /** `concerning`: the problems that concern this process. The others are of other nodes. */
  recordProblems(problems: readonly Problem[], concerning = problems): void {
    this.#isLoaded = true
    this.#problems = problems
    this.#isStale = concerning.some(
      ({ kind, code }) => kind !== 'Service' && code !== STATUS_REFUSED,
    )
  }

  /** Also counts a pass that fails. */
  async timePass(pass: () => Promise<void>): Promise<void> {
    const end = this.#passDuration.startTimer()
    await pass().finally(() => end())
  }

  recordFailure(): void {
    this.#updateErrors.inc()
  }

  recordController(plan: ControllerPlan): void {
    this.#controller?.record(plan)
  }

  recordSpeaker(plan: ReportedPlan, frr: FrrEvidence): void {
    this.#speaker?.record(plan, frr)
  }

  recordUnplanned(unplanned: UnplannedPrefixes): void {
    this.#sessions?.recordUnplanned(unplanned)
  }

  recordConditions(conditions: readonly NodeCondition[]): void {
    if (this.#traffic) this.#traffic.conditions = conditions
  }

  recordReload(reload: FrrReload): void {
    this.#frr?.record(reload)
  }

  // Each `observe…` takes a view whose values are read at every scrape.

  observeApi(view: ApiView): void {
    this.#api = view
  }

  observeLeadership(isLeading: () => boolean): void {
    this.#controller?.observeLeadership(isLeading)
  }

  observeLayer2(view: Layer2View): void {
    this.#layer2?.observe(view)
  }

  observeHandover(view: HandoverView): void {
    if (this.#traffic) this.#traffic.handover = view
  }

  observeGossip(view: GossipView): void {
    this.#gossip?.observe(view)
  }

  observeSessions(view: SessionView): void {
    this.#sessions?.observe(view)
    if (this.#speaker) this.#speaker.sessions = () => view.sessions()
  }

  async #read(): Promise<string> {
    await this.#sessions?.read()
    return await this.#registry.metrics()
  }

  #addShared(series: MetricSeries): void {
    const { configLoaded, configStale, problems } = SHARED_METRICS
    series.single(configLoaded, () => Number(this.#isLoaded))
    series.single(configStale, () => Number(this.#isStale))
    series.ofProcess()
    series.sampled(problems, () =>
      [...Map.groupBy(this.#problems, ({ kind }) => kind)].map(
        ([kind, list]): MetricSample => [{ kind }, list.length],
      ),
    )
  }

  #addApi(series: MetricSeries): void {
    series.sampled(API_METRICS.requests, () =>
      [...(this.#api?.requests ?? [])].map(([key, count]): MetricSample => {
        const [method = '', resource = '', code = ''] = key.split(' ')
        return [{ method, resource, code }, count]
      }),
    )
    series.sampled(API_METRICS.events, () => samplesBy('result', this.#api?.events() ?? {}))
  }
}
