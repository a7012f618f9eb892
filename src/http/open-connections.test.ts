import assert from 'node:assert/strict'
import type { Socket } from 'node:net'
import test from 'node:test'
import { socketFrom } from '../../test/support/sockets/fake-socket.ts'
import { OpenConnections } from './open-connections.ts'

const opened = (connections: OpenConnections, ...addresses: readonly string[]) =>
  addresses.map((address) => {
    const socket = socketFrom(address)
    assert.equal(connections.admit(socket, 0), true)
    return socket
  })
const ended = (sockets: readonly Socket[]) => sockets.map(({ destroyed }) => destroyed)

test('the connection that has been unused longest gives way to a new one', () => {
  const connections = new OpenConnections({ max: 3, perAddress: 3 })
  const sockets = opened(connections, 'a', 'b', 'c')
  connections.use(sockets[0]!)()
  opened(connections, 'd')
  assert.deepEqual(ended(sockets), [false, true, false])
  assert.equal(connections.count, 3)
})

test('a connection that waits for its answer is the last to end', () => {
  const connections = new OpenConnections({ max: 2, perAddress: 2 })
  const sockets = opened(connections, 'a', 'b')
  for (const socket of sockets) connections.use(socket)
  const [third] = opened(connections, 'c')
  assert.deepEqual(ended([...sockets, third!]), [true, false, false])
  opened(connections, 'd')
  assert.deepEqual(ended([...sockets, third!]), [true, false, true])
})

test('an address with too many connections loses one of its own', () => {
  const connections = new OpenConnections({ max: 10, perAddress: 2 })
  const sockets = opened(connections, 'a', 'b', 'b', 'b')
  assert.deepEqual(ended(sockets), [false, true, false, false])
  sockets[2]!.emit('close')
  assert.equal(connections.count, 2)
})

/** Opens and closes connections one by one. Returns how many are admitted. */
function admitted(
  connections: OpenConnections,
  { count, now, address }: { count: number; now: number; address: (at: number) => string },
): number {
  let inside = 0
  for (let at = 0; at < count; at++) {
    const socket = socketFrom(address(at))
    if (connections.admit(socket, now)) inside++
    socket.emit('close')
  }
  return inside
}

test('an address opens a limited number of connections a second', () => {
  const arrivals = { max: 500, perAddress: 50 }
  const connections = new OpenConnections({ max: 256, perAddress: 64, arrivals })
  const seven = () => '192.0.2.7'
  assert.equal(admitted(connections, { count: 60, now: 0, address: seven }), 50)
  assert.equal(admitted(connections, { count: 60, now: 999, address: () => '192.0.2.8' }), 50)
  assert.equal(admitted(connections, { count: 1, now: 999, address: seven }), 0)
  assert.equal(admitted(connections, { count: 60, now: 1000, address: seven }), 50)
  assert.equal(admitted(connections, { count: 1000, now: 1000, address: () => '127.0.0.1' }), 1000)
})

test('strangers who open all connections of a second do not shut out another address', () => {
  const arrivals = { max: 500, perAddress: 50 }
  const connections = new OpenConnections({ max: 256, perAddress: 64, arrivals })
  const stranger = (at: number) => `2001:db8::${(at % 20).toString(16)}`
  assert.equal(admitted(connections, { count: 1000, now: 0, address: stranger }), 500)
  assert.equal(admitted(connections, { count: 50, now: 0, address: () => '192.0.2.7' }), 5)
})
