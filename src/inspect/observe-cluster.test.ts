import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reject, startFakeApiServer } from '../../test/support/fake-api-server.ts'
import { openAccess } from '../kube/client/access.ts'
import { openClient } from '../kube/client/client.ts'
import { observeCluster } from './observe-cluster.ts'

const STATES = '/apis/frrk8s.metallb.io/v1beta1/namespaces/ours/bgpsessionstates'
const PROBLEMS = '/apis/metallb.io/v1beta1/namespaces/ours/configurationstates'
const PODS = '/api/v1/namespaces/ours/pods'

test('reads sessions, problems and speakers, and needs the permission only for the sessions', async () => {
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  const status = { node: 'n1', peer: '10.0.0.1', vrf: '', bgpStatus: 'Active' }
  const metadata = { name: 'n1', namespace: 'ours', labels: { component: 'speaker' } }
  const apiVersion = 'frrk8s.metallb.io/v1beta1'
  server.put(STATES, { apiVersion, kind: 'BGPSessionState', metadata, status })
  server.put(PROBLEMS, {
    apiVersion: 'metallb.io/v1beta1',
    kind: 'ConfigurationState',
    metadata: { name: 'speaker-n1', namespace: 'ours' },
    status: { result: 'Invalid', errorSummary: 'Service default/web: no' },
  })
  const conditions = [{ type: 'Ready', status: 'True' }]
  const pod = { apiVersion: 'v1', kind: 'Pod', spec: { nodeName: 'n1' }, status: { conditions } }
  server.put(PODS, { ...pod, metadata })
  server.put(PODS, { ...pod, metadata: { ...metadata, name: 'other', labels: {} } })
  const signal = AbortSignal.timeout(10_000)
  const observe = () => observeCluster({ client, namespace: 'ours', signal })
  const { sessions, problems, speakers } = await observe()
  assert.deepEqual([sessions[0]!.status, sessions.length], [status, 1])
  assert.deepEqual(problems, [{ reporter: 'speaker-n1', message: 'Service default/web: no' }])
  assert.deepEqual(speakers, [{ node: 'n1', isReady: true }])

  const forbid = (forbidden: string) => {
    server.intercept = ({ path }, response) => {
      if (path !== forbidden) return false
      reject(response, 403, 'Forbidden', 'not yours')
      return true
    }
  }
  forbid(PODS)
  assert.equal((await observe()).speakers, undefined)
  forbid(PROBLEMS)
  assert.equal((await observe()).problems, undefined)
  forbid(STATES)
  await assert.rejects(observe(), /BGPSessionStates of namespace ours cannot be read/)
})
