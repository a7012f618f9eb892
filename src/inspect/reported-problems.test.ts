import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reject, startFakeApiServer } from '../../test/support/fake-api-server.ts'
import { openAccess } from '../kube/client/access.ts'
import { openClient } from '../kube/client/client.ts'
import { frrRejectionsIn, listReportedStates } from './reported-problems.ts'

const PATH = '/apis/metallb.io/v1beta1/namespaces/ours/configurationstates'

test('the states of the speakers say what FRR refuses', async () => {
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  const byFrr = 'BGPPeer ours/r1 spec.localASN: FRR refused "neighbor 10.0.0.1 local-as 1": % no'
  const state = (name: string, errorSummary: string) => ({
    apiVersion: 'metallb.io/v1beta1',
    kind: 'ConfigurationState',
    metadata: { name, namespace: 'ours' },
    status: { errorSummary },
  })
  server.put(PATH, state('speaker-n1', `BGPPeer ours/r2 spec.myASN: is required\n${byFrr}`))
  server.put(PATH, state('speaker-n2', ''))
  const rejected = 'Service shop/web: the API server rejects the write of its address: a policy'
  server.put(PATH, state('controller', `IPAddressPool ours/a: is wrong\n${rejected}`))
  const place = { client, namespace: 'ours', signal: AbortSignal.timeout(10_000) }
  const list = async () => frrRejectionsIn(await listReportedStates(place))
  assert.deepEqual((await listReportedStates(place)).problems, [
    { reporter: 'controller', message: 'IPAddressPool ours/a: is wrong' },
    { reporter: 'controller', message: rejected },
    { reporter: 'speaker-n1', message: 'BGPPeer ours/r2 spec.myASN: is required' },
    { reporter: 'speaker-n1', message: byFrr },
  ])
  assert.deepEqual(await list(), [`controller: ${rejected}`, `speaker-n1: ${byFrr}`])
  server.intercept = (_asked, response) => {
    reject(response, 403, 'Forbidden', 'not yours')
    return true
  }
  assert.deepEqual([await list(), (await listReportedStates(place)).problems], [[], undefined])
})
