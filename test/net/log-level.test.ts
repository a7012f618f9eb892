// The log level of a real FRR follows the speaker's level in every daemon, while a session stays up and the
// neighbor receives no update.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { suite, test } from 'node:test'
import { Vty } from '../../src/frr/daemons/vty.ts'
import { DEBUG_LINES, debugLinesIn, type LoggingDaemon } from '../../src/frr/syntax/log-lines.ts'
import { eventually } from '../support/harness/eventually.ts'
import { type FrrVersion, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { unnoticed } from './support/unnoticed.ts'
import { openWholeNode, type WholeNode } from './support/whole-node.ts'

for (const version of await frrVersions()) {
  suite(`log level of ${version.name}`, { skip: skipOf(version) }, () => {
    test('the level changes while a session stays up, and a restarted daemon gets it again', async () => {
      await using stack = new AsyncDisposableStack()
      const node = await openNode(version, stack)
      await logsAt(node, 'informational')

      await unnoticed(node, async () => {
        await node.write('metallb.yaml', metalLb('debug'))
        await logsAt(node, 'debugging')
      })
      assert.match(await node.confText(), /^log stdout debugging$/m)
      await node.frr.kill('bfdd', 'SIGKILL')
      await node.frr.start('bfdd')
      await logsAt(node, 'debugging')

      await unnoticed(node, async () => {
        await node.write('metallb.yaml', metalLb('error'))
        await logsAt(node, 'errors')
      })
      // An unknown value is reported, and the last valid one stays in force.
      await node.write('metallb.yaml', metalLb('loud'))
      await eventually(async () =>
        assert.match(await stateOf(node), /MetalLB metallb.*spec\.logLevel/),
      )
      await logsAt(node, 'errors')

      await node.remove('metallb.yaml')
      await logsAt(node, 'informational')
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

const metalLb = (logLevel: string): string =>
  `apiVersion: metallb.io/v1beta1\nkind: MetalLB\nmetadata: {name: metallb}\nspec: {logLevel: ${logLevel}}\n`

/** Waits until all daemons have this level, and each has its own debug lines at the level "debugging". */
async function logsAt({ frr }: WholeNode, level: string): Promise<void> {
  for (const daemon of frr.daemons) {
    await using vty = await Vty.open(join(frr.runDir, `${daemon}.vty`))
    await eventually(async () => {
      const { text: logging } = await vty.request('show logging')
      assert.match(logging, new RegExp(`^Stdout logging: level ${level}$`, 'm'), daemon)
      await vty.request('enable')
      const { text } = await vty.request('show running-config')
      assert.deepEqual(
        [...debugLinesIn(text)].sort(),
        level === 'debugging' ? DEBUG_LINES[daemon as LoggingDaemon].toSorted() : [],
      )
    })
  }
}

async function stateOf(node: WholeNode): Promise<string> {
  const paths = (await node.statusFiles()).filter((path) => path.includes('ConfigurationState'))
  return (await Promise.all(paths.map((path) => readFile(path, 'utf8')))).join()
}
