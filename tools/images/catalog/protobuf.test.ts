import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { decodeStrings, encodeProto } from './protobuf.ts'

test('a message is encoded as the guide of Protocol Buffers shows it', () => {
  assert.equal(
    encodeProto({ 3: { 1: 150 }, 4: ['a', 'b'] }).toString('hex'),
    '1a03089601220161220162',
  )
})

test('strings of any length are decoded, and a truncated message is not', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 40 }), fc.string({ size: 'large' }), (field, text) => {
      const bytes = encodeProto({ [field]: text.repeat(3) })
      assert.deepEqual(decodeStrings(bytes), new Map([[field, text.repeat(3)]]))
      assert.equal(decodeStrings(bytes.subarray(0, -1)), undefined)
    }),
  )
  assert.equal(decodeStrings(encodeProto({ 1: 0 })), undefined)
})
