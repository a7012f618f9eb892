import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { test } from 'node:test'
import { eventually } from '../../test/support/harness/eventually.ts'

const skip = process.platform !== 'linux' && 'only Linux has lines'

test('the kernel reports the bytes, the acknowledgements and the end of a line', {
  skip,
}, async () => {
  const { takeLineSocket } = await import('./line-socket.ts')
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1')
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')])
  const [near, far] = [takeLineSocket(client)!, takeLineSocket(accepted)!]
  client.destroy()
  accepted.destroy()
  assert.equal(takeLineSocket(client), undefined)
  assert.equal(far.lastByte(), undefined)

  for (const byte of [0, 1]) near.write(byte)
  await eventually(() => assert.ok(near.read().isAcknowledged))
  assert.partialDeepStrictEqual(far.read(), { isOpen: true, receivedBytes: 2 })
  assert.equal(far.lastByte(), 1)
  await eventually(() => assert.ok(far.read().silentMs > 20))

  near.end()
  await eventually(() => assert.ok(!far.read().isOpen))
  far.write(7)
  await eventually(() => assert.equal(near.lastByte(), 7))
  near.close()
  far.close()
})
