// The operator once, at a real API server with real controllers. operator.test.ts has its settings and faults.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { INSTALLATION, startOperatedCluster } from './support/operated-cluster.ts'
import { skipWithoutControllers } from './support/programs.ts'

test('one MetalLB object becomes two controllers, and a speaker on each node', {
  skip: await skipWithoutControllers(),
}, async () => {
  using folder = temporaryFolder()
  await using cluster = await startOperatedCluster(folder.dir)
  await cluster.start('operator-1')
  await cluster.server.apply(JSON.stringify(INSTALLATION))
  await eventually(async () => {
    const { status } = await cluster.get('metallb', 'metallb')
    assert.partialDeepStrictEqual(status?.conditions[0], {
      type: 'Available',
      status: 'True',
      message: 'Deployment controller: 2 of 2 ready; DaemonSet speaker: 3 of 3 ready',
    })
  })
})
