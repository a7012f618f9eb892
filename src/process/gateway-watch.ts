// Follows the default gateways that the BGPPeers of this node ask for. Without such a peer it has no socket and no timer.
import assert from 'node:assert/strict'
import { sameValue } from '../config/incremental/same.ts'
import {
  chooseGateways,
  type DefaultRoute,
  type Gateway,
  type GatewayQuery,
  printGatewayQuery,
} from '../net/default-routes.ts'

export interface RouteKernel {
  readDefaultRoutes(): readonly DefaultRoute[]
  watchDefaultRoutes(onChange: () => void): Disposable
}

/** By `printGatewayQuery`. */
export type GatewaysByQuery = ReadonlyMap<string, readonly Gateway[]>

/** Another gateway ends a session, so it must last this long. DHCP clients and network managers replace routes in steps. */
const STABLE_MS = 5_000
/** Each Pod that starts or ends changes a link, and a reading lists all routes. */
const READ_AFTER_MS = 500

interface FollowedQuery {
  /** Stays when the route vanishes. */
  readonly inUse: readonly Gateway[]
  readonly seen: readonly Gateway[]
  readonly seenSince: number
}

export class GatewayWatch implements Disposable {
  readonly #wake: () => void
  readonly #load: () => Promise<RouteKernel>
  #kernel: RouteKernel | undefined
  #watch: Disposable | undefined
  /** Undefined when they must be read again. */
  #routes: readonly DefaultRoute[] | undefined
  #followed = new Map<string, FollowedQuery>()
  #readTimer: NodeJS.Timeout | undefined
  #stableTimer: NodeJS.Timeout | undefined

  /** Calls `wake` when `of` may have another answer. The default of `load` imports koffi only when it is needed. */
  constructor(
    wake: () => void,
    load = () => import('../l2/kernel/default-routes.ts') as Promise<RouteKernel>,
  ) {
    this.#wake = wake
    this.#load = load
  }

  /** Call this before the first query. */
  async load(): Promise<void> {
    this.#kernel ??= await this.#load()
  }

  /** `now` is the time of a monotonic clock in milliseconds. */
  of(queries: readonly GatewayQuery[], now: number): GatewaysByQuery {
    if (queries.length === 0) {
      this[Symbol.dispose]()
      return new Map()
    }
    assert(this.#kernel, 'the kernel is loaded before the first query')
    // The watch comes first, so that no change falls between the two.
    this.#watch ??= this.#kernel.watchDefaultRoutes(this.#noteChange)
    this.#routes ??= this.#kernel.readDefaultRoutes()
    const followed = queries.map((query) => {
      const key = printGatewayQuery(query)
      return [
        key,
        follow(this.#followed.get(key), chooseGateways(this.#routes!, query), now),
      ] as const
    })
    this.#followed = new Map(followed)
    const waiting = followed.filter(([, { inUse, seen }]) => seen.length > 0 && inUse !== seen)
    const dueAt = Math.min(...waiting.map(([, { seenSince }]) => seenSince + STABLE_MS))
    clearTimeout(this.#stableTimer)
    // A timer may end a moment early.
    if (waiting.length > 0) this.#stableTimer = setTimeout(this.#wake, dueAt - now + 1)
    return new Map(followed.map(([key, { inUse }]) => [key, inUse]))
  }

  [Symbol.dispose](): void {
    this.#watch?.[Symbol.dispose]()
    clearTimeout(this.#readTimer)
    clearTimeout(this.#stableTimer)
    this.#watch = this.#routes = this.#readTimer = undefined
    this.#followed.clear()
  }

  readonly #noteChange = (): void => {
    this.#readTimer ??= setTimeout(() => {
      this.#routes = this.#readTimer = undefined
      this.#wake()
    }, READ_AFTER_MS)
  }
}

/** The first reading counts at once, because the speaker has no session to lose before it. */
function follow(
  before: FollowedQuery | undefined,
  found: readonly Gateway[],
  now: number,
): FollowedQuery {
  if (!before) return { inUse: found, seen: found, seenSince: now }
  const next = sameValue(before.seen, found) ? before : { ...before, seen: found, seenSince: now }
  const isStable = found.length > 0 && now >= next.seenSince + STABLE_MS
  return isStable ? { ...next, inUse: next.seen } : next
}
