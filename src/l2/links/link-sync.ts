// Pure. Keeps the table of links complete: applies what the kernel reports through rtnetlink, and decides when to
// ask it for all links and addresses, because reports may be lost and lists may be torn. link-watch.ts owns the
// socket and the clock.

import { decodeRoute, encodeDump, type RouteDump, type RouteMessage } from '../wire/rtnetlink.ts'
import type { LinkTable } from './links.ts'

/** On a machine whose interfaces change all the time no dump is complete, so the last one has to do. */
const TRIES_MAX = 3

export type LinkSyncEvent =
  | { readonly kind: 'datagram'; readonly bytes: Uint8Array }
  /** The kernel had no room for a report. */
  | { readonly kind: 'lost' }
  /** No datagram is waiting. */
  | { readonly kind: 'empty' }
  /** Ask for everything, in case a loss went unnoticed. */
  | { readonly kind: 'check' }

export class LinkSync {
  readonly #table: LinkTable
  #dump: { what: RouteDump; sequence: number; tries: number; isInterrupted: boolean } | undefined
  #sequence = 0
  /** The kernel works on one dump at a time, so a request during a dump waits for its end. */
  #isDumpRequested = false
  #isLossy = false
  #isChanged = false

  constructor(table: LinkTable) {
    this.#table = table
  }

  /** Returns a request that must be sent to the kernel now, if there is one. */
  step(event: LinkSyncEvent): Uint8Array | undefined {
    switch (event.kind) {
      case 'datagram': {
        const requests = decodeRoute(event.bytes).map((message) => this.#handle(message))
        return requests.find((request) => request !== undefined)
      }
      case 'lost':
        this.#isLossy = true
        return undefined
      case 'empty':
        // After a loss the kernel drops every report until the queue is empty. An earlier dump would miss them.
        if (!this.#isLossy) return undefined
        this.#isLossy = false
        return this.#dumpAll()
      case 'check':
        return this.#dumpAll()
    }
  }

  /** True once after each complete dump, and after changes outside of a dump. */
  takeChange(): boolean {
    // In the middle of a dump, half of the interfaces would seem to be gone or to have no address.
    if (!this.#isChanged || this.#dump) return false
    this.#isChanged = false
    return true
  }

  #handle(message: RouteMessage): Uint8Array | undefined {
    switch (message.kind) {
      case 'interrupted':
        if (message.sequence === this.#dump?.sequence) this.#dump.isInterrupted = true
        return undefined
      case 'done':
        return message.sequence === this.#dump?.sequence ? this.#endDump() : undefined
      case 'error':
        throw new Error(`the kernel does not list its interfaces: errno ${message.errno}`)
      default:
        this.#isChanged = true
        this.#table.apply(message)
        return undefined
    }
  }

  /** Asks for the links and then for the addresses. */
  #dumpAll(): Uint8Array | undefined {
    if (!this.#dump) return this.#beginDump('links')
    this.#isDumpRequested = true
    return undefined
  }

  #beginDump(what: RouteDump, tries = 1): Uint8Array {
    this.#sequence += 1
    this.#dump = { what, sequence: this.#sequence, tries, isInterrupted: false }
    this.#table.beginDump(what)
    return encodeDump(what, this.#sequence)
  }

  #endDump(): Uint8Array | undefined {
    const { what, tries, isInterrupted } = this.#dump!
    this.#dump = undefined
    if (isInterrupted && tries < TRIES_MAX) return this.#beginDump(what, tries + 1)
    // An interrupted dump may have left out links that exist, so nothing is removed after it.
    if (!isInterrupted) this.#table.endDump()
    if (what === 'links') return this.#beginDump('addresses')
    this.#isChanged = true
    if (!this.#isDumpRequested) return undefined
    this.#isDumpRequested = false
    return this.#beginDump('links')
  }
}
