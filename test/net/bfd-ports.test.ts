// Drill: frr.
// The image's script starts bfdd beside the node's own. Uses the machine's FRR, because the unpacked ones have no shell.
import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { test } from 'node:test'
import { startFrr } from '../../tools/lab/frr.ts'
import { openNet, uniquePrefix } from '../../tools/lab/netns.ts'
import { runInto } from '../../tools/lab/process.ts'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'

const SCRIPT = resolve(import.meta.dirname, '../../images/frr/start-bfdd')

test('bfdd leaves the ports of BFD to the node until frr.conf asks for BFD', async () => {
  using files = temporaryFolder()
  await using net = await openNet(uniquePrefix('ports'))
  const netns = await net.addNetns('node')
  await using _own = await startFrr({ netns, dir: files.path('own'), daemons: ['bfdd'] })
  await using pod = await startFrr({ netns, dir: files.path('pod'), daemons: ['bfdd'] })
  await pod.stop()
  const argv = ['bash', SCRIPT, '/usr/lib/frr/bfdd', '-d', '-P', '0']
  const start = () => runInto(files.path('pod.out'), pod.command(argv))
  const programs = async () => (await netns.exec(['ss', '-4uln'])).match(/:3784 /g)?.length

  await start()
  assert.deepEqual(await pod.show('show bfd peers'), [])
  assert.equal(await programs(), 1)

  await writeFile(join(pod.configDir, 'frr.conf'), 'router bgp 1\n neighbor 192.0.2.1 bfd\n')
  await eventually(async () => assert.equal(await pod.pid('bfdd'), undefined))
  // In a Pod, watchfrr does this.
  await start()
  assert.equal(await programs(), 2)
})
