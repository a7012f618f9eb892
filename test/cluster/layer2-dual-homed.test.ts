// Drill: layer2. Nodes with two interfaces: the gossip runs over one, clients are behind the other. The owner of an
// address loses the second one, and its speaker lives on.
import assert from 'node:assert/strict'
import { after, before, suite, test } from 'node:test'
import { skipWithoutCluster } from './support/control-plane.ts'
import { type Layer2Cluster, openLayer2Cluster } from './support/layer2-cluster.ts'
import { ElectedAddresses, layer2ServiceText } from './support/layer2-objects.ts'
import { endpointsText, NAMES } from './support/objects.ts'

suite('nodes with an interface for clients', { skip: await skipWithoutCluster() }, () => {
  const addresses = new ElectedAddresses(NAMES)
  /** The hash elects n1, then n2, then n3. */
  const address = addresses.take('n1', 'n2', 'n3')
  let cluster: Layer2Cluster
  before(async () => {
    cluster = await openLayer2Cluster({ isDualHomed: true })
    await cluster.apply(layer2ServiceText('web', { address }) + endpointsText('web', 'n3'))
    await cluster.answeredBy(address, 'n1')
  })
  after(() => cluster?.[Symbol.asyncDispose]())

  test('when it has no carrier, another node answers, and the owner says why', async () => {
    const { speaker } = cluster.node('n1')
    const withdrawn = await speaker.tells(/"serviceWithdrawn"/)
    await cluster.unplugServing('n1')
    await cluster.answeredBy(address, 'n2')
    assert.match(await withdrawn.line(), /cannot do so now \(eth1: it has no carrier\)/)
    await cluster.unplugServing('n2')
    await cluster.answeredBy(address, 'n3')
    await cluster.plugServing('n2')
    await cluster.answeredBy(address, 'n2')
    await cluster.plugServing('n1')
    await cluster.answeredBy(address, 'n1')
    const logs = await Promise.all(cluster.nodes.map((node) => node.speaker.log()))
    assert.doesNotMatch(logs.join('\n'), /"memberLeft"/)
  })

  test('when the gossip loses its interface, another node takes over, and the owner yields', async () => {
    const { speaker } = cluster.node('n1')
    const lost = await speaker.tells(/"cutOff"/)
    await cluster.unplug('n1')
    await lost.line()
    await cluster.answeredBy(address, 'n2')
    await cluster.plug('n1')
    await cluster.answeredBy(address, 'n1')
  })

  test('a missing interface counts like one without a carrier', async () => {
    const other = addresses.take('n3', 'n1')
    await cluster.apply(
      layer2ServiceText('other', { address: other }) + endpointsText('other', 'n3'),
    )
    await cluster.answeredBy(other, 'n3')
    const { netns } = cluster.node('n3')
    await netns.ip('link set eth1 down', 'link set eth1 name lan1')
    await cluster.answeredBy(other, 'n1')
    await netns.ip('link set lan1 name eth1', 'link set eth1 up')
    await cluster.answeredBy(other, 'n3')
  })
})
