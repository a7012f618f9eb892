// Behaviour of koffi that its documentation does not promise and Ferrule needs. A new version must pass these
// tests.
import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import koffi from 'koffi'
import { encodeDump } from '../wire/rtnetlink.ts'
import {
  closeSocket,
  isSystemError,
  memoryOf,
  memoryWith,
  openSocket,
  receiveBytes,
  receiveMessages,
  sendBytes,
  setOption,
  watchSocket,
} from './libc.ts'
import { FrameBatch } from './packet-socket.ts'
import { openRouteSocket } from './socket.ts'

const isLinux = process.platform === 'linux'

test('watchSocket calls back when a message can be read', {
  skip: !isLinux,
}, async () => {
  const fd = openRouteSocket()
  const buffer = memoryOf(64 * 1024)
  assert.equal(receiveBytes(fd, buffer), undefined, 'no message is waiting yet')
  const { promise, resolve } = Promise.withResolvers<number | undefined>()
  const watch = watchSocket(fd, () => resolve(receiveBytes(fd, buffer)))
  sendBytes(fd, memoryWith(encodeDump('links', 1)))
  assert.ok((await promise)! > 16)
  watch[Symbol.dispose]()
  closeSocket(fd)
})

test('the error of a failed call names the call and the error code', { skip: !isLinux }, () => {
  const fd = openSocket({ domain: 16, type: 3, protocol: 0 })
  closeSocket(fd)
  assert.throws(
    () => closeSocket(fd),
    (error: Error) => error.message === 'close: EBADF' && isSystemError(error, 'EBADF'),
  )
})

/** The next look at errno finds this error, whatever the call has left there. */
function overwriteErrno(t: TestContext, code: string): void {
  const errno = t.mock.method(koffi, 'errno')
  errno.mock.mockImplementationOnce(() => koffi.os.errno[code]!)
}

for (const code of ['ENOENT', 'EAGAIN', 'ETIMEDOUT']) {
  test(`a call keeps its result when V8 overwrites errno with ${code}`, { skip: !isLinux }, (t) => {
    const quiet = openSocket({ domain: 2, type: 2, protocol: 0 })
    t.after(() => closeSocket(quiet))
    overwriteErrno(t, code)
    assert.equal(receiveBytes(quiet, memoryOf(64)), undefined)
    overwriteErrno(t, code)
    assert.equal(receiveMessages(quiet, new FrameBatch().vectorAt(0), 1), 0)
    overwriteErrno(t, code)
    const unknown = { level: 1, name: 9999, value: memoryOf(4) }
    assert.throws(() => setOption(quiet, unknown), { message: 'setsockopt: ENOPROTOOPT' })
  })
}

test('a loss of messages is an error although the kernel reports it once', {
  skip: !isLinux,
}, (t) => {
  const quiet = openSocket({ domain: 2, type: 2, protocol: 0 })
  t.after(() => closeSocket(quiet))
  overwriteErrno(t, 'ENOBUFS')
  assert.throws(() => receiveBytes(quiet, memoryOf(64)), { message: 'recv: ENOBUFS' })
})

test('an exception in the callback is thrown once, and the event loop goes on', {
  skip: !isLinux,
}, async () => {
  const { execFile } = await import('node:child_process')
  const { promisify } = await import('node:util')
  const here = (name: string) => JSON.stringify(new URL(name, import.meta.url).href)
  const program = `
    import { sendBytes, memoryWith, watchSocket } from ${here('./libc.ts')}
    import { encodeDump } from ${here('../wire/rtnetlink.ts')}
    import { openRouteSocket } from ${here('./socket.ts')}
    process.on('uncaughtException', ({ message }) => {
      watch[Symbol.dispose]()
      setImmediate(() => console.log(message))
    })
    const fd = openRouteSocket()
    const watch = watchSocket(fd, () => { throw new Error('seen') })
    sendBytes(fd, memoryWith(encodeDump('links', 1)))`
  const args = ['--input-type=module', '--eval', program]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  assert.equal(stdout, 'seen\n')
})
