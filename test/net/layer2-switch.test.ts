// Drill: layer2. Third parties answer for an address: a Linux bridge from its table, and a gateway as a proxy.

import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { type Net, type Netns, openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { eventually } from '../support/harness/eventually.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { macIn, type Responding, startResponding } from './support/responding.ts'

const V4 = '192.0.2.100'
const V6 = '2001:db8::100'

const missing = process.getuid?.() !== 0 && 'network namespaces need root'

suite('third parties on layer 2', { skip: skipOutsideCi(missing), concurrency: true }, () => {
  let net: Net
  let count = 0
  before(async () => {
    net = await openNet(uniquePrefix('third'))
  })
  after(() => net.remove())

  /** A node and another machine at a bridge. */
  async function openLan() {
    const name = String(++count)
    const lan = await net.addLan(name)
    const node = await net.addNetns(`n-${name}`)
    const other = await net.addNetns(`o-${name}`, { forwarding: true })
    await net.attach(lan, node, { ifname: 'eth0' })
    await net.attach(lan, other, { ifname: 'eth0', addresses: ['192.0.2.1/24', 'fe80::1/64'] })
    return { bridge: lan.netns, node, other, mac: await macIn(other, 'eth0') }
  }
  const giveAddress = (netns: Netns, address: string) =>
    netns.ip(`address add ${address} dev eth0${address === V6 ? ' nodad' : ''}`)
  const ownNew = (node: Netns, address: string, nodeAddresses: string[] = []) =>
    startResponding(node, { addresses: [[address]], lastOwner: 'none', rank: 1, nodeAddresses })
  const announces = (one: Responding) =>
    eventually(async () => {
      const { counters, conflicts, frames } = await one.state()
      assert.ok(frames.claimed > 0, 'the third party has answered')
      assert.deepEqual([counters[0]!.gratuitous > 0, conflicts], [true, []])
    })
  const yieldsTo = (one: Responding, mac: string) =>
    eventually(async () => {
      const { counters, conflicts } = await one.state()
      const [conflict] = conflicts
      assert.deepEqual([counters[0]!.gratuitous, conflict?.mac, conflict?.isSilent], [0, mac, true])
    })

  test('a node that skips the probe announces an address that another machine has', async () => {
    const { node, other } = await openLan()
    await giveAddress(other, V4)
    const options = { addresses: [[V4]], lastOwner: 'none', skipsProbe: true } as const
    await using one = await startResponding(node, options)
    await announces(one)
  })

  for (const { family, address, feature, gateway } of [
    { family: 'IPv4', address: V4, feature: 'proxy_arp_wifi', gateway: '192.0.2.1' },
    { family: 'IPv6', address: V6, feature: 'neigh_suppress', gateway: 'fe80::1' },
  ]) {
    /** The bridge names the other machine, whatever it hears. */
    async function lanWithTable() {
      const lan = await openLan()
      const port = `${lan.other.name}.eth0`
      await lan.bridge.ip(
        `link set ${port} type bridge_slave ${feature} on`,
        `neigh replace ${address} lladdr ${lan.mac} dev br0`,
      )
      await lan.bridge.exec(['bridge', 'fdb', 'replace', lan.mac, 'dev', port, 'master', 'static'])
      return lan
    }

    /** The other machine is the node's gateway, in a routing table that is not the main one. */
    async function lanWithGateway(via: string, to = 'default') {
      const lan = await openLan()
      await lan.node.ip(
        'address add 192.0.2.2/24 dev eth0',
        `route add ${to} table 100 via ${via} dev eth0`,
        `neigh replace ${via} lladdr ${lan.mac} dev eth0`,
      )
      return lan
    }

    test(`a switch names a former owner from its table, and the node takes the address: ${family}`, async () => {
      await using one = await ownNew((await lanWithTable()).node, address)
      await announces(one)
    })

    test(`a switch names a machine that has the address, and the node waits until it is free: ${family}`, async () => {
      const { node, other, mac } = await lanWithTable()
      await giveAddress(other, address)
      await using one = await ownNew(node, address)
      await yieldsTo(one, mac)
      await other.ip('address flush dev eth0 scope global')
      await announces(one)
    })

    test(`a gateway of another routing table answers as a proxy, and the node takes the address: ${family}`, async () => {
      const { node, other } = await lanWithGateway(
        gateway,
        address === V4 ? '198.51.100.0/24' : 'default',
      )
      await other.sysctl({ 'ipv6/conf/eth0/proxy_ndp': 1, 'ipv6/neigh/eth0/proxy_delay': 0 })
      await other.ip(`neigh add proxy ${V6} dev eth0`)
      // The proxy ARP of Linux ignores probes. With the address it answers them, as other routers do.
      await giveAddress(other, V4)
      await using one = await ownNew(node, address)
      await announces(one)
    })

    test(`another node has the address, and is the next hop of its Pods: ${family}`, async () => {
      const pods = address === V4 ? '10.244.2.0/24' : 'fd00:244:2::/64'
      const { node, other, mac } = await lanWithGateway(gateway, pods)
      await giveAddress(other, address)
      await using one = await ownNew(node, address, [gateway])
      await yieldsTo(one, mac)
    })

    test(`a gateway keeps its own address: ${family}`, async () => {
      const { node, other, mac } = await lanWithGateway(address === V4 ? V4 : gateway)
      await giveAddress(other, address)
      await using one = await ownNew(node, address)
      await yieldsTo(one, mac)
    })
  }
})
