// Removes the ServiceL2Status of other nodes for Services that this node has taken over on layer 2. A dead node cannot
// remove its own.

import { setTimeout as pause } from 'node:timers/promises'
import type { ObjectSource } from '../../kube/source.ts'
import type { Layer2Decisions } from '../../reconciler/speaker/election/plan-layer2.ts'
import { takeoversIn } from './last-owners.ts'

/** A reachable API server answers within this time. */
const PROMPT_MS = 1_000
/** After this time, the gossip has told this node who is alive. */
const REUNION_MS = 2_000

export interface TakeoversOptions {
  readonly node: string
  readonly source: Pick<ObjectSource, 'removeRivals'>
  /** True with `--l2-ownership=sticky` and `spread`, where speakers choose owners by these statuses. */
  readonly areDecisive: boolean
  readonly delay?: (ms: number) => Promise<unknown>
  readonly clock?: () => number
}

export class Takeovers {
  readonly #options: TakeoversOptions
  /** Services that may still have a status of another node. */
  readonly #taken = new Set<string>()
  /** The time of the first takeover that is not written yet. */
  #since: number | undefined

  constructor(options: TakeoversOptions) {
    this.#options = options
  }

  /** Call this when layer 2 answers for `plan`, instead of `before`. */
  note(plan: Layer2Decisions, before: Layer2Decisions | undefined): void {
    for (const key of takenOverIn(plan, before)) {
      this.#taken.add(key)
      this.#since ??= this.#now()
    }
  }

  /** Call this when the statuses of this node are written. `plan` returns the latest plan, because this may wait. */
  async settle(kind: string, plan: () => Layer2Decisions | undefined): Promise<void> {
    const { areDecisive, delay = pause, source, node } = this.#options
    const lateMs = this.#now() - (this.#since ?? Number.POSITIVE_INFINITY)
    this.#since = undefined
    // A late write means that this node may have been cut off, and that the others are alive. The gossip gets time to
    // find out, before this node removes statuses that decide about owners.
    if (areDecisive && lateMs > PROMPT_MS) await delay(REUNION_MS)
    const taken = [...this.#taken]
    const own = new Set(plan()?.l2?.statuses.map(({ service }) => service))
    const services = new Set(taken.filter((key) => own.has(key)))
    if (services.size > 0) await source.removeRivals(kind, { node, services })
    for (const key of taken) this.#taken.delete(key)
  }

  #now(): number {
    const { clock = performance.now.bind(performance) } = this.#options
    return clock()
  }
}

/** The Services that another node answered for before. After a start of the speaker this can be any of them. */
function takenOverIn(plan: Layer2Decisions, before: Layer2Decisions | undefined): string[] {
  if (!before) return (plan.l2?.statuses ?? []).map(({ service }) => service)
  return takeoversIn(before.services, plan.services).map(({ key }) => key)
}
