// Pure. Decides which announcements leave unasked, and when: five rounds when an address is new on an
// interface, then a slow refresh, all within a packet budget. The queues change in place: with 10,000
// addresses on four interfaces, copying them for each step would be most of the work.

import type { AddressEntry, AddressTable, AnsweringLink } from '../table.ts'
import {
  ARP_REPLY,
  ARP_REQUEST,
  writeArpProbe,
  writeArpRank,
  writeArpSender,
  writeGratuitousArp,
} from '../wire/arp.ts'
import { readU32 } from '../wire/bytes.ts'
import { writeSolicitation, writeUnsolicitedAdvertisement } from '../wire/ndp.ts'
import {
  type AddressOnLink,
  type Announcement,
  type LanProbe,
  LinkQueue,
  type LinkQueueOptions,
  type Slice,
  type StackBudgets,
  stackBudgetsOf,
  URGENCIES,
} from './link-queue.ts'

export const REFRESH_EVERY_MS = 60_000
const PACKETS_PER_SECOND = 20_000
/** Frames in one step. Between two steps the responder answers requests. */
export const SLICE_FRAMES = 256

export interface GratuitousOptions {
  /** The owner changes the table first and then calls `put` or `remove`. */
  readonly table: AddressTable
  readonly mayAnnounce: LinkQueueOptions['mayAnnounce']
  /** Period of the refreshes; 0: no refreshes. */
  readonly refreshEveryMs?: number | undefined
  /** The limit of each card or bond, for all interfaces on it together. */
  readonly packetsPerSecond?: number | undefined
}

export interface GratuitousStep {
  readonly sends: readonly Announcement[]
  /** Each has one frame. Together with `sends` they have at most SLICE_FRAMES frames. */
  readonly probes: readonly LanProbe[]
  /** When the next step is due. At or before `now`: as soon as waiting requests are answered. */
  readonly nextAt: number
}

const stackOf = ({ index, stack = index }: AnsweringLink): number => stack

export class Gratuitous {
  readonly #table: AddressTable
  readonly #queueOptions: LinkQueueOptions
  readonly #packetsPerSecond: number
  /** By index of the interface. */
  readonly #queues = new Map<number, LinkQueue>()
  /**
   * The order in which the queues send each kind of frames. A queue that has sent goes to the end, so that a long
   * burst on one interface does not hold up the others.
   */
  readonly #turns = URGENCIES.map((urgency) => ({ urgency, line: new Set<LinkQueue>() }))

  constructor({
    table,
    mayAnnounce,
    refreshEveryMs = REFRESH_EVERY_MS,
    packetsPerSecond = PACKETS_PER_SECOND,
  }: GratuitousOptions) {
    this.#table = table
    this.#queueOptions = { refreshEveryMs, mayAnnounce }
    this.#packetsPerSecond = packetsPerSecond
  }

  /** Call it after each change, and when the last step says so. */
  step(now: number): GratuitousStep {
    const queues = [...this.#queues.values()]
    for (const { budgets } of queues) {
      budgets.frames.refill(now)
      budgets.refreshes.refill(now)
    }
    // A budget waits until it allows a whole announcement. Otherwise single frames would use it up for ever.
    const ready = new Set(queues.filter(({ budgets }) => budgets.frames.readyAt(now) <= now))
    const { sends, probes } = this.#takeSlice(ready, now)
    const nextAt = Math.min(...queues.map((queue) => queue.nextAt(now)))
    return { sends, probes, nextAt }
  }

  #takeSlice(ready: ReadonlySet<LinkQueue>, now: number): Slice {
    const slice: Slice = { sends: [], probes: [], room: SLICE_FRAMES }
    for (const { urgency, line } of this.#turns) {
      for (const queue of [...line]) {
        const { room } = slice
        if (ready.has(queue)) queue.take(urgency, slice, now)
        if (slice.room === room) continue
        line.delete(queue)
        line.add(queue)
      }
    }
    return slice
  }

  /** The entry is new or changed. An address is announced only on interfaces where it is new. */
  put(entry: AddressEntry): void {
    for (const queue of this.#queues.values()) queue.put(entry)
  }

  remove(text: string): void {
    for (const queue of this.#queues.values()) queue.remove(text)
  }

  /** Undefined for an interface that does not answer. */
  queueOf(index: number): LinkQueue | undefined {
    return this.#queues.get(index)
  }

  /** Another node may have claimed all addresses on all interfaces. */
  announceAll(): void {
    for (const queue of this.#queues.values()) queue.announceAll()
  }

  removeLink(index: number): void {
    for (const { line } of this.#turns) line.delete(this.#queues.get(index)!)
    this.#queues.delete(index)
  }

  putLink(link: AnsweringLink): void {
    const budgets = this.#budgetsOf(link)
    const queue = this.#queues.get(link.index) ?? new LinkQueue(link, budgets, this.#queueOptions)
    this.#queues.set(link.index, queue)
    for (const { line } of this.#turns) line.add(queue)
    // Neighbors still have the old hardware address, for example after a bond changed its port.
    if (queue.link.mac !== link.mac) queue.clear()
    queue.link = link
    queue.budgets = budgets
    for (const entry of this.#table.entries()) queue.put(entry)
  }

  #budgetsOf(link: AnsweringLink): StackBudgets {
    const sibling = this.#queues.values().find((queue) => stackOf(queue.link) === stackOf(link))
    return sibling?.budgets ?? stackBudgetsOf(this.#packetsPerSecond)
  }
}

/**
 * Writes the n-th of the `framesOf(entry)` frames of an announcement and returns its length; 0: nothing to
 * send.
 */
export function writeAnnouncement(
  bytes: Uint8Array,
  at: number,
  { entry, link }: AddressOnLink,
  nth: number,
): number {
  const { mac, linkLocal } = link
  const { bytes: target, rank } = entry
  if (entry.address.family === 4) {
    const operation = nth === 0 ? ARP_REQUEST : ARP_REPLY
    const length = writeGratuitousArp(bytes, at, { mac, address: readU32(target, 0), operation })
    if (rank) writeArpRank(bytes, at, rank)
    writeArpSender(bytes, at, link.index)
    return length
  }
  // The interface may have lost its link-local address since the entry was queued.
  if (linkLocal === undefined) return 0
  return writeUnsolicitedAdvertisement(bytes, at, { mac, target, rank })
}

/** Writes the frame of a probe and returns its length; 0: nothing to send. */
export function writeProbe(
  bytes: Uint8Array,
  at: number,
  { entry, link, to }: LanProbe,
  rank?: Uint8Array,
): number {
  const { mac, linkLocal } = link
  const { bytes: target } = entry
  if (entry.address.family === 4) {
    const length = writeArpProbe(bytes, at, { mac, address: readU32(target, 0), to })
    return rank ? writeArpRank(bytes, at, rank) : length
  }
  if (linkLocal === undefined) return 0
  return writeSolicitation(bytes, at, { mac, target, rank, to, from: linkLocal })
}
