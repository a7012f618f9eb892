// The speaker's loop for BGP: plans the routes of this node, makes FRR run them, and publishes the result. No other loop
// waits for FRR.
import type { Accepted } from '../../config/acceptance.ts'
import { hasSameFields } from '../../config/incremental/memoize.ts'
import type { Problem } from '../../config/problem.ts'
import type { World } from '../../config/world.ts'
import { NOTHING_OBSERVED } from '../../frr/sessions/observer.ts'
import { peerSessions } from '../../frr/sessions/sessions.ts'
import type { ObjectSource } from '../../kube/source.ts'
import type { Metrics } from '../../metrics/record.ts'
import type { Log } from '../../program/log.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import { type BgpInput, type BgpPlan, BgpPlanner } from '../../reconciler/speaker/plan-bgp.ts'
import type { FrrReload } from '../../report/process-status.ts'
import type { FrrEdge } from './conf-sender.ts'
import { FrrDriver } from './frr-driver.ts'
import { HoldTimeWatch } from './hold-time-watch.ts'
import { Ipv6Watch } from './ipv6-watch.ts'
import { SubnetWatch } from './own-subnets.ts'
import type { ObserverEdge, SessionMonitor } from './session-monitor.ts'
import { SteadyWeights } from './steady-weights.ts'

export interface BgpState {
  /** The Services that the plan decides about. */
  readonly services: World['services']
  /** The last plan that FRR was given. It lacks objects that FRR rejects. */
  readonly plan: BgpPlan
  /** True when FRR runs this plan. */
  readonly isTaken: boolean
  /** Everything that FRR rejects. */
  readonly rejected: readonly Problem[]
  /** The versions of the objects that FRR took last. */
  readonly accepted: Accepted | undefined
  /** The last change that FRR took. The same object until the next one. */
  readonly applied: FrrReload | undefined
  /** The size of FRR's configuration. */
  readonly bytes: number
  /** Prefixes that FRR announced before this process sent anything. */
  readonly announcedBefore: ReadonlySet<string>
}

export interface BgpLoopOptions {
  readonly frr: FrrEdge
  readonly source: ObjectSource
  /** Undefined when the states of sessions are not needed: with `--once`. */
  readonly observer?: ObserverEdge | undefined
  readonly sessions: SessionMonitor
  readonly log: Log
  readonly metrics: Metrics
}

export class BgpLoop {
  readonly #options: BgpLoopOptions
  readonly #planner = new BgpPlanner()
  readonly #driver: FrrDriver
  readonly #subnets = new SubnetWatch()
  readonly #holdTimes: HoldTimeWatch
  readonly #ipv6: Ipv6Watch
  readonly #weights: SteadyWeights
  /** True from the first advertisement with weights on. */
  #hasWeights = false
  /** The input that FRR is known to run. Undefined after a failure, and when FRR may have changed. */
  #done: { readonly input: BgpInput; readonly accepted: Accepted } | undefined
  #state: BgpState | undefined

  /** Calls `wake` when a pass is needed although no object changed. */
  constructor(options: BgpLoopOptions, wake: () => void) {
    this.#options = options
    this.#driver = new FrrDriver({ ...options, planner: this.#planner })
    this.#holdTimes = new HoldTimeWatch(options, wake)
    this.#ipv6 = new Ipv6Watch(options.sessions, wake)
    this.#weights = new SteadyWeights(wake)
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
    // Only a node that may learn routes needs them.
    const subnets = this.#subnets.of({ isNeeded: given.config.frrConfigurations.length > 0 })
    const holdFallbacks = await this.#holdTimes.fallbacks(given.config.peers)
    const withoutIpv6 = await this.#ipv6.of(given)
    const world = this.#withHeldWeights({ ...given, subnets, holdFallbacks, withoutIpv6 })
    // An edit that changes no route must reach the file of accepted objects, too.
    const now = { input: this.#planner.inputOf(world), accepted: world.accepted }
    if (hasSameFields(this.#done, now)) return
    // A change of FRR during this pass clears it again.
    this.#done = now
    try {
      await this.#options.metrics.timePass(() => this.#apply(world))
    } catch (error) {
      this.#done = undefined
      throw error
    }
  }

  finish(): void {
    this.#driver.finish()
    this.#subnets[Symbol.dispose]()
    this.#holdTimes.finish()
    this.#ipv6.finish()
    this.#weights.finish()
  }

  #withHeldWeights(world: SpeakerWorld): SpeakerWorld {
    if (!this.#hasWeights) {
      if (!world.config.pools.some(({ bgp }) => bgp.some((ad) => ad.weightByEndpoints)))
        return world
      this.#hasWeights = true
      // The source has not seen an advertisement that only the file of accepted objects has.
      this.#options.source.followPodCounts?.()
    }
    const { services } = this.#planner.inputOf({ ...world, heldWeights: this.#weights.held })
    this.#weights.follow(services)
    return { ...world, heldWeights: this.#weights.held }
  }

  async #apply(world: SpeakerWorld): Promise<void> {
    const { sessions } = this.#options
    const earlier = sessions.sessions()
    const wanted = this.#planner.plan(world)
    await sessions.displacements?.lookBefore(peerSessions(wanted.frr, NOTHING_OBSERVED))
    const { plan, isTaken, error } = await this.#driver.apply(world, wanted)
    const { accepted, applied, bytes, announcedBefore } = this.#driver
    if (applied?.late && applied !== this.#state?.applied) sessions.addLate(applied.late, earlier)
    sessions.follow(plan.frr)
    this.#holdTimes.follow({ isTaken })
    const rejected = this.#driver.problems()
    // Users need the plan and its reasons also while FRR is away.
    const { services } = world
    this.#state = { services, plan, isTaken, rejected, accepted, applied, bytes, announcedBefore }
    if (error !== undefined) throw error
  }
}
