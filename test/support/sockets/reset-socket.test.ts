import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { test } from 'node:test'
import { resetSocket } from './reset-socket.ts'

async function openPair() {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').resume()
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')])
  server.close()
  return { client, accepted: accepted as Socket }
}

test('the other side gets a reset', async () => {
  const { client, accepted } = await openPair()
  resetSocket(accepted)
  await assert.rejects(once(client, 'close'), { code: 'ECONNRESET' })
})

test('a socket that is sending its FIN closes without an error', async () => {
  const { accepted } = await openPair()
  accepted.end()
  process.nextTick(resetSocket, accepted)
  assert.deepEqual(await once(accepted, 'close'), [false])
})
