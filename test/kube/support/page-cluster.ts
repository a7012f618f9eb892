// The cluster in which tests follow a page of the documentation: Ferrule is installed, and a controller runs.

import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { stringify } from 'yaml'
import { eventually } from '../../support/harness/eventually.ts'
import { temporaryFolder } from '../../support/harness/folder.ts'
import { freePort } from '../../support/harness/free-port.ts'
import { MAIN } from '../../support/repository/program.ts'
import { ROOT } from '../../support/repository/source.ts'
import { type ApiServer, startApiServer } from './api-server.ts'
import { installObjects } from './guide-cluster.ts'
import { end } from './operated-cluster.ts'

export interface PageCluster extends AsyncDisposable {
  readonly server: ApiServer
}

export async function openInstalledCluster(): Promise<PageCluster> {
  await using stack = new AsyncDisposableStack()
  const folder = stack.use(temporaryFolder())
  const server = stack.use(await startApiServer({ dir: folder.dir }))
  await installObjects(server)
  await server.apply(foreignCrds())
  await server.apply(KUBE_PROXY)
  await server.crdsEstablished()
  const controller = await startController(server)
  stack.defer(() => end(controller))
  const open = stack.move()
  return { server, [Symbol.asyncDispose]: () => open.disposeAsync() }
}

async function startController(server: ApiServer): Promise<ChildProcess> {
  const port = await freePort()
  const ports = ['--port', '0', '--health-probe-port', `${port}`, '--webhook-mode', 'disabled']
  const args = [MAIN, 'controller', '--kubeconfig', server.kubeconfig, ...ports]
  const child = spawn(process.execPath, args, { cwd: ROOT, stdio: 'ignore' })
  await eventually(async () => {
    assert.equal((await fetch(`http://127.0.0.1:${port}/readyz`)).status, 200)
  })
  return child
}

/** As kubeadm installs it, for the page that changes its configuration. */
const KUBE_PROXY = `
apiVersion: v1
kind: ConfigMap
metadata: { name: kube-proxy, namespace: kube-system }
data:
  config.conf: |
    ipvs:
      strictARP: false
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: kube-proxy, namespace: kube-system }
spec:
  selector: { matchLabels: { k8s-app: kube-proxy } }
  template:
    metadata: { labels: { k8s-app: kube-proxy } }
    spec: { containers: [{ name: kube-proxy, image: registry.example.com/kube-proxy }] }
`

/** Kinds of other projects that the pages use. */
const FOREIGN_KINDS = [
  { apiVersion: 'monitoring.coreos.com/v1', kind: 'ServiceMonitor', plural: 'servicemonitors' },
  { apiVersion: 'monitoring.coreos.com/v1', kind: 'PrometheusRule', plural: 'prometheusrules' },
]

/** CRDs that accept any field, because the real ones are not installed. */
function foreignCrds(): string {
  return FOREIGN_KINDS.map(({ apiVersion, kind, plural }) => {
    const [group = '', version = ''] = apiVersion.split('/')
    const schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true }
    return stringify({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${group}` },
      spec: {
        group,
        scope: 'Namespaced',
        names: { kind, plural, singular: kind.toLowerCase() },
        versions: [
          { name: version, served: true, storage: true, schema: { openAPIV3Schema: schema } },
        ],
      },
    })
  }).join('---\n')
}
