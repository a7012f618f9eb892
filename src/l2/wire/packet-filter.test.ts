import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { narrowFilter } from './address-filter.ts'
import { emptyArp, writeArp, writeGratuitousArp } from './arp.ts'
import {
  dropTag,
  frameOf,
  PACKET_BROADCAST,
  PACKET_HOST,
  PACKET_MULTICAST,
  PACKET_OTHERHOST,
} from './frame.ts'
import { emptyNdp, NEIGHBOR_ADVERTISEMENT, NEIGHBOR_SOLICITATION, writeNdp } from './ndp.ts'
import { ARP_FILTER, type BpfInstruction, encodeFilter, NDP_FILTER } from './packet-filter.ts'

interface Packet {
  readonly bytes: Uint8Array
  readonly type: number
}

/** Runs the program as the kernel does. Returns the number of accepted bytes and of executed instructions. */
function run(program: readonly BpfInstruction[], { bytes, type }: Packet) {
  let accumulator = 0
  let steps = 0
  for (let at = 0; ; steps++) {
    const { code, jumpTrue, jumpFalse, value } = program[at]!
    at += 1
    if (code === 0x06) return { accepted: value, steps: steps + 1 }
    if (code === 0x15) at += accumulator === value ? jumpTrue : jumpFalse
    else if (code === 0x25) at += accumulator > value ? jumpTrue : jumpFalse
    else if (code === 0x35) at += accumulator >= value ? jumpTrue : jumpFalse
    else if (code === 0x05) at += value
    else if (value === 0xffff_f004) accumulator = type
    else {
      const size = { 48: 1, 40: 2, 32: 4 }[code]
      assert.ok(size, `no instruction ${code}`)
      // A load past the end rejects the packet.
      if (value + size > bytes.length) return { accepted: 0, steps: steps + 1 }
      accumulator = Buffer.from(bytes).readUIntBE(value, size)
    }
  }
}

function arp(operation: number, change: readonly [at: number, value: number] = [0, 0xff]) {
  const bytes = new Uint8Array(60)
  writeGratuitousArp(bytes, 0, { mac: 0x0200_0000_0001, address: 0x0a00_0001, operation })
  bytes[change[0]] = change[1]
  return bytes
}

for (const [name, bytes, type, accepted] of [
  ['a request to all', arp(1), PACKET_BROADCAST, 72],
  ['a request to this host', arp(1), PACKET_HOST, 72],
  ['a reply to this host', arp(2), PACKET_HOST, 72],
  ['an announcement as a reply to all', arp(2), PACKET_BROADCAST, 72],
  ['a request to another host, or of a VLAN without interface', arp(1), PACKET_OTHERHOST, 0],
  ['a request to a multicast group', arp(1), PACKET_MULTICAST, 0],
  ['RARP', arp(3), PACKET_BROADCAST, 0],
  ['not over Ethernet', arp(1, [15, 6]), PACKET_BROADCAST, 0],
  ['not for IPv4', arp(1, [16, 9]), PACKET_BROADCAST, 0],
  ['hardware addresses of eight bytes', arp(1, [18, 8]), PACKET_BROADCAST, 0],
  ['cut off', arp(1).slice(0, 20), PACKET_BROADCAST, 0],
] as const) {
  test(`${accepted ? 'accepts' : 'rejects'} ARP: ${name}`, () => {
    assert.equal(run(ARP_FILTER, { bytes, type }).accepted, accepted)
  })
}

function ndp(type: number, change: readonly [at: number, value: number] = [14, 0x60]) {
  const bytes = new Uint8Array(86)
  writeNdp(bytes, 0, { ...emptyNdp(), type, linkLayer: 0x0200_0000_0001 })
  bytes[change[0]] = change[1]
  return bytes
}

for (const [name, bytes, type, accepted] of [
  ['a solicitation to a group', ndp(NEIGHBOR_SOLICITATION), PACKET_MULTICAST, 1518],
  ['a solicitation to this host', ndp(NEIGHBOR_SOLICITATION), PACKET_HOST, 1518],
  ['an advertisement to all nodes', ndp(NEIGHBOR_ADVERTISEMENT), PACKET_MULTICAST, 1518],
  ['to another host', ndp(NEIGHBOR_SOLICITATION), PACKET_OTHERHOST, 0],
  ['looped back', ndp(NEIGHBOR_SOLICITATION), 5, 0],
  ['a router advertisement', ndp(134), PACKET_MULTICAST, 0],
  ['with a code', ndp(NEIGHBOR_SOLICITATION, [55, 1]), PACKET_MULTICAST, 0],
  ['from behind a router', ndp(NEIGHBOR_SOLICITATION, [21, 254]), PACKET_MULTICAST, 0],
  ['TCP', ndp(NEIGHBOR_SOLICITATION, [20, 6]), PACKET_HOST, 0],
  ['cut off', ndp(NEIGHBOR_SOLICITATION).slice(0, 54), PACKET_HOST, 0],
] as const) {
  test(`${accepted ? 'accepts' : 'rejects'} NDP: ${name}`, () => {
    assert.equal(run(NDP_FILTER, { bytes, type }).accepted, accepted)
  })
}

test('other IPv6 traffic leaves the filter after five instructions', () => {
  const { steps } = run(NDP_FILTER, {
    bytes: ndp(NEIGHBOR_SOLICITATION, [20, 17]),
    type: PACKET_HOST,
  })
  assert.equal(steps, 5, 'load and compare twice, return')
})

test('a frame that still has its VLAN tag passes, and is read without it', () => {
  for (const [program, bytes, type, protocol] of [
    [ARP_FILTER, arp(1), PACKET_BROADCAST, 0x0806],
    [NDP_FILTER, ndp(NEIGHBOR_SOLICITATION), PACKET_MULTICAST, 0x86dd],
  ] as const) {
    const tagged = Uint8Array.from([...bytes.slice(0, 12), 0x81, 0, 0, 5, ...bytes.slice(12)])
    assert.ok(run(program, { bytes: tagged, type }).accepted >= tagged.length)
    assert.equal(run(program, { bytes: tagged, type: PACKET_OTHERHOST }).accepted, 0)
    const other = Uint8Array.from(tagged).fill(0, 16, 18)
    assert.equal(run(program, { bytes: other, type }).accepted, 0)
    for (const received of [tagged, bytes]) {
      const frame = frameOf(Uint8Array.from(received))
      dropTag(frame, protocol)
      assert.deepEqual(frame.bytes.slice(frame.at, frame.at + frame.length), bytes)
    }
  }
})

test('every jump ends inside the program, or the kernel would reject it', () => {
  for (const program of [ARP_FILTER, NDP_FILTER]) {
    for (const [at, { jumpTrue, jumpFalse }] of program.entries()) {
      assert.ok(
        at + 1 + Math.max(jumpTrue, jumpFalse) <=
          program.length - (at < program.length - 1 ? 1 : 0),
      )
    }
  }
})

test('an instruction is encoded as the kernel reads it', () => {
  const bytes = encodeFilter([{ code: 0x15, jumpTrue: 1, jumpFalse: 2, value: 0xffff_f004 }])
  assert.deepEqual([...bytes], [0x15, 0, 1, 2, 0x04, 0xf0, 0xff, 0xff])
})

const [OWN_MAC, OTHER_MAC] = [0x0200_0000_0001, 0x0200_0000_0002]

/** Of an IPv6 address, the numbers are the last 32 bits. */
function passes(family: 4 | 6, own: number[], { from = 0, target = 0, mac = OTHER_MAC }) {
  const bytes = new Uint8Array(86)
  const long = (word: number) =>
    Buffer.from(`20010db8${word.toString(16).padStart(24, '0')}`, 'hex')
  if (family === 4) {
    const addresses = { senderAddress: from, targetAddress: target }
    writeArp(bytes, 0, { ...emptyArp(), operation: 1, senderMac: mac, ...addresses })
  } else {
    const addresses = { from: long(from), target: long(target) }
    writeNdp(bytes, 0, { ...emptyNdp(), type: NEIGHBOR_SOLICITATION, source: mac, ...addresses })
  }
  const addresses = own.map((word) => BigInt(word) + (family === 6 ? 0x2001_0db8n << 96n : 0n))
  const filter = narrowFilter(family, { addresses, macs: [OWN_MAC] })
  return run(filter, { bytes, type: PACKET_HOST }).accepted > 0
}

for (const family of [4, 6] as const) {
  test(`IPv${family}: a narrow filter passes every frame from or about an own address`, async () => {
    const words = fc.array(fc.integer({ min: 1, max: 2 ** 32 - 1 }), { maxLength: 50, size: 'max' })
    const passesAll = (own: number[]) =>
      own.every(
        (word) => passes(family, own, { from: word }) && passes(family, own, { target: word }),
      )
    await fc.assert(fc.property(words, passesAll), { numRuns: 40 })
  })

  test(`IPv${family}: a narrow filter drops frames about other addresses, unless this node sent them`, () => {
    const passed = [9, 10, 11, 12, 13, 14].filter((target) =>
      passes(family, [13, 10, 11], { target }),
    )
    assert.deepEqual(passed, [10, 11, 13])
    assert.ok(!passes(family, [], { target: 9 }))
    assert.ok(passes(family, [], { target: 9, mac: OWN_MAC }))
  })
}
