// Drill: handover. Forged messages and tunnel packets. Each test also sends the genuine one, so that it cannot pass because its
// packets never arrive.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { keysIn, type NodeKeys } from '../../src/handover/offer.ts'
import { MESSAGES } from '../../src/handover/packets.ts'
import { parseStoredNodes } from '../../src/handover/rules/stored-nodes.ts'
import type { Netns } from '../../tools/lab/netns.ts'
import { CLIENT, NEIGHBOR, NODES, type NodeName } from '../nodes/support/network.ts'
import { eventually } from '../support/harness/eventually.ts'
import {
  allReady,
  assertAlive,
  nft,
  skip,
  streamThrough,
  timeout,
  withChain,
} from './support/handover-checks.ts'
import { type ForgedPacket, frameOf } from './support/handover-frames.ts'
import {
  CLIENT_PROGRAM,
  type HandoverSite,
  openHandoverSite,
  ROUTED,
} from './support/handover-site.ts'
import { macIn } from './support/responding.ts'

suite('forged packets', { skip }, () => {
  let site: HandoverSite
  const keys = {} as Record<NodeName, NodeKeys>
  const netnsOf = (name: NodeName) => site.nodes[name].netns
  before(async () => {
    site = await openHandoverSite(['--handover=10m'], {}, { hasRacks: true, hasUdp: true })
    await allReady(site)
    // Otherwise a forger would get all frames for n1, and need no messages to divert them.
    const entry = [
      await macIn(netnsOf('n1'), 'eth0'),
      'dev',
      'n1.eth0',
      'master',
      'static',
      'sticky',
    ]
    await site.lan.netns.exec(['bridge', 'fdb', 'replace', ...entry])
    for (const name of NODES) {
      const stored = parseStoredNodes(await nft(netnsOf(name), 'list set ip ferrule stored'))
      keys[name] = keysIn(stored.find(({ number }) => number === 0)!.secret)
    }
  })
  after(() => site?.[Symbol.asyncDispose]())

  /** From n1's address on the link, as any machine there can. */
  async function onLink(packet: ForgedPacket): Promise<void> {
    const macs = {
      from: await macIn(netnsOf('n1'), 'eth0'),
      to: await macIn(netnsOf('n2'), 'eth0'),
    }
    await site.server.exec([...CLIENT_PROGRAM, 'frames', frameOf(macs, packet).toString('hex')])
  }

  /** By default from n3's address, as one of its Pods can. */
  async function inTunnel(
    packets: readonly ForgedPacket[],
    from: Netns = netnsOf('n3'),
    port = 7946,
  ): Promise<void> {
    const header = Buffer.from(`08000000${keys.n2.vni.toString(16).padStart(6, '0')}00`, 'hex')
    const macs = { from: keys.n3.tunnelMac, to: keys.n2.tunnelMac }
    const texts = packets.map((packet) =>
      Buffer.concat([header, frameOf(macs, packet)]).toString('hex'),
    )
    await from.exec([
      ...CLIENT_PROGRAM,
      'datagrams',
      site.addressesOf('n2').v4,
      String(port),
      ...texts,
    ])
  }

  const FORGERS = [
    { who: 'a machine on the LAN', owner: 'n3', claimer: 'n1', port: 20_001, send: onLink },
    {
      who: 'a Pod',
      owner: 'n1',
      claimer: 'n3',
      port: 20_002,
      send: (packet: ForgedPacket) => inTunnel([packet]),
    },
  ] as const
  for (const { who, owner, claimer, port, send } of FORGERS) {
    test(`${who} cannot divert a flow`, { timeout }, async () => {
      const flow = await streamThrough(site, owner, ROUTED.v4, port)
      await site.route('n2')
      const { signature } = keys[claimer]
      const packet = { from: CLIENT.v4, to: ROUTED.v4, port, kind: 'udp' } as const
      for (const hopLimit of [MESSAGES.mine, MESSAGES.gone]) {
        await send({ ...packet, hopLimit, signature: [signature[0], signature[1] ^ 1] })
        await send({ ...packet, hopLimit, signature: [signature[0] ^ 1, signature[1]] })
      }
      assert.equal(await flow.send(), owner)
      await send({ ...packet, hopLimit: MESSAGES.mine, signature })
      assert.notEqual(await flow.send(), owner)
    })
  }

  /** As a client's packet, from a machine on the link. */
  async function asClient(packet: ForgedPacket, to: NodeName): Promise<void> {
    const macs = { from: await macIn(site.server, 'eth0'), to: await macIn(netnsOf(to), 'eth0') }
    await site.server.exec([...CLIENT_PROGRAM, 'frames', frameOf(macs, packet).toString('hex')])
  }

  test('a forger cannot make a third node claim a flow, or disown it', { timeout }, async () => {
    const flow = await streamThrough(site, 'n3', ROUTED.v4, 20_004)
    await site.route('n1')
    const packet = { from: CLIENT.v4, to: ROUTED.v4, port: 20_004, kind: 'udp' } as const
    {
      await using _ = await withChain(
        netnsOf('n1'),
        `prerouting priority -450; udp sport 20004 ip ttl ${MESSAGES.gone} counter`,
      )
      await onLink({ ...packet, hopLimit: MESSAGES.pass })
      await eventually(async () => assert.equal(await countOn(netnsOf('n1')), 1))
    }
    assert.equal(await flow.send(), 'n3')
    await asClient({ ...packet, hopLimit: 5 }, 'n2')
    assert.doesNotMatch(await netnsOf('n2').exec(['conntrack', '--dump']), /sport=20004 /)
  })

  test('a copy from a node that is not known yet resets no connection', { timeout }, async () => {
    await asClient(
      { from: CLIENT.v4, to: ROUTED.v4, port: 30_002, kind: 'ack', hopLimit: MESSAGES.pass },
      'n2',
    )
    await asClient(
      { from: CLIENT.v4, to: ROUTED.v4, port: 30_003, kind: 'syn', hopLimit: MESSAGES.pass },
      'n2',
    )
    const table = await netnsOf('n2').exec(['conntrack', '--dump'])
    assert.deepEqual(
      [...table.matchAll(/ sport=(3000[23]) /g)].map(([, port]) => port),
      ['30003'],
    )
  })

  test('forged segments do not make a node give up an idle connection', { timeout }, async () => {
    await site.route('n1')
    await nft(
      netnsOf('n1'),
      'table inet trial { set first { typeof tcp sequence; flags dynamic; }; }',
    )
    await using _ = await withChain(
      netnsOf('n1'),
      `prerouting priority -450; ip saddr ${CLIENT.v4} tcp flags syn add @first { tcp sequence }`,
    )
    const talk = await site.connect(ROUTED.v4)
    const [, first] = /elements = \{ (\d+) \}/.exec(
      await nft(netnsOf('n1'), 'list set inet trial first'),
    )!
    await site.route('n2')
    const n2 = netnsOf('n2')
    const forged = {
      from: CLIENT.v4,
      to: ROUTED.v4,
      port: Number(talk.port),
      kind: 'ack',
      hopLimit: 64,
      // Far ahead of the window. The owner's conntrack takes a segment behind it for a late one, and answers the question.
      sequence: (Number(first) + 2 ** 30) % 2 ** 32,
    } as const
    await asClient(forged, 'n2')
    assert.match(await nft(n2, 'list set ip ferrule questions'), /elements/)
    await eventually(async () =>
      assert.doesNotMatch(await nft(n2, 'list set ip ferrule holding'), /elements/),
    )
    await assertAlive([talk])
  })

  const countOn = async (netns: Netns) =>
    Number(/packets (\d+)/.exec(await nft(netns, 'list table inet trial'))![1])

  test('the tunnel delivers only packets of flows that the node has let in itself, even with all its secrets', {
    timeout,
  }, async () => {
    await streamThrough(site, 'n2', ROUTED.v4, 20_003)
    const n2 = netnsOf('n2')
    // After the rules of the hand-over, and before kube-proxy's.
    await using _ = await withChain(
      n2,
      `prerouting priority -150; iifname ferrule ip saddr ${CLIENT.v4} counter`,
    )
    const targets = [ROUTED.v4, NEIGHBOR.v4, site.addressesOf('n2').v4]
    const strangers = targets.flatMap((to) =>
      (['syn', 'ack', 'udp'] as const).flatMap((kind) =>
        [64, ...Object.values(MESSAGES).filter((some) => some !== MESSAGES.test)].map(
          (hopLimit) => ({ from: CLIENT.v4, to, port: 30_000, kind, hopLimit }),
        ),
      ),
    )
    await inTunnel([
      ...strangers,
      { from: CLIENT.v4, to: ROUTED.v4, port: 20_003, kind: 'udp', hopLimit: MESSAGES.pass },
    ])
    await eventually(async () => assert.equal(await countOn(n2), 1))
    assert.doesNotMatch(await n2.exec(['conntrack', '--dump']), /sport=30000 /)
  })

  test('the tunnel takes packets only from nodes, and only through the port that the firewall has let through', {
    timeout,
  }, async () => {
    const n2 = netnsOf('n2')
    const packets = [
      { from: CLIENT.v4, to: ROUTED.v4, port: 30_001, kind: 'ack', hopLimit: MESSAGES.pass },
    ] as const
    await using _ = await withChain(
      n2,
      'prerouting priority -450; iifname ferrule tcp sport 30001 counter',
    )
    await nft(n2, 'add rule inet firewall arrivals udp dport 24330 accept')
    await inTunnel(packets, site.server)
    await inTunnel(packets, site.server, 24330)
    await inTunnel(packets, netnsOf('n3'), 24330)
    await inTunnel(packets)
    await eventually(async () => assert.equal(await countOn(n2), 1))
    await nft(n2, 'insert rule inet firewall arrivals udp dport 7946 @th,64,8 8 counter drop')
    await inTunnel(packets)
    await eventually(async () =>
      assert.match(await nft(n2, 'list table inet firewall'), /packets [1-9]/),
    )
    assert.equal(await countOn(n2), 1)
  })

  test('no log and no page shows a secret', { timeout }, async () => {
    const stored = parseStoredNodes(await nft(netnsOf('n1'), 'list set ip ferrule stored'))
    const pages = ['/status.json', '/plan.json', '/metrics'].map((path) => site.get('n1', path))
    const all = (await Promise.all([site.nodes.n1.speaker.log(), ...pages])).join()
    assert.equal(stored.length, NODES.length)
    for (const { secret } of stored) assert.ok(!all.includes(secret))
  })
})
