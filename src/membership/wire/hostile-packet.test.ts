// Packets that no member sends. Each is dropped with a reason and costs Ferrule next to nothing.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import {
  packetMessage,
  receiverOf,
  sending,
} from '../../../test/support/gossip/arbitrary-message.ts'
import { hex, packetMessageOf, VECTORS } from '../../../test/support/gossip/gossip-vectors.ts'
import { runCount } from '../../../test/support/harness/seed.ts'
import { compressMessage } from './bodies.ts'
import { type Alive, type PacketMessage, VSN } from './message.ts'
import {
  type DecodedPacket,
  decodePacket,
  encodeMessage,
  encodePacket,
  encodeParts,
} from './packet.ts'
import { labelHeader } from './seal.ts'

const PLAIN = { keys: [] }
const dropped = (...drops: DecodedPacket['drops']): DecodedPacket => ({ messages: [], drops })
const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
const hexOf = (text: string): string => textOf(Buffer.from(text))
const ack: PacketMessage = { kind: 'ack', seqNo: 1, payload: null }
const ACK = textOf(encodeMessage(ack))
const plain = (...parts: string[]) => decodePacket(hex(parts.join('')), PLAIN)
const compound = (...parts: Uint8Array[]) => encodeParts(parts, {})

const seqNo = (value: string) => plain('0b81a5', hexOf('SeqNo'), value)
const node = (value: string) => plain('0381a4', hexOf('Node'), value)
const target = (value: string) => plain('0181a6', hexOf('Target'), value)
for (const [name, packet, reason] of [
  ['nothing at all', plain(), 'unknown-type'],
  ['an unknown type', plain('7780'), 'unknown-type'],
  ['a table', plain('0680'), 'misplaced'],
  ['a frame of a stream', plain('0a80'), 'misplaced'],
  ['a checksum without a message', plain('0c000000'), 'misplaced'],
  ['a wrong checksum', plain('0c00000000', ACK), 'checksum'],
  ['no map', plain('0b01'), 'malformed'],
  ['a number that is a text', seqNo('a131'), 'malformed'],
  ['a number that is a float', seqNo('ca3f800000'), 'malformed'],
  ['a number beyond 32 bits', seqNo('cf0000000100000000'), 'out-of-range'],
  ['the largest 64-bit number', seqNo('cfffffffffffffffff'), 'out-of-range'],
  ['a number below zero', seqNo('ff'), 'out-of-range'],
  ['a port beyond 16 bits', plain('0181a4', hexOf('Port'), 'ce00010000a6'), 'out-of-range'],
  [
    'a flag that is a number',
    plain('0182a6', hexOf('Target'), 'a47f000001a4', hexOf('Nack'), '01'),
    'malformed',
  ],
  ['no name', node('a0'), 'bad-name'],
  ['a name that is not UTF-8', node('a2c328'), 'bad-name'],
  ['half a surrogate pair', node('a3eda080'), 'bad-name'],
  ['a name that is a number', node('05'), 'malformed'],
  ['a name that is too long', node(`da0201${'61'.repeat(513)}`), 'bad-name'],
  ['an address of 5 bytes', target('a50000000000'), 'out-of-range'],
  ['an address of no bytes', target('c0'), 'out-of-range'],
  ['an address of 17 bytes', target(`b1${'00'.repeat(17)}`), 'too-large'],
  ['an address of large numbers', target('94cd0100000000'), 'out-of-range'],
  ['an address of texts', target('94a0a0a0a0'), 'malformed'],
  [
    'another compression',
    plain('0982a4', hexOf('Algo'), '01a3', hexOf('Buf'), 'a100'),
    'malformed',
  ],
  [
    'compressed nothing',
    plain('0982a4', hexOf('Algo'), '00a3', hexOf('Buf'), 'a3000302'),
    'unknown-type',
  ],
  ['no compressed bytes', plain('0980'), 'malformed'],
] as const) {
  test(`refused: ${name}`, () => assert.deepEqual(packet, dropped(reason)))
}

for (const [field, max] of [
  ['meta', 512],
  ['vsn', 6],
] as const) {
  test(`${field} has at most ${max} bytes`, () => {
    const alive: Alive = {
      kind: 'alive',
      node: 'n',
      incarnation: 1,
      port: 7946,
      addr: hex('0a000001'),
      meta: null,
      vsn: VSN,
    }
    const ofLength = (length: number) => ({ ...alive, [field]: new Uint8Array(length) })
    const decoded = (length: number) => decodePacket(encodeMessage(ofLength(length)), PLAIN)
    assert.deepEqual(decoded(max), { messages: [ofLength(max)], drops: [] })
    assert.deepEqual(decoded(max + 1), dropped('too-large'))
  })
}

test('a compound with invalid parts still delivers the valid ones', () => {
  const suspect = packetMessageOf(VECTORS.messages.find(({ name }) => name === 'suspect')!)
  const mixed = compound(hex(ACK), hex('7780'), encodeMessage(suspect), hex('0c0000000080'))
  const expected = { messages: [ack, suspect], drops: ['unknown-type', 'misplaced'] }
  assert.deepEqual(decodePacket(mixed, PLAIN), expected)
  const cut = compound(hex(ACK), encodeMessage(suspect)).subarray(0, -1)
  assert.deepEqual(decodePacket(cut, PLAIN), { messages: [ack], drops: ['truncated'] })
})

test('compounds and compression nest in any order, up to a limit', () => {
  const nested = (times: number) => {
    let bytes: Uint8Array = hex(ACK)
    for (let i = 0; i < times; i++) bytes = i % 2 ? compressMessage(bytes) : compound(bytes, bytes)
    return decodePacket(bytes, PLAIN)
  }
  // Each of the four compounds doubles the messages.
  assert.equal(nested(7).messages.length, 16)
  assert.deepEqual(nested(7).drops, [])
  assert.deepEqual(nested(8).messages, [])
  assert.deepEqual(new Set(nested(8).drops), new Set(['too-large']))
})

test('the inflated size of a packet is limited', () => {
  const user = Buffer.alloc(2 << 20)
  user[0] = 8
  assert.deepEqual(decodePacket(compressMessage(user), PLAIN), dropped('too-large'))
  // The limit applies to all parts together.
  const half = compressMessage(user.subarray(0, 600 << 10))
  const { messages, drops } = decodePacket(compound(half, half, half), PLAIN)
  assert.equal(messages.length, 1)
  assert.deepEqual(drops, ['too-large', 'too-large'])
})

test('the number of parts of a packet is limited', () => {
  const few = compound(...Array.from({ length: 255 }, () => hex(ACK)))
  const { messages, drops } = decodePacket(
    compound(...Array.from({ length: 30 }, () => few)),
    PLAIN,
  )
  // Each inner compound counts as a part as well.
  assert.equal(messages.length, 1024 - 4)
  assert.equal(new Set(drops).size, 1)
  assert.ok(drops.length < 40, 'and there are few drop reasons')
})

const messages = fc.array(packetMessage, { minLength: 1, maxLength: 5 })

test('a packet cut anywhere throws no error and yields no invented message', async () => {
  await fc.assert(
    fc.property(messages, sending, (sent, how) => {
      const bytes = encodePacket(sent, how)
      for (let length = 0; length < bytes.length; length++) {
        const packet = decodePacket(bytes.subarray(0, length), receiverOf(how))
        assertNoneInvented(packet, sent)
        if (how.seal || how.crc) assert.equal(packet.messages.length, 0)
      }
    }),
    { numRuns: runCount({ usual: 5, all: 20 }) },
  )
})

const sameMessage = (a: PacketMessage, b: PacketMessage): boolean =>
  textOf(encodeMessage(a)) === textOf(encodeMessage(b))

/** A user's message has no length of its own, so a cut only shortens it. */
function assertNoneInvented(packet: DecodedPacket, sent: readonly PacketMessage[]) {
  const known = packet.messages.filter(({ kind }) => kind !== 'user')
  for (const one of known) assert.ok(sent.some((own) => sameMessage(own, one)))
}

test('a packet with a flipped bit throws no error, and yields no message if it was sealed', async () => {
  await fc.assert(
    fc.property(messages, sending, fc.nat(), (sent, how, at) => {
      const bytes = Buffer.from(encodePacket(sent, how))
      const bit = at % (bytes.length * 8)
      bytes[bit >> 3]! ^= 1 << (bit & 7)
      const packet = decodePacket(bytes, receiverOf(how))
      if (!how.seal) return
      if (bit === 8 * labelHeader(how.label).length) assertNoneInvented(packet, sent)
      else assert.deepEqual(packet.messages, [])
    }),
    { numRuns: runCount({ usual: 250, all: 1000 }) },
  )
})

test('the version of a seal is not sealed: version 0 cuts off what looks like padding, and no more', () => {
  const seal = { key: new Uint8Array(32), nonce: new Uint8Array(12) }
  // The last byte of this message is 1, which is a whole padding.
  const last: PacketMessage = { kind: 'nack', seqNo: 1 }
  const bytes = Buffer.from(encodePacket([ack, last], { seal }))
  bytes[0] = 0
  assert.deepEqual(decodePacket(bytes, { keys: [seal.key] }).messages, [ack])
})

test('random bytes throw no error', async () => {
  const types = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 11, 12]
  const noise = fc.uint8Array({ maxLength: 300 })
  await fc.assert(
    fc.property(fc.constantFrom(...types), noise, (type, bytes) => {
      const { messages, drops } = decodePacket(Uint8Array.of(type, ...bytes), PLAIN)
      assert.ok(messages.length + drops.length > 0 || type === 7)
    }),
    { numRuns: runCount({ usual: 500, all: 2000 }) },
  )
})
