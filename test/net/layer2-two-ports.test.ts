// A node has two ports on one switch, and the kernel's routes decide which of them answers.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { eventually } from '../support/harness/eventually.ts'
import { skipOutsideCi } from '../support/harness/skip.ts'
import { macIn, mislead, neighborOf, startResponding, whoHas } from './support/responding.ts'

const [FIRST, V4, V6] = ['192.0.2.100', '198.51.100.100', '2001:db8:2::100']
const skip = skipOutsideCi(process.getuid?.() !== 0 && 'network namespaces need root')

test('the port with the route answers, and announces when the route moves', { skip }, async (t) => {
  const net = await openNet(uniquePrefix('ports'))
  t.after(() => net.remove())
  const lan = await net.addLan('lan')
  const node = await net.addNetns('n')
  const client = await net.addNetns('c')
  await net.attach(lan, node, { ifname: 'eth0', addresses: ['192.0.2.2/24'] })
  await net.attach(lan, node, {
    ifname: 'eth1',
    addresses: ['198.51.100.2/24', '2001:db8:2::2/64'],
  })
  await net.attach(lan, client, { ifname: 'eth0', addresses: ['198.51.100.9/24'] })
  // The addresses are local, as with kube-proxy in IPVS mode and strictARP.
  await node.sysctl({ 'ipv4/conf/all/arp_ignore': 1 })
  await node.ip(`address add ${V4}/32 dev lo`, `address add ${V6}/128 dev lo`)
  for (const address of [V4, V6]) await mislead(client, address)
  await using responder = await startResponding(node, { addresses: [[FIRST], [V4], [V6]] })

  /** The client's kernel never asks, so only an announcement changes its table. */
  async function movesTo(port: string): Promise<void> {
    const mac = await macIn(node, port)
    await eventually(async () => {
      for (const address of [V4, V6])
        assert.equal((await neighborOf(client, address))?.lladdr, mac, address)
    })
    assert.equal(await whoHas(client, V4), mac)
  }

  await eventually(async () => {
    assert.match((await responder.linkNamed('eth0'))?.why ?? '', /kernel routes through eth1/)
  })
  await movesTo('eth1')
  assert.equal(await whoHas(client, FIRST), await macIn(node, 'eth0'))
  const better = ['198.51.100.96/27 dev eth0', '2001:db8:2::/64 dev eth0 metric 5']
  await node.ip(...better.map((route) => `route add ${route}`))
  await movesTo('eth0')
  await node.ip(...better.map((route) => `route delete ${route}`))
  await movesTo('eth1')
})
