// The speaker's loop for `--handover`: tells the other nodes for which addresses this one may know connections, and keeps the
// kernel's rules in line with their offers. A failure is a state, not a failed pass, because the speaker is to announce and
// to be ready without the rules.
import { keepIdentity, sameValue } from '../../config/incremental/same.ts'
import type { World } from '../../config/world.ts'
import { type HandoverNode, planCircles } from '../../handover/circles.ts'
import type { HandoverKernel } from '../../handover/kernel.ts'
import { groupOf, printOffer } from '../../handover/offer.ts'
import { type HandoverRules, LEASE_SECONDS } from '../../handover/ruleset.ts'
import { type Address, address as addressIn } from '../../net/address.ts'
import { describe } from '../../net/describe.ts'
import { contains, type Prefix } from '../../net/prefix.ts'
import type { Log } from '../../program/log.ts'
import type { HandoverState } from '../../report/node-conditions.ts'
import type { Gossip } from '../layer2/gossip.ts'
import { HandoverNeighbors } from './neighbors.ts'
import { type Announced, OwnGroups } from './own-groups.ts'

export interface HandoverEdge {
  readonly durationMs: number
  readonly kernel: HandoverKernel
  /** Undefined without gossip. */
  readonly gossip: Pick<Gossip, 'isEligible' | 'offers' | 'on' | 'setOffer'> | undefined
  /** Of the gossip. */
  readonly address: string
  readonly port: number
}

const RENEW_MS = (LEASE_SECONDS * 1000) / 3
const RETRY_MS = 5_000

export class HandoverLoop {
  readonly #options: HandoverEdge & { readonly node: string; readonly log: Log }
  readonly #wake: () => void
  readonly #groups: OwnGroups
  readonly #neighbors: HandoverNeighbors
  #applied: { readonly rules: HandoverRules; readonly renewAt: number } | undefined
  /** The connections that an earlier speaker has left to the kernel. */
  #inherited: 'unread' | 'reading' | 'read' = 'unread'
  #timer: NodeJS.Timeout | undefined
  #state: HandoverState | undefined

  /** Calls `wake` when a pass is needed although no object changed. */
  constructor(options: HandoverEdge & { node: string; log: Log }, wake: () => void) {
    const { durationMs, kernel, gossip, port } = options
    this.#options = options
    this.#wake = wake
    this.#groups = new OwnGroups(durationMs)
    const isReachable = (address: Address) => kernel.isReachable(address, port)
    this.#neighbors = new HandoverNeighbors({ durationMs, isReachable, onChange: wake })
    gossip?.on('change', wake)
  }

  /** Undefined before the first pass. The same object until it changes. */
  get state(): HandoverState | undefined {
    return this.#state
  }

  /** Empty while there are no rules. */
  async counters(): Promise<Record<string, number>> {
    const { kernel, log } = this.#options
    try {
      return this.#applied ? await kernel.counters(this.#applied.rules) : {}
    } catch (error) {
      log.warn({ op: 'handover', error }, 'cannot read the counters, and installs the rules again')
      this.#applied = undefined
      this.#wake()
      return {}
    }
  }

  async pass({ config }: Pick<World, 'config'>, announced: Announced): Promise<void> {
    const { durationMs, gossip } = this.#options
    const now = performance.now()
    this.#groups.follow(announced, now)
    const prefixes = config.pools.flatMap(({ blocks }) => blocks.flatMap((block) => block.prefixes))
    let nextAt = now + RETRY_MS
    try {
      const { nextAt: dueAt, ...facts } = await this.#install(prefixes, now)
      nextAt = dueAt
      this.#publish({ durationMs, ...facts })
    } catch (error) {
      // The other nodes then leave this one out of their circles, where it would end the way of a packet.
      gossip?.setOffer('')
      this.#applied = undefined
      const nothing = { neighbors: 0, passesTo: [], crowded: [] }
      this.#publish({ durationMs, ...nothing, failure: describe(error) })
    }
    clearTimeout(this.#timer)
    this.#timer = setTimeout(this.#wake, nextAt - performance.now() + 1).unref()
  }

  /** The rules stay, because the next speaker of this node goes on with them. */
  finish(): void {
    clearTimeout(this.#timer)
    this.#neighbors[Symbol.dispose]()
  }

  async #install(prefixes: readonly Prefix[], now: number) {
    const { node: name, gossip, kernel } = this.#options
    if (!gossip?.isEligible) throw new Error('the speaker takes no part in the gossip')
    const speakers = gossip.offers()
    if (!speakers) throw new Error('speakers of MetalLB or of Ferrule 0.1.0 are in the gossip')
    const address = addressIn(this.#options.address)
    const link = kernel.link(address)
    if (typeof link === 'string') throw new Error(link)
    const { nextAt, ...groups } = this.#groups.at(now)
    const offer = { mac: link.mac, second: link.second, ...groups }
    const otherSpeakers = speakers.filter((speaker) => speaker.name !== name)
    const others = this.#neighbors.follow(otherSpeakers, link.subnet, now)
    const self: HandoverNode = { ...offer, name, address, state: 'present' }
    const { circles, crowded } = planCircles([self, ...others.nodes], name)
    const macs = [...new Set(others.nodes.map(({ mac }) => mac))].sort()
    const rules = { prefixes, interface: link.name, macs, circles }
    const isChange = !sameValue(this.#applied?.rules, rules)
    if (!this.#applied || isChange || this.#applied.renewAt <= now) {
      await kernel.apply(rules, isChange ? 'change' : 'renewal')
      this.#applied = { rules, renewAt: now + RENEW_MS }
    }
    if (this.#inherited === 'unread' && prefixes.length > 0) void this.#inherit(prefixes)
    // An earlier offer would hide the connections that this node still has.
    if (this.#inherited === 'read') gossip.setOffer(printOffer(offer))
    const hops = new Set(circles.flatMap(({ next, absent }) => [next, ...absent]))
    const passesTo = others.nodes.filter((node) => hops.has(node.address) || hops.has(node.second!))
    return {
      neighbors: others.nodes.filter(({ state }) => state !== 'dead').length,
      passesTo: passesTo.map((node) => node.name).sort(),
      crowded,
      nextAt: Math.min(nextAt, others.nextAt, this.#applied.renewAt),
    }
  }

  async #inherit(prefixes: readonly Prefix[]): Promise<void> {
    const { kernel, log } = this.#options
    this.#inherited = 'reading'
    try {
      const open = await kernel.connections((at) => prefixes.some((some) => contains(some, at)))
      this.#groups.change(open.keys().map(addressIn).map(groupOf), performance.now())
    } catch (error) {
      const sentence = 'cannot read the open connections, and offers only announced addresses'
      log.warn({ op: 'handover', error }, sentence)
    }
    this.#inherited = 'read'
    this.#wake()
  }

  #publish(state: HandoverState): void {
    const { log } = this.#options
    const { failure, passesTo } = state
    const before = this.#state
    this.#state = keepIdentity(before, state)
    if (failure !== undefined && failure !== before?.failure) {
      const fields = { op: 'handover', event: 'handoverFailed', why: failure }
      log.error(
        fields,
        'the hand-over does not work: open connections break when their traffic moves',
      )
    } else if (
      failure === undefined &&
      (!before || before.failure || !sameValue(before.passesTo, passesTo))
    ) {
      const sentence =
        passesTo.length > 0
          ? 'passing packets of moved connections'
          : 'ready, and passing no packets'
      log.info({ op: 'handover', event: 'handoverReady', to: passesTo }, sentence)
    }
  }
}
