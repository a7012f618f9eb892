// The layer 2 addresses that the members of a cluster share. Each member runs the real election on its own view.
// Judges the whole run, not only its end: a healthy member that others remove, an address that leaves a healthy
// owner, and how long an address has no owner or two.

import { type GossipRing, isMember } from '../../src/membership/swim/ring.ts'
import { type Address, parseAddress } from '../../src/net/address.ts'
import { Elections } from '../../src/reconciler/speaker/election/elect.ts'
import type { Cluster, ClusterEvent, SimMember } from './cluster.ts'

export interface RunReport {
  /** How often a healthy member was missing in the view of others. */
  removals: number
  /** How often an address got another owner, or a second one, while its owner was healthy. */
  moves: number
  /** Each time in which no living member answered for an address, in milliseconds. */
  readonly gapsMs: number[]
  /** The time in which several members answered for an address, summed over all addresses. */
  twiceMs: number
}

interface SharedAddress {
  readonly address: Address
  owners: readonly string[]
  since: number
  isMoved: boolean
}

export class SharedAddresses {
  readonly report: RunReport = { removals: 0, moves: 0, gapsMs: [], twiceMs: 0 }
  readonly #all: SharedAddress[]
  readonly #elections = new Elections()
  /** Healthy members that at least one other does not see. */
  readonly #removed = new Set<string>()
  /** The rings of members that know that they are owners. A new process has to be told again. */
  readonly #told = new WeakSet<GossipRing>()
  #cluster: Cluster | undefined

  constructor(count = 20) {
    this.#all = Array.from({ length: count }, (_, at) => ({
      address: parseAddress(`192.0.2.${at + 1}`)!,
      owners: [],
      since: 0,
      isMoved: false,
    }))
  }

  /** Give it to the cluster. It does nothing before `watch`. */
  readonly onEvent = (_by: SimMember, { kind }: ClusterEvent): void => {
    if (kind === 'joined' || kind === 'left') this.look()
  }

  /** Begins to judge. The cluster should have settled. */
  watch(cluster: Cluster): void {
    this.#cluster = cluster
    for (const shared of this.#all) shared.since = cluster.clock.now
    this.look()
  }

  /** Call it after each death, start and cut as well, and at the end. */
  look(): void {
    if (!this.#cluster) return
    const { clock, up } = this.#cluster
    const views = up.map((member) => ({ name: member.name, members: namesSeenBy(member) }))
    this.#noteRemovals(views)
    const healthy = up.map(({ name }) => name)
    for (const shared of this.#all) {
      const winnerOf = (members: readonly string[]) =>
        this.#elections.winner(members, shared.address)
      const owners = views
        .filter(({ name, members }) => winnerOf(members) === name)
        .map(({ name }) => name)
      this.#note(shared, { owners, rightful: winnerOf(healthy), now: clock.now })
    }
    // After the running step, as a speaker does once layer 2 answers.
    clock.after(0, () => this.#tellOwners())
  }

  #tellOwners(): void {
    for (const member of this.#cluster!.up) {
      const isOwner = this.of(member.name).length > 0
      if (isOwner === this.#told.has(member.ring!)) continue
      this.#told[isOwner ? 'add' : 'delete'](member.ring!)
      this.#cluster!.setOwner(member, isOwner)
    }
  }

  /** The addresses that this member answers for. */
  of(name: string): readonly SharedAddress[] {
    return this.#all.filter(({ owners }) => owners.includes(name))
  }

  /** Whether another member than this one answers for each of them. */
  areTaken(addresses: readonly SharedAddress[], name: string): boolean {
    return addresses.every(({ owners }) => owners.some((owner) => owner !== name))
  }

  #noteRemovals(views: readonly View[]): void {
    for (const { name } of views) {
      const isSeen = views.every(({ members }) => members.includes(name))
      if (isSeen) this.#removed.delete(name)
      else if (!this.#removed.has(name)) {
        this.#removed.add(name)
        this.report.removals++
      }
    }
  }

  #note(shared: SharedAddress, { owners, rightful, now }: Ownership): void {
    const lastedMs = now - shared.since
    if (shared.owners.length > 1) this.report.twiceMs += lastedMs
    if (shared.owners.length === 0 && owners.length > 0 && lastedMs > 0)
      this.report.gapsMs.push(lastedMs)
    const isMoved = owners.some((owner) => owner !== rightful)
    if (isMoved && !shared.isMoved) this.report.moves++
    const isSame = owners.join() === shared.owners.join()
    const hasNone = owners.length === 0 && shared.owners.length === 0
    // A gap is one time, whatever happens in it.
    Object.assign(shared, { owners, isMoved, since: isSame && hasNone ? shared.since : now })
  }
}

interface View {
  readonly name: string
  readonly members: readonly string[]
}

interface Ownership {
  readonly owners: readonly string[]
  /** The owner if all members saw all healthy ones. */
  readonly rightful: string | undefined
  readonly now: number
}

const namesSeenBy = ({ ring }: SimMember): string[] =>
  [...ring!.table.values()].filter(isMember).map(({ name }) => name)
