// Pure. Decides which announcements leave unasked, and when: five rounds when an address is new on an
// interface, then a slow refresh, all within a packet budget. The queues change in place: with 10,000
// addresses on four interfaces, copying them for each step would be most of the work.

import type { Silence } from '../silence.ts'
import { type AddressEntry, type AddressTable, type AnsweringLink, canAnswerOn } from '../table.ts'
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
  LinkQueue,
  type Message,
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
  /** The owner changes the table first and then sends the event. */
  readonly table: AddressTable
  /** An address that this node does not answer for is not announced, either. */
  readonly silence?: Silence | undefined
  /** Period of the refreshes; 0: no refreshes. */
  readonly refreshEveryMs?: number | undefined
  /** The limit of each card or bond, for all interfaces on it together. */
  readonly packetsPerSecond?: number | undefined
}

export type GratuitousEvent =
  /** Entries are new or changed. An address is announced only on interfaces where it is new. */
  | { readonly kind: 'put'; readonly entries: Iterable<AddressEntry> }
  | { readonly kind: 'removed'; readonly addresses: Iterable<string> }
  /** An interface appeared or changed. */
  | { readonly kind: 'link'; readonly link: AnsweringLink }
  | { readonly kind: 'link-gone'; readonly index: number }
  /** Frames to the interface take another way, which the LAN learns from its next frames. */
  | { readonly kind: 'link-moved'; readonly index: number }
  /** Another machine claims the address on this interface (claims.ts). */
  | { readonly kind: 'defend'; readonly address: string; readonly index: number }
  /** Another machine claims the address on this interface, so it is not refreshed until the claims end. */
  | {
      readonly kind: 'contested'
      readonly address: string
      readonly index: number
      readonly isContested: boolean
    }
  /** Another machine may have the address on this interface, so it is not announced until `announce`. */
  | { readonly kind: 'hold' | 'announce'; readonly address: string; readonly index: number }
  /** A cross-check counts the answers for the address on this interface, so no round has a probe until `checked`. */
  | { readonly kind: 'checking' | 'checked'; readonly address: string; readonly index: number }
  | Message
  /** Another node may have claimed all addresses on all interfaces. */
  | { readonly kind: 'announce-all' }
  | { readonly kind: 'tick' }

export interface GratuitousStep {
  readonly sends: readonly Announcement[]
  /** Each has one frame. Together with `sends` they have at most SLICE_FRAMES frames. */
  readonly messages: readonly Message[]
  /** When the next tick is due. At or before `now`: as soon as waiting requests are answered. */
  readonly nextAt: number
}

const NOTHING = { sends: [], messages: [] }

const stackOf = ({ index, stack = index }: AnsweringLink): number => stack

export class Gratuitous {
  readonly #table: AddressTable
  readonly #silence: Silence | undefined
  readonly #refreshEveryMs: number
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
    silence,
    refreshEveryMs = REFRESH_EVERY_MS,
    packetsPerSecond = PACKETS_PER_SECOND,
  }: GratuitousOptions) {
    this.#table = table
    this.#silence = silence
    this.#refreshEveryMs = refreshEveryMs
    this.#packetsPerSecond = packetsPerSecond
  }

  step(event: GratuitousEvent, now: number): GratuitousStep {
    this.#handle(event)
    const queues = [...this.#queues.values()]
    for (const { budgets } of queues) {
      budgets.frames.refill(now)
      budgets.refreshes.refill(now)
    }
    // A budget waits until it allows a whole announcement. Otherwise single frames would use it up for ever.
    const ready = new Set(queues.filter(({ budgets }) => budgets.frames.readyAt(now) <= now))
    const { sends, messages } = this.#takeSlice(ready, now)
    const nextAt = Math.min(...queues.map((queue) => queue.nextAt(now)))
    // Afterwards all addresses are announced again.
    return this.#silence?.isTotal ? { ...NOTHING, nextAt } : { sends, messages, nextAt }
  }

  #takeSlice(ready: ReadonlySet<LinkQueue>, now: number): Slice {
    const slice: Slice = { sends: [], messages: [], room: SLICE_FRAMES }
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

  #handle(event: GratuitousEvent): void {
    switch (event.kind) {
      case 'put':
        for (const entry of event.entries) {
          for (const queue of this.#queues.values()) this.#putOrRemove(queue, entry)
        }
        return
      case 'removed':
        for (const address of event.addresses) {
          for (const queue of this.#queues.values()) queue.remove(address)
        }
        return
      case 'link':
        this.#putLink(event.link)
        return
      case 'link-gone':
        for (const { line } of this.#turns) line.delete(this.#queues.get(event.index)!)
        this.#queues.delete(event.index)
        return
      case 'link-moved':
        this.#queues.get(event.index)?.announceAll()
        return
      case 'defend':
        this.#queues.get(event.index)?.announceOnce(event.address)
        return
      case 'contested':
        this.#queues.get(event.index)?.setContested(event.address, event.isContested)
        return
      case 'hold':
        this.#queues.get(event.index)?.hold(event.address)
        return
      case 'announce':
        this.#queues.get(event.index)?.announce(event.address)
        return
      case 'checking':
      case 'checked':
        this.#queues.get(event.index)?.setChecking(event.address, event.kind === 'checking')
        return
      case 'probe':
      case 'claim':
        this.#queues.get(event.link.index)?.addMessage(event)
        return
      case 'announce-all':
        for (const queue of this.#queues.values()) queue.announceAll()
        return
      case 'tick':
        return
    }
  }

  #putLink(link: AnsweringLink): void {
    const budgets = this.#budgetsOf(link)
    const queue = this.#queues.get(link.index) ?? new LinkQueue(link, budgets, this.#refreshEveryMs)
    this.#queues.set(link.index, queue)
    for (const { line } of this.#turns) line.add(queue)
    // Neighbors still have the old hardware address, for example after a bond changed its port.
    if (queue.link.mac !== link.mac) queue.clear()
    queue.link = link
    queue.budgets = budgets
    for (const entry of this.#table.entries()) this.#putOrRemove(queue, entry)
  }

  #budgetsOf(link: AnsweringLink): StackBudgets {
    const sibling = this.#queues.values().find((queue) => stackOf(queue.link) === stackOf(link))
    return sibling?.budgets ?? stackBudgetsOf(this.#packetsPerSecond)
  }

  #putOrRemove(queue: LinkQueue, entry: AddressEntry): void {
    if (!canAnswerOn(entry, queue.link)) queue.remove(entry.address.text)
    else queue.put(entry, this.#silence?.covers(entry, queue.link))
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

/** Writes the frame of a message and returns its length; 0: nothing to send. */
export function writeMessage(bytes: Uint8Array, at: number, message: Message): number {
  const { entry, link, kind, to } = message
  const { mac, linkLocal } = link
  const { bytes: target, rank } = entry
  if (entry.address.family === 4) {
    const address = readU32(target, 0)
    const length =
      kind === 'probe'
        ? writeArpProbe(bytes, at, { mac, address, to })
        : writeGratuitousArp(bytes, at, { mac, address, operation: ARP_REPLY, to })
    if (rank) writeArpRank(bytes, at, rank)
    return length
  }
  if (linkLocal === undefined) return 0
  return kind === 'probe'
    ? writeSolicitation(bytes, at, { mac, target, rank, to, from: linkLocal })
    : writeUnsolicitedAdvertisement(bytes, at, { mac, target, rank, to })
}
