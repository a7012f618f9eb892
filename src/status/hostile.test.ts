// The status server with malformed requests, slow clients and many clients. After each, an ordinary request
// must still get its answer.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { test } from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'
import { closed } from '../../test/support/sockets/closed.ts'
import type { EventListener, HttpRoute } from '../http/routes.ts'
import { openServer, type StatusServer } from '../http/server.ts'

const MIB = 1024 * 1024
const LONG = 'x'.repeat(8 * MIB)
/** More than the limit for all unsent answers. */
const HUGE = 'x'.repeat(65 * MIB)

async function open({ timeoutMs = 60_000 } = {}) {
  const listeners: EventListener[] = []
  const made = { answers: 0 }
  const routes = new Map<string, HttpRoute>([
    ['/healthz', { isOpen: true, answer: () => ({ text: 'ok\n' }) }],
    ['/a', { answer: () => ({ text: `a ${++made.answers}\n` }) }],
    ['/long', { answer: () => ({ text: LONG }) }],
    ['/huge', { answer: () => ({ text: HUGE }) }],
    ['/never', { answer: () => new Promise<never>(() => {}) }],
    ['/events', { stream: (listener) => void listeners.push(listener) }],
  ])
  const onError = (error: unknown) => assert.fail(String(error))
  const server = await openServer({ host: '127.0.0.1', port: 0, routes, onError, timeoutMs })
  return { server, listeners, made }
}

async function connected({ port }: StatusServer, localAddress?: string): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1', ...(localAddress ? { localAddress } : {}) })
  // The server closes these connections, which is no failure of a test.
  socket.on('error', () => {})
  await once(socket, 'connect')
  return socket
}

async function answerTo(server: StatusServer, text: string): Promise<string> {
  const socket = await connected(server)
  socket.setEncoding('utf8').write(text)
  let got = ''
  for await (const chunk of socket) got += chunk
  return got
}

async function isAnswered({ port }: StatusServer, path = '/a') {
  const answer = await fetch(`http://127.0.0.1:${port}${path}`)
  assert.equal(answer.status, 200)
  await answer.text()
}

const HOST = 'HTTP/1.1\r\nhost: a\r\n'
for (const [what, text, status] of [
  ['no HTTP', '\u0016\u0003\u0001\r\n\r\n', 400],
  ['no host', 'GET /a HTTP/1.1\r\n\r\n', 400],
  ['a body', `GET /a ${HOST}content-length: 3\r\n\r\nabc`, 413],
  ['a body without a length', `GET /a ${HOST}transfer-encoding: chunked\r\n\r\n1\r\na\r\n`, 413],
  [
    'two lengths of a body',
    `GET /a ${HOST}content-length: 3\r\ntransfer-encoding: chunked\r\n\r\n0\r\n\r\n`,
    400,
  ],
  ['another method', `POST /a ${HOST}content-length: 3\r\n\r\nabc`, 405],
  ['a long header', `GET /a ${HOST}a: ${'a'.repeat(9000)}\r\n\r\n`, 431],
  ['a long path', `GET /${'a'.repeat(9000)} ${HOST}\r\n`, 431],
  ['a line break in a header', `GET /a ${HOST}a: b\rc: d\r\n\r\n`, 400],
] as const) {
  test(`rejects and disconnects: ${what}`, async () => {
    const { server, made } = await open()
    await using _ = server
    assert.match(await answerTo(server, text), new RegExp(`^HTTP/1.1 ${status} `))
    assert.equal(made.answers, 0)
    await isAnswered(server)
  })
}

for (const [what, text] of [
  ['sends nothing', ''],
  ['never ends the header', `GET /a ${HOST}a: `],
  ['waits for an endless answer', `GET /never ${HOST}\r\n`],
  ['reads nothing', `GET /long ${HOST}\r\n`],
] as const) {
  test(`disconnects a client that ${what}`, async () => {
    const { server } = await open({ timeoutMs: 500 })
    await using _ = server
    const slow = await connected(server)
    slow.pause().write(text)
    if (what !== 'reads nothing') slow.resume()
    await eventually(() => isAnswered(server))
    // A client that does not read notices the end only when it writes.
    if (what === 'reads nothing')
      await eventually(() => assert.ok(!slow.write('x') || slow.errored))
    else await closed(slow)
    slow.destroy()
    await eventually(() => isAnswered(server))
  })
}

test('a client that sends many requests at once does not block others', async () => {
  const { server } = await open({ timeoutMs: 500 })
  await using _ = server
  // More rounds than answers at a time, so that each round must release its answers.
  for (let round = 0; round < 20; round++) {
    const socket = await connected(server)
    socket.resume().write(`GET /never ${HOST}\r\n`.repeat(200))
    await eventually(() => isAnswered(server))
    socket.destroy()
  }
})

test('many clients can use up all answers, but not those of health pages', async () => {
  const { server } = await open()
  await using _ = server
  const many = await Promise.all(Array.from({ length: 16 }, () => connected(server)))
  for (const socket of many) socket.write(`GET /never ${HOST}\r\n`.repeat(4))
  await eventually(async () => {
    const answer = await fetch(`http://127.0.0.1:${server.port}/a`)
    assert.deepEqual([answer.status, await answer.text()], [503, 'too many requests\n'])
  })
  await isAnswered(server, '/healthz')
  for (const socket of many) socket.destroy()
  await eventually(() => isAnswered(server))
})

test('slow clients cannot exceed the memory for answers', async () => {
  const { server } = await open()
  await using _ = server
  const many = await Promise.all(Array.from({ length: 16 }, () => connected(server)))
  for (const socket of many) socket.pause().write(`GET /long ${HOST}\r\n`)
  await eventually(async () => {
    const answer = await fetch(`http://127.0.0.1:${server.port}/long`)
    assert.deepEqual([answer.status, await answer.text()], [503, 'too many requests\n'])
  })
  await isAnswered(server, '/healthz')
  for (const socket of many) socket.destroy()
  await eventually(() => isAnswered(server, '/long'))
})

test('a single answer may exceed that memory', async () => {
  const { server } = await open()
  await using _ = server
  await isAnswered(server, '/huge')
  await eventually(() => isAnswered(server, '/huge'))
})

test('idle connections of many addresses do not shut out a health probe', async () => {
  const { server } = await open()
  await using _ = server
  const addresses = Array.from({ length: 320 }, (_, at) => `127.0.0.${2 + (at % 5)}`)
  const many: Socket[] = []
  for (const address of addresses) many.push(await connected(server, address))
  const answer = await fetch(`http://127.0.0.1:${server.port}/healthz`)
  assert.equal(await answer.text(), 'ok\n')
  for (const socket of many) socket.destroy()
})

test('serves 32 streams at a time', async () => {
  const { server, listeners } = await open()
  await using _ = server
  const clients = await Promise.all(Array.from({ length: 32 }, () => connected(server)))
  for (const client of clients) client.write(`GET /events ${HOST}\r\n`)
  await eventually(() => assert.equal(listeners.length, 32))
  const answer = await fetch(`http://127.0.0.1:${server.port}/events`)
  assert.equal(answer.status, 503)
  assert.equal(await answer.text(), 'too many open streams\n')
  await isAnswered(server)
  clients[0]!.destroy()
  await eventually(async () => {
    const end = new AbortController()
    const { signal } = end
    const next = await fetch(`http://127.0.0.1:${server.port}/events`, { signal })
    end.abort()
    assert.equal(next.status, 200)
  })
  for (const client of clients) client.destroy()
})

test('disconnects a listener that does not read', async () => {
  const { server, listeners } = await open()
  await using _ = server
  const client = await connected(server)
  client.pause().write(`GET /events ${HOST}\r\n`)
  await eventually(() => assert.equal(listeners.length, 1))
  const [listener] = listeners
  for (let sent = 0; sent < 64 && !listener!.signal.aborted; sent++) {
    listener!.send('x'.repeat(MIB))
    await new Promise(setImmediate)
  }
  assert.equal(listener!.signal.aborted, true)
  client.destroy()
  await isAnswered(server)
})

test('keeps a silent stream open', async () => {
  const { server, listeners } = await open({ timeoutMs: 100 })
  await using _ = server
  // On a busy machine the short timeout may end a connection before its request is read.
  const answer = await eventually(async () => {
    const opened = await fetch(`http://127.0.0.1:${server.port}/events`)
    assert.equal(opened.status, 200)
    return opened
  })
  // The timeout disconnects this client, but not the older stream.
  const later = await connected(server)
  later.resume().write(`GET /never ${HOST}\r\n`)
  await closed(later)
  listeners.at(-1)!.send('still here')
  const { value } = await answer.body!.getReader().read()
  assert.equal(new TextDecoder().decode(value), 'data: still here\n\n')
})
