// Opens the lines of a running member (detector/lines.ts), and gives them their pulse. A member that cannot have lines
// goes on with heartbeats. One that watches nobody never loads koffi.
import type { Socket } from 'node:net'
import { steadyNow as now, repeatEvery } from '../tasks/repeat.ts'
import { LineTable } from './detector/line-table.ts'
import { pulseMs } from './detector/lines.ts'
import type { GossipLog } from './gossip-log.ts'
import type { OutgoingStreams } from './outgoing-streams.ts'
import type { SwimEvent } from './swim/event.ts'
import { type GossipRing, ownSource } from './swim/ring.ts'
import { sameBytes, wireAddress } from './wire/endpoint.ts'
import { LINE_SEQ_NO, type Ping } from './wire/message.ts'

export interface LineKeeperOptions {
  readonly ring: GossipRing
  readonly streams: OutgoingStreams
  readonly log: GossipLog
  readonly dispatch: (event: SwimEvent) => void
}

export class LineKeeper implements Disposable {
  readonly #options: LineKeeperOptions
  readonly #table: LineTable
  #loading: Promise<void> | undefined
  #kernel: typeof import('./line-socket.ts') | undefined
  #pulses: Disposable | undefined
  #isClosed = false

  constructor(options: LineKeeperOptions) {
    this.#options = options
    this.#table = new LineTable(options.ring, options.dispatch)
  }

  /** Call this before each tick. */
  review(): void {
    const { ring, streams } = this.#options
    if (!ring.detector?.watched.length || process.platform !== 'linux') return
    this.#loading ??= this.#load()
    if (!this.#kernel) return
    const at = now()
    this.#table.readEnded(at)
    for (const { name: node, addr, port } of this.#table.takeDials(at)) {
      const ping: Ping = { kind: 'ping', node, seqNo: LINE_SEQ_NO, ...ownSource(ring) }
      streams.openLine({ addr, port }, ping, (socket) => this.#keep(node, socket))
    }
  }

  /** See `onLine` in acceptor.ts. Another machine may replay a sealed ping, but not from the address of the neighbor. */
  accept({ sourceNode: node = '' }: Ping, from: string): ((socket: Socket) => void) | undefined {
    if (!this.#kernel || !this.#table.findWanted(node, now())) return undefined
    const { addr } = this.#options.ring.table.get(node)!
    if (!sameBytes(addr, wireAddress(from) ?? null)) return undefined
    return (socket) => this.#keep(node, socket)
  }

  [Symbol.dispose](): void {
    this.#isClosed = true
    this.#pulses?.[Symbol.dispose]()
    this.#table.closeAll()
  }

  async #load(): Promise<void> {
    try {
      this.#kernel = await import('./line-socket.ts')
    } catch (error) {
      this.#options.log.trouble('noLine', now(), error as Error)
    }
  }

  #keep(node: string, socket: Socket): void {
    const watched = this.#table.findWanted(node, now())
    if (!watched || this.#isClosed) return
    try {
      const line = this.#kernel!.takeLineSocket(socket)
      if (line) this.#table.add(watched, line, now())
    } catch (error) {
      this.#options.log.trouble('noLine', now(), error as Error)
    }
    this.#pulses ??= repeatEvery(pulseMs(this.#options.ring.timing), () => this.#pulse())
  }

  #pulse(): void {
    this.#table.pulse(now())
    if (!this.#table.isEmpty) return
    this.#pulses?.[Symbol.dispose]()
    this.#pulses = undefined
  }
}
