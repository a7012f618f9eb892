// Serves the status report of a process and tells open pages when it changes. The event stream carries only
// a short summary; a page fetches the report itself. So a slow connection gets fewer reports, not older
// ones.

import { isDeepStrictEqual } from 'node:util'
import { hasSameItems } from '../config/incremental/sorted-lists.ts'
import type { EventListener, HttpRoute } from '../http/routes.ts'
import type { ControllerStatus, ProcessStatus, SpeakerStatus } from '../report/process-status.ts'
import { repeatEvery } from '../tasks/repeat.ts'
import { remember, type StatusMemory, startMemory } from './memory.ts'
import { reportOf, summaryOf } from './report.ts'
import { parseReportQuery } from './report-list.ts'

export interface FeedOptions {
  readonly look: () => ProcessStatus
  /** Milliseconds since 1970. */
  readonly now?: () => number
  readonly soonMs?: number
  readonly aliveMs?: number
}

/** The least time between two summaries. The first change after a pause goes out at once. */
const SOON_MS = 250
/** A page that misses a few of these summaries shows that its connection is lost. */
const ALIVE_MS = 5_000

export class StatusFeed implements Disposable {
  readonly #options: FeedOptions
  readonly #startedAt: number
  readonly #listeners = new Set<EventListener>()
  readonly #alive: Disposable
  #soon: NodeJS.Timeout | undefined
  #sentAt = Number.NEGATIVE_INFINITY
  #memory: StatusMemory
  #revision = 0

  constructor(options: FeedOptions) {
    this.#options = options
    this.#startedAt = this.#now()
    this.#memory = startMemory(this.#startedAt)
    this.look()
    // Some changes come without a pass. And browsers hide comments of a stream from the page, so a comment
    // could not show that the connection works.
    this.#alive = repeatEvery(options.aliveMs ?? ALIVE_MS, () => {
      this.look()
      this.#sendSummary()
    })
  }

  /** Call it when the status may have changed. */
  look(): void {
    const status = this.#options.look()
    if (isSameStatus(this.#memory.status, status)) return
    this.#memory = remember(this.#memory, status, this.#now())
    this.#revision += 1
    const { soonMs = SOON_MS } = this.#options
    const delayMs = Math.max(0, this.#sentAt + soonMs - performance.now())
    this.#soon ??= setTimeout(() => this.#sendSummary(), delayMs).unref()
  }

  routes(): (readonly [string, HttpRoute])[] {
    return [
      ['/status.json', { answer: (query) => ({ type: JSON_TYPE, text: this.#report(query) }) }],
      ['/events', { stream: (listener) => this.#listen(listener) }],
    ]
  }

  [Symbol.dispose](): void {
    this.#alive[Symbol.dispose]()
    clearTimeout(this.#soon)
    this.#listeners.clear()
  }

  #report(query: URLSearchParams): string {
    return JSON.stringify(reportOf(this.#memory, this.#moment(), parseReportQuery(query)))
  }

  #listen(listener: EventListener): void {
    this.#listeners.add(listener)
    listener.signal.addEventListener('abort', () => this.#listeners.delete(listener))
    listener.send(this.#summary())
  }

  #sendSummary(): void {
    clearTimeout(this.#soon)
    this.#soon = undefined
    this.#sentAt = performance.now()
    if (this.#listeners.size === 0) return
    const summary = this.#summary()
    for (const listener of this.#listeners) listener.send(summary)
  }

  #summary(): string {
    return JSON.stringify(summaryOf(this.#memory, this.#moment()))
  }

  #moment() {
    return { now: this.#now(), revision: `${this.#startedAt}-${this.#revision}` }
  }

  #now(): number {
    return (this.#options.now ?? Date.now)()
  }
}

const JSON_TYPE = 'application/json'

/** Cheap, because a plan keeps the very same object for a Service that did not change. */
function isSameStatus(a: ProcessStatus, b: ProcessStatus): boolean {
  return (
    a.unready === b.unready &&
    a.failure === b.failure &&
    a.outage === b.outage &&
    a.cluster === b.cluster &&
    isSameSpeaker(a.speaker, b.speaker) &&
    isSameController(a.controller, b.controller)
  )
}

function isSameSpeaker(a: SpeakerStatus | undefined, b: SpeakerStatus | undefined): boolean {
  if (!a?.plan || !b?.plan) return a?.plan === b?.plan
  return (
    hasSameItems(a.plan.services, b.plan.services) &&
    // An elected node gets its status later, when it begins to answer.
    isDeepStrictEqual(a.plan.l2?.statuses, b.plan.l2?.statuses) &&
    isDeepStrictEqual(a.sessions, b.sessions) &&
    isDeepStrictEqual(a.silent, b.silent) &&
    isDeepStrictEqual(a.resets, b.resets) &&
    a.applied === b.applied &&
    a.hasPolled === b.hasPolled &&
    a.frrVersion === b.frrVersion &&
    a.speakers === b.speakers &&
    a.nodes === b.nodes &&
    a.conditions === b.conditions &&
    a.passesTo === b.passesTo &&
    isDeepStrictEqual(a.plan.peers, b.plan.peers) &&
    hasSameItems(a.plan.problems, b.plan.problems)
  )
}

function isSameController(
  a: ControllerStatus | undefined,
  b: ControllerStatus | undefined,
): boolean {
  if (a?.isLeading !== b?.isLeading) return false
  if (!a?.plan || !b?.plan) return a?.plan === b?.plan
  return (
    hasSameItems(a.plan.decisions, b.plan.decisions) &&
    hasSameItems(a.warnings ?? [], b.warnings ?? []) &&
    isDeepStrictEqual(a.plan.pools, b.plan.pools) &&
    hasSameItems(a.plan.problems, b.plan.problems)
  )
}
