import assert from 'node:assert/strict'
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { freePort } from '../../test/support/harness/free-port.ts'
import { stopClock } from '../../test/support/harness/stopped-clock.ts'
import { describe } from '../net/describe.ts'
import { askLoopback } from './loopback.ts'

async function serve(answer: RequestListener) {
  const server = createServer(answer).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const end = async () => {
    server.closeAllConnections()
    await new Promise((resolve) => server.close(resolve))
  }
  return { port, [Symbol.asyncDispose]: end }
}

const asked = { path: '/plan.json', bytesMax: 1000 }

test('returns the answer of a speaker', async (t) => {
  stopClock(t)
  await using server = await serve(({ url }, response) => response.end(`this is ${url}, ä`))
  assert.equal(await askLoopback({ ...asked, port: server.port }), 'this is /plan.json, ä')
})

for (const [what, answer, expected] of [
  [
    'fails when the speaker has no plan yet',
    (_, response) => response.writeHead(503).end('there is no plan yet\n'),
    /^http:\/\/127\.0\.0\.1:\d+\/plan\.json: 503 there is no plan yet$/,
  ],
  [
    'fails when the answer is too long',
    (_, response) => response.end('x'.repeat(100_000)),
    /an answer of more than 1000 bytes$/,
  ],
  [
    'fails when the answer breaks off',
    (_, response) => {
      response.writeHead(200, { 'content-length': 100 }).write('half')
      response.socket?.end()
    },
    /aborted$/,
  ],
] as readonly (readonly [string, RequestListener, RegExp])[]) {
  test(what, async (t) => {
    stopClock(t)
    await using server = await serve(answer)
    const error = await askLoopback({ ...asked, port: server.port }).catch(describe)
    assert.match(error, expected)
  })
}

test('fails when nothing listens on the port', async (t) => {
  stopClock(t)
  const port = await freePort()
  const error = await askLoopback({ ...asked, port }).catch(describe)
  assert.match(error, new RegExp(`^http://127\\.0\\.0\\.1:${port}/plan\\.json: .*ECONNREFUSED`))
})

test('asks the second port when nothing listens on the first', async (t) => {
  stopClock(t)
  const port = await freePort()
  await using server = await serve((_, response) => response.end('here'))
  assert.equal(await askLoopback({ ...asked, port, elsePort: server.port }), 'here')
})

test('fails when the speaker does not answer', async (t) => {
  const clock = stopClock(t)
  await using server = await serve(() => clock.advance(3_000))
  const error = await askLoopback({ ...asked, port: server.port }).catch(describe)
  assert.match(error, /no answer within 3 s$/)
})
