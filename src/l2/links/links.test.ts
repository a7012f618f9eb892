import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AddressMessage, LinkMessage } from '../wire/rtnetlink.ts'
import { parseExclusion } from './exclusion.ts'
import { LinkTable } from './links.ts'

const UP = 0x1_0043
const eth0: LinkMessage = {
  kind: 'link',
  index: 2,
  name: 'eth0',
  flags: UP,
  mac: 0x0200_0000_0001,
  master: undefined,
  masterKind: undefined,
  type: undefined,
  lower: undefined,
}
const linkLocal: AddressMessage = {
  kind: 'address',
  index: 2,
  flags: 0x80,
  address: Uint8Array.of(0xfe, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1),
  prefixLength: 64,
}

function tableOf(messages: readonly (LinkMessage | AddressMessage)[], excluded: string[] = []) {
  const table = new LinkTable(parseExclusion(excluded))
  for (const message of messages) table.apply(message)
  return table
}

const NO_NDP = 'no NDP: it has no IPv6 link-local address'
for (const [name, change, address, expected] of [
  ['both protocols', {}, linkLocal, 'arp ndp'],
  ['without a link-local address', {}, undefined, `arp ${NO_NDP}`],
  [
    'with a global address only',
    {},
    { ...linkLocal, address: new Uint8Array(16) },
    `arp ${NO_NDP}`,
  ],
  [
    'duplicate detection under way',
    {},
    { ...linkLocal, flags: 0xc0 },
    'arp no NDP: its IPv6 link-local address is still being checked for duplicates',
  ],
  [
    'a duplicate link-local address',
    {},
    { ...linkLocal, flags: 0x88 },
    'arp no NDP: its IPv6 link-local address is in use by another machine',
  ],
  ['no broadcast', { flags: 0x1_0041 }, linkLocal, 'ndp no ARP: it cannot broadcast'],
  ['down', { flags: 0x1002 }, linkLocal, 'it is down'],
  ['no carrier', { flags: 0x1003 }, linkLocal, 'it has no carrier'],
  ['NOARP', { flags: UP | 0x80 }, linkLocal, 'its flag NOARP is set'],
  ['loopback', { flags: 0x1_0049, mac: 0 }, undefined, 'it is a loopback'],
  ['a tunnel', { mac: undefined }, linkLocal, 'it has no Ethernet address'],
  [
    'the virtual router of keepalived',
    { type: 'macvlan', mac: 0x0000_5e00_0133 },
    linkLocal,
    'its Ethernet address belongs to a virtual router (VRRP), which moves between machines',
  ],
  [
    'the virtual router for IPv6',
    { type: 'macvlan', mac: 0x0000_5e00_0201 },
    linkLocal,
    'its Ethernet address belongs to a virtual router (VRRP), which moves between machines',
  ],
  ['another address of IANA', { mac: 0x0000_5e00_0301 }, linkLocal, 'arp ndp'],
  ['a bridge port', { master: 9, masterKind: 'bridge' }, linkLocal, 'it is a port of bridge br0'],
  [
    'a bond slave',
    { master: 8, masterKind: 'bond' },
    linkLocal,
    'it is a port of bond interface 8',
  ],
  ['a port of an unknown kind of interface', { master: 9 }, linkLocal, 'it is a port of br0'],
  ['in a VRF', { master: 9, masterKind: 'vrf' }, linkLocal, 'arp ndp'],
] as const) {
  test(`ARP and NDP on an interface: ${name}`, () => {
    const br0 = { ...eth0, index: 9, name: 'br0', mac: 0x0200_0000_0009 }
    const messages = [br0, { ...eth0, ...change }, ...(address ? [address] : [])]
    const { seen, answering } = tableOf(messages).read()
    const { arp, ndp, why } = seen.find((link) => link.name === 'eth0')!
    const text = [arp ? 'arp' : '', ndp ? 'ndp' : '', why ?? ''].filter(Boolean).join(' ')
    assert.equal(text, expected)
    const link = answering.find(({ name }) => name === 'eth0')
    assert.deepEqual([link?.arp ?? false, link?.linkLocal !== undefined], [arp, ndp])
  })
}

test('an excluded interface is left out, but its hardware address still counts as own', () => {
  const { seen, answering, multicast, ownMacs } = tableOf([eth0, linkLocal], ['^eth']).read()
  assert.deepEqual([seen, answering, multicast], [[], [], []])
  assert.ok(ownMacs.has(eth0.mac!))
})

test('an interface keeps its addresses when its name or hardware address changes', () => {
  const table = tableOf([eth0, linkLocal, { ...eth0, name: 'lan', mac: 0x0200_0000_0002 }])
  const [link] = table.read().seen
  assert.deepEqual(link, {
    name: 'lan',
    index: 2,
    mac: '02:00:00:00:00:02',
    arp: true,
    ndp: true,
    lan: { tag: '0', subnets: [] },
  })
})

test('an interface can join groups while its link-local address is checked for duplicates', () => {
  assert.deepEqual(tableOf([eth0, { ...linkLocal, flags: 0xc0 }]).read().multicast, [2])
  assert.deepEqual(tableOf([{ ...eth0, flags: 0x1002 }, linkLocal]).read().multicast, [])
})

test('the source of advertisements stays the same as long as its address exists', () => {
  const other = { ...linkLocal, address: Uint8Array.from(linkLocal.address).fill(2, 15) }
  const table = tableOf([eth0, linkLocal, other])
  const sourceOf = () => table.read().answering[0]?.linkLocal
  assert.deepEqual(sourceOf(), linkLocal.address)
  table.apply({ ...linkLocal, flags: 0x80 })
  assert.deepEqual(sourceOf(), linkLocal.address)
  table.apply({ ...linkLocal, kind: 'address-gone' })
  assert.deepEqual(sourceOf(), other.address)
})

test('a dump removes what it does not list, except for links that appeared meanwhile', () => {
  const eth1 = { ...eth0, index: 3, name: 'eth1' }
  const eth2 = { ...eth0, index: 4, name: 'eth2' }
  const table = tableOf([eth0, eth1, linkLocal])
  table.beginDump('links')
  table.apply(eth2)
  table.apply(eth0)
  table.endDump()
  table.beginDump('addresses')
  table.endDump()
  const { seen } = table.read()
  assert.deepEqual(
    seen.map(({ name, ndp }) => [name, ndp]),
    [
      ['eth0', false],
      ['eth2', false],
    ],
  )
})

test('the addresses of a link are gone with it', () => {
  const table = tableOf([eth0, linkLocal])
  table.apply({ kind: 'link-gone', index: 2 })
  table.apply(eth0)
  assert.equal(table.read().seen[0]?.ndp, false)
})

test('when frames take another way, that counts for every interface above, and once', () => {
  const port = { ...eth0, master: 8, masterKind: 'bond' }
  const bond0 = { ...eth0, index: 8, name: 'bond0', type: 'bond', master: 9, masterKind: 'bridge' }
  const br0 = { ...eth0, index: 9, name: 'br0', type: 'bridge' }
  const vlan = { ...eth0, index: 10, name: 'br0.5', type: 'vlan', lower: 9 }
  const shim = { ...eth0, index: 11, name: 'shim', type: 'macvlan', lower: 10 }
  const pod = { ...eth0, index: 12, name: 'veth1', type: 'veth', lower: 9 }
  const table = tableOf([port, bond0, br0, vlan, shim, pod])
  table.apply({ kind: 'notify-peers', index: 8 })
  assert.deepEqual(table.takeMoved(), [8, 9, 10, 11])
  assert.deepEqual(table.takeMoved(), [])
})

test('the sender of a frame is known by its hardware address, or by its index where several have that', () => {
  const eth1 = { ...eth0, index: 3, name: 'eth1', mac: 0x0200_0000_0002 }
  const vlan = { ...eth0, index: 0x1_0004, name: 'eth0.5', type: 'vlan', lower: 2 }
  const port = { ...eth1, index: 5, name: 'eth2', master: 3, masterKind: 'bond' }
  const table = tableOf([eth0, eth1, vlan, port])
  assert.deepEqual([table.senderOf(eth1.mac, 0), table.senderOf(eth1.mac, 3)], [3, 3])
  assert.deepEqual(
    [table.senderOf(eth0.mac!, 0), table.senderOf(eth0.mac!, 4)],
    [undefined, 0x1_0004],
  )
  assert.deepEqual([table.senderOf(eth0.mac!, 3), table.senderOf(7, 0)], [undefined, undefined])
})

test('a macvlan knows the interface below, a veth has none', () => {
  const shim = { ...eth0, index: 3, name: 'shim', type: 'macvlan', lower: 2 }
  const pod = { ...eth0, index: 4, name: 'veth1', type: 'veth', lower: 2 }
  assert.deepEqual([...tableOf([eth0, shim, pod]).read().below], [[3, 2]])
})

/**
 * Each interface is `NAME TYPE`, then `on PARENT` or `in MASTER` or both, and `off` if it has no carrier. The type
 * `card` is a physical interface.
 */
function stackOf(text: string): LinkTable {
  const rows = text.split(', ').map((row) => row.split(' '))
  const indexOf = (words: string[], relation: string) =>
    rows.findIndex(([name]) => name === words[words.indexOf(relation) + 1 || -1]) + 1 || undefined
  return tableOf(
    rows.map((words, i) => ({
      ...eth0,
      index: i + 1,
      name: words[0]!,
      type: words[1] === 'card' ? undefined : words[1],
      flags: words.includes('off') ? 0x1003 : UP,
      lower: indexOf(words, 'on'),
      master: indexOf(words, 'in'),
      masterKind: rows[(indexOf(words, 'in') ?? 0) - 1]?.[1],
    })),
  )
}

const BRIDGE = 'br0 bridge, vm tun in br0, pod veth in br0'
const CUT = 'its uplink eth0 has no carrier'
for (const [name, stack, why] of [
  ['a bridge with its cable', `${BRIDGE}, eth0 card in br0`, undefined],
  ['a bridge without its cable', `${BRIDGE}, eth0 card in br0 off`, CUT],
  ['a bridge with one of two', `${BRIDGE}, eth0 card in br0 off, eth1 card in br0`, undefined],
  [
    'a bridge with none of two',
    `${BRIDGE}, eth0 card in br0 off, eth1 card in br0 off`,
    'its uplinks eth0, eth1 have no carrier',
  ],
  [
    'a macvlan on a VLAN on a bridge',
    `shim macvlan on br0.5, br0.5 vlan on br0, ${BRIDGE}, eth0 card in br0 off`,
    CUT,
  ],
  [
    'a bridge on a VLAN on a bond',
    `${BRIDGE}, bond0.5 vlan on bond0 in br0 off, bond0 bond off, eth0 card in bond0 off`,
    'its uplink bond0.5 has no carrier',
  ],
  [
    'a bridge on a VLAN whose loss the kernel has not reported yet',
    `${BRIDGE}, eth0.5 vlan on eth0 in br0, eth0 card off`,
    CUT,
  ],
  ['a bond that does not watch its ports', 'bond0 bond, eth0 veth in bond0 off', CUT],
  ['a bridge on such a bond', `${BRIDGE}, bond0 bond in br0, eth0 card in bond0 off`, CUT],
  ['a bridge without an uplink', `${BRIDGE}, eth0 veth in br0 off, vm2 tun in br0 off`, undefined],
  ['a bridge with a tunnel', `${BRIDGE}, eth0 card in br0 off, vx vxlan in br0`, undefined],
  [
    'a bridge with a veth to another bridge',
    `${BRIDGE}, eth0 card in br0 off, a veth on b in br0, b veth on a in br1, br1 bridge`,
    undefined,
  ],
  [
    'a bridge with a veth to this node',
    `${BRIDGE}, eth0 card in br0 off, a veth on b in br0, b veth on a`,
    CUT,
  ],
  ['a tunnel, which routes may lead elsewhere', 'gre gretap on eth0, eth0 card off', undefined],
  ['a card of Hyper-V without its virtual function', 'eth0 card, vf card in eth0 off', undefined],
  ['reports that form a circle', 'br0 bridge, br0.5 vlan on br0 in br0', undefined],
] as const) {
  test(`an interface answers while an uplink has a carrier: ${name}`, () => {
    const { seen, answering } = stackOf(stack).read()
    const isAnswering = answering.some(({ index }) => index === 1)
    assert.deepEqual([isAnswering, seen[0]!.arp, seen[0]!.why], [!why, !why, why ?? NO_NDP])
  })
}

test('interfaces that send through the same card or bond are one stack', () => {
  const table = stackOf(
    [
      'eth0 card in bond0, eth1 card in bond0, bond0 bond, bond0.5 vlan on bond0 in br0, br0 bridge',
      'shim macvlan on br0, eth2 card in red, eth2.5 vlan on eth2, eth3 card in red, red vrf off',
      'a veth on b, b veth on a',
    ].join(', '),
  )
  const stacks = Map.groupBy(table.read().answering, ({ stack }) => stack)
  assert.deepEqual(
    [...stacks.values()].map((links) => links.map(({ name }) => name).join(' ')),
    ['bond0 br0 shim', 'eth2 eth2.5', 'eth3', 'a', 'b'],
  )
})

test('an interface has its subnets, and the tag of the VLAN or tunnel below it', () => {
  const at = (index: number, prefixLength: number, ...bytes: number[]) => {
    return { ...linkLocal, index, prefixLength, address: Uint8Array.from(bytes) }
  }
  const global = [0xfd, ...Array<number>(14).fill(0), 1]
  const inBridge = { master: 4, masterKind: 'bridge' }
  const table = tableOf([
    eth0,
    { ...eth0, index: 3, name: 'eth0.100', type: 'vlan', lower: 2, vlanId: 100, ...inBridge },
    { ...eth0, index: 4, name: 'br0', type: 'bridge' },
    { ...eth0, index: 5, name: 'pods', type: 'vxlan', lower: 2 },
    { ...eth0, index: 6, name: 'eth1', flags: 0x1002 },
    ...[linkLocal, at(2, 128, ...global), at(6, 16, 254, 128, 0, 1)],
    ...[at(4, 24, 10, 100, 0, 1), at(4, 24, 10, 100, 0, 2), at(4, 64, ...global)],
  ])
  assert.deepEqual(
    table.read().seen.map(({ name, lan }) => [name, lan]),
    [
      ['eth0', { tag: '0', subnets: [] }],
      ['eth0.100', undefined],
      ['br0', { tag: '100', subnets: ['10.100.0.0/24', 'fd00::/64'] }],
      ['pods', { tag: 'vxlan', subnets: [] }],
      ['eth1', { tag: '0', subnets: ['254.128.0.0/16'] }],
    ],
  )
})
