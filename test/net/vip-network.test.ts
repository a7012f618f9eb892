// Drill: vip. `ferrule vip` follows the network of its node, without a restart. One member runs alone at first, so no other
// hides a fault.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { kill } from '../../tools/lab/process.ts'
import { ask } from '../nodes/support/ask.ts'
import { eventually } from '../support/harness/eventually.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { story } from '../support/harness/story.ts'
import { VIP_FAULTS } from './support/vip-faults.ts'
import { apiUrlOf, heldBy, openVipSite, type VipNode } from './support/vip-site.ts'

const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')

test('each change of the network ends as a fresh start would', { skip }, async (t) => {
  await using site = await openVipSite([4, 6])
  const [ipv4 = '', ipv6 = ''] = site.addresses
  const [node, other] = site.nodes as [VipNode, VipNode]
  const { netns } = node
  const { step, runSteps } = story()
  const serves = (...addresses: string[]) =>
    eventually(async () => {
      assert.deepEqual(await heldBy(netns, site.addresses), addresses)
      for (const to of addresses) assert.equal((await ask(site.client, apiUrlOf(to))).status, 200)
    })
  const shows = (name: string, expected: RegExp) =>
    eventually(async () =>
      assert.match(await netns.exec(['ip', '-brief', 'address', 'show', name]), expected),
    )

  step('the member waits for a network, and says so', async () => {
    await netns.ip('address flush dev eth0 scope global')
    await Promise.all([node.startServer(), node.vip.start()])
    await eventually(async () =>
      assert.match((await node.status()).message, /no interface that is up has a subnet/),
    )
  })

  step('IPv6 comes first, with duplicate detection, and then IPv4', async () => {
    await netns.sysctl({ 'ipv6/conf/eth0/accept_dad': 1, 'ipv6/conf/eth0/dad_transmits': 1 })
    await netns.ip('address add 2001:db8::1/64 dev eth0')
    await serves(ipv6)
    await netns.addAddresses('eth0', ['192.0.2.1/24'])
    await serves(ipv4, ipv6)
  })

  step('IPv4 stays while IPv6 is turned off', async () => {
    await netns.sysctl({ 'ipv6/conf/eth0/disable_ipv6': 1 })
    await eventually(async () => assert.deepEqual((await node.status()).held, [ipv4]))
    await serves(ipv4)
    await netns.sysctl({ 'ipv6/conf/eth0/accept_dad': 0, 'ipv6/conf/eth0/disable_ipv6': 0 })
    await netns.addAddresses('eth0', ['2001:db8::1/64'])
    await serves(ipv4, ipv6)
  })

  step("the address goes behind the node's own, also if the member missed the change", async () => {
    kill(node.vip.pid, 'SIGSTOP')
    await netns.ip('address del 192.0.2.1/24 dev eth0', 'address add 192.0.2.1/24 dev eth0')
    kill(node.vip.pid, 'SIGCONT')
    await shows('eth0', /192\.0\.2\.1\/24 192\.0\.2\.10\/32/)
  })

  step('the addresses follow to a bridge', async () => {
    const repair = await VIP_FAULTS['the addresses move to a bridge'](site, node)
    await shows('br1', /192\.0\.2\.10\/32 .*2001:db8::10\/128/)
    await shows('eth0', /^(?!.*10\/(32|128))/)
    await serves(ipv4, ipv6)
    await repair()
    await serves(ipv4, ipv6)
  })

  step('a renumbered node joins under its new address', async () => {
    await Promise.all([other.startServer(), other.vip.start()])
    await site.settled([node, other])
    await VIP_FAULTS['the node is renumbered'](site, node)
    node.own = '192.0.2.51'
    await eventually(async () => {
      const { members } = await other.status()
      assert.deepEqual(
        members.map(({ name }: { name: string }) => name),
        [other.own, node.own],
      )
    })
  })

  step('a holder without IPv6 hands over to a member with both families', async () => {
    const holder = await site.settled([node, other])
    await VIP_FAULTS['the IPv6 prefix is lost'](site, holder)
    await eventually(async () => assert.notEqual((await site.holder()).name, holder.name))
    assert.match((await holder.status()).message, /eth0 has no subnet with 2001:db8::10/)
  })

  await runSteps(t).catch(site.withLogs)
})
