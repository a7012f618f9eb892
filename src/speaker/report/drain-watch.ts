// Follows the traffic of an avoided node, for the condition TrafficDrained. It collects three kinds of evidence: the reports of
// the other speakers, the new connections that still arrive, and the open ones.
import { hasSameFields } from '../../config/incremental/memoize.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import type { Address } from '../../net/address.ts'
import { describe } from '../../net/describe.ts'
import type { SpeakerWorld } from '../../reconciler/speaker/announce.ts'
import { avoidedNodes, nodeRankOf, whyAvoided } from '../../reconciler/speaker/avoidance.ts'
import {
  type Departure,
  departureOf,
  heirsAmong,
  stayingServices,
} from '../../reconciler/speaker/drain-outlook.ts'
import type { SpeakerPlan } from '../../reconciler/speaker/plan.ts'
import { type DrainFacts, reportDrain } from '../../report/drain-condition.ts'
import type { HandoverState } from '../../report/handover-condition.ts'
import type { DrainReport } from '../../report/node-conditions.ts'
import type { SpeakerReports } from '../../report/verdict/evidence.ts'
import { findHeirGap, type HeirGap } from '../../report/verdict/heirs.ts'
import type { BgpState } from '../bgp/bgp-loop.ts'
import type { Layer2State } from '../layer2/layer2-loop.ts'
import type { TapQuestion } from './arrival-tap.ts'
import { ArrivalWatch, NETWORK_SETTLES_MS, type OpenTap } from './arrival-watch.ts'

type AddressTest = (address: Address) => boolean

/** The sources of the evidence. Each rejects with the reason why it has none. */
export interface DrainEdge {
  readonly loadTap: () => Promise<OpenTap>
  readonly readReports: () => Promise<SpeakerReports>
  readonly countOpen: (hasTcp: AddressTest, hasUdp?: AddressTest) => Promise<number>
}

const lack = (): Promise<never> => Promise.reject(new Error('the speaker has no source for that'))
export const NO_DRAIN_EVIDENCE: DrainEdge = { loadTap: lack, readReports: lack, countOpen: lack }

export interface DrainWatchOptions extends DrainEdge {
  /** Whether FRR has messages for a peer that it has not sent yet. */
  readonly isSending: () => boolean
  readonly now?: () => number
}

export interface DrainInput {
  readonly plan: SpeakerPlan
  readonly bgp: Pick<BgpState, 'isTaken'>
  readonly layer2:
    | Pick<Layer2State, 'isTaken' | 'isBesideMetallb' | 'members' | 'avoided' | 'unhealthy'>
    | undefined
  readonly handover: Pick<HandoverState, 'durationMs' | 'failure'> | undefined
}

const LOOK_EVERY_MS = { moving: 500, drained: 2_000 }
const REST_MS = { min: 3_000, max: 30_000 }
/** The other speakers may need this long to write the statuses of many Services. */
const REPORTS_WITHIN_MS = 20_000
/** A node that has just booted or recovered stays avoided for up to 30 seconds. */
const RETURN_WITHIN_MS = 35_000

interface Outlook {
  readonly heirs: readonly string[]
  /** Another node is avoided although nobody has drained it, so it may soon take the staying Services. */
  readonly hasLateHeir: boolean
  readonly staying: readonly string[]
  readonly departure: Departure
  readonly taps: readonly TapQuestion[]
}

/** A slow question that is asked again and again. A text says why it has no answer. */
interface Poll<Answer> {
  answer?: Answer | string
  /** Infinity while the question is under way. */
  dueAt: number
}

/** One period in which the same traffic stays away. */
interface Move {
  readonly since: number
  readonly staying: readonly string[]
  readonly arrivals: ArrivalWatch
  readonly gap: Poll<HeirGap | false>
  open: Poll<number>
  /** The routers have had no other route, so the move begins again when they get one. */
  wasNeeded?: boolean
}

type Progress = Omit<DrainFacts, 'causes' | 'isMixed' | 'hasIbgp'>

export class DrainWatch implements Disposable {
  readonly #options: DrainWatchOptions
  readonly #wake: () => void
  #outlook: { readonly input: object; readonly value: Outlook } | undefined
  #move: Move | undefined
  #timer: NodeJS.Timeout | undefined
  #report: DrainReport | undefined
  #isStopped = false

  constructor(options: DrainWatchOptions, wake: () => void) {
    this.#options = options
    this.#wake = wake
  }

  /** Undefined while the node is not avoided. */
  follow(world: SpeakerWorld, input: DrainInput): DrainReport | undefined {
    const { plan, layer2 } = input
    const causes = whyAvoided(world, world.node)
    clearTimeout(this.#timer)
    if (causes.length === 0) {
      this.#endMove()
      this.#outlook = this.#report = undefined
      return undefined
    }
    if (this.#isStopped && this.#report) return this.#report
    const isMixed = layer2?.isBesideMetallb === true && (plan.l2?.statuses.length ?? 0) > 0
    const hasIbgp = neighborsOf(plan).some(({ isInternal }) => isInternal)
    this.#report = reportDrain({ causes, isMixed, hasIbgp, ...this.#progressOf(world, input) })
    const everyMs = LOOK_EVERY_MS[this.#report.condition.status === 'True' ? 'drained' : 'moving']
    if (!isMixed) this.#timer = setTimeout(this.#wake, everyMs).unref()
    return this.#report
  }

  /** The last condition stays. */
  [Symbol.dispose](): void {
    this.#isStopped = true
    clearTimeout(this.#timer)
    this.#endMove()
  }

  #progressOf(world: SpeakerWorld, input: DrainInput): Progress {
    const waitsFor = this.#unfinishedStep(input)
    if (waitsFor) {
      this.#endMove()
      return { waitsFor }
    }
    const now = this.#now()
    const { heirs, hasLateHeir, staying, departure, taps } = this.#outlookOf(world, input)
    const move = this.#moveOf(staying, now)
    const arrivals = move.arrivals.look(taps, now)
    const ageMs = now - move.since
    if (ageMs < NETWORK_SETTLES_MS) return { waitsFor: 'network' }
    const gap = this.#ask(move, move.gap, () => this.#findGap(world, heirs, departure.services))
    const isNeeded = typeof gap === 'object' && gap.isNeeded
    if (move.wasNeeded && !isNeeded) {
      this.#endMove()
      return { waitsFor: 'network' }
    }
    move.wasNeeded = isNeeded
    const seen = { staying, gap: gap || undefined }
    if (arrivals.state === 'arriving') {
      move.open = { dueAt: now }
      return { ...seen, arrivesFor: arrivals.address }
    }
    if (arrivals.state === 'settling') return { ...seen, waitsFor: 'network' }
    const { handover } = input
    const isWithin = (ms: number) => ageMs < Math.min(ms, handover?.durationMs ?? Infinity)
    if (hasLateHeir && isWithin(RETURN_WITHIN_MS)) return { ...seen, waitsFor: 'heir' }
    if (gap === undefined || (gap && isWithin(REPORTS_WITHIN_MS)))
      return { ...seen, waitsFor: 'reports' }
    const moved = { ...seen, whyUnseen: arrivals.state === 'unseen' ? arrivals.why : undefined }
    // Without the hand-over, open connections have broken with the move.
    if (!handover || handover.failure || move.open.answer === 0) return moved
    const connections = this.#ask(move, move.open, () => this.#countOpen(departure))
    if (connections === undefined) return { ...moved, waitsFor: 'count' }
    return { ...moved, connections, isOverdue: ageMs >= handover.durationMs }
  }

  #unfinishedStep({ plan, bgp, layer2 }: DrainInput): DrainFacts['waitsFor'] {
    const isSent = bgp.isTaken && plan.avoided && (this.#move || !this.#options.isSending())
    if (plan.frr.routers.length > 0 && !isSent) return 'frr'
    if (!layer2) return 'layer2'
    const { members, avoided, isBesideMetallb } = layer2
    const isKnown = isBesideMetallb || !members?.has(plan.node) || avoided?.has(plan.node)
    return plan.l2 && !(layer2.isTaken && isKnown) ? 'layer2' : undefined
  }

  /** Each field stays the same object until it changes. */
  #outlookOf(world: SpeakerWorld, { plan, layer2, handover }: DrainInput): Outlook {
    const { config, services, slices, nodes, node } = world
    const members = layer2?.members
    // An unhealthy node also gives way to drained ones.
    const isUnhealthy = nodeRankOf(whyAvoided(world, node)) === 'unhealthy'
    // Where the gossip tells no ranks, the Node objects do.
    const ranks = members?.size && !layer2?.isBesideMetallb ? layer2 : undefined
    const avoided = isUnhealthy ? ranks?.unhealthy : ranks?.avoided
    const isPassing = handover !== undefined
    const input = {
      config,
      services,
      slices,
      nodes,
      members,
      avoided,
      isPassing,
      rows: plan.services,
    }
    if (this.#outlook && hasSameFields(this.#outlook.input, input)) return this.#outlook.value
    const before = this.#outlook?.value
    const living = [...(members?.size ? members : nodes.keys())]
    const drained = avoidedNodes(world)
    const heirs = heirsAmong(living, world, avoided ?? drained)
    const staying = keepIdentity(before?.staying, stayingServices({ ...world, heirs }, plan))
    const hasLateHeir =
      staying.length > 0 && heirsAmong(living, world, drained).some((name) => avoided?.has(name))
    const departure = departureOf(world, plan, staying)
    const { addresses, withUdp } = departure
    const routers = neighborsOf(plan).map(({ name }) => name)
    // Other nodes pass the datagrams of kept flows to this one, and conntrack counts these.
    const unkept = addresses.filter(({ text }) => !(isPassing && withUdp.has(text)))
    const taps = keepIdentity(before?.taps, [
      { transport: 'tcp', addresses, routers },
      { transport: 'udp', addresses: unkept, routers },
    ] as const)
    this.#outlook = { input, value: { heirs, hasLateHeir, staying, departure, taps } }
    return this.#outlook.value
  }

  #moveOf(staying: readonly string[], now: number): Move {
    if (this.#move?.staying === staying) return this.#move
    this.#endMove()
    const arrivals = new ArrivalWatch(this.#options.loadTap)
    this.#move = { since: now, staying, arrivals, gap: { dueAt: now }, open: { dueAt: now } }
    return this.#move
  }

  #endMove(): void {
    this.#move?.arrivals[Symbol.dispose]()
    this.#move = undefined
  }

  async #findGap(
    world: SpeakerWorld,
    heirs: readonly string[],
    leaving: readonly string[],
  ): Promise<HeirGap | false> {
    if (leaving.length === 0) return false
    const reports = await this.#options.readReports()
    const gap = findHeirGap(world, { node: world.node, heirs, leaving }, reports)
    if (gap && !(reports.sessions && reports.owners)) {
      throw new Error('the speaker cannot list BGPSessionStates and ServiceL2Statuses')
    }
    return gap ?? false
  }

  async #countOpen({ addresses, withUdp }: Departure): Promise<number> {
    if (addresses.length === 0) return 0
    const moved = new Set(addresses.map(({ text }) => text))
    const hasUdp = withUdp.size > 0 ? ({ text }: Address) => withUdp.has(text) : undefined
    return await this.#options.countOpen(({ text }) => moved.has(text), hasUdp)
  }

  /** Returns the last answer. A node may stay avoided for weeks, so the pauses grow with the age of the move. */
  #ask<Answer>(
    { since }: Move,
    poll: Poll<Answer>,
    question: () => Promise<Answer>,
  ): Poll<Answer>['answer'] {
    const began = this.#now()
    if (began < poll.dueAt) return poll.answer
    poll.dueAt = Infinity
    void question()
      .catch(describe)
      .then((answer) => {
        const ended = this.#now()
        const restMs = Math.min(REST_MS.max, (ended - since) / 10)
        poll.answer = answer
        // A node with a million connections rests for as long as it has counted.
        poll.dueAt = ended + Math.max(REST_MS.min, restMs, ended - began)
        if (!this.#isStopped) this.#wake()
      })
    return poll.answer
  }

  #now(): number {
    return this.#options.now?.() ?? performance.now()
  }
}

const neighborsOf = ({ frr }: SpeakerPlan) => frr.routers.flatMap(({ neighbors }) => neighbors)
