// Drill: frr. Another program writes a line into FRR's configuration again and again. Ferrule does not fight with
// it, and routes stay.

import assert from 'node:assert/strict'
import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { test } from 'node:test'
import { execa } from 'execa'
import type { LabFrr } from '../../tools/lab/frr.ts'
import { eventually } from '../support/harness/eventually.ts'
import { serviceText } from '../support/objects/many-services.ts'
import { installedFrr, skipOf } from '../support/site/frr-versions.ts'
import { unnoticed } from './support/unnoticed.ts'
import { NEIGHBOR, openWholeNode } from './support/whole-node.ts'

const THEIRS = `neighbor ${NEIGHBOR.address} timers 5 15`

/** Writes the line about every second, as a job with `vtysh` does, until it is disposed. */
async function startWriter(frr: LabFrr): Promise<AsyncDisposable> {
  const switchFile = join(frr.runDir, 'writes')
  await writeFile(switchFile, '')
  const commands = ['configure terminal', `router bgp ${NEIGHBOR.nodeAsn}`, THEIRS]
  const vtysh = `vtysh ${commands.map((one) => `-c '${one}'`).join(' ')}`
  const script = `while [ -e /run/frr/writes ]; do ${vtysh}; sleep 1; done`
  const [file = '', ...args] = frr.command(['/bin/sh', '-c', script])
  const running = execa(file, args, { reject: false })
  const dispose = async () => {
    await rm(switchFile, { force: true })
    await running
  }
  return { [Symbol.asyncDispose]: dispose }
}

const version = await installedFrr()

test(`another program that never stops is named, and costs no route, with ${version.name}`, {
  skip: skipOf(version),
}, async () => {
  await using stack = new AsyncDisposableStack()
  const node = stack.use(await openWholeNode(version))
  await node.write('web.yaml', serviceText('web', NEIGHBOR.node))
  await node.start()
  await node.hearing.counts(1)

  const running = () => node.frr.vtysh('show running-config')
  const writer = stack.use(await startWriter(node.frr))
  await unnoticed(node, () =>
    eventually(async () => {
      const named =
        /"lines":\["router bgp 64513 \/ neighbor 192\.0\.2\.1 timers 5 15".*another program/
      assert.match(await node.speaker.log(), named)
    }),
  )
  assert.ok((await running()).includes(THEIRS), 'the line is left alone for a while')
  await writer[Symbol.asyncDispose]()
  await eventually(async () => assert.ok(!(await running()).includes(THEIRS)))
})
