// Drill: handover. The rules of the hand-over in the kernel meet dead, closed and damaged connections, with three speakers
// in two racks.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { bothOf, CLIENT } from '../nodes/support/network.ts'
import { eventually } from '../support/harness/eventually.ts'
import {
  allReady,
  assertAlive,
  assertEmpty,
  assertReset,
  movedTalks,
  skip,
  timeout,
  withChain,
} from './support/handover-checks.ts'
import { type HandoverSite, openHandoverSite, ROUTED } from './support/handover-site.ts'

suite('the rules in the kernel', { skip }, () => {
  let site: HandoverSite
  before(async () => {
    site = await openHandoverSite(['--handover=10m'], {}, { hasRacks: true, hasUdp: true })
    await allReady(site)
    // Without offloads, veth carries real checksums.
    await site.client.exec(['ethtool', '--offload', 'eth0', 'tx', 'off'])
  })
  after(() => site?.[Symbol.asyncDispose]())

  const n1 = () => site.nodes.n1.netns
  test('a connection survives on the link and in the tunnel', { timeout }, async () => {
    const talks = await movedTalks(site, 'n1', 'n2')
    await assertAlive(talks, 100_000)
    await site.route('n3')
    await assertAlive(talks, 100_000)
  })

  test('one packet of a dead connection gets its reset, also with a strict rp_filter', {
    timeout,
  }, async () => {
    const { netns } = site.nodes.n3
    await netns.sysctl({ 'ipv4/conf/all/rp_filter': 1 })
    const withOwner = await movedTalks(site, 'n1', 'n3')
    await assertAlive(withOwner)
    const talks = [...withOwner, ...(await movedTalks(site, 'n1', 'n3'))]
    await eventually(() => assertEmpty(netns, 'set checked'))
    await n1().exec(['conntrack', '--flush'])
    const onlyFirst = talks.map(
      ({ port }) => `iif eth1 tcp sport ${port} limit rate over 1/hour burst 1 packets drop`,
    )
    await using _ = await withChain(site.router, `forward priority 0; ${onlyFirst.join('; ')}`)
    await assertReset(talks)
    await netns.sysctl({ 'ipv4/conf/all/rp_filter': 0 })
  })

  test('a connection that conntrack can pick up again survives, as it does without the hand-over', {
    timeout,
  }, async () => {
    const talks = await movedTalks(site, 'n1', 'n1')
    await n1().exec(['conntrack', '--flush'])
    await assertAlive(talks)
  })

  for (const [what, heir] of [
    ['its own node', 'n1'],
    ['another node', 'n2'],
  ] as const) {
    test(`damaged packets at ${what} break no connection`, { timeout }, async () => {
      const talks = await movedTalks(site, 'n1', heir)
      // They outlast the hold.
      const firstThree = talks.map(
        ({ port }) => `tcp sport ${port} limit rate 1/hour burst 3 packets tcp checksum set 1`,
      )
      await using _ = await withChain(site.router, `forward priority 0; ${firstThree.join('; ')}`)
      await assertAlive(talks)
      assert.match(await site.nodes[heir].netns.exec(['conntrack', '--stats']), /invalid=[1-9]/)
    })
  }

  test('a closed entry owns nothing, neither at the node that asks nor at one that is asked', {
    timeout,
  }, async () => {
    await n1().sysctl({ 'netfilter/nf_conntrack_tcp_be_liberal': 1 })
    const connect = () =>
      Promise.all(bothOf(ROUTED).map((address, at) => site.connectFrom(address, 30_000 + at)))
    await site.route('n1')
    for (const { close } of await connect()) close()
    await eventually(async () => {
      for (const source of bothOf(CLIENT)) {
        assert.match(
          await n1().exec(['conntrack', '--dump', '--src', source]),
          /TIME_WAIT.* sport=3000[01] /,
        )
      }
      await assertEmpty(n1(), 'set closing')
    })
    await site.route('n2')
    const talks = await connect()
    for (const heir of ['n3', 'n1'] as const) {
      await site.route(heir)
      for (const _ of [1, 2]) await assertAlive(talks)
    }
  })

  test('the speaker makes the filter of the tunnel loose again', { timeout }, async () => {
    await n1().sysctl({ 'ipv4/conf/ferrule/rp_filter': 1 })
    await eventually(async () =>
      assert.match(await n1().exec(['cat', '/proc/sys/net/ipv4/conf/ferrule/rp_filter']), /^2/),
    )
    await assertAlive(await movedTalks(site, 'n1', 'n3'))
  })
})
