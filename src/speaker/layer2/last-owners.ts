// Pure. Finds who answered for an address before this node, so that a takeover needs no probe. An elected node may have been
// silent, because another machine had the address. So each speaker tells the others these addresses as short marks.
import { hash } from 'node:crypto'
import { listChange } from '../../config/incremental/sorted-lists.ts'
import { CAME_LATER_MS, type L2Address, type L2Conflict, type LastOwner } from '../../l2/layer2.ts'
import { bySlot, type Layer2Announcement } from '../../reconciler/speaker/announcements.ts'
import type { Layer2Decisions } from '../../reconciler/speaker/election/plan-layer2.ts'
import type { MemberKnowledge } from './ring-metadata.ts'

/** By then an owner has probed a new address, and has told the result. */
const PROBED_AFTER_MS = 1_500
/** Shorter than the life of a mark, so that a taken address never counts as vacant. */
const VACANT_MS = 120_000
/** Metadata has room for so many marks. With more, a speaker says `ANY`, and every takeover gets a probe. */
const MARKS_MAX = 16
const ANY = '*'

const markOf = (address: string): string => hash('sha256', address, 'base64url').slice(0, 4)

export class LastOwners {
  /** The Services at the last election that this node took part in. A draft has a rival for the owner. */
  #before: readonly Layer2Announcement[] | undefined
  #others: MemberKnowledge = new Map()
  /** Address → when its first owner has probed it. */
  readonly #young = new Map<string, number>()
  /** Address without an owner, as between two Pods → until when it remains this cluster's. */
  readonly #vacant = new Map<string, number>()
  /** From this time on, the cluster has probed the addresses that this node found at its start. */
  #probedAt = Infinity
  /** Mark → until when this node tells it. */
  readonly #taken = new Map<string, number>()

  /** Returns `taken` for this node's metadata. It also tells the marks of departed members, which need them after a restart. */
  update(
    others: MemberKnowledge,
    conflicts: readonly L2Conflict[],
    now: number,
  ): string[] | undefined {
    const departed = [...this.#others].flatMap(([name, { taken = [] }]) =>
      others.has(name) ? [] : taken,
    )
    const own = conflicts.filter(({ isSilent, isSpeaker }) => isSilent && !isSpeaker)
    for (const mark of [...departed, ...own.map(({ address }) => markOf(address))])
      this.#taken.set(mark, now + CAME_LATER_MS)
    for (const times of [this.#taken, this.#young, this.#vacant]) {
      for (const [key, until] of times) if (now >= until) times.delete(key)
    }
    this.#others = others
    if (now < this.#probedAt) return undefined
    return this.#taken.size > MARKS_MAX ? [ANY] : [...this.#taken.keys()].sort()
  }

  /** Says of each address of the plan who answered for it until now. `lifeOf` says `none` if only a probe can tell. */
  of(
    { l2, services }: Layer2Decisions,
    lifeOf: (node: string) => LastOwner,
    now: number,
  ): L2Address[] {
    const marks = new Set([
      ...this.#taken.keys(),
      ...this.#others.values().flatMap(({ taken = [] }) => taken),
    ])
    const owners = new Map<string, LastOwner>()
    for (const { addresses, owner, because } of takeoversIn(this.#before ?? services, services)) {
      // With `noInterface`, the node itself was elected.
      if (because === 'noInterface' || now < this.#probedAt) continue
      for (const { text } of addresses) owners.set(text, lifeOf(owner))
    }
    const usual = !this.#before && this.#hasRingProbed() ? 'living' : 'none'
    const lastOwnerOf = (text: string): LastOwner => {
      if (marks.size > 0 && marks.has(markOf(text))) return 'stranger'
      if (marks.has(ANY) || this.#young.has(text)) return 'none'
      return owners.get(text) ?? (this.#vacant.has(text) ? 'dead' : usual)
    }
    return (l2?.addresses ?? []).map((own) => ({
      ...own,
      lastOwner: lastOwnerOf(own.address.text),
    }))
  }

  /** Call it when this node has taken part in an election. */
  noteElection({ services }: Layer2Decisions, now: number): void {
    if (!this.#before) this.#probedAt = this.#hasRingProbed() ? now : now + PROBED_AFTER_MS
    const { gone, fresh } = listChange(this.#before ?? services, services)
    const [had, have] = [ownedIn(gone), ownedIn(fresh)]
    for (const text of have.difference(had)) {
      if (!this.#vacant.delete(text)) this.#young.set(text, now + PROBED_AFTER_MS)
    }
    for (const text of fresh.flatMap(({ addresses }) => addresses)) {
      const wasProbed = had.has(text) && !this.#young.has(text) && now >= this.#probedAt
      if (wasProbed && !have.has(text)) this.#vacant.set(text, now + VACANT_MS)
    }
    this.#before = services
  }

  #hasRingProbed(): boolean {
    return this.#others.values().some(({ taken, isMetallb }) => taken || isMetallb)
  }
}

const ownedIn = (rows: readonly Layer2Announcement[]): Set<string> =>
  new Set(rows.flatMap(({ addresses, l2 }) => (l2?.announce || l2?.owner ? addresses : [])))

/** The slots that this node answers for now and did not before, with their last owner and this node's last reason. */
export function takeoversIn(
  before: readonly Layer2Announcement[],
  now: readonly Layer2Announcement[],
) {
  const { gone, fresh } = listChange(before, now)
  const last = Map.groupBy(gone.flatMap(bySlot), ({ key }) => key)
  return fresh.flatMap(bySlot).flatMap(({ key, addresses, l2 }) => {
    const slots = last.get(key) ?? []
    const was = slots.find((slot) => slot.addresses.some((text) => addresses.includes(text)))?.l2
    if (!l2?.announce || !was || was.announce || was.owner === undefined) return []
    return [{ key, addresses: l2.addresses, owner: was.owner, because: was.because }]
  })
}
