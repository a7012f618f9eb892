// Drill: kube. The API server accepts every status object of a node with the longest name that Kubernetes allows.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import test from 'node:test'
import type { PeerSession } from '../../src/frr/sessions/sessions.ts'
import { kubeconfigAccess } from '../../src/kube/client/access.ts'
import { openClient } from '../../src/kube/client/client.ts'
import { openCluster } from '../../src/kube/cluster/cluster.ts'
import type { SpeakerPlan } from '../../src/reconciler/speaker/plan.ts'
import { SessionStates } from '../../src/report/session-states.ts'
import {
  BgpStatuses,
  configurationState,
  L2Statuses,
  nodeLabel,
  reporterLabels,
} from '../../src/report/status-objects.ts'
import { temporaryFolder } from '../support/harness/folder.ts'
import { NAMESPACE as namespace } from '../support/objects/build.ts'
import { startApiServer } from './support/api-server.ts'
import { skipWithoutKube } from './support/programs.ts'

const MANIFESTS = join(import.meta.dirname, '../../manifests')
/** Has a dot at each place where a name is cut. */
const node = [49, 181, 7, 13].map((length) => 'n'.repeat(length)).join('.')

test('a node with a name of 253 characters writes all its statuses', {
  skip: await skipWithoutKube(),
}, async () => {
  using folder = temporaryFolder()
  await using server = await startApiServer({ dir: folder.dir })
  await server.kubectl(
    'apply',
    '--server-side',
    '-f',
    join(MANIFESTS, 'crds'),
    '-f',
    join(MANIFESTS, 'namespace.yaml'),
  )
  await server.crdsEstablished()
  await server.apply(`{apiVersion: v1, kind: Node, metadata: {name: ${node}}}`)
  using client = openClient(await kubeconfigAccess(server.kubeconfig))
  const errors: Error[] = []
  await using cluster = openCluster({
    client,
    component: 'speaker',
    namespace,
    node,
    onError: (error) => errors.push(error),
  })
  await cluster.ready

  const service = 'default/web'
  const bgpStatuses = [{ service, peers: ['r1'], receivedBy: ['r1'] }]
  const plan = {
    node,
    bgpStatuses,
    l2: { statuses: [{ service, interfaces: [] }] },
  } as unknown as SpeakerPlan
  const sessions = [
    {
      name: 'r1',
      vrf: 'default',
      peer: '192.0.2.1',
      state: 'Active',
      families: [],
    } as unknown as PeerSession,
  ]
  const labels = nodeLabel(node)
  const nodeState = {
    apiVersion: 'frrk8s.metallb.io/v1beta1',
    kind: 'FRRNodeState',
    metadata: { name: node, labels },
    status: {},
  }
  const objects = [
    ...new BgpStatuses(namespace).of(plan),
    ...new L2Statuses(namespace).of(plan),
    ...new SessionStates(namespace).of({ node, sessions, resets: new Map(), now: 0 }).objects,
    nodeState,
  ]
  for (const object of objects) cluster.writes.setObjects(object.kind, labels, [object])
  const state = configurationState({ namespace, node }, [], 0)
  cluster.writes.setObjects(state.kind, reporterLabels({ namespace, node }), [state])
  await cluster.writes.flush()
  await cluster.writes.removeRivals('ServiceL2Status', { node, services: new Set([service]) })

  const kinds = [...objects, state].map(({ kind }) => kind).join()
  const read = (path: string) =>
    server.kubectl('get', kinds, '-n', namespace, '-o', `jsonpath={.items[*].${path}}`)
  assert.deepEqual((await read('kind')).split(' ').join(), kinds)
  assert.deepEqual((await read('status.node')).split(' '), [node, node, node])
  assert.equal(await read('metadata.ownerReferences[*].name'), node)
  assert.deepEqual(errors, [])
})
