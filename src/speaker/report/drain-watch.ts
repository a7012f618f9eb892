// Follows the traffic of an avoided node until it has moved, for the condition TrafficDrained.
import { hasSameFields } from '../../config/incremental/memoize.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import type { HandoverKernel } from '../../handover/kernel.ts'
import { parseAddress } from '../../net/address.ts'
import { describe } from '../../net/describe.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import { avoidedNodes, whyAvoided } from '../../reconciler/speaker/avoidance.ts'
import { stayingServices } from '../../reconciler/speaker/drain-outlook.ts'
import type { SpeakerPlan } from '../../reconciler/speaker/plan.ts'
import {
  type DrainFacts,
  drainCondition,
  type HandoverState,
  type NodeCondition,
} from '../../report/node-conditions.ts'
import type { BgpState } from '../bgp/bgp-loop.ts'
import type { Layer2State } from '../layer2/layer2-loop.ts'

export interface DrainWatchOptions {
  /** Whether FRR has messages for a peer that it has not sent yet. */
  readonly isSending: () => boolean
  /** Undefined without the hand-over. Then open connections break with the move, and there is nothing to wait for. */
  readonly connections: HandoverKernel['connections'] | undefined
  readonly now?: () => number
}

export interface DrainInput {
  readonly plan: SpeakerPlan
  readonly bgp: Pick<BgpState, 'isTaken'>
  readonly layer2: Pick<Layer2State, 'isTaken' | 'members' | 'avoided'> | undefined
  readonly handover: HandoverState | undefined
}

const SETTLE_MS = 5_000
const COUNT_EVERY_MS = 3_000
const LOOK_EVERY_MS = 500

/** One period in which the same traffic stays away. */
interface Move {
  readonly since: number
  readonly staying: readonly string[]
  connections?: number | string
  /** Infinity while a count is under way. */
  countAt: number
}

export class DrainWatch implements Disposable {
  readonly #options: DrainWatchOptions
  readonly #wake: () => void
  #outlook: { readonly input: object; readonly staying: readonly string[] } | undefined
  #move: Move | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(options: DrainWatchOptions, wake: () => void) {
    this.#options = options
    this.#wake = wake
  }

  /** Undefined while the node is not avoided. */
  follow(world: SpeakerWorld, input: DrainInput): NodeCondition | undefined {
    const { plan, layer2 } = input
    const causes = whyAvoided(world, world.node)
    clearTimeout(this.#timer)
    if (causes.length === 0) {
      this.#move = this.#outlook = undefined
      return undefined
    }
    const isMixed = !!layer2?.members && !layer2.avoided && (plan.l2?.statuses.length ?? 0) > 0
    const condition = drainCondition({ causes, isMixed, ...this.#progressOf(world, input) })
    if (condition.status !== 'True' && !isMixed) {
      this.#timer = setTimeout(this.#wake, LOOK_EVERY_MS).unref()
    }
    return condition
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
  }

  #progressOf(world: SpeakerWorld, input: DrainInput): Omit<DrainFacts, 'causes' | 'isMixed'> {
    const now = this.#options.now?.() ?? performance.now()
    const waitsFor = this.#unfinishedStep(input)
    if (waitsFor) {
      this.#move = undefined
      return { waitsFor, staying: [], connections: 0 }
    }
    const staying = this.#stayingOf(world, input)
    if (this.#move?.staying !== staying) this.#move = { since: now, staying, countAt: now }
    const move = this.#move
    if (now < move.since + SETTLE_MS) return { waitsFor: 'network', staying, connections: 0 }
    const { handover, plan } = input
    const areAlive = handover && !handover.failure && now < move.since + handover.durationMs
    if (!areAlive || move.connections === 0) return { waitsFor, staying, connections: 0 }
    if (now >= move.countAt) void this.#count(move, plan, now)
    const { connections } = move
    return {
      waitsFor: connections === undefined ? 'count' : undefined,
      staying,
      connections: connections ?? 0,
    }
  }

  #unfinishedStep({ plan, bgp, layer2 }: DrainInput): DrainFacts['waitsFor'] {
    const isSent = bgp.isTaken && plan.avoided && (this.#move || !this.#options.isSending())
    if (plan.frr.routers.length > 0 && !isSent) return 'frr'
    if (!layer2) return 'layer2'
    const isKnown = !layer2.members?.has(plan.node) || (layer2.avoided?.has(plan.node) ?? true)
    return plan.l2 && !(layer2.isTaken && isKnown) ? 'layer2' : undefined
  }

  /** The same list until it changes. */
  #stayingOf(world: SpeakerWorld, { plan, layer2 }: DrainInput): readonly string[] {
    const { config, services, slices, nodes, node } = world
    const { members, avoided } = layer2 ?? {}
    const input = { config, services, slices, nodes, members, avoided, rows: plan.services }
    if (this.#outlook && hasSameFields(this.#outlook.input, input)) return this.#outlook.staying
    const unwelcome = avoided ?? avoidedNodes(world)
    const heirs = [...(members?.size ? members : nodes.keys())].filter(
      (name) => name !== node && !unwelcome.has(name),
    )
    const staying = keepIdentity(this.#outlook?.staying, stayingServices({ ...world, heirs }, plan))
    this.#outlook = { input, staying }
    return staying
  }

  async #count(move: Move, { services }: SpeakerPlan, now: number): Promise<void> {
    const staying = new Set(move.staying)
    const addressesOf = (rows: SpeakerPlan['services']) =>
      new Set(rows.flatMap(({ addresses }) => addresses.map((text) => parseAddress(text)?.text)))
    // Services may share an address.
    const kept = addressesOf(services.filter(({ key }) => staying.has(key)))
    const moved = addressesOf(services).difference(kept)
    move.countAt = Number.POSITIVE_INFINITY
    try {
      const open = await this.#options.connections?.(({ text }) => moved.has(text))
      move.connections = open?.values().reduce((sum, count) => sum + count, 0) ?? 0
    } catch (error) {
      move.connections = describe(error)
    }
    // A node with a million connections rests for as long as it has counted.
    const ended = this.#options.now?.() ?? performance.now()
    move.countAt = ended + Math.max(COUNT_EVERY_MS, ended - now)
    this.#wake()
  }
}
