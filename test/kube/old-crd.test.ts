// Drill: kube. A cluster may run new speakers with old CRDs. The API server then drops the new fields of a status, and must
// accept the rest.
import assert from 'node:assert/strict'
import test from 'node:test'
import { execa } from 'execa'
import { kubeconfigAccess } from '../../src/kube/client/access.ts'
import { openClient } from '../../src/kube/client/client.ts'
import { openCluster } from '../../src/kube/cluster/cluster.ts'
import { configurationState, reporterLabels } from '../../src/report/status-objects.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { NAMESPACE as namespace } from '../support/objects/build.ts'
import { RELEASES } from '../support/repository/release.ts'
import { ROOT } from '../support/repository/source.ts'
import { startApiServer } from './support/api-server.ts'
import { skipWithoutKube } from './support/programs.ts'

const CRD = 'manifests/crds/metallb.io_configurationstates.yaml'
const MACHINE = { address: '192.0.2.1', mac: '02:00:00:00:00:09' }
const CONFLICT = { ...MACHINE, interface: 'eth0' }
const FACTS = {
  node: 'n1',
  version: '0.5.0',
  conflicts: [{ ...CONFLICT, cause: 'otherCluster' as const }],
  drain: {
    reason: 'Moving',
    causes: ['cordon'],
    why: 'it is cordoned',
    progress: 'its addresses have not moved',
  },
  waitingClusters: [MACHINE],
  withoutApiServer: { nodes: ['n2'], since: '2027-01-01T00:00:00Z' },
  routedInterfaces: [{ name: 'eth1', insteadOf: 'eth0', subnets: ['192.0.2.0/24'] }],
}

for (const [version, commit, kept] of [
  ['0.4.0', RELEASES['0.4.0'], { node: 'n1', conflicts: [CONFLICT] }],
  ['today', undefined, FACTS],
] as const) {
  test(`the CRD of ${version} keeps the facts of a speaker that it knows`, {
    skip: await skipWithoutKube(),
  }, async () => {
    using folder = temporaryFolder()
    await using server = await startApiServer({ dir: folder.dir })
    for (const path of ['crds', 'namespace.yaml'])
      await server.kubectl('apply', '--server-side', '-f', `${ROOT}/manifests/${path}`)
    if (commit)
      await server.apply((await execa('git', ['-C', ROOT, 'show', `${commit}:${CRD}`])).stdout)
    await server.crdsEstablished()
    await server.apply('{apiVersion: v1, kind: Node, metadata: {name: n1}}')
    using client = openClient(await kubeconfigAccess(server.kubeconfig))
    const reporter = { namespace, node: 'n1' }
    const errors: Error[] = []
    const onError = (error: Error) => errors.push(error)
    await using cluster = openCluster({ ...reporter, client, component: 'speaker', onError })
    await cluster.ready

    const state = configurationState({ ...reporter, facts: FACTS }, [], 0)
    cluster.writes.setObjects(state.kind, reporterLabels(reporter), [state])
    await cluster.writes.flush()

    const { items } = JSON.parse(await server.kubectl('get', state.kind, '-A', '-o', 'json'))
    const { conditions: _, ...status } = items[0].status
    assert.deepEqual(status, { result: 'Valid', ...kept })
    assert.deepEqual(errors, [])
  })
}
