import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { CAPTURED } from '../../test/support/captures/captured-frames.ts'
import { address } from '../net/address.ts'
import { Answerer, type AnsweringState, type FrameAnswer } from './answer.ts'
import { RANK_BYTES } from './layer2.ts'
import { AddressTable, type AnsweringLink, addressEntryOf, bytesOf } from './table.ts'
import {
  ARP_FRAME_BYTES,
  type ArpPacket,
  emptyArp,
  readArp,
  readArpRank,
  writeArp,
  writeArpRank,
} from './wire/arp.ts'
import { frameOf, OUTCOME, OUTCOME_NAMES } from './wire/frame.ts'
import {
  ALL_NODES,
  emptyNdp,
  NDP_FRAME_BYTES,
  type NdpPacket,
  readNdp,
  readNdpRank,
  writeNdp,
} from './wire/ndp.ts'

const NODE = 0x02000000aa01
const NODE_2 = 0x02000000aa02
const CLIENT = 0x020000000a01
const RIVAL = 0x020000000bad
const ip = (text: string) => bytesOf(address(text))
const u32 = (text: string) => Number(address(text).bits)
const LINK_LOCAL = ip('fe80::aa01')

const eth0: AnsweringLink = { index: 2, name: 'eth0', mac: NODE, arp: true, linkLocal: LINK_LOCAL }
const eth1: AnsweringLink = { ...eth0, index: 3, name: 'eth1', mac: NODE_2 }
const links = new Map(
  [eth0, eth1, { ...eth0, index: 4, name: 'p2p', arp: false, linkLocal: undefined }].map((link) => [
    link.index,
    link,
  ]),
)
const table = new AddressTable()
for (const [text, interfaces] of [
  ['192.0.2.2', []],
  ['192.0.2.9', ['eth1']],
  ['2001:db8::2', []],
  ['2001:db8::9', ['eth1']],
] as const) {
  table.put(addressEntryOf({ address: address(text), interfaces, slot: 0, sinceMs: 0 }))
}
const silent = new Set<string>()
const disputes: AnsweringState['disputes'] = {
  isSilent: ({ address }, { index }) => silent.has(`${address.text} ${index}`),
  rankOf: ({ rank }) => rank,
}
const answerer = new Answerer({ table, links, ownMacs: new Set([NODE, NODE_2]), disputes })

const tx = new Uint8Array(200)
interface From {
  readonly index?: number
  readonly packetType?: number
}
const summaryOf = ({ length, outcome, asked, claimed, claimant }: FrameAnswer) => ({
  reply: length,
  outcome: OUTCOME_NAMES[outcome],
  asked: asked?.address.text,
  claimed: claimed && `${claimed.address.text} ${claimant.toString(16)}`,
})
const dropped = (outcome: string) => ({ reply: 0, outcome, asked: undefined, claimed: undefined })

function hearArp(bytes: Uint8Array, { index = 2, packetType = 1 }: From = {}) {
  const outcome = summaryOf(answerer.arp(frameOf(bytes, index, packetType), { bytes: tx, at: 7 }))
  const reply = emptyArp()
  if (outcome.reply > 0) assert.equal(readArp({ ...frameOf(tx), at: 7, length: 60 }, reply), 0)
  return { outcome, reply }
}
function hearNdp(bytes: Uint8Array, { index = 2, packetType = 2 }: From = {}) {
  const outcome = summaryOf(answerer.ndp(frameOf(bytes, index, packetType), { bytes: tx, at: 7 }))
  const reply = emptyNdp()
  if (outcome.reply > 0) {
    assert.equal(readNdp({ ...frameOf(tx), at: 7, length: outcome.reply }, reply), OUTCOME.answered)
  }
  return { outcome, reply }
}

const REQUEST: ArpPacket = {
  destination: 0xffffffffffff,
  source: CLIENT,
  operation: 1,
  senderMac: CLIENT,
  senderAddress: u32('192.0.2.1'),
  targetMac: 0,
  targetAddress: u32('192.0.2.2'),
}
function arp(changes: Partial<ArpPacket>): Uint8Array {
  const bytes = new Uint8Array(60)
  writeArp(bytes, 0, { ...REQUEST, ...changes })
  return bytes
}
const SOLICITATION: NdpPacket = {
  destination: 0x3333ff000002,
  source: CLIENT,
  from: ip('2001:db8::1'),
  to: ip('ff02::1:ff00:2'),
  type: 135,
  flags: 0,
  target: ip('2001:db8::2'),
  linkLayer: CLIENT,
}
function ndp(changes: Partial<NdpPacket>): Uint8Array {
  const bytes = new Uint8Array(86)
  return bytes.slice(0, writeNdp(bytes, 0, { ...SOLICITATION, ...changes }))
}

test('a request of Linux gets a reply to its sender', () => {
  const { outcome, reply } = hearArp(CAPTURED.arpRequest)
  assert.deepEqual(outcome, {
    reply: 60,
    outcome: 'answered',
    asked: '192.0.2.2',
    claimed: undefined,
  })
  assert.deepEqual(reply, {
    destination: CLIENT,
    source: NODE,
    operation: 2,
    senderMac: NODE,
    senderAddress: u32('192.0.2.2'),
    targetMac: CLIENT,
    targetAddress: u32('192.0.2.1'),
  })
})

test('a reply goes to the sender in the payload, not to the machine that forwarded the frame', () => {
  assert.equal(hearArp(arp({ source: 0x02000000cafe })).reply.destination, CLIENT)
})

test('a probe from 0.0.0.0 gets an answer, so that its sender does not take the address', () => {
  const { outcome, reply } = hearArp(arp({ senderAddress: 0 }))
  assert.equal(outcome.outcome, 'answered')
  assert.deepEqual([reply.targetMac, reply.targetAddress], [CLIENT, 0])
})

test('the reply carries the hardware address of the interface that received the request', () => {
  const { reply } = hearArp(arp({ targetAddress: u32('192.0.2.9') }), { index: 3 })
  assert.deepEqual([reply.source, reply.senderMac], [NODE_2, NODE_2])
})

for (const [what, bytes, from, drop] of [
  ['a reply to another host', CAPTURED.arpReply, { index: 3, packetType: 3 }, 'other-host'],
  ['a reply about an unknown address', arp({ operation: 2 }), {}, 'not-a-question'],
  ['another operation', arp({ operation: 8 }), {}, 'not-a-question'],
  ['a question for an unknown address', arp({ targetAddress: u32('192.0.2.3') }), {}, 'not-ours'],
  [
    'a question on an interface without the address',
    arp({ targetAddress: u32('192.0.2.9') }),
    {},
    'other-interface',
  ],
  ['a sender with the hardware address of the interface', arp({ senderMac: NODE }), {}, 'own'],
  [
    'a sender with the hardware address of another interface of the node',
    arp({ senderMac: NODE_2 }),
    {},
    'own',
  ],
  ['a frame that the node sent', arp({}), { packetType: 4 }, 'own'],
  ['a frame to another host', arp({}), { packetType: 3 }, 'other-host'],
  ['a frame to a multicast group', arp({}), { packetType: 2 }, 'bad-address'],
  ['a group address as sender', arp({ senderMac: 0xffffffffffff }), {}, 'bad-address'],
  ['an all-zero hardware address as sender', arp({ senderMac: 0 }), {}, 'bad-address'],
  ['an interface without ARP', arp({}), { index: 4 }, 'silent-interface'],
  ['an unknown interface', arp({}), { index: 99 }, 'silent-interface'],
  ['a short frame', arp({}).slice(0, 41), {}, 'too-short'],
  ['another protocol', ndp({}), {}, 'other-protocol'],
] as const) {
  test(`no answer to ARP: ${what}`, () => {
    assert.deepEqual(hearArp(bytes, from).outcome, dropped(drop))
  })
}

const CLAIM_V4 = '192.0.2.2 20000000bad'
const rival = { source: RIVAL, senderMac: RIVAL, senderAddress: u32('192.0.2.2') }
for (const [what, changes, from, drop, claimed] of [
  ['in a reply', { ...rival, operation: 2 }, {}, 'claimed', CLAIM_V4],
  // As in Linux: a machine that asks for an address it claims hears that another machine has it.
  ['in a request for the same address', rival, {}, 'answered', CLAIM_V4],
  ['in a request for another address', { ...rival, targetAddress: 1 }, {}, 'claimed', CLAIM_V4],
  [
    'on an interface without the address',
    { ...rival, senderAddress: u32('192.0.2.9'), operation: 2 },
    {},
    'not-a-question',
    undefined,
  ],
  [
    'from another interface of the node',
    { ...rival, senderMac: NODE, operation: 2 },
    { index: 3 },
    'own',
    undefined,
  ],
] as const) {
  test(`an IPv4 address of the node as the sender ${what}: ${claimed ? 'a claim' : 'no claim'}`, () => {
    const { outcome } = hearArp(arp(changes), from)
    assert.deepEqual([outcome.outcome, outcome.claimed], [drop, claimed])
  })
}

test('a solicitation of Linux gets an advertisement with S=1 and O=1, which replaces a dead owner (RFC 4861 §7.2.4)', () => {
  const { outcome, reply } = hearNdp(CAPTURED.solicitation)
  assert.deepEqual(outcome, {
    reply: 86,
    outcome: 'answered',
    asked: '2001:db8::2',
    claimed: undefined,
  })
  assert.deepEqual(reply, {
    destination: CLIENT,
    source: NODE,
    from: ip('2001:db8::2'),
    to: ip('2001:db8::1'),
    type: 136,
    flags: 0x60,
    target: ip('2001:db8::2'),
    linkLayer: NODE,
  })
})

test('the answer to a duplicate address detection of Linux goes to all nodes, so that the detection fails', () => {
  const { outcome, reply } = hearNdp(CAPTURED.duplicateDetection)
  assert.equal(outcome.outcome, 'answered')
  assert.deepEqual([reply.destination, reply.to], [0x333300000001, ALL_NODES])
  assert.deepEqual([reply.flags, reply.from, reply.linkLayer], [0x20, ip('2001:db8::2'), NODE])
})

test('a unicast solicitation without a link-layer address gets an answer', () => {
  const probe = ndp({ destination: NODE, to: ip('2001:db8::2'), linkLayer: 0 })
  const { outcome, reply } = hearNdp(probe, { packetType: 0 })
  assert.equal(outcome.outcome, 'answered')
  assert.deepEqual([reply.destination, reply.flags], [CLIENT, 0x60])
})

test('an advertisement goes to the link-layer address that the solicitation names', () => {
  assert.equal(hearNdp(ndp({ source: 0x02000000cafe })).reply.destination, CLIENT)
})

for (const [what, bytes, from, drop] of [
  ['a question for an unknown address', ndp({ target: ip('2001:db8::3') }), {}, 'not-ours'],
  [
    'a question on an interface without the address',
    ndp({ target: ip('2001:db8::9') }),
    {},
    'other-interface',
  ],
  [
    'an advertisement about an unknown address',
    ndp({ type: 136, target: ip('2001:db8::3') }),
    {},
    'not-a-question',
  ],
  ['a sender with the hardware address of the interface', ndp({ source: NODE_2 }), {}, 'own'],
  ['a frame that the node sent', ndp({}), { packetType: 4 }, 'own'],
  ['a frame to another host', ndp({}), { packetType: 3 }, 'other-host'],
  ['a group address as sender', ndp({ source: 0x333300000001 }), {}, 'bad-address'],
  ['an interface without a link-local address', ndp({}), { index: 4 }, 'silent-interface'],
  ['an unknown interface', ndp({}), { index: 99 }, 'silent-interface'],
  ['a wrong checksum', ndp({}).with(85, 0), {}, 'checksum'],
  ['another ICMPv6 message', CAPTURED.echoRequest, {}, 'other-protocol'],
] as const) {
  test(`no answer to NDP: ${what}`, () => {
    assert.deepEqual(hearNdp(bytes, from).outcome, dropped(drop))
  })
}

const CLAIM_V6 = '2001:db8::2 20000000bad'
for (const [what, changes, drop, claimed] of [
  [
    'advertised by another machine',
    { type: 136, source: RIVAL, linkLayer: RIVAL },
    'claimed',
    CLAIM_V6,
  ],
  ['advertised without an option', { type: 136, source: RIVAL, linkLayer: 0 }, 'claimed', CLAIM_V6],
  [
    'advertised with the link-layer address of another machine',
    { type: 136, linkLayer: RIVAL },
    'claimed',
    CLAIM_V6,
  ],
  [
    'advertised with the hardware address of the node',
    { type: 136, linkLayer: NODE },
    'not-a-question',
    undefined,
  ],
  [
    'advertised on an interface without the address',
    { type: 136, target: ip('2001:db8::9') },
    'not-a-question',
    undefined,
  ],
  [
    'used as the source of a question for another address',
    { source: RIVAL, from: ip('2001:db8::2'), target: ip('2001:db8::3') },
    'claimed',
    CLAIM_V6,
  ],
  [
    'asked for by a duplicate address detection',
    { from: ip('::'), source: RIVAL, linkLayer: 0 },
    'answered',
    undefined,
  ],
] as const) {
  test(`an IPv6 address of the node ${what}: ${claimed ? 'a claim' : 'no claim'}`, () => {
    const { outcome } = hearNdp(ndp(changes))
    assert.deepEqual([outcome.outcome, outcome.claimed], [drop, claimed])
  })
}

test('the answer to a speaker carries the rank, and the answer to a client does not', () => {
  const own = new Uint8Array(RANK_BYTES).fill(7)
  const asking = new Uint8Array(RANK_BYTES).fill(9)
  const state = { table: new AddressTable(), links, ownMacs: new Set<number>(), disputes }
  for (const text of ['192.0.2.2', '2001:db8::2']) {
    const fields = { address: address(text), interfaces: [], slot: 0, sinceMs: 0, rank: own }
    state.table.put(addressEntryOf(fields))
  }
  const answerer = new Answerer(state)
  const heard = new Uint8Array(RANK_BYTES)
  const reply = { bytes: new Uint8Array(128), at: 0 }
  for (const hasRank of [true, false]) {
    const question = arp({ senderAddress: 0 })
    if (hasRank) writeArpRank(question, 0, asking)
    const answer = answerer.arp(frameOf(question, 2, 0), reply)
    assert.deepEqual(
      [answer.rank?.subarray(0, RANK_BYTES), answer.isDirect],
      [hasRank ? asking : undefined, true],
    )
    assert.equal(readArpRank({ ...frameOf(reply.bytes), length: answer.length }, heard), hasRank)

    const bytes = new Uint8Array(128)
    const length = writeNdp(bytes, 0, SOLICITATION, hasRank ? asking : undefined)
    const { length: replied, rank } = answerer.ndp({ ...frameOf(bytes, 2, 0), length }, reply)
    assert.deepEqual(rank?.subarray(0, RANK_BYTES), hasRank ? asking : undefined)
    assert.equal(readNdpRank({ ...frameOf(reply.bytes), length: replied }, heard), hasRank)
  }
  assert.deepEqual(heard, own)
})

test('an address that another machine has gets no answer, on this interface only', () => {
  silent.add('192.0.2.2 2')
  assert.deepEqual(hearArp(CAPTURED.arpRequest).outcome, dropped('silent-address'))
  assert.equal(hearArp(CAPTURED.arpRequest, { index: 3 }).outcome.outcome, 'answered')
  silent.clear()
  assert.equal(hearArp(CAPTURED.arpRequest).outcome.outcome, 'answered')
})

test('no input makes a reply that exceeds its place or concerns an unknown address', async () => {
  const garbage = fc.oneof(
    fc.uint8Array({ maxLength: 120 }),
    fc
      .tuple(
        fc.constantFrom(...Object.values(CAPTURED)),
        fc.array(fc.tuple(fc.nat(85), fc.nat(255)), { maxLength: 4 }),
      )
      .map(([frame, changes]) => {
        const bytes = frame.slice()
        for (const [at, value] of changes) if (at < bytes.length) bytes[at] = value
        return bytes
      }),
  )
  await fc.assert(
    fc.property(garbage, fc.nat(5), fc.nat(5), (bytes, index, packetType) => {
      for (const hear of ['arp', 'ndp'] as const) {
        tx.fill(0xaa)
        const outcome = answerer[hear](frameOf(bytes, index, packetType), { bytes: tx, at: 7 })
        assert.equal(outcome.length > 0, outcome.outcome === OUTCOME.answered)
        assert.equal(outcome.length > 0, outcome.asked !== undefined)
        assert.ok(outcome.length <= Math.max(ARP_FRAME_BYTES, NDP_FRAME_BYTES))
        assert.ok(OUTCOME_NAMES[outcome.outcome] !== undefined)
        const rest = [...tx.subarray(0, 7), ...tx.subarray(7 + outcome.length)]
        assert.ok(rest.every((byte) => byte === 0xaa))
      }
    }),
  )
})

test('the outcomes are numbered as positions in an array', () => {
  assert.deepEqual(
    OUTCOME_NAMES.map((name) => OUTCOME[name]),
    OUTCOME_NAMES.map((_, i) => i),
  )
})
