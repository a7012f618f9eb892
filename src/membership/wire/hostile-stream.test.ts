// Streams that no member sends, and the parts of them that Ferrule can still use.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import {
  pushPull,
  receiverOf,
  sending,
  streamMessage,
} from '../../../test/support/gossip/arbitrary-message.ts'
import { hex, KEY, RING } from '../../../test/support/gossip/gossip-vectors.ts'
import { decodeStream } from '../../../test/support/gossip/whole-stream.ts'
import { runCount } from '../../../test/support/harness/seed.ts'
import { compressMessage, encodeMapMessage, MESSAGE_TYPE } from './bodies.ts'
import {
  type DropReason,
  type PushPull,
  type PushPullNode,
  type StreamMessage,
  VSN,
} from './message.ts'
import { type MapToPack, packMap } from './msgpack.ts'
import { SEAL_BYTES, sealFrame } from './seal.ts'
import { encodeStream, StreamReader } from './stream.ts'

const PLAIN = { keys: [] }
const SEAL = { key: KEY, nonce: hex('0102030405060708090a0b0c') }
const ACK: StreamMessage = { kind: 'ack', seqNo: 1, payload: null }
const ROW: PushPullNode = {
  name: 'n001',
  addr: hex('0a010001'),
  port: 7946,
  incarnation: 2,
  state: 'suspect',
  meta: null,
  vsn: VSN,
}
const TABLE: PushPull = { kind: 'pushPull', join: true, nodes: [ROW], userState: new Uint8Array() }
const received = (message: StreamMessage, drops: readonly DropReason[] = []) => ({ message, drops })

test('a stream with a flipped bit throws no error, and yields no message if it was sealed', async () => {
  await fc.assert(
    fc.property(streamMessage, sending, fc.nat(), (message, how, at) => {
      const bytes = Buffer.from(encodeStream(message, how))
      const bit = at % (bytes.length * 8)
      bytes[bit >> 3]! ^= 1 << (bit & 7)
      const progress = decodeStream(bytes, receiverOf(how))
      if (how.seal) assert.ok(!('message' in progress))
    }),
    { numRuns: runCount({ usual: 250, all: 1000 }) },
  )
})

test('random bytes throw no error', async () => {
  const noise = fc.uint8Array({ maxLength: 300 })
  await fc.assert(
    fc.property(fc.constantFrom(...Object.values(MESSAGE_TYPE)), noise, (type, bytes) => {
      const progress = decodeStream(Uint8Array.of(type, ...bytes), PLAIN)
      assert.equal(Object.keys(progress).length, 'message' in progress ? 2 : 1)
    }),
    { numRuns: runCount({ usual: 500, all: 2000 }) },
  )
})

test('a truncated message in a complete frame is dropped, not waited for', async () => {
  await fc.assert(
    fc.property(pushPull, fc.boolean(), fc.nat(), (table, isCompressed, at) => {
      const whole = encodeStream(table, {})
      const cut = whole.subarray(0, at % whole.length)
      const inner = isCompressed ? compressMessage(cut) : cut
      assert.deepEqual(decodeStream(framed(inner), RING), { drop: 'truncated' })
      if (isCompressed) assert.deepEqual(decodeStream(inner, PLAIN), { drop: 'truncated' })
    }),
  )
})

/** Any bytes as the content of a sealed stream. */
function framed(inner: Uint8Array): Uint8Array {
  const head = Buffer.alloc(5, MESSAGE_TYPE.encrypted)
  head.writeUInt32BE(inner.length + SEAL_BYTES, 1)
  return Buffer.concat([head, sealFrame(inner, SEAL, head)])
}

const map = (type: number, fields: MapToPack, ...rest: Uint8Array[]): Uint8Array =>
  Buffer.concat([Uint8Array.of(type), packMap(fields), ...rest])
const header = (nodes: number, state = 0): MapToPack => ({
  Join: true,
  Nodes: nodes,
  UserStateLen: state,
})
for (const [name, bytes, receiving, reason] of [
  ['plain in a sealed ring', encodeStream(ACK, {}), RING, 'not-sealed'],
  ['sealed in a plain ring', encodeStream(ACK, { seal: SEAL }), PLAIN, 'sealed'],
  ['of another ring', encodeStream(ACK, { seal: SEAL }), { keys: [new Uint8Array(32)] }, 'no-key'],
  ['a frame beyond 20 MiB, by its head', hex('0a01400001'), RING, 'too-large'],
  ['a frame too short to be one', hex('0a0000001c'.padEnd(66, '0')), RING, 'not-sealed'],
  ['a table of too many nodes', map(6, header(16_385)), PLAIN, 'too-large'],
  [
    'a table of -1 nodes',
    hex(`0681a5${Buffer.from('Nodes').toString('hex')}ff`),
    PLAIN,
    'out-of-range',
  ],
  ['too much user state', map(6, header(0, 20 * 1024 * 1024 + 1)), PLAIN, 'too-large'],
  ['a user message that is too long', map(8, { UserMsgLen: 0xffffffff }), PLAIN, 'too-large'],
  ['a suspicion', map(3, { Node: 'a' }), PLAIN, 'misplaced'],
  ['a frame in a frame', framed(encodeStream(ACK, { seal: SEAL })), RING, 'misplaced'],
  ['compressed twice', compressMessage(compressMessage(encodeStream(ACK, {}))), PLAIN, 'misplaced'],
  ['an unknown type', hex('7780'), PLAIN, 'unknown-type'],
  ['a table with a row that is no map', map(6, header(1), hex('01')), PLAIN, 'malformed'],
  [
    'more than 20 MiB inflated',
    compressMessage(Buffer.alloc(20 * 1024 * 1024 + 1)),
    PLAIN,
    'too-large',
  ],
] as const) {
  test(`refused: ${name}`, () => assert.deepEqual(decodeStream(bytes, receiving), { drop: reason }))
}

test('the length of a plain stream is limited', () => {
  const reader = new StreamReader(PLAIN)
  const start = map(6, header(16_384))
  assert.ok('need' in reader.push(start))
  // Announces a text of 4 GiB. The reader waits for it, but not beyond the limit.
  reader.push(hex('81a178dbffffffff'))
  const chunk = new Uint8Array(1 << 20)
  for (let i = 0; i < 20; i++) reader.push(chunk)
  assert.deepEqual(reader.push(chunk), { drop: 'too-large' })
})

test('an invalid row is dropped alone; otherwise no new member could join a ring that has one', () => {
  const odd: MapToPack = { Name: Uint8Array.of(0xff), Addr: hex('0a000001'), Vsn: VSN }
  const far: MapToPack = { Name: 'far', Addr: hex('0a000001'), State: 4, Vsn: VSN }
  const whole = encodeStream(TABLE, {})
  const rest = whole.subarray(1 + packMap(header(1)).length)
  const bytes = map(6, header(3), packMap(odd), packMap(far), rest)
  assert.deepEqual(decodeStream(bytes, PLAIN), received(TABLE, ['bad-name', 'out-of-range']))
})

test('the text of an error is cut to a length, and invalid UTF-8 in it is replaced', () => {
  const long = encodeMapMessage({ kind: 'error', error: 'x'.repeat(5000) })
  assert.deepEqual(decodeStream(long, PLAIN), received({ kind: 'error', error: 'x'.repeat(1024) }))
  const odd = map(MESSAGE_TYPE.error, { Error: Uint8Array.of(0x61, 0xff) })
  assert.deepEqual(decodeStream(odd, PLAIN), received({ kind: 'error', error: 'a\ufffd' }))
})
