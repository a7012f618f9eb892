// Pure. The state of each address on each interface, and what a change of the state does. claims.ts changes it when a
// frame arrives, timers.ts when time passes. The table changes in place, because a flood of claims must cost as little
// as a flood of requests.
//
//   state       answers  announces   comes from
//   probing     no       no          a new address, or an address of a dead node
//   owner       yes      yes         probes without an answer, or an address that a living node gave up
//   defending   yes      no refresh  a claim of a machine to which this node does not yield
//   challenged  yes      no          a claim of a speaker with a better rank
//   yielded     no       no          an answer to a probe while probing or challenged
//
// Nearly every address is in the state `owner`, so that state has no row.

import type { GratuitousEvent } from '../announce/gratuitous.ts'
import type { AddressOnLink, Message } from '../announce/link-queue.ts'
import type { Silence } from '../silence.ts'
import { type AddressEntry, type AnsweringLink, canAnswerOn } from '../table.ts'
import type { Mac } from '../wire/bytes.ts'
import type { Claimant } from './claimant.ts'
import type { CrossCheck } from './cross-check.ts'
import { ProbedMachines } from './probed-machines.ts'

/** Bounds the memory on a LAN where an attacker claims every address. */
export const CONTESTED_MAX = 256
const YIELD_REPORTS_MAX = 256

export type DisputeState = 'probing' | 'owner' | 'defending' | 'challenged' | 'yielded'

export interface RankedMachine {
  readonly mac: Mac
  /** Undefined: the machine is no speaker, or a speaker without ranks. */
  readonly rank: Uint8Array | undefined
}

/** One address on one interface. A time of `Infinity` means that nothing is due. */
export interface Dispute {
  entry: AddressEntry
  link: AnsweringLink
  state: DisputeState
  since: number
  /** The best machine that may keep the address instead of this node. */
  rival: RankedMachine | undefined
  probeAt: number
  /** A cross-check counts the answers until this time, so the dispute sends nothing that could get one. */
  pausedUntil: number
  /** Probes since the last answer. */
  unanswered: number
  /** The report that this node has yielded. */
  reported: MachineConflict | undefined
  /** The machines against which this node keeps the address. Undefined while there are none. */
  claimants: Map<Mac, Claimant> | undefined
  /** The latest claim that neighbors heard, too. */
  claimedAt: number
  defendAt: number
  defendedAt: number
}

export interface MachineConflict extends AddressOnLink {
  readonly mac: Mac
  readonly isSpeaker: boolean
  /** This node has yielded. */
  readonly isSilent: boolean
  /** If this node has yielded: the interfaces on which it still answers, sorted. */
  readonly answersOn?: readonly string[]
}

export type DisputeEffect =
  | Extract<
      GratuitousEvent,
      { kind: 'defend' | 'contested' | 'hold' | 'announce' | 'checking' | 'checked' }
    >
  | Message
  /** Another speaker claims an address of this node, so the gossip may have lost it. */
  | { readonly kind: 'split' }
  /** Report a conflict, or report it again. `claims` is the number of claims since the last report. */
  | ({ readonly kind: 'conflict'; readonly claims: number } & MachineConflict)
  | ({ readonly kind: 'conflict-over' } & MachineConflict)

export interface DisputeTableOptions {
  /** The table keeps it up to date, and the answerer reads it. */
  readonly silence: Silence
  /** True for a machine that answers for addresses that it does not have (gateways.ts). */
  readonly isProxy?: ((mac: Mac, entry: AddressEntry) => boolean) | undefined
  /** As in `L2Options`. */
  readonly skipsProbe?: boolean | undefined
}

export class DisputeTable {
  readonly options: DisputeTableOptions
  readonly links = new Map<number, AnsweringLink>()
  /** Addresses that each interface must probe before it answers, until one interface has found them free. */
  readonly unprobed = new Map<string, AddressEntry>()
  readonly machines = new ProbedMachines()
  /** By interface, address and machine. */
  readonly checks = new Map<string, CrossCheck>()
  /** From this time on a claim cannot come from a node that was cut off. */
  calmAt = Number.POSITIVE_INFINITY
  /** Until this time other nodes may claim what they took over from this one. */
  givenBackAt = Number.NEGATIVE_INFINITY
  /** The effects of the present step. */
  effects: DisputeEffect[] = []
  nextAt = Number.POSITIVE_INFINITY
  /** The row with the latest probe is the last one, so that each row gets its turn. */
  readonly #rows = new Map<string, Dispute>()
  /** The rows with claimants. The row with the latest claim is the last one. */
  readonly #contested = new Set<Dispute>()
  #yieldReports = 0

  constructor(options: DisputeTableOptions) {
    this.options = options
  }

  rows = (): Dispute[] => [...this.#rows.values()]
  find = (address: string, index: number) => this.#rows.get(keyOf(address, index))

  /** The number of rows that only wait for probes. */
  get uncontested(): number {
    return this.#rows.size - this.#contested.size
  }

  /** Returns the row. A new one is in the state `owner`, and the caller must change that. */
  open({ entry, link }: AddressOnLink, now: number): Dispute {
    const key = keyOf(entry.address.text, link.index)
    const dispute: Dispute = this.#rows.get(key) ?? {
      entry,
      link,
      state: 'owner',
      since: now,
      rival: undefined,
      probeAt: Number.POSITIVE_INFINITY,
      pausedUntil: Number.NEGATIVE_INFINITY,
      unanswered: 0,
      reported: undefined,
      claimants: undefined,
      claimedAt: Number.NEGATIVE_INFINITY,
      defendAt: Number.POSITIVE_INFINITY,
      defendedAt: Number.NEGATIVE_INFINITY,
    }
    this.#rows.set(key, dispute)
    return dispute
  }

  enter(dispute: Dispute, state: 'probing' | 'challenged' | 'yielded', now: number): void {
    const { address, index } = addressAndIndexOf(dispute)
    if (state === 'challenged') this.effects.push({ kind: 'hold', address, index })
    else this.options.silence.add(address, index)
    // A node that does not answer has no conflict with other claimants.
    if (state === 'yielded') this.#endConflicts(dispute)
    dispute.state = state
    dispute.since = now
  }

  /** Enters `defending` unless the row is `challenged`, and returns the claimants. */
  contest(dispute: Dispute): Map<Mac, Claimant> {
    if (dispute.state === 'owner') dispute.state = 'defending'
    this.#contested.delete(dispute)
    this.#contested.add(dispute)
    if (dispute.claimants) return dispute.claimants
    this.effects.push({ kind: 'contested', ...addressAndIndexOf(dispute), isContested: true })
    if (this.#contested.size > CONTESTED_MAX) this.uncontest(this.#contested.values().next().value!)
    dispute.claimants = new Map()
    return dispute.claimants
  }

  /** Forgets the claimants without a report. `defending` becomes `owner`. */
  uncontest(dispute: Dispute): void {
    if (!this.#contested.delete(dispute)) return
    dispute.claimants = undefined
    dispute.defendAt = Number.POSITIVE_INFINITY
    this.effects.push({ kind: 'contested', ...addressAndIndexOf(dispute), isContested: false })
    if (dispute.state === 'defending') this.#delete(dispute)
  }

  /** No rival has the address, so this node answers and announces it. */
  take(dispute: Dispute): void {
    if (dispute.claimants) {
      dispute.state = 'defending'
      dispute.rival = undefined
      dispute.probeAt = Number.POSITIVE_INFINITY
      dispute.unanswered = 0
    } else this.close(dispute)
    this.unprobed.delete(dispute.entry.address.text)
    this.effects.push({ kind: 'announce', ...addressAndIndexOf(dispute) })
  }

  /** Deletes the row, and reports the end of its conflicts. */
  close(dispute: Dispute): void {
    this.#endConflicts(dispute)
    this.#delete(dispute)
    if (!dispute.reported) return
    this.#yieldReports -= 1
    this.effects.push({ kind: 'conflict-over', ...dispute.reported })
  }

  /** Reports once, and again when this node answers on other interfaces. */
  reportYield(dispute: Dispute, { mac, rank }: RankedMachine): void {
    const { entry, reported } = dispute
    if (!reported && this.#yieldReports >= YIELD_REPORTS_MAX) return
    const answersOn = [...this.links.values()]
      .filter((link) => canAnswerOn(entry, link) && !this.options.silence.covers(entry, link))
      .map(({ name }) => name)
      .sort()
    if (reported?.answersOn?.join() === answersOn.join()) return
    if (!reported) this.#yieldReports += 1
    const conflict = reported ?? conflictOf(dispute, { mac, isSpeaker: rank !== undefined })
    dispute.reported = { ...conflict, answersOn }
    this.effects.push({ kind: 'conflict', claims: reported ? 0 : 1, ...dispute.reported })
  }

  reportClaimant(dispute: Dispute, claimant: Claimant, now: number): void {
    const claims = claimant.noteReport(now)
    this.effects.push({ kind: 'conflict', claims, ...conflictOf(dispute, claimant) })
  }

  forgetClaimant(dispute: Dispute, claimant: Claimant): void {
    if (claimant.isReported) {
      this.effects.push({ kind: 'conflict-over', ...conflictOf(dispute, claimant) })
    }
    dispute.claimants?.delete(claimant.mac)
    if (dispute.claimants?.size === 0) this.uncontest(dispute)
  }

  moveToEnd(dispute: Dispute): void {
    const key = keyOf(dispute.entry.address.text, dispute.link.index)
    this.#rows.delete(key)
    this.#rows.set(key, dispute)
  }

  /** Call this after each change of a cross-check. */
  waitFor({ subject, hasAddress, dueAt }: CrossCheck): void {
    const dispute = this.find(subject.entry.address.text, subject.link.index)
    if (dispute && hasAddress === undefined)
      dispute.pausedUntil = Math.max(dispute.pausedUntil, dueAt)
    this.wakeAt(dueAt)
  }

  wakeAt(at: number): void {
    this.nextAt = Math.min(this.nextAt, at)
  }

  #endConflicts(dispute: Dispute): void {
    for (const claimant of dispute.claimants?.values() ?? []) this.forgetClaimant(dispute, claimant)
  }

  #delete(dispute: Dispute): void {
    const { address, index } = addressAndIndexOf(dispute)
    this.#rows.delete(keyOf(address, index))
    this.options.silence.delete(address, index)
    if (this.uncontested === 0) this.machines.forgetProbes()
  }
}

const keyOf = (address: string, index: number): string => `${index} ${address}`

export const addressAndIndexOf = ({ entry, link }: AddressOnLink) => ({
  address: entry.address.text,
  index: link.index,
})

const conflictOf = (
  { entry, link, state }: Dispute,
  { mac, isSpeaker }: Pick<Claimant, 'mac' | 'isSpeaker'>,
): MachineConflict => ({ entry, link, mac, isSpeaker, isSilent: state === 'yielded' })

/** True while this node probes the address of a node that the gossip has declared dead. */
export const isTakeover = ({ state, entry }: Dispute): boolean =>
  state === 'probing' && (entry.lastOwner === 'dead' || entry.lastOwner === 'lost')
