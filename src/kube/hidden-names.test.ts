import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startFakeApiServer } from '../../test/support/api-server/fake-api-server.ts'
import { openAccess } from '../../test/support/api-server/open-access.ts'
import { openClient } from './client/client.ts'
import { HIDE_NAMES_SECRET, hideNamesOfNewInstallation } from './hidden-names.ts'

const HOME = '/api/v1/namespaces/home'
const [MANIFESTS, CHART] = [{ app: 'metallb' }, { 'app.kubernetes.io/name': 'metallb' }]
const PLAIN = { name: 'monitoring', containerPort: 7472 }

for (const [what, labels, args, port, isHidden] of [
  ['Ferrule', MANIFESTS, ['--metrics-plain-port=7472'], PLAIN, true],
  ['another program', { app: 'shop' }, [], PLAIN, true],
  ['MetalLB with a token', CHART, [], { name: 'metricshttps', containerPort: 9120 }, true],
  ['the manifests of MetalLB without a token', MANIFESTS, ['--port=7472'], PLAIN, false],
  ['the chart of MetalLB without a token', CHART, ['--port=7472'], PLAIN, false],
] as const) {
  test(`beside a Pod of ${what}, the names ${isHidden ? 'get aliases' : 'stay'}`, async () => {
    await using server = await startFakeApiServer()
    using client = openClient(openAccess(server.url))
    const spec = { containers: [{ args, ports: [port] }] }
    server.put(`${HOME}/pods`, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'p', namespace: 'home', labels },
      spec,
    })
    // As two controllers do.
    await hideNamesOfNewInstallation(client, 'home')
    await hideNamesOfNewInstallation(client, 'home')
    assert.equal(server.get(`${HOME}/secrets/${HIDE_NAMES_SECRET}`) !== undefined, isHidden)
  })
}
