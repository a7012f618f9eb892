// Removes the ServiceL2Status of other nodes for Services that this node has taken over on layer 2. A dead node cannot
// remove its own.

import { setTimeout as pause } from 'node:timers/promises'
import type { StatusWrites, Takeover } from '../../kube/source.ts'
import { WriteQueue } from '../../kube/write/write-queue.ts'
import { logWriteError } from '../../process/object-source.ts'
import type { Log } from '../../program/log.ts'
import type { Layer2Decisions } from '../../reconciler/speaker/election/plan-layer2.ts'
import { takeoversIn } from './last-owners.ts'

const KIND = 'ServiceL2Status'
/** A reachable API server answers within this time. */
const PROMPT_MS = 1_000
/** After this time, the gossip knows which nodes are alive. */
const REUNION_MS = 2_000

export interface TakeoversOptions {
  readonly node: string
  readonly source: { readonly writes: Pick<StatusWrites, 'flush' | 'removeRivals'> }
  readonly log: Log
  /** True with `--l2-ownership=sticky` and `spread`, where speakers choose owners by these statuses. */
  readonly areDecisive: boolean
  readonly delay?: (ms: number) => Promise<unknown>
  readonly clock?: () => number
}

export class Takeovers {
  readonly #options: TakeoversOptions
  readonly #latestPlan: () => Layer2Decisions | undefined
  /** Services that may still have a status of another node, each with the time of its takeover. The oldest is first. */
  readonly #taken = new Map<string, number>()
  /** Services that this node has won, and does not answer for yet. The last owner may still do so. */
  #silent: ReadonlySet<string> = new Set()
  readonly #queue: WriteQueue<never>

  constructor(options: TakeoversOptions, latestPlan: () => Layer2Decisions | undefined) {
    this.#options = options
    this.#latestPlan = latestPlan
    const onError = logWriteError(options.log)
    this.#queue = new WriteQueue({ write: () => this.#removeRivals(), onError })
  }

  /** Call this when layer 2 answers for `plan`, instead of `before`. Set the node's own statuses in the same turn. */
  note(plan: Layer2Decisions, before: Layer2Decisions | undefined): void {
    const won = this.#silent.union(new Set(takenOverIn(plan, before)))
    if (won.size === 0) return
    const answered = new Set(plan.l2?.statuses.map(({ service }) => service))
    this.#silent = won.intersection(new Set(electedIn(plan))).difference(answered)
    for (const key of won.intersection(answered)) {
      this.#taken.delete(key)
      this.#taken.set(key, this.#now())
      this.#queue.mark(KIND)
    }
  }

  finish(): Promise<void> {
    return this.#queue.flush()
  }

  async #removeRivals(): Promise<false> {
    const { areDecisive, delay = pause, source, node } = this.#options
    const taken = new Map(this.#taken)
    const [since = this.#now()] = taken.values()
    await source.writes.flush(KIND)
    // A late write means that this node may have been cut off, and that the others are alive. The gossip gets time to
    // find out, before this node removes statuses that decide about owners.
    if (areDecisive && this.#now() - since > PROMPT_MS) await delay(REUNION_MS)
    const plan = this.#latestPlan()
    const own = new Set(plan?.l2?.statuses.map(({ service }) => service))
    const services = own.intersection(taken)
    if (services.size > 0)
      await source.writes.removeRivals(KIND, { node, services, ...partnersIn(plan) })
    for (const [key, at] of taken) if (this.#taken.get(key) === at) this.#taken.delete(key)
    // The queue would take the next takeover for a correction of this one.
    return false
  }

  #now(): number {
    const { clock = performance.now.bind(performance) } = this.#options
    return clock()
  }
}

/** The owners of the other slots of a Service keep their statuses, and correct them. */
function partnersIn(plan: Layer2Decisions | undefined): Pick<Takeover, 'partners'> {
  const rows = (plan?.services ?? []).flatMap(({ key, l2 }) => {
    const owners = l2?.slots?.flatMap(({ l2 }) => (l2.announce ? [] : (l2.owner ?? [])))
    return owners ? [[key, owners] as const] : []
  })
  return rows.length > 0 ? { partners: new Map(rows) } : {}
}

const electedIn = ({ services }: Layer2Decisions): string[] =>
  services.filter(({ l2 }) => l2?.announce).map(({ key }) => key)

/** The Services that another node answered for before. After a start of the speaker this can be any of them. */
function takenOverIn(plan: Layer2Decisions, before: Layer2Decisions | undefined): string[] {
  if (!before) return electedIn(plan)
  return takeoversIn(before.services, plan.services).map(({ key }) => key)
}
