// Drill: install. Upgrades the controllers of a cluster with two nodes, with a real scheduler. Both must never end on
// one node: if that node died, nobody would give addresses.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { eventually } from '../support/harness/eventually.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { ROOT } from '../support/repository/source.ts'
import { startApiServer } from './support/api-server.ts'
import { startControllerManager } from './support/controller-manager.ts'
import { startFakeKubelet } from './support/fake-kubelet.ts'
import { addNodes } from './support/nodes.ts'
import { skipWithoutControllers } from './support/programs.ts'
import { startScheduler } from './support/scheduler.ts'

const NAMESPACE = 'metallb-system'
const UPGRADES = 2
/** The scheduler prefers the other node, which has more room. */
const NEIGHBOR = `
apiVersion: v1
kind: Pod
metadata: { name: neighbor, namespace: default }
spec:
  nodeName: n2
  containers: [{ name: busy, image: nobody/runs:it, resources: { requests: { cpu: 3, memory: 6Gi } } }]
`

test('after each upgrade, two nodes have one controller each', {
  skip: await skipWithoutControllers(),
}, async () => {
  using folder = temporaryFolder()
  await using server = await startApiServer({ dir: folder.dir })
  await using _manager = await startControllerManager(server)
  await using _scheduler = await startScheduler(server)
  await using _kubelet = await startFakeKubelet(server, { namespace: NAMESPACE, exclusive: [] })
  await addNodes(server, [
    { name: 'n1', address: '192.0.2.11' },
    { name: 'n2', address: '192.0.2.12' },
  ])
  await eventually(() => server.apply(NEIGHBOR))
  for (const file of ['namespace', 'controller/service-account', 'controller/deployment']) {
    await server.kubectl('apply', '-f', join(ROOT, `manifests/${file}.yaml`))
  }
  const get = async (...what: string[]) =>
    JSON.parse(await server.kubectl('get', '-n', NAMESPACE, ...what, '-o', 'json'))
  const untilSpread = async (upgrade: string) =>
    await eventually(async () => {
      const { metadata, status } = await get('deployment', 'controller')
      assert.equal(status.observedGeneration, metadata.generation)
      assert.deepEqual([status.updatedReplicas, status.readyReplicas, status.replicas], [2, 2, 2])
      const { items } = await get('pods')
      assert.equal(items.length, 2)
      return items.map((pod: { spec: { nodeName: string } }) => pod.spec.nodeName).sort()
    }).then((nodes) => assert.deepEqual(nodes, ['n1', 'n2'], upgrade))
  await untilSpread('the first installation')
  for (let upgrade = 1; upgrade <= UPGRADES; upgrade++) {
    const template = { metadata: { annotations: { upgrade: `${upgrade}` } } }
    const patch = JSON.stringify({ spec: { template } })
    await server.kubectl('patch', 'deployment', 'controller', '-n', NAMESPACE, '-p', patch)
    await untilSpread(`upgrade ${upgrade}`)
  }
})
