// Makes FRR run what the speaker planned. When FRR rejects a line, the speaker plans again without the origin of that line, so
// that everything else is served; see rejections.ts.
import type { Accepted } from '../../config/acceptance.ts'
import type { Problem } from '../../config/problem.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import { type BgpPlan, BgpPlanner, withRejections } from '../../reconciler/speaker/plan-bgp.ts'
import { traceFrrConf } from '../../render/templates.ts'
import type { FrrReload } from '../../report/process-status.ts'
import { ConfSender, type ConfSenderOptions } from './conf-sender.ts'
import { type FrrRejection, sentenceOf } from './rejection-problems.ts'
import { RejectionRetry } from './rejection-retry.ts'
import { Rejections } from './rejections.ts'

export interface FrrDriverOptions extends ConfSenderOptions {
  readonly planner?: BgpPlanner
}

export interface FrrOutcome {
  /** The last plan that FRR was given. It may lack objects that FRR rejects. */
  readonly plan: BgpPlan
  /** True when FRR runs this plan. */
  readonly isTaken: boolean
  /** The reason why another pass is needed: FRR is away, or frr.conf could not be written. */
  readonly error?: unknown
}

export class FrrDriver {
  readonly #options: FrrDriverOptions
  readonly #sender: ConfSender
  readonly #rejections = new Rejections()
  readonly #retry = new RejectionRetry()
  /** A plan with other advertisements has its own cache, so that it does not evict the normal one. */
  readonly #fallbackPlanner = new BgpPlanner()
  /** The rejections since FRR last took everything. */
  readonly #logged = new Set<string>()
  /** Whether FRR took everything at the last attempt. */
  #wasValid: boolean | undefined

  constructor(options: FrrDriverOptions) {
    this.#options = options
    this.#sender = new ConfSender(options)
    // Another version of FRR may accept what this one rejected.
    options.frr.on('change', () => this.#forgetRejections())
  }

  /** Calls back when FRR should get rejected lines once more: after a minute, and then less and less often. */
  onRetry(listener: () => void): void {
    this.#retry.listener = () => {
      this.#forgetRejections()
      listener()
    }
  }

  finish(): void {
    this.#retry.reset()
    this.#retry.listener = undefined
  }

  /** Everything that FRR rejects at present, as problems of the objects it comes from. */
  problems(): Problem[] {
    return [...this.#rejections.problems(), ...this.#sender.problems()]
  }

  /** Returns errors instead of throwing them: the caller needs the plan also while FRR is away. */
  async apply(world: SpeakerWorld, wanted: BgpPlan): Promise<FrrOutcome> {
    let plan = wanted
    try {
      this.#rejections.forgetOutdated(world, wanted)
      for (;;) {
        const sent = this.#rejections.served(world)
        plan = this.#planFor(sent, world, wanted)
        const result = await this.#sender.send(plan.frr, world, this.#rejections.edits)
        if (typeof result === 'string') {
          this.#rejections.accept(sent)
          return this.#outcome(plan, result === 'taken')
        }
        const { rejection, model, numbers } = result
        this.#noteRejection(rejection)
        const { frr } = this.#options
        const [running, storedExtras] = await Promise.all([frr.running(), frr.storedExtras()])
        const conf = traceFrrConf(model, numbers)
        const attempt = { rejection, world, sent, plan, conf, running, storedExtras }
        if (!this.#rejections.setAside(attempt)) return this.#outcome(plan, false)
      }
    } catch (error) {
      return { plan, isTaken: false, error }
    }
  }

  /** The versions of the objects that FRR took last. The next speaker must find these, and none that FRR rejects. */
  get accepted(): Accepted | undefined {
    return this.#rejections.taken
  }

  /** The last change that FRR took. The same object until the next change. */
  get applied(): FrrReload | undefined {
    return this.#sender.applied
  }

  /** The size of the configuration that FRR took last. */
  get bytes(): number {
    return this.#sender.taken?.text.length ?? 0
  }

  get announcedBefore(): ReadonlySet<string> {
    return this.#sender.announcedBefore
  }

  #planFor(sent: Accepted, world: SpeakerWorld, wanted: BgpPlan): BgpPlan {
    const { prefixes } = this.#rejections
    if (sent === world.accepted && prefixes.size === 0) return wanted
    const { config } = sent
    const hasAllPools = config.pools === world.config.pools
    const planner = (hasAllPools && this.#options.planner) || this.#fallbackPlanner
    return withRejections(planner.plan({ ...world, config }, prefixes), wanted)
  }

  #noteRejection(rejection: FrrRejection): void {
    const { daemon, restored, isCostly = false } = rejection
    this.#retry.isCostly ||= isCostly
    const sentence = sentenceOf(rejection)
    const level = this.#logged.has(sentence) ? 'debug' : 'error'
    this.#logged.add(sentence)
    this.#options.log[level]({ op: 'frr', daemon, restored }, sentence)
  }

  #outcome(plan: BgpPlan, isTaken: boolean): FrrOutcome {
    const [rejected] = this.#rejections.problems()
    if (isTaken || rejected) this.#logValidity(rejected)
    if (rejected) this.#retry.plan()
    else {
      this.#retry.reset()
      this.#logged.clear()
    }
    // FRR runs the plan, but would not after a restart, so the loop has to try again.
    const fileError = this.#sender.taken?.fileError
    return { plan, isTaken, error: fileError ? new Error(fileError) : undefined }
  }

  /** Logs MetalLB's line about a reload, for which users have alerts, whenever the result changes. */
  #logValidity(rejected: Problem | undefined): void {
    if (this.#wasValid === !rejected) return
    this.#wasValid = !rejected
    const { log } = this.#options
    const op = 'reload-validate'
    if (rejected) log.error({ op, error: rejected.code }, 'FRR rejects a part of the configuration')
    else log.info({ op, success: 'reloaded config' }, 'FRR accepts the whole configuration')
  }

  #forgetRejections(): void {
    this.#rejections.clear()
    this.#sender.forgetRejected()
    this.#retry.isCostly = false
  }
}
