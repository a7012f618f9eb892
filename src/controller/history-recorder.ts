// Records the history while this controller leads, and warns a Service that has lost its last route or answer. Without the
// permission for its ConfigMap it starts no watch, and the controller works without a history.
import { setTimeout as delay } from 'node:timers/promises'
import { HISTORY_CONFIG_MAP } from '../api/history.ts'
import { listChange } from '../config/incremental/sorted-lists.ts'
import type { World } from '../config/world.ts'
import type { Client } from '../kube/client/client.ts'
import { readHistory, writeHistory } from '../kube/cluster/history-store.ts'
import { involvedOf, type ObjectEvent } from '../kube/write/event-book.ts'
import type { Leadership } from '../process/leadership.ts'
import type { Log } from '../program/log.ts'
import type { ControllerPlan } from '../reconciler/controller/plan.ts'
import { lastingFaults, printEntry } from '../report/history/entries.ts'
import { observeHistory, whyGone } from '../report/history/observations.ts'
import { Timeline, type TimelineStep } from '../report/history/timeline.ts'
import { Loop } from '../tasks/loop.ts'
import type { ClusterWatch } from './cluster-watch.ts'
import { readDeploymentOwner } from './memberlist-secret.ts'

export interface HistoryRecorderOptions {
  readonly client: Client
  readonly namespace: string
  /** Owns the ConfigMap, so that both are deleted together. Empty: nothing does. */
  readonly deployment: string
  readonly leadership: Leadership
  readonly watch: Pick<ClusterWatch, 'follow' | 'onChange' | 'examined'>
  readonly record: (event: ObjectEvent) => void
  readonly log: Log
}

/** The least time between two writes. A controller that dies loses the entries of this time. */
const WRITE_EVERY_MS = 5_000
const FORBIDDEN_PAUSE_MS = 60_000

export class HistoryRecorder implements AsyncDisposable {
  readonly #options: HistoryRecorderOptions
  readonly #stop = new AbortController()
  readonly #loop: Loop
  readonly #running: Promise<void>
  /** Undefined until this term's leader has read the record. */
  #timeline: Timeline | undefined
  #written: Timeline['history'] | undefined
  /** Since when, and why, nobody records. */
  #gap: { readonly from: number; readonly cause: string } | undefined
  #objects: { readonly world: World; readonly plan: ControllerPlan } | undefined
  /** By Service: why the controller has taken its address. A decision says so only until the status is written. */
  readonly #lostBecause = new Map<string, string>()
  /** The Services that have got a Warning, perhaps from an earlier leader, and are to hear of its end. */
  #warned = new Set<string>()
  #timer: NodeJS.Timeout | undefined
  #isForbidden = false

  constructor(options: HistoryRecorderOptions) {
    const { leadership, watch, log } = options
    this.#options = options
    this.#loop = new Loop({
      signal: this.#stop.signal,
      pass: () => this.#pass(),
      onFailure: ({ error, attempt }) => {
        if (attempt === 1 && leadership.isLeading && !this.#stop.signal.aborted)
          log.warn({ op: 'history', error }, 'cannot store the history; trying again')
      },
    })
    leadership.onChange(() => {
      this.#timeline = undefined
      this.#objects = undefined
      this.#loop.markDirty()
    })
    watch.onChange(this.#step)
    this.#running = this.#loop.run()
  }

  follow(world: World, plan: ControllerPlan): void {
    const before = this.#objects?.plan.decisions ?? []
    this.#objects = { world, plan }
    if (!this.#timeline) return
    const { fresh } = listChange(before, plan.decisions)
    for (const { key, lost } of fresh) if (lost) this.#lostBecause.set(key, lost.sentence)
    this.#options.watch.follow(world, plan, { isNew: !this.#timeline.hasBegun })
  }

  /** Writes the rest. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort()
    clearTimeout(this.#timer)
    await this.#running
  }

  async #pass(): Promise<void> {
    if (!this.#options.leadership.isLeading) return
    if (!this.#timeline) await this.#load()
    if (!(await this.#write())) return
    await this.#pause(WRITE_EVERY_MS)
    if (this.#stop.signal.aborted) await this.#write()
  }

  #pause(ms: number): Promise<unknown> {
    // The end of the process is no failure.
    return delay(ms, undefined, { signal: this.#stop.signal }).catch(() => {})
  }

  async #load(): Promise<void> {
    const { leadership, log } = this.#options
    const stored = await readHistory({ ...this.#options, signal: this.#stop.signal })
    if (stored === 'forbidden') {
      const message = `keeps no history without the permission for the ConfigMap ${HISTORY_CONFIG_MAP}; the current manifests have it`
      if (!this.#isForbidden) log.info({ op: 'history' }, message)
      this.#isForbidden = true
      await this.#pause(FORBIDDEN_PAUSE_MS)
      return this.#loop.markDirty()
    }
    if (stored === 'damaged')
      log.warn({ op: 'history' }, 'the history is damaged, and begins again')
    const old = typeof stored === 'string' ? undefined : stored
    this.#timeline = new Timeline(old ?? { beginsAt: Date.now(), entries: [] })
    this.#written = old && this.#timeline.history
    this.#warned = new Set(lastingFaults(old?.entries ?? []).map(({ subject }) => subject))
    const { acquireTime, renewTime, holderIdentity } = leadership.leases?.former ?? {}
    const hasRecorded = old?.term === acquireTime
    // A leader that releases its Lease has written everything.
    const unwrittenMs = holderIdentity ? WRITE_EVERY_MS : 0
    const ledUntil = hasRecorded ? Date.parse(renewTime ?? '') - unwrittenMs : 0
    const cause = hasRecorded
      ? 'the controller changed, or had lost the API server'
      : 'the controllers of that time did not record'
    this.#gap = old && { from: Math.max(old.writtenAt, ledUntil || 0), cause }
    if (this.#objects) this.follow(this.#objects.world, this.#objects.plan)
  }

  /** Resolves with whether it wrote. */
  async #write(): Promise<boolean> {
    const { client, namespace, deployment, leadership: fence } = this.#options
    const history = this.#timeline?.history
    if (!history || history === this.#written) return false
    const owners = deployment === '' ? [] : [await readDeploymentOwner(this.#options)]
    const term = fence.leases?.own?.acquireTime ?? ''
    await writeHistory(
      { client, fence, namespace },
      { ...history, writtenAt: Date.now(), term },
      owners,
    )
    this.#written = history
    return true
  }

  readonly #step = (): void => {
    const [timeline, cluster, now] = [this.#timeline, this.#options.watch.examined, Date.now()]
    clearTimeout(this.#timer)
    if (!timeline || !this.#objects || this.#stop.signal.aborted) return
    if (!cluster) {
      const cause = 'the controller could not read the reports of the speakers'
      if (timeline.hasBegun) this.#gap ??= { from: now, cause }
      return
    }
    if (this.#gap) timeline.addGap({ ...this.#gap, to: now })
    this.#gap = undefined
    const step = timeline.step(observeHistory(cluster), {
      now,
      causeOf: (subject) =>
        this.#lostBecause.get(subject.service ?? '') ?? whyGone(cluster, subject),
    })
    if (step.dueAt) this.#timer = setTimeout(this.#step, step.dueAt - now + 1).unref()
    this.#sendEvents(step, cluster.observation.objects.world.services)
    if (timeline.history !== this.#written) this.#loop.markDirty()
  }

  #sendEvents({ added, losses }: TimelineStep, services: World['services']): void {
    for (const entry of added) {
      const { reason } = entry
      for (const key of entry.services ?? []) {
        if (reason.startsWith('Address')) this.#lostBecause.delete(key)
        if (reason === 'Removed') this.#warned.delete(key)
        const isLoss = losses.has(key) && reason.endsWith('NotAnnounced')
        const isOver = reason === 'Announced' && this.#warned.delete(key)
        const service = services.get(key)
        if (!service || !(isLoss || isOver)) continue
        if (isLoss) this.#warned.add(key)
        const message = `the Service is ${printEntry({ ...entry, services: [key] })}`
        const type = isLoss ? 'Warning' : 'Normal'
        this.#options.record({ involved: involvedOf(service), type, reason, message })
      }
    }
  }
}
