// Gives the kernel the tunnel and the rules of a plan, and knows what the kernel has. It repeats them only after damage.
import { sameValue } from '../../config/incremental/same.ts'
import type { HandoverKernel } from '../../handover/kernel.ts'
import { type HandoverWorld, planHandover } from '../../handover/plan.ts'
import { describe } from '../../net/describe.ts'
import type { Log } from '../../program/log.ts'
import type { LoadedPlan } from './handover-watch.ts'

interface InstallerOptions {
  readonly kernel: Pick<HandoverKernel, 'setTunnel' | 'apply' | 'counters' | 'tableHandles'>
  readonly log: Log
  /** Asks for a pass. */
  readonly wake: () => void
}

/** The speaker must not fight with another program at full speed. */
const REPAIR_EVERY_MS = 5_000
/** Longer than the pauses between the claims of a flow. */
const FULL_MS = 60_000

export class HandoverInstaller {
  readonly #options: InstallerOptions
  #loaded: LoadedPlan | undefined
  /** `stale`: the kernel may lack a part of `#loaded`. `changing`: it may have the next plan already. */
  #phase: 'current' | 'stale' | 'changing' = 'current'
  #repairedAt = -Infinity
  #tunnelFailure: string | undefined
  #forgotten: number | undefined
  #fullUntil = 0

  constructor(options: InstallerOptions) {
    this.#options = options
  }

  get tunnelFailure(): string | undefined {
    return this.#tunnelFailure
  }

  /** The rules have lately found no room for the owner of a flow. */
  get isFull(): boolean {
    return performance.now() < this.#fullUntil
  }

  /** The rules need the index of the tunnel's device, so it comes first. */
  async apply(world: Omit<HandoverWorld, 'canTunnel'>): Promise<LoadedPlan> {
    const { kernel } = this.#options
    const before = this.#phase === 'current' ? this.#loaded : undefined
    if (!before) this.#tunnelFailure = undefined
    let plan = planHandover({ ...world, canTunnel: !this.#tunnelFailure })
    if (before && sameValue(before.rules, plan.rules)) return { ...before, ...plan }
    this.#phase = 'changing'
    let tunnelIndex = before?.tunnelIndex
    if (!before || !sameValue(before.rules.tunnel, plan.rules.tunnel)) {
      try {
        tunnelIndex = await kernel.setTunnel(plan.rules.tunnel)
      } catch (error) {
        this.#tunnelFailure = describe(error)
        plan = planHandover({ ...world, canTunnel: false })
      }
    }
    await kernel.apply(plan.rules, { before: before?.rules, tunnelIndex })
    this.#phase = 'current'
    this.#loaded = { ...plan, tunnelIndex, tableHandles: kernel.tableHandles() }
    return this.#loaded
  }

  /** After a failure, nothing is known about the kernel. */
  forget(): void {
    this.#loaded = undefined
  }

  /** For example, a reload of the node's firewall removes all tables. */
  repair(damage: string): void {
    const { log, wake } = this.#options
    const now = performance.now()
    if (this.#phase === 'changing' || now < this.#repairedAt + REPAIR_EVERY_MS) return
    this.#repairedAt = now
    this.#phase = 'stale'
    log.warn({ op: 'handover' }, `${damage}, so the speaker installs the hand-over again`)
    wake()
  }

  /** While something fails that new rules may cure, the next `apply` repeats all commands. */
  review({ isFailing }: { readonly isFailing: boolean }): void {
    this.counters()
    if (isFailing && !this.isFull) this.#phase = 'stale'
  }

  /** Empty while there are no rules. */
  counters(): Record<string, number> {
    const { kernel, wake } = this.#options
    if (!this.#loaded) return {}
    try {
      const counts = kernel.counters()
      const { forgotten = 0 } = counts
      if (forgotten > (this.#forgotten ?? forgotten)) {
        this.#fullUntil = performance.now() + FULL_MS
        wake()
      }
      this.#forgotten = forgotten
      return counts
    } catch (error) {
      this.repair(`the counters cannot be read (${describe(error)})`)
      return {}
    }
  }
}
