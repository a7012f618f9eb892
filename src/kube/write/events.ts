// Sends events about objects, for `kubectl describe`, one after the other and without holding up a pass. When
// the API server is slow or cannot be reached, the queue drops the oldest events.

import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { ObjectRef } from '../../config/problem.ts'
import { printTime } from '../../program/words.ts'
import { isStatus } from '../client/api-error.ts'
import type { Client } from '../client/client.ts'
import { pathOf } from '../client/resources.ts'
import { requestDelayMs } from '../watch/watch-steps.ts'
import { EventBook, type ObjectEvent, type RecordedEvent } from './event-book.ts'

export interface EventOptions {
  readonly client: Client
  /** `metallb-controller` or `metallb-speaker`, as MetalLB's users know them. */
  readonly component: string
  /** The node of a speaker. */
  readonly host?: string
  /** How long to go on sending the queue when the process ends. */
  readonly lingerMs?: number
  /** Events cannot be sent. Called once until they can. */
  readonly onError: (error: Error) => void
}

export interface EventCounts {
  readonly sent: number
  /** Not sent, because the object had too many. */
  readonly dropped: number
  /** Not sent, because the API server rejected them or did not answer in time. */
  readonly lost: number
}

const RESOURCE = { apiVersion: 'v1', plural: 'events' }
const QUEUE_MAX = 1_000
/** An event is lost after so many attempts. */
const ATTEMPTS_MAX = 12
const TIMEOUT_MS = 10_000
const LINGER_MS = 2_000
/** The first event of a queue waits so long. Addresses and routes go first, and a burst sends its events in a row. */
const WAIT_MS = 200

export function openEvents(options: EventOptions): Events {
  return new Events(options)
}

export class Events implements AsyncDisposable {
  readonly #options: EventOptions
  readonly #book = new EventBook(randomBytes(4).toString('hex'))
  readonly #queue: ObjectEvent[] = []
  readonly #stop = new AbortController()
  #sending: Promise<void> | undefined
  #counts = { sent: 0, dropped: 0, lost: 0 }
  #isReported = false

  constructor(options: EventOptions) {
    this.#options = options
  }

  get counts(): EventCounts {
    return this.#counts
  }

  record(event: ObjectEvent): void {
    if (this.#stop.signal.aborted) return
    this.#queue.push(event)
    if (this.#queue.length > QUEUE_MAX) {
      this.#queue.shift()
      this.#counts.lost++
    }
    this.#sending ??= this.#sendAll()
  }

  /** Call this when an object is deleted. */
  forget(object: ObjectRef): void {
    this.#book.forgetObject(object)
  }

  /** Sends the rest of the queue for a short time. */
  async [Symbol.asyncDispose](): Promise<void> {
    const { lingerMs = LINGER_MS } = this.#options
    const timer = setTimeout(() => this.#stop.abort(), lingerMs)
    await this.#sending
    clearTimeout(timer)
    this.#stop.abort()
  }

  async #sendAll(): Promise<void> {
    await delay(WAIT_MS)
    for (let event = this.#queue.shift(); event; event = this.#queue.shift()) {
      if (this.#stop.signal.aborted) this.#counts.lost++
      else await this.#send(event)
    }
    // In the same turn as the last look at the queue, or an event of the time between would stay in it.
    this.#sending = undefined
  }

  async #send(event: ObjectEvent): Promise<void> {
    const decision = this.#book.decide(event, Date.now())
    if (decision.kind === 'drop') {
      this.#counts.dropped++
      return
    }
    try {
      await this.#retry(() => this.#write(decision.kind, decision.event))
      this.#counts.sent++
      this.#isReported = false
    } catch (error) {
      this.#book.forget(decision.event)
      this.#counts.lost++
      this.#report(error as Error)
    }
  }

  async #write(kind: 'create' | 'count', event: RecordedEvent): Promise<void> {
    const { client } = this.#options
    const { namespace } = event.involved
    // `#retry` repeats the request, and for longer than the client would.
    const limits = { timeoutMs: TIMEOUT_MS, signal: this.#stop.signal, repeatAfter: [] }
    const create = () =>
      client.request({
        method: 'POST',
        path: pathOf(RESOURCE, { namespace }),
        body: this.#objectOf(event),
        ...limits,
      })
    if (kind === 'create') {
      // 409: an earlier attempt has created the Event, and only its answer was lost.
      await create().catch((error: unknown) => ignore(error, 409))
      return
    }
    const { count, message } = event
    const body = { count, message, lastTimestamp: printTime(event.last) }
    const path = pathOf(RESOURCE, { namespace, name: event.name })
    try {
      await client.request({ method: 'PATCH', path, patch: 'merge', body, ...limits })
    } catch (error) {
      ignore(error, 404)
      // The API server deletes an Event after an hour. Create it again with its full count.
      await create()
    }
  }

  #objectOf({ involved, type, reason, message, name, count, first, last }: RecordedEvent) {
    const { component, host } = this.#options
    return {
      apiVersion: 'v1',
      kind: 'Event',
      metadata: { name, namespace: involved.namespace },
      involvedObject: { apiVersion: 'v1', ...involved },
      type,
      reason,
      message,
      count,
      source: { component, ...(host ? { host } : {}) },
      reportingComponent: component,
      reportingInstance: host ?? '',
      firstTimestamp: printTime(first),
      lastTimestamp: printTime(last),
    }
  }

  /** Repeats the work until it succeeds, unless the server has rejected it for good. */
  async #retry(work: () => Promise<void>): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      try {
        await work()
        return
      } catch (error) {
        if (isRejected(error) || attempt === ATTEMPTS_MAX || this.#stop.signal.aborted) throw error
        const { signal } = this.#stop
        await delay(requestDelayMs(attempt, Math.random()), undefined, { signal })
      }
    }
  }

  #report(error: Error): void {
    if (this.#isReported) return
    this.#isReported = true
    this.#options.onError(new Error('cannot send events', { cause: error }))
  }
}

const isRejected = (error: unknown): boolean => isStatus(error, 400, 401, 403, 404, 422)

function ignore(error: unknown, status: number): void {
  if (!isStatus(error, status)) throw error
}

/** The format of Kubernetes' Time, with whole seconds. */
