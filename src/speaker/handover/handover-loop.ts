// The speaker's loop for `--handover`: makes this node's offer, and keeps the kernel's rules in line with the pools and the other
// nodes. A failure is a state, not a failed pass, because the speaker is to announce and to be ready without the rules.
import { randomBytes } from 'node:crypto'
import type { Pool } from '../../config/config.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import type { World } from '../../config/world.ts'
import type { HandoverKernel } from '../../handover/kernel.ts'
import { printOffer, SECRET_BYTES } from '../../handover/offer.ts'
import type { OwnMachine } from '../../handover/paths.ts'
import { type Address, address as addressIn } from '../../net/address.ts'
import { describe } from '../../net/describe.ts'
import type { Prefix } from '../../net/prefix.ts'
import type { Log } from '../../program/log.ts'
import { type HandoverState, handoverCondition } from '../../report/handover-condition.ts'
import { BOOT_MS } from '../health/boot-watch.ts'
import type { Gossip } from '../layer2/gossip.ts'
import { HandoverWatch } from './handover-watch.ts'
import { HandoverInstaller } from './installer.ts'
import { HandoverNeighbors } from './neighbors.ts'

export interface HandoverEdge {
  readonly durationMs: number
  readonly kernel: HandoverKernel
  /** Undefined without gossip. */
  readonly gossip: Pick<Gossip, 'isEligible' | 'alive' | 'offers' | 'on' | 'setOffer'> | undefined
  /** Of the gossip. */
  readonly address: string
  readonly port: number
}

/** The loop reads the machine again after this time. While something fails, it also repeats its commands. */
const REVIEW_MS = { working: 60_000, failing: 5_000 } as const
/** The owner of a UDP flow claims it only when its client sends, and many clients do so every 25 s. */
const LEARNING_MS = 30_000

export class HandoverLoop {
  readonly #options: HandoverEdge & { readonly node: string; readonly log: Log }
  readonly #wake: () => void
  readonly #neighbors: HandoverNeighbors
  readonly #watch: HandoverWatch
  readonly #installer: HandoverInstaller
  #secret: string | undefined
  #machine: OwnMachine | undefined
  #reviewedAt = -Infinity
  #isBooting = false
  #learnsUntil = 0
  #timer: NodeJS.Timeout | undefined
  #state: HandoverState | undefined

  /** Calls `wake` when a pass is needed although no object changed. */
  constructor(options: HandoverEdge & { node: string; log: Log }, wake: () => void) {
    const { kernel, gossip, port, log } = options
    this.#options = options
    this.#wake = wake
    this.#installer = new HandoverInstaller({ kernel, log, wake })
    this.#neighbors = new HandoverNeighbors({
      isReachable: (address, timeoutMs) => kernel.isReachable({ address, port }, timeoutMs),
      onChange: wake,
    })
    this.#watch = new HandoverWatch({
      kernel,
      neighbors: this.#neighbors,
      log,
      onChange: wake,
      onDamage: (what) => this.#installer.repair(what),
    })
    gossip?.on('change', wake)
  }

  /** Undefined before the first pass. The same object until it changes. */
  get state(): HandoverState | undefined {
    return this.#state
  }

  /** The node has booted, and would take the UDP flows of other nodes for new ones. */
  get isLearning(): boolean {
    return this.#learnsUntil > 0
  }

  /** Empty while there are no rules. */
  counters(): Record<string, number> {
    return this.#installer.counters()
  }

  async pass({ config }: Pick<World, 'config'>): Promise<void> {
    const { durationMs, gossip } = this.#options
    const now = performance.now()
    if (this.#learnsUntil <= now) this.#learnsUntil = 0
    if (this.#reviewAt() <= now) {
      this.#reviewedAt = now
      this.#machine = undefined
      this.#installer.review({ isFailing: this.#isFailing() })
    }
    try {
      this.#publish({ durationMs, ...(await this.#install(config.pools, now)) })
    } catch (error) {
      gossip?.setOffer('')
      this.#watch[Symbol.dispose]()
      this.#installer.forget()
      this.#learnsUntil = 0
      this.#publish({ durationMs, passesTo: [], failure: describe(error) })
    }
    const nextAt = Math.min(this.#reviewAt(), this.#learnsUntil || Infinity)
    clearTimeout(this.#timer)
    this.#timer = setTimeout(this.#wake, Math.max(0, nextAt - performance.now()) + 1).unref()
  }

  /** The rules and the tunnel stay, because they answer for this node's connections until its next speaker runs. */
  finish(): void {
    clearTimeout(this.#timer)
    this.#watch[Symbol.dispose]()
  }

  async #install(pools: readonly Pool[], now: number): Promise<Omit<HandoverState, 'durationMs'>> {
    const { node: name, gossip, kernel, port } = this.#options
    if (!gossip?.isEligible) throw new Error('the speaker takes no part in the gossip')
    const address = addressIn(this.#options.address)
    const udpPrefixes = prefixesOf(pools.filter(({ udpHandover }) => udpHandover))
    this.#secret ??= await this.#recall(address, udpPrefixes.length > 0)
    this.#machine ??= await kernel.machine(address)
    const speakers = gossip.offers()
    const others = speakers?.filter((speaker) => speaker.name !== name) ?? []
    const world = {
      address,
      port,
      secret: this.#secret,
      machine: this.#machine,
      prefixes: prefixesOf(pools),
      udpPrefixes,
      nodes: this.#neighbors.follow(others, now),
      hasMet: gossip.alive().size > 0,
      isBooting: this.#isBooting,
      healthOf: this.#watch.healthOf,
    }
    const plan = await this.#installer.apply(world)
    this.#isBooting &&= plan.facts.isTesting
    if (!speakers) throw new Error('speakers of MetalLB are in the gossip')
    this.#watch.follow(plan, world.nodes)
    // Until then the others go on with the offer of the last speaker. This one does not know yet whether it needs the tunnel.
    if (world.hasMet) gossip.setOffer(printOffer(plan.offer))
    if (world.hasMet && others.length === 0) this.#learnsUntil = 0
    const { isTesting, passesTo } = this.#state ?? { passesTo: [] }
    return {
      ...plan.facts,
      // A node that joins says so itself. Otherwise every speaker would write its status twice.
      isTesting: plan.facts.isTesting && (isTesting || passesTo.length === 0),
      whyUntracked: world.machine.whyUntracked,
      tunnelFailure: this.#installer.tunnelFailure,
      isFull: this.#installer.isFull,
    }
  }

  /** Returns the secret of this boot. With it, the other nodes need no new rules when this speaker restarts. */
  async #recall(address: Address, hasUdp: boolean): Promise<string> {
    const { kernel } = this.#options
    await kernel.check()
    const stored = await kernel.stored(address)
    const own = stored.find(({ number }) => number === 0)
    const now = performance.now()
    this.#neighbors.recall(
      stored.filter((node) => node !== own),
      now,
    )
    this.#isBooting = !own
    if (!own && hasUdp) this.#learnsUntil = now + LEARNING_MS
    return own?.secret ?? randomBytes(SECRET_BYTES).toString('hex')
  }

  #isFailing(): boolean {
    return this.#state !== undefined && handoverCondition(this.#state).status === 'False'
  }

  /** After a boot, kube-proxy may start later than the speaker. */
  #reviewAt(): number {
    const isSoon = this.#isFailing() || (this.#state?.whyUntracked && this.#reviewedAt < BOOT_MS)
    return this.#reviewedAt + (isSoon ? REVIEW_MS.failing : REVIEW_MS.working)
  }

  #publish(state: HandoverState): void {
    const { log } = this.#options
    const before = this.#state && handoverCondition(this.#state)
    const { status, reason, message } = handoverCondition(state)
    this.#state = keepIdentity(this.#state, state)
    if (message === before?.message) return
    if (status === 'False')
      log.error({ op: 'handover', event: 'handoverFailed', why: state.failure ?? reason }, message)
    else
      log.info(
        {
          op: 'handover',
          event: status === 'True' ? 'handoverReady' : undefined,
          to: state.passesTo,
        },
        message,
      )
  }
}

const prefixesOf = (pools: readonly Pool[]): Prefix[] =>
  pools.flatMap(({ blocks }) => blocks.flatMap((block) => block.prefixes))
