// Checks which daemons of a real FRR `/livez` reports as silent. The test starts watchfrr itself, which
// otherwise only FRR's own scripts start.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { suite, test } from 'node:test'
import { silentDaemons } from '../../src/frr/daemons/daemons.ts'
import type { LabFrr } from '../../tools/lab/frr.ts'
import { endProcess, runInto } from '../../tools/lab/process.ts'
import { until } from '../../tools/lab/until.ts'
import { type FrrVersion, frrVersions, skipOf } from '../support/site/frr-versions.ts'
import { openSite } from '../support/site/site.ts'

for (const version of await frrVersions()) {
  suite(`the daemons of ${version.name}`, { skip: skipOf(version) }, () => {
    test('daemons that hang, were killed or never started are reported as silent', async () => {
      await using stack = new AsyncDisposableStack()
      const frr = await openFrr(version, stack)
      const silent = async () => [...(await silentDaemons(frr.runDir)).keys()]
      assert.deepEqual(await silent(), ['watchfrr'])

      await startWatchdog(frr, stack)
      assert.deepEqual(await silent(), [])

      await frr.kill('staticd', 'SIGKILL')
      assert.deepEqual(await silent(), ['staticd'])
      await frr.kill('bfdd', 'SIGSTOP')
      assert.deepEqual(await silent(), ['bfdd', 'staticd'])
      await frr.kill('bfdd', 'SIGCONT')
      await frr.start('staticd')
      assert.deepEqual(await silent(), [])
    })
  })
}

async function openFrr(version: FrrVersion, stack: AsyncDisposableStack): Promise<LabFrr> {
  const site = stack.use(await openSite(version))
  const daemons = [...(version.root ? ['mgmtd'] : []), 'zebra', 'staticd', 'bgpd', 'bfdd']
  return await site.startFrr(await site.net.addNetns('n1'), { daemons })
}

/** With --dry, watchfrr watches the daemons and restarts none. */
async function startWatchdog(frr: LabFrr, stack: AsyncDisposableStack): Promise<void> {
  const argv = ['/usr/lib/frr/watchfrr', '--dry', '-d', 'zebra', 'staticd', 'bgpd', 'bfdd']
  await runInto(join(frr.runDir, 'watchfrr.out'), frr.command(argv))
  const pid = await until('watchfrr runs', () => frr.pid('watchfrr'))
  stack.defer(() => endProcess(pid))
}
