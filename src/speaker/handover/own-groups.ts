// Pure. The groups of addresses in this node's offer: those that it announces, and those that changed within the duration.
// Only the node itself knows all its changes, so no speaker has to remember the past of another one.
import { listChange } from '../../config/incremental/sorted-lists.ts'
import { groupOf, groupsWith, type HandoverOffer } from '../../handover/offer.ts'
import { type Address, parseAddress } from '../../net/address.ts'
import {
  type AnnounceProtocol,
  answeredAddresses,
  type ServiceAnnouncement,
} from '../../reconciler/speaker/announcements.ts'

type Announcement = Pick<ServiceAnnouncement, 'addresses'> & Partial<ServiceAnnouncement>

export interface Announced extends Record<AnnounceProtocol, readonly Announcement[]> {
  /** Another text whenever routers may spread all addresses of this node in another way. */
  readonly paths: string
}

export class OwnGroups {
  readonly #durationMs: number
  #last: Announced = { bgp: [], layer2: [], paths: '' }
  /** By group: the number of announcements. */
  readonly #counts = new Map<number, number>()
  /** By group: when its last change stops to count. */
  readonly #changedUntil = new Map<number, number>()

  constructor(durationMs: number) {
    this.#durationMs = durationMs
  }

  follow(announced: Announced, now: number): void {
    for (const protocol of ['bgp', 'layer2'] as const) {
      const { gone, fresh } = listChange(this.#last[protocol], announced[protocol])
      const steps = new Map<string, number>()
      for (const text of gone.flatMap(addressesOf)) steps.set(text, (steps.get(text) ?? 0) - 1)
      for (const text of fresh.flatMap(addressesOf)) steps.set(text, (steps.get(text) ?? 0) + 1)
      for (const [text, step] of steps) {
        const address = step === 0 ? undefined : parseAddress(text)
        if (address) this.#count(address, step, now)
      }
    }
    if (announced.paths !== this.#last.paths) this.change(this.#counts.keys(), now)
    this.#last = announced
  }

  change(groups: Iterable<number>, now: number): void {
    for (const group of groups) this.#changedUntil.set(group, now + this.#durationMs)
  }

  /** `nextAt` is the time at which the result changes by itself. */
  at(now: number): Pick<HandoverOffer, 'known' | 'changed'> & { readonly nextAt: number } {
    for (const [group, until] of this.#changedUntil) {
      if (until <= now) this.#changedUntil.delete(group)
    }
    const changed = groupsWith(this.#changedUntil.keys())
    const known = changed | groupsWith(this.#counts.keys())
    return { known, changed, nextAt: Math.min(...this.#changedUntil.values()) }
  }

  #count(address: Address, step: number, now: number): void {
    const group = groupOf(address)
    const count = (this.#counts.get(group) ?? 0) + step
    if (count > 0) this.#counts.set(group, count)
    else this.#counts.delete(group)
    this.change([group], now)
  }
}

function addressesOf(announcement: Announcement): readonly string[] {
  const { addresses, bgp } = announcement
  if (!bgp) return answeredAddresses(announcement)
  return bgp.announce ? addresses : []
}
