// Pure. The open lines of one member (lines.ts), behind an interface that the kernel and the simulation both have. A pulse
// runs outside the step function, because it is most of the work of an idle speaker. Only the end of a line is an event.
import type { SwimEvent } from '../swim/event.ts'
import type { GossipRing, NodeEntry, WatchedMember } from '../swim/ring.ts'
import { PAUSE_MS } from '../swim/swim.ts'
import {
  ACK_DELAY_MS,
  acknowledgedWithinMs,
  beginLine,
  mayKeepLine,
  mayOpenLine,
  pulseMs,
} from './lines.ts'
import { noteSign, stallMs } from './signs-of-life.ts'

/** The knowledge of this machine's kernel about a connection. */
export interface LineReading {
  /** Neither side has ended it. */
  isOpen: boolean
  /** The other kernel has confirmed every byte. */
  isAcknowledged: boolean
  receivedBytes: number
  /** The age of the last received byte. */
  silentMs: number
}

export interface LineSocket {
  read(): Readonly<LineReading>
  write(byte: number): void
  lastByte(): number | undefined
  /** Tells the other side that no more bytes come, and still receives. */
  end(): void
  close(): void
}

interface Line {
  readonly watched: WatchedMember
  readonly socket: LineSocket
  receivedBytes: number
  wroteAt: number
  /** An ended line stays open for a moment. If the network only delays its last bytes, they are signs of life. */
  closesAt: number | undefined
}

/** Each byte says whether its sender answers for addresses. */
const BYTE = { idle: 0, owner: 1 }
const DIAL_EVERY_MS = 2_000
/** The part of `stallMs` after which a process without bytes gets the questions of the detector. */
const HUNG_PART = 0.6

export class LineTable {
  readonly #ring: GossipRing
  readonly #dispatch: (event: SwimEvent) => void
  readonly #dialedAt = new WeakMap<WatchedMember, number>()
  #lines: readonly Line[] = []

  constructor(ring: GossipRing, dispatch: (event: SwimEvent) => void) {
    this.#ring = ring
    this.#dispatch = dispatch
  }

  get isEmpty(): boolean {
    return this.#lines.length === 0
  }

  /** The neighbors to connect to now. Of two neighbors, the one with the lower name dials. */
  takeDials(now: number): NodeEntry[] {
    const ring = this.#ring
    const due: NodeEntry[] = []
    for (const watched of ring.detector?.watched ?? []) {
      if (watched.name < ring.name || !mayOpenLine(ring, watched, now)) continue
      if (now - (this.#dialedAt.get(watched) ?? -Infinity) < DIAL_EVERY_MS) continue
      this.#dialedAt.set(watched, now)
      due.push(ring.table.get(watched.name)!)
    }
    return due
  }

  /** Undefined if this member wants no line to that node now. */
  findWanted(node: string, now: number): WatchedMember | undefined {
    const watched = this.#ring.detector?.watched.find(({ name }) => name === node)
    return watched && mayOpenLine(this.#ring, watched, now) ? watched : undefined
  }

  add(watched: WatchedMember, socket: LineSocket, now: number): void {
    const { receivedBytes } = socket.read()
    const line = { watched, socket, receivedBytes, wroteAt: now, closesAt: undefined }
    this.#lines = [...this.#lines, line]
    beginLine(watched, now)
  }

  /** Call this each `pulseMs`. */
  pulse(now: number): void {
    for (const line of this.#lines) {
      if (line.closesAt === undefined) this.#check(line, now)
      else if (now >= line.closesAt) this.#close(line)
    }
  }

  /** Call this before each tick, which may judge a neighbor. */
  readEnded(now: number): void {
    for (const line of this.#lines) if (line.closesAt !== undefined) this.#read(line, now)
  }

  closeAll(): void {
    for (const line of this.#lines) this.#close(line)
  }

  #check(line: Line, now: number): void {
    const { timing, detector } = this.#ring
    const { isOpen, isAcknowledged, silentMs } = this.#read(line, now)
    const isHung = silentMs >= HUNG_PART * stallMs(timing)
    if (!isOpen || isHung || !mayKeepLine(this.#ring, line.watched)) {
      this.#end(line, undefined, now)
    } else if (isAcknowledged) {
      line.socket.write(detector!.heartbeatAt < Infinity ? BYTE.owner : BYTE.idle)
      line.wroteAt = now
    } else if (now - line.wroteAt >= acknowledgedWithinMs(timing)) {
      const byteDueAt = Math.max(line.wroteAt, now - silentMs + pulseMs(timing))
      this.#end(line, Math.min(byteDueAt, line.wroteAt + ACK_DELAY_MS), now)
    }
  }

  #read(line: Line, now: number): Readonly<LineReading> {
    const reading = line.socket.read()
    const heardAt = now - reading.silentMs
    const isNews = reading.receivedBytes !== line.receivedBytes && heardAt > line.watched.heardAt
    line.receivedBytes = reading.receivedBytes
    if (isNews) noteSign(line.watched, { timing: this.#ring.timing, lostMs: 0, now: heardAt })
    return reading
  }

  #end(line: Line, lostAt: number | undefined, now: number): void {
    const { timing } = this.#ring
    const { watched, socket, wroteAt } = line
    line.closesAt = now + stallMs(timing)
    // Without any byte, the pace of the last heartbeats tells.
    const byte = socket.lastByte()
    const isOwner = byte === undefined ? watched.paceMs < pulseMs(timing) : byte === BYTE.owner
    const isAfterPause = now - wroteAt > pulseMs(timing) + PAUSE_MS
    socket.end()
    this.#dispatch({ kind: 'lineEnd', node: watched.name, isOwner, lostAt, isAfterPause })
  }

  #close(line: Line): void {
    this.#lines = this.#lines.filter((other) => other !== line)
    line.socket.close()
  }
}
