// Keeps a sink informed about the objects of one kind, by the steps in `watch-steps.ts`. One request runs at
// a time. Only the signal ends a watch; failures never do.
import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import { describe } from '../../net/describe.ts'
import { repeatEvery } from '../../tasks/repeat.ts'
import { abortWith } from '../../tasks/time-limit.ts'
import { ApiError } from '../client/api-error.ts'
import type { Client } from '../client/client.ts'
import { parseExact } from '../client/exact-json.ts'
import type { ObjectSelection, VersionedObject } from '../client/resources.ts'
import {
  initialWatch,
  type ListOrigin,
  parseLine,
  stepWatch,
  type WatchAction,
  type WatchEffect,
  type WatchEvent,
  type WatchSettings,
  type WatchState,
} from './watch-steps.ts'

/** Receives the effects of a watch in order; `WatchEffect` says what each one means. */
export interface Sink {
  begin(): void
  put(object: VersionedObject): void
  remove(object: VersionedObject): void
  sweep(): void
  synced?(): void
  /** All changes that arrived together have been delivered. */
  flush(): void
  failed(failure: WatchFailure): void
  recovered(): void
  expired?(message: string): void
}

export interface WatchFailure {
  readonly message: string
  /** The HTTP status code; absent when no answer arrived. */
  readonly status?: number
  /** Failures in a row. */
  readonly failures: number
}

export interface ListWatchOptions extends WatchSettings {
  readonly client: Client
  readonly selection: ObjectSelection
  readonly sink: Sink
  readonly signal: AbortSignal
  /** Resolves after this time; rejects when the signal aborts. */
  readonly pause?: (ms: number, signal: AbortSignal) => Promise<void>
}

/** The API server itself ends a list after 60 s. */
const LIST_MS = 120_000
const RECOVERY_MS = 1_000
/** The client waits for a busy server. A 503 is an outage, which the steps have to count. */
const REPEATS = { repeatAfter: [429] } as const

export async function watch(options: ListWatchOptions): Promise<void> {
  const watcher = new Watcher(options)
  await watcher.run()
}

export class Watcher {
  readonly #options: ListWatchOptions
  #state: WatchState
  /** Ends the running action. */
  #action = new AbortController()

  constructor(options: ListWatchOptions) {
    this.#options = options
    this.#state = initialWatch(options)
  }

  async run(): Promise<void> {
    const { signal, sink } = this.#options
    let action = this.#dispatch({ kind: 'start' })
    while (!signal.aborted) {
      if (this.#action.signal.aborted) {
        this.#action = new AbortController()
        action = this.#dispatch({ kind: 'restart' })
      }
      assert(action, 'the end of every request leads to the next one')
      using _following = abortWith(this.#action, signal)
      action = await this.#do(action)
      sink.flush()
    }
  }

  /** Starts over. The next `sweep` ends a list that has every change from before this call. */
  listAgain(): void {
    this.#action.abort()
  }

  /** Returns the action that replaces the running one, if the event asks for one. */
  #dispatch(event: WatchEvent): WatchAction | undefined {
    // An action that has ended may still deliver what it has read.
    if (this.#action.signal.aborted) return undefined
    const at = { now: performance.now(), random: Math.random() }
    const [state, effects] = stepWatch(this.#state, event, at)
    this.#state = state
    let action: WatchAction | undefined
    for (const effect of effects) action = this.#deliver(effect) ?? action
    return action
  }

  #deliver(effect: WatchEffect): WatchAction | undefined {
    const { sink } = this.#options
    switch (effect.kind) {
      case 'put':
      case 'remove':
        sink[effect.kind](effect.object)
        return undefined
      case 'begin':
      case 'sweep':
      case 'synced':
      case 'recovered':
        sink[effect.kind]?.()
        return undefined
      case 'failed':
        sink.failed(effect)
        return undefined
      case 'expired':
        sink.expired?.(effect.message)
        return undefined
      default:
        return effect
    }
  }

  async #do(action: WatchAction): Promise<WatchAction | undefined> {
    try {
      switch (action.kind) {
        case 'wait':
          return await this.#wait(action.ms)
        case 'list':
          return await this.#list(action.from)
        case 'watch':
          return await this.#watch(action)
      }
    } catch (error) {
      return this.#dispatch(failureOf(error))
    }
  }

  async #wait(ms: number): Promise<WatchAction | undefined> {
    const { client, pause = pauseFor } = this.#options
    const { signal } = this.#action
    const over = new AbortController()
    let sooner: WatchAction | undefined
    const forget = client.onBack(() => {
      sooner = this.#dispatch({ kind: 'back' })
      if (sooner) over.abort()
    })
    try {
      await pause(ms, AbortSignal.any([signal, over.signal]))
      return this.#dispatch({ kind: 'waited' })
    } catch (error) {
      if (sooner) return sooner
      throw error
    } finally {
      forget()
    }
  }

  async #list(from: ListOrigin): Promise<WatchAction | undefined> {
    const { client, selection } = this.#options
    const { signal } = this.#action
    const { path, labelSelector, fieldSelector, exact = false } = selection
    const query = { labelSelector, fieldSelector, ...versionOf(from) }
    const both = AbortSignal.any([signal, AbortSignal.timeout(LIST_MS)])
    let next: WatchAction | undefined
    const request = { path, query, exact, signal: both, ...REPEATS }
    for await (const part of client.list<VersionedObject>(request)) {
      next = this.#dispatch({ kind: 'listed', part })
    }
    return next
  }

  async #watch(action: WatchAction & { kind: 'watch' }): Promise<WatchAction | undefined> {
    const { client, selection, sink } = this.#options
    const { signal } = this.#action
    const { path, labelSelector, fieldSelector, exact } = selection
    const { resourceVersion, timeoutSeconds } = action
    const stop = new AbortController()
    let instead: WatchAction | undefined
    const { failures, silenceMs } = this.#state
    const rareMs = silenceMs / 10
    // For a kind without changes, only a tick can report the end of a failure.
    const everyMs = failures > 0 ? Math.min(RECOVERY_MS, rareMs) : rareMs
    let ticker: Disposable | undefined
    // Behind a firewall that drops packets, a watch takes seconds to fail, and must not count as open meanwhile.
    const onAccepted = () => {
      ticker = repeatEvery(everyMs, () => {
        instead = this.#dispatch({ kind: 'tick' })
        if (instead) stop.abort()
      })
    }
    try {
      const query = {
        watch: 1,
        allowWatchBookmarks: true,
        labelSelector,
        fieldSelector,
        resourceVersion,
        timeoutSeconds,
      }
      const both = AbortSignal.any([signal, stop.signal])
      const request = { path, query, onAccepted, signal: both, ...REPEATS }
      for await (const lines of client.lines(request)) {
        for (const line of lines) {
          instead = this.#dispatch(parseLine(line, exact ? parseExact : JSON.parse))
          if (instead) return instead
        }
        sink.flush()
      }
      return instead ?? this.#dispatch({ kind: 'closed' })
    } catch (error) {
      // A tick has cut a silent connection; its error is no failure.
      if (instead) return instead
      throw error
    } finally {
      ticker?.[Symbol.dispose]()
    }
  }
}

const pauseFor = (ms: number, signal: AbortSignal): Promise<void> =>
  delay(ms, undefined, { signal })

function versionOf(from: ListOrigin) {
  if (from === 'newest') return {}
  if (from === 'cached') return { resourceVersion: '0' }
  return { resourceVersion: from.since, resourceVersionMatch: 'NotOlderThan' }
}

const failureOf = (error: unknown): WatchEvent => ({
  kind: 'failed',
  message: describe(error),
  ...(error instanceof ApiError ? { response: error } : {}),
})
