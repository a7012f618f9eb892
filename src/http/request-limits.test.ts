import assert from 'node:assert/strict'
import test from 'node:test'
import { socketFrom } from '../../test/support/sockets/fake-socket.ts'
import { RequestLimits } from './request-limits.ts'

test('memory for answers is reserved until the release or the end of the connection', () => {
  const limits = new RequestLimits()
  const [one, two] = [socketFrom('127.0.0.1'), socketFrom('127.0.0.1')]
  const [first, second] = [limits.reserveAnswer(one)!, limits.reserveAnswer(two)!]
  const much = 60 * 1024 * 1024
  assert.equal(first.reserveBytes(much), true)
  assert.equal(second.reserveBytes(much), false)
  first.release()
  first.release()
  assert.equal(second.reserveBytes(much), true)
  assert.equal(limits.reserveAnswer(one)!.reserveBytes(much), false)
  two.emit('close')
  second.release()
  assert.equal(limits.reserveAnswer(one)!.reserveBytes(much), true)
})

test('one connection gets four answers at a time', () => {
  const limits = new RequestLimits()
  const socket = socketFrom('127.0.0.1')
  const slots = Array.from({ length: 5 }, () => limits.reserveAnswer(socket))
  assert.deepEqual(
    slots.map((slot) => slot !== undefined),
    [true, true, true, true, false],
  )
  slots[0]!.release()
  assert.notEqual(limits.reserveAnswer(socket), undefined)
})
