import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  capturedDump as bytesOf,
  interruptedAt,
} from '../../../test/support/captures/route-dumps.ts'
import { decodeRoute, encodeDump } from './rtnetlink.ts'

test('decodes links as the kernel lists them', () => {
  const common = { kind: 'link', master: undefined, masterKind: undefined, lower: undefined }
  assert.deepEqual(decodeRoute(bytesOf('links')), [
    { ...common, index: 1, name: 'lo', flags: 0x8, mac: 0, type: undefined },
    { ...common, index: 2, name: 'br0', flags: 0x1002, mac: 0x0200_0000_0001, type: 'bridge' },
    {
      ...common,
      index: 3,
      name: 'eth1',
      flags: 0x1_1043,
      mac: 0x0200_0000_0002,
      type: 'veth',
      lower: 4,
    },
    {
      kind: 'link',
      index: 4,
      name: 'eth0',
      flags: 0x1_1043,
      mac: 0x0200_0000_0001,
      master: 2,
      masterKind: 'bridge',
      type: 'veth',
      lower: 3,
    },
    { kind: 'done', sequence: 7 },
  ])
})

test('decodes IPv6 addresses as the kernel lists them', () => {
  const linkLocal = (last: number) =>
    Uint8Array.of(0xfe, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xfe, 0, 0, last)
  assert.deepEqual(decodeRoute(bytesOf('addresses')), [
    { kind: 'address', index: 3, flags: 0xc0, address: linkLocal(2), prefixLength: 64 },
    { kind: 'address', index: 4, flags: 0xc0, address: linkLocal(1), prefixLength: 64 },
    { kind: 'done', sequence: 7 },
  ])
})

test('truncated input gives the complete messages before the end', () => {
  for (const what of ['links', 'addresses'] as const) {
    const bytes = bytesOf(what)
    const whole = decodeRoute(bytes)
    for (let length = 0; length < bytes.length; length++) {
      const some = decodeRoute(bytes.slice(0, length))
      assert.deepEqual(some, whole.slice(0, some.length))
      assert.ok(some.length < whole.length)
    }
  }
})

test('wrong lengths are not followed past the end', () => {
  const bytes = bytesOf('links')
  for (let at = 0; at < bytes.length; at += 2) {
    for (const lie of [0, 1, 0xffff]) {
      const forged = Uint8Array.from(bytes)
      new DataView(forged.buffer).setUint16(at, lie, true)
      // One more than before where the lie is in the flags.
      assert.ok(decodeRoute(forged).length <= 6)
    }
  }
})

/** A message with a header and the start of a body. */
function message(type: number, body: readonly number[], flags = 0): Uint8Array {
  const bytes = new Uint8Array(16 + body.length)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, bytes.length, true)
  view.setUint16(4, type, true)
  view.setUint16(6, flags, true)
  view.setUint32(8, 3, true)
  bytes.set(body, 16)
  return bytes
}

const FOUR = [4, 0, 0, 0]
const PADDING = [0, 0, 0, 0, 0, 0, 0, 0]
for (const [name, bytes, expected] of [
  [
    'a link is gone',
    message(17, [0, 0, 1, 0, ...FOUR, ...PADDING]),
    { kind: 'link-gone', index: 4 },
  ],
  ['a port has left its bridge', message(17, [7, 0, 1, 0, ...FOUR, ...PADDING]), undefined],
  ['an error', message(2, [0xff, 0xff, 0xff, 0xff]), { kind: 'error', sequence: 3, errno: 1 }],
  [
    'an IPv4 address',
    message(20, [2, 24, 0, 0, ...FOUR, 8, 0, 1, 0, 10, 0, 0, 1]),
    { kind: 'address', index: 4, flags: 0, address: Uint8Array.of(10, 0, 0, 1), prefixLength: 24 },
  ],
  ['an IPv4 host address', message(20, [2, 32, 0, 0, ...FOUR, 8, 0, 1, 0, 10, 0, 0, 1]), undefined],
  ['a route', message(24, [10, 0, 0, 0, ...PADDING]), undefined],
] as const) {
  test(`decodes one message: ${name}`, () => {
    assert.deepEqual(decodeRoute(bytes), expected ? [expected] : [])
  })
}

test('a dump is interrupted whichever of its messages says so', () => {
  assert.deepEqual(decodeRoute(message(3, FOUR, 0x12)), [
    { kind: 'interrupted', sequence: 3 },
    { kind: 'done', sequence: 3 },
  ])
  const kinds = decodeRoute(interruptedAt(bytesOf('links'), 2)).map(({ kind }) => kind)
  assert.deepEqual(kinds, ['link', 'link', 'interrupted', 'link', 'link', 'done'])
})

test('a link that notifies its peers is a link and a second message', () => {
  // struct ifinfomsg with index 4, the name "bond0", and the event NOTIFY_PEERS.
  const head = [0, 0, 1, 0, ...FOUR, ...PADDING]
  const name = [10, 0, 3, 0, ...Buffer.from('bond0\0'), 0, 0]
  const body = (event: number) => [...head, ...name, 8, 0, 44, 0, event, 0, 0, 0]
  const [link, ...more] = decodeRoute(message(16, body(4)))
  assert.deepEqual([link?.kind, more], ['link', [{ kind: 'notify-peers', index: 4 }]])
  assert.deepEqual(decodeRoute(message(16, body(5))).slice(1), more, 'IGMP_RESEND')
  assert.equal(decodeRoute(message(16, body(2))).length, 1, 'FEATURES')
})

test('encodes the requests for links and for addresses', () => {
  const links = Buffer.from(encodeDump('links', 5)).toString('hex')
  assert.equal(links, `28000000120001030500000000000000${'00'.repeat(16)}08001d0008000000`)
  const addresses = Buffer.from(encodeDump('addresses', 6)).toString('hex')
  assert.equal(addresses, '180000001600010306000000000000000000000000000000')
})
