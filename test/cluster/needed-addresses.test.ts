// Drill: kube. Services have the addresses of the gateway and of a node while these machines are silent, so no probe would
// protect them. A client's ARP is the judge.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { skipWithoutCluster } from './support/cluster.ts'
import { addressOfNode, ROUTER } from './support/objects.ts'
import { lanAdText, openVerdictSite, servedText } from './support/verdict-site.ts'

test('no speaker answers for its gateway or for another node', {
  skip: await skipWithoutCluster(),
}, async () => {
  await using site = await openVerdictSite()
  const { cluster } = site
  // Another node must win the election for the address of this one.
  const node = 'n1'
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'NotIn', values: [node] }]
  await cluster.apply(lanAdText({ nodeSelectors: [{ matchExpressions }] }))
  const addresses = [ROUTER.address, addressOfNode(node)]
  const machines = [cluster.visitor.netns, cluster.node(node).netns]
  const answering = async () =>
    [...(await site.readWire(addresses)).values()].map(({ layer2 }) => layer2)
  const [gateway] = await eventually(async () => {
    const found = await answering()
    assert.deepEqual(
      found.map(({ length }) => length),
      [1, 1],
    )
    return found
  })
  // The node still answers the other nodes and the API server, which know its hardware address.
  const mute = `table arp mute { chain out { type filter hook output priority 0; arp operation reply drop; }; }`
  await machines[0]!.exec(['nft', mute])
  const others = [
    cluster.control,
    ...cluster.nodes.filter(({ name }) => name !== node).map(({ netns }) => netns),
  ]
  for (const other of others)
    await other.ip(
      `neigh replace ${addresses[1]} lladdr ${cluster.node(node).mac} dev eth0 nud permanent`,
    )
  await machines[1]!.exec(['nft', mute])
  // The speakers take the Services in their order, so the answer for the last one shows that they have seen all.
  const fence = '192.0.2.220'
  for (const [at, address] of addresses.entries()) {
    await cluster.apply(servedText(`s${at}`, { address, pod: 'n1' }))
    await cluster.restoreAddress(`s${at}`, address)
  }
  await cluster.apply(servedText('fence', { address: fence, pod: 'n1' }))
  await eventually(async () =>
    assert.equal((await site.readWire([fence])).get(fence)!.layer2.length, 1),
  )
  await eventually(async () => {
    const states = await cluster.list('ConfigurationState')
    assert.match(JSON.stringify(states), /"reason":"addressOfGateway"/)
  })
  assert.deepEqual(await answering(), [[], []])
  for (const netns of machines) await netns.exec(['nft', 'delete table arp mute'])
  await eventually(async () => assert.deepEqual(await answering(), [gateway, [node]]))
})
