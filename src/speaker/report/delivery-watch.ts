// Asks the kernel and kube-proxy every ten seconds whether this node can deliver packets. It needs no privilege, and sends
// nothing to the network. `delivery.ts` decides.

import { somePodsIn } from '../../api/core.ts'
import type { DeliveryFault } from '../../api/status-kinds.ts'
import { keepIdentity } from '../../config/incremental/same.ts'
import type { World } from '../../config/world.ts'
import type { L2Link } from '../../l2/layer2.ts'
import type { Address } from '../../net/address.ts'
import { readIfThere, readKernelCounters } from '../../net/kernel-counters.ts'
import { DEFAULT_VRF, interfacesWith, type Machine } from '../../net/machine.ts'
import type { Log } from '../../program/log.ts'
import type { BgpPlan } from '../../reconciler/speaker/plan-bgp.ts'
import { repeatEvery } from '../../tasks/repeat.ts'
import { askProxy, openHealthEdge } from '../health/health-edge.ts'
import {
  type DeliveryFacts,
  type DeliveryKernel,
  DISTANT_CLIENT,
  DROP_COUNTERS,
  decideDelivery,
} from './delivery.ts'

export interface DeliveryEdge extends DeliveryKernel {
  readonly everyMs: number
  /** The HTTP status of the proxy's health port. */
  askProxy(): Promise<number | undefined>
  /** By the names that `nstat` prints. */
  counters(): ReadonlyMap<string, number>
  machine(): Machine
  gatewayTo(destination: Address): Address | undefined
}

export interface DeliveryInput {
  readonly world: World
  readonly plan: BgpPlan
  readonly links: readonly L2Link[]
}

export interface DeliveryState {
  readonly faults: readonly DeliveryFault[]
  readonly hasProxy: boolean
  /** The routers towards distant clients. The controller must know them before the first Service starts layer 2. */
  readonly gateways: readonly string[]
}

/** A fault stays proven for so long after its last drop, so that rare clients do not turn the warning on and off. */
const DROPS_COUNT_MS = 15 * 60_000

export class DeliveryWatch implements Disposable {
  readonly #edge: DeliveryEdge
  readonly #wake: () => void
  readonly #timer: Disposable
  #input: DeliveryInput | undefined
  #state: DeliveryState = { faults: [], hasProxy: false, gateways: [] }
  #proxy: DeliveryFacts['proxy'] = 'absent'
  #lastAnswer: DeliveryFacts['proxy'] | undefined
  #counters: ReadonlyMap<string, number>
  readonly #roseAt = new Map<string, number>()
  readonly look: () => Promise<void>

  constructor({ edge, log }: { readonly edge: DeliveryEdge; readonly log: Log }, wake: () => void) {
    this.#edge = edge
    this.#wake = wake
    this.#counters = edge.counters()
    this.look = () =>
      this.#look().catch((error: unknown) =>
        log.debug({ op: 'delivery', error }, 'cannot read the settings of the kernel'),
      )
    this.#timer = repeatEvery(edge.everyMs, this.look)
  }

  /** The result of the last look. The same object until it changes. */
  of(input: DeliveryInput): DeliveryState {
    if (!this.#input) void this.look()
    this.#input = input
    return this.#state
  }

  [Symbol.dispose](): void {
    this.#timer[Symbol.dispose]()
    this.#input = undefined
  }

  async #look(): Promise<void> {
    this.#noteProxy(await this.#edge.askProxy())
    if (!this.#input) return
    const { world, plan, links } = this.#input
    const machine = this.#edge.machine()
    const hasFamily = (family: number) =>
      plan.services.some(({ addresses }) =>
        addresses.some((text) => text.includes(':') === (family === 6)),
      )
    const isElsewhere = ({ address }: { address: string }) =>
      interfacesWith(address, machine).length === 0
    const faults = decideDelivery({
      ...this.#edge,
      node: plan.node,
      pools: world.config.pools,
      families: ([4, 6] as const).filter(hasFamily),
      neighbors: plan.frr.routers
        .flatMap(({ neighbors }) => neighbors)
        .filter(({ peer }) => (peer.vrf || DEFAULT_VRF) === DEFAULT_VRF)
        .flatMap(({ peer }) => peer.peerAddress ?? peer.interface ?? []),
      links,
      machine,
      proxy: this.#proxy,
      needsForwarding: () =>
        plan.services.some(({ key }) =>
          world.slices.get(key)?.flatMap(somePodsIn).some(isElsewhere),
        ),
      rising: this.#risingCounters(),
    })
    // Drops that no setting explains must not prove a later one.
    if (!faults.some(({ isProven }) => isProven)) this.#roseAt.clear()
    const before = this.#state
    const gateways = Object.values(DISTANT_CLIENT).flatMap(
      (client) => this.#edge.gatewayTo(client)?.text ?? [],
    )
    this.#state = keepIdentity(before, { faults, hasProxy: this.#proxy !== 'absent', gateways })
    if (this.#state !== before) this.#wake()
  }

  /** Bad news needs two answers in a row. A node on which no proxy has ever answered may have another kind. */
  #noteProxy(status: number | undefined): void {
    const silence = this.#proxy === 'absent' ? 'absent' : 'stopped'
    const answer = status === undefined ? silence : status === 503 ? 'unhealthy' : 'healthy'
    if (answer === 'healthy' || answer === this.#lastAnswer) this.#proxy = answer
    this.#lastAnswer = answer
  }

  #risingCounters(): Set<string> {
    const [before, now] = [this.#counters, performance.now()]
    this.#counters = this.#edge.counters()
    for (const [name, count] of this.#counters) {
      if (count > (before.get(name) ?? count)) this.#roseAt.set(name, now)
    }
    return new Set(
      [...this.#roseAt].flatMap(([name, at]) => (now < at + DROPS_COUNT_MS ? name : [])),
    )
  }
}

export async function openDeliveryEdge(machine: () => Machine): Promise<DeliveryEdge> {
  // On demand, because it needs koffi.
  const { openRouteLookup, readNextHop } = await import('../../l2/kernel/default-routes.ts')
  const { read } = openHealthEdge()
  return {
    everyMs: 10_000,
    askProxy: () => askProxy(async (url) => (await read(url))?.status),
    counters: () => readKernelCounters(DROP_COUNTERS),
    machine,
    routeTo: openRouteLookup(),
    gatewayTo: (destination) => readNextHop(destination)?.gateway,
    setting(path) {
      const text = readIfThere(`/proc/sys/net/${path}`)
      return text === '' ? undefined : Number(text)
    },
  }
}
