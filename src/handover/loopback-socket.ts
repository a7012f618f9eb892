// The speaker's way into its own rules. It sends a frame to the loopback interface, whose mark tells the rules what to do with it,
// and the rules send the answers to its tests back there. So a test takes the same path as a client's packet.
import {
  closeSocket,
  memoryOf,
  memoryWith,
  receiveBytes,
  sendBytes,
  watchSocket,
} from '../l2/kernel/libc.ts'
import { openLoopbackTap, setMark } from '../l2/kernel/socket.ts'
import { assembleTests } from '../l2/wire/packet-filter.ts'
import { type Family, widthOf } from '../net/address.ts'
import { ETHERTYPES, HOP_LIMIT_AT, idInTest, MESSAGES, SOURCE_AT, TEST_CLIENTS } from './packets.ts'

export interface LoopbackSocket extends Disposable {
  send(frame: Buffer, mark: number): void
}

/** The headers are enough. */
const ANSWER_BYTES = 80

export function openLoopbackSocket(onTested: (id: number) => void): LoopbackSocket {
  using stack = new DisposableStack()
  const buffer = memoryOf(ANSWER_BYTES)
  const answer = Buffer.from(buffer.bytes.buffer)
  const open = (family: Family) => {
    const source = Number(TEST_CLIENTS[family].bits >> BigInt(widthOf(family) - 32))
    const tests = [
      { bytes: 1, at: HOP_LIMIT_AT[family], oneOf: [MESSAGES.tested] },
      { bytes: 4, at: SOURCE_AT[family], oneOf: [source] },
    ] as const
    const fd = stack.adopt(
      openLoopbackTap(ETHERTYPES[family], assembleTests(tests, ANSWER_BYTES)),
      closeSocket,
    )
    const read = () => {
      while (receiveBytes(fd, buffer)) onTested(idInTest(answer, family))
    }
    stack.use(watchSocket(fd, read))
    return { fd, read }
  }
  const sockets = { 4: open(4), 6: open(6) }
  const opened = stack.move()
  return {
    send(frame, mark) {
      const { fd, read } = sockets[frame.readUInt16BE(12) === ETHERTYPES[4] ? 4 : 6]
      setMark(fd, mark)
      sendBytes(fd, memoryWith(frame))
      // The own rules have usually answered by now.
      read()
    },
    [Symbol.dispose]: () => opened.dispose(),
  }
}
