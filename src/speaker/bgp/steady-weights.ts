// Holds the weight of a Service's routes while the number of its Pods changes. Each new weight makes the routers spread all
// connections again, which breaks some. New routes, withdrawals and edits of `weightByEndpoints` do not wait.
import { keepIdentity } from '../../config/incremental/same.ts'
import { listChange, rowOf } from '../../config/incremental/sorted-lists.ts'
import type { HeldWeight } from '../../reconciler/speaker/announce.ts'
import type { ServiceAnnouncement } from '../../reconciler/speaker/announcements.ts'

const STABLE_MS = 10_000
const WAIT_MAX_MS = 60_000

interface Hold extends HeldWeight {
  readonly sinceMs: number
  readonly untilMs: number
}

export class SteadyWeights {
  readonly #wake: () => void
  #services: readonly ServiceAnnouncement[] = []
  #held: ReadonlyMap<string, Hold> = new Map()
  #timer: NodeJS.Timeout | undefined

  /** Calls `wake` when a new weight is due. */
  constructor(wake: () => void) {
    this.#wake = wake
  }

  /** By the key of the Service. The same map until it changes. */
  get held(): ReadonlyMap<string, HeldWeight> {
    return this.#held
  }

  follow(services: readonly ServiceAnnouncement[]): void {
    const now = performance.now()
    const held = new Map(this.#held)
    for (const row of listChange(this.#services, services).gone) {
      const [before, wanted] = [wantedWeightOf(row), wantedWeightOf(rowOf(services, row.key))]
      if (before === undefined || before === wanted) continue
      const { weight, sinceMs } = held.get(row.key) ?? { weight: before, sinceMs: now }
      const untilMs = Math.min(now + STABLE_MS, sinceMs + WAIT_MAX_MS)
      if (wanted === undefined || wanted === weight) held.delete(row.key)
      else held.set(row.key, { weight, sinceMs, untilMs })
    }
    for (const [key, { untilMs }] of held) if (untilMs <= now) held.delete(key)
    this.#services = services
    this.#held = keepIdentity(this.#held, held)
    clearTimeout(this.#timer)
    if (held.size === 0) return
    const nextMs = Math.min(...held.values().map(({ untilMs }) => untilMs))
    this.#timer = setTimeout(this.#wake, nextMs - now).unref()
  }

  finish(): void {
    clearTimeout(this.#timer)
  }
}

const wantedWeightOf = (row: ServiceAnnouncement | undefined): number | undefined =>
  row?.bgp.announce ? row.bgp.wantedWeight : undefined
