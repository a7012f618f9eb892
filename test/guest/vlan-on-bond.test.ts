// The most common network of a node. stacks.test.ts has the other ones.
import { test } from 'node:test'
import { vlanLines } from './support/site.ts'
import { bondLines, StackedNode, through } from './support/stacked-node.ts'

test('a VLAN on a bond answers once with its tag, and announces again through the other port', async () => {
  await using node = await StackedNode.open()
  await node.ip(...bondLines('mode active-backup'), ...vlanLines('bond0', 100))
  await node.serve('bond0.100')
  await node.assertAnswers(through('eth0', 100), [0])
  await node.assertAnnouncesAfter(() => node.unplug('eth0'), through('eth1', 100))
  await node.assertAnswers(through('eth1', 100))
})
