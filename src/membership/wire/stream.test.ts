import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { test } from 'node:test'
import * as fc from 'fast-check'
import {
  receiverOf,
  sending,
  streamMessage,
} from '../../../test/support/gossip/arbitrary-message.ts'
import {
  hex,
  KEY,
  nodeOf,
  RING,
  streamMessageOf,
  VECTORS,
} from '../../../test/support/gossip/gossip-vectors.ts'
import { decodeStream } from '../../../test/support/gossip/whole-stream.ts'
import { NODE_STATES, type PushPull, type PushPullNode, type StreamMessage } from './message.ts'
import type { EncodeOptions } from './packet.ts'
import { encodeStream, StreamReader } from './stream.ts'

const PLAIN = { keys: [] }
const NONCE = hex('0102030405060708090a0b0c')
const SEALED: EncodeOptions = { seal: { key: KEY, nonce: NONCE } }
const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
const received = (message: StreamMessage) => ({ message, drops: [] })
const ACK: StreamMessage = { kind: 'ack', seqNo: 1, payload: null }

for (const vector of VECTORS.streams) {
  const message = streamMessageOf(vector)
  const { plainHex, encryptedHex, compressedHex, compressedEncryptedHex } = vector
  const nonceOf = (sealed: string) => hex(sealed).subarray(6, 18)
  const seal = { key: KEY, nonce: nonceOf(encryptedHex) }
  const packed = { compress: true, seal: { key: KEY, nonce: nonceOf(compressedEncryptedHex) } }
  for (const [name, how, bytes, head] of [
    ['plain', {}, plainHex, ''],
    ['compressed', { compress: true }, compressedHex, ''],
    ['sealed', { seal }, encryptedHex, vector.aadOfEncryptedHex],
    ['compressed and sealed', packed, compressedEncryptedHex, vector.aadOfCompressedEncryptedHex],
  ] as const) {
    test(`${vector.name} ${name}, as Go writes it`, () => {
      const stream = textOf(encodeStream(message, how))
      assert.equal(stream, bytes)
      assert.ok(stream.startsWith(head), 'the associated data is the head')
      assert.deepEqual(decodeStream(hex(bytes), receiverOf(how)), received(message))
    })
  }
}

const row = (i: number): PushPullNode => ({
  name: `n${String(i).padStart(3, '0')}`,
  addr: Uint8Array.of(10, 1, 0, i),
  port: 7946,
  incarnation: i + 1,
  meta: null,
  state: NODE_STATES[i % 4]!,
  vsn: Uint8Array.of(1, 5, 2, 0, 0, 0),
})
const tableOf = (nodes: readonly PushPullNode[]): PushPull => ({
  kind: 'pushPull',
  join: false,
  nodes,
  userState: new Uint8Array(),
})

test('a table of 200 nodes, as Go writes it', () => {
  const expected = VECTORS.pushpull200
  const table = tableOf(Array.from({ length: 200 }, (_, i) => row(i)))
  const bytes = encodeStream(table, {})
  assert.equal(textOf(bytes.subarray(0, 64)), expected.first64Hex)
  assert.equal(bytes.length, expected.plainLen)
  assert.equal(hash('sha256', bytes), expected.plainSha256)
  const compressed = encodeStream(table, { compress: true })
  assert.equal(compressed.length, expected.compressedLen)
  assert.equal(hash('sha256', compressed), expected.compressedSha256)
  assert.deepEqual(decodeStream(compressed, PLAIN), received(table))
})

for (const { what, rawHex, inflatedHex, header, nodes } of VECTORS.live.streams) {
  test(`caught: ${what}`, () => {
    const decoded = decodeStream(hex(rawHex), RING)
    assert.ok('message' in decoded)
    assert.equal(textOf(encodeStream(decoded.message, {})), inflatedHex)
    const sent = { compress: true, seal: { key: KEY, nonce: hex(rawHex).subarray(6, 18) } }
    assert.equal(textOf(encodeStream(decoded.message, sent)), rawHex)
    if (!nodes)
      return assert.deepEqual(decoded, received({ kind: 'ack', seqNo: 77, payload: null }))
    const table = { ...tableOf(nodes.map(nodeOf)), join: header?.Join === true }
    assert.deepEqual(decoded, received(table))
  })
}

test('a label', () => {
  const label = Buffer.from(VECTORS.label.label)
  const bytes = hex(VECTORS.label.streamEncryptedHex)
  const decoded = decodeStream(bytes, { ...RING, label })
  assert.ok('message' in decoded && decoded.message.kind === 'ping')
  const how = { label, seal: { key: KEY, nonce: bytes.subarray(12, 24) } }
  assert.deepEqual(new Uint8Array(encodeStream(decoded.message, how)), bytes)
  assert.deepEqual(decodeStream(bytes, RING), { drop: 'label' })
  assert.deepEqual(decodeStream(bytes.subarray(6), { ...RING, label }), { drop: 'label' })
  assert.deepEqual(decodeStream(bytes, { ...RING, label: Buffer.from('blur') }), { drop: 'label' })
})

test('the reader of a sealed stream needs the head first, then all the rest', () => {
  const bytes = encodeStream(ACK, SEALED)
  const reader = new StreamReader(RING)
  assert.deepEqual(reader.push(bytes.subarray(0, 0)), { need: 1 })
  assert.deepEqual(reader.push(bytes.subarray(0, 1)), { need: 4 })
  assert.deepEqual(reader.push(bytes.subarray(1, 5)), { need: bytes.length - 5 })
  assert.deepEqual(reader.push(bytes.subarray(5, 7)), { need: bytes.length - 7 })
  assert.deepEqual(reader.push(bytes.subarray(7)), received(ACK))
  assert.deepEqual(reader.push(bytes), received(ACK), 'further bytes change nothing')
})

test('a stream in pieces of any size gives the same message, and the reader never waits for too many bytes', async () => {
  await fc.assert(
    fc.property(streamMessage, sending, fc.integer({ min: 1, max: 64 }), (message, how, step) => {
      const bytes = encodeStream(message, how)
      const reader = new StreamReader(receiverOf(how))
      for (let at = 0; at < bytes.length; at += step) {
        const progress = reader.push(bytes.subarray(at, at + step))
        const left = Math.max(0, bytes.length - at - step)
        if (left === 0) assert.deepEqual(progress, received(message))
        else assert.ok('need' in progress && progress.need > 0 && progress.need <= left)
      }
    }),
  )
})

test('a member with a key accepts plain streams if the settings allow it', () => {
  const receiving = { ...RING, acceptPlain: true }
  assert.deepEqual(decodeStream(encodeStream(ACK, {}), receiving), received(ACK))
  assert.deepEqual(decodeStream(encodeStream(ACK, SEALED), receiving), received(ACK))
})

test('the largest accepted table', () => {
  const table = tableOf(
    Array.from({ length: 16_384 }, (_, i) => ({ ...row(i % 256), name: `node-${i}` })),
  )
  const decoded = decodeStream(encodeStream(table, { ...SEALED, compress: true }), RING)
  assert.ok('message' in decoded && decoded.message.kind === 'pushPull')
  assert.deepEqual(decoded.message.nodes.at(-1), table.nodes.at(-1))
  assert.equal(decoded.message.nodes.length, 16_384)
})
