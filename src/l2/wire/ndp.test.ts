import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { CAPTURED } from '../../../test/support/captures/captured-frames.ts'
import { address } from '../../net/address.ts'
import { bytesOf } from '../table.ts'
import { frameOf, OUTCOME, OUTCOME_NAMES } from './frame.ts'
import {
  emptyNdp,
  type NdpPacket,
  NEIGHBOR_ADVERTISEMENT,
  NEIGHBOR_SOLICITATION,
  readNdp,
  solicitedNodeGroup,
  writeNdp,
  writeUnsolicitedAdvertisement,
} from './ndp.ts'

const X = 0x020000000a01
const Y = 0x020000000a02
const ip = (text: string) => bytesOf(address(text))

function read(bytes: Uint8Array): NdpPacket | string {
  const into = emptyNdp()
  const outcome = readNdp(frameOf(bytes), into)
  return outcome === OUTCOME.answered ? into : OUTCOME_NAMES[outcome]!
}

function write(packet: NdpPacket): Uint8Array {
  const bytes = new Uint8Array(100).fill(0xaa)
  return bytes.slice(0, writeNdp(bytes, 0, packet))
}

/** Corrects the checksum after the change, so that the packet has one fault only. */
function altered(frame: Uint8Array, change: (bytes: Uint8Array) => void): Uint8Array {
  const bytes = frame.slice()
  change(bytes)
  bytes.fill(0, 56, 58)
  // A second, simpler way to compute the checksum than that of ndp.ts.
  let sum = ((bytes[18]! << 8) | bytes[19]!) + 58
  const covered = [...bytes.subarray(22), 0]
  for (let i = 0; i + 1 < covered.length; i += 2) sum += covered[i]! * 256 + covered[i + 1]!
  const folded = 0xffff - (sum % 0xffff)
  bytes.set([folded >> 8, folded & 255], 56)
  return bytes
}
const solicitation = (change: (bytes: Uint8Array) => void) => altered(CAPTURED.solicitation, change)

const unicastMac = fc.integer({ min: 0, max: 0xffffffffff }).map((low) => 0x02 * 2 ** 40 + low)
const unicast = fc
  .uint8Array({ minLength: 16, maxLength: 16 })
  .map((bytes) => Uint8Array.from([0x20, ...bytes.subarray(1)]))
const packet = fc
  .record(
    {
      destination: unicastMac,
      source: unicastMac,
      from: unicast,
      to: unicast,
      type: fc.constantFrom(NEIGHBOR_SOLICITATION, NEIGHBOR_ADVERTISEMENT),
      flags: fc.constantFrom(0, 0x20, 0x40, 0x60, 0x80, 0xe0),
      target: unicast,
      linkLayer: fc.oneof(fc.constant(0), unicastMac),
    },
    { noNullPrototype: true },
  )
  .map((made) => (made.type === NEIGHBOR_SOLICITATION ? { ...made, flags: 0 } : made))

test('an NDP packet is the same after writing and reading it, at any position of a buffer', async () => {
  await fc.assert(
    fc.property(packet, fc.integer({ min: 0, max: 100 }), (written, at) => {
      const bytes = new Uint8Array(200).fill(0xaa)
      const length = writeNdp(bytes, at, written)
      const again = emptyNdp()
      assert.equal(readNdp({ ...frameOf(bytes), at, length }, again), OUTCOME.answered)
      assert.deepEqual(again, written)
      assert.ok(bytes.subarray(at + length).every((byte) => byte === 0xaa))
    }),
  )
})

for (const [name, expected] of [
  [
    'solicitation',
    {
      destination: 0x3333ff000002,
      source: X,
      from: ip('2001:db8::1'),
      to: ip('ff02::1:ff00:2'),
      type: NEIGHBOR_SOLICITATION,
      flags: 0,
      target: ip('2001:db8::2'),
      linkLayer: X,
    },
  ],
  [
    'advertisement',
    {
      destination: X,
      source: Y,
      from: ip('2001:db8::2'),
      to: ip('2001:db8::1'),
      type: NEIGHBOR_ADVERTISEMENT,
      // S and O: the captured neighbor answered a multicast solicitation.
      flags: 0x60,
      target: ip('2001:db8::2'),
      linkLayer: Y,
    },
  ],
  [
    'bareAdvertisement',
    {
      destination: Y,
      source: X,
      from: ip('fe80::ff:fe00:a01'),
      to: ip('fe80::ff:fe00:a02'),
      type: NEIGHBOR_ADVERTISEMENT,
      flags: 0x40,
      target: ip('fe80::ff:fe00:a01'),
      linkLayer: 0,
    },
  ],
] as const) {
  test(`reads and writes the ${name} of Linux`, () => {
    assert.deepEqual(read(CAPTURED[name]), expected)
    assert.deepEqual(write(expected), CAPTURED[name])
  })
}

test('the nonce of a duplicate address detection (RFC 7527) is not taken for a link-layer address', () => {
  const asked = read(CAPTURED.duplicateDetection) as NdpPacket
  assert.deepEqual([asked.from, asked.linkLayer], [ip('::'), 0])
  assert.deepEqual(asked.target, ip('2001:db8::2'))
})

test('an unsolicited advertisement equals that of Linux, except for the flag O', () => {
  const bytes = new Uint8Array(86)
  writeUnsolicitedAdvertisement(bytes, 0, { mac: Y, target: ip('2001:db8::2') })
  const expected = altered(CAPTURED.unsolicitedAdvertisement, (copy) => {
    copy[58] = 0x20
  })
  assert.deepEqual(bytes, expected)
})

test('the solicited-node group of an address', () => {
  assert.deepEqual(solicitedNodeGroup(ip('2001:db8::1:203:405')), ip('ff02::1:ff03:405'))
})

test('a truncated NDP frame is too short, at every length', () => {
  for (let length = 0; length < 86; length++) {
    assert.equal(read(CAPTURED.solicitation.slice(0, length)), 'too-short', `${length} bytes`)
  }
})

for (const [what, bytes, reason] of [
  [
    'a router solicitation',
    new Uint8Array([...CAPTURED.routerSolicitation, ...new Uint8Array(8)]),
    'other-protocol',
  ],
  ['an echo request', CAPTURED.echoRequest, 'other-protocol'],
  ['another EtherType', solicitation((b) => b.fill(8, 12, 13)), 'other-protocol'],
  ['IP version 4', solicitation((b) => b.fill(0x45, 14, 15)), 'other-protocol'],
  ['an extension header', solicitation((b) => b.fill(0, 20, 21)), 'other-protocol'],
  ['a code that is not 0', solicitation((b) => b.fill(1, 55, 56)), 'other-protocol'],
  ['a hop limit of 254', solicitation((b) => b.fill(254, 21, 22)), 'hop-limit'],
  ['a wrong checksum', CAPTURED.solicitation.with(85, 9), 'checksum'],
  ['a payload shorter than the message', solicitation((b) => b.fill(23, 19, 20)), 'too-short'],
  ['a payload longer than the frame', solicitation((b) => b.fill(33, 19, 20)), 'too-short'],
  ['an option of length zero', solicitation((b) => b.fill(0, 79, 80)), 'option'],
  ['an option past the end', solicitation((b) => b.fill(2, 79, 80)), 'option'],
  ['a group address as link-layer address', solicitation((b) => b.fill(1, 80, 81)), 'bad-address'],
  ['a group address as target', solicitation((b) => b.fill(0xff, 62, 63)), 'bad-address'],
  ['a group address as source', solicitation((b) => b.fill(0xff, 22, 23)), 'bad-address'],
  [
    'a duplicate address detection with a link-layer address',
    solicitation((b) => b.fill(0, 22, 38)),
    'bad-address',
  ],
  [
    'a duplicate address detection to one host',
    altered(CAPTURED.duplicateDetection, (b) => b.set(ip('2001:db8::2'), 38)),
    'bad-address',
  ],
  [
    'a solicited advertisement to all nodes',
    altered(CAPTURED.unsolicitedAdvertisement, (b) => b.fill(0x40, 58, 59)),
    'bad-address',
  ],
] as const) {
  test(`rejects ${what}: ${reason}`, () => assert.equal(read(bytes), reason))
}

test('rejects a truncated option at the end of a message with an odd number of bytes', () => {
  const bytes = altered(new Uint8Array([...CAPTURED.solicitation, 1]), (copy) =>
    copy.fill(33, 19, 20),
  )
  assert.equal(read(bytes), 'option')
})

test('ignores unknown options and the padding of a short frame', () => {
  const bytes = altered(
    new Uint8Array([...CAPTURED.solicitation, 253, 1, 1, 2, 3, 4, 5, 6]),
    (copy) => copy.fill(40, 19, 20),
  )
  assert.equal((read(bytes) as NdpPacket).linkLayer, X)
  const padded = new Uint8Array([...CAPTURED.bareAdvertisement, 0, 0, 0, 0])
  assert.equal((read(padded) as NdpPacket).target.length, 16)
})

test('reads a signed message with hundreds of bytes of options (SEND)', () => {
  const signature = [12, 75, ...new Uint8Array(598).fill(7)]
  const bytes = altered(new Uint8Array([...CAPTURED.solicitation, ...signature]), (copy) =>
    new DataView(copy.buffer).setUint16(18, 32 + signature.length),
  )
  assert.equal((read(bytes) as NdpPacket).linkLayer, X)
})

test('random bytes are rejected as NDP with a reason, even with a right checksum', async () => {
  const damage = fc.array(
    fc.tuple(fc.integer({ min: 54, max: 85 }), fc.integer({ min: 0, max: 255 })),
  )
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 120 }), damage, (bytes, changes) => {
      assert.ok(typeof read(bytes) === 'string')
      const damaged = solicitation((copy) => {
        for (const [at, value] of changes) copy[at] = value
      })
      assert.notEqual(read(damaged), 'checksum')
    }),
  )
})
