import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { test } from 'node:test'
import { freePort } from '../../test/support/harness/free-port.ts'
import { stopClock } from '../../test/support/harness/stopped-clock.ts'
import { knock } from './knock.ts'

const at = (port: number, signal = new AbortController().signal) =>
  knock({ host: '127.0.0.1', port, signal })

for (const [expected, serve] of [
  ['open', (socket: Socket) => socket.end('OPEN')],
  ['closed', (socket: Socket) => socket.end()],
  ['closed', (socket: Socket) => socket.resetAndDestroy()],
] as const) {
  test(`${expected}: ${serve}`, async (t) => {
    stopClock(t)
    await using server = createServer((socket) =>
      serve(socket.on('error', () => socket.destroy())),
    ).listen(0, '127.0.0.1')
    await once(server, 'listening')
    assert.equal(await at((server.address() as AddressInfo).port), expected)
  })
}

test('nobody listens, or the caller has lost interest', async () => {
  const port = await freePort()
  assert.deepEqual([await at(port), await at(port, AbortSignal.abort())], ['refused', 'failed'])
})
