// The observations of the probe, at servers on loopback.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer as createWebServer } from 'node:http'
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net'
import { describe, type TestContext, test } from 'node:test'
import { askHttp, sourceTowards, takeSamples } from './samples.ts'

async function listen(t: TestContext, server: Server) {
  server.on('connection', (socket) => {
    socket.on('error', () => socket.destroy())
    t.after(() => socket.destroy())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => server.close())
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port, signal: t.signal }
}

const SERVERS: Record<string, (socket: Socket) => void> = {
  closed: (socket) => socket.on('end', () => socket.end()),
  open: (socket) => socket.write('220 ready\r\n'),
  reset: (socket) => socket.on('end', () => socket.resetAndDestroy()),
  idle: () => {},
}

describe('samples', { concurrency: true }, () => {
  for (const [answer, serve] of Object.entries(SERVERS)) {
    test(`a server that gets no data: ${answer}`, async (t) => {
      const received: Buffer[] = []
      const server = createServer({ allowHalfOpen: true }, (socket) =>
        serve(socket.on('data', (data: Buffer) => received.push(data))),
      )
      const { answers } = await takeSamples(await listen(t, server), 3)
      assert.deepEqual([answers, received], [{ [answer]: 3 }, []])
    })
  }

  test('a closed port refuses', async (t) => {
    const server = createServer()
    const target = await listen(t, server)
    server.close()
    assert.deepEqual((await takeSamples(target, 2)).answers, { refused: 2 })
  })

  test('requests tell a large answer that hangs from a small one', async (t) => {
    const server = createWebServer(({ method, url }, response) => {
      response.statusCode = url === '/page' ? 200 : 404
      if (method === 'HEAD') response.end()
      else response.write('the beginning')
    })
    assert.deepEqual(await askHttp(await listen(t, server), { path: '/page', count: 1 }), {
      small: [200],
      largeAnswer: ['hangs'],
      largeRequest: [200],
    })
  })

  test('another protocol breaks a request', async (t) => {
    const target = await listen(t, createServer(SERVERS.open))
    assert.deepEqual((await askHttp(target, { path: '/', count: 1 })).small, ['broken'])
  })

  test('the source towards loopback is loopback', async () => {
    assert.equal(await sourceTowards('127.0.0.1'), '127.0.0.1')
  })
})
