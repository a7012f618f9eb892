// Receives the kernel's reports about links and addresses through an rtnetlink socket, and asks for all of them
// every 30 seconds in case a loss went unnoticed. link-sync.ts decides what follows.
import {
  closeSocket,
  isSystemError,
  memoryOf,
  memoryWith,
  receiveBytes,
  sendBytes,
  watchSocket,
} from '../kernel/libc.ts'
import { openRouteSocket } from '../kernel/socket.ts'
import { LinkSync, type LinkSyncEvent } from './link-sync.ts'
import type { LinkTable } from './links.ts'

const CHECK_EVERY_MS = 30_000
/** A message of a dump fills at most half of this. */
const RECEIVE_BYTES = 64 * 1024

export class LinkWatch implements Disposable {
  readonly #sync: LinkSync
  readonly #onChange: () => void
  readonly #fd = openRouteSocket()
  readonly #buffer = memoryOf(RECEIVE_BYTES)
  readonly #watch: Disposable
  readonly #timer: NodeJS.Timeout

  /** Calls `onChange` after each complete dump, and after changes outside of a dump. */
  constructor(table: LinkTable, onChange: () => void) {
    this.#sync = new LinkSync(table)
    this.#onChange = onChange
    this.#watch = watchSocket(this.#fd, () => this.#receive())
    this.#timer = setInterval(() => this.#step({ kind: 'check' }), CHECK_EVERY_MS)
    this.#step({ kind: 'check' })
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    this.#watch[Symbol.dispose]()
    closeSocket(this.#fd)
  }

  #receive(): void {
    for (;;) {
      const event = this.#receiveOne()
      this.#step(event)
      if (event.kind === 'empty') break
    }
    if (this.#sync.takeChange()) this.#onChange()
  }

  #receiveOne(): LinkSyncEvent {
    try {
      const length = receiveBytes(this.#fd, this.#buffer)
      if (length === undefined) return { kind: 'empty' }
      return { kind: 'datagram', bytes: this.#buffer.bytes.subarray(0, length) }
    } catch (error) {
      if (!isSystemError(error, 'ENOBUFS')) throw error
      return { kind: 'lost' }
    }
  }

  #step(event: LinkSyncEvent): void {
    const request = this.#sync.step(event)
    if (request) sendBytes(this.#fd, memoryWith(request))
  }
}
