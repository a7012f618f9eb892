import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reject, startFakeApiServer } from '../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import { NAMESPACE } from '../../test/support/objects/build.ts'
import { OWN_KINDS } from '../config/objects.ts'
import { printProblem } from '../config/problem.ts'
import { openClient } from '../kube/client/client.ts'
import { pathOf, RESOURCES } from '../kube/client/resources.ts'
import { warnOfUnreadNamespaces } from './unread-namespaces.ts'

test('warns once of each namespace with FRRConfigurations that Ferrule does not read', async () => {
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  const resource = RESOURCES.FRRConfiguration
  const put = (namespace: string, name: string, spec = {}) =>
    server.put(pathOf(resource, { namespace }), {
      apiVersion: resource.apiVersion,
      kind: resource.kind,
      metadata: { name, namespace },
      spec,
    })
  put(NAMESPACE, 'here')
  put('frr-k8s-system', 'a')
  put('frr-k8s-system', 'b')
  put('other', 'metallb-n1', {
    nodeSelector: { matchLabels: { 'kubernetes.io/hostname': 'n1' } },
  })
  const warnings = async (frrk8sNamespace = '') => {
    const signal = AbortSignal.timeout(10_000)
    const asked = { client, signal, namespace: NAMESPACE, frrk8sNamespace, kinds: OWN_KINDS }
    return (await warnOfUnreadNamespaces(asked)).map(printProblem)
  }
  assert.deepEqual(await warnings(), [
    'FRRConfiguration frr-k8s-system/a: has no effect, like 1 more in this namespace: Ferrule reads this kind only in metallb-system. If controller and speakers have --frrk8s-namespace=frr-k8s-system, use that flag here, too',
  ])
  assert.match((await warnings('frr-k8s-system')).join(), /^FRRConfiguration metallb-system\/here/)
  server.intercept = (_asked, response) => {
    reject(response, 403, 'Forbidden', 'not everywhere')
    return true
  }
  assert.deepEqual(await warnings(), [])
})

test('warns of an advertisement in another namespace, unless another installation runs there', async () => {
  await using server = await startFakeApiServer()
  using client = openClient(openAccess(server.url))
  const put = (kind: 'L2Advertisement' | 'ConfigurationState', namespace: string) =>
    server.put(pathOf(RESOURCES[kind], { namespace }), {
      apiVersion: RESOURCES[kind].apiVersion,
      kind,
      metadata: { name: 'a', namespace },
    })
  for (const namespace of [NAMESPACE, 'default', 'second']) put('L2Advertisement', namespace)
  put('ConfigurationState', 'second')
  const asked = {
    client,
    signal: AbortSignal.timeout(10_000),
    namespace: NAMESPACE,
    kinds: OWN_KINDS,
  }
  assert.deepEqual((await warnOfUnreadNamespaces(asked)).map(printProblem), [
    'L2Advertisement default/a: has no effect: Ferrule reads this kind only in metallb-system. Create it there',
  ])
})
