// Drill: layer2. Layer 2 of a speaker on VLANs, bonds, bridges and VRFs, and on stacks of them.
import assert from 'node:assert/strict'
import { after, afterEach, before, suite, test } from 'node:test'
import { macOf } from '../../tools/lab/netns.ts'
import { until } from '../../tools/lab/until.ts'
import { eventually } from '../support/harness/eventually.ts'
import { servedObjects, vlanLines } from './support/site.ts'
import { bondLines, StackedNode, through } from './support/stacked-node.ts'
import { PATIENCE } from './support/wire.ts'

/** systemd gives a bridge a hardware address of its own. */
const OWN_MAC = '02:00:00:00:00:b0'
const BRIDGE = `link add br0 address ${OWN_MAC} up type bridge`
const SECOND_MAC = macOf('n1', 'eth1')
const BACKUP = bondLines('mode active-backup')
const NEW_MAC = bondLines('mode active-backup fail_over_mac active')
const VLAN_ON_BOND = vlanLines('bond0', 100)
const BRIDGE_ON_BOND = [BRIDGE, 'link set bond0 master br0']

suite('one speaker', () => {
  let node: StackedNode
  before(async () => {
    node = await StackedNode.open()
  })
  afterEach(() => node.reset())
  after(() => node[Symbol.asyncDispose]())
  const patiently = (check: () => Promise<void>) => eventually(check, PATIENCE.timeoutMs)

  test('a VLAN and its parent answer each for itself, and a VLAN that the node lacks gets no answer', async () => {
    const ownMac = `link set eth0.200 address ${OWN_MAC}`
    await node.ip('link set eth0 up', ...vlanLines('eth0', 100), ...vlanLines('eth0', 200), ownMac)
    for (const sender of [
      through('eth0', 0),
      through('eth0', 100),
      through('eth0', 200, OWN_MAC),
    ]) {
      // New addresses, because late answers in the last VLAN would count, too.
      await node.serve()
      await node.assertAnswers(sender, [300])
    }
  })

  test('`interfaces` may name a VLAN or its parent, and only that one answers', async () => {
    await node.ip('link set eth0 up', ...vlanLines('eth0', 100), ...vlanLines('eth0', 200))
    await node.serve('eth0.100')
    await node.assertAnswers(through('eth0', 100), [0, 200])
    node.advertise(['eth0'])
    await patiently(() => node.assertAnswers(through('eth0', 0), [100, 200]))
  })

  test('a VLAN answers arping and ndisc6, with reorder_hdr off, and when it is made again', async () => {
    const { site } = node
    const sender = through('eth0', 100)
    await node.ip('link set eth0 up', ...vlanLines('eth0', 100))
    await site.ip('client', ...vlanLines('eth0', 100, 9))
    await node.serve('eth0.100')
    const [v4 = '', v6 = ''] = node.addresses
    for (const argv of [
      ['arping', '-f', '-w', '100', '-I', 'eth0.100', v4],
      ['ndisc6', '-1', '-r', '100', v6, 'eth0.100'],
    ]) {
      assert.match(await site.client.exec(argv), new RegExp(sender.mac, 'i'))
    }
    await node.ip('link set eth0.100 type vlan reorder_hdr off')
    await node.assertAnswers(sender)
    await node.assertAnnouncesAfter(
      () => node.ip('link del eth0.100', ...vlanLines('eth0', 100)),
      sender,
    )
    await node.assertAnswers(sender)
  })

  for (const [name, lines, second] of [
    ['active-backup', BACKUP, through('eth1', 0)],
    ['active-backup with fail_over_mac', NEW_MAC, through('eth1', 0, SECOND_MAC)],
  ] as const) {
    test(`${name} announces again when its port is switched, and when a cable is pulled`, async () => {
      const first = through('eth0', 0)
      await node.ip(...lines)
      await node.serve()
      await node.assertAnswers(first)
      const switchPort = () => node.ip('link set bond0 type bond active_slave eth1')
      await node.assertAnnouncesAfter(switchPort, second)
      await node.assertAnnouncesAfter(() => node.unplug('eth1'), first)
      await node.assertAnswers(first)
    })
  }

  for (const { name, lines, vlan, mac, macAfter = mac, bridgeVlans = [] } of [
    {
      name: 'a VLAN on a bond with fail_over_mac',
      lines: [...NEW_MAC, ...VLAN_ON_BOND],
      vlan: 100,
      macAfter: SECOND_MAC,
    },
    { name: 'a bridge on a bond', lines: [...BACKUP, ...BRIDGE_ON_BOND], vlan: 0, mac: OWN_MAC },
    {
      name: 'a bridge on a VLAN on a bond',
      lines: [...BACKUP, VLAN_ON_BOND[0]!, BRIDGE, 'link set bond0.100 master br0'],
      vlan: 100,
      mac: OWN_MAC,
    },
    {
      name: 'a VLAN on a bridge that filters VLANs',
      lines: [
        ...BACKUP,
        `${BRIDGE} vlan_filtering 1`,
        BRIDGE_ON_BOND[1]!,
        ...vlanLines('br0', 100),
      ],
      bridgeVlans: ['dev bond0 vid 100', 'dev br0 vid 100 self'],
      vlan: 100,
      mac: OWN_MAC,
    },
    {
      name: 'a VLAN on balance-tlb',
      lines: [...bondLines('mode balance-tlb'), ...VLAN_ON_BOND],
      vlan: 100,
    },
  ]) {
    test(`${name} answers once, and announces again when a cable is pulled`, async () => {
      await node.ip(...lines)
      for (const words of bridgeVlans) await node.exec('bridge', 'vlan', 'add', ...words.split(' '))
      await node.serve()
      await node.assertAnswers(through('eth0', vlan, mac))
      await node.assertAnnouncesAfter(() => node.unplug('eth0'), through('eth1', vlan, macAfter))
      await node.assertAnswers(through('eth1', vlan, macAfter))
    })
  }

  test('a VLAN on balance-alb answers with its tag, and announces again when a cable is pulled', async () => {
    await node.ip(...bondLines('mode balance-alb'), ...VLAN_ON_BOND)
    await node.serve('bond0.100')
    // The kernel puts the hardware address of either port into an ARP reply, and repeats the reply.
    for (const { vlan, mac } of (await node.site.wire.answers(node.addresses, 100)).flat()) {
      assert.ok(vlan === 100 && [macOf('n1', 'eth0'), SECOND_MAC].includes(mac), `${vlan} ${mac}`)
    }
    await node.assertAnnouncesAfter(() => node.unplug('eth0'), through('eth1', 100))
    await patiently(() => node.assertAnswers(through('eth1', 100)))
  })

  test('a VLAN on 802.3ad answers once, also when the cable in use is pulled', async () => {
    const lacp = 'mode 802.3ad lacp_rate fast'
    const ports = ['n1-eth0', 'n1-eth1']
    await node.site.ip(
      'sw',
      `link add trunk up master lan type bond miimon 100 ${lacp}`,
      ...ports.flatMap((port) => [`link set ${port} down`, `link set ${port} master trunk`]),
    )
    await node.ip(...bondLines(lacp), ...VLAN_ON_BOND)
    await node.serve('bond0.100')
    // The port of a frame may change until both cables have joined.
    const used = await eventually(async () => {
      const [v4 = [], v6 = []] = await node.site.wire.answers(node.addresses, 100)
      for (const senders of [v4, v6]) {
        assert.deepEqual(senders, [{ ...through('eth0', 100), port: senders[0]!.port }])
      }
      return v4[0]!.port
    }, PATIENCE.timeoutMs)
    const [pulled, left] = used === 'n1-eth0' ? ['eth0', 'eth1'] : ['eth1', 'eth0']
    await node.unplug(pulled)
    await node.assertAnswers(through(left, 100))
  })

  const groupsOf = async (pattern: RegExp) =>
    (await node.exec('cat', '/proc/net/igmp6')).match(pattern)?.length

  test('an interface in a VRF answers, also after it left the VRF and came back', async () => {
    await node.ip('link add red up type vrf table 10', 'link set eth0 up master red')
    await node.serve()
    const group = new RegExp(`eth0 +ff020+1ff000${node.addresses[1]!.slice(-3)}`, 'g')
    for (const lines of [[], ['link set eth0 nomaster'], ['link set eth0 master red']]) {
      await node.ip(...lines)
      await node.assertAnswers(through('eth0', 0))
      await patiently(async () => assert.equal(await groupsOf(group), 1))
    }
  })

  // The guest's kernel allows a socket fewer multicast groups than Linux 6.8 and later.
  test('250 IPv6 addresses on 3 interfaces have their 750 multicast groups', async () => {
    await node.ip('link set eth0 up', ...vlanLines('eth0', 100), ...vlanLines('eth0', 200))
    const addresses = Array.from({ length: 250 }, (_, i) => `fd00:100::${(0x101 + i).toString(16)}`)
    node.advertise(
      [],
      addresses.flatMap((address, i) => servedObjects(`web-${i}`, address)),
    )
    await patiently(async () => assert.equal(await groupsOf(/ff020+1ff0001[0-9a-f]{2} /g), 750))
  })
})

test('a card and its three VLANs together keep to --l2-announcements-per-second', async () => {
  await using node = await StackedNode.open('--l2-announcements-per-second=10')
  const { wire } = node.site
  const vlans = [100, 200, 201]
  await node.ip('link set eth0 up', ...vlans.flatMap((vlan) => vlanLines('eth0', vlan)))
  const pairs = [1, 2, 3].map((host) => [`10.100.0.20${host}`, `fd00:100::1a${host}`])
  const startedAt = performance.now()
  node.advertise(
    [],
    pairs.flatMap((pair, i) => servedObjects(`web-${i}`, ...pair)),
  )
  const isEverywhere = (address: string) => wire.senders('announcement', address, 0).length === 4
  const isDone = () => wire.frames.length >= 100 && pairs.flat().every(isEverywhere)
  await until('announcements in each VLAN', isDone, PATIENCE)
  // A slow machine only makes this time longer. The budget starts with two frames.
  const seconds = (performance.now() - startedAt) / 1000
  assert.ok(wire.frames.length <= 2 + 10 * seconds, `${wire.frames.length} frames in ${seconds} s`)
})
