// Receives frames in batches and sends every answer to a batch with one system call. answer.ts decides what
// to answer. Gratuitous announcements leave through the same socket.
import type { FrameAnswer, ReplyPlace } from '../answer.ts'
import type { FrameCounters } from '../counters.ts'
import { dropTag, type Frame, frameOf, OUTCOME } from '../wire/frame.ts'
import type { BpfInstruction } from '../wire/packet-filter.ts'
import {
  closeSocket,
  isSystemError,
  memoryOf,
  type NativeMemory,
  receiveMessages,
  sendMessages,
  watchSocket,
} from './libc.ts'
import { attachFilter, openPacketSocket, type PacketSocketOptions } from './socket.ts'

/**
 * During a flood the event loop gets a turn after this many batches, so that orders and announcements go on.
 */
const BATCHES_PER_TURN = 16

export interface PacketSocketWork {
  readonly counters: FrameCounters
  readonly answer: (frame: Frame, reply: ReplyPlace) => FrameAnswer
  /**
   * Another machine claims an address, or another speaker asks for one. `index` is that of the interface.
   */
  readonly onClaim: (answer: FrameAnswer, index: number) => void
  /** The frame came from an interface of this node. */
  readonly onOwn: (frame: Frame) => void
}

export class PacketSocket implements Disposable {
  readonly #work: PacketSocketWork
  readonly #protocol: number
  readonly #fd: number
  readonly #wideFilter: readonly BpfInstruction[]
  readonly #watch: Disposable
  readonly #received = new FrameBatch(RECEIVED_FRAME_BYTES)
  readonly #frame: Frame
  readonly #replies: FrameSender
  /** Sends frames that are no answers, and counts them as gratuitous. */
  readonly announcements: FrameSender

  constructor(options: PacketSocketOptions, work: PacketSocketWork) {
    const { counters } = work
    this.#work = work
    this.#protocol = options.protocol
    this.#frame = frameOf(this.#received.bytes)
    this.#wideFilter = options.filter
    this.#fd = openPacketSocket(options)
    this.#replies = new FrameSender(this.#fd, (slot) => counters.addResponse(slot))
    this.announcements = new FrameSender(this.#fd, (slot) => counters.addGratuitous(slot))
    this.#watch = watchSocket(this.#fd, () => this.#receive())
  }

  [Symbol.dispose](): void {
    this.#watch[Symbol.dispose]()
    closeSocket(this.#fd)
  }

  /** Replaces the filter with a narrower one than that of the options, unless `net.core.optmem_max` has no room for it. */
  setFilter(filter: readonly BpfInstruction[]): void {
    try {
      attachFilter(this.#fd, filter)
    } catch (error) {
      if (!isSystemError(error, 'ENOMEM')) throw error
      attachFilter(this.#fd, this.#wideFilter)
    }
  }

  #receive(): void {
    for (let i = 0; i < BATCHES_PER_TURN; i++) {
      const count = receiveMessages(this.#fd, this.#received.vectorAt(0), BATCH_FRAMES)
      for (let nth = 0; nth < count; nth++) this.#handle(nth)
      this.#replies.flush()
      if (count < BATCH_FRAMES) return
    }
  }

  #handle(nth: number): void {
    const frame = this.#frame
    frame.at = this.#received.frameAt(nth)
    frame.length = this.#received.receivedLength(nth)
    frame.index = this.#received.receivedOn(nth)
    frame.packetType = this.#received.packetType(nth)
    dropTag(frame, this.#protocol)
    const answer = this.#work.answer(frame, this.#replies)
    this.#work.counters.addFrame(answer.outcome)
    if (answer.outcome === OUTCOME.own) this.#work.onOwn(frame)
    if (answer.claimed || answer.rank) this.#work.onClaim(answer, frame.index)
    if (!answer.asked) return
    this.#work.counters.addRequest(answer.asked.slot)
    if (answer.length > 0) this.#replies.push(frame.index, answer.length, answer.asked.slot)
  }
}

/** Use this instead of a slot for a frame that counts for no address. */
export const UNCOUNTED = -1

/**
 * Collects frames and sends them with one system call. It skips a frame that the kernel rejects (the
 * interface has just gone, or its queue is full), so that the next one does not wait.
 */
export class FrameSender {
  /** The buffer in which the caller writes the next frame, at the position `at`. */
  readonly bytes: Uint8Array
  readonly #fd: number
  readonly #batch = new FrameBatch()
  readonly #slots = new Int32Array(BATCH_FRAMES)
  readonly #onSent: (slot: number) => void
  #count = 0

  /** Calls `onSent` for each frame that the kernel accepted, with the slot of its address. */
  constructor(fd: number, onSent: (slot: number) => void) {
    this.#fd = fd
    this.#onSent = onSent
    this.bytes = this.#batch.bytes
  }

  get at(): number {
    return this.#batch.frameAt(this.#count)
  }

  /** Adds the frame that was written at `at`. `index` is that of the interface. */
  push(index: number, length: number, slot: number): void {
    this.#batch.address(this.#count, index, length)
    this.#slots[this.#count] = slot
    this.#count += 1
    if (this.#count === BATCH_FRAMES) this.flush()
  }

  flush(): void {
    for (let from = 0; from < this.#count;) {
      const sent = sendMessages(this.#fd, this.#batch.vectorAt(from), this.#count - from)
      for (let nth = from; nth < from + sent; nth++) {
        const slot = this.#slots[nth]!
        if (slot !== UNCOUNTED) this.#onSent(slot)
      }
      from += Math.max(1, sent)
    }
    this.#count = 0
  }
}

export const BATCH_FRAMES = 64
/** The filters let less than this of a frame through. */
const RECEIVED_FRAME_BYTES = 2048
const SENT_FRAME_BYTES = 256

// struct mmsghdr { struct msghdr { name, namelen, iov, iovlen, control, controllen, flags }, len }. These
// offsets are those of 64-bit little endian machines, with glibc and with musl.
const HEADER_BYTES = 64
const NAME_LENGTH = 8
const IOV = 16
const IOV_COUNT = 24
const RECEIVED_LENGTH = 56
const IOV_BYTES = 16
// struct sockaddr_ll, with room for the longest hardware address that the kernel may write: 20 bytes.
const NAME_BYTES = 32
const SOCKADDR_LL_BYTES = 20
const AF_PACKET = 17

const IOVS_AT = BATCH_FRAMES * HEADER_BYTES
const NAMES_AT = IOVS_AT + BATCH_FRAMES * IOV_BYTES
const FRAMES_AT = NAMES_AT + BATCH_FRAMES * NAME_BYTES

/** The memory that recvmmsg and sendmmsg read and write for many frames at once. It is laid out once. */
export class FrameBatch {
  readonly #frameBytes: number
  readonly #memory: NativeMemory
  readonly bytes: Uint8Array
  readonly #view: DataView

  constructor(frameBytes = SENT_FRAME_BYTES) {
    this.#frameBytes = frameBytes
    this.#memory = memoryOf(FRAMES_AT + BATCH_FRAMES * frameBytes)
    this.bytes = this.#memory.bytes
    this.#view = this.#memory.view
    for (let nth = 0; nth < BATCH_FRAMES; nth++) this.#layOut(nth)
  }

  #layOut(nth: number): void {
    const { address } = this.#memory
    const header = nth * HEADER_BYTES
    const iov = IOVS_AT + nth * IOV_BYTES
    const name = NAMES_AT + nth * NAME_BYTES
    this.#view.setBigUint64(header, BigInt(address + name), true)
    this.#view.setUint32(header + NAME_LENGTH, NAME_BYTES, true)
    this.#view.setBigUint64(header + IOV, BigInt(address + iov), true)
    this.#view.setUint32(header + IOV_COUNT, 1, true)
    this.#view.setBigUint64(iov, BigInt(address + this.frameAt(nth)), true)
    this.#view.setUint32(iov + 8, this.#frameBytes, true)
    this.#view.setUint16(name, AF_PACKET, true)
  }

  /** The address of the n-th mmsghdr, for the kernel. */
  vectorAt(nth: number): number {
    return this.#memory.address + nth * HEADER_BYTES
  }

  /** The position of the n-th frame in `bytes`. */
  frameAt(nth: number): number {
    return FRAMES_AT + nth * this.#frameBytes
  }

  receivedLength(nth: number): number {
    return this.#view.getUint32(nth * HEADER_BYTES + RECEIVED_LENGTH, true)
  }

  /** The index of the interface that received the n-th frame. */
  receivedOn(nth: number): number {
    return this.#view.getInt32(NAMES_AT + nth * NAME_BYTES + 4, true)
  }

  packetType(nth: number): number {
    return this.bytes[NAMES_AT + nth * NAME_BYTES + 10]!
  }

  /** Prepares the n-th frame for sending on the interface with this index. */
  address(nth: number, index: number, length: number): void {
    this.#view.setUint32(nth * HEADER_BYTES + NAME_LENGTH, SOCKADDR_LL_BYTES, true)
    this.#view.setInt32(NAMES_AT + nth * NAME_BYTES + 4, index, true)
    this.#view.setUint32(IOVS_AT + nth * IOV_BYTES + 8, length, true)
  }
}
