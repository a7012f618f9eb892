// The kernel's side of a line (detector/lines.ts). It takes the connection away from Node.js, which would wake up for
// each byte. Only Linux can load this file.
import type { Socket } from 'node:net'
import {
  closeSocket,
  duplicateSocket,
  endSocket,
  memoryOf,
  readOption,
  tryReceive,
  trySend,
} from '../l2/kernel/libc.ts'
import type { LineReading, LineSocket } from './detector/line-table.ts'

/** Offsets in `struct tcp_info` of linux/tcp.h. Linux has all of them since 4.6. */
const AT = { state: 0, unacked: 24, lastDataRecv: 52, bytesReceived: 128, notsentBytes: 144 }
const TCP_INFO = { level: 6, name: 11, value: memoryOf(148) }
const TCP_ESTABLISHED = 1
const WRITES_TO_DRAIN = 32

const sent = memoryOf(1)
const received = memoryOf(1024)

/** The caller still destroys its socket. Undefined if that is closed already. */
export function takeLineSocket(socket: Socket): LineSocket | undefined {
  const fd = (socket as { _handle?: { fd: number } | null })._handle?.fd
  return fd === undefined ? undefined : new KernelLine(duplicateSocket(fd))
}

/** A call that fails because the connection has ended needs no error: the next reading shows the end. */
class KernelLine implements LineSocket {
  readonly #fd: number
  #lastByte: number | undefined
  #writes = 0

  constructor(fd: number) {
    this.#fd = fd
  }

  read(): LineReading {
    const { view } = TCP_INFO.value
    const isRead = readOption(this.#fd, TCP_INFO)
    // Without a route, the kernel does not even send the byte.
    const waiting = view.getUint32(AT.unacked, true) + view.getUint32(AT.notsentBytes, true)
    return {
      isOpen: isRead && view.getUint8(AT.state) === TCP_ESTABLISHED,
      isAcknowledged: waiting === 0,
      receivedBytes: view.getUint32(AT.bytesReceived, true),
      silentMs: view.getUint32(AT.lastDataRecv, true),
    }
  }

  write(byte: number): void {
    sent.bytes[0] = byte
    trySend(this.#fd, sent)
    if (++this.#writes % WRITES_TO_DRAIN === 0) this.lastByte()
  }

  /** Empties the receive buffer. */
  lastByte(): number | undefined {
    const length = tryReceive(this.#fd, received)
    if (length > 0) this.#lastByte = received.bytes[length - 1]
    return this.#lastByte
  }

  end(): void {
    endSocket(this.#fd)
  }

  close(): void {
    closeSocket(this.#fd)
  }
}
