// Sends the announcements and messages that gratuitous.ts decides on, and wakes up when the next ones are due.
// Between two slices of a burst the event loop gets a turn, so that requests are answered meanwhile.

import { type FrameSender, UNCOUNTED } from '../kernel/packet-socket.ts'
import {
  Gratuitous,
  type GratuitousEvent,
  type GratuitousOptions,
  writeAnnouncement,
  writeMessage,
} from './gratuitous.ts'
import type { AddressOnLink, Announcement, Message } from './link-queue.ts'

export interface AnnouncerSenders {
  readonly arp: FrameSender
  readonly ndp: FrameSender
}

export class Announcer implements Disposable {
  readonly #gratuitous: Gratuitous
  readonly #senders: AnnouncerSenders
  #immediate: NodeJS.Immediate | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(options: GratuitousOptions, senders: AnnouncerSenders) {
    this.#gratuitous = new Gratuitous(options)
    this.#senders = senders
  }

  handle(event: GratuitousEvent): void {
    const now = performance.now()
    const { sends, messages, nextAt } = this.#gratuitous.step(event, now)
    for (const message of messages) this.#sendMessage(message)
    for (const send of sends) this.#sendAnnouncement(send)
    this.#senders.arp.flush()
    this.#senders.ndp.flush()
    this.#wakeAfter(nextAt - now)
  }

  [Symbol.dispose](): void {
    clearImmediate(this.#immediate)
    clearTimeout(this.#timer)
  }

  #sendMessage(message: Message): void {
    const sender = this.#senderOf(message)
    const length = writeMessage(sender.bytes, sender.at, message)
    if (length > 0) sender.push(message.link.index, length, UNCOUNTED)
  }

  #sendAnnouncement(send: Announcement): void {
    const { entry, link, frames } = send
    const sender = this.#senderOf(send)
    for (let nth = 0; nth < frames; nth++) {
      const length = writeAnnouncement(sender.bytes, sender.at, send, nth)
      if (length > 0) sender.push(link.index, length, entry.slot)
    }
  }

  #senderOf({ entry }: AddressOnLink): FrameSender {
    return entry.address.family === 4 ? this.#senders.arp : this.#senders.ndp
  }

  #wakeAfter(delayMs: number): void {
    this[Symbol.dispose]()
    const tick = () => this.handle({ kind: 'tick' })
    if (delayMs <= 0) this.#immediate = setImmediate(tick)
    else if (Number.isFinite(delayMs)) this.#timer = setTimeout(tick, delayMs)
  }
}
