// The speaker's loop for BGP: plans the routes of this node, makes FRR run them, and publishes the result. No other loop
// waits for FRR.
import type { Problem } from '../../config/problem.ts'
import type { World } from '../../config/world.ts'
import type { Metrics } from '../../metrics/record.ts'
import type { Log } from '../../program/log.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import { type BgpInput, type BgpPlan, BgpPlanner } from '../../reconciler/speaker/plan-bgp.ts'
import type { FrrReload } from '../../report/process-status.ts'
import { FrrDriver, type FrrEdge } from './frr-driver.ts'
import { SubnetWatch } from './own-subnets.ts'
import type { SessionMonitor } from './session-monitor.ts'

export interface BgpState {
  /** The Services that the plan decides about. */
  readonly services: World['services']
  /** The last plan that FRR was given. It lacks objects that FRR rejects. */
  readonly plan: BgpPlan
  /** True when FRR runs this plan. */
  readonly isTaken: boolean
  /** Everything that FRR rejects. */
  readonly rejected: readonly Problem[]
  /** The last change that FRR took. The same object until the next one. */
  readonly applied: FrrReload | undefined
  /** The size of FRR's configuration. */
  readonly bytes: number
  /** Prefixes that FRR announced before this process sent anything. */
  readonly announcedBefore: ReadonlySet<string>
}

export interface BgpLoopOptions {
  readonly frr: FrrEdge
  readonly sessions: SessionMonitor
  readonly log: Log
  readonly metrics: Metrics
}

export class BgpLoop {
  readonly #options: BgpLoopOptions
  readonly #planner = new BgpPlanner()
  readonly #driver: FrrDriver
  readonly #subnets = new SubnetWatch()
  /** The input that FRR is known to run. Undefined after a failure, and when FRR may have changed. */
  #done: BgpInput | undefined
  #state: BgpState | undefined

  /** Calls `wake` when a pass is needed although no object changed. */
  constructor(options: BgpLoopOptions, wake: () => void) {
    this.#options = options
    this.#driver = new FrrDriver({ ...options, planner: this.#planner })
    const applyAgain = () => {
      this.#done = undefined
      wake()
    }
    options.frr.on('change', applyAgain)
    this.#driver.onRetry(applyAgain)
    this.#subnets.onChange(wake)
  }

  /** Undefined until FRR has answered or failed once. */
  get state(): BgpState | undefined {
    return this.#state
  }

  async pass(given: SpeakerWorld): Promise<void> {
    const subnets = this.#subnets.of({ isNeeded: given.config.parts.length > 0 })
    const world = { ...given, subnets }
    const input = this.#planner.inputOf(world)
    if (input === this.#done) return
    // A change of FRR during this pass clears it again.
    this.#done = input
    try {
      await this.#options.metrics.timePass(() => this.#apply(world))
    } catch (error) {
      this.#done = undefined
      throw error
    }
  }

  finish(): void {
    this.#driver.finish()
    this.#subnets.finish()
  }

  async #apply(world: SpeakerWorld): Promise<void> {
    const { sessions } = this.#options
    const { plan, isTaken, error } = await this.#driver.apply(world, this.#planner.plan(world))
    const { applied, bytes, announcedBefore } = this.#driver
    if (applied?.late && applied !== this.#state?.applied) sessions.addLate(applied.late)
    sessions.follow(plan.frr)
    const rejected = this.#driver.problems(world.namespace)
    // Users need the plan and its reasons also while FRR is away.
    const { services } = world
    this.#state = { services, plan, isTaken, rejected, applied, bytes, announcedBefore }
    if (error !== undefined) throw error
  }
}
