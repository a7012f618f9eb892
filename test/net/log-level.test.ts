// Drill: frr. The log level of a real FRR follows the speaker's level after restarts. one-node.test.ts changes the level.

import { suite, test } from 'node:test'
import { type FrrVersion, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { logsAt, metalLb } from './support/frr-log-level.ts'
import { unnoticed } from './support/unnoticed.ts'
import { openWholeNode, type WholeNode } from './support/whole-node.ts'

for (const version of await frrVersions()) {
  suite(`log level of ${version.name}`, { skip: skipOf(version) }, () => {
    test('a restarted daemon gets the level again', async () => {
      await using stack = new AsyncDisposableStack()
      const node = await openNode(version, stack)
      await logsAt(node, 'informational')
      await node.write('metallb.yaml', metalLb('debug'))
      await logsAt(node, 'debugging')
      await node.frr.kill('bfdd', 'SIGKILL')
      await node.frr.start('bfdd')
      await logsAt(node, 'debugging')
    })

    test('a restarted speaker corrects FRR’s level, and the neighbour receives no update', async () => {
      await using stack = new AsyncDisposableStack()
      const node = await openNode(version, stack)
      await logsAt(node, 'informational')
      await node.frr.vtysh('configure terminal', 'debug bgp keepalives', 'log stdout debugging')
      await unnoticed(node, async () => {
        await node.speaker.kill('SIGKILL')
        await node.speaker.start()
        await logsAt(node, 'informational')
      })
    })
  })
}

async function openNode(version: FrrVersion, stack: AsyncDisposableStack): Promise<WholeNode> {
  const node = stack.use(await openWholeNode(version))
  await node.start()
  return node
}
