// Pure. Follows the addresses in the statuses of Services: which ones a Service lost, and which ones appeared although no
// plan gave them, as after a restore. A Service has not held such an address until the controller accepts it.
import { ALLOCATED_FROM_POOL } from '../api/annotations.ts'
import type { Service } from '../api/core.ts'
import { changedKeys } from '../config/incremental/sorted-map.ts'
import { hasServedClass, otherStatusWriter, type World } from '../config/world.ts'
import type { AddressLoss } from './address-state.ts'
import { decisionAt, identityOf, type ServiceDecision } from './decision.ts'
import { heldAddresses } from './request.ts'

/** A stand-by knows no plan. The leader has removed an address by then, if the Service may not have it. */
const STAND_BY_DOUBTS_MS = 10_000

export type StatusWorld = Pick<World, 'now' | 'lbClass' | 'config' | 'services'>

/** Addresses in the status of a Service that the controller has not accepted. */
interface DoubtedAddresses {
  readonly addresses: readonly string[]
  /** Only the doubts of a stand-by end with time. */
  readonly until?: number | undefined
}

interface LostAddress {
  readonly service: Service
  readonly address: string
}

interface ChangedAddresses {
  readonly lost: readonly LostAddress[]
  /** The addresses in the statuses of the Services that have changed. */
  readonly shown: readonly string[]
}

export class StatusChanges {
  /** Undefined before the first world, whose statuses count as they are. */
  #services: World['services'] | undefined
  #lbClass = ''
  readonly #doubts = new Map<string, DoubtedAddresses>()
  /** By key: new addresses that the leader takes away. Each decision stands until its write arrives. */
  readonly yields = new Map<string, AddressLoss>()

  /** By the key of the Service. */
  get doubts(): ReadonlyMap<string, DoubtedAddresses> {
    return this.#doubts
  }

  /** `previous` are the decisions of the last plan, whose writes may have arrived. A stand-by has none. */
  follow(world: StatusWorld, previous: readonly ServiceDecision[] | undefined): ChangedAddresses {
    const before = this.#services ?? world.services
    this.#services = world.services
    this.#lbClass = world.lbClass
    const plannedFor = (key: string, service: Service | undefined): readonly string[] => {
      const decision = previous && decisionAt(previous, key)
      return service && decision?.identity === identityOf(service) ? decision.addresses : []
    }
    for (const [key, { until }] of this.#doubts) {
      // A controller that begins or ceases to lead cannot tell what the other leader has accepted.
      const isOver = previous ? until !== undefined : (until ?? 0) <= world.now
      if (isOver) this.#doubts.delete(key)
    }
    for (const [key, { addresses }] of this.yields) {
      const service = ifServed(world, world.services.get(key))
      const toRemove = without(textsIn(service), plannedFor(key, service))
      if (!previous || without(addresses, toRemove).length > 0) this.yields.delete(key)
    }
    this.accept((key, address) => plannedFor(key, before.get(key)).includes(address))
    const allShown: string[] = []
    const lost = [...changedKeys(before, world.services)].flatMap((key) => {
      const [was, now] = [before, world.services].map((all) => ifServed(world, all.get(key)))
      const isSame = was && now && identityOf(was) === identityOf(now)
      const had = this.heldBy(key, was)
      const shown = textsIn(now)
      allShown.push(...shown)
      const addresses = without(shown, [...(isSame ? had : []), ...plannedFor(key, now)])
      const until = previous ? undefined : world.now + STAND_BY_DOUBTS_MS
      this.#doubt(key, { addresses, until })
      if (!was) return []
      const gone = isSame ? without(had, shown) : [...plannedFor(key, was), ...had]
      return gone.map((address) => ({ service: was, address }))
    })
    return { lost, shown: allShown }
  }

  /** The addresses belong to a machine, so the Service has never held them, and must not get them back. */
  disown(key: string, addresses: readonly string[]): void {
    this.#doubt(key, { addresses: [...(this.#doubts.get(key)?.addresses ?? []), ...addresses] })
  }

  /** The addresses in the status of the Service, except the doubted ones. */
  heldBy(key: string, service: Service | undefined): string[] {
    // A doubt ends with its leader. Another program's status remains a mere request until the annotation confirms it.
    const isConfirmed = service && ALLOCATED_FROM_POOL in service.metadata.annotations
    if (service && !isConfirmed && otherStatusWriter(this.#lbClass, service)) return []
    return without(textsIn(service), this.#doubts.get(key)?.addresses ?? [])
  }

  accept(isAccepted: (key: string, address: string) => boolean): void {
    for (const [key, doubt] of this.#doubts) {
      const addresses = doubt.addresses.filter((address) => !isAccepted(key, address))
      this.#doubt(key, { ...doubt, addresses })
    }
  }

  #doubt(key: string, doubt: DoubtedAddresses): void {
    if (doubt.addresses.length === 0) this.#doubts.delete(key)
    else this.#doubts.set(key, doubt)
  }
}

export const ifServed = (world: StatusWorld, service: Service | undefined): Service | undefined =>
  service?.spec.type === 'LoadBalancer' && hasServedClass(world, service) ? service : undefined

const textsIn = (service: Service | undefined): string[] =>
  service ? heldAddresses(service).map(({ text }) => text) : []

const without = (all: readonly string[], others: readonly string[]): string[] =>
  all.filter((text) => !others.includes(text))
