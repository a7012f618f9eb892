// The speaker's way into its own rules. It sends a frame to the node itself, so a test takes the same path as a client's packet.
// The rules send the answers to tests, and the packets that they hold, to the loopback interface.
import {
  closeSocket,
  memoryOf,
  memoryWith,
  receiveBytes,
  sendBytes,
  watchSocket,
} from '../l2/kernel/libc.ts'
import {
  bindToFrames,
  LOOPBACK_INDEX,
  openLoopbackTap,
  openRawSocket,
  setMark,
} from '../l2/kernel/socket.ts'
import { assembleTests } from '../l2/wire/packet-filter.ts'
import type { Family } from '../net/address.ts'
import { decodeSegment, ETHERTYPES, HOP_LIMIT_AT, MESSAGES, type TcpSegment } from './packets.ts'

export interface LoopbackListeners {
  readonly onTested: (id: number) => void
  readonly onHeld: (segment: TcpSegment) => void
}

export interface FrameEntry {
  readonly mark?: number
  /** Of the interface. By default the loopback interface. */
  readonly index?: number | undefined
}

export interface LoopbackSocket extends Disposable {
  send(frame: Buffer, entry: FrameEntry): void
}

/** The headers are enough. */
const HEADERS_BYTES = 96
/** A flood must not keep the speaker from its other work. */
const READS_MAX = 1_000

export function openLoopbackSocket({ onTested, onHeld }: LoopbackListeners): LoopbackSocket {
  using stack = new DisposableStack()
  const buffer = memoryOf(HEADERS_BYTES)
  const listen = (family: Family, hopLimit: number, listener: (segment: TcpSegment) => void) => {
    const tests = [{ bytes: 1, at: HOP_LIMIT_AT[family], oneOf: [hopLimit] }] as const
    const filter = assembleTests(tests, HEADERS_BYTES)
    const fd = stack.adopt(openLoopbackTap(ETHERTYPES[family], filter), closeSocket)
    const read = () => {
      for (let reads = 0; reads < READS_MAX; reads++) {
        const length = receiveBytes(fd, buffer)
        if (!length) return
        const segment = decodeSegment(Buffer.from(buffer.bytes.buffer, 0, length), family)
        if (segment) listener(segment)
      }
    }
    stack.use(watchSocket(fd, read))
    return read
  }
  // Two sockets for each family, so that held packets cannot crowd out the answers.
  const readers = ([4, 6] as const).map((family) => {
    listen(family, MESSAGES.ask, onHeld)
    return listen(family, MESSAGES.tested, ({ sequence }) => onTested(sequence))
  })
  const sender = stack.adopt(openRawSocket(), closeSocket)
  const opened = stack.move()
  return {
    send(frame, { mark = 0, index = LOOPBACK_INDEX }) {
      bindToFrames(sender, 0, index)
      setMark(sender, mark)
      sendBytes(sender, memoryWith(frame))
      // The own rules have usually answered a test by now.
      if (mark !== 0) for (const read of readers) read()
    },
    [Symbol.dispose]: () => opened.dispose(),
  }
}
