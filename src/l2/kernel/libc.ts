// The calls of the C library that layer 2 and the gossip make, and sockets watched by Node's own event loop. No other file
// knows koffi, so that it can be replaced when Node brings such calls itself.
import { getSystemErrorName } from 'node:util'
import koffi from 'koffi'

const libc = koffi.load(null)
// Pointers are plain numbers: the address of a NativeMemory is taken once, and its buffer never moves.
const socket = libc.func('socket', 'int', ['int', 'int', 'int'])
const bind = libc.func('bind', 'int', ['int', 'uintptr_t', 'uint'])
const setsockopt = libc.func('setsockopt', 'int', ['int', 'int', 'int', 'uintptr_t', 'uint'])
const send = libc.func('send', 'intptr_t', ['int', 'uintptr_t', 'size_t', 'int'])
const recv = libc.func('recv', 'intptr_t', ['int', 'uintptr_t', 'size_t', 'int'])
const sendmmsg = libc.func('sendmmsg', 'int', ['int', 'uintptr_t', 'uint', 'int'])
const recvmmsg = libc.func('recvmmsg', 'int', ['int', 'uintptr_t', 'uint', 'int', 'uintptr_t'])
const getsockopt = libc.func('getsockopt', 'int', ['int', 'int', 'int', 'uintptr_t', 'uintptr_t'])
const fcntl = libc.func('fcntl', 'int', ['int', 'int', 'int'])
const shutdown = libc.func('shutdown', 'int', ['int', 'int'])
const close = libc.func('close', 'int', ['int'])

const MSG_DONTWAIT = 0x40
const MSG_NOSIGNAL = 0x4000
const F_DUPFD_CLOEXEC = 1030
const SHUT_WR = 1
/** SOCK_NONBLOCK and SOCK_CLOEXEC: a call never blocks, and child processes do not inherit the socket. */
const NONBLOCK_CLOEXEC = 0o2004000
const { EAGAIN, ENOBUFS } = koffi.os.errno as { EAGAIN: number; ENOBUFS: number }
/** Four calls are enough for two in a row to agree, whichever one has a wrong errno. */
const CALLS_MAX = 4

/** A system call failed. `code` is the name of the error, such as EPERM or ENOBUFS. */
export class SystemError extends Error {
  override readonly name = 'SystemError'
  readonly code: string

  constructor(call: string, errno: number) {
    const code = getSystemErrorName(-errno)
    super(`${call}: ${code}`)
    this.code = code
  }
}

export const isSystemError = (error: unknown, code: string): boolean =>
  error instanceof SystemError && error.code === code

/**
 * A buffer that the kernel reads or writes. The kernel knows only its address, so keep a reference to the
 * object for as long as the kernel uses it.
 */
export interface NativeMemory {
  readonly bytes: Uint8Array
  readonly view: DataView
  readonly address: number
}

export function memoryOf(size: number): NativeMemory {
  const buffer = new ArrayBuffer(size)
  const address = Number(koffi.address(buffer))
  return { bytes: new Uint8Array(buffer), view: new DataView(buffer), address }
}

export function memoryWith(bytes: Uint8Array): NativeMemory {
  const memory = memoryOf(bytes.length)
  memory.bytes.set(bytes)
  return memory
}

export interface SocketKind {
  readonly domain: number
  readonly type: number
  readonly protocol: number
}

export function openSocket({ domain, type, protocol }: SocketKind): number {
  return checked('socket', () => socket(domain, type | NONBLOCK_CLOEXEC, protocol))
}

export function bindSocket(fd: number, name: NativeMemory): void {
  checked('bind', () => bind(fd, name.address, name.bytes.length))
}

export interface SocketOption {
  readonly level: number
  readonly name: number
  readonly value: NativeMemory
}

export function setOption(fd: number, { level, name, value }: SocketOption): void {
  checked('setsockopt', () => setsockopt(fd, level, name, value.address, value.bytes.length))
}

const optionLength = memoryOf(4)

/** False if the kernel has not filled the whole value. */
export function readOption(fd: number, { level, name, value }: SocketOption): boolean {
  optionLength.view.setUint32(0, value.bytes.length, true)
  const result = getsockopt(fd, level, name, value.address, optionLength.address)
  return result === 0 && optionLength.view.getUint32(0, true) === value.bytes.length
}

export const duplicateSocket = (fd: number): number =>
  checked('fcntl', () => fcntl(fd, F_DUPFD_CLOEXEC, 0))

/** These three return -1 for an error. They are for a connection that the other side may end at any time. */
export const trySend = (fd: number, { address, bytes }: NativeMemory): number =>
  send(fd, address, bytes.length, MSG_DONTWAIT | MSG_NOSIGNAL)
export const tryReceive = (fd: number, { address, bytes }: NativeMemory): number =>
  recv(fd, address, bytes.length, MSG_DONTWAIT)
export const endSocket = (fd: number): number => shutdown(fd, SHUT_WR)

export function sendBytes(fd: number, { address, bytes }: NativeMemory): void {
  checked('send', () => send(fd, address, bytes.length, MSG_DONTWAIT))
}

/** Returns the number of received bytes, or undefined if no message is waiting. */
export function receiveBytes(fd: number, { address, bytes }: NativeMemory): number | undefined {
  return received('recv', () => recv(fd, address, bytes.length, MSG_DONTWAIT))
}

/** `vector` is the address of `count` mmsghdr structures. Returns how many messages were received. */
export function receiveMessages(fd: number, vector: number, count: number): number {
  return received('recvmmsg', () => recvmmsg(fd, vector, count, MSG_DONTWAIT, 0)) ?? 0
}

/**
 * Returns how many messages the kernel accepted. 0 means that it rejected the first one; the caller skips that
 * one and continues with the next.
 */
export function sendMessages(fd: number, vector: number, count: number): number {
  return Math.max(0, sendmmsg(fd, vector, count, MSG_DONTWAIT))
}

export function closeSocket(fd: number): void {
  // Never twice: another thread may have got the number in between.
  if (close(fd) < 0) throw new SystemError('close', koffi.errno())
}

function checked(name: string, call: () => number): number {
  const result = resultOf(call)
  if (result < 0) throw new SystemError(name, -result)
  return result
}

function received(name: string, call: () => number): number | undefined {
  const result = resultOf(call)
  if (result === -EAGAIN) return undefined
  if (result < 0) throw new SystemError(name, -result)
  return result
}

/**
 * Returns the result of the call, or its errno as a negative number.
 *
 * koffi does not save errno, and V8 may make system calls of its own before `koffi.errno()` reads it: a wait for a
 * lock leaves ENOENT or EAGAIN there. A call that failed has changed nothing, so an error counts only when the
 * call fails with it twice in a row. The exception is ENOBUFS, with which netlink reports a loss only once.
 */
function resultOf(call: () => number): number {
  let last = 0
  for (let calls = 1; ; calls++) {
    const result = call()
    if (result >= 0) return result
    const errno = koffi.errno()
    if (errno === last || errno === ENOBUFS || calls === CALLS_MAX) return -errno
    last = errno
  }
}

/**
 * Calls `onReadable` whenever the socket has a message or an error to read. Keep the returned object: koffi's
 * handle stops silently when it is garbage collected.
 *
 * An error of the socket makes libuv stop watching, because it takes the error for a bad descriptor. A
 * netlink socket that lost messages would then stay deaf. So `onReadable` reads the error, which clears it,
 * and the watch starts again.
 *
 * An exception inside koffi's callback would block the event loop, so it is thrown in a later turn.
 */
export function watchSocket(fd: number, onReadable: () => void): Disposable {
  let isClosed = false
  const listener = (status: number) => {
    try {
      onReadable()
      if (status < 0 && !isClosed) handle.start({ readable: true }, callback)
    } catch (error) {
      setImmediate(() => {
        throw error
      })
    }
  }
  // koffi passes libuv's status first; its type definitions do not mention that argument.
  const callback = listener as unknown as () => void
  const handle = koffi.node.poll(fd, { readable: true }, callback)
  const close = () => {
    isClosed = true
    handle.close()
  }
  return { [Symbol.dispose]: close }
}
